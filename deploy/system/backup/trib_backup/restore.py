"""Brings HQ's machine back from a backup. docs/internals/operation/backup.md has the design.

    check ──> files ──> books ──> relay and HQ ──> wait for the other hosts ──> this machine's stores ──> trib-crm

The record of an unfinished restore names the backup and the steps that are done. Each step can be repeated, so the same
command continues after a failure or a power cut.
"""

import contextlib
import fcntl
import grp
import itertools
import json
import os
import pwd
import secrets
import shutil
import socket
import subprocess
import time
from pathlib import Path

from . import books, copies, recent, result, save, services
from .services import local_time
from .system import (CACHE_DIR, CONFIG_DIR, SETTINGS_DIR, Failure, check_room, is_chinese, is_own_host, read_json,
                     remove, run, say, tr, wait_for, write_file)
from .target import by_age, is_younger, last_number, machine_of, of_kind, position_of, value_of

RECORD = SETTINGS_DIR / "restore.json"
NEW_CLUSTER = SETTINGS_DIR / "new-cluster.json"
STAGE = CACHE_DIR / "restore"
DATABASE_DIR = Path("/var/lib/postgresql")
APT_REPOSITORY = Path("/var/lib/trib-repository")
RESERVE_BYTES = 400 << 20
TOKEN_FILE = "restore.token"
LANE_FILE = "online.token"  # of trib-crm
IDENTITIES = {kind: services.KINDS[kind][1] for kind in ("relay", "crm")}  # each enrolment changes that file
NEW_IDENTITY = ".identity.new"  # no backup has such a name
REASON = {"reason": "trib-backup restore"}
OLD_S = 2 * 86400
QUIET_S = 15  # a host that is online connects within that time
AWAITED = ("store_unreported", "region_awaited", "store_history_missing", "store_restored")

# A store's new host keeps these files of the old one, so that the counter's devices need no new certificate.
KEPT_BY_STORES = ("ca.key", "ca.crt", "issued.crt", "tls.key", "tls.crt", "counter.address", "metrics.token")

MARK_SQL = """
SELECT trib.restore_machine(:'at', :'restores',
    ARRAY(SELECT decode(c, 'hex') FROM json_array_elements_text(:'certificates') c), :'spooled')
WHERE NOT EXISTS (
    SELECT FROM trib.exception WHERE kind = 'machine_restored' AND evidence->>'saved_at' = trib.rfc3339(:'at')
)
"""

HOST_SQL = """
SELECT json_build_object('store', s.code, 'incarnation', i.incarnation, 'is_active', i.state = 'active')
FROM trib.incarnation i
JOIN trib.store s USING (store)
WHERE i.certificate = decode(:'certificate', 'hex') AND i.certificate <> '' -- HQ's own is empty
"""

CERTIFICATE_SQL = """
SELECT to_json(encode(i.certificate, 'hex'))
FROM trib.incarnation i
JOIN trib.store s USING (store)
WHERE s.code = :'store' AND i.incarnation = :'incarnation'
"""

STORE_SQL = """
SELECT json_build_object('state', s.state, 'incarnation', i.incarnation, 'down_seq', i.down_seq,
    'has_settings', i.announced_kinds IS NOT NULL, 'certificate', encode(i.certificate, 'hex'),
    'manager', (SELECT min(staff) FROM trib.staff WHERE store = s.store AND 'manage' = ANY (rights) AND NOT is_disabled)
)
FROM trib.store s
JOIN trib.incarnation i USING (store)
WHERE s.code = :'store'
ORDER BY i.incarnation DESC
LIMIT 1
"""


def systemctl(*arguments):
    run("systemctl", *arguments)


# ---- checks, before anything is changed ----

def stage_files(repository, snapshot_id, *options):
    shutil.rmtree(STAGE, ignore_errors=True)
    STAGE.mkdir()
    repository.restore_files(snapshot_id, STAGE, *options)


def find_copies(target, snapshots):
    """The minute's copies whose dump is among `snapshots`, newest first."""
    try:
        found = of_kind(target.copies().snapshots(), "files")
    except Failure as error:
        say(f"warning: going on without the minute's copies: {error}", f"注意：每分钟的增量副本无法读取，将继续恢复：{error}")
        return []
    return [s for s in reversed(by_age(found))
            if any(dump["id"].startswith(value_of(s, "books")) for dump in snapshots)]


def choose_snapshot(target, snapshots, wanted):
    """Returns the newest backup or readable copy whose id begins with `wanted`, and whether it is a copy."""
    backups = [s for s in by_age(of_kind(snapshots, "files")) if s["id"].startswith(wanted or "")]
    for copy in find_copies(target, snapshots):
        if not copy["id"].startswith(wanted or "") or by_age([*backups, copy])[-1] is not copy:
            continue
        for is_last_attempt in (False, True):  # a network may fail once
            try:
                stage_files(target.copies(), copy["id"])
                return copy, True
            except Failure as error:
                if is_last_attempt:
                    at = local_time(copy["time"])
                    say(f"warning: going on without the copy of {at}, which cannot be read: {error}",
                        f"注意：{at} 的增量副本无法读取，将跳过它继续恢复：{error}")
            finally:
                shutil.rmtree(STAGE, ignore_errors=True)
    if not backups:
        raise Failure(tr(f"{target.location} has no such backup; trib-backup list shows them",
                         f"{target.location} 中没有这样的备份，可用 trib-backup list 查看"))
    return backups[-1], False


