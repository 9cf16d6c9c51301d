/* Admin API: cancels a package. Called by gate.c. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/package_json.h"
#include "hq/api/gate.h"
#include "hq/io/approvals/card_proposals.h"
#include "hq/io/db/sqljson.h"

static void reply_done(struct http_request *req, const struct cancel_result *r, const char *account)
{
	const struct cancel_terms *t = &r->request->terms;
	json_t *answer = json_pack("{s:s}", "account", account);

	sqljson_set(answer, package_proposal_terms(r));
	if (t->to == TENDER_KIND_STORED_VALUE && r->payout_store[0] != '\0' &&
	    (r->to_balance == 0 || r->to_balance < t->amount))
		sqljson_set(answer, json_pack("{s:s, s:o}", "payout_store", r->payout_store,
					      "payout_txn", package_txn(t->lot, r->payout_store)));
	api_reply(req, 200, answer);
}

static void on_cancelled(void *req, const struct cancel_result *r)
{
	char account[ACCOUNT_TEXT_BYTES];

	if (r->is_recovering) {
		api_refuse(req, HQ_ERROR_ACCOUNT_RECOVERING);
		return;
	}
	if (r->err != 0) {
		api_reply_failed(req, r->err, r->message);
		return;
	}
	account_format(r->account, account);
	switch (r->verdict) {
	case CANCEL_READY:
	case CANCEL_REPEATED:
		reply_done(req, r, account);
		break;
	case CANCEL_NEEDS_QUOTA:
	case CANCEL_NEEDS_APPROVAL:
		if (api_is_for_crm(req))
			api_refuse_with(req, HQ_ERROR_QUOTA_USED_UP, r->request->quota);
		else
			api_propose_instead(req, &package_proposals, account,
					    package_proposal_terms(r), r->request->reason);
		break;
	case CANCEL_UNKNOWN:
		api_refuse(req, HQ_ERROR_UNKNOWN_PACKAGE);
		break;
	case CANCEL_NOTHING_LEFT:
		api_refuse(req, HQ_ERROR_NO_USES_LEFT);
		break;
	case CANCEL_STORE_PAYS:
		api_refuse_with(req, HQ_ERROR_STORE_PAYS_OUT, r->payout_store);
		break;
	case CANCEL_STRANDED:
		api_refuse_with(req, HQ_ERROR_PACKAGE_STRANDED, r->holder);
		break;
	case CANCEL_RECALL:
	case CANCEL_OFFLINE:
		api_refuse_with(req, HQ_ERROR_PACKAGE_OFFLINE, r->holder);
		break;
	case CANCEL_AMOUNT_DIFFERS:
		api_refuse(req, HQ_ERROR_AMOUNT_DIFFERS);
		break;
	}
}

/* The contract lets trib-crm cancel only for the customer's cause, and only onto the card. */
void call_cancel_package(struct call *c)
{
	bool is_for_page = api_is_for_crm(c->req);
	struct cancel_request r = { .needs_approval = is_for_page || api_needs_approval(c->req),
				    .quota = is_for_page ? "page_packages" : "cancelled_packages",
				    .done = on_cancelled,
				    .ctx = c->req };

	memcpy(r.account, call_account(c, "account"), sizeof(r.account));
	r.terms.lot = strtoll(call_text(c, "lot"), NULL, 10);
	r.terms.is_by_merchant = call_is(c, "cause", "merchant");
	r.terms.amount = call_int(c, "expected_amount");
	r.terms.to = tender_parse(call_text(c, "to"));
	snprintf(r.by, sizeof(r.by), "%s", call_text(c, "caller"));
	snprintf(r.reason, sizeof(r.reason), "%s", call_text(c, "reason"));
	cards_cancel_package(c->h, &r);
}
