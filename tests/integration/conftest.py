"""Adapts pytest to these tests: their sets, order and costs, cleanups, interrupts, and the lines that a run prints.
It also checks each answer of HQ that a test has received against api/hq/.

run.py names a folder in TRIB_TEST_RESULTS. That folder gets `tests.json`, and the logs of each class."""

import faulthandler
import gc
import itertools
import json
import os
import pathlib
import sys
import textwrap
import unittest

import pytest
from xdist.scheduler import LoadScopeScheduling

import costs
import ports
import process
import subreaper
import verdicts
import web

CLEANUP_SECONDS = 120  # after a test's time limit; then its process prints all stacks and exits
EARLY_LINES = 30  # of a failure, which are printed at once
INTERRUPTED = "the run was interrupted"
PROGRESS_LINES = 20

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


def describe(nodeid):
    return {"nodeid": nodeid, "name": dotted(nodeid), "class": ".".join(dotted(nodeid).split(".")[:2])}


def mark_of(item):
    """Which of costs.MARKS the test has. Its own mark comes before that of its class. A class inherits none, because
    the versions of pytest order inherited marks differently."""
    marks = [*item.own_markers, *reversed(vars(item.cls).get("pytestmark", []))]
    return next((mark.name for mark in marks if mark.name in costs.MARKS), "quick")


def results_folder():
    return pathlib.Path(os.environ["TRIB_TEST_RESULTS"])


def pytest_addoption(parser):
    parser.addoption("--test-set", choices=costs.SETS, default="all")
    parser.addoption("--each-test", action="store_true", help="print a line for each test")


def pytest_pycollect_makeitem(collector, name, obj):
    """Refuses a test outside a TestCase, which would never run. A class that others inherit from is a mixin."""
    if isinstance(obj, type):
        is_stray = (not issubclass(obj, unittest.TestCase) and not type.__subclasses__(obj) and
                    any(method.startswith("test_") for method in vars(obj)))
    else:
        is_stray = name.startswith("test_") and callable(obj)
    if is_stray:
        raise collector.CollectError(f"{name} would never run: tests are methods of a unittest.TestCase")


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    """Keeps the tests of the set. The costliest classes start first, so that none of them runs alone at the end."""
    marks, recorded = costs.SETS[config.option.test_set], costs.read()
    chosen = (item for item in items if mark_of(item) in marks)
    classes = [list(group) for _, group in itertools.groupby(chosen, key=lambda item: item.cls)]
    classes.sort(key=lambda tests: -costs.seconds_of(recorded[describe(tests[0].nodeid)["class"]], marks))
    items[:] = itertools.chain(*classes)


def pytest_collection_finish(session):
    if session.config.option.collectonly:
        tests = [{**describe(item.nodeid), "mark": mark_of(item)} for item in session.items]
        (results_folder() / "tests.json").write_text(json.dumps(tests), "ascii")
    gc.freeze()  # tests and their modules last as long as the process, so the garbage collector need not visit them


class InOrder(LoadScopeScheduling):
    """Gives whole classes to the workers, in the order of collection. From version 3.5 on, xdist would sort the classes
    by their number of tests."""

    def _assign_work_unit(self, node):
        first = next(scope for scope in map(self._split_scope, self.collection) if scope in self.workqueue)
        self.workqueue.move_to_end(first, last=False)
        super()._assign_work_unit(node)


def pytest_xdist_make_scheduler(config, log):
    return InOrder(config, log)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    """Passes the mark `without_refills` to the chains that this test, or its class's setup, will start."""
    mark = item.get_closest_marker("without_refills")
    if mark and not any(mark.args) and not mark.kwargs.get("reason"):
        pytest.fail("the mark without_refills needs a reason", pytrace=False)
    os.environ["TRIB_TEST_WITHOUT_REFILLS"] = "1" if mark else ""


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
        pytest.fail("\n".join(["answers of HQ do not fit api/hq/:",
                               *(f"{fault} ({call})" for fault, call in sorted(faults.items()))]), pytrace=False)


def check_crashes():
    """Fail if a daemon of this class has crashed, even if no test has missed it, or if valgrind has reported anything.
    A fault point kills by SIGKILL, and so is no crash."""
    for child in process.children:
        subreaper.note_exit(child.args, child.poll())
    process.children[:] = [child for child in process.children if child.returncode is None]
    if reports := verdicts.crashes_in(subreaper.logs_folder()):
        pytest.fail(reports, pytrace=False)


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
    check_crashes()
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
        subreaper.handle_signals(self.on_signal)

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


