"""Queries to PostgreSQL over connections that stay open.

A new backend must load the catalog before its first query, which costs many times more than the query. The tests and
the sample chain poll the database, so they reuse their connections.
"""

import collections
import contextlib

from text import ChainError

_idle = collections.defaultdict(list)  # connection string: its connections that no thread is using


def query(conninfo, statements):
    """Run the statements as on a new connection. Returns the rows of all results, as lists of texts; a null is "".

    Several statements are one transaction, and a transaction that they leave open is rolled back. They are never sent
    twice. Raises ChainError if one fails, or if there is no connection. Several threads may call this at once."""
    import psycopg  # not earlier: on a new machine, the running command installs it

    try:
        connection = _reuse(conninfo, psycopg.Error) or psycopg.connect(
            conninfo, autocommit=True, prepare_threshold=None, client_encoding="UTF8")
        with contextlib.ExitStack() as closing:
            closing.callback(connection.close)
            rows = list(_rows(connection.execute(statements)))
            # Among several servers, only a new connection finds the present primary.
            if "target_session_attrs" not in conninfo:
                with contextlib.suppress(psycopg.Error):  # it fails in a transaction
                    connection.execute("DISCARD ALL")
                    closing.pop_all()
                    _idle[conninfo].append(connection)
            return rows
    except psycopg.Error as error:
        raise ChainError(f"PostgreSQL: {error}") from None


def disconnect(directory):
    """Close the idle connections to the servers whose sockets are below the folder."""
    for conninfo in [known for known in list(_idle) if f"{directory}/" in known]:
        for connection in _idle.pop(conninfo):
            connection.close()


def _reuse(conninfo, failure):
    """An idle connection that still works, or None. The server may have restarted since its last use."""
    while True:
        try:
            connection = _idle[conninfo].pop()
        except IndexError:
            return None
        try:
            connection.execute("")
            return connection
        except failure:
            connection.close()


def _rows(cursor):
    while True:
        result = cursor.pgresult
        for row in range(result.ntuples):
            yield [(result.get_value(row, column) or b"").decode() for column in range(result.nfields)]
        if not cursor.nextset():
            return
