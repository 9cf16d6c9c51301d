"""deploy/chain checks its command line, starts and stops a chain, and puts working proxies into its links."""

import glob
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest

import pytest

import harness
from harness import TOP, processes_of, program, scratch_dir, wait_until
from ports import keep_port
from process import Process, end
from proxies import Proxy

CHAIN = os.path.join(TOP, "deploy/chain")


def chain(*args, env=None, timeout=300):
    """Run deploy/chain; returns (exit status, output, errors)."""
    running = subprocess.Popen([CHAIN, *args], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                               stderr=subprocess.PIPE, text=True,
                               env={**os.environ, "LC_ALL": "C.UTF-8", **(env or {})})
    try:
        output, errors = running.communicate(timeout=timeout)
    except BaseException:
        running.terminate()  # it ends what it has started
        running.communicate(timeout=60)
        raise
    if log := re.search(r" (\S+/trib-chain\.\w+\.log)\n\Z", errors):
        os.remove(log[1])
    return running.returncode, output, errors


@pytest.mark.extended
class Usage(unittest.TestCase):
    """Each mistake is reported in a sentence."""

    def setUp(self):
        self.dir = scratch_dir()
        self.addCleanup(shutil.rmtree, self.dir, ignore_errors=True)

    def test_bad_usage_is_status_2(self):
        for args in ([], ["fly"], ["up", "--stores", "0"], ["up", "--stores", "many"],
                     ["up", "--regions", "-1"], ["cut"], ["cut", "--hq"], ["kill"],
                     ["kill", "--store", "1"], ["cut", "--store", "0101", "--region", "1"],
                     ["cut", "--store", "0101", "--mode", "soft"], ["replay"], ["status", "x"]):
            with self.subTest(args=args):
                status, output, errors = chain(*args)
                self.assertEqual((status, output), (2, ""))
                self.assertIn("usage:", errors)

    def test_a_folder_without_a_chain_is_an_error(self):
        for args in (["status"], ["down"], ["cut", "--store", "0101"], ["start", "--hq"]):
            for where in (self.dir, os.path.join(self.dir, "none")):
                with self.subTest(args=args, where=where):
                    status, output, errors = chain(*args, "--dir", where)
                    self.assertEqual((status, output), (1, ""))
                    self.assertIn("there is no chain in", errors)
        self.assertEqual(os.listdir(self.dir), [])

    @pytest.mark.quick
    def test_up_leaves_a_folder_with_other_things_alone(self):
        path = os.path.join(self.dir, "letter")
        with open(path, "w", encoding="ascii") as f:
            f.write("dear")
        status, _, errors = chain("up", "--dir", self.dir)
        self.assertEqual(status, 1)
        self.assertIn("is not empty", errors)
        self.assertEqual(os.listdir(self.dir), ["letter"])

    @unittest.skipIf(os.geteuid() != 0, "only root can be somebody else")
    def test_somebody_else_s_chain_is_an_error(self):
        with open(os.path.join(self.dir, "chain.json"), "w", encoding="ascii") as f:
            f.write("{}")
        os.seteuid(65534)
        try:
            for path in (self.dir, os.path.join(self.dir, "new")):
                with self.assertRaisesRegex(harness.ChainError, f"^{self.dir} belongs to root; "):
                    harness.cluster.Chain(path)
        finally:
            os.seteuid(0)

    def test_a_file_for_a_folder_is_an_error(self):
        path = os.path.join(self.dir, "file")
        with open(path, "w", encoding="ascii"):
            pass
        for verb, words in (("up", "is not a folder"), ("status", "there is no chain in")):
            status, _, errors = chain(verb, "--dir", path)
            self.assertEqual(status, 1)
            self.assertIn(words, errors)
            self.assertNotIn("Traceback", errors)

    @pytest.mark.quick
    def test_scripts_have_help(self):
        for script in ("deploy/build.sh", "deploy/postgres.sh", "tests/run"):
            done = subprocess.run([os.path.join(TOP, script), "--help"], capture_output=True,
                                  text=True, check=True, timeout=60)
            self.assertIn(script, done.stdout)
        done = subprocess.run([os.path.join(TOP, "deploy/postgres.sh"), "conninfo", self.dir],
                              capture_output=True, text=True, check=False, timeout=60)
        self.assertEqual((done.returncode, done.stdout), (1, ""))

    def test_up_refuses_more_regions_than_stores(self):
        status, _, errors = chain("up", "--dir", self.dir, "--stores", "2", "--regions", "3")
        self.assertEqual(status, 1)
        self.assertIn("more regions than stores", errors)

    def test_ctrl_c_right_after_a_start_comes_when_the_process_is_recorded(self):
        record = os.path.join(self.dir, "sleep.json")
        script = f"""if True:
            import os, process, signal, sys
            identity = process.identity

            def interrupted(pid): # it is called between the start and the record
                os.kill(os.getpid(), signal.SIGINT)
                return identity(pid)

            process.identity = interrupted
            signal.signal(signal.SIGINT, signal.default_int_handler) # a shell may have ignored it
            try:
                process.Process({record!r}).spawn(["sleep", "1000"], "/dev/null")
            except KeyboardInterrupt:
                sys.exit(130)"""
        done = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True,
                              env={**os.environ, "PYTHONPATH": os.path.join(TOP, "deploy/trial/chain")},
                              check=False, timeout=60)
        self.assertEqual((done.returncode, done.stderr), (130, ""))
        started = harness.cluster.process.Process(record)
        self.assertIsNotNone(started.pid)
        harness.cluster.process.stop([started])

    @pytest.mark.quick
    def test_chinese_locale_reads_chinese(self):
        status, _, errors = chain("status", "--dir", self.dir, env={"LC_ALL": "zh_CN.UTF-8"})
        self.assertEqual(status, 1)
        self.assertIn("没有连锁环境", errors)


