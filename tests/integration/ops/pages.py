"""Runs the commands of README and the guides as a reader types them.

A page is Markdown. Its ```sh blocks are commands, run in order in one bash, in the checkout:

* A comment behind a command explains it to the reader. If it names an error code of the API, or begins
  with `status N`, we expect that error or exit status; without, the command must succeed.
* A block without a language, after the first command, shows a part of what the command before it
  prints. The words must be the same; numbers, times and keys may differ. … stands for any text, and
  a line with … alone for any lines.
* A word such as CODE is what a reader copies: the last value printed so far under that name.
* An HTML comment that begins with `sh` has commands that the reader does not see. They make what is
  there already when somebody reads the page.

The page's translation has the same commands. What it shows of their output is
compared with what they print in that language.
"""

import functools
import os
import re
import select
import signal
import subprocess
import time

from harness import TOP

# What a reader copies from earlier output, and the pattern that finds it there: in JSON, in a
# table's row, or in a command.
PLACEHOLDERS = {
    "ACCOUNT": r'"account":"([a-z2-7]{26})"|^(?:ACCOUNT|账户) +([a-z2-7]{26})|^([a-z2-7]{26}) ',
    "HOST": r'stopped_host\W+([\w-]+)|STOPPED.HOST +([\w-]+)',
    "CODE": r'"code":"([A-Z2-9]+)"|--code ([0-9a-f]{64}|[-A-Z2-7]+)',
    "INVITATION": r'"invitation":"(\w+)"|^(?:INVITATION|邀请码) +(\w+)',
    "PASSWORD": r"--password (\w+)",
    "TOKEN": r'"token":"([\w-]+)"|^TOKEN +([\w-]+)|enroll (TRIB-[\w-]+)',
    "TLS_PIN": r'"tls_pin":"([^"]+)"|--pinnedpubkey \'([^\']+)\'',
}
BLOCK = re.compile(r"^```(\w*)\n(.*?)^```$|^<!-- (sh)\n(.*?)^-->$", re.M | re.S)
COMMENT = re.compile(r"(?:^|\s+)# (.*)$", re.M)
MARK = "\x1e"
PATIENCE_SECONDS = 200  # with one command


class Wrong(AssertionError):
    """A page says something that is not true."""


class Command:
    """One command of a page: its text without comments, the text of its comments, and the output
    that the page shows for it."""

    def __init__(self, line, text, is_hidden):
        self.line, self.is_hidden = line, is_hidden
        self.text = COMMENT.sub("", text).strip()
        self.comment = " ".join(COMMENT.findall(text))
        self.shown = None


@functools.lru_cache(None)
def is_whole(text):
    """Whether bash needs no further line to understand the text."""
    done = subprocess.run(["bash", "-n"], input=text, text=True, capture_output=True, check=False)
    return done.returncode == 0 and not done.stderr and not text.endswith("\\\n")


def split(text, line, is_hidden):
    """The commands of a block, whose first line is line number `line` of the page."""
    commands, so_far, began = [], "", line
    for number, more in enumerate(text.splitlines(keepends=True), line):
        if not so_far:
            began = number
        so_far += more
        if is_whole(so_far):
            if COMMENT.sub("", so_far).strip():
                commands.append(Command(began, so_far, is_hidden))
            so_far = ""
    if so_far:
        raise Wrong(f"line {began}: no whole command: {so_far}")
    return commands


def read(path):
    """The commands of a page."""
    with open(os.path.join(TOP, path), encoding="utf-8") as f:
        return parse(f.read())


def parse(page):
    """The commands of a page's text."""
    commands = []
    for found in BLOCK.finditer(page):
        language, text, hidden, hidden_text = found.groups()
        line = page.count("\n", 0, found.start()) + 2
        if hidden or language == "sh":
            commands += split(text if text is not None else hidden_text, line, bool(hidden))
        elif language == "" and commands:
            if commands[-1].is_hidden or commands[-1].shown is not None:
                raise Wrong(f"line {line}: an output without a command")
            commands[-1].shown = text
    return commands


