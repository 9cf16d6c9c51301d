"""Each action works in Chromium, and exactly its roles are offered it. ACTIONS lists all changes and exports of the
console. The chain has dual approval; the regional manager has region 2, at HQ and at its relay.

One role performs each action, in one of four views: Chinese or English, 1366 or 390 px wide. With TRIB_TEST_ALL_VIEWS=1
each of its roles does, in all four. ops/test_roles.py checks that the server refuses the other roles."""

import base64
import datetime
import itertools
import json
import pathlib
import re
import unittest
from unittest import mock

import pytest

import bill_files
from clock_host import ahead
from console_case import Keys, OneDayChain
from harness import http, wait_until
from hq_case import HQ, WHY, totp_code
from restore_case import restart_all_but
from roles_case import SOURCE, USERS, Action, RolesCase, calls_of, is_among
from test_console_crm import ACTIONS as CRM_ACTIONS
from tier_rules import publish

APPROVES = "operations"
BOOKS = "finance operations"
CARDS = "support operations"
VALUE = "support finance operations"
RULES = "rule_author operations"
SEES_LOG = "operations auditor"
SEES_BOOKS = "finance operations auditor"
SEES_CARDS = f"support {SEES_BOOKS}"
SEES_RULES = f"{RULES} auditor"
SEES_STORES = f"{SEES_BOOKS} regional_manager"
BOTH = r"(?s)(?=.*0101)(?=.*0201)"  # stores of two regions
ONLY_ONE = r"(?s)\A(?!.*,[2-9]\b).*,1\b"  # and no higher count


def by_store(roles, page, *names, host="main"):
    """The row of a page whose files have rows of all regions, or for a regional manager only of region 2."""
    return Action(roles, page=page, files=dict.fromkeys(names, BOTH), own=dict.fromkeys(names, "0201"), host=host)


def by_each(roles, calls):
    """The row of an action on a user's own proposal or session. No other user sees that control, so each role acts."""
    return Action(roles, calls, actors=roles)


