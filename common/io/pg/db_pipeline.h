/* Lets short reads on a connection of db.h share one round trip and one transaction. PostgreSQL then takes its locks
 * and sets up PL/pgSQL's expressions once for all, and finds its code in the CPU's caches. */
#ifndef TRIB_IO_DB_PIPELINE_H
#define TRIB_IO_DB_PIPELINE_H

#include "common/io/pg/db.h"

/* As db_query_prepared(), for a query that writes nothing. It is sent together with such queries that directly follow
 * it. If one of them fails, those after it run again, so each has its own outcome.
 *
 * It waits up to gather_ms for others, but only if queries were sent together in the last second, and no other kind
 * of query waits. */
void db_query_pipelined(struct db *d, int gather_ms, const char *sql, int n_params,
			const char *const *values, db_callback cb, void *ctx);

#endif
