#!/usr/bin/python3
"""Keeps tests/passed, which says when each part of the suite last passed, and runs the oldest parts.
tests/run calls it. docs/internals/project/testing.md has the design."""

import argparse
import contextlib
import ctypes
import datetime
import fcntl
import os
import pathlib
import re
import signal
import subprocess
import sys
import time

TOP = pathlib.Path(__file__).resolve().parents[1]
sys.path.append(str(TOP / "tests/integration"))
import subreaper  # noqa: E402

RECORDS = pathlib.Path(os.environ.get("TRIB_TEST_RECORDS") or TOP / "tests")  # a worktree writes to its checkout's
HEADING = """\
# Each part of the suite, the committer date of the newest commit at which all of it passed, and its counts.
# `tests/run --all PART` and `tests/run --oldest MINUTES` write the lines.
"""
GROUPS = ("asan", "memcheck", "mutants", "sim")
WARN_COMMITS = 150
PR_SET_PDEATHSIG = 1


def git(*arguments, cwd=TOP):
    return subprocess.run(["git", "-c", f"safe.directory={cwd}", *arguments], cwd=cwd, capture_output=True, text=True,
                          check=True).stdout.strip()


def read(top=TOP):
    """{part: (date, counts)}, the oldest first. Both are empty if the part has no line."""
    rows = [line.split(maxsplit=2) for line in (RECORDS / "passed").read_text("ascii").splitlines()]
    lines = {row[0]: tuple(row[1:]) for row in rows if row}
    parts = {*GROUPS, *(path.parent.name for path in top.glob("tests/integration/*/test_*.py"))}
    return dict(sorted(((part, lines.get(part, ("", ""))) for part in sorted(parts)), key=lambda item: item[1][0]))


def clean_commit():
    """The hash of HEAD, or "" if anything but the records of the runners is uncommitted."""
    with contextlib.suppress(subprocess.CalledProcessError):
        if not git("status", "--porcelain", "--", ".", ":!tests/passed", ":!tests/flaky"):
            return git("rev-parse", "HEAD")
    return ""


def record(part, commit, passed, failed, skipped):
    """`commit` is what clean_commit() returned before the build. A part that has failed loses its line, so that it
    cannot look recent, and runs first the next time."""
    if not commit or commit != clean_commit():
        print(f"== {part} is not recorded, because the files were not those of one commit")
        return
    moment = datetime.datetime.fromtimestamp(int(git("show", "-s", "--format=%ct")), datetime.UTC)
    lines, date = read(), f"{moment:%Y-%m-%dT%H:%M:%SZ}"
    if date >= lines[part][0]:
        lines[part] = ("", "") if failed or not passed else (date, f"{passed} passed, {skipped} skipped")
    text = "".join(f"{name:12} {date} {counts}\n" for name, (date, counts) in sorted(lines.items()) if date)
    (RECORDS / "passed").write_text(HEADING + text, "ascii")


def ages():
    """{part: the number of commits after its date}, or {} without git's history."""
    with contextlib.suppress(subprocess.CalledProcessError):
        if git("rev-parse", "--is-shallow-repository") == "false":
            times = list(map(int, git("log", "--format=%ct").split()))
            return {part: sum(not date or t > datetime.datetime.fromisoformat(date).timestamp() for t in times)
                    for part, (date, _) in read().items()}
    return {}


def show_status():
    age_of = ages()
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # as after `| head`
    for part, (date, counts) in read().items():
        print(f"{part:12}", f"{age_of.get(part, '?'):>4} commits ago  {date}  {counts}" if date else "has not passed")


def warn():
    if old := [part for part, age in ages().items() if age >= WARN_COMMITS]:
        print(f"== warning: not passed for {WARN_COMMITS} commits or more: {', '.join(old)};",
              "run 'tests/run --oldest 40'")


