"""One approval turns a list of stores into their tokens and managers' codes. `tribctl store enroll --file` runs
against a chain with dual approval, and real hosts use what it prints."""

import collections
import csv
import datetime
import json
import os
import pathlib
import shutil
import subprocess
import time
import unittest

import pytest

from enrol_case import REASON, EnrolCase, Host
from harness import BUILD, http, wait_until
from hq_case import WHY

HEADINGS = "store,region,entity,name,manager\n"


class ListCase(EnrolCase):
    """zhao proposes, and qian approves."""

    staff = {"zhao": "operations", "qian": "operations"}

    def setUp(self):
        """A token has the address of its relay, which HQ learns only when that has connected."""
        super().setUp()
        self.chain.wait_at_rest()

    def write(self, text, encoding="utf-8"):
        path = pathlib.Path(self.chain.dir, "stores.csv")
        path.write_text(text, encoding)
        return path

    def new_list(self, n):
        """Returns (the stores' codes, the file)."""
        stores = [self.new_store() for _ in range(n)]
        return stores, self.write(HEADINGS + "".join(f"{s},1,甲公司,第{s}店,店长{s}\n" for s in stores))

    def enroll(self, path, *options, status=0):
        return self.tribctl("zhao", "store", "enroll", "--file", path, *options, *REASON, status=status)

    def printed(self, who, *args):
        """What tribctl prints for that user."""
        return subprocess.run([self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], *args],
                              env={**os.environ, "TRIB_TOKEN": self.tokens[who]}, capture_output=True,
                              encoding="utf-8", check=True).stdout

    def approve(self, path, *options):
        proposal = self.enroll(path, *options, status=6)
        self.expect(200, "qian", f"POST proposals/{proposal['id']}/approve", {})
        return proposal

    def issue_list(self, path, *options):
        self.approve(path, *options)
        return self.enroll(path, *options)

    def count(self, table):
        return int(self.chain.sql(f"SELECT count(*) FROM trib.{table}")[0][0])

    def open_counter(self, item):
        """Enrol a host with the item's token, and return the URL of its counter."""
        host = Host(self, counter="yes", console_dir=f"{BUILD}/console")
        self.assertEqual(host.run("enroll", item["token"])[0], 0)
        host.start()
        return host.endpoints()["http"]

    def pair(self, url, item):
        return http(url + "/v1/pair", "POST", None, {"code": item["manager_code"], "pin": "730518"},
                    {"Trib-Console": "1", "Origin": url})[0] < 300


