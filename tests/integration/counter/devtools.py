"""Sends many DevTools commands to Chromium without waiting between them.

Chromium's driver waits for each command's answer. For a scan that is a frame for each key, whereas a scanner does not
wait for the page, and thousands of scans would take an hour on a busy machine."""

import json
import socket
import struct

TEXT_FRAME, MASKED, TWO_BYTES, EIGHT_BYTES = 0x81, 0x80, 126, 127  # RFC 6455, section 5.2


class DevTools:
    """A WebSocket to the driver's present tab."""

    def __init__(self, driver):
        address = driver.capabilities["goog:chromeOptions"]["debuggerAddress"]
        self.socket = socket.create_connection(("127.0.0.1", int(address.rpartition(":")[2])), 120)
        self.answers = self.socket.makefile("rb")
        self.socket.sendall(f"GET /devtools/page/{driver.current_window_handle} HTTP/1.1\r\nHost: {address}\r\n"
                            "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                            f"Sec-WebSocket-Key: {'A' * 22}==\r\n\r\n".encode())
        assert b" 101 " in self.answers.readline()
        while self.answers.readline().strip():
            pass

    def close(self):
        self.answers.close()
        self.socket.close()

    def run(self, commands):
        """Each is (method, parameters). Returns when all have succeeded."""
        texts = [json.dumps({"id": n, "method": method, "params": params}).encode()
                 for n, (method, params) in enumerate(commands)]
        # A short length must not be written in two bytes, so each text is padded. A mask of zero changes nothing.
        self.socket.sendall(b"".join(struct.pack("!BBHI", TEXT_FRAME, MASKED | TWO_BYTES, len(text) + TWO_BYTES, 0) +
                                     text + b" " * TWO_BYTES for text in texts))
        for _ in texts:
            length = self.answers.read(2)[1]
            if length >= TWO_BYTES:
                length = int.from_bytes(self.answers.read(8 if length == EIGHT_BYTES else 2))
            answer = json.loads(self.answers.read(length))
            assert "result" in answer, answer
