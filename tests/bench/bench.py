"""What the benchmarks share: a build, a scratch folder, a store under load, a table of figures."""

import atexit
import contextlib
import glob
import json
import os
import runpy
import shutil
import statistics
import struct
import subprocess
import sys
import tempfile
import time

TOP = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
runpy.run_path(os.path.join(TOP, "deploy/trial/launch.py"))  # sets the search path

from ports import free_port  # noqa: E402
from web import call, wait_until  # noqa: E402

BUILD_DIR = "build-bench"
PACKAGED = {"store": "store-agent/trib-store", "relay": "relay/trib-relay", "hq": "hq/trib-hq", "crm": "crm/trib-crm",
            "cli": "ctl/tribctl"}
median = statistics.median


class BenchError(Exception):
    """A benchmark that could not be run to its end."""


def say(text):
    """Report the progress."""
    print(f"bench: {text}", file=sys.stderr, flush=True)


def build():
    """The folder with programs as they are shipped: TRIB_BUILD, or one that is built now."""
    if os.environ.get("TRIB_BUILD"):
        return os.path.abspath(os.environ["TRIB_BUILD"])
    if subprocess.run([os.path.join(TOP, "deploy/build.sh"), BUILD_DIR, "--buildtype=release",
                       "-Dfault_points=false"], stdin=subprocess.DEVNULL, stdout=2,
                      check=False).returncode != 0:
        raise BenchError("the build failed")
    return os.path.join(TOP, BUILD_DIR)


def with_packages(programs, folder):
    """A copy of the build folder `programs`, until this process ends, whose daemons and tribctl are those of the Debian
    packages in `folder`. The programs that make the load stay those of the build."""
    copy = tempfile.mkdtemp(prefix="trib.", dir="/tmp")
    atexit.register(shutil.rmtree, copy, ignore_errors=True)
    os.chmod(copy, 0o755)
    run_quietly("cp", "--recursive", "--symbolic-link", programs, f"{copy}/build")
    arch = run_quietly("dpkg", "--print-architecture").strip()
    for package, path in PACKAGED.items():
        debs = glob.glob(f"{folder}/tributary-{package}_*_{arch}.deb")
        if len(debs) != 1:
            raise BenchError(f"{folder} has {len(debs)} packages tributary-{package}, but must have one")
        run_quietly("dpkg-deb", "--extract", debs[0], copy)
        os.replace(f"{copy}/usr/bin/{os.path.basename(path)}", f"{copy}/build/{path}")
    return f"{copy}/build"


def load_harness(programs):
    """The integration tests' harness, for chains of these programs."""
    os.environ["TRIB_BUILD"] = programs
    sys.path.insert(0, os.path.join(TOP, "tests/integration/lib"))
    import harness  # pylint: disable=import-outside-toplevel

    return harness


def run_program(*argv):
    """Run a program to its end. Returns its output, parsed as JSON."""
    done = subprocess.run(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True,
                          check=False, timeout=900)
    if done.returncode != 0:
        raise BenchError(f"{os.path.basename(argv[0])}: status {done.returncode}")
    return json.loads(done.stdout)


def run_quietly(*argv, timeout=600):
    """Run a program to its end. Returns its output. Its errors are shown only if it fails."""
    done = subprocess.run(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE, text=True, check=False, timeout=timeout)
    if done.returncode != 0:
        raise BenchError(f"{os.path.basename(argv[0])}: {done.stderr.strip()[-500:]}")
    return done.stdout


@contextlib.contextmanager
def scratch():
    """A folder that is removed after the `with`."""
    path = tempfile.mkdtemp(prefix="trib.", dir="/tmp")
    try:
        yield path
    finally:
        shutil.rmtree(path, ignore_errors=True)


def copy_on_disk(source, target):
    """Replace the folder `target` by a copy of `source`. The copy is on disk when this returns, so
    that it does not slow down later writes."""
    shutil.rmtree(target, ignore_errors=True)
    os.mkdir(target, 0o700)
    for name in os.listdir(source):
        path = shutil.copy(os.path.join(source, name), target)
        with open(path, "rb") as f:
            os.fsync(f.fileno())


def fdatasync_ms(directory, times=200):
    """The median time of a durable write of one page in this folder."""
    path = os.path.join(directory, "fdatasync")
    took = []
    with open(path, "wb", buffering=0) as f:
        for _ in range(times):
            f.write(bytes(4096))
            began = time.perf_counter()
            os.fdatasync(f.fileno())
            took.append((time.perf_counter() - began) * 1e3)
    os.unlink(path)
    return median(took)


class Plan:
    """Requests for bench-load, in a file. Each connection sends its own requests in order."""

    def __init__(self, path, port, tokens):
        self.path = path
        self.port = port
        self.tokens = tokens
        self.count = 0
        self._file = open(path, "wb")

    def render(self, connection, method, path, body=None, key=None):
        """The bytes of one request. The tokens are spread over the connections."""
        text = "" if body is None else json.dumps(body, separators=(",", ":"))
        lines = [f"{method} {path} HTTP/1.1", f"Host: 127.0.0.1:{self.port}",
                 f"Authorization: Bearer {self.tokens[connection % len(self.tokens)]}",
                 "User-Agent: till/1.0", "Accept: application/json"]
        if body is not None:
            lines += ["Content-Type: application/json", f"Content-Length: {len(text)}"]
        if key is not None:
            lines.append(f"Idempotency-Key: {key}")
        return "\r\n".join([*lines, "", text]).encode()

    def add(self, connection, method, path, body=None, key=None):
        """Add a request to the end of those that the connection sends."""
        data = self.render(connection, method, path, body, key)
        status = 200 if method == "GET" else 201
        self._file.write(struct.pack("=III", connection, status, len(data)) + data)
        self.count += 1

    def close(self):
        """End the plan: there are no more requests."""
        self._file.close()


