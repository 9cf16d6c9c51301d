"""Runs other programs to their end, and finds out things about this machine."""

import os
import pwd
import signal
import subprocess

from text import ChainError, tr


def run_program(argv, env=None, timeout=120, statuses=(0,)):
    """Run a program to its end. Returns its output; ChainError, with its error text, if its exit status
    is none of `statuses`.

    The terminal's ^C does not reach the program. If a signal ends us, the program may finish first:
    otherwise a database could be half started, and nobody would end it."""
    try:
        child = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                 stderr=subprocess.PIPE, env={**os.environ, **(env or {})},
                                 start_new_session=True)
    except FileNotFoundError:
        raise ChainError(tr(f"there is no program {argv[0]}", f"找不到程序 {argv[0]}")) from None
    with child:
        try:
            output, errors = child.communicate(timeout=timeout)
        except BaseException as ending:
            end_program(child, 0 if isinstance(ending, subprocess.TimeoutExpired) else 30)
            if isinstance(ending, subprocess.TimeoutExpired):
                raise ChainError(tr(f"{argv[0]} took more than {timeout} s",
                                    f"{argv[0]} 超过 {timeout} 秒未结束")) from None
            raise
    if child.returncode not in statuses:
        said = errors.decode(errors="replace").strip() or f"status {child.returncode}"
        name = os.path.basename(argv[0])
        raise ChainError(said if said.startswith(name) else f"{name}: {said}")
    return output.decode(errors="replace")


def end_program(child, seconds):
    """Give a program the time to end by itself; then end it and all it started."""
    try:
        child.communicate(timeout=seconds)
    except subprocess.TimeoutExpired:
        os.killpg(child.pid, signal.SIGKILL)
        child.communicate()


def whose(path):
    """(the path, or the nearest folder above it that we can see; the name of its user)."""
    while not os.path.exists(path):
        path = os.path.dirname(path)
    uid = os.stat(path).st_uid
    try:
        return path, pwd.getpwuid(uid).pw_name
    except KeyError:
        return path, str(uid)


def pick_psql():
    """Path of psql, of the newest PostgreSQL on this machine."""
    root = "/usr/lib/postgresql"
    versions = sorted((int(v) for v in os.listdir(root) if v.isdigit()), reverse=True)
    return next(p for v in versions if os.path.exists(p := f"{root}/{v}/bin/psql"))


def tail(path, lines=8):
    """The last lines of a log."""
    try:
        with open(path, encoding="utf-8", errors="replace") as f:
            return "".join(f.readlines()[-lines:]).rstrip()
    except FileNotFoundError:
        return ""
