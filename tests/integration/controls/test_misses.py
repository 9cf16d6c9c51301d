"""A lane can try only so many unknown card numbers and phone digits: the quota `misses`.

A store alone has the default of 100 in ten minutes. In a chain, HQ sends the limit and opens the alert."""

import json
import unittest

import pytest

from contract_case import CONTRACT
from harness import Chain, Numbered, http, wait_until
from store_case import Case


class Alone(Numbered, Case):
    """Each test has its own lane."""

    def setUp(self):
        self.token = self.store.pair(100 + next(self.numbers))

    def post(self, path, token=None, **body):
        status, headers, answer = http(f"{self.store.url}/v1/{path}", "POST", token or self.token, body)
        CONTRACT.check(CONTRACT.find("POST", f"/v1/{path}"), status, headers, answer)
        return status

    def sell(self, card, token=None):
        return self.post("sales", token, order_no=f"S{next(self.numbers)}", card_no=card, amount=1)

    def passed(self, attempt):
        """How many attempts pass before the first 429. The bucket refills meanwhile, by one in six seconds."""
        return next(n for n in range(150) if attempt(n) == 429)

    def test_thirty_unknown_barcodes_in_a_minute_are_fine(self):
        self.assertEqual({self.sell(f"69012345{n:05}") for n in range(30)}, {404})

    def test_each_way_to_try_a_number_ends_after_a_hundred(self):
        for name, attempt in {
                "sale": lambda n: self.sell(f"x{n}"),
                "quote": lambda n: self.post("quotes", card_no=f"x{n}", amount=1),
                "search": lambda n: self.post("cards/search", card_no=f"x{n}"),
                "last four digits": lambda n: self.post("cards/search", phone_last4=f"{n:04}")}.items():
            with self.subTest(name):
                self.setUp()

                self.assertGreaterEqual(self.passed(attempt), 100)

    def test_known_cards_openings_and_other_lanes_go_on(self):
        self.store.fill("known", 1000)
        self.passed(lambda n: self.sell(f"x{n}"))

        self.assertEqual((self.sell("known"), self.post("cards/search", card_no="known")), (201, 200))
        self.assertEqual(self.post("cards", card_no="new"), 201)
        self.assertEqual(self.sell("x1", self.store.token), 404)

    def test_an_opening_that_cannot_succeed_does_not_show_whether_the_number_is_in_use(self):
        self.post("cards", card_no="used")

        answers = [self.post("cards", card_no=card, account_type="none") for card in ("used", "unused")]

        self.assertEqual(answers, [400, 400])

    def test_searches_that_find_somebody_cost_nothing(self):
        self.post("cards", card_no="member", member={"phone": "13800139876"})

        self.assertEqual({self.post("cards/search", phone_last4="9876") for _ in range(120)}, {200})


@pytest.mark.slow
class InAChain(unittest.TestCase):
    """The stores have a limit of 2 from their enrolment on."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=1, regions=1, online_wait_ms=5000))
        cls.chain.set_quota("misses", 2)

    def search(self, store, **what):
        return self.chain.till(store, "POST", "/v1/cards/search", what)

    def use_up(self, store):
        """Returns the first refusal."""
        answers = [self.search(store, phone_last4=f"000{n}") for n in range(3)]
        self.assertEqual([status for status, _, _ in answers], [200, 200, 429])
        return answers[2]

    def alerts(self, store):
        return [json.loads(evidence) for evidence, in self.chain.sql(
            f"SELECT evidence FROM book.exception WHERE kind = 'quota_exceeded' AND store = '{store}'")]

    def test_a_refusal_while_offline_opens_an_alert_that_names_store_and_lane(self):
        host = self.chain.add_store("0102", 1)
        self.chain.wait_at_rest(host)
        self.chain.cut(host, "reset")

        _, headers, answer = self.use_up("0102")
        self.chain.heal(host)

        self.assertGreater(int(headers["Retry-After"]), 1)
        self.assertIn("unknown card numbers", answer["error"]["message"]["en"])
        alert, = wait_until(lambda: self.alerts("0102"))
        self.assertEqual((alert["quota"], alert["store"], alert["lane"], alert["limit"]), ("misses", "0102", 1, 2))

    def test_refused_links_and_replacements_are_misses(self):
        """Either would get card_exists for a number that the chain knows."""
        host = self.chain.add_store("0104", 1)
        self.chain.till("0104", "POST", "/v1/cards", {"card_no": "7010", "pin": "482913"})
        self.chain.wait_at_rest(host)

        answers = [self.chain.till("0104", "POST", f"/v1/cards/{action}", {
            "order_no": f"C{n}", "card_no": "7010", "new_card_no": f"x{n}", "pin": "000000"})
            for n, action in enumerate(("link", "replace", "link"))]

        self.assertEqual([answer["error"]["code"] for _, _, answer in answers],
                         ["pin_wrong", "pin_wrong", "rate_limited"])

    def test_digits_that_would_find_somebody_are_refused_too(self):
        host = self.chain.add_store("0105", 1)
        self.chain.till("0105", "POST", "/v1/cards", {"card_no": "7020", "member": {"phone": "13800139876"}})
        self.chain.wait_at_rest(host)

        self.use_up("0105")

        self.assertEqual(self.search("0105", phone_last4="9876")[0], 429)

    def test_other_stores_cards_are_no_misses_and_lifting_the_quota_reaches_the_store(self):
        host = self.chain.add_store("0103", 1)
        cards = [f"700{n}" for n in range(4)]
        for card in cards:
            self.chain.till("0101", "POST", "/v1/cards", {"card_no": card})
        self.chain.wait_booked()
        self.chain.wait_at_rest(host)
        for card in cards[:3]:
            self.assertEqual(len(self.search("0103", card_no=card)[2]["accounts"]), 1)
        self.use_up("0103")
        self.assertEqual(self.search("0103", card_no=cards[3])[0], 429)

        self.chain.set_quota("misses", "none", store="0103")
        self.chain.tribctl("store", "set", "0103", "--cutoff", "02:00", "--reason", "its settings are sent again")

        wait_until(lambda: self.search("0103", card_no=cards[3])[0] == 200)
        self.assertEqual({self.search("0103", phone_last4="0000")[0] for _ in range(120)}, {200})