class Store:
    """One trib-store in a folder. It begins with a copy of the data folder `image`, or else is enrolled by the tests'
    helper. There is no relay that it can reach."""

    def __init__(self, programs, directory, lanes=1, image=None):
        self.programs = programs
        self.dir = directory
        self.data = os.path.join(directory, "data")
        self.config = os.path.join(directory, "store.conf")
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.process = None
        os.makedirs(directory, exist_ok=True)
        if image is not None:
            copy_on_disk(image, self.data)
        else:
            subprocess.run([self.program("tests/unit/store/make-enrolment"), self.data, "0107"],
                           check=True, timeout=30)
        with open(self.config, "w", encoding="ascii") as f:
            f.write(f"[store]\ndata_dir = {self.data}\nhttp_listen = 127.0.0.1:{self.port}\n"
                    "lane_rate = 0\n")
        with self.running():
            with open(os.path.join(self.data, "admin.token"), encoding="ascii") as f:
                self.admin = f.read().strip()
            self.tokens = [self._pair(lane) for lane in range(1, lanes + 1)]

    def program(self, path):
        """Path of a built program."""
        return os.path.join(self.programs, path)

    def argv(self):
        """The daemon's command line."""
        return [self.program("store-agent/trib-store"), "--config", self.config]

    def _pair(self, lane):
        _, _, answer = call(self.url + "/v1/lanes/pair", "POST", self.admin, {"lane": lane})
        status, _, answer = call(self.url + "/v1/pair", "POST", body={"code": answer["code"]})
        if status != 201:
            raise BenchError(f"pair: {answer}")
        return answer["token"]

    def _serves(self):
        try:
            call(self.url + "/v1/health", timeout=5)
            return True
        except OSError:
            return self.process.poll() is not None

    @contextlib.contextmanager
    def running(self, **environment):
        """Run the daemon during the `with`. Afterwards it is ended with SIGTERM, if it still
        runs."""
        with open(os.path.join(self.dir, "log"), "ab") as log:
            self.process = subprocess.Popen(self.argv(), stdin=subprocess.DEVNULL, stdout=log,
                                            stderr=log, env={**os.environ, **environment})
        try:
            if not wait_until(self._serves, 60, every=0.005) or self.process.poll() is not None:
                with open(log.name, encoding="utf-8", errors="replace") as f:
                    raise BenchError(f"trib-store did not start: {f.read()[-500:]}")
            yield
        finally:
            self.process.terminate()
            self.process.wait(timeout=60)

    def plan(self, name):
        """A new plan for this store."""
        return Plan(os.path.join(self.dir, name), self.port, self.tokens)

    def load(self, plan):
        """Play a plan. All answers must be successes. Returns bench-load's figures and the daemon's
        CPU seconds."""
        plan.close()
        before = self.cpu_seconds()
        got = run_program(self.program("tests/bench/bench-load"), str(self.port), plan.path)
        if got["other"] != 0:
            raise BenchError(f"{got['other']} of {got['requests']} answers are no successes")
        return {**got, "daemon_cpu_seconds": self.cpu_seconds() - before}

    def cpu_seconds(self):
        """CPU time of all the daemon's threads so far."""
        total = 0
        tasks = f"/proc/{self.process.pid}/task"
        for task in os.listdir(tasks):
            with open(f"{tasks}/{task}/schedstat", encoding="ascii") as f:
                total += int(f.read().split()[0])
        return total / 1e9

    def verified_entries(self):
        """Have the daemon verify its journal. Returns the number of entries."""
        status, _, answer = call(self.url + "/v1/journal/verify", "POST", self.admin, timeout=600)
        if status != 200 or not answer["ok"]:
            raise BenchError(f"verify: {answer}")
        return answer["entries"]


class Result:
    """A benchmark's table of figures, and the targets for some of them."""

    def __init__(self, name, title, columns):
        self.name = name
        self.title = title
        self.columns = columns
        self.rows = []
        self.targets = []

    def row(self, *values):
        """Add a row: its name, then numbers or texts. None means that there is no figure."""
        assert len(values) == len(self.columns)
        self.rows.append(values)

    def target(self, what, value, unit, first, goal, at_least=False):
        """Add a figure with its two targets: the first one to reach, and the goal."""
        self.targets.append({"what": what, "value": value, "unit": unit, "first": first,
                             "goal": goal, "at_least": at_least})

    def as_json(self):
        """The result for scripts."""
        return {"bench": self.name, "title": self.title,
                "rows": [dict(zip(self.columns, row)) for row in self.rows],
                "targets": self.targets}

    def print(self):
        """Print the result as a table."""
        cells = [self.columns] + [tuple(map(_cell, row)) for row in self.rows]
        widths = [max(len(line[i]) for line in cells) for i in range(len(self.columns))]
        print(f"{self.name}: {self.title}")
        for line in cells:
            print("  " + "  ".join(text.rjust(width) if i > 0 else text.ljust(width)
                                   for i, (text, width) in enumerate(zip(line, widths))).rstrip())
        for t in self.targets:
            print(f"  {t['what']}: {_cell(t['value'])}{t['unit']}; {_verdict(t, 'first')}, "
                  f"{_verdict(t, 'goal')}")
        print(flush=True)


def _cell(value):
    if value is None:
        return "-"
    if isinstance(value, str):
        return value
    return f"{value:,.0f}" if abs(value) >= 1000 else f"{value:.3g}"


def _verdict(t, which):
    is_met = t["value"] >= t[which] if t["at_least"] else t["value"] <= t[which]
    return (f"{which} {'at least' if t['at_least'] else 'at most'} {t[which]}{t['unit']}: "
            f"{'met' if is_met else 'NOT met'}")
