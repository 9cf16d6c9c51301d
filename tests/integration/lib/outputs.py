"""Reads what the programs print, and the files that they write."""

import json
import pathlib


def answer_in(output):
    """The JSON object in a program's output, which may have messages, too."""
    return json.JSONDecoder().raw_decode(output[output.index("{"):])[0]


def files_of(folder):
    return b"".join(p.read_bytes() for p in pathlib.Path(folder).iterdir() if p.is_file() and p.name != "ballast")
