"""Bare, booted systems get from the repository to a first sale, and no trouble with the packages loses data. The
commands are those of README and of the guide to the packages."""

import pathlib
import platform
import re
import shutil
import subprocess
import time

import first_chain
import packages
from first_chain import FIRST_COMMANDS, Counter
from harness import BUILD, TOP, wait_until
from hosts import guide
from packages import run

INSTALL = "apt update && apt install tributary-store"


class Debian12(first_chain.FirstChain):
    def new_store(self):
        """Returns (an enrolled host, its counter), with 50.00 on a card."""
        host = self.new_host()
        host.run(INSTALL, timeout=900)
        return host, self.enrol(host)

    def fails(self, host, command, pattern):
        status, output = host.run(command, check=False, timeout=900)
        self.assertNotEqual(status, 0, output)
        self.assertRegex(output, pattern)

    def test_three_commands_lead_to_a_sale_without_a_compiler(self):
        shown, began = dict(re.findall(r"^(Counter|Manager's code) +(\S+)", self.printed, re.M)), time.monotonic()
        counter = Counter(shown["Counter"])

        files = re.findall(r'"/((?:assets|vendor)/[^"]+)"', counter.call("/")[1])
        self.assertEqual({counter.call(f"/{path}")[0] for path in files}, {200})
        self.assertTrue(counter.pair(shown["Manager's code"]))
        counter.open("6001")
        self.assertEqual(counter.sell(1200), 3800)

        seconds = [*self.seconds, time.monotonic() - began]
        size = self.hq.run("dpkg-query -W -f '${Installed-Size}' tributary-store")[1]
        print(f"\n  {sum(seconds):.0f} s to the first sale ({' + '.join(f'{s:.1f}' for s in seconds)}); "
              f"tributary-store has {size} KiB")
        self.assertEqual(self.hq.run("type -P cc gcc clang make", check=False)[1], "")
        self.prove(counter)

    def test_a_purge_keeps_the_journal_and_the_store_continues_after_it(self):
        host = self.new_host()
        size = re.search(r"(?:After this operation,|Space needed:) (.*?B)", host.run(INSTALL)[1])[1]
        print(f"\n  tributary-store takes {size} with all that it depends on")
        counter = self.enrol(host)
        counter.sell(1000)

        printed = host.run(guide("Removing"))[1]

        self.assertIn("Keeping /var/lib/trib-store", printed)
        self.assertFalse((host.path / "usr/bin/trib-store").exists())
        host.run(f"{INSTALL} && systemctl enable --now trib-store")
        self.assertEqual(counter.sign_in().sell(1000), 3000)
        self.prove(counter)

    def test_a_purge_keeps_the_books_and_setup_leaves_them_alone(self):
        entries = self.tribctl("books check --full")["entries"]

        self.hq.run(guide("Removing"))

        self.assertEqual(self.hq.run("cat /proc/[0-9]*/comm | grep ^trib-", check=False)[1], "")
        self.hq.run(f"{FIRST_COMMANDS[1]} && systemctl enable --now trib-hq trib-relay trib-store", timeout=900)
        self.fails(self.hq, "trib-hq setup --name other", "has books already")
        wait_until(lambda: "1 of 1 relays" in self.hq.run("systemctl show -P StatusText trib-hq")[1], 60, "the relay")
        self.assertEqual(self.tribctl("books check --full")["entries"], entries)

    def test_a_repository_that_is_unreachable_or_has_another_key_installs_nothing(self):
        host, other = self.new_host(), packages.DIR / "other"
        shutil.rmtree(other, ignore_errors=True)
        packages.package(other / "repository", "--sign-only", "--gnupg", other / "gnupg")
        shutil.copy(other / "repository/tributary.gpg", host.path / "etc/apt/keyrings")

        self.fails(host, INSTALL, r"(?s)(NO_PUBKEY|Missing key).*is not signed")
        self.fails(host, f"sed -i '/^URIs/s/$/:81/' /etc/apt/sources.list.d/tributary.sources; {INSTALL}",
                   "Failed to fetch")

        self.assertFalse((host.path / "usr/bin/trib-store").exists())

    def test_an_installation_on_a_full_disk_can_be_repeated(self):
        host = self.new_host()
        host.run("apt update")
        run("fallocate", "-l", shutil.disk_usage(host.disk).free - 5000000, host.disk / "filler")

        self.fails(host, "apt install tributary-store", "enough free space|No space left on device")

        (host.disk / "filler").unlink()
        host.run(guide("When it fails") + INSTALL)
        self.assertEqual(self.enrol(host).sell(1000), 4000)

    def cut_power_and_repair(self, host, command, package):
        """Cut the power while the command unpacks that package, and then do what the guide says."""
        log = host.path / "var/log/dpkg.log"
        log.write_text("")
        with subprocess.Popen([*host.command(), "bash", "-c", command], stdin=subprocess.DEVNULL,
                              stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL):
            wait_until(lambda: f"half-installed {package}" in log.read_text(), 120, "dpkg is at work", 0.002)
            host.cut_power()
        self.repair(host, command, "dpkg was interrupted|No file name for")  # dpkg may just have unpacked all

    def repair(self, host, command, message):
        self.fails(host, command, message)
        host.run(guide("When it fails") + command)
        self.assertEqual(host.run("dpkg --audit; dpkg --verify tributary-store tributary-cli tributary-web")[1], "")

    def test_a_first_installation_that_a_power_cut_ends_can_be_repeated(self):
        host = self.new_host()

        self.cut_power_and_repair(host, INSTALL, "tributary-web")

        self.assertEqual(self.enrol(host).sell(1000), 4000)

    def test_a_store_keeps_its_journal_if_the_power_is_cut_while_its_files_are_replaced(self):
        host, counter = self.new_store()
        command = "apt install --reinstall --allow-change-held-packages tributary-cli tributary-web tributary-store"

        for package in ("cli", "web", "store"):
            self.cut_power_and_repair(host, command, f"tributary-{package}")
        host.run('cd "$(mktemp -d)" && apt download tributary-store && dpkg --unpack *.deb')
        self.repair(host, command, "No file name for")

        self.assertEqual(counter.sign_in().sell(1000), 4000)
        self.prove(counter)


class Debian13(Debian12):
    suite = "trixie"


class TakeOver(first_chain.FirstChain):
    suite = platform.freedesktop_os_release()["VERSION_CODENAME"]  # that of this machine's build

    def test_the_packages_take_over_an_installation_from_source(self):
        host = self.new_host()
        host.run(f"{INSTALL} && {guide('Removing')}")  # leaves the libraries
        run(f"{TOP}/deploy/build.sh", BUILD)
        run("/usr/bin/meson", "install", "-C", BUILD, "--no-rebuild", "--quiet", "--destdir", host.path)
        host.run(pathlib.Path(TOP, "deploy/system/systemd/after-install").read_text())
        host.run("echo '[store]' >/etc/tributary/store.conf && systemctl enable --now trib-store")
        counter = self.enrol(host)
        counter.sell(1000)

        printed = host.run(f"set -e\n{guide('Taking over an installation from source')}")[1]

        self.assertIn("/usr/local hides this package's trib-store", printed)
        self.assertEqual(host.run("find /usr/local -type f")[1], "")
        self.assertEqual(host.run("readlink /proc/$(systemctl show -P MainPID trib-store)/exe")[1],
                         "/usr/bin/trib-store\n")
        self.assertEqual(counter.sign_in().sell(1000), 3000)
        host.cut_power()
        self.assertEqual(counter.sign_in().sell(1000), 2000)
        self.prove(counter)
