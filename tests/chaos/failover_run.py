"""Failovers of a chain under Patroni while its tills sell. After each, everything is checked as in a chaos test.

    with FailoverRun() as run:
        run.fail_over("primary_killed")

Each kind is a method that causes a fault, yields while the chain must recover by itself, and then brings back what has
failed. It calls begin() just before the fault from which the times count."""

import collections
import contextlib
import datetime
import os
import pathlib
import re
import signal
import threading
import time

from chaos_proof import Lost, Proof
from chaos_run import HERE, ChaosRun
from chaos_tills import Cards, Till
from failover_tills import CalmTill, CrossStoreTill, LocalTill
from ha_case import HaChain, add_standby, change_key, mode_of
from harness import wait_until
from programs import pick_psql, run_program

LAST_KIND = "forced"  # it leaves exceptions open
# For each kind: how many times Patroni's time to promote the chain may need to resume. None: no election is timed.
KINDS = {"primary_killed": 1.25, "primary_drops_packets": 1.25, "hq_and_primary_killed": 1.25,
         "hq_and_primary_drop_packets": 1.25, "region_offline": 2, "hq_drops_packets": None, "etcd_down": 1.25,
         "replicas_away": 1.25, "store_offline": 1.25, "other_keys": None, "switchover": None, LAST_KIND: None}
RESTART_SECONDS = 2  # as RestartSec of trib-hq.service
TRADE_SECONDS = 4
BOUND = 180

# Each statement that changes a table of the books leaves a row with its trib-hq's number, if its transaction commits.
WATCH_WRITERS_SQL = """
CREATE TABLE public.written (no bigint GENERATED ALWAYS AS IDENTITY, process oid);
CREATE FUNCTION public.note_writer() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    INSERT INTO public.written (process)
    SELECT classid FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 1 AND pid = pg_backend_pid();
    RETURN NULL;
END $$;
DO $$ DECLARE t regclass; BEGIN
    FOR t IN SELECT oid FROM pg_class WHERE relnamespace = 'trib'::regnamespace AND relkind IN ('r', 'p')
        AND relname <> 'standby'
    LOOP
        EXECUTE format('CREATE TRIGGER note_writer AFTER INSERT OR UPDATE OR DELETE ON %s'
            ' EXECUTE FUNCTION public.note_writer()', t);
    END LOOP;
END $$"""
WRITERS_SQL = """
SELECT count(*), count(DISTINCT process), count(*) FILTER (WHERE process IS DISTINCT FROM before)
FROM (SELECT process, lag(process) OVER (ORDER BY no) AS before FROM public.written) w"""
BOOKED_BEFORE_SQL = """
SELECT code, max(to_seq) FROM trib.booking JOIN trib.store USING (store)
WHERE store > 0 AND at < to_timestamp({}) GROUP BY code"""


class FailoverProof(Proof):
    """Allows the exceptions of these kinds."""

    allowed = ()

    def check_books(self, faults):
        difference = super().check_books(faults)
        faults[:] = [f for f in faults if not any(f.startswith(f"an exception: ['{kind}'") for kind in self.allowed)]
        return difference


