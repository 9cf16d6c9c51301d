"""Which C tests the working tree's change can break; tests/run --changed runs just those.

usage: changed.py BUILD GROUP...   (after BUILD was built)

Prints a line for each group with something to run, `GROUP NAME...`: meson tests, or C files for format. It reports on
stderr what was left out. A change counts from git's HEAD, and includes files that git does not know yet.

A C program can break by each file that it is built from: ninja knows them, headers too."""
import functools
import json
import os
import subprocess
import sys

TOP = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
EVERYTHING = ("meson.build", "meson_options.txt", "tests/run", "deploy/packages")


def run(*argv):
    """The lines that a command prints."""
    return subprocess.run(argv, cwd=TOP, check=True, capture_output=True, text=True).stdout.splitlines()


def changed_files():
    """Paths from the top folder of all that differs from HEAD."""
    git = ["git", "-c", f"safe.directory={TOP}"]
    return set(run(*git, "diff", "--name-only", "--no-renames", "HEAD")
               + run(*git, "ls-files", "--others", "--exclude-standard"))


class Programs:
    """From which files each program is built."""

    def __init__(self, build):
        self.build = build
        self.tests = json.loads("\n".join(run("meson", "introspect", build, "--tests")))
        self.headers = {}  # of each object
        of = None
        for line in run("ninja", "-C", build, "-t", "deps"):
            if line.startswith("    "):
                of.add(self.path(line.strip()))
            elif line:
                of = self.headers.setdefault(line.split(":")[0], set())

    @functools.cache
    def path(self, name):
        """A name of ninja's as a path from the top folder."""
        return os.path.relpath(os.path.join(self.build, name), TOP)

    @functools.cache
    def sources(self, target):
        """All files that a target is built from, and the folders' meson.build."""
        found = set()
        for name in run("ninja", "-C", self.build, "-t", "inputs", target):
            found |= {self.path(name)} | self.headers.get(name, set())
        return found | {os.path.join(os.path.dirname(f), "meson.build") for f in found}


def meson_tests(programs, change):
    """[(name, suites, whether the change can break it)]"""
    found = []
    built = os.path.relpath(programs.build, TOP)
    for test in programs.tests:
        files = set()
        for word in test["cmd"]:
            path = os.path.relpath(os.path.join(programs.build, word), TOP)
            if path == built:  # it looks at all that is built
                files |= {f for f in change if f.endswith((".c", ".h", "meson.build"))}
            elif not path.startswith(built + os.sep):
                files.add(path)
            elif os.path.exists(os.path.join(TOP, path)):  # else it is a plain word
                files |= programs.sources(os.path.relpath(path, built))
        suites = {s.split(":")[-1] for s in test["suite"]}
        found.append((test["name"], suites, bool(files & change)))
    return found


def say(group, chosen, n):
    left_out = f"; {n - len(chosen)} left out" if len(chosen) < n else ""
    print(f"== {group}: the change can break {len(chosen) or 'none'} of {n}{left_out}", file=sys.stderr)


def main():
    build, *groups = sys.argv[1:]
    programs = Programs(os.path.abspath(build))
    change = changed_files()
    is_all = bool(change & set(EVERYTHING))
    tests = meson_tests(programs, change) if set(groups) - {"format", "tidy", "integration"} else []
    for group in groups:
        if group in ("tidy", "costs"):  # they always read all files
            names, n = [group] if change else [], 1
        elif group == "format":
            every = run("git", "-c", f"safe.directory={TOP}", "ls-files", "-co", "--exclude-standard",
                        "*.c", "*.h")
            names, n = [f for f in every if (f in change or ".clang-format" in change)
                        and os.path.exists(os.path.join(TOP, f))], len(every)
        elif group in ("integration", "memcheck", "mutants"):  # nearly any change can break nearly all of them
            print(f"== {group}: left out; run your feature's part, as in 'tests/run --all till'", file=sys.stderr)
            continue
        else:
            suites = {"unit", "cases", "sim", "fuzz"} if group == "asan" else {group}
            found = [(name, is_hit) for name, has, is_hit in tests if has & suites]
            names, n = [name for name, is_hit in found if is_hit or is_all], len(found)
        say(group, names, n)
        if names:
            print(group, *names)


if __name__ == "__main__":
    main()
