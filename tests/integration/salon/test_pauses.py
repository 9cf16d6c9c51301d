"""The cases G8 to G13: pauses, early returns, later starts and extensions of memberships and packages.

A change of the date restarts the daemons. So the tests of `Summer` share one run through the year: each is a generator,
which yields the day that it waits for."""

import functools

import pytest

from harness import wait_until
from message_case import as_uuid
from salon_case import GOLD_YEAR, MASSAGE, RULES, SalonCase
from tier_rules import wait_queued

SUMMER = {"first_day": "2027-06-01", "last_day": "2027-07-30"}
WHY = ("--reason", "travels")
SCENARIOS = []


def over_days(scenario):
    """Makes a test of a generator. The test reports how the generator has ended in the shared run."""
    SCENARIOS.append(scenario)

    def test(self):
        if self.failures[scenario]:
            raise self.failures[scenario]
    return test


class PauseCase(SalonCase):
    rules = {**RULES, "tiers": [{"name": "yoga"}, {"name": "gold"}],
             "memberships": [GOLD_YEAR, {**GOLD_YEAR, "id": "yoga-year", "tier": "yoga"}],
             "packages": [MASSAGE, {**MASSAGE, "id": "short", "valid_days": 100}]}

    def holder(self):
        card = self.new_card()
        return card, self.buy_year(self.a, card)

    def pause(self, card, expect=200, **days):
        return self.change(self.a, "pause", expect, card_no=card, **days)

    def extend_with_retries(self, host, **body):
        """Acts as a cashier, who tries again only if the refusal says so."""
        def is_extended():
            status, answer = self.ask(host, "POST", "cards/extend", body)
            if status != 200:
                self.assertIn("try again", answer["error"]["message"]["en"])
            return status == 200
        wait_until(is_extended)

    def paid_until(self, card):
        """The store, HQ and the renewals must agree."""
        account = self.at_books(card)
        wait_queued(self.chain)
        day = account["paid_until"]["gold"]
        wait_until(lambda: self.seen(self.a, card)["paid_until"]["gold"] == day)
        self.assertEqual(self.chain.sql("SELECT paid_until FROM book.last_memberships("
                                        f"'{{{as_uuid(account['account'])}}}') WHERE tier = 'gold'"), [[day]])
        return day

    def price(self, card):
        tea = [{"sku": "tea", "qty": 1000, "amount": 1000}]
        return self.call(self.a, "quotes", 200, card_no=card, lines=tea)["payable"]

    def wait_price(self, card, payable):
        wait_until(lambda: self.price(card) == payable)

    def open_exceptions(self):
        self.chain.wait_booked()
        wait_queued(self.chain)
        return self.chain.sql("SELECT store, evidence->>'txn', evidence->>'overpaid' FROM book.exception"
                              " WHERE kind = 'used_days_refunded' AND state = 'open'")

    def unearned(self, sale, *months):
        wait_queued(self.chain)
        rows = dict(self.chain.sql(f"SELECT period, unearned FROM book.membership WHERE txn = '{sale['txn']}'"))
        return [int(rows[month]) for month in months]


