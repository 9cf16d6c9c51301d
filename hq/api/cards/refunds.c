/* Admin API: shows what the refund of a sale would put onto its card, and proposes that refund. It also shows
 * what the refund of a top-up would pay. Called by gate.c. */
#include "hq/api/gate.h"
#include "hq/api/reports/transaction_json.h"
#include "hq/io/approvals/card_proposals.h"
#include "hq/io/cards/payouts.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"
#include "hq/api/cards/refunds.sql.h"

/* A proposal has lines only if the user has chosen them. */
static void add_lines(const struct call *c, const struct payout_result *r, json_t *terms)
{
	json_t *lines = transaction_refunded_lines(r->refund_entry->refund, r->sale);

	if (json_array_size(lines) > 0 && (call_has(c, "lines") || !call_has(c, "reason")))
		sqljson_set(terms, json_pack("{s:O}", "lines", lines));
	json_decref(lines);
}

/* The proposal's terms are the preview, so its MAC covers all that the approver sees. */
static void answer(struct call *c, const struct payout_result *r)
{
	const struct sale_refund_sums *s = &r->refund;
	char account[ACCOUNT_TEXT_BYTES];
	json_t *terms = json_pack("{s:s, s:s, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:I}", "txn",
				  call_text(c, "txn"), "store", call_text(c, "store"), "refundable",
				  (json_int_t)s->refundable, "amount", (json_int_t)s->amount,
				  "to_balance", (json_int_t)s->to_balance, "credited",
				  (json_int_t)s->credited, "uses_returned", (json_int_t)s->uses,
				  "coupons_returned", (json_int_t)s->coupons, "points_change",
				  (json_int_t)s->points, "points_waived",
				  (json_int_t)s->points_waived);

	if (s->to_payer > 0)
		sqljson_set(terms,
			    json_pack("{s:I}", "refunded_to_payer", (json_int_t)s->to_payer));
	if (s->saved > 0)
		sqljson_set(terms, json_pack("{s:I}", "saved", (json_int_t)s->saved));
	add_lines(c, r, terms);
	account_format(r->account, account);
	if (call_has(c, "reason")) {
		api_propose_instead(c->req, &refund_proposals, account, terms,
				    call_text(c, "reason"));
	} else {
		sqljson_set(terms, json_pack("{s:s}", "account", account));
		call_reply(c, terms);
	}
}

static void on_previewed(void *ctx, const struct payout_result *r)
{
	struct call *c = ctx;

	if (r->err != 0) {
		api_reply_failed(c->req, r->err, r->message);
		return;
	}
	switch (r->verdict) {
	case PAYOUT_READY:
		answer(c, r);
		break;
	case PAYOUT_UNKNOWN_ACCOUNT:
		call_refuse(c, CODE_NOT_FOUND, "txn", NULL, NULL);
		break;
	case PAYOUT_RECOVERING:
		api_refuse(c->req, HQ_ERROR_ACCOUNT_RECOVERING);
		break;
	case PAYOUT_IN_OLD_SYSTEM:
		call_refuse(c, CODE_IN_OLD_SYSTEM, "txn", NULL, NULL);
		break;
	case PAYOUT_ACCOUNT_CLOSED:
		api_refuse(c->req, HQ_ERROR_RECEIPT_ACCOUNT_CLOSED);
		break;
	case PAYOUT_REPEATED:
	case PAYOUT_AMOUNT_DIFFERS:
	case PAYOUT_NOTHING_LEFT:
		api_refuse(c->req, HQ_ERROR_RECEIPT_EXCEEDED);
		break;
	case PAYOUT_PART_OF_USE:
		if (call_has(c, "lines"))
			call_refuse(
				c, CODE_BAD_VALUE, "lines", "小票没有这一行，或该商品只能整件退款",
				"the receipt has no such line, or its pieces are refunded only whole");
		else
			call_refuse(c, CODE_BAD_VALUE, "amount", "次卡只能整次退回",
				    "a package's uses come back only whole");
		break;
	case PAYOUT_NO_TOP_UPS:
		api_refuse(c->req, HQ_ERROR_SELLER_TAKES_NO_TOP_UPS);
		break;
	case PAYOUT_TOO_MANY_LOTS:
		api_refuse(c->req, HQ_ERROR_TOO_MANY_LOTS);
		break;
	case PAYOUT_BOOKS_DIFFER:
		api_refuse(c->req, HQ_ERROR_LOTS_DIFFER);
		break;
	case PAYOUT_STRANDED:
	case PAYOUT_OFFLINE:
		api_refuse_with(c->req, HQ_ERROR_RECEIPT_OFFLINE, r->holder);
		break;
	}
}

