"""Members are found in the whole chain and pay only with their PIN. Their records reach a new host, and can be
erased."""

import contextlib
import hashlib
import os
import pathlib
import struct

import pytest

from harness import http, wait_until
from incarnations_case import REASON, IncarnationsCase
from outputs import files_of
from restore_case import RestoreCase
from tier_rules import TEA, publish

NAME, PIN = "欧阳小明", "271828"


def memory_of(pid):
    """All that a process can write, without the vast areas that it has only reserved."""
    with open(f"/proc/{pid}/mem", "rb", 0) as memory:
        for line in pathlib.Path(f"/proc/{pid}/maps").read_text(encoding="utf-8").splitlines():
            first, end = (int(x, 16) for x in line.split()[0].split("-"))
            if line.split()[1].startswith("rw") and end - first < 1 << 28:
                with contextlib.suppress(OSError):
                    yield os.pread(memory.fileno(), end - first, first)


def hashes_of(phone, folder):
    """The number's hashes without a key, with each key in the folder, and with what member.h derives from it."""
    keys = [b""]
    for path in pathlib.Path(folder).glob("*.key*"):
        for word in path.read_text(errors="replace").split():
            with contextlib.suppress(ValueError):
                keys.append(bytes.fromhex(word)[:32])
    keys += [hashlib.blake2b(key=key, salt=struct.pack("<Q", n), person=b"tribmemb", digest_size=32).digest()
             for key in keys for n in range(1, 6)]
    return [hashlib.blake2b(phone.encode(), key=key, digest_size=16).digest() for key in keys]


class Joining:
    def join(self, host, pin=PIN, card=None, **more):
        """A new member's (account, phone)."""
        phone = f"138{next(self.numbers):04}5678"
        opened = self.call(host, "cards", card_no=card or f"m{phone[3:7]}", **({"pin": pin} if pin else {}),
                           member={"name": NAME, "phone": phone, **more})
        return opened["account"], phone

    def at_hq(self, account):
        hq = self.chain.hq()
        return http(f"{hq['url']}/v1/accounts/{account}/member", "GET", hq["token"])[2].get("member")

    def joined(self, host, **more):
        account, phone = self.join(host, **more)
        wait_until(lambda: self.at_hq(account))
        return account, phone

    def find(self, host, **what):
        answer = self.call(host, "cards/search", 200, **what)
        return answer["searched"], [(a["account"], a["member"]["name"]) for a in answer["accounts"]]

    def own(self, host, last4="5678"):
        return sorted(self.find(host, phone_last4=last4)[1])

    def kept_in(self, host):
        """The sealed records and hashes in a host's journal."""
        with self.journal(host) as db:
            return [x for x, in db.execute("SELECT sealed FROM member UNION ALL SELECT phone_index FROM member"
                                           " UNION ALL SELECT sealed FROM member_change")]

    def member(self, *args):
        return self.chain.tribctl("member", *args, *REASON)


