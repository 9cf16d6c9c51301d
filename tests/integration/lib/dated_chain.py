"""A chain that begins on a given day, and whose clocks all move together."""

import datetime
import time

from clock_chain import ClockChain
from clock_host import CHINA
from restore_case import BackedUpChain


class DatedChain(ClockChain, BackedUpChain):
    """The daemons share one clock. PostgreSQL's shows the same, once it has started."""

    def __init__(self, day):
        super().__init__(stores=2, regions=1, online_wait_ms=8000)
        self.day = day

    def _clock(self, name):
        return super()._clock(name if name == "postgres" else "chain")

    def _start_postgres(self):
        conninfo = super()._start_postgres()
        self.set_time(self.day)
        return conninfo

    def add_store(self, code, region):
        return BackedUpChain.add_store(self, code, region)

    def with_clock(self, *command):
        """Returns a command that runs this one with the daemons' clock."""
        return [*self._moved("chain"), *command]

    def set_time(self, day, clock="12:00"):
        then = datetime.datetime.fromisoformat(f"{day}T{clock}").replace(tzinfo=CHINA)
        offset = int(then.timestamp() - time.time())
        for name in ("chain", "postgres"):
            self.set_clock(name, offset)
