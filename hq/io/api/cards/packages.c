/* Admin API: cancels a package. Called by gate.c. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/money.h"
#include "common/io/package_json.h"
#include "hq/io/api/gate.h"
#include "hq/io/approvals/card_proposals.h"
#include "hq/io/db/sqljson.h"

static void reply_done(struct http_request *req, const struct cancel_result *r, const char *account)
{
	const struct cancel_terms *t = &r->request->terms;
	json_t *answer = json_pack("{s:s}", "account", account);

	sqljson_set(answer, package_proposal_terms(r));
	if (t->to == TENDER_KIND_STORED_VALUE && r->payout_store[0] != '\0')
		sqljson_set(answer, json_pack("{s:s, s:o}", "payout_store", r->payout_store,
					      "payout_txn", package_txn(t->lot, r->payout_store)));
	api_reply(req, 200, answer);
}

static void on_cancelled(void *req, const struct cancel_result *r)
{
	char account[ACCOUNT_TEXT_BYTES];

	if (r->is_recovering) {
		api_refuse(req, HQ_ERROR_BOOKS_UNVERIFIED);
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

static void read_path(struct body_scope *s, const struct http_match *m, struct cancel_request *r)
{
	char *end;

	if (account_parse(m->arg[0], r->account) < 0)
		body_fail(s, "account", CODE_BAD_VALUE,
			  "an account is named by 26 characters of base32");
	errno = 0;
	r->terms.lot = strtoll(m->arg[1], &end, 10);
	if (errno != 0 || *end != '\0' || r->terms.lot < 1)
		body_fail(s, "lot", CODE_BAD_VALUE,
			  "must be the `lot` of one of the account's packages");
}

static void read_terms(struct body_scope *s, struct cancel_terms *t)
{
	static const char *const causes[] = { "customer", "merchant", NULL };
	const char *to = body_text(s, "to", BODY_OPTIONAL, &(struct body_text){ 1, 32, BODY_NAME });

	t->is_by_merchant = body_word(s, "cause", BODY_REQUIRED, causes) == 1;
	t->amount = body_int(s, "expected_amount", BODY_REQUIRED, 0, AMOUNT_MAX, 0);
	t->to = to != NULL ? tender_parse(to) : TENDER_KIND_STORED_VALUE;
	if (t->to == TENDER_NONE)
		body_fail(
			s, "to", CODE_BAD_VALUE,
			"must be one of stored_value, cash, bank_card, alipay, wechat, unionpay, other");
}

void api_cancel_package(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	bool is_for_page = api_is_for_crm(req);
	struct cancel_request r = { .needs_approval = is_for_page || api_needs_approval(req),
				    .quota = is_for_page ? "page_packages" : "cancelled_packages",
				    .done = on_cancelled,
				    .ctx = req };
	const char *reason;
	struct json_body b;

	api_open_body(req, &b);
	read_path(&b.top, m, &r);
	read_terms(&b.top, &r.terms);
	if (is_for_page && r.terms.is_by_merchant)
		body_fail(&b.top, "cause", CODE_BAD_VALUE,
			  "trib-crm cancels only for the customer's cause");
	if (is_for_page && r.terms.to != TENDER_KIND_STORED_VALUE)
		body_fail(&b.top, "to", CODE_BAD_VALUE, "trib-crm cancels only onto the card");
	reason = api_body_reason(&b);
	if (api_check_body(req, &b)) {
		snprintf(r.by, sizeof(r.by), "%s", api_who(req));
		snprintf(r.reason, sizeof(r.reason), "%s", reason);
		cards_cancel_package(h, &r);
	}
	body_finish(&b);
}
