#include "hq/io/db/rule_rows.h"

#include <stdlib.h>

#include "common/io/log.h"
#include "hq/io/clock.h"
#include "common/io/pg/sqltext.h"

/* For free(). SQL's NULL, and a row that is not there, are empty. */
static ProtobufCBinaryData bytes_of(const PGresult *rows, int row, int col)
{
	ProtobufCBinaryData b = { 0 };

	if (row < PQntuples(rows) && !pg_null(rows, row, col) &&
	    pg_bytes_dup(rows, row, col, &b.data, &b.len) < 0)
		abort(); /* the column is a bytea */
	return b;
}

static void compile(struct hqd *h, struct published_rules *p, const PGresult *rows, int row)
{
	ProtobufCBinaryData set = bytes_of(rows, row, RULE_ROWS_SIGNED),
			    source = bytes_of(rows, row, RULE_ROWS_SOURCE);
	char err[RULES_ERROR_BYTES];
	struct rule_version compiled;
	struct log_value v;
	int r = rule_sets_compile(p->version, set, source, h->keys.sign_pub, &compiled, err);

	if (r == ERR_FULL)
		abort();
	p->is_lost = r < 0;
	if (p->is_lost)
		log_event(LOG_LEVEL_CRITICAL, "rules_lost", "version=%llu why=%s",
			  (unsigned long long)p->version, log_quote(&v, err));
	else
		rule_sets_keep(&h->rule_sets, p, &compiled, hq_wall_ms());
	free(set.data);
	free(source.data);
}

void rule_rows_load_one(struct hqd *h, uint64_t version, const PGresult *rows)
{
	compile(h, rule_sets_find(&h->rule_sets, version), rows, 0);
}

void rule_rows_load(struct hqd *h, const PGresult *rows)
{
	for (int i = 0; i < PQntuples(rows); i++) {
		const struct published_rules row = {
			.version = (uint64_t)pg_int(rows, i, RULE_ROWS_VERSION),
			.starts_s = pg_int(rows, i, RULE_ROWS_STARTS_S),
			.effective_ms = pg_int(rows, i, RULE_ROWS_EFFECTIVE_MS),
			.is_in_parts = pg_bool(rows, i, RULE_ROWS_IS_IN_PARTS),
			.is_from_file = pg_bool(rows, i, RULE_ROWS_IS_FROM_FILE)
		};
		struct published_rules *p = rule_sets_add(&h->rule_sets, &row);
		ProtobufCBinaryData set;

		if (h->rules_version < p->version)
			h->rules_version = p->version;
		if (pg_null(rows, i, RULE_ROWS_SIGNED) || p->compiled.set != NULL)
			continue;
		compile(h, p, rows, i);
		if (p->is_in_parts)
			continue;
		set = bytes_of(rows, i, RULE_ROWS_SIGNED);
		free(h->plain_rules.data);
		h->plain_rules = set;
		h->plain_version = p->version;
	}
	/* A number that a store has got is never given again, even if its row is gone. */
	for (uint32_t i = 0; i < h->n_streams; i++) {
		if (h->rules_version < h->streams[i]->rules.sent)
			h->rules_version = h->streams[i]->rules.sent;
	}
}
