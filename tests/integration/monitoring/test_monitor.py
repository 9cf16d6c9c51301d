"""The daemons report their state to monitoring at /livez, /readyz and /metrics."""

import os
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor

import pytest

import prometheus
from harness import TOP, Chain, http as call, wait_until
from prometheus import Metrics, get
from store_case import Store

ELSEWHERE = {"X-Forwarded-For": "192.0.2.7"}  # what a proxy adds


def bearer(path):
    """The header of the token in a file."""
    with open(path, encoding="ascii") as f:
        return {"Authorization": f"Bearer {f.read().strip()}"}


class StoreAlone(unittest.TestCase):
    """A store without a chain."""

    @classmethod
    def setUpClass(cls):
        cls.store = Store()
        cls.addClassCleanup(cls.store.close)

    def test_it_is_live_and_is_ready_and_asks_nobody_for_a_token(self):
        for headers in ({}, ELSEWHERE):
            self.assertEqual(get(self.store.url + "/livez", headers)[::2], (200, "ok\n"))
            self.assertEqual(get(self.store.url + "/readyz", headers)[::2], (200, "ok\n"))
        text = get(self.store.url + "/readyz?verbose")[2]
        self.assertIn("[+]disk ok\n", text)
        self.assertTrue(text.endswith("readyz check passed\n"), text)

    def test_figures_are_for_the_machine_itself_and_for_who_has_their_token(self):
        url = self.store.url + "/metrics"
        token = bearer(os.path.join(self.store.data, "metrics.token"))
        self.assertEqual(get(url)[0], 200)
        self.assertEqual(get(url, ELSEWHERE)[0], 401)
        self.assertEqual(get(url, {**ELSEWHERE, "Authorization": "Bearer x"})[0], 401)
        self.assertEqual(get(url, {**ELSEWHERE, **token})[0], 200)
        # The token opens nothing else.
        self.assertEqual(get(self.store.url + "/v1/health", token)[0], 401)

    def test_it_counts_what_tills_do(self):
        before = Metrics(self.store.url)
        card = {"card_no": "6229000100010001"}
        sale = {"order_no": "M1", **card, "amount": 300}
        self.store.fill("6229000100010001", 1000)
        for body in (sale, sale, {**sale, "order_no": "M2", "amount": 5000}):
            self.store.till("POST", "/v1/sales", body)
        after = Metrics(self.store.url)

        def more(name, **labels):
            return (after.sum(name, **labels) or 0) - (before.sum(name, **labels) or 0)

        name = "tributary_store_operations_total"
        self.assertEqual([more(name, operation="sale", result=r) for r in ("ok", "replayed")],
                         [1, 1])
        self.assertEqual(more(name, operation="sale"), 3)
        self.assertEqual(more("tributary_store_operation_duration_seconds_count",
                              operation="sale"), 3)
        self.assertEqual(more("tributary_store_entries_total", stage="stored"), 3)
        self.assertGreater(more("tributary_store_commit_duration_seconds_count"), 0)
        self.assertEqual(after.sum("tributary_store_unsent_entries"),
                         after.sum("tributary_store_entries_total", stage="stored"))
        self.assertGreater(after.sum("tributary_store_disk_free_bytes"), 0)
        self.assertEqual({labels["store"] for _, labels, _ in after.samples}, {"0107"})

    def test_no_card_or_account_is_in_any_figure(self):
        account = self.store.fill("6229000100010009", 1000)
        text = Metrics(self.store.url).text
        self.assertNotIn("622900", text)
        self.assertNotIn(account, text)

    def test_figures_stay_right_while_tills_are_at_work(self):
        """The figures of one page must fit together, and no counter may fall."""
        account = "6229000100010002"
        self.store.fill(account, 100000)

        def sell(n):
            return self.store.till("POST", "/v1/sales", {
                "order_no": f"L{n}", "card_no": account, "amount": 1})[0]

        with ThreadPoolExecutor(8) as pool:
            sales = [pool.submit(sell, n) for n in range(400)]
            last = 0
            while not all(s.done() for s in sales):
                m = Metrics(self.store.url)
                n = m.sum("tributary_store_operations_total", operation="sale")
                self.assertEqual(m.sum("tributary_store_operation_duration_seconds_count",
                                       operation="sale"), n)
                self.assertGreaterEqual(n, last)
                last = n
        self.assertEqual({s.result() for s in sales}, {201})

    def test_a_host_that_cannot_sell_is_not_ready_but_is_live(self):
        store = Store(f"disk_reserve_mib = {1 << 20}\n")
        self.addCleanup(store.close)
        status, _, text = get(store.url + "/readyz")
        self.assertEqual(status, 503)
        self.assertIn("[-]disk failed: disk_low\n", text)
        self.assertEqual(get(store.url + "/livez")[0], 200)
        m = Metrics(store.url)
        self.assertEqual((m.sum("tributary_store_degraded"),
                          m.sum("tributary_store_trouble", why="disk_low")), (1, 1))


