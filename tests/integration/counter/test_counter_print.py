"""POST /v1/print sends an image as ESC/POS, opens the drawer for cash, a count or a manager, and hinders no sale.

The printer is a TCP server, a file or a terminal, and the tests read what it gets."""

import base64
import concurrent.futures
import os
import pathlib
import random
import subprocess

import pytest

from counter_case import MANAGER, MANAGER_PIN, CounterCase, CounterChain, Device
from doctor_case import Examining
from receipt_printer import Printer, read_job

ROW = {"width": 384, "image": base64.b64encode(b"\xff" * 48).decode()}


def image_of(rows):
    return {"width": len(rows[0]) * 8, "image": base64.b64encode(b"".join(rows)).decode()}


class PrintCase(CounterCase, Examining):
    @classmethod
    def make_chain(cls):
        cls.printer = Printer()
        cls.addClassCleanup(cls.printer.close)
        return CounterChain(stores=1, printer=cls.printer.address)

    def printed(self, body, device=None):
        (device or self.manager).expect(200, "POST print", body)
        return self.printer.next_job()

    def sell(self, tender, card=None):
        body = {"order_no": self.number("S"), "card_no": card or self.card(),
                "lines": [{"sku": "item", "qty": 1000, "amount": 500}], "tenders": [{"type": tender, "amount": 500}]}
        return self.manager.expect(201, "POST sales", body)["txn"]

    def findings(self):
        found = self.examine("--store", self.host["url"], token=self.host["admin_token"])
        return [code for code in found if code.startswith("printer")]


