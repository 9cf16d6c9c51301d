"""Processes that outlive the command that started them.

Each is recorded in a file {"pid", "started"}; `started` distinguishes it from a later process with the
same pid, so that we never signal one that is not ours.
"""

import contextlib
import json
import os
import pathlib
import select
import signal
import subprocess
import tempfile
import threading
import time

children = []  # the Popen of each daemon that we have started; the tests look for crashes among them


@contextlib.contextmanager
def uninterrupted():
    """Let the `with` run to its end: signals that would interrupt it, such as ^C, are handled
    after it. In other threads than the main one no signal interrupts anything."""
    came = []
    with contextlib.ExitStack() as handlers:
        if threading.current_thread() is threading.main_thread():
            for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
                if callable(signal.getsignal(number)):
                    handlers.callback(signal.signal, number, signal.getsignal(number))
                    signal.signal(number, lambda number, frame: came.append(number))
        yield
    if came:
        signal.raise_signal(came[0])


def identity(pid):
    """A text that no other process ever has, or None if none runs with this pid. A zombie counts
    as none, unless other threads are left: the last one closes the process's ports and files."""
    try:
        with open(f"/proc/{pid}/stat", encoding="utf-8", errors="replace") as stat:
            fields = stat.read().rsplit(")", 1)[1].split()
        with open("/proc/sys/kernel/random/boot_id", encoding="ascii") as boot:
            boot_id = boot.read().strip()
    except (OSError, IndexError):
        return None
    if fields[0] in "ZX" and int(fields[17]) <= 1:
        return None
    return f"{boot_id}:{fields[19]}"


def write_json(path, value, mode=0o600):
    """Replace a file by the value's JSON; readers see the old one or the new one, whole."""
    part = f"{path}.{os.getpid()}.part"
    with open(os.open(part, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, mode), "w", encoding="utf-8") as f:
        json.dump(value, f, indent=1, ensure_ascii=False)
        f.write("\n")
    os.replace(part, path)


def read_json(path):
    """The file's value, or None where there is no such file."""
    try:
        with open(path, encoding="utf-8") as f:
            return json.load(f)
    except (FileNotFoundError, NotADirectoryError):
        return None


class Process:
    """One recorded process; `record` is the path of its file."""

    def __init__(self, record):
        self.record = record

    def spawn(self, argv, log):
        """Start it, detached, with its output appended to the file `log`. Returns the pid."""
        with uninterrupted(), open(log, "ab") as output:  # else nobody would know of it
            child = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=output,
                                     stderr=output, cwd="/", start_new_session=True)
            children.append(child)
            self.note(child.pid)
        return child.pid

    def note(self, pid):
        """Record a running process as this one."""
        write_json(self.record, {"pid": pid, "started": identity(pid)})

    @property
    def pid(self):
        """The pid if it runs, else None."""
        record = read_json(self.record)
        if record is None or record["started"] is None:
            return None
        return record["pid"] if identity(record["pid"]) == record["started"] else None

    def open(self):
        """A pidfd of the process, or None if it does not run."""
        pid = self.pid
        if pid is None:
            return None
        try:
            fd = os.pidfd_open(pid)
        except ProcessLookupError:
            return None
        if self.pid == pid:
            return fd
        os.close(fd)
        return None

    def lower_priority(self, nice):
        """Give all its threads at least this nice value, if it runs and the kernel allows that."""
        with contextlib.suppress(OSError):
            home = f"/proc/{self.pid}"
            for thread in map(int, os.listdir(f"{home}/task")):
                os.setpriority(os.PRIO_PROCESS, thread, max(nice, os.getpriority(os.PRIO_PROCESS, thread)))
            # Between sessions only this value may count: see sched(7). Linux accepts ten such writes a second.
            for _ in range(10):
                with contextlib.suppress(BlockingIOError):
                    pathlib.Path(home, "autogroup").write_text(str(nice), "ascii")
                    return
                time.sleep(0.1)

    def reap(self):
        """Collect the exit status if it was our child, so that no zombie stays."""
        record = read_json(self.record)
        for child in children:
            if record and child.pid == record["pid"]:
                child.poll()


def find(programs, beginning):
    """Pids of our processes that run one of these programs, with an argument that begins so."""
    found = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{pid}/cmdline", encoding="utf-8", errors="replace") as f:
                program, *words = f.read().split("\0")
            is_ours = os.geteuid() in (0, os.stat(f"/proc/{pid}").st_uid)
        except OSError:  # it has ended
            continue
        if is_ours and os.path.basename(program) in programs and \
                any(word.startswith(beginning) for word in words):
            found.append(int(pid))
    return found


def end(processes, number, seconds):
    """Send a signal to all and wait until they end. Returns those that run on after `seconds`."""
    fds = {}
    for process in processes:
        fd = process.open()
        if fd is not None:
            fds[fd] = process
            signal.pidfd_send_signal(fd, number)
    poll = select.poll()
    for fd in fds:
        poll.register(fd, select.POLLIN)
    deadline = time.monotonic() + seconds
    while fds and time.monotonic() < deadline:
        for fd, _ in poll.poll((deadline - time.monotonic()) * 1000):
            poll.unregister(fd)
            os.close(fd)
            fds.pop(fd).reap()
    for fd in fds:
        os.close(fd)
    return list(fds.values())


def stop(processes, seconds=20):
    """End all with SIGTERM, and those that take too long with SIGKILL. Returns the latter."""
    late = end(processes, signal.SIGTERM, seconds)
    end(late, signal.SIGKILL, seconds)
    for process in processes:
        if os.path.exists(process.record):
            os.unlink(process.record)
    return late


def stop_found(pids):
    """Like stop(), for processes whose records are gone."""
    with tempfile.TemporaryDirectory(prefix="trib-lost.") as run:
        processes = [Process(os.path.join(run, f"{pid}.json")) for pid in pids]
        for process, pid in zip(processes, pids):
            process.note(pid)
        stop(processes)
