"""A whole chain on this machine: PostgreSQL, HQ, relays, stores, and a proxy in each link.

Everything is in one folder:

    chain.json   what runs where, for scripts; written when all is up
    sample.json, old-system.csv    of a sample chain: what its tills remember; the cards that it imported
    pg/          PostgreSQL
    archive*/    the archive's servers, if the chain has one
    hq/ crm/ relay-1/ store-0101/    each daemon's configuration and data
    providers/   the test providers to which a trial's trib-crm sends, and their inbox
    run/         a record of each process, the proxies' sockets
    log/         each process's output
"""

import contextlib
import fcntl
import json
import os
import shutil
import signal
import subprocess
import sys
import uuid
from concurrent.futures import ThreadPoolExecutor

import archive
import card_seal
import database
import failure
import process
from ports import free_port
from process import Process, read_json, write_json
from programs import run_program, tail, whose
from proxies import Proxy
from text import ChainError, say, tr
from web import call, hq_ports, wait_until

TOP = os.path.abspath(os.path.join(os.path.dirname(__file__), "../../.."))
LAUNCH = (sys.executable, os.path.join(TOP, "deploy/trial/launch.py"))
MARK = ".trib-chain"
MADE_FILES = ("chain.json", "sample.json", "old-system.csv")
DAEMONS = ("trib-hq", "trib-crm", "trib-relay", "trib-store", "trib-proxy")
ONLINE_STORE = "ONLINE"
REASON = ("--reason", "deploy/chain")
START_SECONDS = 60
ENROLL_SECONDS = 60
ONLINE_SECONDS = 120
MAX_REGIONS = 99
MAX_STORES_PER_REGION = 99
SIDE_BY_SIDE = 8


def build():
    """Install and build what is missing; returns the folder with the programs.

    If TRIB_BUILD names a folder, the programs in it are used as they are."""
    if os.environ.get("TRIB_BUILD"):
        return os.path.abspath(os.environ["TRIB_BUILD"])
    if subprocess.run([os.path.join(TOP, "deploy/build.sh"), "--programs"], stdin=subprocess.DEVNULL,
                      stdout=2, check=False).returncode != 0:
        sys.exit(1)  # the script has reported the failure
    return os.path.join(TOP, "build")


