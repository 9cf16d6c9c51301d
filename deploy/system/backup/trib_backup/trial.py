"""Restores a new backup as a trial, into a scratch folder and a scratch PostgreSQL. It starts no daemon, because a
second HQ or trib-crm would sign messages and charge members."""

import filecmp
import shutil
from pathlib import Path

from . import books, save, services
from .system import CACHE_DIR, Failure, check_room, run, tr

FOLDER = CACHE_DIR / "trial"
RESERVE_BYTES = 512 << 20  # for the scratch server's WAL, and for the live books on the same disk

IS_DUE_SQL = """
SELECT to_json(
    trial_at IS NULL
    OR trial_at NOT BETWEEN now() - interval '1 day' * CASE WHEN trial_error IS NULL THEN 30 ELSE 1 END AND now()
)
FROM trib.backup
WHERE tool = 'restic'
"""

PASSED_SQL = """
UPDATE trib.backup
SET trial_at = now(), trial_error = NULL, positions = nullif(:'positions'::jsonb, 'null')
WHERE tool = 'restic'
"""


def is_due(hq):
    return books.of_hq(hq).json(IS_DUE_SQL)


def restored(path):
    return FOLDER / "files" / Path(path).resolve().relative_to("/")


def compare_keys():
    for service in services.find_all():
        for key in service.data_dir.glob("*.key*") if service.is_enrolled() else ():
            if not key.name.startswith(".") and not (restored(key).exists() and filecmp.cmp(key, restored(key), False)):
                raise Failure(tr(f"the backup lacks the key {key}", f"备份中缺少密钥 {key}"))


def read_member(database):
    if books.run_hq("member-check", database, FOLDER / "hq")["members_read"] > 0:
        print(tr("The restored keys decrypt a member's record.", "恢复出的密钥可以解密会员资料。"))


def prove_dump(target, hq, saved):
    """Returns the positions of the restored books, as JSON."""
    programs, folder = books.PROGRAMS_DIR / str(books.newest_version()) / "bin", FOLDER / "postgresql"
    folder.mkdir()
    shutil.chown(folder, hq.user)
    run(programs / "initdb", "--no-sync", "--encoding=UTF8", "--locale=C.UTF-8", "--username", saved["owner"], folder,
        user=hq.user)
    with books.scratch_server(programs, folder, CACHE_DIR / "trial.log", hq.user, fsync="off", wal_level="minimal",
                              max_wal_senders=0, max_wal_size="256MB", max_locks_per_transaction=1024) as server:
        database = books.Database(f"{server} user={saved['owner']} dbname=postgres", hq.user)
        database.create_roles(saved["roles"], saved["owner"])
        target.restore_dump(saved, database, "--no-owner")
        database.set_archive_login(saved)
        database.sql("ANALYZE")
        read_member(database)
        return books.prove(database, FOLDER / "hq")


def try_restore(target, hq, backup):
    """Returns the positions as JSON, which is `null` if Barman keeps the books."""
    saved = target.manifest({"id": backup})["books"]
    check_room(FOLDER, RESERVE_BYTES + (saved["bytes"] if saved["snapshot"] else 0))
    FOLDER.mkdir()
    FOLDER.chmod(0o711)
    (FOLDER / "files").mkdir()
    target.restore_files(backup, FOLDER / "files")
    compare_keys()
    restored(hq.data_dir).rename(FOLDER / "hq")
    if saved["snapshot"] is None:
        read_member(books.of_hq(hq))
        return "null"
    (FOLDER / "hq/audit.last").unlink(missing_ok=True)  # it is newer than the dump, as it must be
    return prove_dump(target, hq, saved)


def trial(target, hq):
    """Make a backup, restore it, and report the result to HQ."""
    shutil.rmtree(FOLDER, ignore_errors=True)
    backup = save.save(target, hq, checks_books=True)
    try:
        with save.reporting(hq, "trial_at = now(), trial_error = :'error', positions = NULL"):
            positions = try_restore(target, hq, backup)
    finally:
        shutil.rmtree(FOLDER, ignore_errors=True)
    books.of_hq(hq).sql(PASSED_SQL, positions=positions)
