/* Lists the statements that book one group of ingest, in the order in which the writer runs them.
 *
 * Their text is in book_sql.sql. Most parameters are arrays, so one statement handles all entries
 * of the group. */
#ifndef TRIB_HQ_BOOK_SQL_H
#define TRIB_HQ_BOOK_SQL_H

#include "hq/core/ingest.h"
#include "hq/io/db/pg_array.h"

struct book_sql {
	const char *name;
	const char *sql;
	/* Fill the parameters; false when the group has nothing for this statement. */
	bool (*fill)(const struct ingest_group *g, struct pg_params *p);
};
extern const struct book_sql book_sqls[];
extern const size_t book_n_sqls;
extern const size_t book_facts_sql; /* index in book_sqls; if it adds rows, facts are due */
extern const size_t book_membership_sql, book_savings_sql; /* the same */
extern const size_t book_transit_sql; /* index in book_sqls; if it runs, facts are due */
extern const size_t book_issue_sql; /* index in book_sqls; with several rows, facts are due */

/* The statements from book_facts_sql to this index all make facts due if they add rows. */
extern const size_t book_cards_sql;

#endif
