/* Lists the statements that book one group of ingest, in the order in which the writer runs them.
 *
 * Their text is in book_sql.sql. Most parameters are arrays, so one statement handles all entries
 * of the group. */
#ifndef TRIB_HQ_BOOK_SQL_H
#define TRIB_HQ_BOOK_SQL_H

#include "hq/core/ingest.h"
#include "hq/io/db/pg_array.h"

/* Which result of a statement shows that it has made facts due. */
enum book_facts {
	BOOK_FACTS_NEVER,
	BOOK_FACTS_ALWAYS,
	BOOK_FACTS_IF_ROWS, /* it has added or returned a row */
	BOOK_FACTS_IF_SEVERAL_ROWS,
};

struct book_sql {
	const char *name;
	const char *sql;
	/* Fill the parameters; false when the group has nothing for this statement. */
	bool (*fill)(const struct ingest_group *g, struct pg_params *p);
	enum book_facts facts;
};
extern const struct book_sql book_sqls[];
extern const size_t book_n_sqls;

#endif
