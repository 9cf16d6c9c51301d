"""Shows that trib-crm follows real stores' entries into events, figures, stages and segments (CR2 to CR4, CR8)."""

import collections
import csv
import datetime
import json
import os
import unittest

import pytest

from approvers import Approvers
from cards_case import Cards
from clock_host import HAS_FAKETIME
from harness import DATA, Chain, read_rows, wait_until
from incarnations_case import IncarnationsCase
from restore_case import RestoreCase
from statistics_case import BY_REPORTS, add_crm_at_noon, figures, move_to, start_on, wait_followed

MOVES = ("slices_returned", "receipt_handed_over", "recall_refused", "debt_returned", "granted", "released", "moved")


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
class Following(Cards):
    def followed(self):
        self.chain.wait_booked()
        wait_followed(self.chain)

    def member(self, account):
        self.followed()
        return self.at_hq("GET", f"crm/accounts/{account}")

    def events(self, account, pattern="%"):
        """[(type, data)] in the feed's order."""
        return [(kind, json.loads(data)) for kind, data in self.chain.sql(
            f"SELECT type, data FROM crm.event WHERE account = trib.parse_account('{account}')"
            f" AND type LIKE '{pattern}' ORDER BY no")]

    def tag(self, account, expect=200, **change):
        return self.at_hq("POST", f"crm/accounts/{account}/tags", change, expect)

    def new_member(self, host, paid=10000):
        card = self.booked_card(host, paid)
        self.followed()
        return card, self.account(card)

    def rebuild(self):
        self.chain.tribctl("crm", "rebuild")
        wait_followed(self.chain)


