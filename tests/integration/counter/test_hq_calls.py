"""CC1 to CC4: a counter calls HQ's API through its host, with real daemons.

The product admits only a read so far. So most classes run the trib-hq and trib-crm of tests/extra_calls, which also
have a write, a list and a call of trib-crm. `test_case_N` are the cases of the design, counter-calls.md."""

import concurrent.futures
import itertools
import json
import os
import re
import time
import urllib.request

import pytest

import wire
from bad_relay import BadRelay
from console_case import ConsoleCase
from counter_case import MANAGER, MANAGER_PIN, WHY, CounterCase, CounterChain, Device
from counter_page_case import PageChain
from harness import BUILD, http, wait_until
from hq_case import HQ

CATALOG = "sku,name,category,price_yuan,cost_yuan,stocked\nTEA,乌龙茶,tea,20,8,yes\n"
RULES = {"name": "calls", "account_types": [{"name": "default"}], "counter": {"catalog": "catalog.csv"}}
MOVEMENTS, NOTES = "/v1/stock/movements", "/v1/notes"
OPEN_MAX, PER_MINUTE = 4, 120


def call_hq(device, method, path, body=None, key=None, cause="1"):
    """Returns (the status, the answer or the error)."""
    request = {"method": method, "path": path, "body": body, "key": key}
    status, _, answer = http(f"{device.host['url']}/v1/hq-calls", "POST", None,
                             {name: value for name, value in request.items() if value is not None},
                             {"Trib-Console": cause, "Cookie": device.cookie}, 60)
    return status, answer.get("error", answer)


def refusal(*call):
    status, error = call_hq(*call)
    return status, error.get("code")


class ExtraCallsChain(CounterChain):
    def program(self, name):
        is_extended = name in ("trib-hq", "trib-crm")
        return os.path.join(BUILD, "tests/extra_calls", name) if is_extended else super().program(name)


class CallsCase(CounterCase):
    @classmethod
    def counter_of(cls, code):
        """A browser of that store, at which its new manager is signed in."""
        cls.chain.staff("add", code, MANAGER, "--name", f"店长{code}", "--rights", "all")
        device = Device(cls.chain.store(code))
        device.expect(201, "POST pair", {"code": cls.chain.staff("code", code, MANAGER)["code"], "pin": MANAGER_PIN})
        return device

    def new_counter(self):
        """The same in a new store, which has made no call yet."""
        return self.counter_of(self.chain.add_store(self.number("9"), 1)["store"])

    def at_hq(self, path):
        """What the administrator reads."""
        return http(self.chain.hq()["url"] + path, token=self.chain.hq()["token"])[2]

    def at_hq_unchecked(self, path, **headers):
        """The same for a call that is not in the product's contract, by which the suite checks HQ's answers."""
        request = urllib.request.Request(self.chain.hq()["url"] + path,
                                         headers={"Authorization": f"Bearer {self.chain.hq()['token']}", **headers})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=60) as answer:
            return json.load(answer)


