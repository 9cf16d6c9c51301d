"""Counted coupons through the tills' and HQ's APIs. The rule `ten` takes 10.00 off from 50.00 on.

TRIB_COUPON_STORES=12 runs the public code's race at full size: 100 members in each store.
"""

import base64
import collections
import concurrent.futures
import json
import os
import tempfile
import unittest

import pytest

from approvers import Approvers
from cards_case import Cards
from clock_host import HAS_FAKETIME
from dated_chain import DatedChain
from harness import Chain, http, wait_until
from hostile import DAY, HostileCase
from hq_case import WHY, HqCase
from incarnations_case import IncarnationsCase
from tier_rules import publish
from wants_case import WantsCase
from wire import downs, entries

USES = 3
RACING_STORES = int(os.environ.get("TRIB_COUPON_STORES", "0"))
RACERS = 100 * RACING_STORES or 12
RACE_LIMIT = RACERS * 5 // 6


def rule(name, off=1000, **issue):
    return {"id": name, "group": "coupon", "type": "fixed", "steps": [{"min": 5000, "value": off}], "issue": issue}


RULES = {
    "name": "coupons",
    "account_types": [{"name": "default", "idle_days": 2000, "offline_keep": 100000}],
    "promotions": [
        rule("ten", days=30), rule("twenty", 2000), rule("two", limit=2, per_member=1),
        rule("race", limit=RACE_LIMIT, code="Spring-27"), rule("monthly", days=30, every="month", code="MAY27"),
        {**rule("over"), "ends_at": "2020-01-01"},
        {"id": "free", "group": "coupon", "type": "fixed", "value": 100}],
}


def at_once(*calls):
    with concurrent.futures.ThreadPoolExecutor(len(calls)) as pool:
        return list(pool.map(lambda call: call(), calls))


def code_of(answer):
    return answer["error"]["code"] if "error" in answer else "ok"


