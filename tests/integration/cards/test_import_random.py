"""An export of random cards, in any supported form, imports to those cards' balances or is refused with a line and a
column. It never imports other balances.

Each file goes through `import plan`, and some through `import run` into the books. A file without a fault must not be
refused. TRIB_TEST_SEEDS=1..500 tries more files, and TRIB_TEST_SEED=N one."""

import collections
import json
import pathlib
import unittest

import pytest

import old_system
from harness import Chain, seeds
from old_system import REASON
from random_exports import Export

SEEDS = seeds(40)
RUN_EVERY = 5  # seeds


@pytest.mark.slow
@pytest.mark.seeded
class RandomExports(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=2, regions=2))

    def tribctl(self, *args):
        """(whether it has succeeded, its answer)"""
        running = old_system.start(self.chain, *args)
        output, said = running.communicate()
        self.assertIn(running.returncode, (0, 1), said)
        return running.returncode == 0, {**json.loads(output or "{}"), "said": said}

    def cards(self):
        """{number: (store, principal, bonus, points, is blocked)} in the books."""
        balances = old_system.balances(self.chain)
        return {number: (store, *balances[number], is_blocked == "t")
                for number, store, is_blocked in self.chain.sql_by_card(
            "SELECT c.card, s.code, EXISTS (SELECT FROM trib.card_state b WHERE b.card = t.card AND b.state = 1)"
            " FROM trib.card c JOIN trib.taken t USING (account) JOIN trib.store s USING (store)")}

    def check_sums(self, export, plan):
        expected = {}
        for card in export.cards:
            sums = expected.get(card.store, (0,) * 5)
            expected[card.store] = tuple(map(sum, zip(sums, (1, *card[2:]))))
        self.assertEqual({store["store"]: (store["rows"], store["principal"], store["bonus"], store["points"],
                                           store.get("blocked", 0)) for store in plan["by_store"]}, expected)

    def check_refusal(self, export, plan):
        self.assertTrue(plan.get("problems"), plan["said"])
        for problem in plan["problems"]:
            self.assertTrue(problem["line"] > 0 and problem["column"], problem)
            # A member whose name is like a label may happen to have the sum of other cards.
            self.assertTrue(export.fault or export.has_name_like_total and "unclear" in problem["problem"], problem)

    def check_run(self, export, is_accepted, path, mapping):
        """Without the mapping, the command may also refuse a file that is right."""
        before = self.cards()

        has_run = self.tribctl("run", path, *REASON)[0] or self.tribctl("run", path, "--map", mapping, *REASON)[0]

        numbers = {card.number for card in export.cards}
        new = [(number if number in numbers else None, *card) for number, card in self.cards().items()
               if number not in before]
        self.assertEqual(has_run, is_accepted)
        self.assertCountEqual(new, export.cards if has_run else [])

    def try_seed(self, seed, counts):
        export = Export(seed)
        path, mapping = (pathlib.Path(self.chain.dir, f"{name}{seed}") for name in ("export", "map"))
        path.write_bytes(export.data)
        said = self.tribctl("plan", path, "--map", mapping)[1]["said"]
        self.assertTrue(mapping.exists(), said)
        mapping.write_text(json.dumps(export.correct(json.loads(mapping.read_bytes()))))

        is_accepted, plan = self.tribctl("plan", path, "--map", mapping)

        (self.check_sums if is_accepted else self.check_refusal)(export, plan)
        counts["accepted" if is_accepted else f"refused: {export.fault}"] += 1
        counts["cards"] += len(export.cards)
        if seed % RUN_EVERY == 0 or len(SEEDS) == 1:
            self.check_run(export, is_accepted, path, mapping)
            counts["imported"] += is_accepted

    def test_an_export_imports_its_own_balances_or_is_refused(self):
        counts = collections.Counter()

        for seed in SEEDS:
            with self.subTest(TRIB_TEST_SEED=seed):
                self.try_seed(seed, counts)

        self.chain.tribctl("books", "check", "--full")
        print(dict(sorted(counts.items())))
