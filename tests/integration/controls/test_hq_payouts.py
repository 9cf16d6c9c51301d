"""What HQ itself pays to customers is on finance's list once, also in a chain without trib-crm, and after a restore
(SP11). One user marks only so much as paid (SP12). The users call HQ's API, under dual approval."""

import pathlib

import pytest

from approvers import Approvers
from cards_case import Cards
from harness import http, wait_until
from incarnations_case import IncarnationsCase
from restore_case import BackedUpChain


@pytest.mark.slow
class Payouts(Cards, IncarnationsCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(BackedUpChain(stores=2, regions=2, online_wait_ms=8000))
        cls.chain.set_quota("paid_by_hand", 1000)
        cls.chain.tribctl("channel", "set", "bank_card", "800", "--reason", "a test")
        cls.users = Approvers(cls.chain, ("lin", "zhao", "wu"))
        cls.chain.restart_with(cls.chain.hq(), "dual_approval = yes")

    def setUp(self):
        self.host = self.chain.store("0101")  # a new store would need approval

    def by(self, user, path, **body):
        """A POST if it has a body. Returns the answer, or the code of its error."""
        answer = http(f"{self.chain.hq()['url']}/v1/{path}", "POST" if body else "GET", self.users.tokens[user],
                      body or None, None, 60)[2]
        return answer["error"]["code"] if "error" in answer else answer

    def approve(self, proposal):
        self.by("zhao", f"proposals/{proposal['id']}/approve", reason="agreed")
        wait_until(lambda: self.by("zhao", f"proposals/{proposal['id']}").get("outcome"))

    def propose_closing(self, *top_ups):
        """Returns the account, and the proposal."""
        card = self.booked_card(self.host, top_ups[0])
        for paid in top_ups[1:]:
            self.top_up(self.host, card, paid)
        self.wait_for(self.host)
        account = self.by("lin", "accounts/search", card_no=card)["items"][0]["account"]
        return account, self.by("lin", f"accounts/{account}/close", cause="customer", expected_amount=sum(top_ups),
                                to="bank_card", reason="a test")

    def closed(self, *top_ups):
        account, proposal = self.propose_closing(*top_ups)
        self.approve(proposal)
        return account

    def row(self, account):
        (row,) = [row for row in self.by("lin", "refunds")["items"] if row["account"] == account]
        return row

    def mark(self, user, account):
        return self.by(user, "refunds/decide", ids=[self.row(account)["id"]], action="pay_by_hand", reason="a test")

    def tasks(self):
        return sum(task["count"] for task in self.by("lin", "today")["tasks"] if task["kind"] == "refund_waiting")

    def test_a_closing_waits_on_the_list_until_finance_marks_it_as_paid(self):
        before = self.tasks()
        account = self.closed(300, 200)
        owed, tasks = self.row(account), self.tasks()

        answers = [self.mark("lin", account), self.mark("lin", account)]

        self.assertEqual([owed[name] for name in ("kind", "tender", "amount", "state", "actions")],
                         ["closing", "bank_card", 500, "owed", ["pay_by_hand"]])
        self.assertEqual(answers, [{"count": 1}, "refund_not_waiting"])
        self.assertEqual((self.row(account)["state"], tasks, self.tasks()), ("paid_by_hand", before + 1, before))

    def test_an_altered_amount_cannot_be_marked_as_paid_and_the_full_proof_reports_it(self):
        account = self.closed(200)
        change = f"UPDATE trib.hq_payout SET amount = {{}} WHERE id = '{self.row(account)['id']}'"

        self.chain.sql(change.format(900))
        answer, proof = self.mark("lin", account), self.by("lin", "books/check", full=True)
        self.chain.sql(change.format(200))

        self.assertEqual((answer, [x["check"] for x in proof["differences"]]), ("refund_differs", ["hq_payout"]))
        self.assertEqual(self.mark("lin", account), {"count": 1})
        self.assertIn(f"refund_decided action=pay_by_hand number={self.row(account)['number']} fen=200",
                      pathlib.Path(self.chain.log("hq")).read_text("utf-8"))

    def test_beyond_the_quota_a_second_user_must_permit_the_mark(self):
        account = self.closed(1001)

        proposal = self.mark("lin", account)
        self.approve(proposal)

        self.assertEqual((proposal["state"], proposal["amount"], self.row(account)["state"]), ("waiting", 1001, "owed"))
        self.assertEqual(self.mark("lin", account), {"count": 1})

    def test_the_user_who_has_marked_a_refund_cannot_explain_its_item_on_the_bill(self):
        account = self.closed(77)
        self.mark("wu", account)
        (day,), = self.chain.sql("SELECT trib.bill_day(at) FROM trib.entry"
                                 f" WHERE order_no = '{self.row(account)['number']}'")
        self.chain.sql(f"""SELECT trib.end_bills(ARRAY[(answer->>'id')::bigint])
            FROM trib.begin_bill('bank_card', '800', '{day}', '', 0, 0, 'lin', '24:00', true, false)""")
        (item,) = [x["item"] for x in self.by("wu", "bill-items")["items"] if x.get("books") == -77]

        own, other = (self.by(user, f"bill-items/{item}/explanation", reason="a transfer") for user in ("wu", "lin"))

        self.assertEqual((own, other["by"]), ("own_refund_item", "lin"))

    def test_after_a_restore_each_debt_is_listed_once_and_held_if_it_may_have_been_paid(self):
        older, (recovered, proposal) = self.closed(100), self.propose_closing(60, 40)
        self.chain.wait_in_books()
        dump = self.chain.dump()
        self.approve(proposal)
        self.assertEqual([self.mark("wu", account) for account in (older, recovered)], [{"count": 1}] * 2)
        self.chain.wait_at_rest()

        self.chain.restore(dump)
        self.chain.wait_books()
        self.chain.wait_in_books()
        newer = self.closed(100)

        self.assertEqual(self.by("zhao", f"proposals/{proposal['id']}")["outcome"], {"why": "books_restored"})
        self.assertEqual([(row["amount"], row["state"], row["reason"])
                          for row in map(self.row, (older, recovered, newer))],
                         [(100, "held", "may_be_paid"), (100, "held", "may_be_paid"), (100, "owed", None)])

    def test_a_restore_that_loses_only_calls_revives_neither_a_debt_nor_a_rejected_proposal(self):
        paid, (_, proposal) = self.closed(100), self.propose_closing(60)
        self.chain.wait_at_rest()
        dump = self.chain.dump()
        self.mark("zhao", paid)
        self.by("zhao", f"proposals/{proposal['id']}/reject", reason="a test")

        self.chain.restore(dump)

        self.assertEqual((self.by("zhao", f"proposals/{proposal['id']}/approve", reason="a test"),
                          self.row(paid)["state"]), ("already_decided", "held"))
        self.chain.wait_books(epoch=1)
