"""POST /v1/print sends an image as ESC/POS, opens the drawer for cash, a count or a manager, and hinders no sale.
A slip waits on the host until its printer has taken it.

The printer is a TCP server, a file or a terminal, and the tests read what it gets."""

import base64
import concurrent.futures
import contextlib
import os
import pathlib
import random
import subprocess

import pytest

import outputs
from counter_case import MANAGER, MANAGER_PIN, CounterCase, CounterChain, Device
from doctor_case import Examining
from harness import wait_until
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

    def own_printer(self, place, device=None):
        printer, device = Printer(is_usual=True), device or self.manager
        self.addCleanup(printer.close)
        device.expect(200, "PUT printer", {"for": place, "address": printer.address, **self.approval})
        self.addCleanup(device.ask, "PUT printer", {"for": place, "address": "", **self.approval})
        return printer

    def slip(self, rows, **more):
        """Has the host keep a slip of so many rows, and returns its call."""
        call = f"slips/{self.number('B')}"
        self.manager.expect(200, f"PUT {call}", {**image_of([b"\xff" * 48] * rows), "title": f"slip {rows}", **more})
        return call

    def waiting(self):
        return [slip["title"] for slip in self.manager.expect(200, "GET session")["waiting_slips"]]

    def test_each_lane_with_its_drawer_and_the_bar_have_their_own_printers(self):
        _, other = self.employee("sell")
        at_lane, at_bar = self.own_printer("lane", other), self.own_printer("bar")

        other.expect(200, "POST print", {"drawer_to_count": True})
        self.slip(2, bar=True)
        self.slip(3)

        self.assertEqual([job[1:3] for job in (at_lane.next_job(), at_bar.next_job(), self.printer.next_job())],
                         [(1, []), (0, [b"\xff" * 48] * 2), (0, [b"\xff" * 48] * 3)])
        at_bar.switch_off()
        self.addCleanup(at_bar.switch_on)
        self.assertEqual(self.manager.expect(200, "GET printer"),
                         {"address": self.printer.address, "lane_address": "", "bar_address": at_bar.address})
        self.assertIn("printer_off", self.findings())

    def test_slips_wait_for_their_printer_across_a_crash_and_print_once_in_order(self):
        at_bar = self.own_printer("bar")
        at_bar.switch_off()
        first, discarded, _ = (self.slip(rows, bar=True, data={"note": "花生过敏"}) for rows in (1, 2, 3))
        self.manager.expect(200, f"DELETE {discarded}")

        self.chain.kill(self.host)
        self.chain.start(self.host)
        self.manager.sign_in(MANAGER, MANAGER_PIN)
        wait_until(lambda: self.waiting() == ["slip 1", "slip 3"], what="the slips in the session")
        self.assertEqual(self.printed(ROW).rows, [b"\xff" * 48])  # the lane's printer is not held up
        at_bar.switch_on()
        printed = [len(at_bar.next_job().rows) for _ in range(2)]
        repeated = self.manager.expect(200, f"PUT {first}", {**ROW, "title": "again", "bar": True})
        self.slip(4, bar=True)

        self.assertEqual((printed, len(at_bar.next_job().rows), self.waiting()), ([1, 3], 4, []))
        self.assertEqual(repeated, {"waiting": False, "data": {"note": "花生过敏"}})

    @pytest.mark.extended
    def test_a_slip_that_has_waited_for_a_week_is_deleted_and_a_discard_is_logged(self):
        self.manager.expect(200, "PUT printer", {"for": "bar", "address": "127.0.0.1:9109"})
        self.addCleanup(self.manager.expect, 200, "PUT printer", {"for": "bar", "address": ""})
        old, new = (self.slip(rows, bar=True, data={"note": "王芳"}) for rows in (1, 2))

        self.chain.kill(self.host)
        with contextlib.closing(outputs.database(f"{self.host['data']}/journal.db")) as db, db:
            db.execute("UPDATE slip SET at_ms = at_ms - 7 * 86400000 WHERE title = 'slip 1'")
        self.chain.start(self.host)
        self.manager.sign_in(MANAGER, MANAGER_PIN)

        wait_until(lambda: self.waiting() == ["slip 2"], what="only the new slip")
        self.assertEqual(self.manager.expect(200, f"GET {old}"), {"waiting": False})
        self.manager.expect(200, f"DELETE {new}")
        wait_until(lambda: self.chain.sql("SELECT 1 FROM trib.staff_event WHERE kind = 'slip_discarded'"))

    def test_a_waiting_slip_follows_a_corrected_address(self):
        self.manager.expect(200, "PUT printer", {"for": "bar", "address": "127.0.0.1:9109"})
        self.slip(5, bar=True)
        wait_until(self.waiting, what="a failed slip")

        self.assertEqual(len(self.own_printer("bar").next_job().rows), 5)

    @pytest.mark.extended
    def test_a_slip_beyond_the_limit_is_refused_but_keeps_its_data(self):
        self.manager.expect(200, "PUT printer", {"for": "bar", "address": "127.0.0.1:9109"})
        self.addCleanup(self.manager.expect, 200, "PUT printer", {"for": "bar", "address": ""})
        for _ in range(200):
            self.addCleanup(self.manager.expect, 200, f"DELETE {self.slip(1, bar=True)}")

        self.manager.expect("printer_unavailable", "PUT slips/FULL", {**ROW, "title": "x", "data": {"note": "a"}})

        self.assertEqual(self.manager.expect(200, "GET slips/FULL"), {"waiting": False, "data": {"note": "a"}})
        self.employee("stock")[1].expect("approval_required", "PUT slips/FREE", {**ROW, "title": "x", "bar": True})
        self.manager.expect("bad_value", "PUT slips/CARD", {"title": "x", "data": {"card_no": "1"}})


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
