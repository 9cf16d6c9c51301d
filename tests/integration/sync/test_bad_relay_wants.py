"""A relay with stolen keys stands between stores that ask for each other's value. It swaps, changes,
replays and delays messages, but no fen moves twice."""

import threading
from datetime import datetime

import pytest

from bad_relay import BadRelayCase
from harness import wait_until
from tills import Card, Lane, owner_for
from wire import downs, entries, messages

HOME, AWAY = "0101", "0102"


def grants_of(batch):
    """The grants among a batch's down messages."""
    return [m.grant for m in map(downs().DownMessage.FromString, batch.items)
            if m.HasField("grant")]


def gives_back(batch):
    """Whether a batch of a store's entries returns value to HQ."""
    return any(entries().Entry.FromString(item).HasField("slices_returned")
               for item in batch.items)


def ms_of(text):
    """A time in an answer, as wall time in ms."""
    return round(datetime.fromisoformat(text).timestamp() * 1000)


@pytest.mark.without_refills("it asserts who holds the value after each want")
class WantsCase(BadRelayCase):
    """Cards of either store that are spent at the other."""

    def setUp(self):
        super().setUp()
        self.chain.sql("UPDATE trib.exception SET state = 'closed'")
        self.lanes = {}
        for code in (HOME, AWAY):
            store = self.chain.store(code)
            self.lanes[code] = Lane(store["url"], store["token"])
            self.addCleanup(self.lanes[code].close)

    def card(self, paid, at=HOME):
        """A new card for this test with a booked top-up of that much."""
        card = Card(self.lanes[at], f"{self._testMethodName[5:30]}-{at}", **owner_for(paid))
        card.top_up(paid)
        self.chain.wait_booked()
        return card

    def sale(self, code, card, amount):
        """Try a sale with the card at that store; returns the answer."""
        return self.lanes[code].post("/v1/sales", {
            "order_no": card.order_no(), "card_no": card.no, "amount": amount})

    def look_up(self, code, card):
        """Ask that store for the card's account."""
        return self.lanes[code].get(f"/v1/accounts/{card.account}")

    def each(self, call):
        """Call call(store) for both stores at the same time; returns {store: answer}."""
        answers = {}
        threads = [threading.Thread(target=lambda c=code: answers.update({c: call(c)}))
                   for code in (HOME, AWAY)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        return answers

    def wait_balance(self, code, card, principal):
        """Wait until that store reports this balance of the account."""
        wait_until(lambda: self.look_up(code, card).body.get("balance", {}).get("principal") ==
                   principal, 30, f"{code} knows of {principal}")

    def held(self, card):
        """{node: principal} of the card, as in HQ's books."""
        return {node: int(sum_) for node, sum_ in self.chain.sql(
            "SELECT node, sum(principal) FROM book.holding JOIN trib.card USING (account) WHERE"
            f" unit = 'value' AND {self.chain.is_card(card.no)} GROUP BY node") if int(sum_)}

    def expect_exception(self, kind, code):
        """Wait until HQ opens such an exception about the store; HQ's log must name the store."""
        wait_until(lambda: self.chain.sql("SELECT store FROM book.exception WHERE state = 'open'"
                                          f" AND kind = '{kind}' AND store = '{code}'"), 30,
                   f"{kind} of {code}")
        with open(self.chain.log("hq"), encoding="utf-8") as f:
            self.assertRegex(f.read(), f"<2>event={kind} store={code} ")

    def prove(self):
        """Make the relay honest. Then nothing may stay under way, and the books must be right."""
        self.relay.be_honest()
        wait_until(lambda: self.chain.sql("SELECT count(*) FROM trib.transit") == [["0"]], 30,
                   "nothing under way")
        self.chain.wait_booked(30)
        self.assertEqual(self.chain.sql("SELECT * FROM trib.quarantine"), [])
        status, output = self.chain.tribctl_status("books", "check")
        self.assertEqual(status, 0, output)


@pytest.mark.slow
class Swaps(WantsCase):
    """The relay sends one store's messages to the other."""

    def test_each_store_refuses_the_verdict_on_the_others_want(self):
        cards = {HOME: self.card(5000), AWAY: self.card(7000, AWAY)}
        kept = []

        def cross(end):  # each gets the verdict on the other's want
            kept.append(end)
            if len(kept) < 2:
                return []
            return [messages().WantEnd(node=a.node, incarnation=a.incarnation, want=a.want,
                                       verdict=b.verdict) for a, b in (kept, reversed(kept))]

        self.relay.on_want_end = cross
        answers = self.each(lambda code: self.look_up(code, cards[HOME if code == AWAY else AWAY]))
        self.assertEqual([a.code for a in answers.values()], ["unknown_account"] * 2, answers)
        for code in (HOME, AWAY):
            self.expect_store_notices(code, "want_end_invalid")
            self.expect_exception("relay_misbehaves", code)
        self.relay.be_honest()
        self.wait_balance(AWAY, cards[HOME], 5000)
        self.wait_balance(HOME, cards[AWAY], 7000)
        self.prove()

    def test_each_store_refuses_the_grant_for_the_other(self):
        # Both grants come from the pool. A recall could follow the grant that the relay withholds, and never arrive.
        cards = {HOME: self.card(105000), AWAY: self.card(107000, AWAY)}
        wait_until(lambda: all("HQ" in self.held(card) for card in cards.values()))
        kept, granted = [], set()

        def cross(batch):
            if not grants_of(batch):
                return [batch]
            swapped = messages().Batch.FromString(batch.SerializeToString())
            swapped.stream.node = sum(self.nodes.values()) - batch.stream.node
            kept.append(swapped)
            granted.add(batch.stream.node)
            # A store that has cut its link asks for nothing, so wait until both have asked.
            return [kept.pop(0) for _ in range(len(kept))] if len(granted) == 2 else []

        self.each(lambda code: self.look_up(code, cards[HOME if code == AWAY else AWAY]))
        self.relay.on_down = cross
        answers = [self.sale(HOME, cards[AWAY], 1000), self.sale(AWAY, cards[HOME], 1000)]
        self.assertEqual([a.code for a in answers], ["insufficient_here"] * 2, answers)
        for code in (HOME, AWAY):
            self.expect_store_notices(code, "down_batch_invalid")
            self.expect_exception("relay_misbehaves", code)
        self.relink()
        self.prove()
        for code, paid in ((HOME, 105000), (AWAY, 107000)):
            self.assertEqual(sum(self.held(cards[code]).values()), paid)


@pytest.mark.slow
class Replays(WantsCase):
    """The relay sends old messages again."""

    def test_an_old_grant_and_an_old_verdict_move_nothing(self):
        card = self.card(5000)
        self.assertEqual(self.look_up(AWAY, card).body["balance"]["principal"], 5000)
        self.assertEqual(self.sale(AWAY, card, 2000).status, 201)
        node = self.nodes[AWAY]
        verdict, = (end for end in self.relay.ends if end.node == node)
        grant, = (b for b in self.relay.downs if b.stream.node == node and grants_of(b))
        acks = self.relay.applied[node]
        for _ in range(3):
            self.relay.to_store(node, want_end=verdict)
            self.relay.to_store(node, batch=grant)
        wait_until(lambda: self.relay.applied[node] >= acks + 3, 30, "the store acks each again")
        now = self.look_up(AWAY, card).body
        self.assertEqual((now["balance"]["principal"], now["available_here"]["principal"]),
                         (3000, 0))
        self.prove()
        self.assertEqual(sum(self.held(card).values()), 3000)

    def test_an_old_want_is_not_served_again(self):
        card = self.card(5000)
        others = [Card(self.lanes[HOME], f"another-{n}") for n in range(10)]
        self.chain.wait_booked()
        self.relay.wants.clear()  # those of the openings
        self.assertEqual(self.sale(AWAY, card, 2000).status, 201)
        for other in others:
            self.assertEqual(self.look_up(AWAY, other).status, 200)
        self.chain.wait_booked()
        held = self.held(card)
        self.relay.to_hq(want=self.relay.wants[0])
        self.expect_exception("want_replayed", AWAY)
        self.prove()
        self.assertEqual(len([b for b in self.relay.downs if grants_of(b)]), 1)
        self.assertEqual(self.held(card), held)

    def test_a_want_under_another_number_is_refused(self):
        card = self.card(5000)

        def renumber(signed):
            want = messages().Want.FromString(signed.payload)
            want.id += 1
            return [signed, messages().Signed(payload=want.SerializeToString(),
                                              key_id=signed.key_id, signature=signed.signature)]

        self.relay.on_want = renumber
        self.assertEqual(self.sale(AWAY, card, 2000).status, 201)
        self.expect_exception("bad_signature", AWAY)
        self.assertIn("signature", self.relay.refused)
        self.assertEqual(len([b for b in self.relay.downs if grants_of(b)]), 1)
        self.prove()


@pytest.mark.slow
class Delays(WantsCase):
    """The relay keeps HQ's messages to one store back for a while."""

    def test_the_till_is_answered_and_a_late_grant_is_given_back(self):
        card = self.card(5000)
        self.assertEqual(self.look_up(AWAY, card).status, 200)
        late = []

        def delay(batch):
            if batch.stream.node != self.nodes[AWAY]:
                return [batch]
            late.append(batch)
            return []

        self.relay.on_down = delay
        refused = self.sale(AWAY, card, 2000)
        self.assertEqual(refused.code, "insufficient_here", refused)
        self.assertEqual(self.chain.sql("SELECT sum(principal) FROM trib.transit"), [["2000"]])
        self.assertEqual(self.sale(HOME, card, 3000).status, 201)  # the card's home does not wait
        store = self.chain.tribctl("store", "show", AWAY)
        self.assertEqual(store["state"], "online")
        self.assertLess(store["down_applied"], store["down_seq"])

        for batch in late:
            self.relay.to_store(self.nodes[AWAY], batch=batch)
        self.prove()
        wait_until(lambda: self.held(card) == {"HQ": 2000}, 30, "it is given back, which")
        self.assertEqual(self.sale(AWAY, card, 2000).status, 201)
        self.prove()

    def check_parts(self, card):
        """HQ does not know yet of the 80.00 that the card's home has returned, so its
        verdict lacks them. The store must count them as held by HQ."""
        reported = len(self.relay.ends)
        self.assertEqual(self.sale(HOME, card, 110000).status, 422)
        wait_until(lambda: len(self.relay.ends) > reported, 30, "HQ's verdict")
        facts = messages().Verdict.FromString(self.relay.ends[-1].verdict.payload).facts
        self.assertEqual([(h.store, h.principal) for h in facts.holders], [(HOME, 108000)])
        wait_until(lambda: ms_of(self.look_up(HOME, card).body["as_of"]) == facts.as_of_ms, 30,
                   "the store has taken it in, which")
        refused = self.sale(HOME, card, 110000).error
        self.assertEqual((refused["total"], refused["available_here"], refused["held_elsewhere"]),
                         (108000, 100000, [{"store": "HQ", "amount": 8000}]))

    def test_what_went_to_hq_is_counted_before_it_hears_of_it(self):
        self.relay.on_up = lambda batch: [] if gives_back(batch) else [batch]
        card = Card(self.lanes[HOME], "kept-back", **owner_for(108000))
        card.top_up(108000)  # a store keeps 1000.00
        wait_until(lambda: any(map(gives_back, self.relay.ups)), 30, "the rest is given back, which")
        self.check_parts(card)

        store = self.chain.store(HOME)
        self.chain.kill(store)
        self.chain.start(store)
        wait_until(lambda: self.chain.is_online(store), 30, f"{HOME} is online again, which")
        self.lanes[HOME].close()
        store = self.chain.store(HOME)
        self.lanes[HOME] = Lane(store["url"], store["token"])
        self.addCleanup(self.lanes[HOME].close)
        self.check_parts(card)
        self.relink()
        self.prove()
        self.assertEqual(self.held(card), {HOME: 100000, "HQ": 8000})
