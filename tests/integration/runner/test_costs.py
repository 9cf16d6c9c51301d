"""The runner records each class's CPU time, and checks the records against the tests and the budgets."""

import pytest

from runner_case import RunnerCase

COSTS = "tests/integration/costs"
ONE_TEST = "def test_old(self): pass\n"
TWO_TESTS = ONE_TEST + "def test_new(self): pass\n"
# The process detaches, as a daemon does. Its output ends when it has used a second of CPU time.
BURN = """
def burn():
    code = "import time\\nwhile time.process_time() < 1: pass"
    subprocess.run(["setsid", "--fork", "/usr/bin/python3", "-c", code], stdout=subprocess.PIPE)
"""


@pytest.mark.extended
class Costs(RunnerCase):

    def check_ci_with(self, seconds):
        """Ten classes cost 2,790 seconds together, and Sample so many."""
        self.write(COSTS, "".join(f"test_sample.Large{n} 0 0 1 279 0 0\n" for n in range(10))
                   + f"test_sample.Sample 1 {seconds} 0 0 0 0\n")
        return self.start(ONE_TEST, "--check-costs",
                          after="".join(f"@pytest.mark.slow\nclass Large{n}(Sample): pass\n" for n in range(10)))

    def test_a_set_may_use_its_whole_budget(self):
        self.assert_ends(self.check_ci_with(10), 0, "1 passed, 0 failed")

    def test_a_set_above_its_budget_fails_with_its_ten_largest_classes(self):
        output = self.assert_ends(self.check_ci_with(14), 1, "0 passed, 1 failed")

        self.assertIn("2,804 of 2,800", output)
        self.assertEqual((output.count("test_sample.Large"), output.count("test_sample.Sample")), (10, 0))

    def test_a_new_test_fails_the_check_until_the_printed_command_has_recorded_it(self):
        self.write(COSTS, "test_gone.Gone 1 1 0 0 0 0\ntest_sample.Sample 1 5 0 0 0 0\n")
        self.write_sample(TWO_TESTS)
        command = "tests/integration/run.py --record test_sample.Sample"

        output = self.assert_ends(self.launch("tests/run", "costs"), 1, "0 passed, 1 failed")
        self.assert_ends(self.launch(*command.split()), 0, "2 passed, 0 failed")

        self.assertIn(command, output)
        self.assertIn("test_gone.Gone does not exist", output)
        self.assert_ends(self.launch("tests/run", "costs"), 0, "1 passed, 0 failed")

    def test_a_new_test_alone_is_added_to_its_line(self):
        self.write(COSTS, "test_sample.Sample 1 500 0 0 0 0\n")

        self.assert_ends(self.start(TWO_TESTS, "--record", "test_new"), 0, "1 passed, 0 failed")

        (_, n, seconds, *_), = self.read(COSTS)
        self.assertEqual((n, float(seconds) >= 500), ("2", True))

    def test_detached_processes_count_and_the_setup_counts_for_the_smallest_set(self):
        running = self.start("""
            @classmethod
            def setUpClass(cls): burn()
            @pytest.mark.extended
            def test_1(self): burn()
            @pytest.mark.slow
            def test_2(self): pass
            """, "--record", "--jobs", "2", after=BURN)

        self.assert_ends(running, 0, "2 passed, 0 failed")
        self.assertEqual([round(float(cell)) for cell in self.read(COSTS)[0][1:]], [0, 0, 1, 1, 1, 1])

    def test_a_slower_machine_fails_no_budget(self):
        self.write(COSTS, "test_sample.Sample 1 1 0 0 0 0\ntest_sample.Other 1 719 0 0 0 0\n")
        self.write_sample("def test_slowly(self): [burn() for _ in range(7)]",
                          after=f"{BURN}\nclass Other(unittest.TestCase):\n    {ONE_TEST}")

        output = self.assert_ends(self.launch("tests/run", "--jobs=1", "costs", "sample"), 0, "3 passed, 0 failed")

        self.assertRegex(output, r"test_sample.Sample took \d+ CPU seconds, more than twice the recorded 1")
