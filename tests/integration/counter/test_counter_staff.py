"""Staff, pairing, sign-in, rights and drafts of the counter, through HTTP as a browser sends it."""

import os
import shutil
import subprocess
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import pytest

from console_case import require_libraries
from counter_case import MANAGER, MANAGER_PIN, PIN, WHY, WRONG, CounterCase, CounterChain, Device
from harness import BUILD, http, wait_until
from hq_case import HqCase
from restore_case import BackedUpChain
from volume import Volume


class Counter(CounterCase):
    def new_manager(self):
        """(number, code)"""
        staff = self.number()
        self.chain.tribctl("staff", "add", "0101", staff, "--name", "周杰", "--rights", "manage", *WHY)
        return staff, self.chain.staff("code", "0101", staff)["code"]

    def test_a_code_pairs_one_browser_once(self):
        (staff, code), device = self.new_manager(), Device(self.host)

        device.expect("missing_field", "POST pair", {"code": code})
        device.expect("unauthorized", "POST pair", {"code": "A" * 12, "pin": PIN})
        paired = device.expect(201, "POST pair", {"code": code.lower(), "pin": PIN})

        self.assertNotIn("token", paired)
        self.assertRegex(device.headers["Set-Cookie"], r"; HttpOnly; SameSite=Strict; Max-Age=\d{8}$")
        self.assertEqual(device.expect(200, "GET session")["employee"]["staff"], staff)
        Device(self.host).expect("code_used", "POST pair", {"code": code, "pin": WRONG})
        again = {"code": self.chain.staff("code", "0101", staff)["code"], "pin": "135790"}
        self.assertEqual(device.expect(201, "POST pair", again), paired)
        device.sign_in(staff, "135790")

    def test_tribctl_lists_rights_as_words(self):
        hq = self.chain.hq()

        for locale, words in (("C.UTF-8", "sell,top_up,refund,change_price,stock,manage"),
                              ("zh_CN.UTF-8", "收银、充值、退款、改价、库存、店长")):
            table = subprocess.check_output([self.chain.program("tribctl"), "--hq", hq["url"], "staff", "list", "0101"],
                                            env={"TRIB_TOKEN": hq["token"], "LC_ALL": locale}, encoding="utf-8")

            self.assertIn(words, table.split())

    def test_a_code_expires(self):
        staff, code = self.new_manager()
        self.chain.sql(f"UPDATE trib.staff SET code_expires_ms = code_expires_ms - 604860000 WHERE staff = '{staff}'")
        self.chain.staff("set", "0101", staff, "--name", "周洁")

        Device(self.host).expect("code_expired", "POST pair", {"code": code, "pin": PIN})

    def test_the_cookie_serves_only_the_counter_s_own_page(self):
        name, token = self.manager.cookie.split("=")

        self.manager.expect("unauthorized", "GET drafts", Trib_Console=None)
        self.manager.expect("unauthorized", "GET drafts", Origin="http://evil.example")
        self.manager.expect("unauthorized", "GET drafts", Host="evil.example", Origin="http://evil.example")
        for bearer in token, token[:32]:
            self.manager.expect("unauthorized", "GET health", Authorization=f"Bearer {bearer}")
        self.manager.expect("unauthorized", "GET health", Cookie=f"{name}={self.host['token']}")
        self.assertEqual(self.chain.till("0101", "GET", "/v1/drafts")[0], 401)

    def test_a_copy_of_the_cookie_gets_no_rights_from_a_later_sign_in(self):
        (staff, device), copy = self.employee("sell"), Device(self.host)
        copy.cookie = device.cookie

        device.sign_in(MANAGER, MANAGER_PIN)

        device.expect(200, "GET lanes")
        copy.expect("sign_in_required", "GET lanes")
        self.assertIsNone(copy.expect(200, "GET session")["employee"])
        copy.sign_in(staff)  # as a browser does that has lost the answer to a sign-in
        device.expect("sign_in_required", "GET drafts")

    def test_a_manager_pairs_only_counters(self):
        device = self.device()
        lane = device.expect(200, "GET session")["lane"]
        code = self.chain.tribctl("lane", "pair", "--lane", "7", "--for", "counter", node=self.host)["code"]

        for body in ({"lane": 1}, {"for": "till"}, {"manager": True}):
            self.manager.expect("bad_value", "POST lanes/pair", body)
        self.manager.expect("not_found", "DELETE lanes/99")
        self.manager.expect(200, f"DELETE lanes/{lane}")

        device.expect("unauthorized", "GET session")
        self.assertEqual(device.expect(201, "POST pair", {"code": code}), {"lane": 7})
        device.expect("sign_in_required", "POST cards/search", {"card_no": "1"})

    def test_an_approval_counts_once_and_is_booked(self):
        card, (staff, device) = self.card(), self.employee("sell")
        lines = [{"sku": "item", "qty": 1000, "amount": 900}]
        sale = device.expect(201, "POST sales", {"order_no": f"S{card}", "card_no": card, "lines": lines,
                                                 "operator": "somebody else"})
        refund = {"order_no": f"R{card}", "of": {"txn": sale["txn"]}}

        device.expect("staff_pin_wrong", "POST refunds", {**refund, "approval": {"staff": MANAGER, "pin": WRONG}})
        device.expect("approval_required", "POST refunds", {**refund, "approval": {"staff": staff, "pin": PIN}})
        done = device.expect(201, "POST refunds", {**refund, **self.approval})

        device.expect("approval_required", "POST refunds", refund)
        self.assertEqual(self.manager.expect(201, "POST refunds", refund)["txn"], done["txn"])
        self.chain.wait_booked()
        self.assertEqual(self.chain.sql(
            "SELECT e.operator, l.approved_by FROM book.receipt_line l JOIN book.journal_entry e USING (store, seq)"
            f" WHERE l.order_no LIKE '_{card}' ORDER BY seq"), [[staff, ""], [staff, MANAGER]])
        self.assertEqual(self.chain.sql(
            "SELECT DISTINCT operator FROM book.journal_entry WHERE kind = 'account_opened'"), [[MANAGER]])
        self.chain.tribctl("books", "check")

    def test_manage_stands_for_a_manager_s_lane(self):
        card, (_, device) = self.card(), self.employee("refund")
        refund = {"order_no": f"R{card}", "card_no": card, "of": {"store": "0101", "order_no": card}}

        for request in (("POST refunds", refund), (f"POST orders/{card}/cancel", {"verb": "top_up"})):
            self.assertEqual(device.expect("approval_required", *request)["right"], "manage")

        done = device.expect(201, "POST refunds", {**refund, **self.approval})
        self.assertEqual(done["paid_out"], [{"tender": "cash", "amount": 50000}])

    def test_manage_is_of_no_use_without_a_code(self):
        staff, device = self.employee("sell")

        self.chain.staff("set", "0101", staff, "--rights", "all")

        device.expect("sign_in_required", "GET lanes")
        device.expect("staff_pin_not_set", "POST session", {"staff": staff, "pin": PIN})
        self.manager.expect("missing_field", f"PUT staff/{staff}/pin", {"pin": PIN})

    @pytest.mark.race
    def test_five_wrong_pins_lock_even_if_sent_at_once(self):
        staff, device = self.employee("sell")

        def guess(n):
            other = Device(self.host)
            other.cookie = device.cookie
            return other.ask("POST session", {"staff": staff, "pin": f"{n:06}"})[0]

        with ThreadPoolExecutor(8) as pool:
            answers = sorted(pool.map(guess, range(8)))

        self.assertEqual(answers, ["staff_pin_locked"] * 3 + ["staff_pin_wrong"] * 5)
        device.expect("staff_pin_locked", "POST session", {"staff": staff, "pin": PIN})
        device.expect("bad_value", "POST session", {"staff": staff, "pin": "6901234567892"})
        self.manager.expect(200, f"PUT staff/{staff}/pin", {"pin": "112358"})
        device.sign_in(staff, "112358")
        device.expect(200, f"PUT staff/{staff}/pin", {"pin": PIN, "old_pin": "112358"})
        self.assertIsNone(device.expect(200, "DELETE session")["employee"])
        device.sign_in(staff)

    def test_hq_lists_sign_ins_and_sensitive_acts_by_name(self):
        (staff, device), draft = self.employee("sell"), self.number("D")
        self.manager.expect(201, f"PUT drafts/{draft}", {"rev": 0, "verb": "sale", "data": {}})

        device.expect("staff_pin_wrong", "POST session", {"staff": staff, "pin": WRONG})
        device.expect("staff_pin_wrong", "POST lanes/pair", {"approval": {"staff": MANAGER, "pin": WRONG}})
        device.expect(201, "POST lanes/pair", self.approval)
        device.expect(200, f"DELETE drafts/{draft}?rev=1")

        events = self.staff_log(staff, 7)
        self.assertCountEqual(
            [(e["kind"], e["staff_name"], e["colleague_name"], e["approved_by_name"], e["detail"]) for e in events],
            [("pin_set", "王芳", "李娜", None, None), ("signed_in", "李娜", None, None, None),
             ("pin_wrong", "李娜", None, None, None), ("pin_wrong", "李娜", "王芳", None, None),
             ("approved", "李娜", None, "王芳", "lanes"), ("pairing_begun", "李娜", None, "王芳", None),
             ("draft_discarded", "李娜", "王芳", None, draft)])
        self.assertIn(device.expect(200, "GET session")["lane"],
                      [e["lane"] for e in self.chain.tribctl("staff", "log", "--kind", "lane_paired")])
        self.assertRegex(self.chain.tribctl_status("--lang", "zh", "staff", "log", "--staff", staff)[1], "李娜 +放弃.*王芳")

    @pytest.mark.slow
    def test_hq_lists_a_draft_that_was_taken_over_and_a_dismissed_employee_s_attempt(self):
        (staff, device), path = self.employee("sell"), f"drafts/{self.number('D')}"
        self.manager.expect(201, f"PUT {path}", {"rev": 0, "verb": "sale", "data": {}})

        device.expect(200, f"PUT {path}", {"rev": 1, "verb": "sale", "data": {}})
        device.expect(200, f"DELETE {path}?rev=2")
        self.chain.staff("disable", "0101", staff)
        device.expect("staff_disabled", "POST session", {"staff": staff, "pin": PIN})

        self.assertCountEqual([e["kind"] for e in self.staff_log(staff, 4)],
                              ["pin_set", "signed_in", "draft_taken", "pin_refused"])

    @pytest.mark.slow
    def test_a_flood_is_counted_in_few_rows_and_hides_no_other_act(self):
        staff, device = self.employee("sell")

        for times in (2 + 65, 2 + 130):  # the second flood raises a row that HQ has
            for _ in range(65):
                self.manager.expect(201, "PUT drafts/flood", {"rev": 0, "verb": "sale", "data": {}})
                device.expect(200, "DELETE drafts/flood?rev=1")
            self.staff_log(staff, times)
        device.sign_in(staff)

        self.assertEqual(sorted(e["times"] for e in self.staff_log(staff, 133)), [1] * 62 + [71])

    def test_a_new_pin_is_no_run_and_no_repeat(self):
        staff, device = self.employee("sell")

        for pin in ("000000", "123456", "654321", "789012", "112233", "272727", "805805"):
            error = self.manager.expect("bad_value", f"PUT staff/{staff}/pin", {"pin": pin})
            self.assertIn("too easy", error["detail"])
        device.expect("bad_value", f"PUT staff/{staff}/pin", {"pin": "888888", "old_pin": PIN})
        deputy = self.number()
        self.chain.staff("add", "0101", deputy, "--name", "周杰", "--rights", "all")
        code = self.chain.staff("code", "0101", deputy)["code"]
        Device(self.host).expect("bad_value", "POST pair", {"code": code, "pin": "123456"})

        device.sign_in(staff)

    def test_a_disabled_employee_s_session_ends(self):
        staff, device = self.employee("sell")

        self.chain.staff("disable", "0101", staff)

        device.expect("staff_disabled", "POST cards", {"card_no": "620009"})
        device.expect("staff_disabled", "POST session", {"staff": staff, "pin": PIN})
        self.chain.staff("add", "0101", staff, "--name", "<script>" + "王" * 32, "--rights", "sell")
        device.expect("sign_in_required", "GET drafts")
        device.expect("staff_pin_not_set", "POST session", {"staff": staff, "pin": PIN})

    def test_a_stale_rev_changes_no_draft(self):
        path, draft, other = f"drafts/{self.number('D')}", {"verb": "sale", "data": {"lines": [1.5]}}, self.device()
        other.sign_in(MANAGER, MANAGER_PIN)
        self.manager.expect(201, f"PUT {path}", {**draft, "rev": 0, "held": True})

        resumed = other.expect(200, f"PUT {path}", {**draft, "rev": 1})

        self.assertEqual(self.manager.expect("draft_changed", f"PUT {path}", {**draft, "rev": 1})["draft"], resumed)
        self.manager.expect("draft_changed", f"DELETE {path}?rev=1")
        for wrong in ({"verb": "refund"}, {"data": {"a": [{"card_no": "1"}]}}, {"data": []},
                      {"data": {"note": "a member code: 99" + "1" * 62}}):
            other.expect("bad_value", f"PUT {path}", {**draft, "rev": 2, **wrong})
        self.assertIn(resumed, self.manager.expect(200, "GET drafts")["drafts"])
        other.expect(200, f"DELETE {path}?rev=2")
        self.assertIsNone(other.expect("draft_changed", f"PUT {path}", {**draft, "rev": 2})["draft"])

    def test_a_colleague_s_draft_needs_a_right(self):
        (_, refunder), (_, seller) = self.employee("refund"), self.employee("sell")
        sale, top_up, refund, own = (f"drafts/{self.number('D')}" for _ in range(4))
        for device, path, verb in ((self.manager, sale, "sale"), (self.manager, top_up, "top_up"),
                                   (self.manager, refund, "refund"), (refunder, own, "top_up")):
            device.expect(201, f"PUT {path}", {"rev": 0, "verb": verb, "data": {}})

        for path, verb, right in ((sale, "sale", "sell"), (top_up, "top_up", "top_up")):
            for request in ((f"DELETE {path}?rev=1",), (f"PUT {path}", {"rev": 1, "verb": verb, "data": {}})):
                self.assertEqual(refunder.expect("approval_required", *request)["right"], right)

        for device, path in ((refunder, refund), (refunder, own), (seller, sale), (seller, top_up)):
            device.expect(200, f"DELETE {path}?rev=1")

    def test_a_discard_bars_a_late_order_and_never_reverses_a_paid_one(self):
        card, late, paid = self.card(), self.number("D"), self.number("D")
        for no in late, paid:
            self.manager.expect(201, f"PUT drafts/{no}", {"rev": 0, "verb": "sale", "sent": True, "data": {}})
            self.manager.expect(200, f"PUT drafts/{no}", {"rev": 1, "verb": "sale", "data": {}})
        sale = self.manager.expect(201, "POST sales", {"order_no": paid, "card_no": card, "amount": 700})

        self.manager.expect(200, f"DELETE drafts/{late}?rev=2")
        shown = self.manager.expect("draft_paid", f"DELETE drafts/{paid}?rev=2")["draft"]
        self.manager.expect(200, f"DELETE drafts/{paid}?rev=2&paid=true")

        self.manager.expect("order_cancelled", "POST sales", {"order_no": late, "card_no": card, "amount": 700})
        self.manager.expect("not_found", f"DELETE drafts/{late}?rev=2")
        self.assertEqual((shown["state"], shown["txn"]), ("done", sale["txn"]))
        self.assertEqual(self.manager.expect(200, f"GET orders/{paid}")["orders"][0]["state"], "done")

    def test_a_browser_may_store_only_the_catalog(self):
        for path, expected in (("catalog", "private, no-cache"), ("drafts", "no-store")):
            request = urllib.request.Request(f"{self.host['url']}/v1/{path}",
                                             headers={"Trib-Console": "1", "Cookie": self.manager.cookie})

            with urllib.request.urlopen(request) as answer:
                self.assertEqual(answer.headers.get_all("Cache-Control"), [expected])

    def test_the_store_serves_the_counter_and_the_libraries(self):
        require_libraries(BUILD)
        library = next(name for name in os.listdir(os.path.join(BUILD, "console/vendor")) if name.endswith(".js"))
        bundle = next(name for name in os.listdir(os.path.join(BUILD, "counter/assets")) if name.endswith(".js"))

        for path in ("/", f"/assets/{bundle}", f"/vendor/{library}"):
            with urllib.request.urlopen(self.host["url"] + path) as answer:
                self.assertIn("default-src 'none'", answer.headers["Content-Security-Policy"])
        for path in ("/meson.build", "/../console/index.html", "/vendor/../index.html", "/src/main.js"):
            self.assertEqual(http(self.host["url"] + path)[0], 404, path)


