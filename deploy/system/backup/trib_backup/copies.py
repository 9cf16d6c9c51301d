"""The minute's copy: the files once more, with what is newer than the last dump (recent.py).

The copies have a repository of their own, because restic locks a repository while it prunes or checks it.
"""

import contextlib
import hashlib
import json
import os
import threading
import time

from . import books, recent, save, services
from .system import RUN_DIR, Failure, read_json, tr, write_file
from .target import Locked, by_age, is_younger, machine_of, of_kind

INTERVAL_S = float(os.environ.get("TRIB_BACKUP_COPY_S", 60))  # as in trib-backup.timer; tests shorten it
PATIENCE_S = 600
MOST, KEPT = 10, 2  # of this machine's copies: with MOST, all but the newest KEPT are removed
COPIED = RUN_DIR / "copied.json"  # what the last copy had
READ_BACK = RUN_DIR / "read-back.json"  # the time of the last dump of which a copy was read back

# A restore must not undo what these files of the data folders record.
URGENT = ("users", "opt-outs", "revoked", "approvals", "payments", "certificates", "stolen-relays")


def read_changes(hq, saved_books):
    """A value that differs as soon as a new copy would have more than the last."""
    changes = [saved_books["at"], recent.read_progress(hq)]
    for path in (s.data_dir / name for s in services.find_all() for name in URGENT):
        with contextlib.suppress(OSError):
            changes.append([str(path), path.lstat().st_mtime_ns, path.lstat().st_size])
    return hashlib.sha256(json.dumps(changes).encode()).hexdigest()


def remove_old(repository, snapshots, machine):
    """Another machine's last copy stays as long as its last backup, for a second restore."""
    copies = by_age(of_kind(snapshots, "files"))
    own = [s for s in copies if machine_of(s) == machine]
    last = {machine_of(s): s for s in copies if is_younger(s, save.KEEP_S)}
    unused = [s["id"] for s in copies if s not in own[-KEPT:] and s not in last.values()]
    if len(own) >= MOST:
        repository.restic("forget", "--prune", *unused, timeout=PATIENCE_S)


def make_copy(target, hq, saved_books):
    """Returns the parts that it lacks, as failures."""
    repository, snapshots = target.copies(), save.check_copies(target)
    failures = recent.write(hq, saved_books["cut"])
    try:
        made = save.save_files(repository, saved_books, save.take_number(), timeout=PATIENCE_S)
    finally:  # also if the target is full
        remove_old(repository, snapshots, target.machine)
    if read_json(READ_BACK) != saved_books["at"]:  # the first copy after each backup, like that backup
        repository.read_back(made)
        write_file(READ_BACK, json.dumps(saved_books["at"]))
    return failures


def copy_changes(target, hq, saved_books):
    """Make a copy, unless the last one has everything."""
    changes = read_changes(hq, saved_books)
    if changes == read_json(COPIED):
        return
    try:
        failures = make_copy(target, hq, saved_books)
    except Locked:  # perhaps by a process that was killed
        target.copies().restic("unlock", timeout=PATIENCE_S)
        failures = make_copy(target, hq, saved_books)
    if failures:
        raise Failure(tr(f"the minute's copy is incomplete: {failures[0]}", f"每分钟的增量副本不完整：{failures[0]}"))
    write_file(COPIED, json.dumps(changes))


def copy(target, hq):
    """Bring the copy up to date, and report the result to HQ's doctor."""
    with save.reporting(hq, "copy_error = :'error'"), save.FILES_LOCK:
        saved_books = save.read_newest(target)
        if saved_books is not None:  # otherwise the first backup is still to come
            copy_changes(target, hq, saved_books)
            books.of_hq(hq).sql("UPDATE trib.backup SET copied_at = now(), copy_error = NULL WHERE tool = 'restic'")


@contextlib.contextmanager
def meanwhile(target, hq, must_succeed=True):
    """Make a copy now, and each minute until the block ends. If the last one has failed and must succeed, try once more
    after the block, which may have removed the cause."""
    is_over, has_failed = threading.Event(), False

    def keep_copying():
        nonlocal has_failed
        while True:
            began, has_failed = time.monotonic(), True
            with contextlib.suppress(Failure, OSError):
                copy(target, hq)
                has_failed = False
            # A slow copy is followed by a pause too, so that the block can get FILES_LOCK.
            if is_over.wait(max(began + INTERVAL_S - time.monotonic(), INTERVAL_S / 10)):
                return

    thread = threading.Thread(target=keep_copying)
    thread.start()
    try:
        yield
    finally:
        is_over.set()
        thread.join()
    if has_failed and must_succeed:
        copy(target, hq)
