"""Saves, loses and restores HQ's machine with trib-backup's own functions, but without restic and systemd."""

import json
import os
import pathlib
import types
from unittest import mock

from harness import http
from restore_case import BackedUpChain, RestoreCase
from rows_case import NOON
from trib_backup import books, recent, restore


class SavedMachine(RestoreCase):
    """HQ, the relay and the store `own` are on the machine that is lost. The store `other` has a host of its own."""

    def setUp(self):
        self.use(self.enterContext(BackedUpChain(stores=2, regions=1, online_wait_ms=3000)))

    def use(self, chain):
        self.chain = chain
        self.own, self.other = chain.stores()
        self.relay, self.lost = self.chain.relay(1), [self.own]
        self.database = books.Database(self.chain.hq()["postgres"])
        self.enterContext(mock.patch.object(books, "of_hq", lambda hq: self.database))
        self.enterContext(mock.patch.object(recent, "MEMBERS", pathlib.Path(self.chain.dir, "members.copy")))

    def call_relay(self, path, body=None):
        status, _, answer = http(self.relay["url"] + path, "GET" if body is None else "POST", self.relay["token"], body)
        self.assertEqual(status, 200, answer)
        return answer

    def back_up(self, *online):
        self.chain.wait_at_rest(*online)
        self.cut_at, self.dump = recent.read_cut(None), self.chain.dump()

    def copy(self, *online):
        """Returns the size of the spool's copy."""
        self.chain.wait_at_rest(*online)
        recent.write_members(None, self.cut_at)
        recent.write_spool(types.SimpleNamespace(call=self.call_relay), self.cut_at["streams"])
        return os.path.getsize(f"{self.relay['data']}/spool.copy")

    def lose_and_restore(self):
        chain, folder = self.chain, pathlib.Path(self.relay["data"])
        certificates = [pathlib.Path(host["data"], "certificate.bin").read_bytes().hex() for host in self.lost]
        for node in (*self.lost, self.relay, chain.hq()):
            chain.kill(node)
        for path in folder.glob("spool.db*"):
            path.unlink()
        (folder / "spool.copy").rename(folder / "spool.db")
        chain.load(self.dump)
        recent.restore_members(self.database)
        chain.start(self.relay)
        self.database.sql(restore.MARK_SQL, at=str(NOON), restores="1", certificates=json.dumps(certificates),
                          spooled=json.dumps(self.call_relay("/v1/health")["stores"]))
        chain.start(chain.hq())

    def replace_lost_hosts(self):
        for host in self.lost:
            self.chain.replace(host["store"], "--release")
        self.own = self.chain.store("0101")
