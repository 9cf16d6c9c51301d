"""Makes the backups, removes old ones, and reports their state to HQ's doctor."""

import contextlib
import datetime
import grp
import json
import os
import pwd
import subprocess
import time
from pathlib import Path

from . import books, services
from .system import CONFIG_DIR, SETTINGS_DIR, Failure, run, tr, write_file
from .target import DUMP, MANIFEST, Incomplete, NoSpace, last_number, of_kind, value_of

KEEP = ("--keep-hourly", "48", "--keep-daily", "35")
KEEP_S = 35 * 86400
KEEP_MANUAL = 5
STOPPED = SETTINGS_DIR / "stopped.json"
NOTICE = Path("/etc/motd.d/tributary")  # shown at each login
FILE_MAX = "1G"  # no file of ours is that large, and a service that was broken into must not fill the target
ATTEMPTS = 3  # a daemon may remove a file while restic reads its folder

# Besides the data folders and what is in CONFIG_DIR.
OTHER_PATHS = ("etc/credstore/trib-*", "etc/systemd/system/trib-*.d", "var/lib/trib-repository",
               "etc/systemd/system/caddy.service.d/tributary.conf")

# A restored journal would spend its value a second time, and the stores send again what a spool had. The other files
# belong to a running process or command.
LEFT_OUT = ("journal.*", "spool.db*", "proof.db*", "ballast", "lock", "endpoints.json", "setup.token", "restore.token",
            ".*.new")

# A restore must not undo what these files of the data folders record, so each change of them is saved at once.
URGENT = ("users", "opt-outs", "revoked", "approvals", "payments", "certificates")

FACTS_SQL = """
SELECT json_build_object('at', trib.rfc3339(now()), 'bytes', pg_database_size(current_database()),
    'owner', current_user, 'postgresql', current_setting('server_version_num')::int / 10000)
FROM trib.chain
"""

SAVED_SQL = """
UPDATE trib.backup
SET saved_at = :'at', save_error = NULL, is_local = :'is_local', has_books = :'has_books'
WHERE tool = 'restic'
"""


def version():
    return run("trib-hq", "--version").split()[1]


def urgent_changes():
    """A value that differs after one of the URGENT files has changed."""
    changes = []
    for path in (s.data_dir / name for s in services.find_all() for name in URGENT):
        with contextlib.suppress(OSError):
            changes.append([str(path), path.lstat().st_mtime_ns, path.lstat().st_size])
    return changes


def read_roster_version(hq):
    """It changes when a host or a relay is enrolled, replaced or revoked. None if the database does not answer."""
    with contextlib.suppress(Failure):
        return books.of_hq(hq).json("SELECT roster_version FROM trib.chain")
    return None


def find_paths(data_dirs):
    """{path: where its contents are}. restic would save a link, and not what the link leads to."""
    paths = [*(path for path in CONFIG_DIR.iterdir() if path != SETTINGS_DIR and path.name != "setup.json"),
             *data_dirs, *(path for pattern in OTHER_PATHS for path in Path("/").glob(pattern))]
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
    saved = {**facts, "roles": books.read_roles(hq), "archive_login": books.read_archive_login(hq), "snapshot": None}
    if target.books == "dump":
        # restic compresses, and stores only once what the dumps have in common.
        with database.program("pg_dump", "--format=custom", "--compress=0", "--lock-wait-timeout=10min",
                              stdout=subprocess.PIPE) as dumping:
            saved["snapshot"] = target.back_up(["books"], "--stdin", "--stdin-filename", DUMP, stdin=dumping.stdout)
    return saved


def save_files(target, number, saved_books, *more_tags):
    """Make the snapshot that completes a backup. Returns its id."""
    enrolled = [s for s in services.find_all() if s.is_enrolled()]
    data_dirs = [s.data_dir.resolve() for s in services.find_all()]
    paths = find_paths(s.data_dir for s in services.find_all())
    write_file(MANIFEST, json.dumps({
        "version": version(), "at": datetime.datetime.now().astimezone().isoformat(), "books": saved_books,
        "endpoint": services.chain_endpoint(), "paths": paths, "units": enabled_units(),
        "machine": target.machine, "is_in_own_cluster": books.is_in_own_cluster(services.find_hq()),
        "services": [{"kind": s.kind, "user": s.user, "data_dir": str(s.data_dir)} for s in enrolled],
        "users": {p.pw_uid: p.pw_name for p in pwd.getpwall()},
        "groups": {g.gr_gid: g.gr_name for g in grp.getgrall()}}))
    tags = ["files", f"no={number}", f"books={saved_books['snapshot'] or ''}", f"machine={target.machine}", *more_tags]
    arguments = [MANIFEST, *paths.values(), f"--exclude-larger-than={FILE_MAX}",
                 *(f"--exclude={folder}/**/{name}" for folder in data_dirs for name in LEFT_OUT)]
    for _ in range(ATTEMPTS - 1):
        with contextlib.suppress(Incomplete):
            return target.back_up(tags, *arguments)
    return target.back_up(tags, *arguments)


