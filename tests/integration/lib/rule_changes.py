"""Lists of changes of the rules, for the tests that propose them."""

import base64
import csv
import io
import json
import pathlib

from harness import http, wait_until

CAFE = {"name": "cafe", "account_types": [{"name": "default"}], "counter": {"catalog": "catalog.csv"}}
HEADINGS = "sku,name,category,price_yuan,barcodes\n"


def price(sku, old, new, column="price_yuan"):
    """The change of one cell."""
    return {"sku": sku, "column": column, "old": old, "new": new}


def article(sku, name, yuan, **cells):
    return {"sku": sku, "old": None, "new": {"name": name, "price_yuan": yuan, **cells}}


def added(section, rule):
    return {"section": section, "id": rule["id"], "old": None, "new": rule}


class Rules:
    """A chain's rules, as its administrator or the user with this token sees them."""

    def __init__(self, chain, token=None):
        self.chain, self.token = chain, token

    def ask(self, call, body=None):
        """Returns (status, answer) of a call such as "GET rules"."""
        method, path = call.split()
        hq = self.chain.hq()
        status, _, answer = http(f"{hq['url']}/v1/{path}", method, self.token or hq["token"], body, timeout=60)
        return status, answer

    def propose(self, *changes, **more):
        return self.ask("POST rule-changes", {"changes": changes, "reason": "test", **more})

    def change(self, *changes):
        """For a caller who needs no approval. Returns the outcome."""
        status, answer = self.propose(*changes)
        assert status == 202, answer
        return answer["outcome"]

    def approve(self, proposal):
        """Returns the outcome."""
        status, answer = self.ask(f"POST proposals/{proposal['id']}/approve", {})
        assert status == 200, answer
        return answer["outcome"]

    def write(self, file, catalog):
        """Returns the path of the rule file."""
        pathlib.Path(self.chain.dir, "catalog.csv").write_text(catalog, "utf-8")
        path = pathlib.Path(self.chain.dir, "cafe.json")
        path.write_text(json.dumps(file), "ascii")
        return str(path)

    def publish(self, file, catalog, *options):
        """As the administrator. Returns the version."""
        return self.chain.tribctl("rules", "publish", self.write(file, catalog), "--reason", "test",
                                  "--as", str(self.newest() + 1), *options)["version"]

    def newest(self):
        return int(self.chain.sql("SELECT coalesce(max(version), 0) FROM trib.rule_set")[0][0])

    def source(self, version=None):
        """(the rule file, {SKU: its cells that are not empty}), by default of the version in force."""
        answer = self.ask(f"GET rules/{version or self.ask('GET rules')[1]['in_force']}/source")[1]
        text, *lists = base64.b64decode(answer["source"]).decode().split("\0")
        rows = csv.DictReader(io.StringIO(dict(zip(lists[::2], lists[1::2])).get("catalog.csv", "")))
        return json.loads(text), {row["sku"]: {key: cell for key, cell in row.items() if cell and key != "sku"}
                                  for row in rows}

    def prices(self, version=None):
        return {sku: row.get("price_yuan") for sku, row in self.source(version)[1].items()}

    def wait_in_force(self, *hosts):
        """Wait until these hosts, or all, run the version that HQ has in force."""
        version = self.ask("GET rules")[1]["in_force"]
        wait_until(lambda: all(self.chain.health(host)["rules_version"] == version
                               for host in hosts or self.chain.stores()), what=f"version {version} in the stores")
