"""What the tests of messages share: a chain whose trib-crm sends to the test providers, and has a clock that a test
sets. A test queues a message by inserting its row into the outbox."""

import base64
import datetime
import itertools
import json
import pathlib
import time
import urllib.request
import uuid
import zoneinfo

from clock_chain import ClockChain
from doctor_case import Examining
from harness import Numbered, http, wait_until
from message_providers import Providers
from ports import free_port
from restore_case import BackedUpChain

ZONE = zoneinfo.ZoneInfo("Asia/Shanghai")
CONSENT = {"text": "Offers", "given_on": "2020-01-01"}
PUBLIC_URL = "https://m.example.com"
OFFER = {"id": "offer", "class": "marketing", "parameters": {"name": 3, "bonus": 6},
         "sms": {"template": "SMS_1", "text": "送您{bonus}元，{name}。拒收请回复R"},
         "mail": {"subject": "{name}，好久不见", "text": "送您{bonus}元。\n欢迎再来。"}}
NOTE = {"id": "note", "class": "service", "parameters": {"bonus": 20},
        "sms": {"template": "SMS_2", "text": "{bonus}元即将到期"},
        "mail": {"subject": "{bonus}元即将到期", "text": "请尽快使用。"},
        "wechat": {"template": "W-2", "data": {"amount1": "{bonus}元"}}}
NOTICE = {"id": "notice", "class": "required", "sms": {"template": "SMS_3", "text": "您的手机号已变更"},
          "wechat": {"template": "W-3", "data": {"thing1": "手机号已变更"}, "subscription": True}}


def as_uuid(account):
    return str(uuid.UUID(bytes=base64.b32decode(account.upper() + "======")))


class MessageChain(ClockChain):
    dump, load = BackedUpChain.dump, BackedUpChain.load

    def has_fake_clock(self, name):
        return name == "crm"


