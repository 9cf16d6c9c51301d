"""HQ's and the agent's side of hosted stores, without systemd. The tests take the part of trib-hosted: they write its
status, and enrol an agent with the code that HQ has left in its data folder. installed/test_hosted.py has the rest."""

import json
import os
import pathlib
import time

import pytest

from enrol_case import REASON, EnrolCase, Host
from harness import http, wait_until
from hq_case import WHY

DOMAIN, PIN = "hq.example.test", "804615"
HOSTED = {"region": 1, "hosted": True, **WHY}


class HostingCase(EnrolCase):
    """zhao proposes, and qian approves."""

    staff = {"zhao": "operations", "qian": "operations"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.chain.restart_with(cls.chain.hq(), f"console_domain = {DOMAIN}")
        cls.chain.wait_at_rest()
        cls.data = pathlib.Path(cls.chain.hq()["data"])

    def setUp(self):
        self.report()

    def report(self, age_s=0, **more):
        (self.data / "hosted.status").write_text(json.dumps(
            {"ran_ms": int((time.time() - age_s) * 1000), "region": 1, "resolves": True, **more}), "ascii")

    def request(self, store):
        path = self.data / "hosted" / store
        return path.read_text("ascii") if path.exists() else None

    def start(self, store):
        """Start the store's agent, and wait for its settings. Returns a function that calls it as Caddy does."""
        name, relay = f"s{store}.{DOMAIN}", self.chain.relay(1)["endpoints"]
        host = Host(self, counter="yes", counter_domain=name, trusted_proxies="127.0.0.1",
                    console_dir=os.path.join(self.chain.programs, "console"))
        self.assertEqual(host.run("enroll", "--code", self.request(store), "--relay", relay["enroll_listen"],
                                  "--relay-key", relay["curve_key"])[0], 0)
        host.start()
        url = host.endpoints()["http"]
        self.admin_token = pathlib.Path(host.data, "admin.token").read_text("ascii").strip()

        def call(what, body=None, client="192.0.2.7", token=None, cookie=None):
            method, path = what.split()
            browser = {"Trib-Console": "1", "Origin": f"https://{name}", "Cookie": cookie} if cookie is not None else {}
            return http(url + path, method, token, body, {"Host": name, "X-Forwarded-For": client, **browser})

        def has_settings():
            sent = self.chain.sql("SELECT down_seq FROM trib.incarnation i JOIN trib.store USING (store)"
                                  f" WHERE code = '{store}' AND i.state = 'active' AND announced_kinds IS NOT NULL")
            return sent and http(f"{url}/v1/health", token=self.admin_token)[2]["down_seq"] >= int(sent[0][0])
        self.wait_settings = lambda: wait_until(has_settings, what="the settings")
        self.wait_settings()
        return call

    def open_store(self):
        """Returns (the store, the function that calls it, its manager's cookie)."""
        store = self.new_store()
        code = self.permitted("zhao", f"POST stores/{store}/enroll", HOSTED)["manager_code"]
        call = self.start(store)
        status, headers, _ = call("POST /v1/pair", {"code": code, "pin": PIN}, cookie="")
        self.assertEqual(status, 201)
        self.assertRegex(headers["Set-Cookie"], "^__Host-.*; Secure")
        return store, call, headers["Set-Cookie"].split(";")[0]


@pytest.mark.slow
class Approval(HostingCase):
    def test_the_permit_says_that_the_store_is_hosted_and_nobody_sees_its_enrolment_code(self):
        store = self.new_store()
        call = f"POST stores/{store}/enroll"

        self.assertTrue(self.ask_and_approve("zhao", call, HOSTED)[1]["hosted"])
        self.assertIsNone(self.request(store))
        made = self.expect(201, "zhao", call, HOSTED)

        self.assertEqual((made["counter_url"], made["manager_staff"]), (f"https://s{store}.{DOMAIN}/", "1"))
        self.assertFalse({"code", "token", "command"} & set(made))
        self.assertNotIn(self.request(store), json.dumps([made, self.expect(200, "zhao", f"GET stores/{store}")]))
        self.ask_and_approve("zhao", call, HOSTED)
        self.expect(202, "zhao", call, {"region": 1, **WHY})

    def test_a_tills_code_needs_approval_works_once_and_a_manager_unpairs_that_till(self):
        store, call, cookie = self.open_store()
        terms = {"lane": 3, "label": "左侧", "numbers": "daily", **WHY}

        self.assertEqual(self.ask_and_approve("zhao", f"POST stores/{store}/till-code", terms)[0], 202)
        code = self.expect(201, "zhao", f"POST stores/{store}/till-code", terms)["code"]
        self.wait_settings()

        self.assertEqual(call("POST /v1/pair", {"code": code}, cookie="")[0], 400)
        token = call("POST /v1/pair", {"code": code})[2]["token"]
        self.assertEqual(call("POST /v1/pair", {"code": code})[0], 401)
        self.assertEqual(call("GET /v1/health", token=token, client="198.51.100.4")[0], 200)
        till = call("GET /v1/lanes", cookie=cookie)[2]["lanes"][0]
        self.assertEqual([till[name] for name in ("lane", "label", "numbers", "manager", "last_address")],
                         [3, "左侧", "daily", False, "198.51.100.4"])
        self.assertEqual(call("POST /v1/lanes/pair", {"lane": 3}, cookie=cookie)[0], 400)
        self.assertEqual(call("DELETE /v1/lanes/3", {}, cookie=cookie)[0], 200)
        self.assertEqual(call("GET /v1/health", token=token)[0], 401)

    def test_one_permit_gives_the_codes_of_all_hosted_stores_managers(self):
        store, call, _ = self.open_store()

        proposal = self.ask_and_approve("zhao", "POST manager-codes", WHY)[1]
        items = self.expect(201, "zhao", "POST manager-codes", WHY)["items"]
        self.wait_settings()

        self.assertEqual([item["store"] for item in items], [one["store"] for one in proposal["managers"]])
        self.assertNotIn("manager_code", json.dumps(proposal["managers"]))
        code, = (item["manager_code"] for item in items if item["store"] == store)
        self.assertEqual(call("POST /v1/pair", {"code": code, "pin": PIN}, cookie="")[0], 201)
        self.expect(202, "zhao", "POST manager-codes", WHY)


@pytest.mark.extended
class Hosting(HostingCase):
    def test_case_8_hq_refuses_before_any_approval_and_names_the_remedy(self):
        def refusal(store="8999", **more):
            code, answer = self.ask("zhao", f"POST stores/{store}/enroll", {**HOSTED, **more})
            return code, answer["error"]["message"]["en"]

        self.permitted("zhao", "POST stores/aB1/enroll", HOSTED)
        for store in ("A_1", "ONLINE", "Ab1"):
            self.assertEqual(refusal(store)[0], "hosted_code_invalid")
        self.assertEqual(refusal(region=2)[0], "hosted_region")
        self.report(resolves=False)
        self.assertRegex(" ".join(refusal()), rf"^hosting_unresolved .*\*\.{DOMAIN}")
        for status in ({"region": None}, {"age_s": 700}):
            self.report(**status)
            self.assertRegex(" ".join(refusal()), "^hosting_off .*setup --hosted")
        self.report()
        fill = [{"store": f"F{n}", "region": 1} for n in range(50 - len(list(self.data.glob("hosted/*"))))]
        self.permitted("zhao", "POST enrollments", {"stores": fill, "hosted": True, **WHY})
        self.assertEqual(refusal()[0], "hosting_full")

        self.assertEqual(self.expect(200, "zhao", "GET proposals?state=waiting")["items"], [])
        for store in ("aB1", *(item["store"] for item in fill)):
            self.expect(200, "zhao", f"POST stores/{store}/remove", WHY)
            self.assertIsNone(self.request(store))

    def test_the_stores_state_and_the_doctor_follow_the_report_about_the_present_request(self):
        def state():
            found = self.expect(200, "zhao", f"GET stores/{store}")
            return found["hosted_state"], found.get("hosted_cause")

        def findings():
            return {f["code"] for f in self.expect(200, "zhao", "GET doctor?with=texts")["findings"]}

        store = self.new_store()
        self.permitted("zhao", f"POST stores/{store}/enroll", HOSTED)
        self.report(stores={store: {"request": "an earlier one", "state": "ready"}})
        self.assertEqual(state(), ("starting", None))
        for cause, finding in (("enrolment", "enrolled"), ("service", "started"), ("certificate", "served")):
            self.report(stores={store: {"request": self.request(store), "state": "failed", "cause": cause}})
            self.assertEqual(state(), ("failed", cause))
            self.assertIn(f"hosted_not_{finding}", findings())
        self.report(age_s=700)
        self.assertEqual(state(), ("failed", "not_running"))
        self.assertIn("hosted_not_running", findings())

    def test_a_request_that_cannot_be_written_is_refused_and_keeps_its_permit(self):
        store = self.new_store()
        self.ask_and_approve("zhao", f"POST stores/{store}/enroll", HOSTED)
        (self.data / "hosted" / store / "in the way").mkdir(parents=True)

        self.expect("hosted_not_saved", "zhao", f"POST stores/{store}/enroll", HOSTED)

        os.removedirs(self.data / "hosted" / store / "in the way")
        self.expect(201, "zhao", f"POST stores/{store}/enroll", HOSTED)

    def test_a_replacement_has_a_managers_code_and_says_where_the_store_runs(self):
        store, _, _ = self.open_store()
        replace = ("store", "replace", store, "--yes", *REASON)

        self.expect("store_is_hosted", "zhao", f"POST stores/{store}/move", {"region": 2, **WHY})
        self.expect("relay_has_hosted_stores", "zhao", "POST regions/1/replace", WHY)
        self.assertEqual(self.ask_and_approve("zhao", "POST regions/1/replace", {"same_machine": True, **WHY})[0], 202)
        self.ask_and_approve("zhao", f"POST stores/{store}/replace", {"yes": True, **WHY})
        own = self.tribctl("zhao", *replace)
        self.assertEqual((own["manager_staff"], "token" in own, self.request(store)), ("1", True, None))
        self.expect("store_takes_no_till", "zhao", f"POST stores/{store}/till-code", {"lane": 1, **WHY})

        self.ask_and_approve("zhao", f"POST stores/{store}/replace", {"yes": True, "hosted": True, **WHY})
        back = self.tribctl("zhao", *replace, "--hosted")
        call = self.start(store)
        self.assertNotIn("token", back)
        self.assertEqual(call("POST /v1/pair", {"code": own["manager_code"], "pin": PIN}, cookie="")[0], 401)
        self.assertEqual(call("POST /v1/pair", {"code": back["manager_code"], "pin": PIN}, cookie="")[0], 201)

        for expected in (200, "store_closed"):  # the second time as if HQ had died before it withdrew the request
            (self.data / "hosted" / store).write_text("a code", "ascii")
            self.expect(expected, "zhao", f"POST stores/{store}/close", {"yes": True, **WHY})
            self.assertIsNone(self.request(store))

    def test_setting_a_store_up_again_ends_its_managers_code(self):
        store = self.new_store()
        self.permitted("zhao", f"POST stores/{store}/enroll", HOSTED)

        self.permitted("zhao", f"POST stores/{store}/enroll", {"region": 1, **WHY})

        self.assertIsNone(self.request(store))
        self.assertFalse(self.chain.sql("SELECT staff FROM trib.staff JOIN trib.store USING (store)"
                                        f" WHERE code = '{store}' AND code_hash IS NOT NULL"))

    def test_guesses_count_by_client_or_ipv6_network_and_make_one_row_a_minute(self):
        store, call, cookie = self.open_store()
        code = call("POST /v1/lanes/pair", {}, cookie=cookie)[2]["code"]

        statuses = [call("POST /v1/pair", {"code": "A" * (8, 12)[n % 2]}, client=f"2001:db8::{n + 1}")[0]
                    for n in range(12)]
        paired = call("POST /v1/pair", {"code": code}, client="2001:db8:0:1::1", cookie="")[0]

        self.assertEqual((statuses, paired), ([401] * 10 + [429] * 2, 201))
        def kinds():
            return [e["kind"] for e in self.expect(200, "zhao", f"GET staff-events?store={store}")["items"]]
        wait_until(lambda: kinds().count("lane_paired") == 2, what="the staff log")
        self.assertEqual(kinds().count("code_wrong"), 1)

    def test_through_the_proxy_the_admin_token_is_void_and_no_printer_can_be_set(self):
        _, call, cookie = self.open_store()

        self.assertEqual(call("GET /v1/health", token=self.admin_token)[0], 401)
        self.assertTrue(call("GET /v1/session", cookie=cookie)[2]["is_hosted"])
        self.assertEqual(call("PUT /v1/printer", {"address": "127.0.0.1:9100"}, cookie=cookie)[0], 400)
        self.assertEqual(call("GET /v1/printer", cookie=cookie)[2]["address"], "")


@pytest.mark.extended
class WithoutDomain(EnrolCase):
    def test_nothing_is_hosted(self):
        self.assertEqual(self.expect(200, "owner", "GET stores")["hosting"]["state"], "off")
        self.expect("hosting_off", "owner", "POST stores/8999/enroll", HOSTED)
        self.expect("no_hosted_stores", "owner", "POST manager-codes", WHY)
