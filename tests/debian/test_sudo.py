"""deploy/install.sh in a bare Debian, for a user with a Chinese locale whose sudo asks for a password at each call."""

import re
import unittest

import packages


class Sudo(unittest.TestCase):
    def test_it_asks_once_at_a_terminal_and_fails_clearly_without_one(self):
        install = "deploy/install.sh jq mandoc </dev/null"  # a needed package, and an optional one

        printed = packages.chroot("bookworm", "--sudo", "password", "--locale", "zh_CN.UTF-8",
                                  f"! setsid --wait {install}", install, f"{install} && type jq mandoc")

        self.assertIn("sudo 需要密码，但当前没有终端", printed)
        self.assertEqual(re.findall(r"prompts for the password: (\d+)", printed), ["0", "1", "0"])
