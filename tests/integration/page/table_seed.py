"""One seed of test_feature_table.py: its members, its random stream and its history; and how actions are declared."""

import collections
import itertools
import random

from table_model import FEATURES
from table_money import Books

Action = collections.namedtuple("Action", "run weight choices column")
ACTIONS = []


def action(weight, choices, column=None):
    """Declares `run(seed, member, choice)`, which calls the product and changes the model alike.

    `choices(seed, member)` returns a list of what the action could be applied to now, or only whether it is possible.
    An event names its `column` of the table."""
    def declare(run):
        ACTIONS.append(Action(run, weight, choices, column))
        return run
    return declare


def choices_of(chosen, seed, m):
    choices = chosen.choices(seed, m)
    return choices if isinstance(choices, list) else [None] * bool(choices)


class Seed:
    """Nothing that a seed draws depends on the other seeds, so it does the same when it runs alone."""

    def __init__(self, case, number):
        self.case, self.number, self.random = case, number, random.Random(number)
        self.members, self.books, self.serials = [], Books(case), itertools.count(1)
        self.touched = []  # the members to compare after this step
        self.erased = []  # texts that nothing may have any more
        self.searched = {}  # by member: the numbers by which the tills have last searched
        self.history, self.counts, self.cells, self.failure = [], collections.Counter(), collections.Counter(), None

    @property
    def today(self):
        return self.case.today

    def unique(self, prefix):
        return f"{prefix}{self.number % 10000:04d}{next(self.serials):04d}"

    def any_store(self):
        return self.random.choice(self.case.stores)

    def note(self, text):
        self.history[-1] += f"; {text}"

    def begin(self, what, m=None, column=None):
        self.history.append(f"{self.case.step:3} {self.today} {m.label if m else '-'} {what}")
        self.counts[what] += 1
        for member in [m] if m else self.members:
            self.touch(member, column)

    def touch(self, m, column=None):
        if m not in self.touched:
            self.touched.append(m)
        self.cells.update((row, column) for row, has in FEATURES.items() if column and has(m, self.today))

    def act(self, members, actions):
        """Apply one of these actions to one of these members, if any is possible."""
        possible = [(a, m, choices) for m in members for a in actions if (choices := choices_of(a, self, m))]
        if possible:
            ((chosen, m, choices),) = self.random.choices(possible, [a.weight for a, _, _ in possible])
            self.begin(chosen.run.__name__, m, chosen.column)
            chosen.run(self, m, self.random.choice(choices))

    def order(self, store, path, **body):
        self.note(f"{store} {path} {body}")
        answer = self.case.at(store, path, order_no=self.unique("T"), **body)
        self.note(answer["txn"])
        return answer
