"""Makes the backups, removes old ones, and reports their state to HQ's doctor."""

import contextlib
import datetime
import functools
import grp
import json
import os
import pwd
import subprocess
import threading
from pathlib import Path

from . import books, recent, services
from .system import CONFIG_DIR, RUN_DIR, SETTINGS_DIR, Failure, read_json, run, tr, write_file
from .target import (DUMP, MANIFEST, PATIENCE_S, Damaged, Incomplete, NoBackups, NoSpace, Target, is_younger,
                     last_number, of_kind, value_of)

KEEP = ("--keep-hourly", "48", "--keep-daily", "35")
KEEP_S = 35 * 86400
KEEP_MANUAL = 5
STOPPED = SETTINGS_DIR / "stopped.json"
NEWEST = SETTINGS_DIR / "newest.json"  # by target: the books' part of its last backup's manifest
NUMBER = SETTINGS_DIR / "number"  # of this machine's last backup or copy; written before that is made
CHECKED = RUN_DIR / "checked"  # since the boot, the target has shown that this machine was not put back
CLONED = SETTINGS_DIR / "cloned"  # the machine's number, once it has seen a clone's backup while it ran
FILES_LOCK = threading.RLock()  # a backup and a copy write the same files
NOTICE = Path("/etc/motd.d/tributary")  # shown at each login
FILE_MAX = "1G"  # no file of ours is that large, and a service that was broken into must not fill the target
ATTEMPTS = 3  # a daemon may remove a file while restic reads its folder

# Besides the data folders and what is in CONFIG_DIR.
OTHER_PATHS = ("etc/credstore/trib-*", "etc/systemd/system/trib-*.d", "var/lib/trib-repository",
               "etc/systemd/system/caddy.service.d/tributary.conf")

# A restored journal would spend its value a second time, and a spool is saved as a copy (recent.py). The other files
# belong to a running process or command.
LEFT_OUT = ("journal.*", "spool.db*", "proof.db*", "ballast", "lock", "endpoints.json", "setup.token", "restore.token",
            ".*.new")

FACTS_SQL = """
SELECT json_build_object('at', trib.rfc3339(now()), 'bytes', pg_database_size(current_database()),
    'epoch', hq_epoch, 'owner', current_user, 'postgresql', current_setting('server_version_num')::int / 10000)
FROM trib.chain
"""

SAVED_SQL = """
UPDATE trib.backup
SET saved_at = :'at', save_error = NULL, is_local = :'is_local', has_books = :'has_books'
WHERE tool = 'restic'
"""


class PutBack(Failure):
    """The target has newer backups of this machine than the machine has made."""


def version():
    return run("trib-hq", "--version").split()[1]


def read_boot_id():
    return Path("/proc/sys/kernel/random/boot_id").read_text("ascii").strip()


def read_roster_version(hq):
    """It changes when a host or a relay is enrolled, replaced or revoked. None if the database does not answer."""
    with contextlib.suppress(Failure):
        return books.of_hq(hq).json("SELECT roster_version FROM trib.chain")
    return None


def find_paths(data_dirs):
    """{path: where its contents are}. restic would save a link, and not what the link leads to."""
    paths = [*(path for path in CONFIG_DIR.iterdir() if path != SETTINGS_DIR and path.name != "setup.json"),
             *data_dirs, recent.MEMBERS, *(path for pattern in OTHER_PATHS for path in Path("/").glob(pattern))]
    return {str(path): str(path.resolve()) for path in paths if path.exists()}


def enabled_units():
    names = ["trib-*", *(["caddy.service"] if (CONFIG_DIR / "Caddyfile").exists() else [])]
    listed = run("systemctl", "list-unit-files", "--no-legend", *names)
    return [line.split()[0] for line in listed.splitlines() if line.split()[1] == "enabled"]


def save_books(target, hq):
    """Dump the books, unless Barman keeps them. Returns that part of the manifest."""
    database = books.of_hq(hq)
    facts = database.json(FACTS_SQL)
    if facts is None:  # such a dump would push the last good one out
        raise Failure(tr("the database has no books; run: trib-backup restore --books-only",
                         "数据库中没有账目，请执行：trib-backup restore --books-only"))
    saved = {**facts, "roles": books.read_roles(hq), "archive_login": books.read_archive_login(hq), "snapshot": None,
             "machine": target.machine, "cut": recent.read_cut(hq)}
    if target.books == "dump":
        # restic compresses, and stores only once what the dumps have in common.
        with database.program("pg_dump", "--format=custom", "--compress=0", "--lock-wait-timeout=10min",
                              stdout=subprocess.PIPE) as dumping:
            saved["snapshot"] = target.back_up(["books"], "--stdin", "--stdin-filename", DUMP, stdin=dumping.stdout)
    return saved


def keep_newest(target, saved_books):
    """From now on, the minute's copies continue this dump. Until a new target is this machine's, the old one gets
    copies too."""
    own = Target.load()
    kept = {own.location: read_newest(own)} if own and read_newest(own) else {}
    write_file(NEWEST, json.dumps({**kept, target.location: saved_books}))


