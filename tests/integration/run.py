#!/usr/bin/python3
"""Run the integration tests: test_*.py beside this file, with Debian's Python and unittest.

usage: run.py [--list] [--jobs N] [NAME...]

A NAME is a part of a test's id between dots, or several: test_chain, History,
test_replay.History.test_quiet. Without names all run. With --jobs N, N files run at the same
time, and each file's lines appear when it has finished; the failed tests are named again at the end.
The last line is `N passed, N failed` or `N passed, N failed, N skipped`.
"""

import faulthandler
import os
import re
import signal
import subprocess
import sys
import tempfile
import threading
import time
import traceback
import unittest
from concurrent.futures import ThreadPoolExecutor

HERE = os.path.dirname(os.path.abspath(__file__))
TOP = os.path.dirname(os.path.dirname(HERE))
# The time limit of a test, or of a class's setup. A test can have its own, as its attribute
# `limit`.
LIMIT_SECONDS = 600


class Ending(BaseException):
    """Raised in a test that is overdue, or when a signal ends the run. After a KeyboardInterrupt
    unittest would skip the test's cleanups, and what it started would go on."""


def watch(seconds):
    """Start the time limit: when it ends, an alarm raises Ending. If the test swallows that, the
    process prints its stacks 120 seconds later and exits."""
    signal.alarm(seconds)
    faulthandler.dump_traceback_later(seconds + 120, exit=True)


class Result(unittest.TestResult):
    """Prints one line for each test, and counts the results."""

    def __init__(self):
        super().__init__()
        self.passed = self.failed = self.left_out = 0
        self.began = 0.0
        self.had_failed = 0

    def startTest(self, test):
        super().startTest(test)
        watch(getattr(getattr(test, test._testMethodName), "limit", LIMIT_SECONDS))
        self.began = time.monotonic()
        self.had_failed = self.failed

    def stopTest(self, test):
        super().stopTest(test)
        watch(LIMIT_SECONDS)  # a class's setup or cleanup may come next

    def on_signal(self, number, frame):
        """Raise Ending, so that the test's cleanups end what it started. After an alarm the next
        test runs; after another signal the run stops."""
        if number == signal.SIGALRM:
            raise Ending("overdue")
        self.stop()
        raise Ending(signal.Signals(number).name)

    def _line(self, what, test, text=""):
        seconds = f" ({time.monotonic() - self.began:.1f} s)" if self.began else ""
        print(f"{what:7} {test.id()}{seconds}{text}", flush=True)

    def _fail(self, test, error):
        self.failed += 1
        self._line("FAILED", test)
        traceback.print_exception(*error, file=sys.stdout)
        sys.stdout.flush()

    def addSuccess(self, test):
        if self.failed == self.had_failed:  # no subtest failed
            self.passed += 1
            self._line("ok", test)

    def addFailure(self, test, err):
        self._fail(test, err)

    def addError(self, test, err):
        self._fail(test, err)

    def addSubTest(self, test, subtest, err):
        if err is not None:
            self._fail(subtest, err)

    def addSkip(self, test, reason):
        self.left_out += 1
        self._line("skipped", test, f": {reason}")

    def addExpectedFailure(self, test, err):
        self.addSuccess(test)

    def addUnexpectedSuccess(self, test):
        self.failed += 1
        self._line("FAILED", test, ": expected to fail")


def all_tests(suite):
    """The tests of a suite, flat and in order."""
    for part in suite:
        if isinstance(part, unittest.TestSuite):
            yield from all_tests(part)
        else:
            yield part


def choose(names):
    """The tests that the names select; exits with 2 where a name selects none."""
    tests = list(all_tests(unittest.TestLoader().discover(HERE, "test_*.py", HERE)))

    def is_called(test, name):
        return f".{name}." in f".{test.id()}."

    for name in names:
        if not any(is_called(test, name) for test in tests):
            print(f"run.py: no test is called {name}", file=sys.stderr)
            sys.exit(2)
    return [t for t in tests if not names or any(is_called(t, name) for name in names)]


