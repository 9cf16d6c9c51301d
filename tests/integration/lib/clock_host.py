"""A store whose clock a test moves, by libfaketime."""

import contextlib
import datetime
import glob
import os
import shutil
import tempfile

from store_case import Store

FAKETIME = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")
HAS_FAKETIME = bool(FAKETIME)
CHINA = datetime.timezone(datetime.timedelta(hours=8))  # where the test helper's stores are
LIBRARY = "/usr/lib/*/faketime/libfaketime.so.1"


class ClockHost(Store):
    """A store whose clock a test moves."""

    def __init__(self, settings=""):
        self.folder = tempfile.mkdtemp(prefix="trib.", dir="/tmp")
        self.pids = []
        self.today = datetime.datetime.now(CHINA).date()
        self.set_clock("+0")
        super().__init__(settings, before=(
            "env", f"LD_PRELOAD={FAKETIME[0]}", "FAKETIME_NO_CACHE=1",
            f"FAKETIME_TIMESTAMP_FILE={self.folder}/clock", "FAKETIME_DONT_FAKE_MONOTONIC=1",
            "NO_FAKE_STAT=1"))

    def set_clock(self, offset):
        """Set the store's clock to this offset from the true time."""
        with open(f"{self.folder}/new", "w", encoding="ascii") as f:
            f.write(offset)
        os.rename(f"{self.folder}/new", f"{self.folder}/clock")

    def set_time(self, days, time):
        """Set the store's clock to that time (hh:mm), so many days after its first one."""
        then = datetime.datetime.combine(self.today + datetime.timedelta(days=days),
                                         datetime.time.fromisoformat(time), CHINA)
        self.set_clock(f"{(then - datetime.datetime.now(CHINA)).total_seconds():+.0f}")

    def start(self, fault=None, before=()):
        super().start(fault, before)
        self.pids.append(self.process.pid)

    def close(self):
        super().close()
        shutil.rmtree(self.folder)
        for pid in self.pids:  # libfaketime leaves files of killed processes
            for left in glob.glob(f"/dev/shm/*faketime_*_{pid}"):
                with contextlib.suppress(PermissionError):  # another user's, of an older process
                    os.unlink(left)


def ahead(days):
    """The environment variables that move a process's clock so many days ahead."""
    if days == 0:
        return {}
    return {"LD_PRELOAD": glob.glob(LIBRARY)[0], "FAKETIME": f"+{days}d",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1", "DONT_FAKE_MONOTONIC": "1", "NO_FAKE_STAT": "1"}