def choose_backup(target, snapshots, wanted):
    """Returns the snapshot to restore, whether it is a copy, and its manifest."""
    chosen, is_copy = choose_snapshot(target, snapshots, wanted)
    at, number = local_time(chosen["time"]), chosen["id"][:8]
    if wanted is None and by_age([chosen, *of_kind(snapshots, "retired")])[-1] is not chosen:
        raise Failure(tr(f"the recovery key was replaced, and this one opens only the backups up to {at}. Use the new "
                         f"key. If that is lost, add --backup {number}",
                         f"恢复密钥已更换，这个密钥只能打开截至 {at} 的备份。请使用新密钥；如果新密钥已丢失，请加上 --backup {number}"))
    if wanted is None and not is_younger(chosen, OLD_S):
        raise Failure(tr(f"the newest backup here is from {at}. Has the chain changed its target since? "
                         f"If not, add --backup {number}",
                         f"这里最新的备份是 {at} 的，此后是否更换过备份位置？如果没有，请加上 --backup {number}"))
    return chosen, is_copy, (target.copies() if is_copy else target).manifest(chosen)


def check_version(manifest):
    if subprocess.run(["dpkg", "--compare-versions", manifest["version"], "gt", save.version()],
                      check=False).returncode == 0:
        raise Failure(tr(f"version {manifest['version']} has made this backup, and this machine has the older "
                         f"{save.version()}. Install {manifest['version']} or later",
                         f"该备份由 {manifest['version']} 版生成，而本机是较旧的 {save.version()} 版。"
                         f"请安装 {manifest['version']} 或更新的版本"))


def check_packages(saved_services):
    missing = sorted({f"tributary-{s['kind']}" for s in saved_services if not shutil.which(f"trib-{s['kind']}")})
    if missing:
        raise Failure(tr("packages are missing; run: apt install ", "缺少软件包，请执行：apt install ") + " ".join(missing))


def find_cluster():
    """(version, name, data folder) of the cluster at port 5432, or None."""
    books.newest_version()
    rows = [line.split() for line in run("pg_lsclusters", "--no-header").splitlines()]
    return next(((row[0], row[1], Path(row[5])) for row in rows if row[2] == "5432"), None)


def start_cluster():
    version, name, _ = find_cluster()
    unit = f"postgresql@{version}-{name}"
    if books.ping("port=5432") == 2:  # nothing answers
        systemctl("restart", unit)
    wait_for(unit, lambda: books.ping("port=5432") == 0)


def list_databases():
    """Those of the cluster at port 5432, except PostgreSQL's own."""
    if find_cluster() is None:
        return []
    start_cluster()
    return books.as_superuser("postgres").sql(
        "SELECT datname FROM pg_database WHERE NOT datistemplate AND datname <> 'postgres'").split()


def check_no_books(cluster_file):
    databases = list_databases()
    if "tributary" in databases and books.as_superuser("tributary").has_books():
        raise Failure(tr("this machine has books already, and a restore never replaces books",
                         "本机已有账目，恢复操作不会覆盖任何账目"))
    if cluster_file is not None and set(databases) - {"tributary"}:
        raise Failure(tr("--cluster replaces this machine's PostgreSQL cluster, which has other databases",
                         "--cluster 会替换本机的 PostgreSQL 集群，而其中还有其他数据库"))


def check_no_services():
    for service in services.find_all():
        if service.is_enrolled():
            raise Failure(tr(f"{service.unit} belongs to a chain already ({service.data_dir}). Use a new machine. If "
                             "only the database is lost, add --books-only",
                             f"{service.unit} 已属于某个连锁（{service.data_dir}），请使用一台新机器。"
                             "如果只是数据库丢失，请加上 --books-only"))


def check_address(manifest):
    """A cloud's public address is none of the machine's own, so only an old HQ that answers is a reason to refuse."""
    if manifest["endpoint"] is None or is_own_host(manifest["endpoint"][0]):
        return
    host, port = manifest["endpoint"]
    with contextlib.suppress(OSError), socket.create_connection((host, port), timeout=5):
        raise Failure(tr(f"the old HQ still answers at {host}. Switch it off, and give this machine that address",
                         f"原总部主机仍在 {host} 上运行。请先将其关闭，并把该地址分配给本机"))
    say(f"warning: {host} is not an address of this machine. Other hosts can connect only once it leads here",
        f"注意：{host} 不是本机的地址。只有当该地址指向本机后，其他主机才能连接")


