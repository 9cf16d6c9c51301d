"""trib-upgrade with real systemd, apt, dpkg and signatures. The packages are tiny, so that a test takes seconds: their
daemon is a script that behaves as its version says. tests/debian/ upgrades a chain with the real packages."""

import os
import shlex
import sys
import unittest

import pytest

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "ops"))

from harness import wait_until  # noqa: E402
from machine import Machine  # noqa: E402

IS_LARGE = bool(os.environ.get("TRIB_UPGRADE_ALL"))
large = unittest.skipUnless(IS_LARGE, "set TRIB_UPGRADE_ALL=1")
REQUEST = "/var/lib/trib-store/upgrade-request"

READY = "systemd-notify --ready --status='online, 0 unsent'"
GOOD = f"{READY}; exec sleep infinity"
# version: (the daemon's script, a line of its package's postinst)
RELEASES = {
    "1.0.0": (GOOD, ""),
    "1.9.0": (GOOD, ""),
    "1.10.0": (GOOD, "[ ! -e /run/cut ] || { rm /run/cut; kill -KILL 0; }"),
    "2.0.0": (f"{READY}; until [ -e /run/watched ]; do sleep 0.05; done; exit 1", ""),
    "3.0.0": ("exit 1", ""),
    "4.0.0": ("systemd-notify --ready --status='offline, 0 unsent'; exec sleep infinity", ""),
    "5.0.0": (GOOD, "exit 1"),
    "6.0.0": ("exec sleep infinity", ""),
}

# dpkg starts with an empty database, which makes it fast.
SET_UP = r"""
set -e
mount -t tmpfs -o mode=755 dpkg /var/lib/dpkg
mkdir -p /var/lib/dpkg/{info,updates,triggers} /var/lib/trib-store /etc/apt/keyrings /srv/all
: >/var/lib/dpkg/status
rm -rf /etc/apt/sources.list* /etc/apt/apt.conf.d/* /etc/dpkg/dpkg.cfg.d/*
mkdir /etc/apt/sources.list.d
printf 'Types: deb\nURIs: copy:/srv/repository\nSuites: ./\nSigned-By: /etc/apt/keyrings/tributary.gpg\n' \
    >/etc/apt/sources.list.d/tributary.sources
for name in ours theirs; do gpg -q --batch --passphrase '' --quick-generate-key $name ed25519 sign never; done
gpg --export ours >/etc/apt/keyrings/tributary.gpg
touch /var/lib/trib-store/certificate.bin
printf '[Unit]\nStartLimitIntervalSec=0\n[Service]\nType=notify\nNotifyAccess=all\nRestart=always\nRestartSec=2s
TimeoutStartSec=20s\nExecStart=/bin/sh /usr/lib/trib-daemon\n' >/etc/systemd/system/trib-store.service
systemctl daemon-reload
"""
PACKAGE = r"""
package() {
    local root=/run/package/$1$2
    mkdir -p $root/DEBIAN $root/usr/lib
    touch $root/usr/lib/tributary-$1
    printf 'Package: tributary-%s\nVersion: %s+deb12\nArchitecture: all\nMaintainer: m\nDescription: d\n' $1 $2 \
        >$root/DEBIAN/control
    if [ $1 = store ]; then
        echo "Depends: tributary-cli (= $2+deb12)" >>$root/DEBIAN/control
        printf 'echo %s >>/var/lib/trib-store/journal\n%s\n' $2 "$3" >$root/usr/lib/trib-daemon
        printf '#!/bin/sh\n%s\nsystemctl try-restart trib-store || true\n' "$4" >$root/DEBIAN/postinst
        chmod +x $root/DEBIAN/postinst
    fi
    dpkg-deb -Znone -b $root /srv/all/$1_$2.deb >/dev/null
}
"""
# For BASH_ENV: kills the program and its children before its CUT_AT-th command that changes something.
CUT = r"""
cut() {
    [[ $BASH_COMMAND =~ ^(mv|rm|cp|sync|fallocate|install|output=|printf\ \'%s.n|systemctl\ restart) ]] || return 0
    ((BASH_SUBSHELL > 0 || --CUT_AT > 0)) || kill -KILL 0
}
set -T
trap cut DEBUG
"""