class RestoredChain(CounterChain, BackedUpChain):
    pass


@pytest.mark.extended
class Failures(CounterCase):
    """Each test has a chain of its own."""

    @classmethod
    def make_chain(cls):
        return RestoredChain(stores=1)

    @classmethod
    def setUpClass(cls):
        pass

    def setUp(self):
        super().setUpClass()
        self.addCleanup(self.doClassCleanups)

    def test_200_drafts_survive_a_crash_and_sessions_end(self):
        draft = {"rev": 0, "verb": "sale", "data": {}}
        for n in range(200):
            self.manager.expect(201, f"PUT drafts/D{n}", draft)

        self.chain.restart_with(self.host, "counter_idle_s = 3")

        self.manager.expect("sign_in_required", "GET drafts")
        self.manager.sign_in(MANAGER, MANAGER_PIN)
        self.manager.expect("too_many_drafts", "PUT drafts/D200", draft)
        wait_until(lambda: self.manager.ask("GET lanes", Trib_Console="refresh")[0] == "sign_in_required")
        self.chain.kill(self.chain.hq())
        wait_until(lambda: self.manager.expect(200, "GET health").get("unreachable") == "hq")
        self.chain.cut(self.host, "reset")
        wait_until(lambda: self.manager.expect(200, "GET health").get("unreachable") == "relay")
        self.manager.sign_in(MANAGER, MANAGER_PIN)

    def test_the_staff_log_outlasts_an_outage_a_crash_and_a_restore(self):
        dump = self.chain.dump()
        self.chain.staff("add", "0101", "2", "--name", "李娜", "--rights", "sell")
        self.chain.kill(self.chain.hq())
        self.manager.sign_in(MANAGER, MANAGER_PIN)
        self.chain.kill(self.host)

        self.chain.start(self.host)
        self.chain.start(self.chain.hq())
        before = [(e["kind"], e["at"]) for e in self.staff_log(MANAGER, 4)]
        self.chain.restore(dump)
        self.chain.wait_books()

        self.assertCountEqual([kind for kind, _ in before], ["code_used", "lane_paired", "signed_in", "signed_in"])
        self.assertCountEqual([(e["kind"], e["at"]) for e in self.staff_log(MANAGER, 4)], before)

    def test_with_a_full_disk_staff_sign_in_and_hq_logs_it(self):
        self.staff_log(MANAGER, 3)
        volume = Volume(32)
        self.addCleanup(volume.end)
        self.chain.kill(self.host)
        os.symlink(shutil.move(self.host["data"], volume.path), self.host["data"])
        self.chain.start(self.host)
        volume.leave(0)
        wait_until(lambda: not os.path.exists(f"{self.host['data']}/ballast"))
        drafts = ((f"PUT drafts/D{n}", {"rev": 0, "verb": "sale", "data": {"a": "x" * 40000}}) for n in range(200))
        self.manager.sign_in(MANAGER, MANAGER_PIN)
        while self.manager.ask(*next(drafts))[0] != "disk_low":  # they fill the space that the WAL has
            volume.leave(0)

        for _ in range(6):
            self.manager.sign_in(MANAGER, MANAGER_PIN)

        self.assertEqual([e["kind"] for e in self.staff_log(MANAGER, 10)].count("signed_in"), 8)

    def test_the_staff_outlasts_a_restore_and_a_new_host_needs_a_new_code(self):
        self.chain.staff("add", "0101", "2", "--name", "李娜", "--rights", "sell")
        dump = self.chain.dump()
        self.chain.tribctl("store", "set", "0101", "--name", "西湖店", *WHY)
        place = {"address": "北山街 1 号", "city": "杭州", "hours": [480, 1320] * 6 + [0, 0]}
        url, token = f"{self.chain.hq()['url']}/v1/stores/0101", self.chain.hq()["token"]
        self.assertEqual(http(f"{url}/settings", "POST", token, {**place, "reason": "a test"})[0], 200)
        self.chain.staff("disable", "0101", "2")
        self.chain.staff("add", "0101", "3", "--name", "周杰", "--rights", "none")
        old_code = self.chain.staff("code", "0101", MANAGER)["code"]
        staff = self.chain.tribctl("staff", "list", "0101")
        self.assertTrue(self.chain.wait_settings("0101"))  # a restore brings back only what has left HQ

        self.chain.restore(dump)
        self.chain.wait_books()
        self.chain.replace("0101")
        self.assertTrue(self.chain.wait_settings("0101"))

        self.assertEqual(self.chain.tribctl("staff", "list", "0101"), staff)
        store = http(url, "GET", token)[2]
        self.assertEqual({name: store[name] for name in place}, place)
        self.assertEqual(self.chain.sql("SELECT count(*) FROM trib.incarnation WHERE announced_kinds IS NULL"
                                        " AND store > 0 AND state = 'active'"), [["0"]])
        device = Device(self.chain.store("0101"))
        device.expect("unauthorized", "POST pair", {"code": old_code, "pin": PIN})
        device.expect(201, "POST pair", {"code": self.chain.staff("code", "0101", MANAGER)["code"], "pin": PIN})
        session = device.expect(200, "GET session")
        self.assertEqual((session["name"]["zh"], [e["staff"] for e in session["staff"]]), ("西湖店", ["1", "3"]))


