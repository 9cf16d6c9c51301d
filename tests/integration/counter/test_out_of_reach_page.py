"""If a card's value or PIN is out of reach, Payment says what the card can pay here, and takes another tender for the
rest, or queues the sale. Chromium is a counter of store 0101, and the cards are of store 0102."""

import pytest

from counter_case import PIN
from counter_page import DESKTOP, HANDHELD
from counter_page_case import TEA, PageCase, PageChain
from harness import ChainError, wait_until

CARD_PIN = "246813"


@pytest.mark.extended
class OutOfReach(PageCase):
    @classmethod
    def make_chain(cls):
        return PageChain(stores=2)

    def card_of_other_store(self, **more):
        card = self.number("62005550")
        self.chain.till("0102", "POST", "/v1/cards", {"card_no": card, **more})
        self.chain.till("0102", "POST", "/v1/top-ups",
                        {"order_no": card, "card_no": card, "paid": 9000, "tender": "cash"})
        self.chain.wait_booked()
        wait_until(lambda: self.till("POST cards/search", {"card_no": card})["accounts"])
        return card

    def top_up(self, card, paid):
        self.till("POST top-ups", {"order_no": card, "card_no": card, "paid": paid, "tender": "cash"})

    def open_payment(self, card):
        self.page.scan(TEA)
        self.page.scan(card)
        self.page.wait_for(".identity")
        self.page.settle()
        self.page.press(" ")
        self.page.wait_for(".shares")
        self.page.settle()

    def pay_rest_in_cash(self):
        self.page.settle()
        self.page.press("F1")
        self.page.settle()
        self.page.press("Enter")
        self.next_sale()

    def refused(self):
        return self.chain.tribctl("region", "show", node=self.chain.relay(1))[0]["refused_for_value"] or 0

    def test_an_offline_counter_takes_what_is_here_and_counts_the_sale_as_refused(self):
        page, card, before = self.page, self.card_of_other_store(), self.refused()

        with self.chain.offline(self.host):
            self.top_up(card, 500)
            page.see("No connection to the relay since")
            self.open_payment(card)
            page.see("The card can pay ¥5.00 here now", ".payment")
            page.see("Choose another tender for ¥15.00", ".payment")
            page.look("out-of-reach")
            page.resize(HANDHELD)
            page.look("out-of-reach-handheld")
            page.resize(DESKTOP)
            self.pay_rest_in_cash()

        self.assertEqual(self.sales(card), [[("stored_value", 500), ("cash", 1500)]])
        wait_until(lambda: self.refused() > before, every=0.5)

    def test_another_tender_pays_if_the_pin_cannot_be_checked(self):
        page, card = self.page, self.card_of_other_store(pin="246813")

        with self.chain.offline(self.host):
            self.top_up(card, 3000)
            self.open_payment(card)
            page.press("Enter")
            page.wait_for("dialog")
            page.press("246813", "Enter")
            page.see("The PIN cannot be checked now", ".payment")
            self.pay_rest_in_cash()

        self.assertEqual(self.sales(card), [[("cash", 2000)]])

    def test_the_refusal_of_a_sale_says_what_the_card_can_pay(self):
        page, card = self.page, self.card_of_other_store()
        wait_until(lambda: "No connection" not in page.text())
        self.open_payment(card)

        with self.chain.offline(self.chain.store("0102")):
            page.press("Enter")
            page.see("Nothing was charged. The card can pay ¥0.00 here now", ".payment")
            self.pay_rest_in_cash()

        self.assertEqual(self.sales(card), [[("cash", 2000)]])


