"""Reads, writes and checks the file `costs`, which has the CPU time of each class of tests.

A test is a dictionary as conftest.py writes it. A line is {mark: (number of tests, their CPU seconds)}."""

import collections
import pathlib

FILE = pathlib.Path(__file__).with_name("costs")
MARKS = ("quick", "slow", "extended")
SETS = {"quick": MARKS[:1], "ci": MARKS[:2], "all": MARKS}
BUDGET_SECONDS = {"quick": 720, "ci": 2800}  # never raise them; docs/internals/project/testing.md says how to make room
NOISE_SECONDS = 5  # such as the template database, which the first class of a run creates
HEADING = f"""\
# The number of tests in each class, and their CPU seconds. `tests/integration/run.py --record NAME` writes the lines.
# The setup of a class counts in its first column with tests.
{'#':64}{''.join(f'{mark:>12}' for mark in MARKS)}
"""


def empty_line():
    return dict.fromkeys(MARKS, (0, 0.0))


def read():
    """{class: line}; an unknown class gets an empty line."""
    lines = collections.defaultdict(empty_line)
    for name, *cells in (line.split() for line in FILE.read_text("ascii").splitlines() if line and line[0] != "#"):
        if len(cells) != 2 * len(MARKS):
            raise ValueError(f"{FILE}: the line of {name} does not have {2 * len(MARKS)} numbers")
        lines[name] = dict(zip(MARKS, zip(map(int, cells[::2]), map(float, cells[1::2]))))
    return lines


def write(lines):
    FILE.write_text(HEADING + "".join(
        f"{name:64}{''.join(f' {n:4} {seconds:6.1f}' for n, seconds in line.values())}\n"
        for name, line in sorted(lines.items())), "ascii")


def seconds_of(line, marks=MARKS):
    return sum(line[mark][1] for mark in marks)


def lines_of(tests):
    """{class: line} for these tests, without the setup of their classes. A test that has not run costs nothing."""
    lines = collections.defaultdict(empty_line)
    for test in tests:
        n, seconds = lines[test["class"]][test["mark"]]
        lines[test["class"]][test["mark"]] = n + 1, seconds + test.get("cpu_s", 0)
    return lines


def setups_of(tests):
    setups = collections.Counter()
    for test in tests:
        setups[test["class"]] += test.get("class_cpu_s", 0)
    return setups


def record(results, all_tests):
    """Write the costs of the tests that have run without a failure in their class, and forget classes that are gone.

    A column is replaced if all its tests have run. If just as many have run as it lacks, they are added to it."""
    recorded, existing, setups = read(), lines_of(all_tests), setups_of(results)
    failed = {test["class"] for test in results if test["outcome"] == "FAILED"}
    for name, line in lines_of(test for test in results if test["class"] in existing.keys() - failed).items():
        first = next(mark for mark in MARKS if existing[name][mark][0])
        for mark, (n, seconds) in line.items():
            old_n, old_seconds = recorded[name][mark]
            if n == existing[name][mark][0]:
                recorded[name][mark] = n, seconds + setups[name] * (mark == first)
            elif old_n + n == existing[name][mark][0]:
                recorded[name][mark] = old_n + n, old_seconds + seconds
            elif n:
                print(f"{name} is not recorded: run all its {mark} tests")
    write({name: line for name, line in recorded.items() if name in existing})


def totals():
    lines = read().values()
    return {name: round(sum(seconds_of(line, marks) for line in lines)) for name, marks in SETS.items()}


def faults(all_tests):
    """Yields what is wrong with the file, as texts. This reads no clock, so a slow machine changes nothing."""
    recorded, existing = read(), lines_of(all_tests)
    for name in sorted(recorded.keys() - existing.keys()):
        yield f"{name} does not exist; remove its line from tests/integration/costs"
    for name, line in sorted(existing.items()):
        if differing := [f"{line[mark][0]} {mark} tests, not {recorded[name][mark][0]}" for mark in MARKS
                         if line[mark][0] != recorded[name][mark][0]]:
            yield f"{name} has {', and '.join(differing)}; run: tests/integration/run.py --record {name}"
    for which, total in totals().items():
        if total > BUDGET_SECONDS.get(which, total):
            largest = sorted(((seconds_of(line, SETS[which]), name) for name, line in recorded.items()), reverse=True)
            yield "\n".join([f"the set {which} costs {total:,} of {BUDGET_SECONDS[which]:,} CPU seconds; its largest "
                             "classes are:", *(f"{seconds:8.1f} {name}" for seconds, name in largest[:10])])


def overruns(results):
    """Yields a text for each class that has taken more than twice its recorded cost."""
    recorded, setups = read(), setups_of(results)
    for name, line in sorted(lines_of(results).items()):
        last = max(MARKS.index(mark) for mark in MARKS if line[mark][0])
        took, expected = seconds_of(line) + setups[name], seconds_of(recorded[name], MARKS[:last + 1])
        if expected and took > max(2 * expected, expected + NOISE_SECONDS):
            yield f"{name} took {took:.0f} CPU seconds, more than twice the recorded {expected:.0f}"
