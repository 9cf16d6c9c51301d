"""Staff use a store's reception page with a client that keeps cookies (CR22). The chain's second store has no host."""

import json
import re
import urllib.parse

import pytest

from appointment_case import CUT, LI, AppointmentCase
from harness import wait_until
from member_page import Visitor
from message_case import as_uuid


@pytest.mark.slow
class Reception(AppointmentCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.tribctl("store", "enroll", "0102", "--region", "1", "--reason", "a test")

    def is_admitted(self, visitor):
        return "Pair this device" not in visitor.get("/reception").text

    @staticmethod
    def key(member):
        return as_uuid(member["account"]).replace("-", "")

    @pytest.mark.quick
    def test_a_code_pairs_one_device_within_an_hour(self):
        (_, used), (_, old), first, second = self.code(), self.code(), Visitor(self.public), Visitor(self.public)

        first.post("/reception/pair", code=used)
        statuses = [second.post("/reception/pair", code=code).status for code in (used, "", "2222-2222-2222")]
        self.set_time(13, 1)
        statuses.append(second.post("/reception/pair", code=old).status)

        self.assertEqual((statuses, self.is_admitted(first), self.is_admitted(second)), ([400] * 4, True, False))
        self.assertNotIn(used, json.dumps(self.done("GET", "log?limit=200")))

    def test_the_staff_log_has_a_device_s_pairing_and_its_first_request_of_the_day(self):
        desk = self.pair()

        desk.get("/reception")
        desk.get("/reception/tickets")

        events = [e for e in self.done("GET", "staff-events?store=0101")["items"] if e["detail"] == desk.name]
        self.assertEqual([(e["kind"], bool(e["address"])) for e in events],
                         [("reception_used", True), ("reception_paired", True)])

    def test_a_device_whose_use_is_no_longer_logged_opens_an_alert(self):
        self.chain.set_quota("reception_uses", 0, store="0101")
        self.addCleanup(self.chain.set_quota, "reception_uses", "default", store="0101")
        desk = self.pair()

        self.assertTrue(self.is_admitted(desk))

        events = self.done("GET", "staff-events?store=0101")["items"]
        self.assertEqual([e["kind"] for e in events if e["detail"] == desk.name], ["reception_paired"])
        self.assertEqual(self.chain.sql("SELECT store, kind FROM book.exception"
                                        " WHERE evidence->>'quota' = 'reception_uses'"), [["0101", "quota_exceeded"]])

    def test_a_device_that_has_lost_the_response_sends_its_code_again(self):
        (_, code), desk = self.code(), Visitor(self.public)
        desk.post("/reception/pair", follow=False, code=code)
        del desk.cookies["reception"]

        desk.post("/reception/pair", code=code)

        self.assertTrue(self.is_admitted(desk))

    def test_neither_a_member_nor_another_site_uses_the_page(self):
        (member,), desk = self.customers(), self.pair()
        its_id, visitor = self.book(member), self.sign_in(member)
        visitor.cookies["reception"] = "0" * 30

        statuses = [visitor.post("/reception/mark", id=its_id, state="cancelled").status,
                    desk.post("/reception/mark", id=its_id, state="cancelled", csrf=visitor.csrf).status]

        self.assertEqual((statuses, self.is_admitted(visitor)), ([403, 403], False))
        self.assertEqual(self.listed(member), [("10:00", LI, "booked")])

    def test_a_revoked_device_stays_out_after_its_row_has_come_back(self):
        desk = self.pair()
        ((row,),) = self.chain.sql(f"SELECT to_json(r) FROM crm.reception r WHERE name = '{desk.name}'")

        self.chain.tribctl("reception", "revoke", "0101", desk.name)
        at_once = self.is_admitted(desk)
        self.chain.sql(f"INSERT INTO crm.reception SELECT * FROM json_populate_record(NULL::crm.reception, '{row}')")

        self.assertEqual((at_once, self.is_admitted(desk)), (False, False))
        self.assertNotIn(desk.name, str(self.chain.tribctl("reception", "list", "--store", "0101")))

    def test_a_paired_name_is_not_given_again(self):
        desk = self.pair()

        codes = [self.call("POST", f"/v1/crm/receptions/{store}",
                           {"name": name, "reason": "a test"})[1]["error"]["code"]
                 for store, name in (("0101", desk.name), ("0999", "a"), ("ONLINE", "a"), ("0101", ".."))]

        self.assertEqual(codes, ["name_taken", "no_such_store", "no_such_store", "bad_value"])
        self.assertTrue(self.is_admitted(desk))

    @pytest.mark.quick
    def test_staff_book_by_number_and_see_a_masked_name_with_stage_and_tags(self):
        (member,), desk = self.customers(), self.pair()
        self.done("POST", f"crm/accounts/{member['account']}/tags", {"add": ["vip"]})
        offered = desk.get("/reception/book?" + urllib.parse.urlencode({"service": CUT}))

        day = desk.post("/reception/book", **self.wish(ahead=40), phone=member["phone"])
        printed = desk.get(f"/reception/print?day={self.date(40)}")

        self.assertEqual((offered.values("time")[0], set(offered.values("day"))), ("13:00", {self.date(0)}))
        self.assertIn(f"10:00–11:00 · Booked Haircut · {LI} 王** · No visit · vip",
                      desk.get(day.link("王**")).text)
        self.assertIn(f"10:00–11:00 Haircut · {LI} 王**", printed.text)
        self.assertEqual((day.html.count("aria-current"), "/reception aria-current" in day.html), (1, True))
        self.assertNotRegex(day.html + printed.html, f"小明|{member['phone']}")
        self.assertEqual(self.appointments(member)[0]["changed_by"], f"(0101 {desk.name})")

    def test_the_card_s_digits_choose_among_the_accounts_of_a_number(self):
        desk, first = self.pair(), self.card()
        second = self.card(phone=first["phone"])

        statuses = [desk.post("/reception/book", **self.wish(), **fields).status for fields in (
            {"phone": "abc"}, {"phone": self.new_phone()}, {"phone": first["phone"]},
            {"phone": first["phone"], "card_last4": first["card_no"][-4:]})]

        self.assertEqual((statuses, len(self.listed(first)), self.listed(second)), ([400, 404, 400, 200], 1, []))

    def test_staff_mark_correct_a_mark_and_lift_the_flag(self):
        (member,), desk = self.customers(), self.pair()
        third = self.book(member, "17:00", 0)
        early = desk.post("/reception/mark", id=third, state="no_show")
        self.miss(member, 2)

        arrived = desk.post("/reception/mark", id=third, state="arrived")
        missed = desk.post("/reception/mark", id=third, state="no_show")
        tasks = desk.get("/reception/follow-ups")
        desk.post("/reception/lift", member=self.key(member))

        self.assertEqual(early.status, 409)
        self.assertIn("17:00–18:00 · Arrived", arrived.text)
        self.assertRegex(missed.text, "17:00–18:00 · No-show .* No-show flag")
        self.assertRegex(tasks.text, "Three no-shows.* Balance: ¥")
        self.assertEqual((self.figures(member)["has_no_show_flag"], self.open_notes(member)), (False, []))

    def test_a_note_is_written_once_is_encrypted_and_with_a_date_is_a_follow_up(self):
        (member,), desk, text = self.customers(), self.pair(), "<script>prefers tea</script>"
        self.book(member)
        self.done("POST", f"crm/accounts/{member['account']}/notes", {"text": "only for support"})

        refused = [desk.post("/reception/note", member=self.key(member), **fields).status
                   for fields in ({"text": ""}, {"text": "长" * 501}, {"text": "a", "due_on": self.date(-1)})]
        _, page = (desk.post("/reception/note", member=self.key(member), text=text, due_on=self.date(0))
                   for _ in range(2))
        notes, tasks = self.open_notes(member), desk.get("/reception/follow-ups")
        desk.post("/reception/close", id=re.search('prefers tea.*?name="id" value="([0-9]+)', tasks.html)[1])

        self.assertEqual((refused, notes, self.open_notes(member)), ([400] * 3, [text], []))
        self.assertIn(text, page.text)
        self.assertNotRegex(page.html + tasks.html, "<script|only for support")
        self.assertEqual(self.chain.sql("SELECT 1 FROM crm.follow_up WHERE position('tea</' IN note) > 0"), [])

    def test_cr22_a_device_s_own_follow_up_does_not_extend_its_access(self):
        (member,), desk = self.customers(), self.pair()
        self.book(member)
        desk.post("/reception/note", member=self.key(member), text="call", due_on=self.date(0))

        self.chain.sql(f"DELETE FROM crm.appointment WHERE account = '{self.key(member)}'")

        self.assertEqual(self.open_notes(member), ["call"])
        self.assertEqual(desk.post("/reception/reveal", member=self.key(member)).status, 404)

    def test_cr22_another_store_reaches_nothing(self):
        (member,), other = self.customers(), self.pair("0102")
        self.save_calendar("0102", services=[])
        first, *_ = self.miss(member)
        task = self.done("GET", f"crm/accounts/{member['account']}/notes")["items"][0]["id"]

        statuses = [other.post("/reception/mark", id=first, state="arrived").status,
                    other.post("/reception/close", id=task).status,
                    other.get(f"/reception/member?member={self.key(member)}").status,
                    other.get("/reception/member?member=%ff").status,
                    *(other.post(f"/reception/{verb}", member=self.key(member), text="a").status
                      for verb in ("reveal", "note", "lift"))]
        booked = other.post("/reception/book", **self.wish(), phone=member["phone"])
        statuses += [other.post("/reception/book", **self.wish(id=first)).status,
                     other.get(f"/reception/book?id={first}").status]

        self.assertEqual((statuses, booked.status), ([404] * 9, 400))
        self.assertNotIn("王**", other.get("/reception").text)
        for path in ("/list", f"/list?id={first}", "/print", "/follow-ups"):
            self.assertIn("There are none", other.get(f"/reception{path}").text)
        self.assertEqual((self.figures(member)["has_no_show_flag"], len(self.open_notes(member))), (True, 1))

    def test_a_ticket_shows_only_in_its_store(self):
        (member,), desk, other = self.customers(), self.pair(), self.pair("0102")

        self.sign_in(member).post("/tickets", kind="complaint", store="0101", text="<b>cold tea</b>")

        self.assertIn("Waits for support 王** · No visit <b>cold tea</b>", desk.get("/reception/tickets").text)
        self.assertEqual(desk.get(f"/reception/member?member={self.key(member)}").status, 200)
        self.assertIn("There are none", other.get("/reception/tickets").text)

    def test_a_store_reveals_50_numbers_a_day_and_each_is_logged(self):
        desk, members = self.pair(), self.customers(51)
        self.save_calendar(services=[{"name": CUT, "minutes": 15}])
        for n, member in enumerate(members):
            self.book(member, f"{13 + n // 2 % 20 // 4}:{n // 2 % 4 * 15:02}", 1 + n // 40, resource=None)

        pages = [desk.post("/reception/reveal", member=self.key(member)) for member in members + members[:1]]

        self.assertEqual([member["phone"] in page.text for member, page in zip(members + members[:1], pages)],
                         [True] * 50 + [False, True])
        self.assertIn("quota", pages[50].error)
        (logged,) = wait_until(lambda: [item for item in self.done("GET", "log?limit=200")["items"]
                                        if item["call"].endswith(f"/members/{members[7]['account']}/reveal")])
        self.assertIn(f"(0101 {desk.name})", logged["reason"])
        self.assertNotIn(members[7]["phone"], json.dumps(logged))
        self.assertEqual(self.chain.sql("SELECT evidence->>'store' FROM trib.exception"
                                        " WHERE evidence->>'quota' = 'revealed_phones'"), [["0101"]])

    def test_a_full_day_has_pages_within_50_kb(self):
        (member,), desk = self.customers(), self.pair()
        self.done("POST", f"crm/accounts/{member['account']}/tags", {"add": [c * 16 for c in "一二三四五六七八九十"]})
        self.chain.sql(
            "INSERT INTO crm.appointment (account, starts_at, ends_at, resource, store, service, changed_by)"
            f" SELECT '{as_uuid(member['account'])}', at, at + '5 min', (SELECT min(id) FROM crm.resource), '0101',"
            f" repeat('长', 20), '' FROM generate_series(0, 200) n, LATERAL (SELECT '{self.now}'::timestamptz"
            " + make_interval(mins => 5 * n - 600)) t(at)")

        day, printed = desk.get("/reception/list"), desk.get("/reception/print")

        self.assertEqual([page.html.count("长" * 20) for page in (day, printed, desk.get(printed.link("More on")))],
                         [25, 200, 1])

    def test_staff_mark_while_hq_is_down(self):
        (member,), desk = self.customers(), self.pair()
        its_id = self.book(member, "13:00", 0)
        self.chain.kill(self.chain.hq())
        self.addCleanup(self.chain.start, self.chain.hq())

        page = desk.post("/reception/mark", id=its_id, state="arrived")

        self.assertRegex(page.text, "names are missing.*13:00–14:00 · Arrived")
        self.assertEqual(desk.post("/reception/reveal", member=self.key(member)).status, 503)
