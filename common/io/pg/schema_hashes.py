#!/usr/bin/python3
"""schema_hashes.py TOP HEADER DEPFILE: write the hashes that `tribctl db migrate` records into a C header."""

import hashlib
import pathlib
import sys


def hash_of(paths):
    return hashlib.blake2b(b"".join(path.read_bytes() for path in paths), digest_size=32).hexdigest()


def schema_files(folder):
    """The files of schema/ in their order. Exits unless schema/order lists each of them once."""
    listed = [folder / line for line in (folder / "order").read_text("utf-8").splitlines() if line[:1] not in "#"]
    found = set(folder.rglob("*.sql"))
    for path in sorted(found.union(listed)):
        if path not in found:
            sys.exit(f"schema/order lists {path.relative_to(folder)}, which does not exist")
        if listed.count(path) != 1:
            sys.exit(f"schema/order must list {path.relative_to(folder)} once")
    return listed


top, header, depfile = map(pathlib.Path, sys.argv[1:])
migrations, schema = sorted(top.glob("migrations/*.sql")), schema_files(top / "schema")
hashes = ",".join(hash_of([path]) for path in migrations)
header.write_text(f'#define MIGRATION_HASHES "{{{hashes}}}"\n#define SCHEMA_HASH "{hash_of(schema)}"\n')
# With the folders among the inputs, the build notices a new file.
inputs = [top / "migrations", *migrations, top / "schema", *sorted((top / "schema").rglob("*"))]
sources = " ".join(str(path).replace(" ", "\\ ") for path in inputs)
depfile.write_text(f"{header}: {sources}\n", "utf-8")
