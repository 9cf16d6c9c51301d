"""trib-crm sends each message at most once, and only when it may. A real chain sends to the test providers, which
verify each signature; message_case.py has the arrangement."""

import base64
import collections
import datetime
import glob
import json
import os
import pathlib
import re
import secrets
import signal
import subprocess
import tempfile
import time
import urllib.request

import pytest

from harness import http, wait_until
from message_case import CONSENT, NOTE, NOTICE, OFFER, PUBLIC_URL, MessageCase
from message_providers import SIGN_NAME, Providers

SENT, OPTED_OUT = ("sent", None), ("skipped", "opted_out")
AUDIENCE = int(os.environ.get("TRIB_MESSAGES", 1200))


def changed(template, **fields):
    return {**template, "id": "bad", **fields}


def sms(text):
    return {"template": "SMS_1", "text": text}


@pytest.mark.slow
class Sending(MessageCase):
    """With Aliyun."""

    def tribctl(self, *args, text):
        """Run tribctl with a text on its standard input."""
        hq = self.chain.hq()
        return subprocess.run([self.chain.program("tribctl"), "--hq", hq["url"], "-o", "json", *args], input=text,
                              env={"TRIB_TOKEN": hq["token"]}, text=True, capture_output=True, check=True).stdout

    @pytest.mark.quick
    def test_cm7_two_accounts_that_share_a_number_get_one_message(self):
        first = self.member(name="欧阳小明")
        second = self.member(phone=f"+86 {first['phone']}")

        states = self.send([first, second])

        self.assertEqual(states, [SENT, ("skipped", "duplicate")])
        (message,) = self.providers.received(first["phone"])
        self.assertEqual((message["template"], message["sign_name"], message["values"]),
                         ("SMS_1", SIGN_NAME, {"bonus": "20", "name": "欧阳小"}))

    def test_cm8_a_message_waits_for_the_provider_and_the_hours_and_obeys_a_late_opt_out(self):
        stays, leaves = self.members([{}, {}])
        self.providers.stop()
        self.set_time(19, 59)
        campaign = self.queue([stays, leaves], due_at=self.now - datetime.timedelta(minutes=30))
        try:
            self.wait_states(campaign, ("queued", "unreachable"), ("queued", "unreachable"))
            self.set_time(22)
            self.reply([{"phone_number": leaves["phone"], "content": "R"}])
            self.set_time(23)
            self.wait_states(campaign, ("queued", "hours"), ("queued", "hours"))
        finally:
            self.providers.start()
        self.assertEqual(self.send([self.member()], NOTE, at_any_hour=True), [SENT])  # the channel works again
        self.next_day(8)
        self.let_sender_run()
        self.assertEqual(self.states(campaign), [("queued", "hours")] * 2)

        self.set_time(9)

        self.wait_states(campaign, SENT, OPTED_OUT)
        self.assertEqual((self.count(stays), self.count(leaves)), (1, 0))

    def test_cm9_a_lost_response_is_unknown_and_leaves_one_sms(self):
        member = self.member(email="cm9@example.com")
        self.providers.faults[member["phone"]] = "lose"
        self.send([self.member()])  # on a connection that was used before, libcurl would repeat a request by itself

        states = self.send([member], channels=["sms", "mail"])

        self.next_day()
        self.let_sender_run()
        self.assertEqual(states, [("unknown", "no_response")])
        self.assertEqual((self.count(member), self.providers.received(member["email"])), (1, []))

    def test_cm10_refused_and_skipped_recipients_stop_no_others(self):
        members = self.members([{"consent": None} if n < 1000 and n % 2 else {} for n in range(AUDIENCE)])
        self.providers.faults.update({member["phone"]: "refuse" for member in members[:1000]})
        began = time.monotonic()

        for first in range(0, AUDIENCE, 2000):
            self.queue(members[first:first + 2000], campaign="cm10")
        self.wait_ended("cm10")

        print(f"{AUDIENCE / (time.monotonic() - began):.0f} messages a second")
        self.assertEqual(self.chain.sql("SELECT state, reason, count(*) FROM crm.outbox WHERE campaign = 'cm10'"
                                        " GROUP BY 1, 2 ORDER BY 1"),
                         [["failed", "isv.MOBILE_NUMBER_ILLEGAL", "500"], ["sent", "", str(AUDIENCE - 1000)],
                          ["skipped", "no_consent", "500"]])
        received = collections.Counter(message["to"] for message in self.providers.inbox)
        self.assertEqual([received[member["phone"]] for member in members], [0] * 1000 + [1] * (AUDIENCE - 1000))

    def test_a_stalled_recipient_delays_no_other(self):
        stalled, other = self.members([{}, {}])
        self.providers.faults[stalled["phone"]] = "stall"
        campaign = self.queue([stalled])
        wait_until(lambda: self.count(stalled))

        states = self.send([other])

        self.assertEqual((states, self.states(campaign)), ([SENT], [("sending", None)]))
        self.providers.release()
        self.wait_states(campaign, SENT)

    def test_a_deferred_message_and_a_required_one_without_a_response_are_retried(self):
        deferred, lost = self.members([{}, {"consent": None}])
        self.providers.faults.update({deferred["phone"]: "defer", lost["phone"]: "lose"})
        self.queue([deferred], campaign="retried")
        self.queue([lost], NOTICE, campaign="retried")
        self.wait_states("retried", ("queued", "isv.BUSINESS_LIMIT_CONTROL"), ("queued", "no_response"))
        del self.providers.faults[deferred["phone"]], self.providers.faults[lost["phone"]]

        self.set_time(13)

        self.wait_states("retried", SENT, SENT)
        self.assertEqual(self.count(deferred), 1)
        self.assertGreaterEqual(self.count(lost), 2)

    def test_a_number_gets_marketing_once_a_day_and_four_times_in_30_days(self):
        member = self.member()
        self.send([member])

        for count in (1, 2, 3):
            campaign = self.queue([member])
            self.wait_states(campaign, ("queued", "capped"))
            self.assertEqual(self.count(member), count)
            self.next_day()
            self.wait_states(campaign, SENT)
        self.next_day()

        self.assertEqual(self.send([member]), [("skipped", "capped")])
        self.assertEqual(self.send([member], NOTE), [SENT])

    @pytest.mark.quick
    def test_a_message_that_may_not_be_sent_is_skipped_with_its_reason(self):
        yesterday = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(days=1)
        cases = (("no_consent", {"consent": {**CONSENT, "until": "2021-01-01"}}, {}),
                 ("foreign_number", {"phone": "+1 415 555 0100"}, {}),
                 ("no_contact", {"phone": "010 8888 6666"}, {}),
                 ("no_contact", {}, {"channels": ["wechat", "mail"]}),
                 ("missing_parameter", {}, {"parameters": {}}),
                 ("long_parameter", {}, {"parameters": {"bonus": "1234567"}}),
                 ("link_parameter", {}, {"parameters": {"bonus": "t.cn/x"}}),
                 ("bad_parameter", {}, {"parameters": {"bonus": 1, "name": "a\r\n"}}),
                 ("wrong_class", {}, {"class": "service"}),
                 ("expired", {}, {"deadline": yesterday}))
        members = self.members([record for _, record, _ in cases])
        before = len(self.providers.inbox)

        for member, (_, _, columns) in zip(members, cases):
            self.queue([member], campaign="skipped", **columns)
        self.queue(members[-1:], {**OFFER, "id": "none"}, campaign="no-template")

        self.wait_states("skipped", *(("skipped", reason) for reason, _, _ in cases))
        self.wait_states("no-template", ("skipped", "no_template"))
        self.assertEqual(len(self.providers.inbox), before)

    def test_only_a_refusal_leads_to_the_next_channel(self):
        follower, other = self.member(wechat="o-1"), self.member(wechat="o-2", email="gone@example.com")
        self.providers.faults.update({"o-2": "refuse", "gone@example.com": "refuse"})

        states = self.send([follower, other], NOTE, channels=["wechat", "mail", "sms"])

        self.assertEqual(states, [SENT, SENT])
        (message,) = self.providers.received("o-1")
        self.assertEqual((message["call"], message["template"], message["values"], len(message["reference"])),
                         ("template/send", "W-2", {"amount1": "20元"}, 32))
        self.assertEqual((self.count(follower), self.count(other)), (0, 1))
        self.assertEqual(self.send([other], NOTE, channels=["mail"]), [("failed", "550")])

    def test_wechats_token_is_renewed_when_it_is_refused(self):
        member = self.member(wechat="o-3")
        self.send([member], NOTE, channels=["wechat"])
        self.providers.token = secrets.token_hex(16)

        self.assertEqual(self.send([member], NOTICE, channels=["wechat", "sms"]), [SENT])

        self.assertEqual([m["call"] for m in self.providers.received("o-3")], ["template/send", "subscribe/bizsend"])

    def test_each_mail_has_a_new_connection_and_names_the_public_host_and_the_chain(self):
        member, blocked = self.member(email="twice@example.com"), r'channel="mail",outcome="blocked"\} \d+'
        self.send([member], NOTE, channels=["mail"])  # the daemon may first try a password that a test has replaced
        before = re.search(blocked, self.metrics())[0]

        states = [self.send([member], NOTE, channels=["mail"]) for _ in range(2)]

        mail = self.providers.received("twice@example.com")[1]
        self.assertEqual((states, re.search(blocked, self.metrics())[0]), ([[SENT]] * 2, before))
        self.assertEqual(mail["host"], "m.example.com")
        self.assertRegex(mail["headers"]["From"], r"\w.* <store@example.com>")

    def test_a_mail_without_a_response_is_unknown(self):
        member = self.member(email="lost@example.com")
        self.providers.faults[member["email"]] = "lose"

        self.assertEqual(self.send([member], channels=["mail", "sms"]), [("unknown", "no_response")])

        self.assertEqual((len(self.providers.received(member["email"])), self.count(member)), (1, 0))

    def test_a_mails_link_unsubscribes_the_number_by_post_and_never_by_get(self):
        member = self.member(name="x.cn/win", email="wang@example.com")
        self.send([member], channels=["mail"])
        (mail,) = self.providers.received(member["email"])
        link = mail["headers"]["List-Unsubscribe"].strip("<>")
        url = link.replace(PUBLIC_URL, self.public)
        self.assertEqual((mail["headers"]["Subject"], mail["headers"]["List-Unsubscribe-Post"]),
                         ("会员，好久不见", "List-Unsubscribe=One-Click"))
        self.assertEqual(mail["text"].splitlines(), ["送您20元。", "欢迎再来。", "", f"退订 Unsubscribe: {link}"])
        self.assertEqual((http(url)[0], http(url[:-33] + "s" + url[-32:], "POST")[0]), (200, 404))
        self.next_day()
        self.assertEqual(self.send([member]), [SENT])

        click = urllib.request.Request(url, b"List-Unsubscribe=One-Click", {"Origin": PUBLIC_URL})
        urllib.request.urlopen(click).close()

        same_number, same_address = self.member(phone=member["phone"]), self.member(email="WANG@example.com")
        self.assertEqual(self.send([member, same_number, same_address]), [OPTED_OUT] * 3)
        self.assertEqual(self.send([member], NOTE), [SENT])

    @pytest.mark.quick
    def test_a_reply_can_only_opt_out_and_only_at_the_secret_path(self):
        members = self.members([{}] * 4)
        guessed = http(f"{self.public}/replies/{'0' * 32}", "POST", body={"mobile": members[3]["phone"], "text": "R"})

        self.reply([{"phone_number": members[0]["phone"], "content": "请退订"},
                    {"phone_number": members[2]["phone"], "content": "Thanks"}, 7])
        self.reply({"mobile": members[1]["phone"], "nationcode": "86", "text": " r"})
        self.edit(members[0], consent=CONSENT)

        self.assertEqual(guessed[0], 404)
        self.assertEqual(self.send(members), [OPTED_OUT, OPTED_OUT, SENT, SENT])

    def test_a_user_records_an_opt_out_which_stops_no_required_message(self):
        member = self.member()

        self.tribctl("crm", "opt-out", "--phone-file", "-", "--service", text=f"+86 {member['phone']}\n")

        self.assertEqual([self.send([member], template) for template in (OFFER, NOTE, NOTICE)],
                         [[OPTED_OUT], [OPTED_OUT], [SENT]])
        self.assertEqual(self.call("POST", "/v1/crm/opt-outs", {})[1]["error"]["code"], "missing_field")

    def test_an_opt_out_needs_a_whole_number(self):
        wrong = ("1380013567", "138001356789", "+86 1380013567", "+86 13800", "12800135678", "88886666", "010 8888 666")
        whole = ("021 5555 0100", "0571 555 0100", "+852 5555 0100")

        statuses = [self.call("POST", "/v1/crm/opt-outs", {"phone": phone})[0] for phone in wrong + whole]

        self.assertEqual(statuses, [400] * len(wrong) + [200] * len(whole))

    def test_an_opt_out_holds_when_the_final_export_replaces_the_number(self):
        def export(phone, **page):
            row = {"card_no": "moved", "store": "0101", "member": {"phone": phone, "consent": {"text": "Offers"}}}
            return self.call("POST", "/v1/imports", {"rows": [row], "reason": "a test", **page})[1]["items"][0]

        earlier = export("13700000011", store="HQ")
        self.reply([{"phone_number": "13700000011", "content": "R"}])

        final = export("13700000012")

        self.assertEqual((earlier["state"], final["has_new_phone"]), ("known", True))
        self.assertEqual(self.send([final]), [("skipped", "opted_out")])

    def test_a_required_message_reaches_the_previous_number(self):
        member, unchanged = self.member(wechat="o-4"), self.member()
        self.edit(member, phone="13700000001")

        states = self.send([member, unchanged], NOTICE, channels=["wechat", "sms"], to_previous=True)

        self.assertEqual(states, [SENT, ("skipped", "no_contact")])
        self.assertEqual((self.count(member), self.providers.received("13700000001")), (1, []))

    def test_an_expired_key_pauses_its_channel_until_the_file_has_a_new_one(self):
        member, data = self.member(), self.chain.crm()["data"]
        self.providers.secret = secrets.token_hex(16)
        self.addCleanup(self.providers.write_keys, data)
        campaign = self.queue([member])
        self.wait_states(campaign, ("queued", "InvalidAccessKeyId.Inactive"))
        self.assertEqual(self.channel("sms"), ("paused", "InvalidAccessKeyId.Inactive"))
        self.assertIn("InvalidAccessKeyId.Inactive", self.findings()["crm_channel_paused"]["found"])
        self.assertRegex(self.metrics(), r'tributary_crm_channel_paused\{.*channel="sms"\} 1\n')

        self.providers.write_keys(data)

        self.wait_states(campaign, SENT)
        self.assertEqual((self.channel("sms"), self.count(member)), (("open", None), 1))

    def test_a_clock_that_jumps_a_year_ahead_sends_nothing_and_loses_nothing(self):
        member = self.member()
        self.set_time(7)
        campaign = self.queue([member])
        next_year = self.now + datetime.timedelta(days=365, hours=5)
        self.chain.set_clock("crm", int(next_year.timestamp() - time.time()))
        self.queue([member], NOTICE, campaign="next-year", due_at=next_year - datetime.timedelta(hours=1),
                   deadline=next_year + datetime.timedelta(days=3))
        wait_until(lambda: "\ntributary_crm_messages_held 1\n" in self.metrics())
        self.assertEqual(self.findings()["crm_messages_held"]["reason"], "clock")
        self.assertEqual((self.count(member), self.states("next-year")), (0, [("queued", None)]))

        self.set_time(12)

        self.wait_states(campaign, SENT)
        self.assertEqual(self.states("next-year"), [("queued", None)])

    def test_a_list_of_opt_outs_is_refused_instead_of_recording_its_first(self):
        with self.assertRaises(subprocess.CalledProcessError) as refused:
            self.tribctl("crm", "opt-out", "--phone-file", "-", text="13900001116\n13900001117\n")

        self.assertIn("several lines", refused.exception.stderr)

    def test_a_bad_template_is_refused(self):
        for template, param, detail in (
                (changed(OFFER, parameters={"name": 3}), "sms.text", "`parameters` lacks"),
                (changed(OFFER, parameters={"name": 3, "bonus": 36}), "sms.text", "more than 35"),
                (changed(OFFER, parameters={"name": 3, "bonus": "6"}), "parameters", "most characters"),
                (changed(NOTE, sms=sms("见 https://t.cn/{bonus}")), "sms.text", "link"),
                (changed(NOTE, sms=sms("见t.cn/a?b={bonus}")), "sms.text", "link"),
                (changed(NOTICE, parameters={"url": 30}, sms=sms("见 {url}")), "sms.text", "link"),
                (changed(NOTE, sms=sms("{Bonus} {bonus}")), "sms.text", "begins no parameter"),
                (changed(NOTE, sms=sms("${bonus}")), "sms.text", "write {name}"),
                (changed(OFFER, sms=sms("送您{bonus}元")), "sms.text", "拒收请回复R"),
                (changed(OFFER, wechat=NOTE["wechat"]), "wechat", "forbids marketing"),
                (changed(OFFER, mail={"subject": "a\r\nBcc: b@example.com", "text": "c"}), "mail.subject", ""),
                ({"id": "bad", "class": "service"}, "sms", "one of")):
            with self.subTest(template=template):
                status, answer = self.call("POST", "/v1/crm/templates", template)

                self.assertEqual((status, answer["error"]["param"]), (400, param), answer)
                self.assertIn(detail, answer["error"].get("detail", ""))

    def test_a_template_keeps_its_class(self):
        status, answer = self.call("POST", "/v1/crm/templates", {**OFFER, "class": "service"})

        self.assertEqual((status, answer["error"]["code"]), (409, "template_exists"))
        self.tribctl("crm", "add-template", "-", text=json.dumps(OFFER))  # the same again is no change
        self.assertEqual(self.chain.tribctl("crm", "templates", "offer")["sms"], OFFER["sms"])
        self.assertEqual([t["id"] for t in self.chain.tribctl("crm", "templates")], ["note", "notice", "offer"])

    def test_a_test_message_of_any_class_needs_consent(self):
        member = self.member(consent=None)

        self.assertEqual(self.send([member], NOTICE, tested_by="mallory"), [("skipped", "no_consent")])

    def test_a_huge_number_among_the_parameters_does_not_break_a_members_export(self):
        member = self.member()
        self.send([member], NOTICE, parameters={"x": 10**30})

        status, answer = self.call("POST", f"/v1/accounts/{member['account']}/member/export", {"reason": "a test"})

        self.assertEqual((status, answer["messages"][0]["parameters"]), (200, {"x": str(10**30)}))

    def test_only_an_approver_sees_the_address_for_replies(self):
        token = self.chain.tribctl("user", "add", "reader", "--role", "auditor")["token"]

        self.assertIsNone(self.call("GET", "/v1/crm/channels", token=token)[1]["replies_url"])

    def test_a_user_sends_20_test_messages_a_day_at_any_hour(self):
        member = self.member()
        body = {"template": "offer", "account": member["account"], "channel": "sms", "parameters": {"bonus": "5"}}
        self.set_time(23)
        for change, expected in (({"template": "none"}, "404 no_such_template"),
                                 ({"account": "a" * 26}, "404 no_such_account"),
                                 ({"channel": "wechat"}, "400 template_lacks_channel"),
                                 ({"parameters": {}}, "400 missing_parameter bonus: "),
                                 ({"parameters": {"bonus": 1, "name": "long"}}, "400 long_parameter name: "),
                                 ({"parameters": {"bonus": "t.cn"}}, "400 link_parameter bonus: ")):
            status, answer = self.call("POST", "/v1/crm/test-messages", {**body, **change})
            self.assertIn(expected, f"{status} {answer['error']['code']} {answer['error']['message']['en']}")

        self.chain.tribctl("crm", "send-test", "offer", member["account"], "--parameters", '{"bonus": 5}')
        statuses = [self.call("POST", "/v1/crm/test-messages", body)[0] for _ in range(20)]

        self.assertEqual(statuses, [200] * 19 + [409])
        wait_until(lambda: self.count(member) == 20)
        page = self.chain.tribctl("crm", "messages", "--account", member["account"], "--limit", "15")
        cursor = self.call("GET", f"/v1/crm/messages?account={member['account']}&limit=15")[1]["next"]
        rest = self.chain.tribctl("crm", "messages", "--account", member["account"], "--after", cursor)
        self.assertEqual((len(page), len(rest), len({message["id"] for message in page + rest})), (15, 5, 20))
        with urllib.request.urlopen(self.providers.url) as inbox:
            self.assertIn(member["phone"], inbox.read().decode())

    def test_hq_keeps_contacts_masks_them_and_exports_them_with_the_messages(self):
        member = self.member(email="li@example.com", wechat="o-5")
        path = f"/v1/accounts/{member['account']}/member"
        self.tribctl("member", "edit", member["account"], "--address-file", "-", "--reason", "x", text="长安街 1 号\n")
        self.send([member])

        shown, exported = self.call("GET", path)[1], self.call("POST", f"{path}/export", {"reason": "asked"})[1]

        self.assertEqual([[answer["member"][field] for field in ("email", "wechat", "address")]
                          for answer in (shown, exported)],
                         [["l***@example.com", "o***", "长安街 1 号"], ["li@example.com", "o-5", "长安街 1 号"]])
        self.assertEqual([(m["template"], m["state"]) for m in exported["messages"]], [("offer", "sent")])
        self.assertIsNone(self.edit(member, clear=["email"])["member"]["email"])
        for field, value in (("name", "a\r\nBcc: b@example.com"), ("email", "a@b.cn\r\nBcc: c@d.cn"),
                             ("email", "a>@b.cn"), ("email", "a@b"), ("email", "a"), ("wechat", "a b")):
            self.assertEqual(self.call("POST", path, {field: value, "reason": "x"})[1]["error"]["param"], field)

    def test_forgetting_a_member_deletes_the_messages_and_keeps_the_opt_out(self):
        member = self.member()
        campaign = self.queue([member])
        self.wait_states(campaign, SENT)
        self.reply({"mobile": member["phone"], "text": "TD"})

        self.chain.tribctl("member", "forget", member["account"], "--reason", "asked")

        self.wait_states(campaign)
        self.assertEqual(self.send([self.member(phone=member["phone"])]), [OPTED_OUT])

    def test_each_class_leaves_some_of_the_quota_to_the_next_and_marketing_gets_no_contact_without_consent(self):
        member = self.member(consent=None)
        used = int(self.chain.sql("SELECT coalesce(sum(amount), 0) FROM trib.quota_use WHERE quota = 'contacts'")[0][0])
        self.chain.set_quota("contacts", 4 * (used + 101))
        self.addCleanup(self.chain.set_quota, "contacts", "default")

        def read(purpose, n):
            return self.call("POST", "/v1/contacts", {"purpose": purpose, "accounts": [member["account"]] * n},
                             self.crm_token())

        self.assertEqual(read("marketing", 501)[0], 400)
        self.assertEqual(read("marketing", 1)[1]["items"], [{"account": member["account"], "has_consent": False}])
        self.assertEqual(read("service", 100)[0], 200)
        self.chain.set_quota("contacts", (used + 101) * 5 // 4)  # a fifth is left
        self.assertEqual(read("marketing", 1)[1]["error"]["code"], "quota_exceeded")
        self.assertEqual(read("service", 1)[1]["items"][0]["phone"], member["phone"])
        self.chain.set_quota("contacts", used + 103)
        self.assertEqual(read("service", 1)[1]["error"]["code"], "quota_exceeded")
        self.assertEqual(read("required", 1)[1]["items"][0]["phone"], member["phone"])
        self.assertEqual(read("required", 1)[1]["error"]["code"], "quota_exceeded")
        self.assertEqual(self.call("POST", "/v1/contacts", {"purpose": "service", "accounts": []})[0], 403)

    def test_a_dump_the_logs_and_the_data_folder_contain_no_contact(self):
        sent, refused = self.member(name="司马相如", email="sima@example.com"), self.member(email="no@example.com")
        self.providers.faults.update({refused["phone"]: "refuse", refused["email"]: "refuse"})
        self.send([sent, refused], channels=["mail", "sms"])
        self.send([sent], NOTE)
        self.reply({"mobile": sent["phone"], "text": "R"})
        self.call("POST", "/v1/crm/opt-outs", {"phone": refused["phone"]})
        self.call("POST", "/v1/crm/opt-outs", {"email": refused["email"]})

        files = glob.glob(f"{self.chain.dir}/log/*") + glob.glob(f"{self.chain.crm()['data']}/*")
        texts = {path: pathlib.Path(path).read_bytes() for path in [*files, f"{self.chain.dir}/pg/log"]
                 if os.path.isfile(path)}
        texts["the dump"] = self.chain.dump().encode()

        self.assertIn(b"isv.MOBILE_NUMBER_ILLEGAL", texts["the dump"])
        for secret in (sent["phone"], refused["phone"], "司马相", sent["email"], refused["email"]):
            for form in (secret.encode(), secret.encode().hex().encode(), base64.b64encode(secret.encode())[:-4]):
                self.assertEqual([path for path, text in texts.items() if form in text], [], secret)


@pytest.mark.extended
@pytest.mark.race
class Crashes(MessageCase):
    """Crashes, restores and broken surroundings, with Tencent Cloud."""

    sms_provider = "tencent"

    def test_tencent_gets_positional_parameters_and_may_refuse_a_number(self):
        sent, refused = self.members([{"name": "李四"}, {}])
        self.providers.faults[refused["phone"]] = "refuse"

        states = self.send([sent, refused])

        self.assertEqual(states, [SENT, ("failed", "FailedOperation.PhoneNumberInBlacklist")])
        self.assertEqual([m["values"] for m in self.providers.received(sent["phone"])], [["20", "李四"]])

    def test_tencents_report_of_an_undelivered_sms_fails_that_message_only(self):
        member = self.member()
        self.wait_states(first := self.queue([member], NOTICE), SENT)
        report = self.providers.report(member["phone"], "MK:0012")
        self.wait_states(second := self.queue([member], NOTICE), SENT)

        self.reply([report, self.providers.report(member["phone"])])

        self.assertEqual(self.states(first) + self.states(second), [("failed", "MK:0012"), SENT])

    def test_a_key_file_that_others_can_read_is_not_used(self):
        member, crm = self.member(), self.chain.crm()
        self.addCleanup(self.providers.write_keys, crm["data"])
        self.chain.kill(crm)
        os.unlink(f"{crm['data']}/sms.key")
        self.chain.start(crm)
        campaign = self.queue([member])

        os.chmod(f"{crm['data']}/mail.key", 0o644)
        os.rename(f"{crm['data']}/mail.key", f"{crm['data']}/sms.key")

        wait_until(lambda: self.channel("sms") == ("paused", "key_file_not_private"))
        self.assertEqual(self.count(member), 0)
        self.providers.write_keys(crm["data"])
        self.wait_states(campaign, SENT)

    def test_a_mail_server_with_an_untrusted_certificate_gets_nothing(self):
        member, trusted = self.member(email="tls@example.com"), self.providers.tls
        self.providers.tls = Providers(self.enterContext(tempfile.TemporaryDirectory())).tls

        campaign = self.queue([member], channels=["mail"])

        self.wait_states(campaign, ("queued", "certificate_untrusted"))
        self.assertEqual(self.providers.received(member["email"]), [])
        self.providers.tls = trusted
        self.wait_states(campaign, SENT)

    def test_a_provider_that_loses_20_responses_in_a_row_is_paused(self):
        members = self.members([{}] * 20)
        self.providers.faults.update({member["phone"]: "lose" for member in members})

        states = self.send(members)

        self.assertEqual((set(states), self.channel("sms")), ({("unknown", "no_response")}, ("paused", "no_response")))
        self.assertEqual(self.send([self.member()]), [SENT])

    def test_opt_outs_hold_after_the_data_folder_has_lost_its_key_and_a_line_is_damaged(self):
        first, second = self.members([{}, {}])
        crm = self.chain.crm()
        self.chain.kill(crm)
        with open(f"{crm['data']}/opt-outs", "ab") as f:
            f.write(b"\0\xff" * 40)  # a whole line, and a torn one
        self.chain.start(crm)
        self.reply({"mobile": first["phone"], "text": "R"})

        self.chain.kill(crm)
        os.unlink(f"{crm['data']}/contacts.key")
        self.chain.sql("TRUNCATE crm.opt_out, crm.opt_out_line")
        self.chain.start(crm)

        self.assertEqual(self.send([first, second]), [OPTED_OUT, SENT])

    def test_a_configuration_that_would_expose_a_key_or_lacks_a_part_is_refused(self):
        path = pathlib.Path(self.chain.dir, "bad.conf")
        for lines, complaint in (("wechat_url = http://api.weixin.qq.com", "must be https://HOST"),
                                 ("sms_provider = aliyun", "needs 'sms_sign_name'"),
                                 ("sms_provider = tencent\nsms_sign_name = a", "needs 'sms_app_id'"),
                                 ("mail_url = smtps://a.cn\nmail_from = a@a.cn", "needs 'public_url'"),
                                 ("marketing_from_hour = 21", "must be after")):
            path.write_text(f"[crm]\n{lines}\n", "ascii")

            done = subprocess.run([self.chain.program("trib-crm"), "config", "check", "--config", path],
                                  capture_output=True, text=True, check=False)

            self.assertEqual(done.returncode, 2)
            self.assertIn(complaint, done.stderr)

    def test_marketing_that_has_used_up_its_quota_holds_back_no_other_class(self):
        member, crm = self.member(), self.chain.crm()
        self.chain.sql("INSERT INTO trib.quota_use (quota, scope, subject, amount)"
                       " VALUES ('contacts', 'user', '(crm)', 150000)")
        campaign = self.queue([member])
        wait_until(lambda: "\ntributary_crm_messages_held 1\n" in self.metrics())

        states = self.send([member], NOTE)

        self.assertEqual((states, self.states(campaign)), ([SENT], [("queued", None)]))
        self.chain.sql("DELETE FROM trib.quota_use")
        self.chain.kill(crm)  # it would ask again only after a minute
        self.chain.start(crm)
        self.wait_states(campaign, SENT)

    def test_a_crash_at_any_fault_point_sends_no_second_sms(self):
        crm, interrupted = self.chain.crm(), ("unknown", "interrupted")
        for point, state, count in (("before_claim", SENT, 1), ("after_claim", interrupted, 0),
                                    ("after_note", interrupted, 0), ("before_finish", interrupted, 1),
                                    ("after_finish", SENT, 1)):
            with self.subTest(point):
                member = self.member()
                self.chain.kill(crm)
                with self.chain.fault(f"crm.messages_{point}:1"):
                    self.chain.start(crm)
                campaign = self.queue([member])
                wait_until(lambda: self.chain.process("crm").pid is None)

                self.chain.start(crm)

                self.wait_states(campaign, state)
                self.assertEqual(self.count(member), count)

    def test_a_daemon_that_is_stopped_waits_for_the_open_attempts(self):
        member, crm = self.member(), self.chain.crm()
        self.providers.faults[member["phone"]] = "stall"
        campaign = self.queue([member])
        wait_until(lambda: self.count(member))

        os.kill(self.chain.process("crm").pid, signal.SIGTERM)
        wait_until(lambda: "event=stopping" in pathlib.Path(self.chain.log("crm")).read_text("utf-8"))
        self.providers.release()

        wait_until(lambda: self.chain.process("crm").pid is None)
        self.chain.start(crm)
        self.assertEqual(self.states(campaign), [SENT])

    def test_cm14_after_a_restore_nothing_is_sent_again_and_the_opt_out_holds(self):
        sent, leaves, later = self.members([{}, {}, {}])
        self.set_time(2)
        campaign = self.queue([sent])
        tomorrow = self.queue([later], due_at=self.now + datetime.timedelta(days=1))
        dump = self.chain.dump()
        self.set_time(10)
        self.wait_states(campaign, SENT)
        self.set_time(11)
        self.reply({"mobile": leaves["phone"], "text": "R"})

        self.chain.kill(self.chain.hq())
        self.chain.load(dump)
        self.chain.start(self.chain.hq())

        wait_until(lambda: self.call("GET", "/v1/crm/messages")[0] == 200)
        self.wait_states(campaign, ("skipped", "restored"))
        self.assertEqual(self.send([leaves]), [OPTED_OUT])
        self.next_day()
        self.wait_states(tomorrow, SENT)
        self.assertEqual([self.count(member) for member in (sent, leaves, later)], [1, 0, 1])
