"""HQ serves the repository that deploy/package has signed, and the command beside an enrolment token installs from it.
Here the package is an empty one, and apt only downloads it. tests/debian/test_checkout.py has the real ones."""

import os
import pathlib
import shutil
import subprocess
import unittest

import pytest

from console_case import lacking, open_browser
from harness import TOP, Chain, Numbered, http
from ports import free_port

REASON = ("--reason", "a test")
DEB = "tributary-store_1.0.0+deb12_all.deb"
SUITE = subprocess.check_output(". /etc/os-release && echo $VERSION_CODENAME", shell=True, text=True).strip()


@unittest.skipUnless(shutil.which("apt-ftparchive") and shutil.which("gpg"), "needs apt-utils and gnupg")
class RepositoryCase(Numbered, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=1))
        cls.dir, cls.url = pathlib.Path(cls.chain.dir), f"http://127.0.0.1:{free_port()}"
        for folder in ("package/DEBIAN", f"repository/pool/{SUITE}"):
            (cls.dir / folder).mkdir(parents=True)
        (cls.dir / "package/DEBIAN").chmod(0o755)
        (cls.dir / "package/DEBIAN/control").write_text(
            "Package: tributary-store\nVersion: 1.0.0+deb12\nArchitecture: all\nMaintainer: a\nDescription: a\n")
        for command in (["dpkg-deb", "--build", "package", f"repository/pool/{SUITE}/{DEB}"],
                        [f"{TOP}/deploy/package", "--sign-only", "--gnupg", "gnupg", "--cache", "cache", "repository"]):
            subprocess.run(command, cwd=cls.dir, capture_output=True, check=True)
        cls.chain.restart_with(cls.chain.hq(), f"repository_listen = {cls.url.removeprefix('http://')}")
        cls.chain.restart_with(cls.chain.hq(), f"repository_dir = {cls.dir}/repository")

    def issue(self):
        return self.chain.tribctl("store", "enroll", f"8{next(self.numbers):03}", "--region", "1", *REASON)


@pytest.mark.extended
class Repository(RepositoryCase):
    def install(self, command):
        """Run the command with an apt that has a root of its own. Returns (whether it has succeeded, that root)."""
        root = self.dir / f"host{next(self.numbers)}"
        for folder in ("etc/apt/keyrings", "etc/apt/sources.list.d", "var/lib/apt/lists", "var/cache/apt/archives"):
            (root / folder).mkdir(parents=True)
        (root / "apt.conf").write_text(f'Dir "{root}"; Dir::State::status "/dev/null"; APT::Sandbox::User "root";'
                                       'APT::Get::Download-Only "true"; Debug::NoLocking "true";\n')
        done = subprocess.run(command.replace("/etc/apt", f"{root}/etc/apt"), shell=True, check=False,
                              env={"PATH": os.environ["PATH"], "APT_CONFIG": f"{root}/apt.conf"})
        return done.returncode == 0, root

    def test_the_command_gets_the_package_from_hq(self):
        has_succeeded, root = self.install(self.issue()["install_command"])

        self.assertTrue(has_succeeded)
        self.assertTrue((root / "var/cache/apt/archives" / DEB).exists())

    def test_another_key_is_not_trusted(self):
        command, key = self.issue()["install_command"], self.dir / "repository/tributary.gpg"
        self.addCleanup(key.write_bytes, key.read_bytes())
        key.write_bytes(key.read_bytes() * 2)

        has_succeeded, root = self.install(command)

        self.assertFalse(has_succeeded)
        self.assertEqual([*root.glob("etc/apt/*/*.gpg"), *root.glob("etc/apt/*/*.sources")], [])

    def test_no_other_file_is_served(self):
        (self.dir / "repository/pool" / SUITE / "link").symlink_to(self.chain.hq()["config"])

        statuses = {http(self.url + path)[0] for path in (
            "/", "/pool/../tributary.gpg", f"/pool/{SUITE}/..%2f..%2f..%2fchain.json", f"/pool/{SUITE}/link",
            f"/dists/{SUITE}", "/v1/health")}

        self.assertEqual(statuses, {404})

    def test_a_relay_gets_its_own_package_and_the_setting_ends_it_all(self):
        relay = self.chain.tribctl_status("region", "enroll", "7", *REASON)[1]
        self.addCleanup(self.chain.restart_with, self.chain.hq(), "repository = yes")

        self.chain.restart_with(self.chain.hq(), "repository = no")

        self.assertRegex(relay, "TO INSTALL .*SHA256:[0-9a-f]{64} .*install -y tributary-relay\n")
        self.assertNotIn("install_command", self.issue())


@pytest.mark.extended
@unittest.skipIf(lacking(), lacking())
class InBrowser(RepositoryCase):
    def test_the_console_shows_the_command_beside_the_token(self):
        command = self.issue()["install_command"]
        page = open_browser(self.chain, self.addCleanup)
        page.sign_in("approver1")
        page.go("/stores")

        page.click("Add store")
        page.type("Store code", "0777")
        page.type("Name", "湖滨店")
        page.choose("Region", "Region 1")
        page.choose("Legal entity", "Default entity")
        page.submit()

        page.see(command, ".secret")
        page.look("store-install-command")
