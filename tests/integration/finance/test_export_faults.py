"""An export ends with a clear refusal, and leaves no file behind, when HQ stops or its disk is nearly full. A lock on a
table keeps an export running for as long as a test needs."""

import concurrent.futures
import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import unittest

import pytest

import sheets
from harness import Chain, http, processes_of, scratch_dir, wait_until
from volume import MIB, SmallDisk, private_mounts


def nameless_files(pid):
    """The temporary files of exports that a process has open."""
    found = []
    for fd in pathlib.Path(f"/proc/{pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            found.append(os.readlink(fd))
    return [path for path in found if path.endswith(" (deleted)") and "/tmp." in path]


@pytest.mark.extended
class ExportFaults(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=1))
        cls.token = cls.chain.tribctl("user", "add", "lin", "--role", "finance")["token"]

    def pid(self):
        return self.chain.process(self.chain.hq()["name"]).pid

    def export(self):
        status, _, answer = http(f"{self.chain.hq()['url']}/v1/transactions/export?number=S1", "GET", self.token,
                                 timeout=60)
        return list(sheets.read(answer)) if status == 200 else answer["error"]["code"]

    def waiting(self):
        return self.chain.sql("SELECT 1 FROM pg_stat_activity WHERE application_name = 'trib-hq export'"
                              " AND datname = current_database() AND wait_event_type = 'Lock'")

    def start_hq(self):
        self.chain.start(self.chain.hq())
        wait_until(lambda: self.export() == ["Transactions", "As of"], what="an export")

    def test_hq_refuses_a_running_export_when_it_stops(self):
        with concurrent.futures.ThreadPoolExecutor() as pool, self.chain.locked("trib.order_key"):
            running = pool.submit(self.export)
            wait_until(self.waiting)

            os.kill(self.pid(), signal.SIGTERM)
            self.addCleanup(self.start_hq)
            wait_until(lambda: self.pid() is None and not self.waiting(), what="the end of HQ and of its statement")

        self.assertEqual(running.result(), "database_unavailable")

    def test_the_books_check_does_not_inherit_the_temporary_files(self):
        def checks():
            return [pid for pid, line in processes_of(self.chain.dir) if "books-check" in line]
        with concurrent.futures.ThreadPoolExecutor() as pool, self.chain.locked("trib.order_key, trib.journal"):
            pool.submit(self.export)
            wait_until(self.waiting)

            pool.submit(self.chain.tribctl, "books", "check", "--full")
            own, inherited = nameless_files(self.pid()), nameless_files(wait_until(checks)[0])

        self.assertEqual((len(own), inherited), (2, []))

    def test_without_space_hq_refuses_and_closes_its_files(self):
        self.addCleanup(private_mounts())
        data, aside = self.chain.hq()["data"], scratch_dir()
        self.addCleanup(shutil.rmtree, aside)
        self.chain.kill(self.chain.hq())
        self.addCleanup(self.start_hq)
        subprocess.run(["cp", "-a", f"{data}/.", aside], check=True)
        disk = SmallDisk(data, 140)
        self.addCleanup(subprocess.run, ["umount", data], check=True)
        subprocess.run(["cp", "-a", f"{aside}/.", data], check=True)
        self.start_hq()
        self.addCleanup(self.chain.kill, self.chain.hq())

        disk.leave(127 * MIB)
        refused = self.export()
        disk.empty()

        self.assertEqual((refused, nameless_files(self.pid())), ("export_no_space", []))
        self.assertEqual(self.export(), ["Transactions", "As of"])
