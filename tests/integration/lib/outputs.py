"""Reads what the programs print, and the files that they write. It also changes a stopped daemon's journal or spool:
with right checksums (common/io/sqlite/page.h), as a bug or a thief would, or without them, as a failing disk would."""

import contextlib
import functools
import json
import pathlib
import sqlite3
import struct

PAGE, DATA = 4096, 4080
ODD, MASK = 0x9e3779b97f4a7c15, 2**64 - 1


def answer_in(output):
    """The JSON object in a program's output, which may have messages, too."""
    return json.JSONDecoder().raw_decode(output[output.index("{"):])[0]


def files_of(folder):
    return b"".join(p.read_bytes() for p in pathlib.Path(folder).iterdir() if p.is_file() and p.name != "ballast")


@functools.cache
def key_of(i):
    x = (i * ODD + 1 & MASK) ^ ODD
    x = (x ^ x >> 32) * ODD & MASK
    x = (x ^ x >> 29) * ODD & MASK
    return x ^ x >> 32


def trailer(data):
    halves = (divmod(word ^ key_of(i), 2**32) for i, word in enumerate(struct.unpack("=510Q", data)))
    total = sum(high * low + (low << 32) + high for high, low in halves)
    a, b = struct.unpack("=2I", struct.pack("=Q", total & MASK))
    return struct.pack("=4I", a, b, -(2 * a + b) % 2**32, -(a + b) % 2**32)


def write_trailers(path):
    """Give each page of a database and of its WAL the right trailer."""
    for file, first, step in (pathlib.Path(path), 0, PAGE), (pathlib.Path(f"{path}-wal"), 56, PAGE + 24):
        if file.exists():
            data = bytearray(file.read_bytes())
            for at in range(first, len(data) - PAGE + 1, step):
                data[at + DATA:at + PAGE] = trailer(data[at:at + DATA])
            file.write_bytes(data)


class Connection(sqlite3.Connection):

    def close(self):
        path = self.execute("PRAGMA database_list").fetchone()[2]
        super().close()
        write_trailers(path)


def database(path, **options):
    """As sqlite3.connect(). Closing the connection writes the checksums."""
    return sqlite3.connect(path, factory=Connection, **options)


def overwrite(path, at, data=b"\x5a" * 16):
    with open(path, "r+b") as f:
        f.seek(at)
        f.write(data)


def damage(path, table, text=b"", bits=0xff):
    """Flip bits of one byte in the table's last leaf that has the text."""
    with contextlib.closing(sqlite3.connect(path)) as db:
        leaves = db.execute("SELECT pgoffset FROM dbstat WHERE name = ? AND pagetype = 'leaf'", (table,)).fetchall()
    data = pathlib.Path(path).read_bytes()
    at = [data.rfind(text, leaf, leaf + DATA - 1) for leaf, in leaves if text in data[leaf:leaf + DATA - 1]][-1]
    overwrite(path, at, bytes([data[at] ^ bits]))