@pytest.mark.slow
class Members(Following, IncarnationsCase):
    """self.old has bought before trib-crm was set up."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=2, regions=2, online_wait_ms=10000))
        cls.host, cls.other = cls.chain.store("0101"), cls.chain.store("0201")
        cls.old = "6200000001"
        for path, body in (("cards", {}), ("top-ups", {"order_no": "old1", "paid": 900, "tender": "cash"}),
                           ("sales", {"order_no": "old2", "amount": 300})):
            assert cls.chain.till("0101", "POST", f"/v1/{path}", {"card_no": cls.old, **body})[0] == 201
        cls.chain.wait_booked()
        cls.today = add_crm_at_noon(cls.chain)

    def setUp(self):
        pass

    def count(self, expect=200, **conditions):
        answer = self.at_hq("POST", "crm/segment-counts", {"conditions": conditions}, expect)
        return answer.get("member_count", answer)

    def test_the_first_load_counts_old_entries_and_emits_nothing(self):
        account = self.account(self.old)

        member = self.member(account)

        self.assertEqual((member["visit_count"], member["spend"], member["last_store"]), (1, 300, "0101"))
        self.assertEqual(self.events(account), [])

    @pytest.mark.quick
    def test_entries_become_events_without_the_moves_between_holders(self):
        card, account = self.new_member(self.host)

        sale = self.sell(self.other, card, 700, order_no="far")
        self.followed()

        self.assertEqual([kind for kind, _ in self.events(account)],
                         ["entry.account_opened", "entry.top_up", "entry.sale", "member.stage_changed"])
        (_, data), = self.events(account, "entry.sale")
        self.assertEqual(data, {"store": "0201", "txn": sale["txn"], "order_no": "far", "amount": 700,
                                "business_day": sale["business_day"]})
        self.assertEqual(self.chain.sql(f"SELECT 1 FROM crm.event e WHERE e::text LIKE '%{card}%'"), [])

    def test_visits_do_not_get_ahead_of_events(self):
        """Otherwise a new stage would come before its sale, if HQ books the sale between the two reads of a step."""
        card, _ = self.new_member(self.host)
        self.chain.kill(self.chain.crm())
        self.addCleanup(start_on, self.chain, self.today)
        self.sell(self.host, card, 700)
        self.chain.wait_booked()

        taken = self.chain.sql("BEGIN;" + "".join(
            f"SELECT entries IS NOT NULL FROM crm.take_entries('{reader}', 100);"
            for reader in ("visits", "events", "visits")) + "ROLLBACK")

        self.assertEqual(taken, [["f"], ["t"], ["t"]])

    @pytest.mark.quick
    def test_a_cancel_undoes_a_visit_and_a_refund_does_not(self):
        card, account = self.new_member(self.host)

        self.sell(self.host, card, 700, order_no="undone")
        self.followed()
        self.call(self.host, "orders/undone/cancel", 200, verb="sale")
        cancelled = self.member(account)
        self.refund(self.host, self.sell(self.host, card, 500), amount=200, order_no="back")
        refunded = self.member(account)
        self.call(self.host, "orders/back/cancel", 200, verb="refund")
        reversed_ = self.member(account)

        self.assertEqual([(m["visit_count"], m["spend"], m["stage"]) for m in (cancelled, refunded, reversed_)],
                         [(0, 0, "none"), (1, 300, "new"), (1, 500, "new")])
        self.assertEqual([data["stage"] for _, data in self.events(account, "member.%")], ["new", "none", "new"])

    def test_a_sale_that_is_cancelled_after_its_refund_is_no_visit(self):
        card, account = self.new_member(self.host)
        self.refund(self.host, self.sell(self.host, card, 500, order_no="twice"))

        self.call(self.host, "orders/twice/cancel", 200, verb="sale")

        member = self.member(account)
        self.assertEqual((member["visit_count"], member["spend"]), (0, 0))

    def test_counting_only_the_changed_days_gives_the_figures_of_all_days(self):
        """Random sales, cancellations and refunds arrive in any order, while the clock moves either way."""
        _, account = self.new_member(self.host)

        self.chain.sql(f"""BEGIN; LOCK crm.follower; DO $$
            DECLARE
                id uuid := trib.parse_account('{account}');
                today date;
                added crm.entry[];
            BEGIN
                PERFORM setseed(0);
                FOR step IN 1..200 LOOP
                    today := date '2021-12-30' + (random() * 12)::int;
                    added := ARRAY(SELECT jsonb_populate_record(NULL::crm.entry, jsonb_build_object(
                        'account', id, 'day', date '2021-01-01' + (random() * 8)::int, 'store', random()::int,
                        'orders', (random() * 2)::int - 1, 'spend', (random() * 2)::int - 1
                    )) FROM generate_series(1, step % 4));
                    PERFORM crm.add_visits(added);
                    PERFORM crm.count_members(ARRAY[id], today, added);
                    ASSERT NOT EXISTS (
                        SELECT count(*) FILTER (WHERE came), min(day) FILTER (WHERE came), max(day) FILTER (WHERE came),
                            sum(spend * (day > today - 365)::int)
                        FROM (SELECT day, max(orders) > 0 AS came, sum(spend) AS spend
                              FROM crm.visit WHERE account = id GROUP BY day) d
                        EXCEPT SELECT visits, first_visit, last_visit, spend FROM crm.member WHERE account = id
                    ), step;
                END LOOP;
            END $$; ROLLBACK""")

    def test_a_sale_of_the_store_online_is_spend_but_no_visit(self):
        online = self.chain.add_store("ONLINE", 1)
        card, account = self.new_member(online)

        self.sell(online, card, 500)

        member = self.member(account)
        self.assertEqual((member["visit_count"], member["spend"]), (0, 500))

    def test_an_imported_member_has_no_risk_until_the_first_visit(self):
        self.chain.sql(f"INSERT INTO crm.model VALUES (true, '{self.today}', 500, 0.525, 6.183, 0.891, 1.614, 0)")
        self.addCleanup(self.rebuild)
        self.addCleanup(self.chain.sql, "DELETE FROM crm.model")
        card = self.number()
        self.take({"card_no": card, "store": "0101", "principal": 5000})
        imported = self.member(self.account(card))

        self.sell(self.host, card, 100)

        visited = self.member(self.account(card))
        self.assertEqual((imported["stage"], imported["risk"], visited["stage"]), ("none", None, "new"))
        self.assertAlmostEqual(visited["risk"], 0.71, delta=0.02)

    def test_a_rebuild_repairs_the_figures_keeps_tags_and_emits_nothing(self):
        card, account = self.new_member(self.host)
        self.sell(self.host, card, 700)
        self.tag(account, add=["kept"])
        self.followed()
        right, feed = figures(self.chain), self.chain.sql("SELECT id FROM crm.event ORDER BY no")
        self.chain.sql("UPDATE crm.visit SET orders = 0, spend = 1; UPDATE crm.member SET stage = 'lost', points = 9;"
                       " INSERT INTO crm.member (account, opened_on, home_store) VALUES (md5('')::uuid, now(), '')")

        self.rebuild()

        self.assertEqual(figures(self.chain), right)
        self.assertEqual(self.chain.sql("SELECT id FROM crm.event ORDER BY no"), feed)

    def test_an_entry_that_is_booked_during_a_rebuild_has_its_event(self):
        card, account = self.new_member(self.host)
        self.chain.kill(self.chain.crm())
        self.sell(self.host, card, 700)
        self.chain.wait_booked()

        self.chain.sql("SELECT crm.rebuild()")
        start_on(self.chain, self.today)

        self.assertEqual((self.member(account)["spend"], len(self.events(account, "entry.sale"))), (700, 1))

    def test_merged_accounts_are_one_member_with_all_tags(self):
        (first, gone), (second, stays) = self.new_member(self.host), self.new_member(self.other)
        self.sell(self.host, first, 100)
        self.sell(self.other, second, 20)
        self.tag(gone, add=["a", "b"])
        self.tag(stays, add=["b", "c"])
        self.followed()

        self.hq(f"accounts/{gone}/merge", into=stays)

        member = self.member(gone)
        self.assertEqual((member["account"], member["spend"], member["tags"]), (stays, 120, ["a", "b", "c"]))
        self.assertEqual(self.count(tags=["b"], balance={"min": 19880, "max": 19880}), 1)
        self.assertEqual([(data["action"], data["merged"]) for _, data in self.events(stays, "entry.card_changed")],
                         [("merge", gone)])

    def test_the_feed_reports_no_stage_of_a_forgotten_member(self):
        card, account = self.new_member(self.host)
        self.hq(f"accounts/{account}/member/forget")
        wait_until(lambda: self.events(account, "member.forgotten"))

        self.sell(self.host, card, 700)

        self.assertEqual(self.member(account)["visit_count"], 1)
        self.assertEqual([kind for kind, _ in self.events(account, "member.%")], ["member.forgotten"])

    def test_forgetting_a_member_deletes_tags_and_messages(self):
        _, account = self.new_member(self.host)
        self.tag(account, add=["红酒会"])
        self.chain.sql("INSERT INTO crm.outbox (key, class, state, deadline, account)"
                       f" VALUES ('gone', 'service', 'sent', now(), trib.parse_account('{account}'))")

        self.hq(f"accounts/{account}/member/forget")

        wait_until(lambda: self.events(account, "member.forgotten"))
        self.assertEqual(self.member(account)["tags"], [])
        self.assertEqual(self.chain.sql("SELECT 1 FROM crm.outbox WHERE key = 'gone'"), [])

    def test_a_member_s_export_has_the_tags(self):
        _, account = self.new_member(self.host)
        self.tag(account, add=["shown"])

        export = self.hq(f"accounts/{account}/member/export")

        self.assertEqual(export["profile"], {"stage": "none", "risk": None, "tags": ["shown"]})

    def test_a_cancel_on_the_next_business_day_undoes_the_visit_of_its_sale(self):
        host = self.chain.add_store("0177", 1)
        card, account = self.new_member(host)
        self.sell(host, card, 500, order_no="late")
        self.followed()
        self.chain.sql("UPDATE trib.journal SET business_day = business_day - 1"
                       " WHERE store = (SELECT store FROM trib.store WHERE code = '0177')")
        self.rebuild()

        self.call(host, "orders/late/cancel", 200, verb="sale")

        member = self.member(account)
        self.assertEqual((member["visit_count"], member["spend"]), (0, 0))

    def test_events_are_deleted_after_30_days(self):
        self.chain.sql("INSERT INTO crm.event SELECT extract(epoch FROM now() - hours * interval '1 hour') * 1e6,"
                       " hours, 'aged', now(), NULL, '{}' FROM unnest('{719, 721}'::int[]) hours")

        wait_until(lambda: self.chain.sql("SELECT id FROM crm.event WHERE type = 'aged'") == [["719"]])

    def test_a_member_has_at_most_20_tags_and_none_with_a_number(self):
        _, account = self.new_member(self.host)

        self.tag(account, add=[f"t{n}" for n in range(20)])
        self.tag(account, "too_many_tags", add=["more"])
        for wrong in ("138-0013-8000", "two words", "茶，酒", "茶、酒", ""):
            self.tag(account, "bad_value", add=[wrong])
        self.tag("a" * 26, "not_found", add=["x"])
        removed = self.chain.tribctl("segment", "tag", account, "--remove", "t0")

        self.assertEqual(removed["tags"], sorted(f"t{n}" for n in range(1, 20)))

    @pytest.mark.quick
    def test_each_condition_selects_and_excludes(self):
        card, account = self.new_member(self.host)
        self.sell(self.other, card, 700)
        self.tag(account, add=["chosen"])
        self.chain.sql("INSERT INTO crm.member (account, home_store, opened_on, tier)"  # the rules have no tiers
                       " VALUES (gen_random_uuid(), '0101', current_date, 'gold')")
        self.addCleanup(self.chain.sql, "DELETE FROM crm.member WHERE tier = 'gold'")
        is_big = self.member(account)["is_big"]
        points = self.balance(account)[2]
        conditions = {
            "stage": (["new", "lost"], ["none"]), "big": (is_big, not is_big), "dormant": (False, True),
            "visits": ({"min": 1, "max": 1}, {"min": 2}), "days_since_visit": ({"max": 1}, {"min": 2}),
            "spend": ({"min": 700}, {"max": 699}), "balance": ({"max": 9300}, {"min": 9301}),
            "points": ({"min": points}, {"min": points + 1}), "tier": ([""], ["gold"]),
            "store": (["0201"], ["0101"]), "region": ([2], [1]), "risk": (None, {"min": 0})}

        counts = {name: [self.count(tags=["chosen", "other"], **{name: value}) for value in values]
                  for name, values in conditions.items()}

        self.assertEqual(counts, dict.fromkeys(conditions, [1, 0]))
        self.assertEqual(self.chain.sql("SELECT trib.format_account(a) FROM crm.segment_accounts('%s', '%s') a" % (
            json.dumps({"tags": ["chosen"], **{name: met for name, (met, _) in conditions.items()}}), self.today)),
            [[account]])

    def test_an_unknown_field_or_sql_in_a_segment_is_refused(self):
        for code, param, conditions in (
                ("unknown_field", "stages", {"stages": ["lost"]}),
                ("unknown_field", "where", {"where": "1 = 1"}),
                ("unknown_field", "spend.above", {"spend": {"above": 1}}),
                ("bad_value", "spend.min", {"spend": {"min": "0 OR true"}}),
                ("bad_value", "spend.max", {"spend": {"min": 2, "max": 1}}),
                ("bad_value", "visits", {"visits": {}}),
                ("bad_value", "risk.min", {"risk": {"min": 50}}),
                ("bad_value", "stage", {"stage": []}),
                *(("bad_value", f"{name}[0]", {name: ["x'); DROP TABLE crm.member; --"]})
                  for name in ("stage", "tier", "store", "region", "tags"))):
            with self.subTest(conditions):
                self.assertEqual(self.count(code, **conditions)["error"]["param"], f"conditions.{param}")
                self.at_hq("POST", "crm/segments", {"name": "wrong", "conditions": conditions}, code)

    def test_an_unknown_tier_or_store_is_refused_by_its_name(self):
        for field, known, unknown in (("tier", "", "gld 1"), ("store", "0101", "0109")):
            conditions, code = {field: [known, unknown]}, f"no_such_{field}"

            errors = [self.count(code, **conditions)["error"],
                      self.at_hq("POST", "crm/segments", {"name": "wrong", "conditions": conditions}, code)["error"]]

            self.assertEqual([error["message"]["en"].split(":")[0] for error in errors], [unknown] * 2)
        self.assertEqual(self.chain.sql("SELECT 1 FROM crm.segment WHERE name = 'wrong'"), [])

    @pytest.mark.quick
    def test_a_saved_segment_is_counted_when_it_is_listed(self):
        card, account = self.new_member(self.host)
        self.tag(account, add=["saved"])
        saved = self.chain.tribctl("segment", "save", "未消费", '{"tags": ["saved"], "stage": ["none"]}')

        self.sell(self.host, card, 100)
        self.followed()
        listed, = self.at_hq("GET", "crm/segments")["items"]
        self.chain.tribctl("segment", "remove", saved["id"])

        self.assertEqual((saved["member_count"], listed), (1, {**saved, "name": "未消费", "member_count": 0}))
        self.at_hq("POST", f"crm/segments/{saved['id']}/remove", {}, "not_found")

    def test_the_51st_segment_is_refused(self):
        self.chain.sql("INSERT INTO crm.segment SELECT n, n, '{}', 'a test' FROM generate_series(1, 50) n")
        self.addCleanup(self.chain.sql, "DELETE FROM crm.segment")

        self.at_hq("POST", "crm/segments", {"name": "51", "conditions": {}}, "too_many_segments")
        self.at_hq("POST", "crm/segments", {"name": "50", "conditions": {}})

    def test_a_regional_manager_counts_only_the_members_of_their_regions(self):
        self.new_member(self.other)
        token = self.chain.tribctl("user", "add", "west", "--role", "regional_manager", "--region", "2")["token"]

        own, whole = (sum(row["member_count"] for row in self.chain.tribctl("segment", "stages", token=t))
                      for t in (token, None))

        self.assertEqual((own, whole), (self.count(region=[2]), self.count()))
        self.assertTrue(0 < own < whole)

    def test_a_regional_login_gets_nothing_from_the_follower_s_functions(self):
        self.chain.sql("CREATE ROLE north LOGIN IN ROLE tributary_report; GRANT USAGE ON SCHEMA crm TO north;"
                       " INSERT INTO trib.region_role VALUES ('north', 1)")
        account = f"'{self.chain.sql('SELECT account FROM crm.member')[0][0]}'::uuid"
        (nodes,), = self.chain.sql("SELECT string_agg(store::text, ', ') FROM trib.store")
        query = "SELECT " + ", ".join(f"(SELECT count(*) > 0 FROM book.{call})" for call in (
            "journal_heads()", f"entries(ARRAY(SELECT (n, 1, 1, 99)::crm.range FROM unnest(ARRAY[{nodes}]) n), true)",
            "next_accounts(NULL, 9)", f"member_figures(ARRAY[book.remaining_account({account}), {account}])"))

        seen = [self.chain.sql(f"SET SESSION AUTHORIZATION {login}; {query}") for login in ("crm_login", "north")]

        self.assertEqual(seen, [[["t"] * 4], [["f"] * 4]])


@pytest.mark.slow
class Nights(Following, IncarnationsCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=1))
        cls.chain.add_crm()

    def setUp(self):
        self.host = self.chain.store("0101")

    def test_flags_spend_and_stage_change_with_the_days_and_return_with_a_wrong_clock(self):
        cards = [self.card(self.host, 5000) for _ in range(11)]
        sales = [self.sell(self.host, card, 100 + n) for n, card in enumerate(cards[1:])]
        self.followed()
        account, first = self.account(cards[-1]), datetime.date.fromisoformat(sales[-1]["business_day"])

        seen = {}
        for days in (179, 180, 364, 365, 2):
            move_to(self.chain, first + datetime.timedelta(days))
            m = self.member(account)
            seen[days] = (m["stage"], m["is_dormant"], m["spend"])

        self.assertEqual(seen, {179: ("new", False, 109), 180: ("new", True, 109), 364: ("new", True, 109),
                                365: ("lost", True, 0), 2: ("new", False, 109)})
        self.assertEqual(self.chain.sql("SELECT spend FROM crm.member WHERE is_big"), [["109"]])
        self.assertEqual([data["stage"] for _, data in self.events(account, "member.%")], ["new", "lost", "new"])


@pytest.mark.extended
@unittest.skipUnless(os.path.exists(f"{DATA}/cdnow-replay.csv.gz"), "shared/data is not beside the checkout")
class Incidents(Following, RestoreCase):
    """TRIB_CRM_OPERATIONS sets how many operations of the CDNOW replay come before the incidents."""

    def read_feed(self):
        """Go on as a reader with a cursor does."""
        self.chain.wait_in_books()
        wait_followed(self.chain)
        self.feed += self.chain.sql("SELECT no, id, type, coalesce(data->>'txn', data->>'action', ''), account"
                                    f" FROM crm.event WHERE no > {self.feed[-1][0] if self.feed else 0} ORDER BY no")

    def replay(self):
        """The replay's stores are folded onto the four of this chain."""
        rows = read_rows(f"{DATA}/cdnow-replay.csv.gz", int(os.environ.get("TRIB_CRM_OPERATIONS", "200")))
        path = f"{self.chain.dir}/replay.csv"
        with open(path, "w", encoding="ascii", newline="") as f:
            out = csv.DictWriter(f, rows[0])
            out.writeheader()
            out.writerows({**row, "store": ("0101", "0102", "0201", "0202")[int(row["store"]) % 4]} for row in rows)
        self.chain.lift_limit()
        self.chain.replay(path)

    def quarantine_and_repair(self, card):
        self.chain.wait_in_books()
        self.chain.sql("ALTER TABLE trib.day_total ADD CONSTRAINT injected CHECK (kind <> 3) NOT VALID")
        sale = self.sell(self.a, card, 777)
        (exception,), = wait_until(lambda: self.chain.sql("SELECT id FROM book.exception WHERE kind = 'quarantined'"))
        self.chain.sql("ALTER TABLE trib.day_total DROP CONSTRAINT injected")
        self.read_feed()
        self.assertNotIn(sale["txn"], [event[3] for event in self.feed])
        Approvers(self.chain).decide(exception, "judge_anew")

    def test_the_feed_has_each_entry_under_one_id_and_the_figures_equal_a_rebuild(self):
        self.feed = []
        add_crm_at_noon(self.chain)
        self.replay()
        near, far, lost = (self.card(host, 9000) for host in (self.a, self.c, self.b))
        self.quarantine_and_repair(near)
        self.chain.wait_in_books()
        self.chain.cut(self.chain.relay(2), "reset")
        self.sell(self.c, far, 100)
        self.sell(self.b, lost, 200)
        self.wait_for(self.b)
        self.chain.replace("0102")
        self.spend(self.chain.store("0102"), lost, 300)
        self.chain.heal(self.chain.relay(2))
        self.chain.wait_at_rest()
        self.read_feed()
        dump = self.chain.dump()
        self.spend(self.c, far, 400)
        self.hq(f"accounts/{self.account(far)}/merge", into=self.account(near))
        self.spend(self.a, far, 500)
        self.chain.wait_at_rest(self.a, self.c)
        self.read_feed()

        self.chain.restore(dump)
        self.chain.wait_books()
        self.spend(self.d, near, 600)
        self.chain.wait_at_rest()
        self.read_feed()

        ids = collections.defaultdict(set)
        for _, event_id, kind, name, _ in self.feed:
            if kind.startswith("entry."):
                ids[kind, name].add(event_id)
        booked = self.chain.sql(
            "SELECT 'entry.' || kind,"
            " CASE store WHEN 'HQ' THEN 'merge' ELSE concat_ws('-', store, incarnation, seq) END"
            f" FROM book.journal_entry WHERE account IS NOT NULL AND kind NOT IN {MOVES}"
            " AND kind NOT IN ('quarantined', 'repaired')")
        self.assertEqual({name: len(its) for name, its in ids.items() if name[1]}, dict.fromkeys(map(tuple, booked), 1))
        self.assertEqual([event[3] for event in self.feed].count("merge"), 2)  # before the restore, and again
        wait_until(lambda: self.chain.tribctl("report", "members")["unsummed_count"] == 0)
        self.assertEqual(self.chain.sql("SELECT account, visits, first_visit, last_visit, spend, balance, points"
                                        " FROM crm.member ORDER BY 1"), self.chain.sql(BY_REPORTS))
        followed = figures(self.chain)
        self.rebuild()
        self.assertEqual(figures(self.chain), followed)
