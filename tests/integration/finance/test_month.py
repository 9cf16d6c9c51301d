"""The small form of `tests/bench/run month`: each injected fault is named and nothing else, and the settlement is
what the journal says."""

import os
import sys
import unittest

import pytest

from harness import BUILD, TOP

sys.path.insert(0, os.path.join(TOP, "tests/bench"))

import bench  # noqa: E402
import bench_month  # noqa: E402


@pytest.mark.extended
@pytest.mark.race
class Month(unittest.TestCase):
    def test_twelve_kinds_of_faults_are_named(self):
        with bench.scratch() as directory:
            self.assertIn("12 faults of 12 kinds", bench_month.run(BUILD, directory, True)[0].title)
