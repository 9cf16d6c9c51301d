"""No single user admits a host or a relay (IC12), the database's owner cannot forge an approval (IC14), and an approver
sees what will happen (IC15). Users call HQ's API and tribctl; the database's owner runs SQL."""

import concurrent.futures
import json
import os
import pathlib

import pytest

from harness import TOP, wait_until, with_transit
from hq_case import WHY, HqCase
from old_system import write_csv

REASON = ("--reason", "a test")
CONFIRMED = {"yes": True, **WHY}


class ApprovalsCase(HqCase):
    """zhao proposes, and qian approves."""

    staff = {"zhao": "operations", "qian": "operations"}

    def approve(self, proposal):
        return self.expect(200, "qian", f"POST proposals/{proposal['id']}/approve", {})

    def withdraw(self, proposal):
        self.expect(200, proposal["by"], f"POST proposals/{proposal['id']}/reject", {})

    def enrolment(self, **more):
        """The call and body that enrol a new store."""
        return f"POST stores/8{next(self.numbers):03d}/enroll", {"region": 1, **more, **WHY}

    def restart(self):
        self.chain.kill(self.chain.hq())
        self.chain.start(self.chain.hq())


@pytest.mark.slow
class OnlyApprover(HqCase):
    staff = {"owner": "operations", "he": "support"}

    def test_an_owner_who_is_the_only_approver_enrols_a_store_at_once(self):
        answer = self.tribctl("owner", "store", "enroll", "0102", "--region", 1, *REASON)

        self.assertIn(answer["code"], answer["command"])
        self.assertEqual(self.tribctl("owner", "proposal", "list"), [])

    def test_not_even_the_only_approver_approves_a_proposal_about_themselves(self):
        proposal = self.expect(202, "admin", "POST users/owner/reset", WHY)

        self.expect("own_proposal", "owner", f"POST proposals/{proposal['id']}/approve", {})

        self.expect(200, "admin", f"POST proposals/{proposal['id']}/reject", {})


