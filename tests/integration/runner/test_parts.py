"""`tests/run` records the parts that pass, and runs the oldest first. The sample checkout has the folders a to d,
which have never passed."""

import subprocess

import pytest

from harness import wait_until
from runner_case import RunnerCase

EARLIER, NOW = "2026-01-01T00:00:00Z", "2026-02-01T00:00:00Z"


@pytest.mark.extended
class Parts(RunnerCase):

    def setUp(self):
        super().setUp()
        for folder in "abcd":
            self.write_sample(f"def test_it(self): note('{folder}')", folder=folder)
        groups = [part for part in self.launch("tests/parts.py", "list").stdout.read().split() if len(part) > 1]
        self.write("tests/passed", "".join(f"{group} {EARLIER} 1 passed, 0 skipped\n" for group in groups))
        self.git("init")
        self.commit(EARLIER)

    def git(self, *arguments, date=NOW):
        return subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@example.com", *arguments], cwd=self.top,
                              env={**self.env, "GIT_COMMITTER_DATE": date, "GIT_CONFIG_GLOBAL": "/dev/null"},
                              capture_output=True, text=True, check=True).stdout

    def commit(self, date=NOW):
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "--message=a change", date=date)

    def passed_now(self):
        return [part for part, date, *_ in self.read("tests/passed") if date == NOW]

    def test_a_killed_run_loses_only_the_running_part(self):
        self.write_sample("""
            def test_hangs_once(self):
                if note("c") == 1:
                    start_daemon()
                    threading.Event().wait()
            """, folder="c")
        self.commit()
        running = self.launch("tests/run", "--oldest", "60")
        wait_until(lambda: self.has("pid"), 300)

        running.kill()
        running.communicate(timeout=300)  # until the last process has closed the output

        self.assertEqual(self.passed_now(), ["a", "b"])
        self.assertFalse(self.is_daemon_running())
        self.assert_ends(self.launch("tests/run", "--oldest", "0"), 0, "1 passed, 0 failed")
        self.assertEqual(self.passed_now(), ["a", "b", "c"])

    def test_oldest_tests_the_commit_with_its_fixed_seeds_and_with_new_ones(self):
        self.write_sample("""
            @pytest.mark.seeded
            def test_random(self):
                import harness
                note(str(harness.seeds(2)))
            """, folder="a")
        self.commit()
        self.write_sample("an edit that is not finished", folder="a")
        seed = int(self.git("rev-parse", "HEAD")[:7], 16) + 1

        output = self.assert_ends(self.launch("tests/run", "--oldest", "0"), 0, "2 passed, 0 failed")

        self.assertIn(f"TRIB_TEST_SEEDS={seed}..", output)
        self.assertTrue(self.has(str(range(1, 3))) and self.has(str(range(seed, seed + 2))))

    def test_a_failed_part_loses_its_line_whatever_the_environment_selects(self):
        self.write_sample("def test_fails(self): self.fail()", folder="a")
        self.write("tests/passed", f"a {NOW} 1 passed, 0 skipped\n")
        self.commit()
        self.env["PYTEST_ADDOPTS"] = "-k none"

        self.assert_ends(self.launch("tests/run", "--all", "--jobs=1", "a", "b"), 1, "1 passed, 1 failed")

        self.assertEqual(self.passed_now(), ["b"])

    def test_a_part_is_not_recorded_for_uncommitted_files(self):
        self.commit()
        self.write_sample("def test_another(self): pass", folder="a")

        self.assert_ends(self.launch("tests/run", "--all", "--jobs=1", "a"), 0, "1 passed, 0 failed")

        self.assertEqual(self.passed_now(), [])

    def test_ci_warns_of_a_part_that_is_150_commits_old_and_passes(self):
        for _ in range(150):
            self.commit()

        output = self.assert_ends(self.launch("tests/run", "--ci", "--jobs=1", "a"), 0, "1 passed, 0 failed")

        self.assertRegex(output, "warning: .*asan")
        self.assertRegex(self.launch("tests/run", "--status").stdout.read(), "asan +150 commits ago")
        self.assertEqual(self.passed_now(), [])
