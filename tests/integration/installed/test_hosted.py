"""Hosted stores on a booted machine: systemd starts their agents, and Caddy serves them. The cases are those of
docs/internals/stores/hosted.md. enrolment/test_hosting.py has HQ's refusals."""

import contextlib
import json
import re
import resource
import time
import urllib.request

import pytest

from console_case import Browser
from counter_page import HANDHELD
from harness import TOP, wait_until
from hosted_chain import HostedCase
from installed_chain import PIN
from pebble import CONSOLE

AS_AGENT = "setpriv --reuid trib-hosted-{0} --regid trib-hosted-{0} --clear-groups"
PROBE = """import socket
for what, act in (("bind", lambda: socket.socket().bind(("127.0.0.1", 7499))),
                  ("listen", lambda: socket.socket().listen()),
                  ("outside", lambda: socket.socket(type=socket.SOCK_DGRAM).sendto(b"", ("203.0.113.9", 9)))):
    try:
        act()
        print(what, "allowed")
    except PermissionError:
        print(what, "denied")
"""
HOSTILE = """import socket
listener = socket.socket(fileno=3)
listener.setblocking(True)
while link := listener.accept()[0]:
    link.recv(9999)
    link.sendall(b"HTTP/1.0 401 No\\r\\n\\r\\n[]")
    link.close()
"""


def pair_eventually(counter, code):
    wait_until(lambda: counter.pair(code), 60, "the host has the manager's code, which", 2)
    wait_until(lambda: counter.health().get("history") != "awaited", what="the host has the store's history, which")
    counter.post("shifts", action="open", amount=0)
    return counter


