"""One trib-store alone, enrolled by a test helper: it has no relay to reach, and works offline."""

import http.client
import json
import os
import shutil
import signal
import subprocess
import unittest
import urllib.parse

from harness import BUILD, end_daemon, http as call, keep_logs, scratch_dir, wait_until
from process import children

STORE = os.path.join(BUILD, "store-agent/trib-store")
ENROL = os.path.join(BUILD, "tests/unit/store/make-enrolment")
NEXT_STORE = os.path.join(BUILD, "tests/unit/store/trib-store-ahead-{}")  # by 1 or 2 releases: next_schema.c


def replay_of(answer):
    """The answer as it is when the request is repeated."""
    if "error" in answer:
        return {"error": replay_of(answer["error"])}
    return {**answer, "replayed": True}


class Store:
    """One trib-store in a scratch folder. `settings` are further lines of its configuration, `data`
    is a data folder elsewhere, and `before` is put in front of the command line at each start.
    Lanes have no rate limit unless the settings say so, because tests call faster than tills."""

    def __init__(self, settings="", data=None, before=()):
        self.dir = scratch_dir()
        self.data = data or os.path.join(self.dir, "data")
        self.before = before
        self.config = os.path.join(self.dir, "store.conf")
        self.process = None
        self.endpoints = {}
        subprocess.run([ENROL, self.data, "0107"], check=True, timeout=30)
        if "lane_rate" not in settings:
            settings += "lane_rate = 0\n"
        with open(self.config, "w", encoding="ascii") as f:
            f.write(f"[store]\ndata_dir = {self.data}\nhttp_listen = 127.0.0.1:0\n"
                    f"{settings}")
        self.start()
        self.token = self.pair(1, manager=True)

    def start(self, fault=None, before=(), program=STORE):
        """Start the store, with `before` in front of its command line, and wait until it serves."""
        before = before or self.before
        endpoints = os.path.join(self.data, "endpoints.json")
        if os.path.exists(endpoints):
            os.unlink(endpoints)
        env = {**os.environ, **({"TRIB_FAULT": fault} if fault else {})}
        with open(os.path.join(self.dir, "log"), "ab") as log:
            self.process = subprocess.Popen([*before, program, "--config", self.config],
                                            env=env, stdin=subprocess.DEVNULL, stdout=log,
                                            stderr=log)
        children.append(self.process)
        wait_until(lambda: os.path.exists(endpoints) or self.process.poll() is not None, 20,
                   "the store's start")
        if self.process.poll() is not None:
            raise AssertionError(self.log())
        with open(endpoints, encoding="ascii") as f:
            self.endpoints = json.load(f)
        self.url = self.endpoints["http"]
        with open(os.path.join(self.data, "admin.token"), encoding="ascii") as f:
            self.admin = f.read().strip()

    def stop(self, number=signal.SIGTERM):
        """Stop the store; returns its exit status."""
        self.process.send_signal(number)
        return self.process.wait(timeout=20)

    def close(self):
        end_daemon(self.process)
        keep_logs(self.dir)
        shutil.rmtree(self.dir, ignore_errors=True)

    def log(self):
        with open(os.path.join(self.dir, "log"), encoding="utf-8", errors="replace") as f:
            return f.read()

    def pair(self, lane, **more):
        """Pair a till; returns its token. `more`: what the lane may do."""
        status, _, answer = self.manage("POST", "/v1/lanes/pair", {"lane": lane, **more})
        assert status == 201, answer
        status, _, answer = call(self.url + "/v1/pair", "POST", body={"code": answer["code"]})
        assert status == 201 and answer["lane"] == lane, answer
        return answer["token"]

    def till(self, method, path, body=None, key=None, headers=None):
        headers = {**(headers or {}), **({"Idempotency-Key": key} if key else {})}
        return call(self.url + path, method, self.token, body, headers)

    def manage(self, method, path, body=None):
        return call(self.url + path, method, self.admin, body)

    def raw(self, path, data, headers=None):
        """POST bytes unchanged; returns (status, JSON)."""
        parts = urllib.parse.urlsplit(self.url)
        connection = http.client.HTTPConnection(parts.hostname, parts.port, timeout=10)
        try:
            connection.request("POST", path, data,
                               {"Authorization": f"Bearer {self.token}", **(headers or {})})
            answer = connection.getresponse()
            return answer.status, json.loads(answer.read() or b"null")
        finally:
            connection.close()

    def fill(self, card, paid, **more):
        """Issue a card and top it up; returns its account."""
        status, _, answer = self.till("POST", "/v1/cards", {"card_no": card, **more})
        assert status == 201, answer
        status, _, top_up = self.till("POST", "/v1/top-ups", {
            "order_no": f"fill-{card}", "card_no": card, "paid": paid, "tender": "cash"})
        assert status == 201, top_up
        return answer["account"]

    def verified(self):
        """Verify the journal; returns how many entries it has."""
        status, _, answer = self.manage("POST", "/v1/journal/verify")
        assert status == 200 and answer["ok"] and answer["differences"] == [], answer
        return answer["entries"]


class Case(unittest.TestCase):
    """One store for the class."""

    @classmethod
    def setUpClass(cls):
        cls.store = Store()
        cls.addClassCleanup(cls.store.close)

    def assertError(self, got, status, code, param=None):
        self.assertEqual((got[0], got[-1]["error"]["code"]), (status, code), got)
        self.assertEqual(got[-1]["error"].get("param"), param, got)
        self.assertEqual(set(got[-1]["error"]["message"]), {"zh", "en"})
