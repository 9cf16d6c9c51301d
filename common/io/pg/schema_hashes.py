#!/usr/bin/python3
"""schema_hashes.py TOP HEADER DEPFILE: write the hashes that `tribctl db migrate` records into a C header."""

import hashlib
import pathlib
import sys


def hash_of(paths):
    return hashlib.blake2b(b"".join(path.read_bytes() for path in paths), digest_size=32).hexdigest()


top, header, depfile = map(pathlib.Path, sys.argv[1:])
folders = [top / name for name in ("migrations", "schema", "schema/crm")]
migrations, schema, crm = (sorted(folder.glob("*.sql")) for folder in folders)
hashes = ",".join(hash_of([path]) for path in migrations)
header.write_text(f'#define MIGRATION_HASHES "{{{hashes}}}"\n#define SCHEMA_HASH "{hash_of(schema + crm)}"\n')
sources = " ".join(str(path).replace(" ", "\\ ") for path in folders + migrations + schema + crm)
depfile.write_text(f"{header}: {sources}\n", "utf-8")