ACTIONS = {
    "find_card": Action(SEES_CARDS, "POST cards/search"),
    "reveal_phone": Action(CARDS, "POST accounts/*/member/phone"),
    "refund_sale": Action(CARDS, "POST transactions/*/refund"),
    "block_card": Action(CARDS, "POST cards/block"),
    "unblock_card": Action(CARDS, "POST cards/unblock"),
    "replace_card": Action(CARDS, "POST cards/replace"),
    "link_card": Action(CARDS, "POST cards/link"),
    "add_pause": Action(CARDS, "POST cards/pause"),
    "end_pause": Action(CARDS, "POST cards/resume"),
    "extend_days": Action(VALUE, "POST cards/extend"),
    "set_pin": Action(CARDS, "POST cards/pin"),
    "merge_accounts": Action(CARDS, "POST accounts/*/merge"),
    "edit_member": Action(CARDS, "POST accounts/*/member"),
    "erase_member": Action(CARDS, "POST accounts/*/member/forget"),
    "export_member": Action(CARDS, "POST accounts/*/member/export", files={"member-": r'"phone": "138\d{8}"'}),
    "adjust_balance": Action(VALUE, "POST accounts/*/adjust"),
    "award_tier": Action(VALUE, "POST accounts/*/tier"),
    "transfer": Action(CARDS, "POST accounts/*/transfer"),
    "cancel_package": Action(VALUE, "POST accounts/*/packages/*/cancel"),
    "close_account": Action(VALUE, "POST accounts/*/close"),
    "give_coupon": Action(VALUE, "POST coupons"),
    "make_coupon_codes": Action(APPROVES, "POST coupons/codes", files={"coupon-codes-5-7": r"\n5,.+\n6,.+\n7,.+$"}),
    "years_later_revive": Action(VALUE, "POST accounts/*/revive"),
    "export_members": Action(SEES_CARDS, page="/cards", files={"members": BOTH}),
    "export_card_history": Action(SEES_CARDS, page="/cards?account={regular}", files={"activities": "-119"}),
    "export_card_log": Action(SEES_LOG, page="/cards?account={regular}&tab=cards", files={"log": "approver1"},
                              host=".log"),
    "export_transactions": by_store(f"support {SEES_STORES}", "/transactions?number=S", "transactions"),

    "export_today": by_store(f"{SEES_STORES} at_relay", "/today", "today"),
    "export_stores": by_store(f"{SEES_STORES} at_relay", "/stores", "stores"),
    "export_stock": by_store(SEES_STORES, "/stock", "stock"),
    "export_stock_movements": by_store(SEES_STORES, "/stock/movements", "stock-movements"),
    "export_sales": by_store(SEES_STORES, "/reports/sales?by=store", "sales"),
    "export_top_ups": by_store(SEES_STORES, "/reports/top-ups?by=store", "top-ups"),
    "export_staff_credit": by_store(SEES_STORES, "/reports/staff", "staff-credit-"),
    "export_promotions": Action(f"rule_author {SEES_STORES}", page="/reports/promotions",
                                files={"promotions": "one-off,2,", "campaign-rewards-": "welcome,2,"},
                                own={"promotions": "one-off,1,", "campaign-rewards-": "welcome,1,"}),
    "export_loss_prevention": by_store(SEES_STORES, "/reports/loss-prevention?by=store", "loss-prevention",
                                       "loss-prevention-hits-", "order-discounts-", "day-prices-", "staff-log-"),
    "export_stored_value": Action(SEES_STORES, page="/reports/stored-value?by=store",
                                  files={"stored-value": r",\d{4}", "stored-value-principal": BOTH},
                                  own={"stored-value": ",658", "stored-value-principal": "0201"}),
    "export_member_report": Action(SEES_STORES, page="/reports/members?by=store",
                                   files={"members": BOTH, "members-by-tier": ",[2-9]", "members-by-spend": ",[2-9]"},
                                   own={"members": "0201", "members-by-tier": ONLY_ONE, "members-by-spend": ONLY_ONE}),
    "export_result": Action(SEES_BOOKS, page="/reports/result",
                            files=dict.fromkeys(("profit", "result", "output-vat"), "E0201")),
    "set_vat_rate": Action(BOOKS, "POST vat-rates"),

    "publish_rules": Action(RULES, "POST rule-trials, POST rule-drafts, POST rules"),
    "change_footer": Action(RULES, "POST rule-changes"),
    "copy_and_discard_rules": Action(RULES, files={"rules.json": '"copied"'}),
    "download_catalog": Action(SEES_RULES, files={"catalog.xlsx": "SKU,Name,Category|编码,名称,分类"}),
    "import_catalog": Action(RULES, "POST catalog-files, POST rule-parts, POST rule-changes"),
    "add_article": Action(RULES, "POST rule-changes, POST article-details, POST article-lookups,"
                                 " POST article-numbers"),
    "add_option_group": Action(RULES, "POST rule-changes"),
    "withdraw_rules": by_each(RULES, "POST proposals/*/reject"),
    "approve_rules": Action(APPROVES, "POST proposals/*/approve"),
    "reject_rules": Action(APPROVES, "POST proposals/*/reject"),
    "download_rules": Action(SEES_RULES, files={"rules-": '"gold"'}),
    "export_rule_versions": Action(SEES_RULES, page="/versions", files={"rules": "first"}),
    "export_offers": Action(SEES_RULES, page="/offers", files={"budgets": BOTH}),
    "estimate_rules": Action(SEES_RULES, "POST rule-trials", "/offers?version={version}",
                             {"roll-out": BOTH, "costs-by-rule": "¥100.* ¥1\\b", "costs-by-store": BOTH}),

    "compare_day": Action(BOOKS, "POST till-lists, POST days/*/*/comparison"),
    "explain_day": Action(BOOKS, "POST days/*/*/explanation"),
    "export_open_days": by_store(SEES_STORES, "/days", "open-days", host=".open-days"),
    "export_price_changes": by_store(SEES_STORES, "/days", "price-changes-", host=".price-changes"),
    "export_day": Action(SEES_STORES, page="/days?store=0201&day={day}", files={"orders-": "S,119"}, host=".el-drawer"),
    "export_shifts": by_store(SEES_STORES, "/shifts", "shifts", "cash-movements"),
    "add_merchant": Action(BOOKS, "POST merchants"),
    "edit_merchant": Action(BOOKS, "POST merchants"),
    "export_merchants": Action(SEES_BOOKS, page="/merchants", files={"merchants": "1900"}),
    "upload_bill": Action(BOOKS, "POST bill-files, POST bills, POST bills/*/lines, POST bills/*/match"),
    "withdraw_bill": Action(BOOKS, "POST bills/*/withdrawal"),
    "explain_bill_item": Action(BOOKS, "POST bill-items/*/explanation"),
    "export_bills": Action(SEES_BOOKS, page="/bills", files={"bill-items": "CZ1900", "bills": "1900", "fees": "0101"}),
    "export_bill_items": Action(SEES_BOOKS, page="/days", files={"bill-items": "CZ1900"}, host=".bill-items"),
    "enter_expense": Action(BOOKS, "POST expenses"),
    "upload_expenses": Action(BOOKS, "POST expense-files, POST expenses", files={"expenses-template-": BOTH}),
    "export_expenses": Action(SEES_BOOKS, page="/expenses?month={month}",
                              files={"expenses-": "0201,.*,70.*,50.*,20", "expense-changes-": "approver3"}),
    "export_balances": Action(SEES_BOOKS, page="/balances?month={month}&entity=E0201",
                              files={"balances-": "E0201,.*,658", "balance-totals-": "E0201"}),
    "export_liability": Action(SEES_BOOKS, page="/liability", files={
        "liability-movement": r",\d{4}", "liability-expiring": "30", "liability-by-age": r",\d{4}",
        "liability-by-package": "wash",
        "liability-by-card-type": "anonymous", "liability-by-region": "2,658", "liability-by-entity": "E0201,658"}),
    "set_custody_rules": Action(BOOKS, "POST custody/*/settings"),
    "record_deposit": Action(BOOKS, "POST custody/*/settings"),
    "export_custody": Action(SEES_BOOKS, page="/custody?quarter={quarter}", files={"custody-": "E0201,[^,]*,658"}),
    "trace_custody": Action(SEES_BOOKS, "POST custody/*/trace", "/custody?quarter={quarter}&entity=E0201",
                            {"custody-accounts-": ",658"}, host=".el-drawer"),
    "close_month": Action(BOOKS, "POST proposals"),
    "export_settlement": Action(SEES_BOOKS, page="/settlements?period={month}",
                                files={"settlement-": "E0101,E0301", "entities-": "E0301", "stores-": "0301"}),
    "export_statement": Action(SEES_BOOKS, page="/settlements?period={month}&store=0301", files={"statement-": ",X"}),
    "download_vouchers": Action(SEES_BOOKS, "POST periods/*/voucher-file"),
    "set_account_codes": Action(BOOKS, "POST voucher-codes"),
    "export_vouchers": Action(SEES_BOOKS, page="/vouchers?month={month}&entity=E0201", files={"vouchers-": ",777"}),
    "check_books": Action(SEES_BOOKS, "POST books/check"),
    "check_books_in_full": Action(SEES_BOOKS, "POST books/check"),
    "export_differences": Action(SEES_BOOKS, page="/books-check", files={"books-check": "77701"}),

    "recheck_entry": Action(BOOKS, "POST proposals"),
    "write_off_entry": Action(BOOKS, "POST proposals"),
    "void_entry": Action(BOOKS, "POST proposals"),
    "refund_claim": Action(BOOKS, "POST proposals"),
    "close_exception": Action(BOOKS, "POST proposals"),
    "approve_proposal": Action(APPROVES, "POST proposals/*/approve"),
    "reject_proposal": Action(APPROVES, "POST proposals/*/reject"),
    "withdraw_proposal": by_each(f"{VALUE} rule_author admin", "POST proposals/*/reject"),

    "add_store": Action(APPROVES, "POST stores/*/enroll"),
    "add_stores": Action(APPROVES, "POST enrollments", files={"store-tokens.html": "TRIB-STORE-"}),
    "renew_store_code": Action(APPROVES, "POST stores/*/enroll"),
    "edit_store": Action(APPROVES, "POST stores/*/settings"),
    "move_store": Action(APPROVES, "POST stores/*/move"),
    "remove_store": Action(APPROVES, "POST stores/*/remove"),
    "close_store": Action(APPROVES, "POST stores/*/close"),
    "add_employee": Action(f"{APPROVES} regional_manager", "POST stores/*/staff"),
    "keep_staff": Action(APPROVES, "POST stores/*/staff/*/settings, POST stores/*/staff/*/code, "
                                   "POST stores/*/staff/*/disable"),
    "replace_host": Action(APPROVES, "POST stores/*/replace"),
    "replace_lost_host": Action(APPROVES, "POST stores/*/replace, POST stores/*/release"),
    "pair_till": Action(APPROVES, "POST stores/*/till-code"),
    "issue_manager_codes": Action(APPROVES, "POST manager-codes", files={"store-tokens": "周敏"}),
    "accept_host": Action(APPROVES, "POST stores/*/accept"),
    "revoke_host": Action(APPROVES, "POST stores/*/revoke"),
    "revoke_earlier_host": Action(APPROVES, "POST stores/*/revoke"),
    "release_value": Action(BOOKS, "POST stores/*/release"),
    "add_region": Action(APPROVES, "POST regions/*/enroll"),
    "renew_relay_code": Action(APPROVES, "POST regions/*/enroll"),
    "rename_region": Action(APPROVES, "POST regions/*/settings"),
    "replace_relay": Action(APPROVES, "POST regions/*/replace"),
    "set_quota": Action(BOOKS, "POST quotas"),
    "upgrade_ring": Action(BOOKS, "POST fleet/upgrade"),
    "move_hosts": Action(BOOKS, "POST fleet/move"),
    "stop_upgrade": Action(BOOKS, "POST fleet/stop"),
    "publish_notice": Action(APPROVES, "POST privacy-notice"),
    "set_retention": Action(APPROVES, "POST retention"),
    "stop_retention": Action(APPROVES, "POST retention/stop"),
    "set_recipient": Action(BOOKS, "POST alert-recipients"),
    "remove_recipient": Action(BOOKS, "POST alert-recipients/*/remove"),
    "try_recipient": Action(f"{BOOKS} admin", "POST alert-recipients/*/test"),

    "import_cards": Action(APPROVES, "POST import-files, POST imports, POST import-permits"),
    "add_user": Action("admin", "POST users"),
    "change_role": Action("admin", "POST users/*/role"),
    "reset_user": Action("admin", "POST users/*/reset"),
    "disable_user": Action("admin", "POST users/*/disable"),
    "enable_user": Action("admin", "POST users/*/role"),
    "export_users": Action(f"{SEES_LOG} admin", page="/users", files={"users": "support1"}),
    "export_log": Action(f"{SEES_LOG} admin", page="/log?user=approver1", files={"log": "approver1"}),
    "set_own_credentials": Action(
        f"rule_author support {SEES_STORES}", "POST invitation, POST users/*/token, POST users/*/totp, "
        "POST users/*/totp/confirmation, POST users/*/password", files={"recovery-codes-": r"(.+\n){10}"},
        actors="operations regional_manager"),
    "sign_out_and_in": by_each(" ".join(USERS), "DELETE session, DELETE sessions, POST session"),
    "take_card_numbers": Action(BOOKS, "POST card-numbers/export", files={"card-numbers.xlsx": BOTH}),
    "wait_ends_by_confirming_the_restart": Action(APPROVES, "POST books/confirm-restart"),
}
# No page sends these, although the last word of their path is in the console's source.
NOT_SENT = ["POST accounts/search", "POST imports/*/back", "POST stores/*/limit",
            "POST books/resume", "POST crm/token", "POST crm/revoke",
            "POST crm/bills", "POST crm/bills/*/lines", "POST crm/bills/*/match",
            "POST crm/members/*/block",
            "POST crm/members/*", "POST crm/members/*/export", "POST crm/members/*/packages/*/cancel"]
FIRST_RULES = {"name": "first", "tiers": [{"name": "gold"}],
               "packages": [{"id": "wash", "uses": 10, "list": 3000, "price": 25000, "valid_days": 365}],
               "account_types": [{"name": "default"}, {"name": "anonymous", "principal_days": 1095}],
               "promotions": [{"id": "one-off", "type": "fixed", "steps": [{"min": 10000, "value": 100}],
                               "budget": {"amount": 100000}},
                              {"id": "sorry", "group": "coupon", "type": "fixed", "value": 500, "issue": {"days": 9}}]}