@pytest.mark.extended
class Host(unittest.TestCase):
    """One booted machine. Each test begins with version 1.0.0, which runs and is connected."""

    @classmethod
    def setUpClass(cls):
        cls.machine = Machine(cls)
        cls.machine.run(f"{SET_UP}{PACKAGE}echo {shlex.quote(CUT)} >/run/cut.sh\n"
                        "package hq 1.0.0\npackage hq 1.9.0\n" +
                        "".join(f"package cli {version}\npackage store {version} {shlex.join(scripts)}\n"
                                for version, scripts in RELEASES.items()))

    def setUp(self):
        self.reset()

    def reset(self):
        self.sh(f"""systemctl stop trib-store; rm -rf /var/lib/trib-upgrade /run/watched {REQUEST}
                    dpkg -i /srv/all/{{cli,store}}_1.0.0.deb; : >/var/lib/trib-store/journal
                    systemctl start trib-store""")

    def sh(self, command):
        return self.machine.run(command)[1].strip()

    def publish(self, *versions, key="ours"):
        self.sh(f"""set -e; rm -rf /srv/repository; mkdir /srv/repository; cd /srv/repository
                    for version in 1.0.0 {' '.join(versions)}; do cp /srv/all/*_$version.deb .; done
                    apt-ftparchive packages . >Packages; apt-ftparchive release . >/run/Release
                    gpg -q -u {key} --clearsign </run/Release >InRelease""")

    def ask(self, text):
        self.sh(f"echo {shlex.quote(text)} >{REQUEST}.new; mv {REQUEST}.new {REQUEST}")

    def upgrade(self, command="run", env=""):
        """Returns (exit status, messages)."""
        return self.machine.run(f"TRIB_UPGRADE_CONFIRM_S=0 {env} setsid -w trib-upgrade {command}", check=False)

    def status(self):
        lines = self.sh("cat /var/lib/trib-upgrade/status 2>/dev/null || true").splitlines()
        status = dict(line.split("=", 1) for line in lines)
        return " ".join(status[key] for key in ("state", "version", "previous", "reason") if key in status)

    def starts(self):
        """The versions that have run, as the daemon has written them to its data folder."""
        return self.sh("uniq /var/lib/trib-store/journal").split()

    def assert_runs(self, version):
        self.assertEqual(self.sh("dpkg-query -W -f '${db:Status-Abbrev}${Version} ' tributary-{cli,store}").split(),
                         ["hi", f"{version}+deb12"] * 2)
        self.assertEqual((self.sh("systemctl is-active trib-store"), self.starts()[-1]), ("active", version))

    def assert_refused(self, status, says):
        code, messages = self.upgrade(env="TRIB_UPGRADE_RETRY_S=0")

        self.assertEqual((code, self.status()), (1, status), messages)
        self.assertIn(says, messages)
        self.assertEqual(self.starts(), ["1.0.0"])

    def assert_rolled_back(self, version, reason):
        self.publish(version)
        self.ask(version)

        code, messages = self.upgrade()

        self.assertEqual((code, self.status()), (1, f"failed {version} 1.0.0 {reason}"), messages)
        self.assert_runs("1.0.0")

    def test_missed_releases_are_installed_in_turn_up_to_the_request(self):
        self.publish("1.9.0", "1.10.0", "2.0.0")
        self.ask("1.10.0")

        code, messages = self.upgrade()

        self.assertEqual((code, self.status()), (0, "confirmed 1.10.0 1.9.0"), messages)
        self.assertEqual(self.starts(), ["1.0.0", "1.9.0", "1.10.0"])
        self.assert_runs("1.10.0")

    def test_only_a_higher_version_number_is_a_request(self):
        self.publish("1.9.0")
        self.sh("echo 1.9.0 >/run/number")

        for make in ("echo 0.9.0 >", "echo 1.9.0 -o x >", r"printf '1.9.0\n1.9.0' >", r"printf '1.9\0.0' >",
                     "echo '$(touch /run/owned)' >", "ln -s /run/number", "mkfifo"):
            self.sh(f"rm -f {REQUEST}; {make} {REQUEST}")
            self.assertNotIn("owned", self.upgrade()[1])

        self.assertEqual((self.status(), self.starts()), ("", ["1.0.0"]))
        self.assert_runs("1.0.0")

    def test_a_daemon_cannot_block_an_upgrade_with_a_lock(self):
        self.publish("1.9.0")
        self.upgrade()
        self.sh("""systemd-run -q -u locker -p User=nobody -p Type=notify -p NotifyAccess=all bash -c '
                       for file in /var/lib/trib-upgrade/{,*}; do exec {fd}<$file && flock $fd; done
                       systemd-notify --ready; exec sleep infinity'""".replace("$", "$$"))
        self.addCleanup(self.sh, "systemctl stop locker")

        code, messages = self.upgrade("install 1.9.0")

        self.assertEqual((code, self.status()), (0, "confirmed 1.9.0 1.0.0"), messages)

    def test_an_upgrade_that_is_stopped_during_the_download_is_not_installed(self):
        self.publish("1.9.0")
        self.ask("1.9.0")
        self.sh(f"""echo 'APT::Update::Post-Invoke {{ "rm {REQUEST}"; }};' >/run/stop.conf""")

        code, messages = self.upgrade(env="APT_CONFIG=/run/stop.conf")

        self.assertEqual((code, self.status(), self.starts()), (0, "", ["1.0.0"]), messages)

    def test_nothing_is_installed_until_the_repository_and_the_disk_allow_it(self):
        self.ask("1.9.0")

        self.sh("rm -rf /srv/repository")
        self.assert_refused("failed 1.9.0 1.0.0 repository_unreachable", "check the network")
        self.publish("1.9.0", key="theirs")
        self.assert_refused("failed 1.9.0 1.0.0 bad_signature", "not signed by the key")
        self.publish("1.10.0")
        self.assert_refused("failed 1.9.0 1.0.0 not_in_repository", "no such version")
        self.publish("1.9.0")
        self.sh("cp /srv/all/store_3.0.0.deb /srv/repository/store_1.9.0.deb")
        self.assert_refused("failed 1.9.0 1.0.0 bad_signature", "not signed by the key")
        self.assertEqual(self.upgrade(), (0, ""))  # the next attempt is not due yet
        self.publish("1.9.0")
        self.sh(f"rm {REQUEST}; mount -t tmpfs -o size=2m full /var/lib/trib-upgrade; trib-upgrade run;"
                "cat /dev/zero >/var/lib/trib-upgrade/zeros || true")
        self.ask("1.9.0")
        try:
            self.assert_refused("failed 1.9.0 1.0.0 disk_full", "MiB of free space")
        finally:
            self.sh("umount /var/lib/trib-upgrade")

    def test_a_later_crash_is_rolled_back_without_the_repository_and_not_retried(self):
        self.publish("2.0.0")
        self.ask("2.0.0")
        self.sh("systemctl start trib-upgrade")
        wait_until(lambda: "2.0.0" in self.starts() and self.sh("pgrep -fx 'sleep 0.5' || true"), 60, "the trial")
        self.assertEqual(self.status(), "trial 2.0.0 1.0.0")

        self.sh("mv /srv/repository /srv/away; touch /run/watched")
        wait_until(lambda: self.sh("systemctl show -P ActiveState trib-upgrade") != "active", 60, "the rollback")
        self.sh("mv /srv/away /srv/repository")

        self.assertEqual(self.upgrade(env="TRIB_UPGRADE_RETRY_S=0"), (0, ""))
        self.assertEqual((self.status(), self.starts()), ("failed 2.0.0 1.0.0 crashed", ["1.0.0", "2.0.0", "1.0.0"]))
        self.assert_runs("1.0.0")
        self.assertIn("2.0.0 has failed (crashed)", self.sh("journalctl -o cat -u trib-upgrade"))

    def test_a_crash_at_the_start_is_rolled_back_and_retried_for_a_new_request(self):
        self.assert_rolled_back("3.0.0", "crashed")

        self.assert_rolled_back("3.0.0", "crashed")

        self.assertEqual(self.starts().count("3.0.0"), 2)

    def test_a_version_that_does_not_reconnect_is_rolled_back(self):
        self.assert_rolled_back("4.0.0", "not_reconnected")

    @large
    def test_an_offline_host_need_not_reconnect(self):
        self.publish("4.0.0")
        self.sh("sed -i s/online/offline/ /usr/lib/trib-daemon; systemctl restart trib-store")

        code, messages = self.upgrade("install 4.0.0")

        self.assertEqual((code, self.status()), (0, "confirmed 4.0.0 1.0.0"), messages)

    @large
    def test_a_package_that_cannot_be_installed_is_rolled_back(self):
        self.assert_rolled_back("5.0.0", "install_failed")

    @large
    def test_a_version_that_never_gets_ready_is_rolled_back(self):
        self.assert_rolled_back("6.0.0", "not_ready")

    def test_an_installation_continues_after_a_power_cut_in_dpkg(self):
        self.publish("1.10.0")
        self.ask("1.10.0")
        self.sh("touch /run/cut")
        self.upgrade()
        self.assertIn("half-configured", self.sh("dpkg -s tributary-store"))
        self.sh("rm -r /srv/repository; systemctl stop trib-store")

        code, messages = self.upgrade()

        self.assertEqual((code, self.status()), (0, "confirmed 1.10.0 1.0.0"), messages)
        self.assert_runs("1.10.0")

    @large
    def test_the_program_may_die_before_each_change(self):
        for version, status, ends in (("1.9.0", "confirmed 1.9.0 1.0.0", "1.9.0"),
                                      ("3.0.0", "failed 3.0.0 1.0.0 crashed", "1.0.0")):
            self.publish(version)
            for step in range(1, 200):
                self.reset()
                self.ask(version)
                if self.upgrade(env=f"BASH_ENV=/run/cut.sh CUT_AT={step}")[0] in (0, 1):
                    break

                messages = self.upgrade()[1]

                self.assertEqual(self.status(), status, f"step {step}: {messages}")
                self.assert_runs(ends)
            print(f"{version}: killed at {step - 1} steps")
            self.assertGreater(step, 30)

    def test_hq_is_upgraded_only_by_hand(self):
        self.publish("1.9.0")
        self.ask("1.9.0")
        self.sh("dpkg -i /srv/all/hq_1.0.0.deb")
        self.addCleanup(self.sh, "dpkg -P --force-hold tributary-hq")

        self.assertEqual((self.upgrade(), self.starts()), ((0, ""), ["1.0.0"]))
        self.assertEqual(self.sh("apt-mark showhold").split(), ["tributary-cli", "tributary-hq", "tributary-store"])
        self.assertEqual(self.upgrade("install 1.9.0")[0], 0)
        self.assertIn("below the installed version", self.upgrade("install 1.0.0")[1])
        self.assert_runs("1.9.0")
        self.assertEqual(self.sh("dpkg-query -W -f '${Version}' tributary-hq"), "1.9.0+deb12")
