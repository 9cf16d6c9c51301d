"""HQ and trib-crm treat each call as api/hq/ describes it. All requests are made from that contract, and go to one
chain. A test collects its faults, so that one run shows them all."""

import base64
import json
import pathlib
import re

import pytest

from contract_requests import Requests, can_be_sent, param_of
from harness import TOP, http, wait_until, web
from hq_case import HQ, WHY, HqCase

READING = {"books", "stores", "exceptions", "cards", "rules"}
RIGHTS = {
    "operations": READING | {"propose", "approve", "change_cards", "add_staff"},
    "finance": READING - {"rules"} | {"propose"},
    "rule_author": {"rules", "propose"},
    "support": {"cards", "propose", "change_cards"},
    "regional_manager": {"stores", "add_staff"},
    "auditor": READING,
    "admin": {"users"},  # since two users can approve
    "crm": {"crm"},
}
CHINESE = re.compile("[\u4e00-\u9fff]")
# These calls end something that others need, so they come last, in this order.
ENDINGS = ("/match", "/withdrawal", "/forget", "/merge", "/back", "/reset", "/disable", "/remove", "{store}/revoke",
           "{store}/release", "/replace", "/close", "crm/enroll", "crm/revoke")


def may_call(role, op):
    rights, flags = set(op.spec["x-rights"]), op.spec.get("x-flags", [])
    if "open" in flags or role == "admin" and "admin" in flags:
        return True
    if role == "crm":
        return rights == {"crm"}
    return rights <= RIGHTS[role] and (role != "regional_manager" or "regional" in flags)


def is_in_both_languages(error):
    return all(CHINESE.search(zh) and en and not CHINESE.search(en) for zh, en in (
        (error["message"]["zh"], error["message"]["en"]), (error.get("detail_zh", ""), error.get("detail"))))


def example(path):
    return pathlib.Path(TOP, "deploy/examples", path).read_text("utf-8")