def check_books_source(manifest, cluster_file):
    if cluster_file is not None:
        run("tar", "-xOf", cluster_file, "./PG_VERSION")
    elif manifest["is_in_own_cluster"]:
        need_dump(manifest["books"])
        needed, cluster = manifest["books"]["postgresql"], find_cluster()
        if int(cluster[0] if cluster else books.newest_version()) < needed:
            raise Failure(tr(f"this backup needs PostgreSQL {needed} or later, so use a newer Debian",
                             f"该备份需要 PostgreSQL {needed} 或更高版本，请使用更新的 Debian"))
    check_room(DATABASE_DIR, RESERVE_BYTES + 2 * manifest["books"]["bytes"])  # the WAL of one transaction


# ---- files ----

def translate_owners(folder, manifest):
    """Users and groups have other numbers on this machine. Whatever belonged to one that it lacks goes to root."""
    def number(find, name):
        with contextlib.suppress(KeyError, TypeError):
            return find(name)[2]
        return 0

    for path in folder.rglob("*"):
        old = path.lstat()
        os.lchown(path, number(pwd.getpwnam, manifest["users"].get(str(old.st_uid))),
                  number(grp.getgrnam, manifest["groups"].get(str(old.st_gid))))


def put_back(source, path):
    """Replace a file, or the contents of a folder, which may be a mount point. The apt repository keeps the packages
    that the backup lacks, because this machine may have another Debian or a later version."""
    if not path.parent.exists():
        run("install", "-d", "-m", "700" if path.parent.name == "credstore" else "755", path.parent)
    for old in [] if path == APT_REPOSITORY else path.iterdir() if path.is_dir() else [path]:
        remove(old)
    run("cp", "-aT", source, path.resolve())


def sign_packages():
    """Sign the joined repository with the restored key, which the chain's hosts trust. Without apt-ftparchive this
    machine has made no repository of its own."""
    suites = [pool.name for pool in APT_REPOSITORY.glob("pool/*")]
    if not suites or shutil.which("apt-ftparchive") is None:
        return
    try:
        run(Path(__file__).with_name("sign-repository"), APT_REPOSITORY, *suites,
            env={"GNUPGHOME": str(CONFIG_DIR / "gnupg")})
    except Failure as error:  # the chain works without it
        say(f"warning: {APT_REPOSITORY} is not signed anew, so apt may fail: {error}",
            f"注意：{APT_REPOSITORY} 未能重新签名，apt 可能会报错：{error}")


def end_approvals(hq):
    """A permit or an approval of the backup may have been used since, so none of them may work again."""
    if (hq.data_dir / "approvals").exists():
        hq.write("approvals", json.dumps({**json.loads(hq.read("approvals")), "permits": {}, "approved": {}}))


def read_staged(path):
    return path.read_bytes() if path.is_file() and not path.is_symlink() else None


def staged(manifest, path):
    return STAGE / manifest["paths"].get(str(path), str(path)).lstrip("/")


def put_back_staged(manifest, paths):
    for s in (s for s in manifest["services"] if s["data_dir"] in paths):
        run("systemd-sysusers", "--inline", f'u {s["user"]} - "Tributary" {s["data_dir"]}')
    translate_owners(STAGE, manifest)
    for path in paths:
        put_back(staged(manifest, path), Path(path))
    shutil.rmtree(STAGE)


def stage_records(repository, snapshot):
    """Returns the snapshot's manifest, the certificates of the nodes that ran on its machine, and (service, name, text)
    of the files that no restore may undo."""
    manifest = repository.manifest(snapshot)
    stage_files(repository, snapshot["id"], *(f"--include={name}" for name in (*copies.URGENT, "certificate.bin")))
    certificates = [saved.hex() for saved in map(read_staged, STAGE.rglob("certificate.bin")) if saved]
    files = [(s, name, saved.decode("utf-8", "replace")) for s in services.find_all()
             if s.kind != "store" and s.data_dir.is_dir()
             for name in copies.URGENT if (saved := read_staged(staged(manifest, s.data_dir) / name)) is not None]
    try:
        for text in (text for _, name, text in files if name == "approvals"):
            dict(json.loads(text))
    except (TypeError, ValueError):
        raise Failure(tr("the file approvals is damaged", "approvals 文件已损坏")) from None
    return manifest, certificates, files


def stage_enrolled_since(repository, snapshot):
    """Stage each relay and trib-crm that the snapshot has with another identity than this machine. Returns the
    manifest, those of its services, and their paths."""
    def has_other_identity(s):
        name = IDENTITIES[s["kind"]]
        saved = read_staged(staged(manifest, s["data_dir"]) / name)
        return saved not in (None, read_staged(Path(s["data_dir"], name)))

    manifest = repository.manifest(snapshot)
    stage_files(repository, snapshot["id"], *(f"--include={name}" for name in IDENTITIES.values()))
    found = [s for s in manifest["services"] if s["kind"] in IDENTITIES and has_other_identity(s)]
    paths = [path for s in found for path in manifest["paths"]
             if path in (s["data_dir"], s["config"]) or Path(path).name.startswith(f"{s['unit']}.")]
    if paths:
        stage_files(repository, snapshot["id"], *(f"--include={manifest['paths'][path]}" for path in paths))
    return manifest, found, paths