class Product(CallsCase):
    """The daemons as they are shipped."""

    def test_a_counter_lists_only_its_own_movements_and_without_their_values(self):
        other = self.new_counter()
        self.chain.publish_catalog(CATALOG, RULES)
        wait_until(lambda: "TEA" in [article["sku"] for article in other.expect(200, "GET catalog")["articles"]])
        for device, qty in (self.manager, 3000), (other, 5000):
            device.expect(201, "POST stock",
                          {"order_no": "D", "action": "delivery", "lines": [{"sku": "TEA", "qty": qty}]})
        self.chain.wait_at_rest(with_reports=True)

        page = self.manager.expect(200, "POST hq-calls", {"method": "GET", "path": MOVEMENTS})

        self.assertEqual([(m["store"], m["change"], m["operator_name"], m["value"]) for m in page["items"]],
                         [("0101", 3000, "王芳", None)])
        self.assertEqual((page["delivered_value"], page["coverage"]["stores"]), (0, 1))
        self.assertEqual(refusal(self.manager, "GET", f"{MOVEMENTS}?store={other.host['store']}"), (404, "not_found"))
        self.assertEqual(refusal(self.manager, "GET", f"{MOVEMENTS}?from=2020-01-01"), (400, "bad_value"))
        self.assertEqual(sorted(m["value"] for m in self.at_hq(MOVEMENTS)["items"]), [2400, 4000])

    @pytest.mark.slow
    def test_case_4_each_other_call_of_the_contract_is_forbidden(self):
        calls = [(method.upper(), re.sub(r"\{\w+\}", "1", path)) for path, item in HQ.doc["paths"].items()
                 for method, call in item.items() if "x-counter" not in call]
        self.assertGreater(len(calls), 250)
        others = {}

        for first in range(0, len(calls), PER_MINUTE):
            device = self.new_counter()
            for method, path in calls[first:first + PER_MINUTE]:
                status, error = call_hq(device, method, path, None if method == "GET" else {}, self.number("K"))
                if status != 403 or not error["message"]["en"].startswith("A counter cannot"):
                    others[method, path] = status, error

        self.assertEqual(others, {})

    @pytest.mark.slow
    def test_case_5_a_call_needs_a_sign_in_and_a_link(self):
        self.assertEqual(refusal(self.device(), "GET", MOVEMENTS), (401, "sign_in_required"))
        self.assertEqual(self.chain.till("0101", "POST", "/v1/hq-calls", {"method": "GET", "path": MOVEMENTS})[0], 401)
        with self.chain.offline(self.host):
            self.manager.expect("hq_unreachable", "POST hq-calls", {"method": "GET", "path": MOVEMENTS})

    @pytest.mark.slow
    def test_case_7_hq_refuses_an_employee_who_lacks_the_right_or_is_disabled(self):
        (_, cashier), (staff, keeper) = self.employee("sell"), self.employee("stock")
        self.assertEqual(call_hq(keeper, "GET", MOVEMENTS)[0], 200)

        # The host does not learn of this change, as a stolen one would ignore it.
        self.chain.sql(f"UPDATE trib.staff SET is_disabled = true WHERE staff = '{staff}'")

        for device in cashier, keeper:
            status, error = call_hq(device, "GET", MOVEMENTS)
            self.assertEqual((status, error["code"]), (403, "forbidden"))
            self.assertIn("lacks the right, or is disabled", error["message"]["en"])

    @pytest.mark.slow
    def test_a_ticket_of_no_open_call_is_refused_even_where_no_token_is_needed(self):
        for ticket in "0" * 64, "0":
            status, _, answer = http(f"{self.chain.hq()['url']}/v1/session", "POST", self.chain.hq()["token"],
                                     {"user": "li", "password": "a guess"}, {"Trib-Counter-Ticket": ticket})

            self.assertEqual((status, answer["error"]["code"]), (401, "unauthorized"))


class ExtraCallsCase(CallsCase):
    n_stores = 2

    @classmethod
    def make_chain(cls):
        return ExtraCallsChain(stores=cls.n_stores)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.sql("CREATE TABLE trib.test_note (no serial, store integer, staff text, text text);"
                      " GRANT SELECT ON trib.test_note TO PUBLIC")
        cls.other = cls.counter_of("0102")

    def setUp(self):
        self.chain.sql("DELETE FROM trib.test_note")

    def notes(self):
        return [row[0] for row in self.chain.sql("SELECT text FROM trib.test_note ORDER BY no")]


