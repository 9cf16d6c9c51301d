"""A real Prometheus with the example configuration reads a whole chain. All figures that the
dashboard and the alerts use must exist."""

import json
import os
import re
import subprocess
import unittest
import urllib.parse

import pytest

import prometheus
from harness import TOP, Chain, scratch_dir, wait_until
from ports import free_port
from prometheus import Metrics, get

FOLDER = os.path.join(TOP, "deploy/examples/prometheus")
DASHBOARD = os.path.join(TOP, "deploy/examples/grafana/tributary.json")
VARIABLES = {"$region": ".*", "$store": ".*", "$__rate_interval": "5s"}


def panels():
    """The dashboard's panels that show figures."""
    with open(DASHBOARD, encoding="utf-8") as f:
        return [p for p in json.load(f)["panels"] if p["type"] != "row"]


def expressions():
    """All expressions of the dashboard and of the alerts."""
    with open(os.path.join(FOLDER, "tributary.rules.yml"), encoding="utf-8") as f:
        rules = re.findall(r"^ {8}expr: (?:>-\n)?((?:.+\n(?: {10}.+\n)*))", f.read(), re.M)
    return [t["expr"] for p in panels() for t in p["targets"]] + rules


@pytest.mark.extended
class Live(unittest.TestCase):
    """Prometheus reads relay and store as it would from another machine."""

    @classmethod
    def setUpClass(cls):
        program = prometheus.program("prometheus")
        cls.chain = Chain(stores=1, lan_listen=f"127.0.0.1:{free_port()}")
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        cls.metrics_port = free_port()
        cls.chain.restart_with(cls.chain.relay(1), f"metrics_listen = *:{cls.metrics_port}")
        cls.folder = scratch_dir()
        cls.addClassCleanup(subprocess.run, ["rm", "-r", cls.folder], check=True)
        cls.url = f"http://127.0.0.1:{free_port()}"
        with open(os.path.join(cls.folder, "log"), "wb") as log:
            running = subprocess.Popen(
                [program, f"--config.file={cls.configure()}", f"--storage.tsdb.path={cls.folder}/d",
                 f"--web.listen-address={cls.url.removeprefix('http://')}"],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        cls.addClassCleanup(running.wait)
        cls.addClassCleanup(running.kill)

    @classmethod
    def configure(cls):
        """Write the example configuration for this chain: its addresses and files, a shorter
        interval, the part for stores enabled. The relay has a name there, not a loopback address."""
        relay, store = cls.chain.relay(1), cls.chain.store("0101")
        with open(os.path.join(FOLDER, "prometheus.yml"), encoding="utf-8") as f:
            text = f.read()
        text = re.sub(r"^  # (- job_name|  )", r"  \1", text, flags=re.M)
        for old, new in {
                "15s": "1s",
                "tributary.rules.yml": os.path.join(FOLDER, "tributary.rules.yml"),
                "127.0.0.1:7403": cls.chain.hq()["url"].removeprefix("http://"),
                "relay-1.example:5614": f"localhost:{cls.metrics_port}",
                "192.168.1.5:7312": store["endpoints"]["https"].removeprefix("https://"),
                "/etc/prometheus/tributary-relay-1.token": f"{relay['data']}/metrics.token",
                "/etc/prometheus/tributary-0101.token": f"{store['data']}/metrics.token",
                "/etc/prometheus/tributary-0101.crt": f"{store['data']}/tls.crt"}.items():
            assert old in text, old
            text = text.replace(old, new)
        path = os.path.join(cls.folder, "prometheus.yml")
        with open(path, "w", encoding="utf-8") as f:
            f.write(text)
        return path

    def ask(self, path, **query):
        """Prometheus' answer; None while it starts."""
        try:
            status, _, text = get(f"{self.url}/api/v1/{path}?{urllib.parse.urlencode(query)}")
        except OSError:
            return None
        return json.loads(text) if status != 503 else None

    def query(self, expression):
        """The samples that the expression finds now."""
        answer = self.ask("query", query=expression)
        if answer is None:
            return []
        self.assertEqual(answer["status"], "success", f"{expression}: {answer}")
        return answer["data"]["result"]

    def test_all_are_read_and_all_that_is_asked_for_is_there(self):
        wait_until(lambda: len(self.query("up == 1")) == 3, 60, "all three are read")
        wait_until(lambda: self.query('rate(tributary_hq_backlog_entries[5s])'), 30, "two samples")
        known = set()
        for url in (self.chain.hq()["url"], self.chain.relay(1)["url"],
                    self.chain.store("0101")["url"]):
            known |= Metrics(url).families()
        for expression in expressions():
            with self.subTest(expression=expression):
                self.assertEqual(set(re.findall(r"\b(?:tributary|process)_\w+", expression)) - known,
                                 set())
                for variable, value in VARIABLES.items():
                    expression = expression.replace(variable, value)
                self.query(expression)
        rules = [r for g in self.ask("rules")["data"]["groups"] for r in g["rules"]]
        self.assertEqual({r["health"] for r in rules} - {"unknown"}, {"ok"})

    def test_an_address_for_figures_serves_nothing_else_and_nobody_without_the_token(self):
        url = f"http://127.0.0.1:{self.metrics_port}"
        with open(f"{self.chain.relay(1)['data']}/admin.token", encoding="ascii") as f:
            admin = {"Authorization": f"Bearer {f.read().strip()}"}
        self.assertEqual([get(url + path, admin)[0] for path in (
            "/livez", "/readyz", "/metrics", "/v1/health")], [200, 200, 401, 404])

    def test_the_dashboard_has_no_panel_twice_and_none_over_another(self):
        positions = set()
        for p in panels():
            at = p["gridPos"]
            cells = {(x, y) for x in range(at["x"], at["x"] + at["w"])
                     for y in range(at["y"], at["y"] + at["h"])}
            self.assertFalse(cells & positions, p["title"])
            self.assertLessEqual(at["x"] + at["w"], 24)
            positions |= cells
        self.assertEqual(len({p["id"] for p in panels()}), len(panels()))
