/* Checks HQ's tag of the member code that came with a want. Called by wants_pin.c, and for a new PIN
 * by hq/io/cards.
 *
 *   read the credential stamp ──> compare the tag ──> the try and the code's use commit ──> done
 *
 * An online order has no tag, because HQ has stored its authorisation. So only the last step remains. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/pickup.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/members/member_pass.h"
#include "hq/io/wants/hq_wants_private.h"
#include "hq/io/wants/wants_code.sql.h"

#define NUMBER_BYTES 24
/* trib.use_code() remembers a code for longer than this. */
#define QUEUED_CODE_MS (INT64_C(30) * 24 * 3600 * 1000)

struct code_check {
	struct book_op op;
	struct wants_asked asked;
	enum member_code_prefix prefix;
	struct pin_verdict verdict;
	void (*done)(void *ctx, const struct pin_verdict *v);
	void *ctx;
	char account[2 * ACCOUNT_ID_BYTES + 1], numbers[6][NUMBER_BYTES]; /* the op borrows them */
};

int64_t hq_wants_code_limit(const char *account_type)
{
	return rules_account_type(tier_review_rules(hq_wants.h), account_type)->code_limit;
}

/* Only a refund or a cancel wants a whole lot of value. */
static bool may_serve(enum member_code_prefix prefix, const Trib__V1__Want *w)
{
	if (w->card_ask != NULL)
		return prefix == MEMBER_CODE_NEW_PIN &&
		       w->card_ask->action == TRIB__V1__CARD_ACTION__CARD_NEW_PIN;
	return prefix == MEMBER_CODE_PAY &&
	       (w->unit != TRIB__V1__UNIT__UNIT_VALUE || w->lot == 0 || w->is_part);
}

struct wants_code hq_wants_open_code(const struct hq_stream *s, const Trib__V1__Want *w)
{
	bool is_queued = w->queued_order != NULL;
	const struct pin_try of = { .account = is_queued ? w->card.data : w->account.data,
				    .holder = holder_of(s->node, s->incarnation),
				    .want = w->id,
				    .queued_order = w->queued_order,
				    .queued_amount = w->queued_amount };
	int64_t now_ms = hq_wall_ms(), shown_ms = is_queued ? w->queued_ms : now_ms;
	struct wants_code opened = { .amount = w->code_amount };
	struct member_code code;

	if (w->code_order != NULL)
		snprintf(opened.order_no, sizeof(opened.order_no), "%s", w->code_order);
	if (w->is_authorized)
		opened.made_s = online_order_key(w->code_order);
	else if (strcmp(s->code, "ONLINE") != 0 &&
		 pin_unseal_code(&hq_wants.h->keys, &of, w->code.data, &code) == 0 &&
		 may_serve(code.prefix, w) && now_ms - shown_ms < QUEUED_CODE_MS &&
		 member_code_is_fresh(&code, shown_ms / 1000, &opened.made_s))
		opened.tag = code.hq_tag;
	return opened;
}

static bool is_queued(const struct wants_asked *a)
{
	return a->queued_order[0] != '\0';
}

static void end(struct code_check *x, int err)
{
	x->done(x->ctx, err == 0 ? &x->verdict : NULL);
	free(x);
}

static void on_refused(int revents, void *ctx)
{
	(void)revents;
	end(ctx, 0);
}

static void on_rows(struct book_op *op, const PGresult *rows)
{
	struct code_check *x = op->ctx;

	x->verdict.found = (enum pin_found)pg_int(rows, 0, 0);
}

static void on_counted(struct book_op *op, int err, const char *message)
{
	(void)message;
	end(op->ctx, err);
}

static const char *number(char ret[NUMBER_BYTES], int64_t n)
{
	snprintf(ret, NUMBER_BYTES, "%lld", (long long)n);
	return ret;
}

static void count(struct code_check *x, bool is_right, int64_t limit)
{
	const struct wants_asked *a = &x->asked;
	const struct hq_stream *s = hq_wants.h->streams[a->stream];
	int64_t shortfall = a->unit == TRIB__V1__UNIT__UNIT_VALUE ? a->shortfall : 0;
	bool needs_grant = shortfall > 0 && a->lot == 0 && !a->takes_less;

	x->op = (struct book_op){
		.on_rows = on_rows, .done = on_counted, .ctx = x, .n_statements = 1
	};
	x->op.statements[0] = (struct book_statement){
		.sql = try_code_sql,
		.n_params = 12,
		.values = { number(x->numbers[0], holder_of(s->node, s->incarnation)),
			    number(x->numbers[1], (int64_t)a->id), is_right ? "t" : "f",
			    x->prefix == MEMBER_CODE_PAY ? "t" : "f", x->account,
			    number(x->numbers[2], a->code.made_s), a->code.order_no,
			    number(x->numbers[3], a->code.amount), number(x->numbers[4], shortfall),
			    needs_grant ? "t" : "f", number(x->numbers[5], limit),
			    is_queued(a) ? "t" : "f" },
		.want_rows = 1,
	};
	if (a->code.made_s < 0)
		x->op.statements[0] = (struct book_statement){
			.sql = try_authorization_sql,
			.n_params = 7,
			.values = { x->account, x->numbers[2], x->numbers[0], a->code.order_no,
				    x->numbers[3], x->numbers[4], needs_grant ? "t" : "f" },
			.want_rows = 1,
		};
	book_submit(hq_wants.h->book, &x->op);
}

static void on_stamp(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct code_check *x = ctx;
	const struct wants_code *sent = &x->asked.code;
	struct member_code code = member_code_of(x->prefix, x->asked.account, sent->made_s);
	uint32_t tag;

	(void)message;
	if (err != 0 || hq_wants.h->is_stopping || pg_null(rows, 0, STAMP_STAMP)) {
		end(x, err);
		return;
	}
	tag = member_pass_tag(&hq_wants.h->keys, pg_text(rows, 0, STAMP_STAMP), &code,
			      sent->made_s);
	count(x, tag == sent->tag, hq_wants_code_limit(pg_text(rows, 0, STAMP_ACCOUNT_TYPE)));
}

void hq_wants_try_code(const struct wants_asked *asked, enum member_code_prefix prefix,
		       void (*done)(void *ctx, const struct pin_verdict *v), void *ctx)
{
	struct code_check *x = xmalloc(sizeof(*x));

	*x = (struct code_check){ .asked = *asked,
				  .prefix = prefix,
				  .verdict.found = is_queued(asked) ? PIN_MISSING : PIN_REFUSED,
				  .done = done,
				  .ctx = ctx };
	sodium_bin2hex(x->account, sizeof(x->account), asked->account, ACCOUNT_ID_BYTES);
	if (asked->code.made_s < 0)
		count(x, true, 0);
	else if (asked->code.tag == 0) /* the core is still in its step */
		ev_once(hq_wants.h->loop, -1, 0, 0., on_refused, x);
	else
		db_query(hq_wants.h->live, stamp_sql, 1, (const char *const[]){ x->account },
			 on_stamp, x);
}
