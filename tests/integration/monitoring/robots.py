"""Stands in for the robots of WeCom, DingTalk and Feishu, and for a heartbeat monitor."""

import base64
import hashlib
import hmac
import http.server
import json
import threading
import time
import urllib.parse

SECRET = "SEC0123456789abcdef"


def _mac(key, text):
    return base64.b64encode(hmac.new(key.encode(), text.encode(), hashlib.sha256).digest()).decode()


class _Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        url = urllib.parse.urlsplit(self.path)
        _, via, group = url.path.split("/")
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        refusal = self.server.refusals.get(group) or self.check(via, dict(urllib.parse.parse_qsl(url.query)), body)
        if not refusal:
            text = {"webhook": body, "feishu": body.get("content")}.get(via) or {"text": body["text"]["content"]}
            self.server.groups.setdefault(group, []).append(text)
        fields = ("code", "msg") if via == "feishu" else ("errcode", "errmsg")
        self.send_response(307 if refusal and via == "webhook" else 200)
        self.send_header("Location", f"{self.server.url}/webhook/elsewhere")
        self.end_headers()
        self.wfile.write(json.dumps(dict(zip(fields, (93000, refusal) if refusal else (0, "ok")))).encode())

    def do_GET(self):
        """Answers as a heartbeat monitor, or as the doctor of a service that lies."""
        via, _, group = urllib.parse.urlsplit(self.path).path[1:].partition("/")
        if via == "heartbeat":
            self.server.calls.append(group)
        self.send_response(404 if group in self.server.refusals else 200)
        self.end_headers()
        self.wfile.write(b'{"service": "hq", "findings": [{"check": "disk"}]}')

    def check(self, via, query, body):
        """DingTalk signs milliseconds with the secret. Feishu signs nothing, with seconds and the secret as the key."""
        if via == "dingtalk":
            stamp = query.get("timestamp", "0")
            is_signed = query.get("sign") == _mac(SECRET, f"{stamp}\n{SECRET}")
            return None if is_signed and abs(int(stamp) / 1000 - time.time()) < 3600 else "sign not match"
        if via == "feishu":
            stamp = body.get("timestamp", "0")
            is_signed = body.get("sign") == _mac(f"{stamp}\n{SECRET}", "")
            return None if is_signed and abs(int(stamp) - time.time()) < 3600 else "sign match fail"
        return "content too long" if via == "wecom" and len(body["text"]["content"].encode()) > 2048 else None

    def log_message(self, *_):
        pass


class Robots(http.server.ThreadingHTTPServer):
    """Use it in a `with`. A robot's address is URL/VIA/GROUP. `groups` has each group's messages, which have a `text`.
    A robot refuses while `refusals` has a reason for its group; a plain webhook then redirects. `calls` has the
    group of each GET of a heartbeat monitor, also if that was refused."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.groups, self.refusals, self.calls = {}, {}, []
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