def store_codes(stores, regions):
    """[(code, region)]: the stores spread evenly over the regions, numbered region x 100 + n."""
    return [(f"{region * 100 + n:04d}", region)
            for region in range(1, regions + 1)
            for n in range(1, stores // regions + (region <= stores % regions) + 1)]


class Chain:
    """The chain in a folder. The methods may be called from one thread at a time."""

    address = "127.0.0.1"  # where all daemons listen
    has_counter = False  # whether new hosts serve the counter

    def __init__(self, directory):
        self.dir = os.path.abspath(directory)
        self.file = os.path.join(self.dir, "chain.json")
        self.state = self._read_state()
        self.store_settings = {}  # more settings for new stores
        if self.state and self.state.get("hq"):
            self._note_port(self.state["hq"])

    @staticmethod
    def _note_port(hq):
        hq_ports.add(int(hq["settings"]["http_listen"].rpartition(":")[2]))

    def _read_state(self):
        """What chain.json says, or None. Raises ChainError if we may not read it."""
        try:
            return read_json(self.file)
        except PermissionError:
            path, owner = whose(self.dir)
            raise ChainError(tr(f"{path} belongs to {owner}; choose a folder of your own with --dir",
                                f"{path} 属于用户 {owner}；请用 --dir 指定您自己的目录")) from None

    # What there is

    @property
    def programs(self):
        """The build folder that the chain was started from."""
        return self.state["build"]

    def hq(self):
        """HQ's part of chain.json."""
        return self._known()["hq"]

    def crm(self):
        """trib-crm's part of chain.json."""
        if "crm" not in self._known():
            raise ChainError(tr("the chain has no trib-crm", "该环境没有 trib-crm"))
        return self.state["crm"]

    def crms(self):
        """trib-crm and its standby, as far as the chain has them."""
        return [self.state[key] for key in ("crm", "standby_crm") if key in self._known()]

    def relay(self, region):
        """The relay of a region."""
        for relay in self._known()["relays"]:
            if relay["region"] == int(region):
                return relay
        raise ChainError(tr(f"the chain has no region {region}", f"没有区域 {region}"))

    def store(self, code):
        """The store with a code."""
        for store in self._known()["stores"]:
            if store["store"] == code:
                return store
        raise ChainError(tr(f"the chain has no store {code}", f"没有门店 {code}"))

    def stores(self):
        """All stores, by number."""
        return self._known()["stores"]

    def nodes(self):
        """HQ, the relays, the stores, and trib-crm if the chain has it."""
        state = self._known()
        return [state["hq"], *state["relays"], *state["stores"], *self.crms()]

    def is_running(self):
        """Whether any process of this chain runs."""
        return any(p.pid is not None for p in self._processes())

    def log(self, name):
        """Path of a process's output."""
        return os.path.join(self.dir, "log", f"{name}.log")

    def process(self, name):
        """The process of that name, running or not."""
        return Process(os.path.join(self.dir, "run", f"{name}.json"))

    def proxy(self, node):
        """The proxy in a relay's or store's link upwards."""
        return Proxy(os.path.join(self.dir, "run"), f"link-{node['name']}")

    def _known(self):
        if self.state is None:
            raise ChainError(tr(f"there is no chain in {self.dir}", f"{self.dir} 中没有连锁环境"))
        return self.state

    def _processes(self):
        run = os.path.join(self.dir, "run")
        names = sorted(os.listdir(run)) if os.path.isdir(run) else []
        return [Process(os.path.join(run, n)) for n in names if n.endswith(".json")]

    def _save(self):
        write_json(self.file, self.state)

    @contextlib.contextmanager
    def _lock(self):
        """Let only one command at a time work in the folder."""
        fd = os.open(os.path.join(self.dir, MARK), os.O_RDWR | os.O_CREAT, 0o600)
        try:
            try:
                fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                raise ChainError(tr(f"another command is using {self.dir}",
                                    f"另一条命令正在操作 {self.dir}")) from None
            yield
        finally:
            os.close(fd)

    # Up and down

    def up(self, stores=None, regions=None, rules=None):
        """Start the chain; returns when every store is online. A chain that was taken down
        starts again with all it had."""
        self._make_dir()
        with self._lock():
            if self.is_running():
                raise ChainError(tr(f"the chain in {self.dir} is already running",
                                    f"{self.dir} 中的连锁环境已在运行"))
            self.state = read_json(self.file)
            fresh = self.state is None
            if not fresh:
                self._check_same(stores, regions, rules)
            try:
                if fresh:
                    self._end_lost()
                    self._create(stores or 3, regions or 1, rules)
                else:
                    say(f"chain: continuing the chain in {self.dir}; remove the folder for a new one",
                        f"chain：继续使用 {self.dir} 中已有的环境；如需新环境，请先删除该目录")
                    self._resume()
                self._wait_online()
                self._save()
            except BaseException as error:
                with process.uninterrupted():
                    failure.attach_logs(error, self.dir)
                    self._stop_all()
                    if fresh:
                        self.state = None
                        self._clear()
                raise

    def down(self):
        """End every process of the chain, and PostgreSQL. Also works after somebody has removed the
        folder."""
        if not os.path.exists(os.path.join(self.dir, MARK)):
            if self._end_lost():
                return
            raise ChainError(tr(f"there is no chain in {self.dir}", f"{self.dir} 中没有连锁环境"))
        with self._lock():
            self._stop_all()

    def end(self):
        """Like down(), but no error if nothing was started."""
        if os.path.exists(os.path.join(self.dir, MARK)):
            self.down()

    def _make_dir(self):
        if os.path.exists(self.dir) and not os.path.isdir(self.dir):
            raise ChainError(tr(f"{self.dir} is not a folder", f"{self.dir} 不是目录"))
        if os.path.isdir(self.dir):
            info = os.stat(self.dir)
            if info.st_uid != os.geteuid():
                raise ChainError(tr(f"{self.dir} belongs to another user",
                                    f"{self.dir} 属于其他用户"))
            others = set(os.listdir(self.dir))
            if others and MARK not in others:
                raise ChainError(tr(f"{self.dir} is not empty and holds no chain",
                                    f"{self.dir} 不是空目录，也没有连锁环境"))
            return
        try:
            os.makedirs(self.dir, mode=0o700)
        except OSError as error:
            raise ChainError(f"{self.dir}: {error.strerror}") from None

    def _check_same(self, stores, regions, rules):
        n_stores = sum(store["store"] != ONLINE_STORE for store in self.state["stores"])
        if rules is not None or stores not in (None, n_stores) or \
                regions not in (None, len(self.state["relays"])):
            raise ChainError(tr(
                f"{self.dir} holds a chain of another size; remove the folder to make a new one",
                f"{self.dir} 中已有不同规模的连锁环境；如需重建请先删除该目录"))

    def _clear(self):
        """Remove what a failed start has left, except the logs."""
        for name in os.listdir(self.dir):
            path = os.path.join(self.dir, name)
            if name in (MARK, "log"):
                continue
            if os.path.isdir(path):
                shutil.rmtree(path, ignore_errors=True)
            elif name in MADE_FILES:
                os.unlink(path)

    def _create(self, stores, regions, rules):
        self._clear()
        for name in ("run", "log"):
            os.makedirs(os.path.join(self.dir, name), mode=0o700, exist_ok=True)
        self.state = {"version": 1, "build": build(), "hq": None, "relays": [], "stores": []}
        postgres = self._start_postgres()
        self._migrate(postgres)
        self._create_hq(postgres)
        for region in range(1, regions + 1):
            self._create_relay(region)
        codes = store_codes(stores, regions)
        stores_text = "1 store" if len(codes) == 1 else f"{len(codes)} stores"
        say(f"chain: enrolling {stores_text}", f"chain：{len(codes)} 家门店入网")
        # HQ numbers the stores as it issues their codes. We ask for one code after the
        # other, so that two chains of the same size have the same numbers.
        hosts = [(f"store-{code}", code, region, self._issue_code(code, region))
                 for code, region in codes]
        # The rules may name the stores, so they come after the codes. They come before the first host, which would
        # otherwise get the base rules as version 1.
        if rules is not None:
            say(f"chain: publishing {rules}", f"chain：发布规则 {rules}")
            self.publish_rules(rules)
        self.state["stores"] = self._side_by_side(lambda host: self._create_host(*host), hosts)

    @staticmethod
    def _side_by_side(start, items):
        """[start(item)], several at a time. When this fails, nothing starts any more."""
        pool = ThreadPoolExecutor(SIDE_BY_SIDE)
        try:
            return list(pool.map(start, items))
        finally:
            with process.uninterrupted():
                pool.shutdown(cancel_futures=True)

    def _resume(self):
        self.state["build"] = build()
        self._migrate(self._start_postgres())  # the build may be newer than the chain
        if "archive" in self.state:
            archive.Archive.of(self).start()
        self._start_node(self.state["hq"])
        for relay in self.state["relays"]:
            self._start_link(relay, self.state["hq"])
            self._start_node(relay)

        def start(store):
            store["region"] = self.tribctl("store", "show", store["store"])["region"]  # if moved
            self._start_link(store, self.relay(store["region"]))
            self._start_node(store)

        self._side_by_side(start, self.state["stores"])
        if "providers" in self.state:
            self.start_providers()
        for crm in self.crms():
            self._start_node(crm)

    def _stop_all(self):
        """End stores first, so that each node can reach the one above it until it has ended."""
        database.disconnect(self.dir)
        for folder in archive.folders_in(self.dir):
            run_program([archive.POSTGRES, "stop", folder], timeout=300)
        names = [os.path.basename(p.record)[:-5] for p in self._processes()]
        for prefix in ("tills", "crm", "providers", "store-", "relay-", "hq", "link-"):
            group = [self.process(n) for n in names if n.startswith(prefix)]
            for late in process.stop(group):
                say(f"chain: had to kill {late.record}", f"chain：强制结束 {late.record}")
        if os.path.isdir(os.path.join(self.dir, "pg")):
            self._postgres("stop")
        self._end_lost(DAEMONS)

    def _end_lost(self, programs=(*DAEMONS, "postgres")):
        """End processes of this folder that have no record: it was removed, or the command that
        started them was killed. Returns whether there were any."""
        lost = process.find(programs, self.dir + "/")
        if lost:
            say(f"chain: ending {len(lost)} processes that have no record",
                f"chain：结束 {len(lost)} 个没有登记的进程")
            process.stop_found(lost)
        return bool(lost)

    # PostgreSQL

    def _postgres(self, verb, *args):
        return run_program([os.path.join(TOP, "deploy/postgres.sh"), verb, self.dir, *args],
                           timeout=300).strip()

    def _template(self):
        """The data folder of a stopped cluster, which a new chain copies in place of running initdb; or None."""
        return os.environ.get("TRIB_PG_TEMPLATE")

    def _start_postgres(self):
        say("chain: starting PostgreSQL", "chain：启动 PostgreSQL")
        data = os.path.join(self.dir, "pg", "data")
        if not os.path.exists(data) and (template := self._template()):
            os.makedirs(os.path.dirname(data), mode=0o700, exist_ok=True)
            run_program(["cp", "-a", template, data])
        self._postgres("start")
        return self._postgres("conninfo")

    def _migrate(self, postgres):
        run_program([self.program("tribctl"), "db", "migrate", "--postgres", postgres, "--dir",
                     os.path.join(TOP, "migrations")])

    # Daemons

    def program(self, name):
        """Path of one of our programs."""
        room = {"trib-hq": "hq", "trib-crm": "crm", "trib-relay": "relay", "trib-store": "store-agent",
                "tribctl": "ctl", "trib-proxy": "deploy", "trib-replay": "deploy"}[name]
        return os.path.join(self.programs, room, name)

    def command(self, node):
        """What starts a daemon, as a list."""
        return [self.program(node["program"]), "--config", node["config"]]

    def spawn(self, node):
        """Start a daemon's process; returns its pid."""
        return self.process(node["name"]).spawn(self.command(node), self.log(node["name"]))

    def _new_node(self, name, program, section):
        """The parts that all daemons' entries in chain.json share."""
        home = os.path.join(self.dir, name)
        os.makedirs(home, mode=0o700)
        return {"name": name, "program": program, "section": section, "pid": None,
                "config": os.path.join(home, f"{section}.conf"),
                "data": os.path.join(home, "data"), "settings": {}}

    def _write_config(self, node):
        """Write a daemon's configuration. If there is one, somebody may have edited it: then we
        replace only the link's line, since the link's proxy has a new port after each start."""
        settings = {"data_dir": node["data"], **node["settings"]}
        lines = [f"[{node['section']}]\n", *(f"{k} = {v}\n" for k, v in settings.items())]
        if os.path.exists(node["config"]):
            with open(node["config"], encoding="utf-8") as f:
                lines = [self._link_line(node, line) for line in f]
        new = node["config"] + ".new"
        with open(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w",
                  encoding="utf-8") as f:
            f.writelines(lines)
        os.replace(new, node["config"])

    @staticmethod
    def _link_line(node, line):
        """The line as it is; but if it is the link's, with the link's new endpoint."""
        key = line.partition("=")[0].strip()
        up = {"relay": "hq", "store": "relay"}.get(node["section"])
        return f"{key} = {node['settings'][key]}\n" if key == up else line

    def _start_node(self, node):
        """Start a daemon and wait until it is ready; notes its pid and its endpoints."""
        self._write_config(node)
        os.makedirs(node["data"], mode=0o700, exist_ok=True)
        endpoints = os.path.join(node["data"], "endpoints.json")
        if os.path.exists(endpoints):
            os.unlink(endpoints)
        log = self.log(node["name"])
        running = self.process(node["name"])
        node["pid"] = self.spawn(node)
        wait_until(lambda: read_json(endpoints) or running.pid is None, START_SECONDS)
        node["endpoints"] = read_json(endpoints)
        if node["endpoints"] is None:
            what = tr("did not become ready", "未能就绪")
            raise ChainError(f"{node['name']} {what}\n{log}:\n{tail(log)}")
        node["url"] = self._url(node["endpoints"]["http"])
        self._note_admin_token(node)
        # HQ answers calls even without its database. We need it only when it has read its state.
        if node["section"] == "hq" and (not wait_until(lambda: self._hq_is_ready(node) or running.pid is None,
                                                       START_SECONDS) or running.pid is None):
            what = tr("has not read its books", "未能读取账目")
            raise ChainError(f"{node['name']} {what}\n{log}:\n{tail(log)}")
        if node["section"] == "crm" and not wait_until(lambda: self._crm_has_started(node) or running.pid is None,
                                                       START_SECONDS):
            what = tr("did not become active", "未能开始工作")
            raise ChainError(f"{node['name']} {what}\n{log}:\n{tail(log)}")

    def _crm_has_started(self, crm):
        """With failover, it becomes active only beside the active trib-hq."""
        return self.is_ready(crm) or (
            "standby_crm" in self.state and not self.is_ready({"url": self._url(crm["settings"]["hq"])}))

    @staticmethod
    def is_ready(node):
        """Whether the daemon answers /readyz with 200."""
        try:
            return call(f"{node['url']}/readyz", timeout=5)[0] == 200
        except OSError:
            return False

    @staticmethod
    def _hq_is_ready(hq):
        try:
            return call(f"{hq['url']}/v1/health", timeout=5)[2]["ready"]
        except OSError:
            return False

    @staticmethod
    def _url(http):
        return http if http.startswith("http") else f"http://{http}"

    def _listen(self):
        return f"{self.address}:{free_port()}"

    @staticmethod
    def _admin_token(node):
        with open(os.path.join(node["data"], "admin.token"), encoding="ascii") as f:
            return f.read().strip()

    def _note_admin_token(self, node):
        """A daemon reads admin.token when it starts, and makes a new one if the file is gone. While the token stays
        the same, a user's token that a test has put in its place stays too."""
        try:
            token = self._admin_token(node)
        except FileNotFoundError:  # trib-crm has none
            return
        if token != node.get("token_at_start"):
            node["token_at_start"] = node["admin_token" if node["section"] == "store" else "token"] = token

    def _start_link(self, node, above):
        """Start the proxy in a node's link, and point the node to it."""
        target = above["endpoints"]["listen"].removeprefix("tcp://")
        proxy = self.proxy(node)
        at = proxy.start(self.program("trib-proxy"), target, self.log(f"link-{node['name']}"))
        node["link"] = {"listen": at, "target": target, "control": proxy.control}
        node["settings"]["hq" if node["section"] == "relay" else "relay"] = f"tcp://{at}"

    def _chain_name(self):
        return "demo"

    def _new_hq(self, name, postgres):
        hq = self._new_node(name, "trib-hq", "hq")
        hq["postgres"] = postgres
        hq["settings"] = {"postgres": postgres, "chain_name": self._chain_name(), "dual_approval": "no",
                          "renewal_store": ONLINE_STORE, "report_sums_s": 5,
                          "proof_hour": -1,  # the sample's nights pass in seconds
                          "console_dir": os.path.join(self.programs, "console"),
                          "listen": f"tcp://{self._listen()}",
                          "enroll_listen": f"tcp://{self._listen()}",
                          "http_listen": self._listen(), "crm": self._listen()}
        self._note_port(hq)
        return hq

    def _create_hq(self, postgres):
        say("chain: starting HQ", "chain：启动总部")
        hq = self._new_hq("hq", postgres)
        self._start_node(hq)
        self.state["hq"] = hq

    def _create_relay(self, region):
        say(f"chain: enrolling region {region}", f"chain：区域 {region} 入网")
        hq = self.state["hq"]
        relay = self._new_node(f"relay-{region}", "trib-relay", "relay")
        relay["region"] = region
        relay["settings"] = {"console_dir": os.path.join(self.programs, "console"),
                             "listen": f"tcp://{self._listen()}",
                             "enroll_listen": f"tcp://{self._listen()}",
                             "http_listen": self._listen()}
        self._start_link(relay, hq)
        self._enroll(relay, self._issue_region_code(region), "hq", hq)
        self._start_node(relay)
        self.state["relays"].append(relay)

    def _issue_region_code(self, region, *options):
        """Register a new region at HQ; returns the code with which its relay enrols."""
        return self.tribctl("region", "enroll", str(region), *options, *REASON)["code"]

    def _issue_code(self, code, region, *options):
        """Register a new store at HQ; returns the code with which its host enrols."""
        return self.tribctl("store", "enroll", code, "--region", str(region), "--new-form",
                            *options, *REASON)["code"]

    def _create_store(self, code, region):
        return self._create_host(f"store-{code}", code, region, self._issue_code(code, region))

    def _create_host(self, name, code, region, enrol):
        relay = self.relay(region)
        store = self._new_node(name, "trib-store", "store")
        store.update(store=code, region=region)
        # Here one lane does the work of all of the store's tills, so its rate is not limited.
        store["settings"] = {"http_listen": self._listen(), "lane_rate": 0,
                             **self.store_settings}
        if self.has_counter and code != ONLINE_STORE:
            store["settings"].update(counter="yes", console_dir=os.path.join(self.programs, "console"))
        self._start_link(store, relay)
        self._enroll(store, enrol, "relay", relay)
        self._start_node(store)
        store["token"] = self._pair_lane(store, "--lane", "1", "--manager")
        return store

    def _enroll(self, node, code, above_name, above):
        """Enrol a host. We try again while the node above has no connection upwards yet."""
        self._write_config(node)
        os.makedirs(node["data"], mode=0o700, exist_ok=True)
        argv = [self.program(node["program"]), "enroll", "--config", node["config"],
                "--code", code, f"--{above_name}", above["endpoints"]["enroll_listen"],
                f"--{above_name}-key", above["endpoints"]["curve_key"]]
        failure = []

        def attempt():
            try:
                run_program(argv)
                return True
            except ChainError as error:
                failure[:] = [error]
                return False

        if not wait_until(attempt, ENROLL_SECONDS, every=0.2):
            raise failure[0]

    def _pair_lane(self, store, *options):
        code = self.tribctl("lane", "pair", *options, node=store)["code"]
        status, _, answer = call(f"{store['url']}/v1/pair", "POST", body={"code": code})
        if status not in (200, 201):
            raise ChainError(f"{store['name']}: pair: {status} {answer}")
        return answer["token"]

    def _wait_online(self, stores=None):
        say("chain: waiting for the stores to come online", "chain：等待门店上线")
        self._wait_online_quietly(stores)

    def _wait_online_quietly(self, stores=None):
        waiting = list(stores or self.state["stores"])
        rules = call(f"{self.state['hq']['url']}/v1/health")[2]["rules_version"]

        def is_set(store):
            health = self.health(store)
            return health is not None and health["uplink"]["state"] == "online" and \
                health["rules_version"] >= rules and health.get("history") != "awaited"

        def all_online():
            waiting[:] = [s for s in waiting if not is_set(s)]
            return not waiting and call(f"{self.state['hq']['url']}/v1/health")[2].get("books") != "asking"

        if not wait_until(all_online, ONLINE_SECONDS, every=0.05):
            names = tr(", ", "、").join(s["store"] for s in waiting)
            log = self.log(waiting[0]["name"] if waiting else "hq")
            raise ChainError(tr(f"not online after {ONLINE_SECONDS} s: {names}\n{tail(log)}",
                                f"{ONLINE_SECONDS} 秒后仍未上线：{names}\n{tail(log)}"))

    # What a user of the running chain does

    def health(self, store):
        """What GET /v1/health of a store says, or None."""
        try:
            status, _, answer = call(f"{store['url']}/v1/health", token=store["token"], timeout=5)
            if status == 401:  # a host drops its lanes if it continues from an old copy
                status, _, answer = call(f"{store['url']}/v1/health", token=store["admin_token"], timeout=5)
        except OSError:
            return None
        return answer if status == 200 else None

    def is_online(self, store):
        """Whether the store says that its uplink is online."""
        health = self.health(store)
        return health is not None and health["uplink"]["state"] == "online"

    def is_booked(self):
        """Whether HQ has booked all that the stores have stored."""
        return all(map(self._is_booked_of, self.state["stores"]))

    def _is_booked_of(self, store):
        health = self.health(store)
        return health is not None and health["seq"]["booked"] >= health["seq"]["stored"]

    def tribctl(self, *args, node=None, token=None, statuses=(0,)):
        """Run tribctl against a node (HQ if None), as its administrator unless a token is given; returns its JSON."""
        node = node or self.state["hq"]
        token = token or node.get("admin_token") or node["token"]
        output = run_program([self.program("tribctl"), f"--{node['section']}", node["url"], "-o",
                              "json", *args], env={"TRIB_TOKEN": token}, statuses=statuses)
        try:
            return json.loads(output)
        except ValueError:
            raise ChainError(f"tribctl {' '.join(args)}: {output.strip()}") from None

    def note_console(self, console):
        """Write the console's address and its users into chain.json."""
        self.state["console"] = console
        self._save()

    def note_counter(self, counter):
        """Write the counter's address and a manager's code into chain.json."""
        self.state["counter"] = counter
        self._save()

    def wait_settings(self, code):
        """Wait until the store has applied its newest settings and staff. Returns whether it has."""
        def has_applied():
            sent = self.sql("SELECT down_seq FROM trib.incarnation i JOIN trib.store s USING (store)"
                            f" WHERE code = '{code}' AND i.state = 'active' AND announced_kinds IS NOT NULL")
            health = self.health(self.store(code))
            return sent and health is not None and health["down_seq"] >= int(sent[0][0])

        return bool(wait_until(has_applied, ONLINE_SECONDS))

    def sql(self, query):
        """Rows of a query at HQ's database, as lists of texts."""
        return database.query(self.hq()["postgres"], query)

    def account_key(self):
        """The key with which HQ and the stores hash and encrypt card numbers."""
        with open(os.path.join(self.hq()["data"], "account.key"), encoding="ascii") as f:
            return bytes.fromhex(f.read().strip())

    def card_id(self, number):
        """What the column `card` has for this number. Unlike a search, this leaves no row in the audit log."""
        return str(uuid.UUID(bytes=card_seal.hash_of(self.account_key(), number)))

    def is_card(self, *numbers):
        """A condition for trib.card or book.card: the card has one of these numbers."""
        return f"card IN ({', '.join(repr(self.card_id(number)) for number in numbers)})"

    def card_numbers(self):
        """{id: number} of all cards in the books."""
        key = self.account_key()
        return {card: card_seal.unseal(key, bytes.fromhex(sealed))
                for card, sealed in self.sql("SELECT card, encode(sealed, 'hex') FROM trib.card")}

    def sql_by_card(self, query):
        """Rows of a query whose first column is a card's id, with the card's number in its place."""
        rows, numbers = self.sql(query), self.card_numbers()
        return [[numbers[card], *rest] for card, *rest in rows]

    def lift_quotas(self):
        """Lift the chain's limits, for a program that does in a minute what real stores do in weeks. This uses SQL, so
        it needs no approval on a chain that has dual approval."""
        self.sql("SELECT trib.set_quota(NULL, NULL, '', 'none', NULL, 'time runs faster here')")

    def publish_rules(self, path, *options):
        """Make the rules of a file those of the chain; returns their version."""
        return self.tribctl("rules", "publish", os.path.abspath(path), *options, *REASON)["version"]

    def kill(self, node):
        """End a daemon with SIGKILL; returns when it is gone."""
        with self._lock():
            running = self.process(node["name"])
            if running.pid is None:
                raise ChainError(tr(f"{node['name']} does not run", f"{node['name']} 未在运行"))
            if process.end([running], signal.SIGKILL, 20):
                raise ChainError(tr(f"{node['name']} did not end after SIGKILL",
                                    f"{node['name']} 无法用 SIGKILL 结束"))

    def start(self, node):
        """Start a daemon that was killed, on the same ports; returns when it is ready."""
        with self._lock():
            self.state = read_json(self.file)
            for known in self.nodes():
                if known["name"] == node["name"]:
                    node = known
            if self.process(node["name"]).pid is not None:
                raise ChainError(tr(f"{node['name']} runs already", f"{node['name']} 已在运行"))
            self._start_node(node)
            self._save()

    def add_store(self, code, region):
        """Enrol one more store; returns it when it is online."""
        self.relay(region)
        store = self._create_store(code, region)
        self.state["stores"].append(store)
        self._save()
        self._wait_online([store])
        return store

    def add_archive(self, has_citus=False):
        """Start an archive, and attach it to HQ's database. Returns it."""
        added = archive.Archive(self, has_citus)
        added.start()
        added.set_up()
        self.state["archive"] = {"citus": has_citus, "postgres": added.conninfo}
        self._save()
        return added

    def add_online(self):
        """Add the store ONLINE to region 1 unless it is there, and pair trib-crm's lane. Returns the store, with that
        lane's "online_token". If the chain has a trib-crm, it restarts with the lane; otherwise add_crm() gives it the
        lane."""
        store = self._online_store()
        if store is None:
            enrol = self._issue_code(ONLINE_STORE, 1, "--name", "线上商城", "--name-en", "Online")
            store = self._create_host(f"store-{ONLINE_STORE}", ONLINE_STORE, 1, enrol)
            self.state["stores"].append(store)
        store["online_token"] = self._pair_lane(store, "--lane", "2", "--for", "online")
        self._save()
        self._wait_online_quietly([store])
        if "crm" in self.state:
            process.stop([self.process("crm")])
            self._give_online_lane(self.crm(), store)
            self._start_node(self.crm())
            self._save()
        return store

    def _online_store(self):
        return next((store for store in self.stores() if store["store"] == ONLINE_STORE), None)

    @staticmethod
    def _give_online_lane(crm, store):
        path = os.path.join(crm["data"], "online.token")
        with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w", encoding="ascii") as f:
            print(store["online_token"], file=f)
        crm["settings"]["online"] = store["settings"]["http_listen"]
        with open(crm["config"], encoding="utf-8") as f:
            lines = [line for line in f if line.partition("=")[0].strip() != "online"]
        with open(crm["config"], "w", encoding="utf-8") as f:
            f.writelines([*lines, f"online = {crm['settings']['online']}\n"])

    def add_crm(self, code=None, **settings):
        """Set trib-crm up as its guide does, with a database login of its own; returns it when it is active. On a chain
        with dual approval, pass the code that `tribctl crm enroll` has printed."""
        hq = self.hq()
        say("chain: starting trib-crm", "chain：启动客户关系服务")
        self.sql("DROP ROLE IF EXISTS crm_login; CREATE ROLE crm_login LOGIN IN ROLE tributary_crm")
        shutil.rmtree(os.path.join(self.dir, "crm"), ignore_errors=True)  # of an attempt that failed
        crm = self._new_node("crm", "trib-crm", "crm")
        crm["postgres"] = hq["postgres"].replace("user=tributary", "user=crm_login")
        crm["settings"] = {"postgres": crm["postgres"], "hq": hq["settings"]["http_listen"],
                           "http_listen": hq["settings"]["crm"], **settings}
        self._write_config(crm)
        os.makedirs(crm["data"], mode=0o700)
        run_program([*self.command(crm), "enroll", "--code", code or self.tribctl("crm", "enroll", *REASON)["code"]])
        if "online_token" in (self._online_store() or {}):
            self._give_online_lane(crm, self._online_store())
        self._start_node(crm)
        self.state["crm"] = crm
        self._save()
        return crm

    def add_standby_crm(self, hq):
        """Start a second trib-crm beside a standby trib-hq, with a copy of the first one's data folder. Returns it."""
        first, crm = self.crm(), self._new_node("crm-2", "trib-crm", "crm")
        crm["postgres"] = first["postgres"]
        crm["settings"] = {**first["settings"], "failover": "synchronous", "hq": hq["settings"]["http_listen"],
                           "http_listen": hq["settings"]["crm"]}
        if "public_listen" in crm["settings"]:
            crm["settings"]["public_listen"] = self._listen()
        shutil.copytree(first["data"], crm["data"], ignore=shutil.ignore_patterns("*.new"))
        self.state["standby_crm"] = crm
        self._start_node(crm)
        self._save()
        return crm

    def start_providers(self):
        """Start the process of inbox.py unless it runs; returns when it answers."""
        running, log = self.process("providers"), self.log("providers")
        if running.pid is None:
            running.spawn([*LAUNCH, "inbox", self.dir], log)
        if not wait_until(lambda: running.pid is None or self.is_ready(self.state["providers"]), START_SECONDS) or \
                running.pid is None:
            what = tr("did not become ready", "未能就绪")
            raise ChainError(f"providers {what}\n{log}:\n{tail(log)}")

    def new_host(self, old, enrol):
        """Replace a store's host with a new one, using the code that `tribctl store replace`
        printed. Returns it when it is online. The old one is left as it is."""
        with self._lock():
            incarnation = 2
            while os.path.exists(os.path.join(self.dir, f"store-{old['store']}-{incarnation}")):
                incarnation += 1
            host = self._create_host(f"store-{old['store']}-{incarnation}", old["store"], old["region"], enrol)
            self.state["stores"] = [host if s["store"] == host["store"] else s for s in self.stores()]
            self._save()
            self._wait_online([host])
        return host

    def cut(self, node, mode="blackhole"):
        """Break the link of a relay or store upwards."""
        self.proxy(node).command(f"mode {mode}")

    def heal(self, node):
        """Restore the link of a relay or store upwards."""
        self.proxy(node).command("mode pass")

    def wait_healed(self, node):
        """Wait until all stores below a restored link are online, and HQ has booked their entries.
        Stores that do not run, or whose own link is still cut, are left out."""
        relay = self.relay(node["region"])
        if self.proxy(relay).mode() != "pass":
            say(f"chain: region {relay['region']} still has no link to HQ",
                f"chain：区域 {relay['region']} 与总部仍处于断线状态")
            return
        waiting = [s for s in ([node] if "store" in node else self.stores())
                   if s["region"] == relay["region"] and self.process(s["name"]).pid is not None and
                   self.proxy(s).mode() == "pass"]

        def all_booked():
            waiting[:] = [s for s in waiting if not (self.is_online(s) and self._is_booked_of(s))]
            return not waiting

        if not wait_until(all_booked, ONLINE_SECONDS, every=0.05):
            names = tr(", ", "、").join(s["store"] for s in waiting)
            raise ChainError(tr(f"the link is restored, but after {ONLINE_SECONDS} s not all is "
                                f"booked of: {names}",
                                f"链路已恢复，但 {ONLINE_SECONDS} 秒后仍有流水未入账：{names}"))

    def status(self):
        """[{"name", "pid", "state", "url", "link", ...}] of every daemon, and of the archive's servers."""
        rows = [self._status_of(node) for node in self.nodes()]
        return rows + archive.Archive.of(self).status() if "archive" in self.state else rows

    def _status_of(self, node):
        pid = self.process(node["name"]).pid
        row = {"name": node["name"], "pid": pid, "state": "running" if pid else "ended",
               "url": node["url"], "link": self.proxy(node).mode() if "link" in node else None}
        health = self.health(node) if pid and "store" in node else None
        if health:
            row.update(uplink=health["uplink"]["state"], mode=health["mode"], **health["seq"])
        return row
