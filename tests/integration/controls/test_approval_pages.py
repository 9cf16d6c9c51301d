"""The console says in both languages what each kind of proposal will do (IC15). A real browser shows the page."""

import pytest

from console_case import ConsoleCase, OneDayChain
from hq_case import WHY


@pytest.mark.extended
class ApprovalPages(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return OneDayChain(stores=2, regions=1)

    def propose(self, who, call, **body):
        status, proposal = self.ask(who, f"POST {call}", {**body, **WHY})
        self.assertEqual(status, 202, proposal)

    def large_account(self, card):
        """The account of a new card, whose changes need approval."""
        account = self.till("0101", "cards", card_no=card)["account"]
        self.till("0101", "top-ups", card_no=card, order_no=card, paid=60000, tender="cash")
        self.chain.wait_booked()
        return account

    def test_each_kind_of_proposal_is_described(self):
        for card in ("60001", "60002"):
            self.large_account(card)
        self.tokens["admin"] = self.chain.hq()["token"]
        self.ask("admin", "POST users", {"name": "approver2", "role": "operations"})
        self.ask("support1", "POST cards/block", {"card_no": "60002", **WHY})
        self.chain.sql("INSERT INTO trib.incarnation_request (store, incarnation, sign_key, host)"
                       " SELECT store, 1, sha256('a'), 'clone' FROM trib.store WHERE code = '0102'")
        self.require_approval()
        self.propose("approver1", "stores/0666/enroll", region=1, entity="Nanxi")
        self.propose("approver1", "stores/0101/replace", yes=True)
        self.propose("approver1", "stores/0102/accept", host="clone")
        self.propose("approver1", "regions/2/enroll", name="West")
        self.propose("approver1", "regions/1/replace")
        self.propose("approver1", "import-permits", amount=5900, points=7, cards=2, largest=5000, blocked=1,
                     unblocked=3, new_phones=2, packages=[
                         {"store": "0101", "package": "wash", "count": 2, "uses": 9, "principal": 700, "largest": 400}])
        self.propose("admin", "users", name="wu", role="regional_manager", regions=[1])
        self.propose("admin", "users/author1/role", role="operations")
        self.propose("admin", "users/finance1/reset")
        self.propose("finance1", "quotas", quota="member_records", user="support1", limit="none")
        self.propose("support1", "cards/unblock", card_no="60002")
        self.propose("support1", "cards/replace", card_no="60002", new_card_no="7700880099")
        self.propose("support1", "cards/link", card_no="60001", new_card_no="7700880011")
        self.propose("support1", "cards/pin", card_no="60001", new_pin="2580")

        self.visit("approver1", "/approvals")

        self.assertEqual(self.page.texts(".decision b"), [
            "Issue an enrolment code for new store 0666 (Region 1, Nanxi)",
            "Replace the host of 0101, with a manager’s code",
            "Accept clone as the host of 0102",
            "Issue an enrolment code for the relay of new region 2 (West)",
            "Replace the relay of Region 1",
            "Import the old system’s cards for all stores, up to ¥59.00 and 7 points; "
            "at most 2 cards, none with more than ¥50.00 "
            "(blocked cards: 1, unblocked cards: 3, replaced phone numbers: 2)"
            "; package wash of 0101: 2 with 9 uses and ¥7.00 of principal, none with more than ¥4.00",
            "Add user wu: regional manager (Region 1). The proposer gets their invitation",
            "Change the role of author1 to operations (approver)",
            "Reset the sign-in of finance1: finance. The proposer gets their invitation",
            "Members exported, erased or given another phone, for user support1: no limit",
            "Unblock card, card ending in 2",
            "Replace card with ******0099, card ending in 2",
            "Link second card ******0011, card ending in 1",
            "Reset PIN, card ending in 1"])
        self.page.look("approvals-of-each-kind")
