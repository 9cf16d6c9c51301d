"""The runner repeats a failed class only if one failure proves nothing. Each sample fails only the first time."""

import datetime

import pytest

from runner_case import RunnerCase

FLAKY = """
            def test_flaky(self):
                self.assertGreater(note(type(self).__name__), 1, "in /some/folder/log")
            def test_steady(self):
                note("steady")
"""


@pytest.mark.extended
class Repeats(RunnerCase):

    def setUp(self):
        super().setUp()
        self.env["CI"] = "true"

    def assert_not_repeated(self, running, last_line, why):
        output = self.assert_ends(running, 1, last_line)
        self.assertIn(f"is not repeated, because {why}", output)
        self.assertEqual(self.count("Sample"), 1)
        return output

    def test_in_ci_a_flaky_test_passes_and_is_named(self):
        self.write_sample(FLAKY)

        output = self.assert_ends(self.launch("tests/run", "--ci", "--jobs=2", "sample"), 0, "2 passed, 0 failed")

        self.assertEqual(output.count("FLAKY"), 1)
        self.assertEqual(output.splitlines()[-2], "flaky, and counted as passed: test_sample.Sample.test_flaky")
        self.assertEqual((self.count("steady"), self.read("tests/flaky")), (3, []))

    def test_elsewhere_a_flaky_test_fails_and_is_listed(self):
        self.env["CI"] = ""

        self.assert_ends(self.start(FLAKY), 1, "1 passed, 1 failed")

        (name, date, *message), = self.read("tests/flaky")
        self.assertEqual(name, "test_sample.Sample.test_flaky")
        self.assertLessEqual((datetime.date.today() - datetime.date.fromisoformat(date)).days, 1)
        self.assertEqual(" ".join(message), "AssertionError: 1 not greater than 1 : in log")

    def test_both_repeats_must_pass(self):
        running = self.start("def test_passes_once(self): self.assertEqual(note('ran'), 2)")

        self.assertNotIn("FLAKY", self.assert_ends(running, 1, "0 passed, 1 failed"))

    def test_a_repeat_that_skips_the_test_has_not_passed(self):
        running = self.start("def test_it(self): self.fail() if note('ran') == 1 else self.skipTest('needs root')")

        self.assert_ends(running, 1, "0 passed, 1 failed")

    def test_a_race_is_not_repeated(self):
        running = self.start(FLAKY, after="pytest.mark.race(Sample)")

        self.assert_not_repeated(running, "1 passed, 1 failed", "it is marked race")

    def test_four_failed_classes_are_not_repeated(self):
        running = self.start(FLAKY, after="".join(f"class Other{n}(Sample): pass\n" for n in range(3)))

        self.assert_not_repeated(running, "4 passed, 4 failed", "more than 3 classes")

    def test_a_crash_fails_its_class_and_is_not_repeated(self):
        running = self.start("""
            def test_misses_the_crash(self):
                import harness, process
                note("Sample")
                chain = self.enterContext(harness.Chain(stores=1))
                process.end([chain.process("relay-1")], signal.SIGSEGV, 60)
            """)

        output = self.assert_not_repeated(running, "0 passed, 1 failed", "a daemon has crashed")
        self.assertIn("trib-relay crashed with SIGSEGV", output)
        self.assertTrue(any(self.top.glob("build/failures/test_sample.Sample/*relay-1.log")))

    def test_a_difference_in_the_books_is_not_repeated(self):
        running = self.start("""
            def test_checks_the_books(self):
                import harness
                note("Sample")
                chain = self.enterContext(harness.Chain(stores=1))
                chain.till("0101", "POST", "/v1/cards", {"card_no": "8800001"})
                chain.till("0101", "POST", "/v1/top-ups",
                           {"order_no": "2", "card_no": "8800001", "paid": 100, "tender": "cash"})
                chain.wait_booked()
                chain.sql("UPDATE trib.holding SET principal = principal - 1")
                chain.tribctl("books", "check")
            """)

        self.assert_not_repeated(running, "0 passed, 1 failed", "a books check has found a difference")