@pytest.mark.extended
class Lifecycle(unittest.TestCase):
    """A small chain through the command line."""

    def setUp(self):
        self.dir = scratch_dir()
        self.addCleanup(self.clean)

    def clean(self):
        chain("down", "--dir", self.dir)
        shutil.rmtree(self.dir, ignore_errors=True)

    def run_chain(self, *args):
        status, output, errors = chain(args[0], "--dir", self.dir, *args[1:])
        self.assertEqual(status, 0, errors)
        return output

    def status(self):
        _, output, _ = chain("status", "--json", "--dir", self.dir)
        return {row["name"]: row for row in json.loads(output)}

    def uplink(self, name):
        return self.status()[name].get("uplink")

    def check_edited(self, config, edit):
        """The edited lines are still in the store's configuration, and the store uses them."""
        with open(config, encoding="utf-8") as f:
            self.assertTrue(f.read().endswith(edit))
        endpoints = os.path.join(os.path.dirname(config), "data/endpoints.json")
        with open(endpoints, encoding="utf-8") as f:
            self.assertLessEqual({"https", "socket"}, set(json.load(f)))

    def issue_card(self, store):
        """Issue a card, so that the journal has an entry."""
        status, _, answer = harness.http(f"{store['url']}/v1/cards", "POST", store["token"],
                                         {"card_no": "6001"})
        self.assertEqual(status, 201, answer)

    def check_env(self, known):
        """The variables work for tribctl (HQ, a relay, a store's administrator) and for psql."""
        def run(command, *options):
            done = subprocess.run(
                ["bash", "-c", '. <("$0" env --dir "$1" "${@:3}") && eval "$2"', CHAIN, self.dir,
                 command, *options], capture_output=True, text=True, check=False, timeout=60)
            self.assertEqual(done.returncode, 0, done.stderr)
            return done.stdout

        tribctl = os.path.join(known["build"], "ctl/tribctl")
        self.assertIn("0201", run(f"{tribctl} store list"))
        self.assertIn("0101", run(f"{tribctl} region show", "--region", "1"))
        self.assertIn("code", run(f"{tribctl} -o json lane pair --lane 3", "--admin"))
        self.assertEqual(run("psql -Atc 'select count(*) from book.card'"), "1\n")

    def keep_ports(self):
        """Let no other test take the chain's ports while the chain is down."""
        for path in glob.glob(os.path.join(self.dir, "**/*.conf"), recursive=True):
            with open(path, encoding="utf-8") as f:
                for port in re.findall(r"127\.0\.0\.1:(\d+)", f.read()):
                    keep_port(int(port))

    def test_a_replay_puts_hq_before_the_stores(self):
        rows = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "rows.csv")
        rows.write_text("order_no,store,card_no,at,kind,amount,of_order\nO1,0101,C00001,2026-01-31,topup,100,\n")
        self.run_chain("up", "--stores", "1", "--regions", "1")

        summary = json.loads(self.run_chain("replay", "--input", str(rows)))

        own, status = os.nice(0), self.status()
        self.assertEqual((summary["operations"], summary["refused"]), (1, {}))
        self.assertEqual([os.getpriority(os.PRIO_PROCESS, status[name]["pid"]) for name in ("hq", "store-0101")],
                         [own, max(own, 7)])

    def test_up_cut_kill_down_and_up_again(self):
        self.run_chain("up", "--stores", "3", "--regions", "2")
        with open(os.path.join(self.dir, "chain.json"), encoding="utf-8") as f:
            known = json.load(f)
        self.assertEqual([s["store"] for s in known["stores"]], ["0101", "0102", "0201"])
        self.assertEqual([r["region"] for r in known["relays"]], [1, 2])
        for part in [known["hq"], *known["relays"], *known["stores"]]:
            self.assertTrue(part["url"].startswith("http://127.0.0.1:"))
            self.assertTrue(part["token"])
        self.assertTrue(known["hq"]["postgres"])
        self.assertEqual(os.stat(os.path.join(self.dir, "chain.json")).st_mode & 0o077, 0)
        self.keep_ports()
        for store in known["stores"]:
            os.kill(store["pid"], 0)
            self.assertEqual(self.status()[f"store-{store['store']}"]["uplink"], "online")
        self.assertIn("store-0201", self.run_chain("status"))

        status, _, errors = chain("up", "--dir", self.dir)
        self.assertEqual(status, 1)
        self.assertIn("is already running", errors)
        status, _, errors = chain("cut", "--dir", self.dir, "--store", "0999")
        self.assertEqual(status, 1)
        self.assertIn("no store 0999", errors)

        self.run_chain("cut", "--store", "0101")
        wait_until(lambda: self.uplink("store-0101") == "offline", 120, "0101 is offline, which")
        self.assertEqual(self.uplink("store-0201"), "online")
        self.issue_card(known["stores"][0])
        self.run_chain("heal", "--store", "0101")
        healed = self.status()["store-0101"]
        self.assertEqual((healed["uplink"], healed["booked"]), ("online", healed["stored"]))
        self.assertGreater(healed["booked"], 0)
        self.check_env(known)

        before = self.status()["store-0102"]
        self.run_chain("kill", "--store", "0102")
        status, output, _ = chain("status", "--dir", self.dir)
        self.assertEqual(status, 1)
        self.assertIn("ended", output)
        config = next(s["config"] for s in known["stores"] if s["store"] == "0102")
        edit = f"# mine\nlan_listen = 127.0.0.1:0\nhttp_socket = {self.dir}/till.sock\n"
        with open(config, "a", encoding="utf-8") as f:
            f.write(edit)
        self.run_chain("start", "--store", "0102")
        self.check_edited(config, edit)
        after = self.status()["store-0102"]
        self.assertEqual((after["url"], after["state"]), (before["url"], "running"))
        self.assertNotEqual(after["pid"], before["pid"])

        self.run_chain("down")
        self.assertEqual(processes_of(self.dir), [])
        self.assertEqual({row["state"] for row in self.status().values()}, {"ended"})
        status, output, errors = chain("env", "--dir", self.dir)
        self.assertEqual((status, output),  # it unsets older variables
                         (1, "unset STORE TOKEN TRIB_HQ TRIB_RELAY TRIB_STORE TRIB_TOKEN PGHOST PGPORT "
                             "PGUSER PGDATABASE PGTARGETSESSIONATTRS\n"))
        self.assertIn("no chain is running in", errors)

        for node in (known["hq"], known["relays"][0], known["stores"][0]):  # each daemon then makes a new token
            os.remove(os.path.join(node["data"], "admin.token"))
        status, _, errors = chain("up", "--dir", self.dir)
        self.assertEqual(status, 0, errors)
        self.check_env(known)
        self.assertIn(f"continuing the chain in {self.dir}; remove the folder", errors)
        self.check_edited(config, edit)
        with open(os.path.join(self.dir, "chain.json"), encoding="utf-8") as f:
            again = json.load(f)
        self.assertEqual([(s["store"], s["url"], s["token"]) for s in again["stores"]],
                         [(s["store"], s["url"], s["token"]) for s in known["stores"]])
        os.remove(os.path.join(self.dir, "run/store-0101.json"))  # as if `up` had been killed there
        self.run_chain("down")
        self.assertEqual(processes_of(self.dir), [])

        self.run_chain("up")
        away = f"{self.dir}.away"  # not removed: PostgreSQL still writes there
        self.addCleanup(shutil.rmtree, away)
        os.rename(self.dir, away)
        self.run_chain("down")
        wait_until(lambda: processes_of(self.dir) == [], 60, "nothing runs on, which")