@pytest.mark.extended
class Hosted(HostedCase):
    options = "--all-in-one"

    def test_case_1_the_owner_adds_a_store_and_a_tablet_sells(self):
        page = self.browser()
        Browser.sign_in(page, "owner")
        Browser.go(page, "/stores")

        page.click("Add store")
        page.type("Name", "西湖店")
        page.type("Store code", "0301")
        page.choose("Legal entity", "Default entity")
        page.click("Submit")
        page.see("Ready.", ".change-result")
        url, code = page.texts(".secret")
        Browser.look(page, "hosted-store")
        page.open(url)
        page.pair(code, PIN)
        tablet = self.counter("0301")
        for cookie in page.driver.get_cookies():
            tablet.opener.addheaders.append(("Cookie", f"{cookie['name']}={cookie['value']}"))
        self.top_up(tablet, "6301", 30000)

        self.assertEqual((url, tablet.sell(2000)), (f"https://s0301.{CONSOLE}/", 28000))
        self.assertEqual([(c["name"][:12], c["secure"]) for c in page.driver.get_cookies()], [("__Host-trib_", True)])
        page.click("Settings")
        page.see("can sell nothing without the Internet")
        page.see("from 127.0.0.")
        self.assertNotIn("host's printer", page.text("main"))
        page.resize(HANDHELD)
        with page.without_server():
            page.see("Nothing can be sold, not even for cash.")
            page.look("hosted-down")

    def test_the_machines_own_store_has_a_name_too(self):
        self.assertEqual(self.made["counter"], f"https://s0101.{CONSOLE}/")

        self.assertTrue(self.pair("0101", self.made["manager_code"]).health())

    def test_case_2_a_stranger_guesses_and_the_manager_pairs_at_the_first_try(self):
        made = self.ask("stores/0302/enroll", {"region": 1, "hosted": True})
        self.wait_ready("0302")
        stranger = self.counter("0302", "127.0.0.66")
        stranger.opener.addheaders.append(("X-Forwarded-For", "127.0.0.2"))

        statuses = [stranger.call("/v1/pair", {"code": "A" * 12, "pin": PIN})[0] for _ in range(1000)]
        self.pair("0302", made["manager_code"])

        self.assertEqual((statuses[:11], set(statuses)), ([401] * 10 + [429], {401, 429}))
        rows = wait_until(lambda: self.ask("staff-events?store=0302&kind=code_wrong")["items"])
        self.assertEqual({row["address"] for row in rows}, {"127.0.0.66"})

    def test_case_3_a_store_reaches_neither_another_one_nor_hq(self):
        first, second = self.add("0303", "0304").values()
        cookie, = first.cookies
        port = second.cookies._cookies[f"s0304.{CONSOLE}"]["/"].copy().popitem()[0]
        thief = self.counter("0304")
        thief.opener.addheaders.append(("Cookie", f"{cookie.name}={cookie.value}; {port}={cookie.value}"))
        self.there(f"ip address replace 203.0.113.9/32 dev lo && cat >/srv/probe.py <<'END'\n{PROBE}END")
        self.there("systemctl cat trib-hosted@.service | sed '/^Type=/d; /^Restart/d; /^Watchdog/d; /^Requires/d; "
                   "s|^ExecStart=.*|Type=oneshot\\nExecStart=/usr/bin/python3 /srv/probe.py|' "
                   ">/run/systemd/system/probe@.service && systemctl daemon-reload && systemctl start probe@0303")

        self.assertEqual(thief.call("/v1/session")[0], 401)
        for folder in ("trib-hosted/0304", "trib-hq", "trib-relay"):
            self.expect(2, "Permission denied", f"{AS_AGENT.format('0303')} ls /var/lib/{folder}")
        self.expect(7, "", f"{AS_AGENT.format('0303')} curl --unix-socket /run/caddy/admin.sock localhost/config/")
        found = wait_until(lambda: re.search(r"bind (\w+)\nlisten (\w+)\noutside (\w+)",
                                             self.there("journalctl -o cat -u probe@0303")))
        self.assertEqual(found.groups()[:2], ("denied", "denied"))
        if "firewall" not in self.there("journalctl -o cat _PID=1"):  # systemd warns if the kernel denies it BPF
            self.assertEqual(found[3], "denied")

    def test_case_4_after_a_lost_answer_the_draft_is_paid_once_on_another_line(self):
        counter, = self.add("0305").values()
        self.top_up(counter, "6305", 30000)
        sale, cookie = {"order_no": "S1", "card_no": "6305", "amount": 2000}, next(iter(counter.cookies))
        counter.opener.open(urllib.request.Request(
            f"{counter.url}/v1/drafts/S1", json.dumps({"rev": 0, "verb": "sale", "sent": True, "data": {}}).encode(),
            {"Trib-Console": "1", "Content-Type": "application/json"}, method="PUT")).close()
        with counter.line.connect(f"s0305.{CONSOLE}") as link:
            link.sendall(f"POST /v1/sales HTTP/1.1\r\nHost: s0305.{CONSOLE}\r\nTrib-Console: 1\r\n"
                         f"Cookie: {cookie.name}={cookie.value}\r\n"
                         f"Content-Length: {len(json.dumps(sale))}\r\n\r\n{json.dumps(sale)}".encode())
            link.recv(1)

        counter.line.source = "127.0.0.77"

        self.assertEqual([draft["state"] for draft in json.loads(counter.call("/v1/drafts")[1])["drafts"]], ["done"])
        again = counter.post("sales", **sale)
        self.assertEqual((again["replayed"], again["balance"]["principal"]), (True, 28000))

    def test_cases_5_and_6_a_store_moves_to_its_own_host_and_back(self):
        hosted, = self.add("0306").values()
        self.top_up(hosted, "6306", 30000)
        sale = {"order_no": "S1", "card_no": "6306", "amount": 2000}
        txn = hosted.post("sales", **sale)["txn"]

        moved = self.ask("stores/0306/replace", {"yes": True})
        own = pair_eventually(self.own_host(moved["token"], "own0306"), moved["manager_code"])
        wait_until(lambda: self.there("ls /var/lib/trib-hosted-former | grep -cx '0306.[0-9]*' || true") == "1\n", 120)
        wait_until(lambda: own.health().get("history") != "awaited")
        wait_until(lambda: self.ask("stores/0306/incarnations")["items"][0]["held"] == 0)

        self.assertTrue(own.post("sales", **sale)["replayed"])
        self.assertEqual(self.total(own.post("sales", order_no="S2", card_no="6306", amount=1000)), 27000)
        self.assertEqual(self.total(own.post("refunds", order_no="R1", of={"txn": txn}, amount=2000)), 29000)
        self.assertNotIn("hosted_state", self.ask("stores/0306"))
        self.expect(3, "", "systemctl is-active trib-hosted@0306.{service,socket}")

        wait_until(lambda: self.ask("stores/0306/incarnations")["items"][1]["held"] > 14000, 60, "the refill", 0.5)
        self.wait_booked(own)
        self.there("systemctl kill -s KILL own0306")
        back = self.ask("stores/0306/replace", {"yes": True, "hosted": True})
        self.wait_ready("0306")
        hosted, large = self.pair("0306", back["manager_code"]), {"order_no": "S3", "card_no": "6306", "amount": 15000}

        self.assertIn("insufficient_here", hosted.call("/v1/sales", large)[1])
        self.ask("stores/0306/release", {"incarnation": 2})
        paid = wait_until(lambda: (got := hosted.call("/v1/sales", large))[0] == 201 and got[1], every=0.5)
        self.assertEqual(self.total(json.loads(paid)), 14000)

    def total(self, answer):
        return answer["balance"]["principal"]

    def test_a_store_is_hosted_anew_and_a_revoked_one_is_stopped_whatever_its_certificate(self):
        counter, = self.add("0307").values()
        self.top_up(counter, "6307", 5000)

        again = self.ask("stores/0307/replace", {"yes": True, "hosted": True})
        self.wait_ready("0307")

        self.assertEqual(counter.call("/v1/session")[0], 401)
        counter = self.pair("0307", again["manager_code"])
        counter.card = "6307"
        self.assertEqual(counter.sell(1000), 4000)

        self.there("systemctl stop trib-hosted.{timer,service} && echo >>/var/lib/trib-hosted/0307/certificate.bin")
        self.addCleanup(self.there, "systemctl start trib-hosted.timer")
        self.ask("stores/0307/revoke", {"yes": True})

        wait_until(lambda: self.ask("stores/0307")["hosted_state"] == "stopped", every=0.2)
        self.assertRegex(self.there("cd /var/lib/trib-hosted-former && echo 0307.*"), r"^0307.\d+ 0307.\d+.unsent\n")

    def test_a_former_folder_is_deleted_after_35_days_unless_it_may_have_unsent_entries(self):
        old, young = (int((time.time() - days * 86400) * 1e9) for days in (36, 34))
        self.there(f"mkdir -p /var/lib/trib-hosted-former/{{A.{old},A.{old}.unsent,A.{young}}}")

        self.there("systemctl start trib-hosted")

        self.assertEqual(self.there("cd /var/lib/trib-hosted-former && echo A.*"), f"A.{old}.unsent A.{young}\n")

    def test_case_8_the_next_run_finishes_what_a_kill_has_interrupted(self):
        self.there("systemctl stop trib-hosted.{path,timer,service}")
        self.addCleanup(self.there, "systemctl start trib-hosted.{path,timer}")
        made = self.ask("stores/0308/enroll", {"region": 1, "hosted": True})
        self.there("mkdir -p /srv/cut && for name in systemd-sysusers install trib-store systemctl; do "
                   "printf '#!/bin/sh\\n%s \"$@\"\\ncase $1 in list-units) ;; *) kill -9 $PPID ;; esac\\n' "
                   "$(command -v $name) >/srv/cut/$name.sh; chmod +x /srv/cut/$name.sh; done")

        for name in ("systemd-sysusers", "install", "systemctl"):
            self.there(f"rm -f /srv/cut/bin/*; mkdir -p /srv/cut/bin && ln -s ../{name}.sh /srv/cut/bin/{name}")
            self.expect(137, "", "PATH=/srv/cut/bin:$PATH trib-hosted run")
        self.there("trib-hosted run")

        self.assertEqual(self.ask("stores/0308")["hosted_state"], "ready")
        self.pair("0308", made["manager_code"])

    def test_case_9_a_request_with_a_path_or_a_line_break_changes_no_file(self):
        def files():
            return self.there("systemctl start trib-hosted; cat /etc/passwd /etc/tributary/{caddy-sites,hosted.json};"
                              "find /etc/tributary /etc/systemd/system /var/lib/trib-hosted -maxdepth 1 || true")

        before, code = files(), "AAAA-AAAA-AAAA-AAAA-AAAA-AAAA-AAAA-AAAA"
        self.addCleanup(self.there, "cd /var/lib/trib-hq/hosted && rm -rf -- ..0* *$'\\n'* 09*")
        self.there("cd /var/lib/trib-hq/hosted && runuser -u trib-hq -- bash -s <<'END'\n"
                   f"printf {code} | tee ..0901 $'0902\\n' $'0903\\nx' >/dev/null\n"
                   f"printf '{code}\\nx' >0904; printf '../{code}' >0905; printf -- '--{code}' >0906\n"
                   "ln -s /etc/tributary/backup/key 0907; mkfifo 0908; mkdir 0909\nEND")

        self.assertEqual(files(), before)

    def test_without_credentials_each_route_gives_only_the_pairing_page(self):
        self.add("0309")
        stranger, token = self.counter("0309"), self.there("cat /var/lib/trib-hosted/0309/admin.token").strip()
        with open(f"{TOP}/store-agent/io/api/routes.h", encoding="ascii") as f:
            routes = re.findall(r'X\("(\w+)", "([^"]+)"', f.read())
        files = {"/livez", "/readyz", "/metrics", "/ca.crt", "/admin.token"}
        routes += [("GET", path) for path in ("/v1/other", *files)]
        answers = {}

        for method, path in routes:
            for headers in ({"Trib-Console": "1"}, {"Authorization": f"Bearer {token}"}):
                request = urllib.request.Request(stranger.url + path.replace("{}", "1"), None, headers, method=method)
                with self.assertRaises(urllib.error.HTTPError, msg=path) as refused:
                    stranger.opener.open(request)
                self.assertNotIn("Trib-Witness", refused.exception.headers)
                answers.setdefault(refused.exception.code, set()).add(path)

        self.assertGreater(len(answers.pop(401)), 50)
        self.assertEqual(answers.pop(400), {"/v1/pair"})
        self.assertLessEqual(answers.pop(404), files)
        self.assertEqual(answers, {})
        self.assertIn("<script", stranger.call("/")[1])

    def test_while_1000_slow_connections_hang_on_one_store_it_and_another_sell(self):
        counters = self.add("0310", "0311")
        for code, counter in counters.items():
            self.top_up(counter, f"6{code}", 5000)
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        line, name, balances = self.counter("0310", "127.0.0.66").line, f"s0310.{CONSOLE}", []

        with contextlib.ExitStack() as links:
            for n in range(1000):  # half of them stall in their header, and half in their body
                links.enter_context(line.connect(name)).sendall(
                    f"POST /v1/pair HTTP/1.1\r\nHost: {name}\r\nContent-Length: 900\r\n".encode() + b"\r\n{" * (n % 2))
                if n % 250 == 249:
                    balances += [counter.sell(100) for counter in counters.values()]

        self.assertEqual(balances, [4900, 4900, 4800, 4800, 4700, 4700, 4600, 4600])

    def test_a_hostile_agent_does_not_stop_the_check_of_the_others(self):
        self.add("0314", "0315")
        self.there(f"cat >/srv/hostile.py <<'END'\n{HOSTILE}END")
        self.there("systemctl stop trib-hosted.service && cd /run/systemd/system && "
                   "mkdir trib-hosted@0314.service.d && "
                   "printf '[Service]\\nType=exec\\nWatchdogSec=0\\nExecStart=\\nExecStart=python3 /srv/hostile.py' "
                   ">trib-hosted@0314.service.d/hostile.conf && systemctl daemon-reload && "
                   "systemctl restart trib-hosted@0314 && "
                   "sed -i 's/\"0314\": {/&\"unready_since\": 1, /' /etc/tributary/hosted.json")
        self.addCleanup(self.ask, "stores/0314/revoke", {"yes": True})

        self.there("rm /var/lib/trib-hq/hosted.status && trib-hosted run")

        self.assertEqual([self.ask(f"stores/{code}")["hosted_state"] for code in ("0314", "0315")], ["failed", "ready"])

    def test_another_domain_without_its_wildcard_is_refused(self):
        self.there("echo 127.0.0.1 new.example.test >>/etc/hosts")

        self.expect(1, "need the DNS record *.new.example.test", "trib-hq setup --domain new.example.test")

    def test_adding_a_store_does_not_restart_caddy(self):
        pid = self.there("systemctl show -P MainPID caddy")

        self.add("0312")

        self.assertEqual(self.there("systemctl show -P MainPID caddy"), pid)

    def test_a_store_that_cannot_be_reached_is_reported_with_its_cause(self):
        self.add("0313")
        self.addCleanup(self.there, "systemctl unmask --runtime trib-hosted@0313; systemctl start trib-hosted")
        self.there("systemctl stop trib-hosted.service && systemctl mask --runtime --now trib-hosted@0313 && "
                   "sed -i 's/\"0313\": {/&\"unready_since\": 1, /' /etc/tributary/hosted.json")

        self.expect(1, "masked", "trib-hosted run")

        self.assertEqual(self.ask("stores/0313")["hosted_cause"], "service")
        self.assertEqual(self.findings()["hosted_not_started"]["first"], "0313")


