"""A counter in the sample chain's history. It calls the agent as the page does, with a store's manager signed in."""

import secrets

from counter import MANAGER
from sample_staff import APPROVER
from sample_till import Till
from web import call


class Counter(Till):
    """Its orders go into the figures of the store's till, so that the day's close agrees."""

    def __init__(self, till, staff):
        """Pairs a browser with the store of that till."""
        super().__init__(till.chain, till.store.code, {"days": till.days, "lines": till.lines})
        self.till, self.cookie = till, ""
        self.pin = "".join(secrets.SystemRandom().sample("01235678", 6))  # these digits make no run of six
        code = staff.run(APPROVER, "staff", "code", self.store.code, MANAGER, reason=("A new tablet", "新购平板"))["code"]
        self.chain.wait_settings(self.store.code)
        self.lane = self.post("pair", code=code, pin=self.pin)["lane"]

    def call(self, path, body, method="POST"):
        url = self.chain.store(self.store.code)["url"]
        headers = {"Trib-Console": "1", "Origin": url, "Cookie": self.cookie}
        if "order_no" not in body:
            headers["Idempotency-Key"] = secrets.token_hex(12)
        answer = call(f"{url}/v1/{path}", method, None, body, headers, timeout=60)
        self.cookie = answer[1].get("Set-Cookie", self.cookie).split(";")[0]
        return answer

    def sign_in(self):
        """Each event begins with this."""
        self.set_time(self.till.now)
        self.post("session", staff=MANAGER, pin=self.pin)

    def unpair(self):
        self.call(f"lanes/{self.lane}", {}, "DELETE")