def put_back_enrolled_since(manifest, found, paths):
    """Each identity comes last, so that the next run repeats all this if the process dies."""
    check_packages(found)
    for s in found:
        folder = staged(manifest, s["data_dir"])
        # That spool begins where newer books end, and that lane may be of a host that this machine lacks.
        for name in (recent.SPOOL_COPY, LANE_FILE):
            remove(folder / name)
        if read_staged(Path(s["data_dir"], LANE_FILE)) is not None:
            run("cp", "-a", Path(s["data_dir"], LANE_FILE), folder)
        (folder / IDENTITIES[s["kind"]]).rename(folder / NEW_IDENTITY)
    put_back_staged(manifest, paths)
    os.sync()
    for s in found:
        Path(s["data_dir"], NEW_IDENTITY).rename(Path(s["data_dir"], IDENTITIES[s["kind"]]))


def read_newest(target, position, stage, what):
    """Returns stage(repository, snapshot) of the newest backup or copy for which it succeeds, and which is newer than
    this position_of(); or None. A warning names `what` if a newer one has failed."""
    found, failures = None, []
    try:
        snapshots = target.snapshots()
    except Failure as error:
        snapshots, failures = [], [error]
    backups = of_kind(snapshots, "files")
    for snapshot in reversed(by_age(backups + find_copies(target, snapshots))):
        if position_of(snapshot) <= tuple(position):
            break
        try:
            found = stage(target if snapshot in backups else target.copies(), snapshot)
            break
        except Failure as error:
            failures.append(error)
    if failures:
        say(f"warning: going on without the newest {what}: {failures[0]}",
            f"注意：最新的{what}无法读取，将继续：{failures[0]}")
    return found


def take_newest_records(target, position):
    """Put back what no restore may undo, if the target has newer than this position_of(). Returns the manifest and the
    certificates of stage_records(), or (None, [])."""
    enrolled = read_newest(target, position, stage_enrolled_since, tr("keys of services", "服务密钥"))
    if enrolled is not None:
        put_back_enrolled_since(*enrolled)
    manifest, certificates, files = read_newest(
        target, position, stage_records, tr("users, opt-outs and certificates", "用户、退订记录和证书")) or (None, [], [])
    shutil.rmtree(STAGE, ignore_errors=True)
    for service, name, text in files:
        service.write(name, text)
    return manifest, certificates


def read_fields(message):
    """The fields of a protobuf message that has only numbers and bytes. Raises IndexError if it is cut short."""
    def read_number():
        nonlocal at
        number = 0
        for shift in itertools.count(0, 7):
            number |= (message[at] & 127) << shift
            at += 1
            if message[at - 1] < 128:
                return number

    fields, at = {}, 0
    while at < len(message):
        key, value = read_number(), read_number()
        if key & 7 == 2:
            value, at = message[at:at + value], at + value
        fields[key >> 3] = value
    return fields


def host_of(certificate):
    """(node, incarnation) of a signed certificate in hex, or (0, 0) unless it is a store's. See proto/wire.proto."""
    try:
        payload = read_fields(read_fields(bytes.fromhex(certificate))[1])
        return int(payload[3]), int(payload[4])
    except (LookupError, TypeError, ValueError):
        return 0, 0


def forget_hosts(hq, certificates):
    """Take the lost machine's hosts and their predecessors out of HQ's file, or HQ would wait for them. One that is
    newer than the dump comes back only with the spool, which also has its store's settings."""
    lost = {(node, n) for node, last in map(host_of, certificates) for n in range(1, min(last, 1023) + 1)}
    if (hq.data_dir / "certificates").exists():
        hq.write("certificates", "\n".join(c for c in hq.read("certificates").split() if host_of(c) not in lost))


def stage_backup(target, record):
    """A copy was readable a moment ago. Of a backup, perhaps only what is newer than the dump is damaged."""
    if record["is_copy"]:
        stage_files(target.copies(), record["backup"])
        return
    for _ in range(2):  # a network may fail once
        with contextlib.suppress(Failure):
            stage_files(target, record["backup"])
            return
    stage_files(target, record["backup"], "--exclude", recent.SPOOL_COPY, "--exclude", recent.MEMBERS.name)


