/* The statements that book one group of ingest, in their order. Their parameters are arrays. */
#ifndef TRIB_HQ_BOOK_SQL_H
#define TRIB_HQ_BOOK_SQL_H

#include "hq/core/ingest.h"
#include "hq/io/db/pg_array.h"

/* The first statements on each of the two writing connections: a lock, and settings. */
extern const char book_first_session_sql[], book_second_session_sql[];
extern const char book_settings_sql[]; /* the settings alone */

struct book_sql {
	const char *name;
	const char *sql;
	/* Fill the parameters; false when the group has nothing for this statement. */
	bool (*fill)(const struct ingest_group *g, struct pg_params *p);
};
extern const struct book_sql book_sqls[];
extern const size_t book_n_sqls;
extern const size_t book_facts_sql; /* index in book_sqls; if it adds rows, facts are due */
extern const size_t book_transit_sql; /* index in book_sqls; if it runs, facts are due */

extern const size_t book_cards_sql; /* the same as of book_facts_sql holds for all up to this one */

#endif
