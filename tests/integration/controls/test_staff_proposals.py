"""A store's own manager proposes a new employee, and only a user of HQ makes it so."""

import unittest

import pytest

from harness import Chain, http, wait_until
from hq_case import WHY, HqCase

MANAGERS = ("store_manager", "regional_manager", "franchisee")


@pytest.mark.slow
class Proposals(HqCase):
    staff = {"boss": "operations", "finance": "finance", "auditor": "auditor", **{role: role for role in MANAGERS}}

    def setUp(self):
        self.number = str(next(self.numbers))
        self.cashier = {"staff": self.number, "name": "李娜", "rights": ["sell"], **WHY}

    def propose(self, who="store_manager", **changed):
        return self.expect(202, who, "POST stores/0101/staff", {**self.cashier, **changed})

    def approve(self, proposal):
        return self.expect(200, "boss", f"POST proposals/{proposal['id']}/approve", {})["outcome"]

    def seen(self, part="items"):
        """The rows with this test's number, as the store's manager sees them."""
        return [row for row in self.expect(200, "store_manager", "GET stores/0101/staff")[part]
                if row["staff"] == self.number]

    def sent(self):
        return self.chain.sql("SELECT down_seq FROM trib.incarnation JOIN trib.store USING (store) WHERE code = '0101'")

    def test_the_employee_exists_only_after_the_approval_and_then_reaches_the_store(self):
        self.assertTrue(self.chain.wait_settings("0101"))
        proposal, sent = self.propose(), self.sent()
        before = self.seen(), [row["state"] for row in self.seen("proposed")]

        self.approve(proposal)

        self.assertEqual(before, ([], ["waiting"]))
        self.assertEqual(([(row["name"], row["rights"], row["state"]) for row in self.seen()], self.seen("proposed")),
                         ([("李娜", ["sell"], "enabled")], []))
        wait_until(lambda: self.sent() != sent, what="the store's new settings")
        self.assertTrue(self.chain.wait_settings("0101"))

    def test_a_manager_can_do_nothing_else_and_nothing_for_another_store(self):
        proposal = self.propose()
        self.addCleanup(self.approve, proposal)

        for who in ("store_manager", "regional_manager"):
            self.expect("not_found", who, "POST stores/0201/staff", self.cashier)
        for who in ("finance", "auditor"):
            self.expect("forbidden", who, "POST stores/0101/staff", self.cashier)
        for who in MANAGERS:
            self.expect("forbidden", who, f"POST proposals/{proposal['id']}/approve", {})
            for verb in ("settings", "disable", "code"):
                self.expect("forbidden", who, f"POST stores/0101/staff/{self.number}/{verb}", WHY)

    def test_the_manager_learns_why_a_proposal_was_rejected(self):
        self.expect(200, "boss", f"POST proposals/{self.propose()['id']}/reject", {"reason": "编制已满"})

        self.assertEqual([(row["state"], row["decided_reason"]) for row in self.seen("proposed")],
                         [("rejected", "编制已满")])
        self.assertEqual(self.seen(), [])

    def test_the_approver_sees_that_a_disabled_employee_had_the_number(self):
        self.expect(201, "boss", "POST stores/0101/staff", {**self.cashier, "name": "张三"})
        self.expect("staff_exists", "store_manager", "POST stores/0101/staff", self.cashier)
        self.expect(200, "boss", f"POST stores/0101/staff/{self.number}/disable", WHY)

        proposal = self.propose()

        self.assertEqual(proposal["former_name"], "张三")
        self.assertEqual((self.approve(proposal), self.seen()[0]["state"]), ({"changed": 1}, "enabled"))

    def test_an_approval_does_not_enable_an_employee_who_was_disabled_meanwhile(self):
        proposal = self.propose()
        self.expect(201, "boss", "POST stores/0101/staff", self.cashier)
        self.expect(200, "boss", f"POST stores/0101/staff/{self.number}/disable", WHY)

        self.assertEqual(self.approve(proposal), {"why": "staff_exists"})

        self.assertEqual((self.seen()[0]["state"], self.seen("proposed")[0]["why"]), ("disabled", "staff_exists"))

    def test_carrying_it_out_again_after_a_crash_keeps_the_employee_s_pin(self):
        proposal = self.propose()
        self.approve(proposal)
        row = f"SELECT pin_no, changed_ms FROM trib.staff WHERE staff = '{self.number}'"
        before = self.chain.sql(row)

        again = self.chain.sql("SELECT trib.add_proposed_employee(id, terms, 0) FROM trib.proposal"
                               f" WHERE id = {proposal['id']}")

        self.assertEqual((again, self.chain.sql(row)), ([['{"changed": 1}']], before))

    def test_at_most_ten_wait_for_one_store(self):
        for n in range(10):
            proposal = self.propose(MANAGERS[n % 3], staff=f"90{n}")
            self.addCleanup(self.ask, "boss", f"POST proposals/{proposal['id']}/reject", WHY)

        self.expect("staff_proposals_full", "store_manager", "POST stores/0101/staff", self.cashier)


@pytest.mark.slow
class Alone(unittest.TestCase):
    def test_without_an_approver_a_manager_does_not_decide_alone(self):
        chain = self.enterContext(Chain(stores=1))
        user = {"name": "dian", "role": "store_manager", "store_codes": ["0101"], **WHY}
        token = http(f"{chain.hq()['url']}/v1/users", "POST", chain.hq()["token"], user)[2]["token"]

        status, _, answer = http(f"{chain.hq()['url']}/v1/stores/0101/staff", "POST", token,
                                 {"staff": "2", "name": "李娜", "rights": ["manage"], **WHY})

        self.assertEqual((status, answer["error"]["code"], chain.sql("TABLE trib.staff")), (409, "no_approver", []))
