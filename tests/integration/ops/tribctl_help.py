"""tribctl's commands, as its help lists them."""

import functools
import os
import re
import subprocess

from harness import BUILD


def help_of(*words):
    return subprocess.check_output([os.path.join(BUILD, "ctl/tribctl"), *words, "--help"], text=True, timeout=60)


@functools.cache
def all_commands():
    """Such as "store list". A noun without verbs is a command itself."""
    nouns = re.findall(r"(?m)^  ([a-z][a-z-]*)  ", help_of())
    return [command for noun in nouns for command in re.findall(rf"(?m)^  ({noun} [a-z-]+) ", help_of(noun)) or [noun]]
