"""availability: the share of affordable sales that an outage would refuse

Plays a history of visits through the real cores, card by card and on virtual time. Before each sale it looks where the
card's value is, and so finds which outages would refuse the sale. The sale itself is then made without an outage.

TRIB_BENCH_HISTORY names a CSV file, which may be compressed with gzip. Its columns are store, card_no, at (an ISO date
or time), kind and amount (in fen); the rows of the kind `spend` are the visits. Without it, a history is generated.

With TRIB_BENCH_CARDS=150, the benchmark instead compares the simulator with a real chain for so many cards, and fails
if they disagree."""

import collections
import contextlib
import csv
import datetime
import gzip
import itertools
import os
import random
import subprocess
import zlib

from bench import TOP, BenchError, Result, load_harness, say

ONLINE = "ONLINE"
MAX_STORES = 7  # of a simulated chain, besides ONLINE
REAL_STORES, REAL_VISITS = 4, 12  # at most, of a card on the real chain
TOP_UP, TOP_UP_STEP, IMPORTED = 50_000, 10_000, 300_000
NOBODY, MANAGER, CASHIER = range(3)  # who could queue a sale
OUT_OF_REACH = ("insufficient_here", "insufficient_balance", "unknown_card")  # as an offline store sees it

Visit = collections.namedtuple("Visit", "day store amount")
Step = collections.namedtuple("Step", "word store n day is_affordable", defaults=(0, 0, False))
Sale = collections.namedtuple("Sale", "step held pooled queued_by has_waited")  # held: {store: amount}


def read_history(path):
    """A list of visits for each card of the file."""
    cards = collections.defaultdict(list)
    with (gzip.open if path.endswith(".gz") else open)(path, "rt", encoding="utf-8") as f:
        try:
            for row in sorted(csv.DictReader(f, restval=""), key=lambda row: row["at"]):
                if row["kind"] == "spend" and int(row["amount"]) > 0:
                    day = datetime.date.fromisoformat(row["at"][:10]).toordinal()
                    cards[row["card_no"]].append(Visit(day, row["store"], int(row["amount"])))
        except (KeyError, ValueError) as error:
            raise BenchError(f"{path} is not a history of visits: {error!r}") from error
    return list(cards.values())


def generate_history(n_cards):
    """A year in 30 stores, always the same. A customer makes 80 % of the visits to one store, and 15 % to a second."""
    draw = random.Random(1)
    cards = []
    for _ in range(n_cards):
        stores = draw.sample([f"{101 + i:04}" for i in range(30)], 4)
        days = sorted(draw.choices(range(365), k=1 + int(draw.expovariate(1 / 20))))
        cards.append([Visit(day, draw.choices(stores, (80, 15, 3, 2))[0], 100 + int(draw.expovariate(1 / 5000)))
                      for day in days])
    return cards


def fit_stores(visits, most):
    """The visits, in at most so many stores. A further store is replaced by the one whose last visit is the oldest, but
    never by the home."""
    names = {}  # the store of the last visit comes last
    for visit in visits:
        if visit.store not in names and len(names) == most:
            names[visit.store] = names.pop(next(store for store in names if store != visits[0].store))
        names[visit.store] = names.pop(visit.store, visit.store)
        yield visit._replace(store=names[visit.store])


def steps_of(visits, tops_up_online=False, registers_online=False, is_imported=False, alternates=False):
    """The steps of one card. The customer tops up when the card is short: at the till, or online before the visit. A
    sale is affordable if the card had the money when the customer came in."""
    if alternates:
        visits = [visit._replace(store="AB"[i % 2]) for i, visit in enumerate(visits)]
    today, home, balance = visits[0].day, visits[0].store, 0
    steps = [Step("open", ONLINE if registers_online else home)]
    if is_imported:  # the simulator has no imports, but this leaves the value in the same places
        steps.append(Step("top-up", home, IMPORTED))
        balance = IMPORTED
    for day, store, amount in fit_stores(visits, MAX_STORES):
        lack = amount - balance
        if day > today:
            steps.append(Step("days", None, day - today))
        if lack > 0:
            steps.append(Step("top-up", ONLINE if tops_up_online else store, max(TOP_UP, lack + -lack % TOP_UP_STEP)))
            balance += steps[-1].n
        steps.append(Step("sale", store, amount, day, lack <= 0 or tops_up_online))
        today, balance = day, balance - amount
    return steps


def script_of(steps):
    """A card's stores in the order of their numbers, and its input for bench-availability."""
    stores = list(dict.fromkeys(step.store for step in steps if step.store))
    lines = [f"card {len(stores)} {len(steps)}"]
    if ONLINE in stores:
        lines.append(f"online {stores.index(ONLINE)} 0")
    lines += [f"{step.word} {stores.index(step.store) if step.store else 0} {step.n}" for step in steps]
    return stores, "\n".join(lines)