@pytest.mark.slow
class InTheChain(Joining, IncarnationsCase):

    def test_another_store_finds_the_member_and_keeps_nothing_of_the_number(self):
        chain = self.chain
        account, phone = self.joined(self.host)
        self.joined(self.other)  # so that it has a member.key
        self.assertEqual(self.find(self.other, phone="+86 " + phone, operator="Li"), ("chain", [(account, "欧**")]))
        self.assertEqual(self.find(self.host, phone=phone), ("chain", [(account, NAME)]))
        self.assertNotIn(account, dict(self.own(self.other)))
        self.assertEqual(chain.sql("SELECT store, lane, found FROM book.phone_search WHERE operator = 'Li'"),
                         [["0201", "1", "1"]])

        def has_trace(node, pieces):
            traces = [phone.encode(), NAME.encode(), *hashes_of(phone, node["data"])]
            return any(trace in piece for piece in pieces for trace in traces)

        nodes = self.host, self.other, chain.relay(1), chain.relay(2)
        self.assertEqual([has_trace(node, [files_of(node["data"])]) for node in nodes], [True, False, False, False])
        self.assertEqual([has_trace(node, memory_of(chain.process(node["name"]).pid))
                          for node in (self.host, *nodes[2:])],
                         [True, False, False])
        self.cut(self.host)
        self.assertEqual(self.find(self.host, phone=phone), ("store", [(account, NAME)]))

    def test_a_phone_number_is_no_card(self):
        account, open_account = self.joined(self.host)[0], self.joined(self.host, pin=None)[0]
        for host in (self.host, self.other):
            for who in (account, open_account):
                self.order(host, "top-ups", account=who, paid=5000, tender="cash")
                self.order(self.host, "sales", account=who, amount=900, tenders=[{"type": "cash", "amount": 900}])
            self.wait_for(self.host)
            for path, body in (("sales", {"amount": 100}), ("points/redemptions", {"points": 5, "item": "cup"})):
                self.order(host, path, "pin_required", account=account, **body)
                wrong = self.order(host, path, "pin_wrong", account=account, pin="0000", **body)
                self.assertEqual(wrong["error"]["tries_left"], 4)
                self.order(host, path, account=account, pin=PIN, **body)
                self.order(host, path, "pin_not_set", account=open_account, pin=PIN, **body)
            self.wait_for(host)
            self.assertEqual(self.chain.sql("SELECT failures FROM trib.pin_count"), [["0"]])
        self.order(self.host, "sales", "bad_value", account=account, card_no="1", amount=1)
        self.order(self.host, "sales", "unknown_card", account="a" * 26, amount=1)
        self.prove()

    def test_of_each_field_the_later_change_wins_and_all_are_exported(self):
        account, old = self.joined(self.host, birthday="1990-02-28", consent={"text": '"' * 900})
        new = "13900005678"
        pathlib.Path(self.chain.dir, "phone").write_text(new + "\n", "ascii")
        self.member("edit", account, "--phone-file", f"{self.chain.dir}/phone")
        self.member("edit", account, "--name", "欧阳大明")
        self.assertEqual(self.at_hq(account)["consent"]["text"], '"' * 900)  # the longest in JSON
        self.member("edit", account, "--clear", "consent")
        export = self.member("export", account)
        self.assertEqual(export["member"], {"name": "欧阳大明", "phone": new, "birthday": "1990-02-28", "consent": None})
        self.assertEqual([(c["source"], c["member"].get("phone")) for c in export["changes"]],
                         [(self.code, old), ("HQ", new), ("HQ", None), ("HQ", None)])
        self.assertEqual(self.find(self.other, phone=old), ("chain", []))
        wait_until(lambda: self.find(self.host, phone=old) == ("chain", []))
        wait_until(lambda: (account, "欧阳大明") in self.own(self.host))
        self.assertIn(account, [x["account"] for x in self.chain.tribctl("member", "search", "--last4", "5678")])

    def merge(self, ends, stays):
        self.chain.tribctl("card", "merge", ends, "--into", stays, *REASON)

    def test_merged_accounts_have_one_record_and_one_erasure(self):
        stays, phone = self.joined(self.other, name="李静", consent={"text": "Offers"})
        ends, old_phone = self.joined(self.host, birthday="1990-02-28")
        last = self.call(self.host, "cards", card_no=f"last{phone[3:7]}")["account"]
        self.member("edit", ends, "--clear", "consent")
        self.wait_for(self.host)

        self.merge(ends, stays)
        self.merge(stays, last)

        record = {"name": "李静", "phone": "138****5678", "birthday": "1990-02-28", "consent": None}
        self.assertEqual([self.at_hq(account) for account in (ends, stays, last)], [record] * 3)
        self.assertEqual([c["source"] for c in self.member("export", ends)["changes"]], ["0201", self.code, "HQ"])

        def found(host, number):
            return [a["account"] for a in self.call(host, "cards/search", 200, phone=number)["accounts"]]

        wait_until(lambda: self.ask(self.host, "GET", f"accounts/{last}")[1].get("member"))
        for host in (self.host, self.other):
            wait_until(lambda: (found(host, phone), found(host, old_phone)) == ([last], []), what="the merged record")

        self.member("forget", ends)

        self.assertEqual([self.at_hq(account) for account in (ends, stays, last)], [None] * 3)
        self.chain.wait_at_rest(self.host, self.other)
        self.assertEqual((found(self.other, phone), self.kept_in(self.host)), ([], []))

    def test_a_home_that_got_a_record_by_a_merge_follows_the_next_merge(self):
        first, old_phone = self.joined(self.other)
        last = self.joined(self.other, name="李静")[0]
        between = self.call(self.host, "cards", card_no=f"between{old_phone[3:7]}")["account"]
        self.wait_for(self.host)
        self.merge(first, between)
        wait_until(lambda: self.own(self.host))

        self.merge(between, last)

        wait_until(lambda: not self.call(self.host, "cards/search", 200, phone=old_phone)["accounts"])

    def test_a_record_that_arrives_after_the_merge_only_fills_gaps_and_undoes_no_erasure(self):
        stays, phone = self.joined(self.other, name="李静")
        erased = self.joined(self.other)[0]
        late, too_late = (self.joined(self.host, birthday="1990-02-28")[0] for _ in range(2))

        with self.journal(self.host) as db:
            db.execute("UPDATE member_change SET is_sent = 0")
            for ends, into in ((late, stays), (too_late, erased)):
                self.chain.sql(f"DELETE FROM trib.member_change WHERE account = trib.parse_account('{ends}')")
                self.merge(ends, into)
            self.member("forget", erased)

        wait_until(lambda: [name for _, name in self.own(self.host)] == ["李静"])
        self.assertEqual([self.member("export", account)["member"] for account in (stays, erased)],
                         [{"name": "李静", "phone": phone, "birthday": "1990-02-28"}, None])

    def test_a_host_cannot_overwrite_the_member_that_a_merge_gave_to_its_card(self):
        victim, phone = self.joined(self.other)
        stays = self.joined(self.host)[0]
        its = f"WHERE account = trib.parse_account('{stays}')"
        self.addCleanup(self.chain.sql, f"UPDATE trib.account SET has_member = true {its}")

        with self.journal(self.host) as db:  # as if it had opened the card without a member, and now invented one
            self.chain.sql(f"DELETE FROM trib.member_change {its}; UPDATE trib.account SET has_member = false {its}")
            db.execute("UPDATE member_change SET is_sent = 0")
            self.merge(victim, stays)
        self.joined(self.host)

        self.assertEqual(self.member("export", stays)["member"]["phone"], phone)

    def test_a_host_is_not_believed_about_a_card_that_it_has_not_opened(self):
        victim, phone = self.joined(self.other)
        self.cut(self.host)
        account, _ = self.join(self.host)
        with self.journal(self.other) as db:
            changes = db.execute("SELECT account, sealed FROM member_change").fetchall()
        with self.journal(self.host) as db:
            db.executemany("INSERT INTO member_change (account, sealed) VALUES (?, ?)", changes)
        self.chain.heal(self.host)
        wait_until(lambda: self.at_hq(account) and self.chain.is_online(self.other))
        self.assertEqual([c["source"] for c in self.member("export", victim)["changes"]], ["0201"])
        self.assertEqual(self.find(self.host, phone=phone), ("chain", [(victim, "欧**")]))

    def test_members_go_up_and_come_back_to_a_new_key_and_a_new_host(self):
        self.cut(self.host)
        accounts = [self.join(self.host, pin=None)[0] for _ in range(40)]  # more than a page
        self.chain.heal(self.host)
        wait_until(lambda: all(map(self.at_hq, accounts)))
        self.member("edit", accounts[0], "--name", "renamed")

        def has_all(host):
            members = [self.ask(host, "GET", f"accounts/{account}")[1].get("member") for account in accounts]
            return [m and m["name"] for m in members] == ["renamed"] + [NAME] * 39

        wait_until(lambda: has_all(self.host))
        with self.journal(self.host):
            os.unlink(self.host["data"] + "/member.key")
        wait_until(lambda: has_all(self.host))
        host = self.replace()
        wait_until(lambda: has_all(host))
        self.prove()

    def test_a_host_that_nobody_knew_to_have_the_member_does_not_bring_them_back(self):
        self.cut(self.host)
        account, phone = self.join(self.host, card="again")
        self.joined(self.other, card="again")
        self.member("forget", account)
        self.chain.heal(self.host)
        wait_until(lambda: not self.own(self.host))
        self.assertEqual((self.at_hq(account), self.find(self.host, phone=phone)), (None, ("chain", [])))
        self.member("edit", account, "--name", "is back")
        wait_until(lambda: self.ask(self.other, "GET", f"accounts/{account}")[1]["member"] ==
                   {"name": "is back", "phone": None})