class Table(unittest.TestCase):
    def test_each_change_that_a_page_can_send_has_a_row(self):
        """Pages compose their paths, so a route counts if their source has the last word of its path."""
        routes = [(op.method, re.sub(r"{\w+}", "{}", op.path.removeprefix("/v1/")))
                  for op in HQ.operations.values() if op.method != "GET"]

        named = [f"{method} {path}" for method, path in routes
                 if re.search(rf"[/'`]{re.findall('[a-z-]+', path)[-1]}[/'`?]", SOURCE)]

        listed = calls_of(*ACTIONS.values(), *CRM_ACTIONS.values()) + NOT_SENT
        self.assertEqual([call for call in named if not is_among(call, listed)], [])

    def test_each_file_that_a_page_can_save_has_a_row(self):
        """It finds the first text after each `file=`, `download(` and `save(`, and the names of the reports' tables."""
        places = re.findall(r"(?:\bfile=|\b(?:download|save)\(|report=\S+ name=)"
                            r"(?:\${[^'`}\n]*)?[\"'`]([a-z][\w.-]+)", SOURCE)
        saved = [name for action in [*ACTIONS.values(), *CRM_ACTIONS.values()] for name in action.files]

        self.assertGreater(len(places), 40)
        self.assertEqual([place for place in places if not any(name.startswith(place) for name in saved)], [])


class RolesChain(OneDayChain):
    """Each of its first stores is a legal entity. Later stores get their codes from `permit`."""

    permit = None

    def _issue_code(self, code, region, *options):
        if self.permit:
            return self.permit(f"stores/{code}/enroll", region=region, time_zone=self.zone)["code"]
        return super()._issue_code(code, region, "--entity", f"E{code}", *options)


