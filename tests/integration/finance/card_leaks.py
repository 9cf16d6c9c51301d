"""Looks for card numbers in all that a chain keeps outside its stores' hosts."""

import pathlib
import re

import archive
from programs import run_program

SHORTEST = 10  # a shorter number may appear by chance


def contents_of(chain):
    """Yields (name, bytes) of each database's dump and log, each daemon's log, and each file of a central daemon."""
    top = pathlib.Path(chain.dir)
    servers = [run_program([archive.POSTGRES, "conninfo", folder]).strip() for folder in archive.folders_in(chain.dir)]
    for server in (chain.hq()["postgres"], *servers):
        yield f"dump of {server}", run_program(["pg_dump", "--data-only", "-d", server], timeout=600).encode()
    paths = [*top.glob("log/*"), *top.glob("pg/*log"), *top.glob("archive*/pg/*log")]
    for node in chain.nodes():
        if node["program"] != "trib-store":
            paths += pathlib.Path(node["data"]).rglob("*")
    for path in paths:
        try:
            yield str(path), path.read_bytes() if path.is_file() else b""
        except FileNotFoundError:  # a daemon has just renamed it
            pass


def find(chain, *others):
    """{file: the first number there, with what surrounds it}, for the cards in the books and the other numbers."""
    numbers = [number.encode() for number in (*chain.card_numbers().values(), *others) if len(number) >= SHORTEST]
    assert numbers, "there is no number to look for"
    text, in_hex = (b"|".join(map(re.escape, form)) for form in (numbers, [n.hex().encode() for n in numbers]))
    found = {}
    for name, data in contents_of(chain):
        # A dump writes bytes in hex, where a byte and a small integer may look like the text 6000000001.
        if hit := re.search(in_hex, data) or re.search(text, re.sub(rb"\\x[0-9a-f]+", b" ", data)):
            found[name] = hit.string[max(hit.start() - 100, 0):hit.end() + 30]
    return found
