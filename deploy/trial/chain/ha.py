"""A chain with failover on this machine (deploy/chain up --ha).

    relays, tribctl ──> hq (HAProxy) ──> hq-1 or hq-2 ──> pg-1, pg-2 or pg-3 <── a Patroni each ──> etcd

HAProxy stands in for the service address: it sends each connection to the trib-hq whose /readyz answers 200. In
chain.json it is "hq", so that callers need not know which process is active. The other processes are under "ha".
"""

import contextlib
import os
import shutil
import signal

import process
from cluster import START_SECONDS, TOP, Chain
from ports import free_port
from process import write_json
from programs import pick_psql, run_program, tail
from text import ChainError, say, tr
from web import call, wait_until

# Debian's packages, and a file of each.
PACKAGES = {"patroni": "/usr/bin/patroni", "python3-etcd": "/usr/lib/python3/dist-packages/etcd",
            "etcd-server": "/usr/bin/etcd", "haproxy": "/usr/sbin/haproxy"}
ELECTION_SECONDS = 180
BEHIND_PROXY = ("listen", "enroll_listen", "http_listen")

# What Patroni keeps in etcd. With `failsafe_mode`, the primary stays while etcd is down, if it reaches all replicas.
PATRONI_SETTINGS = {
    "ttl": 20, "loop_wait": 2, "retry_timeout": 5, "synchronous_mode": True, "failsafe_mode": True,
    "postgresql": {
        "use_pg_rewind": True,
        "parameters": {"max_connections": 200, "shared_buffers": "64MB", "dynamic_shared_memory_type": "mmap",
                       "wal_keep_size": "256MB", "timezone": "UTC", "log_timezone": "UTC",
                       "log_line_prefix": "%m [%p] %a: "},
    },
}

PROXY_DEFAULTS = """\
global
    maxconn 400
    nbthread 1
defaults
    mode tcp
    timeout connect 2s
    timeout client 1h
    timeout server 1h
    timeout check 2s
    option httpchk
    http-check send meth GET uri /readyz ver HTTP/1.1 hdr Host localhost
    default-server inter 250ms rise 1 fall 4 on-marked-down shutdown-sessions
"""


def lacking_packages():
    """The Debian packages that such a chain needs, and that are not installed."""
    return [name for name, path in PACKAGES.items() if not os.path.exists(path)]


def is_in(directory):
    """Whether the folder has a chain with failover, or what is left of one."""
    return os.path.isdir(os.path.join(directory, "etcd"))


def _address(endpoint):
    return endpoint.removeprefix("tcp://")


def _port(address):
    return address.rpartition(":")[2]


