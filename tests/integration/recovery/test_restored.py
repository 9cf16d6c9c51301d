"""Shows what the doctor reports after HQ's database was restored from a dump on another server."""

import os
import shutil
import subprocess

import pytest

from doctor_case import Examining
from harness import TOP, Chain, scratch_dir, wait_until
from programs import pick_psql, run_program

POSTGRES = f"{TOP}/deploy/postgres.sh"


@pytest.mark.extended
class Restored(Examining):
    """A chain, and a second server of PostgreSQL."""

    def setUp(self):
        self.chain = Chain(stores=1, regions=1, own_cluster=True)
        self.chain.__enter__()
        self.addCleanup(self.chain.__exit__, None, None, None)
        self.dir = scratch_dir()
        self.addCleanup(shutil.rmtree, self.dir, ignore_errors=True)
        run_program([POSTGRES, "start", self.dir])
        self.addCleanup(run_program, [POSTGRES, "stop", self.dir, "immediate"])
        self.postgres = run_program([POSTGRES, "conninfo", self.dir]).strip()

    def sell(self, order):
        """A store's sale, which it has stored."""
        status, _, answer = self.chain.till("0101", "POST", "/v1/top-ups", {
            "order_no": order, "card_no": "6001", "paid": 1000, "tender": "cash"})
        self.assertEqual(status, 201, answer)

    def copy(self):
        """Restore a dump on the second server. Its roles are lost, so some statements fail."""
        dump = run_program([os.path.join(os.path.dirname(pick_psql()), "pg_dump"),
                            self.chain.hq()["postgres"]])
        subprocess.run([pick_psql(), "-Xq", "-d", self.postgres], input=dump, text=True,
                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=True)

    def move(self):
        """HQ works with the second server from now on."""
        self.chain.restart_with(self.chain.hq(), f"postgres = {self.postgres}")

    def wait_codes(self, node, *codes):
        """Wait until the node has these findings, among others; returns all."""
        found = {}

        def has_them():
            found.clear()
            found.update(self.examine("--config", node["config"]))
            return set(codes) <= set(found)

        wait_until(has_them, 60, f"{codes} are found, which")
        return found

    def test_roles_that_were_no_part_of_the_dump_are_reported_and_come_back(self):
        self.copy()
        self.move()
        found = self.wait_codes(self.chain.hq(), "roles_lost", "regions_ok")
        self.assertEqual(found["roles_lost"]["names"],
                         "tributary_crm, tributary_finance, tributary_report, tributary_users")
        run_program([self.chain.program("tribctl"), "db", "migrate", "--postgres", self.postgres,
                     "--dir", f"{TOP}/migrations"])
        self.assertNotIn("roles_lost", self.wait_codes(self.chain.hq(), "schema_ok"))
        for role, view in (("finance", "card"), ("finance", "store_day"), ("report", "day_seal")):
            run_program([pick_psql(), "-Xq", "-v", "ON_ERROR_STOP=1", "-d", self.postgres, "-c",
                         f"set role tributary_{role}; select * from book.{view}"])

    def test_an_entry_that_names_rules_which_an_old_copy_lacks_is_booked(self):
        self.assertEqual(self.chain.till("0101", "POST", "/v1/cards", {"card_no": "6001"})[0], 201)
        self.sell("T1")
        self.chain.wait_booked()
        self.copy()
        version = self.chain.publish_rules(f"{TOP}/deploy/examples/rules/example.json")
        wait_until(lambda: self.chain.health(self.chain.store("0101"))["rules_version"] == version,
                   60, "the store has the rules, which")
        self.move()
        self.sell("T2")
        self.chain.wait_booked()
        self.assertNotIn("store_quarantined", self.wait_codes(self.chain.hq(), "exceptions_open"))
        self.assertEqual(sorted(x["kind"] for x in self.chain.tribctl("exception", "list")),
                         ["audit_log_cut", "books_restored"])
