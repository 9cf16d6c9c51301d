"""a month of 300 stores and 3 million orders with 40 faults: is each named and nothing else, and how fast

HQ books a tenth of the orders, which have a card; the others are only in the bills of three channels.
WeChat Pay's file is a service provider's, with a sub-merchant for each legal entity.
Then we do what finance does: match each bill, and compare each day that differs with the tills' list. It fails if
the findings are not just the injected faults, or if the settlement is not what the journal's bytes say. At last
we open the console's screens."""

import collections
import datetime
import gzip
import json
import os
import subprocess
import sys
import time

from bench import TOP, BenchError, Result, say
from hq_alone import HqAlone

sys.path.insert(0, os.path.join(TOP, "tests/integration/lib"))

VISITORS = 10  # cards of each store that also pay in others
RETURNS = 9  # sales in a day that the next store, which is of another legal entity, refunds on the day after

# Who owes whom for the month's sales, from their slices alone: the issuer owes the principal, and the bearers their
# parts of the bonus.
DEBTS_SQL = """
WITH slice AS (SELECT e.store, -(s.principal >> 1 # -(s.principal & 1)) AS principal,
        -(s.bonus >> 1 # -(s.bonus & 1)) AS bonus, t.*
    FROM (SELECT store, bytes FROM trib.entry WHERE kind = 36 AND business_day BETWEEN '{}' AND '{}' OFFSET 0) e,
        trib.all_fields(CASE WHEN position('stored_value' IN e.bytes) > 0 THEN e.bytes END) f,
        LATERAL (SELECT max(number) FILTER (WHERE field = 3) AS principal,
            max(number) FILTER (WHERE field = 4) AS bonus,
            string_agg(bytes, '') FILTER (WHERE field = 5) AS terms
            FROM trib.all_fields(CASE f.field WHEN 15 THEN f.bytes END)) s,
        LATERAL (SELECT max(number) FILTER (WHERE field = 1) AS issuer, max(number) FILTER (WHERE field = 3) AS given,
            max(number) FILTER (WHERE field = 7) AS hq_bears, max(number) FILTER (WHERE field = 8) AS issuer_bears
            FROM trib.all_fields(s.terms)) t
    WHERE f.field = 15)
SELECT d.code, c.code, sum(x.fen)
FROM slice, LATERAL (VALUES (issuer, principal + bonus * issuer_bears / (100 * given)),
    (0, bonus * hq_bears / (100 * given))) x(debtor, fen), trib.store d, trib.store c
WHERE d.store = x.debtor AND c.store = slice.store AND d.store <> c.store GROUP BY 1, 2 HAVING sum(x.fen) <> 0"""


