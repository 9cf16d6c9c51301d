"""A store manager and a franchisee get nothing of another store. Their store is 0101. Store ZQ77 is in the same region,
belongs to another legal entity, and has data that cannot be mistaken. All requests are made from api/hq/."""

import concurrent.futures
import io
import json
import pathlib
import re
import zipfile

import pytest

from contract_requests import Requests
from harness import http, wait_until
from hq_case import HQ, PASSWORD, WHY, HqCase

OTHER, OTHER_ENTITY = "ZQ77", "Zq, 他人"
# The code, name, cards, orders, articles and offers of that store all contain "zq". The rest are its amounts,
# alone or added to those of 0101.
FOREIGN = re.compile(r"(?i)zq|\b(?:(?:987|1487)\.?63|(?:432|435|451|454)\.?19)\b")
ROLES = ("store_manager", "franchisee")
CATALOG = f"sku,name,category,price_yuan,stocked,stores\nown,Tea,ware,10,yes,\nzq,Zq tea,ware,10,yes,{OTHER}\n"
RULES = {"name": "scopes", "account_types": [{"name": "default"}], "counter": {"catalog": "list.csv"}, "promotions": [
    {"id": name, "type": "fixed", "steps": [{"min": 9000000, "value": 1}], **where} for name, where in (
        ("everywhere", {"sku": ["own"]}), ("both", {"stores": ["0101", OTHER]}), ("zq-only", {"stores": [OTHER]}),
        ("north", {"regions": [1, 2]}), ("south", {"regions": [2]}))]}


def text_of(answer):
    """Of JSON or an export. It lacks random ids and fractions of seconds, which may look like anything."""
    if not isinstance(answer, bytes):
        return re.sub(r'(?i)"[0-9a-z]{26,}"|\.\d+Z', "", json.dumps(answer, ensure_ascii=False))
    with zipfile.ZipFile(io.BytesIO(answer)) as file:
        return " ".join(file.read(name).decode() for name in file.namelist())


