"""Queries to PostgreSQL over connections that stay open.

A new backend must load the catalog before its first query, which costs many times more than the query. The tests and
the sample chain poll the database, so they reuse their connections.
"""

import atexit
import collections
import contextlib

from text import ChainError

_idle = collections.defaultdict(list)  # (connection string, is_prepared): the connections that no thread is using


def query(conninfo, statements, is_prepared=False):
    """Run the statements as on a new connection. Returns the rows of all results, as lists of texts; a null is "".

    Several statements are one transaction, and a transaction that they leave open is rolled back. They are never sent
    twice. Raises ChainError if one fails, or if there is no connection. Several threads may call this at once.

    `is_prepared` is for one SELECT that is polled and leaves its session unchanged: it is planned only once."""
    import psycopg  # not earlier: on a new machine, the running command installs it

    try:
        connection = _reuse(_idle[conninfo, is_prepared], psycopg.Error) or psycopg.connect(
            conninfo, autocommit=True, prepare_threshold=0 if is_prepared else None, client_encoding="UTF8")
        with contextlib.ExitStack() as closing:
            closing.callback(connection.close)
            rows = list(_rows(connection.execute(statements)))
            # Among several servers, only a new connection finds the present primary.
            if "target_session_attrs" not in conninfo:
                with contextlib.suppress(psycopg.Error):  # it fails in a transaction
                    if not is_prepared:
                        connection.execute("DISCARD ALL")
                    closing.pop_all()
                    _idle[conninfo, is_prepared].append(connection)
            return rows
    except psycopg.Error as error:
        raise ChainError(f"PostgreSQL: {error}") from None


def disconnect(directory):
    """Close the idle connections to the servers whose sockets are below the folder."""
    for key in [known for known in list(_idle) if f"{directory}/" in known[0]]:
        for connection in _idle.pop(key):
            connection.close()


@atexit.register
def _disconnect_all():
    """psycopg prints a traceback for a connection that is still open while Python unloads its modules."""
    for idle in list(_idle.values()):
        for connection in idle:
            connection.close()


def _reuse(idle, failure):
    """An idle connection that still works, or None. The server may have restarted since its last use."""
    while True:
        try:
            connection = idle.pop()
        except IndexError:
            return None
        try:
            connection.execute("", prepare=False)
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
