"""HQ gives passes and member codes, and ends them. Each attacker of the threat model's table takes what its row says,
and no more. The tests act as trib-crm and as the tills of real stores; test_code_wants.py has modified hosts."""

import concurrent.futures
import time

import pytest

from harness import wait_until
from member_code_case import HQ_TAG, PIN, STORE_TAG, TIME, ZEROS, MemberCodeCase, forge_code, format_code
from restore_case import BackedUpChain

NEW_PIN = "730519"
RULES = {"name": "codes", "account_types": [{"name": "default"}, {"name": "strict", "code_limit": 0}]}


@pytest.mark.slow
class Passes(MemberCodeCase):
    @staticmethod
    def new_chain():
        return BackedUpChain(stores=3, default_quotas=True, online_wait_ms=10000)

    def member(self, paid=60000, **more):
        """Only a card with a member may have more than ¥1,000."""
        return super().member(paid, **{"member": {"name": "王小明", "phone": f"138{next(self.numbers):08d}"}, **more})

    def attempt(self, host, code, amount):
        """Returns the fen that a new order takes. Only the lack of a PIN may refuse it."""
        status, answer = self.ask(host, "POST", "sales",
                                  {"order_no": f"o{next(self.numbers)}", "card_no": code, "amount": amount})
        if status != 201:
            self.assertEqual(answer["error"]["code"], "pin_required")
        return amount if status == 201 else 0

    def wait_usual(self, account, host):
        wait_until(lambda: self.chain.sql(
            "SELECT code FROM trib.account JOIN trib.store ON store = usual_store"
            f" WHERE account = trib.parse_account('{account}')") == [[host["store"]]], every=0.3)

    def assert_balance(self, account, fen):
        self.chain.wait_at_rest()
        self.assertEqual(self.balance(account)[0], fen)

    def guess(self, account, pin):
        return self.as_crm("passes", {"account": account, "pin": pin})["result"]

    def assert_ended(self, account):
        for purpose in "pay", "new_pin":
            self.assertEqual(self.ask_for_code(account, purpose), {"result": "pass_ended"})

    # Passes and codes

    def test_a_code_leaves_no_row_in_the_audit_log_or_the_quotas(self):
        account, _ = self.member()
        rows = "SELECT (SELECT count(*) FROM trib.action), (SELECT count(*) FROM trib.quota_use)"
        before = self.chain.sql(rows)

        answer = self.ask_for_code(account)

        self.assertEqual((answer["code"][:41], answer["code_limit"]), (format_code(account, 0)[:41], 20000))
        self.assertNotIn(ZEROS, (answer["code"][HQ_TAG], answer["code"][STORE_TAG]))
        self.assertEqual(self.chain.sql(rows), before)

    def test_a_limit_of_0_leaves_only_the_code_for_a_new_pin(self):
        self.hq("rules", 201, rules=RULES)
        self.chain.wait_at_rest()
        account, _ = self.member(account_type="strict")

        self.assertEqual(self.code_of(account)[48:], 2 * ZEROS)
        self.assertNotEqual(self.code_of(account, "new_pin")[HQ_TAG], ZEROS)

    def test_no_pass_is_given_without_a_pin_or_while_it_is_locked(self):
        without, (account, card) = self.account(self.booked_card(self.a, 100)), self.member()
        for _ in range(5):
            self.sell(self.b, card, 100, "pin_wrong", pin="0000")

        self.assertEqual([self.guess(x, PIN) for x in (without, account)], ["pin_not_set", "pin_locked"])

    def test_each_change_of_control_ends_passes_and_their_codes_for_good(self):
        account, card = self.member(10000, member={"name": "王小明", "phone": "13700130001"})
        wait_until(lambda: self.at_hq("GET", f"accounts/{account}/member").get("member"))
        member = f"accounts/{account}/member"
        events = {
            "block and unblock": lambda: [self.hq(f"cards/{verb}", card_no=card) for verb in ("block", "unblock")],
            "the same PIN again": lambda: self.hq("cards/pin", card_no=card, new_pin=PIN),
            "a number and back": lambda: [self.hq(member, phone=f"1370013000{n}") for n in (2, 1)],
            "a second card": lambda: self.hq("cards/link", card_no=card, new_card_no=self.number()),
            "a new card": lambda: self.hq("cards/replace", card_no=card, new_card_no=self.number()),
            "enrolment": self.enroll_crm}

        for name, event in events.items():
            with self.subTest(name):
                old_pass, code = self.pass_of(account), self.ask_for_code(account)["code"]
                event()
                self.passes[account] = old_pass
                self.assert_ended(account)
                self.sell(self.b, code, 100, "pin_required")

    def test_an_erasure_ends_a_pass_but_an_edit_or_a_sale_does_not(self):
        account, card = self.member(100, member={"name": "王小明", "phone": "13700130003"})
        wait_until(lambda: self.at_hq("GET", f"accounts/{account}/member").get("member"))
        self.pass_of(account)
        self.hq(f"accounts/{account}/member", name="王大明")
        self.sell(self.a, card, 100, pin=PIN)
        self.wait_for(self.a)
        self.assertEqual(self.ask_for_code(account)["result"], "ok")

        self.hq(f"accounts/{account}/member/forget")

        self.assert_ended(account)
        self.assertEqual(self.guess(account, PIN), "card_blocked")

    def test_a_new_host_gets_tags_from_its_second_day_and_the_old_host_none(self):
        def has_tag_of(host, code):
            now_s = int(time.time())
            made_s = now_s - (now_s - int(code[TIME])) % 10 ** 7
            return code[STORE_TAG] == forge_code(self.chain, host, account, now_s=made_s)[STORE_TAG]

        old = self.chain.add_store("0104", 1)
        account = self.account(self.booked_card(old, 10000, pin=PIN))
        self.assertTrue(has_tag_of(old, self.code_of(account)))

        self.chain.replace("0104")
        new = self.chain.store("0104")
        self.wait_for(new)
        first_day = self.code_of(account)
        self.chain.sql("UPDATE trib.incarnation SET created_at = created_at - interval '1 day' WHERE incarnation = 2")
        second_day = self.code_of(account)

        self.assertEqual(first_day[STORE_TAG], ZEROS)
        self.assertEqual([has_tag_of(host, second_day) for host in (old, new)], [False, True])

    def test_a_restore_revives_neither_a_pass_nor_a_used_code(self):
        account, _ = self.member()
        code, dump = self.code_of(account), self.chain.dump()
        _, epoch = self.chain.state_of_books()
        self.sell(self.b, code, 20000)

        self.chain.restore(dump)
        wait_until(lambda: self.chain.state_of_books() == ("verified", epoch + 1), every=0.2)
        self.chain.wait_at_rest()

        self.assert_ended(account)
        self.sell(self.c, code, 20000, "pin_required")
        self.assert_balance(account, 40000)

    # The design's cases

    @pytest.mark.race
    def test_case_3_one_code_in_two_stores_at_once_pays_one_sale(self):
        account, _ = self.member()
        code = self.code_of(account)

        with concurrent.futures.ThreadPoolExecutor() as pool:
            taken = list(pool.map(lambda host: self.attempt(host, code, 3000), (self.b, self.c)))

        self.assertCountEqual(taken, [3000, 0])
        self.assert_balance(account, 57000)

    def test_case_8_a_code_made_with_one_stores_key_needs_the_pin_in_another(self):
        account, _ = self.member()
        forged = forge_code(self.chain, self.a, account)

        self.assertEqual([self.attempt(host, forged, 100) for host in (self.b, self.a)], [0, 100])

    def test_case_10_a_block_stops_codes_online_at_once_and_offline_after_5_minutes(self):
        """The last two codes have the tags that HQ would have made 6 minutes ago, and just before the block."""
        (online, first), (offline, second) = self.member(10000), self.member(10000)
        code = self.code_of(online)
        self.pass_of(offline)

        self.hq("cards/block", card_no=first)
        self.chain.wait_at_rest()
        self.sell(self.a, code, 100, "card_blocked")
        self.cut(self.a)
        self.addCleanup(self.heal, self.a)
        self.hq("cards/block", card_no=second)

        self.assert_ended(offline)
        self.assertEqual(self.guess(offline, PIN), "card_blocked")
        self.sell(self.a, forge_code(self.chain, self.a, offline, age_s=360), 100, "pin_required")
        self.sell(self.a, forge_code(self.chain, self.a, offline), 100)

    def test_case_11_a_code_from_before_a_merge_names_the_remaining_account_and_needs_the_pin(self):
        (gone, _), (stays, _) = self.member(), self.member()
        code, its_own = self.code_of(gone), self.code_of(stays)
        self.seen(self.b, code)  # HQ does not notify this store of the merge

        self.hq(f"accounts/{gone}/merge", into=stays)
        self.chain.wait_at_rest()

        self.sell(self.c, its_own, 100, "pin_required")
        for host in self.a, self.b:
            self.sell(host, code, 100, "pin_required")
            self.sell(host, code, 100, pin=PIN)
        self.assert_balance(stays, 119800)
        self.assert_ended(gone)
        self.assert_ended(stays)

    def test_case_13_a_98_code_sets_one_new_pin_for_1500_yuan_but_none_for_2500(self):
        (small, card), (large, _) = self.member(150000), self.member(250000)
        code = self.code_of(small, "new_pin")

        self.change(self.b, "pin", "support_needed", card_no=self.code_of(large, "new_pin"), new_pin=NEW_PIN)
        self.change(self.b, "pin", "support_needed", card_no=code[:48] + "1" * 16, new_pin=NEW_PIN)
        self.change(self.b, "pin", order_no="forgotten", card_no=code, new_pin=NEW_PIN)

        self.assertTrue(self.change(self.b, "pin", order_no="forgotten", card_no=code, new_pin=NEW_PIN)["replayed"])
        self.change(self.b, "pin", "support_needed", card_no=code, new_pin="528461")
        self.sell(self.b, card, 100, pin=NEW_PIN)
        self.assertEqual(self.guess(large, PIN), "ok")

    # The attackers

    def test_a_screenshot_or_a_cashier_takes_200_in_the_usual_store_and_200_elsewhere(self):
        account, _ = self.member(150000)
        code = self.code_of(account)

        taken = [sum(self.attempt(host, code, fen) for fen in (20001, 20000, 1)) for host in (self.a, self.b, self.c)]

        self.assertEqual(taken, [20000, 20000, 0])
        for shown in code, "98" + code[2:]:
            self.change(self.a, "pin", "support_needed", card_no=shown, new_pin=NEW_PIN)
        self.change(self.a, "replace", "support_needed", card_no=code, new_card_no=self.number())
        self.assert_balance(account, 110000)

    def test_an_unlocked_phone_takes_400_a_day_also_by_moving_the_usual_store(self):
        account, _ = self.member(150000)
        taken = self.attempt(self.a, self.code_of(account), 20000)
        self.wait_for(self.a)
        taken += sum(self.attempt(self.b, self.code_of(account), 100) for _ in range(2))
        self.wait_usual(account, self.b)
        self.chain.wait_at_rest()

        taken += self.attempt(self.c, self.code_of(account), 19800)
        code = self.code_of(account)
        taken += sum(self.attempt(host, code, 1) for host in (self.b, self.a, self.c))

        self.assertEqual((taken, code[STORE_TAG]), (40000, ZEROS))
        self.assert_balance(account, 110000)
        self.chain.sql("UPDATE trib.account SET usual_moved_on = usual_moved_on - 1")
        self.sell(self.b, self.code_of(account), 1)

    def test_unlocked_phones_take_accounts_of_2000_in_all_by_new_pins(self):
        too_large, largest, further = (self.member(fen)[0] for fen in (200001, 200000, 50001))

        self.change(self.c, "replace", "support_needed", card_no=self.code_of(largest, "new_pin"),
                    new_card_no=self.number())
        for account, expected in (too_large, "support_needed"), (largest, 200), (further, "support_needed"):
            self.change(self.c, "pin", expected, card_no=self.code_of(account, "new_pin"), new_pin=NEW_PIN)

    def test_trib_crm_takes_400_of_a_visitor_and_nothing_of_other_members(self):
        (visitor, _), (absent, card) = self.member(150000), self.member(150000)
        seen = self.passes[absent] = self.pass_of(visitor)
        self.assert_ended(absent)
        self.passes[visitor] = f"{int(seen[:16], 16) + 1:016x}{seen[16:]}"
        self.assert_ended(visitor)
        self.passes[visitor] = seen
        online = self.chain.add_online()

        guesses = [self.guess(absent, pin) for pin in ["000000"] * 10 + [PIN]]
        taken = [self.attempt(host, self.code_of(visitor), fen)
                 for host, fen in ((online, 1), (self.a, 20000), (self.b, 20000), (self.a, 1), (self.c, 1))]

        self.assertEqual(guesses, ["pin_wrong"] * 10 + ["pin_locked"])
        self.assertEqual(taken, [0, 20000, 20000, 0, 0])
        self.sell(self.a, format_code(absent, int(time.time()), 1, 1), 100, "pin_required")
        self.sell(self.b, card, 100, pin=PIN)
