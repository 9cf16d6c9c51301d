/* Refunds a top-up or store credit of a closed store from the pool, as that store would have done.
 * Called by exceptions.c.
 *
 *   the top-up ──> its account ──top_up_refund_decide()──> one op: HQ's entry, the pool, the exception's end */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "common/core/ledger/draft.h"
#include "common/core/till/refund_to_card.h"
#include "common/io/xalloc.h"
#include "hq/io/approvals/exceptions.h"
#include "hq/io/approvals/pay_back.sql.h"
#include "hq/io/down/account_view.h"
#include "hq/io/down/own_entries.h"

#define ARENA_BYTES (8u << 20) /* one entry of 64 KiB unpacks to at most 72 times that */

struct paying {
	const struct proposal *p;
	struct receipt of;
	struct account_reader reader;
	Trib__V1__Entry entry;
	char order_no[ORDER_NO_MAX + 1]; /* bills are matched only with entries that have one */
	const char *why; /* it cannot be done; static */
	struct account pool;
	struct lot_record lots[VIEW_MAX_LOTS];
	struct arena arena;
	_Alignas(16) uint8_t memory[ARENA_BYTES];
};

static void end(struct paying *x, int err, const char *message)
{
	if (err == ERR_INVALID)
		x->why = "the lot has changed meanwhile: propose it again";
	if (err != 0 && x->why == NULL)
		proposals_carried_out(NULL, err, NULL, message);
	else
		db_query(x->p->h->decisions, outcome_sql, 2,
			 (const char *const[]){ x->p->subject, x->why }, proposals_carried_out,
			 NULL);
	free(x);
}

static void state_payment(const struct paying *x, struct down_op *op)
{
	struct book_statement s = {
		.sql = "SELECT 1 WHERE trib.pay_back($1, $2, $3, $4, $5, $6, $7, $8, $9)",
		.n_params = 9,
		.values = { x->p->subject, x->p->id },
		.want_rows = 1
	};
	const Trib__V1__RefundTopUp *b = x->entry.refund_top_up;
	int64_t principal = 0, credit = 0;
	char texts[6][24], account[2 * ACCOUNT_ID_BYTES + 1];

	for (size_t i = 0; i < x->entry.n_effects; i++)
		*(x->entry.effects[i]->lot == x->reader.lot ? &principal : &credit) =
			x->entry.effects[i]->principal;
	for (size_t i = 0; i < 6; i++) {
		const int64_t numbers[] = { x->of.refunded, b->amount, x->reader.lot,
					    principal,      -b->bonus, credit };

		snprintf(texts[i], sizeof(texts[i]), "%lld", (long long)numbers[i]);
		s.values[2 + i] = texts[i];
	}
	s.values[8] =
		sodium_bin2hex(account, sizeof(account), x->entry.account.data, ACCOUNT_ID_BYTES);
	down_op_statement(op, &s);
}

static int fill(void *ctx, struct down_op *op)
{
	struct paying *x = ctx;
	struct own_entries own;
	int r;

	own_entries_init(&own, x->p->h);
	r = own_entries_post(&own, &x->entry, &x->why);
	state_payment(x, op);
	own_entries_state(&own, op);
	own_entries_finish(&own);
	return r;
}

static void on_written(void *ctx, int err, const char *message)
{
	struct paying *x = ctx;

	if (err == 0)
		facts_send_due(x->p->h);
	end(x, err, message);
}

static const char *decide(struct paying *x, const struct account_view *view)
{
	const struct till_context t = { .node = x->reader.store, .today = x->reader.today };
	const struct till_context hq = { .node = 0 };
	struct wants_account wanted;
	struct till_facts facts;
	struct account_part part;
	int row = view->first;
	bool is_elsewhere;

	account_view_wanted(view, x->of.entry->account.data, &x->pool, &wanted);
	is_elsewhere = wanted.is_sweep_awaited;
	while (account_view_next(view, &row, &part))
		is_elsewhere |= part.node != 0 && part.wanted > 0;
	if (is_elsewhere) /* it would count as spent */
		return "a part of the top-up is stranded, or another store holds it";
	x->of.lots = x->lots;
	x->of.n_lots = account_view_lots(view, x->lots, VIEW_MAX_LOTS);
	trib__v1__entry__init(&x->entry);
	if (top_up_refund_decide(&t, &x->pool, &x->of,
				 &(struct refund_command){ .is_by_merchant = true }, &x->arena,
				 &x->entry, &facts) != CODE_OK)
		return "nothing of the top-up is left";
	x->entry.refund_top_up->has_of_node = 1;
	x->entry.refund_top_up->of_node = t.node;
	draft_name_receiver(&hq, &x->of, x->entry.refund_top_up->paid_out);
	snprintf(x->order_no, sizeof(x->order_no), "exception-%.20s", x->p->subject);
	x->entry.order_no = x->order_no;
	return NULL;
}

static void on_account(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct paying *x = ctx;
	struct account_view view;
	int at = 0;

	if (err == 0)
		x->why = account_view_at(x->p->h, rows, 0, x->reader.today, &at, &view) ?
				 decide(x, &view) :
				 "its account is unknown";
	if (err == 0 && x->why == NULL)
		down_append(x->p->h, fill, on_written, x);
	else
		end(x, err, message);
}

static void on_top_up(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct paying *x = ctx;
	Trib__V1__Entry *e = NULL;
	uint8_t *bytes = NULL;
	size_t len;

	if (err == 0 && PQntuples(rows) > 0 &&
	    pg_bytes_dup(rows, 0, TOP_UP_BYTES, &bytes, &len) == 0)
		e = trib__v1__entry__unpack(&x->arena.allocator, len, bytes);
	free(bytes);
	x->of.entry = e;
	if (e == NULL || refund_as_top_up(&x->of, &x->arena) < 0 ||
	    x->of.entry->body_case != TRIB__V1__ENTRY__BODY_TOP_UP) {
		end(x, err, message); /* without a row it was done before a restart */
		return;
	}
	(void)!pg_uuid(rows, 0, TOP_UP_ACCOUNT,
		       e->account.data); /* a booked top-up has an account */
	/* The member keeps the points, because the pool collects no debt. */
	for (size_t i = 0; i < x->of.entry->top_up->n_gives; i++)
		x->of.entry->top_up->gives[i]->points = 0;
	x->of.refunded = pg_int(rows, 0, TOP_UP_REFUNDED);
	x->reader = (struct account_reader){ .store = e->node,
					     .needs_lots = true,
					     .unit = TRIB__V1__UNIT__UNIT_VALUE,
					     .lot = lot_id(e->node, e->incarnation, e->seq),
					     .today = account_view_day(x->p->h, 0) };
	account_views_read(x->p->h, (const uint8_t(*)[ACCOUNT_ID_BYTES])e->account.data, &x->reader,
			   1, true, on_account, x);
}

void pay_back_run(const struct proposal *p)
{
	struct paying *x = xcalloc(1, sizeof(*x));

	x->p = p;
	arena_init(&x->arena, x->memory, sizeof(x->memory));
	db_query(p->h->decisions, top_up_sql, 1, &p->subject, on_top_up, x);
}
