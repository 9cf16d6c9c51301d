"""`tribctl renewal` and the doctor show the renewals of one month. Each error is seeded by SQL, and then taken back."""

import contextlib
import csv
import re

import pytest

from harness import wait_until
from message_case import as_uuid
from renewal_case import PRICE, RenewalCase

EXIT_DIFFERENCE = 5


@pytest.mark.extended
class Monitoring(RenewalCase):
    """It is 04-01. `late` is paid until 04-07, and `mute` gets no message."""

    members = None

    def setUp(self):
        if Monitoring.members is not None:
            return
        m = Monitoring.members = {
            "paid": self.subscriber(), "alipay": self.subscriber("alipay"),
            "failed": self.subscriber(faults=["decline"] * 2), "pending": self.subscriber(faults=["pending"]),
            "mute": self.subscriber("alipay"), "cancelled": self.subscriber(), "forgotten": self.subscriber()}
        self.providers.faults[m["mute"]["phone"]] = "refuse"
        self.go_to("03-08")
        m["late"] = self.subscriber("stored_value", paid=3000)
        for day in ("03-15", "03-22", "03-24"):
            self.go_to(day)
        self.chain.tribctl("renewal", "cancel", m["cancelled"]["id"])
        for day in ("03-29", "03-31"):
            self.go_to(day)
        self.assertEqual(self.call("POST", f"/v1/accounts/{m['forgotten']['account']}/member/forget",
                                   {"reason": "a test"})[0], 200)
        self.go_to("04-01")
        wait_until(lambda: not self.chain.sql(f"SELECT 1 FROM crm.subscription WHERE id = '{m['forgotten']['id']}'"))

    def listed(self, *options):
        names = {member["id"]: name for name, member in self.members.items()}
        return {names[s["id"]]: s["reason"] for s in self.chain.tribctl("renewal", "list", *options)}

    def differences(self):
        names = {member["account"]: name for name, member in self.members.items()}
        found = self.chain.tribctl("renewal", "check", statuses=(0, EXIT_DIFFERENCE))["differences"]
        return [f"{d['kind']} {names[d['account']]}" for d in found]

    @contextlib.contextmanager
    def seeded(self, name, table, change, where="true"):
        """Change a member's rows by `change`, in which WHERE stands for their condition."""
        member = self.members[name]
        own = f"subscription = '{member['id']}'" if table == "crm.renewal_attempt" else (
            f"account = '{as_uuid(member['account'])}'")
        (columns,), = self.chain.sql(f"SELECT string_agg(attname, ', ') FROM pg_attribute WHERE attgenerated = ''"
                                     f" AND attrelid = '{table}'::regclass AND attnum > 0 AND NOT attisdropped")
        begin = "SET session_replication_role = replica;"  # no foreign key cascades
        self.chain.sql(f"{begin} CREATE TABLE public.kept AS SELECT {columns} FROM {table} WHERE {own};"
                       + change.replace("WHERE", f"WHERE {own} AND {where}"))
        try:
            yield
        finally:
            self.chain.sql(f"{begin} BEGIN; DELETE FROM {table} WHERE {own}; INSERT INTO {table} ({columns})"
                           " OVERRIDING SYSTEM VALUE SELECT * FROM public.kept; DROP TABLE public.kept; COMMIT")

    def wait_gauge(self, name, value):
        wait_until(lambda: re.search(rf"^tributary_crm_{name}\S* {value}$", self.metrics(), re.M), 30,
                   f"{name} is {value}, which")

    # The lists

    def test_each_view_has_its_subscriptions_with_their_reasons(self):
        views = {view: self.listed("--view", view) for view in ("due", "paid", "failed", "pending", "cancelled")}

        (declined,), = self.chain.sql("SELECT reason FROM crm.renewal_attempt WHERE outcome = 'failed'"
                                      " ORDER BY id DESC LIMIT 1")
        self.assertTrue(declined)
        self.assertEqual(views, {
            "due": {"late": None, "mute": None, "failed": declined},
            "paid": {"paid": None, "alipay": None}, "failed": {"failed": declined},
            "pending": {"pending": None}, "cancelled": {"cancelled": "cancelled"}})
        self.assertEqual(self.listed("--account", self.members["late"]["account"]), {"late": None})

    def test_a_cursor_leads_through_all_subscriptions(self):
        first = self.call("GET", "/v1/crm/renewals?limit=4")[1]
        second = self.call("GET", f"/v1/crm/renewals?limit=4&cursor={first['next']}")[1]

        self.assertEqual(([s["id"] for s in first["items"] + second["items"]], second["next"]),
                         (sorted(m["id"] for name, m in self.members.items() if name != "forgotten"), None))

    def test_a_subscription_is_shown_with_its_notices_and_attempts(self):
        shown = self.chain.tribctl("renewal", "show", self.members["paid"]["id"])

        self.assertEqual([(n["template"], n["state"]) for n in shown["notices"]],
                         [("renewal-paid", "sent"), ("renewal-notice", "sent")])
        self.assertEqual([(a["outcome"], a["amount"]) for a in shown["attempts"]], [("paid", PRICE)])
        self.assertRegex(self.chain.tribctl_status("--lang", "zh", "renewal", "show", shown["id"])[1],
                         r"(?s)扣款记录.*已扣款")

    def test_the_csv_has_the_id_that_the_other_commands_take(self):
        text = self.chain.tribctl_status("renewal", "list", "-o", "csv")[1]
        rows = csv.DictReader(text.lstrip("\ufeff").splitlines())

        self.assertIn(self.members["paid"]["id"], [row["id"] for row in rows])

    def test_a_cancellation_names_its_user_terminates_the_agreement_and_can_be_repeated(self):
        member = self.members["cancelled"]

        again = self.chain.tribctl("renewal", "cancel", member["id"])

        self.assertEqual((again["state"], again["ended_at"][:10], again["attempts"]), ("ended", "2027-03-24", []))
        self.assertTrue(again["ended_by"])
        self.assertEqual(self.gateways.agreements[member["id"]]["state"], "terminated")

    def test_bad_input_and_another_member_s_subscription_are_refused(self):
        own = f"/v1/crm/accounts/{self.members['paid']['account']}/renewals"

        statuses = [self.call("POST", f"{own}/{code}/cancel", {})[0] for code in (self.members["late"]["id"], "z" * 32)]
        statuses += [self.call("GET", f"/v1/crm/{path}")[0] for path in (
            "renewals/x", "renewals?view=x", "renewals?cursor=x", "renewals?x=1", "renewal-check?days=0")]

        self.assertEqual((statuses, self.row(self.members["late"], "state")), ([404] * 3 + [400] * 4, ("active",)))

    # The check

    def test_work_under_way_and_a_forgotten_member_are_no_differences(self):
        self.assertEqual(self.periods(self.members["forgotten"]), ["04-01 04-30 2500"])
        self.assertEqual(self.chain.tribctl("renewal", "check"),
                         {"subscription_count": 6, "attempt_count": 5, "difference_count": 0, "differences": []})

    def test_a_sale_on_its_way_to_the_books_is_no_difference(self):
        with self.seeded("paid", "trib.membership", "DELETE FROM trib.membership WHERE", "first_day = '2027-04-01'"), \
                self.changed("UPDATE crm.payment SET txn = txn || '000'", "UPDATE crm.payment SET txn = left(txn, -3)"):
            self.assertEqual(self.differences(), [])

    @contextlib.contextmanager
    def changed(self, change, undo):
        self.chain.sql(change)
        try:
            yield
        finally:
            self.chain.sql(undo)

    def test_each_seeded_error_is_found(self):
        second = ("INSERT INTO crm.payment (number, order_no, subscription, account, gateway, amount, created_at,"
                  " state, step) SELECT left(number, -1) || 1, order_no, subscription, account, gateway, amount,"
                  " created_at, state, step FROM crm.payment WHERE")
        notice = "template = 'renewal-notice'"
        for kinds, name, table, change, *where in (
            ("payment_without_sale", "paid", "trib.membership", "DELETE FROM trib.membership WHERE"),
            ("attempt_without_payment sale_without_payment", "alipay", "crm.payment", "DELETE FROM crm.payment WHERE"),
            ("paid_twice payment_without_attempt", "paid", "crm.payment", second),
            ("amount_differs", "paid", "crm.payment", "UPDATE crm.payment SET amount = 2600 WHERE"),
            ("charge_before_notice", "paid", "crm.outbox", "UPDATE crm.outbox SET ended_at = now() WHERE", notice),
            ("charge_without_notice", "paid", "crm.outbox", "DELETE FROM crm.outbox WHERE", notice),
            *(("charge_without_notice", "paid", "crm.outbox",
               f"UPDATE crm.outbox SET ended_at = '2027-{day} 12:00+08' WHERE", notice) for day in ("03-16", "03-27")),
            ("due_without_cycle", "late", "crm.subscription", "UPDATE crm.subscription SET notice = NULL WHERE"),
            ("due_without_cycle", "late", "crm.subscription",
             "UPDATE crm.subscription SET paid_until = '2027-03-07', due_at = now() + '40 hours' WHERE"),
        ):
            with self.subTest(change), self.seeded(name, table, change, *where):
                self.assertEqual(self.differences(), [f"{kind} {name}" for kind in kinds.split()])
                self.assertEqual(self.chain.tribctl_status("renewal", "check")[0], EXIT_DIFFERENCE)

    # The doctor

    def test_the_doctor_reports_a_notice_and_an_attempt_after_a_day(self):
        self.wait_gauge("renewal_notices_unsent", 1)
        self.wait_gauge("renewals_pending", 1)

        self.assertLessEqual({"crm_renewal_notices", "crm_renewals_pending"}, set(self.findings()))

    def test_the_doctor_reports_a_limit_below_a_coming_day_s_renewals(self):
        self.chain.set_quota("fetched", PRICE - 1)
        self.wait_gauge("renewal_limit_short", 1)
        found = self.findings()["crm_renewal_limit"]["found"]
        self.chain.set_quota("fetched", PRICE)

        self.wait_gauge("renewal_limit_short", 0)
        self.assertRegex(found, r"2027-04-07.* 25\.00 .* 24\.99")

    def test_the_doctor_reports_a_worker_that_cannot_commit(self):
        with self.changed(f"""UPDATE crm.subscription SET due_at = now() - interval '16 minutes'
                              WHERE id = '{self.members["paid"]["id"]}';
                              ALTER TABLE crm.subscription ADD CONSTRAINT stop CHECK (false) NOT VALID""",
                          "ALTER TABLE crm.subscription DROP CONSTRAINT stop"):
            self.wait_gauge("renewals_stopped", 1)
            self.assertIn("crm_renewals_stopped", self.findings())

        self.wait_gauge("renewals_stopped", 0)

    def test_the_doctor_names_the_obstacle(self):
        self.chain.set_clock("crm", self.gateways.ahead_s + 2 * 3600)
        try:
            self.wait_gauge("renewals_stopped", 1)
            self.assertIn("时钟", self.findings()["crm_renewals_held"]["found"])
        finally:
            self.chain.set_clock("crm", self.gateways.ahead_s)

        self.wait_gauge("renewals_stopped", 0)
