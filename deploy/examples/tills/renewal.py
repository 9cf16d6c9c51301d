#!/usr/bin/python3
"""Receives the webhook `renewal.due`, charges the member's bank card with your program, and sells the membership.

usage: STORE=http://127.0.0.1:7311 TOKEN=... SECRET=whsec_... renewal.py PORT PROGRAM
TOKEN is a lane's in any store, and SECRET the webhook's. It listens on 127.0.0.1; put a proxy with TLS before it.

`PROGRAM ORDER ACCOUNT FEN` charges the card. An event may arrive twice, so it must charge an ORDER only once. Its exit
status is 0 if the order is paid, 1 if the bank has declined it, and anything else if it should be asked again.
"""

import base64
import hmac
import http.server
import json
import os
import subprocess
import sys
import time
import urllib.error
import urllib.request

STORE, TOKEN, SECRET = (os.environ.get(name) for name in ("STORE", "TOKEN", "SECRET"))
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))
DONE, REFUSED, LATER = 204, 400, 503  # after any but DONE, trib-crm delivers the event again


def is_signed(headers, body):
    """Verify a delivery as Standard Webhooks describes."""
    sent_at, key = headers.get("webhook-timestamp", ""), base64.b64decode(SECRET.removeprefix("whsec_"))
    digest = hmac.digest(key, f"{headers.get('webhook-id')}.{sent_at}.".encode() + body, "sha256")
    return sent_at.isdecimal() and abs(time.time() - int(sent_at)) < 300 and any(
        hmac.compare_digest(signature.encode(), b"v1," + base64.b64encode(digest))
        for signature in headers.get("webhook-signature", "").split())


def sell(account, due):
    """The order's number makes the store answer a repeat with the first sale."""
    sale = {"order_no": due["order_no"], "account": account, "membership": due["plan"],
            "expected_terms": due["expected_terms"], "tenders": [{"type": "bank_card", "amount": due["amount"]}]}
    request = urllib.request.Request(f"{STORE}/v1/sales", json.dumps(sale).encode(),
                                     {"Authorization": f"Bearer {TOKEN}", "Content-Type": "application/json"})
    try:
        with DIRECT.open(request, timeout=10) as answer:
            print("sold", due["order_no"], json.load(answer)["txn"], flush=True)
        return DONE
    except OSError as error:  # the member has paid, so somebody must look at this if it lasts
        why = error.read().decode() if isinstance(error, urllib.error.HTTPError) else error
        print("paid, but not sold", due["order_no"], why, flush=True)
        return LATER


def renew(event):
    if event["type"] != "renewal.due":
        return DONE
    due = event["data"]
    status = subprocess.run([sys.argv[2], due["order_no"], event["account"], str(due["amount"])]).returncode
    if status == 1:
        print("declined", due["order_no"], flush=True)
        return DONE
    return sell(event["account"], due) if status == 0 else LATER


class Receiver(http.server.BaseHTTPRequestHandler):
    timeout = 10

    def do_POST(self):
        body = self.rfile.read(max(0, min(int(self.headers.get("Content-Length", 0)), 65536)))
        self.send_response(renew(json.loads(body)) if is_signed(self.headers, body) else REFUSED)
        self.end_headers()


if not (STORE and TOKEN and SECRET and len(sys.argv) == 3 and sys.argv[1].isdecimal()):
    sys.exit(print("usage: STORE=URL TOKEN=... SECRET=... renewal.py PORT PROGRAM", file=sys.stderr) or 64)
server = http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Receiver)
print("listening", flush=True)
server.serve_forever()
