"""The chain's brand on the member's page, and what a store's poster does (MC7, MC8). Members use the page by HTTP, and
the stores A and B their tills."""

import base64
import html
import json
import pathlib
import re
import subprocess

import pytest

import sheets
from harness import http, wait_until
from member_code_case import MemberCodes
from member_page import PIN, Visitor
from message_case import MessageChain
from payment_case import WHY, PaymentCase

A, B = "0101", "0102"
SVG = '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 9 9">{}</svg>'
LOGO = SVG.format('<circle cx="4" cy="4" r="4"/>')


def logo(content):
    return {"logo": base64.b64encode(content.encode("latin-1")).decode()}


def preset(page):
    return re.findall(r'<option value="(\w+)" selected', page.html)


@pytest.mark.slow
class Posters(PaymentCase, MemberCodes):
    @staticmethod
    def new_chain():
        return MessageChain(stores=2)

    def setUp(self):
        """The tests share one day, because HQ and the stores have the true clock."""
        self.passes, self.last_codes = {}, {}

    def as_crm(self, path, body):
        return self.call("POST", f"/v1/crm/{path}", body, self.crm_token())[1]

    def scan(self, store):
        """A customer opens a poster's address, and signs in by SMS. Returns (visitor, phone number, form)."""
        visitor, phone = Visitor(self.public), self.new_phone()
        visitor.get(f"/?store={store}")
        visitor.post("/code", code=self.ask_code(visitor, phone))
        return visitor, phone, visitor.get("/register")

    def register(self, visitor, store, **more):
        return visitor.post("/register", name="王小明", pin=PIN, pin_again=PIN, store=store, **more)

    def found_in(self, store, phone):
        answer = self.chain.till(store, "POST", "/v1/cards/search", {"phone_last4": phone[-4:]})[2]
        return [found["account"] for found in answer["accounts"]]

    def join_and_top_up(self, **fields):
        """Join by A's poster, and pay ¥600 online. Returns (visitor, member, the payment's number)."""
        visitor, phone, form = self.scan(A)
        self.assertEqual(preset(form), [A])
        self.assertIsNone(self.register(visitor, A, **fields).error)
        account, = wait_until(lambda: self.found_in(A, phone), what="the member in A")
        number = self.credited(visitor, 600)
        wait_until(lambda: self.chain.sql(
            f"SELECT 1 FROM trib.account WHERE account = trib.parse_account('{account}') AND usual_store > 0"))
        self.chain.wait_at_rest()
        return visitor, {"account": account, "phone": phone}, number

    def sell(self, code, amount, **more):
        body = {"order_no": f"S{next(self.numbers)}", "card_no": code, "amount": amount, **more}
        return self.chain.till(A, "POST", "/v1/sales", body)[2].get("error", {}).get("code", "sold")

    def figures(self):
        """{store: (own members' online top-ups, net top-ups, new members)}"""
        self.chain.wait_at_rest(with_reports=True)
        top_ups, members = ({row["store"]: row for row in self.chain.tribctl("report", name, "--by", "store")["groups"]}
                            for name in ("top-ups", "members"))
        return {code: (top_ups[code].get("online", 0), top_ups[code]["net"], members[code]["new"])
                for code in (A, B, "ONLINE")}

    def growth(self, before):
        return {code: [new - old for new, old in zip(now, before[code])] for code, now in self.figures().items()}

    def home_of(self, account):
        self.chain.wait_booked()
        return self.call("GET", f"/v1/accounts/{account}")[1]["home_store"]

    def open_online(self, home):
        """Open an account as a trib-crm that checks nothing; returns it."""
        phone = self.new_phone()
        body = {"member": {"phone": phone}, "pin": PIN, "home_store": home}
        return http(self.online["url"] + "/v1/cards", "POST", self.online["online_token"], body,
                    {"Idempotency-Key": phone}, 60)[2]["account"]

    def check_books(self):
        return self.chain.tribctl("books", "check", "--full", statuses=range(10))["differences"]

    # The home

    @pytest.mark.quick
    def test_case_16_the_poster_s_store_serves_its_member_offline_and_reports_the_top_up(self):
        before = self.figures()
        visitor, member, _ = self.join_and_top_up()
        self.pass_of(member["account"])

        visitor.get(f"/?store={B}")
        self.register(visitor, B)
        with self.chain.offline(self.chain.store(A)):
            found, result = self.found_in(A, member["phone"]), self.sell(self.code_of(member["account"]), 3000)

        self.assertEqual((found, result), ([member["account"]], "sold"))
        self.assertEqual(self.growth(before), {A: [60000, 0, 1], B: [0, 0, 0], "ONLINE": [0, 60000, 0]})
        self.assertEqual((self.home_of(member["account"]), self.found_in(B, member["phone"])), (A, []))
        self.assertEqual(self.check_books(), [])

    def test_case_17_above_the_limit_an_offline_home_needs_a_pin_that_it_has_seen(self):
        account = self.join_and_top_up()[1]["account"]

        with self.chain.offline(self.chain.store(A)):
            never_typed = self.sell(self.code_of(account), 30000, pin=PIN)
        wait_until(lambda: self.sell(self.code_of(account), 1, pin=PIN) == "sold")
        with self.chain.offline(self.chain.store(A)):
            typed_once = self.sell(self.code_of(account), 30000, pin=PIN)

        self.assertEqual((never_typed, typed_once), ("pin_unavailable", "sold"))

    def test_a_member_who_agrees_at_registration_pays_offline_without_the_pin_up_to_the_limit(self):
        visitor = self.join_and_top_up(**{"pass": "yes"})[0]
        code = re.search(r'data-code="(\d+)"', visitor.get("/").html)[1]

        with self.chain.offline(self.chain.store(A)):
            results = [self.sell(code, amount) for amount in (20001, 20000)]

        self.assertEqual(results, ["pin_required", "sold"])

    def test_a_member_who_declines_paying_without_the_pin_is_told_of_it_when_the_pin_cannot_be_checked(self):
        visitor, member, _ = self.join_and_top_up()
        sale = {"order_no": "told", "account": member["account"], "amount": 4345, "pin": PIN}

        with self.chain.offline(self.chain.store(A)):
            error = self.chain.till(A, "POST", "/v1/sales", sale)[2]["error"]

        self.assertIn("Paying needs your PIN", visitor.get("/").text)
        self.assertEqual(error["code"], "pin_unavailable")
        self.assertIn("免密支付", error["message"]["zh"])

    def test_a_refund_leaves_the_home_s_column(self):
        _, member, number = self.join_and_top_up()
        before = self.figures()

        self.refund(member, number)
        self.wait_payment(number, state="refunded")

        self.assertEqual(self.growth(before), {A: [-60000, 0, 0], B: [0, 0, 0], "ONLINE": [0, -60000, 0]})

    def test_the_spreadsheet_of_top_ups_has_the_home_s_column(self):
        self.join_and_top_up()
        fen, hq = self.figures()[A][0], self.chain.hq()

        data = subprocess.run(
            [self.chain.program("tribctl"), "--hq", hq["url"], "-o", "xlsx", "report", "top-ups", "--by", "store"],
            env={"TRIB_TOKEN": hq["token"], "LC_ALL": "C"}, capture_output=True, check=True).stdout

        heading, *rows = sheets.values(data)["GROUPS"]
        column = heading.index("OWN MEMBERS ONLINE (YUAN)")
        self.assertGreaterEqual(fen, 60000)
        self.assertEqual([row[column] for row in rows if A in row], [fen / 100])

    def test_an_erasure_reaches_the_chosen_home(self):
        visitor, phone, _ = self.scan(A)
        self.register(visitor, A)
        account, = wait_until(lambda: self.found_in(A, phone), what="the member in A")

        self.chain.tribctl("member", "forget", account, *WHY)
        self.chain.wait_at_rest()

        wait_until(lambda: not self.found_in(A, phone), every=0.5, what="the erasure in A")
        with self.chain.offline(self.chain.store(A)):
            self.assertEqual(self.found_in(A, phone), [])

    def test_hq_takes_the_first_record_from_online_and_not_from_the_chosen_home(self):
        """Only a modified host sends such a record, so the test calls the function by which HQ stores records."""
        def count_after_record_from(store):
            self.chain.sql(f"SELECT trib.keep_members(store, '{changes}') FROM trib.store WHERE code = '{store}'")
            return len(self.chain.sql(f"SELECT 1 {records}"))

        records = f"FROM trib.member_change WHERE account = trib.parse_account('{self.open_online(A)}')"
        (account, sealed), = wait_until(lambda: self.chain.sql(f"SELECT account, sealed {records}"))
        changes = json.dumps([{"account": account, "at_ms": 1, "sealed": sealed}])
        self.chain.wait_at_rest()
        self.chain.sql(f"DELETE {records}")  # as if the record were still on its way

        self.assertEqual([count_after_record_from(store) for store in (A, "ONLINE")], [0, 1])

    def test_the_poster_of_a_closed_or_unknown_store_asks_for_another_store(self):
        too_early = self.open_online("0109")
        self.chain.wait_booked()
        self.chain.add_store("0109", 1)
        closed = self.chain.store("0109")
        in_time = self.open_online("0109")
        self.chain.wait_at_rest()
        self.chain.kill(closed)
        self.chain.state["stores"].remove(closed)
        self.chain.tribctl("store", "close", "0109", "--yes", "--home", B, *WHY)

        for store, words, error in (("0109", "has closed", "poster_store_closed"),
                                    ("0999", "cannot find", "not_found"), ("%22%0d%ff", "cannot find", "bad_value"),
                                    ("ONLINE", "cannot find", "poster_store_not_open")):
            visitor, phone, form = self.scan(store)
            self.assertIn(words, form.error)
            self.assertEqual(re.findall(r'<option value="(\w+)">', form.html), [A, B])
            self.assertIn(words, self.register(visitor, store).error)
            self.assertEqual(self.call("GET", f"/v1/crm/posters?store={store}")[1]["error"]["code"], error)
        self.assertIsNone(self.register(visitor, B).error)

        wait_until(lambda: self.found_in(B, phone))
        self.assertEqual([poster["url"] for poster in self.chain.tribctl("brand", "posters")],
                         [f"{self.public}/?store={code}" for code in (A, B)])
        self.assertTrue(self.call("GET", "/v1/crm/posters")[1]["can_register"])
        accounts = (too_early, in_time, self.open_online("0109"), self.open_online("HQ"))
        self.assertEqual([self.home_of(account) for account in accounts], ["ONLINE", B, B, "ONLINE"])
        self.assertEqual(self.check_books(), [])

    def test_the_books_check_finds_a_home_that_the_member_did_not_choose(self):
        account = self.open_online(A)
        self.chain.wait_at_rest()
        move = ("UPDATE trib.account SET home_store = (SELECT store FROM trib.store WHERE code = '{}')"
                f" WHERE account = trib.parse_account('{account}')")

        self.chain.sql(move.format(B))
        self.addCleanup(self.chain.sql, move.format(A))

        self.assertEqual([(d["expected"], d["found"]) for d in self.check_books()], [(A, B)])

    def test_a_till_cannot_choose_a_home(self):
        error = self.chain.till(A, "POST", "/v1/cards", {"card_no": "62229999", "home_store": B})[2]["error"]

        self.assertEqual((error["code"], error["param"]), ("bad_value", "home_store"))

    def test_anybody_finds_a_store_s_address_hours_map_and_phone_number(self):
        self.chain.tribctl("store", "set", B, "--address", "2 <Lake> Road", "--phone", "0571-5550 0102",
                           "--city", "Hangzhou", "--hours", "07:00-22:00", *WHY)
        visitor = Visitor(self.public)

        everything, found = visitor.get(visitor.get("/").link("Stores")), visitor.get("/stores?search=hangz")

        self.assertIn(f"{B} Hangzhou · 2 <Lake> Road 07:00–22:00 0571-5550 0102 {A}", everything.text)
        self.assertNotIn("ONLINE", everything.text)
        self.assertIn('href="tel:057155500102"', found.html)
        self.assertIn("amap.com/search?callnative=1&amp;keyword=2%20%3CLake%3E%20Road&amp;city=Hangzhou", found.html)
        self.assertNotIn(A, found.text)

    # The brand

    def file(self, name, text):
        path = pathlib.Path(self.chain.dir, name)
        path.write_text(text, "utf-8")
        return str(path)

    def test_the_page_has_the_chain_s_colour_logo_and_terms_at_once(self):
        visitor = Visitor(self.public)

        def linked(rel):
            return visitor.get(html.unescape(re.search(f'rel="?{rel}[^>]*href="([^"]*)"', visitor.get("/").html)[1]))

        old_style = linked("stylesheet")
        self.chain.tribctl("brand", "set", "--color", "#8A2B3D", "--logo", self.file("logo.svg", LOGO))
        self.chain.tribctl("brand", "set", "--terms", self.file("terms.txt", "一、<b>本金</b>\r\n\r\n二、退款\n"))

        style, icon = linked("stylesheet"), linked("icon")
        self.assertNotEqual(style.path, old_style.path)
        self.assertTrue(style.html.endswith(":root{--brand:#8a2b3d;--accent:#8a2b3d;--deep:#4c1822;--pale:#f6eeef}"))
        self.assertEqual((icon.html, icon.headers["Content-Type"], icon.headers["X-Content-Type-Options"]),
                         (LOGO, "image/svg+xml", "nosniff"))
        self.assertRegex(icon.headers["Content-Security-Policy"], "^default-src 'none';.* sandbox$")
        self.assertIn("一、<b>本金</b> 二、退款", visitor.get("/terms").text)
        self.chain.tribctl("brand", "set", "--logo", "none")
        self.assertEqual(visitor.get("/logo").status, 404)

    def test_each_bad_logo_or_colour_has_its_message_and_changes_nothing(self):
        status, before = self.call("POST", "/v1/crm/brand", {"color": "#767676", **logo(LOGO.ljust(16384))})
        self.assertEqual(status, 200, before)
        scripts = ("<script>alert(1)</script>", '<g onload="alert(1)"/>', '<a href="&#106;avascript:alert(1)"/>',
                   '<s:script xmlns:s="http://www.w3.org/2000/svg"/>', "<foreignObject/>",
                   '<set attributeName="href" to="javascript:alert(1)"/>', '<image href="https://example.com/a.png"/>')
        no_images = ("a text", "<html/>", LOGO[:-3], "\x89PNG\r\n\x1a\n\0\0\0\rIHDR" + "\0" * 40)

        for body, words in (({"color": "#777777"}, "cannot be read on this colour.*#767676"),
                            ({"color": "#ffd0dc"}, "such as #e.003."), ({"color": "#ffffff"}, "such as #757575"),
                            ({"color": "red;}"}, "write a colour as"), (logo(LOGO.ljust(16385)), "logo_too_large"),
                            ({"logo": "!"}, "logo_not_image"), *((logo(text), "logo_not_image") for text in no_images),
                            (logo('<!DOCTYPE svg [<!ENTITY a "b">]>' + LOGO), "logo_has_script"),
                            *((logo(SVG.format(text)), "logo_has_script") for text in scripts)):
            self.assertRegex(str(self.call("POST", "/v1/crm/brand", {"terms": "changed", **body})), rf"^\(400.*{words}")

        self.assertEqual(self.chain.tribctl("brand", "show"), before)
        self.assertIn("--brand:#767676;--accent:#707070;", Visitor(self.public).get("/style.css").html)

    def test_a_logo_whose_parser_opens_a_file_is_refused_and_reported(self):
        with self.chain.hostile_parser(self.chain.crm(), "libexpat.so.1"):
            answer = self.call("POST", "/v1/crm/brand", logo(LOGO))

        self.assertEqual(answer[1]["error"]["code"], "logo_not_image")
        self.assertEqual(
            self.chain.sql("SELECT evidence->>'parsed_file' FROM book.exception WHERE kind = 'parser_killed'"),
            [["logo"]])

    def test_a_data_folder_without_the_brand_gets_it_from_the_database(self):
        crm = self.chain.crm()
        saved = self.call("POST", "/v1/crm/brand", {"terms": "章" * 5000, **logo(LOGO.ljust(16384))})
        self.assertEqual(saved[0], 200)

        self.chain.kill(crm)
        pathlib.Path(crm["data"], "settings/brand").unlink()
        self.chain.start(crm)

        wait_until(lambda: self.call("GET", "/v1/crm/brand") == saved)
