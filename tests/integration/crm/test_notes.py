"""Shows that users' notes about members are encrypted, exported and erased with the member, and that a segment's file
has its members and no contacts. The tests share one chain with trib-crm, and each has its own members."""

import os
import pathlib
import unittest
import urllib.parse
import urllib.request

import pytest

import sheets
from harness import Numbered, http, wait_until
from hq_case import WHY
from restore_case import BackedUpChain
from statistics_case import wait_followed

TEXT = "对花生过敏 asks for Mr Quixote"


@pytest.mark.slow
class Notes(Numbered, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(BackedUpChain(stores=1))
        cls.chain.add_crm()

    def call(self, path, body=None, status=200):
        got, _, answer = http(f"{self.chain.hq()['url']}/v1/{path}", "GET" if body is None else "POST",
                              self.chain.hq()["token"], body)
        self.assertEqual(got, status, answer)
        return answer

    def member(self, paid=5000):
        n = next(self.numbers)
        member = {"name": "张三丰", "phone": f"1390000{n:04}"}
        account = self.chain.till("0101", "POST", "/v1/cards", {"card_no": f"66{n:04}", "member": member})[2]["account"]
        self.chain.till("0101", "POST", "/v1/top-ups",
                        {"order_no": f"T{n}", "card_no": f"66{n:04}", "paid": paid, "tender": "cash"})
        self.chain.wait_booked()
        wait_followed(self.chain)
        return account

    def write(self, account, text=TEXT, **more):
        return self.call(f"crm/accounts/{account}/notes", {"text": text, **more})

    def notes(self, account):
        return [item["note"] for item in self.call(f"crm/accounts/{account}/notes")["items"]]

    def open_ones(self, account, *options):
        return [(item["note"], item["due_on"], item["store"])
                for item in self.chain.tribctl("crm", "follow-ups", *options) if item["account"] == account]

    @pytest.mark.quick
    def test_only_a_note_with_a_due_date_is_open_until_it_is_closed(self):
        account, file = self.member(), pathlib.Path(self.chain.dir, "note")
        file.write_text("call\nagain\n")

        task = self.chain.tribctl("crm", "add-note", account, "--text-file", str(file), "--due", "2099-01-31")
        self.write(account)
        before = self.open_ones(account), self.notes(account)
        closed = self.chain.tribctl("crm", "close-follow-up", str(task["id"]))

        self.assertEqual(set(closed), {"id", "closed_by"})
        self.assertEqual(before, ([("call again", "2099-01-31", "0101")], ["call again", TEXT]))
        self.assertEqual(self.open_ones(account), [])
        self.assertEqual([item["note"] for item in self.chain.tribctl("crm", "notes", account)],
                         [TEXT, "call again"])

    def test_the_list_can_leave_out_the_follow_ups_of_campaigns(self):
        account = self.member()
        self.chain.sql("INSERT INTO crm.follow_up (account, store, opened_on, campaign)"
                       f" VALUES (trib.parse_account('{account}'), '0101', '2020-01-01', 'winback')")
        self.write(account, due_on="2099-01-31")

        lists = [[note for note, _, _ in self.open_ones(account, *options)] for options in ([], ["--notes"])]

        self.assertEqual(lists, [[None, TEXT], [TEXT]])
        self.call("crm/follow-ups?only=x", status=400)

    def test_neither_a_dump_nor_a_log_nor_a_data_folder_has_the_text(self):
        task = self.write(self.member(), due_on="2099-01-31")
        self.call(f"crm/follow-ups/{task['id']}/close", {})

        dump = self.chain.dump().encode()
        files = [*pathlib.Path(self.chain.dir).rglob("*.log"), *pathlib.Path(self.chain.hq()["data"]).iterdir(),
                 *pathlib.Path(self.chain.crm()["data"]).iterdir()]
        kept = dump + b"".join(path.read_bytes() for path in files if path.is_file())

        self.assertIn(b"COPY crm.follow_up", dump)
        self.assertEqual([form for form in (b"Quixote", b"Quixote".hex().encode()) if form in kept], [])

    def test_a_note_outlives_a_restart_and_a_damaged_one_hides_no_other(self):
        account = self.member()
        damaged, _ = self.write(account, "first"), self.write(account)
        self.chain.sql(f"UPDATE crm.follow_up SET note = note || 'x'::bytea WHERE id = {damaged['id']}")

        self.chain.kill(self.chain.crm())
        refusal = self.call(f"accounts/{account}/member/export", WHY, 503)
        self.start_crm()

        self.assertEqual(refusal["error"]["code"], "crm_unavailable")
        self.assertEqual(self.notes(account), [TEXT, None])
        self.assertEqual(os.stat(os.path.join(self.chain.crm()["data"], "note.key")).st_mode & 0o777, 0o600)

    def start_crm(self):
        self.chain.start(self.chain.crm())
        wait_until(lambda: http(f"{self.chain.hq()['url']}/v1/crm/status", "GET", self.chain.hq()["token"])[0] == 200)

    def test_the_export_has_the_notes_of_a_merged_account_and_forgetting_deletes_them(self):
        gone, stays = self.member(), self.member()
        empty = self.call(f"accounts/{stays}/member/export", WHY)
        self.write(gone)
        self.call(f"accounts/{gone}/merge", {"into": stays, **WHY})

        exported = self.call(f"accounts/{stays}/member/export", WHY)
        self.call(f"accounts/{stays}/member/forget", WHY)

        self.assertEqual(empty["follow_ups"], [])
        self.assertEqual([item["note"] for item in exported["follow_ups"]], [TEXT])
        wait_until(lambda: self.notes(stays) == [])

    def test_an_erasure_does_not_reach_an_account_that_is_merged_afterwards(self):
        erased, stays = self.member(), self.member()
        self.write(erased)
        self.write(stays)
        kept = self.notes(stays)

        self.call(f"accounts/{erased}/member/forget", WHY)
        self.call(f"accounts/{erased}/merge", {"into": stays, **WHY})

        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM crm.erasure WHERE account = trib.parse_account('{erased}')"))
        self.assertEqual(self.notes(stays), kept)

    def test_a_member_s_messages_include_those_of_a_merged_account(self):
        gone, stays = self.member(), self.member()
        self.chain.sql("INSERT INTO crm.outbox (key, class, state, deadline, account)"
                       f" VALUES ('merged', 'service', 'sent', now(), trib.parse_account('{gone}'))")

        self.call(f"accounts/{gone}/merge", {"into": stays, **WHY})

        self.assertEqual([item["account"] for item in self.call(f"crm/messages?account={stays}")["items"]], [gone])

    def test_a_forgotten_member_gets_no_note_until_the_account_has_a_member_again(self):
        account = self.member()
        self.call(f"accounts/{account}/member/forget", WHY)

        refusal = self.call(f"crm/accounts/{account}/notes", {"text": TEXT}, 409)

        self.assertEqual((refusal["error"]["code"], self.notes(account)), ("member_forgotten", []))
        self.call(f"accounts/{account}/member", {"name": "李四", **WHY})
        self.write(account)

    def test_an_export_takes_the_1000_longest_notes_but_not_twice_as_much(self):
        account = self.member()
        note = self.write(account, '"' * 1500)
        copy = ("INSERT INTO crm.follow_up (account, store, opened_on, note, closed_at)"
                " SELECT account, store, opened_on, note, closed_at"
                f" FROM crm.follow_up, generate_series(1, 999) WHERE id = {note['id']}")
        self.addCleanup(self.chain.sql, f"DELETE FROM crm.follow_up WHERE id >= {note['id']}")

        self.chain.sql(copy)
        exported = self.call(f"accounts/{account}/member/export", WHY)
        self.chain.sql(copy)

        self.assertEqual(len(exported["follow_ups"]), 1000)
        self.call(f"accounts/{account}/member/export", WHY, 503)

    def test_bad_input_is_refused(self):
        account = self.member()
        self.write(account, "字" * 500)

        errors = [self.call(f"crm/accounts/{account}/notes", body, 400)["error"]["param"] for body in (
            {}, {"text": ""}, {"text": "字" * 500 + "a"}, {"text": "a", "due_on": "2099-02-30"}, {"text": "a", "x": 1},
            {"text": "a", "due_on": "2020-01-31"})]

        self.assertEqual(errors, ["text", "text", "text", "due_on", "x", "due_on"])
        self.call(f"crm/accounts/{'a' * 26}/notes", {"text": "a"}, 404)
        self.assertEqual(self.notes(account), ["字" * 500])

    def test_a_segment_s_file_has_its_members_with_their_stages_and_tags(self):
        rich, _ = self.member(paid=123456), self.member()
        self.call(f"crm/accounts/{rich}/tags", {"add": ["茶"]})
        wait_until(lambda: not self.chain.sql("TABLE trib.report_backlog"))  # the filter by balance reads the sums
        query = urllib.parse.urlencode({"conditions": '{"balance": {"min": 100000}}'})

        with urllib.request.urlopen(urllib.request.Request(
                f"{self.chain.hq()['url']}/v1/members/export?{query}",
                headers={"Authorization": f"Bearer {self.chain.hq()['token']}"})) as answer:
            head, row, _total = sheets.values(answer.read())["Members"]

        self.assertEqual([row[head.index(title)] for title in ("Account", "Stage", "Tags", "Balance (yuan)")],
                         [rich, "No visit", "茶", 1234.56])
        for wrong in ("conditions=", "conditions=%7B", "conditions=%7B%22phone%22:1%7D", "conditions=%7B%7D&x=1"):
            self.call(f"members/export?{wrong}", status=400)

    def test_no_segment_is_exported_during_a_load(self):
        wait_followed(self.chain)
        self.chain.sql("UPDATE crm.follower SET is_loading = true")
        self.addCleanup(self.chain.sql, "UPDATE crm.follower SET is_loading = false")

        refusal = self.call("members/export?conditions=%7B%22big%22:true%7D", status=409)

        self.assertEqual(refusal["error"]["code"], "crm_loading")
