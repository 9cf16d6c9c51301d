"""The clock of HQ's machine jumps by a year, for trib-hq, trib-crm and PostgreSQL alike. The relay keeps its time."""

import unittest

import pytest

from clock_chain import ClockChain
from clock_host import HAS_FAKETIME
from harness import http, wait_until
from webhook_receiver import Receiver

YEAR_S = 365 * 86400


class OneMachine(ClockChain):
    def has_fake_clock(self, name):
        return not name.startswith("store-")

    def _clock(self, name):
        return super()._clock("postgres" if name in ("hq", "crm") else name)


@pytest.mark.slow
@unittest.skipUnless(HAS_FAKETIME, "libfaketime is not installed")
class Jump(unittest.TestCase):
    def setUp(self):
        self.chain = self.enterContext(OneMachine(stores=1))
        self.chain.add_online()
        self.crm = self.chain.add_crm(private_webhooks="yes")
        wait_until(lambda: self.chain.sql("SELECT 1 FROM crm.follower WHERE state = 'following'"))

    def findings(self, prefix):
        hq = self.chain.hq()
        findings = http(hq["url"] + "/v1/doctor", token=hq["token"], timeout=60)[2]["findings"]
        return [f["code"] for f in findings if f["code"].startswith(prefix)]

    def has_jumped(self):
        return self.findings("crm_clock_jumped")

    def test_nothing_is_sent_or_lost_until_the_clock_is_back_or_the_relays_agree(self):
        receiver = self.enterContext(Receiver(503))
        self.chain.tribctl("webhook", "add", "erp", receiver.url, "--types", "entry.top_up")
        for verb, body in (("cards", {}), ("top-ups", {"order_no": "T", "paid": 5000, "tender": "cash"})):
            self.assertEqual(self.chain.till("0101", "POST", f"/v1/{verb}", {"card_no": "6001", **body})[0], 201)
        self.chain.sql("INSERT INTO crm.outbox (key, class, deadline, account, template, channels)"
                       " VALUES ('a', 'required', now() + interval '3 days', gen_random_uuid(), 'none', '{sms}')")
        wait_until(lambda: self.chain.tribctl("webhook", "list")[0]["last_error"])
        self.chain.kill(self.crm)
        events, n_requests = self.chain.sql("SELECT id FROM crm.event ORDER BY no"), len(receiver.requests)

        self.chain.set_clock("postgres", YEAR_S)
        self.chain.start(self.crm)
        wait_until(self.has_jumped)
        self.chain.sql("SELECT crm.follow(now(), true), crm.tend_webhooks('{}'), crm.prepare_sending(now(), 0, true)")

        self.assertEqual(self.chain.sql("SELECT id FROM crm.event ORDER BY no"), events)
        self.assertEqual(self.chain.sql("SELECT class FROM crm.outbox WHERE ended_at IS NULL ORDER BY 1"),
                         [["required"], ["webhook"]])
        self.assertEqual(len(receiver.requests), n_requests)
        self.assertEqual(wait_until(lambda: self.findings("crm_online")), ["crm_online_ok"])

        receiver.mode = 200
        self.chain.set_clock("postgres", 0)
        wait_until(lambda: receiver.events() and not self.has_jumped())

        self.chain.set_clock("postgres", YEAR_S)
        wait_until(self.has_jumped)
        self.chain.set_clock("relay-1", YEAR_S)
        wait_until(lambda: not self.has_jumped())
