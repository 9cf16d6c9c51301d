#!/usr/bin/python3 -B
"""Write a daemon's table of routes, as api/routes.py does, with the calls of calls.json added.

usage: make_routes.py CONTRACT.json hq|crm ROUTES.c
"""

import json
import pathlib
import sys

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent.parent / "api"))
import routes  # noqa: E402


def main(contract_path, daemon, source):
    contract = json.loads(pathlib.Path(contract_path).read_text("utf-8"))
    contract["paths"] |= json.loads((HERE / "calls.json").read_text("utf-8"))
    paths = [*(routes.TOP / routes.FOLDERS[daemon]).rglob("*.sql"), HERE / f"{daemon}.sql"]
    statements = [statement for path in paths for statement in routes.SqlFile(str(path)).statements]
    routes.write(source, routes.Table(contract, daemon, statements).source())


if __name__ == "__main__":
    main(*sys.argv[1:])
