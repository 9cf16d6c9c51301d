"""A salon's day in Chromium, with a tab for the reception page and one for the counter. Only trib-crm has a clock
that the test sets."""

import re
import unittest

import pytest

import counter_case
from appointment_case import CUT, LI, WANG, AppointmentCase
from console_case import OneDayChain, lacking, open_browser
from counter_page import DESKTOP, CounterPage
from harness import wait_until
from member_page import PIN
from message_case import MessageChain
from salon_case import MASSAGE, RULES

STAFF = ("周敏", LI, WANG)
CATALOG = f"sku,name,name_en,price_yuan\nCUT,{CUT},Haircut,60\nM1,肩颈按摩,Massage,80\n"
SERVICES = [{"name": CUT, "name_en": "Haircut", "minutes": 60},
            {"name": "按摩", "name_en": "Massage", "minutes": 60, "sku": "M1"}]


class SalonChain(counter_case.CounterChain, OneDayChain, MessageChain):
    pass


@pytest.mark.extended
@unittest.skipIf(lacking(), lacking())
class SalonDay(AppointmentCase):
    @staticmethod
    def new_chain():
        return SalonChain(stores=1)

    def setUp(self):
        super().setUp()
        self.save_calendar(services=SERVICES)
        self.chain.publish_catalog(CATALOG, {**RULES, "prices": [], "packages": [{**MASSAGE, "sku": "M1"}],
                                             "counter": {"catalog": "catalog.csv"}})
        for number, name in enumerate(STAFF, 1):
            self.chain.staff("add", "0101", str(number), "--name", name, "--rights", "all")
        self.customer, self.pairing_code = self.card(100000), self.code()[1]
        self.chain.wait_at_rest()
        staff_code = self.chain.staff("code", "0101", "1")["code"]
        self.page = open_browser(self.chain, self.addCleanup, CounterPage, has_users=False)
        self.page.resize(DESKTOP)
        self.url = self.chain.store("0101")["url"].replace("127.0.0.1", "localhost")  # another site than trib-crm
        self.page.open(self.url)
        self.page.speak("en")
        self.page.pair(staff_code, counter_case.PIN)
        self.counter = self.page.driver.current_window_handle

    def find(self, text, within=""):
        found = self.page.driver.find_elements("xpath", f"{within}//*[self::a or self::button][.='{text}']")
        return found[0] if found else self.fail(self.page.js("return location.href + document.body.innerText"))

    def tap(self, text, within="", **fields):
        """On the reception page: fill in fields, tap, and return the next page's text."""
        for name, value in fields.items():
            self.page.js("document.querySelector(`[name=${arguments[0]}]`).value = arguments[1]", name, value)
        self.page.js("window.isOld = true; arguments[0].scrollIntoView({ block: 'center' })", self.find(text, within))
        self.find(text, within).click()
        wait_until(lambda: self.page.js("return !window.isOld && document.readyState === 'complete'"))
        return " ".join(self.page.js("return document.body.innerText").split())

    def charge(self, name):
        self.page.driver.switch_to.window(self.reception)
        link = self.find("Charge", f"//td[contains(., '{name}')]")
        self.page.js("arguments[0].scrollIntoView({ block: 'center' })", link)
        link.click()
        self.page.driver.switch_to.window(self.counter)

    def open_reception(self):
        page, address = self.page, f"{self.public}/reception"
        page.js("localStorage.reception = arguments[0]", address)
        page.driver.get(f"{address}?lang=en")
        self.tap("Pair this device", code=self.pairing_code)
        page.open(self.url)
        page.click("Reception")
        (self.reception,) = wait_until(lambda: set(page.driver.window_handles) - {self.counter})
        page.driver.switch_to.window(self.reception)
        wait_until(lambda: page.js("return location.host && document.readyState === 'complete'"))
        self.tap("Link this counter")

    def give_li_the_late_afternoon_off(self):
        self.tap("Time off")
        self.assertRegex(self.tap("Enter time off", time="15:00"), "Nothing was saved.* 15:00–16:00 · Booked Massage")
        self.assertEqual([error for error in self.page.errors() if "409 (Conflict)" not in error], [])
        self.tap("Move")
        self.tap("Show free times", resource=WANG)
        self.tap("15:00")
        self.tap("Time off")
        self.assertIn("Time off 15:00–24:00", self.tap("Enter time off", time="15:00"))

    def serve_the_walk_in(self):
        page = self.page
        self.charge("张女士")
        page.see(LI, ".lines")
        self.charge("张女士")  # adds nothing
        self.charge("王**")
        page.see("Another order is open", ".notice")
        page.press(" ")
        page.wait_for(".at-payment")
        page.settle()
        page.press("Enter")
        page.see("60.00", ".paid")

    def serve_the_member(self):
        page = self.page
        self.charge("王**")
        page.see("王小明", ".member")
        page.see(WANG, ".lines")
        self.charge("张女士")
        page.see("opened before", "dialog")
        page.press("Escape")
        wait_until(lambda: not page.texts("dialog"))
        page.press("/")
        for name in ("Shared by two", "7:3", WANG, "周敏"):
            page.click(name, "dialog button")
        page.see("30%", ".lines")
        page.press("F9")
        page.click(MASSAGE["name"], "dialog b")
        page.click(MASSAGE["name"], ".entitlements b")
        page.see("1 use", ".lines .use")
        page.click(None, ".charge")
        page.wait_for(".at-payment")
        page.settle()
        page.press("F7")
        page.see("¥799.00", ".share .amount")
        page.settle()
        page.press("Enter")
        page.see("Card's PIN")
        page.press(PIN, "Enter")
        page.see("11 left", ".paid")

    def open_a_room_s_appointment(self):
        self.page.js("location.hash = '/sell?appointment=99&sku=M1&resource=Room'")
        self.page.see("No employee has the name", ".notice")

    def read_report(self):
        """The console's rows, as {employee: the amounts that are not 0}."""
        wait_until(lambda: self.chain.sql("SELECT count(*) FROM book.staff_day") == [["3"]])
        ((day,),) = self.chain.sql("SELECT DISTINCT business_day FROM book.staff_day")
        console = open_browser(self.chain, self.addCleanup)
        console.sign_in("finance1")
        console.move(f"/reports/staff?from={day}&to={day}")
        console.see(WANG, "table")
        return {name: [cell[1:] for cell in row if re.fullmatch(r"¥[1-9]\d*\.\d\d", cell)]
                for row in console.rows() for name in STAFF if name in " ".join(row)}

    def test_from_the_bookings_to_the_sales_by_employee(self):
        self.sign_in(self.customer).post("/book", **self.wish("15:00", 0, service="按摩"))
        self.open_reception()

        self.give_li_the_late_afternoon_off()
        self.tap("+ 13:00")
        self.tap("Book", "//form", note="张女士", phone=self.new_phone())
        self.tap("Is here")
        self.assertIn("0 to come · 2 came", self.tap("Is here"))
        self.serve_the_walk_in()
        self.serve_the_member()
        self.open_a_room_s_appointment()

        self.assertEqual((self.page.faults(), len(self.page.driver.window_handles)), ([], 2))
        self.assertEqual(self.read_report(), {LI: ["60.00"], WANG: ["56.00", "46.62"], "周敏": ["24.00", "19.97"]})
        balance = self.chain.till("0101", "GET", f"/v1/accounts/{self.customer['account']}")[2]["balance"]
        self.assertEqual((balance["principal"], balance["bonus"]), (33417, 6683))  # the reserve is rounded too
        self.assertEqual(self.chain.tribctl_status("books", "check")[0], 0)
