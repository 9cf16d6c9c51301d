"""Shows what a store does when its clock is wrong, by a few rows of the table that tests/clocks/store prints."""

import unittest

import pytest

from clock_host import HAS_FAKETIME
from clock_rows import DAY, MINUTE, Row, Said, StoreClock, name_of


@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
@pytest.mark.extended
@pytest.mark.without_refills("a neighbour's sale must depend on the store whose clock is wrong")
class Rows(unittest.TestCase):
    """One store's clock is wrong, and all others are right."""

    def test_a_store_with_a_line_sells_and_one_without_says_what_is_wrong(self):
        away = "insufficient_here"  # 0101 holds the money, and cannot be asked
        rows = [(Row(-4 * MINUTE, True, True), Said("sold", "sold", "clock_own_off")),
                (Row(3 * DAY, False, True), Said("sold", "sold", "clock_ok")),
                (Row(-365 * DAY, True, True), Said("sold", "sold", "clock_off_relay")),
                (Row(3 * DAY, False, False), Said("clock_untrusted", away, "clock_before_entry")),
                (Row(-365 * DAY, False, False), Said("sold", away, "clock_alone"))]
        with StoreClock() as chain:
            for row, said in rows:
                with self.subTest(offset=name_of(row.offset), row=row):
                    self.assertEqual(chain.play(row), said)
            self.assertEqual(chain.tribctl_status("books", "check")[0], 0)
