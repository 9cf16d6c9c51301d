"""The target of the backups: a restic repository in a folder, on an SFTP server, or in an S3 bucket.

The first tag of a snapshot says what it is:

    books     a dump. It counts only once a `files` snapshot names it, which is made after pg_dump has succeeded
    files     a backup: configuration, data folders and the manifest. `no=` counts these, and `books=` names the dump.
              `machine=` is the machine's number, `boot=` its boot's id, and `manual` marks one of `trib-backup save`
    machine   written by each restore. `no=` counts the machines, so a replaced one can find out that it is replaced
    retired   the last one, if the backups have gone on elsewhere with a new key. It is counted like a backup

The folder `copies` in it is a second repository. Its snapshots are the minute's copies, which are tagged and counted
like the backups. Snapshots are ordered by their numbers, because a clock may have been wrong.
"""

import contextlib
import copy
import datetime
import json
import re
import secrets
import shlex
import subprocess
import tempfile
import time
import urllib.parse
from pathlib import Path

from .system import (CACHE_DIR, RUN_DIR, SETTINGS_DIR, Failure, ask, is_own_host, process_options, read_json, run, say,
                     tr, write_file)

DEFAULT = "/var/backups/tributary"
SETTINGS = SETTINGS_DIR / "settings.json"
KEY = SETTINGS_DIR / "key"
KNOWN_HOSTS = SETTINGS_DIR / "known_hosts"
MANIFEST = RUN_DIR / "manifest.json"
DUMP = "books.dump"
KEY_ALPHABET = "ABCDEFGHJKLMNPQRSTUVWXYZ23456789"  # without the characters that look alike
KEY_CHARACTERS = 24  # 120 bits
NETWORK_FILE_SYSTEMS = {"nfs", "nfs4", "cifs", "smb3", "fuse.sshfs"}
SUCCESSOR_GAP = 3  # so many of a target's successors in a row may have been deleted
PATIENCE_S = 120  # for an answer that needs no transfer
INCOMPLETE = 3  # restic's status if it has made a snapshot without some files
CAUSES = ((r"Permission denied \(", "the user or the password is wrong", "用户名或密码不正确"),
          ("Could not resolve hostname|no such host", "its name does not resolve", "域名无法解析"),
          ("(?i)signature we calculated|Access ?Key ?Id", "the AccessKey is wrong", "AccessKey 不正确"),
          ("permission denied", "this user may not use that folder", "该用户无权使用此目录"))
MISSING = "(?i:no such file|does not exist)"
# What restic says of a file that is missing or has changed. The last line is about its key file, which has no checksum.
DAMAGE = (rf"(<(data|index|snapshot)/\w+>|pack \w+:).*{MISSING}|not found in (the )?(index|repository)"
          "|invalid data returned|ciphertext verification failed|is damaged"
          "|Unmarshal|supported KDF|crypto.KDF|panic: runtime error")


class NoBackups(Failure):
    """The target has no repository, or cannot be reached: restic does not distinguish these."""


class NoSpace(Failure):
    """A disk is full, usually the target's."""


class Damaged(Failure):
    """A file of the repository has changed, or is missing."""


class HostKeyChanged(Failure):
    def __init__(self, host, fingerprint):
        super().__init__(tr(f"the SSH key of {host} has changed, and is now {fingerprint}. If that server was replaced "
                            "or reset, run trib-backup setup to accept it. If not, somebody may pose as the server",
                            f"{host} 的 SSH 密钥已变更，现为 {fingerprint}。如果该服务器确实更换或重置过，请执行 "
                            "trib-backup setup 接受新密钥；否则可能有人在冒充它"))
        self.fingerprint = fingerprint


class WrongKey(Failure):
    """The key does not open the repository."""


class Locked(Failure):
    """Another restic uses the repository, or was killed while it did."""


class Incomplete(Failure):
    """restic could not read all files. The snapshot is removed."""


def format_key(text):
    """A recovery key in its usual form, however it was typed."""
    return "-".join(re.findall(".{1,4}", re.sub(r"[\s-]", "", text).upper()))


def new_key():
    return format_key("".join(secrets.choice(KEY_ALPHABET) for _ in range(KEY_CHARACTERS)))


def parse(location):
    """Returns (kind, user, host, port) of a target."""
    short = re.fullmatch(r"sftp:(?:([\w.-]+)@)?(\w[\w.-]*):(?!//).+", location)
    if short:
        return "sftp", short[1], short[2], None
    if location.startswith("/"):
        return "folder", None, None, None
    try:
        url = urllib.parse.urlsplit(location.removeprefix("s3:"))
        kinds = {"http": "s3", "https": "s3"} if location.startswith("s3:") else {"sftp": "sftp"}
        if url.scheme in kinds and re.match(r"[\w:]", url.hostname or "") and url.path.strip("/") and not url.password:
            return kinds[url.scheme], url.username, url.hostname, url.port
    except ValueError:
        pass
    raise Failure(tr("the target must be /FOLDER, sftp:USER@HOST:/FOLDER or s3:https://ENDPOINT/BUCKET",
                     "备份位置须为 /目录、sftp:用户@主机:/目录 或 s3:https://访问域名/存储桶"))