def read_newest(target):
    """What keep_newest() was given for this target, or None."""
    return (read_json(NEWEST) or {}).get(target.location)


def take_number(above=0):
    number = max(read_json(NUMBER) or 0, above) + 1
    write_file(NUMBER, number)
    return number


def save_files(target, saved_books, number, *more_tags, timeout=None):
    """Make the snapshot that completes a backup, or a copy. Hold FILES_LOCK. Returns its id."""
    enrolled = [s for s in services.find_all() if s.is_enrolled()]
    data_dirs = [s.data_dir.resolve() for s in services.find_all()]
    paths = find_paths(s.data_dir for s in services.find_all())
    write_file(MANIFEST, json.dumps({
        "version": version(), "at": datetime.datetime.now().astimezone().isoformat(), "books": saved_books,
        "endpoint": services.chain_endpoint(), "paths": paths, "units": enabled_units(),
        "is_in_own_cluster": books.is_in_own_cluster(services.find_hq()),
        "services": [{"kind": s.kind, "unit": s.unit, "user": s.user, "config": str(s.config),
                      "data_dir": str(s.data_dir)} for s in enrolled],
        "users": {p.pw_uid: p.pw_name for p in pwd.getpwall()},
        "groups": {g.gr_gid: g.gr_name for g in grp.getgrall()}}))
    tags = ["files", f"no={number}", f"books={saved_books['snapshot'] or ''}", f"machine={target.machine}",
            f"boot={read_boot_id()}", *more_tags]
    arguments = [MANIFEST, *paths.values(), f"--exclude-larger-than={FILE_MAX}",
                 *(f"--exclude={folder}/**/{name}" for folder in data_dirs for name in LEFT_OUT)]
    for _ in range(ATTEMPTS - 1):
        with contextlib.suppress(Incomplete):
            return target.back_up(tags, *arguments, timeout=timeout)
    return target.back_up(tags, *arguments, timeout=timeout)


def check_not_replaced(target, snapshots):
    if last_number(snapshots, "machine") > target.machine:
        at = of_kind(snapshots, "machine")[-1]["time"][:16].replace("T", " ")
        raise Failure(tr(f"a restore has replaced this machine at {at}, so switch it off. If the other machine was "
                         "only a test, wipe that one, and run here: trib-backup setup --take-over",
                         f"本机已于 {at} 被另一台恢复出的机器取代，请关闭本机。如果那台机器只是用于测试，"
                         "请将其清空，再在本机执行 trib-backup setup --take-over"))


def check_not_put_back(target, snapshots):
    """Raise PutBack if one of these backups or copies has this machine's number, but the machine has never made it. A
    snapshot of the machine was then put back, or a clone of it runs. A clone must not stop a chain in the middle of a
    day, so the services are stopped only if the newer backup is from before this boot, or from this very boot."""
    newer = [s for s in of_kind(snapshots, "files") + of_kind(snapshots, "retired")
             if value_of(s, "machine") == str(target.machine) and int(value_of(s, "no")) > (read_json(NUMBER) or 0)]
    if not newer:
        return
    at = services.local_time(newer[-1]["time"])
    if read_json(CLONED) == target.machine or (CHECKED.exists() and value_of(newer[-1], "boot") != read_boot_id()):
        write_file(CLONED, target.machine)
        raise PutBack(tr(f"a clone of this machine has made a backup at {at}. Switch the clone off, and run here: "
                         "trib-backup setup --take-over",
                         f"本机的一台克隆机于 {at} 写入了备份。请关闭克隆机，再在本机执行 trib-backup setup --take-over"))
    error = PutBack(tr(f"this machine was put back to an older state: its backups go up to {at}. To lose nothing, run "
                       "trib-backup restore on a new machine. To go on here, without what this machine's own stores "
                       "have done since, run: trib-backup setup --take-over",
                       f"本机已被回滚到较早的状态，而备份中的数据截至 {at}。如要保留全部数据，请在新机器上执行 "
                       "trib-backup restore；如要放弃本机门店此后的数据、继续使用本机，请执行 trib-backup setup --take-over"))
    stop_services(error, put_back_from=newer[-1]["time"])
    raise error


def check_copies(target, timeout=PATIENCE_S):
    """check_not_put_back() for the minute's copies, which it returns."""
    snapshots = target.copies().snapshots(timeout)
    check_not_put_back(target, snapshots)
    CHECKED.touch()
    return snapshots


def check_machine(target, snapshots, timeout=PATIENCE_S):
    """Raise PutBack, or fail if this machine was replaced. Returns False if the copies have no repository. If they
    cannot be read, the next copy fails, but no backup does."""
    has_copies = True
    check_not_put_back(target, snapshots)
    try:
        check_copies(target, timeout)
    except PutBack:
        raise
    except Failure as error:
        has_copies = not isinstance(error, NoBackups)
    check_not_replaced(target, snapshots)  # a machine that is put back twice was also replaced, by itself
    return has_copies


