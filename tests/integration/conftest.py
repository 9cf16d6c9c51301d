"""Adapts pytest to these tests: the order of classes, cleanups, interrupts, and the lines that a run prints.
It also checks each answer of HQ that a test has received against api/hq.json."""

import faulthandler
import gc
import itertools
import os
import signal
import sys
import textwrap
import unittest

import pytest
from xdist.scheduler import LoadScopeScheduling

import ports
import web

CLEANUP_SECONDS = 120  # after a test's time limit; then its process prints all stacks and exits
EARLY_LINES = 30  # of a failure, which are printed at once
INTERRUPTED = "the run was interrupted"

# pytest 8 imports readline, which exports these. A program under test would then ignore the size of its own terminal.
for variable in ("COLUMNS", "LINES"):
    os.environ.pop(variable, None)
    os.unsetenv(variable)

# Tests expect English messages, whatever the user's language is. A test of Chinese messages sets its own locale.
for variable in [name for name in os.environ if name.startswith(("LANG", "LC_"))]:
    del os.environ[variable]
os.environ["LANG"] = "C.UTF-8"

web.hq_answers = set()


def dotted(nodeid):
    """A test's name as unittest writes it: test_replay.History.test_quiet."""
    path, *names = nodeid.split("::")
    return ".".join([os.path.basename(path).removesuffix(".py"), *names])


def expected_seconds(items):
    """A rough estimate for the tests of one class."""
    slow = {node.nodeid: 10 for item in items for node, mark in item.iter_markers_with_node("slow")}
    return sum(slow.values()) + len(items)


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(items):
    """The longest classes start first, so that none of them runs alone at the end."""
    classes = [list(group) for _, group in itertools.groupby(items, key=lambda item: item.cls)]
    items[:] = itertools.chain(*sorted(classes, key=expected_seconds, reverse=True))


def pytest_collection_finish():
    """Tests and their modules last as long as the process, so the garbage collector need not visit them."""
    gc.freeze()


class InOrder(LoadScopeScheduling):
    """Gives whole classes to the workers, in the order of collection. From version 3.5 on, xdist would sort the classes
    by their number of tests."""

    def _assign_work_unit(self, node):
        first = next(scope for scope in map(self._split_scope, self.collection) if scope in self.workqueue)
        self.workqueue.move_to_end(first, last=False)
        super()._assign_work_unit(node)


def pytest_xdist_make_scheduler(config, log):
    return InOrder(config, log)


def check_hq_answers():
    """Fail if an answer since the last check does not fit the contract. A check at the time of the request would change
    the test's timing, and a thread or a polling loop could hide its failure."""
    faults = {}
    while web.hq_answers:
        from hq_case import HQ  # only a test that has called HQ needs the contract
        method, target, status, *content = web.hq_answers.pop()
        for fault in HQ.answer_errors(method, target, status, *content):
            faults[fault] = f"{method} {target[:100]}: {status}"
    if faults:
        pytest.fail("\n".join(["answers of HQ do not fit api/hq.json:",
                               *(f"{fault} ({call})" for fault, call in sorted(faults.items()))]), pytrace=False)


@pytest.fixture(autouse=True)
def hq_answers():
    """The answers to a class's setup count for its first test."""
    yield
    check_hq_answers()


@pytest.fixture(scope="class", autouse=True)
def class_cleanups(request):
    """pytest 7 ignores a class cleanup that fails, and runs no cleanup after a time limit has ended setUpClass()."""
    yield
    errors = vars(request.cls).get("tearDown_exceptions", [])
    request.cls.doClassCleanups()
    for _, error, _ in errors + request.cls.tearDown_exceptions:
        raise error
    check_hq_answers()


@pytest.fixture(scope="module", autouse=True)
def module_cleanups():
    """pytest does not run unittest's module cleanups. A worker runs many modules, so it also releases their ports."""
    yield
    ports.release_all()
    web.hq_ports.clear()
    unittest.doModuleCleanups()