class Files:
    """Runs test files side by side, each in a process of its own."""

    def __init__(self):
        self.passed = self.failed = self.left_out = 0
        self.failures = []  # their lines
        self.running = set()
        self.lock = threading.Lock()
        self.is_ending = False

    def run(self, tests, jobs):
        """Run the tests, one process for each file. Files with the most tests start first, so that
        no long file runs alone at the end."""
        files = {}
        for test in tests:
            files.setdefault(test.id().split(".", maxsplit=1)[0], []).append(test.id())
        with ThreadPoolExecutor(jobs) as pool:
            list(pool.map(self._run_file, sorted(files.values(), key=len, reverse=True)))
        for line in self.failures:  # a long log is often cut, and its end is kept
            print(line, flush=True)

    def _run_file(self, ids):
        with self.lock:
            if self.is_ending:
                return
            child = subprocess.Popen([sys.executable, os.path.abspath(__file__), *ids], text=True,
                                     stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                     stderr=subprocess.STDOUT)
            self.running.add(child)
        output, _ = child.communicate()
        lines, _, last = output.rstrip("\n").rpartition("\n")
        counts = re.fullmatch(r"(\d+) passed, (\d+) failed(?:, (\d+) skipped)?", last)
        with self.lock:
            self.running.discard(child)
            if counts is None or (child.returncode != 0 and counts[2] == "0"):
                self.failed += 1
                self.failures.append(f"FAILED  {ids[0]}: status {child.returncode}")
                print(f"{output}\n{self.failures[-1]}", flush=True)
                return
            self.failures += re.findall(r"^FAILED  .*", lines, re.MULTILINE)
            self.passed += int(counts[1])
            self.failed += int(counts[2])
            self.left_out += int(counts[3] or 0)
            if lines:
                print(lines, flush=True)

    def on_signal(self, number, frame):
        """Pass a signal on to all running processes; each of them ends what it started."""
        self.is_ending = True
        for child in list(self.running):
            child.send_signal(number)


def read_arguments(words):
    """(number of files to run side by side, names) of the command line; exits if it is wrong."""
    jobs = "1"
    if "--jobs" in words:
        at = words.index("--jobs")
        jobs = "".join(words[at + 1:at + 2])
        words = words[:at] + words[at + 2:]
    if any(word.startswith("-") and word != "--list" for word in words) or \
            not re.fullmatch(r"[1-9][0-9]?", jobs):
        print(__doc__.strip(), file=sys.stderr)
        sys.exit(2)
    return int(jobs), words


def run_here(tests):
    """Run the tests in this process; returns their counts."""
    result = Result()
    for number in (signal.SIGALRM, signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, result.on_signal)
    watch(LIMIT_SECONDS)
    try:
        unittest.TestSuite(tests).run(result)
    except Ending as ending:
        # Ending came in a class's setup or cleanup, where unittest does not catch it.
        result.failed += 1
        traceback.print_exception(ending, file=sys.stdout)
    signal.alarm(0)
    faulthandler.cancel_dump_traceback_later()
    return result


def run_side_by_side(tests, jobs):
    """Run the tests in several processes; returns their counts."""
    files = Files()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, files.on_signal)
    files.run(tests, jobs)
    return files


def main():
    """Build the programs, run the chosen tests, and print the counts."""
    jobs, names = read_arguments(sys.argv[1:])
    sys.path.insert(0, HERE)
    if "--list" in names:
        print("\n".join(test.id() for test in choose([])))
        return
    if not os.environ.get("TRIB_BUILD"):
        if subprocess.run([os.path.join(TOP, "deploy/build.sh")], check=False).returncode != 0:
            print("0 passed, 1 failed")
            sys.exit(1)
        os.environ["TRIB_BUILD"] = os.path.join(TOP, "build")  # for the child processes
    tests = choose(names)
    with tempfile.TemporaryDirectory(prefix="trib.", dir="/tmp") as template:
        os.environ.setdefault("TRIB_TEST_TEMPLATE", template)
        result = run_here(tests) if jobs == 1 else run_side_by_side(tests, jobs)
    skipped = f", {result.left_out} skipped" if result.left_out else ""
    print(f"{result.passed} passed, {result.failed} failed{skipped}")
    sys.exit(0 if result.failed == 0 and result.passed + result.left_out > 0 else 1)


if __name__ == "__main__":
    main()
