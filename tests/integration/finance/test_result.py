"""Each legal entity's result equals a sum of the till calls, and its vouchers agree with it, with and without VAT.

The trade has bonus and discounts that others bear, a refund in another legal entity, a refund of a used top-up, a bill,
an adjustment, an expiry, and a sale that arrives after December was closed."""

import collections
import csv
import io
import json
import math
import pathlib
import unittest
from fractions import Fraction
from urllib.parse import quote

import pytest

import bill_files
import sheets
from balances_reference import assert_balances
from harness import TOP, Chain, http, wait_until
from incarnations_case import REASON
from months_case import DECEMBER, ENTITIES, JANUARY, RULES, MonthsCase

NANXI, HUPAN, BINJIANG = ENTITIES["0101"], ENTITIES["0201"], ENTITIES["0202"]
RATES = {(DECEMBER, NANXI): 13, (JANUARY, NANXI): 9, (DECEMBER, HUPAN): 1.5, (JANUARY, HUPAN): 1.5}
YONYOU, KINGDEE = (pathlib.Path(TOP, "deploy/examples/vouchers", name)
                   for name in ("yonyou-u8.json", "kingdee-jdy.json"))
TEA = {"sku": "T", "category": "tea", "qty": 1000, "amount": 4000}
BOTH = f"reports/result?from={DECEMBER}&to={JANUARY}"


def vat_in(amount, percent):
    exact = amount * Fraction(percent) / (100 + Fraction(percent))
    return int(math.copysign(math.floor(abs(exact) + Fraction(1, 2)), exact))


class Example(unittest.TestCase):
    def test_a_top_up_has_no_vat_and_a_sale_has_it_once_a_rate_is_set(self):
        chain = self.enterContext(Chain(stores=1, regions=1))
        host = chain.store("0101")
        for path, body in (("cards", {}), ("top-ups", {"order_no": "T", "paid": 30000, "tender": "cash"}),
                           ("sales", {"order_no": "S", "amount": 11300})):
            sale = http(f"{host['url']}/v1/{path}", "POST", host["token"], {"card_no": "61", **body})[2]
        chain.wait_booked()
        month = sale["business_day"][:7]

        def figures():
            total = chain.tribctl("report", "result", "--to", month)["total"]
            return total["revenue"], total["output_vat"], total["net"], [
                (line["book_account"], line["credit"]) for line in chain.tribctl("voucher", "list", month, "default")
                if line["book_account"] in ("revenue", "output_vat")]
        seen = [figures()]
        for percent in ("13", "none"):
            chain.tribctl("vat", "set", month, "default", percent, *REASON)
            seen.append(figures())

        untaxed = (11300, 0, 11300, [("revenue", 11300)])
        self.assertEqual(seen, [untaxed, (10000, 1300, 10000, [("output_vat", 1300), ("revenue", 10000)]), untaxed])

    def test_both_example_mappings_have_a_code_for_each_account_that_a_write_off_can_name(self):
        for path in (YONYOU, KINGDEE):
            self.assertLessEqual({"chain_loss", "receivable", "promotion_cost", "rounding"},
                                 set(json.loads(path.read_bytes())["accounts"]))


