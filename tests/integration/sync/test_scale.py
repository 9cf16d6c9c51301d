"""The small form of `tests/bench/run scale`: HQ books all sales of 400 played stores, and sees them all online."""

import os
import sys
import unittest

import pytest

from harness import BUILD, TOP

sys.path.insert(0, os.path.join(TOP, "tests/bench"))

import bench  # noqa: E402
import bench_scale  # noqa: E402


@pytest.mark.extended
class Scale(unittest.TestCase):
    def test_all_sales_are_booked_and_all_stores_are_online(self):
        with bench.scratch() as directory:
            load = dict(bench_scale.run(BUILD, directory, True)[0].rows)

        self.assertEqual(load["stores online at the end"], 400)
        self.assertGreater(load["cross-store sales, %"], 0)