@pytest.mark.extended
class Everywhere(unittest.TestCase):
    """A whole chain."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=2)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        cls.chain.till("0101", "POST", "/v1/cards", {"card_no": "6229000100010003"})
        cls.chain.till("0101", "POST", "/v1/top-ups", {
            "order_no": "T1", "card_no": "6229000100010003", "paid": 5000, "tender": "cash"})
        cls.chain.wait_booked()

    def nodes(self):
        return [self.chain.hq(), self.chain.relay(1), self.chain.store("0101")]

    def test_promtool_finds_nothing_wrong_with_any_figure(self):
        prometheus.program("promtool")
        for node in self.nodes():
            with self.subTest(node=node["name"]):
                self.assertEqual(prometheus.promtool(
                    "check", "metrics", text=Metrics(node["url"]).text), (0, ""))

    @pytest.mark.quick
    def test_all_are_ready(self):
        for node in self.nodes():
            with self.subTest(node=node["name"]):
                self.assertEqual(get(node["url"] + "/readyz")[::2], (200, "ok\n"))
                self.assertEqual(get(node["url"] + "/livez")[::2], (200, "ok\n"))

    def test_a_store_s_own_word_reaches_relay_and_hq(self):
        """A store's disk gets full: relay and HQ show that, and when the store said it."""
        store, hq, relay = self.chain.store("0102"), self.chain.hq(), self.chain.relay(1)

        def said():
            """What HQ and the relay say about the store."""
            listed = self.chain.tribctl("store", "list")
            at_relay = call(relay["url"] + "/v1/health", token=relay["token"])[2]["stores"]
            return [next(s for s in stores if s["store"] == "0102")
                    for stores in (listed, at_relay)]

        wait_until(lambda: all(s["mode"] == "normal" for s in said()), 30, "its word")
        for s in said():
            self.assertEqual(s["trouble"], "")
            self.assertGreater(s["disk_free_mib"], 0)
            self.assertLess(abs(s["clock_offset_ms"]), 60000)
            self.assertIsNotNone(s["health_at"])
        self.chain.restart_with(store, f"disk_reserve_mib = {1 << 20}")
        wait_until(lambda: all(s["trouble"] == "disk_low" for s in said()), 30, "disk_low")
        self.assertEqual({s["mode"] for s in said()}, {"degraded"})
        for url, part in ((hq["url"], "hq"), (relay["url"], "relay")):
            m = Metrics(url)
            name = f"tributary_{part}_store_"
            of = {"store": "0102", "region": "1"}
            self.assertEqual((m.sum(name + "degraded", **of), m.sum(name + "up", **of),
                              m.sum(name + "trouble", why="disk_low", **of)), (1, 1, 1))
            self.assertIsNone(m.sum(name + "trouble", store="0101"))
        status, text = self.chain.tribctl_status("store", "show", "0102")
        self.assertEqual(status, 0)
        self.assertRegex(text, r"(?m)^TROUBLE +disk_low$")
        region = self.chain.tribctl("region", "show", node=relay)
        self.assertEqual({s["store"]: s["trouble"] for s in region},
                         {"0101": "", "0102": "disk_low"})
        self.chain.restart_with(store, "disk_reserve_mib = 64")
        wait_until(lambda: all(s["mode"] == "normal" for s in said()), 30, "normal again")

    @pytest.mark.quick
    def test_hq_counts_exceptions_and_what_stores_ask_for(self):
        url = self.chain.hq()["url"]
        before = Metrics(url).sum("tributary_hq_wants_total", result="granted")
        self.assertEqual(self.chain.till("0102", "POST", "/v1/sales", {
            "order_no": "S1", "card_no": "6229000100010003", "amount": 100})[0], 201)
        after = Metrics(url)
        self.assertGreater(after.sum("tributary_hq_wants_total", result="granted"), before)
        self.assertEqual(after.sum("tributary_hq_wants_total"),
                         after.sum("tributary_hq_want_duration_seconds_count"))
        self.chain.sql("insert into trib.exception (kind, store, evidence)"
                       " values ('a_test', 1, '{}') returning id")
        wait_until(lambda: Metrics(url).sum("tributary_hq_exceptions_open", kind="a_test") == 1,
                   30, "the exception")

    def test_hq_without_its_database_is_live_and_is_not_ready(self):
        def postgres(verb):
            subprocess.run([os.path.join(TOP, "deploy/postgres.sh"), verb, self.chain.dir,
                            *(["immediate"] if verb == "stop" else [])], check=True,
                           stdout=subprocess.DEVNULL, timeout=60)

        url = self.chain.hq()["url"]
        postgres("stop")
        try:
            wait_until(lambda: get(url + "/readyz")[0] == 503, 30, "not ready")
            self.assertIn("[-]books failed: no database\n", get(url + "/readyz")[2])
            self.assertEqual(get(url + "/livez")[0], 200)
            self.assertEqual(Metrics(url).sum("tributary_hq_database_up"), 0)
        finally:
            postgres("start")
        wait_until(lambda: get(url + "/readyz")[0] == 200, 60, "ready again")
