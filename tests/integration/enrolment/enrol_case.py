"""A chain and new hosts that join it by a token."""

import json
import os
import subprocess

from harness import wait_until
from hq_case import HqCase
from process import children

REASON = ("--reason", "a test")


class Host:
    """A machine with a configuration file and no data yet."""

    def __init__(self, case, program="trib-store", **settings):
        self.case, self.program = case, case.chain.program(program)
        self.home = os.path.join(case.chain.dir, f"host{next(case.numbers)}")
        self.data, self.config = os.path.join(self.home, "data"), os.path.join(self.home, "host.conf")
        self.process = None
        os.mkdir(self.home)
        self.settings = {"data_dir": self.data, "http_listen": "127.0.0.1:0", **settings}
        self.configure()

    def configure(self, **more):
        self.settings.update(more)
        with open(self.config, "w", encoding="utf-8") as f:
            f.write(f"[{self.program.rpartition('-')[2]}]\n")
            f.writelines(f"{key} = {value}\n" for key, value in self.settings.items())

    def run(self, *args, **env):
        """Run the program to its end; returns (exit status, output)."""
        done = subprocess.run([self.program, *args, "--config", self.config], stdin=subprocess.DEVNULL,
                              env={**os.environ, "LC_ALL": "C.UTF-8", **env}, capture_output=True, text=True,
                              timeout=60, check=False)
        return done.returncode, done.stdout + done.stderr

    def start(self, **env):
        with open(os.path.join(self.home, "log"), "a", encoding="utf-8") as log:
            self.process = subprocess.Popen([self.program, "--config", self.config], env={**os.environ, **env},
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        children.append(self.process)
        self.case.addCleanup(self.stop)

    def stop(self):
        self.process.terminate()
        return self.process.wait(30)

    def has(self, name):
        return os.path.exists(os.path.join(self.data, name))

    def endpoints(self):
        """Wait until the agent serves its tills, and return its addresses."""
        wait_until(lambda: self.has("endpoints.json"), what="the agent")
        with open(os.path.join(self.data, "endpoints.json"), encoding="ascii") as f:
            return json.load(f)


class EnrolCase(HqCase):
    """The owner is the only approver, and so needs no approval."""

    staff = {"owner": "operations"}

    def new_store(self):
        return f"8{next(self.numbers):03d}"

    def issue(self, store=None):
        return self.tribctl("owner", "store", "enroll", store or self.new_store(), "--region", 1, *REASON)

    def state(self, store):
        return self.expect(200, next(iter(self.staff)), f"GET stores/{store}")["state"]