static bool read_sale(const struct call *c, struct payout_sale *ret)
{
	return txn_parse(call_text(c, "txn"), ret->store, &ret->incarnation, &ret->seq) == 0 &&
	       ret->incarnation <= INT32_MAX && ret->seq <= INT64_MAX;
}

static void on_sale(struct call *c, const PGresult *rows)
{
	struct payout_request r = {
		.day = hq_today(), .amount = call_int(c, "amount"), .done = on_previewed, .ctx = c
	};

	action_log_found(c->req, rows, SALE_ACCOUNT);
	cards_read_refund_lines(call_json(c, "lines"), &r.sale);
	if (read_sale(c, &r.sale) && pg_uuid(rows, 0, SALE_ACCOUNT, r.account) == 0)
		cards_pay_out(c->h, &r);
	else
		call_refuse(c, CODE_NOT_FOUND, "txn", NULL, NULL);
}

static void read_entry(struct call *c, struct statement s, call_step *next)
{
	struct payout_sale sale;

	if (!read_sale(c, &sale)) {
		call_refuse(c, CODE_NOT_FOUND, "txn", NULL, NULL);
		return;
	}
	call_set_text(c, "store", sale.store);
	call_set_int(c, "incarnation", sale.incarnation);
	call_set_int(c, "seq", (int64_t)sale.seq);
	call_query_row(c, via_reader, s, next);
}

/* Serves both calls. Only the proposal has a reason. */
void call_refund_sale(struct call *c)
{
	if (call_has(c, "reason") && call_has(c, "amount") == call_has(c, "lines"))
		call_refuse(c, CODE_BAD_VALUE, "amount", "请填写金额或选择商品，二者只能给出一项",
			    "give either an amount or lines");
	else
		read_entry(c, STATEMENT(sale), on_sale);
}

/* ---- a top-up; the call's state is its request ---- */

/* The amount does not depend on who holds the value, so an offline holder is no obstacle here. */
static void on_cause(void *ctx, const struct payout_result *r)
{
	struct call *c = ctx;
	struct payout_request *request = c->state;
	json_int_t amount = payout_amount(&r->sums);

	if (r->err != 0 || (r->verdict != PAYOUT_READY && r->verdict != PAYOUT_NOTHING_LEFT &&
			    r->verdict != PAYOUT_OFFLINE && r->verdict != PAYOUT_STRANDED)) {
		on_previewed(c, r);
	} else if (request->is_by_merchant) {
		call_reply(c, json_pack("{s:O, s:I}", "customer", call_json(c, "customer"),
					"merchant", amount));
	} else {
		call_set_int(c, "customer", amount);
		request->is_by_merchant = true;
		cards_pay_out(c->h, request);
	}
}

static void on_top_up(struct call *c, const PGresult *rows)
{
	static char any[] = "cash"; /* no amount depends on the tender */
	struct payout_request *r = c->state = call_alloc(c, sizeof(*r));

	*r = (struct payout_request){ .day = hq_today(),
				      .tender.type = any,
				      .lot = pg_int(rows, 0, TOP_UP_LOT),
				      .done = on_cause,
				      .ctx = c };
	action_log_found(c->req, rows, TOP_UP_ACCOUNT);
	if (pg_uuid(rows, 0, TOP_UP_ACCOUNT, r->account) == 0)
		cards_pay_out(c->h, r);
	else
		call_refuse(c, CODE_NOT_FOUND, "txn", NULL, NULL);
}

void call_preview_top_up_refund(struct call *c)
{
	read_entry(c, STATEMENT(top_up), on_top_up);
}
