"""The proof at the end of deploy/demo: do the books agree with the answers that the tills got?"""

import os
import subprocess
from typing import NamedTuple

from text import ChainError, tr
from web import wait_until

BOOKED_SECONDS = 120
DIFFERENCE_FOUND = 5  # exit status of `tribctl books check`


class Proof(NamedTuple):
    """Whether the books are right, the entries in them, how far they are from the answers that the
    tills got, and what `tribctl books check` says."""

    is_right: bool
    entries: int
    difference: int
    report: str


def wait_booked(chain):
    """Return when HQ has booked all that the stores have stored."""
    if not wait_until(chain.is_booked, BOOKED_SECONDS, every=0.1):
        raise ChainError(tr(f"not all booked after {BOOKED_SECONDS} s",
                            f"{BOOKED_SECONDS} 秒后仍未全部入账"))


def _check_books(chain):
    """(whether `tribctl books check` finds no difference, what it says)."""
    hq = chain.hq()
    done = subprocess.run([chain.program("tribctl"), "--hq", hq["url"], "books", "check"],
                          env={**os.environ, "TRIB_TOKEN": hq["token"]}, text=True, check=False,
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT)
    if done.returncode not in (0, DIFFERENCE_FOUND):
        raise ChainError(f"tribctl books check: {done.stdout.strip()}")
    return done.returncode == 0, done.stdout


def _difference(chain, reported):
    """How far the books are from the answers that the tills got, over all cards and units."""
    booked = {card: tuple(map(int, units)) for card, *units in chain.sql_by_card(
        "select c.card, b.principal, b.bonus, b.points "
        "from book.card c, trib.member_figures(c.account) b")}  # which includes refills in transit
    return sum(abs(a - b) for card in booked.keys() | reported.keys()
               for a, b in zip(booked.get(card, (0, 0, 0)), reported.get(card, (0, 0, 0))))


def prove(chain, reported):
    """Return the Proof. `reported` has the balances that the tills got: {card_no: (principal, bonus, points)}."""
    entries = int(chain.sql("select coalesce(sum(booked_seq), 0) from book.store_status")[0][0])
    difference = _difference(chain, reported)
    is_balanced, report = _check_books(chain)
    return Proof(is_balanced and difference == 0, entries, difference, report)


def print_result(to, result, proof, stores):
    """Report what happened, in plain words."""
    r = result
    stores_text = "1 store" if stores == 1 else f"{stores} stores"
    to(f"{r['topups']:,} top-ups, {r['sales']:,} sales, {r['refunds']:,} refunds; {r['refused']:,} "
       "were refused: not enough money.",
       f"共充值 {r['topups']:,} 笔、消费 {r['sales']:,} 笔、退款 {r['refunds']:,} 笔；"
       f"{r['refused']:,} 笔因超额被拒绝。")
    if proof.is_right:
        to(f"books proved: {proof.entries:,} entries of {stores_text}, 0 differences",
           f"账目核对无误：{stores} 家门店 {proof.entries:,} 条流水，差异为 0", "good")
    else:
        to(f"BOOKS NOT PROVED: {proof.entries:,} entries of {stores_text}; they differ by "
           f"{proof.difference:,} from the answers that the tills got",
           f"账目存在差异：{stores} 家门店 {proof.entries:,} 条流水，"
           f"与收银机所得答复相差 {proof.difference:,}", "refused")