def find_special(target, snapshots):
    """The numbers of the backups that a later one of the same hour must not replace: the last ones of lost machines,
    and the newest manual ones. They too end after KEEP_S, so that an erasure reaches all backups."""
    young = [s for s in of_kind(snapshots, "files") if is_younger(s, KEEP_S)]
    last = {value_of(s, "machine"): s for s in young if value_of(s, "machine") not in (None, str(target.machine))}
    return [value_of(s, "no") for s in [*last.values(), *of_kind(young, "manual")[-KEEP_MANUAL:]]]


def remove_old(target, snapshots, newest):
    """Apply KEEP, and remove the dumps among `snapshots` that no backup names. restic goes by times, so the backup with
    the number `newest` would be lost if the clock has gone backwards."""
    kept = [f"--keep-tag=no={number}" for number in (newest, *find_special(target, snapshots))]
    groups = json.loads(target.restic("forget", "--json", "--quiet=false", "--tag", "files", "--group-by", "", *KEEP,
                                      *kept).stdout.splitlines()[0])
    named = tuple(filter(None, (value_of(s, "books") for group in groups or [] for s in group["keep"])))
    unused = [s["id"] for s in of_kind(snapshots, "books") if not s["id"].startswith(named)]
    if unused:
        target.restic("forget", *unused)


@contextlib.contextmanager
def reporting(hq, change, errors=(Failure, OSError)):
    """If the block fails, make this change of HQ's row, with :'error'. The doctor finds a missing database itself."""
    try:
        yield
    except errors as error:
        with contextlib.suppress(Failure):
            books.of_hq(hq).sql(f"UPDATE trib.backup SET {change} WHERE tool = 'restic'", error=books.one_line(error))
        raise


def make_backup(target, hq, *tags, checks_books=False, frees_space=False):
    """Save the books, and then the files, whose records must not be older than the books. Returns the backup's id.

    restic stores what never changes only once, so an old damage would spoil each later backup. The files are therefore
    read back, and with `checks_books` the dump too, before any older backup is removed."""
    snapshots = target.snapshots()
    if not check_machine(target, snapshots):
        with contextlib.suppress(Failure):
            target.copies().create()
    target.restic("unlock")  # only of processes that have ended
    if last_number(snapshots, "machine") < target.machine:  # the target is new, or was full at the restore
        target.claim(target.machine)
    saved_books = save_books(target, hq)
    with FILES_LOCK:
        # If this backup fails, a copy of the dump before may have to use these files. The next copy reports a failure.
        cuts = [saved["cut"] for saved in (saved_books, *(read_json(NEWEST) or {}).values())]
        recent.write(hq, functools.reduce(recent.earlier_cut, cuts))
        number = take_number(last_number(snapshots, "files"))
        made = save_files(target, saved_books, number, *tags)
        keep_newest(target, saved_books)
    target.read_back(made)
    if checks_books:
        target.verify("check")
        if saved_books["snapshot"] is not None:
            target.read_back(saved_books["snapshot"])
    remove_old(target, snapshots, number)
    if frees_space:
        target.restic("prune")
    books.of_hq(hq).sql(SAVED_SQL, at=saved_books["at"], is_local=str(target.is_local()),
                        has_books=str(target.books == "dump"))
    return made


def save(target, hq, *tags, checks_books=False, frees_space=False):
    """make_backup(), whose failure the doctor reports. Relays must not prune what only damaged backups have."""
    with reporting(hq, "save_error = :'error'"), reporting(hq, "positions = NULL", Damaged):
        try:
            return make_backup(target, hq, *tags, checks_books=checks_books, frees_space=frees_space)
        except NoSpace:  # removed backups, and what failed attempts have left, still take space
            target.restic("prune", "--max-repack-size", "0")
            return make_backup(target, hq, *tags, checks_books=checks_books)


def stop_services(why, put_back_from=None):
    """Keep the services of a machine that was replaced or put back from running, also after the next boot."""
    units = [f"{s.unit}.service" for s in services.find_all()]
    # A timer that is masked already no longer counts as enabled.
    before = read_json(STOPPED) or {}
    timers = before.get("timers") or [unit for unit in enabled_units() if unit.endswith(".timer")]
    write_file(STOPPED, json.dumps({"units": units, "timers": timers,
                                    "put_back_from": put_back_from or before.get("put_back_from")}))
    run("systemctl", "mask", "--now", "--no-block", *units, *timers)
    NOTICE.parent.mkdir(exist_ok=True)
    NOTICE.write_text(f"Tributary: {why}\n", "utf-8")
    os.chmod(NOTICE.parent, 0o755)
    os.chmod(NOTICE, 0o644)


def start_services():
    """Undo stop_services()."""
    with contextlib.suppress(FileNotFoundError):
        stopped = json.loads(STOPPED.read_text("utf-8"))
        run("systemctl", "unmask", *stopped["units"], *stopped["timers"])
        run("systemctl", "start", "--no-block", *stopped["timers"],
            *(s.unit for s in services.find_all() if s.is_enrolled()))
        NOTICE.unlink(missing_ok=True)
        STOPPED.unlink()
