"""The scenario of a lost machine, which the suite and tests/debian both run.

An all-in-one chain with trib-crm and two more stores trades, is backed up, and trades on. It loses its machine just
before a further minute's copy. The test gateways and providers outlast it, as the real ones would."""

import html
import os
import re
import shlex
import shutil
import time
import urllib.request
import uuid

from harness import scratch_dir, wait_until
from installed_chain import WHY, Counter, InstalledChain
from member_page import Visitor
from message_providers import Providers
from payment_gateways import Gateways

PAGE, ONLINE = "http://127.0.0.1:7408", "http://127.0.0.1:7321"
PHONE, NAME, NOTE = "13800006001", "王小明", "allergic to nuts"
# Cards of the machine's own store. The first is a member's, who pays online.
ONLINE_CARD, SHARED_CARD, LOST_CARD = "622200016001", "622200016002", "622200016003"
NEW_CARD, NEW_PHONE, BLOCKED_CARD = "622200016004", "13800006004", "622200016005"
LOG = "/run/restore.log"


class LostMachine(InstalledChain):
    """The test class supplies `target`, its `credentials` as variables of the shell, and these methods:

    add_store(code)        enrol a host for a new store, and return its Counter and the manager's code
    switch(code, is_on)    switch that host on or off
    lose_machine()         afterwards `hq` is a new machine with the packages and the old address
    interrupt()            end the restore abruptly
    """

    def start_providers(self):
        self.providers.start()
        self.gateways.start()

    def stop_providers(self):
        self.providers.stop()
        self.gateways.stop()

    def connect_crm(self):
        folder = scratch_dir()
        self.addCleanup(shutil.rmtree, folder)
        self.providers, self.gateways = Providers(folder), Gateways()
        self.start_providers()
        self.addCleanup(self.stop_providers)
        os.mkdir(f"{folder}/keys")
        self.providers.write_keys(f"{folder}/keys")
        self.gateways.write_keys(f"{folder}/keys")
        for name in os.listdir(f"{folder}/keys"):
            with open(f"{folder}/keys/{name}", encoding="ascii") as key:
                self.there(f"printf %s {shlex.quote(key.read())} | "
                           f"install -m 600 -o trib-crm /dev/stdin /var/lib/trib-crm/{name}")
        settings = {**{k: v for k, v in self.providers.settings().items() if k.startswith("sms")},
                    **self.gateways.settings(), "public_listen": PAGE.removeprefix("http://"), "public_url": PAGE,
                    "sign_in_template": "SMS_CODE", "trusted_proxies": "127.0.0.1"}
        lines = "".join(f"{key} = {value}\n" for key, value in settings.items())
        self.there(f"printf %s {shlex.quote(lines)} >>/etc/tributary/crm.conf && systemctl restart trib-crm")

    def open_counter(self, counter, manager_code):
        wait_until(lambda: counter.pair(manager_code), 60, "the store has the manager's code, which", 1)
        counter.post("shifts", action="open", amount=0)
        return counter

    def top_up(self, counter, card, paid):
        counter.post("top-ups", order_no=uuid.uuid4().hex[:20], card_no=card, paid=paid, tender="cash")

    def pay(self, counter, card, amount, order_no=None):
        """A sale that may need HQ. A refused order may be tried again."""
        sale = {"order_no": order_no or uuid.uuid4().hex[:20], "card_no": card, "amount": amount}
        wait_until(lambda: counter.call("/v1/sales", sale)[0] == 201, 90, f"{card} pays {amount}, which", 1)

    def wait_booked(self):
        """The hosts' own view does not count, because they may have the acks of the lost books."""
        def has_all():
            booked = dict(line.split("|") for line in self.sql(
                "SELECT code, booked_seq FROM trib.incarnation i JOIN trib.store USING (store)"
                " WHERE i.state = 'active'").splitlines())
            return all(booked[code] == str(c.health()["seq"]["stored"]) for code, c in self.counters.items())
        wait_until(has_all, 120, "all is booked, which", 0.2)

    def balance(self, card):
        self.wait_booked()
        return int(self.sql("SELECT principal + bonus + in_transit FROM book.account_balance"
                            f" WHERE account = trib.parse_account('{self.accounts[card]}')") or 0)

    def chain_loss(self):
        return int(self.sql("SELECT coalesce(sum(debit - credit), 0) FROM book.trial_balance"
                            " WHERE unit = 'money' AND ledger_account LIKE 'chain_loss%'"))

    def pay_online(self, yuan):
        """Returns the payment's number."""
        self.visitor = Visitor(PAGE)
        wait_until(lambda: self.visitor.post("/sign-in", phone=PHONE).path == "/code", 60, "a code is sent", 1)
        sms, = wait_until(lambda: self.providers.received(PHONE), what="the code is sent, which")
        self.visitor.post("/code", code=sms["values"]["code"])
        self.visitor.post("/proof", card_last4=ONLINE_CARD[-4:])
        health = f'curl -sH "Authorization: Bearer $(cat /var/lib/trib-crm/online.token)" {ONLINE}/v1/health'
        wait_until(lambda: self.json(health)["hq"] == "online", what="ONLINE reaches HQ again, which")
        page = self.visitor.post("/pay", amount=yuan, gateway="wechat")
        self.assertIn("Pay now", page.text, self.there("journalctl -o cat -u trib-crm -n 20"))
        urllib.request.urlopen(html.unescape(re.search('href="([^"]*)">Pay now', page.html)[1])).close()
        number = re.search(r"number=(OL\w+)", page.html)[1]
        self.assertTrue(self.gateways.pay(number))
        self.assertEqual(self.gateways.call_back(number), "success")
        wait_until(lambda: self.balance(ONLINE_CARD) == 100 * yuan, what="the payment is credited, which")
        return number

    def trade(self, result):
        """`result` is what setup has printed."""
        self.there("systemctl stop trib-{backup,alerts}.timer")  # the test decides when backups are made
        self.key, self.counter_url = result["recovery_key"], result["counter"]
        self.counters = {"0101": self.open_counter(Counter(result["counter"]), result["manager_code"])}
        self.connect_crm()
        own = self.counters["0101"]
        self.accounts = {card: own.post("cards", card_no=card, **more)["account"] for card, more in (
            (ONLINE_CARD, {"member": {"name": NAME, "phone": PHONE}}), (SHARED_CARD, {}), (LOST_CARD, {}),
            (BLOCKED_CARD, {}))}
        self.top_up(own, SHARED_CARD, 10000)
        for code in ("0201", "0202"):
            self.counters[code] = counter = self.open_counter(*self.add_store(code))
            self.accounts[code] = counter.post("cards", card_no=code)["account"]
            self.top_up(counter, code, 5000)
        self.tribctl(f"staff add 0101 7 --name 小李 --rights sell {WHY}")
        self.wait_booked()
        self.add_users("lin", "zhao", "wang")
        self.there(f"echo {NOTE} >/run/note")
        wait_until(lambda: self.hq.run(f"TRIB_TOKEN={self.tokens['lin']} tribctl crm add-note "
                                       f"{self.accounts[ONLINE_CARD]} --text-file /run/note", check=False)[0] == 0)
        self.payment = self.pay_online(300)
        self.tribctl(f"store enroll 0301 --region 1 {WHY}", "lin", statuses="6")
        self.approve_all("zhao")

    def back_up(self):
        output = self.there("trib-backup tend")

        self.assertRegex(output, "(?s)decrypt a member.*no difference")

    def trade_on(self):
        own, first, second = self.counters.values()
        self.pay(own, SHARED_CARD, 500)
        self.pay(second, SHARED_CARD, 3000)
        self.accounts[NEW_CARD] = own.post("cards", card_no=NEW_CARD,
                                           member={"name": NAME, "phone": NEW_PHONE})["account"]
        self.top_up(own, NEW_CARD, 50000)
        wait_until(lambda: self.find(first, NEW_PHONE), what="HQ has the new member, which")
        self.top_up(first, NEW_CARD, 20000)
        self.there(f"echo {BLOCKED_CARD} >/run/card")
        self.tribctl(f"card block --card-file /run/card {WHY}", "lin")
        self.tribctl(f"staff disable 0101 7 {WHY}", "lin")
        self.tribctl(f"user disable wang {WHY}")
        self.wait_booked()
        self.there("trib-backup tend")  # makes only the minute's copy, because no hourly backup is due

    def trade_in_last_minute(self):
        own, first, second = self.counters.values()
        self.top_up(own, LOST_CARD, 4000)
        self.pay(first, LOST_CARD, 1500, "SPENT-LOST")
        self.pay(first, "0201", 1000)
        self.pay(second, "0202", 700)
        self.wait_booked()

    def find(self, counter, phone):
        return [found["account"] for found in counter.post("cards/search", phone=phone)["accounts"]]

    def restore_command(self, key=None):
        return f"{self.credentials} RECOVERY_KEY={shlex.quote(key or self.key)} trib-backup restore {self.target}"

    def begin_restore(self, until):
        """Start the restore, and return when it has printed these words."""
        self.there(f"rm -f {LOG}; systemd-run -q --collect -u restore -p StandardOutput=file:{LOG} "
                   f"bash -c {shlex.quote(self.restore_command(self.key.lower().replace('-', ' ')))}")
        self.wait_printed(until)

    def wait_printed(self, words):
        def has_printed():
            is_running = self.hq.run("systemctl is-active -q restore", check=False)[0] == 0
            printed = self.hq.run(f"cat {LOG}", check=False)[1]
            self.assertTrue(is_running or words in printed, printed)
            return words in printed and printed
        return wait_until(has_printed, 300, f"the restore prints '{words}', which", 0.1)

    def restore_with_interruptions(self):
        """Returns what the last run has printed."""
        self.expect(1, "does not open the backups", self.restore_command("AAAA-AAAA-AAAA-AAAA-AAAA-AAAA"))
        for words in ("restoring keys", "restoring the books"):
            self.begin_restore(words)
            self.interrupt()
        self.begin_restore("--no-wait")

        self.assertIn("have not reported which messages they have: 0202", self.there(f"cat {LOG}"))
        self.assertEqual(Counter("http://127.0.0.1:7403").health()["books"], "recovering")
        self.assertEqual(self.sql("SELECT max(incarnation) FROM trib.incarnation"), "1")

        self.switch("0202", True)
        self.counters["0202"].sign_in()
        return self.wait_printed("SPENT-LOST")

    def check_restored(self, printed):
        own = self.counters["0101"] = self.open_counter(Counter(self.counter_url),
                                                        re.search(r"Manager's code +(\S+)", printed)[1])
        wait_until(lambda: {s["state"] for s in self.tribctl("store list", "lin")} == {"online"}, 120,
                   "all stores are online, which", 0.5)
        self.assertEqual(Counter(self.counter_url.replace("7313", "7405")).call("/")[0], 200)
        self.assertIn("My account", self.visitor.get("/").text)
        self.assertIn(NOTE, str(self.tribctl(f"crm notes {self.accounts[ONLINE_CARD]}", "lin")))

        # Only the own store's last top-up is lost.
        self.assertEqual({card: self.balance(card) for card in self.accounts},
                         {ONLINE_CARD: 30000, SHARED_CARD: 6500, LOST_CARD: 0, NEW_CARD: 70000, BLOCKED_CARD: 0,
                          "0201": 4000, "0202": 4300})
        self.assertEqual(self.find(own, NEW_PHONE), [self.accounts[NEW_CARD]])
        self.assertIn("card_blocked", own.call("/v1/sales", {"order_no": "B", "card_no": BLOCKED_CARD, "amount": 1})[1])
        self.assertEqual(self.sql("SELECT is_disabled FROM trib.staff WHERE staff = '7'"), "t")
        self.assertEqual(re.findall(r"^  (\d{4}) .*  (\S+)  (\S+)  \*+(\d+) .* (\S+)$", printed, re.M),
                         [("0201", "sale", "15.00", LOST_CARD[-4:], "SPENT-LOST")])
        self.assertEqual(self.chain_loss(), 0)
        self.assertLessEqual({"machine_restored", "quarantined"},
                             {e["kind"] for e in self.tribctl("exception list", "lin")})

        self.pay(own, SHARED_CARD, 5500)
        self.pay(own, "0201", 100)
        self.pay(self.counters["0201"], SHARED_CARD, 1000)
        self.assertEqual(self.balance(SHARED_CARD), 0)
        self.tribctl(f"crm refund {self.payment} --cause customer {WHY}", "lin")
        wait_until(lambda: self.gateways.refunded(self.gateways.orders[self.payment]) == 30000, 90,
                   "the gateway has paid back, which")
        wait_until(lambda: self.balance(ONLINE_CARD) == 0)
        self.assertEqual(self.tribctl("books check --full", "lin")["difference"], 0)

    def check_controls(self):
        self.tribctl(f"store enroll 0301 --region 1 {WHY}", "lin", statuses="6")  # its permit has ended
        self.expect(4, "", f"TRIB_TOKEN={self.tokens['wang']} tribctl store list")
        self.assertEqual(self.there("ls /var/lib/trib-hq | grep -c 'restore\\|setup' || true"), "0\n")
        self.expect(1, "has books already", self.restore_command())

    def run_scenario(self, result, is_disturbed):
        """Returns the seconds from the command until all is checked."""
        self.trade(result)
        self.back_up()
        self.trade_on()
        self.trade_in_last_minute()
        if is_disturbed:
            self.switch("0202", False)
        self.stop_providers()
        self.lose_machine()
        self.start_providers()
        began = time.monotonic()

        printed = self.restore_with_interruptions() if is_disturbed else self.there(self.restore_command())

        self.check_restored(printed)
        seconds = time.monotonic() - began
        self.check_controls()
        return seconds
