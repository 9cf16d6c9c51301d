"""TCP ports for daemons that must come back on the same port after a kill.

The kernel gives outgoing connections any free port of its ephemeral range, even that of a daemon
that is down. So we take ports from below that range.

Several processes may start chains at once. Each reserves a port by a Unix socket that is named
after the port, and holds it until it ends. So a daemon that was down finds its port free again.
"""

import os
import random
import socket
import threading

LOWEST = 10000
_given = {}  # port: the socket that keeps others from taking it
_giving = threading.Lock()


def _claim(port):
    """Reserve the port: a socket that only one process can have, or None."""
    claim = socket.socket(socket.AF_UNIX)
    try:
        claim.bind(f"\0trib-port-{port}")
    except OSError:
        claim.close()
        return None
    return claim


def _is_free(port):
    with socket.socket() as s:
        s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            s.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


def keep_port(port):
    """Reserve a port that another process was given, for as long as this process runs."""
    with _giving:
        _given.setdefault(port, _claim(port))


def release_all():
    """Release all ports that this process has reserved."""
    with _giving:
        for claim in filter(None, _given.values()):
            claim.close()
        _given.clear()


def _allowed_ports():
    """The ports that TRIB_PORTS names as FIRST-LAST, for a container that publishes only these. Without that variable,
    the ports below the ephemeral range, unless they are few."""
    if os.environ.get("TRIB_PORTS"):
        first, last = map(int, os.environ["TRIB_PORTS"].split("-"))
        return range(first, last + 1)
    with open("/proc/sys/net/ipv4/ip_local_port_range", encoding="ascii") as f:
        end = int(f.read().split()[0])
    return range(LOWEST, end if end > LOWEST + 1000 else LOWEST)


def free_port():
    """A free port that was not given before. If there is none, 0: then the kernel chooses."""
    ports = _allowed_ports()
    for _ in range(1000 if ports else 0):
        port = random.choice(ports)
        with _giving:
            claim = _claim(port) if port not in _given and _is_free(port) else None
            if claim is not None:
                _given[port] = claim
                return port
    return 0
