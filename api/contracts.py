#!/usr/bin/python3 -B
"""Merge the YAML files of a folder of api/ into one OpenAPI document in JSON.

usage: contracts.py hq|till OUTPUT.json DEPFILE

api/README.md describes the files. This script fails on a key that a file has twice, and on a path or a component
that two files define.
"""

import json
import pathlib
import re
import sys

import yaml

API = pathlib.Path(__file__).resolve().parent
# The sections to which several files add, and how many of their levels are merged.
SECTIONS = {"paths": 1, "x-crm-paths": 1, "webhooks": 1, "components": 2}
JSON_LITERAL = re.compile(r"true|false|null|-?(0|[1-9][0-9]*)(\.[0-9]+)?")


class MergeError(Exception):
    """A mistake in a file. The message begins with its path."""


def value_of(node, path):
    """What a node of YAML means. A scalar is a string unless JSON reads it otherwise, so that the field `no`, the
    store 0101 and the day 2027-01-31 keep their meanings without quotes."""
    if isinstance(node, yaml.ScalarNode):
        return json.loads(node.value) if not node.style and JSON_LITERAL.fullmatch(node.value) else node.value
    if isinstance(node, yaml.SequenceNode):
        return [value_of(item, path) for item in node.value]
    members = {}
    for key, value in node.value:
        where = f"{path}:{key.start_mark.line + 1}"
        if key.value in members:
            raise MergeError(f"{where}: the key {key.value} is repeated")
        if isinstance(value, yaml.ScalarNode) and not value.style and not value.value:
            raise MergeError(f"{where}: the key {key.value} has no value; quote a text that has a comma or a #")
        members[key.value] = value_of(value, path)
    return members


def add(merged, key, value, levels, path):
    if levels > 0:
        for name, part in value.items():
            add(merged.setdefault(key, {}), name, part, levels - 1, path)
    elif key in merged:
        raise MergeError(f"{path}: another file defines {key} too")
    else:
        merged[key] = value


def merge(texts):
    """One document from {path: its text}: base.yaml, and then the others by their paths. Raises MergeError."""
    merged = {}
    for path in sorted(texts, key=lambda path: (not path.endswith("/base.yaml"), path)):
        try:
            root = yaml.compose(texts[path], yaml.CBaseLoader)
        except yaml.YAMLError as error:
            raise MergeError(f"{path}: {error}") from error
        if not isinstance(root, yaml.MappingNode):
            raise MergeError(f"{path}: it must have sections of OpenAPI, such as paths")
        for key, value in value_of(root, path).items():
            add(merged, key, value, SECTIONS.get(key, 0), path)
    return merged


def load(name):
    """The contract `hq` or `till`. Raises MergeError."""
    return merge({str(path.relative_to(API.parent)): path.read_text("utf-8") for path in (API / name).rglob("*.yaml")})


def text_of(contract):
    return json.dumps(contract, ensure_ascii=False, indent=1) + "\n"


def main(name, output, depfile):
    """An unchanged file keeps its time, so that a changed comment compiles nothing."""
    text, path = text_of(load(name)), pathlib.Path(output)
    if not path.exists() or path.read_text("utf-8") != text:
        path.write_text(text, "utf-8")
    # With the folders among the inputs, the build notices a new file.
    inputs = [str(path).replace(" ", "\\ ") for path in (API / name, *sorted((API / name).rglob("*")))]
    pathlib.Path(depfile).write_text(f"{output}: {' '.join(inputs)}\n", "utf-8")


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    try:
        main(*sys.argv[1:])
    except MergeError as mistake:
        sys.exit(str(mistake))