@pytest.mark.slow
class Scopes(HqCase):
    staff = {"boss": "operations", **{role: role for role in ROLES}}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.add_crm()
        cls.chain.hq()["token"] = cls.tokens["boss"]
        cls.permitted("boss", f"POST stores/{OTHER}/enroll",
                      {"region": 1, "entity": OTHER_ENTITY, "name": "zq store", **WHY})
        cls.chain.add_store(OTHER, 1)
        pathlib.Path(cls.chain.dir, "list.csv").write_text(CATALOG, "ascii")
        pathlib.Path(cls.chain.dir, "rules.json").write_text(json.dumps(RULES), "ascii")
        version = cls.chain.publish_rules(f"{cls.chain.dir}/rules.json")
        wait_until(lambda: all(cls.chain.health(store)["rules_version"] == version for store in cls.chain.stores()))
        cls.chain.sql("INSERT INTO trib.article_detail VALUES ('own', NULL, 'ab', '1', '1')")
        cls.txns = {"0101": cls.trade("0101", "own", 50000, 1200)[1]}
        cls.account, cls.txns[OTHER], cls.today = cls.trade(OTHER, "zq", 98763, 43219)
        cls.chain.wait_booked()
        cls.till(OTHER, "sales", order_no="zq-away", card_no="own1", amount=300)
        cls.till("0101", "sales", order_no="own-visit", card_no="zq1", amount=700)
        for store in ("0101", OTHER):
            cls.till(store, f"days/{cls.today}/close", early=True, pos={"stored_value": 1})
            cls.chain.sql(f"SELECT crm.open_ticket(gen_random_uuid(), 'complaint', '{store}', NULL, NULL, now())")
            cls.chain.sql("INSERT INTO trib.exception (kind, store, evidence)"
                          f" SELECT 'down_stalled', store, '{{}}' FROM trib.store WHERE code = '{store}'")
        cls.chain.wait_booked()

    @classmethod
    def till(cls, store, path, **body):
        status, _, answer = cls.chain.till(store, "POST", f"/v1/{path}", body)
        assert status < 300, answer
        return answer

    @classmethod
    def trade(cls, store, word, paid, spent):
        """Returns (an account, its sale's txn, the business day)."""
        card = cls.till(store, "cards", card_no=f"{word}1")
        cls.till(store, "top-ups", order_no=f"{word}-t", card_no=f"{word}1", paid=paid, tender="cash")
        cls.till(store, "stock", order_no=f"{word}-k", action="delivery", lines=[{"sku": word, "qty": 5000}])
        sale = cls.till(store, "sales", order_no=f"{word}-s", card_no=f"{word}1", operator=word, staff=word,
                        lines=[{"sku": word, "qty": 1000, "amount": spent}])
        return card["account"], sale["txn"], card["business_day"]

    def requests(self, store, entity):
        """Yields (operation, target, body) for each call. A read comes once with each of its optional arguments."""
        formats = {"date": self.today, "month": self.today[:7], "account": self.account, "card-number": "zq1",
                   "store": store, "store-code": store}
        for op in HQ.operations.values():
            party = {"entity": entity} if "/lines" in op.path else {}
            call = Requests(op, formats, {"txn": self.txns[store], "hash": "ab", **party})
            choices = [{place: value} for place, value in call.choices()] if op.method == "GET" else []
            if "/lines" in op.path:
                choices.append({("query", "cursor"): "0.0.0"})
            for request in {call.target(r): r for r in map(call.changed, [{}, *choices])}.values():
                yield op, call.target(request), request.get("body")
                if "regional" not in op.spec.get("x-flags", []):
                    break

    def send(self, who, op, target, body):
        return http(self.chain.hq()["url"] + target, op.method, self.tokens[who], body, timeout=120)[::2]

    def test_no_call_shows_or_changes_the_other_store(self):
        requests = {(op.method, target): (op, target, body)
                    for party in (("0101", "default"), (OTHER, OTHER_ENTITY))
                    for op, target, body in self.requests(*party) if op.method != "DELETE"}  # which signs out
        faults, answered = [], set()

        cases = [(role, *request) for request in requests.values() for role in ROLES]
        # Reports wait for their sums together. HQ refuses too many exports at once.
        with concurrent.futures.ThreadPoolExecutor(6) as reads, concurrent.futures.ThreadPoolExecutor(1) as exports:
            answers = [(exports if case[1].path.endswith("/export") else reads).submit(self.send, *case)
                       for case in cases]

        for (role, op, target, _), future in zip(cases, answers):
            status, answer = future.result()
            text = text_of(answer)
            if op.name == "listStatementLines":
                text = text.replace(f'"other_entity": "{OTHER_ENTITY}"', "")
            is_read = op.method == "GET" or op.name == "lookUpArticles"  # whose SKUs are too long for a query
            is_allowed = is_read or (op.name, status) == ("addStaff", 202) and OTHER not in target
            if status >= 500 or status < 300 and (not is_allowed or FOREIGN.search(text)):
                faults.append(f"{role}: {op.method} {target}: {status} {text[:600]}")
            if status == 200:
                answered.add(op.name)
        print(f"{self.id()}: {len(cases)} requests")
        self.assertEqual(faults, [])
        self.assertEqual([op.path for op in HQ.operations.values() if op.method == "GET" and op.name not in answered and
                          "regional" in op.spec.get("x-flags", [])], [])

    def test_the_same_search_finds_the_other_store_for_the_whole_chain(self):
        calls = ("today", "reports/sales?by=sku", "transactions/export", "stock", "offers", "crm/tickets", "days")

        found = [bool(FOREIGN.search(text_of(self.expect(200, "boss", f"GET {call}")))) for call in calls]

        self.assertEqual(found, [True] * len(calls))

    def test_sums_have_only_the_own_store(self):
        for role in ROLES:
            regions = self.expect(200, role, "GET reports/sales?by=region")
            today = self.expect(200, role, "GET today")

            self.assertEqual((regions["total"]["sales"], sum(row["sales"] for row in regions["groups"])), (1900, 1900))
            self.assertEqual(today["liability"]["amount"], 50000 - 1200 - 300)
            self.assertEqual([(r["region"], r["stores"]) for r in self.expect(200, role, "GET regions")["items"]],
                             [(1, 1)] if role == "store_manager" else [(1, 1), (2, 1)])

    def test_only_the_franchisee_gets_the_own_statement(self):
        call = f"GET settlements/{self.today[:7]}/lines?cursor=0.0.0&"

        lines = self.expect(200, "franchisee", call + "entity=default")["items"]

        self.assertEqual(sorted((x["amount"], x["other_entity"], x["other_store"], x["order_no"]) for x in lines),
                         [(-700, OTHER_ENTITY, "", "own-visit"), (300, OTHER_ENTITY, "", "")])
        self.expect("forbidden", "store_manager", call + "store=0101")
        for party in ("entity=HQ", "store=HQ", f"store={OTHER}"):
            self.expect("not_found", "franchisee", call + party)

    def test_complaints_and_offers_are_those_of_the_own_store(self):
        tickets = self.expect(200, "store_manager", "GET crm/tickets")["items"]
        offers = self.expect(200, "store_manager", "GET offers")

        self.assertEqual([(ticket["store"], "account" in ticket) for ticket in tickets], [("0101", False)])
        self.assertEqual([(rule["id"], rule.get("stores"), rule.get("regions"))
                          for rule in offers["rules"]["promotions"]],
                         [("everywhere", None, None), ("both", ["0101"], None), ("north", None, [1])])
        self.assertEqual(offers["names"], {"article:own": {"zh": "Tea", "en": "Tea"}})

    def stores_of(self, who):
        return [item["store"] for item in self.expect(200, who, "GET store-names")["items"]]

    def test_a_franchisee_gets_a_new_store_and_another_scope_needs_approval(self):
        user = self.permitted("admin", "POST users", {"name": "li", "role": "franchisee", "entity": OTHER_ENTITY})
        token = self.join(user["invitation"])
        self.permitted("boss", "POST stores/ZQ78/enroll", {"region": 2, "entity": OTHER_ENTITY, **WHY})
        self.assertEqual(self.stores_of(token), [OTHER, "ZQ78"])

        change = ("admin", "POST users/li/role", {"role": "store_manager", "store_codes": ["0101"]})
        self.ask_and_approve(*change)
        self.expect(202, *change[:2], {"role": "store_manager", "store_codes": ["0101", "0201"]})
        self.assertEqual(self.stores_of(token), [OTHER, "ZQ78"])
        self.expect(200, *change)

        self.assertEqual(self.stores_of(token), ["0101"])

    def test_a_scope_that_was_widened_in_the_database_has_no_effect(self):
        self.chain.kill(self.chain.hq())
        for role, change in zip(ROLES, ("store_codes = '{0101,ZQ77}'", f"entity = '{OTHER_ENTITY}'")):
            self.chain.sql(f"UPDATE trib.hq_user SET version = version + 1, {change} WHERE name = '{role}'")
        self.chain.start(self.chain.hq())
        wait_until(lambda: self.ask("boss", "GET crm/tickets")[0] == 200)

        self.assertEqual([self.stores_of(role) for role in ROLES], [["0101"], ["0101", "0201"]])

    def test_a_relay_admits_only_a_regional_manager(self):
        for role in (*ROLES, "regional_manager"):
            self.hire(f"at-relay-{role}", role)

        verifier = self.chain.sql("SELECT verifier FROM trib.hq_user WHERE role = 'regional_manager'")[0][0].encode()
        relay = self.chain.relay(1)
        wait_until(lambda: verifier in pathlib.Path(relay["data"], "directory").read_bytes())

        statuses = [http(f"{relay['url']}/v1/session", "POST", None, {"user": f"at-relay-{role}", "password": PASSWORD},
                         {"Trib-Console": "click"})[0] for role in (*ROLES, "regional_manager")]

        self.assertEqual(statuses, [401, 401, 201])