def ask_credentials(location, known):
    """The variables that open a target, from the environment or the terminal. `known` has the defaults."""
    kind = parse(location)[0]
    if kind == "s3":
        return {name: ask(question, name, known.get(name), is_secret) for name, question, is_secret in (
            ("AWS_ACCESS_KEY_ID", "AccessKey ID", False), ("AWS_SECRET_ACCESS_KEY", "AccessKey Secret", True))}
    if kind == "sftp":
        question = tr("The SFTP password (empty: root's SSH key)", "SFTP 密码（留空则使用 root 的 SSH 密钥）")
        return {"SFTP_PASSWORD": ask(question, "SFTP_PASSWORD", known.get("SFTP_PASSWORD", ""), is_secret=True)}
    return {}


def value_of(snapshot, name):
    """The value of the snapshot's tag NAME=VALUE, or None."""
    return next((tag.partition("=")[2] for tag in snapshot["tags"] if tag.startswith(f"{name}=")), None)


def of_kind(snapshots, kind):
    """Those of one kind, oldest first."""
    return sorted((s for s in snapshots if kind in s["tags"]), key=lambda s: (int(value_of(s, "no") or 0), s["time"]))


def machine_of(snapshot):
    return int(value_of(snapshot, "machine") or 0)


def position_of(snapshot):
    """Orders backups and copies. A replaced machine may have gone on writing, so the machine counts first."""
    return machine_of(snapshot), int(value_of(snapshot, "no"))


def by_age(snapshots):
    """Backups and copies, oldest first."""
    return sorted(snapshots, key=position_of)


def is_younger(snapshot, seconds):
    return time.time() - datetime.datetime.fromisoformat(snapshot["time"]).timestamp() < seconds


def last_number(snapshots, kind):
    return max((int(value_of(s, "no")) for s in of_kind(snapshots, kind)), default=0)


