"""A chain whose stores serve the counter, and a client that calls them as a browser does."""

import json
import pathlib
import secrets
import unittest

from clock_chain import ClockChain
from contract_case import CONTRACT
from harness import Chain, Numbered, http, wait_until

WHY = ("--reason", "a test")
MANAGER, MANAGER_PIN, PIN, WRONG = "1", "804615", "271930", "000000"
RIGHTS = ("sell", "top_up", "refund", "change_price", "stock", "manage")
# The contract lists these only with the counter's own calls, although any call of a counter's lane may get them.
REFUSALS = {code: status for status in (401, 403)
            for code in CONTRACT.codes_of(CONTRACT.operations["listDrafts"].response(status))}


class CounterChain(Chain):
    has_counter = True

    def staff(self, verb, store, *args):
        """Run `tribctl staff`, and wait until the store has the change."""
        answer = self.tribctl("staff", verb, store, *args, *WHY)
        assert self.wait_settings(store)
        return answer

    def publish_catalog(self, catalog, rules):
        """Publish rules that name catalog.csv, and wait until store 0101 has them."""
        folder = pathlib.Path(self.dir)
        (folder / "catalog.csv").write_text(catalog, "utf-8")
        (folder / "rules.json").write_text(json.dumps(rules), "ascii")
        version = self.publish_rules(str(folder / "rules.json"))
        wait_until(lambda: self.health(self.store("0101"))["rules_version"] == version)


class OneClockChain(CounterChain, ClockChain):
    """The daemons share one clock, which is called "chain"."""

    def _clock(self, name):
        return super()._clock(name if name == "postgres" else "chain")


class Device:
    """A browser without a page. It keeps its cookie, and checks the counter's answers by the contract."""

    def __init__(self, host):
        self.host, self.cookie, self.headers = host, None, None

    def ask(self, call, body=None, **headers):
        """Make a call such as "GET session"; returns (the status or an error's code, the answer or the error)."""
        method, path = call.replace(" ", " /v1/").split()
        sent = {"Trib-Console": "1", "Origin": self.host["url"], "Cookie": self.cookie, "Cache-Control": "no-cache",
                **{name.replace("_", "-"): value for name, value in headers.items()}}
        status, self.headers, answer = http(self.host["url"] + path, method, None, body,
                                            {name: value for name, value in sent.items() if value}, 60)
        self.cookie = self.headers.get("Set-Cookie", self.cookie or "").split(";")[0]
        op, code = CONTRACT.find(method, path), answer["error"]["code"] if status >= 400 else None
        if code in REFUSALS:
            CONTRACT.check(CONTRACT.operations["listDrafts"], status, self.headers, answer)
        elif op.spec["tags"] in (["Counter"], ["Tills"]) or op.name == "getHealth":
            CONTRACT.check(op, status, self.headers, answer)
        return (code, answer["error"]) if code else (status, answer)

    def expect(self, expected, *request, **headers):
        got, answer = self.ask(*request, **headers)
        assert got == expected, (request[0], got, answer)
        return answer

    def sign_in(self, staff, pin=PIN):
        return self.expect(201, "POST session", {"staff": staff, "pin": pin})

    def shift(self, expected, action, amount, key=None, **more):
        return self.expect(expected, "POST shifts", {"action": action, "amount": amount, **more},
                           Idempotency_Key=key or secrets.token_hex(8))

    def open_shift(self, amount=0, **more):
        """Cash needs it."""
        return self.shift(201, "open", amount, **more)


class CounterCase(Numbered, unittest.TestCase):
    """Store 0101, whose manager has all rights and is signed in at `self.manager`. That lane has an open shift."""

    approval = {"approval": {"staff": MANAGER, "pin": MANAGER_PIN}}

    @classmethod
    def make_chain(cls):
        return CounterChain(stores=1)

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(cls.make_chain())
        cls.host = cls.chain.store("0101")
        cls.chain.staff("add", "0101", MANAGER, "--name", "王芳", "--rights", "all")
        cls.manager = Device(cls.host)
        cls.manager.expect(201, "POST pair",
                           {"code": cls.chain.staff("code", "0101", MANAGER)["code"], "pin": MANAGER_PIN})
        cls.manager.open_shift()

    def number(self, prefix=""):
        return f"{prefix}{next(self.numbers) + 100}"

    def device(self):
        """A browser that the manager has paired."""
        device = Device(self.host)
        device.expect(201, "POST pair", {"code": self.manager.expect(201, "POST lanes/pair", {})["code"]})
        return device

    def employee(self, *rights):
        """(number, device) of a new employee, who has PIN and is signed in at an open shift. Not for `manage`."""
        staff, device = self.number(), self.device()
        self.chain.staff("add", "0101", staff, "--name", "李娜", "--rights", ",".join(rights) or "none")
        self.manager.expect(200, f"PUT staff/{staff}/pin", {"pin": PIN})
        device.sign_in(staff)
        device.open_shift(**({} if "sell" in rights else self.approval))
        return staff, device

    def card(self, paid=50000):
        """The number of a new card, whose top-up has that number as its order number."""
        card = self.number("62000")
        self.manager.expect(201, "POST cards", {"card_no": card})
        self.manager.expect(201, "POST top-ups", {"order_no": card, "card_no": card, "paid": paid, "tender": "cash"})
        return card

    def staff_log(self, staff, times):
        """The events at HQ that name this employee, oldest first, once they add up to `times`."""
        def read():
            events = http(f"{hq['url']}/v1/staff-events?limit=1000&staff={staff}", "GET", hq["token"])[2]
            return sum(e["times"] for e in events.get("items", [])) >= times and events["items"][::-1]

        hq = self.chain.hq()
        return wait_until(read, what="the staff log")

    def stored(self):
        """The seq of the store's last entry, apart from those that the reserve and refills cause at any moment."""
        for seq in range(self.chain.health(self.host)["seq"]["stored"], 0, -1):
            page = http(f"{self.host['url']}/v1/journal?from={seq}&limit=1", token=self.host["admin_token"])[2]
            if page["items"][0]["kind"] not in ("slices_returned", "recall_refused"):
                return seq
        return 0
