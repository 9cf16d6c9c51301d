"""A trib-crm beside each of two trib-hq. The waiting one keeps its records current, and continues a campaign and the
renewals of a day without sending or charging twice.

TRIB_CRM_FAILOVER=1 also runs that day under Patroni, where the primary is killed twice."""

import collections
import glob
import os
import pathlib
import shutil
import unittest

import pytest

import ha_case
from dated_chain import DatedChain
from harness import TOP, http, wait_until
from member_page import PageCase
from message_case import CONSENT, as_uuid
from payment_case import GATEWAYS
from payment_gateways import MERCHANTS
from ports import free_port
from renewal_case import PRICE, RenewalCase, subscribe_all

METHODS = ["wechat", "alipay", "wechat", "alipay", "stored_value"]
SUBSCRIBERS = 60
FAILOVER = "failover = synchronous"


def add_standbys(chain):
    """Give a plain chain a second trib-hq and a second trib-crm; returns both."""
    hq = ha_case.add_standby(chain)
    chain.restart_with(chain.crm(), FAILOVER)
    return hq, chain.add_standby_crm(hq)


def record(crm, name):
    path = pathlib.Path(crm["data"], name)
    return path.read_text("ascii") if path.exists() else ""


@pytest.mark.extended
class Waiting(PageCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.first, (_, cls.second) = cls.chain.crm(), add_standbys(cls.chain)

    def codes(self):
        return {f["code"]: f["state"] for f in self.call("GET", "/v1/doctor")[1]["findings"] if f["check"] == "crm"}

    def wait_equal(self, name):
        wait_until(lambda: record(self.first, name) and
                   sorted(record(self.first, name).splitlines()) == sorted(record(self.second, name).splitlines()))

    def test_waiting_is_a_normal_state(self):
        key = record(self.second, "hq.token")[64:128]

        wait_until(lambda: "crm_standby_ok" in self.codes())
        findings = http(self.second["url"] + "/v1/doctor", token=key)[2]["findings"]

        self.assertFalse(self.chain.is_ready(self.second))
        self.assertEqual((findings[0]["code"], findings[0]["state"]), ("crm_hq_standby", "ok"))
        self.assertNotIn("problem", [f["state"] for f in findings])

    def test_the_doctor_warns_of_a_standby_that_is_missing_or_has_other_keys(self):
        key = pathlib.Path(self.second["data"], "note.key")
        self.chain.kill(self.second)
        self.addCleanup(shutil.copy, pathlib.Path(self.first["data"], "note.key"), key)

        wait_until(lambda: self.codes().get("crm_no_standby") == "warning")
        key.unlink()
        self.chain.start(self.second)
        wait_until(lambda: self.codes().get("crm_standby_differs") == "warning")

    def test_it_follows_the_records_and_gives_them_to_a_database_that_has_lost_them(self):
        leaving, staying = self.members([{}, {}])
        self.reply({"mobile": leaving["phone"], "text": "R"})
        self.send([staying])
        self.chain.tribctl("reader", "add", "old")
        self.chain.tribctl("reader", "remove", "old")
        for name in ("last-send", "opt-outs", "revoked"):
            self.wait_equal(name)
        before = [record(self.second, name) for name in ("last-send", "opt-outs", "revoked")]
        replies = "SELECT * FROM crm.opt_out WHERE source = 'reply'"
        (opt_out,) = self.chain.sql(replies)
        self.chain.kill(self.first)
        self.addCleanup(self.chain.start, self.first)

        # TRUNCATE could deadlock with the standby, which uses these tables each second.
        self.chain.sql("UPDATE crm.sender SET last_send_us = 1;"
                       " DELETE FROM crm.opt_out; DELETE FROM crm.opt_out_line; DELETE FROM crm.revoked")

        wait_until(lambda: self.chain.sql(replies) == [opt_out])
        self.assertEqual([record(self.second, name) for name in ("last-send", "opt-outs", "revoked")], before)
        self.assertEqual(self.chain.sql("SELECT last_send_us FROM crm.sender"), [["1"]])  # it has not taken over

    def test_a_late_lift_of_the_other_folder_ends_only_an_older_opt_out(self):
        older, newer = "a" * 32, "b" * 32
        lines = {"first": [(older, "link", 1700000001), (newer, "link", 1700000003)],
                 "second": [(older, "lift", 1700000002), (newer, "lift", 1700000002)]}
        opted_out = f"SELECT encode(recipient, 'hex') FROM crm.opt_out WHERE recipient IN ('\\x{older}', '\\x{newer}')"

        for name, count in (("first", 2), ("second", 1)):
            crm = getattr(self, name)
            self.chain.kill(crm)
            with open(f"{crm['data']}/opt-outs", "a", encoding="ascii") as f:  # lines without a counter
                f.writelines(f"{who} marketing {source:5} {at:<14}\n" for who, source, at in lines[name])
            self.chain.start(crm)
            wait_until(lambda count=count: len(self.chain.sql(opted_out)) == count)
        self.wait_equal("opt-outs")
        self.chain.kill(self.first)
        self.chain.start(self.first)
        self.let_sender_run()

        self.assertEqual(self.chain.sql(opted_out), [[newer]])

    def test_it_calls_online_on_another_machine_only_with_that_agent_s_key(self):
        address, config = f"127.0.0.1:{free_port()}", pathlib.Path(self.first["config"])
        self.chain.restart_with(self.online, f"lan_listen = {address}")
        pin = http(self.online["url"] + "/v1/lanes/pair", "POST", record(self.online, "admin.token").strip(),
                   {"lane": 9})[2]["tls_pin"]
        others = [line for line in config.read_text("utf-8").splitlines() if not line.startswith("online")]

        for its_pin, code in ((f"sha256//{'A' * 43}=", "crm_online_failing"), (pin, "crm_online_ok")):
            self.chain.kill(self.first)
            config.write_text("\n".join([*others, f"online = {address}", f"online_pin = {its_pin}\n"]), "utf-8")
            self.chain.start(self.first)
            wait_until(lambda code=code: code in self.codes())


class Day:
    """The day on which all subscriptions are due, with a campaign for all members. Until the last takeover, trib-crm
    makes one call a second for renewals, and the provider does not respond to one SMS of each campaign."""

    def prepare(self):
        rows = [{"card_no": f"6333{n:08d}", "member": {"phone": f"139{n + 10 ** 7:08d}", "consent": CONSENT},
                 **({"principal": PRICE} if METHODS[n % 5] == "stored_value" else {})} for n in range(SUBSCRIBERS)]
        self.assertEqual(self.call("POST", "/v1/imports", {"rows": rows, "reason": "a test"})[0], 200)
        for row in rows:
            self.buy_month(row)
        self.phones = [row["member"]["phone"] for row in rows]
        self.slow = self.members([{}, {}])
        self.chain.tribctl("crm", "add-template", f"{TOP}/deploy/examples/crm/templates/we-miss-you.json")
        self.settle()
        for day in ("03-08", "03-15", "03-22"):
            self.begin_day(day)
        merchants = " ".join(f"WHEN '{gateway}' THEN '{number}'" for gateway, number in MERCHANTS.items())
        for code, method in subscribe_all(self.chain, merchants=merchants, price=PRICE, methods=METHODS):
            if method in GATEWAYS:
                self.gateways.add_agreement(method, code, f"{self.public}/callbacks/{method}", PRICE, day="2027-04-01")
        for day in ("03-24", "03-29"):
            self.go_to(day)

    def start_crm(self):
        """On the last day, the subscriptions wait until the test makes them due."""
        if self.now.day == 31:
            self.chain.sql("UPDATE crm.subscription SET due_at = '2027-03-31 20:00+08'")
        super().start_crm()

    def start_work(self, name, half):
        """Start a campaign and the renewals for half of the members. Returns when both are under way."""
        charges, slow = len(self.gateways.charges), self.slow[half]
        cards = [no for no in self.chain.card_numbers().values() if no.startswith("6333") and int(no) % 2 == half]
        accounts = f"SELECT account FROM book.card WHERE {self.chain.is_card(*cards)}"
        terms = {"id": name, "trigger": "daily", "segment": {"tags": [name]}, "repeat_days": 180, "limit": 100,
                 "reward": {"bonus": 2000, "days": 30}, "template": "we-miss-you", "channels": ["sms"]}
        self.providers.faults[slow["phone"]] = "stall"
        self.chain.sql(f"UPDATE crm.member SET tags = '{{{name}}}'"
                       f" WHERE account IN ({accounts}) OR account = '{as_uuid(slow['account'])}'")
        wait_until(lambda: http(f"{self.active()[0]['url']}/v1/campaigns", "POST", self.chain.hq()["token"],
                                {"campaign": terms, "reason": "a test"})[0] == 202)
        wait_until(lambda: self.providers.received(slow["phone"]), 120)
        self.chain.sql(f"UPDATE crm.subscription SET due_at = now() WHERE account IN ({accounts})")
        wait_until(lambda: len(self.gateways.charges) > charges)

    def active(self):
        """(trib-hq, trib-crm)"""
        return wait_until(lambda: next((pair for pair in self.pairs if all(map(self.chain.is_ready, pair))), None), 120)

    def other_than(self, pair):
        return self.pairs[self.pairs[0] == pair]

    def test_nothing_is_sent_or_charged_twice(self):
        self.prepare()
        self.pairs = self.add_pair()
        for _, crm in self.pairs:
            self.chain.restart_with(crm, "renewal_calls_per_second = 1")
        self.begin_day("03-31")
        wait_until(lambda: http(f"{self.active()[0]['url']}/v1/crm/settings/sms", "POST", self.chain.hq()["token"],
                                {"reason": "The standby must get this form."})[2].get("outcome") == {"changed": 1})

        self.start_work("first", 0)
        self.fail_without_crm()
        self.start_work("second", 1)
        lost, last = self.active(), self.other_than(self.active())
        self.chain.restart_with(last[1], "renewal_calls_per_second = 100000")
        self.fail_with_crm(*lost)
        wait_until(lambda: self.chain.is_ready(last[1]), 120)
        wait_until(lambda: all(pathlib.Path(crm["data"], "settings/sms").exists() for _, crm in self.pairs))
        wait_until(lambda: self.chain.sql("SELECT count(*) FROM crm.outbox WHERE campaign IS NOT NULL") ==
                   [[str(SUBSCRIBERS + 2)]], 120)
        self.settle()
        for _ in range(3):
            self.wait_minutes(3)

        self.check_renewals()
        self.check_campaigns()
        self.assertEqual(self.chain.tribctl("books", "check")["differences"], [])

    def check_renewals(self):
        paid = collections.Counter(o["agreement"] for o in self.gateways.orders.values() if o["state"] == "SUCCESS")
        sold = self.chain.sql("SELECT count(*), count(DISTINCT account) FROM trib.membership"
                              " JOIN trib.store s USING (store) WHERE s.code = 'ONLINE'")
        # A request that the kill has kept from leaving is repeated on the next day.
        lost = int(self.chain.sql("SELECT count(*) FROM crm.payment WHERE subscription IS NOT NULL"
                                  " AND state <> 'credited'")[0][0])
        print(f"charged {collections.Counter(paid.values())}, sold {sold}, waiting for tomorrow {lost}")
        self.assertEqual(set(paid.values()), {1})
        self.assertEqual(sold, [[str(len(paid) + SUBSCRIBERS // 5)] * 2])
        self.assertEqual(len(paid) + lost, SUBSCRIBERS * 4 // 5)
        self.assertEqual(self.gateways.violations, [])

    def check_campaigns(self):
        phones = self.phones + [member["phone"] for member in self.slow]
        offers = collections.Counter(m["to"] for m in self.providers.inbox if "bonus" in m["values"])
        states = dict(self.chain.sql("SELECT state, count(*) FROM crm.outbox WHERE campaign IS NOT NULL GROUP BY 1"))
        print(f"offers {collections.Counter(offers.values())}, states {states}")
        self.assertEqual(set(offers.values()), {1})
        self.assertLessEqual(states.keys(), {"sent", "unknown"})
        self.assertEqual(sum(map(int, states.values())), len(phones))
        self.assertGreaterEqual(len(offers), int(states["sent"]))
        self.assertEqual([self.states_of(member) for member in self.slow], [["sent"], ["unknown"]])
        self.assertEqual(self.chain.sql("SELECT count(*), count(DISTINCT account) FROM book.reward"),
                         [[str(len(phones))] * 2])

    def states_of(self, member):
        return self.chain.sql(f"SELECT state FROM crm.outbox WHERE account = '{as_uuid(member['account'])}'")[0]


@pytest.mark.extended
@pytest.mark.race
class OneDatabase(Day, RenewalCase):
    def add_pair(self):
        return [(self.chain.hq(), self.chain.crm()), add_standbys(self.chain)]

    def fail_without_crm(self):
        """The trib-crm beside a dead trib-hq commits its last outcome, and gives way."""
        hq, crm = self.pairs[0]
        self.chain.kill(hq)
        wait_until(lambda: "no longer active" in pathlib.Path(self.chain.log(crm["name"])).read_text("utf-8"))
        self.providers.release()
        wait_until(lambda: self.chain.process(crm["name"]).pid is None)
        self.assertEqual(self.active(), self.pairs[1])
        ha_case.start_standby(self.chain, hq)
        self.chain.start(crm)

    def fail_with_crm(self, hq, crm):
        self.chain.kill(crm)
        self.chain.kill(hq)


class DatedHaChain(DatedChain, ha_case.HaChain):
    """Patroni does not recognise a server that has started at a moved time, so no server is started again."""

    def has_fake_clock(self, name):
        return name not in ("postgres", "etcd", "hq") and not name.startswith("pg-")

    def _patroni_config(self, node):
        config, folder = super()._patroni_config(node), pathlib.Path(f"{node['data']}.bin")
        folder.mkdir()
        library = shutil.copy(os.path.join(self.programs, "deploy/postgres-clock.so"), folder)
        self.set_clock("postgres", 0)
        for program in pathlib.Path(max(glob.glob("/usr/lib/postgresql/*/bin"))).iterdir():
            if program.name != "postgres":
                (folder / program.name).symlink_to(program)
                continue
            (folder / "postgres").write_text(
                f'#!/bin/sh\nLD_PRELOAD={library} TRIB_CLOCK_FILE={self._clock("postgres")} exec {program} "$@"\n')
        for path in (folder, library, folder / "postgres"):
            os.chmod(path, 0o755)
        config["postgresql"]["bin_dir"] = str(folder)
        return config


@pytest.mark.extended
@pytest.mark.race
@ha_case.needs_patroni
@unittest.skipUnless(os.environ.get("TRIB_CRM_FAILOVER"), "TRIB_CRM_FAILOVER is not set")
class UnderPatroni(Day, RenewalCase):
    @staticmethod
    def new_chain():
        return DatedHaChain("2027-03-01")

    def add_pair(self):
        hq, standby = self.chain.active_hq(), self.chain.standby_hq()
        return [(hq, self.chain.crm()), (standby, self.chain.add_standby_crm(standby))]

    def fail_without_crm(self):
        """Either trib-hq may continue. We restart what exits, as systemd would."""
        def is_whole():
            for node in (node for pair in self.pairs for node in pair):
                if self.chain.process(node["name"]).pid is None:
                    self.chain.start(node)
            return ([self.chain.role(hq) for hq, _ in self.pairs].count("standby") == 1 and
                    all(self.chain.is_ready(hq) == self.chain.is_ready(crm) for hq, crm in self.pairs) and
                    self.chain.sql("SELECT count(*) FROM pg_stat_activity"
                                   " WHERE application_name LIKE 'trib-crm records %'") == [["2"]])

        self.chain.kill(self.chain.primary())
        self.providers.release()
        self.chain.wait_replicated()
        wait_until(is_whole, 120)

    def fail_with_crm(self, hq, crm):
        for node in (self.chain.primary(), crm, hq):
            self.chain.kill(node)
