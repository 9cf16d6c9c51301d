"""Shared code for the tests in which HQ's database is restored from an older backup."""

import contextlib
import os
import pathlib
import shutil
import subprocess

from assignment_case import RelayChain
from doctor_case import Examining
from harness import http, wait_until
from incarnations_case import REASON, IncarnationsCase
from programs import pick_psql, run_program


def restart_all_but(chain, host):
    """PostgreSQL and all running daemons stop together, as in a power cut. All start again, except this host."""
    nodes = [node for node in chain.nodes() if chain.process(node["name"]).pid]
    for node in reversed(nodes):
        chain.kill(node)
    chain._postgres("stop", "immediate")
    chain._postgres("start")
    for node in nodes:
        if node["name"] != host["name"]:
            chain.start(node)


class BackedUpChain(RelayChain):
    """A chain whose database and relays can be put back to an earlier state."""

    def dump(self):
        return run_program([os.path.join(os.path.dirname(pick_psql()), "pg_dump"), self.hq()["postgres"]])

    def load(self, dump):
        """Replace the database by the dump. HQ does not run."""
        script = ("\\connect postgres\nDROP DATABASE tributary WITH (FORCE); CREATE DATABASE tributary;\n"
                  f"\\connect tributary\n{dump}")
        subprocess.run([pick_psql(), "-Xq", "-v", "ON_ERROR_STOP=1", "-d", self.hq()["postgres"]],
                       input=script, text=True, stdout=subprocess.DEVNULL, check=True)

    def restore(self, dump):
        self.kill(self.hq())
        self.load(dump)
        self.start(self.hq())

    @contextlib.contextmanager
    def hq_machine_off(self, *settings):
        """Meanwhile neither HQ nor PostgreSQL runs. Yields the folder of the cluster."""
        if self.process("hq").pid:
            self.kill(self.hq())
        self._postgres("stop", "immediate")
        yield pathlib.Path(self.dir, "pg/data")
        self._postgres("start", *settings)
        wait_until(lambda: self.sql("SELECT pg_is_in_recovery()") == [["f"]])
        self.start(self.hq())

    def reboot_hq(self):
        with self.hq_machine_off():
            pass

    def renew_watermarks(self, *hosts):
        """Return when these hosts and their relays have HQ's present watermark. A new link begins with it."""
        self.kill(self.hq())
        wait_until(lambda: all(self.health(host)["hq"] == "offline" for host in hosts))
        self.start(self.hq())
        wait_until(lambda: all(self.health(host)["hq"] == "online" for host in hosts))

    def save_relay(self, region):
        relay = self.relay(region)
        self.kill(relay)
        shutil.copytree(relay["data"], relay["data"] + ".night")
        self.start(relay)

    def restore_relay(self, region):
        relay = self.relay(region)
        self.kill(relay)
        shutil.rmtree(relay["data"])
        shutil.copytree(relay["data"] + ".night", relay["data"])
        self.start(relay)

    def add_region(self, region):
        self._create_relay(region)
        self._save()

    def state_of_books(self):
        """(state, epoch)"""
        health = http(f"{self.hq()['url']}/v1/health")[2]
        return health["books"], health["hq_epoch"]

    def wait_books(self, state="verified", epoch=2):
        """Wait until the books are in this state, and at least in this epoch. If HQ may decide in that state, also wait
        until it has booked its recovered decisions about cards, which the state does not cover."""
        def has_come():
            now = self.state_of_books()
            return now[0] == state and now[1] >= epoch

        wait_until(has_come, 180, f"the books are {state}, which")
        if state in ("verified", "going_on"):
            wait_until(lambda: not self.sql("SELECT 1 FROM trib.card_redo_ready"), what="all is booked again, which")

    def wait_in_books(self):
        """Wait until the books have all entries of all stores. A host cannot know that: it has old acks."""
        def has_all():
            booked = dict(self.sql("SELECT code, booked_seq FROM trib.incarnation i JOIN trib.store"
                                   " USING (store) WHERE i.state = 'active'"))
            return all(booked.get(s["store"]) == str(self.health(s)["seq"]["stored"]) for s in self.stores())

        wait_until(has_all, 180, "all is in the books, which")

    def forget(self, host):
        """Nobody waits for this host any more."""
        self.state["stores"] = [s for s in self.stores() if s["name"] != host["name"]]
        self._save()


class RestoreCase(IncarnationsCase, Examining):
    """Each test has a chain of its own: stores a and b in region 1, c and d in region 2."""

    @classmethod
    def setUpClass(cls):
        pass

    def setUp(self):
        self.chain = self.enterContext(BackedUpChain(stores=4, regions=2, online_wait_ms=3000))
        self.a, self.b, self.c, self.d = map(self.chain.store, ("0101", "0102", "0201", "0202"))

    def insist(self, host, path, **body):
        """An order that needs HQ. It is repeated while a link is not up again."""
        body["order_no"] = f"o{next(self.numbers)}"

        def attempt():
            status, answer = self.ask(host, "POST", path, body, {"Idempotency-Key": f"key-{next(self.numbers)}"})
            return answer if status == 201 else None

        return wait_until(attempt, 120, f"{path} at {host['name']} succeeds, which")

    def spend(self, host, card, amount):
        return self.insist(host, "sales", card_no=card, amount=amount)

    def night(self):
        """A dump with all that has happened so far."""
        self.chain.wait_in_books()
        return self.chain.dump()

    def finds(self, *codes):
        """Wait until the doctor finds these at HQ; returns all findings."""
        def found():
            findings = self.examine("--config", self.chain.hq()["config"])
            return findings if set(codes) <= set(findings) else None

        return wait_until(found, 90, f"{codes} are found, which")

    def awaited_regions(self):
        """The regions that HQ waits for, according to its doctor."""
        hq = self.chain.hq()
        found = http(f"{hq['url']}/v1/doctor", "GET", hq["token"])[2]["findings"]
        return sorted(f["region"] for f in found if f["code"] == "region_awaited")

    def resume_without_region_2(self, dump):
        self.chain.wait_in_books()
        self.chain.cut(self.chain.relay(2), "reset")
        self.chain.restore(dump)
        wait_until(lambda: self.awaited_regions() == [2])
        self.chain.tribctl("books", "resume", *REASON)
        wait_until(lambda: self.chain.state_of_books()[0] in ("verified", "going_on"))

    def heal_region_2(self, epoch=2):
        self.chain.heal(self.chain.relay(2))
        self.chain.wait_books(epoch=epoch)

    def refused(self, said, *args):
        status, text = self.chain.tribctl_status(*args, *REASON)
        self.assertNotEqual(status, 0, text)
        self.assertIn(said, text)

    def prove(self, *exceptions, loss=0):
        self.chain.wait_in_books()
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)
        found = self.chain.tribctl("exception", "list")
        self.assertEqual(sorted(x["kind"] for x in found), sorted(exceptions), found)
        self.assertEqual(self.chain.sql("SELECT * FROM trib.holding WHERE principal < 0 OR bonus < 0"), [])
        self.assertEqual(self.chain.sql(
            "SELECT coalesce(sum(debit - credit), 0) FROM book.trial_balance WHERE unit = 'money'"
            " AND ledger_account LIKE 'chain_loss%'"), [[str(loss)]])
        for host in self.chain.stores():
            self.assertNotIn("down_fork", str(self.chain.health(host)))
