/* Judges a queued order by the time when it was queued (SF7). Called by wants_pin.c.
 *
 *   read the card as it was ──> unused or blocked then ─────────────> done
 *                                 └──> its PIN or member code is tried ──^ */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "common/io/xalloc.h"
#include "hq/io/wants/hq_wants_private.h"
#include "hq/io/wants/wants_queued.sql.h"

struct queued_check {
	struct wants_asked asked;
	void (*done)(void *ctx, const struct pin_verdict *v);
	void *ctx;
};

static void try_pin(const struct queued_check *x, const PGresult *rows)
{
	const struct wants_asked *a = &x->asked;
	const struct hq_stream *s = hq_wants.h->streams[a->stream];
	uint8_t pin_account[ACCOUNT_ID_BYTES];
	const struct pin_question q = {
		.of = { .account = a->card,
			.holder = holder_of(s->node, s->incarnation),
			.want = a->id,
			.queued_order = a->queued_order,
			.queued_amount = a->queued_amount },
		.sealed = pg_bool(rows, 0, QUEUED_CARD_HAS_PIN) ? a->pin : NULL,
		.account = a->account,
		.rows = rows,
		.column = QUEUED_CARD_PIN_SEALED,
		.shortfall = a->shortfall,
		.verifier_account = pin_account,
		.is_earlier_pin = pg_bool(rows, 0, QUEUED_CARD_IS_EARLIER_PIN),
	};

	/* This cannot fail, because the column has that type. */
	(void)!pg_uuid(rows, 0, QUEUED_CARD_PIN_ACCOUNT, pin_account);
	hq_wants_try_pin(&q, x->done, x->ctx);
}

/* PIN_UNCHECKED: that depends on the PIN, or on the bounds for an earlier one. Without a card, only a PIN or a code
 * shows that the member was there. */
static enum pin_found judge_card(const struct wants_asked *a, const PGresult *rows)
{
	if (!pg_null(rows, 0, QUEUED_CARD_REFUSAL))
		return (enum pin_found)pg_int(rows, 0, QUEUED_CARD_REFUSAL);
	if (a->is_code)
		return PIN_UNCHECKED;
	if (pg_bool(rows, 0, QUEUED_CARD_HAS_PIN))
		return a->is_queued_with_pin ? PIN_UNCHECKED : PIN_MISSING;
	if (a->is_queued_by_account)
		return PIN_MISSING;
	return pg_bool(rows, 0, QUEUED_CARD_IS_EARLIER_PIN) ? PIN_UNCHECKED : PIN_RIGHT;
}

static void on_card(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct queued_check *x = ctx;
	struct pin_verdict v = { 0 };

	(void)message;
	if (err != 0 || hq_wants.h->is_stopping)
		x->done(x->ctx, NULL);
	else if ((v.found = judge_card(&x->asked, rows)) != PIN_UNCHECKED)
		x->done(x->ctx, &v);
	else if (x->asked.is_code)
		hq_wants_try_code(&x->asked, MEMBER_CODE_PAY, x->done, x->ctx);
	else
		try_pin(x, rows);
	free(x);
}

void hq_wants_try_queued(const struct wants_asked *asked,
			 void (*done)(void *ctx, const struct pin_verdict *v), void *ctx)
{
	char account[2 * ACCOUNT_ID_BYTES + 1], card[2 * ACCOUNT_ID_BYTES + 1], at[24];
	struct queued_check *x = xmalloc(sizeof(*x));

	*x = (struct queued_check){ *asked, done, ctx };
	sodium_bin2hex(account, sizeof(account), asked->account, ACCOUNT_ID_BYTES);
	sodium_bin2hex(card, sizeof(card), asked->card, ACCOUNT_ID_BYTES);
	snprintf(at, sizeof(at), "%lld", (long long)asked->queued_ms);
	db_query(hq_wants.h->live, queued_card_sql, 4,
		 (const char *const[]){ account, card, asked->is_queued_by_account ? "f" : "t",
					at },
		 on_card, x);
}