@pytest.mark.slow
@pytest.mark.race
class Result(MonthsCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        path = pathlib.Path(cls.chain.dir, "result.json")
        path.write_text(json.dumps({
            **RULES, "account_types": [*RULES["account_types"], {"name": "short", "principal_days": 2}],
            "promotions": [{"id": "tea", "type": "percentage", "value": 10, "categories": ["tea"],
                            "bearer": {"hq": 25}}]}), encoding="ascii")
        cls.chain.publish_rules(str(path))
        cls.chain.wait_at_rest()
        cls.sums = collections.defaultdict(collections.Counter)  # by month and entity; with VAT
        case = cls()
        case.setUp()
        case.trade()

    def note(self, host, paid, off=(), month=DECEMBER):
        """The host has sold goods for `paid`, besides what each (bearing entity, amount) of `off` took off."""
        seller = ENTITIES[host["store"]]
        self.sums[month, seller].update(revenue=paid + sum(fen for _, fen in off),
                                        taxable=paid + sum(fen for bearer, fen in off if bearer != seller))
        for bearer, fen in off:
            self.sums[month, bearer].update(promotion_cost=fen)

    def spend(self, host, card, amount, bearers, month=DECEMBER):
        """A sale from the card, whose bonus these entities bear in equal parts."""
        paid = self.sell(host, card, amount)["paid_from"]
        self.note(host, paid["principal"], [(bearer, paid["bonus"] // len(bearers)) for bearer in bearers], month)

    def sell_for(self, host, card, amount, tender, month=DECEMBER, **more):
        self.note(host, amount, month=month)
        return self.sell(host, card, amount, tenders=[{"type": tender, "amount": amount, **more}])

    def turn_to(self, day, *hosts):
        """The cancel of an order that never arrived shows a host's business day."""
        self.chain.set_day(day)
        wait_until(lambda: all(self.call(host, f"orders/x{next(self.numbers)}/cancel", 200, verb="sale")
                               ["business_day"] == day for host in hosts), what=day)

    def match_bill(self, sale):
        path = pathlib.Path(self.chain.dir, "bill.csv")
        path.write_text(bill_files.wechat("1900001", "2025-12-30", [
            bill_files.Line("12:00:00", "0101", "4200001", sale["order_no"], 9000, fee=54),
            bill_files.Line("12:01:00", "", "4200002", "no-card", 5000, fee=30)]), encoding="utf-8")
        self.lin("channel", "set", "wechat", "1900001", "--entity", NANXI, *REASON)
        self.chain.tribctl_status("channel", "match", "wechat", str(path))
        self.sums[DECEMBER, NANXI].update(channel_fees=54, other_fees=30)

    def trade(self):
        a, b, c, d = self.a, self.b, self.c, self.d
        half, issuer, (seller, top_up) = (self.bonus_card(a, "half")[0], self.bonus_card(a, "issuer")[0],
                                          self.bonus_card(a, "seller"))
        self.spend(a, half, 12000, ["HQ", NANXI])
        self.spend(b, half, 6000, ["HQ", HUPAN])
        self.spend(d, issuer, 1200, [NANXI])
        self.spend(b, issuer, 2400, [NANXI])
        self.spend(b, seller, 24000, [HUPAN])
        self.wait_for(b)
        charge = 50000 - 20000 - self.refund(a, top_up, card_no=seller)["amount"]
        self.assertEqual(charge, 4000)
        self.note(b, charge, [(HUPAN, -charge)])  # the customer pays for the bonus after all
        tea = self.sell(a, half, 4000, lines=[TEA], tenders=[{"type": "cash", "amount": 3600}])
        self.note(a, 3600, [("HQ", 100), (NANXI, 300)])
        paid = self.sell_for(a, half, 9000, "wechat", payment_ref="4200001")
        self.call(a, "cards", card_no="short", account_type="short")
        self.top_up(a, "short", 7000)
        self.sums[JANUARY, NANXI].update(breakage=7000)
        account = self.call(c, "cards", card_no="adjusted")["account"]
        self.chain.wait_booked()
        self.match_bill(paid)
        self.chain.tribctl("account", "adjust", account, "--principal", "5.00", *REASON)
        self.sums[DECEMBER, "HQ"].update(losses=500)

        self.turn_to("2025-12-31", a, b, c, d)
        for host in (a, d, c):  # the VAT of each is less than half a fen
            self.sell_for(host, self.card(host, 100), 4, "cash")
        self.refund(b, tea, lines=[{"line": 1, "qty": 1000}])
        self.note(b, -3600, [("HQ", -100), (HUPAN, -300)])
        late = self.card(d, 100)
        self.cut(d)
        self.assertEqual(self.sell_for(d, late, 5100, "cash", JANUARY)["business_day"], "2025-12-31")

        self.turn_to("2026-01-03", a, b)
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM book.liability WHERE account_type = 'short'"),
                   what="expiry")
        self.refund(b, paid, amount=2000)  # it is all that this entity has in January
        self.note(b, -2000, month=JANUARY)
        for host in (a, b, c):
            self.wait_for(host)
        self.lin("vat", "set", "2025-06", NANXI, "13%", *REASON)
        self.lin("vat", "set", DECEMBER, HUPAN, "6", *REASON)
        self.lin("vat", "set", DECEMBER, HUPAN, "1.5", *REASON)
        self.close(DECEMBER)
        type(self).at_close = self.december()
        self.lin("vat", "set", JANUARY, NANXI, "9", *REASON)
        self.chain.heal(d)
        self.chain.wait_booked()

    def vouchers(self, month, entity, per="month"):
        return self.get(f"periods/{month}/vouchers?per={per}&entity={quote(entity)}")["items"]

    def december(self):
        return [self.get(f"reports/result?from={DECEMBER}&to={DECEMBER}")["groups"],
                *(self.vouchers(DECEMBER, NANXI, per) for per in ("month", "day"))]

    def expected(self, month, entity):
        x, percent = self.sums[month, entity], RATES.get((month, entity), 0)
        vat, revenue = vat_in(x["taxable"], percent), x["revenue"] - vat_in(x["revenue"], percent)
        net = x["revenue"] - x["promotion_cost"] - vat + x["breakage"] - x["losses"] - x["channel_fees"]
        return {"period": month, "entity": entity, "state": "closed" if month == DECEMBER else "open",
                **{name: x[name] for name in ("breakage", "losses", "channel_fees", "other_fees", "taxable")},
                "revenue": revenue, "promotion_cost": revenue - (x["revenue"] - x["promotion_cost"] - vat),
                "vat_percent": percent, "output_vat": vat, "net": net, "deferred_revenue": 0, "cost_of_goods": 0,
                "expenses": 0, "profit": net}

    def test_each_figure_is_the_sum_of_the_calls(self):
        self.assertEqual(self.get(BOTH)["groups"], [self.expected(*key) for key in sorted(self.sums)])
        self.assertLess(self.expected(JANUARY, HUPAN)["output_vat"], 0)

    def test_one_entity_s_month_is_compared_with_the_month_before(self):
        report = self.get(f"reports/result?from=2026-01-15&to=2026-01-16&entity={quote(HUPAN)}")

        self.assertEqual((report["groups"], report["previous_from"]), ([self.expected(JANUARY, HUPAN)], DECEMBER))
        self.assertLessEqual(report["total"].items(), self.expected(JANUARY, HUPAN).items())
        self.assertLessEqual(report["previous"].items(), self.expected(DECEMBER, HUPAN).items())

    def test_each_voucher_is_balanced_and_they_add_up_to_the_result(self):
        for (month, entity), per in ((key, per) for key in self.sums for per in ("month", "day")):
            rest, credits = collections.Counter(), collections.Counter()
            for line in self.vouchers(month, entity, per):
                self.assertEqual(min(line["debit"], line["credit"]), 0)
                rest[line["voucher"]] += line["debit"] - line["credit"]
                credits[line["book_account"]] += line["credit"] - line["debit"]

            row = self.expected(month, entity)
            self.assertEqual(set(rest.values()), {0})
            self.assertEqual(
                [credits[name] for name in ("revenue", "promotion_cost", "breakage", "chain_loss", "output_vat")],
                [row["revenue"], -row["promotion_cost"], row["breakage"], -row["losses"], row["output_vat"]])

    def test_the_assets_and_liabilities_are_the_balances_of_the_vouchers(self):
        for months in ([DECEMBER], [DECEMBER, JANUARY]):
            assert_balances(self, self.get, months, {"HQ", *ENTITIES.values()})

    def test_a_closed_month_keeps_its_rate_its_figures_and_its_vouchers(self):
        for month in (DECEMBER, "2025-01"):
            self.assertIn(b"from an open month on", self.printed("vat", "set", month, NANXI, "6", *REASON, status=1))

        self.assertEqual(self.december(), self.at_close)

    def test_the_books_check_finds_a_rate_that_was_changed_in_the_database(self):
        change = "UPDATE trib.vat_rate SET percent = percent + {} WHERE month = '2025-06-01'"
        self.printed("books", "check")
        self.addCleanup(self.chain.sql, change.format(-1))

        self.chain.sql(change.format(1))

        self.printed("books", "check", "--full", status=5)

    def test_both_example_mappings_have_the_account(self):
        export = ("voucher", "export", DECEMBER, NANXI, "--map")

        yonyou = [line.split(",")[5:8] for line in self.printed(*export, YONYOU).decode("gbk").splitlines()[1:]]
        kingdee = [(row[6], row[8], row[9]) for row in sheets.read(self.printed(*export, KINGDEE))["凭证模版"][1:]]

        for lines in (yonyou, kingdee):
            self.assertEqual(sum(sheets.fen(float(credit)) - sheets.fen(float(debit))
                                 for account, debit, credit in lines if account == "22210105"),
                             self.expected(DECEMBER, NANXI)["output_vat"])

    def test_a_mapping_needs_the_account_only_if_there_is_vat(self):
        mapping, path = json.loads(YONYOU.read_bytes()), pathlib.Path(self.chain.dir, "old.json")
        del mapping["accounts"]["output_vat"]
        path.write_text(json.dumps(mapping), encoding="ascii")

        self.assertIn(b",6001,", self.printed("voucher", "export", DECEMBER, BINJIANG, "--map", path))
        self.assertIn(b'no code for "output_vat"',
                      self.printed("voucher", "export", DECEMBER, NANXI, "--map", path, status=1))

    def test_a_wrong_rate_or_range_is_refused(self):
        url, token = self.chain.hq()["url"] + "/v1/vat-rates", self.approvers.tokens["lin"]
        sound = {"entity": NANXI, "period": JANUARY, "vat_percent": 6, "reason": "a test"}
        for wrong, status in (*(({"vat_percent": x}, 400) for x in (0.13, -1, 100, 6.001, "6", None, 1e300)),
                              ({"period": "2026-13"}, 400), ({"entity": "nobody"}, 409)):
            self.assertEqual(http(url, "POST", token, {**sound, **wrong})[0], status, wrong)
        self.printed("vat", "set", JANUARY, NANXI, "1,3", *REASON, status=2)
        for query, code in (("from=2026-02&to=2026-01", "bad_range"), ("from=1999-01", "bad_range"),
                            ("to=2026", "bad_value"), ("entity=nobody", "no_such_entity"), ("by=day", "unknown_field")):
            self.assertEqual(self.get(f"reports/result?{query}")["error"]["code"], code)

        self.assertEqual([(row["entity"], row["period"], row["vat_percent"]) for row in self.get("vat-rates")["items"]],
                         [(BINJIANG, None, 0), ("HQ", None, 0), (NANXI, "2025-06", 13), (NANXI, JANUARY, 9),
                          (HUPAN, DECEMBER, 1.5)])

    def test_tribctl_and_the_view_have_the_same_figures(self):
        nets = [self.expected(*key)["net"] for key in sorted(self.sums)]
        command = ("report", "result", "--from", DECEMBER, "--to", JANUARY)
        self.chain.sql("CREATE ROLE bi LOGIN IN ROLE tributary_finance; CREATE ROLE south LOGIN IN ROLE"
                       " tributary_report; INSERT INTO trib.region_role VALUES ('south', 2)")

        lines = csv.DictReader(io.StringIO(self.printed(*command, "-o", "csv").decode()))
        whole, regional = (self.chain.sql(f'SET SESSION AUTHORIZATION {login}; SELECT net FROM book.result'
                                          ' ORDER BY period, entity COLLATE "C"') for login in ("bi", "south"))

        self.assertEqual(([int(row["net"]) for row in lines], [int(net) for net, in whole], regional), (nets, nets, []))
        self.assertEqual(sheets.sums(sheets.read(self.printed(*command, "-o", "xlsx"))["GROUPS"])["NET (YUAN)"],
                         sum(nets))
        self.assertRegex(self.printed(*command, "--lang", "zh").decode(), "销项税额(?s:.*)已月结")
