"""What the tests of appointments and of the reception page share: a store with a calendar, and no appointments."""

import datetime

from harness import wait_until
from member_page import PageCase, Visitor
from message_case import CONSENT, ZONE

CUT, DYE = "剪发", "染发"
LI, WANG = "小李", "小王"
CALENDAR = {"services": [{"name": CUT, "name_en": "Haircut", "minutes": 60},
                         {"name": DYE, "minutes": 90, "resources": [WANG]}],
            "resources": [LI, WANG],
            "hours": dict.fromkeys("mon tue wed thu fri sat sun".split(), ["09:00-12:00", "13:00-18:00"])}


class AppointmentCase(PageCase):
    """Each test begins at noon. `ahead` counts days from the test's present day."""

    def setUp(self):
        super().setUp()
        self.chain.sql("DELETE FROM crm.appointment")
        self.save_calendar()

    def done(self, method, path, body=None):
        status, answer = self.call(method, f"/v1/{path}", body)
        self.assertLess(status, 300, answer)
        return answer

    def save_calendar(self, store="0101", **changes):
        return self.done("POST", f"crm/calendars/{store}", {**CALENDAR, **changes})

    def code(self, store="0101"):
        """Returns the name of a new device, and its code."""
        name = f"前台平板{next(self.numbers)}"
        return name, self.chain.tribctl("reception", "pair", store, name, "--reason", "a test")["code"]

    def pair(self, store="0101"):
        desk = Visitor(self.public)
        desk.name, code = self.code(store)
        self.assertIn("Appointments", desk.post("/reception/pair", code=code.lower()).text)
        return desk

    def date(self, ahead):
        return str(self.day + datetime.timedelta(ahead))

    def wish(self, time="10:00", ahead=1, **more):
        return {"store": "0101", "service": CUT, "resource": LI, "day": self.date(ahead), "time": time, **more}

    def customers(self, n=1):
        """Import members who can sign in, and wait until trib-crm knows them."""
        members = [{"name": "王小明", "phone": self.new_phone(), "card_no": f"6333{next(self.numbers):08d}"}
                   for _ in range(n)]
        rows = [{"card_no": m["card_no"], "member": {"name": m["name"], "phone": m["phone"], "consent": CONSENT}}
                for m in members]
        for member, item in zip(members, self.done("POST", "imports", {"rows": rows, "reason": "a test"})["items"]):
            member["account"] = item["account"]
            wait_until(lambda: self.call("GET", f"/v1/crm/accounts/{item['account']}")[0] == 200)
        return members

    def book(self, member, *time, **more):
        """Support books; returns the appointment's id."""
        return self.done("POST", f"crm/accounts/{member['account']}/bookings", self.wish(*time, **more))["id"]

    def mark(self, appointment, state):
        return self.done("POST", f"crm/appointments/{appointment}/mark", {"state": state})

    def appointments(self, member):
        return self.done("GET", f"crm/appointments?account={member['account']}")["items"][::-1]

    def listed(self, member):
        """[(time, resource, state)], the earliest first."""
        return [(f"{datetime.datetime.fromisoformat(a['starts_at']).astimezone(ZONE):%H:%M}", a["resource"], a["state"])
                for a in self.appointments(member)]

    def miss(self, member, n=3):
        """The member misses appointments this afternoon; then it is evening. Returns their ids."""
        ids = [self.book(member, f"{13 + i}:00", 0) for i in range(n)]
        self.set_time(19)
        for appointment in ids:
            self.mark(appointment, "no_show")
        return ids

    def figures(self, member):
        return self.done("GET", f"crm/accounts/{member['account']}")

    def open_notes(self, member):
        return [item["note"] for item in self.done("GET", f"crm/accounts/{member['account']}/notes")["items"]
                if item["due_on"] and not item["closed_by"]]
