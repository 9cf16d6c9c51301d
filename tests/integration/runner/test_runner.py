"""run.py and conftest.py report every failure and leave no process. Each test runs a copy of them on a sample file."""

import os
import shutil
import signal
import subprocess
import sys
import textwrap
import unittest

import pytest

from harness import TOP, scratch_dir, wait_until
from process import identity

SAMPLE = """
import pathlib, signal, subprocess, threading, unittest
import pytest

def start_daemon():
    daemon = subprocess.Popen(["sleep", "1000"], start_new_session=True)
    pathlib.Path("pid.new").write_text(str(daemon.pid))
    pathlib.Path("pid.new").rename("pid")

def note(name):
    pathlib.Path(name).touch()

class Sample(unittest.TestCase):
"""


@pytest.mark.slow(seconds=15)
class Runner(unittest.TestCase):

    def setUp(self):
        self.top = scratch_dir()
        self.addCleanup(shutil.rmtree, self.top)
        self.dir = os.path.join(self.top, "tests/integration")
        os.makedirs(self.dir)
        os.symlink(os.path.join(TOP, "tests/prepare.py"), os.path.join(self.top, "tests/prepare.py"))
        for name in ("run.py", "conftest.py", "pytest.ini", "costs", "costs.py", "subreaper.py", "verdicts.py"):
            shutil.copy(os.path.join(TOP, "tests/integration", name), self.dir)

    def start(self, methods, *options, after=""):
        """Start run.py on a class with these methods. `after` is the rest of the file."""
        with open(os.path.join(self.dir, "test_sample.py"), "w", encoding="utf-8") as f:
            f.write(SAMPLE + textwrap.indent(textwrap.dedent(methods), "    ") + after)
        env = {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}
        running = self.enterContext(subprocess.Popen([os.path.join(self.dir, "run.py"), "--no-repeat", *options],
                                                     env=env, text=True,
                                                     stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
        self.addCleanup(running.terminate)
        return running

    def assert_ends(self, running, status, last_line):
        output = running.communicate(timeout=120)[0]
        self.assertEqual((running.returncode, output.splitlines()[-1]), (status, last_line), output)
        return output

    def has(self, name):
        return os.path.exists(os.path.join(self.dir, name))

    def is_daemon_running(self):
        with open(os.path.join(self.dir, "pid"), encoding="ascii") as f:
            return identity(int(f.read())) is not None

    def test_the_quick_tier_has_only_the_marked_tests_of_a_slow_class(self):
        running = self.start("""
            pytestmark = pytest.mark.slow(seconds=20)
            @pytest.mark.quick
            def test_main_path(self):
                pass
            def test_rare_case(self):
                self.fail()
            """, "--quick")

        self.assert_ends(running, 0, "1 passed, 0 failed")

    def test_an_answer_of_hq_that_does_not_fit_the_contract_fails_its_test_at_the_end(self):
        running = self.start("""
            def test_a_wrong_answer_in_a_thread(self):
                thread = threading.Thread(target=web.call, args=[f"{URL}/v1/stores"])
                thread.start()
                thread.join()
                note("went on")
            def test_the_next_one(self):
                pass
            """, after=textwrap.dedent("""
            import http.server, web
            server = http.server.HTTPServer(("127.0.0.1", 0), http.server.BaseHTTPRequestHandler)
            threading.Thread(target=server.serve_forever, daemon=True).start()
            web.hq_ports.add(server.server_port)
            URL = f"http://127.0.0.1:{server.server_port}"
            """))

        self.assertIn("no answer 501 of the type text/html", self.assert_ends(running, 1, "1 passed, 1 failed"))
        self.assertTrue(self.has("went on"))

    def test_a_failure_in_a_subtest_or_a_class_cleanup_fails_the_run(self):
        running = self.start("""
            def test_1_passes(self):
                pass
            def test_2_is_skipped(self):
                self.skipTest("no reason")
            def test_3_fails_in_two_subtests(self):
                for n in range(3):
                    with self.subTest(anything=object()):
                        self.assertEqual(n, 2)
            def test_4_fails_in_a_class_cleanup(self):
                self.addClassCleanup(self.fail)
            """, "--jobs", "2")

        self.assert_ends(running, 1, "1 passed, 2 failed, 1 skipped")

    def test_a_skipped_subtest_hides_no_failure(self):
        running = self.start("""
            def test_1_fails_in_a_subtest(self):
                with self.subTest():
                    self.skipTest("no reason")
                with self.subTest():
                    self.fail()
            def test_2_fails_after_its_subtests(self):
                for _ in range(2):
                    with self.subTest():
                        self.skipTest("no reason")
                self.fail()
            """)

        self.assert_ends(running, 1, "0 passed, 2 failed")

    def test_a_signal_between_two_tests_fails_the_run(self):
        running = self.start("""
            @classmethod
            def tearDownClass(cls):
                signal.raise_signal(signal.SIGTERM)
            def test_passes(self):
                pass
            """, after="class Later(unittest.TestCase):\n    def test_does_not_start(self): pass\n")

        self.assert_ends(running, 1, "1 passed, 1 failed")

    def test_a_skipped_file_is_counted(self):
        self.assert_ends(self.start("raise unittest.SkipTest('no reason')"), 0, "0 passed, 0 failed, 1 skipped")

    def test_a_file_that_cannot_be_imported_fails_the_run(self):
        self.assert_ends(self.start("import no_such_module"), 1, "0 passed, 1 failed")

    def test_a_time_limit_runs_the_cleanups_and_the_next_test(self):
        running = self.start("""
            @classmethod
            def setUpClass(cls):
                start_daemon()
            @pytest.mark.timeout(2, func_only=True)
            def test_1_hangs(self):
                self.addCleanup(note, "cleaned")
                threading.Event().wait()
            def test_2_passes(self):
                pass
            """)

        self.assert_ends(running, 1, "1 passed, 1 failed")
        self.assertTrue(self.has("cleaned"))
        self.assertFalse(self.is_daemon_running())

    def test_ctrl_c_runs_the_cleanups_and_leaves_no_process(self):
        running = self.start("""
            def test_1_hangs(self):
                self.addCleanup(note, "cleaned")
                self.addClassCleanup(note, "class-cleaned")
                start_daemon()
                threading.Event().wait()
            def test_2_does_not_start(self):
                note("started")
            """, "--jobs", "2")
        wait_until(lambda: self.has("pid"))

        running.send_signal(signal.SIGINT)

        self.assert_ends(running, 130, "0 passed, 1 failed")
        self.assertEqual([self.has(name) for name in ("cleaned", "class-cleaned", "started")], [True, True, False])
        self.assertFalse(self.is_daemon_running())
