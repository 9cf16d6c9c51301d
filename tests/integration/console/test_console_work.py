"""The console's screens Cards, Day close, Exceptions, Approvals and Settlement work in Chromium."""

import concurrent.futures
import contextlib
import datetime
import json
import pathlib

import pytest

import bill_files
import outputs
from console_case import DESKTOP, PHONE as PHONE_SIZE, ConsoleCase, yuan
from harness import TOP, http, wait_until
from incarnations_case import REASON

STORES = {"0101": ("人民广场店", "People’s Square", "Nanxi"), "0102": ("静安寺店", "Jing’an Temple", "Nanxi"),
          "0201": ("武林门店", "Wulinmen", "Hupan"), "0202": ("滨江店", "Binjiang", "Binjiang & Co")}
RULES = {"name": "bonuses", "account_types": [{"name": "default"}],
         "top_ups": [{"id": "bonus", "steps": [{"paid": 50000, "bonus": 10000}], "bearer": {"hq": 33, "issuer": 20}}]}
CARD, NEW_CARD, PHONE = "6217003810026885", "6217003810071234", "13800135678"
FAILURES = json.loads(pathlib.Path(TOP, "api/words.json").read_text("utf-8"))["failure"]
WHY = {"reason": "a test"}
ENTER, ESCAPE, RIGHT, DOWN = "\ue007", "\ue00c", "\ue014", "\ue015"