@pytest.mark.slow
class Calls(HqCase):
    staff = {"boss": "operations", "aaaa": "support", **{role: role for role in RIGHTS if role not in ("admin", "crm")}}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.add_crm()
        (cls.card_no, cls.account, cls.txn), (_, cls.other_account, _) = cls.card(), cls.card()
        cls.today = cls.chain.sql("SELECT trib.chain_today()")[0][0]
        cls.tokens["reader"] = cls.permitted("boss", "POST crm/readers", {"name": "feed"})["token"]
        merchant = {"channel": "wechat", "merchant": "19"}
        cls.permitted("boss", "POST merchants", {**merchant, **WHY})
        cls.bill = cls.permitted("boss", "POST bills",
                                 {**merchant, "day": cls.today, "digest": "d", "count": 1, "amount": 5})["id"]
        formats = {"date": cls.today, "month": cls.today[:7], "account": cls.account, "card-number": cls.card_no,
                   "store": "0101", "store-code": "0101"}
        arguments = cls.arguments()
        cls.calls = [Requests(op, formats, {name: value for pattern, given in arguments.items()
                                            if re.match(pattern, f"{op.method} {op.path[4:]}")
                                            for name, value in given.items()})
                     for op in HQ.operations.values()]

    @classmethod
    def arguments(cls):
        """{the beginning of some calls: arguments with which these pass their handlers' first checks}"""
        rules = example("rules/demo-first.json")
        return {
            "POST": {"yes": True, **WHY},
            "GET transactions/|POST refund-claims": {"txn": cls.txn},
            ".* (periods|custody|vat-rates|voucher-codes|settlements/.*/lines)": {"entity": "HQ"},
            "POST stores/.*/(enroll|move|remove)": {"store": "0190"},
            "POST stores/.*/(replace|revoke|release|close)": {"store": "0201"},
            "POST stores/.*/settings": {"name": "a"},
            "POST enrollments": {"stores": [{"store": "0191", "region": 1}]},
            "POST regions/.*/enroll": {"region": 3},
            "POST regions/.*/replace": {"region": 2},
            "POST .*limit": {"away_limit": 2000000},
            "POST quotas": {"quota": "fetched_own", "limit": "none"},
            "POST fleet": {"stores": ["0101"], "version": "0.0.1"},
            "POST alert-recipients$": {"via": "feishu", "url": "https://robot.example/hook"},
            "POST till-lists": {"file": base64.b64encode(b"verb,order_no,amount\nsale,S1,5\n").decode()},
            "POST catalog-files": {"file": base64.b64encode(b"Name,Price\nTea,5\n").decode()},
            "POST expense-files": {"file": base64.b64encode(
                b"Month,Store,Category,Amount (yuan),Budget (yuan)\n2026-01,HQ,rent,1,").decode()},
            "POST expenses": {"rows": [{"period": cls.today[:7], "store": "HQ", "expense_category": "rent"}]},
            "POST (merchants|bill)": {"channel": "wechat"},
            "POST bills/": {"bill": cls.bill, "lines": "2\t09:00:00\t5\t0\t0\t0101\tw1\tCZ1\t\n"},
            "POST periods/.*/voucher-file": {"mapping": example("vouchers/yonyou-u8.json")},
            "POST (accounts/search|cards/(?!search))": {"card_no": cls.card_no},
            "POST cards/link": {"new_card_no": "7002"},
            "POST cards/replace": {"new_card_no": "7003"},
            "POST (cards/search|.*/member$|crm/(members/|member-searches|opt-outs))": {"phone": "13800135678"},
            "POST accounts/.*/adjust": {"bonus": 1},
            "POST accounts/.*/tier": {"tier": "gold", "until": "2099-01-01"},
            "POST accounts/.*/(merge|transfer)": {"into": cls.other_account},
            "POST import-files": {"file": base64.b64encode(b"card,balance\n7001,5\n").decode()},
            "POST imports$": {"rows": [{"card_no": "7001", "store": "0101"}]},
            "POST proposals$": {"subject": {"kind": "period", "id": "2020-01"}, "action": "close"},
            "POST session": {"user": "aaaa", "password": "a guess"},
            "POST users$": {"name": "sun"},
            "POST rules$": {"rules": json.loads(rules)},
            "POST rule-(trials|drafts)": {"file": rules},
            "POST crm/settings": {"name": "wechat", "values": {"wechat_url": "http://127.0.0.1:1",
                                                               "wechat_key_id": "a", "wechat_secret": "b"}},
            "POST crm/webhooks$": {"url": "https://erp.example/", "types": ["entry.granted"]},  # never an event
            "POST crm/webhooks/.*/replay": {"from": cls.today},
            "POST crm/templates": {"sms": {"template": "SMS_1", "text": "a"}, "class": "service"},
            "POST campaigns$": {"campaign": {"id": "aaaa", "trigger": "once", "segment": {"tags": ["nobody"]},
                                             "follow_up": True}},
            "GET crm/appointments": {"store": "0101"},
        }

    def send(self, call, changes, role=None):
        """Returns (status, answer). By default the caller is one who has the rights."""
        role = role or ("reader" if call.op.name == "readEvents" else next(r for r in RIGHTS if may_call(r, call.op)))
        request = call.changed(changes)
        return http(self.chain.hq()["url"] + call.target(request), call.op.method, self.tokens[role],
                    request.get("body"), timeout=120)[::2]

    def assert_none(self, faults, count, at_least):
        print(f"{self.id()}: {count} requests")
        self.assertEqual(len(faults), 0, "\n" + "\n".join(faults))
        self.assertGreaterEqual(count, at_least)

    def assert_refused(self, kind, status, code, at_least):
        """Each request of that kind gets this error, which names the argument."""
        cases = [(call, *case) for call in self.calls for case in kind(call) if can_be_sent(*case)]
        faults = []
        for call, place, value in cases:
            got, answer = self.send(call, {place: value})
            error = answer["error"] if got >= 400 else {}
            if ((got, error.get("code"), error.get("param")) != (status, code, param_of(place)) or
                    not is_in_both_languages(error)):
                faults.append(f"{call.op.method} {call.op.path} {place}: {got} {error}")
        self.assert_none(faults, len(cases), at_least)

    @pytest.mark.quick
    def test_a_missing_argument_is_refused(self):
        self.assert_refused(Requests.missing, 400, "missing_field", 150)

    @pytest.mark.quick
    def test_an_unknown_argument_is_refused(self):
        self.assert_refused(Requests.unknown, 400, "unknown_field", 300)

    def test_a_reserved_name_is_refused(self):
        self.assert_refused(Requests.reserved, 400, "unknown_field", 1500)

    def test_an_overlong_argument_is_refused(self):
        self.assert_refused(Requests.overlong, 400, "bad_value", 500)

    def test_a_reason_of_only_white_space_is_refused(self):
        self.assert_refused(Requests.blank_reasons, 400, "bad_value", 150)

    def test_a_number_out_of_range_is_refused(self):
        self.assert_refused(Requests.out_of_range, 400, "bad_value", 200)

    def test_a_wrongly_typed_argument_is_refused(self):
        self.assert_refused(Requests.wrongly_typed, 400, "bad_value", 700)

    def test_a_filter_by_an_unknown_store_is_not_found(self):
        self.assert_refused(Requests.unknown_stores, 404, "not_found", 20)

    def test_a_role_without_the_right_is_forbidden(self):
        """test_roles.py shows that the other roles can make each call."""
        cases = [(call, role) for call in self.calls for role in RIGHTS if not may_call(role, call.op)]

        faults = [f"{role}: {call.op.name}: {status}" for call, role in cases
                  if (status := self.send(call, {}, role)[0]) != 403]

        self.assert_none(faults, len(cases), 1000)

    def test_an_answer_is_kept_for_the_check_which_finds_each_kind_of_fault(self):
        good = self.expect(200, None, "GET version")
        kept, = (answer for answer in web.hq_answers if answer[1] == "/v1/version")

        self.assertEqual(HQ.answer_errors(*kept), set())
        for status, wrong in ((200, {}), (200, {**good, "chain": 1}), (200, {**good, "more": 1}), (201, good),
                              (400, good)):
            self.assertTrue(HQ.answer_errors(*kept[:2], status, kept[3], json.dumps(wrong)), (status, wrong))

    def carry_out(self, call, changes):
        """Send a request. If it becomes a proposal, approve that and use the permit. Returns the last status."""
        status, answer = self.send(call, changes)
        if status == 202 and answer.get("state") == "waiting":
            url = f"{self.chain.hq()['url']}/v1/proposals/{answer['id']}/approve"
            status, _, answer = http(url, "POST", self.tokens["boss"], {}, timeout=120)
            if answer.get("is_permit"):
                status, answer = self.send(call, changes)
        return status

    def renew_crm_token(self):
        code = self.permitted("boss", "POST crm/enroll", WHY)["code"]
        self.tokens["crm"] = self.expect(200, None, "POST crm/token", {"code": code})["token"]

    def test_valid_arguments_at_their_bounds_cause_no_failure(self):
        """This finds small buffers, narrow casts, and parameters of statements that nothing supplies."""
        def turn(call):
            ending = [n for n, end in enumerate(ENDINGS) if call.op.path.endswith(end)]
            return ending, call.op.method == "GET"

        self.addCleanup(self.renew_crm_token)
        wait_until(lambda: self.ask("boss", f"GET crm/accounts/{self.account}")[0] == 200)
        self.chain.sql("SELECT crm.open_ticket(gen_random_uuid(), 'erasure', NULL, NULL, NULL, now())")
        self.chain.sql("INSERT INTO trib.exception (kind, store, evidence) VALUES ('down_stalled', 1, '{}')")
        faults, succeeded, count = [], set(), 0

        for call in sorted(self.calls, key=turn):
            texts = [case for case in call.longest() if can_be_sent(*case)]
            # Many changes succeed only once, so the first requests have the long texts.
            prose = {place: text for place, text in texts if not text.isascii()}
            reason = {place: text for place, text in texts if place[-1] == "reason"}
            cases = [prose, reason, *({**reason, place: value} for place, value in
                                      (*texts, *call.choices(), *call.bounds()))]
            for changes in {repr(call.changed(changes)): changes for changes in cases}.values():
                what = f"{call.op.method} {call.op.path} {[(at, str(value)[:20]) for at, value in changes.items()]}"
                try:
                    status = self.carry_out(call, changes)
                except OSError as error:
                    self.chain.show_logs()
                    self.fail("\n".join([*faults, f"{what}: {error}"]))
                count += 1
                if status >= 500:
                    faults.append(f"{what}: {status}")
                elif status < 300:
                    succeeded.add(call.op.name)

        self.assert_none(faults, count, 1000)
        self.assertGreater(len(succeeded), 0.75 * len(self.calls), "too few requests pass their handlers' checks")
        self.assertEqual([node["name"] for node in self.chain.nodes() if not self.chain.process(node["name"]).pid], [])
