"""Each store's day has a state, and the orders that differ are named."""

import collections
import json
import socket
import subprocess
import time
import urllib.parse

import pytest

import sheets
from finance_case import WHY, FinanceCase
from harness import http, wait_until
from hostile import DAY, HostileCase
from wire import entries


def listed(*orders):
    return [dict(zip(("verb", "order_no", "amount"), order)) for order in orders]


@pytest.mark.slow
class Days(FinanceCase):
    def tearDown(self):
        """The to-do list examines only some of the older days. It must find each kind of day that the tests leave."""
        needs_attention = ("SELECT store, business_day, state FROM trib.day_states(current_date - 300, 'infinity')"
                           " WHERE state IN ('late', 'incomplete', 'differs')")
        self.assertEqual(self.chain.sql(f"SET jit = off; {needs_attention} EXCEPT SELECT * FROM trib.open_days(0)"), [])
        super().tearDown()

    def show(self, store_code, offset=0):
        return self.chain.tribctl("day", "show", store_code, self.day(offset))

    def findings(self, store_code):
        return {o["order_no"]: o["finding"] for o in self.show(store_code)["orders"]}

    def backdate(self, store_code, days):
        for table in ("incarnation", "store"):
            self.chain.sql(f"UPDATE trib.{table} SET created_at = created_at - interval '{days} days'"
                           f" WHERE store = (SELECT store FROM trib.store WHERE code = '{store_code}')")

    def hang_up(self, store_code, order_no, amount):
        """Send a sale, and hang up before the store can answer."""
        store = self.chain.store(store_code)
        url = urllib.parse.urlsplit(store["url"])
        body = json.dumps({"order_no": order_no, "card_no": f"6000{store_code}", "amount": amount})
        with socket.create_connection((url.hostname, url.port)) as line:
            with self.chain.frozen(store):
                line.sendall(f"POST /v1/sales HTTP/1.1\r\nHost: {url.netloc}\r\n"
                             f"Authorization: Bearer {store['token']}\r\n"
                             f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
                line.shutdown(socket.SHUT_WR)
            wait_until(lambda: self.chain.till(store_code, "GET", f"/v1/orders/{order_no}")[0] == 200)

    def test_a_store_that_is_offline_compares_the_list_itself(self):
        store_code = self.store()
        self.top_up(store_code, "T1", 50000)
        for order_no in ("S1", "S2", "S3", "S4", "S5"):
            self.sell(store_code, order_no, 1000)
        for order_no in ("S4", "S5"):
            self.post(store_code, f"orders/{order_no}/cancel", 200, verb="sale")
        orders = listed(("top_up", "T1", 50000), ("sale", "S1", 1000), ("sale", "S2", 1100), ("sale", "S4", 1000),
                        ("top_up", "S1", 700))
        self.assertIn("sale S2 twice", self.close(store_code, 400, orders=[*orders, orders[2]])["error"]["detail"])
        self.assertEqual(self.show(store_code)["state"], "open")
        self.refused("nothing open", "day", "explain", store_code, self.today, *WHY)
        self.chain.cut(self.chain.store(store_code), "reset")
        answer = self.post(store_code, f"days/{self.today}/close", early=True, pos={"orders": orders})
        self.assertEqual((answer["state"], answer["different"]), ("mismatch", 4))
        self.assertEqual([(d["verb"], d["order_no"], d.get("pos"), d.get("journal")) for d in answer["differences"]],
                         [("top_up", "S1", 700, None), ("sale", "S2", 1100, 1000), ("sale", "S3", None, 1000),
                          ("sale", "S4", 1000, None)])
        self.chain.heal(self.chain.store(store_code))
        self.assertTrue(self.close(store_code, orders=orders)["replayed"])
        self.assertEqual(self.close(store_code, 422, orders=orders[1:])["error"]["code"], "day_closed")
        self.assertEqual(self.findings(store_code),
                         {"S1": "not_in_books", "S2": "other_amount", "S3": "not_in_tills", "S4": "cancelled"})
        self.assertEqual([d["state"] for d in self.chain.tribctl("day", "list", "--open", "--store", store_code)],
                         ["differs"])
        self.assertEqual(self.chain.tribctl("day", "explain", store_code, self.today, *WHY)["explanation"]["text"],
                         "a test")
        self.assertEqual(self.chain.tribctl("day", "list", "--open", "--store", store_code), [])
        self.assertEqual([list(row) for row in self.chain.sql(
            f"SELECT state, books, sales, top_ups, refunds FROM book.day WHERE store = '{store_code}'")],
            [["explained", "3000", "3000", "50000", "0"]])
        self.assertTrue(self.chain.tribctl("journal", "verify", node=self.chain.store(store_code))["ok"])

    def test_a_seal_keeps_the_differences_that_fit_and_counts_all(self):
        store_code = self.store()
        orders = listed(*(("sale", f"{n:040d}", n) for n in range(5000)))
        url = f"{self.chain.store(store_code)['url']}/v1/days/{self.today}/close"
        self.assertEqual(http(url, "POST", "no valid token", {"pos": {"orders": orders}})[0], 413)
        answer = self.close(store_code, orders=orders)
        day = self.show(store_code)
        self.assertEqual((answer["different"], len(day["orders"]) + day["left_out"]), (5000, 5000))
        self.assertEqual(len(answer["differences"]), len(day["orders"]))
        self.assertGreater(len(day["orders"]), 1200)

    def test_totals_alone_give_suspects(self):
        store_code = self.store()
        self.top_up(store_code, "T1", 50000)
        self.sell(store_code, "whole", 700)
        self.sell(store_code, "other", 900)
        self.sell(store_code, "part", 1000,
                  tenders=[{"type": "stored_value", "amount": 700}, {"type": "cash", "amount": 300}])
        self.hang_up(store_code, "lost", 500)
        self.hang_up(store_code, "repeated", 400)
        self.assertTrue(self.sell(store_code, "repeated", 400)["replayed"])
        self.sell(store_code, "last", 100)
        self.chain.kill(self.chain.store(store_code))
        self.chain.start(self.chain.store(store_code))
        self.close(store_code, stored_value=2600)
        self.assertEqual(self.show(store_code)["difference"], 700)
        self.assertEqual(self.findings(store_code),
                         {"whole": "same_amount", "part": "same_amount", "lost": "unanswered"})

    @pytest.mark.quick
    def test_a_list_is_compared_afterwards(self):
        store_code = self.store()
        self.top_up(store_code, "T1", 50000)
        self.sell(store_code, "S1", 1250)
        right = self.file("类型,订单号,金额（元）\n充值,T1,500\n消费,S1,12.50\n消费,S2,1\n", "gbk")
        self.chain.wait_booked()
        self.assertEqual(self.chain.tribctl_status("day", "compare", store_code, self.today, right)[0], 5)
        self.sell(store_code, "S2", 100)
        self.close(store_code)
        wait_until(lambda: self.show(store_code)["state"] == "matched")
        for words, text in (("line 3: the order S1 is in line 2", "verb,order_no,amount\nsale,S1,1\nsale,S1,1\n"),
                            ("whole number of fen", "verb,order_no,amount\nsale,S1,12.50\n"),
                            ("headings", "S1,1250\n"), ("the verb", "verb,order_no,amount\nsold,S1,1\n")):
            self.refused(words, "day", "compare", store_code, self.today, self.file(text))
        self.assertEqual((self.show(store_code)["state"], self.show(store_code)["till"]), ("matched", "list"))
        for text, named in (("sale,S1,1250\ntop_up,T1,50000", {"S2": "not_in_tills"}),
                            ("sale,S1,1250\ntop_up,T1,50000\nsale,S2,9", {"S2": "other_amount"})):
            self.chain.tribctl_status("day", "compare", store_code, self.today,
                                      self.file(f"verb,order_no,amount\n{text}"))
            self.assertEqual((self.show(store_code)["state"], self.findings(store_code)), ("differs", named))
            self.assertEqual(self.chain.tribctl("day", "explain", store_code, self.today, *WHY)["state"], "explained")

    @pytest.mark.quick
    def test_hq_closes_a_day_only_after_a_later_entry(self):
        store_code = self.chain.add_store("8001", 1)["store"]
        self.backdate(store_code, 6)
        self.today = self.chain.tribctl("day", "list", "--store", store_code)[-1]["day"]

        def states():
            return [(d["state"], d["closed_by"]) for d in self.chain.tribctl("day", "list", "--store", store_code)]

        self.assertEqual(states(), [("late", None)] * 6 + [("open", None)])
        self.post(store_code, "cards", card_no="60008001")
        self.chain.wait_booked()
        self.assertEqual(states(), [("matched", "hq")] * 3 + [("late", None)] * 3 + [("open", None)])
        self.assertIn("nothing was compared", self.chain.tribctl_status("day", "show", store_code, self.day(-4))[1])
        table = subprocess.check_output(
            [self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], "day", "list", "--store", store_code],
            env={"TRIB_TOKEN": self.chain.hq()["token"]}, text=True)
        self.assertEqual((table.count("not_compared"), table.count("matched")), (3, 0))

    def test_an_old_difference_stays_on_the_to_do_list_until_it_is_explained(self):
        store_code, day = self.store(), self.day(-40)
        self.backdate(store_code, 45)
        self.top_up(store_code, "T1", 50000)
        self.chain.wait_booked()

        def links():
            (tasks,), = self.chain.sql("SET jit = off; SELECT trib.tasks('lin', '{books, propose}')")
            return [task["link"] for task in json.loads(tasks) if task["kind"] == "day_differs"]

        self.chain.tribctl_status("day", "compare", store_code, day, self.file("verb,order_no,amount\nsale,S1,9\n"))
        before = links()
        self.chain.tribctl("day", "explain", store_code, day, *WHY)

        self.assertEqual(before, [f"/days?store={store_code}&day={day}&month={day[:7]}"])
        self.assertNotEqual(links(), before)

    def test_a_store_that_closes_no_day_is_reported_at_the_hour(self):
        store_code = self.store()
        # There it is between 12:00 and 13:00, so no day ends while we look.
        (zone,), = self.chain.sql(
            "SELECT to_char(extract(hour FROM now() AT TIME ZONE 'UTC') - 12, '\"Etc/GMT\"SGFM90')")
        self.chain.sql(f"UPDATE trib.store SET time_zone = '{zone.replace(' ', '')}' WHERE code = '{store_code}'")
        query = f"SELECT state, evidence->>'day' FROM book.exception WHERE store = '{store_code}'"
        self.chain.restart_with(self.chain.hq(), "late_day_hour = 15")
        self.backdate(store_code, 1)
        self.chain.sql("SELECT trib.report_late_days(15)")
        self.assertEqual(self.chain.sql(query), [])
        self.chain.restart_with(self.chain.hq(), "late_day_hour = 12")
        (state, day), = wait_until(lambda: self.chain.sql(query))
        self.assertEqual(state, "open")
        self.chain.tribctl("day", "explain", store_code, day, "--reason", "a holiday")
        wait_until(lambda: [row[0] for row in self.chain.sql(query)] == ["closed"])

    def test_a_day_is_incomplete_until_the_lost_host_is_back(self):
        store_code = self.store()
        self.top_up(store_code, "T1", 50000)
        self.chain.wait_booked()
        self.chain.cut(self.chain.store(store_code), "reset")
        self.sell(store_code, "S1", 1000)
        old = self.chain.replace(store_code)
        wait_until(lambda: self.chain.till(store_code, "POST", f"/v1/days/{self.today}/close",
                                           {"early": True, "pos": {"stored_value": 0}})[0] == 201)
        wait_until(lambda: self.show(store_code)["state"] == "incomplete")
        self.chain.tribctl("day", "explain", store_code, self.today, *WHY)
        self.chain.heal(old)
        wait_until(lambda: self.show(store_code)["state"] == "differs")
        self.assertEqual(self.findings(store_code), {"S1": "same_amount"})

    def test_an_order_of_a_lost_host_that_the_till_never_had_is_named(self):
        store_code = self.store()
        self.chain.wait_booked()
        self.chain.cut(self.chain.store(store_code), "reset")
        self.top_up(store_code, "T1", 50000)
        old = self.chain.replace(store_code)
        wait_until(lambda: self.chain.till(store_code, "POST", f"/v1/days/{self.today}/close",
                                           {"early": True, "pos": {"orders": []}})[0] == 201)
        self.chain.heal(old)
        wait_until(lambda: self.show(store_code)["state"] == "differs")
        self.assertEqual(self.findings(store_code), {"T1": "other_host"})
        self.chain.tribctl("day", "compare", store_code, self.today,
                           self.file("verb,order_no,amount\ntop_up,T1,50000\n"))
        self.assertEqual(self.show(store_code)["state"], "matched")

    def test_a_cancellation_is_no_refund_in_a_day_or_in_the_liability(self):
        def movement():
            rows = self.chain.tribctl("liability", "show", "--since", self.day(-1)[:7], "--by", "change")
            return collections.Counter({row["kind"]: row["principal"] for row in rows})
        store_code = self.store()
        self.chain.wait_booked()
        wait_until(lambda: not self.chain.sql("TABLE book.report_backlog"))
        before = movement()

        self.top_up(store_code, "T1", 50000)
        self.sell(store_code, "S1", 1200)
        self.post(store_code, "refunds", order_no="R1", of={"store": store_code, "order_no": "S1"}, amount=30)
        self.sell(store_code, "S2", 400)
        self.post(store_code, "orders/S2/cancel", 200, verb="sale")
        self.top_up(store_code, "T2", 7000)
        self.post(store_code, "orders/T2/cancel", 200, verb="top_up")
        self.chain.wait_booked()
        wait_until(lambda: not self.chain.sql("TABLE book.report_backlog"))

        day, after = self.show(store_code), movement()
        self.assertEqual([day[name] for name in ("top_ups", "sales", "refunds", "books")], [50000, 1200, 30, 1170])
        self.assertEqual([after[step] - before[step] for step in ("top_up", "sale", "refund", "refund_top_up")],
                         [50000, -1200, 30, 0])

    def test_a_sheet_of_days_has_all_its_money_in_yuan(self):
        store_code = self.store()
        self.top_up(store_code, "T1", 50000)
        self.sell(store_code, "S1", 1250)
        self.close(store_code, stored_value=1000)
        rows, = sheets.read(subprocess.check_output(
            [self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], "-o", "xlsx", "day", "list",
             "--store", store_code],
            env={"TRIB_TOKEN": self.chain.hq()["token"]})).values()
        names = ("books", "tills", "difference", "top_ups", "sales", "refunds")
        booked, = self.chain.sql(f"SELECT {', '.join(names)} FROM book.day WHERE store = '{store_code}' AND sales > 0")
        titles = ("BOOKS", "TILLS", "DIFFERENCE", "TOP-UPS", "SALES", "REFUNDED HERE")
        self.assertEqual(sheets.sums(rows), {f"{title} (YUAN)": int(fen) for title, fen in zip(titles, booked)})

    def test_each_command_names_an_unknown_store(self):
        for command in (("day", "show", "8888", "today"), ("day", "explain", "8888", "today", *WHY),
                        ("day", "list", "--store", "8888"), ("quota", "list", "--store", "8888"),
                        ("quota", "set", "blocks", "7", "--store", "8888", *WHY), ("store", "limit", "8888"),
                        ("store", "limit", "8888", "--set", "1.00", *WHY)):
            with self.subTest(command):
                self.refused("There is no store 8888", *command)
        self.refused("There is no user nobody", "quota", "set", "awards", "7.00", "--user", "nobody", *WHY)

    def test_an_entry_of_1970_makes_one_day_and_not_twenty_thousand(self):
        store_code = self.store()
        self.top_up(store_code, "T1", 50000)
        self.chain.wait_booked()
        self.chain.sql(f"UPDATE trib.day_total t SET business_day = '1970-01-05' FROM trib.store s"
                       f" WHERE s.store = t.store AND code = '{store_code}'")
        self.assertEqual(self.chain.sql(f"SELECT business_day, top_ups FROM book.day WHERE store = '{store_code}'"
                                        " ORDER BY 1"),
                         [["1970-01-05", "50000"], [self.today, "0"]])

    def test_numbers_that_start_anew_each_day_are_distinguished_by_their_lane(self):
        store_code = self.store()
        self.top_up(store_code, "T1", 50000)
        store = self.chain.store(store_code)
        for lane in ("2", "3"):
            code = self.chain.tribctl("lane", "pair", "--lane", lane, "--numbers", "daily", node=store)["code"]
            token = http(f"{store['url']}/v1/pair", "POST", None, {"code": code})[2]["token"]
            self.assertEqual(http(f"{store['url']}/v1/sales", "POST", token,
                                  {"order_no": "1", "card_no": f"6000{store_code}", "amount": 100})[0], 201)
        answer = self.close(store_code,
                            orders=[*listed(("top_up", "T1", 50000)), {**listed(("sale", "1", 100))[0], "lane": 2}])
        self.assertEqual([d["lane"] for d in answer["differences"]], [3])
        self.assertEqual([o["lane"] for o in self.show(store_code)["orders"]], [3])
        self.chain.tribctl_status("day", "compare", store_code, self.today,
                                  self.file("verb,order_no,amount,lane\ntop_up,T1,50000,\nsale,1,100,3\n"))
        self.assertEqual([o["lane"] for o in self.show(store_code)["orders"]], [2])


@pytest.mark.slow
class HostileDays(HostileCase):
    def test_a_day_with_an_entry_in_quarantine_is_incomplete_whatever_its_seal_says(self):
        store = self.take("0101")
        store.open("6001")
        store.sale("6001", 2000, store.top_up("6001", 1000))
        store.write(None, day_sealed=entries().DaySealed(day=DAY, pos_stored_value=-2**63))
        store.book(1)
        self.assertEqual(self.chain.tribctl("day", "list", "--open")[0]["state"], "incomplete")
        day = self.chain.tribctl("day", "show", "0101", time.strftime("%F", time.gmtime(DAY * 86400)))
        self.assertEqual((day["quarantined"], day["difference"]), (1, None))
