"""Tickets and surveys: a member writes on the member's page, and support works with tribctl."""

import json
import pathlib

import pytest

from harness import TOP, ChainError, wait_until
from member_page import PIN, RULES, PageCase
from tier_rules import publish

SCRIPT = "<script>alert(1)</script>茶是凉的"


def example(name):
    return json.loads(pathlib.Path(TOP, f"deploy/examples/crm/{name}.json").read_bytes())


@pytest.mark.slow
class Tickets(PageCase):
    @classmethod
    def prepare_crm(cls):
        return {**super().prepare_crm(), "marketing_from_hour": 0, "marketing_until_hour": 24, "service_from_hour": 0,
                "service_until_hour": 24}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for name in ("rate-your-visit", "ticket-answered", "sale-receipt"):
            assert cls.call("POST", "/v1/crm/templates", example(f"templates/{name}"))[0] == 200
        wait_until(lambda: cls.chain.sql("SELECT 1 FROM crm.follower WHERE state = 'following'"))
        survey = {**example("campaigns/survey"), "segment": {"tags": ["asked"]}}
        del survey["repeat_days"]
        status, answer = cls.call("POST", "/v1/campaigns", {"campaign": survey, "reason": "a test"})
        assert status < 300, answer

    def setUp(self):
        """Campaigns work only while the daemon has the true time."""

    def write(self, visitor, text=SCRIPT, **fields):
        return visitor.post("/tickets", **{"kind": "complaint", "store": "0101", "text": text, **fields})

    def reply(self, ticket, text):
        file = pathlib.Path(self.chain.dir, "reply")
        file.write_text(text, "utf-8")
        self.chain.tribctl("ticket", "reply", str(ticket["id"]), "--text-file", str(file))

    def asked(self, sales=1):
        """Returns a member who was asked about so many sales, and their visitor."""
        member = self.card(5000)
        tags = f"/v1/crm/accounts/{member['account']}/tags"
        wait_until(lambda: self.call("POST", tags, {"add": ["asked"]})[0] == 200)
        for _ in range(sales):
            self.till("/v1/sales", {"card_no": member["card_no"], "amount": 100, "pin": PIN})
        wait_until(lambda: len(self.chain.sql(
            f"SELECT 1 FROM crm.survey WHERE account = trib.parse_account('{member['account']}')")) == sales)
        return member, self.sign_in(member)

    def rate(self, visitor, score, text=""):
        return visitor.post("/survey", sale=visitor.get("/survey").values("sale")[0], score=score, text=text)

    def events(self, member):
        return [json.loads(data) for data, in self.chain.sql(
            "SELECT data FROM crm.event WHERE type = 'feedback.received'"
            f" AND account = trib.parse_account('{member['account']}') ORDER BY no")]

    @pytest.mark.quick
    def test_a_complaint_is_answered_continued_and_closed(self):
        member = self.card()
        visitor, states = self.sign_in(member), []

        def note_state():
            states.append(self.tickets(member)[0]["state"])
        opened = [self.write(visitor) for _ in range(2)][-1]
        (ticket,) = self.tickets(member)
        note_state()
        for _ in range(2):
            self.reply(ticket, "非常抱歉，\n请再来一杯。\n")
        note_state()
        home = visitor.get("/")
        page = visitor.post("/ticket", id=ticket["id"], text="谢谢\r\n好的")
        note_state()
        self.chain.tribctl("ticket", "close", str(ticket["id"]))
        note_state()

        self.assertEqual((SCRIPT in opened.text, "<script>" in opened.html), (True, False))
        self.assertIn(f'"/ticket?lang=zh&amp;id={ticket["id"]}"', opened.html)
        self.assertEqual(states, ["open", "answered", "open", "closed"])
        self.assertIn("Our support has replied", home.text)
        self.assertRegex(page.text, "Support · .* 非常抱歉， 请再来一杯。 You · .* 谢谢 好的")
        self.assertEqual(self.chain.tribctl("ticket", "list", "--account", member["account"])[0]["id"], ticket["id"])
        shown = self.chain.tribctl("ticket", "show", str(ticket["id"]))
        self.assertEqual([(m["author"] is None, m["text"]) for m in shown["messages"]],
                         [(True, SCRIPT), (False, "非常抱歉， 请再来一杯。"), (True, "谢谢 好的")])
        self.assertEqual((shown["store"], shown["owner"]), ("0101", shown["messages"][1]["author"]))
        self.assertEqual(visitor.post("/ticket", id=ticket["id"], text="还有").status, 409)
        self.assertRaisesRegex(ChainError, "closed", self.reply, ticket, "x")
        self.assertEqual(self.events(member), [{"kind": "complaint", "store": "0101", "ticket": ticket["id"]}])
        wait_until(lambda: self.count(member) == 2)  # the code, and the notice of the reply

    def test_another_member_s_ticket_or_survey_is_not_found(self):
        member, visitor = self.asked()
        sale, other = visitor.get("/survey").values("sale")[0], self.sign_in(self.card())
        self.write(visitor)
        (ticket,) = self.tickets(member)

        pages = [other.get(f"/ticket?id={ticket['id']}"), other.post("/ticket", id=ticket["id"], text="x"),
                 other.post("/survey", sale=sale, score=1), other.get("/survey"), other.get("/ticket?id=1'"),
                 other.post("/ticket", id="9" * 30, text="x")]

        self.assertEqual([page.status for page in pages], [404] * 6)
        self.assertEqual(self.tickets(member), [ticket])

    def test_bad_input_keeps_the_text_and_a_member_has_five_tickets_at_most(self):
        member = self.card()
        visitor = self.sign_in(member)

        wrong = [self.write(visitor, **fields) for fields in ({"kind": "erasure"}, {"store": "9999"})]
        texts = [self.write(visitor, text).status for text in ("", " ", "字" * 501, "a" * 501)]
        statuses = [self.write(visitor, f"{n}" + "字" * 499, store="").status for n in range(6)]

        self.assertEqual([(page.status, SCRIPT in page.text) for page in wrong], [(400, True)] * 2)
        self.assertEqual((texts, statuses), ([400] * 4, [200] * 5 + [409]))
        self.assertEqual(self.write(visitor, " ").error, "Write your message first.")
        for query in ("state=x", "store=%27", "x=1", "limit=0"):
            self.assertEqual(self.call("GET", f"/v1/crm/tickets?{query}")[0], 400, query)

    def test_a_ticket_is_on_today_at_once_and_urgent_after_48_hours_without_a_reply(self):
        self.chain.sql("UPDATE crm.ticket SET state = 'closed', waits_since = NULL")
        member = self.card()
        self.write(self.sign_in(member))
        (ticket,) = self.tickets(member)

        def late(hours):
            self.chain.sql(f"UPDATE crm.ticket SET waits_since = waits_since - interval '{hours} hours'"
                           f" WHERE id = {ticket['id']}")
            tasks = self.call("GET", "/v1/today")[1]["tasks"]
            return [task["level"] for task in tasks if task["link"] == "/complaints"]

        def counted():
            return self.call("GET", "/v1/inbox")[1]["tickets"]
        before = late(0), late(47), late(2), counted()
        self.reply(ticket, "好的")

        self.assertEqual((*before, late(0), counted()), (["warning"], ["warning"], ["danger"], 1, [], 0))

    def test_texts_are_encrypted_exported_and_forgotten(self):
        member, visitor = self.asked()
        self.write(visitor)
        self.rate(visitor, 5, "很好喝")
        path = f"/v1/accounts/{member['account']}/member"

        dump, exported = self.chain.dump(), self.call("POST", f"{path}/export", {"reason": "a test"})[1]
        self.call("POST", f"{path}/forget", {"reason": "a test"})

        self.assertNotRegex(dump, f"茶是凉的|很好喝|{'很好喝'.encode().hex()}")
        self.assertEqual([t["messages"][0]["text"] for t in exported["tickets"]], ["很好喝", SCRIPT])
        self.assertEqual([answer["score"] for answer in exported["survey_answers"]], [5])
        wait_until(lambda: self.tickets(member) == [])

    def test_a_member_s_download_has_no_user_s_name_and_nobody_else_s_ticket(self):
        member = self.card()
        visitor = self.sign_in(member)
        self.write(visitor)
        self.reply(self.tickets(member)[0], "抱歉")
        self.chain.sql(f"SELECT crm.open_ticket(trib.parse_account('{member['account']}'), 'not_my_account',"
                       " NULL, NULL, NULL, now())")

        (ticket,) = json.loads(visitor.post("/download").html)["tickets"]

        self.assertEqual([ticket["owner"], *(message["author"] for message in ticket["messages"])],
                         ["support", None, "support"])

    def test_a_survey_takes_one_answer_and_a_low_score_opens_a_ticket(self):
        self.chain.sql("DELETE FROM crm.survey")
        member, visitor = self.asked(sales=4)
        home, sale = visitor.get("/"), visitor.get("/survey").values("sale")[0]

        wrong = [visitor.post("/survey", sale=sale, score=score).status for score in ("", 0, 6, 11)]
        for score in (2, 5):
            visitor.post("/survey", sale=sale, score=score)
        for score, text in ((3, ""), (4, "不错"), (5, "")):
            last = self.rate(visitor, score, text)

        self.assertEqual(("Rate your last visit" in home.text, "Rate your last visit" in last.text), (True, False))
        self.assertEqual(wrong, [400] * 4)
        self.assertEqual([(t["score"], t["state"], t["store"]) for t in self.tickets(member)],
                         [(4, "closed", "0101"), (2, "open", "0101")])
        self.assertEqual([event["score"] for event in self.events(member)], [2, 3, 4, 5])
        self.assertEqual(self.chain.tribctl("ticket", "scores"),
                         [{"store": "0101", "answer_count": 4, "satisfied_count": 2, "satisfied_percent": 50}])
        self.chain.sql("UPDATE crm.outbox SET due_at = created_at WHERE template = 'rate-your-visit'")
        wait_until(lambda: any("store" in sms["values"] for sms in self.providers.received(member["phone"])))

    def test_a_sale_of_online_gets_a_receipt_and_no_survey(self):
        version = publish(self.chain, {k: RULES[k] for k in ("name", "account_types", "tiers", "memberships")})
        receipts = {**example("campaigns/sale-receipts"), "segment": {"tags": ["online"]}}
        self.assertLess(self.call("POST", "/v1/campaigns", {"campaign": receipts, "reason": "a test"})[0], 300)
        wait_until(lambda: self.chain.sql("SELECT 1 FROM crm.campaign WHERE id = 'sale-receipts'"))
        member = self.card(50000)
        wait_until(lambda: self.call("POST", f"/v1/crm/accounts/{member['account']}/tags",
                                     {"add": ["asked", "online"]})[0] == 200)
        visitor = self.sign_in(member)
        wait_until(lambda: self.chain.health(self.online)["rules_version"] == version)
        quote = visitor.post("/membership", plan="gold-year")

        visitor.post("/membership/buy", pin=PIN, plan="gold-year", price=36500, nonce=quote.values("nonce")[0])
        self.till("/v1/sales", {"card_no": member["card_no"], "amount": 100, "pin": PIN})

        own = f"account = trib.parse_account('{member['account']}')"
        wait_until(lambda: len(self.chain.sql(
            f"SELECT 1 FROM crm.enrolment WHERE {own} AND campaign = 'sale-receipts'")) == 2)
        wait_until(lambda: self.chain.sql(f"SELECT 1 FROM crm.survey WHERE {own} AND store = '0101'"))
        self.assertEqual(self.chain.sql(f"SELECT store FROM crm.survey WHERE {own}"), [["0101"]])

    def test_a_survey_ends_seven_days_after_its_sale(self):
        member, visitor = self.asked()
        sale = visitor.get("/survey").values("sale")[0]

        self.chain.sql(f"UPDATE crm.survey SET sold_at = sold_at - interval '7 days' WHERE sale = '{sale}'")

        self.assertEqual(visitor.post("/survey", sale=sale, score=1).status, 404)
        self.assertEqual(self.tickets(member), [])

    def test_a_survey_needs_the_trigger_sale_and_a_marketing_template(self):
        errors = [self.call("POST", "/v1/campaigns", {"campaign": {**example("campaigns/survey"), **change},
                                                      "dry_run": True})[1]["error"]
                  for change in ({"trigger": "daily"}, {"template": "sale-receipt"})]

        self.assertEqual((errors[0]["param"], errors[1]["code"]), ("campaign.survey", "campaign_needs_marketing"))