class Codes(ApprovalsCase):
    def states(self, store):
        return [item["state"] for item in self.expect(200, "zhao", f"GET stores/{store}/incarnations")["items"]]

    def codes(self):
        return self.chain.sql("SELECT count(*) FROM trib.enroll_code")

    def test_operations_alone_cannot_enrol_a_store_that_does_not_exist(self):
        command, codes = ("store", "enroll", "0666", "--region", 1, *REASON), self.codes()

        first = self.tribctl("zhao", *command, status=6)
        self.expect("own_proposal", "zhao", f"POST proposals/{first['id']}/approve", {})
        again = self.tribctl("zhao", *command, status=6)

        self.assertEqual((again, first["action"], first["region"]), (first, "enroll_store", 1))
        self.assertEqual(self.codes(), codes)
        self.expect("not_found", "zhao", "GET stores/0666")

    def test_a_user_does_not_approve_a_proposal_about_themselves(self):
        proposal = self.expect(202, "admin", "POST users/qian/reset", WHY)

        self.expect("own_proposal", "qian", f"POST proposals/{proposal['id']}/approve", {})

        self.withdraw({**proposal, "by": "admin"})

    @pytest.mark.race
    def test_a_permit_gives_one_code_even_to_racing_requests_and_no_proposal_has_it(self):
        request = self.enrolment()
        self.approve(self.expect(202, "zhao", *request))

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            answers = list(pool.map(lambda _: self.ask("zhao", *request), range(4)))

        self.assertEqual(sorted(status for status, _ in answers), [201, 202, 202, 202])
        code = dict(answers)[201]["code"]
        self.assertNotIn(code, str(self.chain.sql("TABLE trib.proposal")))

    def test_a_permit_is_only_for_its_user_and_its_terms(self):
        call, body = self.enrolment(entity="Nanxi")
        self.approve(self.expect(202, "zhao", call, body))

        for who, other in (("qian", {}), ("zhao", {"region": 2}), ("zhao", {"entity": "Mine"})):
            self.withdraw(self.expect(202, who, call, {**body, **other}))

        self.expect(201, "zhao", call, body)

    def test_a_call_that_is_refused_keeps_its_permit(self):
        request = self.enrolment(time_zone="Mars/Olympus")
        self.approve(self.expect(202, "zhao", *request))

        self.assertEqual([self.ask("zhao", *request)[0] for _ in range(2)], ["bad_value"] * 2)

    def test_a_restart_keeps_an_unused_permit_and_brings_no_used_one_back(self):
        used, unused = self.enrolment(), self.enrolment()
        self.approve(self.expect(202, "zhao", *unused))
        self.permitted("zhao", *used)

        self.restart()

        self.expect(202, "zhao", *used)
        self.expect(201, "zhao", *unused)

    def test_a_new_relay_and_a_replaced_one_need_a_permit(self):
        for command in (("region", "enroll", 3, *REASON), ("region", "replace", 2, *REASON)):
            self.approve(self.tribctl("zhao", *command, status=6))

            self.assertIn("code", self.tribctl("zhao", *command))

    def test_a_host_keeps_running_until_its_replacement_is_permitted(self):
        store = self.store("zhao")
        request = (f"POST stores/{store}/replace", CONFIRMED)

        self.approve(self.expect(202, "zhao", *request))

        self.assertEqual(self.states(store), ["active"])
        self.assertIn("code", self.expect(201, "zhao", *request))

    def test_a_stolen_host_is_revoked_at_once_and_only_the_code_waits(self):
        store = self.store("zhao")
        command, codes = ("store", "replace", store, "--stolen", "--yes", *REASON), self.codes()

        proposal = self.tribctl("zhao", *command, status=6)

        self.assertEqual((self.states(store), self.codes()), (["revoked"], codes))
        self.approve(proposal)
        self.assertIn("code", self.tribctl("zhao", *command))

    def test_the_longest_chinese_reason_is_kept_whole(self):
        reason = "𠮷" * 200  # four bytes each
        store, why = self.store("zhao"), {"reason": reason}
        file = {"name": "long", "account_types": [{"name": "default"}]}

        self.permitted("zhao", f"POST stores/{store}/replace", {"yes": True, "stolen": True, **why})
        self.permitted("zhao", "POST enrollments", {"stores": [{"store": "0888", "region": 1}], **why})
        codes = self.chain.sql(f"SELECT count(*) FROM trib.enroll_code WHERE reason = '{reason}'")
        self.expect(200, "zhao", "POST stores/0888/move", {"region": 2, **why})
        self.expect(200, "zhao", "POST stores/0888/remove", why)
        self.expect(200, "zhao", f"POST stores/{store}/close", why)
        rules = self.expect(202, "zhao", "POST rules", {"rules": file, **why})
        self.approve(rules)

        self.assertEqual((codes, self.states(store)), ([["2"]], ["revoked"]))
        self.assertEqual(self.chain.sql("SELECT reason FROM trib.removed_store WHERE code = '0888'"), [[reason]])
        self.assertEqual(rules["reason"], reason)
        wait_until(lambda: self.expect(200, "zhao", "GET rules")["items"][0]["reason"] == reason)

    def test_a_host_is_accepted_only_with_a_permit_for_its_key(self):
        store = self.store("zhao")
        request = (f"POST stores/{store}/accept", {"host": "clone", **WHY})
        self.chain.sql("INSERT INTO trib.incarnation_request (store, incarnation, sign_key, host)"
                       f" SELECT store, 1, sha256('a'), 'clone' FROM trib.store WHERE code = '{store}'")
        self.approve(self.expect(202, "zhao", *request))

        self.chain.sql("UPDATE trib.incarnation_request SET sign_key = sha256('b')")
        self.expect(202, "zhao", *request)
        self.assertEqual(self.states(store), ["active"])

        self.chain.sql("UPDATE trib.incarnation_request SET sign_key = sha256('a')")
        self.expect(200, "zhao", *request)


@pytest.mark.extended
class StolenRelay(ApprovalsCase):
    def test_it_is_stopped_at_once_and_the_repeated_command_ends_no_new_password(self):
        def state():
            user = next(u for u in self.expect(200, "admin", "GET users")["items"] if u["name"] == "sun")
            return self.expect(200, "zhao", "GET regions/1")["state"], user["has_password"]

        self.hire("sun", "regional_manager")
        wait_until(lambda: state() == ("online", True))
        command = ("region", "replace", "1", "--stolen", *REASON)

        proposal = self.tribctl("zhao", *command, status=6)

        self.assertEqual(state(), ("offline", False))
        self.join(self.permitted("admin", "POST users/sun/reset", WHY)["invitation"])
        self.approve(proposal)
        self.assertIn("code", self.tribctl("zhao", *command))
        self.assertEqual(state(), ("offline", True))


