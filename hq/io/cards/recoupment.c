/* The worker that takes back what HQ has handed out twice after a restore (MD23). It goes through the open exceptions
 * `granted_twice` in passes. schema/operation/recoupment.sql computes the amounts.
 *
 *   read ──> nothing is due, or the account has nothing left ──> the recoupment ends
 *    ^   ├──> the pool has enough ──> the entry `recouped` ──┐
 *    │   └──> stores hold it: recall, and go on to the next exception; another pass follows
 *    └──────────────────────────────────────────────────────────┘ */
#include <stdlib.h>

#include "common/io/log.h"
#include "hq/core/adjustment.h"
#include "hq/io/cards/cards_private.h"
#include "hq/io/streams.h"

/* The pause between two passes doubles. A recall ends with it, so that none empties a store after the recoupment. */
#define PAUSE_MIN_MS 1000u
#define PAUSE_MAX_MS 60000u

enum { /* of trib.next_recoupment() */
	EXCEPTION,
	ACCOUNT,
	OF_LOT,
	ROOT,
	IS_RECOVERING,
	DUE_PRINCIPAL,
	DUE_BONUS,
	HOLDER,
	LOT,
	PRINCIPAL,
	BONUS,
	TERMS /* the first of five */
};

static struct {
	struct card_job job;
	int64_t after; /* the last exception that this pass has dealt with */
	int64_t exception; /* that the job has read; 0: none */
	bool is_any_left; /* for another pass */
	uint32_t pause_ms;
} pass; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run };

/* Leave the job's exception to the next pass. */
static void put_off(void)
{
	pass.after = pass.exception;
	pass.is_any_left = true;
}

static void recall(const PGresult *rows, const uint8_t *root, struct card_batch *b)
{
	int64_t lot = pg_int(rows, 0, OF_LOT);

	for (int i = 0; i < PQntuples(rows); i++) {
		int32_t holder = (int32_t)pg_int(rows, i, HOLDER);
		struct hq_stream *s = holder > 0 ? streams_find(b->h, holder_node(holder),
								holder_incarnation(holder)) :
						   NULL;

		if (s != NULL && cards_reach_of(b->h, s, root) == CANCEL_IN_REACH)
			cards_recall(b, s, root,
				     lot > 0 ? TRIB__V1__UNIT__UNIT_VALUE :
					       TRIB__V1__UNIT__UNIT_POINTS,
				     pg_null(rows, 0, TERMS) ? 0 : lot, pass.pause_ms);
	}
}

static void take(const PGresult *rows, struct card_batch *b)
{
	Trib__V1__Recouped body = TRIB__V1__RECOUPED__INIT;
	uint8_t account[ACCOUNT_ID_BYTES], root[ACCOUNT_ID_BYTES];
	struct amounts change = { .bonus = -pg_int(rows, 0, DUE_BONUS) };
	Trib__V1__LotTerms terms;
	struct adjustment a;
	Trib__V1__Decision d;
	Trib__V1__Entry e;

	if (pg_uuid(rows, 0, ACCOUNT, account) < 0 || pg_uuid(rows, 0, ROOT, root) < 0)
		abort(); /* the columns have that type */
	body.account = (ProtobufCBinaryData){ sizeof(account), account };
	body.lot = pg_int(rows, 0, OF_LOT);
	*(body.lot > 0 ? &change.principal : &change.points) = -pg_int(rows, 0, DUE_PRINCIPAL);
	cards_begin_entry(b, root, &d, &e);
	e.body_case = TRIB__V1__ENTRY__BODY_RECOUPED;
	e.recouped = &body;
	adjustment_begin(&a, &change, INT64_MAX, &e);
	for (int i = 0; i < PQntuples(rows); i++)
		adjustment_offer(&a, (int32_t)pg_int(rows, i, HOLDER),
				 pg_null(rows, i, LOT) ? body.lot : pg_int(rows, i, LOT),
				 pg_int(rows, i, PRINCIPAL), pg_int(rows, i, BONUS));
	if (adjustment_judge(&a) == ADJUSTMENT_RECALL) {
		recall(rows, root, b);
		put_off();
		return;
	}
	/* If the value is scattered over too many lots, the next entry takes the rest. */
	e.effects[0]->terms = cards_read_terms(rows, 0, TERMS, body.lot, &terms);
	(void)cards_add_entry(b, &e);
}

static void decide(void *, const PGresult *rows, struct card_batch *b)
{
	if (PQntuples(rows) == 0) {
		b->err = ERR_NOT_FOUND;
		return;
	}
	pass.exception = pg_int(rows, 0, EXCEPTION);
	if (pg_bool(rows, 0, IS_RECOVERING))
		put_off();
	else if (pg_int(rows, 0, DUE_PRINCIPAL) + pg_int(rows, 0, DUE_BONUS) > 0)
		take(rows, b);
	else
		down_op_numbers(b->op, "SELECT trib.end_recoupment($1::int8)", 1, &pass.exception);
}

static void end_pass(void)
{
	double next_s = pass.is_any_left ? pass.pause_ms / 1000. : WORKER_UNTIL_WOKEN;

	pass.after = 0;
	pass.is_any_left = false;
	pass.pause_ms = 2 * pass.pause_ms < PAUSE_MAX_MS ? 2 * pass.pause_ms : PAUSE_MAX_MS;
	worker_done(&worker, next_s);
}

static void on_done(void *, int err, const char *message)
{
	struct log_value v;

	if (err != 0 && err != ERR_NOT_FOUND) {
		log_event(LOG_LEVEL_WARNING, "recoupment_put_off", "why=%s",
			  log_quote(&v, message));
		put_off();
	}
	if (pass.exception == 0)
		end_pass();
	else
		worker_done(&worker, 0.);
}

static void run(void *ctx)
{
	struct hqd *h = ctx;

	pass.exception = 0;
	if (!streams_may_decide(h) || recovery_is_restored(h->recovery)) {
		worker_done(&worker, WORKER_UNTIL_WOKEN);
		return;
	}
	pass.job = (struct card_job){ .sql = "SELECT * FROM trib.next_recoupment($1::int8)",
				      .param = json_integer(pass.after),
				      .is_bulk = true,
				      .decide = decide,
				      .done = on_done };
	cards_submit(h, &pass.job);
}

void recoupment_wake(struct hqd *h)
{
	pass.pause_ms = PAUSE_MIN_MS;
	if (h->recovery->was_restored)
		worker_wake(&worker, &h->workers, 0.);
}
