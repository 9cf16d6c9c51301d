"""Booking and the reception page in Chromium, 360 px wide, in Chinese and in English."""

import pytest

from appointment_case import LI, AppointmentCase
from console_case import open_browser
from page_browser import Phone


@pytest.mark.extended
class InChromium(AppointmentCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.pairing_codes = [cls.chain.tribctl("reception", "pair", "0101", name, "--reason", "a test")["code"]
                              for name in ("zh", "en")]  # before open_browser() adds an approver
        cls.chain.sql("UPDATE crm.reception SET code_ends_at = 'infinity'")  # each test has a day of its own
        cls.phone = open_browser(cls.chain, cls.addClassCleanup, Phone)

    def press(self, selector):
        self.phone.click(self.phone.find(selector))

    def test_a_member_books_moves_and_cancels(self):
        phone = self.phone
        for language, member in zip(("zh", "en"), self.customers(2)):
            phone.begin(self.public, language)
            for name, value in self.sign_in(member).cookies.items():
                phone.driver.add_cookie({"name": name, "value": value})
            phone.driver.get(self.public)

            phone.follow("/appointments")
            phone.follow("/book")
            phone.look("book-store")
            phone.submit("/book")
            phone.submit("/book", day=self.date(1))
            phone.look("book-time")
            self.press('button[value="10:00"]')
            self.assertIn("10:00–11:00", phone.look("appointments"))
            phone.submit("/book")
            phone.submit("/book", day=self.date(2))
            phone.look("book-move")
            self.press('button[value="14:00"]')
            phone.submit("/appointments/cancel")

            self.assertIn(f"{self.date(2)} 14:00", phone.look("appointments-cancelled"))
            self.assertEqual(self.listed(member), [("14:00", LI, "cancelled")])

    def test_staff_pair_book_mark_and_call_a_member(self):
        phone = self.phone
        for language, code, member in zip(("zh", "en"), self.pairing_codes, self.customers(2)):
            self.chain.sql("DELETE FROM crm.appointment")
            self.sign_in(member).post("/tickets", kind="complaint", store="0101", text="茶是凉的")
            phone.begin(f"{self.public}/reception", language)

            phone.look("reception-pair")
            phone.submit("/reception/pair", code=code)
            phone.follow("/reception/book")
            phone.submit("/reception/book")
            phone.find("[name=phone]").send_keys(member["phone"])
            phone.look("reception-book")
            self.press('button[value="13:00"]')
            phone.look("reception-day")
            phone.follow("/reception/time-off")
            phone.submit("/reception/time-off")
            self.assertIn("13:00–14:00", phone.look("reception-time-off"))
            phone.follow("/reception")
            phone.follow("/reception/book?day")
            phone.look("reception-book-time")
            phone.follow("/reception")
            phone.follow("/reception/list")
            self.press("[form=arrival]")
            phone.look("reception-list")
            phone.follow("/reception")
            phone.follow("/reception/print")
            self.assertIn("王**", phone.look("reception-print"))
            phone.follow("/reception/tickets")
            self.assertIn("茶是凉的", phone.look("reception-tickets"))
            phone.follow("/reception/member")
            phone.submit("/reception/note", text="下周再联系", due_on=self.date(7))
            phone.submit("/reception/reveal")
            self.assertIn(member["phone"], phone.look("reception-member"))
            phone.follow("/reception/follow-ups")
            self.assertIn("下周再联系", phone.look("reception-follow-ups"))
            phone.submit("/reception/close")

            self.assertEqual((self.listed(member), self.open_notes(member)), ([("13:00", LI, "arrived")], []))
