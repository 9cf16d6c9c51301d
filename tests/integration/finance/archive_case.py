"""What the tests of the archive share: a chain that has traded in March 2024, and whose clocks show June 2025.

March is closed and its logs are packed, so all of it is due for the archive."""

import contextlib
import json
import subprocess
import unittest

from approvers import Approvers
from clock_host import FAKETIME
from dated_chain import DatedChain
from doctor_case import Examining
from harness import http, wait_until
from incarnations_case import REASON, IncarnationsCase, findings
from programs import pick_psql
from prometheus import Metrics
from tier_rules import TEA, publish

MONTH, OLD_DAY, TODAY = "2024-03", "2024-03-11", "2025-06-10"
RULES = {
    "name": "archive",
    "account_types": [{"name": "default", "idle_days": 2000}],
    "top_ups": [{"id": "bonus", "steps": [{"paid": 50000, "bonus": 10000}], "bearer": {"hq": 50}}],
    "packages": [{"id": "wash", "uses": 10, "list": 1500, "price": 12000}],
    "promotions": [{"id": "welcome", "type": "fixed", "value": 300, "when": {"first_purchase": True}}],
}
PACK = """UPDATE trib.packing SET packed_until = NULL;
    DO $$ BEGIN WHILE trib.pack_logs(current_date + 3) LOOP END LOOP; END $$"""
LIVE_SALES = f"""SELECT count(*) FROM trib.journal j, unnest(j.kind, j.bytes) e(kind, bytes)
    WHERE j.business_day = '{OLD_DAY}' AND e.kind = 36 AND e.bytes IS NOT NULL"""


class UsedCard:
    """A card of store 0101: `top_up` is of 50000, and `own` and `away` are sales in 0101 and 0102."""

    def __init__(self, case):
        self.no = f"6000{next(case.numbers):06d}"
        self.account = case.call(case.a, "cards", card_no=self.no)["account"]
        self.where = f"account = trib.parse_account('{self.account}')"
        self.top_up = case.top_up(case.a, self.no, 50000)
        self.own = case.sell(case.a, self.no, 10000, lines=TEA)
        case.wait_for(case.a)
        self.away = case.sell(case.b, self.no, 10000, lines=TEA)


@unittest.skipUnless(FAKETIME, "libfaketime is not installed")
class ArchiveCase(IncarnationsCase, Examining):
    """Stores a (0101) and b (0102). Each test takes cards of its own with old_card()."""

    n_cards = 8

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(DatedChain(OLD_DAY))
        cls.a, cls.b = cls.chain.store("0101"), cls.chain.store("0102")
        publish(cls.chain, RULES)
        case = cls()
        cls.cards = [UsedCard(case) for _ in range(cls.n_cards)]
        case.trade_in_march()
        case.pack()
        case.go_to_june()
        cls.approvers = Approvers(cls.chain)
        case.close_march()
        cls.new_card = UsedCard(case)  # so that a newer message is covered, and a newer booking exists
        case.pack()

    def setUp(self):
        pass

    def trade_in_march(self):
        """Refunds, a cancellation and a package, which stay live, and a sale without a card."""
        card = self.__class__.refunded = UsedCard(self)
        self.refund(self.a, card.own, amount=5000)
        self.refund(self.a, card.away)
        self.call(self.a, f"orders/{self.sell(self.a, card.no, 70)['order_no']}/cancel", 200, verb="sale")
        self.__class__.package = self.top_up(self.a, card.no, 12000, package="wash")
        self.order(self.a, "sales", walk_in=True, amount=900, tenders=[{"type": "cash", "amount": 900}])

    def go_to_june(self):
        """Daemons that start learn at once that all clocks agree. A cancel shows a host's business day."""
        for node in self.chain.nodes():
            self.chain.kill(node)
        self.chain.set_time(TODAY)
        for node in self.chain.nodes():
            self.chain.start(node)
        for host in (self.a, self.b):
            wait_until(lambda h=host: self.chain.is_online(h) and self.ask(
                h, "POST", f"orders/x{next(self.numbers)}/cancel", {"verb": "sale"})[1].get("business_day") == TODAY)

    def close_march(self):
        status, proposal = self.approvers.run("lin", "period", "close", MONTH, *REASON)
        self.assertEqual(status, 0, proposal)
        status, said = self.approvers.run("zhao", "proposal", "approve", proposal["id"])
        self.assertEqual(status, 0, said)
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.period WHERE hash IS NOT NULL"))

    def pack(self):
        self.chain.wait_at_rest(with_reports=True)
        self.chain.sql(PACK)

    @classmethod
    def archive_all(cls):
        """Returns the status."""
        cls.archive.tribctl("run")
        cls.archive.confirm_backup()
        return cls.archive.tribctl("run")

    def old_card(self):
        return self.cards.pop()

    def number(self, query):
        return int(self.chain.sql(query)[0][0])

    def get(self, path):
        """HQ's answer to lin without its time, or the code of its error."""
        status, _, answer = http(f"{self.chain.hq()['url']}/v1/{path}", "GET", self.approvers.tokens["lin"])
        return answer["error"]["code"] if status >= 400 else {**answer, "as_of": None}

    def command(self, verb, *args, postgres=None, **environment):
        """(exit status, output and errors) of `tribctl archive`."""
        done = subprocess.run(
            [self.chain.program("tribctl"), "archive", verb, "--postgres", postgres or self.chain.hq()["postgres"],
             *args], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8", check=False,
            env={"LC_ALL": "C", **environment})
        return done.returncode, done.stdout

    def differences(self, *options):
        """[(check, found)] of a books check."""
        status, output = self.chain.tribctl_status("-o", "json", "books", "check", *options)
        self.assertIn(status, (0, 5), output)
        result = json.JSONDecoder().raw_decode(output[output.index("{"):])[0]
        return [(difference["check"], difference["found"]) for difference in result["differences"]]

    def assert_proven(self):
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql("SELECT reason, detail FROM trib.quarantine"), [])
        self.assertEqual(self.differences("--full"), [])

    def wait_found(self, code):
        wait_until(lambda: code in dict(findings(self.chain.hq())), what=f"the doctor finds {code}, which")

    def is_failing(self):
        """What HQ reports to Prometheus."""
        return Metrics(self.chain.hq()["url"]).sum("tributary_hq_archive_failing")

    @contextlib.contextmanager
    def locked(self, mode):
        """Meanwhile another session has this lock on the archive's journal. It also reads the definition of the view,
        which locks that as a dump does."""
        with subprocess.Popen([pick_psql(), "-XAtq", "-d", self.archive.conninfo], stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, text=True) as session:
            print(f"BEGIN; LOCK archive.journal IN {mode} MODE; SELECT length(pg_get_viewdef('archive.entry'));",
                  file=session.stdin, flush=True)
            session.stdout.readline()
            yield

    @contextlib.contextmanager
    def stopped(self):
        """Meanwhile the archive is down, and HQ knows that."""
        self.archive.stop()
        try:
            self.wait_found("archive_down")
            yield
        finally:
            self.archive.start()
            self.wait_found("archive_ok")
