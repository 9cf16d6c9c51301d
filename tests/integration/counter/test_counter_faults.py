"""Sales, top-ups and refunds at the counter's page, each with one fault: none is booked twice, none is lost, and none
is booked after it was discarded.

The cashier knows only the screen. Until they have seen a result, they pay again wherever the page lets them, and enter
the order anew if the page shows nothing of it. They stop only at the page's warning that names the earlier payment.
Some discard an order whose result is unknown, and its request then still reaches the host. Each order has a card of
its own, and HQ's books say what became of it.

By default each kind meets each fault once. TRIB_COUNTER_ORDERS=500 makes that many orders, and PYTEST_ADDOPTS=-s shows
the counts."""

import collections
import contextlib
import dataclasses
import json
import os
import pathlib
import re
import signal
import time

import pytest

from console_case import start_chromium
from counter_case import MANAGER_PIN
from counter_page import HANDHELD, CounterPage, key_event
from counter_page_case import PageCase
from harness import processes_of, wait_until

# For each kind: its call, its screen, and the button that confirms it.
KINDS = {"sale": ("POST /v1/sales", "sell", ".payment > .primary"),
         "top_up": ("POST /v1/top-ups", "members", ".top-up > .primary"),
         "refund": ("POST /v1/refunds", "orders", ".receipt .charge")}
FAULTS = ("repeated_enter", "double_tap", "lost_request", "lost_answer", "late_request", "reload", "cleared_storage",
          "second_tab", "second_device", "killed_browser", "killed_agent")
ROUND = len(KINDS) * len(FAULTS)
ORDERS = int(os.environ.get("TRIB_COUNTER_ORDERS", ROUND))
AMOUNT, ALWAYS, MAX_STEPS = 2000, 1000, 60
AGAIN = ".outcome:not(.paid) .actions .primary:enabled"

# What the cashier sees: the first of these that the page has.
SIGHTS = {"unpaired": ".gate [name=code]", "locked": ".gate", "question": "dialog", "result": ".outcome.paid",
          "busy": ".opening:not([hidden]), .connection.down, [aria-busy=true], .receipt .charge:disabled",
          "unfinished": AGAIN}
SIGHTS_OF = {"sale": {"no tender": ".payment:not(:has(.entry)) .due b", "ready": ".payment > .primary:enabled",
                      "cart": ".at-cart .lines li", "nothing": ".at-cart", "elsewhere": ".screen:not(.sell)"},
             "top_up": {"ready": ".top-up [name=reference]", "no amount": ".top-up", "nothing": ".members",
                        "elsewhere": ".screen"},
             "refund": {"other lane": ".receipt .banner button", "ready": ".receipt .charge", "nothing": ".orders",
                        "elsewhere": ".screen"}}
FIRST_SEEN = """const [sights, ms] = arguments
if (ms) pageClock.pass(ms)
do await new Promise(resolve => setTimeout(resolve, probe.calls && 10))
while (probe.calls > 0)
return sights.find(([, selector]) => document.querySelector(selector))?.[0] ?? 'busy'"""


@dataclasses.dataclass
class Order:
    kind: str
    fault: str
    way: int  # each fault has three
    discards: bool  # if the page offers that
    card: str = ""
    receipt: str = ""  # of the sale that a refund is about
    attempt: dict | None = None  # the body of a request that the fault has hit
    end: str | None = None  # "paid" or "discarded", whichever the page has said first
    shown: set = dataclasses.field(default_factory=set)  # the receipts' numbers of its results
    repeats: int = 0  # how often the cashier has confirmed it after the fault