@pytest.mark.slow
class ExtraCalls(ExtraCallsCase):
    def test_case_1_a_write_that_is_sent_twice_makes_one_row_and_the_log_names_store_and_employee(self):
        staff, device = self.employee("stock")

        first, second = (call_hq(device, "POST", NOTES, {"text": "once"}, "K") for _ in range(2))

        self.assertEqual((first[0], second, self.notes()), (201, first, ["once"]))
        logged = [(row["call"], row["status"], row["staff_name"], row["from"])
                  for row in self.at_hq(f"/v1/log?store=0101&user=(0101/{staff})")["items"]]
        self.assertEqual(logged, [("POST /v1/notes", 201, "李娜", "")])

    def test_case_2_each_store_lists_its_own_row_although_both_have_used_one_key(self):
        for device in self.manager, self.other:
            self.assertEqual(call_hq(device, "POST", NOTES, {"text": "tea"}, "shared")[0], 201)

        lists = [call_hq(device, "GET", NOTES)[1]["items"] for device in (self.manager, self.other)]

        rows = [{"store": store, "staff": MANAGER, "text": "tea"} for store in ("0101", "0102")]
        self.assertEqual((lists, self.at_hq_unchecked(NOTES)["items"]), ([rows[:1], rows[1:]], rows))

    def test_case_3_a_reserved_name_or_a_long_body_is_refused(self):
        for path, body, param in ((NOTES, {"text": "a", "caller_store": "0102"}, "caller_store"),
                                  (NOTES + "?caller_staff=2", {"text": "a"}, "caller_staff"),
                                  (NOTES, {"text": "a" * 4000}, "body"), (NOTES, [], "body"), ("/metrics", {}, "path")):
            status, error = call_hq(self.manager, "POST", path, body, self.number("K"))

            self.assertEqual((status, error["param"], self.notes()), (400, param, []))

    def test_case_6_trib_crm_answers_and_knows_store_and_employee(self):
        self.chain.add_crm()
        staff, device = self.employee()

        answer = call_hq(device, "GET", "/v1/crm/caller")

        self.assertEqual(answer, (200, {"store": "0101", "staff": staff, "scope": "store:0101"}))
        self.assertEqual(self.at_hq_unchecked("/v1/crm/caller", **{"Trib-User": "(0101/1)"}),
                         {"store": None, "staff": None, "scope": "all"})

    def test_the_longest_question_and_answer_arrive_and_a_longer_answer_does_not(self):
        text = "a" * (3000 - len('{"text":""}'))

        written = call_hq(self.manager, "POST", (NOTES + "?").ljust(512, "&"), {"text": text}, "K" * 64)

        self.assertEqual(written[0], 201)
        self.assertEqual(call_hq(self.manager, "GET", NOTES + "?times=21")[1]["items"][0]["text"], text * 21)
        self.assertEqual(refusal(self.manager, "GET", NOTES + "?times=22"), (413, "too_large"))

    def test_the_log_names_the_counter_s_store_whichever_the_request_names(self):
        call_hq(self.other, "POST", "/v1/stores/0101/revoke", {"store": "0101"}, self.number("K"))

        row = wait_until(lambda: [row for row in self.at_hq("/v1/log")["items"] if row["call"].endswith("/revoke")])[0]

        self.assertEqual((row["store"], row["staff_name"], row["status"]), ("0102", "店长0102", 403))


@pytest.mark.extended
class AuditLog(ConsoleCase):
    @classmethod
    def make_chain(cls):
        return PageChain(stores=1)

    def test_the_console_names_the_store_and_the_employee(self):
        self.chain.staff("add", "0101", MANAGER, "--name", "王芳", "--rights", "all")
        self.chain.tribctl("store", "set", "0101", "--name", "西湖店", "--name-en", "West Lake", *WHY)
        device = Device(self.chain.store("0101"))
        device.expect(201, "POST pair", {"code": self.chain.staff("code", "0101", MANAGER)["code"], "pin": MANAGER_PIN})
        self.assertEqual(refusal(device, "GET", "/v1/users"), (403, "forbidden"))

        self.visit("approver1", "/log")

        self.page.see("West Lake · 王芳", ".log")
        self.page.look("log-counter")


class Thief:
    """Sends any question under a host's keys."""

    wants = itertools.count(1)

    def __init__(self, chain, relay, code):
        self.relay, self.reply_key = relay, wire.CurveKey()
        self.sign_key = wire.read_node_keys(f"{chain.store(code)['data']}/node.keys")[0]
        self.hq_key = wire.read_node_keys(f"{chain.hq()['data']}/node.keys")[0].public
        self.node = int(chain.sql(f"SELECT store FROM trib.store WHERE code = '{code}'")[0][0])

    def send(self, **question):
        """Returns the want's id."""
        ask = wire.members().MemberAsk(reply_key=self.reply_key.public, **question)
        plain = b"trib.v1.MemberAsk\0" + ask.SerializeToString() + b"\x80"
        want = wire.messages().Want(chain=self.relay.chain_id, node=self.node, incarnation=1, id=next(self.wants),
                                    ttl_ms=0, clock_ms=int(time.time() * 1000), account=bytes(16),
                                    member_ask=wire.seal_for(self.hq_key, plain + bytes(-len(plain) % 256)))
        self.relay.to_hq(want=self.sign_key.sign("trib.want.v1", want))
        return want.id

    def start(self, **fields):
        return self.send(call={"method": "GET", "path": NOTES, "staff": MANAGER, **fields})

    def answer(self, want):
        end, = wait_until(lambda: [end for end in list(self.relay.ends) if end.want == want], every=0.002)
        plain = wire.open_sealed(wire.messages().Verdict.FromString(end.verdict.payload).member_answer, self.reply_key)
        return wire.members().MemberAnswer.FromString(plain.partition(b"\0")[2].rstrip(b"\0")[:-1])

    def status(self, **fields):
        return self.answer(self.start(**fields)).status


