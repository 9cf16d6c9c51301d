"""The first commands install and build only what they need, show progress, and report a failure in one sentence.

Most tests run a copy of deploy/, with a package list and a small C project of their own. tests/debian has a real sudo
and a real installation."""

import os
import pathlib
import re
import shutil
import subprocess
import unittest

import pytest

from harness import BUILD, TOP, scratch_dir

PROJECT = """project('small', 'c')
alias_target('programs', executable('program', 'program.c'))
executable('unit', 'unit.c')
"""
LOCALES = ("C.UTF-8", "zh_CN.UTF-8")


@pytest.mark.extended
class FirstCommands(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(scratch_dir())
        self.addCleanup(shutil.rmtree, self.top)
        self.top.chmod(0o777)
        shutil.copytree(f"{TOP}/deploy", self.top / "deploy", ignore=shutil.ignore_patterns("__pycache__"))
        (self.top / "meson.build").write_text(PROJECT)
        for name in ("program.c", "unit.c"):
            (self.top / name).write_text("int main(void) { return 0; }\n")

    def run_command(self, line, locale="C.UTF-8", user=None):
        return subprocess.run(["bash", "-c", line], cwd=self.top, stdin=subprocess.DEVNULL, capture_output=True,
                              env={"PATH": "/usr/bin:/bin", "LANG": locale, "TMPDIR": str(self.top)}, user=user,
                              start_new_session=True, check=False, timeout=120)

    def log_of(self, done, sentence):
        """The command must have failed with this sentence, after only our own lines. Returns the text of its log."""
        *before, last = done.stderr.decode().splitlines()
        self.assertEqual(done.returncode, 1, last)
        self.assertRegex(last, rf"^{sentence}(; the log is|；日志见) /\S+$")
        for line in before:
            self.assertRegex(line, r"^(install|build|chain|demo)[:：](?!.*\.log)")
        return pathlib.Path(last.split()[-1]).read_text()

    def test_each_tier_has_only_what_it_needs(self):
        packages = self.top / "deploy/packages"
        packages.write_text(re.sub(r"(?m)^([a-z]\S+ +# )\S+", r"\1file:/missing", packages.read_text()))

        chain, test, everything = (set(self.run_command(f"deploy/install.sh --check {tier}").stdout.decode().split())
                                   for tier in ("", "test", "all"))

        self.assertLessEqual({"gcc", "postgresql", "python3-cryptography", "python3-psycopg"}, chain)
        self.assertLess(chain, test)
        self.assertLessEqual({"python3-pytest", "npm", "chromium"}, test - chain)
        self.assertLessEqual({"patroni", "etcd-server", "haproxy", "barman", "clang", "systemd"}, everything - test)
        self.assertEqual(everything, set(re.findall(r"(?m)^[a-z]\S+", packages.read_text())))

    @unittest.skipIf(os.geteuid() != 0, "only root can be somebody else")
    def test_a_user_who_cannot_install_gets_one_command_for_all_that_is_needed(self):
        (self.top / "deploy/packages").write_text("[chain]\none # file:/missing\n[console]\ntwo # any:/missing\n")

        needed = self.run_command("deploy/chain up", user=65534)
        optional = self.run_command("deploy/install.sh console", user=65534)

        self.assertIn("missing: one two", self.log_of(needed, "install: .*sudo.*install.sh chain console'.*"))
        self.assertEqual(optional.returncode, 0)

    def test_the_build_shows_progress_and_leaves_the_tests_for_later(self):
        in_a_pipe = self.run_command("deploy/build.sh --programs")
        built = {path.name for path in (self.top / "build").iterdir()}
        at_a_terminal = self.run_command("script -qec deploy/build.sh /dev/null")
        again = self.run_command("deploy/build.sh")

        self.assertEqual(built & {"program", "unit"}, {"program"})
        self.assertIn(b" 50 %\nbuild: compiling in build 100 %\n", in_a_pipe.stderr)
        self.assertIn(b" 50 %\rbuild: compiling in build 100 %\r\n", at_a_terminal.stdout)
        self.assertEqual((again.returncode, again.stderr, list(self.top.glob("*.log"))), (0, b"", []))

    def test_the_real_programs_are_built_without_any_test(self):
        inputs = subprocess.check_output(["/usr/bin/ninja", "-C", BUILD, "-t", "inputs", "programs"], text=True).split()

        self.assertEqual({"../crm/main.c", "../deploy/trial/chain/postgres_clock.c"} - set(inputs), set())
        self.assertEqual([path for path in inputs if path.startswith("tests/")], [])

    def test_a_failed_build_is_one_sentence(self):
        (self.top / "program.c").write_text("#error a mistake\n")

        demo = self.run_command("deploy/demo")
        chain = self.run_command("deploy/chain up --dir chain", "zh_CN.UTF-8")

        self.assertIn("a mistake", self.log_of(demo, "build: compiling failed"))
        self.assertIn("a mistake", self.log_of(chain, "build：编译失败"))

    def test_an_unexpected_exception_is_one_sentence(self):
        (self.top / "chain.json").write_text("{}")

        for locale, sentence in zip(LOCALES, ("chain: an unexpected error has occurred", "chain：发生意外错误")):
            done = self.run_command("deploy/chain status --dir .", locale)

            self.assertRegex(self.log_of(done, sentence), "(?s)Traceback.*KeyError")

    def test_the_log_of_a_failed_demo_has_the_logs_of_its_removed_chain(self):
        done = self.run_command("TRIB_BUILD=empty deploy/demo")

        self.assertRegex(self.log_of(done, r"demo: there is no program \S+"), "(?s)== pg/log.*ready to accept")
