"""A store's opening hours, from tribctl and HQ's API to the member's page."""

import pytest

from console_case import open_browser
from member_page import PageCase, Visitor
from page_browser import Phone

WHY = ("--reason", "a test")


@pytest.mark.extended
class StoreHours(PageCase):
    def hours(self):
        return self.call("GET", "/v1/stores/0101")[1]["hours"]

    def set_hours(self, hours):
        return self.call("POST", "/v1/stores/0101/settings", {"hours": hours, "reason": "a test"})

    def test_the_page_shows_yesterday_s_hours_until_their_closing(self):
        self.set_time(1, 30)
        days = ["07:00-22:00"] * 7
        days[self.now.weekday() - 1], days[self.now.weekday()] = "18:00-02:00", "closed"
        self.chain.tribctl("store", "set", "0101", "--hours", ",".join(days), *WHY)

        before = Visitor(self.public).get("/stores")
        self.set_time(2, 1)
        after = Visitor(self.public).get("/stores")

        self.assertIn("18:00–02:00", before.text)
        self.assertIn("Closed today", after.text)

    def test_hq_refuses_impossible_hours_and_keeps_the_old_ones(self):
        self.set_hours([420, 1860] * 7)

        errors = [self.set_hours(hours)[1]["error"]
                  for hours in ([420, 1320], [420, 419] * 7, [420, 1861] * 7, [1440, 1500] * 7)]

        self.assertEqual([(error["code"], error["param"]) for error in errors], [("bad_value", "hours")] * 4)
        self.assertEqual(self.hours(), [420, 1860] * 7)

    def test_the_console_sets_hours_by_weekday_and_the_list_fits_a_phone(self):
        self.set_hours([420, 1320] * 7)
        self.chain.tribctl("store", "set", "0101", "--city", "杭州", "--address", "西湖区示范路 101 号",
                           "--phone", "0571-5550 0101", *WHY)
        console, phone = open_browser(self.chain, self.addCleanup), open_browser(self.chain, self.addCleanup, Phone)
        console.sign_in("approver1")
        console.move("/stores?store=0101")
        console.see("07:00-22:00", ".facts")

        console.click("Edit")
        console.choose("Opening days", "Hours for each day of the week")
        console.type("Saturday", "9 to 5")
        console.submit(refused="Write the hours")
        console.type("Saturday", "18:00-02:00")
        console.look("store-hours")
        console.submit()
        phone.begin(f"{self.public}/stores", "zh")

        self.assertEqual(self.hours(), [420, 1320] * 5 + [1080, 1560, 420, 1320])
        self.assertIn("杭州 · 西湖区示范路 101 号", phone.look("stores-hours"))

    def test_only_an_empty_list_removes_the_hours(self):
        self.set_hours([0, 1440] * 7)

        self.chain.tribctl("store", "set", "0101", "--city", "杭州", *WHY)
        kept = self.hours()
        self.chain.tribctl("store", "set", "0101", "--hours", "none", *WHY)

        self.assertEqual((kept, self.hours()), ([0, 1440] * 7, None))