class Target:
    """`machine` is this machine's number: 0 for the chain's first one. `books` is "dump" or "barman"."""

    def __init__(self, location, credentials, key, machine=0, books="dump"):
        self.location, self.credentials, self.key, self.machine, self.books = location, credentials, key, machine, books
        self.kind, self.user, self.host, self.port = parse(location)
        self.top = location  # differs for the repository of the copies
        self.has_right_key = False  # it has opened this target before

    @classmethod
    def load(cls):
        """This machine's target, or None."""
        settings = read_json(SETTINGS)
        if settings is None:
            return None
        own = cls(key=KEY.read_text("ascii").strip(), **settings)
        own.has_right_key = True
        return own

    def keep(self):
        """Make it this machine's target."""
        write_file(KEY, self.key)
        write_file(SETTINGS, json.dumps({"location": self.location, "credentials": self.credentials,
                                         "machine": self.machine, "books": self.books}, indent=1))

    def copies(self):
        """The repository of the minute's copies."""
        copies = copy.copy(self)
        copies.location = f"{self.location.rstrip('/')}/copies"
        return copies

    def successor(self):
        """The target that follows this one after damage or a leak. It is inside the first, so a restore finds it."""
        first, number = re.fullmatch(r"(.*?)(?:/new-(\d+))?/*", self.top).groups()
        return Target(f"{first}/new-{int(number or 0) + 1}", self.credentials, self.key, self.machine, self.books)

    def damaged(self, detail):
        command = f"trib-backup setup {shlex.quote(self.successor().location)}"
        return Damaged(tr(f"the backups are damaged. To begin new ones, run: {command} ({detail})",
                          f"备份已损坏。请执行以下命令重新开始备份：{command}（{detail}）"))

    def is_local(self):
        if self.kind != "folder":
            return is_own_host(self.host)
        return run("findmnt", "-no", "FSTYPE", "--target", self.location).split()[-1] not in NETWORK_FILE_SYSTEMS

    def options(self, ssh_log):
        """ssh writes its errors to the file `ssh_log`, because restic may exit before it has passed them on."""
        if self.kind == "sftp":
            ssh = ["ssh", "-E", ssh_log, "-o", "StrictHostKeyChecking=accept-new", "-o", "ConnectTimeout=15",
                   "-o", f"UserKnownHostsFile={KNOWN_HOSTS}", "-o", "ServerAliveInterval=20",
                   "-o", "NumberOfPasswordPrompts=1", *(["-p", str(self.port)] if self.port else []),
                   *(["-l", self.user] if self.user else []), self.host, "-s", "sftp"]
            return ["-o", f"sftp.command={shlex.join(ssh)}"]
        # Aliyun's OSS and Tencent Cloud's COS accept only requests that have the bucket in the host's name.
        cloud = re.fullmatch(r"(oss-[\w-]+?)(?:-internal)?\.aliyuncs\.com|cos\.([\w-]+)\.myqcloud\.com",
                             self.host or "")
        return ["-o", "s3.bucket-lookup=dns", "-o", f"s3.region={cloud[1] or cloud[2]}"] if cloud else []

    def restic(self, *arguments, timeout=None, statuses=(0,), **pipes):
        """Run restic; returns subprocess's result."""
        env = {**self.credentials, "RESTIC_PASSWORD": self.key, "RESTIC_PASSWORD_FILE": "",
               "RESTIC_PASSWORD_COMMAND": "", "SSH_ASKPASS": str(Path(__file__).with_name("askpass")),
               "SSH_ASKPASS_REQUIRE": "force"}
        with tempfile.NamedTemporaryFile("r", encoding="utf-8", errors="replace", dir="/run") as ssh_log:
            try:
                done = subprocess.run(
                    ["setpriv", "--pdeathsig", "KILL", "restic", "--repo", self.location, "--quiet",
                     "--cache-dir", CACHE_DIR / "restic", *self.options(ssh_log.name), *arguments],
                    **{"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, **pipes}, stderr=subprocess.PIPE,
                    encoding="utf-8", errors="replace", timeout=timeout, check=False, **process_options(env=env))
            except subprocess.TimeoutExpired:
                raise Failure(tr(f"{self.location} does not answer", f"{self.location} 没有应答")) from None
            if done.returncode not in statuses:
                raise self.explain(ssh_log.read() + done.stderr)
        return done

    def explain(self, errors):
        lines = [line for line in errors.splitlines()
                 if line.strip() and not re.match(r"Warning: Permanently|subprocess ssh: Warning|Is there a", line)
                 and line != self.location]
        detail = "; ".join(dict.fromkeys(lines[:1] + lines[-1:]))
        if "HOST IDENTIFICATION HAS CHANGED" in errors and (fingerprint := re.search(r"SHA256:[\w+/]+", errors)):
            return HostKeyChanged(self.host, fingerprint[0])
        if re.search(DAMAGE, errors) or ("wrong password" in errors and self.has_right_key):
            return self.damaged(detail)
        if "wrong password" in errors:
            return WrongKey(tr(f"the recovery key does not open the backups in {self.location}",
                               f"恢复密钥打不开 {self.location} 中的备份"))
        if "no space left" in errors.lower():
            return NoSpace(tr(f"no space is left for the backup: {detail}", f"没有足够的空间保存备份：{detail}"))
        if "already locked" in errors:
            return Locked(f"{self.location}: {detail}")
        for pattern, *cause in CAUSES:
            if re.search(pattern, errors):
                detail = tr(*cause)
                break
        if re.search("Is there a repository|repository does not exist|unable to open repo", errors):
            return NoBackups(tr(f"{self.location} has no backups, or cannot be reached: {detail}",
                                f"{self.location} 中没有备份，或者无法连接：{detail}"))
        return Failure(f"{self.location}: {detail}")

    def accept_host_key(self, fingerprint):
        """Trust only the server's key with this fingerprint from now on."""
        offered = run("ssh-keyscan", "-p", self.port or 22, self.host, statuses=(0, 1)).splitlines()
        keys = {run("ssh-keygen", "-lf", "-", text=key).split()[1]: key for key in offered if not key.startswith("#")}
        line = keys.get(fingerprint)
        if line is None:
            raise Failure(tr(f"{self.host} no longer offers the key {fingerprint}",
                             f"{self.host} 已不再提供密钥 {fingerprint}"))
        run("ssh-keygen", "-R", line.split()[0], "-f", KNOWN_HOSTS)
        write_file(KNOWN_HOSTS, KNOWN_HOSTS.read_text("utf-8") + line)

    def snapshots(self, timeout=PATIENCE_S):
        done = self.restic("snapshots", "--json", "--no-lock", timeout=timeout)
        if "load snapshot" in done.stderr:
            say(f"warning: a backup in {self.location} cannot be read, and is left out",
                f"注意：{self.location} 中有一份备份无法读取，已跳过")
        return [{"tags": [], **snapshot} for snapshot in json.loads(done.stdout) or []]

    def create(self):
        self.restic("init", timeout=PATIENCE_S)

    def back_up(self, tags, *arguments, **options):
        """Make a snapshot; returns its id."""
        done = self.restic("backup", "--json", "--host", "tributary", "--tag", ",".join(tags), *arguments,
                           statuses=(0, INCOMPLETE), **options)
        made = next(m["snapshot_id"] for m in map(json.loads, reversed(done.stdout.splitlines())) if "snapshot_id" in m)
        if done.returncode == INCOMPLETE:
            self.restic("forget", made)
            raise Incomplete(tr("some files could not be read: ", "有文件无法读取：") + done.stderr.strip()[-300:])
        return made

    def claim(self, number):
        """Record that this machine has replaced all earlier ones. A dead machine may have left its locks."""
        self.restic("unlock", "--remove-all", timeout=PATIENCE_S)
        with contextlib.suppress(Failure):  # the next copy reports it
            self.copies().restic("unlock", "--remove-all", timeout=PATIENCE_S)
        write_file(RUN_DIR / "machine", str(number))
        self.back_up(["machine", f"no={number}"], RUN_DIR / "machine", timeout=PATIENCE_S)

    def retire(self, number):
        """Record that newer backups have another key, so that nobody takes the last one here for the newest."""
        write_file(RUN_DIR / "retired", str(number))
        self.back_up(["retired", f"no={number}", f"machine={self.machine}"], RUN_DIR / "retired", timeout=PATIENCE_S)

    def verify(self, *arguments):
        """Run a command of restic that only reads, without the cache, which would hide damage. A network's disk that is
        away for a moment looks damaged too, so that counts only the second time."""
        with contextlib.suppress(Damaged):
            self.restic("--no-cache", *arguments, stdout=subprocess.DEVNULL)
            return
        self.restic("--no-cache", *arguments, stdout=subprocess.DEVNULL)

    def read_back(self, snapshot_id):
        """Read a whole snapshot, without disk space. `dump` alone would silently leave out a damaged folder."""
        self.verify("ls", "--no-lock", snapshot_id)
        self.verify("dump", "--no-lock", snapshot_id, "/")

    def manifest(self, snapshot):
        return json.loads(self.restic("dump", "--no-lock", snapshot["id"], MANIFEST, timeout=PATIENCE_S).stdout)

    def restore_files(self, snapshot_id, folder, *options):
        self.restic("restore", "--no-lock", "--verify", snapshot_id, "--target", folder, *options)

    def restore_dump(self, books, database, *options):
        """Load a dump into an empty database, in one transaction. `books` is that part of a manifest."""
        with database.program("pg_restore", "--single-transaction", *options, stdin=subprocess.PIPE) as loading:
            try:
                self.restic("dump", "--no-lock", books["snapshot"], DUMP, stdout=loading.stdin)
            except Failure:
                if loading.poll() is None:  # otherwise pg_restore's own error is the cause
                    loading.kill()
                    raise


def is_absent(error):
    """Whether the target has answered that there is no such repository."""
    return isinstance(error, NoBackups) and re.search(MISSING, str(error)) is not None


def find_unused(candidate):
    """This target, or the first of its successors, that has no repository."""
    while True:
        try:
            with contextlib.suppress(Damaged, WrongKey):
                candidate.snapshots()
        except NoBackups:
            return candidate
        candidate = candidate.successor()


def list_successors(first):
    """The successors of a target that have backups. Those before a readable one may have an earlier key."""
    found, unreadable, candidate, gap = [], [], first, 0
    while gap <= SUCCESSOR_GAP:
        candidate, gap = candidate.successor(), gap + 1
        try:
            candidate.snapshots()
            found, gap = [*found, candidate], 0
            unreadable = [(location, error) for location, error in unreadable if not isinstance(error, WrongKey)]
        except (Damaged, WrongKey, NoBackups) as error:
            gap = gap if isinstance(error, NoBackups) else 0
            if not is_absent(error):
                unreadable.append((candidate.location, error))
    for location, error in unreadable:
        say(f"warning: {location} may have newer backups: {error}", f"注意：{location} 中可能有更新的备份：{error}")
    return found


def find_newest(first):
    """The operator's note may name backups that were damaged, and have been begun anew. Returns the target that has the
    newest backup or copy."""
    try:
        first.snapshots()
    except (Damaged, WrongKey, NoBackups) as error:
        if isinstance(error, NoBackups) and not is_absent(error):
            raise
    successors, places = list_successors(first), {}
    for candidate in [first, *successors] if successors else []:
        for repository in (candidate, candidate.copies()):
            with contextlib.suppress(Damaged, WrongKey, NoBackups):
                places |= {s["id"]: (s, candidate) for s in of_kind(repository.snapshots(), "files")}
    newest = places[by_age(s for s, _ in places.values())[-1]["id"]][1] if places else first
    if newest is not first:
        say(f"the backups have moved to {newest.location}", f"备份已改存到 {newest.location}")
    return newest