class Printing(PrintCase):
    def test_an_image_arrives_dot_for_dot_and_is_cut(self):
        for width, height in ((384, 1), (576, 1000)):
            rows = [random.Random(row).randbytes(width // 8).replace(b"\x10", b"\x1b") for row in range(height)]

            job = self.printed(image_of(rows))

            self.assertEqual((job.rows, job.is_cut, job.pulses), (rows, True, 0))

    def test_an_image_cannot_carry_a_command(self):
        commands = b"\x1bp\x00\x32\xfa" + b"\x10\x10\x14\x01\x00\x08" + b"\x10\x05\x02" + b"\x10\x04\x01"
        row = b"\x14" + commands.ljust(46, b"\0") + b"\x10"

        job = self.printed(image_of([row] * 300))

        changed = (int.from_bytes(row) ^ int.from_bytes(job.rows[0])).bit_count()
        self.assertEqual((job.pulses, len(job.rows), changed), (0, 300, 4))

    def test_the_drawer_opens_once_for_cash_of_the_own_lane(self):
        card, (_, other) = self.card(), self.employee("sell")
        cash, wechat = self.sell("cash", card), self.sell("wechat", card)

        pulses = [self.printed({**ROW, "drawer_for": txns}, device).pulses for device, txns in (
            (other, [cash]), (self.manager, [wechat, "0999" + cash[4:], "0101-1-999999"]),
            (self.manager, [wechat, cash]), (self.manager, [cash]))]

        self.assertEqual(pulses, [0, 0, 1, 0])

    def test_the_drawer_opens_once_for_each_entry_of_a_shift(self):
        (_, device), pulses = self.employee("sell"), []

        for action, more in (("cash_in", {"reason": "coins"}), ("close", {}), ("open", {})):
            body = {"drawer_for": [device.shift(201, action, 500, **more)["txn"]]}
            pulses += [self.printed(body, caller).pulses for caller in (self.manager, device, device)]

        self.assertEqual(pulses, [0, 1, 0] * 3)

    def test_without_an_order_the_drawer_needs_a_manager(self):
        staff, device = self.employee("sell", "top_up", "refund", "change_price", "stock")

        refused = device.expect("approval_required", "POST print", {**ROW, "drawer": True})
        job = self.printed({"drawer": True, **self.approval}, device)

        self.assertEqual((refused["right"], job.pulses, job.rows, job.is_cut), ("manage", 1, [], False))
        self.assertRegex(pathlib.Path(self.chain.log(self.host["name"])).read_text("utf-8"),
                         f"drawer_opened.* staff={staff} approver={MANAGER}")
        self.assertIn(("drawer_opened", MANAGER), [(e["kind"], e["approved_by"]) for e in self.staff_log(staff, 4)])

    def test_the_drawer_opens_once_before_each_count(self):
        (staff, device), (_, other), body = self.employee("sell"), self.employee("refund"), {"drawer_to_count": True}

        for action in ("close", "open", "close"):
            self.assertEqual(self.printed(body, device).pulses, 1)
            self.assertEqual(device.expect("approval_required", "POST print", body)["right"], "manage")
            self.assertEqual(self.printed({**body, **self.approval}, device).pulses, 1)
            device.shift(201, action, 0)

        other.expect("approval_required", "POST print", body)
        log = pathlib.Path(self.chain.log(self.host["name"])).read_text("utf-8")
        self.assertEqual(log.count(f" staff={staff} approver=- for=count"), 3)

    def test_a_manager_s_choice_replaces_the_configuration_s_printer_and_outlasts_a_restart(self):
        other = Printer(is_usual=True)
        self.addCleanup(other.close)

        self.manager.expect(200, "PUT printer", {"address": other.address})
        self.chain.kill(self.host)
        self.chain.start(self.host)
        self.manager.sign_in(MANAGER, MANAGER_PIN)
        self.manager.expect(200, "POST print", ROW)

        self.assertEqual(len(other.next_job().rows), 1)
        self.assertEqual(self.manager.expect(200, "PUT printer", {"address": ""})["address"], self.printer.address)

    def test_a_manager_cannot_print_into_a_file_or_to_another_service(self):
        for address in ("/tmp/a:9100", "/dev/usb/lp0", "127.0.0.1:5432", "printer.example:9100", "*:9100"):
            self.assertEqual(self.manager.expect("bad_value", "PUT printer", {"address": address})["param"], "address")

        self.assertEqual(self.manager.expect(200, "GET printer")["address"], self.printer.address)

    def test_only_an_employee_prints(self):
        self.device().expect("sign_in_required", "POST print", ROW)
        Device(self.host).expect("unauthorized", "POST print", ROW)
        self.assertEqual(self.chain.till("0101", "POST", "/v1/print", ROW)[0], 401)

    def test_a_wrong_image_is_refused(self):
        for code, param, body in (("missing_field", "image", {}), ("missing_field", "width", {"image": ROW["image"]}),
                                  ("bad_value", "width", {**ROW, "width": 8}),
                                  ("bad_value", "image", {**ROW, "width": 576}),
                                  ("bad_value", "image", {**ROW, "image": "*" * 64}),
                                  ("bad_value", "image", {**ROW, "image": ROW["image"] * 16001}),
                                  ("bad_value", "drawer_for[0]", {**ROW, "drawer_for": ["16"]})):
            self.assertEqual(self.manager.expect(code, "POST print", body)["param"], param)

    def test_a_printer_that_is_off_is_reported_and_a_reprint_opens_the_drawer(self):
        body = {**ROW, "drawer_for": [self.sell("cash")]}
        self.printed(ROW)

        self.printer.switch_off()
        try:
            self.manager.expect("printer_unavailable", "POST print", body)
            while_off = self.findings()
        finally:
            self.printer.switch_on()

        self.assertEqual((while_off, self.findings()), (["printer_off"], ["printer_ok"]))
        first, second = self.printed(body), self.printed(body)
        self.assertEqual((first.pulses, first.filler >= 128 * 72, second.pulses, second.filler), (1, True, 0, 0))

    def test_a_wrong_setting_is_refused(self):
        path = pathlib.Path(self.chain.dir, "wrong.conf")
        for setting in ("192.168.1.20", "printer.lan:9100", "*:9100", "lp0"):
            path.write_text(f"[store]\nprinter = {setting}\n", "ascii")

            done = subprocess.run([self.chain.program("trib-store"), "config", "check", "--config", path],
                                  capture_output=True, text=True, check=False)

            self.assertEqual(done.returncode, 2)
            self.assertIn("such as 192.168.1.20:9100, or a device file", done.stderr)


@pytest.mark.slow
class Faults(PrintCase):
    def restart_with(self, setting):
        self.chain.restart_with(self.host, setting)
        self.manager.sign_in(MANAGER, MANAGER_PIN)

    def test_a_printer_without_paper_holds_up_no_sale_and_few_jobs(self):
        self.restart_with(f"printer = {self.printer.address}")
        card, body = self.card(), image_of([b"\xf0" * 72] * 1000)
        self.printer.has_paper.clear()
        self.addCleanup(self.printer.has_paper.set)

        with concurrent.futures.ThreadPoolExecutor(9) as pool:
            calls = [pool.submit(self.manager.ask, "POST print", body) for _ in range(9)]
            next(concurrent.futures.as_completed(calls))
            self.sell("stored_value", card)
        self.printer.has_paper.set()

        self.assertEqual(sorted(call.result()[0] for call in calls), ["printer_unavailable"] * 8 + ["rate_limited"])
        self.assertEqual(self.printed(ROW).rows, [b"\xff" * 48])

    def test_a_serial_line_gets_each_byte_unchanged(self):
        printer, line = os.openpty()
        self.addCleanup(os.close, printer)
        self.addCleanup(os.close, line)
        self.restart_with(f"printer = {os.ttyname(line)}")
        rows, data = [b"\n" * 48] * 3, b""

        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            call = pool.submit(self.manager.expect, 200, "POST print", image_of(rows))
            while not data.endswith(b"\x1dVB\0"):
                data += os.read(printer, 65536)

        self.assertEqual((call.result(), read_job(data).rows), ({"sent": True}, rows))

    def test_a_missing_device_and_a_missing_setting_have_their_messages(self):
        self.restart_with(f"printer = {self.chain.dir}/lp0")
        self.manager.expect("printer_unavailable", "POST print", ROW)
        self.assertEqual(self.findings(), ["printer_hidden"])

        config = pathlib.Path(self.host["config"])
        config.write_text(config.read_text("utf-8").replace("printer =", "# printer ="), "utf-8")
        self.restart_with("counter = yes")
        self.manager.expect("no_printer", "POST print", ROW)
        self.assertEqual(self.findings(), [])
