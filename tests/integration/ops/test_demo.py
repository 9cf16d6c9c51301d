"""deploy/demo works from its command line: without a terminal, as scripts run it, and in a terminal."""

import fcntl
import json
import os
import pty
import re
import struct
import subprocess
import shutil
import termios
import threading
import unittest
import xml.etree.ElementTree

import pytest

import demo_proof
from harness import TOP, Chain, processes_of, scratch_dir, wait_until

DEMO = os.path.join(TOP, "deploy/demo")
ENGLISH = {**os.environ, "LC_ALL": "C.UTF-8"}


class ForScripts(unittest.TestCase):
    """The demo without a terminal."""

    def check_film(self, path):
        """The picture loads no font from elsewhere, and has a frame for each line of the story."""
        with open(path, encoding="utf-8") as f:
            svg = f.read()
        texts = [text.text for text in xml.etree.ElementTree.fromstring(svg).iter(
            "{http://www.w3.org/2000/svg}text")]
        self.assertEqual(svg.count("://"), 1)  # the name space
        self.assertEqual(texts.count("Tributary"), 18)
        self.assertIn("down", texts)
        self.assertIn("offline", texts)

    @pytest.mark.extended
    def test_the_story_is_shown_and_the_last_line_is_json(self):
        directory = scratch_dir()
        self.addCleanup(shutil.rmtree, directory)
        film = os.path.join(directory, "film.svg")
        done = subprocess.run(
            [DEMO, "--headless", "--json", "--stores", "4", "--regions", "2", "--seconds", "5",
             "--seed", "7", "--film", film], stdin=subprocess.DEVNULL, capture_output=True, text=True, env=ENGLISH,
            check=False, timeout=400)
        self.assertEqual(done.returncode, 0, done.stderr)
        result = json.loads(done.stdout)
        self.assertEqual(list(result), ["entries", "sales", "topups", "refunds", "refused", "cuts",
                                        "kills", "replayed", "difference", "seed", "seconds"])
        self.assertGreaterEqual(min(result["cuts"], result["kills"]), 1)
        self.assertEqual((result["difference"], result["seed"], result["seconds"]), (0, 7, 5))
        for reported in ("keep selling", "refuses. “The balance available in this store", "kill -9",
                         "A regular of 0201 pays 30.00 there, offline, with money that was topped up in 0101",
                         "sells again", "is online again", "In use in 4 of 4 stores", "has 550.00",
                         "gold member", "member price 108.00, 20.00 off, and the till takes 88.00",
                         "member price 100.00, 30.00 off, and the till takes 70.00",
                         f"books proved: {result['entries']:,} entries of 4 stores, 0 differences"):
            self.assertIn(reported, done.stderr)
        self.assertNotIn("\x1b", done.stderr)
        self.assertNotIn("http://", done.stderr)
        self.assertTrue(done.stderr.endswith("deploy/chain up --sample\n"), done.stderr)
        self.check_film(film)

    def test_books_that_differ_from_what_was_reported_are_not_proved(self):
        with Chain(stores=1) as chain:
            for path, body in (("cards", {"card_no": "1"}),
                               ("top-ups", {"order_no": "T", "card_no": "1", "paid": 500,
                                            "tender": "cash"})):
                self.assertEqual(chain.till("0101", "POST", f"/v1/{path}", body)[0], 201)
            demo_proof.wait_booked(chain)
            proof = demo_proof.prove(chain, {"1": (500, 0, 0)})
            self.assertEqual((proof.is_right, proof.entries, proof.difference), (True, 2, 0))
            proof = demo_proof.prove(chain, {"1": (499, 0, 2), "2": (1, 0, 0)})
            self.assertEqual((proof.is_right, proof.difference), (False, 4))

    def test_more_regions_than_stores_is_an_error(self):
        done = subprocess.run([DEMO, "--stores", "2", "--regions", "3"], capture_output=True,
                              text=True, env=ENGLISH, check=False, timeout=60)
        self.assertEqual((done.returncode, done.stdout), (1, ""))
        self.assertIn("more regions than stores", done.stderr)


class Terminal:
    """A command in a terminal of its own."""

    def __init__(self, argv, width, height):
        self.master, slave = pty.openpty()
        self.resize(width, height)
        self.shown = ""
        self.process = subprocess.Popen(
            argv, stdin=slave, stdout=slave, stderr=slave, start_new_session=True,
            env={**ENGLISH, "TERM": "xterm-256color"},
            preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0))
        os.close(slave)
        self.reader = threading.Thread(target=self._read, daemon=True)
        self.reader.start()

    def _read(self):
        try:
            while piece := os.read(self.master, 65536):
                self.shown += piece.decode(errors="replace")
        except OSError:  # all processes have closed the terminal
            pass

    def resize(self, width, height):
        """Change the terminal's size, as a user does with the mouse."""
        fcntl.ioctl(self.master, termios.TIOCSWINSZ, struct.pack("HHHH", height, width, 0, 0))

    def wait_for(self, pattern):
        """Wait until the terminal has shown the pattern."""
        wait_until(lambda: re.search(pattern, self.shown), 300, f"{pattern} is shown, which")

    def close(self):
        """End the command if it runs."""
        self.process.terminate()
        self.process.wait(60)
        self.reader.join(20)
        os.close(self.master)


@pytest.mark.extended
class InATerminal(unittest.TestCase):
    """The demo's live screen."""

    def chain_dir(self, terminal):
        """The folder of the demo's chain, from the arguments of the tills' program."""
        with open(f"/proc/{terminal.process.pid}/task/{terminal.process.pid}/children",
                  encoding="ascii") as f:
            for pid in f.read().split():
                with open(f"/proc/{pid}/cmdline", encoding="utf-8") as line:
                    words = line.read().split("\0")
                if "--dir" in words:
                    return words[words.index("--dir") + 1]
        self.fail("no tills are at work")

    def test_it_shows_stores_and_story_follows_the_size_and_ends_by_ctrl_c(self):
        terminal = Terminal([DEMO, "--stores", "2", "--regions", "1", "--seconds", "600"], 80, 24)
        self.addCleanup(terminal.close)
        terminal.wait_for(r"0102 +.*online.*now")
        terminal.wait_for("2 stores are open: customers")
        terminal.wait_for("(?<!─)─{80}(?!─)")
        terminal.resize(61, 20)
        terminal.wait_for("(?<!─)─{61}(?!─)")
        terminal.resize(61, 11)
        terminal.wait_for(" 1 more")
        directory = self.chain_dir(terminal)
        os.write(terminal.master, b"\x03")
        self.assertEqual(terminal.process.wait(120), 130)
        terminal.reader.join(20)
        self.assertIn("demo: interrupted", terminal.shown)
        for restored in ("\x1b[?25h", "\x1b[?1049l"):  # shows the cursor; leaves the second screen
            self.assertIn(restored, terminal.shown)
        self.assertFalse(os.path.exists(directory))
        wait_until(lambda: not processes_of(directory), 20, "nothing runs on, which")

    def test_ctrl_c_while_it_starts_ends_everything(self):
        terminal = Terminal([DEMO, "--stores", "1"], 80, 24)
        self.addCleanup(terminal.close)
        terminal.wait_for("starting HQ")
        os.write(terminal.master, b"\x03")
        self.assertEqual(terminal.process.wait(120), 130)
        terminal.reader.join(20)
        self.assertRegex(terminal.shown, r"(?s)starting HQ.*ending everything\s+demo: interrupted")
        self.assertEqual(terminal.shown.count("ending everything"), 1)
