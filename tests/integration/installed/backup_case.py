"""What the tests of trib-backup on a booted machine share."""

import shutil
import unittest

from machine import Machine

SETUP = "trib-hq setup --name 南溪 --address 127.0.0.1 --time-zone Asia/Shanghai -o json"
WIPE = "rm -rf /etc/postgresql/* /var/lib/postgresql/* /etc/tributary /var/{lib,cache}/trib-* /run/trib-backup"
RESTIC = "restic -q --no-cache -r /srv/backups -p /etc/tributary/backup/key"


@unittest.skipUnless(shutil.which("restic"), "restic is not installed")
class BackupCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.hq = Machine(cls)
        cls.hq.run(f"{WIPE} && /usr/after-install")