@pytest.mark.slow
class Summer(PauseCase):
    failures = None

    def setUp(self):
        super().setUp()
        if Summer.failures is None:
            Summer.failures = {}
            self.live()

    def live(self):
        waiting = {self.first_day: [(scenario, scenario(self)) for scenario in SCENARIOS]}
        while waiting:
            day = min(waiting)
            if day != self.first_day:
                self.turn_to(day)
            for scenario, steps in waiting.pop(day):
                try:
                    waiting.setdefault(next(steps), []).append((scenario, steps))
                except StopIteration:
                    self.failures[scenario] = None
                except Exception as error:
                    self.failures[scenario] = error

    @over_days
    def test_g8_a_pause_moves_the_last_day_and_the_tier_does_not_hold_meanwhile(self):
        card, _ = self.holder()

        answer = self.pause(card, **SUMMER)

        self.assertEqual(answer["account"]["pauses"],
                         [{**SUMMER, "days": 60, "free": False, "tiers": ["gold"], "lots": []}])
        self.assertEqual(self.paid_until(card), "2028-04-29")
        self.wait_price(card, 900)
        yield "2027-06-21"
        self.wait_price(card, 1000)
        self.assertEqual(self.seen(self.b, card)["memberships"][0]["paused_until"], "2027-07-30")
        yield "2027-07-31"
        self.wait_price(card, 900)
        self.assertNotIn("pauses", self.seen(self.a, card))

    @over_days
    def test_g9_a_refund_does_not_count_the_paused_days(self):
        (card, paused), (_, plain) = self.holder(), self.holder()
        self.pause(card, **SUMMER)
        yield "2027-09-01"

        refunds = [self.refund(self.b, sale)["amount"] for sale in (paused, plain)]

        self.assertEqual(refunds, [241000, 181000])
        self.assertEqual(self.paid_until(card), "2027-08-31")

    @over_days
    def test_g10_nothing_is_earned_during_a_pause(self):
        card, sale = self.holder()

        self.pause(card, **SUMMER)
        yield "2027-07-31"

        self.assertEqual(self.unearned(sale, "2027-05", "2027-06", "2027-07", "2028-03", "2028-04"),
                         [274000, 274000, 273000, 29000, 0])
        self.assertEqual(self.at_books(card)["memberships"][0]["refund"], 273000)

    @over_days
    def test_g11_an_early_return_leaves_twenty_days(self):
        card, sale = self.holder()
        self.buy_massage(self.a, card)
        self.pause(card, **SUMMER)
        yield "2027-06-21"
        self.wait_price(card, 1000)

        self.change(self.b, "resume", card_no=card)

        self.assertEqual(self.use(self.a, card)["last_day"], "2028-03-20")
        self.assertEqual((self.paid_until(card), self.unearned(sale, "2027-06")), ("2028-03-20", [264000]))
        self.wait_price(card, 900)

    @over_days
    def test_g12_the_last_day_of_a_package_moves_and_its_refund_stays(self):
        card, _ = self.holder()
        sold = self.buy_massage(self.a, card)
        self.use(self.a, card)
        before, = self.seen(self.a, card)["packages"]

        after, = self.pause(card, **SUMMER)["account"]["packages"]

        self.assertEqual((before["last_day"], after), ("2028-02-29", {**before, "last_day": "2028-04-29"}))
        self.assertEqual(self.at_books(card)["packages"][0]["last_day"], "2028-04-29")
        self.assertEqual(self.chain.sql(f"SELECT last_day FROM book.package WHERE lot = {sold['lot']}"),
                         [["2028-04-29"]])
        yield "2027-06-21"
        self.use(self.b, card, "paused")
        self.assertEqual(self.refund(self.a, sold, card_no=card, cause="customer")["amount"], 71900)

    @over_days
    def test_g13_a_later_start_is_refunded_in_full_before_it_begins(self):
        card, sale = self.holder()
        self.buy_massage(self.a, card)

        period, = self.pause(card, last_day="2027-03-31", tier="gold")["account"]["memberships"]

        self.assertEqual(self.price(card), 1000)  # the store does not wait for the tier review
        self.assertEqual((period["first_day"], self.paid_until(card)), ("2027-04-01", "2028-03-31"))
        self.assertEqual(self.use(self.a, card)["last_day"], "2028-02-29")
        yield "2027-03-20"
        self.assertEqual(self.refund(self.a, sale)["amount"], 366000)
        self.assertEqual(self.at_books(card)["memberships"], [])
        self.assertNotIn("pauses", self.seen(self.a, card))

    @over_days
    def test_an_offline_cashier_serves_a_package_until_its_new_last_day(self):
        card = self.new_card()
        self.top_up(self.a, card, 79900, package="short")  # until 06-09
        use = functools.partial(self.order, self.cashier(self.a), "sales", card_no=card, package="short")

        self.pause(card, **SUMMER)

        yield "2027-07-31"
        with self.chain.offline(self.a):
            self.assertEqual(use()["last_day"], "2027-08-08")
        self.heal(self.a)
        yield "2027-09-01"
        use("package_expired")

    @over_days
    def test_an_extension_gives_nothing_to_a_later_purchase_or_to_a_merged_account(self):
        (card, _), (other, _) = self.holder(), self.holder()
        self.change(self.a, "extend", card_no=card, days=30)
        yoga = self.order(self.a, "sales", card_no=card, membership="yoga-year",
                          tenders=[{"type": "cash", "amount": 366000}])
        yield "2027-03-20"
        self.wait_price(card, 900)

        self.change(self.a, "merge", card_no=other, into_card_no=card)

        self.assertEqual(self.refund(self.a, yoga)["amount"], 346000)
        self.assertEqual(self.paid_until(card), "2029-03-12")  # 347 days after 2028-03-30

    @over_days
    def test_free_days_come_last_and_outlast_a_pause_but_no_refund(self):
        card, sale = self.holder()
        self.buy_massage(self.a, card)
        self.pause(card, days=60)
        for days in (60, 300):
            self.change(self.a, "extend", card_no=card, days=days)
        self.change(self.a, "resume", card_no=card, days=300)
        yield "2027-03-20"

        self.change(self.a, "resume", card_no=card, first_day="2027-03-01")

        self.assertEqual((self.paid_until(card), self.use(self.a, card)["last_day"]), ("2028-05-18",) * 2)
        self.assertEqual(self.refund(self.a, sale)["amount"], 365000)
        self.chain.wait_booked()
        self.assertEqual(self.at_books(card)["paid_until"], {})

    @over_days
    def test_a_refund_during_a_pause_costs_the_next_period_no_day(self):
        card, first = self.holder()
        self.pause(card, **SUMMER)
        self.assertEqual(self.buy_year(self.a, card)["membership"]["first_day"], "2028-04-30")
        yield "2027-06-21"

        self.assertEqual(self.refund(self.a, first)["amount"], 274000)

        self.assertEqual(self.at_books(card)["memberships"][-1]["first_day"], "2027-06-21")

    @over_days
    def test_no_refund_of_an_online_store_opens_an_exception(self):
        yield "2027-09-01"
        yield "2027-09-01"  # after the others

        self.assertEqual(self.open_exceptions(), [])


