"""A host that is not enrolled serves a page, takes one token there, and then runs the store with its counter. The
tests call a real `trib-store` by TLS, and one of them uses Chromium."""

import http.client
import json
import os
import signal
import socket
import ssl
import subprocess
import unittest

import pytest

from console_case import lacking, open_browser
from enrol_case import REASON, EnrolCase, Host
from harness import BUILD, Chain, Numbered, wait_until
from listeners import tls_context
from ports import free_port

CALL = "/v1/enrollment"


class PageHost(Host):
    def __init__(self, case, **settings):
        self.port = free_port()
        self.url = f"https://127.0.0.1:{self.port}"
        super().__init__(case, **{"enroll_listen": f"127.0.0.1:{self.port}", "console_dir": f"{BUILD}/console",
                                  **settings})

    def call(self, method, path, body=None, **headers):
        """Returns (status, answer); the status is None if no answer came."""
        line = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=60, context=tls_context())
        try:
            line.request(method, path, body and json.dumps(body), headers)
            answer = line.getresponse()
            text = answer.read().decode()
            return answer.status, json.loads(text) if text.startswith("{") else text
        except (ConnectionError, ssl.SSLError):
            return None, None
        finally:
            line.close()

    def serve(self, **env):
        self.start(**env)
        wait_until(lambda: self.call("GET", "/")[0], what="the page")
        return self

    def paste(self, token, **headers):
        """Returns (201 or the error's code, answer)."""
        status, answer = self.call("POST", CALL, {"token": token}, **headers)
        return answer["error"]["code"] if status and status >= 400 else status, answer

    def has_counter(self):
        status, page = self.call("GET", "/index.html")
        return status == 200 and "/assets/start-" in page


