"""What tills and the doctor say while one store's clock is wrong: a chain, and rows to play on it."""

import collections
import datetime

from clock_chain import ClockChain
from clock_host import CHINA
from harness import wait_until
from store_case import call

MINUTE, DAY = 60, 86400
OFFSETS = [sign * seconds for seconds in (2, 30, 4 * MINUTE, 3 * DAY, 365 * DAY)
           for sign in (1, -1)]
Row = collections.namedtuple("Row", "offset is_for_good has_line")
Said = collections.namedtuple("Said", "till neighbour doctor")
ROWS = [Row(offset, is_for_good, has_line) for has_line in (True, False)
        for is_for_good in (True, False) for offset in OFFSETS]


def name_of(offset):
    """An offset in words."""
    size, unit = next((size, unit) for size, unit in ((365 * DAY, "year"), (DAY, "days"),
                                                      (MINUTE, "min"), (1, "s"))
                      if abs(offset) >= size)
    return f"{abs(offset) // size} {unit} {'ahead' if offset > 0 else 'behind'}"


class StoreClock(ClockChain):
    """Two stores of one region. The clock of 0101 is moved; all others are right."""

    def __init__(self):
        super().__init__(stores=2, regions=1)

    def __enter__(self):
        super().__enter__()
        for card in ("own", "shared"):
            for path, body in (("/v1/cards", {"card_no": card}),
                               ("/v1/top-ups", {"order_no": f"T-{card}", "card_no": card,
                                                "paid": 50000, "tender": "cash"})):
                status, _, answer = self.till("0101", "POST", path, body)
                assert status == 201, answer
        self.wait_booked()
        status, _, answer = self.till("0102", "POST", "/v1/cards", {"card_no": "shared"})
        assert status in (201, 409), answer
        return self

    def buy(self, code, card):
        """The answer to that store's till, and how many days its entry is off."""
        status, _, answer = self.till(code, "POST", "/v1/sales",
                                      {"order_no": f"S{next(self.orders)}", "card_no": card,
                                       "amount": 1})
        if status != 201:
            return answer["error"]["code"]
        today = datetime.datetime.now(CHINA).date()
        days = (datetime.date.fromisoformat(answer["business_day"]) - today).days
        return "sold" if days == 0 else f"sold, {days:+d} days"

    def doctor(self):
        """The findings of the doctor of 0101 that are about time."""
        store = self.store("0101")
        found = call(f"{store['url']}/v1/doctor", token=store["admin_token"])[2]["findings"]
        return " ".join(f["code"] for f in found if f["check"] == "clock")

    def begin(self, row):
        """Make the clock wrong. A store without a line has been switched on without it: otherwise it
        would still know the time from its relay."""
        store = self.store("0101")
        if row.has_line:
            self.set_clock("store-0101", row.offset)
            return
        self.cut(store, "reset")
        self.kill(store)
        self.set_clock("store-0101", row.offset)
        self.start(store)

    def fix(self, row):
        """Set the clock right, and let the store sell something by it."""
        store = self.store("0101")
        self.set_clock("store-0101", 0)
        if not row.has_line:
            self.heal(store)
            wait_until(lambda: self.is_online(store), 60, "0101 is online, which")
        wait_until(lambda: self.buy("0101", "own") == "sold", 60, "0101 sells today, which")
        self.wait_booked()

    def play(self, row):
        """Play one row; returns what was said."""
        self.begin(row)
        if not row.is_for_good:
            self.buy("0101", "own")
            self.set_clock("store-0101", 0)
        said = Said(self.buy("0101", "own"), self.buy("0102", "shared"), self.doctor())
        self.fix(row)
        return said