@pytest.mark.slow
class MissedReturn(PauseCase):
    def test_a_refund_of_used_days_is_an_exception_until_it_is_cancelled(self):
        card, sale = self.holder()
        self.pause(card, days=60)
        nodes = [self.chain.hq(), self.chain.relay(1), self.a, self.b]

        with self.chain.offline(self.a):
            self.change(self.b, "resume", card_no=card)
            for node in nodes:
                self.chain.kill(node)
            self.chain.set_time("2027-03-03")
            for node in nodes:
                self.chain.start(node)
            wait_until(lambda: (self.chain.health(self.a) or {}).get("business_day") == "2027-03-03")
            refund = self.refund(self.a, sale)
        self.heal(self.a)
        opened = self.open_exceptions()
        self.buy_year(self.a, card)  # causes another tier review

        self.assertEqual((refund["amount"], opened), (366000, [["0101", refund["txn"], "3000"]]))
        self.assertEqual(self.open_exceptions(), opened)
        self.call(self.a, f"orders/{refund['order_no']}/cancel", 200, verb="refund")
        self.assertEqual(self.open_exceptions(), [])


@pytest.mark.slow
class LateSale(PauseCase):
    """Store a's sale is not booked yet when HQ decides. Without a pause, everything would end on 2028-02-29."""

    def card_with_massage(self):
        card = self.new_card()
        self.buy_massage(self.b, card)
        self.wait_for(self.b)
        return card

    def last_days(self, card):
        """Of the tier gold, and of each package."""
        self.chain.wait_at_rest()
        return [self.paid_until(card), *(x["last_day"] for x in self.at_books(card).get("packages", []))]

    def test_a_cashier_is_asked_to_try_again_if_hq_knows_no_sale(self):
        card, receiver = self.new_card(), self.new_card()

        with self.chain.offline(self.a):
            sale = self.buy_year(self.a, card)
            extension = self.change(self.b, "extend", "nothing_to_pause", order_no="early", card_no=card, days=7)
            transfer = self.change(self.b, "transfer", "transfer_refused", card_no=card, into_card_no=receiver,
                                   of_txn=sale["txn"])
        self.extend_with_retries(self.b, order_no="early", card_no=card, days=7)

        self.assertIn("try again", extension["error"]["message"]["en"])
        self.assertIn("try again", transfer["error"]["detail"])
        self.assertEqual(self.last_days(card), ["2028-03-07"])

    def test_late_periods_get_an_extension_once(self):
        card = self.card_with_massage()

        with self.chain.offline(self.a):
            self.buy_year(self.a, card)
            self.buy_year(self.a, card)
            self.change(self.b, "extend", card_no=card, days=7)

        self.assertEqual(self.last_days(card), ["2029-03-07", "2028-03-07"])

    def test_a_late_renewal_follows_the_free_days_and_a_late_package_gets_them(self):
        card, _ = self.holder()
        self.wait_for(self.a)

        with self.chain.offline(self.a):
            self.buy_year(self.a, card)
            self.buy_massage(self.a, card)
            self.chain.tribctl("card", "extend", self.account(card), "--days", "7", *WHY)

        self.assertEqual(self.last_days(card), ["2029-03-07", "2028-03-07"])

    def test_a_late_period_is_paused_and_resumed_with_the_rest_also_after_a_restore(self):
        card = self.card_with_massage()
        self.chain.wait_in_books()
        dump = self.chain.dump()

        with self.chain.offline(self.a):
            self.buy_year(self.a, card)
            self.change(self.b, "pause", card_no=card, **SUMMER)
            self.change(self.b, "extend", card_no=card, days=1)
        paused = self.last_days(card)
        self.chain.restore(dump)
        self.chain.wait_books()
        restored = self.last_days(card)
        self.change(self.b, "resume", card_no=card)

        self.assertEqual(paused + restored, ["2028-04-30"] * 4)
        self.assertEqual(self.last_days(card), ["2028-03-01"] * 2)

    @pytest.mark.extended
    def test_a_late_sale_gets_the_days_though_it_is_booked_before_their_decision_is_recovered(self):
        card = self.card_with_massage()
        self.chain.wait_in_books()
        # The recovered decision waits for an account, until the test drops that condition.
        dump = self.chain.dump() + """
            CREATE FUNCTION public.hold() RETURNS trigger LANGUAGE plpgsql AS
                'BEGIN NEW.accounts := NEW.accounts || gen_random_uuid(); RETURN NEW; END';
            CREATE TRIGGER hold BEFORE INSERT ON trib.card_redo FOR EACH ROW EXECUTE FUNCTION public.hold();"""

        with self.chain.offline(self.a):
            self.buy_year(self.a, card)
            self.buy_massage(self.a, card)
            self.change(self.b, "extend", card_no=card, days=7)
            self.chain.wait_at_rest(self.b)
            self.chain.restore(dump)
        self.chain.wait_in_books()
        self.chain.wait_books()
        self.chain.kill(self.chain.hq())
        self.chain.sql("DROP FUNCTION public.hold CASCADE; UPDATE trib.card_redo SET accounts = accounts[:1]")
        self.chain.start(self.chain.hq())

        self.assertEqual(self.last_days(card), ["2028-03-07"] * 3)

    def test_a_later_sale_and_one_that_was_not_meant_get_nothing(self):
        card = self.new_card()
        lot = self.buy_massage(self.b, card)["lot"]

        with self.chain.offline(self.a):
            self.change(self.b, "extend", card_no=card, days=7)
            self.buy_year(self.a, card)
            self.buy_massage(self.a, card)
            self.change(self.b, "extend", card_no=card, days=1, lot=lot)

        self.assertEqual(self.last_days(card)[0], "2028-02-29")
        self.assertCountEqual(self.last_days(card)[1:], ["2028-02-29", "2028-03-08"])

    def test_a_merged_accounts_sale_gets_only_what_was_decided_after_the_merge(self):
        card, other = self.card_with_massage(), self.new_card()

        with self.chain.offline(self.a):
            self.buy_year(self.a, other)
            self.change(self.b, "extend", card_no=card, days=7)
            self.change(self.b, "merge", card_no=other, into_card_no=card)
            self.change(self.b, "extend", card_no=card, days=1)

        self.assertEqual(self.last_days(card), ["2028-03-01", "2028-03-08"])


