#include "hq/io/db/exception.h"

#include <stdio.h>

#include "common/io/log.h"
#include "hq/io/db/exception.sql.h"

void exception_on_written(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct log_value v;

	(void)ctx;
	(void)rows;
	if (err < 0)
		log_event(LOG_LEVEL_ERROR, "exception_not_written", "message=%s",
			  log_quote(&v, message));
}

void exception_open(struct hqd *h, const char *kind, int32_t store, const char *evidence)
{
	char number[16];
	const char *values[3] = { kind, number, evidence };

	snprintf(number, sizeof(number), "%d", store);
	db_query(h->db, open_exception_sql, 3, values, exception_on_written, NULL);
}