@pytest.mark.slow
class Forgeries(ApprovalsCase):
    def adjustment(self, fen=100):
        """zhao's waiting proposal for a new card."""
        return self.expect(202, "zhao", f"POST accounts/{self.card()[1]}/adjust", {"principal": fen, **WHY})

    def principal(self, proposal):
        return with_transit(self.expect(200, "zhao", f"GET accounts/{proposal['subject']['id']}"))["principal"]

    def run_worker(self):
        """An honest proposal is carried out, after all approved rows before it."""
        self.assertEqual(self.approve(self.expect(202, "zhao", *self.enrolment()))["outcome"], {"permitted": True})

    def expect_exception(self, proposal_id):
        wait_until(lambda: self.chain.sql("SELECT 1 FROM book.exception WHERE kind = 'proposal_forged'"
                                          f" AND evidence->>'proposal' = '{proposal_id}'"))

    def insert_adjustment(self, account, decision):
        """`decision` has the values of state, decided_by and decided_at. Returns the row's id."""
        terms = {"principal": 100000000, "bonus": 0, "points": 0, "ledger_account": "chain_loss"}
        return self.chain.sql(
            "INSERT INTO trib.proposal (kind, subject, action, terms, reason, proposed_by, state, decided_by,"
            f" decided_at) VALUES ('account', '{account}', 'adjust', '{json.dumps(terms)}', 'x', 'zhao', {decision})"
            " RETURNING id")[0][0]

    def test_an_inserted_approved_proposal_has_no_effect_and_blocks_no_other(self):
        account = self.card()[1]
        forged = self.insert_adjustment(account, "'approved', 'qian', now()")

        self.run_worker()

        self.expect_exception(forged)
        self.assertEqual(with_transit(self.expect(200, "zhao", f"GET accounts/{account}"))["principal"], 1000)

    def test_a_proposal_that_was_inserted_in_a_colleague_s_name_cannot_be_approved(self):
        forged = self.insert_adjustment(self.card()[1], "'waiting', NULL, NULL")

        self.expect("proposal_forged", "qian", f"POST proposals/{forged}/approve", {})

        self.expect_exception(forged)

    def test_a_proposal_that_was_changed_after_the_approver_read_it_cannot_be_approved(self):
        proposal = self.adjustment()
        self.chain.sql(f"""UPDATE trib.proposal SET terms = terms || '{{"principal": 9}}'"""
                       f" WHERE id = {proposal['id']}")

        self.expect("proposal_forged", "qian", f"POST proposals/{proposal['id']}/approve", {})

        self.assertEqual(self.principal(proposal), 1000)

    def test_an_approver_is_never_shown_a_changed_proposal(self):
        """Otherwise the owner could show harmless terms, and put the signed ones back before the approval."""
        for path in ("proposals", "proposals/{}", "proposals/{}/source"):
            proposal = self.tribctl("zhao", "rules", "publish", f"{TOP}/deploy/examples/rules/example.json", *REASON)
            self.chain.sql(f"UPDATE trib.proposal SET reason = 'harmless' WHERE id = {proposal['id']}")

            self.expect("proposal_forged", "qian", f"GET {path.format(proposal['id'])}")

            self.expect_exception(proposal["id"])
            self.assertEqual(self.expect(200, "qian", f"GET proposals/{proposal['id']}")["state"], "expired")

    def test_an_outcome_does_not_exempt_a_waiting_proposal_from_verification(self):
        """JSON's null is not SQL's NULL, and the answer omits it."""
        proposal = self.adjustment(900)
        self.chain.sql("""UPDATE trib.proposal SET terms = terms || '{"principal": 9}', outcome = 'null' """
                       f"WHERE id = {proposal['id']}")

        self.expect("proposal_forged", "qian", f"GET proposals/{proposal['id']}")

        self.expect_exception(proposal["id"])

    def test_an_exception_never_shows_a_changed_proposal(self):
        (exception,), = self.chain.sql("INSERT INTO trib.exception (kind, store, evidence)"
                                       " VALUES ('down_stalled', 0, '{}') RETURNING id")
        proposal = self.tribctl("zhao", "exception", "propose", exception, "close", *REASON)
        self.assertEqual(self.expect(200, "qian", f"GET exceptions/{exception}")["state"], "proposed")
        self.chain.sql(f"UPDATE trib.proposal SET reason = 'harmless' WHERE id = {proposal['id']}")

        self.expect("proposal_forged", "qian", f"GET exceptions/{exception}")

        self.expect_exception(proposal["id"])
        self.assertEqual(self.expect(200, "qian", f"GET exceptions/{exception}")["state"], "open")

    def test_a_waiting_proposal_that_is_marked_as_approved_has_no_effect(self):
        for decided_by in ("'qian'", "NULL"):
            proposal = self.adjustment()
            self.chain.sql(f"UPDATE trib.proposal SET state = 'approved', is_alone = true, decided_by = {decided_by}"
                           f" WHERE id = {proposal['id']}")

            self.run_worker()

            self.expect_exception(proposal["id"])
            self.assertEqual(self.principal(proposal), 1000)

    def test_clearing_the_outcome_refills_no_permit(self):
        request = self.enrolment()
        proposal = self.approve(self.expect(202, "zhao", *request))
        self.expect(201, "zhao", *request)
        self.chain.sql(f"UPDATE trib.proposal SET outcome = NULL WHERE id = {proposal['id']}")

        self.restart()

        self.expect_exception(proposal["id"])
        self.expect(202, "zhao", *request)

    def test_a_proposal_whose_outcome_cannot_be_recorded_is_carried_out_once(self):
        request = self.enrolment()
        proposal = self.expect(202, "zhao", *request)
        self.chain.sql("ALTER TABLE trib.proposal ADD CONSTRAINT stuck CHECK (outcome IS NULL) NOT VALID")
        self.approve(proposal)
        self.expect(201, "zhao", *request)

        self.chain.sql("ALTER TABLE trib.proposal DROP CONSTRAINT stuck")
        self.run_worker()

        self.expect(202, "zhao", *request)

    def test_an_approval_that_the_owner_has_intercepted_does_not_count_beside_a_later_one(self):
        """The owner can read the MAC in the statement that failed. The test takes it from the approval file."""
        self.hire("wu", "operations")
        request = self.enrolment()
        proposal = self.expect(202, "zhao", *request)
        self.chain.sql("ALTER TABLE trib.proposal ADD CONSTRAINT stuck CHECK (state = 'waiting') NOT VALID")
        self.ask("wu", f"POST proposals/{proposal['id']}/approve", {})
        mac, = json.loads(pathlib.Path(self.chain.hq()["data"], "approvals").read_bytes())["approved"]
        self.chain.sql("ALTER TABLE trib.proposal DROP CONSTRAINT stuck,"
                       " ADD CONSTRAINT stuck CHECK (outcome IS NULL) NOT VALID")
        self.approve(proposal)
        self.expect(201, "zhao", *request)

        self.chain.sql("ALTER TABLE trib.proposal DROP CONSTRAINT stuck;"
                       f" UPDATE trib.proposal SET decided_by = 'wu', mac = '{mac}' WHERE id = {proposal['id']}")
        self.run_worker()

        self.expect(202, "zhao", *request)

    def test_a_copy_of_a_valid_row_has_no_effect(self):
        proposal = self.approve(self.adjustment())
        columns = "kind, subject, action, terms, reason, proposed_by, proposed_at, state, decided_by, decided_at, mac"
        (copy,), = self.chain.sql(f"INSERT INTO trib.proposal ({columns}) SELECT {columns} FROM trib.proposal"
                                  f" WHERE id = {proposal['id']} RETURNING id")

        self.run_worker()

        self.expect_exception(copy)
        self.assertEqual(self.principal(proposal), 1100)

    def test_a_colleague_s_kept_answer_is_not_replayed_to_the_owner(self):
        request, key = self.enrolment(), {"Idempotency-Key": "k"}
        self.approve(self.expect(202, "zhao", *request))
        self.expect(201, "zhao", *request, key)
        wait_until(lambda: self.chain.sql("UPDATE trib.action_key SET who = 'qian'"
                                          " WHERE key = 'k' AND answer IS NOT NULL RETURNING 1"))

        self.expect("outcome_unknown", "qian", *request, key)

    def test_no_two_proposals_get_one_id(self):
        """Otherwise the owner could swap them between the approver's reading and approving."""
        first = self.expect(202, "zhao", *self.enrolment())
        self.chain.sql(f"DELETE FROM trib.proposal WHERE id = {first['id']};"
                       f" ALTER TABLE trib.proposal ALTER id RESTART {first['id']}")

        self.assertGreater(self.expect(202, "zhao", *self.enrolment())["id"], first["id"])

    def test_only_signed_proposals_survive_the_loss_of_the_approval_file(self):
        waiting, unsigned, request, hq = self.adjustment(), self.adjustment(), self.enrolment(), self.chain.hq()
        approved = self.expect(202, "zhao", *request)
        self.chain.sql("ALTER TABLE trib.proposal ADD CONSTRAINT stuck CHECK (outcome IS NULL) NOT VALID")
        self.approve(approved)
        self.chain.kill(hq)
        os.remove(os.path.join(hq["data"], "approvals"))
        self.chain.sql("ALTER TABLE trib.proposal DROP CONSTRAINT stuck; UPDATE trib.proposal SET mac = NULL,"
                       f" state = 'approved', decided_by = 'qian', decided_at = now() WHERE id = {unsigned['id']}")

        self.chain.start(hq)
        self.approve(waiting)

        self.expect_exception(unsigned["id"])
        self.assertEqual([self.principal(p) for p in (waiting, unsigned)], [1100, 1000])
        self.expect(201, "zhao", *request)


