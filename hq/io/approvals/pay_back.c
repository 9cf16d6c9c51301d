/* Refunds a top-up or store credit of a closed store or of ONLINE, as that store would have done, or a transferred
 * package. Called by exceptions.c.
 *
 *   the exception ──> its top-up: lot and tender ──cards_pay_out()──> the proposal's outcome */
#include <stdio.h>
#include <stdlib.h>

#include "common/core/ledger/draft.h"
#include "common/core/till/refund_to_card.h"
#include "common/core/till/refund_to_payer.h"
#include "common/io/xalloc.h"
#include "hq/io/approvals/exceptions.h"
#include "hq/io/approvals/pay_back.sql.h"
#include "hq/io/cards/payouts.h"
#include "hq/io/clock.h"

#define ARENA_BYTES (8u << 20) /* one entry of 64 KiB unpacks to at most 72 times that */

struct claim {
	const struct proposal *p;
	struct arena arena;
	_Alignas(16) uint8_t memory[ARENA_BYTES];
};

static void on_paid(void *ctx, const struct payout_result *r)
{
	struct claim *x = ctx;

	if (r->err != 0)
		proposals_carried_out(NULL, r->err, NULL, r->message);
	else
		db_query(x->p->h->decisions, outcome_sql, 2,
			 (const char *const[]){ x->p->subject, cards_payout_failure(r->verdict) },
			 proposals_carried_out, NULL);
	free(x);
}

/* The money goes back through its payment, except for ONLINE's: what a gateway can refund needs no claim. Nor does
 * a transferred package's, whose payment was the giver's. */
static Trib__V1__Tender tender_of(const struct receipt *of, bool is_by_bank)
{
	static const struct till_context hq;
	static char bank_card[] = "bank_card";
	Trib__V1__Tender t = TRIB__V1__TENDER__INIT;

	t.type = is_by_bank ? bank_card : of->entry->top_up->tender;
	if (!is_by_bank) {
		t.payment_ref = of->entry->top_up->payment_ref;
		t.amount = of->entry->top_up->paid; /* at most */
		draft_name_receiver(&hq, of, &t);
		refund_to_payer_mark(of, hq_today(), &t);
	}
	return t;
}

static void on_top_up(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct claim *x = ctx;
	const struct proposal *p = x->p;
	struct payout_request r = { .exception = p->subject,
				    .proposal = p->id,
				    .reason = p->reason,
				    .done = on_paid,
				    .ctx = x };
	struct receipt of = { 0 };
	uint8_t *bytes = NULL;
	size_t len;

	if (err == 0 && PQntuples(rows) > 0 &&
	    pg_bytes_dup(rows, 0, TOP_UP_BYTES, &bytes, &len) == 0)
		of.entry = trib__v1__entry__unpack(&x->arena.allocator, len, bytes);
	free(bytes);
	if (of.entry == NULL || refund_as_top_up(&of, &x->arena) < 0 ||
	    of.entry->body_case != TRIB__V1__ENTRY__BODY_TOP_UP ||
	    pg_uuid(rows, 0, TOP_UP_ACCOUNT, r.account) < 0) {
		/* Without a row, it was done before a restart. */
		on_paid(x, &(struct payout_result){ .err = err, .message = message });
		return;
	}
	r.lot = lot_id(of.entry->node, of.entry->incarnation, of.entry->seq);
	r.is_by_merchant = pg_bool(rows, 0, TOP_UP_IS_BY_MERCHANT);
	r.tender = tender_of(&of, pg_bool(rows, 0, TOP_UP_IS_BY_BANK));
	snprintf(r.by, sizeof(r.by), "%s, %s", p->proposed_by, p->approved_by);
	cards_pay_out(p->h, &r);
}

void pay_back_run(const struct proposal *p)
{
	struct claim *x = xcalloc(1, sizeof(*x));

	x->p = p;
	arena_init(&x->arena, x->memory, sizeof(x->memory));
	db_query(p->h->decisions, top_up_sql, 1, &p->subject, on_top_up, x);
}
