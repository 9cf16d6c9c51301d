#!/usr/bin/python3
"""Runs Python with our arguments, and adopts the processes that it leaves behind. Each worker of pytest runs so.

Daemons detach from the test that starts them. Below a subreaper they stay in the worker's tree of processes, so their
CPU time can be summed. The worker cannot be the subreaper itself: it would have to wait for unknown children, and
would take the exit statuses that its tests wait for."""

import contextlib
import ctypes
import os
import pathlib
import signal
import sys

PR_SET_CHILD_SUBREAPER = 36
CRASHES = (signal.SIGSEGV, signal.SIGABRT, signal.SIGBUS, signal.SIGFPE, signal.SIGILL)


def become_subreaper():
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, *map(ctypes.c_ulong, (1, 0, 0, 0)))


def handle_signals(handler):
    """Handle the signals that end a run. Under nohup, SIGHUP stays ignored."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, handler)


def processes(pids=None):
    """Yields (pid, its parent's pid, clock ticks of CPU time with the children that it has waited for) of all
    processes, or of those among `pids` that still exist."""
    for pid in pids or filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError, IndexError), open(f"/proc/{pid}/stat", "rb", buffering=0) as stat:
            fields = stat.read(1024).rpartition(b")")[2].split(maxsplit=15)  # see proc(5)
            if fields[0] != b"X":  # its parent is collecting it
                yield int(pid), int(fields[1]), sum(map(int, fields[11:15]))


def cpu_seconds(root):
    """The CPU time of a subreaper and all its descendants, including those that have ended."""
    while True:
        children, tree = {}, [root]
        for pid, parent, _ in processes():
            children.setdefault(parent, []).append(pid)
        for pid in tree:
            tree += children.pop(pid, [])
        ticks = {pid: own for pid, _, own in processes(tree)}
        # If a process has gone meanwhile, its time may have moved to a parent that was already read.
        if len(ticks) == len(tree) or root not in ticks:
            return sum(ticks.values()) / os.sysconf("SC_CLK_TCK")


def kill_children():
    """Kill and collect all our children. A child's own children then become ours, so we repeat until none is left."""
    while True:
        for pid, parent, _ in processes():
            if parent == os.getpid():
                os.kill(pid, signal.SIGKILL)
        try:
            os.wait()
        except ChildProcessError:
            return


def logs_folder():
    """The logs of the worker's running class go here. conftest.py names the folder after the class when that ends."""
    folder = pathlib.Path(os.environ["TRIB_TEST_LOGS"])
    folder.mkdir(exist_ok=True)
    return folder


def note_exit(command, status):
    """Record it if one of our daemons has crashed. `status` is as Popen.returncode, so None while the daemon runs."""
    daemons = [name for name in map(os.path.basename, command) if name.startswith("trib-")]
    if daemons and status and -status in CRASHES:
        with open(logs_folder() / "crashes", "a", encoding="utf-8") as f:
            print(f"{daemons[0]} crashed with {signal.Signals(-status).name}", file=f)


def main():
    become_subreaper()
    handle_signals(lambda *_: None)  # the worker gets them too, and ends when it has cleaned up
    os.environ["TRIB_TEST_LOGS"] = f"{os.environ['TRIB_TEST_RESULTS']}/worker-{os.getpid()}"
    worker = os.spawnv(os.P_NOWAIT, sys.executable, [sys.executable, *sys.argv[1:]])
    while True:
        pid = os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOWAIT).si_pid
        program = pathlib.Path(f"/proc/{pid}/comm").read_text("utf-8", "replace").strip()
        status = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
        if pid == worker:
            kill_children()
            return status
        note_exit([program], status)


if __name__ == "__main__":
    sys.exit(main())