class Processes(unittest.TestCase):
    def test_a_process_runs_until_its_last_thread_has_ended(self):
        """A killed daemon is in this state for a moment, and still has its ports."""
        folder = self.enterContext(tempfile.TemporaryDirectory())
        daemon = Process(f"{folder}/record")
        pid = daemon.spawn([sys.executable, "-c", "import ctypes, signal, threading\n"
                            "threading.Thread(target=signal.pause).start()\n"
                            "signal.alarm(300)\n"
                            "ctypes.CDLL(None).pthread_exit(None)"], f"{folder}/log")
        self.addCleanup(end, [daemon], signal.SIGKILL, 60)

        wait_until(lambda: ") Z " in pathlib.Path(f"/proc/{pid}/stat").read_text())

        self.assertEqual(daemon.pid, pid)
        os.kill(pid, signal.SIGKILL)
        wait_until(lambda: daemon.pid is None)
        daemon.reap()


class Echo:
    """A server that sends back what it gets."""

    def __init__(self):
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.endpoint = f"127.0.0.1:{self.listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self):
        while True:
            try:
                client, _ = self.listener.accept()
            except OSError:
                return
            threading.Thread(target=self._echo, args=(client,), daemon=True).start()

    def close(self):
        """Take no more connections."""
        try:
            self.listener.shutdown(socket.SHUT_RDWR)  # also wakes accept()
        except OSError:
            pass
        self.listener.close()

    @staticmethod
    def _echo(client):
        with client:
            try:
                while piece := client.recv(65536):
                    client.sendall(piece)
            except OSError:
                pass


