"""trib-crm fetches the test gateways' bills, and HQ matches them. A test of past days has sub-merchants of its own,
which it backdates. It leaves out yesterday, whose bill is due only from a certain hour."""

import datetime
import pathlib

import pytest

from bill_files import Line
from gateway_formats import CHINA, MERCHANTS
from harness import wait_until
from merchants import collect_in_stores
from store_payment_case import PIN, PRICE, WALLETS, StorePaymentCase, wait_wallets

WHY = ("--reason", "a test")
TODAY = datetime.datetime.now(CHINA).date()
NOT_FETCHED = "SELECT to_jsonb(b), now() FROM crm.bill_fetch b WHERE reason = 'not_fetched'"
RUNNING = "SELECT query_start, wait_event, left(query, 200) FROM pg_stat_activity WHERE state <> 'idle'"


def ago(days):
    return str(TODAY - datetime.timedelta(days))


def line(n, days_ago, amount=100, number=None):
    return Line("09:00:00", "0101", f"42{n}", number or f"X{n}", amount, day=ago(days_ago))


@pytest.mark.slow
class FetchedBills(StorePaymentCase):
    stores = 2

    def merchant(self, gateway, lines, days_ago=2):
        """Add a sub-merchant whose bills are missing from that day to the day before yesterday. Returns its number."""
        number = MERCHANTS[gateway][:-5] + f"5{next(self.numbers) % 10000:04d}"
        self.gateways.other_lines[gateway, number] = lines
        collect_in_stores(self.chain, self.gateways, [], {gateway: number}, is_sub=True)
        self.chain.sql(f"UPDATE trib.merchant SET added_on = '{ago(days_ago)}', last_day = '{ago(2)}'"
                       f" WHERE merchant = '{number}'")
        self.chain.tribctl("channel", "fetch")
        return number

    def listed(self, what, *merchants):
        return [x for x in self.call("GET", f"/v1/{what}?limit=1000")[1]["items"] if x["merchant"] in merchants]

    def wait_bills(self, merchant, count=1):
        wait_until(lambda: len(self.listed("bills", merchant)) == count, what="the bills are fetched, which")
        return self.listed("bills", merchant)

    def upload(self, merchant):
        path = pathlib.Path(self.chain.dir, "bill.csv")
        path.write_bytes(self.gateways.bill("wechat", ago(2), merchant))
        self.chain.tribctl("channel", "match", "wechat", str(path), statuses=(0, 5))

    def as_crm(self, path, body=None):
        token = pathlib.Path(self.chain.crm()["data"], "hq.token").read_text("ascii")[:64]
        return self.call("POST", f"/v1/crm/bills{path}", body, token)

    @pytest.mark.quick
    def test_missed_days_are_fetched_also_a_large_one_and_one_without_trade(self):
        lines = [*(line(n, 4) for n in range(7000)), line(7000, 2, 250)]  # more than one call of HQ takes

        merchants = [self.merchant(gateway, lines, 4) for gateway in WALLETS]

        for merchant in merchants:
            self.assertCountEqual([(b["day"], b["amount"], b["is_fetched"]) for b in self.wait_bills(merchant, 3)],
                                  [(ago(4), 700000, True), (ago(3), 0, True), (ago(2), 250, True)])
        self.assertEqual(self.listed("bill-items", *merchants), [])

    def test_a_missing_bill_is_on_today_with_its_reason_until_it_comes(self):
        def reasons():
            return [(i["because"], i["detail"]) for i in self.listed("bill-items", *merchants)]

        def tasks():
            return {t["link"] for t in self.call("GET", "/v1/today")[1]["tasks"] if t["kind"] == "bill_missing"}

        self.addCleanup(self.gateways.bill_faults.clear)
        self.addCleanup(self.gateways.refusals.clear)
        self.gateways.bill_faults.update(
            {("wechat", ago(n)): fault for n, fault in ((4, "creating"), (3, "changed"), (2, "cut"))})
        self.gateways.refusals["bill.downloadurl"] = ("isv.insufficient-isv-permissions", "权限不足")

        merchants = self.merchant("wechat", [line(n, n) for n in (2, 3, 4)], 4), self.merchant("alipay", [line(1, 2)])

        wait_until(lambda: "not_fetched" not in dict(reasons()))
        self.assertCountEqual(reasons(), [
            ("not_ready", "STATEMENT_CREATING 账单生成中"), ("gateway_refuses", "isv.insufficient-isv-permissions 权限不足"),
            *[("file_damaged", "its SHA-1 is not the one that WeChat Pay has signed")] * 2])
        self.assertEqual(tasks(), {"/bills?channel=wechat&because=not_ready",
                                   "/bills?channel=wechat&because=file_damaged",
                                   "/bills?channel=alipay&because=gateway_refuses"})
        self.doCleanups()
        self.chain.tribctl("channel", "fetch")
        wait_until(lambda: not reasons() and not tasks())

    def test_a_parser_that_opens_a_file_is_killed_and_reported(self):
        with self.chain.hostile_parser(self.chain.crm(), "libcsv.so.3"):
            merchant = self.merchant("alipay", [line(1, 2)])
            wait_until(lambda: [i["because"] for i in self.listed("bill-items", merchant)] == ["file_damaged"])

        self.assertEqual(
            self.chain.sql("SELECT evidence->>'parsed_file' FROM book.exception WHERE kind = 'parser_killed'"),
            [["fetched_bill"]])
        self.chain.tribctl("channel", "fetch")
        self.wait_bills(merchant)

    def test_no_such_bill_is_no_empty_bill_if_a_payment_of_that_day_is_known(self):
        merchant = self.merchant("alipay", [])
        (empty,) = self.wait_bills(merchant)
        self.chain.sql("INSERT INTO crm.payment (number, account, gateway, merchant, amount, created_at, state, step,"
                       f" transaction) VALUES ('OL1', gen_random_uuid(), 'alipay', '{merchant}', 1,"
                       f" '{ago(2)} 12:00+08', 'credited', NULL, '1')")

        self.chain.tribctl("channel", "withdraw", str(empty["id"]), *WHY)
        self.chain.tribctl("channel", "fetch")

        (item,) = wait_until(lambda: [i for i in self.listed("bill-items", merchant) if i["detail"]])
        self.chain.tribctl("channel", "explain", item["item"], *WHY)

    def test_a_delayed_bill_replaces_the_empty_one(self):
        self.addCleanup(self.gateways.bill_faults.clear)
        self.gateways.bill_faults["wechat", ago(2)] = "absent"
        merchant = self.merchant("wechat", [line(1, 2)])
        self.assertEqual(self.wait_bills(merchant)[0]["count"], 0)

        self.gateways.bill_faults.clear()
        self.chain.tribctl("channel", "fetch")

        wait_until(lambda: [bill["count"] for bill in self.listed("bills", merchant)] == [1])

    def test_no_such_bill_needs_alipays_signature(self):
        self.addCleanup(self.gateways.bill_faults.clear)
        self.gateways.bill_faults["alipay", ago(2)] = "forge"

        merchant = self.merchant("alipay", [])

        (item,) = wait_until(lambda: [i for i in self.listed("bill-items", merchant) if i["detail"] == "bad_signature"])
        self.chain.tribctl("channel", "explain", item["item"], *WHY)

    def test_an_equal_upload_replaces_a_fetched_bill_and_keeps_its_explanations(self):
        lines = [line(1, 2, number="OL" + "a" * 24), line(2, 2)]
        merchant = self.merchant("wechat", lines)
        self.wait_bills(merchant)
        self.chain.tribctl("channel", "explain", self.listed("bill-items", merchant)[0]["item"], *WHY)
        lines.reverse()

        self.upload(merchant)

        self.assertEqual([bill["is_fetched"] for bill in self.listed("bills", merchant)], [False])
        self.assertEqual(self.listed("bill-items", merchant), [])

    def test_an_upload_exposes_a_forged_bill_with_the_right_digest_and_trib_crm_cannot_undo_that(self):
        self.addCleanup(self.gateways.bill_faults.clear)
        self.gateways.bill_faults["wechat", ago(2)] = "creating"
        merchant = self.merchant("wechat", [line(1, 2), line(1, 2, -40)._replace(refund_no="R1")])
        self.upload(merchant)
        (true,) = self.listed("bills", merchant)
        forged = {"channel": "wechat", "merchant": merchant, "day": ago(2), "count": 1, "amount": 100,
                  "digest": self.chain.sql(f"SELECT digest FROM trib.bill WHERE id = {true['id']}")[0][0]}
        lines = {"lines": "2\t09:00:00\t100\t0\t0\t0101\t421\tX1\t\n"}
        self.chain.tribctl("channel", "withdraw", str(true["id"]), *WHY)
        bill = self.as_crm("", forged)[1]["id"]
        self.assertEqual([self.as_crm(f"/{bill}/lines", lines)[0], self.as_crm(f"/{bill}/match")[0]], [200, 200])

        self.upload(merchant)

        again = self.as_crm("", forged)[1]
        self.assertEqual((again["known"], self.as_crm(f"/{again['id']}/lines", lines)[0]), (True, 404))
        self.assertEqual([(b["amount"], b["is_fetched"]) for b in self.listed("bills", merchant)], [(60, False)])
        (item,) = self.listed("bill-items", merchant)
        self.assertEqual([item[key] for key in ("result", "detail", "billed", "order_no")],
                         ["fetched_differs", "1", -40, "X1"])
        self.chain.tribctl("channel", "explain", item["item"], *WHY)

    # Store payments

    def match(self, *payments):
        """Fetch the bills of these payments anew. Returns each one's lines, and the open items about any of them."""
        numbers = [payment["payment_ref"] for payment in payments]
        merchants = {(order["gateway"], order["merchant"]) for order in map(self.gateways.orders.get, numbers)}
        self.chain.wait_booked()
        for gateway, merchant in merchants:
            for bill in self.listed("bills", merchant):
                self.chain.tribctl("channel", "withdraw", str(bill["id"]), *WHY)
            for day in self.gateways.bill_days(gateway, merchant):
                self.chain.tribctl("channel", "fetch", "--from", day)
                wait_until(lambda: day in [bill["day"] for bill in self.listed("bills", merchant)])
        try:
            wait_until(lambda: not self.chain.sql(NOT_FETCHED))
        except AssertionError:
            self.fail(f"not fetched: {self.chain.sql(NOT_FETCHED)}; running: {self.chain.sql(RUNNING)}")
        lines = [[" ".join(row) for row in self.chain.sql(
            f"SELECT result, amount FROM book.bill_line WHERE merchant_no = '{number}' ORDER BY amount DESC")]
            for number in numbers]
        return lines, [(item["result"], item["because"], item["order_no"])
                       for item in self.chain.tribctl("channel", "list")
                       if {item["order_no"], item["channel_no"]} & set(numbers)]

    def test_case_1_three_scans_and_a_coupon_are_one_charge_which_the_bill_matches(self):
        payments = []
        for wallet in WALLETS:
            scan = {"order_no": self.order_no(), "code": self.gateways.payment_code(wallet, coupon=500)}
            payments += [self.paid(wallet, **scan) for _ in range(3)][-1:]
            self.sell(payments[-1])

        self.assertEqual(self.match(*payments), ([[f"matched {PRICE}"]] * 2, []))
        self.assertEqual([self.gateways.scans.count(payment["payment_ref"]) for payment in payments], [1, 1])
        self.assertEqual(sum(bill["discount"] for bill in self.listed("bills", *MERCHANTS.values())), 1000)

    def test_case_19_an_unused_payment_is_not_paired_with_a_recorded_tender_by_time(self):
        unused = self.paid()
        recorded = self.till(201, "POST sales", {"order_no": self.order_no(), "walk_in": True, "amount": PRICE,
                                                 "tenders": [{"type": "wechat", "amount": PRICE}]})
        self.sell(self.paid())  # so that the recorded tender's day has a bill, also at midnight

        self.assertEqual(self.match(unused), ([[f"paid_not_booked {PRICE}"]],
                                              [("paid_not_booked", "store_payment", unused["payment_ref"])]))
        self.assertIn(("booked_not_paid", recorded["order_no"]),
                      [(item["result"], item["order_no"]) for item in self.chain.tribctl("channel", "list")])

    def test_voids_reversals_and_refunds_by_another_entity_leave_a_sub_merchant_nothing_open(self):
        store, payments = self.chain.stores()[1]["store"], []
        self.chain.sql(f"UPDATE trib.store SET entity = 'franchisee' WHERE code = '{store}'")
        collect_in_stores(self.chain, self.gateways, ["franchisee"],
                          {wallet: MERCHANTS[wallet][:-3] + "777" for wallet in WALLETS}, is_sub=True)
        wait_wallets(self.chain, self.chain.stores())
        # A last day does not stop the bills of a merchant that still collects.
        self.chain.tribctl("channel", "set", "wechat", MERCHANTS["wechat"][:-3] + "777", "--until", ago(2), *WHY)
        card_no = self.card(store=store)

        for wallet in WALLETS:
            sold, voided, late = self.paid(wallet, store), self.paid(wallet, store), self.scan(wallet, "late", store)
            sale = self.sell(sold, store=store, card_no=card_no)
            wait_until(lambda: late["payment_ref"] in self.gateways.orders)
            self.void(voided, store=store)
            self.void(late, store=store)
            for amount, where in ((3000, store), (7000, "0101")):
                self.chain.wait_booked()
                self.till(201, "POST refunds", {"order_no": self.order_no(), "of": {"txn": sale["txn"]},
                                                "amount": amount, "card_no": card_no, "pin": PIN}, where)
            self.wait_payment(late, store, ended=True)
            payments += [sold, voided, late]
        wait_until(lambda: self.pass_time(2) or not any(map(self.kept, payments)))  # refunds are a minute apart

        returned = [f"paid_not_booked {PRICE}", f"paid_not_booked {-PRICE}"]
        self.assertEqual(self.match(*payments),
                         ([[f"matched {PRICE}", "refund -3000", "refund -7000"], returned, returned] * 2, []))

    def test_a_merchant_check_leaves_nothing_open(self):
        self.call("POST", "/v1/crm/merchant-checks", {"code": self.gateways.payment_code("wechat")})

        (number,) = wait_until(lambda: [order["number"] for order in list(self.gateways.orders.values())
                                        if self.gateways.refunded(order) == 1])

        self.assertEqual(self.match({"payment_ref": number}), ([["paid_not_booked 1", "paid_not_booked -1"]], []))

    def test_a_merchant_that_fails_its_probe_charges_no_code_until_it_passes(self):
        def is_off():
            return any("crm_gateway_refuses" in finding and MERCHANTS["wechat"] in finding
                       for finding in map(str, self.call("GET", "/v1/doctor")[1]["findings"]))

        self.addCleanup(self.gateways.refusals.clear)
        self.gateways.refusals["/out-trade-no/PROBE"] = ("SIGN_ERROR", "签名错误")
        self.chain.kill(self.chain.crm())
        self.chain.start(self.chain.crm())
        wait_until(is_off)

        refused = self.wait_payment(self.scan(), state="voided")

        self.assertNotIn(refused["payment_ref"], self.gateways.scans)
        self.gateways.refusals.clear()
        wait_until(lambda: not is_off())
        self.sell(self.paid())
