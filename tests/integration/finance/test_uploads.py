"""HQ converts uploaded files in a child process. These tests make the console's calls, and compare with tribctl."""

import base64
import contextlib
import gzip
import http.client
import io
import json
import os
import pathlib
import re
import shutil
import signal
import urllib.parse
import zipfile
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import pytest
import xlsxwriter

import bill_files
from bill_case import MAP, BillCase
from clock_host import FAKETIME
from harness import http as call, wait_until

MIB = 1 << 20
ORDERS = "类型,订单号,金额（元）\n消费,S1,12.00\n"


def encoded(content):
    return base64.b64encode(content.encode() if isinstance(content, str) else content).decode()


def zipped(content, method=zipfile.ZIP_DEFLATED):
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", method) as z:
        z.writestr("订单.csv", content)
    return packed.getvalue()


def workbook(text):
    file = io.BytesIO()
    with xlsxwriter.Workbook(file, {"in_memory": True}) as book:
        sheet = book.add_worksheet()
        for n, row in enumerate(text.splitlines()):
            sheet.write_row(n, 0, row.split(","))
    return file.getvalue()


def waiting_parser(parent):
    """The folder in /proc of the child that sleeps behind its filter, or None."""
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        try:
            status = (process / "status").read_text()
            if all(fact in status for fact in (f"PPid:\t{parent}\n", "Seccomp:\t2", "State:\tS")) \
                    and b"convert" in (process / "cmdline").read_bytes():
                return process
        except OSError:  # it has ended
            pass
    return None


