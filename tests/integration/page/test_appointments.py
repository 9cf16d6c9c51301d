"""Members book, move and cancel on their page, and support marks through HQ's API (CR21). trib-crm has a clock that
each test sets."""

import contextlib
import datetime
import json
import pathlib
import threading
import urllib.parse
from concurrent.futures import ThreadPoolExecutor

import pytest

from appointment_case import CALENDAR, CUT, DYE, LI, WANG, AppointmentCase
from harness import TOP, Chain, wait_until
from message_case import as_uuid
from page_attack import holding, read_status


@pytest.mark.slow
class Appointments(AppointmentCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for name in ("reminder", "cancelled"):
            path = pathlib.Path(TOP, f"deploy/examples/crm/templates/appointment-{name}.json")
            template = json.loads(path.read_bytes())
            template["sms"]["template"] = f"SMS_{name}"
            assert cls.call("POST", "/v1/crm/templates", template)[0] == 200

    def sms(self, member, name):
        self.let_sender_run()
        return [sms["values"] for sms in self.providers.received(member["phone"]) if sms["template"] == f"SMS_{name}"]

    def visitor(self):
        (member,) = self.customers()
        return member, self.sign_in(member)

    def times(self, visitor, **wish):
        return visitor.get("/book?" + urllib.parse.urlencode(self.wish(**wish))).values("time")

    def expect_refusal(self, page, status, words):
        self.assertEqual(page.status, status, page.text)
        self.assertIn(words, page.error)

    @pytest.mark.quick
    def test_a_member_books_moves_and_cancels(self):
        member, visitor = self.visitor()
        self.assertIn('<option value="0101">', visitor.get(visitor.get("/appointments").link("Book an")).html)

        booked = visitor.post("/book", **self.wish(resource=""))
        (its_id,) = set(booked.values("id"))
        offered = visitor.get(f"/book?id={its_id}&day={self.date(1)}&resource={urllib.parse.quote(LI)}")
        opened = visitor.get(f"/book?id={its_id}")
        visitor.post("/book", **self.wish("10:30", id=its_id))
        moved = self.listed(member)
        cancelled = visitor.post("/appointments/cancel", id=its_id)

        self.assertIn(f"{self.date(1)} 10:00–11:00 Haircut · Booked", booked.text)
        self.assertIn("10:30", offered.values("time"))
        self.assertEqual(moved, [("10:30", LI, "booked")])
        self.assertIn("10:30–11:30 Haircut · Cancelled", cancelled.text)
        self.assertIn("Your appointment is cancelled", cancelled.text)
        self.assertRegex(opened.text, f"booked for {self.date(1)} 10:00 .* within 2 hours .* on {self.date(1)}")
        self.assertIn(f"up to {self.date(30)}",
                      visitor.get("/book?" + urllib.parse.urlencode(self.wish(ahead=31))).text)
        self.assertIn("10:30", self.times(visitor))
        self.assertEqual(self.chain.sql(
            "SELECT coalesce(data->>'was', 'new'), data->>'state', data->>'version' FROM crm.event"
            f" WHERE type = 'appointment.changed' AND account = '{as_uuid(member['account'])}' ORDER BY no"),
            [["new", "booked", "1"], ["booked", "booked", "2"], ["booked", "cancelled", "3"]])

    @pytest.mark.quick
    def test_cm18_a_booked_hour_refuses_10_30_and_accepts_11_00(self):
        self.book(*self.customers(), "10:00")
        member, visitor = self.visitor()

        refused = visitor.post("/book", **self.wish("10:30"))
        visitor.post("/book", **self.wish("11:00"))

        self.expect_refusal(refused, 409, "This time is taken")
        self.assertEqual(refused.values("time")[:3], ["09:00", "11:00", "13:00"])
        self.assertEqual(self.listed(member), [("11:00", LI, "booked")])

    def test_50_simultaneous_requests_for_one_slot_give_1_appointment(self):
        with ThreadPoolExecutor(5) as pool:
            visitors = list(pool.map(self.sign_in, self.customers(50)))
        barrier = threading.Barrier(50)

        def book(visitor):
            barrier.wait()
            return visitor.post("/book", **self.wish()).status

        with ThreadPoolExecutor(50) as pool:
            statuses = sorted(pool.map(book, visitors))

        self.assertEqual(statuses, [200] + [409] * 49)
        self.assertEqual(self.chain.sql("SELECT count(*) FROM crm.appointment"), [["1"]])

    def test_cr24_40_pages_wait_for_a_lock_and_none_fails(self):
        with ThreadPoolExecutor(5) as pool:
            other, *visitors = pool.map(self.sign_in, self.customers(21))

        with contextlib.ExitStack() as stack:
            with self.chain.locked("crm.appointment"):
                connections = stack.enter_context(holding(visitors * 2, "pending"))
                self.assertIn("My account", other.get("/").text)  # its statements run after theirs
            statuses = list(map(read_status, connections))

        self.assertEqual(statuses, [200] * 40)

    def test_cr21_the_database_refuses_an_overlap_without_an_extension(self):
        self.book(*self.customers())

        added = self.chain.sql(
            "INSERT INTO crm.appointment (account, starts_at, ends_at, resource, store, service, changed_by)"
            " SELECT account, starts_at + later, ends_at + later, resource, store, service, later"
            " FROM crm.appointment, unnest('{0:59, 1:00}'::interval[]) later"
            " ON CONFLICT DO NOTHING RETURNING changed_by")

        self.assertEqual(added, [["01:00:00"]])
        self.assertEqual(self.chain.sql("SELECT 1 FROM pg_extension WHERE extname = 'btree_gist'"), [])

    def test_any_resource_means_a_free_one_that_gives_the_service(self):
        first, second, third = self.customers(3)

        self.book(first, resource=None)
        self.book(second, resource=None)
        self.book(third, "13:00", service=DYE, resource=None)

        self.assertEqual([self.listed(member)[0][1] for member in (first, second, third)], [LI, WANG, WANG])

    def test_any_resource_means_the_one_with_the_fewest_minutes_on_that_day(self):
        (member,) = self.customers()
        self.book(member, "09:00", service=DYE, resource=WANG)

        for time in ("13:00", "14:00", "15:00"):
            self.book(member, time, resource=None)

        self.assertEqual([resource for _, resource, _ in self.listed(member)], [WANG, LI, LI, WANG])

    def test_a_move_offers_the_same_resource_until_the_member_chooses_any(self):
        member, visitor = self.visitor()
        its_id = self.book(member, resource=WANG)

        opened = visitor.get(f"/book?id={its_id}")
        changed = visitor.get("/book?" + urllib.parse.urlencode(self.wish(id=its_id, resource="")))
        visitor.post("/book", **self.wish("16:00", id=its_id, resource=opened.values("resource")[-1]))

        self.assertEqual(self.listed(member), [("16:00", WANG, "booked")])
        self.assertEqual([f'"{WANG}" selected' in page.html for page in (opened, changed)], [True, False])

    def test_a_renamed_resource_keeps_its_appointments_and_is_not_booked_twice(self):
        (member, other), (_, visitor) = self.customers(2), self.visitor()
        self.book(member)
        self.book(other, resource=WANG)

        codes = [self.call("POST", "/v1/crm/calendars/0101", {**CALENDAR, **changes})[1]["error"]["code"]
                 for changes in ({"resources": ["李娜", WANG]}, {"renamed": {"from": LI, "to": WANG}},
                                 {"resources": [WANG], "renamed": {"from": LI, "to": WANG}})]
        saved = self.save_calendar(resources=["李娜", WANG], renamed={"from": LI, "to": "李娜"})

        self.assertEqual(codes, ["resource_replaced", "bad_value", "resource_overlaps"])
        self.assertEqual((saved["conflicts"], self.listed(member)), ([], [("10:00", "李娜", "booked")]))
        self.expect_refusal(visitor.post("/book", **self.wish(resource="李娜")), 409, "This time is taken")

    def test_a_wish_that_the_store_does_not_offer_is_refused(self):
        self.save_calendar(closed=[self.date(2)])
        member, visitor = self.visitor()

        for changes, status, words in (
                ({"ahead": 0}, 400, "has passed"), ({"ahead": 31}, 400, "cannot be booked yet"),
                ({"ahead": 2}, 409, "does not offer"), ({"time": "11:30"}, 409, "does not offer"),
                ({"time": "10:05"}, 409, "does not offer"), ({"time": "25:00"}, 400, "Choose a day"),
                ({"day": "2027-02-30"}, 400, "Choose a day"), ({"day": "9999-12-31"}, 400, "cannot be booked yet"),
                ({"service": DYE}, 400, "no such service"), ({"resource": b"\xff"}, 400, "no such service"),
                ({"store": "ONLINE"}, 400, "no such service"), ({"service": '"><script>'}, 400, "no such service")):
            with self.subTest(changes):
                page = visitor.post("/book", **self.wish(**changes))

                self.expect_refusal(page, status, words)
                self.assertNotIn("<script", page.html)
        self.assertEqual(self.listed(member), [])

    def test_a_member_has_at_most_3_open_and_a_double_submit_books_one(self):
        member, visitor = self.visitor()
        visitor.post("/book", **self.wish(resource=""))

        twice = visitor.post("/book", **self.wish(resource=""))
        statuses = [visitor.post("/book", **self.wish(ahead=ahead)).status for ahead in (2, 30, 3)]
        moved = visitor.post("/book", **self.wish("14:00", id=self.appointments(member)[0]["id"]))

        self.expect_refusal(twice, 409, "at that time already")
        self.assertEqual((statuses, moved.status, len(self.listed(member))), ([200, 200, 409], 200, 3))

    def test_a_tier_books_further_ahead(self):
        (gold, golden), (_, plain) = self.visitor(), self.visitor()
        for table in ("trib.account", "crm.member"):
            self.chain.sql(f"UPDATE {table} SET tier = 'gold' WHERE account = '{as_uuid(gold['account'])}'")
        self.save_calendar(tier_days_ahead={"gold": 60})

        statuses = [visitor.post("/book", **self.wish(ahead=ahead)).status
                    for visitor, ahead in ((plain, 60), (golden, 61), (golden, 60))]

        self.assertEqual(statuses, [400, 400, 200])

    def test_a_member_changes_nothing_in_the_last_2_hours(self):
        member, visitor = self.visitor()
        soon, later = self.book(member, "13:45", 0), self.book(member, "14:45", 0)

        self.expect_refusal(visitor.post("/appointments/cancel", id=soon), 409, "until 2 hours before")
        self.expect_refusal(visitor.post("/book", **self.wish(id=soon)), 409, "until 2 hours before")
        self.assertEqual(set(visitor.get("/appointments").values("id")), {str(later)})

    def test_another_member_s_appointment_is_404(self):
        (owner,), (_, visitor) = self.customers(), self.visitor()

        for its_id in (self.book(owner), 999999, "x", "9" * 70):
            with self.subTest(its_id):
                pages = [visitor.get(f"/book?id={its_id}"), visitor.post("/book", **self.wish("14:00", id=its_id)),
                         visitor.post("/appointments/cancel", id=its_id)]

                self.assertEqual([page.status for page in pages], [404] * 3)
        self.assertEqual(self.listed(owner), [("10:00", LI, "booked")])

    def test_the_reminder_comes_the_day_before_and_only_for_the_time_that_is_booked(self):
        (member, visitor), (other,) = self.visitor(), self.customers()
        visitor.post("/book", **self.wish("15:00", 2, id=self.book(member, ahead=2)))
        self.mark(self.book(other, ahead=2), "cancelled")

        self.next_day(9)
        early = self.sms(member, "reminder")
        self.set_time(10)

        (reminder,) = wait_until(lambda: self.sms(member, "reminder"))
        day = self.day + datetime.timedelta(1)
        self.assertEqual((reminder["month_day"], reminder["time"]), (f"{day.month}月{day.day}日", "15:00"))
        self.assertEqual((early, self.sms(other, "reminder")), ([], []))

    def test_a_cancellation_by_staff_has_a_message_and_the_member_s_own_has_none(self):
        member, visitor = self.visitor()

        visitor.post("/appointments/cancel", id=self.book(member, "09:00"))
        self.mark(self.book(member, "15:00"), "cancelled")

        self.assertEqual([sms["time"] for sms in wait_until(lambda: self.sms(member, "cancelled"))], ["15:00"])

    def test_no_reminder_comes_for_a_day_on_which_the_store_has_closed(self):
        (member,) = self.customers()
        self.book(member, ahead=2)

        self.save_calendar(closed=[self.date(2)])
        self.next_day(11)

        self.assertEqual(wait_until(lambda: self.chain.sql(
            f"SELECT state, reason FROM crm.outbox WHERE account = '{as_uuid(member['account'])}'"
            " AND ended_at IS NOT NULL")), [["skipped", "store_closed"]])

    def test_a_closed_store_s_appointments_are_cancelled_and_its_follow_ups_go_to_its_successor(self):
        store, (member,) = Chain.add_store(self.chain, "0109", 1), self.customers()
        self.save_calendar("0109")
        missed = [self.book(member, f"{hour}:00", 0, store="0109") for hour in (13, 14, 15)]
        self.book(member, ahead=5, store="0109")
        self.set_time(17)
        for its_id in missed:
            self.mark(its_id, "no_show")

        self.chain.tribctl("store", "close", "0109", "--home", "0101", "--yes", "--reason", "a test")
        self.chain.kill(store)
        self.chain.state["stores"].remove(store)
        self.chain._save()

        self.assertEqual([sms["time"] for sms in wait_until(lambda: self.sms(member, "cancelled"))], ["10:00"])
        self.assertEqual([state for _, _, state in self.listed(member)], ["no_show"] * 3 + ["cancelled"])
        self.assertIn(member["account"],
                      [task["account"] for task in self.chain.tribctl("crm", "follow-ups", "--store", "0101")])

    def test_a_member_gets_at_most_5_reminders_for_one_day(self):
        (member,) = self.customers()

        for hour in (9, 10, 11, 13, 14, 15):
            self.book(member, f"{hour:02}:00", 20)
        self.book(member, ahead=21)

        self.assertEqual(self.chain.sql(f"SELECT count(*) FROM crm.outbox"
                                        f" WHERE account = '{as_uuid(member['account'])}'"
                                        " GROUP BY due_at ORDER BY due_at"), [["5"], ["1"]])

    def test_a_no_show_is_marked_only_after_the_start_and_a_cancellation_is_final(self):
        (member,) = self.customers()
        today, tomorrow, cancelled = self.book(member, "13:00", 0), self.book(member), self.book(member, "14:00")
        self.mark(cancelled, "cancelled")

        codes = [self.call("POST", f"/v1/crm/appointments/{its_id}/mark", {"state": state})[1]["error"]["code"]
                 for its_id, state in ((today, "no_show"), (tomorrow, "arrived"), (cancelled, "booked"),
                                       ("x", "arrived"), (today, "late"))]

        self.assertEqual(codes, ["too_early_to_mark"] * 2 + ["appointment_cancelled", "not_found", "bad_value"])
        self.assertEqual(self.mark(today, "arrived")["state"], "arrived")

    def test_three_no_shows_stop_online_booking_until_staff_lift_the_flag(self):
        member, visitor = self.visitor()
        fourth = self.book(member, "17:00", 0)
        self.miss(member)

        refused, notes = visitor.post("/book", **self.wish()), self.open_notes(member)
        self.book(member, "15:00")
        self.chain.tribctl("appointment", "lift-flag", member["account"])
        self.mark(fourth, "no_show")

        self.expect_refusal(refused, 409, "online booking is stopped")
        self.assertRegex("".join(notes), "^180[^3]*3[^3]*Three no-shows[^3]*$")
        self.assertEqual((visitor.post("/book", **self.wish()).status, self.open_notes(member)), (200, []))

    def test_a_corrected_mark_takes_the_flag_back(self):
        (member,) = self.customers()
        ids = self.miss(member)
        flagged = self.figures(member)["has_no_show_flag"]

        self.mark(ids[0], "arrived")

        self.assertEqual((flagged, self.figures(member)["has_no_show_flag"], self.open_notes(member)),
                         (True, False, []))

    def test_a_no_show_counts_for_180_days_in_the_flag_and_in_segments(self):
        member, _ = self.customers(2)
        third = self.book(member, "17:00", 0)
        old, _ = self.miss(member, 2)
        self.chain.sql("UPDATE crm.appointment SET starts_at = starts_at - interval '180 days',"
                       f" ends_at = ends_at - interval '180 days' WHERE id = {old}")

        self.mark(third, "no_show")

        everybody, *counts = [self.done("POST", "crm/segment-counts", {"conditions": conditions})["member_count"]
                              for conditions in ({}, *({"no_shows": r} for r in ({"min": 2}, {"min": 3}, {"max": 1})))]
        self.assertEqual((self.figures(member)["has_no_show_flag"], counts), (False, [1, 0, everybody - 1]))

    def test_a_no_show_triggers_a_campaign_once(self):
        (member, came), campaign = self.customers(2), "missed"
        self.done("POST", "campaigns", {"campaign": {"id": campaign, "trigger": "no_show", "follow_up": True},
                                        "reason": "a test"})
        self.addCleanup(self.done, "POST", f"campaigns/{campaign}/pause", {})
        arrived = self.book(came, "17:00", 0)
        (missed,) = self.miss(member, 1)
        for its_id, state in ((arrived, "arrived"), (missed, "booked"), (missed, "no_show")):
            self.mark(its_id, state)

        self.chain.set_clock("crm", 0)  # campaigns need HQ's time

        wait_until(lambda: self.open_notes(member))
        self.assertEqual((len(self.open_notes(member)), self.open_notes(came)), (1, []))

    def test_new_hours_list_the_appointments_that_no_longer_fit_and_cancel_none(self):
        (member,) = self.customers()
        _, late, gone, closed = (self.book(member), self.book(member, "16:30"),
                                 self.book(member, "14:00", resource=WANG), self.book(member, ahead=2))
        path = pathlib.Path(self.chain.dir, "calendar.json")
        path.write_text(json.dumps({"services": [{"name": CUT, "minutes": 30}], "resources": [LI],
                                    "hours": dict.fromkeys(CALENDAR["hours"], ["09:00-17:00"]),
                                    "closed": [self.date(2)]}))

        conflicts = self.chain.tribctl("appointment", "save-calendar", "0101", str(path))

        self.assertEqual([a["id"] for a in conflicts], [gone, late, closed])
        self.assertEqual(self.chain.tribctl("appointment", "conflicts", "0101"), conflicts)
        self.assertEqual(self.chain.tribctl("appointment", "calendar", "0101"), json.loads(path.read_text()))
        self.assertEqual({state for _, _, state in self.listed(member)}, {"booked"})

    def test_tribctl_books_lists_and_marks(self):
        (member,) = self.customers()

        booked = self.chain.tribctl("appointment", "book", member["account"], "--store", "0101", "--service", CUT,
                                    "--day", self.date(90), "--time", "09:15")
        self.chain.tribctl("appointment", "mark", str(booked["id"]), "cancelled")

        self.assertEqual(self.chain.tribctl("appointment", "list", "--store", "0101", "--day", self.date(90)),
                         [{**booked, "state": "cancelled"}])

    def test_a_wrong_calendar_is_refused_with_its_field(self):
        for changes, param in (
                ({"hours": {"mon": ["9-18"]}}, "hours.mon[0]"), ({"hours": {"mon": ["18:00-09:00"]}}, "hours.mon[0]"),
                ({"hours": {"mon": ["09:00-24:30"]}}, "hours.mon[0]"), ({"hours": {"monday": []}}, "hours.monday"),
                ({"hours": {"mon": ["09:00-13:00", "12:00-18:00"]}}, "hours.mon[1]"),
                ({"resources": [WANG, WANG]}, "resources[1]"), ({"resources": [LI]}, "services[1].resources[0]"),
                ({"services": [{"name": CUT, "minutes": 0}]}, "services[0].minutes"),
                ({"services": [{"name": CUT, "minutes": 5}] * 2}, "services[1].name"),
                ({"closed": ["2027-02-30"]}, "closed[0]"), ({"tier_days_ahead": {"a": 366}}, "tier_days_ahead.a")):
            with self.subTest(changes):
                status, answer = self.call("POST", "/v1/crm/calendars/0101", {**CALENDAR, **changes})

                self.assertEqual((status, answer["error"]["param"]), (400, param))

    def test_a_calendar_names_a_real_store_and_real_tiers(self):
        codes = [self.call("POST", f"/v1/crm/calendars/{store}", {**CALENDAR, **changes})[1]["error"]["code"]
                 for store, changes in (("0999", {}), ("ONLINE", {}), ("0101", {"tier_days_ahead": {"a": 9}}))]

        self.assertEqual(codes, ["no_such_store", "no_such_store", "no_such_tier"])

    def test_merged_accounts_count_as_one(self):
        gone, stays = self.customers(2)
        for ahead in (1, 2, 3):
            self.book(gone, ahead=ahead)

        self.done("POST", f"accounts/{gone['account']}/merge", {"into": stays["account"], "reason": "a test"})

        wait_until(lambda: [a["account"] for a in self.appointments(stays)] == [stays["account"]] * 3)
        self.expect_refusal(self.sign_in(stays).post("/book", **self.wish(ahead=4)), 409, "at most 3")

    def test_an_export_has_the_appointments_and_forgetting_deletes_them(self):
        (member,) = self.customers()
        its_id = self.book(member)

        exported = self.done("POST", f"accounts/{member['account']}/member/export", {"reason": "a test"})
        self.done("POST", f"accounts/{member['account']}/member/forget", {"reason": "a test"})

        self.assertEqual([(a["id"], a["service"]) for a in exported["appointments"]], [(its_id, CUT)])
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM crm.appointment"))
        self.assertEqual(self.chain.sql("SELECT type FROM crm.event WHERE type = 'appointment.changed'"
                                        f" AND account = trib.parse_account('{member['account']}')"), [])
        self.assertEqual(self.call("POST", f"/v1/crm/accounts/{member['account']}/bookings", self.wish())[0], 404)