class Link(unittest.TestCase):
    """trib-proxy alone."""

    def setUp(self):
        self.dir = scratch_dir()
        self.addCleanup(shutil.rmtree, self.dir, ignore_errors=True)
        self.echo = Echo()
        self.addCleanup(self.echo.close)
        self.proxy = Proxy(self.dir, "link")
        self.addCleanup(lambda: harness.cluster.process.stop([self.proxy.process]))
        at = self.proxy.start(program("trib-proxy"), self.echo.endpoint,
                              os.path.join(self.dir, "log"))
        self.address = ("127.0.0.1", int(at.rsplit(":", 1)[1]))

    def connect(self):
        client = socket.create_connection(self.address, timeout=20)
        self.addCleanup(client.close)
        return client

    def ask(self, client, text=b"hello"):
        client.sendall(text)
        got = b""
        while len(got) < len(text):
            piece = client.recv(65536)
            if not piece:
                break
            got += piece
        return got

    def assert_reset(self, client=None):
        """The connection, or else a new one, is reset."""
        with self.assertRaises(ConnectionResetError):
            if (client or self.connect()).recv(1) == b"":
                self.fail("ended instead of reset")

    def test_bytes_and_ends_pass_in_both_directions(self):
        client = self.connect()
        sent = os.urandom(3_000_000)
        got = []

        def read():
            while piece := client.recv(65536):
                got.append(piece)

        reader = threading.Thread(target=read)
        reader.start()
        client.sendall(sent)
        client.shutdown(socket.SHUT_WR)
        reader.join(30)
        self.assertEqual(b"".join(got), sent)
        self.assertEqual(self.proxy.command("status")["bytes_down"], str(len(sent)))
        wait_until(lambda: self.proxy.command("status")["links"] == "0", 20)

    def test_a_slow_reader_holds_the_sender_back(self):
        client = self.connect()
        client.setblocking(False)
        piece = bytes(65536)
        sent = 0
        held = None
        # Nobody reads, so the sender must stall: it has when it could send nothing for a second.
        while held is None or time.monotonic() - held < 1:
            try:
                sent += client.send(piece)
                held = None
            except BlockingIOError:
                held = held or time.monotonic()
            self.assertLess(sent, 256 << 20)
        with open(f"/proc/{self.proxy.process.pid}/status", encoding="ascii") as f:
            resident = next(line for line in f if line.startswith("VmRSS"))
        self.assertLess(int(resident.split()[1]), 20_000)

    def test_black_hole_stays_quiet_and_repairing_resets(self):
        old = self.connect()
        self.assertEqual(self.ask(old), b"hello")
        before = self.proxy.command("mode blackhole")
        new = self.connect()
        for client in (old, new):
            client.sendall(b"anyone?")
            client.settimeout(0.3)
            with self.assertRaises(TimeoutError):
                client.recv(1)
        wait_until(lambda: self.proxy.command("status")["links"] == "2", 20)
        now = self.proxy.command("status")
        self.assertEqual((now["bytes_up"], now["bytes_down"]),
                         (before["bytes_up"], before["bytes_down"]))
        self.proxy.command("mode pass")
        for client in (old, new):
            client.settimeout(20)
            self.assert_reset(client)
        self.assertEqual(self.ask(self.connect()), b"hello")

    def test_reset_ends_old_and_new_connections(self):
        old = self.connect()
        self.assertEqual(self.ask(old), b"hello")
        self.proxy.command("mode reset")
        self.assert_reset(old)
        self.assert_reset()
        self.proxy.command("mode pass")
        self.assertEqual(self.ask(self.connect()), b"hello")

    def test_delay_holds_each_direction(self):
        client = self.connect()
        self.proxy.command("mode delay 150")
        began = time.monotonic()
        self.assertEqual(self.ask(client), b"hello")
        self.assertGreaterEqual(time.monotonic() - began, 0.29)
        self.proxy.command("mode pass")
        self.assertEqual(self.ask(client, b"again"), b"again")

    def test_a_dead_target_resets_the_client(self):
        self.echo.close()
        self.assert_reset()

    def test_bad_commands_change_nothing(self):
        for line in ("mode", "mode soft", "mode delay", "mode delay -1", "mode delay 1x",
                     "mode delay 99999999999", "halt", "x" * 200):
            with self.subTest(line=line), self.assertRaises(harness.ChainError):
                self.proxy.command(line)
        self.assertEqual(self.proxy.command("status")["mode"], "pass")
