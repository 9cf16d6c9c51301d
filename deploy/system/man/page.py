#!/usr/bin/python3
"""Make a manual page out of a program's own --help and configuration sample, and a template.

usage: page.py TEMPLATE VERSION PROGRAM [LANG]

A line @NAME@ in the template becomes what the program says: @synopsis@, @description@, @options@,
@status@ of a daemon, with @keys@ of its configuration; @commands@ and @globals@ of tribctl, in LANG.
@include FILE@ puts in another template from the same folder. SOURCE_DATE_EPOCH sets the date. In a cross build,
EXE_WRAPPER names the emulator that runs PROGRAM, unless that is a script.
"""

import datetime
import os
import re
import subprocess
import sys
import textwrap

WRAPPER = os.environ.get("EXE_WRAPPER", "").split()
ITEM = re.compile(r"  (\S.*?)  +(\S.*)")


def escape(text):
    """Write plain text as roff."""
    text = text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq")
    return "\\&" + text if text.startswith(".") else text


def line_of(text):
    """Write a synopsis as roff: placeholders such as FILE in italics, the rest bold."""
    parts = re.split(r"(\b[A-Z][A-Z:]*\b)", text)
    return "".join(f"\\fI{escape(p)}\\fR" if i % 2 else re.sub(
        r"[a-z-][\w.-]*", lambda m: f"\\fB{escape(m.group())}\\fR", p) for i, p in enumerate(parts))


class Page:
    """One page under construction."""

    def __init__(self, program, lang):
        self.program = program
        self.name = os.path.basename(program)
        self.lang = lang
        self.lines = []

    def ask(self, *words):
        """Run the program with these words. Returns what it prints."""
        lang = ["--lang", self.lang] if self.lang else []
        with open(self.program, "rb") as f:
            wrapper = [] if f.read(2) == b"#!" else WRAPPER
        return subprocess.run([*wrapper, self.program, *words, *lang], stdin=subprocess.DEVNULL, check=True,
                              stdout=subprocess.PIPE, text=True, timeout=60).stdout

    def list_commands(self):
        """tribctl's commands, such as "store list". A noun without verbs is a command itself."""
        for noun in re.findall(r"(?m)^  ([a-z][a-z-]*)  ", self.ask("--help")):
            yield from re.findall(rf"(?m)^  ({noun} [a-z-]+) ", self.ask(noun, "--help")) or [noun]

    def add_lines(self, lines):
        """Add plain text, in lines of at most 72 characters; Chinese lines stay as they are."""
        for line in lines:
            self.lines += map(escape, textwrap.wrap(line, 72) if self.lang != "zh" else [line])

    def add_text(self, text):
        """Add a text of paragraphs, and of lists of items with their explanations."""
        for block in re.split(r"\n\n+", text.strip("\n")):
            items = block.split("\n")
            if not items[0].startswith("  "):
                # Chinese has no blanks at which to break a line, so we keep its lines.
                fixed = self.lang == "zh"
                first = self.lines[-1].startswith((".SH", ".SS"))
                self.lines += [".PP"] * (not first) + [".nf"] * fixed
                self.add_lines(items)
                self.lines += [".fi"] * fixed
                continue
            for item in items:
                found = ITEM.fullmatch(item)
                if found and not item.startswith("    "):
                    self.lines += [".TP", line_of(found[1]) if found[1][0] == "-" else
                                   f".B {escape(found[1])}"]
                    self.add_lines([found[2]])
                else:
                    self.add_lines([item.strip()])

    # The following methods are what a template names by @NAME@.

    def synopsis(self):
        usage = self.ask("--help").split("\n\n")[0]
        for i, line in enumerate(usage.split("\n")):
            self.lines += [".br"] * (i > 0) + [line_of(re.sub("^(usage:)? +", "", line))]

    def description(self):
        self.add_text(self.ask("--help").split("\n\n")[1])

    def options(self):
        self.add_text(self.ask("--help").split("\n\n")[2])

    def status(self):
        self.add_text(self.ask("--help").split("\n\n")[3].partition(": ")[2])

    def keys(self):
        """The keys of the configuration sample, which has "# help" above each "#key = default"."""
        for text, key, value in re.findall(r"^# (.*)\n#?(\w+) = (.*)$", self.ask("config", "sample"),
                                           re.M):
            self.lines += [".TP", f"\\fB{key}\\fR" + (f" = {escape(value)}" if value else "")]
            self.add_lines([text])

    def commands(self):
        """tribctl's commands, each with its own help, but without the global options."""
        for command in self.list_commands():
            first, synopsis, *rest = self.ask(*command.split(), "--help").split("\n\n")
            self.lines += [f".SS {line_of(synopsis.strip().removeprefix('tribctl '))}"]
            self.add_text(first)
            for block in rest[:-1]:
                heading, _, items = block.partition("\n")
                self.add_text(items if heading.endswith((":", "：")) and items.startswith("  --")
                              else block)

    def globals(self):
        self.add_text(self.ask("--help").split("\n\n")[3].partition("\n")[2])

    def rest(self):
        self.add_text("\n\n".join(self.ask("--help").split("\n\n")[4:]))

    def fill(self, template, facts):
        """Add a template's lines, with the program's texts in place of each @NAME@."""
        with open(template, encoding="utf-8") as f:
            for line in f.read().splitlines():
                word = re.fullmatch(r"@(include )?([\w.]+)@", line)
                if word and word[1]:
                    self.fill(os.path.join(os.path.dirname(template), word[2]), facts)
                elif word:
                    getattr(self, word[2])()
                else:
                    self.lines.append(re.sub(r"@(\w+)@", lambda m: facts[m[1]], line))


def main(template, version, program, lang=None):
    epoch = os.environ.get("SOURCE_DATE_EPOCH")
    day = datetime.datetime.fromtimestamp(int(epoch), datetime.timezone.utc) if epoch else \
        datetime.datetime.now()
    page = Page(program, lang)
    page.fill(template, {"date": day.strftime("%Y-%m-%d"), "version": version, "name": page.name,
                         "title": page.name.upper().replace("-", "\\-"),
                         "short": page.name.removeprefix("trib-")})
    sys.stdout.reconfigure(encoding="utf-8")
    print("\n".join(page.lines))


if __name__ == "__main__":
    main(*sys.argv[1:])
