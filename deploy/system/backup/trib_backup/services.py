"""The daemons of this machine: their configuration, their data folders and their APIs."""

import configparser
import contextlib
import datetime
import http.client
import json
import os
import urllib.error
import urllib.parse
import urllib.request
import zoneinfo
from pathlib import Path

from .system import CONFIG_DIR, Failure, is_chinese, run, tr

# By section: the default of http_listen, and the file that a daemon has once it belongs to a chain.
KINDS = {"hq": ("127.0.0.1:7403", "has-books"), "relay": ("127.0.0.1:5613", "certificate.bin"),
         "store": ("127.0.0.1:7311", "certificate.bin"), "crm": ("127.0.0.1:7406", "hq.token")}

# What reading a daemon's answer may raise, if somebody has taken that daemon over.
MALFORMED = (ValueError, KeyError, TypeError, http.client.HTTPException)


class Service:
    """The daemon of /etc/tributary/NAME.conf, whose unit is trib-NAME."""

    def __init__(self, config, kind, settings):
        self.config, self.kind, self.settings = config, kind, settings
        self.unit = f"trib-{config.stem}"
        self.hosted_code = config.stem.partition("@")[2]  # of a hosted store; otherwise empty
        self.data_dir = config.parent / settings.get("data_dir", f"/var/lib/trib-{kind}")
        self.listen = settings.get("http_listen", KINDS[kind][0])

    @property
    def user(self):
        return self.data_dir.owner()

    def is_enrolled(self):
        return os.path.lexists(self.data_dir / KINDS[self.kind][1])

    # Root uses a service's files only with that service's rights, because the service could put a link there.

    def read(self, name):
        return run("timeout", "10", "cat", self.data_dir / name, user=self.user)  # it could be a pipe

    def write(self, name, text):
        run("sh", "-c", 'cat >"$0.new" && sync "$0.new" && mv "$0.new" "$0" && sync "${0%/*}"', self.data_dir / name,
            text=text, user=self.user)

    def certificate(self):
        """A store's certificate, in hex. It is empty if an intruder has put something unreadable there."""
        return "".join(run("timeout", "10", "od", "-An", "-v", "-tx1", "-N1024", self.data_dir / "certificate.bin",
                           user=self.user, statuses=(0, 1, 124)).split())

    def call(self, path, body=None, token=None):
        """Returns the answer of a GET, or of a POST of `body`. The default token is the administrator's."""
        request = urllib.request.Request(
            f"http://{self.listen}{path}", None if body is None else json.dumps(body).encode(),
            {"Authorization": f"Bearer {token or self.read('admin.token')}", "Content-Type": "application/json"})
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=60) as answer:
                return json.load(answer)
        except urllib.error.HTTPError as refusal:
            message = refusal.code
            with contextlib.suppress(*MALFORMED):
                message = json.load(refusal)["error"]["message"]["zh" if is_chinese() else "en"]
            raise Failure(f"{self.unit}: {path}: {message}") from None
        except (OSError, *MALFORMED) as error:
            raise Failure(tr(f"{self.unit} does not answer: {error}", f"{self.unit} 没有应答：{error}")) from None

    def poll(self, path):
        """The answer of a GET, or an empty dictionary if there is none."""
        try:
            return self.call(path)
        except Failure:
            return {}


def find_all():
    """The configured daemons, also those that belong to no chain."""
    found = []
    for config in sorted(CONFIG_DIR.glob("*.conf")):
        parser = configparser.ConfigParser(interpolation=None, strict=False, inline_comment_prefixes=(";",))
        try:
            parser.read(config, "utf-8")
        except (configparser.Error, UnicodeError) as error:
            raise Failure(f"{config}: {error}") from None
        found += [Service(config, kind, dict(parser[kind])) for kind in parser.sections() if kind in KINDS]
    return found


def find_hq():
    hq = next((s for s in find_all() if s.kind == "hq" and s.is_enrolled()), None)
    if hq is None:
        raise Failure(tr("this machine has no HQ. For a new chain run trib-hq setup; after a loss, trib-backup restore",
                         "本机没有总部。新建连锁请执行 trib-hq setup；主机丢失后请执行 trib-backup restore"))
    return hq


def local_time(text):
    """In the chain's time zone, once its configuration is back."""
    zone = next((s.settings.get("time_zone") for s in find_all() if s.kind == "hq"), None)
    return f"{datetime.datetime.fromisoformat(text).astimezone(zone and zoneinfo.ZoneInfo(zone)):%Y-%m-%d %H:%M %Z}"


def split_endpoint(endpoint):
    """Returns (host, port) of [tcp://]HOST:PORT."""
    parts = urllib.parse.urlsplit("//" + endpoint.removeprefix("tcp://"))
    return parts.hostname, parts.port


def chain_endpoint():
    """(host, port) at which relays reach this machine's HQ, or None."""
    advertised = next((s.settings.get("advertise") for s in find_all() if s.kind == "hq"), None)
    return advertised and split_endpoint(advertised)


def password_of(service):
    """The environment that gives libpq the service's password, if it has one."""
    path = Path(f"/etc/credstore/{service.unit}.postgres-password")
    return {"PGPASSWORD": path.read_text("utf-8").rstrip("\r\n")} if path.exists() else {}
