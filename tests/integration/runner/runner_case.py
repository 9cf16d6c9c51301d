"""A sample checkout: copies of the suite's runners, and a few tests that a test writes. It has nothing to build."""

import os
import pathlib
import shutil
import subprocess
import sys
import textwrap
import unittest

from harness import BUILD, TOP, scratch_dir
from process import identity

COPIED = ("tests/run", "tests/parts.py", "tests/skips", "tests/integration/*.py", "tests/integration/pytest.ini",
          "deploy/toolchain.sh", ".gitignore")
SAMPLE = f"""
import os, pathlib, signal, subprocess, threading, unittest
import pytest

NOTES = pathlib.Path(os.environ["SAMPLE_NOTES"])
os.environ["TRIB_BUILD"] = {BUILD!r}

def start_daemon():
    daemon = subprocess.Popen(["sleep", "1000"], start_new_session=True)
    (NOTES / "pid.new").write_text(str(daemon.pid))
    (NOTES / "pid.new").rename(NOTES / "pid")

def note(name):
    with open(NOTES / name, "a") as f:
        f.write(".")
        return f.tell()

class Sample(unittest.TestCase):
"""


class RunnerCase(unittest.TestCase):
    """A sample's note(NAME) returns how often it has been called, and self.count(NAME) returns the same."""

    def setUp(self):
        self.notes = pathlib.Path(scratch_dir())
        self.addCleanup(shutil.rmtree, self.notes)
        self.top = self.notes / "checkout"
        for name in ("deploy/install.sh", "deploy/build.sh", "tests/prepare.py"):
            self.write(name, "#!/bin/sh\n").chmod(0o755)
        for name in ("tests/flaky", "tests/passed", "tests/integration/costs"):
            self.write(name, "")
        self.copy(*COPIED)
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("TRIB_", "PYTEST_"))}
        self.env = {**inherited, "CI": "", "PYTHONPATH": os.pathsep.join(sys.path), "SAMPLE_NOTES": str(self.notes)}

    def copy(self, *patterns):
        for pattern in patterns:
            for path in pathlib.Path(TOP).glob(pattern):
                shutil.copy(path, self.top / path.relative_to(TOP))

    def write(self, name, text):
        (self.top / name).parent.mkdir(parents=True, exist_ok=True)
        (self.top / name).write_text(text, "utf-8")
        return self.top / name

    def read(self, name):
        """The words of each line that is no comment."""
        return [line.split() for line in (self.top / name).read_text("utf-8").splitlines() if not line.startswith("#")]

    def write_sample(self, methods, after="", folder="sample"):
        """A file with the class Sample, which has these methods. `after` is the rest of the file."""
        self.write(f"tests/integration/{folder}/test_{folder}.py",
                   SAMPLE + textwrap.indent(textwrap.dedent(methods), "    ") + textwrap.dedent(after))

    def launch(self, program, *options):
        running = self.enterContext(subprocess.Popen([self.top / program, *options], env=self.env, text=True,
                                                     stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
        self.addCleanup(running.terminate)
        return running

    def start(self, methods, *options, after=""):
        """Start run.py on a sample."""
        self.write_sample(methods, after)
        return self.launch("tests/integration/run.py", *options)

    def assert_ends(self, running, status, last_line):
        """Returns the whole output."""
        output = running.communicate(timeout=300)[0]
        self.assertEqual((running.returncode, output.splitlines()[-1]), (status, last_line), output)
        return output

    def has(self, name):
        return (self.notes / name).exists()

    def count(self, name):
        return (self.notes / name).stat().st_size

    def is_daemon_running(self):
        return identity(int((self.notes / "pid").read_text("ascii"))) is not None