def shape(line):
    """A pattern that matches the shown line, also with other numbers, times, ids and keys."""
    pattern = ""
    for word in re.findall(r"…|[a-z2-7]{26}|\d[\d.,:]*|\s+|.", line.strip()):
        if word == "…":
            pattern += ".*"
        elif len(word) == 26 and word.isalnum():
            pattern += "[a-z2-7]{26}"
        elif word[0].isdigit():
            pattern += r"\d[\d.,:]*"
        else:
            pattern += r"\s+" if word.isspace() else re.escape(word)
    return pattern


def is_printed(shown, printed):
    """Whether the shown lines are in what was printed, in this order; line breaks may differ."""
    lines = ["(?s:.*?)" if line.strip() == "…" else shape(line)
             for line in shown.strip().splitlines() if line.strip()]
    return re.search(r"^\s*" + r"\s+".join(lines) + r"\s*$", printed, re.M) is not None


class Reader:
    """A bash that gets a page's commands one by one. `positions()` gives pairs: what the page calls a
    location, and where it really is. `before` is put in front of the shell's command line."""

    def __init__(self, positions, env, before=()):
        self.positions, self.printed = positions, ""
        source, self.commands = os.pipe()
        # Commands come over a descriptor of their own, so that no command reads the next one.
        self.bash = subprocess.Popen(
            [*before, "bash", "-c", 'cd "$0" && exec bash "$1"', TOP, f"/dev/fd/{source}"],
            env={**os.environ, "LC_ALL": "C.UTF-8", **env}, pass_fds=[source],
            start_new_session=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT)
        os.close(source)

    def close(self):
        """End the shell and what it left in its session."""
        os.close(self.commands)
        try:
            os.killpg(self.bash.pid, signal.SIGKILL)
        except ProcessLookupError:
            pass
        self.bash.stdout.close()
        self.bash.wait()

    def fill(self, text):
        """The command as a reader types it: with the copied values and the real locations."""
        def copy(found):
            values = re.findall(PLACEHOLDERS[found[0]], self.printed, re.M)
            if not values:
                raise Wrong(f"nothing printed so far says what {found[0]} is")
            last = values[-1]
            return last if isinstance(last, str) else next(filter(None, last))

        text = re.sub(rf"(?<![$\w{{])(?:{'|'.join(PLACEHOLDERS)})(?![\w=])", copy, text)
        for name, position in self.positions():
            text = text.replace(name, position)
        return text

    def run(self, text):
        """(status, output) of a command."""
        try:
            os.write(self.commands, f"{text}\nprintf '{MARK}%d\\n' $?\n".encode())
        except BrokenPipeError:
            said = self.bash.stdout.read().decode(errors="replace")
            raise Wrong(f"the shell ended before: {text}\n{said}") from None
        output, end = b"", time.monotonic() + PATIENCE_SECONDS
        while not re.search(rb"\x1e\d+\n$", output):
            ready, _, _ = select.select([self.bash.stdout], [], [], max(end - time.monotonic(), 0))
            more = os.read(self.bash.stdout.fileno(), 65536) if ready else b""
            if not more:
                what = "ended the shell" if ready else "does not end"
                raise Wrong(f"{what}: {text}\n{output.decode(errors='replace')}")
            output += more
        printed, _, status = output.decode(errors="replace").rpartition(MARK)
        self.printed += printed
        return int(status), printed

    def follow(self, command, translation=None):
        """Run a command and judge it by what the page, and its translation, say of it."""
        text = self.fill(command.text)
        status, printed = self.run(text)
        said = re.match(r"status (\d+)", command.comment)
        if status != (int(said[1]) if said else 0):
            raise Wrong(f"status {status}: {text}\n{printed}")
        for code in re.findall(r'"error":{.*?"code":"(\w+)"', printed):
            if code not in command.comment:
                raise Wrong(f"refused: {text}\n{printed}")
        self.compare(command, printed)
        if translation is not None and translation.shown not in (None, command.shown):
            self.compare(translation, self.run(f"LC_ALL=zh_CN.UTF-8\n{text}\nLC_ALL=C.UTF-8")[1])

    @staticmethod
    def compare(command, printed):
        """Raise Wrong if a command printed something else than the page shows."""
        shown = command.shown or (command.comment if command.comment.startswith("{") else None)
        if shown is not None and not is_printed(shown, printed):
            raise Wrong(f"this is shown:\n{shown}\nbut this is printed by {command.text}\n{printed}")
