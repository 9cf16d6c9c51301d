"""Shows that the model of risk and the stages give the published figures on real purchases (CM0 to CM3).

Selling nine months of purchases would take minutes. So each test writes the visits into `crm` while trib-crm is
stopped, and starts it with its clock on the history's last day. trib-crm then fits and stages as it does each night."""

import csv
import gzip
import io
import os
import subprocess
import unittest

import pytest

from clock_host import HAS_FAKETIME
from harness import DATA, Chain, wait_until
from programs import pick_psql
from statistics_case import move_to, start_on, wait_followed

LAST_DAY = "1997-09-30"
SPLITS = int(os.environ.get("TRIB_CAMPAIGN_SPLITS", "0"))
needs_data = unittest.skipUnless(os.path.exists(f"{DATA}/cdnow.txt.gz"), "shared/data is not beside the checkout")


def purchases(name, date_column):
    """{(customer, day)} of a file."""
    with gzip.open(f"{DATA}/{name}.txt.gz", "rt") as f:
        return {(row[0], row[date_column]) for row in map(str.split, f) if row and row[0].isdigit()}


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
@pytest.mark.extended
class Risk(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=1))
        cls.chain.add_crm()
        wait_followed(cls.chain)

    def load(self, visits):
        """Let the night to LAST_DAY pass with this history. Later visits are in crm.visit, but count for no member."""
        text = io.StringIO()
        csv.writer(text).writerows(visits)
        self.chain.kill(self.chain.crm())
        subprocess.run([pick_psql(), "-Xq", "-v", "ON_ERROR_STOP=1", "-1", "-d", self.chain.hq()["postgres"], "-c", """
            LOCK crm.follower; TRUNCATE crm.visit, crm.member, crm.model, crm.prediction, crm.event;
            CREATE TEMP TABLE bought (customer text, day date)""",
                        "-c", "COPY bought FROM STDIN (FORMAT csv)", "-c", f"""
            INSERT INTO crm.visit (account, day, store, orders, spend)
            SELECT md5(customer)::uuid, day, '0101', 1, 0 FROM bought;
            INSERT INTO crm.member (account, home_store, opened_on, visits, first_visit, last_visit)
            SELECT account, '0101', min(day), count(*), min(day), max(day)
            FROM crm.visit WHERE day <= '{LAST_DAY}' GROUP BY account;
            UPDATE crm.follower SET state = 'following', day = date '{LAST_DAY}' - 1, is_loading = true"""],
                       input=text.getvalue(), text=True, check=True)
        start_on(self.chain, LAST_DAY)
        wait_followed(self.chain, LAST_DAY)

    def model(self):
        return self.chain.tribctl("crm", "statistics")["model"]

    def assert_parameters(self, *expected):
        model = self.model()
        for name, value in zip(("r", "alpha", "a", "b"), expected):
            self.assertAlmostEqual(model[name], value, delta=0.002, msg=name)

    @needs_data
    @pytest.mark.quick
    def test_cm0_the_sample_gives_the_published_parameters(self):
        self.load(purchases("cdnow-sample", 2))

        self.assert_parameters(0.525, 6.183, 0.891, 1.614)

    @needs_data
    def test_cm1_cm2_the_whole_history_gives_its_model_and_stages(self):
        self.load(purchases("cdnow", 1))

        outcomes = f"""WITH outcome AS (
            SELECT stage, risk, account IN (
                SELECT account FROM crm.visit WHERE day - date '{LAST_DAY}' BETWEEN 1 AND 90
            ) AS is_back
            FROM crm.member)"""
        (auc,), = self.chain.sql(f"""{outcomes}
            SELECT (avg(rank) FILTER (WHERE NOT is_back) - (count(*) FILTER (WHERE NOT is_back) + 1) / 2.0)
                / count(*) FILTER (WHERE is_back)
            FROM (
                SELECT is_back, rank() OVER (ORDER BY risk) + (count(*) OVER (PARTITION BY risk) - 1) / 2.0 AS rank
                FROM outcome
            ) ranked""")
        back = dict(self.chain.sql(f"{outcomes} SELECT stage, count(*) FROM outcome WHERE is_back GROUP BY stage"))
        stages = {row["stage"]: row["member_count"] for row in self.chain.tribctl("segment", "stages")}
        self.assert_parameters(0.637, 7.310, 0.807, 1.228)
        self.assertAlmostEqual(self.model()["log_likelihood"], -95337.0, delta=0.1)
        self.assertAlmostEqual(float(auc), 0.768, delta=0.002)
        for stage, members, returned in (("lost", 16047, 1297), ("at_risk", 2997, 1153), ("loyal", 635, 501),
                                         ("returning", 3891, 1226)):
            self.assertAlmostEqual(stages[stage], members, delta=members * 0.005, msg=stage)
            self.assertAlmostEqual(int(back[stage]), returned, delta=returned * 0.005, msg=stage)

    @needs_data
    @unittest.skipUnless(SPLITS, "TRIB_CAMPAIGN_SPLITS is not set")
    def test_without_an_offer_each_interval_excludes_zero_in_3_to_7_percent_of_the_splits(self):
        self.load(purchases("cdnow", 1))
        with gzip.open(f"{DATA}/cdnow.txt.gz", "rt") as f:
            paid = [f"('{row[0]}', '{row[1]}', {round(float(row[3]) * 100)})" for row in map(str.split, f)
                    if row and row[0].isdigit() and "19971001" <= row[1] <= "19971031"]
        for first in range(0, len(paid), 1000):
            self.chain.sql(f"""
                UPDATE crm.visit v SET spend = v.spend + p.fen
                FROM (SELECT c, d, sum(fen) AS fen FROM (VALUES {",".join(paid[first:first + 1000])}) x(c, d, fen)
                      GROUP BY c, d) p
                WHERE v.account = md5(p.c)::uuid AND v.day = p.d::date""")

        verdicts = [self.chain.sql(f"""
            TRUNCATE crm.enrolment;
            INSERT INTO crm.enrolment (campaign, account, occurrence, day, hash, state)
            SELECT 's{n}', account, '', '{LAST_DAY}', h, CASE WHEN crm.is_control(h, 10) THEN 'control' ELSE 'done' END
            FROM crm.member, crm.enrolment_hash('s{n}', account) h WHERE stage = 'at_risk';
            SELECT e#>>'{{return_percent,verdict}}', e#>>'{{spend,verdict}}'
            FROM crm.campaign_effect('s{n}', date '{LAST_DAY}' + 31) e""")[0] for n in range(SPLITS)]

        percents = [100 - 100 * column.count("no_effect_shown") / SPLITS for column in zip(*verdicts)]
        print(f"the intervals of return rate and spend exclude 0 in {percents} % of {SPLITS} splits")
        self.assertTrue(all(3 <= percent <= 7 for percent in percents), percents)

    def test_cm3_risks_of_single_members(self):
        histories = ((0, 0, 270), (2, 60, 100), (25, 175, 182), (25, 175, 235), (1100, 1100, 2400))

        risks = self.chain.sql("SELECT " + ", ".join(f"crm.risk(0.525, 6.183, 0.891, 1.614, {x}, {t}, {today})"
                                                     for x, t, today in histories))

        self.assertEqual(list(map(float, risks[0])), [0.9515, 0.5472, 0.0699, 0.9428, 1.0])

    def test_no_parameters_within_the_bounds_overflow_a_risk(self):
        self.assertEqual(self.chain.sql(
            "WITH bound AS (SELECT exp(x) AS v FROM unnest('{-9.2, 9.2}'::float8[]) x)"
            " SELECT bool_and(crm.risk(r.v, alpha.v, a.v, b.v, x, t, t + days) BETWEEN 0 AND 1)"
            " FROM bound r, bound alpha, bound a, bound b, unnest('{0, 20000}'::int[]) x,"
            " unnest('{0, 20000}'::int[]) t, unnest('{0, 20000}'::int[]) days"), [["t"]])

    def weekly(self, members, weeks):
        """Visits of members who have come each week up to LAST_DAY."""
        return self.chain.sql(f"SELECT n, date '{LAST_DAY}' - 7 * week - n % 7"
                              f" FROM generate_series(1, {members}) n, generate_series(0, {weeks}) week")

    def test_a_history_in_which_nobody_leaves_fits(self):
        self.load(self.weekly(500, 26))

        self.assertEqual(self.model()["member_count"], 500)
        self.assertEqual(self.chain.sql("SELECT DISTINCT stage, risk < 0.01 FROM crm.member"), [["loyal", "t"]])

    def test_too_few_buyers_or_days_give_no_risk(self):
        for members, weeks in ((499, 26), (500, 24)):
            with self.subTest(members=members, weeks=weeks):
                self.load(self.weekly(members, weeks))

                self.assertIsNone(self.model())
                self.assertEqual(self.chain.sql("SELECT DISTINCT stage, risk IS NULL FROM crm.member"),
                                 [["loyal", "t"]])

    @needs_data
    def test_a_month_s_predictions_are_compared_with_what_happened(self):
        visits = purchases("cdnow-sample", 2)
        back = {customer for customer, day in visits if "19971001" <= day <= "19971229"}
        self.load(visits)
        waiting = self.chain.tribctl("segment", "predictions")

        move_to(self.chain, "1998-01-06")
        wait_until(lambda: self.chain.sql("SELECT count(absent) FROM crm.prediction") == [["10"]])

        rows = self.chain.tribctl("segment", "predictions")
        january, september = rows[:10], rows[10:]
        self.assertEqual([row["happened"] for row in waiting + january], [None] * 20)
        self.assertEqual([row["predicted"] for row in september], sorted(row["predicted"] for row in waiting))
        self.assertEqual(round(sum((1 - row["happened"]) * row["member_count"] for row in september)), len(back))
        self.assertLess(max(abs(row["predicted"] - row["happened"]) for row in september), 0.1)
        self.assertEqual(self.model()["fitted_on"], "1998-01-06")
