"""HQ works on a database that somebody else has set up, or says what is wrong with it. The tests use other defaults,
other encodings, an owner who is no superuser, and PgBouncer."""

import pathlib
import shutil
import subprocess
import unittest

import pytest

from doctor_case import Examining
from harness import TOP, Chain, http, wait_until
from ports import free_port

PGBOUNCER = "/usr/sbin/pgbouncer"
DEFAULTS = ("datestyle = 'SQL, DMY'", "intervalstyle = iso_8601", "bytea_output = escape", "client_encoding = GBK",
            "standard_conforming_strings = off", "default_transaction_isolation = serializable")


@pytest.mark.extended
class OtherDatabases(Examining):
    @classmethod
    def setUpClass(cls):
        cls.chain = cls.enterClassContext(Chain(stores=1))
        cls.postgres = cls.chain.hq()["postgres"]

    def get(self, path):
        return http(f"{self.chain.hq()['url']}/v1/{path}", token=self.chain.hq()["token"])[2]

    def migrate(self, more, *options):
        return self.chain.tribctl_status("db", "migrate", "--dir", f"{TOP}/migrations", "--postgres",
                                         f"{self.postgres} {more}", *options)

    def test_the_defaults_of_the_database_change_no_answer(self):
        self.chain.kill(self.chain.hq())
        self.chain.sql(";".join(f"ALTER DATABASE tributary SET {default}" for default in DEFAULTS))
        self.addCleanup(self.chain.sql, "ALTER DATABASE tributary RESET ALL")
        self.chain.start(self.chain.hq())

        self.chain.tribctl("store", "set", "0101", "--name", "湖滨店", "--reason", "a test")
        self.chain.till("0101", "POST", "/v1/cards", {"card_no": "6001"})
        self.chain.wait_booked()

        self.assertRegex(self.get("transactions")["to"], r"^\d{4}-\d\d-\d\d$")
        self.assertEqual(self.get("stores/0101")["name"]["zh"], "湖滨店")
        self.assertEqual(self.chain.tribctl("books", "check", "--full")["differences"], [])

    def test_a_database_in_another_encoding_is_refused(self):
        for encoding, language in (("SQL_ASCII", "en"), ("LATIN1", "zh")):
            self.chain.sql(f"CREATE DATABASE {encoding} TEMPLATE template0 ENCODING '{encoding}' LOCALE 'C'")

            status, output = self.migrate(f"dbname={encoding.lower()}", "--lang", language)

            self.assertEqual(status, 1, output)
            self.assertIn({"en": "must be in UTF8", "zh": "必须是 UTF8"}[language], output)

    def test_an_owner_who_is_no_superuser_limits_the_logins_and_learns_what_is_left(self):
        self.chain.sql("CREATE ROLE keeper LOGIN CREATEROLE; GRANT tributary_report TO keeper WITH ADMIN OPTION")
        self.chain.sql("CREATE DATABASE managed OWNER keeper")
        self.assertEqual(self.migrate("dbname=managed user=keeper")[0], 0)
        self.chain.sql("SET ROLE keeper; CREATE ROLE analyst LOGIN IN ROLE tributary_report")

        (status, output), (denied, _) = (
            self.chain.tribctl_status("db", "protect", "-o", "csv", "--postgres",
                                      f"{self.postgres} dbname=managed user={login}")
            for login in ("keeper", "analyst"))

        self.assertEqual((status, denied), (0, 4), output)
        self.assertRegex(output, "(?s)advisory locks.*files of analyst: set temp_file_limit.*\nanalyst,none,8\n")

    def start_pooler(self):
        """Returns what a connection string needs to go through it. PgBouncer does not run as root."""
        folder, port = pathlib.Path(self.chain.dir, "pg"), free_port()
        (folder / "users").write_text('"tributary" ""\n')
        (folder / "pooler.ini").write_text(
            f"[databases]\ntributary = host={folder}\n[pgbouncer]\n"
            f"listen_addr = 127.0.0.1\nlisten_port = {port}\nunix_socket_dir =\npool_mode = transaction\n"
            f"auth_type = trust\nauth_file = {folder}/users\nignore_startup_parameters = options\n")
        pooler = subprocess.Popen([f"{TOP}/deploy/postgres.sh", "run", self.chain.dir, PGBOUNCER,
                                   folder / "pooler.ini"])
        self.addCleanup(pooler.wait)
        self.addCleanup(pooler.kill)
        return f"host=127.0.0.1 port={port}"

    @unittest.skipUnless(shutil.which(PGBOUNCER), "PgBouncer is not installed")
    def test_a_pooler_is_refused_and_the_doctor_names_it(self):
        pooler, hq = self.start_pooler(), self.chain.hq()
        config = pathlib.Path(hq["config"])
        wait_until(lambda: "a pooler such as PgBouncer" in self.migrate(pooler)[1])
        self.chain.kill(hq)
        self.addCleanup(self.chain.start, hq)
        self.addCleanup(config.write_text, config.read_text())
        config.write_text(config.read_text().replace(self.postgres, f"{self.postgres} {pooler}"))

        daemon = subprocess.Popen(self.chain.command(hq), stderr=subprocess.DEVNULL)
        self.addCleanup(daemon.wait)
        self.addCleanup(daemon.kill)

        wait_until(lambda: any(f["state"] == "problem" and "a pooler such as PgBouncer" in str(f)
                               for f in self.examine("--hq", hq["url"], token=hq["token"]).values()))
