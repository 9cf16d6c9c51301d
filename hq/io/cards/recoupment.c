/* The worker that takes back what HQ has handed out twice after a restore (MD23). It goes through trib.recoupment in
 * passes. schema/operation/recoupment.sql computes the amounts.
 *
 *   read ──> nothing is due, or the account has nothing left ──> the recoupment ends
 *        ├──> the pool has some ──> the entry `recouped`; read again
 *        └──> stores hold it: recall, and go on to the next one; another pass follows
 *
 * The entry has no note, like the `made_good` that it undoes. After another restore the recalled value is in the pool
 * again, and fills the gap by itself. A recovered entry would then take the amount a second time. */
#include <stdlib.h>

#include "common/io/log.h"
#include "hq/core/adjustment.h"
#include "hq/io/cards/cards_private.h"
#include "hq/io/streams.h"

#define LOOK_S 5.0 /* between two passes while all holders are offline */

/* The pause after a pass with recalls doubles. A recall ends with it, so that none empties a store afterwards. */
#define PAUSE_MIN_MS 1000u
#define PAUSE_MAX_MS 60000u

enum { /* of trib.next_recoupment() */
	EXCEPTION,
	OF_SEQ,
	OF_LOT,
	ROOT,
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
	bool has_recalled;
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

/* Recall from each holder in reach that has some of what is lacking. A recall cannot name principal or bonus. */
static void recall(const PGresult *rows, const struct adjustment *a, struct card_batch *b)
{
	int64_t lot = pg_int(rows, 0, OF_LOT);
	const uint8_t *account = a->e->account.data;

	for (int i = 0; i < PQntuples(rows); i++) {
		int32_t holder = (int32_t)pg_int(rows, i, HOLDER);
		struct hq_stream *s = holder > 0 ? streams_find(b->h, holder_node(holder),
								holder_incarnation(holder)) :
						   NULL;
		bool can_help = (a->lacking.principal + a->lacking.points > 0 &&
				 pg_int(rows, i, PRINCIPAL) > 0) ||
				(a->lacking.bonus > 0 && pg_int(rows, i, BONUS) > 0);

		if (s == NULL || !can_help || cards_reach_of(b->h, s, account) != CANCEL_IN_REACH)
			continue;
		cards_recall(b, s, account,
			     lot > 0 ? TRIB__V1__UNIT__UNIT_VALUE : TRIB__V1__UNIT__UNIT_POINTS,
			     pg_null(rows, 0, TERMS) ? 0 : lot, pass.pause_ms);
		pass.has_recalled = true;
	}
}

/* Take what the pool has, or else recall. A package must keep whole uses, so it gives all at once. */
static void take(const PGresult *rows, struct card_batch *b)
{
	Trib__V1__Recouped body = TRIB__V1__RECOUPED__INIT;
	struct amounts change = { .bonus = -pg_int(rows, 0, DUE_BONUS) };
	int64_t lot = pg_int(rows, 0, OF_LOT);
	uint8_t root[ACCOUNT_ID_BYTES];
	Trib__V1__LotTerms terms;
	struct adjustment a;
	Trib__V1__Decision d;
	Trib__V1__Entry e;

	if (pg_uuid(rows, 0, ROOT, root) < 0)
		abort(); /* the column has that type */
	*(lot > 0 ? &change.principal : &change.points) = -pg_int(rows, 0, DUE_PRINCIPAL);
	cards_begin_entry(b, root, &d, &e);
	body.of_seq = (uint64_t)pg_int(rows, 0, OF_SEQ);
	e.body_case = TRIB__V1__ENTRY__BODY_RECOUPED;
	e.recouped = &body;
	adjustment_begin(&a, &change, INT64_MAX, &e);
	for (int i = 0; i < PQntuples(rows); i++)
		adjustment_offer(&a, (int32_t)pg_int(rows, i, HOLDER),
				 pg_null(rows, i, LOT) ? lot : pg_int(rows, i, LOT),
				 pg_int(rows, i, PRINCIPAL), pg_int(rows, i, BONUS));
	if (e.n_effects == 0 ||
	    (!pg_null(rows, 0, TERMS) && adjustment_judge(&a) != ADJUSTMENT_READY)) {
		recall(rows, &a, b);
		put_off();
		return;
	}
	e.effects[0]->terms = cards_read_terms(rows, 0, TERMS, lot, &terms);
	(void)cards_add_entry(b, &e);
}

static void decide(void *, const PGresult *rows, struct card_batch *b)
{
	if (PQntuples(rows) == 0)
		return;
	pass.exception = pg_int(rows, 0, EXCEPTION);
	if (pg_int(rows, 0, DUE_PRINCIPAL) + pg_int(rows, 0, DUE_BONUS) > 0)
		take(rows, b);
	else
		down_op_numbers(b->op, "SELECT trib.end_recoupment($1::int8)", 1, &pass.exception);
}

static void end_pass(void)
{
	double next_s = pass.is_any_left ? LOOK_S : WORKER_UNTIL_WOKEN;

	if (pass.has_recalled) {
		next_s = pass.pause_ms / 1000.;
		pass.pause_ms = 2 * pass.pause_ms < PAUSE_MAX_MS ? 2 * pass.pause_ms : PAUSE_MAX_MS;
	} else {
		pass.pause_ms = PAUSE_MIN_MS;
	}
	pass.after = 0;
	pass.is_any_left = pass.has_recalled = false;
	worker_done(&worker, next_s);
}

static void on_done(void *, int err, const char *message)
{
	struct log_value v;

	if (err != 0) {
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
				      .needs_no_note = true,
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