@pytest.mark.extended
class Queued(PageCase):
    """A manager settles the orders that are refused. HQ shows what is unpaid, and what was given up."""

    @classmethod
    def make_chain(cls):
        return PageChain(stores=2)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.tribctl("quota", "set", "queued", "2000.00", "--store", "0101", "--reason", "a test")
        wait_until(lambda: cls.chain.health(cls.host).get("queued"))
        cls.chain.staff("add", "0101", "3", "--name", "李娜", "--rights", "sell")
        cls.manager.expect(200, "PUT staff/3/pin", {"pin": PIN})

    def card_of_other_store(self, **more):
        card = self.number("62005550")
        self.chain.till("0102", "POST", "/v1/cards", {"card_no": card, **more})
        self.chain.till("0102", "POST", "/v1/top-ups",
                        {"order_no": card, "card_no": card, "paid": 9000, "tender": "cash"})
        self.chain.wait_booked()
        return card

    def open_payment(self, card, shown=".missed"):
        self.page.see("No connection to the relay since")
        self.page.scan(TEA)
        self.page.scan(card)
        self.page.wait_for(shown)
        self.page.settle()
        self.page.press(" ")
        self.page.wait_for(".button.queue")
        self.page.settle()

    def look(self, name):
        self.page.look(name)
        self.page.resize(HANDHELD)
        self.page.look(name + "-handheld")
        self.page.resize(DESKTOP)

    def enter_pin(self, pin):
        self.page.wait_for("dialog [name=pin]")
        self.page.press(pin, "Enter")

    def switch_to(self, name):
        self.page.click("Lock")
        self.sign_in(name)

    def approve(self):
        self.page.click("周敏", "dialog button")
        self.page.press(PIN, "Enter")

    def choose(self, card, action):
        self.page.tap(card[-4:].rjust(len(card), "*"), "dialog .queued b")
        self.page.click(action, "dialog button")

    def wait_until_settled(self):
        wait_until(lambda: self.chain.health(self.host)["queued"]["count"] == 0)
        wait_until(lambda: not self.page.texts(".banner.queued, dialog"))

    def at_hq(self):
        store = self.chain.tribctl("store", "show", "0101")
        return store["queued_count"], store["queued_amount"], store["queued_refused_count"]

    def tasks(self):
        return self.chain.sql("SELECT t->>'count' FROM jsonb_array_elements(trib.tasks('', '{}')) t"
                              " WHERE t->>'kind' = 'queued_refused'")

    def test_a_known_card_is_queued_by_keys_and_charged_once_after_a_reload(self):
        page, card = self.page, self.card_of_other_store()
        wait_until(lambda: self.till("POST cards/search", {"card_no": card})["accounts"])

        with self.chain.offline(self.host):
            self.open_payment(card, ".identity")
            self.look("queue-offer")
            page.press("F7")
            page.see("this store bears the loss", "dialog")
            page.press("Enter")
            page.see("Queued, not charged yet", ".paid")
            page.reload()
            page.see("Queued, not charged yet", ".paid")
            self.look("queued")
            slip = page.js("""return Promise.all([pageModule('printReceipt'), pageModule('sale')])
                .then(([paper, sale]) => JSON.stringify(paper.receiptRows(sale.outcomes(), {})))""")
            self.next_sale()
            page.click("Shift")
            page.click("Close today")
            page.see("Unpaid queued orders: 1, of ¥20.00.", "dialog")
            page.press("Escape")
            page.click("Sell")
        self.wait_until_settled()

        self.assertIn("NOT CHARGED YET", slip)
        self.assertEqual(self.sales(card), [[("stored_value", 2000)]])
        self.assertEqual(self.drafts(), [])

    def test_an_unknown_card_with_a_wrong_pin_is_refused_later_and_pays_with_the_right_one(self):
        page, card = self.page, self.card_of_other_store(pin=CARD_PIN)

        with self.chain.offline(self.host):
            self.open_payment(card)
            page.scan("6900000054321")  # an article that the catalog lacks
            page.see("…4321", ".missed")
            page.tap(None, ".button.queue")
            page.tap("Card …" + card[-4:], "dialog button")
            page.see("does not know the card", "dialog")
            self.look("queue-unknown")
            page.tap("It has a PIN")
            self.enter_pin("975310")
            page.see("Queued, not charged yet", ".paid")
            page.click("Dismiss")
            self.next_sale()
        page.see("Refused, for a manager: 1.")
        page.tap("Show them")
        self.choose(card, "Try the card again")
        self.enter_pin(CARD_PIN)
        page.see("Paid", "dialog")
        page.press("Escape")
        self.wait_until_settled()

        self.assertEqual(self.sales(card), [[("stored_value", 2000)]])

    def test_hq_sees_refused_orders_until_they_are_paid_written_off_or_cancelled(self):
        page, cards = self.page, [self.number("62005550") for _ in range(3)]
        self.switch_to("李娜")
        self.addCleanup(self.switch_to, "周敏")
        with self.chain.offline(self.host):
            for card in cards:
                self.open_payment(card)
                page.press("F7")
                page.click("It has no PIN")
                self.approve()
                self.next_sale()
        wait_until(lambda: self.at_hq() == (3, 6000, 3), every=0.5)
        self.assertEqual(self.tasks(), [["3"]])
        with self.assertRaisesRegex(ChainError, "unpaid queued orders"):
            self.chain.tribctl("store", "close", "0101", "--reason", "a test")

        page.see("Refused, for a manager: 3.")
        page.js("document.querySelector('.banner.queued button').focus()")
        page.press("Enter")
        page.wait_for("dialog .queued")
        self.look("queued-list")
        self.choose(cards[0], "Cash")
        page.click("Received")
        self.approve()
        page.see("Cash ¥20.00 · ")
        page.press("Escape")
        self.choose(cards[1], "Write off")
        page.click("Yes, write off")
        self.approve()
        self.choose(cards[2], "Cancel it")
        page.click("Yes, cancel it")
        self.approve()
        self.wait_until_settled()

        wait_until(lambda: self.at_hq() == (0, 0, 0), every=0.5)
        wait_until(lambda: len(self.chain.sql("SELECT 1 FROM book.loss_hit")) == 2, every=0.5)
        report = self.chain.tribctl("report", "loss-prevention")
        self.assertCountEqual([(hit["kind"], hit["amount"], hit["cashier_name"], hit["approver_name"])
                               for hit in report["hits"]],
                              [("queued_written_off", 2000, "李娜", "周敏"), ("queued_cancelled", 2000, "李娜", "周敏")])
        self.assertEqual(self.chain.tribctl("quota", "list", "queued", "--store", "0101")[0]["used"], 4000)
        self.assertEqual(self.tasks(), [])