@pytest.mark.slow
class AtHq(HqCase):
    staff = {"lin": "operations", "zhao": "operations", "north": "regional_manager"}

    def add(self, number, rights, status=201):
        return self.expect(status, "lin", "POST stores/0201/staff",
                           {"staff": number, "name": "赵琳", "rights": rights, "reason": "new"})

    def test_a_code_needs_approval_and_no_proposal_or_log_has_it(self):
        self.add("1", ["manage"])
        request = ("lin", "POST stores/0201/staff/1/code", {"reason": "new store"})

        proposal = self.expect(202, *request)
        self.expect(200, "zhao", f"POST proposals/{proposal['id']}/approve", {})
        code = self.expect(201, *request)["code"]

        self.assertEqual((proposal["store"], proposal["staff"], proposal["name"]), ("0201", "1", "赵琳"))
        self.expect(202, *request)
        for call in ("GET log", "GET proposals?state=all", "GET stores/0201/staff"):
            self.assertNotIn(code, str(self.expect(200, "lin", call)))

    def test_a_lying_host_can_neither_change_its_staff_log_nor_fill_the_database(self):
        def keep(ids, kind):
            return self.chain.sql(f"""SELECT trib.keep_staff_events(store, jsonb_agg(jsonb_build_object(
                    'id', id / 2, 'kind', '{kind}', 'at_ms', -9e18)))
                FROM trib.store, generate_series({ids}) id WHERE code = '0201' GROUP BY store""")[0][0]

        kept = [keep("0, 1", "drawer_opened"), keep("0, 39999, 2", "signed_in"), keep("40000, 40000", "drawer_opened")]

        self.assertEqual(kept, ["t", "t", "f"])
        self.assertEqual([len(self.expect(200, user, "GET staff-events?kind=drawer_opened")["items"])
                          for user in ("lin", "north")], [1, 0])
        self.assertEqual(self.chain.sql("SELECT store, evidence->>'used' FROM book.exception"
                                        " WHERE evidence->>'quota' = 'staff_events'"), [["0201", "20001"]])
        self.chain.set_quota("staff_events", 30000, store="0201")
        self.assertEqual(keep("40000, 40000", "drawer_opened"), "t")

    def test_bad_input_changes_nothing(self):
        self.add("2", ["sell"])
        before, why = self.expect(200, "lin", "GET stores/0201/staff")["items"], {"reason": "test"}

        self.add("2", [], "staff_exists")
        self.add("x", [], "bad_value")
        self.add("3", ["steal"], "bad_value")
        self.expect("not_a_manager", "lin", "POST stores/0201/staff/2/code", why)
        self.expect("missing_field", "lin", "POST stores/0201/staff/2/settings", why)
        self.expect("no_such_staff", "lin", "POST stores/0201/staff/9/disable", why)
        self.expect("not_found", "lin", "POST stores/0999/staff/2/disable", why)
        self.expect("not_found", "north", "GET stores/0201/staff")

        self.assertEqual(self.expect(200, "lin", "GET stores/0201/staff")["items"], before)