@pytest.mark.slow
class UnverifiedBooks(ApprovalsCase):
    def test_only_proposals_about_users_are_approved_and_all_can_be_rejected(self):
        enrolment = self.expect(202, "zhao", *self.enrolment())
        for node in (self.chain.relay(1), self.chain.relay(2), self.chain.hq()):
            self.chain.kill(node)
        self.chain.sql("UPDATE trib.chain SET witness = 'restored'")
        self.chain.start(self.chain.hq())
        user = ("admin", "POST users", {"name": "wu", "role": "auditor"})

        self.approve(self.expect(202, *user))

        self.assertIn("invitation", self.expect(201, *user))
        self.expect("books_unverified", "qian", f"POST proposals/{enrolment['id']}/approve", {})
        self.withdraw(enrolment)


@pytest.mark.slow
class WhatApproversSee(ApprovalsCase):
    def permit_import(self, **bounds):
        self.permitted("zhao", "POST import-permits", {"amount": 100000, "points": 0, **bounds, **WHY})

    def take_over(self, *balances):
        rows = [{"card_no": f"70{next(self.numbers)}", "principal": fen - 1, "bonus": 1} for fen in balances]
        return self.ask("zhao", "POST imports", {"rows": rows, **WHY})[0]

    def rules(self, **top_up):
        """The path of the base rules with this rule for top-ups."""
        path = pathlib.Path(self.chain.dir, f"rules{next(self.numbers)}.json")
        base = json.loads(pathlib.Path(TOP, "deploy/examples/rules/base.json").read_bytes())
        path.write_text(json.dumps({**base, "top_ups": [{"id": "new", **top_up}]}), "ascii")
        return str(path)

    def test_an_import_permit_names_the_cards_and_the_largest_balance(self):
        path = write_csv(self.chain.dir + "/old.csv",
                         [("card", "store", "balance"), ("7101", "0201", 50), ("7102", "0201", 9)])

        proposal = self.tribctl("qian", "import", "run", path, "--store", "0201", *REASON, status=6)
        self.withdraw(proposal)

        self.assertEqual([proposal[term] for term in ("amount", "cards", "largest")], [5900, 2, 5000])

    def test_an_import_blocks_cards_and_replaces_phone_numbers_only_as_far_as_its_permit_says(self):
        def ask(store, *rows):
            rows = [{"card_no": f"720{n}", "store": "0201", "principal": 1, **row} for n, row in enumerate(rows)]
            return self.ask("zhao", "POST imports", {"rows": rows, "store": store, **WHY})[0]

        old, new = ({"member": {"phone": phone}} for phone in ("13600130001", "13600130002"))
        lost = {**old, "blocked": True}
        self.permitted("zhao", "POST import-permits",
                       {"store": "0101", "amount": 0, "points": 0, "cards": 0, "largest": 0, **WHY})
        self.assertEqual(ask("0101", old, old), 200)
        self.permit_import(store="0201", cards=2, largest=1, blocked=1, new_phones=1)

        self.assertEqual([ask("0201", *rows) for rows in ((new, new), (new, {}), (lost, lost), (new, lost))],
                         ["needs_approval"] * 3 + [200])

    def test_an_import_unblocks_cards_only_as_far_as_its_permit_says(self):
        def ask(store, *numbers, blocked=False):
            rows = [{"card_no": f"730{n}", "store": "0101", "principal": 1, "blocked": blocked} for n in numbers]
            return self.ask("zhao", "POST imports", {"rows": rows, "store": store, **WHY})[0]

        self.permit_import(store="0201", cards=0, largest=0, blocked=2)
        self.assertEqual(ask("0201", 1, 2, blocked=True), 200)
        path = write_csv(self.chain.dir + "/found.csv",
                         [("card", "store", "balance", "status"), *((f"730{n}", "0101", 1, "active") for n in (1, 2))])

        plan = self.tribctl("qian", "import", "plan", path)
        proposal = self.tribctl("qian", "import", "run", path, "--store", "0101", *REASON, status=6)
        self.withdraw(proposal)
        self.permit_import(store="0101", cards=2, largest=1, unblocked=1)

        self.assertEqual((plan["by_store"][0]["unblocked"], proposal["unblocked"]), (2, 2))
        self.assertEqual([ask("0101", 1, 2), ask("0101", 1), ask("0101", 2)], ["needs_approval", 200, "needs_approval"])

    def test_an_import_cannot_put_more_on_one_card_than_its_permit_says(self):
        self.permit_import(cards=100, largest=600)

        self.assertEqual([self.take_over(100, 601), self.take_over(100, 600)], ["needs_approval", 200])

    def test_an_import_cannot_have_more_cards_than_its_permit_says(self):
        self.permit_import(amount=200000, cards=3, largest=100)

        self.assertEqual([self.take_over(100, 100), self.take_over(100, 100), self.take_over(100)],
                         [200, "needs_approval", 200])

    def test_a_proposal_about_a_card_shows_the_member_s_changes_of_30_days(self):
        account = self.card()[1]
        member = f"POST accounts/{account}/member"
        self.expect(200, "zhao", member, {"name": "王小明", "phone": "13800135678", **WHY})
        self.chain.sql("UPDATE trib.member_change SET at = at - interval '31 days'")
        self.expect(200, "zhao", member, {"phone": "13900139999", **WHY})
        self.expect(200, "zhao", member, {"name": "王大明", **WHY})

        proposal = self.expect(202, "zhao", f"POST accounts/{account}/adjust", {"bonus": 1, **WHY})

        listed, = [p for p in self.tribctl("qian", "proposal", "list") if p["id"] == proposal["id"]]
        self.assertEqual([(c["store"], c["sets_phone"]) for c in listed["member_changes"]],
                         [("HQ", False), ("HQ", True)])
        self.assertEqual(listed["member"], {"name": "王**", "phone": "139****9999"})
        self.assertNotRegex(str(listed), "小明|大明|13900139999")

    def test_rules_diff_prints_an_added_rule_in_full(self):
        path = self.rules(steps=[{"paid": 100, "bonus": 90}], repeat=True)

        rows = self.tribctl("qian", "rules", "diff", f"{TOP}/deploy/examples/rules/base.json", path, status=5)

        self.assertEqual([(row["rule"], row["field"], row["now"]) for row in rows], [
            ("new", None, None), ("new", "steps[0].paid", 100), ("new", "steps[0].bonus", 90), ("new", "repeat", True)])

    def test_rules_check_warns_of_a_bonus_above_the_payment(self):
        path = self.rules(steps=[{"paid": 100, "bonus": 100}, {"paid": 200, "bonus": 201}])

        status, said = self.chain.tribctl_status("--lang", "en", "rules", "check", path)

        self.assertEqual((status, said.count("above the payment")), (0, 1))
        self.assertIn("top_ups[0].steps[1]: gives a bonus above the payment", said)

    def test_a_disabled_user_s_proposals_and_permits_are_withdrawn(self):
        self.hire("sun", "operations")
        self.approve(self.expect(202, "sun", *self.enrolment()))
        waiting, of_zhao = self.expect(202, "sun", *self.enrolment()), self.expect(202, "zhao", *self.enrolment())

        self.expect(200, "admin", "POST users/sun/disable", WHY)

        wait_until(lambda: self.expect(200, "qian", f"GET proposals/{waiting['id']}")["state"] == "expired")
        self.assertEqual(self.expect(200, "qian", f"GET proposals/{of_zhao['id']}")["state"], "waiting")
        self.assertNotIn('"sun"', pathlib.Path(self.chain.hq()["data"], "approvals").read_text("utf-8"))
