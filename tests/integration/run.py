#!/usr/bin/python3
"""Build the programs, and run integration tests with Debian's pytest.

The last line is `N passed, N failed` or `N passed, N failed, N skipped`. After Ctrl-C, the running tests clean up;
a second Ctrl-C kills them. In both cases no process of the tests remains.
"""

import argparse
import collections
import contextlib
import ctypes
import glob
import json
import os
import pathlib
import shutil
import signal
import struct
import subprocess
import sys
import sysconfig
import tempfile

import costs
import subreaper
import verdicts

HERE = os.path.dirname(os.path.abspath(__file__))
TOP = os.path.dirname(os.path.dirname(HERE))
BUILD = os.path.abspath(os.environ.get("TRIB_BUILD") or os.path.join(TOP, "build"))
WORKER = "./subreaper.py"
SYS_SCHED_SETATTR = {"x86_64-linux-gnu": 314, "aarch64-linux-gnu": 274}  # glibc wraps it only from 2.41 on
TIME_SLICE_NS = 20_000_000
SCRATCH_BYTES = 7 << 30  # for eight chains, with the free space that their doctors expect


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME",
                        help="a folder, or a piece of a test's name between dots: till, test_chain, History, "
                        "test_replay.History.test_quiet; default: all tests")
    parser.add_argument("--list", action="store_true", help="only print the tests' names")
    sets = parser.add_mutually_exclusive_group()
    for name, text in (("quick", "only the tests that are neither slow nor extended"),
                       ("ci", "only the tests that are not extended; a skip fails unless tests/skips lists it"),
                       ("all", "all tests, as without a set, but skips fail as with --ci")):
        sets.add_argument(f"--{name}", dest="set", action="store_const", const=name, help=text)
    parser.add_argument("--seeded", action="store_true", help="only the tests that are marked seeded")
    parser.add_argument("--record", action="store_true", help="write the tests' CPU time to tests/integration/costs")
    parser.add_argument("--check-costs", action="store_true",
                        help="run no test, but check that file against the tests and the budgets")
    parser.add_argument("--no-repeat", action="store_true", help="do not repeat a class that has failed")
    parser.add_argument("-v", "--verbose", action="store_true", help="print a line for each test")
    parser.add_argument("--jobs", type=int, choices=range(1, 100), default=1, metavar="N",
                        help="run N classes at the same time")
    parser.add_argument("--on-disk", action="store_true",
                        help="keep the tests' files in /tmp, not in memory: for large runs, and to measure times")
    return parser.parse_args()


def scratch_parent():
    """/dev/shm if it is large enough and allows programs, otherwise /tmp."""
    with contextlib.suppress(OSError):
        memory = os.statvfs("/dev/shm")
        if memory.f_bavail * memory.f_frsize >= SCRATCH_BYTES and not memory.f_flag & (os.ST_NOEXEC | os.ST_RDONLY):
            return "/dev/shm"
    return "/tmp"


def stem(path):
    return os.path.basename(path).removesuffix(".py")


def collect(arguments=(), options=()):
    """The tests, as conftest.py describes them. Exits if pytest cannot import a file."""
    with tempfile.TemporaryDirectory(prefix="trib.") as folder:
        done = subprocess.run([sys.executable, "-m", "pytest", "--collect-only", "-qqq", *options, *arguments],
                              cwd=HERE, env={**os.environ, "TRIB_TEST_RESULTS": folder}, stdout=subprocess.PIPE,
                              text=True, check=False)
        if done.returncode not in (0, 5):  # 5: no tests
            sys.exit(done.stdout)
        return json.loads(pathlib.Path(folder, "tests.json").read_text("ascii"))


def choose(names):
    """pytest's arguments for the tests that the names select. Exits with status 2 if a name selects none."""
    paths = {}
    for path in glob.glob("**/test_*.py", root_dir=HERE, recursive=True):
        if paths.setdefault(stem(path), path) != path:
            sys.exit(f"run.py: {path} and {paths[stem(path)]} have the same name; rename one")
    names = [name.replace(".py::", ".").replace("::", ".") for name in names]  # as pytest's summary has them
    names = [file for name in (stem(name.rstrip("/")) for name in names) for file in
             sorted(file for file, path in paths.items() if os.path.dirname(path) == name) or [name]]
    if all(name in paths for name in names):
        return [paths[name] for name in dict.fromkeys(names)]
    files = [paths.get(name.split(".")[0]) for name in names]
    tests = collect(set(files) if all(files) else [])
    chosen = set()
    for name in names:
        found = {test["nodeid"] for test in tests if f".{name}." in f".{test['name']}."}
        if not found:
            print(f"run.py: no test is called {name}", file=sys.stderr)
            sys.exit(2)
        chosen |= found
    return sorted(chosen)


def schedule_as_batch():
    """Give our future children long time slices, and let none of them preempt another when it wakes.

    Linux before 6.12 ignores the slice. If the call fails, the tests only take longer. See sched_setattr(2)."""
    sched_attr = struct.Struct("=IIQiIQQQ")  # size, policy, flags, nice, priority, runtime, deadline, period
    if number := SYS_SCHED_SETATTR.get(sysconfig.get_config_var("MULTIARCH")):
        attributes = sched_attr.pack(sched_attr.size, os.SCHED_BATCH, 0, os.nice(0), 0, TIME_SLICE_NS, 0, 0)
        ctypes.CDLL(None).syscall(number, 0, attributes, 0)


