"""Texts for users, in Chinese or English as the locale asks, and errors without a traceback."""

import os
import re
import sys

PIECES = re.compile(r"(?:[（“]*[\u2e80-\uffff]|[^\s\u2e80-\uffff]+)[，。：；、！？）”]*\s*|\s+")


class ChainError(Exception):
    """An error whose first line is shown to the user. Further lines go only to the log."""


def is_chinese():
    """Whether the locale asks for Chinese."""
    for name in ("LC_ALL", "LC_MESSAGES", "LANG"):
        if os.environ.get(name):
            return os.environ[name].lower().startswith("zh")
    return False


def tr(english, chinese):
    """The text in the language that the locale asks for."""
    return chinese if is_chinese() else english


is_quiet = False


def say(english, chinese):
    """Print on stderr what we are doing, unless is_quiet was set."""
    if not is_quiet:
        print(tr(english, chinese), file=sys.stderr, flush=True)


def width_of(text):
    """Columns of a terminal that a text takes."""
    return sum(2 if ord(c) > 0x2E80 else 1 for c in text)


def wrap(text, width):
    """The text's lines, none wider than width unless a word is. Chinese breaks between any two
    characters, but not where a line would begin or end with the wrong punctuation."""
    lines = [""]
    for piece in PIECES.findall(text):
        if lines[-1] and width_of(lines[-1] + piece.rstrip()) > width:
            lines.append("")
        lines[-1] += piece
    return [line.rstrip() for line in lines]


def money(minor):
    """An amount formatted for reading: 1,234.50."""
    return f"{minor // 100:,}.{minor % 100:02d}"