def make_worktree(commit):
    """Returns its folder. It stays after the run, so that the next one builds only what has changed."""
    folder = TOP.with_name(f"{TOP.name}-oldest")
    if folder.exists() and f"worktree {folder}" in git("worktree", "list", "--porcelain").splitlines():
        git("checkout", "--force", "--detach", commit, cwd=folder)
        git("clean", "-fd", cwd=folder)
    else:
        git("worktree", "add", "--force", "--detach", folder, commit)
    return folder


def continue_in_child():
    """Fork, and return in the child. The parent passes signals on, and exits with the child's status. If the parent
    is killed, even with its whole process group, the child gets SIGTERM, and can still end the tests."""
    if child := os.fork():
        subreaper.handle_signals(lambda received, _: os.kill(child, received))
        sys.exit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, *map(ctypes.c_ulong, (signal.SIGTERM, 0, 0, 0)))
    os.setpgid(0, 0)
    subreaper.become_subreaper()
    subreaper.handle_signals(lambda *_: sys.exit(130))


def run_part(folder, part, seed):
    """Returns [passed, failed, skipped]. After a signal the tests clean up, and after a second one they are killed."""
    env = {**os.environ, "TRIB_TEST_RECORDS": str(RECORDS)}
    child = subprocess.Popen([folder / "tests/run", "--all", "--jobs=2", f"--seeds={seed}", part], env=env, text=True,
                             errors="replace", stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                             start_new_session=True)
    line = ""
    try:
        for line in child.stdout:
            print(line, end="", flush=True)
        child.wait()
    except BaseException:
        os.killpg(child.pid, signal.SIGINT)
        child.communicate()
        raise
    finally:
        subreaper.kill_children()
    counts = re.fullmatch(r"(\d+) passed, (\d+) failed(?:, (\d+) skipped)?\n", line)
    passed, failed, skipped = map(int, counts.groups(0)) if counts else (0, 1, 0)
    return [passed, failed or int(child.returncode != 0), skipped]


def run_oldest(minutes):
    end = time.monotonic() + 60 * minutes
    if subprocess.call([TOP / "deploy/install.sh", "all"]) != 0:  # here sudo can still ask at the terminal
        return 1
    continue_in_child()
    try:
        fcntl.flock(os.open(TOP, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
        commit = git("rev-parse", "HEAD")
        folder = make_worktree(commit)
    except BlockingIOError:
        sys.exit("tests/run: another --oldest is running for this checkout")
    except subprocess.CalledProcessError as error:
        sys.exit(f"tests/run: cannot make the worktree: {error.stderr.strip()}")
    print(f"== testing {commit[:8]} in {folder}", flush=True)
    counts = {}
    for part in read(folder):
        if not counts or time.monotonic() < end:
            counts[part] = run_part(folder, part, seed=int(commit[:7], 16) + 1)
    for part, (_, failed, _) in counts.items():
        print(f"== {part}: {'FAILED' if failed else 'passed'}")
    passed, failed, skipped = map(sum, zip(*counts.values()))
    print(f"{passed} passed, {failed} failed" + f", {skipped} skipped" * (skipped > 0))
    return int(failed > 0)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    verbs = parser.add_subparsers(required=True)
    for verb, function, text, arguments in (
            ("oldest", run_oldest, "run the oldest parts", {"minutes": float}),
            ("status", show_status, "print each part's age", {}),
            ("warn", warn, "print the parts that are too old", {}),
            ("list", lambda: print(*sorted(read())), "print the parts' names", {}),
            ("commit", lambda: print(clean_commit()), "print HEAD, if nothing is uncommitted", {}),
            ("record", record, "write a part's line",
             {"part": str, "commit": str, "passed": int, "failed": int, "skipped": int})):
        command = verbs.add_parser(verb, help=text, prog="tests/run --oldest" if verb == "oldest" else None)
        command.set_defaults(function=function)
        for name, kind in arguments.items():
            command.add_argument(name, type=kind)
    arguments = vars(parser.parse_args())
    return arguments.pop("function")(**arguments)


if __name__ == "__main__":
    sys.exit(main())
