/* Computes what the reports' sums must have, with the core that their worker uses. Called for each entry by
 * check_journal.c and check_repairs.c, and by check_digests.c.
 *
 * The worker follows the books with a delay, and moves on while a proof is interrupted. So the proof first expects all
 * booked entries, and in the end takes back those that the worker has not reached. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "hq/core/reports/adding.h"
#include "hq/io/check/check_run.h"
#include "hq/io/check/check_sums.sql.h"

/* NULL: the bytes are no valid entry of that position. The reports' worker ignores those too. */
static Trib__V1__Entry *unpack(const void *bytes, size_t len, struct report_ref at)
{
	static struct fold fold; /* too large for the stack */
	Trib__V1__Entry *e = trib__v1__entry__unpack(NULL, len, bytes);
	const char *why;

	if (e == NULL ||
	    (e->node == at.node && e->incarnation == at.incarnation && e->seq == at.seq &&
	     entry_check(e, &why) == 0 && fold_entry(e, &fold, &why) == 0))
		return e;
	trib__v1__entry__free_unpacked(e, NULL);
	return NULL;
}

/* Each refund needs this, so the statement is planned only once. */
Trib__V1__Entry *check_read_entry(struct check_run *c, struct report_ref at)
{
	char numbers[3][24];
	Trib__V1__Entry *e = NULL;
	PGresult *r;

	if (!c->digests.is_prepared) /* if this fails, the call below does too */
		PQclear(PQprepare(c->conn, "entry", entry_bytes_sql, 0, NULL));
	c->digests.is_prepared = true;
	snprintf(numbers[0], sizeof(numbers[0]), "%d", at.node);
	snprintf(numbers[1], sizeof(numbers[1]), "%u", at.incarnation & INT32_MAX);
	snprintf(numbers[2], sizeof(numbers[2]), "%" PRIu64, at.seq & INT64_MAX);
	r = PQexecPrepared(c->conn, "entry", 3,
			   (const char *const[]){ numbers[0], numbers[1], numbers[2] }, NULL, NULL,
			   1);
	if (PQresultStatus(r) != PGRES_TUPLES_OK)
		pg_die(c->conn, "entry");
	if (PQntuples(r) > 0)
		e = unpack(PQgetvalue(r, 0, 0), (size_t)PQgetlength(r, 0, 0), at);
	PQclear(r);
	return e;
}

/* Give the row the key under which its statement in check_digests.sql finds it. False: no digest has this topic.
 * check_shifts.c and check_stock.c compare theirs. */
static bool place(const struct check_run *c, const struct report_key *k, struct check_row *row)
{
	const char *topic = k->topic;

	if (topic == topic_visit) {
		*row = (struct check_row){ "account_sum", "",         k->store, k->day,
					   k->item,       k->account, { 0 } };
		return true;
	}
	if (topic == topic_bought) {
		*row = (struct check_row){
			"account_category", "", 0, 0, k->item, k->account, { 0 }
		};
		return true;
	}
	*row = (struct check_row){ "report_sum", topic, k->store, k->day, k->item, NULL, { 0 } };
	if (topic == topic_time || topic == topic_top_up_time)
		row->item = "";
	if (strcmp(topic, "online_top_up") == 0) {
		row->store = 0;
		return k->store == c->digests.online;
	}
	return !k->has_account && topic != topic_number && topic != topic_shift &&
	       topic != topic_shift_cash && topic != topic_stock && topic != topic_stock_note;
}

static void expect_rows(struct check_run *c, int64_t sign)
{
	for (size_t i = 0; i < growing_n(&c->digests.rows); i++) {
		const struct report_row *x = growing_row(&c->digests.rows, i);
		struct check_row row;

		if (!place(c, &x->key, &row))
			continue;
		for (size_t k = 0; k < REPORT_NUMBERS; k++)
			row.numbers[k] = sign * x->numbers[k];
		check_expect(c, &row);
	}
	growing_clear(&c->digests.rows);
}

static void expect_entry(struct check_run *c, const Trib__V1__Entry *e, int64_t sign)
{
	static struct fold fold;
	struct report_entry x = { .e = e,
				  .fold = &fold,
				  .posting_day = refold_posting_day(&c->refold, e),
				  .is_online = e->node == c->digests.online };
	Trib__V1__Entry *related[REPORT_RELATIONS] = { NULL };
	struct report_ref refs[REPORT_RELATIONS];
	const struct rule_version *rules = NULL;
	const char *why;

	if (fold_entry(e, &fold, &why) < 0)
		return;
	x.day = e->business_day < x.posting_day ? e->business_day : x.posting_day;
	report_refs(e, refs);
	for (size_t i = 0; i < REPORT_RELATIONS && refs[i].seq != 0; i++)
		x.related[i] = related[i] = check_read_entry(c, refs[i]);
	if (report_rules_version(&x) != 0)
		rules = check_find_rules(c, report_rules_version(&x), false);
	x.rules = rules != NULL ? rules->set : NULL;
	report_rows_add(&c->digests.rows, &x);
	expect_rows(c, sign);
	for (size_t i = 0; i < REPORT_RELATIONS; i++)
		trib__v1__entry__free_unpacked(related[i], NULL);
}

void check_sums(struct check_run *c, const Trib__V1__Entry *e)
{
	if (c->digests.is_checked)
		expect_entry(c, e, 1);
}

void check_sums_end(struct check_run *c)
{
	struct pgcursor rows;
	size_t len;

	pgcursor_open(&rows, c->conn, "backlog", "%s", backlog_sql);
	while (pgcursor_next(&rows)) {
		const void *bytes = pgc_bytes(&rows, BACKLOG_BYTES, &len);
		Trib__V1__Entry *e =
			unpack(bytes, len,
			       (struct report_ref){ (int32_t)pgc_int(&rows, BACKLOG_STORE),
						    (uint32_t)pgc_int(&rows, BACKLOG_INCARNATION),
						    (uint64_t)pgc_int(&rows, BACKLOG_SEQ) });

		if (e != NULL)
			expect_entry(c, e, -1);
		trib__v1__entry__free_unpacked(e, NULL);
	}
	pgcursor_close(&rows);
}
