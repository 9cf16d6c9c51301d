"""run.py and conftest.py report every failure and leave no process. Each test runs a copy of them on a sample file."""

import signal
import subprocess
import textwrap

import pytest

from harness import TOP, wait_until
from runner_case import RunnerCase

PASSES = "def test_passes(self): note('ran')"


@pytest.mark.extended
class Runner(RunnerCase):

    def start(self, methods, *options, after=""):
        return super().start(methods, "--no-repeat", *options, after=after)

    def test_a_test_s_own_mark_comes_before_that_of_its_class(self):
        self.write_sample("def test_1(self): pass", after="""
            @pytest.mark.extended
            class Rare(unittest.TestCase):
                @pytest.mark.quick
                def test_2(self): pass
                @pytest.mark.slow
                def test_3(self): pass
                def test_4(self): pass
            """)

        listed = [self.launch("tests/integration/run.py", "--list", name).stdout.read().split()
                  for name in ("--quick", "--ci", "--all")]

        self.assertEqual(["".join(sorted(name[-1] for name in names)) for names in listed], ["12", "123", "1234"])

    def test_only_a_verbose_run_names_the_tests_that_pass(self):
        self.write_sample(PASSES)

        outputs = [self.assert_ends(self.launch("tests/run", "--jobs=1", "sample", *more), 0, "1 passed, 0 failed")
                   for more in ([], ["-v"])]

        self.assertEqual(["test_passes" in output for output in outputs], [False, True])

    def test_ci_fails_a_skip_unless_its_reason_is_listed(self):
        running = self.start("""
            def test_listed(self):
                self.skipTest("needs root")
            def test_unlisted(self):
                self.skipTest("Chromium is not installed")
            """, "--ci")

        output = self.assert_ends(running, 1, "0 passed, 1 failed, 1 skipped")
        self.assertIn("FAILED  test_sample.Sample.test_unlisted", output)

    def copy_console(self):
        self.copy("tests/prepare.py", "deploy/console.sh", "deploy/report.sh")
        (self.top / "console").symlink_to(f"{TOP}/console")
        self.env["TMPDIR"] = str(self.notes)
        self.write_sample(PASSES)

    def test_a_broken_build_of_the_console_fails_before_the_first_test(self):
        self.copy_console()
        script = self.top / "deploy/console.sh"
        script.write_text(script.read_text("utf-8").replace("vue.runtime", "vue.misspelt"), "utf-8")

        for command in (["tests/run", "--ci"], ["tests/integration/run.py"]):
            self.assertIn("vue has no dist/vue.misspelt",
                          self.assert_ends(self.launch(*command), 1, "0 passed, 1 failed"))
        self.assertFalse(self.has("ran"))

    def test_a_failed_download_stops_ci_but_not_the_quick_tests(self):
        self.copy_console()
        self.env |= {"XDG_CACHE_HOME": str(self.notes), "npm_config_cache": str(self.notes / "npm"),
                     "npm_config_offline": "true"}

        self.assert_ends(self.launch("tests/run", "--jobs=1", "--ci", "sample"), 1, "0 passed, 1 failed")
        self.assert_ends(self.launch("tests/run", "--jobs=1", "sample"), 0, "1 passed, 0 failed")

    def test_an_older_compiler_stops_ci_but_not_the_quick_tests(self):
        self.write_sample(PASSES)
        self.write("cc", "#!/bin/sh\necho 15.2.0\n").chmod(0o755)
        self.env["CC"] = str(self.top / "cc")

        refusal = self.assert_ends(self.launch("tests/run", "--jobs=1", "--ci", "sample"), 1, "0 passed, 1 failed")
        self.assert_ends(self.launch("tests/run", "--jobs=1", "sample"), 0, "1 passed, 0 failed")

        self.assertIn("needs GCC 16", refusal)

    def test_a_test_that_cannot_fail_does_not_pass(self):
        running = self.start("""
            @unittest.expectedFailure
            def test_expected_to_fail(self): self.fail()
            def test_generator(self): yield
            """, "--ci")

        self.assert_ends(running, 1, "0 passed, 2 failed")

    def test_a_run_without_tests_fails(self):
        self.assert_ends(self.start(f"@pytest.mark.extended\n{PASSES}", "--ci"), 1, "0 passed, 1 failed")

    def test_two_files_with_one_name_are_refused(self):
        self.write("tests/integration/other/test_sample.py", "")

        self.assertIn("have the same name", self.start(PASSES, "sample").stdout.read())

    def test_killing_the_command_ends_its_tests(self):
        self.write_sample("def test_hangs(self): start_daemon(); threading.Event().wait()")
        running = self.launch("tests/run", "--jobs=1", "sample")
        wait_until(lambda: self.has("pid"))

        running.terminate()

        running.communicate(timeout=120)  # until the last process has closed the output
        self.assertFalse(self.is_daemon_running())

    def test_a_worker_that_dies_fails_the_run(self):
        self.assert_ends(self.start("def test_dies(self): os._exit(0)", "--jobs", "2"), 1, "0 passed, 1 failed")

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

    def test_a_test_outside_a_test_case_fails_the_run(self):
        for stray in ("def test_plain(): pass", "class Plain:\n    def test_a(self): pass"):
            self.write_sample("def test_passes(self): pass\n", stray, folder="stray")

            done = subprocess.run([self.top / "tests/integration/run.py"], env=self.env, capture_output=True,
                                  text=True, check=False)

            self.assertEqual(done.returncode, 1)
            self.assertIn("would never run", done.stdout)