def restore_files(target, record):
    manifest = record["manifest"]
    say("restoring keys and settings", "正在恢复密钥和配置")
    for unit in {s.unit for s in services.find_all()} | {f"trib-{s['kind']}" for s in manifest["services"]}:
        with contextlib.suppress(Failure):  # such as a store's enrolment page. A file may have no unit
            systemctl("disable", "--now", unit)
    stage_backup(target, record)
    recent.MEMBERS.unlink(missing_ok=True)
    put_back_staged(manifest, [path for path in manifest["paths"]
                               if path != str(recent.MEMBERS) or staged(manifest, path).exists()])
    sign_packages()
    recent.restore_spools()
    save.keep_newest(target, manifest["books"])
    newest, newer = take_newest_records(target, record["position"])
    record["has_newer_records"] = newest is not None
    end_approvals(services.find_hq())
    record["certificates"] = {s.unit: s.certificate() for s in services.find_all()
                              if s.kind == "store" and s.is_enrolled()}
    forget_hosts(services.find_hq(), [*record["certificates"].values(), *newer])
    os.sync()
    systemctl("daemon-reload")


# ---- books ----

def ensure_cluster(version):
    """Create a cluster at port 5432, unless there is one. pg_createcluster cannot continue after it was killed, so the
    folders that it was about to make are noted."""
    for folder in read_json(NEW_CLUSTER) or []:
        remove(Path(folder))
    if find_cluster() is None:
        folders = (Path(f"/etc/postgresql/{version}/main"), DATABASE_DIR / f"{version}/main")
        write_file(NEW_CLUSTER, json.dumps([str(folder) for folder in folders if not folder.exists()]))
        run("pg_createcluster", "--locale", "C.UTF-8", "--port", "5432", version, "main")
        os.sync()
    NEW_CLUSTER.unlink(missing_ok=True)
    os.sync()


def unpack_cluster(cluster_file):
    """Replace the cluster's data by Barman's."""
    version = run("tar", "-xOf", cluster_file, "./PG_VERSION")
    ensure_cluster(version)
    found, name, folder = find_cluster()
    if found != version:
        raise Failure(tr(f"{cluster_file} needs PostgreSQL {version} at port 5432, and this machine has {found}",
                         f"{cluster_file} 需要端口 5432 上运行 PostgreSQL {version}，而本机是 {found}"))
    systemctl("stop", f"postgresql@{version}-{name}")
    for old in folder.iterdir():
        remove(old)
    run("tar", "-C", folder, "--no-same-owner", "-xf", cluster_file)
    run("chown", "-R", "postgres:", folder)
    os.sync()
    start_cluster()


def need_dump(saved):
    if saved["snapshot"] is None:
        raise Failure(tr("this backup leaves the books to Barman; add --cluster FILE",
                         "该备份的账目由 Barman 保存，请加上 --cluster 文件"))


def load_own_cluster(target, saved):
    ensure_cluster(books.newest_version())
    if "tributary" in list_databases() and books.as_superuser("tributary").has_books():
        return  # an earlier run has committed them
    server = books.as_superuser("postgres")
    server.create_roles(saved["roles"], saved["owner"])
    server.sql("DROP DATABASE IF EXISTS tributary WITH (FORCE);"
               "CREATE DATABASE tributary OWNER :\"owner\" TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.UTF-8'",
               owner=saved["owner"])
    target.restore_dump(saved, books.as_superuser("tributary"))


def restore_books(target, saved, cluster_file):
    """Load the books, and bring them up to this version. A database on another machine keeps books that it has."""
    hq = services.find_hq()
    database = books.of_hq(hq)
    say(f"restoring the books of {local_time(saved['at'])}", f"正在恢复 {local_time(saved['at'])} 的账目")
    if cluster_file is not None:
        unpack_cluster(cluster_file)
    elif books.is_in_own_cluster(hq):
        need_dump(saved)
        load_own_cluster(target, saved)
        books.as_superuser("tributary").set_archive_login(saved)
    elif not database.has_books():
        need_dump(saved)
        database.create_roles(saved["roles"], saved["owner"])
        target.restore_dump(saved, database, "--no-owner")
    recent.restore_members(database)
    database.run("tribctl", "--lang", tr("en", "zh"), "db", "migrate", "--postgres", database.postgres)
    if books.is_in_own_cluster(hq):  # a dump has neither the limits of logins nor the rights on the database
        superuser = books.as_superuser("tributary")
        superuser.run("tribctl", "db", "protect", "--postgres", superuser.postgres)
        systemctl("enable", "postgresql")
    database.sql("ANALYZE")


def count_restores(record):
    """This restore, and those since the dump was made. Each has used an epoch, and an incarnation of each store."""
    return max(1, record["machine"] - record["manifest"]["books"]["machine"])


def find_host(record, unit):
    return books.of_hq(services.find_hq()).json(HOST_SQL, certificate=record["certificates"][unit])


