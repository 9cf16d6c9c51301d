"""Time off, walk-ins and classes, through HQ's API, the member's page and the reception page. trib-crm has a clock that
each test sets."""

import re
import threading
import urllib.parse
from concurrent.futures import ThreadPoolExecutor

import pytest

from appointment_case import CALENDAR, CUT, DYE, LI, WANG, AppointmentCase

YOGA = "瑜伽"


def with_class(seats=12, room=YOGA):
    return {"services": [*CALENDAR["services"], {"name": YOGA, "minutes": 60, "resources": [room]}],
            "resources": [LI, WANG, room],
            "resource_details": [{"name": room, "seats": seats, "hours": {"mon": ["19:00-20:00"]}}]}


@pytest.mark.slow
class Calendar(AppointmentCase):
    def outcome(self, path, body):
        """The resource that was taken, or the error's code."""
        answer = self.call("POST", f"/v1/crm/{path}", body)[1]
        return answer.get("resource") or answer["error"]["code"]

    def walk_in(self, *time, **more):
        return self.outcome("walk-in-bookings", {"note": f"客{next(self.numbers)}", **self.wish(*time, **more)})

    def time_off(self, resource=LI, ahead=1, **more):
        return self.outcome("time-off", {"store": "0101", "resource": resource, "day": self.date(ahead), **more})

    def day_list(self, ahead=1):
        return self.done("GET", f"crm/appointments?store=0101&day={self.date(ahead)}")["items"]

    def lesson(self):
        return {"time": "19:00", "ahead": 7 - self.day.weekday(), "service": YOGA, "resource": None}

    def check_books(self):
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)

    @pytest.mark.quick
    def test_g1_any_is_refused_while_li_is_away_and_wang_is_booked(self):
        (member,), where = self.customers(), ("--store", "0101", "--day", self.date(1))
        visitor = self.sign_in(member)
        self.chain.tribctl("appointment", "time-off", *where, "--resource", LI, "--time", "09:00", "--until", "18:00")
        self.chain.tribctl("appointment", "book", *where, "--service", CUT, "--time", "10:00", "--walk-in", "张女士")

        statuses = [visitor.post("/book", **self.wish(time, resource="")).status for time in ("10:00", "11:00")]

        self.assertEqual((statuses, self.listed(member)), ([409, 200], [("11:00", WANG, "booked")]))
        self.assertRegex(self.chain.tribctl_status("appointment", "list", *where)[1], "(?s)time off.*张女士")
        self.check_books()

    def test_g2_50_requests_fill_12_seats_and_a_cancellation_frees_one(self):
        self.save_calendar(**with_class())
        (late, *members), barrier, wish = self.customers(51), threading.Barrier(50), self.wish(**self.lesson())

        def book(member):
            barrier.wait()
            return self.outcome(f"accounts/{member['account']}/bookings", wish)

        with ThreadPoolExecutor(50) as pool:
            outcomes = sorted(pool.map(book, members))
        booked, visitor = self.day_list(self.lesson()["ahead"]), self.sign_in(late)
        self.mark(booked[4]["id"], "cancelled")
        offered = visitor.get("/book?" + urllib.parse.urlencode({**wish, "resource": ""}))
        visitor.post("/book", **{**wish, "resource": ""})

        self.assertEqual(outcomes, ["time_not_free"] * 38 + [YOGA] * 12)
        self.assertEqual([item["starts_at"] for item in booked], [self.appointments(late)[0]["starts_at"]] * 12)
        self.assertEqual((offered.values("time"), "19:00 1 left" in offered.text), (["19:00"], True))
        self.assertEqual(self.listed(late), [("19:00", YOGA, "booked")])
        self.assertEqual(self.walk_in(**self.lesson()), "time_not_free")
        self.check_books()

    def test_a_class_that_shrinks_or_is_renamed_keeps_its_bookings_and_takes_no_more(self):
        self.save_calendar(**with_class(4))
        haircut = self.walk_in(**{**self.lesson(), "service": CUT})
        for _ in range(4):
            self.walk_in(**self.lesson())
        first, *_, last = self.day_list(self.lesson()["ahead"])
        self.mark(first["id"], "cancelled")

        saved = self.save_calendar(**with_class(2, "大厅"), renamed={"from": YOGA, "to": "大厅"})

        self.assertEqual([(a["id"], a["resource"]) for a in saved["conflicts"]], [(last["id"], "大厅")])
        self.assertEqual((haircut, self.walk_in(**self.lesson())), ("time_not_free",) * 2)
        self.assertEqual(self.time_off("大厅", self.lesson()["ahead"]), "time_off_overlaps")
        desk = self.pair()
        day = desk.get(f"/reception?day={self.date(self.lesson()['ahead'])}")
        self.assertEqual(desk.get(day.link("3 of 2 booked")).text.count("Walk-in"), 3)

    def test_time_off_closes_all_seats_and_those_that_are_added_later(self):
        self.save_calendar(**with_class(2))

        self.time_off(YOGA, self.lesson()["ahead"])
        self.save_calendar(**with_class(20))

        self.assertEqual(self.walk_in(**self.lesson()), "time_not_free")

    def test_time_off_lists_the_appointments_in_its_way_until_staff_have_moved_them(self):
        (member,), desk = self.customers(), self.pair()
        its_id, form = self.book(member, ahead=2), {"resource": LI, "day": self.date(1), "last_day": self.date(3)}

        refused = desk.post("/reception/time-off", **form)
        error = self.call("POST", "/v1/crm/time-off", {"store": "0101", **form})[1]["error"]
        unchanged = self.listed(member), self.day_list()
        offered = desk.get(refused.link("Move"))
        desk.post("/reception/book", **self.wish(ahead=2, id=its_id, resource=WANG))
        statuses = [desk.post("/reception/time-off", **form).status for _ in range(2)]

        self.assertRegex(refused.text, f"Nothing was saved.* {self.date(2)} 10:00–11:00 · Booked Haircut · {LI} 王")
        self.assertIn(f"{self.date(2)[5:]} 10:00 {CUT}", error["message"]["zh"])
        self.assertEqual(unchanged, ([("10:00", LI, "booked")], []))
        self.assertIn("10:00", offered.values("time"))
        self.assertEqual((statuses, self.listed(member)), ([200, 200], [("10:00", WANG, "booked")]))
        self.assertEqual([self.walk_in("17:00", n) for n in range(5)], [LI, *["time_not_free"] * 3, LI])

    def test_an_employee_goes_home_after_an_appointment_and_comes_back(self):
        self.walk_in("13:00", 0)
        self.set_time(14, 5)

        away = self.time_off(ahead=0), self.walk_in("14:00", 0)
        marks = [self.outcome(f"appointments/{self.day_list(0)[1]['id']}/mark", {"state": state})
                 for state in ("no_show", "cancelled")]

        self.assertEqual((away, marks), ((LI, "time_not_free"), ["is_time_off", LI]))
        self.assertEqual([self.walk_in(time, 0) for time in ("13:45", "14:00")], ["time_passed", LI])

    def test_time_off_begins_after_a_running_no_show(self):
        self.walk_in("13:00", 0)
        self.set_time(13, 20)
        self.mark(self.day_list(0)[0]["id"], "no_show")

        self.time_off(ahead=0)

        missed, away = self.day_list(0)
        self.assertEqual((missed["state"], missed["ends_at"]), ("no_show", away["starts_at"]))

    def test_cr26_a_walk_in_s_note_needs_its_key(self):
        self.walk_in()

        refused = self.chain.sql("""SELECT crm.claim_keys('[{"file": "note.key", "fingerprint": "other","""
                                 """ "is_given_up": false}]')""")

        self.assertEqual(refused, [["note.key"]])

    def test_any_does_not_count_time_off_as_work(self):
        self.time_off(WANG, until="12:00")
        self.walk_in()

        self.assertEqual(self.walk_in("14:00", resource=None), WANG)

    def test_bad_input_changes_nothing(self):
        desk = self.pair()

        codes = [self.time_off("nobody"), self.time_off(time="9"), self.time_off(time="12:00", until="11:00"),
                 self.time_off(ahead=-1), self.time_off(last_day=self.date(400)),
                 *(self.outcome("calendars/0101", {**CALENDAR, "resource_details": details}) for details in (
                     [{"name": YOGA}], [{"name": LI}] * 2, [{"name": LI, "hours": {"mon": ["10:00-09:00"]}}]))]
        pages = [desk.post("/reception/time-off", resource=LI, day=self.date(1), last_day="soon"),
                 desk.post("/reception/book", **self.wish()),
                 desk.post("/reception/book", **self.wish(), note="长" * 41),
                 desk.post("/reception/counter", counter="javascript://a")]

        self.assertEqual(codes, ["no_such_resource", "bad_time", "ends_before_start", "time_passed", "too_far_ahead",
                                 *["bad_value"] * 3])
        self.assertEqual(([page.status for page in pages], self.day_list()), ([400] * 4, []))

    def test_a_walk_in_is_booked_once_and_their_number_is_encrypted_and_then_deleted(self):
        (member,), desk, phone = self.customers(), self.pair(), self.new_phone()

        _, again = (desk.post("/reception/book", **self.wish(resource=""), phone=phone, note="<b>张") for _ in range(2))
        day = desk.post("/reception/book", **self.wish("11:00"), phone=member["phone"], note="a member after all")
        printed, its_id = desk.get(day.link("Print")), self.day_list()[0]["id"]

        self.assertIn("This walk-in has", again.error)
        self.assertRegex(day.text, r"<b>张 Haircut 10:00–11:00 Walk-in .* 王\*\* Haircut 11:00")
        self.assertNotIn(phone, day.html + printed.html)
        self.assertIn(f"<b>张 {phone}", desk.get(day.link("List")).text)
        self.assertEqual(self.sign_in(member).post("/appointments/cancel", id=its_id).status, 404)
        self.assertEqual(self.chain.sql(f"SELECT 1 FROM crm.appointment WHERE position('{phone}' IN note) > 0"), [])
        self.chain.sql("UPDATE crm.appointment SET starts_at = now() - interval '32 days',"
                       f" ends_at = now() - interval '31 days' WHERE id = {its_id}; SELECT crm.prune_page()")
        self.assertEqual(self.chain.sql("SELECT count(note) + count(digest) FROM crm.appointment"), [["0"]])
        self.assertEqual(self.mark(its_id, "no_show")["state"], "no_show")

    def test_the_day_s_table_has_no_hole_and_a_free_time_offers_what_fits(self):
        self.save_calendar(services=[{"name": CUT, "minutes": 50}, {"name": DYE, "minutes": 90}])
        self.walk_in()
        self.time_off(WANG, time="11:07", last_day=self.date(2))
        desk = self.pair()

        day = desk.get(f"/reception?day={self.date(1)}")
        form = desk.get(day.link("+ 09:00"))

        n_rows = 9 * 4 + 2  # 10:50 and 11:07 have rows of their own
        self.assertEqual((day.html.count("<tr>") - 1, sum(map(int, re.findall(r"rowspan=(\d+)", day.html)))),
                         (n_rows, 2 * n_rows))
        self.assertEqual((form.values("resource"), CUT in form.text, DYE in form.text), ([LI], True, False))
        self.assertEqual(re.findall(r"\+ (\S+)", day.text)[:6], ["09:00", "09:00", "09:30", "10:00", "11:00", "13:00"])