@pytest.mark.slow
class Lists(ListCase):
    def test_two_codes_with_the_same_hash_get_different_node_numbers(self):
        self.assertEqual(self.chain.sql("SELECT trib.node_for('S1591') = trib.node_for('S1816')"), [["t"]])

        items = self.issue_list(self.write("store,region\nS1591,1\nS1816,1\n"), "--new-form")

        self.assertEqual([item["store"] for item in items], ["S1591", "S1816"])

    def test_300_stores_get_300_tokens_with_one_approval(self):
        stores, path = self.new_list(300)
        proposals, began = self.count("proposal"), time.monotonic()

        proposal = self.approve(path, "--days", 30)
        items = self.enroll(path, "--days", 30)

        print(f"300 stores, from the proposal to the tokens: {time.monotonic() - began:.2f} s")
        self.assertEqual([store["store"] for store in proposal["stores"]], stores)
        self.assertEqual(self.count("proposal"), proposals + 1)
        self.assertEqual([(item["store"], item["manager"]) for item in items], [(s, f"店长{s}") for s in stores])
        self.assertEqual([len({item[field] for item in items}) for field in ("token", "manager_code")], [300, 300])
        left = datetime.datetime.fromisoformat(items[0]["expires_at"]).timestamp() - time.time()
        self.assertEqual(round(left / 86400), 30)
        self.assertEqual(self.count("enroll_code WHERE expires_at > now() + interval '29 days'"), 300)
        url = self.open_counter(items[-1])
        wait_until(lambda: self.pair(url, items[-1]), every=0.5, what="the manager's code")
        self.assertNotIn(items[0]["token"], json.dumps(self.expect(200, "qian", f"GET proposals/{proposal['id']}")))

    def test_the_same_list_again_renews_only_the_stores_that_have_not_enrolled(self):
        _, path = self.new_list(2)
        first, second = self.issue_list(path)
        url = self.open_counter(first)

        kept, renewed = self.issue_list(path)

        self.assertEqual(kept, {"store": first["store"], "name": first["name"], "state": "enrolled"})
        wait_until(lambda: self.pair(url, first), every=0.5, what="the first manager's code")
        self.assertIn("a newer one has replaced it", Host(self).run("enroll", second["token"])[1])
        url = self.open_counter(renewed)
        wait_until(lambda: self.pair(url, renewed), every=0.5, what="the new manager's code")
        self.assertEqual([item["state"] for item in self.enroll(path)], ["enrolled"] * 2)

    def test_a_renewal_for_another_manager_ends_the_first_one_s_code(self):
        store = self.new_store()
        self.issue_list(self.write(f"store,region\n{store},1\n"))

        self.issue_list(self.write(f"store,region,manager_staff\n{store},1,2\n"))

        self.assertEqual(self.chain.sql("SELECT staff FROM trib.staff JOIN trib.store s USING (store) "
                                        f"WHERE s.code = '{store}' AND code_hash IS NOT NULL"), [["2"]])

    def test_a_list_that_changes_after_its_approval_needs_a_new_one(self):
        _, path = self.new_list(2)
        approved, codes = path.read_text("utf-8"), self.count("enroll_code")
        self.approve(path)

        for changed in (approved + "8999,1,,,\n", approved.replace("甲", "乙"), approved.replace(",店长", ",小偷")):
            self.assertEqual(self.enroll(self.write(changed), status=6)["state"], "waiting")
        self.assertEqual(self.enroll(self.write(approved), "--days", 30, status=6)["state"], "waiting")

        self.assertEqual(self.count("enroll_code"), codes)
        self.assertEqual(len(self.enroll(path)), 2)
        self.assertEqual(self.enroll(path, status=6)["state"], "waiting")

    def test_a_wrong_list_is_refused_before_anybody_approves_it(self):
        before = self.count("proposal"), self.count("store")

        for text, status, words in (
                ("store,region\n7001,1\n7002,1\n7001,2\n", 1, "line 4: store 7001 is in line 2 too"),
                ("store,regoin\n7001,1\n", 1, "'regoin' is unknown"),
                ("store,region,name\n7001,1,Lake, West\n", 1, "line 2: a value has no heading"),
                ("store,region\n7001,\n", 1, "'region' is missing"),
                ("store,region,cutoff\n7001,1,24:00\n", 1, "'cutoff' cannot be '24:00'"),
                ("store,region\n", 1, "lists no store"),
                ("store,region\n7001,1\n701,1\n", 2, "is '701' a typo?"),
                ("store,region\n7001,1\n7002,9\n", 1, "Region 9 has no relay"),
                ("store,region,phone\n7001,1,\n7002,1,none\n", 1, "store 7002: write a phone number"),
                ("store,region,time_zone\n7001,1,CST\n", 1, "time zone of store 7001")):
            with self.subTest(words):
                self.assertIn(words, self.enroll(self.write(text), status=status))
        one = {"store": "7001", "region": 1}
        self.expect("store_listed_twice", "zhao", "POST enrollments", {"stores": [one, one], **WHY})
        self.expect("bad_value", "zhao", "POST enrollments", {"stores": [one], "days": 31, **WHY})

        self.assertEqual((self.count("proposal"), self.count("store")), before)

    def test_a_list_is_refused_if_its_tokens_would_not_name_the_relay(self):
        relay = Host(self, "trib-relay", listen="127.0.0.1:0", enroll_listen="127.0.0.1:0", advertise="0.0.0.0")
        token = self.permitted("zhao", "POST regions/7/enroll", WHY)["token"]
        self.assertEqual(relay.run("enroll", token)[0], 0)
        relay.start()
        wait_until(lambda: self.count("region WHERE region = 7 AND enroll_endpoint IS NOT NULL"), what="the relay")

        refusal = self.enroll(self.write(f"store,region\n{self.new_store()},7\n"), status=1)

        self.assertIn("Set advertise in its relay.conf", refusal)

    def test_the_table_of_proposals_counts_a_list_s_stores(self):
        _, path = self.new_list(3)
        proposal = self.enroll(path, status=6)["id"]

        rows = csv.DictReader(self.printed("qian", "proposal", "list", "-o", "csv").splitlines())

        self.assertEqual([row["stores"] for row in rows if row["id"] == str(proposal)], ["3"])

    def test_a_list_does_not_make_a_cashier_a_manager(self):
        (store,), path = self.new_list(1)
        self.permitted("zhao", f"POST stores/{store}/enroll", {"region": 1, **WHY})
        self.expect(201, "zhao", f"POST stores/{store}/staff", {"staff": "1", "name": "A", "rights": ["sell"], **WHY})

        self.assertIn("disabled or no manager", self.enroll(path, status=1))

    @pytest.mark.quick
    def test_a_file_of_a_chinese_excel_sets_all_fields(self):
        store = self.new_store()
        path = self.write("门店编号,区域,法人主体,店名,英文店名,电话,时区,营业日开始时间,店长,店长工号\r\n"
                          f'{store},2,乙公司,湖滨店,"Lake, West",021-6321 0000,Asia/Urumqi,4:30,周敏,77\r\n', "gb18030")

        (item,) = self.issue_list(path)

        shown = self.expect(200, "zhao", f"GET stores/{store}")
        self.assertEqual([shown[field] for field in ("region", "entity", "name", "phone", "time_zone", "cutoff_min")],
                         [2, "乙公司", {"zh": "湖滨店", "en": "Lake, West"}, "021-6321 0000", "Asia/Urumqi", 270])
        self.assertEqual((item["manager"], item["manager_staff"]), ("周敏", "77"))

    def test_after_a_kill_before_the_answer_the_same_list_gives_each_store_one_valid_token(self):
        stores, path = self.new_list(3)
        self.approve(path)
        with self.chain.fault("enroll_list.after_commit:1"):
            self.chain.kill(self.chain.hq())
            self.chain.start(self.chain.hq())
        self.enroll(path, status=3)
        wait_until(lambda: self.chain.process("hq").pid is None)
        self.assertEqual(self.count(f"store WHERE code = '{stores[-1]}'"), 1)
        self.chain.start(self.chain.hq())

        items = self.issue_list(path)

        valid = collections.Counter(code for code, in self.chain.sql(
            "SELECT s.code FROM trib.enroll_code JOIN trib.store s USING (store) WHERE expires_at > now()"))
        self.assertEqual([valid[store] for store in stores], [1, 1, 1])
        self.assertEqual(Host(self).run("enroll", items[0]["token"])[0], 0)

    @unittest.skipUnless(shutil.which("zbarimg"), "needs zbar-tools")
    def test_a_scanner_reads_the_token_from_the_printed_qr_code(self):
        _, path = self.new_list(1)
        self.approve(path)

        printed = self.printed("zhao", "store", "enroll", "--file", path, *REASON)

        rows = [" ".join(str(int(c in dark)) for c in line for _ in range(4))
                for line in printed.splitlines() if line and set(line) <= set(" ▀▄█")
                for dark in ("▀█", "▄█") for _ in range(4)]
        picture = pathlib.Path(self.chain.dir, "code.pbm")
        picture.write_text(f"P1\n{len(rows[0].split())} {len(rows)}\n" + "\n".join(rows) + "\n", "ascii")
        token = subprocess.run(["zbarimg", "--raw", "-q", picture], capture_output=True, text=True, check=True).stdout
        self.assertIn(token.strip(), printed)
        self.assertEqual(Host(self).run("enroll", token)[0], 0)