def check_not_replaced(target, snapshots):
    if last_number(snapshots, "machine") > target.machine:
        at = of_kind(snapshots, "machine")[-1]["time"][:16].replace("T", " ")
        raise Failure(tr(f"a restore has replaced this machine at {at}, so switch it off. If the other machine was "
                         "only a test, wipe that one, and run here: trib-backup setup --take-over",
                         f"本机已于 {at} 被另一台恢复出的机器取代，请关闭本机。如果那台机器只是用于测试，"
                         "请将其清空，再在本机执行 trib-backup setup --take-over"))


def find_special(target, snapshots):
    """The numbers of the backups that a later one of the same hour must not replace: the last ones of lost machines,
    and the newest manual ones. They too end after KEEP_S, so that an erasure reaches all backups."""
    recent = [s for s in of_kind(snapshots, "files")
              if time.time() - datetime.datetime.fromisoformat(s["time"]).timestamp() < KEEP_S]
    last = {value_of(s, "machine"): s for s in recent if value_of(s, "machine") not in (None, str(target.machine))}
    return [value_of(s, "no") for s in [*last.values(), *of_kind(recent, "manual")[-KEEP_MANUAL:]]]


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
def reporting(hq, change):
    """If the block fails, make this change of HQ's row, with :'error'. The doctor finds a missing database itself."""
    try:
        yield
    except (Failure, OSError) as error:
        with contextlib.suppress(Failure):
            books.of_hq(hq).sql(f"UPDATE trib.backup SET {change} WHERE tool = 'restic'", error=books.one_line(error))
        raise


def make_backup(target, hq, *tags, frees_space=False):
    """Save the books, and then the files, whose records must not be older than the books. Returns the backup's id."""
    snapshots = target.snapshots()
    check_not_replaced(target, snapshots)
    target.restic("unlock")  # only of processes that have ended
    if last_number(snapshots, "machine") < target.machine:  # the target is new, or was full at the restore
        target.claim(target.machine)
    saved_books = save_books(target, hq)
    number = last_number(snapshots, "files") + 1
    made = save_files(target, number, saved_books, *tags)
    remove_old(target, snapshots, number)
    if frees_space:
        target.restic("prune")
    books.of_hq(hq).sql(SAVED_SQL, at=saved_books["at"], is_local=str(target.is_local()),
                        has_books=str(target.books == "dump"))
    return made


def save(target, hq, *tags, frees_space=False):
    """make_backup(), whose failure the doctor reports."""
    with reporting(hq, "save_error = :'error'"):
        try:
            return make_backup(target, hq, *tags, frees_space=frees_space)
        except NoSpace:  # removed backups, and what failed attempts have left, still take space
            target.restic("prune", "--max-repack-size", "0")
            return make_backup(target, hq, *tags)


def save_urgent(target, hq):
    """Save the files again, for the newest dump. This needs no database."""
    with reporting(hq, "save_error = :'error'"):
        snapshots = target.snapshots()
        check_not_replaced(target, snapshots)
        newest = of_kind(snapshots, "files")[-1:]
        if not newest:
            raise Failure(tr(f"{target.location} has no backups", f"{target.location} 中没有备份"))
        save_files(target, last_number(snapshots, "files") + 1, target.manifest(newest[0])["books"])


def stop_services(why):
    """Keep the services of a replaced machine from running, also after the next boot."""
    units = [f"{s.unit}.service" for s in services.find_all()]
    timers = [unit for unit in enabled_units() if unit.endswith(".timer")]
    write_file(STOPPED, json.dumps({"units": units, "timers": timers}))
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