def correct_certificates(record):
    """An intruder in a hosted store may have spoilt its certificate, or have left another store's, whose host must not
    be replaced. trib-hosted has noted which incarnation the agent was."""
    noted, database = read_json(CONFIG_DIR / "hosted.json") or {}, books.of_hq(services.find_hq())
    for store in (s for s in services.find_all() if s.hosted_code in noted):
        code, host = store.hosted_code, store.unit in record["certificates"] and find_host(record, store.unit)
        if host and host["store"] == code:
            continue
        known = database.json(CERTIFICATE_SQL, store=code, incarnation=str(noted[code].get("incarnation") or 0))
        if known:
            record["certificates"][store.unit] = known
        elif host:
            del record["certificates"][store.unit]


def mark_books(record):
    """Report the lost hosts to the books, with how far the relay has their journals. Note which store each of them
    served, and which of them are newer than the dump."""
    correct_certificates(record)
    hosts = {unit: find_host(record, unit) for unit in record["certificates"]}
    record["hosts"] = {unit: host if host and host["is_active"] else None for unit, host in hosts.items()}
    record["newer"] = [unit for unit, host in hosts.items() if host is None]
    start(*(relay.unit for relay in recent.find_relays()))
    books.of_hq(services.find_hq()).sql(
        MARK_SQL, at=record["manifest"]["books"]["at"], restores=str(count_restores(record)),
        certificates=json.dumps([*record["certificates"].values()]), spooled=json.dumps(recent.read_spooled()))


# ---- services ----

def start(*units):
    for unit in units:
        systemctl("enable", "--now", unit)


@contextlib.contextmanager
def command_token(hq):
    """Yields a token with which HQ lets us replace hosts. It works only while we hold the lock on its file."""
    token, path = secrets.token_hex(32), hq.data_dir / TOKEN_FILE
    hq.write(TOKEN_FILE, token)
    with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as locked:
        fcntl.flock(locked, fcntl.LOCK_EX)
        try:
            yield token
        finally:
            path.unlink()


def wait_for_hosts(hq, token, waits):
    """Return when HQ decides again. Meanwhile, name the hosts for which it waits."""
    say("waiting until the other hosts have delivered what is newer than the backup",
        "正在等待其他主机补传备份之后的数据")
    wait_for(hq.unit, lambda: hq.poll("/v1/health").get("ready"))
    began, said, is_confirmed = time.monotonic(), [], False
    while hq.poll("/v1/health").get("books") not in ("verified", "going_on"):
        time.sleep(0.5)
        if time.monotonic() < began + QUIET_S:
            continue
        began = time.monotonic() - QUIET_S + 5
        found = [f["texts"]["found"]["zh" if is_chinese() else "en"]
                 for f in hq.poll("/v1/doctor?with=texts").get("findings", []) if f["code"] in AWAITED]
        if found and found != said:
            say("; ".join(found), "；".join(found))
        if found and not said and waits:
            say("switch these hosts on. If you cannot, press Ctrl-C, and repeat the command with --no-wait",
                "请开启这些主机。如果无法开启，请按 Ctrl-C，再加上 --no-wait 重新执行本命令")
        if found and not waits and not is_confirmed:
            with contextlib.suppress(Failure):  # HQ may have stopped waiting just now
                is_confirmed = hq.call("/v1/books/resume", REASON, token)
        said = found or said


def enrol(store, issued):
    """Give a store's agent a new identity. It reaches a relay of this machine by loopback."""
    relay = issued["relay_endpoint"]
    for s in services.find_all():
        if s.kind == "relay" and s.is_enrolled() and \
                json.loads(s.read("endpoints.json"))["curve_key"] == issued["relay_key"]:
            relay = f"127.0.0.1:{services.split_endpoint(relay)[1]}"
    systemctl("stop", store.unit)
    run("find", store.data_dir, "-mindepth", "1", *(word for name in KEPT_BY_STORES for word in ("!", "-name", name)),
        "-delete", user=store.user)
    run("trib-store", "enroll", "--config", store.config, "--code", issued["code"], "--relay", relay,
        "--relay-key", issued["relay_key"], user=store.user)


def replace_host(hq, token, store, record):
    """Replace a lost host and release its value. Returns False if this machine no longer serves that store."""
    if store.unit in record["newer"] and record["hosts"][store.unit] is None:
        record["hosts"][store.unit] = find_host(record, store.unit)  # the recovery may have brought it back
    host, database = record["hosts"][store.unit], books.of_hq(hq)
    now = host and database.json(STORE_SQL, store=host["store"])
    if not now or now["state"] == "closed" or (now["incarnation"] != host["incarnation"] and "is_issued" not in host):
        say(f"warning: {store.unit} stays off, because its store is closed or has got another host",
            f"注意：{store.unit} 不会启动，因为该门店已关闭或已更换过主机")
        return False
    say(f"starting the store {host['store']}", f"正在启动门店 {host['store']}")
    host["is_issued"] = True
    keep(record)
    # Incarnations have no gaps. Those of earlier restores must be used up, because other stores may hold their lots.
    while now["incarnation"] < host["incarnation"] + count_restores(record) or not store.is_enrolled() or \
            store.certificate() != now["certificate"]:
        enrol(store, hq.call(f"/v1/stores/{host['store']}/replace", {**REASON, "yes": True, "release": True}, token))
        now = database.json(STORE_SQL, store=host["store"])
    return True


