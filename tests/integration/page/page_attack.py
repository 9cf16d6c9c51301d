"""Holds many connections to the member's page, each in a chosen state of a request."""

import contextlib
import http.client
import resource
import select
import socket
import urllib.parse

STATES = ("connected", "header", "body", "unread", "pending")


def header(visitor, line, **more):
    fields = {"Host": "page", "Cookie": f"member={visitor.cookies['member']}", **visitor.headers, **more}
    return "\r\n".join([f"{line} HTTP/1.1", *map(": ".join, fields.items()), "", ""]).encode()


def read_status(connection):
    with http.client.HTTPResponse(connection) as response:
        response.begin()
        response.read()
        return response.status


def count_answered(connections):
    poll = select.poll()
    for connection in connections:
        poll.register(connection, select.POLLIN)
    return len(poll.poll(0))


def enter_state(connection, visitor, state):
    if state == "header":
        connection.sendall(header(visitor, "GET /")[:-2])
    elif state == "body":
        connection.sendall(header(visitor, "GET /code"))  # now the server knows the caller
        read_status(connection)
        connection.sendall(header(visitor, "POST /profile", **{"Content-Length": "100"}) + b"name=")
    elif state == "unread":
        connection.sendall(header(visitor, "GET /"))
    elif state == "pending":  # while crm.appointment is locked
        connection.sendall(header(visitor, "GET /appointments"))


@contextlib.contextmanager
def holding(visitors, state):
    """Yields a connection for each item of `visitors`."""
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (limits[1], limits[1]))
    with contextlib.ExitStack() as stack:
        stack.callback(resource.setrlimit, resource.RLIMIT_NOFILE, limits)
        connections = []
        for visitor in visitors:
            at = urllib.parse.urlsplit(visitor.url)
            connections.append(stack.enter_context(socket.create_connection((at.hostname, at.port), 120)))
            enter_state(connections[-1], visitor, state)
        yield connections