@pytest.mark.slow
class Hostile(ExtraCallsCase):
    """The relay is the test's, and so are the keys of the hosts from 0103 on."""

    n_stores = 6

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for code in "0103", "0104", "0105", "0106":
            cls.chain.staff("add", code, MANAGER, "--name", "赵强", "--rights", "stock")
        cls.chain.staff("add", "0102", "77", "--name", "孙丽", "--rights", "stock")
        cls.chain.publish_catalog(CATALOG, RULES)
        cls.chain.wait_at_rest()
        cls.chain.kill(cls.chain.relay(1))
        cls.relay = BadRelay(cls.chain, cls.chain.relay(1))
        cls.addClassCleanup(cls.relay.end)
        cls.relay.start()
        wait_until(lambda: len(cls.relay.welcomed) == cls.n_stores)
        wait_until(lambda: all(map(cls.chain.is_online, cls.chain.stores())))

    def thief(self, code):
        return Thief(self.chain, self.relay, code)

    def wait_for_a_lock(self, table):
        query = f"SELECT 1 FROM pg_locks WHERE relation = '{table}'::regclass AND NOT granted"
        wait_until(lambda: self.chain.sql(query))

    def test_case_8_a_lost_answer_and_a_repeated_question_leave_one_row(self):
        write, relay = (self.manager, "POST", NOTES, {"text": "once"}), self.relay
        self.addCleanup(relay.be_honest)
        self.assertEqual(refusal(*write), (400, "missing_field"))
        relay.on_want_end = lambda end: [wire.messages().WantEnd(node=end.node, incarnation=1, want=end.want)]
        n_wants = len(relay.wants)
        self.assertEqual(refusal(*write, "lost"), (503, "hq_unreachable"))
        relay.be_honest()

        wants, n_ends = relay.wants[n_wants:], len(relay.ends)
        for want in wants:
            relay.to_hq(want=want)
        wait_until(lambda: len(relay.ends) >= n_ends + len(wants))
        status, answer = call_hq(*write, "lost")

        self.assertEqual((status, [[str(answer["no"])]]), (201, self.chain.sql("SELECT no FROM trib.test_note")))

    def test_case_9_a_flooding_host_gets_429_while_another_store_sells_and_calls(self):
        thief, began, statuses = self.thief("0103"), time.monotonic(), []

        # HQ's minute begins with the first call. On a very slow machine, a second one may have begun.
        while 429 not in statuses and len(statuses) <= PER_MINUTE * (1 + (time.monotonic() - began) // 60):
            statuses.append(thief.status())

        self.assertEqual((set(statuses[:-1]), statuses[-1]), ({200}, 429))
        self.assertGreater(len(statuses), PER_MINUTE)
        self.assertTrue(thief.answer(thief.send(phone="13800135678")).IsInitialized())
        self.assertEqual(call_hq(self.manager, "GET", NOTES)[0], 200)
        self.manager.expect(201, "POST sales", {"order_no": self.number(), "walk_in": True,
                                                "lines": [{"sku": "TEA", "qty": 1000}],
                                                "tenders": [{"type": "cash", "amount": 2000}]})

    def test_hq_keeps_four_calls_of_a_host_open_and_still_answers_its_search(self):
        thief = self.thief("0104")

        with self.chain.locked("trib.test_note"):
            wants = [thief.start() for _ in range(30)]
            refused = {thief.answer(want).status for want in wants[OPEN_MAX:]}
            search = thief.answer(thief.send(phone="13800135678"))

        self.assertEqual((refused, search.IsInitialized()), ({429}, True))
        self.assertEqual({thief.answer(want).status for want in wants[:OPEN_MAX]}, {200})

    def test_the_calls_of_a_host_delay_no_user_s_report(self):
        thief, token = self.thief("0104"), self.chain.tribctl("user", "add", "lin", "--role", "finance")["token"]

        with self.chain.locked("trib.stock_note"):
            wants = [thief.start(path=MOVEMENTS) for _ in range(OPEN_MAX)]
            self.wait_for_a_lock("trib.stock_note")
            status = http(f"{self.chain.hq()['url']}/v1/quotas", token=token)[0]

        self.assertEqual((status, {thief.answer(want).status for want in wants}), (200, {200}))

    def test_a_wrong_ticket_is_refused_while_a_call_is_open(self):
        thief = self.thief("0104")

        with self.chain.locked("trib.test_note"):
            want = thief.start()
            self.wait_for_a_lock("trib.test_note")
            status = http(self.chain.hq()["url"] + MOVEMENTS, headers={"Trib-Counter-Ticket": "0" * 64})[0]

        self.assertEqual((status, thief.answer(want).status), (401, 200))

    def test_an_idle_lane_yields_to_a_cashier_s_call(self):
        held = []
        self.addCleanup(self.relay.be_honest)
        self.relay.on_want = lambda want: held.append(want) or []

        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            cashier = pool.submit(refusal, self.other, "GET", NOTES)
            wait_until(lambda: held)
            idle = refusal(self.other, "GET", NOTES, None, None, "refresh")
            self.relay.to_hq(want=held.pop())

        self.assertEqual((idle, cashier.result()[0]), ((429, "rate_limited"), 200))

    def test_a_host_sends_no_fifth_call(self):
        held = []
        self.addCleanup(self.relay.be_honest)
        self.relay.on_want = lambda want: held.append(want) or []

        def pass_on():
            while held:
                self.relay.to_hq(want=held.pop())

        with concurrent.futures.ThreadPoolExecutor(OPEN_MAX + 1) as pool:
            calls = [pool.submit(refusal, self.other, "GET", NOTES) for _ in range(OPEN_MAX + 1)]
            first = next(concurrent.futures.as_completed(calls)).result()
            wait_until(lambda: pass_on() or all(call.done() for call in calls))

        self.assertEqual(first, (429, "rate_limited"))
        self.assertEqual(sorted(call.result()[0] for call in calls), [200] * OPEN_MAX + [429])

    def test_a_modified_host_gets_nothing_by_odd_paths_headers_or_employees(self):
        thief, admin = self.thief("0105"), f"\r\nAuthorization: Bearer {self.chain.hq()['token']}"
        write = {"method": "POST", "body": '{"text":"a"}', "key": "K"}
        expected = [
            *((400, {"path": path}) for path in ("/metrics", "/", "", "@127.0.0.1/v1/notes", "//v1/notes",
                                                 f"{NOTES} HTTP/1.1{admin}\r\nX:", f"{NOTES}?".ljust(513, "&"))),
            *((404, {"path": path}) for path in ("/v1/../metrics", "/v1/notes/../users", "/v1/%2e%2e/metrics",
                                                 "/v1//notes", "/v1/notes/", "/v1/%6eotes")),
            *((403, {"path": path}) for path in ("/v1/users#/v1/notes", "/v1/users?/v1/notes", f"{MOVEMENTS}/export")),
            *((400, {"method": method}) for method in ("get", "HEAD", "GET /metrics HTTP/1.1\r\nX:")),
            *((400, {"staff": staff}) for staff in ("", "1)", "1" + admin, "1" * 13)),
            *((403, {"staff": staff}) for staff in ("2", "77")),  # nobody, and an employee of another store
            *((400, {**write, "key": key}) for key in ("", " ", "K" + admin, "K" * 65)),
            (400, {**write, "body": json.dumps({"text": "a" * 3000})}),
            (200, {}),
        ]

        got = [(thief.status(**fields), fields) for _, fields in expected]

        self.assertEqual((got, self.notes()), (expected, []))

    def test_a_revoked_host_gets_nothing_even_for_a_call_that_was_open(self):
        thief, write = self.thief("0106"), {"method": "POST", "body": '{"text":"stolen"}'}

        with self.chain.locked("trib.staff"):
            wants = [thief.start(**write, key="open")]
            self.wait_for_a_lock("trib.staff")
            self.chain.tribctl("store", "revoke", "0106", "--yes", *WHY)
        wants.append(thief.start(**write, key="late"))
        wait_until(lambda: "not_listed" in self.relay.refused)
        call_hq(self.manager, "POST", NOTES, {"text": "honest"}, self.number("K"))

        self.assertEqual((self.notes(), [end for end in self.relay.ends if end.want in wants]), (["honest"], []))
