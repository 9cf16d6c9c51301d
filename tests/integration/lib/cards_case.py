"""What the tests of cards and of taking over share."""

import time

from harness import Chain, http, wait_until, with_transit
from hq_case import WHY
from incarnations_case import IncarnationsCase
from tills import owner_for

TODAY = time.strftime("%Y-%m-%d")


class Cards:
    """Calls for a IncarnationsCase."""

    def hq(self, path, expect=200, **body):
        """POST to HQ; the answer must be in its contract."""
        return self.at_hq("POST", path, {**WHY, **body}, expect)

    def at_hq(self, method, path, body=None, expect=200):
        hq = self.chain.hq()
        status, _, answer = http(f"{hq['url']}/v1/{path}", method, hq["token"], body, None, 60)
        if status >= 500:
            self.chain.show_logs()
        self.assertEqual(answer["error"]["code"] if "error" in answer else status, expect, answer)
        return answer

    def change(self, host, what, expect=200, **body):
        """Ask for a change as the store's manager."""
        return self.order(host, f"cards/{what}", expect, **body)

    def number(self):
        return f"6100{next(self.numbers):06d}"

    def cashier(self, host):
        """The host, with the token of a cashier's lane."""
        code = self.chain.tribctl("lane", "pair", "--lane", "2", node=host)["code"]
        return {**host, "token": http(f"{host['url']}/v1/pair", "POST", body={"code": code})[2]["token"]}

    def booked_card(self, host, paid, **more):
        card = self.number()
        self.call(host, "cards", card_no=card, **{**owner_for(paid), **more})
        self.top_up(host, card, paid)
        self.wait_for(host)
        return card

    def seen(self, host, card):
        """The card's account as that store knows it."""
        return self.call(host, "cards/search", 200, card_no=card)["accounts"][0]

    def account(self, card):
        return self.at_hq("POST", "accounts/search", {"card_no": card})["items"][0]["account"]

    def balance(self, account):
        """(principal, bonus, points) in the books."""
        got = with_transit(self.at_hq("GET", f"accounts/{account}"))
        return got["principal"], got["bonus"], got["points"]

    def wait_balance(self, account, *expected):
        try:
            wait_until(lambda: self.balance(account)[:len(expected)] == expected)
        except AssertionError:
            self.chain.show_logs()
            self.assertEqual(self.balance(account)[:len(expected)], expected)

    def heal(self, host):
        self.chain.heal(host)
        wait_until(lambda: self.chain.is_online(host))
        self.wait_for(host)

    def take(self, *rows, **more):
        """Import a page; returns its items."""
        return self.hq("imports", rows=rows, **more)["items"]


class CardsCase(Cards, IncarnationsCase):
    """Tills wait long for HQ, so that a busy machine changes no answer."""

    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=2, regions=2, online_wait_ms=8000))

    def assert_noticed(self, table, change, back):
        """The proof of the books notices this UPDATE."""
        self.chain.wait_summed()
        self.chain.sql(f"UPDATE trib.{table} SET {change}")
        status, output = self.chain.tribctl_status("books", "check")
        self.chain.sql(f"UPDATE trib.{table} SET {back}")
        self.assertEqual(status, 5, (change, output))
