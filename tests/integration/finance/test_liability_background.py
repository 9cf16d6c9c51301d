"""A slow liability report is computed in the background, and served with its time. A lock on a table makes it slow."""

import datetime
import signal
import subprocess

import pytest

import sheets
from harness import wait_until
from hq_case import HqCase

WAITING = "SELECT 1 FROM pg_stat_activity WHERE application_name = 'trib-hq liability' AND wait_event_type = 'Lock'"


@pytest.mark.extended
class Background(HqCase):
    staff = {"lin": "finance", "zhou": "regional_manager"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.till("0101", "POST", "/v1/cards", {"card_no": "61"})
        cls.chain.restart_with(cls.chain.hq(), "liability_wait_s = 1")

    def setUp(self):
        self.chain.kill(self.chain.hq())  # or a run that the last test has begun could still save its report
        self.chain.sql("DELETE FROM trib.saved_liability")
        self.chain.start(self.chain.hq())

    def top_up(self):
        """Returns the principal that the chain owes then."""
        owed = "SELECT coalesce(sum(principal), 0) FROM book.liability"
        self.chain.till("0101", "POST", "/v1/top-ups",
                        {"order_no": f"T{self.chain.sql(owed)[0][0]}", "card_no": "61", "paid": 100, "tender": "cash"})
        self.chain.wait_booked()
        return int(self.chain.sql(owed)[0][0])

    def slow_run(self):
        """Returns the report of a run that counts as an hour long, so that no request renews it."""
        with self.chain.locked("trib.lot_terms"):
            self.expect("report_computing", "lin", "GET liability")
            wait_until(lambda: self.chain.sql(WAITING + " AND now() - query_start > interval '1 s'"))
        wait_until(lambda: self.chain.sql("UPDATE trib.saved_liability SET took = '1 hour' RETURNING 1"))
        return self.expect(200, "lin", "GET liability")

    def test_a_saved_report_keeps_its_time_also_after_a_restart_and_month_ends_are_current(self):
        before = self.top_up()
        saved = self.slow_run()

        after = self.top_up()
        self.chain.restart_with(self.chain.hq(), "liability_wait_s = 1")

        self.assertEqual(saved["principal"], before)
        self.assertEqual(self.expect(200, "lin", "GET liability"), saved)
        self.assertEqual([row["principal"] for row in self.expect(200, "lin", "GET liability/months")["items"]][-1],
                         after)
        self.expect("forbidden", "zhou", "GET liability")

    def test_a_request_renews_an_old_report_and_a_quick_run_ends_the_saving(self):
        saved = self.slow_run()
        owed = self.top_up()
        self.chain.sql("UPDATE trib.saved_liability SET took = '2 s', as_of = as_of - interval '10 s'")

        wait_until(lambda: self.ask("lin", "GET liability")[1].get("principal") == owed)

        self.assertLess(saved["principal"], owed)
        wait_until(lambda: self.ask("lin", "GET liability") and not self.chain.sql("TABLE trib.saved_liability"))

    def test_a_report_of_yesterday_is_not_served(self):
        self.slow_run()
        self.chain.sql("UPDATE trib.saved_liability SET as_of = as_of - interval '25 hours'")

        with self.chain.locked("trib.lot_terms"):
            self.expect("report_computing", "lin", "GET liability")

        wait_until(lambda: self.ask("lin", "GET liability")[0] == 200)

    def test_a_run_that_fails_is_reported_to_the_next_request(self):
        with self.chain.locked("trib.lot_terms"):
            self.expect("report_computing", "lin", "GET liability")
            wait_until(lambda: self.chain.sql(WAITING.replace("SELECT 1", "SELECT pg_cancel_backend(pid)")))

            wait_until(lambda: self.ask("lin", "GET liability")[0] == "internal")

    def test_tribctl_waits_for_the_first_report_and_its_file_has_the_time(self):
        owed = self.top_up()
        command = [self.chain.program("tribctl"), "--hq", self.chain.hq()["url"], "-o", "xlsx", "liability", "show",
                   "--by", "entity"]

        with self.chain.locked("trib.lot_terms"):
            tribctl = self.enterContext(subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                                         env={"TRIB_TOKEN": self.tokens["lin"]}))
            self.assertIn(b"HQ is computing this report", tribctl.stderr.readline())
            tribctl.send_signal(signal.SIGSTOP)  # a call just as the report is saved could begin a newer one
            self.addCleanup(tribctl.kill)
            wait_until(lambda: self.chain.sql(WAITING + " AND now() - query_start > interval '3 s'"))
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.saved_liability"))
        tribctl.send_signal(signal.SIGCONT)
        data, _ = tribctl.communicate(timeout=60)

        self.assertEqual(sheets.sums(sheets.read(data)["REPORT"])["PRINCIPAL (YUAN)"], owed)
        self.assertGreater((datetime.datetime.now(datetime.timezone.utc) - sheets.as_of(data)).total_seconds(), 3)