class Run:
    """Runs pytest, and again for the classes that have failed. `folder` has the tests' files."""

    def __init__(self, folder):
        self.folder = folder
        self.signals = []  # that we have received
        self.pid = None  # of pytest
        subreaper.become_subreaper()  # of the daemons that outlive their worker
        subreaper.handle_signals(self.on_signal)

    def on_signal(self, number, _):
        if self.pid:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.pid, signal.SIGKILL if signal.SIGINT in self.signals else signal.SIGINT)
        self.signals.append(number)

    def pytest(self, arguments):
        """Run pytest, and afterwards kill every process that its tests left behind.
        Returns (the results, the folder with each class's logs, whether all tests have run)."""
        output = pathlib.Path(tempfile.mkdtemp(prefix="results.", dir=self.folder))
        env = {**os.environ, "TRIB_BUILD": BUILD, "TRIB_TEST_RUN": self.folder, "TRIB_TEST_RESULTS": str(output)}
        child = subprocess.Popen([WORKER, "-m", "pytest", "-qq", "-rfE", "--tb=short", "--disable-warnings",
                                  *arguments], cwd=HERE, env=env, stdin=subprocess.DEVNULL, process_group=0)
        self.pid = child.pid
        child.wait()
        self.pid = None
        subreaper.kill_children()
        if not (output / "tests.json").exists():
            return [], output, False
        results = json.loads((output / "tests.json").read_text("ascii"))
        return results, output, child.returncode == 0 and not self.signals

    def passes_again(self, tests):
        if self.signals:
            return False
        print(f"repeating {tests[0]['class']}")
        repeated, _, is_complete = self.pytest([test["nodeid"] for test in tests])
        return is_complete and verdicts.has_passed_again(tests, repeated)

    def repeat(self, failed, logs):
        for name, tests in failed.items():
            if obstacle := verdicts.obstacle(tests, logs / name, len(failed)):
                print(f"{name} is not repeated, because {obstacle}")
            elif all(self.passes_again(tests) for _ in range(verdicts.REPEATS)):
                verdicts.note_flaky(tests)


def keep_logs(name, tests, logs):
    """Keep the failures and the daemons' logs of a failed class, in place of those of its last failure."""
    kept = pathlib.Path(BUILD, "failures", name)
    shutil.rmtree(kept, ignore_errors=True)
    (logs / name).mkdir(exist_ok=True)  # its worker may have died
    shutil.copytree(logs / name, kept)
    (kept / "failures").write_text("".join(f"{test['name']}\n{reason}\n\n" for test in tests for reason in
                                           test["reasons"] if test["outcome"] == "FAILED"), "utf-8", "replace")
    print(f"the logs of {name} are in {kept}")


def conclude(results, is_complete):
    """Print the last lines; returns the exit status."""
    counts = collections.Counter(test["outcome"] for test in results)
    if counts["flaky"]:
        print("flaky, and counted as passed:", *(test["name"] for test in results if test["outcome"] == "flaky"))
    failed = counts["FAILED"] or int(not is_complete)
    skipped = f", {counts['skipped']} skipped" if counts["skipped"] else ""
    print(f"{counts['ok'] + counts['flaky']} passed, {failed} failed{skipped}")
    return int(failed > 0)


def check_costs():
    faults = list(costs.faults(collect()))
    for fault in faults:
        print(f"FAILED  {fault}")
    print("CPU seconds of the sets:", ", ".join(f"{name} {total:,}" for name, total in costs.totals().items()))
    return conclude([{"outcome": "FAILED" if faults else "ok"}], True)


def prepare(which):
    """Build and download what the tests of a set need. Returns whether that has worked."""
    steps = [] if os.environ.get("TRIB_BUILD") else ["deploy/build.sh"]
    return subprocess.call(" && ".join([*steps, f"tests/prepare.py {which or ''}"]), shell=True, cwd=TOP,
                           env={**os.environ, "TRIB_BUILD": BUILD}) == 0


def run_tests(args, arguments, folder):
    run = Run(folder)
    results, logs, is_complete = run.pytest(arguments)
    if is_complete and not results:
        print(f"none of these tests is {'seeded' if args.seeded else 'in this set; --all has every test'}")
        is_complete = False
    if args.record and is_complete:
        costs.record(results, collect())
    if not os.environ.get("TRIB_TEST_MEMCHECK"):  # under valgrind, each class is slow
        for overrun in costs.overruns(results):
            print(overrun)
    failed = verdicts.failed_classes(results)
    for name, tests in failed.items():
        keep_logs(name, tests, logs)
    if is_complete and not args.no_repeat:
        run.repeat(failed, logs)
    verdicts.judge_skips(results, is_strict=args.set in ("ci", "all"))
    status = conclude(results, is_complete)
    return 130 if run.signals else status


def main():
    sys.stdout.reconfigure(line_buffering=True)
    args = parse_arguments()
    if not os.environ.get("TRIB_BUILD") and subprocess.call([f"{TOP}/deploy/install.sh", "chain", "harness"]) != 0:
        return conclude([], False)
    if args.check_costs:
        return check_costs()
    options = [f"--test-set={args.set or 'all'}", *["-m", "seeded"] * args.seeded, *["--each-test"] * args.verbose]
    tests = choose(args.names)
    if args.list:
        for name in sorted(test["name"] for test in collect(tests, options)):
            print(name)
        return 0
    if not prepare(args.set):
        return conclude([], False)
    if args.jobs > 1:
        schedule_as_batch()
        options += [f"--tx={args.jobs}*popen//python={WORKER}", "--dist=loadscope", "--max-worker-restart=0"]
    with tempfile.TemporaryDirectory(prefix="trib.", dir="/tmp" if args.on_disk else scratch_parent()) as folder:
        os.chmod(folder, 0o711)  # PostgreSQL may run as another user
        return run_tests(args, [*options, *tests], folder)


if __name__ == "__main__":
    sys.exit(main())
