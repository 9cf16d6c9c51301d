"""Rule sets of any size reach every store, as changes, at their time; bad ones change nothing."""

import base64
import datetime
import hashlib
import json
import os
import subprocess
import unittest
from contextlib import closing

import pytest

import wire
import outputs
from bad_relay import BadRelay
from harness import TOP, Chain, http, wait_until
from wire import downs, messages

AUTUMN = os.path.join(TOP, "deploy/examples/rules/autumn.json")
PLAIN = {"name": "plain", "account_types": [{"name": "default"}]}
LISTED = {**PLAIN, "prices": [{"id": "member", "list": "m.csv"}]}


def price_list(n, name, first=100):
    return f"sku,price\nfirst,{first}\n" + "".join(
        f"{name}{i * 7919:012},{100 + i * 31 % 9000}\n" for i in range(n))


@pytest.mark.slow
class Delivery(unittest.TestCase):
    """Two stores that were enrolled after a set in parts was published. The last test keeps the relay."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=2, regions=1, rules=AUTUMN)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)

    def write(self, rules, listed=""):
        for name, text in (("m.csv", listed),
                           ("r.json", rules if isinstance(rules, str) else json.dumps(rules))):
            path = os.path.join(self.chain.dir, name)
            with open(path, "w", encoding="utf-8") as f:
                f.write(text)
        return path

    def publish(self, rules, *options, listed=""):
        return self.chain.tribctl("rules", "publish", self.write(rules, listed), "--reason", "test",
                                  *options)

    def api(self, method, path, body=None):
        return http(self.chain.hq()["url"] + path, method, self.chain.hq()["token"], body)[2]

    def versions(self):
        return [self.chain.health(store)["rules_version"] for store in self.chain.stores()]

    def wait_for(self, *versions):
        wait_until(lambda: self.versions() == list(versions), 60, f"stores run {versions}, which")

    def number(self, query):
        return int(self.chain.sql(query)[0][0])

    def sent(self):
        return self.number("select sum(length(d.bytes) + coalesce(length(p.bytes), 0))"
                           " from trib.down_log d left join trib.rule_part p on p.hash = d.part")

    def test_a_chinese_table_of_a_version_has_no_english(self):
        first = min(row["version"] for row in self.chain.tribctl("rules", "show") if row["name"] == "autumn")

        status, shown = self.chain.tribctl_status("rules", "show", str(first), "--lang", "zh")

        self.assertEqual(status, 0, shown)
        self.assertRegex(shown, "积分规则 +points、triple-friday\n")
        self.assertRegex(shown, "积分抵现 +是\n")
        self.assertNotRegex(shown, r"[A-Z]{3}|[{}]|in_force")

    def test_a_long_list_is_kept_once_and_a_changed_price_sends_little(self):
        listed, before = price_list(50000, "a"), self.sent()
        version = self.publish(LISTED, listed=listed)["version"]
        self.wait_for(version, version)
        self.assertGreater(self.sent() - before, 2 * len(listed))
        self.assertLess(self.number("select max(length(bytes)) from trib.down_log"), 2000)
        listed, before = price_list(50000, "a", first=99), self.sent()  # moves all that follows
        self.publish(LISTED, listed=listed)
        self.wait_for(version + 1, version + 1)
        self.assertLess(self.sent() - before, 2 * 20000)
        source = base64.b64decode(self.api("GET", f"/v1/rules/{version + 1}/source")["source"])
        self.assertEqual(source.decode(), f"{json.dumps(LISTED)}\0m.csv\0{listed}")
        self.assertEqual(self.chain.tribctl("rules", "show", str(version))["rules"], LISTED)
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)

    def test_a_store_that_is_away_is_sent_little_and_gets_the_rest_after_crashes(self):
        away, before = self.chain.store("0102"), self.sent()
        listed = price_list(20000, "b")
        self.chain.kill(away)
        version = self.publish(LISTED, listed=listed)["version"]
        wait_until(lambda: self.chain.health(self.chain.store("0101"))["rules_version"] == version)
        self.assertLess(self.sent() - before, len(listed) + 50000)  # no grant waits behind more
        self.chain.kill(self.chain.hq())
        self.chain.start(self.chain.hq())
        self.chain.start(away)
        self.wait_for(version, version)
        self.assertEqual(self.number("select count(*) - count(distinct (store, part))"
                                     " from trib.down_log where part is not null"), 0)

    @pytest.mark.quick
    def test_a_version_begins_by_each_stores_own_time(self):
        old = self.publish(PLAIN)["version"]
        self.chain.tribctl("store", "set", "0102", "--time-zone", "UTC", "--reason", "test")
        at = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(hours=4)
        self.publish(PLAIN, "--at", at.strftime("%Y-%m-%dT%H:%M"))  # over in Shanghai
        wait_until(lambda: {"0101": "in_force", "0102": "waiting"} == {
            row["store"]: row["state"]
            for row in self.api("GET", f"/v1/rules/{old + 1}")["rollout"]})
        self.assertEqual(self.versions(), [old + 1, old])
        self.assertEqual([row["run_by"] for row in self.chain.tribctl("rules", "show")[:2]],
                         ["0101", "0102"])
        for year in (2101, 2102, 2103):
            self.publish(PLAIN, "--at", f"{year}-01-01")
        self.assert_refused("at most 4 versions can wait", PLAIN, "--at", "2104-01-01")
        self.assertEqual(self.publish(PLAIN)["overtaken"], list(range(old + 1, old + 5)))
        self.wait_for(old + 5, old + 5)

    def assert_refused(self, says, rules, *options):
        status, output = self.chain.tribctl_status("rules", "publish", self.write(rules),
                                                   "--reason", "test", *options)
        self.assertEqual(status, 1, output)
        self.assertIn(says, output)

    @pytest.mark.quick
    def test_bad_files_have_their_own_words_and_change_nothing(self):
        before = self.versions(), self.number("select max(version) from trib.rule_set")
        rule = {"id": "r", "type": "fixed", "value": 100}
        for says, rules in (
                ("has 100000 rules", {"promotions": [{}] * 100000}),
                ("must be more than the step before", {"top_ups": [{"id": "t", "steps": [
                    {"paid": 200, "bonus": 1}, {"paid": 100, "bonus": 2}]}]}),
                ("must be from 0 to 1000000000000", {"prices": [{**rule, "value": 2**63 - 1}]}),
                ("is before starts_at", {"promotions": [
                    {**rule, "starts_at": "2026-12-05", "ends_at": "2026-12-01"}]}),
                ("did you mean 'promotions'?", {"promotoins": []})):
            with self.subTest(says):
                self.assert_refused(says, {**PLAIN, **rules})
                answer = self.api("POST", "/v1/rules", {"rules": {**PLAIN, **rules}, "reason": "r"})
                self.assertIn(says, answer["error"]["detail"])
        self.assert_refused("at most 8 MiB", "{" + " " * 10_000_000 + "}")
        self.assert_refused("versions never go backwards", PLAIN, "--as", "1")
        self.assert_refused("版本号不能倒退", PLAIN, "--as", "1", "--lang", "zh")
        self.assert_refused("this time is over", PLAIN, "--at", "2020-01-01")
        self.assert_refused("must be a date", PLAIN, "--at", "tomorrow")
        for says, body in (("m.csv: this price list was not sent", {"rules": LISTED}),
                           ("has not been sent", {"parts": base64.b64encode(bytes(32)).decode()})):
            self.assertIn(says, self.api("POST", "/v1/rules",
                                         {**body, "reason": "r"})["error"]["detail"])
        self.assertEqual((self.versions(), self.number("select max(version) from trib.rule_set")),
                         before)

    def test_thousands_of_top_up_rules_are_run_also_after_a_restart(self):
        bonuses = [{"id": f"g{i}", "steps": [{"paid": 5000 - i, "bonus": 1}], "stacks": True} for i in range(5000)]
        version = self.publish({**PLAIN, "top_ups": bonuses})["version"]
        self.wait_for(version, version)
        store = self.chain.store("0101")
        self.chain.kill(store)
        self.chain.start(store)
        self.chain.till("0101", "POST", "/v1/cards", {"card_no": "7001"})
        _, _, answer = self.chain.till("0101", "POST", "/v1/top-ups", {
            "order_no": "T1", "card_no": "7001", "paid": 100, "tender": "cash"})
        self.assertEqual(answer["gives"]["bonus"], 100)
        status, _, answer = self.chain.till("0101", "POST", "/v1/top-ups", {
            "order_no": "T2", "card_no": "7001", "paid": 5000, "tender": "cash"})
        self.assertEqual(status, 201, answer)
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("select kind from trib.exception"), [])

    def test_the_rules_that_a_store_has_sold_by_are_never_given_up_for_older_ones(self):
        version = self.publish(LISTED, listed=price_list(10, "c"))["version"]
        self.wait_for(version, version)
        self.chain.till("0101", "POST", "/v1/cards", {"card_no": "7002"})
        self.assertEqual(self.chain.till("0101", "POST", "/v1/top-ups", {
            "order_no": "T0", "card_no": "7002", "paid": 100, "tender": "cash"})[0], 201)
        store = self.chain.store("0101")
        self.chain.kill(store)
        self.addCleanup(self.chain.start, store)

        def move_parts(by):
            with closing(outputs.database(os.path.join(store["data"], "journal.db"))) as db, db:
                db.execute("UPDATE rule_part SET down_seq = down_seq + ?", (by,))

        move_parts(10**6)
        self.addCleanup(move_parts, -10**6)
        done = subprocess.run(self.chain.command(store), capture_output=True, text=True, timeout=60,
                              check=False)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn(f"rules_in_use_lost version={version}", done.stderr)

    def down_log(self, store, key):
        """The store's down log, to be continued by hand."""
        with open(f"{store['data']}/certificate.bin", "rb") as f:
            payload = messages().Signed.FromString(f.read()).payload
        who = messages().Certificate.FromString(payload)
        log = wire.Log(wire.DOWN, who.node, 1, payload, key, who.chain)
        for item, in self.chain.sql(
                "select encode(d.bytes || coalesce(p.bytes, ''), 'hex') from trib.down_log d left"
                f" join trib.rule_part p on p.hash = d.part where store = {who.node} order by seq"):
            log.append(bytes.fromhex(item))
        return who.node, log

    def test_what_a_store_cannot_trust_or_run_leaves_its_set_in_force(self):
        version = self.publish(PLAIN)["version"]
        self.wait_for(version, version)
        store = self.chain.store("0101")
        key, _ = wire.read_node_keys(f"{self.chain.hq()['data']}/node.keys")
        self.chain.wait_at_rest()  # a later message of HQ would make ours a fork
        node, log = self.down_log(store, key)
        self.chain.kill(self.chain.relay(1))
        relay = BadRelay(self.chain, self.chain.relay(1))
        relay.on_down = lambda batch: []
        relay.start()
        self.addCleanup(relay.end)
        wait_until(lambda: node in relay.routes and self.chain.is_online(store))

        def send(says, step, rules=PLAIN, signer=key, **changes):
            source, first = json.dumps(rules).encode(), log.end + 1
            index = hashlib.sha256(source).digest()
            signed = signer.sign("trib.rules.v1", downs().RuleSet(**{
                "version": version + step, "effective_ms": 0, "source_hash": index, "format": 1,
                "parts": hashlib.sha256(index).digest(), **changes}))
            for body in ({"rule_part": source}, {"rule_part": index},
                         {"rule_set_in_parts": signed.SerializeToString()}):
                log.append(downs().DownMessage(node=node, incarnation=1, seq=log.end + 1, wall_ms=0,
                                               **body).SerializeToString())
            relay.to_store(node, batch=log.batch(first, log.end))
            wait_until(lambda: self.chain.health(store)["down_seq"] == log.end)
            with open(self.chain.log(store["name"]), encoding="utf-8") as f:
                self.assertIn(says, f.read())
            return self.chain.health(store)["rules_version"] - version

        self.assertEqual([send("rules_not_signed_by_hq", 1, signer=wire.SignKey()),
                          send(f"seq={log.end + 3} why=rules_version_goes_backwards", -1),
                          send("too old for these rules", 1, format=99),
                          send("budgets: is not known", 2, {**PLAIN, "budgets": []}),
                          send("a part is missing", 3, parts=bytes(32)),
                          send("not what HQ signed", 4, source_hash=bytes(32))], [0] * 6)
        with open(f"{store['data']}/admin.token", encoding="ascii") as f:
            self.assertIn("rules_refused", str(http(store["url"] + "/v1/doctor", "GET",
                                                    f.read().strip())[2]))
        self.assertEqual(send("rules_received", 5), 5)

        self.chain.kill(store)  # an older program replaces it
        old = wire.read_node_keys(f"{store['data']}/node.keys")[0].sign(
            "trib.health.v1", messages().Health(
                chain=relay.chain_id, node=node, incarnation=1, clock_ms=1, stored_seq=0,
                relayed_seq=0, booked_seq=0, down_seq=0, rules_version=version, software="old"))

        def is_heard():
            relay.to_hq(heartbeat=messages().Heartbeat(clock_ms=1, health=[old]))
            return self.api("GET", "/v1/stores/0101")["software"] == "old"

        wait_until(is_heard)
        self.assertEqual(self.publish(PLAIN)["too_old"], [])
        for options in (["--dry-run"], []):
            published = self.publish(LISTED, *options, listed=price_list(1, "c"))
            self.assertEqual([warning["code"] for warning in published.pop("warnings")], ["never_sold"])
            self.assertEqual(published, {
                "version": version + 2, "overtaken": [], "too_old": [
                    {"store": "0101", "state": "too_old", "rules_version": version,
                     "software": "old"}]})

        old = wire.read_node_keys(f"{store['data']}/node.keys")[0].sign(
            "trib.health.v1", messages().Health(
                chain=relay.chain_id, node=node, incarnation=1, clock_ms=2, stored_seq=0, relayed_seq=0, booked_seq=0,
                down_seq=0, rules_version=version, software="old", rules_format=1))

        def too_old():
            relay.to_hq(heartbeat=messages().Heartbeat(clock_ms=1, health=[old]))
            rules = {**PLAIN, "promotions": [{"id": "off", "type": "fixed", "value": 100}]}
            return [x["store"] for x in self.publish(rules, "--dry-run")["too_old"]]

        wait_until(lambda: too_old() == [])
