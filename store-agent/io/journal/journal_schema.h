/* Lists what each release adds to the journal, for journal_set_up.c. */
#ifndef TRIB_STORE_JOURNAL_SCHEMA_H
#define TRIB_STORE_JOURNAL_SCHEMA_H

#include <sqlite3.h>
#include <stdbool.h>

#include "entry.pb-c.h"

/* Rows that a version after the baseline keeps beside the entries, and that can be made from the
 * entries. An upgrade writes them for all entries that a program of an earlier version has written. */
struct journal_derived_row {
	int since; /* the first version whose program writes the row with its entry */
	const char *sql;
	bool (*bind)(sqlite3_stmt *put, const Trib__V1__Entry *e); /* false: e has no such row */
};

extern const char *const journal_versions[]; /* as in struct sqlite_schema */
extern const struct journal_derived_row journal_derived_rows[]; /* the last one has no `sql` */

#endif
