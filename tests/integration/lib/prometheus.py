"""Gets the programs prometheus and promtool out of Debian's package into a cache, since installing
the package would start a service.

The cache is in $XDG_CACHE_HOME/tributary (else ~/.cache/tributary). We use a program that is
installed already instead.
"""

import glob
import os
import re
import shutil
import subprocess
import tempfile
import unittest
import urllib.error
import urllib.request

PROGRAMS = ("promtool", "prometheus")
CACHE = os.path.join(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "tributary/prometheus")


def _run(argv, folder):
    done = subprocess.run(argv, cwd=folder, text=True, stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=300,
                          check=False)
    if done.returncode != 0:
        raise OSError(f"{argv[0]}: " + " ".join(done.stdout.split())[-300:])


def _fetch(folder):
    """Unpack the package elsewhere, then rename that: so `folder` is complete or absent."""
    os.makedirs(os.path.dirname(folder), exist_ok=True)
    scratch = tempfile.mkdtemp(prefix="deb.", dir=os.path.dirname(folder))
    try:
        packages = ["prometheus"]
        if subprocess.run(["apt-cache", "show", "promtool"], capture_output=True,
                          check=False).returncode == 0:
            packages.append("promtool")  # since Debian 13 it is a package of its own
        _run(["apt-get", "-o", "Acquire::Retries=1", "download", *packages], scratch)
        for package in glob.glob(os.path.join(scratch, "*.deb")):
            _run(["dpkg-deb", "-x", package, "all"], scratch)
        bin_dir = os.path.join(scratch, "bin")
        os.mkdir(bin_dir)
        for name in PROGRAMS:
            shutil.move(os.path.join(scratch, "all/usr/bin", name), bin_dir)
        try:
            os.rename(bin_dir, folder)
        except OSError:  # another run was quicker
            if not os.path.exists(os.path.join(folder, PROGRAMS[0])):
                raise
    except (OSError, subprocess.TimeoutExpired) as error:
        raise OSError(f"the package prometheus: {error}; `apt-get update` may help") from None
    finally:
        shutil.rmtree(scratch, ignore_errors=True)


def download():
    """Fetch the programs unless they are installed, or in the cache. Raises OSError with the reason."""
    if not all(map(shutil.which, PROGRAMS)) and not os.path.exists(CACHE):
        _fetch(CACHE)


def program(name):
    """Path of one of PROGRAMS. Skips the test if tests/prepare.py could not download it."""
    if path := shutil.which(name) or shutil.which(name, path=CACHE):
        return path
    raise unittest.SkipTest(f"{name} is missing; tests/prepare.py says why")


def promtool(*args, text=None, cwd=None):
    """Run promtool; (exit status, output)."""
    done = subprocess.run([program("promtool"), *args], input=text, text=True, cwd=cwd,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=120,
                          check=False)
    return done.returncode, done.stdout


def get(url, headers=None):
    """(status, headers, text) of a GET."""
    try:
        with urllib.request.urlopen(urllib.request.Request(url, headers=headers or {}),
                                    timeout=15) as answer:
            return answer.status, answer.headers, answer.read().decode()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.headers, error.read().decode()


class Metrics:
    """The figures of a daemon's /metrics."""

    SAMPLE = re.compile(r'^(\w+)(?:{(.*)})? (\S+)$')
    LABEL = re.compile(r'(\w+)="((?:[^"\\]|\\.)*)"')

    def __init__(self, url):
        status, headers, self.text = get(url + "/metrics")
        assert status == 200, self.text
        assert headers["Content-Type"].startswith("text/plain; version=0.0.4"), headers
        self.samples = []
        for line in self.text.splitlines():
            if not line.startswith("#"):
                name, labels, value = self.SAMPLE.match(line).groups()
                self.samples.append((name, dict(self.LABEL.findall(labels or "")), float(value)))

    def families(self):
        """The names of all declared figures and of all samples."""
        return set(re.findall(r"^# TYPE (\w+) ", self.text, re.M)) | {s[0] for s in self.samples}

    def sum(self, name, **labels):
        """The sum of the samples that have these labels; None where there is none."""
        found = [v for n, has, v in self.samples
                 if n == name and labels.items() <= has.items()]
        return sum(found) if found else None
