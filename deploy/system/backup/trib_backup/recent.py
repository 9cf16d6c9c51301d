"""What is newer than a dump: the end of the relay's spool, and the members' records and online orders that changed.

They are written to files just before a snapshot of the files is made. After a restore, HQ's recovery books the spool's
entries and messages again. No journal and no down log has a member's record.
"""

import contextlib
import os

from . import books, services
from .system import CACHE_DIR, Failure, run, say, wait_for

MEMBERS = CACHE_DIR / "members.copy"
SPOOL_COPY = "spool.copy"  # in a relay's data folder

# It runs before the dump, which therefore has at least that much. A relay keeps what a host has not applied.
CUT_SQL = """
SELECT json_build_object(
    'member_no', (SELECT coalesce(max(no), 0) FROM trib.member_change),
    'orders_s', floor(extract(epoch FROM now())),
    'streams', ARRAY(
        SELECT json_build_array(store, incarnation, booked_seq, least(down_seq, down_applied))
        FROM trib.incarnation_status
        WHERE store > 0
    )
)
"""

PROGRESS_SQL = """
SELECT sum(booked_seq), sum(down_seq), (SELECT max(no) FROM trib.member_change),
    (SELECT md5(string_agg(number || state, '' ORDER BY number)) FROM crm.online_order WHERE ask_at IS NOT NULL)
FROM trib.incarnation
"""


def find_relays():
    return [s for s in services.find_all() if s.kind == "relay" and s.is_enrolled()]


def find_running_relays():
    return [s for s in find_relays() if run("systemctl", "is-active", s.unit, statuses=(0, 3, 4)) == "active"]


def read_cut(hq):
    """How far the next dump will go, for write()."""
    return books.of_hq(hq).json(CUT_SQL)


def earlier_cut(one, other):
    """The cut that leaves out only what both do."""
    ends = {tuple(stream[:2]): stream[2:] for stream in other["streams"]}
    return {**{key: min(one[key], other[key]) for key in ("member_no", "orders_s")},
            "streams": [[*s[:2], *map(min, s[2:], ends.get(tuple(s[:2]), (0, 0)))] for s in one["streams"]]}


def read_streams(relay):
    """{(node, incarnation): (where the spool's journal ends, where its down log ends)}. A fork counts as 0."""
    try:
        return {(int(s["node"]), int(s["incarnation"])): (0 if s["forked"] else int(s["spooled_seq"]), s["down_seq"])
                for s in relay.call("/v1/health")["stores"]}
    except services.MALFORMED as error:
        raise Failure(f"{relay.unit}: /v1/health: {error!r}") from None


def read_progress(hq):
    """A value that differs after something was booked, decided or relayed."""
    progress = []
    for relay in find_running_relays():
        with contextlib.suppress(Failure):
            progress += read_streams(relay).values()
    with contextlib.suppress(Failure):
        progress.append(books.of_hq(hq).sql(PROGRESS_SQL))
    return progress


def write_members(hq, cut):
    rows = (f"SELECT trib.copy_members({int(cut['member_no'])})"
            f" UNION ALL SELECT trib.copy_orders(to_timestamp({int(cut['orders_s'])}))")
    new = MEMBERS.with_suffix(".new")
    with open(new, "wb") as file:
        with books.of_hq(hq).program("psql", "-Xq", "-v", "ON_ERROR_STOP=1", "-c", "SET lock_timeout = '10s'", "-c",
                                     f"COPY ({rows}) TO STDOUT", stdout=file):
            pass
        os.fsync(file)
    new.replace(MEMBERS)


def write_spool(relay, streams):
    served = read_streams(relay)
    relay.call("/v1/spool-copy", {"cuts": [cut for cut in streams if tuple(cut[:2]) in served]})


def write(hq, cut):
    """Write the files. Returns the failures; the earlier file of a part that has failed stays. The members come first,
    so that the spool has each merge that they have."""
    failures = []
    for part, *arguments in ((write_members, hq, cut),
                             *((write_spool, relay, cut["streams"]) for relay in find_running_relays())):
        try:
            part(*arguments)
        except (Failure, OSError) as error:
            failures.append(error)
    return failures


# ---- in a restore ----

def restore_spools():
    """Make each relay's copy its spool. `compact` reads all of it, and verifies the checksums."""
    for relay in find_relays():
        spool = relay.data_dir / "spool.db"
        try:
            run("cp", relay.data_dir / SPOOL_COPY, spool, user=relay.user)
            run("trib-relay", "compact", "--config", relay.config, user=relay.user)
        except Failure as error:
            run("find", relay.data_dir, "-name", "spool.*", "-delete", user=relay.user)
            say(f"warning: going on without the relay's spool. This machine's stores lose what is newer than the dump: "
                f"{error}", f"注意：中继的缓存队列无法使用，将继续恢复；本机门店在账目导出之后的数据会丢失：{error}")


def restore_members(database):
    """HQ must not run."""
    try:
        with open(MEMBERS, "rb") as file, database.program(
                "psql", "-Xq", "--single-transaction", "-v", "ON_ERROR_STOP=1",
                "-c", "SET synchronous_commit = local; CREATE TEMP TABLE saved (member jsonb)",
                "-c", "COPY saved FROM STDIN",
                "-c", "SELECT count(trib.restore_member(member)) FROM saved WHERE NOT member ? 'order'",
                "-c", "SELECT count(trib.restore_order(member)) FROM saved WHERE member ? 'order'",
                stdin=file):
            pass
    except (Failure, OSError) as error:
        say(f"warning: going on without the members' records that are newer than the dump: {error}",
            f"注意：账目导出之后的会员资料无法使用，将继续恢复：{error}")


def read_spooled():
    """How far the relays, which must have been started, have each journal. It is for trib.restore_machine()."""
    for relay in find_relays():
        wait_for(relay.unit, lambda relay=relay: relay.poll("/v1/health"))
    return [{"node": node, "incarnation": incarnation, "spooled_seq": ends[0]}
            for relay in find_relays() for (node, incarnation), ends in read_streams(relay).items()]