class FailoverRun(ChaosRun):
    """Stores 0101 and 0102 are in region 1, and 0201 and 0202 in region 2."""

    def __init__(self):
        super().__init__(seed=1)
        self.chain.abandon()
        self.chain = HaChain(stores=4, regions=2, rules=os.path.join(HERE, "rules.json"))
        self.held = set()  # the names of the trib-hq whose machines are down, so that nothing restarts them
        self.too_slow = []
        self.is_over = threading.Event()

    def __enter__(self):
        super().__enter__()
        try:
            self.proof = FailoverProof(self.chain, self.tills)
            self.chain.sql(WATCH_WRITERS_SQL)
            self.wrong = add_standby(self.chain, "hq-3", change_key("account.key"), has_own_address=True)
        except BaseException as error:
            self.__exit__(type(error), error, None)
            raise
        threading.Thread(target=self.restart_hqs, daemon=True).start()
        return self

    def __exit__(self, kind, value, trace):
        self.is_over.set()
        super().__exit__(kind, value, trace)

    def send_home(self, patience=None):
        self.shift.end()
        for till in filter(Till.is_alive, self.tills):
            till.join(patience)

    def start_tills(self):
        travelling, lanes = Cards(), collections.Counter()

        def add(make, code, *first):
            lanes[code] += 1
            store, lane = self.chain.store(code), 1 + lanes[code]
            self.tills.append(make(*first, self.shift, store, lane, self.pair(store, lane), travelling, self.seed))
            return self.tills[-1]

        calm = [add(CalmTill, store["store"]) for store in self.chain.stores()]
        local = [add(LocalTill, store["store"]) for store in self.chain.stores()]
        self.crossing = [add(CrossStoreTill, "0102", add(Till, "0101")) for _ in range(3)]
        travelling.numbers += [till.open_card() for till in calm]
        for till in (*calm, *local, *self.crossing):
            till.start()

    def restart_hqs(self):
        """Do what systemd does with a trib-hq that has exited."""
        while not self.is_over.wait(0.2):
            for hq in self.chain.hqs():
                def is_due(name=hq["name"]):
                    return name not in self.held and self.chain.process(name).pid is None

                if is_due() and not self.is_over.wait(RESTART_SECONDS) and is_due():
                    self.chain.spawn(hq)

    # Faults

    @contextlib.contextmanager
    def killed(self, *nodes):
        self.held.update(node["name"] for node in nodes)
        for node in nodes:
            self.chain.kill(node)
        yield
        for node in nodes:
            if node["section"] != "hq":
                self.chain.start(node)
            self.held.discard(node["name"])

    @contextlib.contextmanager
    def dropped(self, *ports):
        rules = [["INPUT", "-p", "tcp", side, str(port), "-j", "DROP"] for port in ports
                 for side in ("--sport", "--dport")]
        for rule in rules:
            run_program(["iptables", "-A", *rule])
        yield
        run_program(["iptables", "-F"])

    @contextlib.contextmanager
    def unreachable(self, node):
        """A node's machine sends and answers nothing. It then returns in the belief that no time has passed."""
        with self.chain.frozen(node):
            if node["section"] == "hq":
                with self.dropped(*self.ports_of(self.chain.process(node["name"]).pid)):
                    yield
                return
            self.chain.signal_server(node, signal.SIGSTOP)
            try:
                with self.dropped(node["port"], node["url"].rpartition(":")[2]):
                    yield
            finally:
                self.chain.signal_server(node, signal.SIGCONT)

    @staticmethod
    def ports_of(pid):
        lines = run_program(["ss", "-Htanp"]).splitlines()
        return {line.split()[3].rpartition(":")[2] for line in lines if f"pid={pid}," in line}

    def begin(self):
        self.began_at = time.time()

    # The kinds

    def primary_killed(self):
        primary = self.chain.primary()
        self.begin()
        with self.killed(primary):
            yield

    def primary_drops_packets(self):
        primary = self.chain.primary()
        self.begin()
        with self.unreachable(primary):
            yield

    def hq_and_primary_killed(self):
        nodes = self.chain.primary(), self.chain.active_hq()
        self.begin()
        with self.killed(*nodes):
            yield

    def hq_and_primary_drop_packets(self):
        primary, hq = self.chain.primary(), self.chain.active_hq()
        self.begin()
        with self.unreachable(primary), self.unreachable(hq):
            yield

    def store_offline(self):
        self.chain.cut(self.chain.store("0202"), "reset")
        yield from self.hq_and_primary_killed()
        self.chain.heal(self.chain.store("0202"))

    def region_offline(self):
        self.chain.cut(self.chain.relay(2))
        yield from self.hq_and_primary_killed()
        self.chain.heal(self.chain.relay(2))

    def hq_drops_packets(self):
        hq = self.chain.active_hq()
        self.begin()
        with self.unreachable(hq):
            yield

    def etcd_down(self):
        """The primary must outlast its lease. When etcd is back, failover must work again."""
        primary = self.chain.primary()
        with self.killed(self.chain.etcd()):
            since = time.time()
            time.sleep(25)
            sold = [at for till in self.crossing for _, at in till.sales if at >= since]
            sales = sorted((since, *sold, time.time()))
            self.notes["longest_pause_without_etcd_s"] = round(max(b - a for a, b in zip(sales, sales[1:])), 1)
            if self.chain.role(primary) != "primary":
                raise Lost("the primary has not outlasted etcd")
        wait_until(lambda: any(m["role"] == "sync_standby" for m in self.members(primary)), BOUND)
        time.sleep(TRADE_SECONDS)
        yield from self.primary_killed()

    def members(self, node):
        return (self.chain.patroni(node, "/cluster")[1] or {}).get("members", [])

    def replicas_away(self):
        """Both replicas leave and return while a receiver of the WAL runs under the name of trib-backup's."""
        primary = self.chain.primary()
        wal = os.path.join(self.chain.dir, f"wal-{time.time()}")
        os.mkdir(wal)
        receiver = self.chain.process("link-receiver")
        pid = receiver.spawn([os.path.join(os.path.dirname(pick_psql()), "pg_receivewal"), "--synchronous", "-D", wal,
                              "-d", f"{primary['postgres']} application_name=trib_backup"], self.chain.log("receiver"))
        wait_until(lambda: self.chain.sql("SELECT 1 FROM pg_stat_replication WHERE application_name = 'trib_backup'"))
        with self.killed(*(node for node in self.chain.postgres_nodes() if node != primary)):
            since = time.time()
            self.notes["pause_without_replicas_s"] = round(self.cross_store_sale_after(since + 1) - since, 1)
            time.sleep(TRADE_SECONDS)
        self.chain.wait_replicated()
        yield from self.primary_killed()
        os.kill(pid, signal.SIGKILL)

    def other_keys(self):
        """For some seconds, only the standby with other keys runs."""
        primary, hqs = self.chain.primary(), (self.chain.standby_hq(), self.chain.active_hq())
        self.begin()
        with self.killed(primary):
            with self.killed(*hqs):
                self.chain.primary()
                time.sleep(TRADE_SECONDS)
            yield

    def switchover(self):
        primary, candidate = self.chain.primary(), self.chain.synchronous_replica()
        self.begin()
        self.chain.patroni(primary, "/switchover", "POST", {"leader": primary["name"], "candidate": candidate["name"]},
                           timeout=60)
        yield

    def forced(self):
        """An operator has Patroni promote the only node that is left, which is some seconds behind."""
        primary, synchronous, hq = self.chain.primary(), self.chain.synchronous_replica(), self.chain.active_hq()
        behind = next(node for node in self.chain.postgres_nodes() if node not in (primary, synchronous))
        ports = dict(self.chain.sql("SELECT application_name, client_port FROM pg_stat_replication"))
        self.proof.allowed = ("books_restored", "audit_log_cut")
        with self.dropped(ports[behind["name"]]):
            time.sleep(TRADE_SECONDS)
            self.begin()
            with self.killed(synchronous, primary, hq):
                self.chain.patroni(behind, "/config", "PATCH",
                                   {"synchronous_mode": False, "maximum_lag_on_failover": 1 << 40}, timeout=10)
                yield
                self.chain.patroni(behind, "/config", "PATCH", {"synchronous_mode": True}, timeout=10)
        # Patroni 3.0 may not notice that this replica is ahead of the new primary, and then never rewinds it.
        self.chain.patroni(synchronous, "/reinitialize", "POST", {"force": True}, timeout=60)

    # Measuring

    def cross_store_sale_after(self, when):
        """When the first sale succeeded that was sent after `when`. An earlier one may have had its grant already."""
        def first():
            return min((sold for till in self.crossing for sent, sold in till.sales if sent > when), default=None)

        return wait_until(first, BOUND, "a cross-store sale succeeds, which")

    def seqs(self, stage):
        return {store["store"]: self.chain.health(store)["seq"][stage] for store in self.chain.stores()}

    def promoted_at(self):
        """The time of the promotion since begin(), by PostgreSQL's logs; or None."""
        for node in self.chain.postgres_nodes():
            log = pathlib.Path(self.chain.log(node["name"])).read_text("utf-8", "replace")
            for at in re.findall(r"(?m)^(\S+ \S+) UTC .*database system is ready to accept connections$", log)[-1:]:
                at = datetime.datetime.fromisoformat(f"{at}+00:00").timestamp()
                if at > self.began_at:
                    return at
        return None

    def measure(self):
        """Wait until the chain works again; returns the seconds since begin(), and how many acks the promoted node
        lacked."""
        struck_at, stored, acks = time.time(), self.seqs("stored"), []

        def has_resumed():
            acked = self.seqs("booked")
            acks.append((time.time(), acked))
            return acked["0101"] > stored["0101"]

        wait_until(has_resumed, BOUND, "booking resumes, which", every=0.1)
        times = {"booking_s": time.time(), "cross_store_s": self.cross_store_sale_after(struck_at),
                 "promote_s": self.promoted_at()}
        return {**{name: at and round(at - self.began_at, 1) for name, at in times.items()},
                "acknowledged_lost": self.count_lost(acks, times["promote_s"])}

    def count_lost(self, acks, promoted_at):
        """How many acknowledged entries the promoted node lacked; None if `acks` has no reading from before the
        promotion. Acks may be under way at the fault, so the last such reading counts."""
        before = [acked for at, acked in acks if promoted_at and at < promoted_at]
        if not before:
            return None
        had = dict(self.chain.sql(BOOKED_BEFORE_SQL.format(promoted_at)))
        return sum(max(0, seq - int(had.get(code, 0))) for code, seq in before[-1].items())

    def fail_over(self, kind):
        """One failover of that kind, and all checks. Returns its figures; raises if anything but its speed is wrong."""
        self.notes = {}
        self.say(kind)
        self.shift.open()
        time.sleep(TRADE_SECONDS)
        term = self.chain.sql("SELECT term FROM trib.failover")
        with contextlib.contextmanager(getattr(self, kind))():
            row = {"kind": kind, **self.measure(), **self.notes}
            row["is_other_process"] = self.chain.sql("SELECT term FROM trib.failover") != term
        self.chain.wait_replicated()
        self.chain.standby_hq()
        self.account()
        self.check(kind, row)
        if KINDS[kind] is not None:
            row["ratio"] = round(max(row["booking_s"], row["cross_store_s"]) / row["promote_s"], 3)
            self.too_slow += [kind] * (row["ratio"] > KINDS[kind])
        return row

    def check(self, kind, row):
        counts = sum((till.counts for till in self.tills), collections.Counter())
        statements, writers, changes = map(int, self.chain.sql(WRITERS_SQL)[0])
        is_restored = bool(self.chain.sql("SELECT 1 FROM trib.exception WHERE kind = 'books_restored'"))
        self.figures.update(local_sales=counts["local_sales"], local_sales_refused=counts["local_sales_refused"],
                            cross_store_sales=sum(len(till.sales) for till in self.crossing),
                            statements=statements, writers=writers, returns_of_a_writer=changes - writers)
        faults = {"local sales were refused": counts["local_sales_refused"],
                  "a trib-hq has committed after its successor": changes != writers,
                  "the standby with other keys has taken over": mode_of(self.wrong) == "normal" or
                  "books_connected" in pathlib.Path(self.chain.log("hq-3")).read_text("utf-8"),
                  "acknowledged entries were lost": kind != LAST_KIND and (row["acknowledged_lost"] or is_restored),
                  "the loss was not detected": kind == LAST_KIND and not is_restored}
        if any(faults.values()):
            raise Lost(f"{'; '.join(text for text, is_true in faults.items() if is_true)}: {row} {self.figures}")
