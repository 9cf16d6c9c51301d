"""A chain's archive on this machine: a second PostgreSQL, or a Citus coordinator with two workers.

Each server is a cluster of deploy/postgres.sh in a folder of the chain: archive/, archive-1/ and archive-2/."""

import glob
import json
import os

import database
import process
from programs import run_program
from text import ChainError, say, tr

POSTGRES = os.path.abspath(os.path.join(os.path.dirname(__file__), "../../postgres.sh"))
WORKERS = ("archive-1", "archive-2")
SHARDS = 8  # Citus's 32 would only make a small archive slower


def citus_is_installed():
    """Whether the newest PostgreSQL of this machine has Citus."""
    versions = sorted(int(path.split("/")[4]) for path in glob.glob("/usr/lib/postgresql/[0-9]*/bin/postgres"))
    return bool(versions) and os.path.exists(f"/usr/share/postgresql/{versions[-1]}/extension/citus.control")


def require_citus():
    """Raise ChainError if Citus is not installed."""
    if not citus_is_installed():
        raise ChainError(tr("Citus is not installed; see docs/guides/operator/archive.md",
                            "未安装 Citus，请参阅 docs/guides/operator/archive.zh-CN.md"))


def folders_in(directory):
    """The folders of the archive's servers that a chain's folder has."""
    return sorted(glob.glob(os.path.join(glob.escape(directory), "archive*", "")))


class Archive:
    """The archive of a chain."""

    def __init__(self, chain, has_citus=False):
        self.chain = chain
        self.has_citus = has_citus
        self.folders = [os.path.join(chain.dir, name) for name in ("archive", *(WORKERS if has_citus else ()))]

    @classmethod
    def of(cls, chain):
        """The archive that chain.json names, or None."""
        return cls(chain, chain.state["archive"]["citus"]) if "archive" in chain.state else None

    @property
    def conninfo(self):
        """The connection string of the archive, or of its coordinator."""
        return self._conninfo(self.folders[0])

    @staticmethod
    def _conninfo(folder):
        return run_program([POSTGRES, "conninfo", folder]).strip()

    def start(self):
        """Start the servers, and create them if they are new."""
        if self.has_citus:
            require_citus()
        say("chain: starting the archive", "chain：启动归档库")
        for folder in self.folders:
            # A worker has only a Unix socket, whose folder serves as its host name.
            settings = ("shared_preload_libraries=citus", f"citus.shard_count={SHARDS}",
                        f"citus.local_hostname={folder}/pg") if self.has_citus else ()
            os.makedirs(folder, mode=0o700, exist_ok=True)
            run_program([POSTGRES, "start", folder, *settings], timeout=300)
        if self.has_citus:
            for folder in self.folders:
                self.sql("CREATE EXTENSION IF NOT EXISTS citus", folder)
            for folder in self.folders[1:]:
                self.sql(f"SELECT citus_set_coordinator_host('{self.folders[0]}/pg', 5432)"
                         " WHERE NOT EXISTS (SELECT FROM pg_dist_node)")
                self.sql(f"SELECT citus_add_node('{folder}/pg', 5432)")

    def stop(self):
        for folder in self.folders:
            run_program([POSTGRES, "stop", folder], timeout=300)

    def status(self):
        """A row of `deploy/chain status` for each server."""
        rows = []
        for folder in self.folders:
            pid = next(iter(process.find(("postgres",), f"{folder}/pg/data")), None)
            rows.append({"name": os.path.basename(folder), "pid": pid, "state": "running" if pid else "ended"})
        return rows

    def sql(self, query, folder=None):
        """Rows of a query at the archive, or at one of its servers, as lists of texts."""
        return database.query(self._conninfo(folder or self.folders[0]), query)

    def tribctl(self, verb, *args):
        """What a command of `tribctl archive` prints."""
        return json.loads(run_program([self.chain.program("tribctl"), "-o", "json", "archive", verb, "--postgres",
                                       self.chain.hq()["postgres"], *args], timeout=3600))

    def set_up(self):
        """Attach the running archive to HQ's database."""
        return self.tribctl("setup", "--archive", self.conninfo)

    def confirm_backup(self):
        """Tell HQ that a backup has all that was copied so far. Nobody makes one."""
        (now,), = self.chain.sql("SELECT clock_timestamp()")
        return self.tribctl("confirm-backup", "--began", now)
