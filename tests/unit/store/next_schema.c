/* The journal of a made-up release that is RELEASES_AHEAD of this tree. Linked in place of
 * journal_schema.c, it gives an agent that upgrades a journal and catches up after a rollback. */
#include "store-agent/io/journal/journal_schema.h"

#pragma GCC diagnostic ignored "-Woverlength-strings"

const char *const journal_versions[] = {
#include "schema.sql.h"
	,
	("ALTER TABLE account ADD COLUMN note TEXT;"
	 "CREATE TABLE sale_index (seq INTEGER PRIMARY KEY) STRICT"),
#if RELEASES_AHEAD > 1
	"ALTER TABLE lane ADD COLUMN note TEXT",
#endif
	NULL,
};

static bool bind_sale(sqlite3_stmt *put, const Trib__V1__Entry *e)
{
	sqlite3_bind_int64(put, 1, (int64_t)e->seq);
	return e->body_case == TRIB__V1__ENTRY__BODY_SALE;
}

const struct journal_derived_row journal_derived_rows[] = {
	{ 2, "INSERT INTO sale_index (seq) VALUES (?1)", bind_sale },
	{ 0 },
};