@pytest.mark.extended
class Work(ConsoleCase):
    """Each test changes things of its own. Those that end a store, and then that with 300 stores, are the last."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.password = cls.chain.state["console"]["users"][0]["password"]
        for name, role in (("approver2", "operations"), ("auditor1", "auditor")):
            for path, body in (("users", {"name": name, "role": role}),
                               (f"users/{name}/password", {"password": cls.password})):
                assert http(f"{cls.chain.hq()['url']}/v1/{path}", "POST", cls.chain.hq()["token"], body)[0] < 300
        path = pathlib.Path(cls.chain.dir, "bonuses.json")
        path.write_text(json.dumps(RULES))
        cls.chain.publish_rules(str(path))
        wait_until(lambda: len(cls.chain.sql(
            "SELECT store FROM book.store_status"
            " WHERE rules_version = (SELECT max(version) FROM trib.rule_set)")) == len(STORES))
        cls.accounts = {}
        for store, (zh, en, entity) in STORES.items():
            cls.chain.tribctl("store", "set", store, "--name", zh, "--name-en", en, *REASON)
            cls.chain.sql(f"UPDATE trib.store SET entity = '{entity}' WHERE code = '{store}'")
            opened = cls.till(store, "cards", card_no=f"6{store}", member={"name": "李华", "phone": f"139{store}5678"})
            cls.accounts[store], cls.day = opened["account"], opened["business_day"]
            cls.till(store, "top-ups", order_no="T", card_no=f"6{store}", paid=50000, tender="cash")
        cls.account = cls.till("0101", "cards", card_no=CARD, member={"name": "王小明", "phone": PHONE})["account"]
        cls.till("0101", "top-ups", order_no="T1", card_no=CARD, paid=50000, tender="cash")
        cls.chain.wait_booked()
        cls.till("0201", "sales", order_no="S1", card_no=CARD, amount=12345, operator="wang")
        cls.till("0201", "refunds", order_no="R1", of={"store": "0201", "order_no": "S1"}, amount=600)
        for n, (store, home) in enumerate((("0101", "0201"), ("0102", "0101"), ("0202", "0102"), ("0102", "0202")), 1):
            cls.till(store, "sales", order_no=f"X{n}", card_no=f"6{home}", amount=2100 * n)
        cls.chain.wait_booked()

    def propose_adjustment(self, name, store, fen):
        status, proposal = self.ask(name, f"POST accounts/{self.accounts[store]}/adjust", {"principal": fen, **WHY})
        self.assertEqual((status, proposal["state"]), (202, "waiting"))
        return proposal["id"]

    def balance(self, account):
        return sum(part["amount"] for part in self.ask("support1", f"GET accounts/{account}")[1]["held"])

    def expect_activities_to_add_up(self, account, unbooked=0):
        items = self.ask("support1", f"GET accounts/{account}/activities")[1]["items"]
        changes = [item["change"] for item in items if not item["quarantined"]]
        self.assertEqual(len(items) - len(changes), unbooked, items)
        self.assertEqual(sum(change["principal"] + change["bonus"] for change in changes), self.balance(account), items)
        self.assertEqual(items[-1]["balance"], {"principal": 0, "bonus": 0, "points": 0}, items)

    def approve(self):
        """The newest proposal, through the API; returns its outcome."""
        status, proposal = self.ask("approver1",
                                    f"POST proposals/{self.number('SELECT max(id) FROM trib.proposal')}/approve", WHY)
        self.assertEqual(status, 200, proposal)
        return proposal["outcome"]

    # Cards

    def find(self, text):
        self.page.js("document.activeElement.blur()")
        self.page.press("/")
        wait_until(lambda: self.page.js("return document.activeElement.closest('[role=search]')"), what="the search")
        self.page.type("Search members, receipts, articles or pages", text + ENTER)

    def test_a_card_is_found_blocked_replaced_and_adjusted(self):
        page = self.page
        self.visit("support1", "/approvals")
        self.find("5678")
        page.see("王** 138****5678", ".search-hits")
        self.assertEqual([hit.endswith("phone number ends so") for hit in page.texts(".search-hits li")], [True] * 5)
        self.find("13700000000")
        page.see("It is an order’s number")
        self.find("王小明")
        page.see("You cannot search by a member’s name")
        with page.without_server():
            self.find("５６７８")  # as a Chinese input method writes them
            page.see("The server cannot be reached")
        for text in ("138 0013 5678", CARD):
            page.move("/approvals")
            looks = self.number("SELECT count(*) FROM trib.action WHERE who = 'support1'"
                                f" AND call LIKE '%/{self.account}/activities'")
            self.find(text)
            page.see("王小明", "h1")
            self.assertEqual(self.number("SELECT count(*) FROM trib.action WHERE who = 'support1'"
                                         f" AND call LIKE '%/{self.account}/activities'"), looks + 1)
        self.assertEqual(page.metrics()["Balance"], "¥482.55")
        self.assertEqual([(row[1], row[0].split("\n")[1], row[3], row[5]) for row in page.rows()], [
            ("Refund", "Wulinmen", "¥6.00", "+¥6.00"), ("Sale", "Wulinmen", "¥123.45", "−¥123.45"),
            ("Top-up", "People’s Square", "¥500.00", "+¥600.00"),
            ("Account opened", "People’s Square", "—", "–")])
        self.assertEqual(page.js("return [...document.querySelectorAll('.table-scroll')]"
                                 ".filter(table => table.scrollWidth > table.clientWidth).length"), 0)

        page.click("Cards")
        page.click("Block")
        page.submit(f"lost, says {PHONE}", refused="Remove the phone or card number")
        page.submit("lost")
        page.see("Blocked", ".plastic ul")
        self.assertEqual(self.ask("support1", f"GET accounts/{self.account}")[1]["status"], "blocked")
        page.click("Unblock")
        page.submit("found")
        page.see("Active", ".plastic ul")
        page.click("Replace")
        page.type("New card number", "60101")
        page.submit(refused="issued already")
        page.type("New card number", "9907" + "0" * 15)  # one of our own numbers, mistyped
        page.submit(refused="The check digit does not fit")
        page.speak("zh")
        page.see("校验位不符，卡号输入有误。", ".change-form .note")
        page.speak("en")
        page.type("New card number", NEW_CARD)
        page.submit("identity checked")
        page.see("1234", ".plastic ul")
        page.look("card")
        page.look("card-phone", phone=True)
        self.assertNotRegex(page.look_printed("card"), r"\b(Block|Replace|Adjust)\b")

        page.click("Adjust balance")
        page.type("Principal (yuan)", "1.005")
        page.submit(refused="Write an amount as")
        page.type("Principal (yuan)", "-9999")
        page.submit(refused="Insufficient balance: principal ¥")
        page.type("Principal (yuan)", "19.99")
        page.submit()
        page.see("principal +¥19.99", ".decision")
        self.assertEqual(page.texts(".decision button"), ["Withdraw"])
        proposal = page.js("return document.querySelector('.decision').dataset.proposal")
        self.refuse(["support1"], f"POST proposals/{proposal}/approve", WHY)
        self.assertEqual(self.ask("approver1", f"POST proposals/{proposal}/approve", WHY)[0], 200)
        page.refresh()
        page.see("¥502.54", ".metrics")
        page.click("Transactions", ".member-tabs a")
        page.see("Adjusted", "tbody")
        self.assertEqual([page.rows()[0][n].split("\n")[-1] for n in (0, 1, 5)], ["HQ", "Adjusted", "+¥19.99"])

        self.refuse(["author1", "region1"], f"GET accounts/{self.account}/activities")
        for call in ("cards/block", "cards/unblock", "cards/replace", f"accounts/{self.account}/adjust"):
            self.refuse(["author1", "region1", "auditor1"], f"POST {call}", {"account": self.account, **WHY})
        addresses = page.js(
            "return [location.href, ...performance.getEntries().map(e => e.name), JSON.stringify(localStorage)]")
        addresses += [entry["url"] for entry in page.driver.execute_cdp_cmd("Page.getNavigationHistory", {})["entries"]]
        logs = [path.read_text("utf-8", "replace") for path in pathlib.Path(self.chain.dir).rglob("*.log")]
        self.assertGreaterEqual(len(logs), len(self.chain.nodes()))
        actions = self.chain.sql("SELECT a::text, e::text FROM trib.action a LEFT JOIN trib.action_end e USING (id)")
        for number in (CARD, NEW_CARD, PHONE):
            self.assertNotIn(number, str([addresses, logs, actions]))

    def test_an_auditor_sees_who_has_looked_at_a_card(self):
        self.ask("support1", f"GET accounts/{self.account}")
        self.visit("auditor1", f"/cards?account={self.account}&tab=cards")

        self.page.click("Show the last 90 days")

        self.page.see("support1", ".log table")
        self.page.see("View the account", ".log table")

    def test_an_open_card_page_adds_nothing_to_the_audit_log(self):
        reads = "SELECT count(*) FROM trib.action WHERE call LIKE 'GET /v1/accounts/%'"
        self.visit("auditor1", f"/cards?account={self.account}")
        before = self.chain.sql(reads)

        self.page.refresh()
        self.page.settle()

        self.assertEqual(self.chain.sql(reads), before)

    def test_a_card_s_activities_come_in_pages_and_add_up(self):
        items, cursor = [], "0"
        while cursor:
            answer = self.ask("support1", f"GET accounts/{self.account}/activities?limit=2&cursor={cursor}")[1]
            items, cursor = items + answer["items"], answer["next"]
        self.assertEqual(items, self.ask("support1", f"GET accounts/{self.account}/activities")[1]["items"])
        self.expect_activities_to_add_up(self.account)
        self.assertEqual(self.ask("support1", f"GET accounts/{'a' * 26}/activities")[1]["error"]["code"],
                         "unknown_account")

    def test_a_merged_account_leads_to_both_cards_and_to_earlier_activities(self):
        page, similar_cards = self.page, ("6217003810114321", "6217003810224321")
        gone, kept = (self.till("0101", "cards", card_no=card)["account"] for card in similar_cards)
        self.till("0101", "top-ups", order_no="M", card_no=similar_cards[0], paid=700, tender="cash")
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda n: self.till("0101", "top-ups", order_no=f"M{n}", card_no=similar_cards[1], paid=n,
                                              tender="cash"), range(1, 101)))
        self.chain.wait_booked()
        self.assertEqual(self.ask("support1", f"POST accounts/{gone}/merge", {"into": kept, **WHY})[0], 200)
        self.visit("support1", f"/cards?account={gone}")
        page.see("This account was merged")
        self.assertEqual((page.metrics()["Balance"], page.texts(".account-changes > button")), ("¥57.50", []))
        page.click("Open that account")
        page.see("Adjust balance")
        self.assertEqual(len(page.rows()), 100)
        page.click("Load more")
        wait_until(lambda: len(page.rows()) > 100)
        self.assertEqual(page.texts(".more"), [])
        self.assertEqual(sorted([row[-2], row[4]] for row in page.saved() if row[-2]), sorted(self.chain.sql(
            "SELECT order_no, amount FROM book.journal_entry WHERE store = '0101' AND order_no LIKE 'M%'")))

        page.click("Cards")
        page.click("Block")  # the later of two cards that end alike
        page.submit("lost")
        page.see("Blocked", ".plastic ul")
        for card, states in zip(similar_cards, (["active", "blocked"], ["active", "active"])):
            self.assertEqual([one["status"] for one in self.ask("support1", "POST cards/unblock",
                                                                {"card_no": card, **WHY})[1]["cards"]], states)

    def test_a_session_that_ends_in_a_form_loses_nothing(self):
        page = self.page
        self.visit("support1", f"/cards?account={self.accounts['0102']}")
        page.click("Adjust balance")
        page.type("Bonus (yuan)", "5")
        page.type("Reason", "雨天补偿")
        self.ask("support1", "DELETE sessions")
        page.refresh()
        page.see("Your session has ended", "dialog")
        page.press(ESCAPE)
        wait_until(lambda: page.js("return document.elementFromPoint(innerWidth / 2, 200).closest('dialog[open]')"),
                   what="the lock on top")
        page.type("Password", self.password + ENTER)
        wait_until(lambda: not page.texts("dialog"), what="no lock")
        page.settle()
        self.assertEqual(
            page.js("return ['bonus', 'reason'].map(name => document.getElementById('field-' + name).value)"),
            ["5", "雨天补偿"])

        self.ask("support1", "DELETE sessions")  # and now it ends under the very click
        page.click("Submit")
        page.see("Your session has ended", "dialog")
        page.type("Password", self.password + ENTER)
        page.see("雨天补偿", ".decision")
        self.assertEqual(self.chain.sql("SELECT terms->>'bonus' FROM trib.proposal WHERE reason = '雨天补偿'"), [["500"]])
        page.click("Withdraw")
        page.submit()
        wait_until(lambda: not page.texts(".decision"))

    def test_an_auditor_only_looks_and_each_screen_says_when_it_is_stale(self):
        page, proposal = self.page, self.propose_adjustment("support1", "0102", 1)
        self.addCleanup(self.ask, "support1", f"POST proposals/{proposal}/reject", WHY)
        for verb in ("approve", "reject"):
            self.refuse(["auditor1"], f"POST proposals/{proposal}/{verb}", WHY)
        for call in ("proposals", "rules", "rule-drafts", "bill-items/1-1/explanation",
                     f"days/0102/{self.day}/explanation"):
            self.refuse(["auditor1"], f"POST {call}", WHY)
        statement = f"/settlements?period={self.day[:7]}&store=0202"
        for address, words in ((f"/cards?account={self.account}", "王小明"), ("/days", "Binjiang"),
                               ("/exceptions", "Open"),
                               ("/settlements?period=2020-01", "2020-01"), ("/versions", "bonuses"),
                               ("/offers?version=1", "Roll-out"),
                               ("/approvals", "Awaiting approval by another user"), (statement, "X3")):
            with self.subTest(address):
                self.visit("auditor1", address)
                self.assertEqual(set(page.texts("main .el-button")) - {"Print", "Estimate"}, set())
                with page.without_server():
                    page.refresh()
                    if address != statement:  # which is read only once
                        page.see("Showing data as of")
                    page.see(words, "main")
                    page.move(address)
                    page.see("The server cannot be reached", ".failure")
                page.click("Retry")
                page.see(words, "main")

    # Day close

    def test_day_that_differs_is_explained(self):
        page = self.page
        self.till("0102", f"days/{self.day}/close", early=True, operator="wang", pos={"stored_value": 8400})
        self.till("0202", f"days/{self.day}/close", early=True, pos={"stored_value": 6300})
        self.chain.wait_booked()
        bill = pathlib.Path(self.chain.dir, "bill.csv")
        bill.write_text(bill_files.wechat("1900000109", self.day,
                                          [bill_files.Line("00:00:00", "0101", "4200002", "CZ2", 20000)]), "utf-8")
        self.chain.tribctl("channel", "set", "wechat", "1900000109", "--top-ups", "CZ*", *REASON)
        self.chain.tribctl_status("channel", "match", "wechat", str(bill), "--day", self.day)

        self.visit("region2", f"/days?store=0102&day={self.day}")
        self.assertEqual([row[0] for row in page.rows()], ["0201Wulinmen", "0202Binjiang"])
        page.see("Retry", ".el-drawer .failure")
        self.assertEqual(page.texts(".bill-items"), [])
        self.refuse(["region1", "support1"], f"POST days/0102/{self.day}/explanation", WHY)

        self.visit("finance1", "/today")
        page.see("Open bill items: 1", ".tasks")
        self.visit("finance1", "/days")
        self.assertEqual(page.rows(".open-days")[0][2:], ["≠Difference", "¥126.00", "¥84.00", "¥42.00"])
        self.assertEqual([[*row[:2], row[2], *row[3:]] for row in page.saved(".open-days")], self.chain.sql(
            "SELECT store, business_day, replace(state, 'differs', 'Difference'), books, tills, difference"
            " FROM book.day"
            " WHERE state NOT IN ('open', 'matched')"))
        page.settle()
        self.assertEqual([[row[1], row[4], row[5], row[6]] for row in page.saved(".bill-items")], self.chain.sql(
            "SELECT day, merchant_no, channel_no, amount FROM book.bill_line WHERE result = 'paid_not_booked'"))
        page.look("days-phone", phone=True)
        page.js("document.querySelector('.grid-scroll').focus()")
        for key in (RIGHT, DOWN, ENTER):
            page.press(key)
        page.see("Suspect: it has just the amount", ".el-drawer")
        self.assertEqual([row[0].split()[0] for row in page.rows(".el-drawer table")], ["X2"])
        self.assertEqual([row[:2] for row in page.saved(".el-drawer")], self.chain.sql(
            "SELECT order_no, amount FROM book.journal_entry WHERE store = '0102' AND kind = 'sale' AND amount = 4200"))
        page.look("day")
        page.click("Explain")
        page.submit("The till restarted.")
        page.see("The till restarted.", ".el-drawer")
        self.assertEqual(self.chain.sql("SELECT state, explained_by FROM book.day WHERE store = '0102'"),
                         [["explained", "finance1"]])
        page.js("document.querySelector('.el-drawer__close-btn').click()")
        page.see("No days need attention")
        page.click("Paid, not booked\nits number is that of a top-up")
        page.submit("Refunded at the channel.")
        page.see("No open items")

    # Exceptions and approvals

    def expect_offline(self, store):
        """A card says which of its value lies in that store, whose host is off. Nobody waits until it counts as
        offline."""
        def is_said():
            self.chain.sql(f"""UPDATE trib.reported_status
                SET is_reporting = false, last_seen = now() - interval '2 hours'
                WHERE store = (SELECT store FROM trib.store WHERE code = '{store}')""")
            self.visit("finance1", f"/cards?account={self.accounts[store]}&tab=cards")
            return "Offline 2 h" in self.page.text(".held")
        wait_until(is_said, what="an offline store")
        self.page.see("can be spent only there", ".held")

    def test_exception_is_written_off_by_two_users(self):
        page, host = self.page, self.chain.store("0201")
        self.visit("finance1", "/exceptions")
        page.see("No open exceptions")
        account = self.till("0201", "cards", card_no="7001")["account"]
        self.till("0201", "top-ups", order_no="T7", card_no="7001", paid=10000, tender="cash")
        self.till("0201", "sales", order_no="S6", card_no="7001", amount=2223)
        self.chain.wait_booked()
        self.chain.kill(host)
        self.expect_offline("0201")
        with contextlib.closing(outputs.database(host["data"] + "/journal.db")) as db, db:
            db.execute("UPDATE slice SET principal = 9777 WHERE principal = 7777")
        self.chain.start(host)
        self.till("0201", "sales", order_no="S7", card_no="7001", amount=9777)
        self.till("0201", "top-ups", order_no="T8", card_no="7001", paid=5000, tender="cash")
        self.chain.wait_booked()
        self.visit("finance1", "/exceptions")
        page.see("Shortfall\n¥20.00", "article")
        page.see("Waiting for no.", ".cases")
        self.expect_activities_to_add_up(account, unbooked=2)
        page.look("exception")
        page.look("exception-phone", phone=True)
        page.click("Propose: Write off")
        page.js("const s = document.querySelector('#field-ledger_account'); s.value = 'receivable';"
                " s.dispatchEvent(new Event('change'))")
        page.submit("faulty disk")
        page.see("booked as Receivable", ".decision")
        self.assertEqual(page.texts("article button"), ["Withdraw"])
        self.refuse(["finance1"], f"POST proposals/{self.number('SELECT max(id) FROM trib.proposal')}/approve", WHY)
        self.refuse(["support1", "region2"], "GET exceptions")

        self.visit("approver1", "/approvals")
        page.see("Order\nS7 · ¥97.77\nTo write off\n¥20.00\nMember", ".decision")
        self.visit("approver1", "/exceptions")
        page.see("This cannot be undone", ".decision")
        page.click("Approve")
        page.submit()
        page.see("and completed", "article")
        page.see("No open exceptions")
        self.assertEqual(
            self.number("SELECT count(*) FROM trib.exception WHERE state = 'open' AND kind = 'quarantined'"), 0)
        self.expect_activities_to_add_up(account)

    def test_of_two_who_decide_at_once_the_second_is_notified(self):
        page = self.page
        before = self.balance(self.accounts["0101"])
        theirs, own = (self.propose_adjustment("support1", "0101", 700),
                       self.propose_adjustment("approver1", "0201", 800))
        unwanted = self.propose_adjustment("finance1", "0202", 900)
        self.visit("approver1", "/approvals")
        self.assertEqual(page.texts(f"[data-proposal='{own}'] button"), ["Withdraw"])
        page.see("People’s Square · phone number set", f"[data-proposal='{theirs}']")
        self.assertEqual(self.ask("approver1", f"POST proposals/{own}/approve", WHY)[1]["error"]["code"],
                         "own_proposal")
        page.look("approvals")
        page.click("Reject")
        page.submit(" ", refused="Please give a reason")
        page.submit("<b>no receipt")
        self.assertEqual(self.chain.sql(f"SELECT state, decided_reason FROM trib.proposal WHERE id = {unwanted}"),
                         [["rejected", "<b>no receipt"]])

        page.click("Reject")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            statuses = pool.map(lambda _: self.ask("approver2", f"POST proposals/{theirs}/approve", WHY)[0], range(2))
        self.assertEqual(sorted(statuses), [200, 409])
        page.submit(refused="your decision had no effect. Approved by approver2")
        page.look("decided-twice", phone=True)
        page.click("Cancel")
        self.assertEqual(self.balance(self.accounts["0101"]), before + 700)
        page.click("Withdraw")
        page.submit()
        page.see("No pending approvals")
        page.click("History")
        page.see("approver1: <b>no receipt")
        self.assertEqual(self.shown_proposals()[:3], [own, theirs, unwanted])

    def shown_proposals(self):
        return self.page.js("return [...document.querySelectorAll('.decision')].map(e => Number(e.dataset.proposal))")

    def test_earlier_decisions_and_exceptions_come_in_pages_from_the_newest_on(self):
        page = self.page
        self.chain.sql("""INSERT INTO trib.proposal
                    (kind, subject, action, terms, reason, proposed_by, state, decided_by, decided_at)
                SELECT 'period', '2019-01', 'close', '{}', 'old', 'finance1', 'rejected', 'approver1',
                    now() - (1 + n % 7) * interval '1 day'
                FROM generate_series(1, 60) n;
            INSERT INTO trib.exception (kind, store, evidence, state, closed_at)
                SELECT 'down_stalled', 101, '{}', 'closed', now() FROM generate_series(1, 110)""")
        self.visit("finance1", "/approvals?state=decided")
        proposals = [int(n) for n, in self.chain.sql("SELECT id FROM trib.proposal WHERE state <> 'waiting'"
                                                     " ORDER BY decided_at DESC, id DESC")]
        self.assertEqual(self.shown_proposals(), proposals[:50])
        page.click("Load more")
        wait_until(lambda: self.shown_proposals() == proposals)

        def shown():
            return page.js("return [...document.querySelectorAll('.cases a')].map(a => /id=(\\d+)/.exec(a.hash)[1])")
        self.visit("finance1", "/exceptions?state=all")
        exceptions = [n for n, in self.chain.sql("SELECT id FROM book.exception ORDER BY id DESC")]
        self.assertEqual(shown(), exceptions[:100])
        page.click("Load more")
        wait_until(lambda: shown() == exceptions)
        self.assertEqual(page.texts(".more"), [])
        self.assertEqual(self.ask("finance1", "GET exceptions?order=any")[1]["error"]["param"], "order")

    # Settlement

    def owed(self, debtor="true", creditor="true", column="net"):
        return self.number(f"SELECT sum({column}) FROM book.settlement WHERE period = '{self.day[:7]}' AND {debtor}"
                           f" AND {creditor}")

    def test_settlement_has_the_figures_of_the_books(self):
        page = self.page
        self.visit("finance1", "/settlements")
        between = page.rows(".between")
        self.assertEqual(len(between), self.number("""SELECT count(DISTINCT (least(debtor_entity, creditor_entity),
            greatest(debtor_entity, creditor_entity))) FROM book.settlement WHERE debtor_entity <> creditor_entity"""))
        self.assertGreaterEqual(len(between), 4)
        for pays, gets, *figures in between:
            there, back = ((f"debtor_entity = '{a}'", f"creditor_entity = '{b}'")
                           for a, b in ((pays, gets), (gets, pays)))
            owes, is_owed = self.owed(*there), self.owed(*back)
            self.assertEqual(figures, [yuan(n) for n in (owes, is_owed, owes - is_owed,
                                                         self.owed(*there, "bonus") - self.owed(*back, "bonus"))])
        self.assertEqual([[*row[:2], *map(yuan, row[2:])] for row in page.saved(".between")], between)
        for table, side, others in ((".by-entity", "_entity", "debtor_entity <> creditor_entity"),
                                    (".by-store", "", "true")):
            rows = {row[0] if side else row[0][:4]: row[-3:] for row in page.rows(table)}
            expected = {}
            for party, in self.chain.sql(f"SELECT DISTINCT unnest(ARRAY[debtor{side}, creditor{side}])"
                                         " FROM book.settlement"):
                owes, is_owed = (self.owed(f"{role}{side} = '{party}'", others) for role in ("debtor", "creditor"))
                expected[party] = [yuan(owes), yuan(is_owed), yuan(owes - is_owed)]
            self.assertEqual(rows, expected)
            self.assertEqual({row[0]: list(map(yuan, row[-3:])) for row in page.saved(table)}, expected)
            self.assertEqual(page.texts(f"{table} tfoot td")[-3:], [yuan(self.owed(others))] * 2 + ["¥0.00"])
        page.see("The month is not over", ".blockers")
        self.assertTrue(page.js("return document.querySelector('.page-actions button').disabled"))
        page.look("settlement")
        page.look("settlement-phone", phone=True)

        page.click("Binjiang & Co")
        page.see("Statement for Binjiang & Co", "h1")
        page.settle()
        net = self.owed("debtor = '0202'") - self.owed("creditor = '0202'")
        self.assertEqual(page.texts(".lines tfoot td")[-1], yuan(abs(net)))
        self.assertEqual(page.metrics()["Net payable" if net >= 0 else "Net receivable"], yuan(abs(net)))
        lines = page.saved(".lines")
        for other in {line[2] for line in lines}:
            self.assertEqual(sum(int(line[-1]) for line in lines if line[2] == other) * (-1 if net < 0 else 1),
                             self.owed("debtor = '0202'", f"creditor = '{other}'") -
                             self.owed(f"debtor = '{other}'", "creditor = '0202'"))
        self.assertEqual(sum(int(line[-1]) for line in lines), abs(net))
        # A browser without a screen has no such dialog.
        page.js("window.print = () => { document.body.dataset.printed = 'yes' }")
        page.click("Print")
        self.assertEqual(page.js("return document.body.dataset.printed"), "yes")
        page.look("statement")
        printed = page.look_printed("statement")
        self.assertIn("X3", printed)
        self.assertNotIn("Print", printed)

        page.move(f"/settlements?period={self.day[:7]}&store=0201")  # it has sold more on others' cards than it owes
        parts = [self.owed("creditor = '0201'", column=part) - self.owed("debtor = '0201'", column=part)
                 for part in ("principal", "bonus")]
        self.assertEqual(list(page.metrics().items())[:3], [
            ("Net receivable", yuan(sum(parts))), ("Of which principal", yuan(parts[0])),
            ("Of which bonuses and discounts", yuan(parts[1]))])

    def test_settlement_s_month_without_figures_is_closed_by_two_users(self):
        """test_settlement.py closes one with figures."""
        page = self.page
        month = str(datetime.date.fromisoformat(self.day) - datetime.timedelta(days=70))[:7]
        self.refuse(["support1", "region1"], f"GET settlements/{month}")
        self.refuse(["support1", "author1", "region1"], "POST proposals",
                    {"subject": {"kind": "period", "id": month}, "action": "close", **WHY})
        self.visit("finance1", f"/settlements?period={month}")
        page.see("nothing to settle")
        page.click("Close month")
        page.submit()
        page.see(f"Close month {month}", ".decision")
        self.approve()
        page.refresh()
        page.see("proposed by finance1, approved by approver1", ".status-line")
        self.assertEqual(page.texts(".page-actions button"), [])

    # The other ways out of an exception

    def end_exception(self, exception, way, offered):
        """Finance proposes it on the page, which offers just these ways. Returns the outcome."""
        page = self.page
        self.visit("finance1", f"/exceptions?id={exception}")
        self.assertEqual(page.texts(".choice b"), offered)
        page.click(f"Propose: {way}")
        page.submit()
        page.see(way, ".decision")
        proposal = self.ask("finance1", f"GET proposals/{self.shown_proposals()[-1]}")[1]
        self.refuse(["support1", "author1", "region1", "auditor1"], "POST proposals",
                    {"subject": proposal["subject"], "action": proposal["action"], **WHY})
        outcome = self.approve()
        page.refresh()
        page.see(FAILURES[outcome["why"]][1] if "why" in outcome else "and completed", "article")
        return outcome

    def test_what_a_revoked_host_wrote_is_judged_anew_or_discarded(self):
        account, waiting = self.till("0102", "cards", card_no="7002")["account"], []
        self.till("0102", "top-ups", order_no="T9", card_no="7002", paid=10000, tender="cash")
        self.chain.wait_booked()
        self.chain.sql("ALTER TABLE trib.day_total ADD CONSTRAINT injected CHECK (kind <> 3) NOT VALID")
        for card, fen in (("7002", 1000), ("60102", 1)):
            self.till("0102", "sales", order_no=f"Q{card}", card_no=card, amount=fen)
            self.chain.wait_booked()
            waiting.append(
                self.number("SELECT max(id) FROM book.exception WHERE kind = 'quarantined' AND state = 'open'"))
        self.chain.sql("ALTER TABLE trib.day_total DROP CONSTRAINT injected")
        ways, before = ["Recheck", "Write off"], self.balance(self.accounts["0102"])
        self.assertEqual(self.end_exception(waiting[0], "Recheck", ways), {"closed": 1, "written_off": 0})
        self.chain.tribctl("store", "revoke", "0102", "--yes", *REASON)
        self.assertEqual(self.end_exception(waiting[1], "Void", [*ways, "Void"])["closed"], 1)
        self.assertEqual((self.balance(account), self.balance(self.accounts["0102"])), (9000, before))

    def test_what_was_paid_into_a_closed_store_is_refunded_once(self):
        page, account = self.page, self.till("0202", "cards", card_no="7003")["account"]
        claim = {"txn": self.till("0202", "top-ups", order_no="T9", card_no="7003", paid=4000, tender="cash")["txn"],
                 **WHY}
        wait_until(lambda: self.ask("support1", f"GET accounts/{account}")[1].get("principal") == 4000)
        self.chain.tribctl("store", "close", "0202", "--yes", *REASON)
        wait_until(lambda: [incarnation["held"]
                            for incarnation in self.chain.tribctl("store", "incarnations", "0202")] == [0])
        ways = ["Refund", "Close"]
        self.assertEqual(self.end_exception(self.ask("support1", "POST refund-claims", claim)[1]["exception"],
                                            "Refund", ways),
                         {"closed": 1, "amount": 4000})
        self.assertEqual(self.balance(account), 0)
        again = self.ask("support1", "POST refund-claims", claim)[1]["exception"]
        self.assertIn("nothing", self.end_exception(again, "Refund", ways)["why"])
        page.speak("zh")
        page.see("这笔充值已没有余额", ".decision")
        page.speak("en")
        self.end_exception(again, "Close", ways)
        self.assertEqual(
            self.chain.sql("SELECT id FROM book.exception WHERE kind = 'refund_claimed' AND state = 'open'"), [])

    def test_with_300_stores_each_day_of_a_month_is_in_the_grid(self):
        page = self.page
        earlier = (datetime.date.fromisoformat(self.day) - datetime.timedelta(days=n) for n in range(2, 66))
        month = str(next(day for day in earlier if day.day == 31))[:7]
        self.chain.sql(f"""INSERT INTO trib.store (store, code, region, entity, time_zone, cutoff_min, state)
                SELECT n, n::text, 1, 'Nanxi', 'Asia/Shanghai', 0, 'enrolled' FROM generate_series(5001, 5300) n;
            INSERT INTO trib.incarnation
                    (store, incarnation, state, certificate, sign_key, booked_head, down_head, created_at)
                SELECT n, 1, 'active', '', key, key, key, '{month}-01'::date - 2
                FROM generate_series(5001, 5300) n, sha256('') key""")
        self.visit("finance1", f"/days?month={month}")
        self.assertEqual(page.js("return document.querySelectorAll('.days button').length"), 300 * 31)
        self.assertEqual(page.js("return document.documentElement.scrollWidth > innerWidth"), False)
        page.js("document.querySelector('[data-store=\"5299\"] button').focus()")
        page.press(DOWN, RIGHT)
        self.assertEqual(page.js("return document.activeElement.ariaLabel"), f"5300 {month}-02: Not closed")
        self.assertTrue(page.js("""const top = selector => document.querySelector(selector).getBoundingClientRect().top
            return Math.abs(top('.days thead th') - top('.grid-scroll')) < 2"""), "the dates stay in sight")
        page.type("Store code or name", "530")
        self.assertEqual([row[0] for row in page.rows(".days")], ["5300"])
        page.look("days-month")
        page.resize(PHONE_SIZE)
        self.addCleanup(page.resize, DESKTOP)
        page.type("Store code or name", "none")  # the grid is drawn anew
        page.type("Store code or name", "5300")
        self.assertTrue(page.js("const newest = document.querySelector('.days td:last-child').getBoundingClientRect();"
                                " return newest.left > 0 && newest.right < innerWidth"), "the last day is in sight")