class Facts:
    """Adds what only the worker knows to a test's last report: its marks, its CPU seconds, and those of its class's
    setup and cleanups. At the end of a class, it hands the class's logs over."""

    def __init__(self):
        self.cls = None
        self.measured_s = self.class_cpu_s = 0

    def lap(self):
        """The CPU seconds since the last call. The sum can fall, because Linux forgets the time of a killed machine."""
        before, self.measured_s = self.measured_s, subreaper.cpu_seconds(os.getppid())
        return max(self.measured_s - before, 0)

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_setup(self, item):
        is_first, self.cls = item.cls is not self.cls, item.cls
        if is_first:
            subreaper.logs_folder()
            self.lap()
        yield
        self.class_cpu_s = self.lap() if is_first else 0

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_teardown(self, item, nextitem):
        cpu_s = self.lap()
        yield
        if nextitem is None or nextitem.cls is not item.cls:
            self.class_cpu_s += self.lap()
            subreaper.logs_folder().rename(results_folder() / describe(item.nodeid)["class"])
        is_race = any(map(item.get_closest_marker, ("race", "seeded")))
        item.user_properties += {"mark": mark_of(item), "is_race": is_race, "cpu_s": cpu_s,
                                 "class_cpu_s": self.class_cpu_s}.items()


class Lines:
    """Prints the progress and each failure, and writes the results. A test counts once, even if it has subtests."""

    def __init__(self, is_verbose):
        self.is_verbose = is_verbose
        self.reports = {}  # of each test that is running
        self.results = []
        self.n_tests = 0
        self.has_broken_file = False

    def pytest_collection_finish(self, session):
        self.n_tests = len(session.items)

    def pytest_xdist_node_collection_finished(self, ids):
        self.n_tests = len(ids)

    def pytest_collectreport(self, report):
        self.has_broken_file |= report.failed
        if report.skipped:
            self.finish(report.nodeid, [report])

    def pytest_runtest_logreport(self, report):
        reports = self.reports.setdefault(report.nodeid, [])
        reports.append(report)
        if report.when not in ("setup", "call"):  # the teardown, or the worker has died
            self.finish(report.nodeid, self.reports.pop(report.nodeid))

    def finish(self, nodeid, reports):
        reasons = [r.longrepr[2].removeprefix("Skipped: ") for r in reports if isinstance(r.longrepr, tuple)]
        reasons += ["it is expected to fail" for r in reports if hasattr(r, "wasxfail")]
        failures = [r.longreprtext for r in reports if r.failed]
        outcome = "FAILED" if failures else "skipped" if reasons else "ok"
        if outcome == "skipped" and reasons == [INTERRUPTED]:
            return
        self.results.append({**describe(nodeid), "outcome": outcome, "reasons": failures or reasons, "mark": "quick",
                             **dict(getattr(reports[-1], "user_properties", ()))})
        if failures or self.is_verbose:
            seconds = sum(getattr(r, "duration", 0) for r in reports)
            print(f"{outcome:7} {dotted(nodeid)} ({seconds:.1f} s)", flush=True)
        elif len(self.results) % max(self.n_tests // PROGRESS_LINES, 50) == 0:
            print(f"{len(self.results):7} of {self.n_tests} tests", flush=True)
        for failure in failures:  # the full report comes only after the last test
            print(textwrap.indent("\n".join(failure.splitlines()[:EARLY_LINES]), "    "), flush=True)

    @pytest.hookimpl(hookwrapper=True)
    def pytest_report_teststatus(self):
        """Removes pytest's own letter for each test."""
        outcome = yield
        category, _, _ = outcome.get_result()
        outcome.force_result((category, "", ""))

    def pytest_sessionfinish(self, session, exitstatus):
        """The exit status says only whether the run is complete. run.py judges the results."""
        (results_folder() / "tests.json").write_text(json.dumps(self.results), "ascii")
        has_failure = any(test["outcome"] == "FAILED" for test in self.results)
        usual = (0, pytest.ExitCode.NO_TESTS_COLLECTED, *[pytest.ExitCode.TESTS_FAILED] * has_failure)
        n_finished = sum("cpu_s" in test for test in self.results)
        session.exitstatus = int(exitstatus not in usual or n_finished < self.n_tests or self.has_broken_file)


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
    if "TRIB_TEST_RESULTS" not in os.environ:
        raise pytest.UsageError("start these tests with tests/integration/run.py")
    if config.option.collectonly:
        return
    config.pluginmanager.register(Interrupts())
    config.pluginmanager.register(Facts())
    if not hasattr(config, "workerinput"):
        config.pluginmanager.register(Lines(config.option.each_test))