def simulate(programs, cards):
    """Play each card's steps, but equal scripts only once. Returns all sales, in order."""
    cards = [([step for step in steps if step.word == "sale"], *script_of(steps)) for steps in cards]
    scripts = {script: sales for sales, _, script in cards}
    done = subprocess.run([os.path.join(programs, "tests/bench/bench-availability")], input="\n".join(scripts),
                          capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise BenchError(f"bench-availability: {done.stderr.strip()}")
    lines = iter(done.stdout.splitlines())
    answers = {script: [list(map(int, next(lines).split())) for _ in sales] for script, sales in scripts.items()}
    return [Sale(step, dict(zip(stores, held)), pooled, queued_by, bool(has_waited)) for sales, stores, script in cards
            for step, (*held, pooled, queued_by, has_waited) in zip(sales, answers[script])]


def is_refused_offline(sale):
    """Whether the store alone has too little."""
    return sale.held[sale.step.store] < sale.step.n


def is_refused_at_night(sale):
    """Whether the store and the pool have too little."""
    return sale.held[sale.step.store] + sale.pooled < sale.step.n


def is_refused_on_weekday(sale):
    """Whether the sale needs another store whose host is off on this day of the week."""
    return sale.pooled + sum(held for store, held in sale.held.items() if store == sale.step.store or
                             zlib.crc32(store.encode()) % 7 != sale.step.day % 7) < sale.step.n


def measure(programs, history):
    """The table for a history."""
    result = Result("availability", f"{len(history):,} cards; affordable sales that are refused",
                    ("situation", "sales", "%"))

    def add(name, outcomes):
        result.row(name, len(outcomes), 100 * sum(outcomes) / len(outcomes) if outcomes else None)

    def add_refused(name, sales, is_refused):
        add(name, [is_refused(sale) for sale in sales if sale.step.is_affordable])

    plain = simulate(programs, map(steps_of, history))
    add_refused("the store is offline", plain, is_refused_offline)
    for name, how in (("and the card is topped up online", {"tops_up_online": True}),
                      ("and the member also registered online", {"tops_up_online": True, "registers_online": True}),
                      ("and the card was imported", {"is_imported": True}),
                      ("and the customer alternates between two stores", {"alternates": True})):
        say(f"availability: the store is offline, {name}")
        add_refused(name, simulate(programs, (steps_of(visits, **how) for visits in history)), is_refused_offline)
    add_refused("offline, but queues orders of up to 200.00", plain,
                lambda sale: is_refused_offline(sale) and sale.queued_by == NOBODY)
    add_refused("offline, but queues only those that need no manager", plain,
                lambda sale: is_refused_offline(sale) and sale.queued_by != CASHIER)
    add_refused("the other holders are off", plain, is_refused_at_night)
    add_refused("each host is off on one day of the week", plain, is_refused_on_weekday)
    add("no fault: all sales that wait for HQ", [sale.has_waited for sale in plain])
    return result


def draw_trials(history, codes, n_cards):
    """The steps of cards for a real chain with these stores. Each list ends with an affordable sale. No days pass."""
    draw = random.Random(1)
    cards = []
    for visits in draw.sample(history, len(history)):
        names = collections.defaultdict(draw.sample(codes, len(codes)).pop)
        steps = steps_of([Visit(0, names[visit.store], visit.amount)
                          for visit in fit_stores(visits[:draw.randint(2, REAL_VISITS)], len(codes))])
        if steps[-1].is_affordable:
            cards.append(steps)
    return cards[:n_cards]


def send_step(chain, card, number, step, may_be_refused=False):
    """Make a card's step at a real till. Returns whether it was refused."""
    order = f"{card}-{number}"
    path, body = {"open": ("cards", {}), "top-up": ("top-ups", {"order_no": order, "paid": step.n, "tender": "cash"}),
                  "sale": ("sales", {"order_no": order, "amount": step.n})}[step.word]
    status, _, answer = chain.till(step.store, "POST", f"/v1/{path}", {"card_no": card, **body}, order)
    if status != 201 and not (may_be_refused and answer["error"]["code"] in OUT_OF_REACH):
        raise BenchError(f"card {card}, {step}: {answer}")
    return status != 201


def held_at(chain, store, card):
    """What a real store holds of the card."""
    status, _, answer = chain.till(store, "POST", "/v1/cards/search", {"card_no": card})
    return sum(account["available_here"]["principal"] for account in answer["accounts"]) if status == 200 else 0


def compare(programs, history, n_cards):
    """Play the first visits of some cards on a real chain, and each card's last sale while all stores are offline."""
    rules = os.path.join(TOP, "deploy/examples/rules/base.json")
    with load_harness(programs).Chain(REAL_STORES, rules=rules) as chain, contextlib.ExitStack() as cuts:
        chain.lift_quotas()
        trials = draw_trials(history, [host["store"] for host in chain.stores()], n_cards)
        cards = {str(800_000 + i): steps for i, steps in enumerate(trials)}
        for number, steps in enumerate(itertools.zip_longest(*(steps[:-1] for steps in trials)), 1):
            say(f"availability: step {number} of each card")
            for card, step in zip(cards, steps):
                if step:
                    send_step(chain, card, number, step)
            chain.wait_at_rest()
        for host in chain.stores():
            cuts.enter_context(chain.offline(host))
        simulated, real = {}, {}
        for card, steps in cards.items():
            sale = simulate(programs, [steps])[-1]
            simulated[card] = sale.held, is_refused_offline(sale)
            real[card] = ({store: held_at(chain, store, card) for store in sale.held},
                          send_step(chain, card, 0, sale.step, may_be_refused=True))
    if real != simulated:
        raise BenchError("\n".join(f"holdings and refusal are {real[card]}, but {simulated[card]} in the simulator, "
                                   f"after {cards[card]}" for card in cards if real[card] != simulated[card]))
    result = Result("availability", "both agree on each store's holding of each card, and on each sale",
                    ("chain", "offline sales", "refused"))
    for name, outcomes in (("simulated", simulated), ("real", real)):
        result.row(name, len(outcomes), sum(is_refused for _, is_refused in outcomes.values()))
    return result


def run(programs, _, quick):
    """Run the benchmark; returns its results."""
    path = os.environ.get("TRIB_BENCH_HISTORY")
    history = read_history(path) if path else generate_history(1000)
    if "TRIB_BENCH_CARDS" in os.environ:
        return [compare(programs, history, int(os.environ["TRIB_BENCH_CARDS"]))]
    return [measure(programs, history[:40] if quick else history)]
