"""Users change one offer or one price, and nothing else changes (CG1 to CG6).

The tests propose lists of changes by HQ's API, and then look at what a store charges and at the published sources."""

import base64
import json
import random
import unittest

import pytest

from approvers import Approvers
from dated_chain import DatedCase
from harness import Chain, http, seeds, wait_until
from restore_case import BackedUpChain
from rule_changes import CAFE, HEADINGS, Rules, added, article, price

CATALOG = HEADINGS + "latte,拿铁,coffee,24,\nbread,面包,bakery,12,\n"
FESTIVAL = {"id": "festival", "name": "充500送200", "starts_at": "2099-02-06",
            "steps": [{"paid": 50000, "bonus": 20000}]}


def shelf(chain, store="0101"):
    """{SKU: (name, fen)}, as the counter gets them."""
    return {a["sku"]: (a["name"], a.get("price")) for a in chain.till(store, "GET", "/v1/catalog")[2]["articles"]}


@pytest.mark.slow
class Approved(unittest.TestCase):
    """With dual approval. lin, wang and zhao may all propose and approve."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=1))
        cls.users = Approvers(cls.chain, ("lin", "wang", "zhao"))
        cls.chain.restart_with(cls.chain.hq(), "dual_approval = yes")
        cls.lin, cls.wang, cls.zhao = (Rules(cls.chain, cls.users.tokens[name]) for name in ("lin", "wang", "zhao"))

    def setUp(self):
        self.version = self.publish(CATALOG)

    def publish(self, catalog, *options):
        status, proposal = self.users.run("lin", "rules", "publish", self.lin.write(CAFE, catalog), "--reason", "test",
                                          "--as", self.lin.newest() + 1, *options)
        self.assertIn("id", proposal, status)
        return self.zhao.approve(proposal)["version"]

    def waits(self, *changes):
        status, proposal = self.lin.propose(*changes)
        self.assertEqual((status, proposal.get("state")), (202, "waiting"), proposal)
        return proposal

    def bonus(self, card):
        self.chain.till("0101", "POST", "/v1/cards", {"card_no": card})
        order = {"order_no": card, "card_no": card, "paid": 50000, "tender": "cash"}
        return self.chain.till("0101", "POST", "/v1/top-ups", order)[2]["gives"]["bonus"]

    @pytest.mark.quick
    def test_a_later_offer_and_a_price_are_approved_in_either_order(self):
        for card, order in (("61", 1), ("62", -1)):
            self.publish(CATALOG)
            proposals = [self.waits(added("top_ups", FESTIVAL)), self.waits(price("latte", "24", "26"))]

            for proposal in proposals[::order]:
                self.zhao.approve(proposal)
            self.lin.wait_in_force()

            self.assertEqual((shelf(self.chain)["latte"], self.bonus(card)), (("拿铁", 2600), 0))
            self.assertEqual(self.lin.source()[0], {**CAFE, "top_ups": [FESTIVAL]})

    def test_of_two_prices_the_second_is_refused_and_a_new_name_is_not(self):
        proposals = [self.waits(price("latte", "24", "26")),
                     self.waits(price("bread", "12", "13"), price("latte", "24", "28")),
                     self.waits(price("latte", "拿铁", "大拿铁", "name"))]

        outcomes = [self.zhao.approve(proposal) for proposal in proposals]
        self.lin.wait_in_force()

        self.assertEqual(shelf(self.chain), {"latte": ("大拿铁", 2600), "bread": ("面包", 1200)})
        self.assertEqual((outcomes[1]["why"], outcomes[1]["conflict"]["now"]), ("changed_meanwhile", "26"))
        status, refusal = self.lin.propose(price("latte", "24", "28"))
        self.assertEqual((status, refusal["error"]["conflict"]["now"]), (409, "26"))
        self.assertIn('latte price_yuan = "26"', refusal["error"]["message"]["zh"])

    def test_of_two_articles_with_one_barcode_the_second_is_refused(self):
        proposals = [self.waits(article(sku, sku, "5", barcodes="6901234567892")) for sku in ("tea", "milk")]

        outcomes = [self.zhao.approve(proposal) for proposal in proposals]

        self.assertEqual(outcomes[1]["why"], "rules_refused")
        self.assertIn("6901234567892", outcomes[1]["detail_zh"])
        self.assertEqual(list(self.lin.prices()), ["latte", "bread", "tea"])

    def test_two_edits_of_one_offer_are_not_combined(self):
        rule = {"id": "sale", "type": "percentage", "value": 10, "sku": ["latte"]}
        self.zhao.approve(self.waits(added("promotions", rule)))
        edits = [{**rule, "value": 90}, {"id": "sale", "type": "percentage", "value": 10}]
        proposals = [self.waits({"section": "promotions", "id": "sale", "old": rule, "new": new}) for new in edits]

        outcomes = [self.zhao.approve(proposal) for proposal in proposals]

        self.assertEqual((outcomes[1]["why"], self.lin.source()[0]["promotions"]), ("changed_meanwhile", edits[:1]))

    def test_a_waiting_version_gets_the_changes_and_keeps_its_own_price(self):
        self.publish(CATALOG, "--at", "2099-09-01")  # the next one calls it off
        waiting = self.publish(CATALOG.replace(",24,", ",30,"), "--at", "2099-03-01")

        proposal = self.waits(price("latte", "24", "26"), price("bread", "12", "13"))
        outcome = self.zhao.approve(proposal)
        self.lin.wait_in_force()

        self.assertEqual([(k["sku"], k["now"], k["version"], k["starts_at"]) for k in proposal["kept"]],
                         [("latte", "30", waiting, "2099-03-01T00:00")])
        self.assertEqual([(v["version"], v["starts_at"], v["approved_by"], self.lin.prices(v["version"]))
                          for v in self.lin.ask("GET rules")[1]["items"][:2]],
                         [(waiting + 2, "2099-03-01T00:00", "zhao", {"latte": "30", "bread": "13"}),
                          (waiting + 1, None, "zhao", {"latte": "26", "bread": "13"})])
        self.assertEqual((outcome, shelf(self.chain)["latte"]), ({"version": waiting + 1}, ("拿铁", 2600)))
        wait_until(lambda: self.lin.ask(f"GET rules/{waiting + 2}")[1]["rollout"][0]["state"] == "waiting")

    def test_a_next_price_does_not_replace_a_waiting_version_s_own_price(self):
        waiting = self.publish(CATALOG.replace(",24,", ",30,"), "--at", "2099-03-01")
        cells = {"next_price_yuan": "28", "next_from": "2099-02-01"}

        proposal = self.waits(*(price(sku, "", new, column) for sku in ("latte", "bread")
                                for column, new in cells.items()))
        self.zhao.approve(proposal)

        self.assertEqual([(k["sku"], k["column"], k["now"]) for k in proposal["kept"]],
                         [("latte", "price_yuan", "30.00")])
        self.assertEqual([row.get("next_price_yuan") for row in self.lin.source(waiting + 2)[1].values()], [None, "28"])

    def test_changes_that_would_spoil_a_waiting_version_are_refused(self):
        waiting = self.publish(CATALOG + "tea,茶,tea,5,6901234567892\n", "--at", "2099-03-01")

        status, refusal = self.lin.propose(article("milk", "奶", "5", barcodes="6901234567892"))

        self.assertEqual((status, self.lin.newest()), (400, waiting))
        self.assertIn(f"与尚未生效的第 {waiting} 版冲突", refusal["error"]["message"]["zh"])

    def test_a_repeated_list_waits_once_and_then_has_no_effect(self):
        changes = [price("latte", "24.00", "26"), price("bread", "99", "12"), added("top_ups", FESTIVAL)]
        proposal = self.waits(*changes)

        self.assertEqual(self.waits(*changes)["id"], proposal["id"])
        self.zhao.approve(proposal)
        status, again = self.lin.propose(*changes)

        self.assertEqual(proposal["rule_changes"], [changes[0], changes[2]])
        self.assertEqual((status, again["change_count"], self.lin.newest()), (200, 0, self.version + 1))

    def test_a_stale_file_needs_the_version_that_it_is_to_become(self):
        self.zhao.approve(self.waits(price("latte", "24", "26")))
        self.chain.restart_with(self.chain.hq(), "dual_approval = yes")

        status, said = self.users.run("lin", "rules", "publish", self.lin.write(CAFE, CATALOG), "--reason", "stale")

        self.assertEqual((status, self.lin.prices()["latte"]), (1, "26"))
        self.assertIn(f"add --as {self.version + 2}", said)

    def test_the_approver_sees_only_the_changes_and_the_history_has_them(self):
        proposal = self.waits(price("latte", "24", "27.5"), price("bread", "12", "12.5"))
        self.zhao.approve(self.waits(article("tea", "茶", "5")))

        _, shown = self.users.run("zhao", "rules", "diff", f"proposal:{proposal['id']}")
        self.zhao.approve(proposal)

        self.assertEqual([(row["was"], row["now"]) for row in shown], [("24.00", "27.50"), ("12.00", "12.50")])
        latest = self.lin.ask("GET rule-changes?sku=latte&limit=1")[1]["items"][0]
        self.assertEqual((latest["rule_changes"], latest["by"], latest["decided_by"], latest["outcome"]),
                         ([price("latte", "24", "27.5")], "lin", "zhao", {"version": self.version + 2}))

    def test_hq_signs_nothing_that_the_database_s_owner_has_written(self):
        cheap = self.publish(CATALOG.replace(",24,", ",1,"))
        version = self.publish(CATALOG)
        for forged in (f"parts = (SELECT parts FROM trib.rule_set WHERE version = {cheap})",
                       f"(parts, signed) = (SELECT parts, signed FROM trib.rule_set WHERE version = {cheap})"):
            proposal = self.waits(price("bread", "12", "13"))
            self.chain.sql(f"CREATE TABLE public.saved AS SELECT * FROM trib.rule_set WHERE version = {version};"
                           f" UPDATE trib.rule_set SET {forged} WHERE version = {version}")

            outcome, (status, _) = self.zhao.approve(proposal), self.lin.propose(price("bread", "12", "14"))
            self.chain.sql("UPDATE trib.rule_set SET (parts, signed) = (SELECT parts, signed FROM public.saved)"
                           f" WHERE version = {version}; DROP TABLE public.saved")

            self.assertEqual((status, self.lin.newest()), (400, version))
            self.assertIn(f"cannot verify version {version}", outcome["detail"])

    def test_the_database_s_owner_cannot_put_an_old_version_in_force_by_a_later_start(self):
        for start in ("2099-01-01", "2099-09-01"):  # the later one looks called off by the version that waits
            self.publish(CATALOG)
            version = self.publish(CATALOG.replace(",24,", ",30,"))
            self.publish(CATALOG, "--at", "2099-03-01")
            self.chain.sql(f"UPDATE trib.rule_set SET starts_at = '{start}', effective_at = '{start}'"
                           f" WHERE version = {version}")
            self.chain.restart_with(self.chain.hq(), "dual_approval = yes")

            status, refusal = self.lin.propose(price("bread", "12", "13"))

            self.assertEqual(status, 400)
            self.assertIn(f"cannot verify version {version}", refusal["error"]["detail"])

    def test_a_list_that_the_database_s_owner_has_changed_is_not_applied(self):
        proposal = self.waits(price("latte", "24", "29"))
        self.chain.sql("UPDATE trib.rule_change SET change = replace(change::text, '29', '1')::json"
                       f" WHERE list = '{proposal['subject']['id']}'")

        outcome = self.zhao.approve(proposal)

        self.assertEqual((outcome["why"], self.lin.prices()["latte"]), ("rules_refused", "24"))

    def test_a_long_list_travels_in_parts(self):
        text = json.dumps([article(f"A{n}", f"商品{n}", "1.50", category="x" * 60) for n in range(9000)]).encode()
        pieces = [base64.b64encode(text[at:at + 16384]).decode() for at in range(0, len(text), 16384)]
        names = b"".join(base64.b64decode(self.lin.ask("POST rule-parts", {"parts": pieces[at:at + 40]})[1]["names"])
                         for at in range(0, len(pieces), 40))

        _, proposal = self.lin.ask("POST rule-changes", {"parts": base64.b64encode(names).decode(), "reason": "import"})
        self.zhao.approve(proposal)

        self.assertGreater(len(text), 2 ** 20)
        self.assertEqual((proposal["change_count"], len(proposal["rule_changes"]), len(self.lin.prices())),
                         (9000, 20, 9002))

    def test_bad_lists_name_their_mistake_and_change_nothing(self):
        before = self.chain.sql("SELECT count(*) FROM trib.proposal")
        for says, changes in (
                ("必须有 1 到 100000 项", []),
                ("changes[0].old：缺少此项", [{"sku": "latte", "column": "name", "new": "x"}]),
                ("changes[1].new：前面已有", [price("latte", "24", "1"), price("latte", "1", "26")]),
                ("changes[0].new：必须是 null", [price("latte", "拿铁", "a\nb,c,d,1", "name")]),
                ("最多两位小数", [price("latte", "24", "2.555")]),
                ("还须填写调价日期", [price("latte", "", "28", "next_price_yuan")]),
                ("9999", [added("top_ups", {**FESTIVAL, "stores": ["9999"]})])):
            with self.subTest(says):
                status, refusal = self.lin.propose(*changes)

                self.assertEqual(status, 400)
                self.assertIn(says, refusal["error"]["message"]["zh"])
        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.proposal"), before)

    @pytest.mark.seeded
    def test_the_rules_have_exactly_the_accepted_ones_of_200_random_changes(self):
        for seed in seeds():
            self.publish(CATALOG)
            model = Model(random.Random(seed), self.lin.source()[1])
            users, waiting, n_accepted, n_refused = [self.lin, self.wang, self.zhao], {}, 0, 0

            for _ in range(200):
                author, changes = model.random.choice(users), model.new_list()
                status, proposal = author.propose(*changes)
                self.assertIn(status, (202, 409), proposal)  # 409: a colleague's equal list waits
                if status == 202:
                    waiting[proposal["id"]] = author, proposal, changes
                while len(waiting) > model.random.randrange(12):
                    author, proposal, changes = waiting.pop(model.random.choice(list(waiting)))
                    other, fate = model.random.choice([u for u in users if u is not author]), model.random.random()
                    if fate < 0.7:
                        outcome, is_accepted = other.approve(proposal), model.apply(changes)
                        self.assertEqual("why" not in outcome, is_accepted, (seed, changes, outcome))
                        n_accepted, n_refused = n_accepted + is_accepted, n_refused + (not is_accepted)
                    elif fate < 0.9:  # otherwise it is abandoned, and waits for ever
                        (other if fate < 0.8 else author).ask(f"POST proposals/{proposal['id']}/reject",
                                                              {"reason": "no"})
            self.lin.wait_in_force()

            file, rows = self.lin.source()
            self.assertEqual((rows, file.get("promotions", []), file["counter"].get("footer")),
                             (model.rows, list(model.offers.values()), model.footer))
            self.assertEqual(shelf(self.chain), {sku: (row["name"], 100 * int(row["price_yuan"]))
                                                 for sku, row in model.rows.items()})
            self.assertGreater(min(n_accepted, n_refused), 20)


class Model:
    """What the rules must be: a list applies whole, if each thing has its old or its new value."""

    def __init__(self, generator, rows):
        self.random, self.rows, self.offers, self.footer = generator, rows, {}, None

    def value(self, change):
        if "section" in change:
            return self.offers.get(change["id"])
        if "setting" in change:
            return self.footer
        row = self.rows.get(change["sku"])
        return row and (row[change["column"]] if "column" in change else dict(row))

    def new_change(self, thing):
        """The articles latte and bread always stay, so the catalog does."""
        number, is_removal = self.random.randrange(100, 10 ** 6), self.random.random() < 0.3
        if thing == "footer":
            change = {"setting": "counter.footer", "new": f"欢迎 {number}"}
        elif thing.startswith("offer"):
            rule = {"id": thing, "type": "fixed", "value": number}
            change = {"section": "promotions", "id": thing,
                      "new": None if is_removal and thing in self.offers else rule}
        elif thing not in self.rows or (is_removal and thing.startswith("A")):
            change = {"sku": thing,
                      "new": None if thing in self.rows else {"name": 'a, "b"', "price_yuan": str(number)}}
        else:
            change = {"sku": thing, "column": self.random.choice(["name", "price_yuan"]), "new": str(number)}
        return {**change, "old": self.value(change)}

    def new_list(self):
        things = ["footer", "latte", "bread", *(f"offer{n}" for n in range(4)), *(f"A{n}" for n in range(8))]
        return [self.new_change(thing) for thing in self.random.sample(things, self.random.randint(1, 3))]

    def apply(self, changes):
        if any(self.value(change) not in (change["old"], change["new"]) for change in changes):
            return False
        for change in changes:
            things, key = (self.offers, change.get("id")) if "section" in change else (self.rows, change.get("sku"))
            if "setting" in change:
                self.footer = change["new"]
            elif "column" in change:
                things[key][change["column"]] = change["new"]
            elif change["new"] is None:
                things.pop(key, None)
            else:
                things[key] = dict(change["new"])
        return True


@pytest.mark.slow
class NextPrice(DatedCase):
    first_day, rules = "2027-01-30", {"name": "plain", "account_types": [{"name": "default"}]}

    def test_a_store_that_is_offline_begins_the_next_price_on_its_day(self):
        rules, lane = Rules(self.chain), self.cashier(self.a)
        rules.change(article("latte", "拿铁", "24"))
        rules.change(price("latte", "", "28", "next_price_yuan"), price("latte", "", "2027-02-01", "next_from"))
        rules.change(price("latte", "24", "25"))
        rules.wait_in_force()
        self.turn_to("2027-01-31", "23:50")
        tags, paid = set(), []

        with self.chain.offline(self.a):
            for day, clock in (("2027-01-31", "23:55"), ("2027-02-01", "00:01")):
                self.chain.kill(self.a)
                self.chain.set_time(day, clock)
                self.chain.start(self.a)
                tags.add(self.chain.till("0101", "GET", "/v1/catalog")[1]["ETag"])
                amount = shelf(self.chain)["latte"][1]
                order = {"order_no": day, "walk_in": True, "lines": [{"label": "latte"}],
                         "tenders": [{"type": "cash", "amount": amount}]}
                paid.append(http(f"{lane['url']}/v1/sales", "POST", lane["token"], order)[2].get("payable"))
        self.turn_to("2027-02-01")

        self.assertEqual((paid, len(tags)), ([2500, 2800], 2))
        called_off = [price("latte", "28", "", "next_price_yuan"), price("latte", "2027-02-01", "", "next_from")]
        self.assertEqual([rules.propose(*stale)[0] for stale in ([price("latte", "25", "26")], called_off)], [409, 409])
        rules.change(price("latte", "28", "30"))
        self.assertEqual(rules.source()[1], {"latte": {"name": "拿铁", "price_yuan": "30"}})


@pytest.mark.extended
class Interrupted(unittest.TestCase):
    """A version waits with its own price for the latte, and both prices are changed."""

    def setUp(self):
        self.chain = self.enterContext(BackedUpChain(stores=1))
        self.rules = Rules(self.chain)

    def begin(self):
        self.rules.publish(CAFE, CATALOG)
        waiting = self.rules.publish(CAFE, CATALOG.replace(",24,", ",30,"), "--at", "2099-03-01")
        self.wait_delivered(waiting)
        return waiting

    def change(self):
        return self.rules.propose(price("latte", "24", "26"), price("bread", "12", "13"))

    def wait_delivered(self, version):
        wait_until(lambda: self.rules.ask(f"GET rules/{version}")[1].get("stores_received") == 1)

    def assert_both_versions(self, waiting):
        self.wait_delivered(waiting + 2)
        self.assertEqual([self.rules.prices(v) for v in range(waiting + 1, self.rules.newest() + 1)],
                         [{"latte": "26", "bread": "13"}, {"latte": "30", "bread": "13"}])
        self.assertEqual(shelf(self.chain), {"latte": ("拿铁", 2600), "bread": ("面包", 1300)})

    @pytest.mark.race
    def test_hq_is_killed_at_each_commit(self):
        hq = self.chain.hq()
        for point in ("hq.before_rules", "hq.after_rules", "hq.before_outcome"):
            with self.subTest(point):
                waiting = self.begin()
                self.chain.kill(hq)
                with self.chain.fault(point + ":1"):
                    self.chain.start(hq)

                with self.assertRaises(OSError):
                    wait_until(lambda: self.change()[0] != 503)
                wait_until(lambda: not self.chain.process("hq").pid, what="the end of HQ")
                self.chain.start(hq)

                self.assert_both_versions(waiting)
                wait_until(lambda w=waiting: self.rules.ask("GET rule-changes?sku=latte")[1]["items"][0].get("outcome")
                           == {"version": w + 1})

    def test_hq_is_restored_after_the_delivery(self):
        waiting = self.begin()
        dump = self.chain.dump()
        self.change()
        self.wait_delivered(waiting + 2)

        self.chain.restore(dump)
        self.chain.wait_books()

        self.assert_both_versions(waiting)
        self.assertEqual(self.change()[1]["change_count"], 0)
        status, said = self.chain.tribctl_status("rules", "publish", self.rules.write(CAFE, CATALOG), "--reason", "old")
        self.assertEqual(status, 1, said)
        self.assertEqual(self.rules.change(price("bread", "13", "14")), {"version": waiting + 3})


@pytest.mark.slow
class ManyVersions(unittest.TestCase):
    """Each change of a price and a member price is followed by a member's sale in each store."""

    def change_and_sell(self, n_articles, n_changes, n_stores):
        """Returns the bytes of WAL that each change has written, and the result of a full books check."""
        chain = self.enterContext(Chain(stores=n_stores))
        rules, stores, written = Rules(chain), [host["store"] for host in chain.stores()], []
        version = rules.publish({**CAFE, "prices": [{"id": "members", "list": "catalog.csv"}]},
                                "sku,name,category,price_yuan,member_price_yuan,barcodes,cost_yuan\n" + "".join(
                                    f"A{n},商品名称第{n}号,c{n % 40},900,800,69{n * 7919:011},5\n"
                                    for n in range(n_articles)))
        self.wait_saved(rules, version)
        for store in stores:
            chain.till(store, "POST", "/v1/cards", {"card_no": f"6{store}"})

        for n in range(n_changes):
            changed, following = (f"A{k * (n_articles // (n_changes + 1))}" for k in (n, n + 1))
            member_price = 500 + n if n % 3 else None
            start = chain.sql("SELECT pg_current_wal_insert_lsn()")[0][0]
            outcome = rules.change(price(changed, "900", "901"),
                                   price(changed, "800", str(member_price or ""), "member_price_yuan"))
            self.wait_saved(rules, outcome["version"])
            written.append(int(chain.sql(f"SELECT pg_current_wal_insert_lsn() - '{start}'")[0][0]))
            order = {"order_no": f"S{n}", "tenders": [{"type": "cash", "amount": (member_price or 901) * 100 + 80000}],
                     "lines": [{"sku": sku, "qty": 1000, "amount": 90100} for sku in (changed, following)]}
            for store in stores:
                self.assertEqual(chain.till(store, "POST", "/v1/sales", {**order, "card_no": f"6{store}"})[0], 201)
        chain.wait_booked()
        return written, chain.tribctl("books", "check", "--full")

    def wait_saved(self, rules, version):
        rules.wait_in_force()
        rules.ask("GET stock")  # HQ saves the articles before it answers
        wait_until(lambda: rules.chain.sql("TABLE trib.article_version") == [[str(version)]])

    def test_the_check_prices_each_sale_by_the_member_prices_of_its_version(self):
        _, proof = self.change_and_sell(n_articles=20, n_changes=4, n_stores=2)

        self.assertEqual((proof["difference"], proof["rules_read"]), (0, 4))

    @pytest.mark.extended
    def test_a_change_of_20000_articles_writes_little_and_the_check_reads_each_version_once(self):
        written, proof = self.change_and_sell(n_articles=20000, n_changes=100, n_stores=3)

        self.assertLess(max(written), 10 ** 6)
        self.assertEqual((proof["difference"], proof["rules_read"]), (0, 100))