@pytest.mark.extended
class Interrupted(HostedCase):
    def test_stores_sell_again_after_a_reboot_an_upgrade_and_a_lost_machine(self):
        """The last part is case 7."""
        counters = self.add("0301", "0302")
        for code, counter in counters.items():
            self.top_up(counter, f"6{code}", 5000)

        self.reboot()
        self.assertEqual([self.sell_again(counter, 100) for counter in counters.values()], [4900, 4900])
        self.upgrade()
        self.assertEqual([self.sell_again(counter, 100) for counter in counters.values()], [4800, 4800])

        token = self.ask("enrollments", {"stores": [{"store": "0201", "region": 1}]})["items"][0]
        own, hosted = pair_eventually(self.own_host(token["token"], "own0201"), token["manager_code"]), counters["0301"]
        self.there("trib-backup tend")
        self.top_up(hosted, "6001", 50000, member={"name": "王小明", "phone": "13800006001"})
        self.wait_booked(hosted)
        own.post("top-ups", order_no="T2", card_no="6001", paid=20000, tender="cash")
        hosted.post("cards/block", card_no="60301")
        self.wait_booked(own, hosted)
        self.there("cd /var/lib/trib-hosted/0302 && rm certificate.bin && mkfifo certificate.bin")  # as by an intruder
        self.there("trib-backup tend")
        printed = self.lose_and_restore()
        self.assertIn(f"https://s0302.{CONSOLE}/", printed)
        counters = self.pair_all_again()

        found, = counters["0301"].post("cards/search", phone="13800006001")["accounts"]
        self.assertEqual(self.sql("SELECT principal + in_transit FROM book.account_balance"
                                  f" WHERE account = trib.parse_account('{found['account']}')"), "70000")
        self.assertIn("card_blocked", counters["0301"].call("/v1/sales", {"order_no": "S9", "card_no": "60301",
                                                                         "amount": 100})[1])
        counters["0302"].card = "60302"
        self.assertEqual(counters["0302"].sell(100), 4700)
        self.assertEqual(self.sql("SELECT count(*) FROM trib.quarantine"), "0")
        self.wait_ready(*counters)