def is_up_to_date(hq, store, code):
    """Whether a new host has its history and its newest settings."""
    sent, health = books.of_hq(hq).json(STORE_SQL, store=code), store.poll("/v1/health")
    return sent["has_settings"] and health.get("down_seq", -1) >= sent["down_seq"] and \
        health.get("history") != "awaited"


def pair_crm(crm, online):
    code = online.call("/v1/lanes/pair", {"lane": 2, "for": "online"})["code"]
    crm.write(LANE_FILE, online.call("/v1/pair", {"code": code})["token"])


def restore_store(hq, token, store, record):
    """Returns (the store's code, its manager's code or None, its counter's public name or None), or None."""
    if not replace_host(hq, token, store, record):
        return None
    code, manager_code = record["hosts"][store.unit]["store"], None
    start(store.unit)
    manager = books.of_hq(hq).json(STORE_SQL, store=code)["manager"]
    if manager is not None:
        manager_code = hq.call(f"/v1/stores/{code}/staff/{manager}/code", REASON, token)["code"]
    wait_for(store.unit, lambda: is_up_to_date(hq, store, code))
    for crm in services.find_all():
        if crm.kind == "crm" and crm.is_enrolled() and crm.settings.get("online") == store.listen:
            pair_crm(crm, store)
    return code, manager_code, store.settings.get("counter_domain")


def restore_hosted_store(hq, token, store, record):
    """The same. One such store must not hold up the chain, and one that stays off is hosted no longer."""
    try:
        restored = restore_store(hq, token, store, record)
    except Failure as error:
        say(f"warning: the hosted store {store.hosted_code} has not started. Replace its host in the console: {error}",
            f"注意：云端门店 {store.hosted_code} 未能启动，请在管理后台为它更换主机：{error}")
        return None
    if restored is None:
        run("rm", "-f", hq.data_dir / "hosted" / store.hosted_code, user=hq.user)
    return restored


def wait_for_crm(crm, record):
    """With the users of a newer snapshot, HQ refuses a token that was revoked since the backup."""
    try:
        wait_for(crm.unit, lambda: is_ready(crm))
    except Failure:
        if not record["has_newer_records"]:
            raise
        say(f"warning: {crm.unit} is not ready. If it was revoked since the backup, enrol it again; "
            f"see journalctl -u {crm.unit}",
            f"注意：{crm.unit} 未能就绪。如果它在备份之后被吊销过，请让它重新入网；请查看 journalctl -u {crm.unit}")


def start_others(record):
    """Start trib-crm, which must not act on books that still lack entries, the timers, and Caddy."""
    start("trib-backup.timer", "trib-alerts.timer")
    for crm in services.find_all():
        if crm.kind == "crm" and crm.is_enrolled():
            start(crm.unit)
            is_in_backup = any(s["unit"] == crm.unit for s in record["manifest"]["services"])
            unsure = {*record["newer"], *(unit for unit, host in record["hosts"].items() if host is None)}
            if is_in_backup and all("@" in unit for unit in unsure):  # trib-crm needs no hosted store
                wait_for_crm(crm, record)
            else:  # an unfinished restore would prevent all backups
                say(f"warning: {crm.unit} may be newer than these books. Afterwards, run: trib-hq setup --crm",
                    f"注意：{crm.unit} 可能是在这份账目之后才启用的。恢复完成后请执行：trib-hq setup --crm")
    for unit in record["manifest"]["units"]:
        try:
            if unit == "caddy.service":
                install_caddy()
            if unit.removesuffix(".service") not in record["hosts"]:
                start(unit)
        except Failure as error:  # the chain works without it
            say(f"warning: {unit} has not started: {error}", f"注意：{unit} 未能启动：{error}")


def install_caddy():
    if shutil.which("caddy") is None:
        say("installing Caddy", "正在安装 Caddy")
        run("apt-get", "install", "-qy", "caddy", env={"DEBIAN_FRONTEND": "noninteractive"})
    systemctl("restart", "caddy")


def is_ready(service):
    with contextlib.suppress(OSError), socket.create_connection(services.split_endpoint(service.listen), 5) as link:
        link.sendall(b"GET /readyz HTTP/1.0\r\n\r\n")
        return b" 200 " in link.recv(64)
    return False


# ---- the command ----

def keep(record):
    write_file(RECORD, json.dumps(record))


