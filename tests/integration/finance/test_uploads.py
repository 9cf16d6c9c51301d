"""HQ converts uploaded files in a child process. These tests make the console's calls, and compare with tribctl."""

import base64
import gzip
import http.client
import io
import json
import pathlib
import urllib.parse
import zipfile

import pytest

import bill_files
from bill_case import MAP, BillCase
from harness import http as call

MIB = 1 << 20


def encoded(content):
    return base64.b64encode(content.encode() if isinstance(content, str) else content).decode()


class Uploads(BillCase):
    def ask(self, path, body=None):
        hq = self.chain.hq()
        status, _, answer = call(f"{hq['url']}/v1/{path}", "GET" if body is None else "POST", hq["token"], body,
                                 timeout=90)
        return status, answer

    def read(self, channel, content, **more):
        return self.ask("bill-files", {"channel": channel, "file": encoded(content), **more})

    def begin(self, path, length, token):
        """A connection that has sent only the header of a request."""
        connection = http.client.HTTPConnection(urllib.parse.urlsplit(self.chain.hq()["url"]).netloc, timeout=60)
        self.addCleanup(connection.close)
        connection.request("POST", f"/v1/{path}", headers={"Authorization": f"Bearer {token}",
                                                           "Content-Length": str(length), "Expect": "100-continue"})
        return connection, int(connection.sock.recv(4096).split()[1])

    def test_a_large_file_gives_the_bills_that_tribctl_sends(self):
        self.merchant("wechat")
        text = bill_files.wechat(self.number, self.today,
                                 [self.line(f"{n:024}", f"X{n}", 100 + n, 0, 1) for n in range(6000)])
        self.assertGreater(len(text), MIB)

        status, answer = self.read("wechat", text)
        self.match("wechat", text)

        self.assertEqual(status, 200, answer)
        (bill,) = answer["bills"]
        self.assertEqual([page[-1] for page in bill["pages"]], ["\n", "\n"])
        self.assertEqual(sum(page.count("\n") for page in bill["pages"]), 6000)
        self.assertTrue(self.ask("bills", bill["bill"])[1]["known"])
        self.assertEqual([(row["store"], row["count"], row["fee"]) for row in self.chain.tribctl("channel", "fees")
                          if row["merchant"] == self.number], [(self.code, 6000, 6000)])
        self.assertEqual(self.chain.sql("SELECT id FROM trib.action a WHERE a::text LIKE '%bill-files%'"), [])

    def test_a_refusal_names_the_line_in_both_languages(self):
        mapping = pathlib.Path(MAP[1]).read_text("utf-8")
        line = bill_files.Line("09:00:00", "0101", "771", "X1", 900)
        text = bill_files.acquirer("898", "2026-01-05", [line]).replace("消费", "预授权").encode("gbk")

        errors = [self.read("bank", text, **more)[1]["error"] for more in ({"mapping": mapping}, {"mapping": "{}"}, {})]

        self.assertEqual([error["code"] for error in errors], ["file_refused", "file_refused", "missing_field"])
        self.assertIn("The file, line 3: the mapping has its 交易类型 neither", errors[0]["message"]["en"])
        self.assertIn("文件第 3 行：此行的“交易类型”不在映射文件", errors[0]["message"]["zh"])
        self.assertIn("The mapping: ", errors[1]["message"]["en"])

    def test_the_child_names_a_wrong_field_in_both_languages(self):
        for field, wrong in (("file", "?"), ("day", "2026-02-30"), ("merchant", "1" * 65), ("channel", 7)):
            status, answer = self.ask("bill-files", {"channel": "wechat", "file": "", field: wrong})

            self.assertEqual((status, answer["error"]["param"]), (400, field))
            self.assertEqual([answer["error"][name].isascii() for name in ("detail", "detail_zh")], [True, False])
        self.assertEqual(self.ask("till-lists", {"file": "?"})[1]["error"]["param"], "file")

    @pytest.mark.slow(seconds=6)
    def test_a_bomb_ends_only_the_child(self):
        packed = io.BytesIO()
        with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as z, z.open("a.csv", "w") as f:
            for _ in range(260):
                f.write(b"\n" * MIB)

        answers = [self.read("alipay", bomb)[1] for bomb in (gzip.compress(b"\n" * MIB) * 260, packed.getvalue())]

        self.assertEqual([answer["error"]["code"] for answer in answers], ["file_too_large"] * 2)
        self.assertEqual(self.ask("till-lists", {"file": encoded(gzip.compress(b"verb,order_no,yuan\nsale,S1,1.5\n"))}),
                         (200, {"orders": [{"verb": "sale", "order_no": "S1", "amount": 150}]}))

    @pytest.mark.slow(seconds=10)
    def test_the_longest_order_list_is_compared(self):
        path = f"days/{self.store()}/{self.today}/comparison"
        self.chain.wait_booked()
        text = "verb,order_no,yuan\n" + "".join(f"top_up,{n:064},1000.00\n" for n in range(20000))
        orders = self.ask("till-lists", {"file": encoded(text)})[1]

        status, answer = self.ask(path, orders)

        self.assertGreater(len(json.dumps(orders)), 2 * MIB)
        self.assertEqual(status, 200, answer)
        self.assertEqual(self.begin(path, 4 * MIB + 1, self.chain.hq()["token"])[1], 413)

    def test_large_bodies_need_the_right_and_are_few(self):
        token = self.chain.hq()["token"]
        li, wu = (self.ask("users", {"name": name, "role": "finance"})[1]["token"] for name in ("li", "wu"))

        refused = [self.begin(*request)[1] for request in (("bill-files", 2 * MIB, "guess"), ("bills", 2 * MIB, token),
                                                           ("bill-files", 25 * MIB, token))]
        held = [self.begin("till-lists", 2 * MIB, sender) for sender in (token, token, token, li, li, wu)]
        for connection, status in held:
            if status == 100:  # so that the next test finds room
                connection.send(json.dumps({}).ljust(2 * MIB).encode())
                connection.sock.recv(4096)

        self.assertEqual(refused, [413] * 3)
        self.assertEqual([status for _, status in held], [100, 100, 429, 100, 100, 429])

    def test_the_last_check_is_known_after_a_restart(self):
        self.chain.wait_booked()
        result = self.ask("books/check", {})[1]

        self.chain.restart_with(self.chain.hq(), "quota_check_s = 14")

        answer = self.ask("books/checks")[1]
        self.assertEqual((answer["last"]["result"], answer["running"], answer["has_failed"]), (result, None, False))