class Page(EnrolCase):
    def test_a_token_turns_the_page_into_the_counter_and_a_restart_keeps_it(self):
        issued, host = self.issue(), PageHost(self).serve()
        self.assertEqual(host.call("GET", "/v1/health")[1]["error"]["code"], "not_enrolled")

        answer = host.paste(issued["token"])

        self.assertEqual(answer, (201, {"store": issued["store"], "counter": host.url}))
        self.assertTrue(host.has_counter())
        self.assertEqual(host.paste(self.issue()["token"])[0], "not_found")
        wait_until(lambda: self.state(issued["store"]) == "online")
        self.assertEqual(host.stop(), 0)
        self.assertTrue(host.serve().has_counter())

    def test_a_bad_token_leaves_the_page_open(self):
        used, replaced, host = self.issue(), self.issue(), PageHost(self).serve()
        self.assertEqual(Host(self).run("enroll", used["token"])[0], 0)
        good = self.issue(replaced["store"])["token"]
        relay = self.tribctl("owner", "region", "enroll", 7, *REASON)["token"]

        codes = [host.paste(token)[0] for token in (used["token"], replaced["token"], good[:-8], "hello", relay)]

        self.assertEqual(codes, ["token_used", "token_expired", "token_damaged", "not_a_token", "token_for_relay"])
        self.assertFalse(host.has("counter.address"))
        self.assertEqual(host.paste(good)[0], 201)

    def test_after_a_kill_at_each_step_the_same_token_works(self):
        token, host = self.issue()["token"], PageHost(self)

        for point in ("enroll.before_write", "enroll.after_journal", "enroll.after_certificate"):
            self.assertEqual(host.serve(TRIB_FAULT=f"{point}:1").paste(token)[0], None)
            self.assertEqual(host.process.wait(30), -signal.SIGKILL)

        self.assertTrue(host.serve().has_counter())

    def test_a_service_starts_the_store_after_the_command_and_reports_both_states(self):
        issued, host = self.issue(), PageHost(self)
        host.configure(lan_listen=host.settings.pop("enroll_listen"))
        manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        manager.bind(os.path.join(host.home, "notify"))
        manager.settimeout(30)
        host.serve(NOTIFY_SOCKET=manager.getsockname())
        wait_until(lambda: f"READY=1\nSTATUS=not enrolled: open {host.url}," in manager.recv(999).decode())

        self.assertEqual(host.run("enroll", issued["token"])[0], 0)

        wait_until(lambda: "STATUS=online" in manager.recv(999).decode())
        self.assertTrue(host.has_counter())

    def test_online_gets_no_counter(self):
        host = Host(self)
        issued = self.tribctl("owner", "store", "enroll", "ONLINE", "--new-form", "--region", 1, *REASON)

        self.assertEqual(host.run("enroll", issued["token"])[0], 0)

        self.assertFalse(host.has("counter.address"))

    @unittest.skipUnless(os.geteuid() == 0, "needs root")
    def test_after_the_command_and_after_the_page_a_service_has_the_ports_of_setup(self):
        by_command, by_page = Host(self), PageHost(self).serve()
        self.assertEqual(by_command.run("enroll", self.issue()["token"])[0], 0)
        self.assertEqual(by_page.paste(self.issue()["token"])[0], 201)
        by_page.stop()
        del by_page.settings["enroll_listen"]

        for host in (by_command, by_page):
            host.configure(console_dir=f"{BUILD}/console")
            script = f"""ip link set lo up
                NOTIFY_SOCKET=/none {host.program} --config {host.config} & trap "kill $!; wait" EXIT
                curl -sk --noproxy '*' --retry 5 --retry-connrefused https://127.0.0.1:7313/index.html"""
            done = subprocess.run(["unshare", "--net", "sh", "-ec", script], capture_output=True, text=True, timeout=90,
                                  check=False)

            self.assertIn("/assets/start-", done.stdout, done.stderr)
            self.assertEqual([host.endpoints()[name][-5:] for name in ("https", "counter")], [":7312", ":7313"])

    def test_a_configuration_that_forbids_the_counter_wins(self):
        issued = self.issue()

        answer = PageHost(self, counter="no").serve().paste(issued["token"])

        self.assertEqual(answer, (201, {"store": issued["store"], "counter": None}))

    def test_a_host_whose_keys_are_lost_serves_no_page(self):
        host = PageHost(self).serve()
        self.assertEqual(host.paste(self.issue()["token"])[0], 201)
        host.stop()

        for lost in ("certificate.bin", "admin.token"):
            os.remove(os.path.join(host.data, lost))
            status, output = host.run()
            self.assertEqual(status, 3, output)
            self.assertIn("may have unsent sales", output)

    def test_the_page_closes_until_the_next_start(self):
        token, host = self.issue()["token"], PageHost(self, enroll_page_s=1).serve()
        wait_until(lambda: host.call("GET", CALL)[0] == 403)

        self.assertEqual(host.paste(token)[0], "page_closed")

        self.assertEqual(host.stop(), 0)
        host.configure(enroll_page_s=3600)
        self.assertEqual(host.serve().paste(token)[0], 201)

    def test_a_prepared_host_takes_only_its_chain_s_tokens(self):
        token = self.issue()["token"]

        self.assertEqual(PageHost(self, enroll_chain="A" * 16).serve().paste(token)[0], "other_chain")
        self.assertEqual(PageHost(self, enroll_chain=token[11:27]).serve().paste(token)[0], 201)

    def test_another_site_cannot_send_a_token_through_a_browser(self):
        token, host = self.issue()["token"], PageHost(self).serve()

        for headers in ({"Origin": "https://evil.example"}, {"Host": "evil.example"}):
            self.assertEqual(host.call("POST", CALL, {"token": token}, **headers)[0], 403)

        self.assertFalse(host.has("node.keys"))

    @unittest.skipUnless(os.geteuid() == 0, "needs root")
    def test_a_service_listens_on_its_network_by_default_but_not_to_a_public_address(self):
        host = Host(self)
        script = f"""ip link set lo up; ip address add 203.0.113.5 dev lo; ip address add 192.168.1.5 dev lo
            NOTIFY_SOCKET=/none {host.program} --config {host.config} & trap "kill $!" EXIT
            for from in 192.168.1.5 203.0.113.5; do
                curl -sk --noproxy '*' --retry 5 --retry-connrefused --interface $from \\
                    -d '{{"token": "x"}}' https://192.168.1.5:7312{CALL} | jq -r .error.code
            done"""

        done = subprocess.run(["unshare", "--net", "sh", "-ec", script], capture_output=True, text=True, timeout=90,
                              check=False)

        self.assertEqual(done.stdout.split(), ["not_a_token", "not_on_lan"], done.stderr)
        self.assertIn("url=https://192.168.1.5:7312", done.stderr)


@unittest.skipIf(lacking(), lacking())
@pytest.mark.extended
class InBrowser(Numbered, unittest.TestCase):
    def test_a_pasted_command_leads_to_the_counter(self):
        self.chain = self.enterContext(Chain(stores=1))
        page = open_browser(self.chain, self.addCleanup)
        token = self.chain.tribctl("store", "enroll", "0102", "--region", "1", *REASON)["token"]
        host = PageHost(self).serve()
        page.resize((360, 640))

        def paste(text):
            """As a scanner does it, which cannot clear the field."""
            page.driver.find_element("name", "token").send_keys(text + "\n")

        def look(name, **words):
            for language, text in words.items():
                page.driver.execute_script("return pageModule('language').then(m => m.speak(arguments[0]))", language)
                wait_until(lambda: text in page.text("main"), what=text)
                self.assertLessEqual(page.driver.execute_script("return document.documentElement.scrollWidth"), 360)
                page.pictures.mkdir(exist_ok=True)
                page.driver.save_screenshot(str(page.pictures / f"{name}.{language}.png"))

        page.driver.get(host.url)
        wait_until(lambda: page.text("form"))
        paste(token[:-9])
        look("enroll-refused", zh="不完整", en="cut short")
        paste(f"trib-store enroll {token}")
        look("enroll-done", zh="已入网", en="is enrolled")

        wait_until(lambda: page.driver.find_elements("name", "code"), what="the counter's pairing screen")
        self.assertEqual(page.driver.current_url.split("#")[0], host.url + "/")
