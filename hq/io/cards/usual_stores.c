/* The worker that chooses usual stores, and makes refills due. It follows the bookings, so ingest does
 * no work for it. hq/core/refill.h decides.
 *
 *   the entries after trib.refill_cursor ──one op──> trib.account, trib.refill_due, the cursor */
#include <stdlib.h>
#include <string.h>

#include "common/io/config/config.h"
#include "common/io/log.h"
#include "hq/core/refill.h"
#include "hq/io/cards/cards_private.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/streams.h"
#include "hq/io/cards/usual_stores.sql.h"

#define PAUSE_S 0.05 /* between runs while entries are left: ingest may have a backlog too */
#define RETRY_S 5.0

static struct {
	struct hqd *h;
	json_t *changes; /* for trib.save_usual_stores(); owned during a run */
	struct sqltext last_booking;
	bool has_more, has_new_store, has_refill;
} job; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run };

/* Apply the row's entry to *u. Returns whether the entry is a cause of a refill. */
static bool fold_row(const PGresult *rows, int row, struct usual *u)
{
	Trib__V1__Entry *e;
	uint8_t *bytes;
	bool is_cause;
	size_t len;

	if (pg_bytes_dup(rows, row, NEXT_ENTRIES_BYTES, &bytes, &len) < 0)
		return false;
	e = trib__v1__entry__unpack(NULL, len, bytes);
	free(bytes);
	if (e == NULL) /* the books check reports that */
		return false;
	if (pg_bool(rows, row, NEXT_ENTRIES_IS_FOLDED))
		usual_fold(u, e);
	is_cause = refill_is_caused_by(e, u->store);
	trib__v1__entry__free_unpacked(e, NULL);
	return is_cause;
}

/* Whether the account's sums make it worth reading its view for a refill. */
static bool is_short(const PGresult *rows, int row)
{
	const Trib__V1__AccountType *type = rules_account_type(
		tier_review_rules(job.h), pg_text(rows, row, NEXT_ENTRIES_ACCOUNT_TYPE));
	const struct refill_sums sums = {
		.balance = pg_int(rows, row, NEXT_ENTRIES_BALANCE),
		.held = { pg_int(rows, row, NEXT_ENTRIES_HELD_PRINCIPAL),
			  pg_int(rows, row, NEXT_ENTRIES_HELD_BONUS) },
		.pooled = { pg_int(rows, row, NEXT_ENTRIES_POOLED_PRINCIPAL),
			    pg_int(rows, row, NEXT_ENTRIES_POOLED_BONUS) },
		.is_pool_sooner = pg_bool(rows, row, NEXT_ENTRIES_IS_POOL_SOONER),
	};

	return refill_may_be_due(type, &sums);
}

/* Add what the entries of one account change, which begin at the row `first`. Returns the row after them. */
static int add_account(const PGresult *rows, int first)
{
	const char *account = pg_text(rows, first, NEXT_ENTRIES_ACCOUNT);
	const struct usual old = { (int32_t)pg_int(rows, first, NEXT_ENTRIES_USUAL_STORE),
				   (int32_t)pg_int(rows, first, NEXT_ENTRIES_LAST_SELLER),
				   (int32_t)pg_int(rows, first, NEXT_ENTRIES_LAST_GRANTED) };
	int32_t was_named = (int32_t)pg_int(rows, first, NEXT_ENTRIES_NAMED_STORE),
		named = was_named;
	struct usual u = old;
	bool has_cause = false, is_due;
	int row = first;

	while (row < PQntuples(rows) &&
	       strcmp(pg_text(rows, row, NEXT_ENTRIES_ACCOUNT), account) == 0)
		has_cause |= fold_row(rows, row++, &u);
	/* Members who only collect points need no message. */
	if (u.store != old.store || (has_cause && pg_int(rows, first, NEXT_ENTRIES_BALANCE) > 0))
		named = u.store;
	is_due = has_cause && named != 0 && (u.store != old.store || is_short(rows, first));
	job.has_new_store |= named != was_named;
	job.has_refill |= is_due;
	if (is_due || named != was_named || memcmp(&u, &old, sizeof(u)) != 0)
		sqljson_append(job.changes,
			       json_pack("{s:s, s:i, s:i, s:i, s:i, s:b}", "account", account,
					 "old_store", was_named, "store", named, "last_seller",
					 u.last_seller, "last_granted", u.last_granted, "is_due",
					 is_due));
	return row;
}

static int fill(void *ctx, struct down_op *op)
{
	char *changes = sqljson_finish(json_incref(job.changes));

	(void)ctx;
	down_op_keep_plans(op);
	down_op_statement(op, &(struct book_statement){
				      .sql = "SELECT trib.save_usual_stores($1::int8, $2::jsonb)",
				      .n_params = 2,
				      .values = { job.last_booking.data, changes },
				      .want_rows = 1 });
	free(changes);
	return 0;
}

static void fail(int err, const char *message)
{
	struct log_value v;

	if (err == ERR_INVALID) /* other code reports an unreachable database */
		log_event(LOG_LEVEL_WARNING, "usual_stores_failed", "why=%s",
			  log_quote(&v, message));
	worker_fail(&worker, RETRY_S);
}

static void on_saved(void *ctx, int err, const char *message)
{
	(void)ctx;
	json_decref(job.changes);
	sqltext_finish(&job.last_booking);
	if (job.has_new_store)
		facts_send_due(job.h);
	if (job.has_refill)
		refills_wake(job.h);
	if (err != 0)
		fail(err, message);
	else
		worker_done(&worker, job.has_more ? PAUSE_S : WORKER_UNTIL_WOKEN);
}

static void on_entries(void *ctx, int err, const PGresult *rows, const char *message)
{
	if (err != 0) {
		fail(err, message);
		return;
	}
	if (PQntuples(rows) == 0) {
		worker_done(&worker, WORKER_UNTIL_WOKEN);
		return;
	}
	job.changes = json_array();
	job.has_more = pg_bool(rows, 0, NEXT_ENTRIES_HAS_MORE);
	job.has_new_store = job.has_refill = false;
	sqltext_addf(&job.last_booking, "%s", pg_text(rows, 0, NEXT_ENTRIES_LAST_BOOKING));
	for (int row = 0; row < PQntuples(rows) && !pg_null(rows, row, NEXT_ENTRIES_ACCOUNT);)
		row = add_account(rows, row);
	down_background(job.h, fill, on_saved, ctx);
}

static void run(void *ctx)
{
	job.h = ctx;
	if (streams_may_decide(job.h))
		db_query(job.h->tier_reviews, next_entries_sql, 0, NULL, on_entries, NULL);
	else
		worker_done(&worker, WORKER_UNTIL_WOKEN);
}

void usual_stores_wake(struct hqd *h)
{
	worker_wake(&worker, &h->workers, (double)config_int(h->config, "hq", "refill_delay_s"));
}