class Interrupts:
    """A signal fails the running test and skips all later ones. After a KeyboardInterrupt, unittest would skip the
    test's cleanups, and its daemons, mounts and folders would remain."""

    def __init__(self):
        self.is_interrupted = self.is_in_test = False
        self.stderr = os.dup(sys.__stderr__.fileno())  # pytest redirects the original during a test
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, self.on_signal)

    def on_signal(self, *_):
        was_interrupted, self.is_interrupted = self.is_interrupted, True
        if self.is_in_test and not was_interrupted:
            pytest.fail(INTERRUPTED, pytrace=False)

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_setup(self, item):
        if self.is_interrupted:
            item.add_marker(pytest.mark.skip(INTERRUPTED))
        limit = item.get_closest_marker("timeout", pytest.mark.timeout(item.config.getini("timeout"))).args[0]
        faulthandler.dump_traceback_later(float(limit) + CLEANUP_SECONDS, exit=True, file=self.stderr)
        self.is_in_test = True
        yield
        self.is_in_test = False

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_call(self):
        self.is_in_test = True
        yield
        self.is_in_test = False

    def pytest_runtest_logfinish(self):
        faulthandler.cancel_dump_traceback_later()


class Lines:
    """Prints a line for each test, and the counts as the last line. A test counts once, even if it has subtests."""

    def __init__(self):
        self.reports = {}  # of each test that is running
        self.counts = {"ok": 0, "FAILED": 0, "skipped": 0}
        self.has_failed = False  # the run as a whole

    def pytest_collectreport(self, report):
        if report.skipped:
            self.finish(dotted(report.nodeid), [report])

    def pytest_runtest_logreport(self, report):
        reports = self.reports.setdefault(report.nodeid, [])
        reports.append(report)
        if report.when not in ("setup", "call"):  # the teardown, or the worker has died
            self.finish(dotted(report.nodeid), self.reports.pop(report.nodeid))

    def finish(self, name, reports):
        reasons = [r.longrepr[2].removeprefix("Skipped: ") for r in reports if isinstance(r.longrepr, tuple)]
        outcome = "FAILED" if any(r.failed for r in reports) else "skipped" if reasons else "ok"
        if outcome == "skipped" and reasons == [INTERRUPTED]:
            self.has_failed = True
            return
        self.counts[outcome] += 1
        reason = f": {reasons[0]}" if outcome == "skipped" else ""
        seconds = sum(getattr(r, "duration", 0) for r in reports)
        print(f"{outcome:7} {name} ({seconds:.1f} s){reason}", flush=True)
        for report in reports:  # the full report comes only after the last test
            if report.failed:
                print(textwrap.indent("\n".join(report.longreprtext.splitlines()[:EARLY_LINES]), "    "), flush=True)

    @pytest.hookimpl(hookwrapper=True)
    def pytest_report_teststatus(self):
        """Removes pytest's own letter for each test."""
        outcome = yield
        category, _, _ = outcome.get_result()
        outcome.force_result((category, "", ""))

    def pytest_sessionfinish(self, session, exitstatus):
        self.has_failed |= self.counts["FAILED"] > 0 or exitstatus not in (0, pytest.ExitCode.NO_TESTS_COLLECTED)
        session.exitstatus = int(self.has_failed)

    def pytest_unconfigure(self):
        failed = self.counts["FAILED"] or int(self.has_failed)
        skipped = f", {self.counts['skipped']} skipped" if self.counts["skipped"] else ""
        print(f"{self.counts['ok']} passed, {failed} failed{skipped}", flush=True)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_logreport(report):
    """A worker can send only plain values, but the parameters of a subtest may be any objects."""
    if hasattr(report, "context"):
        report.context.kwargs.update({key: repr(value) for key, value in report.context.kwargs.items()})


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    """pytest 7 queues the skips of subtests together with failures, and would report a skip in place of a failure."""
    queued = getattr(item, "_excinfo", None) or []
    failures = [e for e in queued if not e.errisinstance(pytest.skip.Exception)]
    if failures or call.excinfo:
        queued[:] = failures
    yield


def pytest_configure(config):
    if config.option.collectonly:
        return
    config.pluginmanager.register(Interrupts())
    if not hasattr(config, "workerinput"):
        config.pluginmanager.register(Lines())