class Finance:
    """Runs tribctl, and keeps the seconds and the most megabytes of each step."""

    def __init__(self, hq):
        self.hq = hq
        with open(os.path.join(hq.data, "admin.token"), encoding="ascii") as f:
            self.env = {**os.environ, "TRIB_TOKEN": f.read().strip(), "TRIB_HQ": hq.endpoints()["http"]}
        self.hq_megabytes = 0
        self.seconds, self.megabytes = collections.Counter(), collections.Counter()

    def run(self, *args):
        """Returns its JSON. Differences are no failure. A child of ours would count our memory as its own, so
        we look at it while it runs."""
        step, began = " ".join(args[:2]), time.perf_counter()
        with open(os.path.join(self.hq.dir, "answer"), "w+b") as out, subprocess.Popen(
                [self.hq.program("ctl/tribctl"), "-o", "json", *map(str, args)], env=self.env, stdout=out,
                stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as process:
            while process.poll() is None:
                self.megabytes[step] = max(self.megabytes[step], peak_megabytes(process.pid))
                time.sleep(0.005)
            self.seconds[step] += time.perf_counter() - began
            if process.returncode not in (0, 5):
                raise BenchError(f"tribctl {args}: {process.stderr.read()}")
            out.seek(0)
            return json.load(out)

    def await_round(self):
        """The tills' lists may report more lines that had a card. HQ looks for that when it starts."""
        self.hq_megabytes = peak_megabytes(self.hq.process.pid)
        self.hq.stop()
        self.hq.start()
        self.env["TRIB_HQ"] = self.hq.endpoints()["http"]
        for _ in range(3600):
            if not self.hq.sql("SELECT 1 FROM trib.bill WHERE basis <> trib.bill_basis(day) LIMIT 1"):
                return
            time.sleep(1)
        raise BenchError("the bills are not matched again")

    def file(self, content):
        path = os.path.join(self.hq.dir, "file")
        with open(path, "wb") as f:
            f.write(content)
        return path


def peak_megabytes(pid):
    with open(f"/proc/{pid}/status", encoding="ascii") as f:
        return max((int(line.split()[1]) / 1e3 for line in f if line.startswith("VmHWM")), default=0)


def open_stores(trade, first):
    """On the first morning each store issues cards, and other stores are granted a part of their value."""
    from month_trade import CHANNELS, Slice, entries  # pylint: disable=import-outside-toplevel
    relay, stores, wants = trade.relay, trade.stores, [[] for _ in range(VISITORS)]
    for i, store in enumerate(stores):
        store.begin(first)
        for k in range(VISITORS):
            held = store.top_up(list(CHANNELS)[k % 3])
            store.write(account=held.account, effects=[held.take(44000)], slices_returned=entries().SlicesReturned())
            wants[k].append((stores[(i + k + 1) % len(stores)].host, held.account, 44000))
    relay.sync([store.host for store in stores])
    for some in wants:
        relay.fetch(some)
    for store in stores:
        store.slices += [Slice(m.grant.account, s.lot, s.terms, s.principal, s.bonus)
                         for m in store.host.grants.values() for s in m.grant.slices]
    # Otherwise the month's entries would seem to be dated back: they cover grants that were made just now.
    relay.hq.sql(f"UPDATE trib.down_log SET at = '{first}'")


def trade_month(trade, days, orders, n_faults):
    """Book the days, and the first one of the next month. A store has so many orders with a card in a day."""
    from month_trade import CHANNELS, FAULTS, offline_store  # pylint: disable=import-outside-toplevel
    seeded_faults = {}
    for n, store in enumerate(trade.prng.sample(trade.stores, n_faults)):
        fault = FAULTS[n % len(FAULTS)]
        day = days[-3] if fault is offline_store else trade.prng.choice(days[:-2])
        seeded_faults[store.code, day] = (fault, list(CHANNELS)[(n + n // len(FAULTS)) % 3])
    open_stores(trade, days[0])
    returns = []
    for day in days:
        for store in trade.stores if day != days[0] else ():
            store.begin(day)
        for store, sale in returns:
            store.refund_other(*sale)
        sellers = trade.prng.sample(range(len(trade.stores) - 1), RETURNS if day < days[-4] else 0)  # all are online
        returns = [(trade.stores[i + 1], trade.stores[i].sell_for_return(list(CHANNELS)[n % 3]))
                   for n, i in enumerate(sellers)]
        for store in trade.stores:
            if (store.code, day) in seeded_faults:
                seeded_faults[store.code, day][0](store, seeded_faults[store.code, day][1])
            if day == days[-1] and store.to_refund:
                store.refund(*store.to_refund)
            for _ in range(orders if day != days[-1] else 0):
                store.serve()
            store.close()
        trade.relay.sync([store.host for store in trade.stores if not store.is_offline])


def match_bills(trade, finance, days, without_card):
    """Returns the number of lines."""
    import bill_files  # pylint: disable=import-outside-toplevel
    forms = {"wechat": (lambda *bill: gzip.compress(bill_files.wechat(*bill).encode(), 1), 0.55, ()),
             "alipay": (lambda *bill: bill_files.alipay_zip(bill_files.alipay(*bill)), 0.35, ()),
             "bank": (lambda *bill: bill_files.acquirer(*bill).encode("gbk"), 0.10,
                      ("--map", os.path.join(TOP, "deploy/examples/bills/acquirer.json")))}
    count = 0
    entities = dict(finance.hq.sql("SELECT code, entity FROM trib.store WHERE store > 0"))
    subs = {entity: f"19000000{n:02d}" for n, entity in enumerate(sorted(set(entities.values())))}
    for channel, *merchant in (("alipay", "2088000000000001"), ("bank", "2088000000000001", "--tender", "unionpay"),
                               *(("wechat", sub, "--entity", entity) for entity, sub in subs.items())):
        finance.run("channel", "set", channel, *merchant, "--top-ups", "CZ*", "--until", days[-1], "--reason", "ours")
    for day in days:
        for channel, (write, share, options) in forms.items():
            lines = trade.fill(channel, day, int(without_card * share) if day != days[-1] else 0)
            if channel == "wechat":
                lines = [line._replace(merchant=subs[entities[line.store]]) for line in lines]
            count += finance.run("channel", "match", channel, finance.file(write("2088000000000001", str(day), lines)),
                                 "--day", day, *options)["count"]
    return count


def findings(trade, finance, days):
    """All that HQ names, after each day that differs was compared with the tills' list."""
    found, stores = [], {store.code: store for store in trade.stores}
    for day in finance.run("day", "list", "--open", "--from", days[0], "--to", days[-1]):
        found.append(("day", day["store"], day["day"], day["state"]))
        if day["state"] == "differs":
            rows = [("verb", "order_no", "amount"),
                    *stores[day["store"]].listed[datetime.date.fromisoformat(day["day"])]]
            path = finance.file("".join(f"{verb},{order_no},{amount}\n" for verb, order_no, amount in rows).encode())
            found += [("order", day["store"], day["day"], o["order_no"], o["finding"])
                      for o in finance.run("day", "compare", day["store"], day["day"], path)["orders"]]
    finance.await_round()
    found += [("bill", item["order_no"], item["result"]) for item in finance.run("channel", "list")]
    found += [("discount", *row) for row in finance.hq.sql(
        "SELECT merchant_no, result, discount FROM book.bill_line WHERE discount <> 0")]
    found += [("next month", *row) for row in finance.hq.sql(
        f"SELECT merchant_no, result FROM book.bill_line WHERE day = '{days[-1]}' AND amount < 0")]
    return found + [("exception", *row) for row in finance.hq.sql("SELECT kind, store, evidence FROM book.exception")]


def settle(trade, finance, days):
    """Returns how many pairs owe each other something, and how much in all."""
    month = f"{days[0]:%Y-%m}"
    ours = {tuple(row) for row in finance.hq.sql(
        f"SELECT debtor, creditor, net FROM book.settlement WHERE period = '{month}' AND net <> 0")}
    debts = collections.Counter({(debtor, creditor): int(fen) for debtor, creditor, fen
                                 in finance.hq.sql(DEBTS_SQL.format(days[0], days[-2]))})
    debts.subtract(trade.refunded_elsewhere)
    theirs = {(*pair, str(fen)) for pair, fen in debts.items() if fen != 0}
    if ours != theirs or not any(row[0] != "HQ" for row in ours) or not trade.refunded_elsewhere:
        raise BenchError(f"the settlement is not the journal's: {sorted(ours ^ theirs)[:10]}")
    paid, net = finance.run("settlement", "show", month, "--by-store", "--pool"), collections.Counter()
    for debtor, creditor, fen in theirs:
        net.update({debtor: int(fen), creditor: -int(fen)})
    if (sum(p["amount"] for p in paid) != 0 or
            sorted(p["amount"] for p in paid if p["amount"]) != sorted(filter(None, net.values()))):
        raise BenchError(f"the payments through the pool are wrong: {paid[:10]}")
    return len(ours), sum(int(row[2]) for row in ours)


def run(programs, directory, quick):
    """Run the benchmark; returns its results."""
    # They need Python's ZeroMQ and protobuf, and --list must do without.
    from month_chain import Relay  # pylint: disable=import-outside-toplevel
    from month_pages import time_screens  # pylint: disable=import-outside-toplevel
    from month_trade import FAULTS, RULES, Trade  # pylint: disable=import-outside-toplevel
    after = (datetime.date.today() - datetime.timedelta(10)).replace(day=1)
    n_stores, n_days, n_faults = (13, 5, 12) if quick else (300, (after - datetime.timedelta(1)).day, 40)
    days = [after - datetime.timedelta(n) for n in range(n_days, -1, -1)]
    a_day = 3_000_000 // 300 // n_days + 1 if not quick else 100  # orders of a store
    with HqAlone(programs, directory) as hq:
        relay = Relay(hq, n_stores, days[0])
        hq.start()
        finance, began = Finance(hq), time.perf_counter()
        relay.connect()
        rules = finance.run("rules", "publish", finance.file(json.dumps(RULES).encode()), "--reason", "bonuses")
        relay.pump(lambda: all(host.has_rules for host in relay.hosts.values()))
        trade = Trade(relay, rules["version"])
        trade_month(trade, days, a_day // 10, n_faults)
        relay.link.close()
        booking = time.perf_counter() - began
        say("month: it is booked")
        n_lines = match_bills(trade, finance, days, n_stores * (a_day - a_day // 10))
        say("month: its bills are matched")
        found = findings(trade, finance, days)
        if sorted(found) != sorted(trade.expected):
            raise BenchError(f"not named: {sorted(trade.expected - set(found))[:20]};"
                             f" not injected: {sorted(set(found) - trade.expected)[:20]}; {len(found)} findings")
        pairs, fen = settle(trade, finance, days)
        if finance.run("books", "check")["differences"]:
            raise BenchError("the books are not proven")
        (n_plain, size), = hq.sql("SELECT sum(count), pg_total_relation_size('trib.bill_line') / 1e6"
                                  " FROM book.channel_day WHERE result = 'without_card'")
        n_cards = sum(len(orders) for store in trade.stores for orders in store.listed.values())
        result = Result("month",
                        f"{n_stores} stores, {n_cards + int(n_plain):,} orders, {n_cards:,} with a card, {n_lines:,}"
                        f" lines of bills in {float(size):.0f} MB. {n_faults} faults of {len(FAULTS)} kinds"
                        f" gave just the {len(found)} expected findings. The settlement has {pairs:,} debts"
                        f" of {fen:,} fen, as the journal", ("what", "seconds", "MB at most"))
        result.row("generating and booking; memory of trib-hq", booking, finance.hq_megabytes)
        for step in sorted(set(finance.seconds) - {"rules publish", "channel set"}):
            result.row(f"all of tribctl {step}", finance.seconds[step], finance.megabytes[step])
        return [result, *([] if quick else time_screens(hq, finance.env["TRIB_TOKEN"], days))]
