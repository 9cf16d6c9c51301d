#!/usr/bin/python3
"""Build the programs, and run integration tests with Debian's pytest.

The last line is `N passed, N failed` or `N passed, N failed, N skipped`. After Ctrl-C, the running tests clean up;
a second Ctrl-C kills them. In both cases no process of the tests remains.
"""

import argparse
import contextlib
import ctypes
import glob
import os
import signal
import struct
import subprocess
import sys
import sysconfig
import tempfile

HERE = os.path.dirname(os.path.abspath(__file__))
TOP = os.path.dirname(os.path.dirname(HERE))
PYTEST = [sys.executable, "-m", "pytest"]
PR_SET_CHILD_SUBREAPER = 36
SYS_SCHED_SETATTR = {"x86_64-linux-gnu": 314, "aarch64-linux-gnu": 274}  # glibc wraps it only from 2.41 on
TIME_SLICE_NS = 20_000_000
SCRATCH_BYTES = 7 << 30  # for eight chains, with the free space that their doctors expect


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME",
                        help="a part of a test's name between dots, or several: test_chain, History, "
                        "test_replay.History.test_quiet; default: all tests")
    parser.add_argument("--list", action="store_true", help="only print the tests' names")
    tier = parser.add_mutually_exclusive_group()
    tier.add_argument("--quick", dest="marks", action="store_const", const="quick or not (slow or extended)",
                      help="leave out the tests that are marked slow, unless they are marked quick too")
    tier.add_argument("--slow", dest="marks", action="store_const", const="(slow or extended) and not quick",
                      help="only those tests")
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


def collect(arguments, options=()):
    """{a test's dotted name: pytest's name for it}. Exits if pytest cannot import a file."""
    done = subprocess.run([*PYTEST, "--collect-only", "-q", *options, *arguments], cwd=HERE,
                          stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode not in (0, 5):  # 5: no tests
        sys.exit(done.stdout)
    tests = [line.split("::") for line in done.stdout.splitlines() if "::" in line]
    return {".".join([stem(path), *names]): "::".join([path, *names]) for path, *names in tests}


def choose(names):
    """pytest's arguments for the tests that the names select. Exits with status 2 if a name selects none."""
    paths = {stem(path): path for path in glob.glob("**/test_*.py", root_dir=HERE, recursive=True)}
    if all(name in paths for name in names):
        return [paths[name] for name in names]
    files = [paths.get(name.split(".")[0]) for name in names]
    tests = collect(set(files) if all(files) else [])
    chosen = {}
    for name in names:
        found = {test: nodeid for test, nodeid in tests.items() if f".{name}." in f".{test}."}
        if not found:
            print(f"run.py: no test is called {name}", file=sys.stderr)
            sys.exit(2)
        chosen |= found
    return [chosen[test] for test in sorted(chosen)]


def kill_children():
    """Kill and collect all our children. A child's own children then become ours, so we repeat until none is left."""
    while True:
        for path in glob.glob("/proc/[0-9]*/stat"):
            with contextlib.suppress(OSError), open(path, encoding="utf-8", errors="replace") as stat:
                if int(stat.read().rpartition(")")[2].split()[1]) == os.getpid():
                    os.kill(int(path.split("/")[2]), signal.SIGKILL)
        try:
            os.wait()
        except ChildProcessError:
            return


def schedule_as_batch():
    """Give our future children long time slices, and let none of them preempt another when it wakes.

    Linux before 6.12 ignores the slice. If the call fails, the tests only take longer. See sched_setattr(2)."""
    sched_attr = struct.Struct("=IIQiIQQQ")  # size, policy, flags, nice, priority, runtime, deadline, period
    if number := SYS_SCHED_SETATTR.get(sysconfig.get_config_var("MULTIARCH")):
        attributes = sched_attr.pack(sched_attr.size, os.SCHED_BATCH, 0, os.nice(0), 0, TIME_SLICE_NS, 0, 0)
        ctypes.CDLL(None).syscall(number, 0, attributes, 0)


def run_pytest(arguments, env):
    """Run pytest, and afterwards kill every process that its tests left behind. Returns the exit status."""
    # Daemons detach from the test that starts them. As a subreaper, we become the parent of all such processes.
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, *map(ctypes.c_ulong, (1, 0, 0, 0)))
    received = []

    def on_signal(number, _):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(child.pid, signal.SIGKILL if signal.SIGINT in received else signal.SIGINT)
        received.append(number)

    child = subprocess.Popen([*PYTEST, *arguments], cwd=HERE, env=env, stdin=subprocess.DEVNULL, process_group=0)
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, on_signal)
    pid = None
    while pid != child.pid:
        pid, status = os.wait()
    child.returncode = os.waitstatus_to_exitcode(status)
    kill_children()
    return 130 if received else int(child.returncode != 0)


def main():
    args = parse_arguments()
    options = ["-m", args.marks] if args.marks else []
    tests = choose(args.names)
    if args.list:
        for name in sorted(collect(tests, options)):
            print(name)
        return 0
    if not os.environ.get("TRIB_BUILD"):
        if subprocess.call("deploy/install.sh chain harness && deploy/build.sh", shell=True, cwd=TOP) != 0:
            print("0 passed, 1 failed")
            return 1
    if subprocess.call([os.path.join(TOP, "tests/prepare.py")]) != 0:
        print("0 passed, 1 failed")
        return 1
    build = os.path.abspath(os.environ.get("TRIB_BUILD") or os.path.join(TOP, "build"))
    if args.jobs > 1:
        schedule_as_batch()
        options += ["--numprocesses", str(args.jobs), "--dist", "loadscope", "--max-worker-restart", "0"]
    with tempfile.TemporaryDirectory(prefix="trib.", dir="/tmp" if args.on_disk else scratch_parent()) as folder:
        os.chmod(folder, 0o711)  # PostgreSQL may run as another user
        return run_pytest(["-qq", "-rfE", "--tb=short", "--disable-warnings", *options, *tests],
                          {**os.environ, "TRIB_BUILD": build, "TRIB_TEST_RUN": folder})


if __name__ == "__main__":
    sys.exit(main())