def found_in_memory(pid, texts):
    """Those of the texts that are in the writable memory of a process."""
    found = set()
    with open(f"/proc/{pid}/mem", "rb", buffering=0) as memory:
        for addresses, rights, *_ in map(str.split, pathlib.Path(f"/proc/{pid}/maps").read_text().splitlines()):
            start, end = (int(address, 16) for address in addresses.split("-"))
            if rights.startswith("rw"):
                with contextlib.suppress(OSError):  # a process that runs may have freed it
                    content = os.pread(memory.fileno(), end - start, start)
                    found.update(text for text in texts if text in content)
    return found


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

    def assert_orders_read(self, content):
        self.assertEqual(self.ask("till-lists", {"file": encoded(content)}),
                         (200, {"orders": [{"verb": "sale", "order_no": "S1", "amount": 1200}]}))

    def test_each_format_is_read_in_the_sandbox(self):
        text = ORDERS.encode("gb18030")

        for content in (ORDERS, text, ORDERS.encode("utf-16"), gzip.compress(text), zipped(text),
                        zipped(text, zipfile.ZIP_BZIP2), workbook(ORDERS), zipped(workbook(ORDERS))):
            self.assert_orders_read(content)

    @pytest.mark.extended
    def test_each_kind_of_upload_is_read_in_the_sandbox(self):
        cards = "卡号,姓名,余额,生日\n" + "".join(f"{7000 + n},王𠀀,5,1990-01-02\n" for n in range(300))
        for path, text, part in (("import-files", cards, "王𠀀"), ("catalog-files", "Name,Price\n绿茶,5\n", "绿茶"),
                                 ("expense-files", "Month,Store,Category,Amount (yuan),Budget (yuan)\n"
                                                   "2026-01,HQ,rent,12.34,", "1234")):
            for content in (zipped(text.encode("gb18030")), workbook(text)):
                self.assertRegex(str(self.ask(path, {"file": encoded(content)})), rf"^\(200.*{part}")

    @pytest.mark.extended
    def test_a_damaged_file_is_no_attack(self):
        big5 = json.dumps({**json.loads(pathlib.Path(MAP[1]).read_text("utf-8")), "encoding": "BIG5"})
        with_password = bytearray(zipped(ORDERS))
        with_password[with_password.index(b"PK\1\2") + 8] |= 1

        for content in (b"", b"\xff" * 9, "金額,卡號".encode("big5"), with_password, zipped(ORDERS, zipfile.ZIP_LZMA),
                        gzip.compress(ORDERS.encode())[:-9], workbook(ORDERS)[:-30]):
            self.assertEqual(self.read("bank", content, mapping=big5)[1]["error"]["code"], "file_refused", content)

    def test_a_parser_that_opens_the_keys_is_killed_and_reported(self):
        keys = pathlib.Path(self.chain.hq()["data"], "node.keys").resolve(strict=True)
        token = self.ask("users", {"name": "zhao", "role": "finance"})[1]["token"]
        body = {"file": encoded(str(keys))}

        with self.chain.hostile_parser(self.chain.hq(), "libcsv.so.3"):
            answers = [call(f"{self.chain.hq()['url']}/v1/till-lists", "POST", token, body)[2],
                       self.read("alipay", str(keys))[1],
                       *(self.ask(f"{kind}-files", body)[1] for kind in ("import", "catalog", "expense"))]

        self.assertEqual([answer["error"]["code"] for answer in answers], ["file_unsafe"] * 5)
        wait_until(lambda: len(self.chain.sql("SELECT 1 FROM book.exception WHERE kind = 'parser_killed'")) == 5)
        first = min(e["id"] for e in self.chain.tribctl("exception", "list") if e["kind"] == "parser_killed")
        self.assertRegex(self.chain.tribctl_status("exception", "show", str(first))[1], "zhao")
        self.assert_orders_read(ORDERS)
        self.top_up(self.store(), "T1", 100)
        self.chain.wait_booked()

    @pytest.mark.extended
    def test_a_parser_has_no_secret(self):
        hq, password = self.chain.hq(), os.urandom(16).hex()
        keys = re.findall("[0-9a-f]{64}", pathlib.Path(hq["data"], "node.keys").read_text("ascii"))
        secrets = {*map(bytes.fromhex, keys), *map(str.encode, (password, hq["token"], *keys))}
        upload = b"wait for the test"

        with mock.patch.dict(os.environ, PGSSLPASSWORD=password), self.chain.hostile_parser(hq, "libcsv.so.3"), \
                ThreadPoolExecutor() as pool:
            pool.submit(self.ask, "till-lists", {"file": encoded(upload)})
            parser = wait_until(lambda: waiting_parser(self.chain.process("hq").pid))
            found = found_in_memory(parser.name, {upload, *secrets})
            names = {entry.split("=")[0] for entry in (parser / "environ").read_text().split("\0") if entry}
            files = [os.readlink(fd) for fd in sorted((parser / "fd").iterdir())]
            os.kill(int(parser.name), signal.SIGKILL)

        self.assertTrue(found_in_memory(self.chain.process("hq").pid, set(map(bytes.fromhex, keys))))
        self.assertEqual(found, {upload})
        self.assertLessEqual(names, {"LD_LIBRARY_PATH", "TMPDIR", "TZ", "TZDIR"})
        self.assertRegex(files.pop(1), "^pipe:")
        for file in files:
            self.assertRegex(file, r"^/(memfd:input|memfd:upload|tmp/[#\w]+) \(deleted\)$")

    @pytest.mark.extended
    def test_uploads_work_on_a_fake_clock_and_after_an_upgrade_has_replaced_the_program(self):
        hq = self.chain.hq()
        program = pathlib.Path(shutil.copy(self.chain.program("trib-hq"), self.chain.dir))
        command = ["env", f"LD_PRELOAD={FAKETIME[0]}", "FAKETIME=+0", "FAKETIME_NO_CACHE=1",
                   "FAKETIME_DONT_FAKE_MONOTONIC=1", program, "--config", hq["config"]]
        self.chain.kill(hq)
        with mock.patch.object(self.chain, "command", return_value=command):
            self.chain.start(hq)
        self.addCleanup(self.chain.start, hq)
        self.addCleanup(wait_until, lambda: self.chain.process("hq").pid is None)
        self.addCleanup(os.kill, self.chain.process("hq").pid, signal.SIGTERM)  # libfaketime then removes its files

        program.unlink()
        program.write_text("another version")

        self.assert_orders_read(zipped(ORDERS.encode("gb18030")))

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

    @pytest.mark.extended
    def test_a_bomb_ends_only_the_child(self):
        packed = io.BytesIO()
        with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as z, z.open("a.csv", "w") as f:
            for _ in range(260):
                f.write(b"\n" * MIB)

        answers = [self.read("alipay", bomb)[1] for bomb in (gzip.compress(b"\n" * MIB) * 260, packed.getvalue())]

        self.assertEqual([answer["error"]["code"] for answer in answers], ["file_too_large"] * 2)
        self.assertEqual(self.ask("till-lists", {"file": encoded(gzip.compress(b"verb,order_no,yuan\nsale,S1,1.5\n"))}),
                         (200, {"orders": [{"verb": "sale", "order_no": "S1", "amount": 150}]}))

    @pytest.mark.extended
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