def nth_order(n):
    turn, (kind, fault) = n // ROUND, divmod(n % ROUND, len(FAULTS))
    return Order(list(KINDS)[kind], FAULTS[fault], (turn + fault + kind) % 3, (turn // 3 + fault) % 3 == 1)


class FaultyPage(CounterPage):
    """Its screen is small, and it enters texts whole, because drawing takes most of a long run's time."""

    def js(self, script, *args):
        """The driver's own way compiles a large wrapper with each script."""
        answer = self.cdp("Runtime.evaluate", awaitPromise=True, returnByValue=True,
                          expression=f"(async function () {{ {script} }})(...{json.dumps(args)})")
        assert "exceptionDetails" not in answer, answer
        return answer["result"].get("value")

    def probe_tab(self):
        super().probe_tab()
        self.cdp("Page.addScriptToEvaluateOnNewDocument",
                 source=pathlib.Path(__file__).with_name("counter_clock.js").read_text("utf-8"))

    def first_seen(self, sights, after_ms=0):
        """The name of the first selector that the page has, once it has its answers and so much time has passed."""
        return self.js(FIRST_SEEN, list(sights.items()), after_ms)

    def step(self, *keys):
        """Press keys, and wait for what they cause."""
        self.press(*keys)
        self.first_seen({})

    def fill(self, selector, text, key="Enter"):
        self.js("document.querySelector(arguments[0]).select()\n"
                "document.execCommand('insertText', false, arguments[1])", selector, text)
        self.press(key)

    def kill(self):
        """End all of Chromium's processes by SIGKILL, and start it again with the same profile."""
        folder = self.downloads.parent

        def is_gone():
            running = processes_of(f"{folder}/profile")
            for pid, _ in running:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(int(pid), signal.SIGKILL)
            return not running
        assert not is_gone()
        wait_until(is_gone, what="Chromium's end")
        self.driver.quit()
        self.driver = start_chromium(folder)
        self.driver.set_script_timeout(120)
        self.probe_tab()
        self.resize(HANDHELD)


@pytest.mark.extended
@pytest.mark.race
class Faults(PageCase):
    page_class = FaultyPage
    catalog = "sku,name,category,price_yuan\nTEA,乌龙茶,tea,20\n"

    def setUp(self):
        super().setUp()
        self.page.resize(HANDHELD)

    # The cashier

    def sight(self, order, after_ms=0):
        return self.page.first_seen({**SIGHTS, **SIGHTS_OF[order.kind]}, after_ms)

    def enter(self, order):
        page = self.page
        page.fill(".search input", order.receipt or order.card)
        if self.sight(order) != "nothing":
            return
        if order.kind == "sale":
            page.tap(None, ".tile")
        else:
            page.press("F6" if order.kind == "top_up" else "+")

    def heed_warning(self, order):
        """Drop the order that was entered anew, and resume the one that the warning names."""
        page = self.page
        self.assertIn("Charge the same amount again?", page.text("dialog"))
        page.step("Escape")
        page.step("Escape")
        if order.kind == "sale":
            page.tap("Clear")
            page.tap("Yes, discard")
            page.first_seen({})
            page.step("F8")
            page.step("Enter")
        else:
            page.step("Escape")
            page.tap(None, ".overview .choices button")

    def advance(self, order, sight):
        """Take the step that leads towards the order's confirmation."""
        page = self.page
        {"unpaired": lambda: page.fill(".gate input", self.manager.expect(201, "POST lanes/pair", {})["code"]),
         "locked": lambda: (page.press("ArrowDown"), page.fill(".gate input", MANAGER_PIN)),
         "busy": lambda: self.sight(order, 2000),
         "elsewhere": lambda: page.js("location.hash = arguments[0]", "/" + KINDS[order.kind][1]),
         "nothing": lambda: self.enter(order),
         "cart": lambda: page.press(" "),
         "no tender": lambda: page.press("F2"),  # after a reload the card is gone, so this attempt has another tender
         "no amount": lambda: page.fill(".top-up [name=amount]", "20", "F2"),
         "question": lambda: self.heed_warning(order),
         "other lane": lambda: page.tap(None, SIGHTS_OF["refund"]["other lane"])}[sight]()

    def sights(self, order):
        seen = []
        for _ in range(MAX_STEPS):
            seen.append(self.sight(order))
            yield seen[-1]
        self.fail(f"the cashier gets nowhere with {order}: {seen}\n{self.page.text()}")

    def prepare(self, order):
        """Give the order its card, and bring it to where Enter confirms it."""
        card = order.card = self.number("620")
        self.till("POST cards", {"card_no": card})
        self.till("POST top-ups", {"order_no": f"given-{card}", "card_no": card, "paid": 50000, "tender": "cash"})
        if order.kind == "refund":  # of one piece, so that the host could refund another one
            order.receipt = self.till("POST sales", {"order_no": f"given-{card}", "card_no": card, "lines": [
                {"sku": "TEA", "qty": 4000, "amount": 4 * AMOUNT}]})["txn"]
        for sight in self.sights(order):
            if sight == "ready":
                return
            self.advance(order, sight)

    def finish(self, order):
        """Go on in this tab until it has shown the order's result, or has nothing left of an order that is over."""
        page, has_discarded = self.page, False
        for sight in self.sights(order):
            if sight == "result":
                order.end = order.end or "paid"
                order.shown.update(re.findall(r"0101-\d+-\d+", page.text(".outcome")))
                return page.step(" ")
            if sight == "nothing" and (order.end or has_discarded):
                order.end = order.end or "discarded"
                return None
            if sight == "unfinished" and order.discards and not order.end:
                page.tap("Discard")
                if self.sight(order) == "question":
                    page.tap("Yes, discard")
                has_discarded = True
            elif sight == "unfinished":
                order.repeats += order.kind == "top_up"  # the others still need Enter
                page.tap(None, AGAIN)
            elif sight == "ready":
                order.repeats += 1
                page.press("Enter")
            else:
                self.advance(order, sight)

    # The faults. Each begins where Enter would confirm the order.

    def confirm(self, order, loss, times=ALWAYS):
        """Confirm the order, whose request then meets that loss. Without one, return at once."""
        if loss:
            self.page.lose(KINDS[order.kind][0], loss, times)
        self.page.press("Enter")
        if loss:
            wait_until(lambda: self.has_hit(order), what="the order's request")

    def has_hit(self, order):
        """On a busy machine an earlier call may have timed out, and its retry waits for the clock."""
        body = self.page.js("return network.hits ? network.body : pageClock.pass(100)")
        order.attempt = body and json.loads(body)
        return body

    def wait_for_end_of_retries(self, order):
        wait_until(lambda: self.sight(order, 5000) in ("unfinished", "result"), what="the end of the retries")

    def end_fault(self):
        self.page.js("network.fault = null")

    def deliver(self):
        self.page.js("network.fault = null; return network.deliver().then(() => null)")

    def interrupt(self, order):
        """What follows comes before the order has reached the host, after it, or at whatever moment it is now."""
        self.confirm(order, ("request", "answer", None)[order.way])

    def repeated_enter(self, order):
        if order.way > 0:
            self.confirm(order, "slow")
        self.page.press("Enter", "Enter", "Enter")
        for _ in range(3):
            self.page.send(0.03, **key_event("Enter"), autoRepeat=True)
        self.deliver()
        if order.way == 2:
            self.sight(order)
            self.page.press("Enter", "Enter")

    def double_tap(self, order):
        if order.way == 1:
            self.page.lose(KINDS[order.kind][0], "slow", ALWAYS)
        self.page.tap(None, KINDS[order.kind][2], times=3 if order.way == 2 else 2)
        self.deliver()

    def lost_request(self, order):
        self.confirm(order, "request", ALWAYS if order.way > 0 else 1)
        self.wait_for_end_of_retries(order)
        self.end_fault()

    def lost_answer(self, order):
        if order.way == 2:
            self.page.lose("PUT /v1/drafts", "answer")
        self.confirm(order, "answer" if order.way < 2 else None, ALWAYS if order.way > 0 else 1)
        self.wait_for_end_of_retries(order)
        self.end_fault()

    def late_request(self, order):
        """It arrives after the page's own retry, just before the cashier acts, or after that."""
        self.confirm(order, "late", ALWAYS if order.way > 0 else 1)
        self.wait_for_end_of_retries(order)
        if order.way == 1:
            self.deliver()
        self.end_fault()

    def reload(self, order):
        self.interrupt(order)
        self.page.reload()

    def cleared_storage(self, order):
        """With the cookie, so the browser is paired again and is then another lane."""
        self.interrupt(order)
        self.page.driver.get("about:blank")
        self.page.cdp("Storage.clearDataForOrigin", origin=self.host["url"], storageTypes="all")
        self.page.open(self.host["url"])

    def finish_in_new_tab(self, order, url):
        """The first tab learns nothing of that until it makes a call."""
        page, first = self.page, self.page.driver.current_window_handle
        if order.way == 0:
            self.wait_for_end_of_retries(order)
        page.driver.switch_to.new_window("tab")
        page.probe_tab()
        page.resize(HANDHELD)
        page.open(url)
        self.finish(order)
        page.close_window(then=first)
        self.end_fault()

    def second_tab(self, order):
        if order.way < 2:
            self.interrupt(order)
        self.finish_in_new_tab(order, self.host["url"])

    def second_device(self, order):
        """Another address has its own cookie and storage, so it is another lane."""
        self.confirm(order, ("request", "answer", "late")[order.way])
        self.finish_in_new_tab(order, self.host["url"].replace("127.0.0.1", "localhost"))

    def killed_browser(self, order):
        self.assertEqual(self.page.errors(), [])
        self.interrupt(order)
        self.page.kill()
        self.page.open(self.host["url"])

    def killed_agent(self, order):
        self.interrupt(order)
        self.chain.kill(self.host)
        self.end_fault()
        self.sight(order, 5000)
        self.chain.start(self.host)
        self.manager.sign_in("1", MANAGER_PIN)
        self.sight(order, 2000)

    # The run, and its judgement

    def play(self, order):
        self.prepare(order)
        getattr(self, order.fault)(order)
        self.finish(order)
        self.deliver()
        if order.end == "discarded" and order.attempt:
            self.manager.ask(KINDS[order.kind][0].replace("/v1/", ""), order.attempt)
        for draft in self.drafts():  # a lane that was lost may have left one, but none that it has sent
            self.assertFalse(draft["sent"], (order, draft))
            self.manager.expect(200, f"DELETE drafts/{draft['order_no']}?rev={draft['rev']}")

    def verdicts(self, orders):
        """For each order, by HQ's books: "paid" or "discarded" if they agree with what the cashier was told."""
        self.chain.wait_booked()
        booked = collections.defaultdict(list)
        for card, kind, amount, txn in self.chain.sql_by_card("""
                SELECT card, kind, amount, concat_ws('-', store, incarnation, seq)
                FROM book.journal_entry JOIN book.card USING (account)
                WHERE order_no <> '' AND order_no NOT LIKE 'given-%'"""):
            booked[card].append((kind, int(amount), txn))

        def verdict(order, entries):
            if order.end == "discarded":
                return "charged after a discard" if entries or order.shown else "discarded"
            if len(entries) != 1:
                return "duplicate" if entries else "lost"
            return "paid" if entries == [(order.kind, AMOUNT, txn) for txn in order.shown] else "wrong result"
        return [verdict(order, booked[order.card]) for order in orders]

    def print_counts(self, orders, verdicts):
        for fault in FAULTS:
            counts = {kind: collections.Counter(verdict for order, verdict in zip(orders, verdicts)
                                                if (order.kind, order.fault) == (kind, fault)) for kind in KINDS}
            print(f"{fault:16}", *(f"{kind} {dict(count)}" for kind, count in counts.items()),
                  f"paid again: {sum(order.repeats for order in orders if order.fault == fault)}", sep="  ")

    @pytest.mark.timeout(600 + 30 * ORDERS)
    def test_each_order_is_booked_once_whatever_its_fault(self):
        orders, began = list(map(nth_order, range(ORDERS))), time.monotonic()

        for n, order in enumerate(orders, 1):
            self.play(order)
            if n % ROUND == 0 or n == ORDERS:
                verdicts = self.verdicts(orders[:n])
                counts = dict(collections.Counter(verdicts))
                print(f"{n} orders, {time.monotonic() - began:.0f} s: {counts}", flush=True)

        self.print_counts(orders, verdicts)
        self.assertEqual([(verdict, order) for order, verdict in zip(orders, verdicts) if verdict != order.end], [])
        self.assertEqual(set(verdicts), {"paid", "discarded"})

    def test_with_a_new_number_for_each_attempt_the_same_faults_book_too_much(self):
        """The network gives each request its own number, as a page without CT1 would."""
        orders = [Order(kind, *fault) for kind in KINDS
                  for fault in (("lost_answer", 0, False), ("late_request", 0, False), ("lost_request", 1, True))]
        self.page.js("network.renumbers = true")
        self.addCleanup(self.page.js, "network.renumbers = false")

        for order in orders:
            self.play(order)

        self.assertEqual(self.verdicts(orders), ["duplicate", "duplicate", "charged after a discard"] * len(KINDS))