@pytest.mark.slow
class OneDay(PauseCase):

    @pytest.mark.quick
    def test_bad_input_has_its_own_message_and_changes_nothing(self):
        card, _ = self.holder()
        self.buy_massage(self.a, card)
        self.change(self.a, "resume", "not_paused", card_no=card)
        self.pause(card, days=10, order_no="once")

        errors = [self.pause(card, code, **days)["error"] for code, days in (
            ("pause_overlaps", {"first_day": "2027-03-10", "days": 5}),
            ("pause_backdated", {"first_day": "2027-02-28", "days": 1}),
            ("nothing_to_pause", {"first_day": "2028-03-11", "days": 1}),
            ("bad_value", {"first_day": "2027-06-01", "last_day": "2027-05-31"}),
            ("bad_value", {"first_day": "2027-06-01"}),
            ("bad_value", {"first_day": "2027-02-30", "days": 1}),
            ("order_conflict", {"order_no": "once", "days": 11}))]
        self.hq("cards/pause", "pause_overlaps", card_no=card, days=1)
        self.hq("cards/pause", "pause_backdated", card_no=card, first_day="2027-02-28", days=1)
        self.change(self.cashier(self.b), "extend", "forbidden", card_no=card, days=1)
        with self.chain.offline(self.a):
            self.use(self.a, card, "paused")
            self.change(self.a, "resume", "hq_unreachable", card_no=card)
        self.heal(self.a)

        self.assertEqual(len({(x["message"]["zh"], x.get("detail_zh")) for x in errors}), len(errors))
        self.assertTrue(self.pause(card, days=10, order_no="once")["replayed"])
        self.assertEqual(self.paid_until(card), "2028-03-10")

    def test_each_extension_counts_against_the_quota_but_no_repeat_does(self):
        card, _ = self.holder()
        self.buy_year(self.a, card)  # only one period gets the days
        self.chain.sql("SELECT trib.set_quota('awards', 'store', '0102', '40000', NULL, 'a test')")

        self.extend_with_retries(self.b, order_no="x1", card_no=card, days=7)
        for order_no, expect in (("x1", 200), ("x2", 200), ("x3", "support_needed")):
            self.change(self.b, "extend", expect, order_no=order_no, card_no=card, days=7)
        for _ in range(2):
            self.chain.tribctl("card", "extend", self.account(card), "--days", "1", *WHY)

        self.assertEqual(self.paid_until(card), "2029-03-15")
        self.assertEqual(self.chain.sql("SELECT scope, sum(amount) FROM trib.quota_use WHERE quota = 'awards'"
                                        " GROUP BY 1 ORDER BY 1"), [["store", "40000"], ["user", "20000"]])

    def test_an_account_has_twelve_pauses_a_year_and_a_withdrawn_one_is_none(self):
        card, _ = self.holder()
        for day in range(10, 22):
            self.pause(card, first_day=f"2027-04-{day}", days=1)

        self.pause(card, "bad_value", days=1)
        self.change(self.a, "resume", card_no=card, first_day="2027-04-15")
        self.pause(card, days=1)

        self.assertEqual(self.paid_until(card), "2028-03-12")

    def test_a_store_forgets_the_pause_of_a_merged_accounts_package_once_that_is_cancelled(self):
        gone, card = self.new_card(), self.new_card()
        sold = self.buy_massage(self.a, gone)
        self.pause(gone, **SUMMER)
        self.chain.wait_at_rest()
        self.hq(f"accounts/{self.account(gone)}/merge", into=self.account(card))
        wait_until(lambda: self.seen(self.a, card).get("pauses"))

        self.refund(self.a, sold, card_no=card, cause="customer")
        self.chain.wait_at_rest()

        self.assertEqual(self.seen(self.a, card).get("pauses", []), [])

    def test_the_books_check_notices_a_changed_pause(self):
        self.pause(self.holder()[0], **SUMMER)

        self.chain.sql("UPDATE trib.pause_change SET lots = lots || 7::bigint")
        status, _ = self.chain.tribctl_status("books", "check")
        self.chain.sql("UPDATE trib.pause_change SET lots = array_remove(lots, 7)")

        self.assertEqual(status, 5)

    def test_the_pauses_and_their_ends_come_back_after_a_restore(self):
        card = self.new_card()
        self.chain.wait_in_books()
        dump, account = self.chain.dump(), self.account(card)
        self.buy_year(self.a, card)
        self.buy_massage(self.a, card)
        self.pause(card, days=5)
        self.chain.tribctl("card", "pause", account, "--from", "2027-06-01", "--until", "2027-07-30", *WHY)
        self.chain.tribctl("card", "resume", account, *WHY)
        self.chain.wait_at_rest()

        self.chain.restore(dump)
        self.chain.wait_books()
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.card_redo"))

        self.assertEqual((self.paid_until(card), self.at_books(card)["packages"][0]["last_day"]), ("2028-04-29",) * 2)
