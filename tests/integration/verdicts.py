"""Decides which skipped tests count as failures, and which failed classes are only flaky.
docs/internals/project/testing.md has the rules. A test is a dictionary as conftest.py writes it."""

import datetime
import os
import pathlib
import re

TESTS = pathlib.Path(__file__).absolute().parents[1]
MAX_REPEATED_CLASSES = 3
REPEATS = 2
MAX_COLUMNS = 120


def is_listed_skip(reason):
    patterns = [line for line in (TESTS / "skips").read_text("utf-8").splitlines() if line and line[0] != "#"]
    return any(re.match(pattern, reason) for pattern in patterns)


def judge_skips(results, is_strict):
    """Print the reasons of the skipped tests. If `is_strict`, fail each test whose reason is not listed."""
    names = {}
    for test in [test for test in results if test["outcome"] == "skipped"]:
        if unlisted := [reason for reason in test["reasons"] if is_strict and not is_listed_skip(reason)]:
            test["outcome"] = "FAILED"
            print(f"FAILED  {test['name']} was skipped, and tests/skips does not list the reason: {unlisted[0]}")
        else:
            names.setdefault(test["reasons"][0], []).append(test["name"])
    for reason, (first, *others) in names.items():
        print(f"skipped {first}{f' and {len(others)} more' if others else ''}: {reason}")


def failed_classes(results):
    """{name: all its tests that have run}"""
    names = sorted({test["class"] for test in results if test["outcome"] == "FAILED"})
    return {name: [test for test in results if test["class"] == name] for name in names}


def crashes_in(logs):
    """The text of all crashes and all reports of valgrind in a class's folder."""
    return "".join(path.read_text("utf-8", "replace") for path in [*logs.glob("crashes"), *logs.glob("*.valgrind")])


def obstacle(tests, logs, n_failed_classes):
    """Why a failed class must not be repeated, or None."""
    if n_failed_classes > MAX_REPEATED_CLASSES:
        return f"more than {MAX_REPEATED_CLASSES} classes have failed"
    if any(test["is_race"] for test in tests if test["outcome"] == "FAILED"):
        return "it is marked race or seeded"
    if crashes_in(logs):
        return "a daemon has crashed, or misused memory"
    # A test may have altered the books on purpose. We cannot know that, and so count each difference.
    if any(b"event=books_differ" in log.read_bytes() for log in logs.iterdir()):
        return "a books check has found a difference"
    return None


def has_passed_again(tests, repeated):
    """Whether each test has passed in the repeat. Only a test that was skipped before may be skipped."""
    outcomes = {test["name"]: test["outcome"] for test in repeated}
    return all(outcomes.get(test["name"]) == "ok" or outcomes.get(test["name"]) == test["outcome"] == "skipped"
               for test in tests)


def first_line(test):
    """Of the failure's message, which pytest marks with an E below the traceback."""
    text = test["reasons"][0]
    return next(iter(re.findall(r"(?m)^E +(.+)", text)), text.strip().partition("\n")[0])


def note_flaky(tests):
    """A class has passed its repeats. In continuous integration its failed tests count as passed. Elsewhere they stay
    failed, and the first goes into tests/flaky: the others have usually failed by the same cause."""
    failed = [test for test in tests if test["outcome"] == "FAILED"]
    for test in failed:
        print(f"FLAKY   {test['name']}: {first_line(test)}")
        if os.environ.get("CI"):
            test["outcome"] = "flaky"
    listed = pathlib.Path(os.environ.get("TRIB_TEST_RECORDS") or TESTS, "flaky")  # tests/parts.py sets the variable
    if not os.environ.get("CI") and failed[0]["name"] not in listed.read_text("utf-8").split():
        message = re.sub(r"(?<![\w/])/(?!v1/)[^\s'\"]*/", "", first_line(failed[0]))  # without this machine's folders
        with open(listed, "a", encoding="utf-8") as f:
            print(failed[0]["name"], datetime.date.today(), message[:MAX_COLUMNS], file=f)