@pytest.mark.slow
class WithSettings(Joining, IncarnationsCase):

    def restart_hq(self, setting):
        self.chain.restart_with(self.chain.hq(), setting)
        return self.joined(self.host)  # so the line is up again

    def test_searches_are_counted_across_a_restart_and_half_raises_an_alarm(self):
        _, phone = self.restart_hq("phone_searches_hour = 4")
        self.assertEqual([self.find(self.host, phone=phone)[0] for _ in range(6)], ["chain"] * 6)
        for exceptions in ((), ("phones_searched",)):
            self.find(self.host, phone="13900000000")
            self.prove(*exceptions)
        self.restart_hq("phone_searches_hour = 4")
        self.assertEqual([self.find(self.host, phone="13900000000")[0] for _ in range(3)], ["chain", "chain", "store"])

    def test_a_record_that_must_be_kept_is_locked_until_its_day(self):
        account, phone = self.restart_hq("keep_buyers_years = 5")
        answer = self.member("forget", account)
        self.assertEqual(self.chain.sql(f"SELECT (date '{answer['locked_until']}' - trib.chain_today()) / 365"),
                         [["5"]])
        wait_until(lambda: not self.own(self.host))
        self.assertEqual((self.member("export", account)["changes"], self.find(self.host, phone=phone)),
                         ([], ("chain", [])))
        self.chain.sql("UPDATE trib.member_locked SET until = trib.chain_today()")
        wait_until(lambda: not self.chain.sql("SELECT 1 FROM trib.member_locked"))

    def test_another_store_knows_of_a_birthday_today(self):
        days = self.chain.sql("SELECT to_char(now() AT TIME ZONE time_zone + n * interval '1 day', '1992-MM-DD')"
                              " FROM trib.store, generate_series(0, 2) n WHERE code = '0201' ORDER BY n")
        accounts = [self.joined(self.host, pin=None, birthday=day)[0] for day, in days]
        publish(self.chain, {"name": "cake", "account_types": [{"name": "default"}], "promotions": [
            {"id": "cake", "type": "fixed", "value": 300, "when": {"birthday": True}}]})

        def prices(host):
            return [self.call(host, "quotes", 200, account=account, lines=TEA)["payable"] for account in accounts]

        self.assertEqual(set(prices(self.host)), {9700, 10000})  # also if midnight has just passed
        wait_until(lambda: prices(self.other) == prices(self.host))


