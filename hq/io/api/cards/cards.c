/* Admin API: changes a card, and merges accounts. Called by gate.c. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "hq/io/api/api.h"
#include "hq/io/api/gate.h"
#include "hq/io/approvals/card_proposals.h"
#include "hq/io/cards/cards.h"
#include "hq/io/streams.h"

static void propose(const struct api_call *c, const struct card_result *r)
{
	char account[ACCOUNT_TEXT_BYTES];

	account_format(r->account, account);
	api_propose_instead(c->req, proposals_kind(card_action_name(r->request->action)), account,
			    card_proposal_terms(c->h, r->request, r->card), r->request->reason);
}

static void reply_stored(struct http_request *req, const uint8_t *id)
{
	char account[ACCOUNT_TEXT_BYTES];

	if (id == NULL) {
		api_reply_stored(
			req, json_pack("{s:n}", "account"),
			"账目中目前没有这个卡号，请核对是否输错。",
			" The books do not know this card number at present, so check that it is right.");
		return;
	}
	account_format(id, account);
	api_reply_stored(req, json_pack("{s:s}", "account", account),
			 "在此之前，门店仍可受理该卡在本店持有的余额。",
			 " Until then, stores still accept the card for the value that they hold.");
}

static void on_changed(void *ctx, const struct card_result *r)
{
	struct card_refusal no = card_refusal_of(r->outcome);
	struct api_call *c = ctx;

	if (r->err != 0)
		api_reply_failed(c->req, r->err, r->message);
	else if (r->outcome == CARD_NEEDS_SUPPORT)
		propose(c, r);
	else if (r->outcome == CARD_INTO_UNKNOWN)
		api_reply_error(c->req, CODE_UNKNOWN_ACCOUNT, "into", NULL);
	else if (no.code != CODE_OK)
		api_reply_error(c->req, no.code, no.param,
				json_pack("{s:s*}", "detail", no.detail));
	else if (r->request->is_stored)
		reply_stored(c->req, r->account);
	else
		api_reply_account(c->h, c->req, r->account);
	free(c);
}

static void submit(struct hqd *h, struct http_request *req, struct card_request *r,
		   const char *reason)
{
	snprintf(r->by, sizeof(r->by), "%s", api_who(req));
	snprintf(r->reason, sizeof(r->reason), "%s", reason);
	r->needs_approval = api_needs_approval(req);
	r->is_stored = r->action == TRIB__V1__CARD_ACTION__CARD_BLOCK && !streams_may_decide(h);
	r->done = on_changed;
	r->ctx = api_call_create(h, req);
	cards_change(h, r);
}

/* ret must hold bounds.max characters. */
static void read_text(struct json_body *b, const char *name, enum body_need need,
		      struct body_text bounds, char *ret)
{
	const char *text = body_text(&b->top, name, need, &bounds);

	snprintf(ret, bounds.max + 1, "%s", text != NULL ? text : "");
}

static void read_number(struct json_body *b, const char *name, enum body_need need, char *ret)
{
	read_text(b, name, need, (struct body_text){ 1, CARD_NO_MAX, BODY_PRINTABLE }, ret);
	body_check_card(&b->top, name, ret);
}

static bool read_account(struct json_body *b, const char *name, enum body_need need, uint8_t *ret)
{
	char text[CARD_NO_MAX + 1];

	read_text(b, name, need, (struct body_text){ 1, CARD_NO_MAX, BODY_PRINTABLE }, text);
	if (text[0] != '\0' && account_parse(text, ret) < 0)
		body_fail(&b->top, name, CODE_BAD_VALUE,
			  "an account is named by 26 characters of base32");
	return text[0] != '\0';
}

static void change(struct hqd *h, struct http_request *req, Trib__V1__CardAction action)
{
	struct card_request r = { .action = action };
	const char *reason;
	struct json_body b;
	bool has_account;

	api_open_body(req, &b);
	has_account = read_account(&b, "account", BODY_OPTIONAL, r.account);
	read_number(&b, "card_no", has_account ? BODY_OPTIONAL : BODY_REQUIRED, r.card_no);
	if (has_account && r.card_no[0] != '\0')
		body_fail(&b.top, "account", CODE_BAD_VALUE, "give either account or card_no");
	if (action <= TRIB__V1__CARD_ACTION__CARD_REPLACE) {
		read_text(&b, "card_last4", BODY_OPTIONAL,
			  (struct body_text){ 1, 4, BODY_PRINTABLE }, r.last4);
		read_text(&b, "card_id", BODY_OPTIONAL,
			  (struct body_text){ sizeof(r.card_id) - 1, sizeof(r.card_id) - 1,
					      BODY_NAME },
			  r.card_id);
	}
	if (action == TRIB__V1__CARD_ACTION__CARD_NEW_PIN)
		read_text(&b, "new_pin", BODY_REQUIRED,
			  (struct body_text){ PIN_MIN, PIN_MAX, BODY_DIGITS }, r.new_pin);
	else if (action >= TRIB__V1__CARD_ACTION__CARD_REPLACE)
		read_number(&b, "new_card_no", BODY_REQUIRED, r.other_card_no);
	reason = api_body_reason(&b);
	if (api_check_body(req, &b))
		submit(h, req, &r, reason);
	sodium_memzero(r.new_pin, sizeof(r.new_pin));
	body_finish(&b);
}

void api_card_block(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	change(h, req, TRIB__V1__CARD_ACTION__CARD_BLOCK);
}

void api_card_unblock(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	change(h, req, TRIB__V1__CARD_ACTION__CARD_UNBLOCK);
}

void api_card_replace(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	change(h, req, TRIB__V1__CARD_ACTION__CARD_REPLACE);
}

void api_card_link(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	change(h, req, TRIB__V1__CARD_ACTION__CARD_LINK);
}

void api_card_pin(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	change(h, req, TRIB__V1__CARD_ACTION__CARD_NEW_PIN);
}

void api_merge_account(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct card_request r = { .action = TRIB__V1__CARD_ACTION__CARD_MERGE };
	char account[ACCOUNT_TEXT_BYTES], into[ACCOUNT_TEXT_BYTES];
	const char *reason;
	struct json_body b;

	api_open_body(req, &b);
	(void)read_account(&b, "into", BODY_REQUIRED, r.into);
	reason = api_body_reason(&b);
	if (account_parse(m->arg[0], r.account) < 0 ||
	    memcmp(r.account, r.into, sizeof(r.into)) == 0)
		body_fail(&b.top, "account", CODE_BAD_VALUE,
			  "must be an account, and another one than `into`");
	account_format(r.account, account);
	account_format(r.into, into);
	if (!api_check_body(req, &b))
		;
	else if (api_needs_approval(req))
		api_propose_instead(req, &merge_proposals, account,
				    json_pack("{s:s}", "into", into), reason);
	else
		submit(h, req, &r, reason);
	body_finish(&b);
}
