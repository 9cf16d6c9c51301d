#!/usr/bin/python3
"""Apply each row of tests/mutants in turn, and require that the row's test fails.

The test must also pass without the mutant, and belong to CI. A mutant that does not compile or migrate fails its row.
This program changes and builds only a copy of the working tree, in build-mutants/. It installs no packages.
The last line is `N passed, N failed`.
"""

import argparse
import configparser
import fcntl
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys

TOP = pathlib.Path(__file__).resolve().parent.parent
HOME = TOP / "build-mutants"
COPY, BUILD, LOG = HOME / "source", HOME / "build", HOME / "log"
RUN_PY = "tests/integration/run.py"
CI_SUITES = {"unit", "io", "cases", "purity", "sim", "fuzz"}
INTEGRATION_TARGETS = ("programs", "tests/unit/crm/call-gateway", "extra_calls")
MESON_CANNOT_BUILD = 125


def run(*command):
    """Run a command in the copy, and return its status and output. If we are killed, the command gets SIGTERM, and
    holds our lock until it has ended."""
    env = {**os.environ, "TRIB_BUILD": str(BUILD)}
    command = ("bash", "-c", '. deploy/toolchain.sh; exec "$@"', "-", *command)
    with open(LOG, "ab+") as log:
        start = log.tell()
        status = subprocess.call(["setpriv", "--pdeathsig", "TERM", *command], cwd=COPY, env=env, close_fds=False,
                                 stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        log.seek(start)
        return status, log.read().decode(errors="replace")


def copy_sources():
    """Make the copy equal to the working tree. A file that differs gets a new time, so ninja also rebuilds what a
    killed run has left mutated."""
    listed = subprocess.check_output(["git", "-c", f"safe.directory={TOP}", "ls-files", "-z", "--cached", "--others",
                                      "--exclude-standard"], cwd=TOP, text=True)
    sources = {COPY / name: TOP / name for name in listed.split("\0") if (TOP / name).is_file()}
    for path in list(COPY.rglob("*")):
        if path.is_file() and (path not in sources or path.read_bytes() != sources[path].read_bytes()):
            path.unlink()
    for path, source in sources.items():
        if not path.exists():
            path.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(source, path)
        shutil.copymode(source, path)


def tests_of_ci(tests):
    """Those of the tests that exist and belong to CI. Only an integration test has a dot in its name."""
    found = {test["name"] for test in json.loads((BUILD / "meson-info/intro-tests.json").read_bytes())
             if CI_SUITES & {suite.split(":")[-1] for suite in test["suite"]}}
    files = {test.split(".")[0] for test in tests} & {path.stem for path in COPY.glob("tests/integration/*/test_*.py")}
    if files:
        run("ninja", "-C", BUILD, *INTEGRATION_TARGETS)  # the tests' files read the merged contracts
        found.update(run(RUN_PY, "--list", "--ci", *sorted(files))[1].split())
    return tests & found


def run_tests(tests):
    """Build and run the tests. Returns {test: "passes", "fails", or why it has no result}."""
    results = dict.fromkeys(tests, "does not compile")
    for test in sorted(test for test in tests if "." not in test):
        status, output = run("meson", "test", "-C", BUILD, "--print-errorlogs", test)
        if status != MESON_CANNOT_BUILD:
            results[test] = "passes" if status == 0 else "fails" if re.search(r"(?m)^Fail: +1", output) else "hangs"
    names = sorted(test for test in tests if "." in test)
    # The programs have the hash of schema/. So a change of SQL costs one object file, and linking.
    if names and run("ninja", "-C", BUILD, *INTEGRATION_TARGETS)[0] == 0:
        output = run(RUN_PY, "--ci", "--no-repeat", "--verbose", *names)[1]
        words = {test: word for word, test in re.findall(r"(?m)^(ok|FAILED) +([\w.]+) \(", output)}
        failure = "cannot migrate its database" if re.search(r"\bdb\W+migrate\b", output) else "fails"
        results |= {test: {"ok": "passes", "FAILED": failure}.get(words.get(test), "does not run") for test in names}
    return results


def check_row(row, unmutated):
    """Why the row fails, or None. `unmutated` has the results of CI's tests without any mutant."""
    path, test = COPY / row["file"], row["test"]
    source = path.read_text("utf-8") if path.is_file() and COPY in path.resolve().parents else ""
    if source.count(row["text"]) != 1:
        return f"{row['file']} does not have the text exactly once"
    if test not in unmutated:
        return f"CI has no test {test}"
    if unmutated[test] != "passes":
        return f"without the mutant, {test} {unmutated[test]}; see {LOG}"
    path.write_text(source.replace(row["text"], row["replacement"]), "utf-8")
    result = run_tests({test})[test]
    path.write_text(source, "utf-8")
    return None if result == "fails" else f"with the mutant, {test} {result}; see {LOG}"


def choose_rows():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="FILE-OR-TEST",
                        help="a row's name, its file, or a part of its test's name between dots; default: all rows")
    table = configparser.ConfigParser(interpolation=None)
    table.read_string((TOP / "tests/mutants").read_text("utf-8"))
    rows, chosen = [table[name] for name in table.sections()], set()
    for row in rows:
        row["test"] = row["test"].replace("\n", "")
    for name in parser.parse_args().names:
        found = {row.name for row in rows if name in (row.name, row["file"]) or f".{name}." in f".{row['test']}."}
        if not found:
            parser.error(f"no row matches {name}")
        chosen |= found
    return [row for row in rows if row.name in chosen or not chosen]


def main():
    rows, failed = choose_rows(), 0
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # after a KeyboardInterrupt, Python would not let run.py clean up
    HOME.mkdir(exist_ok=True)
    lock = os.open(HOME, os.O_RDONLY)
    os.set_inheritable(lock, True)
    fcntl.flock(lock, fcntl.LOCK_EX)
    LOG.write_bytes(b"")
    copy_sources()
    status, output = (run("ninja", "-C", BUILD, "build.ninja") if (BUILD / "build.ninja").exists() else
                      run("meson", "setup", "-Doptimization=0", "-Ddebug=false", "-Dwerror=false", BUILD))
    if status != 0:
        print(f"{output}\n0 passed, {len(rows)} failed")
        return 1
    unmutated = run_tests(tests_of_ci({row["test"] for row in rows}))
    for row in rows:
        why = check_row(row, unmutated)
        print(f"FAILED  {row.name}: {why}" if why else f"ok      {row.name}", flush=True)
        failed += bool(why)
    print(f"{len(rows) - failed} passed, {failed} failed")
    return int(failed > 0)


if __name__ == "__main__":
    sys.exit(main())