def begin(target, args, is_again):
    """Check all that can be checked, and write the record. With is_again, the files and books that this machine has are
    those of an unfinished restore."""
    snapshots = target.snapshots()
    backup, is_copy, manifest = choose_backup(target, snapshots, args.backup)
    check_version(manifest)
    check_packages(manifest["services"])
    if not is_again:
        check_no_books(args.cluster)
        check_no_services()
    check_books_source(manifest, args.cluster)
    check_address(manifest)
    if is_again and args.cluster is None and "tributary" in list_databases():
        books.as_superuser("postgres").sql("DROP DATABASE tributary WITH (FORCE)")
    keep({"backup": backup["id"], "is_copy": is_copy, "position": position_of(backup), "manifest": manifest,
          "done": [], "cluster": args.cluster and str(args.cluster),
          "machine": max(last_number(snapshots, "machine"), machine_of(backup)) + 1,
          "books": "dump" if manifest["books"]["snapshot"] else "barman"})
    return read_json(RECORD)


def restore(target, args):
    record = read_json(RECORD)
    is_other = record is not None and not record["backup"].startswith(args.backup or "")
    if is_other and "marked" in record["done"]:
        raise Failure(tr(f"HQ has started on the backup {record['backup'][:8]}; leave --backup out to finish that",
                         f"总部已基于备份 {record['backup'][:8]} 启动，请去掉 --backup，继续完成恢复"))
    if record is None or is_other:
        try:
            record = begin(target, args, is_other)
        except Failure as error:
            raise Failure(tr(f"{error}\nNothing was changed.", f"{error}\n未做任何更改。")) from None
    target.machine, target.books = record["machine"], record["books"]
    try:
        take_steps(target, record, args)
    except (Failure, OSError) as error:
        raise Failure(tr(f"{error}\nThe restore is not finished. Remove the cause, and run the same command again.",
                         f"{error}\n恢复尚未完成。请排除故障后再次执行同一条命令。")) from None


def claim(target):
    try:
        target.claim(target.machine)
    except Failure as error:  # a target that is full can still be read
        say(f"warning: the old machine cannot find out that it is replaced: {error}",
            f"注意：原来的机器将无法得知自己已被取代：{error}")


def take_steps(target, record, args):
    cluster_file = args.cluster or record["cluster"]
    record["has_dump"] = cluster_file is None and record["manifest"]["is_in_own_cluster"]
    for name, step in (("files", lambda: restore_files(target, record)),
                       ("books", lambda: restore_books(target, record["manifest"]["books"], cluster_file)),
                       ("marked", lambda: mark_books(record)),
                       ("claimed", lambda: claim(target))):
        if name not in record["done"]:
            target.keep()
            step()
            record["done"].append(name)
            keep(record)
    hq = services.find_hq()
    with command_token(hq) as token:
        start(hq.unit)
        wait_for_hosts(hq, token, not args.no_wait)
        stores = [(restore_hosted_store if s.hosted_code else restore_store)(hq, token, s, record)
                  for s in services.find_all() if s.unit in record["hosts"]]
    start_others(record)
    try:
        with copies.meanwhile(target, hq):
            save.save(target, hq)
    except Failure as error:
        say(f"warning: the first new backup has failed: {error}", f"注意：恢复后的第一次备份失败：{error}")
    result.print_result(hq, record, [*filter(None, stores)])
    RECORD.unlink()


def restore_books_only(target, args):
    """The machine has kept its journals and its spool, so HQ's ordinary recovery gets back all newer entries."""
    hq, record = services.find_hq(), SETTINGS_DIR / "restore-books.json"
    manifest = choose_backup(target, target.snapshots(), args.backup)[2]
    check_version(manifest)
    if not record.exists():
        if books.is_in_own_cluster(hq):
            check_no_books(args.cluster)
        elif books.of_hq(hq).has_books():
            raise Failure(tr("the database has books, and a restore never replaces books",
                             "数据库中已有账目，恢复操作不会覆盖任何账目"))
        check_books_source(manifest, args.cluster)
        write_file(record, "{}")
    units = [s.unit for s in services.find_all() if s.kind in ("hq", "crm") and s.is_enrolled()]
    systemctl("disable", "--now", *units)
    restore_books(target, manifest["books"], args.cluster)
    systemctl("enable", *units)
    record.unlink()  # before HQ books anything, because the record lets the next run replace the books
    systemctl("start", *units)
    print(tr("The books are restored. HQ now gets the newer entries from relays and stores; tribctl doctor shows that.",
             "账目已恢复。总部正从中继和门店取回更新的流水，可用 tribctl doctor 查看进度。"))


def continue_put_back(target):
    """Prepare a machine that was put back to go on from its older state. From its newest backup it gets the records
    that no restore may undo, among them the certificates of all nodes. HQ begins an epoch that was never used, and so
    waits for these nodes, and repeats no number."""
    hq = services.find_hq()
    manifest, _ = take_newest_records(target, (target.machine, read_json(save.NUMBER) or 0))
    epoch = manifest["books"]["epoch"] if manifest else 0
    end_approvals(hq)
    os.sync()
    database = books.of_hq(hq)
    database.sql(MARK_SQL, at=read_json(save.STOPPED)["put_back_from"], certificates="[]", spooled="[]",
                 restores=str(max(1, epoch + 1 - database.json("SELECT hq_epoch FROM trib.chain"))))