class CouponsCase(Cards, IncarnationsCase):
    """Stores a and b. Each test ends with a books check."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(cls.new_chain())
        publish(cls.chain, RULES)

    @staticmethod
    def new_chain():
        return Chain(stores=2, regions=1, online_wait_ms=5000)

    def setUp(self):
        self.a, self.b = self.chain.store("0101"), self.chain.store("0102")

    def tearDown(self):
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("SELECT reason, detail FROM trib.quarantine"), [])
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)

    def member(self, host=None, **more):
        card = self.number()
        self.call(host or self.a, "cards", card_no=card, **more)
        self.wait_for(host or self.a)
        return card

    def give(self, *cards, name="ten", key=None):
        items = [{"account": self.account(card), "key": key or f"key-{self.number()}"} for card in cards]
        return self.hq("coupons", rule=name, items=items)["items"]

    def with_coupon(self, host=None, **more):
        card = self.member(host, **more)
        return card, self.give(card)[0]["lot"]

    def post(self, host, path, **body):
        return self.ask(host, "POST", path, {"order_no": f"C{self.number()}", **body})[1]

    @staticmethod
    def receipt(card, amounts=(6000,), coupons=("ten",), tender="cash", payable=5000):
        return {"card_no": card, "coupons": list(coupons), "tenders": [{"type": tender, "amount": payable}],
                "lines": [{"sku": f"s{n}", "qty": 1000, "amount": amount} for n, amount in enumerate(amounts)]}

    def buy(self, host, card, expect=201, **how):
        return self.order(host, "sales", expect, **self.receipt(card, **how))

    def claim(self, host, card, code, **more):
        return self.post(host, "coupons/claim", card_no=card, code=code, **more)

    def lots(self, card):
        self.chain.wait_booked()
        return [coupon["lot"] for coupon in self.at_hq("GET", f"accounts/{self.account(card)}")["coupons"]]

    def used_by(self, lot):
        self.chain.wait_booked()
        return self.chain.sql(f"SELECT coalesce(txn, '-') FROM book.coupon WHERE lot = {lot}")[0][0]

    def cancel_order(self, host, order, verb):
        return self.ask(host, "POST", f"orders/{order['order_no']}/cancel", {"verb": verb})[1]

    def codes(self, name, first, count):
        return self.hq("coupons/codes", rule=name, count=count, **{"from": first})["codes"]


class Coupons(CouponsCase):
    def test_a_coupon_is_listed_fetched_without_a_pin_and_used_once(self):
        card = self.member(pin="135790")
        (given,) = self.give(card, key="welcome-1")
        listed = [{"rule": "ten", "lot": given["lot"], "last_day": given["last_day"]}]
        wait_until(lambda: self.seen(self.a, card)["coupons"] == listed)

        quote = self.call(self.b, "quotes", 200, **self.receipt(card))
        self.assertEqual((quote["payable"], quote["approvable"]), (5000, True))
        self.assertEqual(self.chain.sql(f"SELECT holder FROM trib.item_slice WHERE lot = {given['lot']}"), [["0"]])
        sale = self.buy(self.b, card)
        refusal = self.buy(self.b, card, "coupon_unavailable")["error"]

        self.assertEqual((sale["payable"], sale["balance"]["uses"], self.lots(card)), (5000, 0, []))
        self.assertEqual((refusal["coupon"], refusal.get("holder")), ("ten", None))
        self.buy(self.b, card, coupons=["free"], payable=5900)
        self.assertEqual(
            self.chain.sql(f"SELECT rule, key, last_day - issued_on, txn FROM book.coupon WHERE lot = {given['lot']}"),
            [["ten", "welcome-1", "30", sale["txn"]]])

    def test_a_page_is_judged_item_by_item(self):
        one, two, three = (self.account(self.member()) for _ in range(3))
        asked = ((one, "p1"), (one, "p1"), (one, "p2"), (two, "p1"), ("A" * 26, "p3"), (two, "p4"), (three, "p5"))

        items = self.hq("coupons", rule="two", items=[{"account": a, "key": k} for a, k in asked])["items"]

        self.assertEqual([item.get("why", item["result"]) for item in items],
                         ["issued", "replayed", "per_member_reached", "key_reused", "unknown_account", "issued",
                          "limit_reached"])
        self.assertEqual(items[0]["lot"], items[1]["lot"])
        for name, key, why in (("ten", "p1", "key_reused"), ("over", "p6", "rule_ended"), ("ten", "p5", None)):
            self.assertEqual(self.hq("coupons", rule=name, items=[{"account": one, "key": key}])["items"][0].get("why"),
                             why)
        self.assertEqual([(r["issued"], r["used"], r["limit"]) for r in self.at_hq("GET", "coupons?rule=two")["items"]],
                         [(2, 0, 2)])

    def test_bad_rules_are_refused_and_a_removal_says_what_it_voids(self):
        def tribctl(verb, promotions, *more):
            with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
                json.dump({**RULES, "promotions": promotions}, file)
                file.flush()
                return self.chain.tribctl_status("rules", verb, file.name, *more)

        for promotions, words in (([{**rule("x"), "group": "store"}], 'promotions[0].issue: needs "group": "coupon"'),
                                  ([rule("x", code="MAY27"), rule("y", code="may-27")], "is the code of 'x' already"),
                                  ([rule("x", code="a b")], "4 to 32"), ([rule("x", every="day")], "needs per_member")):
            status, output = tribctl("check", promotions)
            self.assertTrue(status != 0 and words in output, output)
        publish(self.chain, {**RULES, "promotions": [*RULES["promotions"], rule("brief")]})
        card = self.member()
        self.give(card, card, card, name="brief")
        self.buy(self.a, card, coupons=["brief"])
        self.chain.wait_booked()

        status, output = tribctl("publish", RULES["promotions"], "--reason", "the end")

        self.assertTrue(status == 0 and "voids the coupons that members still have (2)" in output, output)
        self.assertEqual(self.give(card, name="brief")[0]["why"], "rule_ended")

    @pytest.mark.race
    def test_q1_two_tills_name_one_coupon_at_once(self):
        card, _ = self.with_coupon()

        answers = at_once(*(lambda host=host: self.post(host, "sales", **self.receipt(card))
                            for host in (self.a, self.b)))

        self.assertEqual(sorted(map(code_of, answers)), ["coupon_unavailable", "ok"])

    def test_q2_two_members_claim_one_single_use_code(self):
        cards, (code, other) = (self.member(), self.member()), self.codes("ten", 7, 2)

        answers = at_once(lambda: self.claim(self.a, cards[0], code), lambda: self.claim(self.b, cards[1], code))

        self.assertEqual(sorted(map(code_of, answers)), ["coupon_claimed", "ok"])
        won = int("error" in answers[0])
        again = self.claim(self.a, cards[won], code.lower().replace("-", ""))
        self.assertEqual((again["replayed"], again["coupon"]), (True, answers[won]["coupon"]))
        self.assertEqual(again["account"]["coupons"], [again["coupon"]])
        for mistyped in (other[:-1] + ("A" if other[-1] != "A" else "B"), code[:10] + other[10:], "券"):
            self.assertEqual(code_of(self.claim(self.a, cards[0], mistyped)), "coupon_unknown")
        self.call(self.a, "cards/block", 200, card_no=cards[0])
        self.assertEqual(code_of(self.claim(self.a, cards[0], other)), "card_blocked")
        self.assertEqual(self.chain.sql("SELECT count(*) FROM book.card_change WHERE action <> 'block'"), [["0"]])

    def test_q4_a_coupon_without_a_discount_stays_with_the_member(self):
        card, lot = self.with_coupon()
        self.give(card, name="twenty")

        small = self.buy(self.a, card, amounts=[4000], payable=4000)
        better = self.buy(self.a, card, coupons=["ten", "twenty"], payable=4000)

        self.assertEqual((small["payable"], small["not_applied"]),
                         (4000, [{"rule": "ten", "why": "below_min", "lacks": 1000}]))
        self.assertEqual((better["payable"], better["not_applied"]), (4000, [{"rule": "ten", "why": "beaten"}]))
        self.assertEqual(self.lots(card), [lot])

    def test_q6_q7_the_last_refund_returns_the_coupon_and_its_cancel_needs_it(self):
        card, lot = self.with_coupon()
        sale = self.buy(self.a, card, amounts=[4000] * 3, payable=11000)

        first = self.refund(self.a, sale, lines=[{"line": 1, "qty": 1000}])
        self.assertEqual((first["amount"], self.used_by(lot)), (3666, sale["txn"]))
        last = self.refund(self.b, sale)
        self.assertEqual((last["amount"], self.lots(card), self.used_by(lot)), (7334, [lot], "-"))
        again = self.buy(self.a, card)

        self.assertEqual(code_of(self.cancel_order(self.b, last, "refund")), "coupon_unavailable")
        self.assertEqual(code_of(self.cancel_order(self.a, again, "sale")), "ok")
        self.assertEqual(self.lots(card), [lot])
        self.assertEqual(code_of(self.cancel_order(self.b, last, "refund")), "ok")
        self.assertEqual((self.lots(card), self.used_by(lot)), ([], sale["txn"]))

    def test_tribctl_gives_lists_and_prints_codes(self):
        account = self.account(self.member())

        def table(*words):
            return self.chain.tribctl_status("coupon", *words, "-o", "table")

        self.assertRegex(table("give", "twenty", account, "--key", "cli", "--reason", "sorry")[1], "RESULT +issued")
        self.assertIn("key_reused", table("give", "ten", account, "--key", "cli", "--reason", "sorry")[1])
        self.assertIn("tribctl coupon list", table("give", "free", account, "--reason", "sorry")[1])
        self.assertRegex(table("list", "race")[1], rf"race .* {RACE_LIMIT} .*SPRING27")
        self.assertIn(self.codes("ten", 2, 1)[0], table("codes", "ten", "--from", "1", "--count", "2")[1])
        self.assertIn("twenty", self.chain.tribctl_status("account", "show", account, "-o", "table")[1])


@pytest.mark.slow
@pytest.mark.race
class Faults(CouponsCase):
    def test_a_merge_brings_coupons_along_and_a_refund_follows(self):
        card, used = self.with_coupon()
        held, in_pool = (item["lot"] for item in self.give(card, card))
        stays, sale = self.member(), self.buy(self.a, card)
        self.cancel_order(self.a, self.buy(self.a, card), "sale")
        self.wait_for(self.a)

        self.hq(f"accounts/{self.account(card)}/merge", into=self.account(stays))

        self.assertEqual(self.lots(stays), [held, in_pool])
        for _ in range(2):
            self.buy(self.b, stays)
        self.refund(self.a, sale)
        self.assertEqual(self.lots(stays), [used])
        export = self.hq(f"accounts/{self.account(stays)}/member/export")
        self.assertEqual([c["used_on"] is None for c in export["coupons"]], [True, False, False])
        self.assertEqual([x["coupon"] for x in export["activities"] if x["kind"] == "refund"][-1], "ten")
        self.assertEqual(self.buy(self.b, stays)["txn"], self.used_by(used))

    def test_a_coupon_that_a_lost_host_used_is_released_and_both_sales_are_booked(self):
        self.code, self.other = "9031", self.b
        old = self.chain.add_store(self.code, 1)
        wait_until(lambda: self.chain.health(old)["rules_version"] == self.chain.health(self.a)["rules_version"])
        card, lot = self.with_coupon(old)
        self.cancel_order(old, self.buy(old, card), "sale")
        self.cut(old)
        lost = self.buy(old, card)

        self.replace("--release")
        sale = self.buy(self.b, card)
        self.chain.heal(old)

        self.wait_incarnations(("ended", 0), ("active", 0))
        self.refund(self.b, sale)
        self.refund(self.a, lost)
        self.assertEqual(self.lots(card), [lot])

    def test_a_lane_cannot_guess_codes_without_end(self):
        self.chain.set_quota("misses", 2, store="9032")
        host = self.chain.add_store("9032", 1)
        self.chain.wait_at_rest(host)
        card, (first, second) = self.member(host), self.codes("ten", 1, 2)

        answers = [self.claim(host, card, code) for code in (first, "MAY26", "AAAA-AAAA-AAAA-AAAA", "MAY27", second)]

        self.assertEqual(list(map(code_of, answers)), ["ok"] + ["coupon_unknown"] * 2 + ["rate_limited"] * 2)
        self.assertIn("coupon codes", answers[-1]["error"]["message"]["en"])
        self.assertEqual(code_of(self.claim(self.a, card, second)), "ok")

    def test_q3_a_coupon_stays_in_the_store_that_fetched_it(self):
        (card, _), (other, _) = self.with_coupon(), self.with_coupon()
        at_once(*(lambda c=c: self.assertIn("insufficient", code_of(
            self.post(self.a, "sales", **self.receipt(c, tender="stored_value")))) for c in (card, other)))
        self.chain.wait_booked()

        with self.chain.offline(self.a):
            refusal = self.buy(self.b, card, "coupon_unavailable")["error"]
            self.buy(self.a, other)

        self.assertEqual(refusal["holder"], "0101")
        wait_until(lambda: code_of(self.post(self.b, "sales", **self.receipt(card))) == "ok", 30)

    def test_q5_an_offline_store_cannot_fetch_or_claim(self):
        card, lot = self.with_coupon(self.b)
        wait_until(lambda: self.seen(self.b, card)["coupons"])

        with self.chain.offline(self.b):
            refusal = self.buy(self.b, card, "coupon_unavailable")["error"]
            self.buy(self.b, card, coupons=[], payable=6000)
            self.assertEqual(code_of(self.claim(self.b, card, "MAY27")), "hq_unreachable")

        self.assertEqual((refusal["holder"], self.lots(card)), ("HQ", [lot]))


@pytest.mark.slow
@pytest.mark.race
class Race(CouponsCase):
    @staticmethod
    def new_chain():
        return Chain(stores=RACING_STORES or 2, regions=1, online_wait_ms=8000)

    def test_q8_a_public_code_gives_exactly_its_limit(self):
        hosts = [self.chain.store(f"01{n + 1:02}") for n in range(RACING_STORES or 2)]
        members = [(hosts[n % len(hosts)], self.number()) for n in range(RACERS)]
        for host, card in members:
            self.call(host, "cards", card_no=card)

        with concurrent.futures.ThreadPoolExecutor(6 * len(hosts)) as pool:
            answers = list(pool.map(lambda m: self.claim(*m, "spring27", order_no=f"R{m[1]}"), members))

        self.assertEqual(collections.Counter(map(code_of, answers)),
                         {"ok": RACE_LIMIT, "coupon_limit_reached": RACERS - RACE_LIMIT})
        (host, card), first = next(pair for pair in zip(members, answers) if "coupon" in pair[1])
        self.assertEqual(self.claim(host, card, "spring27", order_no=f"R{card}")["coupon"], first["coupon"])
        self.assertEqual(self.chain.sql("SELECT count(*) FROM book.coupon"), [[str(RACE_LIMIT)]])


@pytest.mark.slow
@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
class Days(CouponsCase):
    @staticmethod
    def new_chain():
        return DatedChain("2027-05-31")

    def test_q10_a_key_gives_one_coupon_also_after_a_restore(self):
        card, other = self.member(), self.member()
        dump = self.chain.dump()
        (first,), (second,) = self.give(card, key="once"), self.give(card, key="once")
        sale = self.buy(self.b, card)
        self.chain.wait_booked()

        self.chain.restore(dump)
        self.chain.wait_books()
        self.chain.wait_in_books()

        (third,) = self.give(card, key="once")
        self.assertEqual([(x["result"], x["lot"]) for x in (first, second, third)],
                         [("issued", first["lot"])] + [("replayed", first["lot"])] * 2)
        self.assertEqual((self.give(other, key="once")[0]["why"], self.used_by(first["lot"])),
                         ("key_reused", sale["txn"]))

    def test_q9_one_coupon_a_month_also_for_merged_cards(self):
        card, stays = self.member(), self.member()

        self.assertEqual(self.claim(self.a, card, "may27")["coupon"]["last_day"], "2027-05-31")
        self.assertEqual(code_of(self.claim(self.a, card, "may27")), "coupon_claimed")
        self.hq(f"accounts/{self.account(card)}/merge", into=self.account(stays))
        self.assertEqual(code_of(self.claim(self.b, stays, "may27")), "coupon_claimed")
        self.chain.set_time("2027-06-01")
        wait_until(lambda: all(self.chain.health(host)["clock"]["at"] >= "2027-06-01" and
                               self.chain.health(host)["mode"] == "normal" for host in (self.a, self.b)), 60)

        self.buy(self.a, stays, "coupon_unavailable", coupons=["monthly"])
        june = wait_until(lambda: self.claim(self.b, stays, "may27", order_no="june").get("coupon"))
        self.assertEqual((june["last_day"], self.lots(stays)), ("2027-06-30", [june["lot"]]))


@pytest.mark.slow
class Approval(HqCase):
    staff = {"zhao": "operations", "qian": "operations", "an": "support"}

    @classmethod
    def setUpClass(cls):
        chain = cls.chain = cls.enterClassContext(Chain(stores=1, regions=1, default_quotas=True))
        cls.tokens = {"admin": chain.hq()["token"]}
        publish(chain, RULES)
        cls.account = chain.till("0101", "POST", "/v1/cards", {"card_no": "88001"})[2]["account"]
        chain.wait_booked()
        for name, role in cls.staff.items():
            cls.hire(name, role)
        chain.restart_with(chain.hq(), "dual_approval = yes")

    def page(self, first, count):
        return {"rule": "ten", **WHY,
                "items": [{"account": self.account, "key": f"k{n}"} for n in range(first, first + count)]}

    def test_codes_need_a_permit_for_exactly_these_serial_numbers(self):
        asked = {"rule": "ten", "from": 1, "count": 3, **WHY}
        self.ask_and_approve("an", "POST coupons/codes", asked)

        self.expect(202, "an", "POST coupons/codes", {**asked, "count": 4})
        self.assertEqual(len(set(self.expect(200, "an", "POST coupons/codes", asked)["codes"])), 3)

    def test_more_than_200_coupons_a_day_need_approval(self):
        self.expect(200, "an", "POST coupons", self.page(0, 200))
        self.expect(200, "an", "POST coupons", self.page(0, 200))

        self.ask_and_approve("an", "POST coupons", self.page(199, 3))
        self.assertEqual(self.chain.sql("SELECT count(*) FROM book.coupon"), [["200"]])

        self.expect(200, "an", "POST coupons", self.page(199, 3))
        self.expect(202, "an", "POST coupons", self.page(300, 1))
        self.assertEqual(self.chain.sql("SELECT count(*) FROM book.coupon"), [["202"]])


@pytest.mark.slow
class LyingHost(HostileCase):
    @classmethod
    def prepare(cls):
        cls.version = publish(cls.chain, {**RULES, "promotions": [rule("ten"), rule("twenty", 2000)]})

    def test_q14_a_discount_without_its_own_coupon_is_quarantined(self):
        store, m = self.take("0101"), entries()
        store.header = {"rules_version": self.version}

        def sell(card, coupon=None, last_day=DAY):
            store.open(card)
            terms = m.LotTerms(issuer=0, principal=1, item=coupon, per_use=1, last_day=last_day)
            store.write(card, [m.SliceEffect(lot=77, unit=3, principal=-1, terms=terms)] if coupon else [],
                        sale=m.Sale(list_amount=6000, payable=5000, is_amount_priced=True, coupons=["ten"],
                                    discounts=[m.Discount(rule="ten", amount=1000, lines=[0], line_amounts=[1000])],
                                    tenders=[m.Tender(type="cash", amount=5000)]))

        sell("71001")
        sell("71002", "twenty")
        sell("71003", "ten", DAY - 2)
        sell("71004", "ten")
        store.open("71005")
        store.write("71005", [], sale=m.Sale(list_amount=6000, payable=6000,
                                             tenders=[m.Tender(type="cash", amount=6000)]))
        store.book(1)

        self.assertEqual(self.quarantined(store), [2, 4, 6, 8])
        self.assertEqual(self.chain.sql("SELECT seq FROM trib.quarantine WHERE reason = 'mispriced' ORDER BY seq"),
                         [["2"], ["6"]])
        self.prove()


class HostsCase(WantsCase):
    """The test plays the stores, and so chooses their programs and their entries."""

    @classmethod
    def prepare(cls):
        cls.version = publish(cls.chain, {**RULES, "promotions": [rule("ten"), rule("twenty", 2000)]})

    def setUp(self):
        super().setUp()
        for store in self.stores:
            store.header = {"rules_version": self.version}

    def give(self, card, name="ten"):
        """Store a opens the card, and HQ gives it a coupon; returns the lot."""
        self.a.open(card)
        self.a.sync()
        hq, account = self.chain.hq(), base64.b32encode(self.a.account(card)).decode().rstrip("=")
        answer = http(f"{hq['url']}/v1/coupons", "POST", hq["token"],
                      {"rule": name, "items": [{"account": account, "key": card}], **WHY})[2]
        return int(answer["items"][0]["lot"])

    def fetched(self, card, name="ten"):
        lot = self.give(card, name)
        self.a.granted(self.a.want(card, 1, unit=USES, lot=lot, is_part=True))
        self.a.apply()
        return lot

    @staticmethod
    def effects(lot, gain):
        """The store says that the lot is a coupon of `ten`."""
        m = entries()
        terms = m.LotTerms(issuer=0, principal=1, item="ten", per_use=1)
        return [m.SliceEffect(lot=lot, unit=USES, principal=gain, terms=terms)]

    def sell(self, card, lot):
        m = entries()
        return self.a.write(card, self.effects(lot, -1), sale=m.Sale(
            list_amount=6000, payable=5000, is_amount_priced=True, coupons=["ten"],
            discounts=[m.Discount(rule="ten", amount=1000, lines=[0], line_amounts=[1000])],
            tenders=[m.Tender(type="cash", amount=5000)]))

    def refund(self, card, sale, lot, amount=5000):
        """A refund in cash that says that it is the last, and returns the coupon; returns (seq, body)."""
        return self.a.cash_back(card, sale, amount, effects=self.effects(lot, 1))

    def refused(self):
        """{seq: why} of the entries in quarantine."""
        self.a.sync()
        rows = self.chain.sql(f"SELECT seq, detail FROM trib.quarantine WHERE store = {self.a.node}")
        return {int(seq): detail for seq, detail in rows}


@pytest.mark.slow
class OtherHosts(HostsCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.approvers = Approvers(cls.chain)

    def tearDown(self):
        """Whatever was refused can be written off."""
        self.prove()
        for _ in self.quarantined(self.a):
            for exception, in self.chain.sql(
                    "SELECT id FROM book.exception WHERE state = 'open' AND kind = 'quarantined' ORDER BY id LIMIT 1"):
                self.approvers.write_off(exception)
        self.assertEqual(self.quarantined(self.a), [])
        self.prove()

    def test_a_coupon_comes_back_only_with_its_whole_sale(self):
        honest, foreign, early, kept = cards = [f"740{n}" for n in range(4)]
        lots = {card: self.fetched(card) for card in cards}
        sales = {card: self.sell(card, lots[card]) for card in cards}
        self.refund(honest, sales[honest], lots[honest])
        self.sell(honest, lots[honest])
        plain = self.a.sale(foreign, 5000)
        whole = self.refund(kept, sales[kept], lots[kept])
        self.assertEqual(self.refused(), {})

        lies = {self.refund(foreign, plain, lots[foreign])[0]: "that the sale does not have",
                self.refund(early, sales[early], lots[early], 100)[0]: "not refunded whole",
                self.a.undo(kept, *whole): "not refunded whole"}

        refused = self.refused()
        self.assertEqual(set(refused), set(lies), refused)
        for seq, why in lies.items():
            self.assertIn(why, refused[seq])

    def test_a_coupon_does_not_come_back_twice(self):
        """Each half of a refund returns it. In one batch the receipt is refunded whole, and no holding is too large."""
        lot = self.fetched("7441")
        sale = self.sell("7441", lot)
        self.a.sync()

        self.refund("7441", sale, lot, 2500)
        self.sell("7441", lot)
        again, _ = self.refund("7441", sale, lot, 2500)

        self.assertIn(again, self.refused())
        self.assertEqual(self.chain.sql(f"SELECT holder FROM trib.item_slice WHERE lot = {lot} AND principal > 0"), [])

    def test_a_coupon_does_not_pay_for_another_rule(self):
        lie = self.sell("7411", self.fetched("7411", "twenty"))

        self.assertEqual(self.refused(), {lie: "the lot is not the package or coupon that the entry says"})

    def test_a_store_can_take_only_a_coupon_that_it_holds(self):
        in_pool, used = self.give("7451"), self.fetched("7452")
        self.sell("7452", used)
        self.a.sync()

        lies = {self.sell("7451", in_pool), self.sell("7452", used)}

        self.assertEqual(set(self.refused()), lies)

    def test_a_coupon_is_granted_by_its_lot_but_not_as_money(self):
        lot, sale = self.give("7431"), self.sell("7432", self.fetched("7432"))
        self.a.sync()
        name = downs().ReceiptName(store="0101", incarnation=1, seq=sale)

        self.b.verdict(self.b.want("7431", 1, 500))
        self.b.want(receipt=name, ttl=60000)
        recall = self.a.next_message("receipt_recall")
        self.a.apply()
        self.a.write("7432", receipt_handed_over=entries().ReceiptHandedOver(
            of_incarnation=1, of_seq=sale, refunded=0, recall_seq=recall.seq))
        self.a.sync()
        self.b.next_message("receipt_grant")

        self.assertEqual([m for m in self.b.messages if m.HasField("grant")], [])
        self.b.granted(self.b.want("7431", 1, unit=USES, lot=lot, is_part=True))


@pytest.mark.slow
class WrongBooks(HostsCase):
    def test_the_books_check_finds_a_coupon_that_was_taken_under_another_rule(self):
        """Somebody changes the coupon's rule in the database, so that ingest books the sale."""
        lot = self.fetched("7421", "twenty")
        self.prove()

        def check_with(item):
            self.chain.sql(f"UPDATE trib.lot_terms SET item = '{item}' WHERE lot = {lot}")
            return self.chain.tribctl_status("books", "check")

        self.chain.sql(f"UPDATE trib.lot_terms SET item = 'ten' WHERE lot = {lot}")
        self.sell("7421", lot)
        self.assertEqual(self.refused(), {})

        for item in ("twenty", "ten"):
            status, output = check_with(item)
            self.assertEqual(status, 5, output)
            self.assertRegex(output, rf"(?s)holding_terms.*lot {lot}\b")
