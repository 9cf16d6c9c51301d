"""The small form of `tests/bench/run archive`: after two of 15 months are archived, each view of `book` has the same
rows, the full proof passes, and HQ books further sales."""

import os
import sys
import unittest

import pytest

from harness import BUILD, TOP

sys.path.insert(0, os.path.join(TOP, "tests/bench"))

import bench  # noqa: E402
import bench_archive  # noqa: E402


@pytest.mark.extended
class ArchivedYears(unittest.TestCase):
    def test_views_and_proof_are_the_same_after_archiving(self):
        with bench.scratch() as directory:
            self.assertIn("2 of 15 months were archived", bench_archive.run(BUILD, directory, True)[0].title)
