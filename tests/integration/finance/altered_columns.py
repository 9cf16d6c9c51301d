"""Changes one value in HQ's database, as its owner could, and asks the full proof about it."""

import contextlib
import json
import subprocess

NUMBERS = ("{c} + 1", "{c} - 1", "1")
OTHER_ACCOUNT = "(SELECT a.account FROM trib.account a WHERE a.account IS DISTINCT FROM t.{c} ORDER BY 1 %s LIMIT 1)"
LAST = "{c}[:cardinality({c}) - 1] || ({c}[cardinality({c})] + %d)"  # an empty array gets a null
# For each type, the expressions that are tried until one changes a row without breaking a constraint.
CHANGES = {
    "bigint": NUMBERS, "integer": NUMBERS, "smallint": NUMBERS, "numeric": NUMBERS,
    "date": ("{c} + 3", "{c} - 3", "current_date"),
    "boolean": ("NOT {c}", "true"),
    "uuid": (OTHER_ACCOUNT % "ASC", OTHER_ACCOUNT % "DESC", "gen_random_uuid()"),
    "text": ("{c} || 'x'", "(SELECT min(o.{c}) FROM {table} o WHERE o.{c} <> t.{c})", "'closed'", "'x'"),
    "datemultirange": ("multirange(daterange(lower({c}) - 3, upper({c}) - 3))",),
    "bigint[]": (LAST % 1,), "integer[]": (LAST % 1,), "smallint[]": ("{c} || 1::smallint",),
    "date[]": (LAST % 3,),
    "uuid[]": ("{c}[:cardinality({c}) - 1] || gen_random_uuid()",),
    "jsonb": ("'{{}}'", "'[]'"),
}
# Tries the newest rows first, and those with a value.
ALTER = """DO $do$ DECLARE r record; e text; BEGIN
    SET LOCAL session_replication_role = replica;
    FOREACH e IN ARRAY ARRAY[{changes}] LOOP
        FOR r IN SELECT ctid, tableoid, {c}::text AS was FROM {table} WHERE {condition}
            ORDER BY {c} IS NULL, ctid DESC LIMIT 20
        LOOP BEGIN
            EXECUTE format('WITH u AS (UPDATE {table} t SET {c} = %1$s WHERE (ctid, tableoid) = ($1, $2)'
                ' AND (%1$s)::{type} IS DISTINCT FROM {c} AND (%1$s)::{type} IS NOT NULL RETURNING ctid, tableoid)'
                ' INSERT INTO public.altered SELECT *, $3 FROM u', e) USING r.ctid, r.tableoid, r.was;
            IF EXISTS (SELECT FROM public.altered) THEN RETURN; END IF;
        EXCEPTION WHEN integrity_constraint_violation OR data_exception THEN NULL;
        END; END LOOP;
    END LOOP; END $do$"""


def full_proof(chain):
    """Returns the checks that find a difference."""
    done = subprocess.run([chain.program("trib-hq"), "books-check", "--config", chain.hq()["config"]],
                          capture_output=True, text=True, check=False, timeout=500)
    assert done.returncode in (0, 5), done
    return sorted({d["check"] for d in json.loads(done.stdout)["differences"]})


def alter(chain, table, column, condition="true"):
    """Change the column in one row. Returns the statement that undoes this, or None if no row can be changed."""
    (kind,), = chain.sql(f"SELECT format_type(atttypid, NULL) FROM pg_attribute"
                         f" WHERE attrelid = '{table}'::regclass AND attname = '{column}'")
    name = f'"{column}"'
    changes = ", ".join(f"$e${e.format(c=name, table=table)}$e$" for e in CHANGES[kind])
    rows = chain.sql("CREATE TABLE public.altered (at tid, part oid, was text);"
                     + ALTER.format(changes=changes, c=name, table=table, type=kind, condition=condition)
                     + "; SELECT at, part, quote_nullable(was) FROM public.altered; DROP TABLE public.altered")
    return next((f"SET session_replication_role = replica; UPDATE {table} SET {name} = {was}"
                 f" WHERE (ctid, tableoid) = ('{at}', {part})" for at, part, was in rows), None)


@contextlib.contextmanager
def altered(chain, table, column, condition="true"):
    """Yields whether a row was changed. Nothing else may write that row meanwhile."""
    undo = alter(chain, table, column, condition)
    try:
        yield undo is not None
    finally:
        if undo:
            chain.sql(undo)
