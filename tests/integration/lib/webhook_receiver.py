"""A webhook endpoint on loopback. It records what it gets, and can refuse, redirect, stall or answer without end."""

import contextlib
import http.server
import json
import threading
import time


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        receiver = self.server
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        mode = receiver.mode
        receiver.requests.append({"headers": dict(self.headers), "body": body, "path": self.path, "mode": mode,
                                  "at": time.time()})
        with contextlib.suppress(OSError):
            self.answer(mode)

    def answer(self, mode):
        if mode == "stall":
            self.server.closing.wait()
            self.close_connection = True
        elif mode == "stream":
            self.wfile.write(b"HTTP/1.1 500 Endless\r\nConnection: close\r\n\r\n")
            self.close_connection = True
            while not self.server.closing.is_set():
                self.wfile.write(b"x" * 65536)
        else:
            self.wfile.write(b"HTTP/1.1 %d Status\r\nLocation: /elsewhere\r\nContent-Length: 0\r\n\r\n" % mode)

    def log_message(self, *_):
        pass


class Receiver(http.server.ThreadingHTTPServer):
    """Use it in a `with`. `mode` is the status of its answers, or "stall" or "stream"."""

    request_queue_size = 128

    def __init__(self, mode=200):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.mode = mode
        self.requests = []
        self.closing = threading.Event()
        self.url = f"http://127.0.0.1:{self.server_port}/hook"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def __exit__(self, *_):
        self.closing.set()
        self.shutdown()
        self.server_close()

    def handle_error(self, request, client_address):
        """A sender that is killed breaks its connections."""

    def events(self):
        """The events that it has accepted, with repetitions."""
        return [json.loads(r["body"]) for r in list(self.requests) if r["mode"] == 200]