@pytest.mark.extended
class Actions(RolesCase):
    """Each run of a row has its own cards, stores and users, in region 1. So the figures of region 2 stay the same:
    a top-up of 777 yuan, a sale of 119, and one of 1 in cash."""

    actions = ACTIONS
    codes = itertools.count(110)  # of new stores

    @classmethod
    def make_chain(cls):
        return RolesChain(stores=3, regions=3, online_wait_ms=10000)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        chain, hq = cls.chain, cls.chain.hq()
        cls.tokens = {name: chain.tribctl("user", "add", name)["token"] for name in ("approver2", "approver3")}
        cls.tokens["admin"] = hq["token"]
        chain.tribctl("user", "add", "auditor1", "--role", "auditor")
        http(f"{hq['url']}/v1/users/auditor1/password", "POST", hq["token"], {"password": cls.password})
        cls.version = publish(chain, FIRST_RULES)
        chain.set_quota("loss_account_sales", 2)
        for store in ("0201", "0101"):
            opened = cls.till(store, "cards", card_no=f"6{store}")
            cls.till(store, "top-ups", order_no="T", card_no=f"6{store}", paid=77700, tender="cash")
            cls.till(store, "sales", order_no="S", card_no=f"6{store}", staff="7",
                     lines=[{"sku": "tea", "qty": 1000, "amount": 12000}])
            cls.till(store, "sales", order_no="C", card_no=f"6{store}", amount=100,
                     tenders=[{"type": "cash", "amount": 100}])
            cls.till(store, "stock", order_no="K", action="off_sale", lines=[{"sku": "item"}])
        cls.regular, cls.day = opened["account"], opened["business_day"]
        cls.month, cls.quarter = cls.day[:7], f"{cls.day[:4]}-Q{(int(cls.day[5:7]) + 2) // 3}"
        cls.dormant = []
        for n in range(12):  # for three roles in four views
            cls.dormant.append(cls.till("0301", "cards", card_no=f"7{n:03}", account_type="anonymous")["account"])
            cls.till("0301", "top-ups", order_no=f"D{n}", card_no=f"7{n:03}", paid=8800, tender="cash")
        cls.till("0101", "cards", card_no="6999")
        cls.till("0101", "top-ups", order_no="T0", card_no="6999", paid=500, tender="cash")
        cls.till("0101", "cards", card_no="6998")
        cls.till("0101", "top-ups", order_no="P0", card_no="6998", paid=25000, tender="cash", package="wash")
        chain.wait_booked()
        cls.till("0301", "sales", order_no="X", card_no="6999", amount=500)
        for store in ("0101", "0201"):
            cls.till(store, f"days/{cls.day}/close", early=True, pos={"stored_value": 1})
        chain.wait_booked()
        cls.require_approval()
        cls.is_ahead = False

    def get(self, path):
        return self.ask("approver2", f"GET {path}")[1]

    def post(self, path, who="approver3", **body):
        status, answer = self.ask(who, f"POST {path}", {**body, **WHY})
        self.assertLess(status, 300, answer)
        return answer

    def newest_proposal(self):
        return self.get(f"proposals/{self.number('SELECT max(id) FROM trib.proposal')}")

    def approve(self, proposal=None):
        """Another user approves the proposal, by default the one that the page has just made. It must succeed."""
        if not proposal:
            proposal = self.newest_proposal()
            self.assertEqual((proposal["by"].strip("()"), proposal["state"]), (self.user, "waiting"))
        outcome = self.post(f"proposals/{proposal['id']}/approve", "approver2").get("outcome", {})
        self.assertNotIn("why", outcome)
        return outcome

    def permit(self, path, who="approver3", **body):
        """Make a call that needs a permit, without the browser."""
        self.approve(self.post(path, who, **body))
        return self.post(path, who, **body)

    def finish(self, address):
        """Approve the page's proposal, and repeat its call there. Returns the secret that the page shows, if any."""
        self.approve()
        self.page.move(address)
        self.click("Finish")
        self.submit()
        secret = self.page.text(".secret")
        if secret:
            self.expect_sound_page()
            self.click("Done")
        return secret

    def write(self, name, text):
        path = pathlib.Path(self.chain.dir, name)
        path.write_text(text, "utf-8")
        return path

    # Cards

    def open_account(self, store="0101"):
        """Sets `card` and `account`, which has a member and 600 yuan. Returns the address of its page."""
        n = next(self.numbers)
        self.card = f"62170038{n:08}"
        self.account = self.till(store, "cards", card_no=self.card,
                                 member={"name": "王小明", "phone": f"138{n:08}"})["account"]
        self.top_up = self.till(store, "top-ups", order_no=f"T{n}", card_no=self.card, paid=60000, tender="cash")["txn"]
        wait_until(lambda: self.balance() == 60000 and self.member(), what="the account at HQ")
        return f"/cards?account={self.account}"

    def view(self):
        return self.get(f"accounts/{self.account}")

    def balance(self):
        return sum(part["amount"] for part in self.view().get("held", []))

    def member(self):
        return self.get(f"accounts/{self.account}/member").get("member")

    def cards(self):
        return sorted((card["card_no"][-4:], card["status"]) for card in self.view()["cards"])

    def sell(self, store="0101", **more):
        """The status of a sale of one yuan."""
        body = {"order_no": f"S{next(self.numbers)}", "card_no": self.card, "amount": 100, **more}
        return self.chain.till(store, "POST", "/v1/sales", body)[0]

    def find_card(self):
        self.open_account()
        self.begin("/cards", "Search members, receipts, articles or pages", "input")
        self.page.press(self.card, Keys.ENTER)
        self.page.see(f"138****{self.card[-4:]}", ".identity")

    def reveal_phone(self):
        self.begin(self.open_account(), "Show the number")
        self.page.see(f"138{self.card[-8:]}", ".identity")

    def refund_sale(self):
        """The other roles look at a sale of region 2, which its manager can open too."""
        (old,), *_ = self.chain.sql("SELECT concat_ws('-', store, incarnation, seq) FROM book.journal_entry"
                                    " WHERE store = '0201' AND order_no = 'S'")
        self.offer(f"/transactions?number={old}&txn={old}", "Refund onto the card")
        self.open_account()
        sale = self.till("0101", "sales", order_no=f"R{self.card}", card_no=self.card, amount=1000)["txn"]
        wait_until(lambda: self.balance() == 59000)
        self.page.move(f"/transactions?number={sale}&txn={sale}")
        self.click("Refund onto the card")
        self.submit(amount="2.5")
        self.approve()
        self.assertEqual(self.balance(), 59250)

    def block_card(self):
        self.begin(self.open_account(), "Block")
        self.submit()
        self.assertEqual(self.view()["status"], "blocked")

    def unblock_card(self):
        address = self.open_account()
        self.post("cards/block", card_no=self.card)
        self.begin(address, "Unblock")
        self.submit()
        self.approve()
        self.assertEqual(self.view()["status"], "active")

    def add_card(self, button, old_status):
        self.begin(self.open_account() + "&tab=cards", button)
        self.submit(number=f"{self.card}999")
        self.approve()
        self.assertEqual(self.cards(), sorted([(self.card[-4:], old_status), (f"{self.card[-1]}999", "active")]))

    def replace_card(self):
        self.add_card("Replace", "replaced")

    def link_card(self):
        self.add_card("Second card", "active")

    def open_package(self):
        address = self.open_account()
        self.till("0101", "top-ups", order_no=f"P{self.card}", card_no=self.card, paid=25000, tender="cash",
                  package="wash")
        wait_until(lambda: self.view()["packages"])
        return address + "&tab=items"

    def add_pause(self):
        self.begin(self.open_package(), "Add a pause")
        day = self.view()["packages"][0]["last_day"]
        self.submit(first_day=day, last_day=day)
        self.assertEqual(self.view()["pauses"], [{"first_day": day, "last_day": day, "days": 1, "free": False,
                                                  "tiers": [], "lots": [self.view()["packages"][0]["lot"]]}])

    def end_pause(self):
        address = self.open_package()
        wait_until(lambda: self.chain.till("0101", "POST", "/v1/cards/pause",
                                           {"order_no": self.card, "card_no": self.card, "days": 9})[0] == 200)
        self.begin(address, "End early")
        self.submit()
        self.assertNotIn("pauses", self.view())

    def extend_days(self):
        self.begin(self.open_package(), "Extend for free")
        self.submit(days="7")
        self.assertEqual([(x["days"], x["free"]) for x in self.view()["pauses"]], [(7, True)])

    def set_pin(self):
        self.begin(self.open_account(), "New PIN")
        self.submit(pin="908172", again="908172")
        self.approve()
        wait_until(lambda: self.sell() >= 400, what="a refusal without the PIN")
        self.assertLess(self.sell(pin="908172"), 300)

    def merge_accounts(self):
        self.open_account()
        card, account = self.card, self.account
        self.begin(self.open_account(), "Merge")
        self.fill(into=card)
        self.click("Next")
        self.submit()
        self.approve()
        self.assertEqual(self.view()["merged_into"], account)

    def edit_member(self):
        self.begin(self.open_account(), "Edit")
        self.submit(name="李华", birthday="1990-02-28")
        self.assertEqual((self.member()["name"], self.member()["birthday"]), ("李华", "1990-02-28"))

    def erase_member(self):
        self.begin(self.open_account(), "Erase the data")
        self.submit()
        self.assertIsNone(self.member())

    def export_member(self):
        self.begin(self.open_account(), "Export the data")
        self.submit()
        self.expect_file()

    def adjust_balance(self):
        self.begin(self.open_account(), "Adjust balance")
        self.submit(principal="19.99")
        self.approve()
        self.assertEqual(self.balance(), 61999)

    def award_tier(self):
        self.begin(self.open_account(), "Award a tier")
        self.submit(until="2099-01-31")
        self.assertEqual((self.view()["tier"], self.view()["tier_until"]), ("gold", "2099-01-31"))

    def cancel_package(self):
        address = self.open_account()
        self.till("0101", "top-ups", order_no=f"P{self.card}", card_no=self.card, paid=25000, tender="cash",
                  package="wash")
        self.till("0101", "sales", order_no=f"U{self.card}", card_no=self.card, package="wash", uses=1)
        wait_until(lambda: [p["uses_left"] for p in self.view()["packages"]] == [9])
        self.begin(address + "&tab=items", "Cancel package")
        for text in ("1 / 10", "¥220.00", "¥225.00"):
            self.page.see(text, ".change-form")
        self.submit(cause="merchant")
        self.assertEqual((self.balance(), self.view()["packages"]), (82500, []))

    def transfer(self):
        self.open_account()
        receiver, address = (self.card, self.account), self.open_account()
        self.till("0101", "top-ups", order_no=f"P{self.card}", card_no=self.card, paid=25000, tender="cash",
                  package="wash")
        wait_until(lambda: self.view()["packages"])
        self.begin(address, "Transfer")
        self.fill(into=receiver[0])
        self.click("Next")
        self.submit()
        self.approve()
        self.card, self.account = receiver
        self.assertEqual([p["uses_left"] for p in self.view()["packages"]], [10])

    def close_account(self):
        self.begin(self.open_account(), "Close account")
        self.click("Next")
        self.page.see("¥600.00", ".change-form .proposal-facts")
        self.submit()
        self.page.see("¥600.00", ".decision")
        self.assertEqual((self.approve()["amount"], self.view()["status"]), (60000, "closed"))

    def give_coupon(self):
        self.begin(self.open_account(), "Give a coupon")
        self.submit()
        self.assertEqual([coupon["rule"] for coupon in self.view()["coupons"]], ["sorry"])

    def make_coupon_codes(self):
        self.begin("/offers", "Make codes")
        self.submit(**{"from": 5, "count": 3})
        self.approve()
        self.page.move("/approvals?state=decided")
        self.click("Finish")
        self.submit()
        self.click("Download the codes")
        self.expect_file()
        self.click("Done")

    def take_card_numbers(self):
        self.begin("/cards", "Export card numbers")
        self.submit()
        self.approve()
        self.page.move("/approvals?state=decided")
        self.click("Finish")
        self.submit()
        self.expect_file()

    def years_later_revive(self):
        """Its name makes it the last test, because the clocks stay ahead."""
        chain = self.chain
        if not self.is_ahead:
            self.page.close_windows(*self.page.windows)
            nodes = [chain.hq(), *chain.state["relays"], chain.store("0301")]
            for node in [chain.store("0101"), chain.store("0201"), *reversed(nodes)]:
                chain.kill(node)
            with mock.patch.dict("os.environ", ahead(1098)):
                for node in nodes:
                    chain.start(node)
            self.tokens["approver2"], type(self).is_ahead = self.session_of("approver1"), True
        self.account = self.dormant.pop()
        wait_until(lambda: self.balance() == 0, bound=60, what="the expiry")
        self.begin(f"/cards?account={self.account}", "Revive")
        self.assertNotIn("¥88.00", self.page.text(".metrics"))
        self.submit()
        self.page.see("¥88.00", ".metrics")
        self.assertEqual(self.balance(), 8800)

    def export_card_log(self):
        self.begin(f"/cards?account={self.regular}&tab=cards", None, ".log .more button")
        self.page.see("approver1", ".log table")

    # Offers

    def newest_rules(self):
        return self.get("rules")["items"][0]["name"]

    def propose_rules(self, who="approver3"):
        version = self.ask(who, "POST rule-trials", {"file": json.dumps(FIRST_RULES)})[1]["next_version"]
        proposal = self.post("rules", who, version=version,
                             rules={**FIRST_RULES, "name": f"rules {next(self.numbers)}"})
        return f"/offers?proposal={proposal['id']}"

    def publish_rules(self):
        name = f"rules {next(self.numbers)}"
        file = {**FIRST_RULES, "prices": [{"id": "listed", "tiers": ["gold"], "list": "gold.csv"}]}
        self.begin("/versions", "New version")
        self.page.upload(None, self.write("gold.json", json.dumps(file)), self.write("gold.csv", "sku,price\ncake,500"))
        wait_until(lambda: self.page.texts("[data-rule=listed]"), what="the file's rules")
        self.type("Name of the version", name)
        self.page.settle()
        self.click("Submit…")
        self.submit()
        self.approve()
        self.assertEqual(self.newest_rules(), name)

    def change_footer(self):
        self.offer("/receipts", "Submit for approval")
        self.type("Receipt footer", f"footer {next(self.numbers)}")
        self.click("Submit for approval")
        self.submit()
        self.assertIn("version", self.approve())

    def copy_and_discard_rules(self):
        self.begin(f"/offers?version={self.version}", "Copy and edit")
        self.type("Name of the version", "copied")
        self.click("Download file")
        self.expect_file()
        self.discard_draft()

    def download_catalog(self):
        self.begin("/articles", "Export")
        self.expect_file()

    def import_catalog(self):
        """Its changes are too long for one request."""
        first = 10000 * next(self.numbers)
        rows = "".join(f"{first + n},{'茶' * 60},12\n" for n in range(2500))
        self.begin("/articles", "Import")
        self.page.upload(self.words("Choose a spreadsheet…"), self.write("goods.csv", "SKU,Item,Price\n" + rows))
        self.click("Submit…", ".object-form button:enabled")
        self.submit()
        self.assertIn("version", self.approve())

    def add_article(self):
        name = f"Scone {next(self.numbers)}"
        self.begin("/articles", "New article")
        self.type("Name", name)
        self.type("Description", "With raisins")
        self.click("Submit for approval")
        self.submit()
        self.approve()
        self.page.move("/articles")
        self.page.see(name, ".articles")

    def add_option_group(self):
        self.begin("/options", "New group")
        self.type("Name of the group", f"Size {next(self.numbers)}")
        self.page.type(("Name of option 1", "第 1 项名称"), "Large")
        self.click("Submit for approval")
        self.submit()
        self.assertIn("version", self.approve())

    def discard_draft(self):
        self.click("Discard…")
        self.click("Discard", ".el-message-box button")
        self.page.see(self.words("New offer")[0])

    def decide(self, address, button, state):
        """Decide the newest proposal."""
        proposal = self.newest_proposal()["id"]
        self.begin(address, button, f"[data-proposal='{proposal}'] button, .page-actions button")
        self.submit()
        decided = self.get(f"proposals/{proposal}")
        self.assertEqual((decided["state"], decided["decided_by"].strip("()")), (state, self.user))

    def withdraw_rules(self):
        self.decide(self.propose_rules(self.user), "Withdraw…", "rejected")

    def reject_rules(self):
        self.decide(self.propose_rules(), "Reject…", "rejected")

    def approve_rules(self):
        before = self.newest_rules()
        self.decide(self.propose_rules(), "Approve and roll out…", "approved")
        self.assertNotEqual(self.newest_rules(), before)

    def download_rules(self):
        self.begin(f"/offers?version={self.version}", "Download file")
        self.expect_file()

    def estimate_rules(self):
        self.offer(f"/offers?version={self.version}", "Estimate")
        self.page.see("¥119.00", ".quote")
        self.page.pick_date(self.words("Business day"), self.day)
        self.click("Estimate")
        self.click("By store", ".costs summary")

    # Finance

    def set_vat_rate(self):
        percent = next(self.numbers) % 90 + 1
        self.begin("/reports/result?entity=E0101", None, ".vat-rates .row-opener")
        self.submit(percent=percent)
        self.assertIn(("E0101", percent),
                      [(rate["entity"], rate["vat_percent"]) for rate in self.get("vat-rates")["items"]])

    def expenses(self):
        return [(row["store"], row["amount"]) for row in self.get(f"expenses/{self.month}")["items"]]

    def enter_expense(self):
        yuan = next(self.numbers)
        self.begin(f"/expenses?month={self.month}&store=HQ", "Enter an expense")
        self.submit(category="wages", amount=yuan)
        self.assertIn(("HQ", 100 * yuan), self.expenses())

    def upload_expenses(self):
        """The template comes back with one amount, as Excel in China saves it."""
        yuan = next(self.numbers)
        self.begin(f"/expenses?month={self.month}", "Download the template")
        head, *rows = self.expect_file()[1].splitlines()
        row = next(row for row in rows if ",0101" in row).rsplit(",", 2)[0]
        path = self.write("expenses.csv", "")
        path.write_bytes(f"{head}\r\n{row},{yuan},\r\n".encode("gb18030"))
        self.page.upload(self.words("File of expenses"), path)
        self.submit()
        self.assertIn(("0101", 100 * yuan), self.expenses())

    def export_expenses(self):
        row = {"period": self.month, "store": "0201", "expense_category": "rent", "amount": 7000, "budget_amount": 5000}
        self.assertEqual(self.ask("approver3", "POST expenses", {"rows": [row], **WHY})[0], 200)

    def till_list(self):
        """A list of the tills that differs from the books, and from all earlier lists."""
        self.listed = 20000 + 100 * next(self.numbers)
        return f"verb,order_no,yuan\ntop_up,T,777\nsale,S,{self.listed // 100}\n"

    def make_days_differ(self):
        file = base64.b64encode(self.till_list().encode()).decode()
        orders = self.ask("approver3", "POST till-lists", {"file": file})[1]["orders"]
        for store in ("0101", "0201"):
            self.assertEqual(self.ask("approver3", f"POST days/{store}/{self.day}/comparison",
                                      {"orders": orders})[1]["state"], "differs")

    export_open_days = export_day = make_days_differ

    def compare_day(self):
        label = "Compare with the tills’ order list"
        self.offer(f"/days?store=0201&day={self.day}", label, "input")
        self.page.upload(self.words(label), self.write("orders.csv", self.till_list()))
        self.page.see(f"¥{self.listed // 100:,}.00", ".el-drawer")
        self.assertIn(self.listed, [order["tills"] for order in self.get(f"days/0201/{self.day}")["orders"]])

    def explain_day(self):
        self.make_days_differ()
        self.begin(f"/days?store=0201&day={self.day}", "Explain")
        self.submit()
        day = self.get(f"days/0201/{self.day}")
        self.assertEqual((day["state"], day["explanation"]["by"]), ("explained", self.user))

    def merchants(self, path="merchants"):
        return {row["merchant"]: row for row in self.get(path)["items"]}

    def write_bill(self, day=None):
        """Sets `merchant`. Returns the file of its bill, with one payment that the books lack."""
        self.merchant = f"1900{next(self.numbers):06}"
        self.post("merchants", channel="wechat", merchant=self.merchant, tender="wechat", top_up_numbers="CZ*")
        line = bill_files.Line("00:00:00", "0101", f"42{self.merchant}", f"CZ{self.merchant}", 20000, 0, 120)
        return self.write("bill.csv", bill_files.wechat(self.merchant, day or self.day, [line]))

    def match_bill(self, day=None):
        self.chain.tribctl("channel", "match", "wechat", str(self.write_bill(day)), token=self.tokens["approver3"],
                           statuses=(0, 5))

    export_merchants = write_bill
    export_bills = export_bill_items = match_bill

    def export_shifts(self):
        """This chain has no counter, so the rows are put where the reports' worker would put them."""
        self.addCleanup(self.chain.sql, "DELETE FROM trib.shift_entry")  # a full books check would report them
        self.chain.sql("""INSERT INTO trib.shift_entry (store, incarnation, seq, shift_incarnation, shift_seq, action,
                lane, business_day, at, amount)
            SELECT store, 1, seq, 1, 1, action, 101, trib.chain_today(), now(), 500
            FROM trib.store, (VALUES (1, 'open'), (2, 'cash_in')) e(seq, action) WHERE code IN ('0101', '0201')""")

    def export_loss_prevention(self):
        """The same for order discounts and day prices, because more sales would change the figures of region 2."""
        self.addCleanup(self.chain.sql, "DELETE FROM trib.report_sum WHERE topic IN ('manual_off', 'day_price')")
        self.chain.sql("""INSERT INTO trib.report_sum (topic, period, store, day, item, n1, n2, n3, n4, n5)
            SELECT topic, 'day', store, trib.chain_today(), item, 1, 50, 0, 0, 0
            FROM trib.store, (VALUES ('manual_off', '7'), ('day_price', '00000005003TEA7')) r(topic, item)
            WHERE code IN ('0101', '0201') ON CONFLICT DO NOTHING""")
        self.chain.sql("""SELECT trib.keep_staff_events(store, '[{"id": 1, "kind": "code_wrong"}]')
            FROM trib.store WHERE code IN ('0101', '0201')""")

    def add_merchant(self):
        merchant = f"1900{next(self.numbers):06}"
        self.begin("/merchants", "Add merchant")
        self.submit(merchant=merchant)
        self.assertIn(merchant, self.merchants())

    def edit_merchant(self):
        self.write_bill()
        self.begin("/merchants", None, ".row-opener", self.merchant)
        self.submit(topUps="TU*")
        self.assertEqual(self.merchants()[self.merchant]["top_up_numbers"], "TU*")

    def upload_bill(self):
        path = self.write_bill()
        self.offer("/bills", "Upload and match")
        self.page.upload(self.words("Bill file"), path)
        self.click("Upload and match")
        self.page.see("¥198.80", ".outcome")
        self.assertIn(self.merchant, self.merchants("bills"))

    def withdraw_bill(self):
        """The bill has a day of its own, because the page folds a long list."""
        day = str(datetime.date.fromisoformat(self.day) - datetime.timedelta(days=1))
        path = f"bills?from={day}&to={day}"
        self.match_bill(day)
        self.begin(f"/{path}", "Withdraw", row=self.merchant)
        self.submit()
        self.assertNotIn(self.merchant, self.merchants(path))

    def explain_bill_item(self):
        self.match_bill()
        self.begin("/bills", None, ".bill-items .row-opener", self.merchant)
        self.submit()
        self.assertEqual([item["by"] for item in self.get("bill-items?state=all")["items"]
                          if item["order_no"] == f"CZ{self.merchant}"], [self.user])

    def change_custody(self, button, field):
        n = next(self.numbers)
        self.begin(f"/custody?quarter={self.quarter}&entity=E0101", button)
        self.submit(**{field: n})
        self.assertIn(("E0101", 100 * n), [(row["entity"], row[field])
                                           for row in self.get(f"custody/{self.quarter}/settings")["items"]])

    def set_custody_rules(self):
        self.change_custody("Set rules", "balance_cap")

    def record_deposit(self):
        self.change_custody("Record deposit", "deposited")

    def trace_custody(self):
        self.begin(f"/custody?quarter={self.quarter}&entity=E0201", "List the accounts in the basis")
        self.page.see("¥658.00", ".custody-accounts")

    def close_month(self):
        n = self.number("SELECT count(*) FROM trib.proposal WHERE kind = 'period'")
        month = f"{2010 + n}-01"
        self.begin(f"/settlements?period={month}", "Close month")
        self.submit()
        self.approve()
        self.assertEqual(self.get(f"periods/{month}")["state"], "closed")

    def download_vouchers(self):
        self.offer(f"/vouchers?month={self.month}&entity=E0201", "Download vouchers")
        self.assertIn(",777.00,", self.page.download(self.words("Download vouchers")).decode("gbk"))
        next(self.page.downloads.iterdir()).unlink()

    def set_account_codes(self):
        code = f"10{next(self.numbers)}"
        self.begin(f"/vouchers?month={self.month}&entity=E0101", "Set account codes")
        self.submit(code0=code)
        self.assertEqual(self.get("voucher-codes")["items"][0]["accounts"]["tender_clearing"], code)

    def check_books(self, button="Run check"):
        def last():
            return (self.get("books/checks")["last"] or {"result": {"entries": 0}})["result"]
        self.open_account()
        before = last()["entries"]
        self.begin("/books-check", button)
        wait_until(lambda: last()["entries"] > before, what="a new result")
        self.page.see(self.words("No differences")[0], ".verdict")
        self.assertEqual(last()["difference"], 0)
        return last()

    def check_books_in_full(self):
        result = self.check_books("Full check")
        self.assertEqual(result["entries_read"], result["entries"])

    def export_differences(self):
        if self.is_first:
            self.chain.sql("UPDATE trib.posting SET credit = credit + 1 WHERE credit = 77700")
            self.ask("approver3", "POST books/check", {"full": True, "wait_s": 0})
            wait_until(lambda: not self.get("books/checks")["running"], what="the end of the check")
            self.chain.sql("UPDATE trib.posting SET credit = credit - 1 WHERE credit = 77701")

    # Exceptions and approvals

    def resolve(self, exception, way):
        self.begin(f"/exceptions?id={exception}", ("Propose: ", way))
        self.submit()
        self.assertEqual(self.approve()["closed"], 1)
        self.assertNotIn(self.get(f"exceptions/{exception}")["state"], ("open", "proposed"))

    def quarantine(self, store="0101"):
        """Returns the exception of a sale that the database has refused."""
        self.open_account(store)
        # The store's return of the reserve would otherwise follow the sale into quarantine.
        wait_until(lambda: len(self.view()["held"]) == 2, what="the reserve at HQ")
        self.chain.sql("ALTER TABLE trib.day_total ADD CONSTRAINT injected CHECK (kind <> 3) NOT VALID")
        try:
            self.sell(store)
            self.chain.wait_booked()
            return self.number("SELECT max(id) FROM book.exception WHERE kind = 'quarantined' AND state = 'open'")
        finally:
            self.chain.sql("ALTER TABLE trib.day_total DROP CONSTRAINT injected")

    def recheck_entry(self):
        self.resolve(self.quarantine(), "Recheck")
        self.assertEqual(self.balance(), 59900)

    def write_off_entry(self):
        self.resolve(self.quarantine(), "Write off")
        self.assertEqual(self.balance(), 59900)

    def void_entry(self):
        exception = self.quarantine(self.start_store())
        self.post(f"stores/{self.store}/revoke", yes=True)
        self.resolve(exception, "Void")
        self.assertEqual(self.balance(), 60000)

    def refund_claim(self):
        self.open_account(self.start_store())
        self.post(f"stores/{self.store}/close", yes=True, home="0101")
        wait_until(lambda: self.hosts()[0]["held"] == 0, what="the return of the store's value")
        self.resolve(self.post("refund-claims", txn=self.top_up)["exception"], "Refund")
        self.assertEqual(self.balance(), 0)

    def close_exception(self):
        (exception,), = self.chain.sql("INSERT INTO trib.exception (kind, evidence) VALUES ('users_differ', '{}')"
                                       " RETURNING id")
        self.resolve(exception, "Close")

    def decide_adjustment(self, who, button, state, balance):
        self.open_account()
        self.post(f"accounts/{self.account}/adjust", who, principal=700)
        self.decide("/approvals", button, state)
        self.assertEqual(self.balance(), balance)

    def approve_proposal(self):
        self.decide_adjustment("approver3", "Approve", "approved", 60700)

    def reject_proposal(self):
        self.decide_adjustment("approver3", "Reject", "rejected", 60000)

    def withdraw_proposal(self):
        if self.role == "admin":
            self.post("users", "admin", name=f"user{next(self.numbers)}")
            self.decide("/users", "Withdraw", "rejected")
        elif self.role == "rule_author":
            self.propose_rules(self.user)
            self.decide("/approvals", "Withdraw", "rejected")
        else:
            self.decide_adjustment(self.user, "Withdraw", "rejected", 60000)

    # Stores and regions

    def new_code(self):
        self.store = f"{next(self.codes):04}"
        return self.store

    def register_store(self):
        """Sets `store`, which has no host."""
        return self.permit(f"stores/{self.new_code()}/enroll", region=1, entity="E0101", name="静安寺店")

    def start_store(self):
        """Sets and returns `store`, whose host runs until the steps end."""
        def stop():
            self.chain.kill(self.chain.store(self.store))
            self.chain.stores().remove(self.chain.store(self.store))
            self.chain._save()
        self.chain.permit = self.permit
        self.chain.add_store(self.new_code(), 1)
        self.addCleanup(stop)
        return self.store

    def change_store(self, button, **values):
        """Returns the store as it is then."""
        self.begin(f"/stores?store={self.store}", button, ".el-drawer button")
        self.submit(**values)
        return self.get(f"stores/{self.store}")

    def hosts(self):
        return self.get(f"stores/{self.store}/incarnations")["items"]

    def add_store(self):
        self.begin("/stores", "Add store")
        self.submit(code=self.new_code(), region=1, entity="E0101", name="湖滨店")
        self.assertIn("trib-store enroll", self.finish("/stores"))
        added = self.get(f"stores/{self.store}")
        self.assertEqual((added["name"]["zh"], added["entity"]), ("湖滨店", "E0101"))

    def add_stores(self):
        first, second = self.new_code(), self.new_code()
        self.begin("/stores", "Add a list")
        self.page.upload(self.words("List of stores (CSV)"), self.write("stores.csv", (
            f"store,region,entity,name,cutoff,manager\n{first},1,E0101,湖滨店,4:30,周敏\n{second},1,E0101,<b>西站店,,\n")))
        self.submit(days=30)
        self.assertIn("湖滨店", self.page.text(".listed-stores"))
        self.approve()
        self.page.move("/stores")
        self.click("Finish")
        self.submit()
        secrets = self.page.texts(".secret")
        self.assertRegex(" ".join(secrets), "^(TRIB-STORE-[A-Z2-7]+ [A-Z2-7]{12} ?){2}$")
        self.expect_sound_page()
        self.click("Save for printing")
        pages = self.expect_file()[1]
        for part in (*secrets, "&lt;b&gt;西站店", "data:image/svg+xml"):
            self.assertIn(part, pages)
        self.click("Done")
        self.assertEqual(self.get(f"stores/{first}")["cutoff_min"], 270)

    def renew_store_code(self):
        old = self.register_store()["token"]
        before = self.change_store("Set up again")
        self.assertRegex(self.finish("/stores"), f"trib-store enroll (?!{old})TRIB-STORE-")
        self.assertEqual(self.get(f"stores/{self.store}"), before)

    def edit_store(self):
        self.register_store()
        store = self.change_store("Edit", name="人民广场店", name_en="People’s Square", phone="021-6321 0000",
                                  city="上海", hours="7:00-02:00")
        self.assertEqual((store["city"], store["hours"]), ("上海", [420, 1560] * 7))
        self.assertEqual((store["name"], store["phone"]), ({"zh": "人民广场店", "en": "People’s Square"}, "021-6321 0000"))

    def move_store(self):
        self.start_store()
        self.assertEqual(self.change_store("Move", region=3)["region"], 3)

    def remove_store(self):
        self.register_store()
        self.assertEqual(self.change_store("Remove")["error"]["code"], "not_found")

    def close_store(self):
        self.assertEqual(self.change_store("Close store", home="0101", code=self.start_store())["state"], "closed")

    def export_promotions(self):
        """This chain has no trib-crm, so one member of each region gets only the row of a reward."""
        self.addCleanup(self.chain.sql, "DELETE FROM trib.reward WHERE campaign = 'welcome'")
        self.chain.sql("INSERT INTO trib.reward (no, account, given_on, bonus, points, campaign)"
                       " SELECT DISTINCT ON (region) -region, account, trib.chain_today() - 1, 500, 0, 'welcome'"
                       " FROM trib.account JOIN trib.store ON store = home_store"
                       " WHERE code IN ('0101', '0201') AND merged_into IS NULL ON CONFLICT DO NOTHING")

    def export_price_changes(self):
        """A real change would alter the figures of region 2, so each store's sale S gets only its row in the sums."""
        self.chain.sql("INSERT INTO trib.report_sum (topic, period, store, day, item, n1, n2, n3, n4, n5)"
                       " SELECT 'price_change', 'day', store, business_day, repeat('0', 30), incarnation, seq,"
                       " 1, 15000, 12000 FROM trib.entry WHERE order_no = 'S' ON CONFLICT DO NOTHING")

    def add_employee(self):
        number = str(next(self.numbers) + 700)
        self.begin("/staff?store=0201", "Add employee")
        self.submit(staff=number, name="李娜")
        if self.role == "regional_manager":
            self.approve()
        self.assertIn(number, [employee["staff"] for employee in self.get("stores/0201/staff")["items"]])

    def keep_staff(self):
        def change(button, **values):
            self.page.move("/staff?store=0201")
            self.click(button, ".staff button", row=number)
            self.submit(**values)

        number = str(next(self.numbers) + 800)
        self.post("stores/0201/staff", self.user, staff=number, name="李娜", rights=["manage"])
        self.offer("/staff?store=0201", "Change", ".staff button")
        change("Change", name="王芳")
        change("Code")
        self.assertRegex(self.finish("/staff"), "^[A-Z2-7]{12}$")
        change("Disable")
        employee, = (row for row in self.get("stores/0201/staff")["items"] if row["staff"] == number)
        self.assertEqual((employee["name"], employee["rights"], employee["state"]), ("王芳", ["manage"], "disabled"))

    def revoke_host(self):
        store = self.change_store("Revoke host", code=self.start_store())
        self.assertEqual((store["state"], self.hosts()[0]["state"]), ("fenced", "revoked"))

    def replace_host(self):
        self.change_store("Replace host", code=self.start_store(), is_ready="yes")
        self.assertIn("trib-store enroll", self.finish("/stores"))
        self.assertEqual(self.get(f"stores/{self.store}")["state"], "fenced")

    def replace_lost_host(self):
        """The dialog with the new host's codes offers the release, and stays open."""
        self.open_account(self.start_store())
        self.chain.cut(self.chain.store(self.store), "reset")
        wait_until(lambda: self.get(f"stores/{self.store}")["state"] == "offline")
        self.change_store("Replace host", code=self.store)
        self.approve()
        self.page.move("/stores")
        self.click("Finish")
        self.submit()
        self.type("Reason for the release", "its disk is broken")
        self.click("Release", ".change-result button")
        self.page.see(self.words("The release awaits approval.")[0], ".change-result")
        self.assertIn("trib-store enroll", self.page.text(".secret"))
        self.click("Done")
        self.approve()
        wait_until(lambda: self.hosts()[0]["held"] == 0, what="the release")

    def pair_till(self):
        self.start_store()
        self.change_store("Pair a till", lane=7, label="左侧", manager="true")
        code, host = self.finish("/stores"), self.chain.store(self.store)
        self.chain.wait_settings(self.store)
        self.assertEqual(http(f"{host['url']}/v1/pair", "POST", body={"code": code})[2]["lane"], 7)

    def issue_manager_codes(self):
        """This chain has no domain, so the test writes the request that makes a store a hosted one."""
        self.register_store()
        self.post(f"stores/{self.store}/staff", staff="1", name="周敏", rights=["manage"])
        request = pathlib.Path(self.chain.hq()["data"], "hosted", self.store)
        request.parent.mkdir(exist_ok=True)
        request.write_text("a code", "ascii")
        self.addCleanup(request.unlink)
        self.begin("/stores", "Hosted stores’ codes")
        self.submit()
        self.assertIn("周敏", self.page.text(".listed-stores"))
        self.approve()
        self.page.move("/stores")
        self.click("Finish")
        self.submit()
        self.click("Save as CSV")
        self.expect_file()
        self.click("Done")

    def accept_host(self):
        """tribctl proposes this, and the page finishes it."""
        self.chain.sql("INSERT INTO trib.incarnation_request (store, incarnation, sign_key, host) SELECT store, 1,"
                       f" sha256(code::bytea), 'copy' FROM trib.store WHERE code = '{self.start_store()}'")
        self.approve(self.post(f"stores/{self.store}/accept", self.user, host="copy"))
        self.begin("/stores", "Finish")
        self.submit()
        self.assertEqual(self.get(f"stores/{self.store}")["state"], "fenced")

    def revoke_earlier_host(self):
        old = self.chain.store(self.start_store())
        self.chain.kill(old)
        self.chain.new_host(old, self.permit(f"stores/{self.store}/replace", yes=True)["code"])
        self.change_store("Revoke", code=self.store)
        self.assertEqual([host["state"] for host in self.hosts()], ["revoked", "active"])

    def release_value(self):
        self.open_account(self.start_store())
        self.post(f"stores/{self.store}/revoke", yes=True)
        self.change_store("Release")
        self.approve()
        wait_until(lambda: self.hosts()[0]["held"] == 0, what="the release")

    def regions(self):
        return {row["name"] if isinstance(row["name"], str) else row["name"]["zh"]: row["region"]
                for row in self.get("store-names")["regions"]}

    def register_region(self):
        """Returns the name of a region that has no relay."""
        name = f"西南{next(self.numbers)}区"
        self.permit(f"regions/{max(self.regions().values()) + 1}/enroll", name=name)
        return name

    def add_region(self):
        name = f"华南{next(self.numbers)}区"
        self.begin("/stores", "Add region")
        self.submit(name=name)
        self.assertIn("trib-relay enroll", self.finish("/stores"))
        self.assertIn(name, self.regions())

    def rename_region(self):
        name = self.register_region()
        self.begin("/stores", "Rename", row=name)
        self.submit(name=f"大{name}")
        self.assertIn(f"大{name}", self.regions())

    def renew_relay_code(self):
        self.begin("/stores", "New enrolment code", row=self.register_region())
        self.submit()
        self.assertIn("trib-relay enroll", self.finish("/stores"))

    def replace_relay(self):
        self.begin("/stores", "Replace relay")
        self.submit()
        self.assertIn("trib-relay enroll", self.finish("/stores"))

    def set_quota(self):
        limit = 20000 + next(self.numbers)
        self.begin("/quotas?store=0201", None, ".quotas tr:first-child .row-opener")
        self.submit(amount=limit)
        self.approve()
        quota = next(row for row in self.get("quotas?store=0201")["items"] if row["quota"] == "queued")
        self.assertEqual(quota["limit"], limit * (100 if quota["unit"] == "fen" else 1))

    def targets(self):
        return {ring["target"] for ring in self.get("fleet")["rings"]}

    def upgrade_ring(self):
        version = f"0.0.{next(self.numbers)}"
        self.begin("/upgrades", "Upgrade a ring")
        self.submit(version=version)
        self.approve()
        self.assertIn(version, self.targets())

    def move_hosts(self):
        self.post("fleet/stop")
        self.post("fleet/move", ring=1, stores=["0101"], relays=[1])
        self.begin("/upgrades", "Move hosts")
        self.submit(stores="0101", relays="1")
        self.assertEqual([host["host"] for host in self.get("fleet/hosts?ring=0")["items"]], ["relay-1", "0101"])

    def stop_upgrade(self):
        self.approve(self.post("fleet/upgrade", ring=1, version="0.0.1"))
        self.begin("/upgrades", "Stop the upgrade")
        self.submit()
        self.assertEqual(self.targets(), {None})

    def wait_ends_by_confirming_the_restart(self):
        """Its name makes it a late test, because all roles must sign in again."""
        closed = self.chain.store("0301")
        self.page.close_windows(*self.page.windows)
        self.renew_totp()
        restart_all_but(self.chain, closed)
        self.addCleanup(self.chain.start, closed)
        wait_until(lambda: "books_no_watermark" in str(self.get("doctor")))
        self.begin("/doctor", "Confirm the restart")
        self.submit()
        wait_until(lambda: not re.search("HQ asks the relays|总部正在向各中继核实", self.page.text()))
        self.assertEqual(self.get("health")["books"], "verified")

    # Privacy

    def publish_notice(self):
        text = f"Notice {next(self.numbers)}"
        self.begin("/privacy", "Edit the notice")
        self.submit(zh=text, en=text)
        self.assertEqual(self.get("privacy-notice")["en"], text)

    def set_retention(self):
        self.begin("/privacy", "Set the period")
        self.click("Next")
        self.page.see(self.words("Confirm the retention period")[0])
        self.submit()
        self.assertNotEqual(self.get("retention")["years"], 3)
        self.approve()
        self.assertEqual([self.get("retention")[name] for name in ("years", "retention_state")], [3, "announced"])
        self.post("retention/stop")

    def stop_retention(self):
        self.approve(self.post("retention", years=5))
        self.begin("/privacy", "Stop erasing")
        self.submit()
        self.assertEqual(self.get("retention")["years"], 0)

    # Alerts

    def recipients(self):
        return {row["name"]: row for row in self.get("alert-recipients")["items"]}

    def add_recipient(self):
        name = f"it{next(self.numbers)}x"
        self.approve(self.post("alert-recipients", name=name, via="wecom", url="https://robot.example/send"))
        return name

    def set_recipient(self):
        name = self.add_recipient()
        self.begin("/alerts", "Change", row=name)
        self.submit(via="mail", url="smtps://mail.example", mail_to="it@example.cn", mail_from="hq@example.cn",
                    secret="a password", region=1)
        self.approve()
        row = self.recipients()[name]
        self.assertEqual((row["destination"], row["region"]), ("it@example.cn (mail.example)", 1))

    def remove_recipient(self):
        name = self.add_recipient()
        self.begin("/alerts", "Remove", row=name)
        self.submit()
        self.approve()
        self.assertNotIn(name, self.recipients())

    def try_recipient(self):
        name = self.add_recipient()
        self.begin("/alerts", "Test", row=name)
        self.click("Submit")
        wait_until(lambda: not self.page.texts(".change-form"), what="an answer to the form")
        self.assertEqual(self.recipients()[name]["delivery"], "testing")

    # Users

    def invite(self, role="support"):
        """Sets `name`. Returns the new user's invitation."""
        self.name = f"user{next(self.numbers)}x"
        more = {"regions": [2]} if role == "regional_manager" else {}
        return self.permit("users", "admin", name=self.name, role=role, **more)["invitation"]

    def accept(self, invitation):
        """Returns the user whom the invitation or its link admits, if any."""
        body = {"invitation": invitation.rpartition("code=")[2], "password": self.password}
        return http(f"{self.chain.hq()['url']}/v1/invitation", "POST", None, body)[2]

    def change_user(self, button, **values):
        self.begin("/users", button, row=self.name)
        self.submit(**values)

    def import_cards(self):
        card_no, path = f"77{next(self.numbers):06}", pathlib.Path(self.chain.dir, "old.csv")
        path.write_text(f"卡号,门店,余额\n{card_no},0101,5\n", "utf-8")
        self.offer("/import", "The old system’s export", "input")
        self.page.upload(self.words("The old system’s export"), path)
        self.click("Start the import")
        self.submit()
        proposal, = (p for p in self.get("proposals")["items"] if p["subject"]["kind"] == "import")
        self.post(f"proposals/{proposal['id']}/approve", "approver2")
        self.click("Start the import")
        self.submit()
        self.page.see(self.words("No card is left to import.")[0], ".import-plan")

    def add_user(self):
        name = f"王芳{next(self.numbers)}"
        self.begin("/users", "Add user")
        self.fill(name=name, role="regional_manager")
        self.click(None, ".form-choices label:nth-of-type(2)")
        self.submit()
        user = self.accept(self.finish("/users"))
        self.assertEqual((user["name"], user["regions"]), (name, [2]))

    def change_role(self):
        invitation = self.invite()
        self.change_user("Change role", role="auditor")
        self.assertEqual(self.finish("/users"), "")
        self.assertEqual(self.accept(invitation)["role"], "auditor")

    def reset_user(self):
        old = self.invite()
        self.change_user("Reset sign-in")
        self.assertEqual([self.accept(one).get("name") for one in (self.finish("/users"), old)], [self.name, None])

    def disable_user(self):
        invitation = self.invite()
        self.change_user("Disable")
        self.assertIn("error", self.accept(invitation))

    def enable_user(self):
        self.invite()
        self.post(f"users/{self.name}/disable", "admin")
        self.change_user("Enable")
        self.assertEqual(self.accept(self.finish("/users"))["name"], self.name)

    def set_own_credentials(self):
        """As a new user of the role. An approver must set up TOTP before anything else."""
        page, url, codes = self.page, self.chain.hq()["url"], []

        def choose(password):
            self.type("New password", password)
            self.type("Confirm new password", password + Keys.ENTER)

        def confirm(button):
            self.click(button)
            self.type("Current password", self.password + ("" if codes else Keys.ENTER))
            if codes:
                self.type("Verification or recovery code", codes.pop() + Keys.ENTER)

        def secret():
            return wait_until(lambda: page.text(".secret"), what="a secret")

        self.offer("/security", "Change password")
        invitation = self.invite(self.role)
        self.addCleanup(self.page.close_windows, "anonymous")
        self.enter("anonymous")
        self.click("I have an invitation")
        self.type("Invitation code", invitation)
        choose(self.password)
        if self.role != "operations":
            page.settle()
            page.click_in_user_menu(self.words("Sign-in and security"))
            confirm("Set up")
        self.type("Code from your authenticator app", totp_code(secret().replace(" ", "")) + Keys.ENTER)
        self.click("Save as a file")
        codes += self.expect_file()[1].split()
        self.expect_sound_page()
        self.click("I have saved them")
        page.click_in_user_menu(self.words("Sign-in and security"))
        confirm("Create new token")
        self.assertEqual(http(f"{url}/v1/session", "GET", secret())[2]["name"], self.name)
        confirm("Change password")
        choose(f"another {self.password}")
        page.see(self.words("Your password has been changed.")[0])
        self.assertEqual(http(f"{url}/v1/session", "POST", None, {
            "user": self.name, "password": f"another {self.password}", "code": codes.pop()})[0], 201)

    def sign_out_and_in(self):
        if len(self.page.recovery_codes["approver1"]) < 6:
            self.renew_totp()
            self.page.close_windows("operations")  # new TOTP ends that user's sessions
        self.enter(self.role)
        self.page.js("sessionStorage.sent = ''")
        self.is_offered = True
        url = (self.chain.relay(2) if self.role == "at_relay" else self.chain.hq())["url"]
        for button in ("Sign out", "Sign out everywhere"):
            headers = {"Trib-Console": "click", "Cookie": "{name}={value}".format(**self.page.driver.get_cookies()[0])}
            self.assertEqual(http(f"{url}/v1/session", headers=headers)[0], 200)
            self.page.click_in_user_menu(self.words(button))
            wait_until(lambda: self.page.texts(".sign-in"), what="the form")
            self.assertEqual(http(f"{url}/v1/session", headers=headers)[0], 401)
            self.sign_in(self.user)
