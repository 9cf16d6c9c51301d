"""Each daemon's refusal of a Host or an Origin names that value and the setting: as text for a browser, and as JSON."""

import http.client
import json
import unittest

import pytest

from harness import Chain
from listeners import tls_context
from ports import free_port


@pytest.mark.extended
class Refusals(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=1))
        cls.urls = {name: f"https://127.0.0.1:{free_port()}" for name in ("hq", "relay")}
        for name, node in (("hq", cls.chain.hq()), ("relay", cls.chain.relay(1))):
            cls.chain.restart_with(node, f"tls_listen = {cls.urls[name].removeprefix('https://')}")
        page = f"127.0.0.1:{free_port()}"
        crm = cls.chain.add_crm(public_listen=page, public_url="https://m.example.cn")
        cls.urls.update(page=f"http://{page}", crm=crm["url"], plain_hq=cls.chain.hq()["url"],
                        store=cls.chain.store("0101")["url"])

    def refusal(self, name, **headers):
        """Returns (type, text)."""
        scheme, address = self.urls[name].split("://")
        line = http.client.HTTPSConnection(address, context=tls_context()) if scheme == "https" else \
            http.client.HTTPConnection(address)
        self.addCleanup(line.close)
        line.request("GET", "/", headers=headers)
        answer = line.getresponse()
        self.assertEqual(answer.status, 403)
        return answer.headers["Content-Type"], answer.read().decode()

    def test_each_names_the_value_and_the_setting(self):
        for name, header, setting in (
                ("hq", "Host", "tls_advertise"), ("hq", "Origin", "tls_advertise"), ("plain_hq", "Host", "http_listen"),
                ("relay", "Host", "tls_advertise"), ("crm", "Host", "http_listen"), ("page", "Origin", "public_url"),
                ("store", "Host", "allowed_hosts"), ("store", "Origin", "allowed_origins")):
            with self.subTest(name, header=header):
                value = {"Host": "other.example.cn:7405", "Origin": "https://other.example.cn"}[header]

                kind, text = self.refusal(name, Accept="text/html,*/*", **{header: value})
                error = json.loads(self.refusal(name, **{header: value})[1])["error"]

                self.assertEqual((kind, text), ("text/plain; charset=utf-8",
                                                f"{error['detail_zh']}\n\n{error['detail']}\n"))
                self.assertEqual((text.count(value), text.count(setting), error["param"]), (2, 2, header))
                self.assertNotIn("token", json.dumps(error))

    def test_a_value_cannot_add_markup_or_broken_text(self):
        text = self.refusal("hq", Host="<b> \xff" + "x" * 1000)[1]

        self.assertIn("known as ?b???xxx", json.loads(text)["error"]["detail"])