class HaChain(Chain):
    """The chain in a folder, with failover."""

    # What there is

    def etcd(self):
        """The one member of etcd."""
        return self._known()["ha"]["etcd"]

    def postgres_nodes(self):
        """The three PostgreSQL nodes. "url" is that of a node's Patroni, and "postgres" reaches this node alone."""
        return self._known()["ha"]["postgres"]

    def hqs(self):
        """Both trib-hq."""
        return self._known()["ha"]["hqs"]

    def nodes(self):
        return [self.etcd(), *self.postgres_nodes(), *self.hqs(), *super().nodes()]

    @staticmethod
    def patroni(node, path, method="GET", body=None, timeout=2):
        """Call a node's Patroni; returns (status, JSON), with the status 0 if it does not answer."""
        try:
            status, _, answer = call(node["url"] + path, method, body=body, timeout=timeout)
        except OSError:
            return 0, None
        return status, answer

    def role(self, node):
        """What a PostgreSQL node or a trib-hq is now, as one word; None if it is starting, or does not answer."""
        if self.process(node["name"]).pid is None:
            return None
        if node["section"] == "postgres":
            return next((role for role in ("primary", "synchronous", "replica")
                         if self.patroni(node, f"/{role}")[0] == 200), None)
        try:
            mode = call(f"{node['url']}/v1/health", timeout=2)[2]["mode"]
        except OSError:
            return None
        return "standby" if mode == "standby" else "active" if self.is_ready(node) else None

    def _wait_for_role(self, nodes, role):
        node = wait_until(lambda: next((n for n in nodes if self.role(n) == role), None), ELECTION_SECONDS, every=0.2)
        if node is None:
            names = tr(", ", "、").join(n["name"] for n in nodes)
            raise ChainError(tr(f"none of {names} has the role {role}; see {self.dir}/log",
                                f"{names} 中没有节点处于 {role} 状态，详见 {self.dir}/log"))
        return node

    def primary(self):
        """The PostgreSQL node that is the primary. This and the next three wait until there is such a node."""
        return self._wait_for_role(self.postgres_nodes(), "primary")

    def synchronous_replica(self):
        """The PostgreSQL node that Patroni would promote."""
        return self._wait_for_role(self.postgres_nodes(), "synchronous")

    def active_hq(self):
        """The trib-hq that has the books open."""
        return self._wait_for_role(self.hqs(), "active")

    def standby_hq(self):
        """The trib-hq that waits."""
        return self._wait_for_role(self.hqs(), "standby")

    def wait_replicated(self):
        """Wait until all running replicas follow the primary, and Patroni has made one of them synchronous."""
        def all_follow():
            followers = (self.patroni(self.primary(), "/patroni")[1] or {}).get("replication", [])
            running = [n for n in self.postgres_nodes() if self.process(n["name"]).pid is not None]
            streaming = {f["application_name"] for f in followers if f["state"] == "streaming"}
            return sum(n["name"] in streaming for n in running) == len(running) - 1

        if not wait_until(all_follow, ELECTION_SECONDS, every=0.2):
            raise ChainError(tr(f"a replica does not follow the primary; see {self.dir}/log",
                                f"有备库未能跟随主库，详见 {self.dir}/log"))
        self.synchronous_replica()

    def _status_of(self, node):
        row = super()._status_of(node)
        if node in (*self.postgres_nodes(), *self.hqs()):
            row["mode"] = self.role(node)
        return row

    # PostgreSQL, Patroni and etcd

    def _as_postgres(self, *argv):
        return [os.path.join(TOP, "deploy/postgres.sh"), "run", self.dir, *argv]

    def _start_postgres(self):
        self._check_packages()
        say("chain: starting etcd, and PostgreSQL under Patroni", "chain：启动 etcd 和由 Patroni 管理的 PostgreSQL")
        is_new = "ha" not in self.state
        if is_new:
            self._create_database_nodes()
        self._start_node(self.etcd())
        nodes = self.postgres_nodes()
        if is_new:  # the others copy its cluster
            self._start_node(nodes[0])
            run_program([pick_psql(), "-Xq", "-d", f"{nodes[0]['postgres']} dbname=postgres", "-c",
                         "CREATE DATABASE tributary"])
        for node in nodes[is_new:]:
            node["pid"] = self.spawn(node)
        self.wait_replicated()
        ports = ",".join(str(node["port"]) for node in nodes)
        return (f"host={','.join(['127.0.0.1'] * len(nodes))} port={ports} user=tributary dbname=tributary "
                "target_session_attrs=read-write connect_timeout=2")

    @staticmethod
    def _check_packages():
        if lacking := " ".join(lacking_packages()):
            raise ChainError(tr(f"failover needs these Debian packages: {lacking}", f"故障切换需要以下 Debian 软件包：{lacking}"))

    def _create_database_nodes(self):
        etcd = {"name": "etcd", "section": "etcd", "pid": None, "data": os.path.join(self.dir, "etcd"),
                "url": f"http://127.0.0.1:{free_port()}", "peer_url": f"http://127.0.0.1:{free_port()}"}
        os.mkdir(etcd["data"], 0o700)
        self.state["ha"] = {"etcd": etcd, "postgres": [], "hqs": []}
        run_program(self._as_postgres("true"))  # this makes the folder pg, for PostgreSQL's user
        for name in ("pg-1", "pg-2", "pg-3"):
            port, data = free_port(), os.path.join(self.dir, "pg", name)
            node = {"name": name, "section": "postgres", "pid": None, "port": port, "data": data,
                    "config": f"{data}.yml", "url": f"http://127.0.0.1:{free_port()}",
                    "postgres": f"host=127.0.0.1 port={port} user=tributary dbname=tributary"}
            write_json(node["config"], self._patroni_config(node))  # JSON is YAML
            os.chmod(node["config"], 0o644)
            self.state["ha"]["postgres"].append(node)

    def _patroni_config(self, node):
        api, address = node["url"].removeprefix("http://"), f"127.0.0.1:{node['port']}"
        return {
            "scope": "tributary", "name": node["name"],
            "restapi": {"listen": api, "connect_address": api},
            # Not "etcd3": with it, a Patroni 3.0 that was frozen takes the leader's key back from its successor.
            "etcd": {"hosts": [self.etcd()["url"].removeprefix("http://")]},
            "watchdog": {"mode": "off"},
            "bootstrap": {"dcs": PATRONI_SETTINGS,
                          "initdb": [{"encoding": "UTF8"}, {"locale": "C.UTF-8"}, "data-checksums"]},
            "postgresql": {
                "listen": address, "connect_address": address, "data_dir": node["data"],
                "pgpass": f"{node['data']}.pgpass",
                "authentication": {"superuser": {"username": "tributary"}, "replication": {"username": "replicator"}},
                "parameters": {"unix_socket_directories": os.path.dirname(node["data"])},
                "pg_hba": ["local all all trust", "host all all 127.0.0.1/32 trust",
                           "host replication all 127.0.0.1/32 trust"],
                "basebackup": {"checkpoint": "fast"},
            },
        }

    @staticmethod
    def server_pids(node):
        """The processes of a node's PostgreSQL: all that work in its data folder."""
        pids = []
        for pid in filter(str.isdigit, os.listdir("/proc")):
            with contextlib.suppress(OSError):
                if os.readlink(f"/proc/{pid}/cwd") == os.path.realpath(node["data"]) and \
                        os.path.basename(os.readlink(f"/proc/{pid}/exe")) == "postgres":
                    pids.append(int(pid))
        return pids

    def signal_server(self, node, number):
        """Send a signal to all processes of a node's PostgreSQL. Returns whether there were any."""
        pids = self.server_pids(node)
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)
        return bool(pids)

    def _postgres(self, verb, *args):
        """End the replicas first, so that none of them is promoted."""
        assert verb == "stop"
        nodes = (self.state or {}).get("ha", {}).get("postgres", [])
        process.stop([self.process(node["name"]) for node in nodes if self.patroni(node, "/primary")[0] != 200])
        process.stop([self.process(name) for name in ("pg-1", "pg-2", "pg-3")])
        process.stop([self.process("etcd")])
        self._end_lost(("postgres",))

    # trib-hq and the service address

    def _create_hq(self, postgres):
        say("chain: starting HQ and its standby", "chain：启动总部及其备用进程")
        service = self._new_hq("hq", postgres)
        service.update(program="haproxy", config=os.path.join(self.dir, "hq", "haproxy.cfg"))
        for name in ("hq-1", "hq-2"):
            hq = self._new_hq(name, postgres)
            hq["settings"].update(failover="synchronous", advertise=service["settings"]["listen"],
                                  advertise_enroll=service["settings"]["enroll_listen"])
            self.state["ha"]["hqs"].append(hq)
        first, second = self.hqs()
        self._start_node(first)
        shutil.copytree(first["data"], second["data"], ignore=shutil.ignore_patterns("endpoints.json", "*.new"))
        for hq in (service, first, second):
            hq["token"] = self._admin_token(first)
        service["data"] = first["data"]
        service["url"] = self._url(service["settings"]["http_listen"])
        service["endpoints"] = {"listen": service["settings"]["listen"], "http": service["url"],
                                "enroll_listen": service["settings"]["enroll_listen"],
                                "curve_key": process.read_json(f"{first['data']}/endpoints.json")["curve_key"]}
        self.state["hq"] = service
        self._start_node(service)

    def _routes(self):
        """{an address of the service: [the address at hq-1, that at hq-2]}"""
        routes = {_address(self.hq()["settings"][key]): [_address(hq["settings"][key]) for hq in self.hqs()]
                  for key in BEHIND_PROXY}
        if "public_listen" in self.state["ha"]:  # until the standby has its trib-crm, both lead to the first one
            routes[self.state["ha"]["public_listen"]] = [
                (self.crm_beside(hq) or self.crm())["settings"]["public_listen"] for hq in self.hqs()]
        return routes

    def _write_proxy_config(self):
        """The first route checks /readyz, and the others follow its result."""
        lines = []
        for n, (address, targets) in enumerate(self._routes().items()):
            lines += [f"listen route{n}", f"    bind {address}"]
            for hq, target in zip(self.hqs(), targets):
                check = f"track route0/{hq['name']}" if n else f"check port {_port(hq['settings']['http_listen'])}"
                lines.append(f"    server {hq['name']} {target} {check}")
        with open(self.hq()["config"], "w", encoding="utf-8") as f:
            print(PROXY_DEFAULTS, *lines, sep="\n", file=f)

    def _restart_proxy(self):
        process.stop([self.process("hq")])
        self._start_node(self.hq())
        self._save()

    # trib-crm

    def crm_beside(self, hq):
        """The trib-crm that follows a trib-hq, or None."""
        return next((crm for crm in self.crms() if crm["settings"]["hq"] == hq["settings"]["http_listen"]), None)

    def add_crm(self, code=None, **settings):
        """It runs beside the active trib-hq. Its `public_listen` becomes an address of the service."""
        hq, public = self.active_hq()["settings"], settings.get("public_listen")
        settings.update(failover="synchronous", hq=hq["http_listen"], http_listen=hq["crm"])
        if public is None:
            return super().add_crm(code, **settings)
        crm = super().add_crm(code, **{**settings, "public_listen": self._listen()})
        self.state["ha"]["public_listen"] = public
        self._restart_proxy()
        return crm

    def add_standby_crm(self, hq):
        crm = super().add_standby_crm(hq)
        self._restart_proxy()
        return crm

    # Starting and killing

    def command(self, node):
        if node["section"] == "etcd":
            return [PACKAGES["etcd-server"], "--data-dir", node["data"], "--logger", "zap", "--log-level", "warn",
                    "--listen-client-urls", node["url"], "--advertise-client-urls", node["url"],
                    "--listen-peer-urls", node["peer_url"], "--initial-advertise-peer-urls", node["peer_url"],
                    "--initial-cluster", f"default={node['peer_url']}", "--enable-v2=true"]
        if node["section"] == "postgres":
            return self._as_postgres(PACKAGES["patroni"], node["config"])
        if node["name"] == "hq":
            return [PACKAGES["haproxy"], "-db", "-f", node["config"]]
        return super().command(node)

    def _has_started(self, node):
        if node["section"] == "etcd":
            return self.patroni(node, "/health")[0] == 200
        if node["name"] == "hq":  # HAProxy takes both for ready until its first check of each
            return all(self.is_ready(node) for _ in self.hqs())
        return self.role(node) is not None

    def _start_node(self, node):
        if node["section"] not in ("etcd", "postgres", "hq"):
            super()._start_node(node)
            return
        if node["name"] == "hq":
            for hq in self.hqs():
                if self.process(hq["name"]).pid is None:
                    self._start_node(hq)
            self._write_proxy_config()
        elif node["section"] == "hq":
            self._write_config(node)
            os.makedirs(node["data"], mode=0o700, exist_ok=True)
            node["url"] = self._url(node["settings"]["http_listen"])
        running, log = self.process(node["name"]), self.log(node["name"])
        node["pid"] = self.spawn(node)
        seconds = ELECTION_SECONDS if node["section"] == "postgres" else START_SECONDS
        if not wait_until(lambda: running.pid is None or self._has_started(node), seconds, every=0.1) or \
                running.pid is None:
            raise ChainError(f"{node['name']} {tr('did not become ready', '未能就绪')}\n{log}:\n{tail(log)}")
        if node["section"] == "hq":
            self._note_admin_token(node)

    def kill(self, node):
        """A PostgreSQL node is killed with its Patroni, which would otherwise restart it."""
        super().kill(node)
        if node["section"] == "postgres":
            wait_until(lambda: not self.signal_server(node, signal.SIGKILL), 20)
