/* Admin API: shows what closing an account would pay, and proposes to close it. Called by gate.c. */
#include <string.h>

#include "common/io/date.h"
#include "hq/api/gate.h"
#include "hq/io/approvals/card_proposals.h"
#include "hq/io/cards/payouts.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"

/* The proposal's terms are the preview, so its MAC covers all that the approver sees. */
static void answer(struct call *c, const struct payout_result *r)
{
	const struct payout_sums *s = &r->sums;
	char account[ACCOUNT_TEXT_BYTES];
	json_t *terms = json_pack(
		"{s:s, s:s, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:I}", "cause",
		call_text(c, "cause"), "day", call_text(c, "day"), "amount",
		(json_int_t)payout_amount(s), "for_balance", (json_int_t)s->for_balance,
		"for_packages", (json_int_t)s->for_packages, "for_memberships",
		(json_int_t)s->for_memberships, "voided_value", (json_int_t)s->voided_value,
		"voided_points", (json_int_t)s->voided_points, "voided_coupons",
		(json_int_t)s->voided_coupons, "voided_days", (json_int_t)s->voided_days,
		"expired_principal", (json_int_t)s->expired_principal);

	account_format(r->account, account);
	if (call_has(c, "expected_amount")) {
		sqljson_set(terms, json_pack("{s:s}", "to", call_text(c, "to")));
		api_propose_instead(c->req, &closing_proposals, account, terms,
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
		call_refuse(c, CODE_NOT_FOUND, "account", NULL, NULL);
		break;
	case PAYOUT_RECOVERING:
		api_refuse(c->req, HQ_ERROR_ACCOUNT_RECOVERING);
		break;
	case PAYOUT_IN_OLD_SYSTEM:
		call_refuse(c, CODE_IN_OLD_SYSTEM, "account", NULL, NULL);
		break;
	case PAYOUT_REPEATED:
	case PAYOUT_ACCOUNT_CLOSED:
	case PAYOUT_NOTHING_LEFT:
		api_refuse(c->req, HQ_ERROR_ACCOUNT_CLOSED);
		break;
	case PAYOUT_TOO_MANY_LOTS:
		api_refuse(c->req, HQ_ERROR_TOO_MANY_LOTS);
		break;
	case PAYOUT_BOOKS_DIFFER:
	case PAYOUT_PART_OF_USE:
	case PAYOUT_NO_TOP_UPS:
		api_refuse(c->req, HQ_ERROR_LOTS_DIFFER);
		break;
	case PAYOUT_STRANDED:
		api_refuse_with(c->req, HQ_ERROR_VALUE_STRANDED, r->holder);
		break;
	case PAYOUT_OFFLINE:
		api_refuse_with(c->req, HQ_ERROR_HOLDER_OFFLINE, r->holder);
		break;
	case PAYOUT_AMOUNT_DIFFERS:
		api_refuse(c->req, HQ_ERROR_AMOUNT_DIFFERS);
		break;
	}
}

/* Serves both calls. Only the proposal has `expected_amount`. */
void call_close_account(struct call *c)
{
	static char any[] = "cash"; /* no amount depends on the tender */
	struct payout_request r = { .day = hq_today(),
				    .is_by_merchant = call_is(c, "cause", "merchant"),
				    .tender.type = any,
				    .has_amount = call_has(c, "expected_amount"),
				    .amount = call_int(c, "expected_amount"),
				    .done = on_previewed,
				    .ctx = c };
	char day[DATE_TEXT_BYTES];

	memcpy(r.account, call_account(c, "account"), sizeof(r.account));
	date_format(r.day, day);
	call_set_text(c, "day", day);
	cards_pay_out(c->h, &r);
}
