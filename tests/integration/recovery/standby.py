"""A synchronous standby of a chain's PostgreSQL, whose replay a test can stop."""

import os
import subprocess
import time

from harness import wait_until
from programs import pick_psql


class Standby:
    """Runs in the chain's own folder. From now on a commit waits for it, if the session does not ask
    for less: `synchronous_commit` is `remote_apply` for all that set nothing else."""

    def __init__(self, chain):
        self.chain = chain
        self.sockets = os.path.join(chain.dir, "pg")
        self.data = os.path.join(self.sockets, f"standby-{time.monotonic_ns()}")
        self.run("pg_basebackup", "-D", self.data, "-h", self.sockets, "-U", "tributary", "-R",
                 "-c", "fast")
        options = f"-c port=5433 -c listen_addresses= -c unix_socket_directories={self.sockets}"
        self.run("pg_ctl", "-D", self.data, "-l", f"{self.data}/log", "-o", options, "-w", "start")
        self.set("synchronous_standby_names", "*")
        self.set("synchronous_commit", "remote_apply")

    def run(self, program, *args):
        """Run one of PostgreSQL's programs as its user."""
        owner = os.stat(self.sockets)
        drop = ["setpriv", f"--reuid={owner.st_uid}", f"--regid={owner.st_gid}", "--clear-groups"]
        subprocess.run([*(drop if os.geteuid() == 0 else []),
                        os.path.join(os.path.dirname(pick_psql()), program), *args],
                       stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, cwd="/", check=True,
                       timeout=120)

    def set(self, name, value):
        """Change a setting of the main server."""
        self.chain.sql(f"alter system set {name} = '{value}'")
        self.chain.sql("select pg_reload_conf()")
        wait_until(lambda: self.chain.sql(f"select current_setting('{name}') = '{value}'") == [["t"]],
                   30, f"{name} is {value!r}, which")

    def ask(self, query):
        """The one value of a query at the standby."""
        done = subprocess.run([pick_psql(), "-XAtq", "-h", self.sockets, "-p", "5433", "-U",
                               "tributary", "-d", "tributary", "-c", query], check=True,
                              capture_output=True, text=True, timeout=60)
        return done.stdout.strip()

    def stop_replay(self):
        """It still receives and keeps everything, but applies nothing more."""
        self.ask("select pg_wal_replay_pause()")
        wait_until(lambda: self.ask("select pg_get_wal_replay_pause_state()") == "paused", 30,
                   "the replay stands still, which")

    def end(self):
        """Nobody waits for the standby any more, and it ends."""
        self.set("synchronous_standby_names", "")
        self.run("pg_ctl", "-D", self.data, "-m", "immediate", "-w", "stop")