class MessageCase(Numbered, Examining):
    """Each test begins at noon of a new day, with members of its own."""

    sms_provider = "aliyun"

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(cls.new_chain())
        cls.providers = Providers(cls.chain.dir)
        cls.providers.start()
        cls.addClassCleanup(cls.providers.stop)
        public = f"127.0.0.1:{free_port()}"
        cls.public = f"http://{public}"
        cls.chain.add_crm(**{**cls.providers.settings(cls.sms_provider), "public_listen": public,
                             "public_url": PUBLIC_URL, "message_poll_ms": 200, "provider_timeout_ms": 120000,
                             **cls.prepare_crm()})
        cls.providers.write_keys(cls.chain.crm()["data"])
        cls.days = itertools.count(1)
        for template in (OFFER, NOTE, NOTICE):
            assert cls.call("POST", "/v1/crm/templates", template)[0] == 200
        wait_until(lambda: cls.call("GET", "/v1/crm/channels")[1]["replies_url"], what="the daemon has its key, which")

    @staticmethod
    def new_chain():
        return MessageChain(stores=1)

    @classmethod
    def prepare_crm(cls):
        """Runs before trib-crm is added. Returns further keys of its configuration."""
        return {}

    def setUp(self):
        self.next_day()

    @classmethod
    def call(cls, method, path, body=None, token=None):
        """Call HQ; returns (status, JSON)."""
        status, _, answer = http(cls.chain.hq()["url"] + path, method, token or cls.chain.hq()["token"], body, None, 60)
        return status, answer

    def crm_token(self):
        return pathlib.Path(self.chain.crm()["data"], "hq.token").read_text("ascii")[:64]

    def findings(self):
        return self.examine("--hq", self.chain.hq()["url"], token=self.chain.hq()["token"])

    def metrics(self):
        with urllib.request.urlopen(f"{self.chain.crm()['url']}/metrics") as answer:
            return answer.read().decode()

    # The clock

    def next_day(self, hour=12):
        self.day = datetime.date.today() + datetime.timedelta(days=1 + next(self.days))
        self.set_time(hour)

    def set_time(self, hour, minute=0):
        self.now = datetime.datetime.combine(self.day, datetime.time(hour, minute), ZONE)
        self.chain.set_clock("crm", int(self.now.timestamp() - time.time()) + 1)

    # Members

    def members(self, records):
        """Import a member for each record, with a consent and a new number unless it says otherwise. Returns the
        records, each with its `account`."""
        records = [{"phone": f"139{next(self.numbers):08d}", "consent": CONSENT, **record} for record in records]
        for first in range(0, len(records), 200):
            page = records[first:first + 200]
            rows = [{"card_no": f"M{next(self.numbers)}", "member": record} for record in page]
            status, answer = self.call("POST", "/v1/imports", {"rows": rows, "reason": "a test"})
            self.assertEqual(status, 200, answer)
            for record, item in zip(page, answer["items"], strict=True):
                record["account"] = item["account"]
        return records

    def member(self, email=None, wechat=None, **record):
        (member,) = self.members([record])
        if email or wechat:
            self.edit(member, email=email, wechat=wechat)
        return {**member, "email": email, "wechat": wechat}

    def edit(self, member, **fields):
        status, answer = self.call("POST", f"/v1/accounts/{member['account']}/member", {**fields, "reason": "a test"})
        self.assertEqual(status, 200, answer)
        return answer

    def reply(self, body):
        """Post what an SMS provider posts when members reply."""
        url = self.call("GET", "/v1/crm/channels")[1]["replies_url"]
        status, _, answer = http(url.replace(PUBLIC_URL, self.public), "POST", body=body)
        self.assertEqual((status, answer["code"], answer["result"]), (200, 0, 0))

    # Messages

    def queue(self, members, template=OFFER, **columns):
        """Queue a message for each member, in one transaction. Returns the name of their campaign."""
        row = {"class": template["class"], "template": template["id"], "parameters": {"bonus": 20}, "channels": ["sms"],
               "campaign": f"c{next(self.numbers)}", "created_at": self.now, "due_at": self.now,
               "deadline": self.now + datetime.timedelta(days=3), **columns}
        accounts = ",".join(as_uuid(member["account"]) for member in members)
        self.chain.sql(f"INSERT INTO crm.outbox (key, account, {', '.join(row)})"
                       f" SELECT campaign || a, a, {', '.join(row)} FROM unnest('{{{accounts}}}'::uuid[]) a,"
                       f" jsonb_populate_record(NULL::crm.outbox, $${json.dumps(row, default=str)}$$)")
        return row["campaign"]

    def states(self, campaign):
        """[(state, reason)] of a campaign's messages as the API lists them, the oldest first."""
        status, answer = self.call("GET", f"/v1/crm/messages?campaign={campaign}")
        self.assertEqual(status, 200, answer)
        return [(item["state"], item["reason"]) for item in reversed(answer["items"])]

    def wait_states(self, campaign, *states):
        try:
            wait_until(lambda: self.states(campaign) == list(states))
        except AssertionError:
            self.fail(f"{self.states(campaign)} is not {states}")

    def wait_ended(self, campaign):
        wait_until(lambda: self.chain.sql(f"SELECT count(*) FROM crm.outbox WHERE campaign = '{campaign}'"
                                          " AND state IN ('queued', 'sending')") == [["0"]], 180)

    def send(self, members, template=OFFER, **columns):
        """Queue messages, and return their final states."""
        campaign = self.queue(members, template, **columns)
        self.wait_ended(campaign)
        return self.states(campaign)

    def let_sender_run(self):
        """Return when the sender has dealt with all that it may send now. Marketing is the last class that it takes."""
        self.send([{"account": "a" * 26}], channels=["mail"], at_any_hour=True)

    def channel(self, name):
        """(state, reason)"""
        return next((c["state"], c["reason"]) for c in self.call("GET", "/v1/crm/channels")[1]["items"]
                    if c["channel"] == name)

    def count(self, member):
        """How many SMS the member's number has got."""
        return len(self.providers.received(member["phone"]))
