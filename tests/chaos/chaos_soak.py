"""Measures memory and descriptors of daemons under a long load: they must not grow."""

import os
import statistics
import time

EVERY_SECONDS = 2
WARM_UP = 0.3  # share of the time that does not count: caches and pools are still filling
GROWTH_KIB = 256  # that memory may gain per 100,000 operations


def look(pid):
    """(KiB of the process's own memory, its open descriptors)."""
    with open(f"/proc/{pid}/status", encoding="ascii", errors="replace") as f:
        memory = next(int(line.split()[1]) for line in f if line.startswith("RssAnon:"))
    return memory, len(os.listdir(f"/proc/{pid}/fd"))


def slope(points):
    """How much y grows with x, by least squares."""
    mean_x, mean_y = (statistics.fmean(axis) for axis in zip(*points))
    spread = sum((x - mean_x) ** 2 for x, _ in points)
    return sum((x - mean_x) * (y - mean_y) for x, y in points) / spread if spread else 0


class Soak:
    """Samples of each daemon, each with the number of operations that had been acknowledged by
    then."""

    def __init__(self, chaos_run):
        self.chaos_run = chaos_run
        self.samples = {node["name"]: [] for node in chaos_run.chain.nodes()}

    def reported(self):
        """The number of operations so far."""
        return sum(len(till.reported) for till in self.chaos_run.tills)

    def run(self, minutes):
        """Let the tills work for so many minutes, and take samples."""
        began = time.monotonic()
        self.chaos_run.shift.open()
        while time.monotonic() < began + 60 * minutes:
            time.sleep(EVERY_SECONDS)
            self.chaos_run.striker.failed_tills()
            for name, samples in self.samples.items():
                samples.append((self.reported(), *look(self.chaos_run.chain.process(name).pid)))
        self.chaos_run.account()

    def rows(self):
        """Per daemon: KiB and descriptors after the warm-up and at the end, KiB gained per 100,000
        operations, and whether it grows."""
        for name, samples in self.samples.items():
            warm = samples[int(len(samples) * WARM_UP):]
            part = max(1, len(warm) // 4)
            first, last = ([statistics.median(column) for column in zip(*rows)]
                           for rows in (warm[:part], warm[-part:]))
            gained = 100000 * slope([(reported, memory) for reported, memory, _ in warm])
            yield {"daemon": name, "kib": [round(first[1]), round(last[1])],
                   "kib_per_100000": round(gained), "descriptors": [first[2], last[2]],
                   "grows": gained > GROWTH_KIB or last[2] > first[2]}