@pytest.mark.extended
class Forgotten(Joining, RestoreCase):

    def test_while_their_store_is_offline_and_then_hq_is_restored(self):
        chain = self.chain
        account, phone = self.joined(self.b, card="stays")
        self.top_up(self.b, "stays", 700)
        kept = self.kept_in(self.b)
        dump = self.night()
        self.assertEqual([x for x in (phone, phone.encode().hex(), NAME, NAME.encode().hex()) if x in dump], [])
        newer, newer_phone = self.joined(self.c)
        self.cut(self.b)
        self.assertTrue(self.member("forget", account)["forgotten"])
        self.assertTrue(all(x in files_of(self.b["data"]) for x in kept))
        chain.heal(self.b)
        wait_until(lambda: not any(x in files_of(self.b["data"]) for x in kept))

        chain.restore(dump)
        chain.wait_books()
        wait_until(lambda: self.at_hq(newer))
        self.spend(self.d, self.card(self.a, 100), 100)
        self.assertEqual(self.find(self.d, phone=newer_phone), ("chain", [(newer, "欧**")]))
        self.assertEqual((self.find(self.d, phone=phone), self.at_hq(account)), (("chain", []), None))
        self.assertEqual(chain.sql("SELECT count(*) FROM trib.member_change"), [["1"]])
        self.sell(self.b, "stays", 700, pin=PIN)
        self.prove("books_restored", "audit_log_cut")
        self.assertEqual(self.kept_in(self.b), [])
