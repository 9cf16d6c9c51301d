"""Changes a copy of this tree as the next release might, by the recipes in ledger.md and operation/upgrades.md of
docs/internals:

* The journal gets the column `account.note`, and the table `sale_index` with a row for each sale of an account.
* The spool gets the column `item.note`.
* There is the entry kind `note`, which a till writes with the request NOTE.
"""

import pathlib
import re

NOTE = ("POST", "/v1/stock", {"action": "delivery", "lines": [{"sku": "X", "qty": 1000}], "reason": "note"})
NOTE_KIND = 63
JOURNAL, SPOOL = "store-agent/io/journal/", "relay/io/spool/"


class Changes:
    """The files of the next release that differ from those in the folder `top`."""

    def __init__(self, top):
        self.top, self.files = pathlib.Path(top), {}

    def read(self, name):
        return self.files.get(name) or (self.top / name).read_text("utf-8")

    def replace(self, name, pattern, text):
        self.files[name], n = re.subn(pattern, text, self.read(name), count=1)
        assert n == 1, f"{name} no longer has {pattern}: update {__file__}"

    def add_version(self, source, meson, include):
        """List another schema file in a daemon's source and build. Returns its version."""
        n = len(re.findall(r'#include "\w*schema\w*\.(?:sql\.h|inc)"', self.read(source))) + 1
        self.replace(source, r"\tNULL,\n", rf'#include "{include.format(n)}"\n,\g<0>')
        self.replace(meson, r"\['schema'[^]]*", rf"\g<0>, 'schema_{n}'")
        return n

    def set_version(self, version):
        self.replace("meson.build", r"\n  version: '.*'", f"\n  version: '{version}'")

    def extend_journal(self):
        schema = JOURNAL + "journal_schema.c"
        n = self.add_version(schema, "store-agent/meson.build", "schema_{}.sql.h")
        insert = '"INSERT INTO sale_index (account, seq) VALUES (?1, ?2)"'
        self.files[f"{JOURNAL}schema_{n}.sql"] = (
            "ALTER TABLE account ADD COLUMN note TEXT;\n"
            "CREATE TABLE sale_index (seq INTEGER PRIMARY KEY, account BLOB NOT NULL) STRICT;\n")
        self.replace(schema, r"const struct journal_derived_row .*", rf"""
            static bool bind_sale(sqlite3_stmt *put, const Trib__V1__Entry *e)
            {{
                sqlite3_bind_blob64(put, 1, e->account.data, e->account.len, SQLITE_STATIC);
                sqlite3_bind_int64(put, 2, (int64_t)e->seq);
                return e->has_account && e->body_case == TRIB__V1__ENTRY__BODY_SALE;
            }}
            \g<0> {{ {n}, {insert}, bind_sale }},""")
        self.replace(JOURNAL + "journal_internal.h", r"X\(BEGIN,", rf"X(SALE_PUT, {insert}) \g<0>")
        self.replace(JOURNAL + "journal_append.c", r"\n\tFAULT_POINT\(\"store.mid_append\"\);", r"""
            if (r == 0 && x->account != NULL && x->entry->body_case == TRIB__V1__ENTRY__BODY_SALE) {
                st = journal_statement(j, JOURNAL_SALE_PUT);
                journal_bind_blob(st, 1, x->account->id, ACCOUNT_ID_BYTES);
                journal_bind_int(st, 2, (int64_t)x->at.seq);
                r = journal_write(j, st);
            }\g<0>""")

    def extend_spool(self):
        n = self.add_version(SPOOL + "spool.c", "relay/meson.build", "relay_schema_{}.inc")
        self.files[f"{SPOOL}schema_{n}.sql"] = "ALTER TABLE item ADD COLUMN note TEXT;\n"

    def add_kind(self):
        self.replace("proto/entry.proto", r" *CertificateIssued certificate_issued =",
                     rf"Stock note = {NOTE_KIND};\n\g<0>")
        self.replace("common/core/ledger/kinds.h", r"X\(CERTIFICATE_ISSUED,", r"X(NOTE, note) \g<0>")
        self.replace("common/core/ledger/stock.c", "const struct entry_kind kind_stock =",
                     r'const struct entry_kind kind_note = { .is_from_store = true };\n\g<0>')
        self.replace("common/core/ledger/kinds.c", "k == &kind_stock", r"\g<0> || k == &kind_note")
        self.replace("store-agent/core/agent_verbs.c", r"x->e->stock = x->c->stock;", r"""\g<0>
            if (x->c->stock->reason != NULL && strcmp(x->c->stock->reason, "note") == 0) {
                x->e->body_case = TRIB__V1__ENTRY__BODY_NOTE;
                return CODE_OK;
            }""")
        self.replace("store-agent/core/agent_verbs.c", "\n#include", r"\n#include <string.h>\g<0>")
        newest = max(self.top.glob("migrations/*.sql"))
        self.files[f"migrations/{int(newest.name[:4]) + 1:04}_notes.sql"] = (
            f"INSERT INTO trib.kind VALUES ({NOTE_KIND}, 'note');\n")

    def crash_after(self, seconds):
        """The agent dies so many seconds after each start."""
        self.replace("store-agent/daemon.c", r"\tdisk_start\(s\);", rf"\g<0>\n\talarm({seconds});")
        self.replace("store-agent/daemon.c", "#include <stdlib.h>", r"\g<0>\n#include <unistd.h>")

    def write(self):
        for name, text in self.files.items():
            (self.top / name).write_text(text, "utf-8")


def changes(top, version):
    """The Changes that make the next release of the tree in `top`."""
    made = Changes(top)
    made.set_version(version)
    made.extend_journal()
    made.extend_spool()
    made.add_kind()
    return made
