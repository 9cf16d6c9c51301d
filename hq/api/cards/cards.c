/* Admin API: changes a card, merges accounts, and transfers between them. Called by gate.c. */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "hq/api/cards/accounts.h"
#include "hq/api/gate.h"
#include "hq/io/approvals/card_proposals.h"
#include "hq/io/cards/cards.h"
#include "hq/io/streams.h"
#include "hq/api/cards/cards.sql.h"

static void reply_stored(struct call *c, const char *account)
{
	json_t *about = json_pack("{s:s?}", "account", account);

	if (account == NULL)
		api_reply_stored(
			c->req, about, "账目中目前没有这个卡号，请核对是否输错。",
			" The books do not know this card number at present, so check that it is right.");
	else
		api_reply_stored(
			c->req, about, "在此之前，门店仍可受理该卡在本店持有的余额。",
			" Until then, stores still accept the card for the value that they hold.");
}

static void refuse_offline(struct call *c, const char *store)
{
	char zh[128 + STORE_CODE_MAX], en[128 + STORE_CODE_MAX];

	snprintf(zh, sizeof(zh), "持有剩余次数或小票的门店 %s 离线或没有回应，请稍后再办", store);
	snprintf(en, sizeof(en),
		 "store %s has the uses or the receipt, and is offline: try again later", store);
	call_refuse(c, CODE_TRANSFER_REFUSED, NULL, zh, en);
}

static void on_changed(void *call, const struct card_result *r)
{
	struct card_refusal no = card_refusal_of(r->outcome);
	char account[ACCOUNT_TEXT_BYTES] = "";
	struct call *c = call;

	if (r->err == 0 && r->account != NULL)
		account_format(r->account, account);
	call_set_text(c, "account", account);
	if (r->err != 0)
		api_reply_failed(c->req, r->err, r->message);
	else if (r->outcome == CARD_NEEDS_SUPPORT)
		api_propose_instead(c->req, proposals_kind(card_action_name(r->request->action)),
				    account,
				    r->transfer != NULL ?
					    transfer_proposal_terms(r) :
					    card_proposal_terms(c->h, r->request, r->card),
				    r->request->reason);
	else if (r->outcome == CARD_EXTENDS_TOO_OFTEN)
		api_refuse_with(c->req, HQ_ERROR_QUOTA_USED_UP, "awards");
	else if (r->outcome == CARD_INTO_UNKNOWN)
		api_reply_error(c->req, CODE_UNKNOWN_ACCOUNT, "into", NULL);
	else if (r->outcome == CARD_MERGE_ABOVE_LIMIT)
		call_refuse(c, no.code, NULL, no.detail_zh, no.detail);
	else if (r->outcome == CARD_HOLDER_OFFLINE && r->holder[0] != '\0')
		refuse_offline(c, r->holder);
	else if (no.code != CODE_OK)
		call_refuse(c, no.code, no.param, no.detail_zh, no.detail);
	else if (call_bool(c, "is_for_page"))
		call_block_for_page(c);
	else if (r->request->is_stored)
		reply_stored(c, r->account != NULL ? account : NULL);
	else
		call_show_account(c);
}

/* An absent argument leaves ret as it is. */
static void copy_text(const struct call *c, const char *name, char *ret, size_t size)
{
	if (call_has(c, name))
		snprintf(ret, size, "%s", call_text(c, name));
}

static void read_pause(const struct call *c, Trib__V1__PauseRequest *ret)
{
	ret->first_day = call_day(c, "first_day", 0);
	ret->last_day = call_day(c, "last_day", 0);
	ret->days = call_has(c, "days") ? (int32_t)call_int(c, "days") : 0;
	ret->tier = call_has(c, "tier") ? (char *)(uintptr_t)call_text(c, "tier") : NULL;
	ret->lot = call_has(c, "lot") ? strtoll(call_text(c, "lot"), NULL, 10) : 0;
}

static void submit(struct call *c, Trib__V1__CardAction action)
{
	struct card_request *r = call_alloc(c, sizeof(*r)); /* so that the PIN is wiped */

	if (call_has(c, "account"))
		memcpy(r->account, call_account(c, "account"), sizeof(r->account));
	if (call_has(c, "into"))
		memcpy(r->into, call_account(c, "into"), sizeof(r->into));
	copy_text(c, "card_no", r->card_no, sizeof(r->card_no));
	copy_text(c, "of_txn", r->of_txn, sizeof(r->of_txn));
	copy_text(c, "card_last4", r->last4, sizeof(r->last4));
	copy_text(c, "card_id", r->card_id, sizeof(r->card_id));
	copy_text(c, "new_card_no", r->other_card_no, sizeof(r->other_card_no));
	copy_text(c, "new_pin", r->new_pin, sizeof(r->new_pin));
	copy_text(c, "caller", r->by, sizeof(r->by));
	copy_text(c, "reason", r->reason, sizeof(r->reason));
	read_pause(c, &r->pause);
	r->action = action;
	r->needs_approval = api_needs_approval(c->req);
	r->is_stored = action == TRIB__V1__CARD_ACTION__CARD_BLOCK && !streams_may_decide(c->h);
	r->done = on_changed;
	r->ctx = c;
	cards_change(c->h, r);
}

/* The contract gives each of these calls its `action`. */
void call_change_card(struct call *c)
{
	Trib__V1__CardAction action = TRIB__V1__CARD_ACTION__CARD_BLOCK;

	for (; !call_is(c, "action", card_action_name(action)); action++)
		assert(action < TRIB__V1__CARD_ACTION__CARD_EXTEND);
	if (call_has(c, "new_pin") && pin_is_weak(call_text(c, "new_pin")))
		call_refuse(c, CODE_BAD_VALUE, "new_pin", PIN_WEAK_ZH, PIN_WEAK_EN);
	else if (call_has(c, "account") != call_has(c, "card_no"))
		submit(c, action);
	else if (call_has(c, "account"))
		call_refuse(c, CODE_BAD_VALUE, "account", "account 和 card_no 只能填写一个",
			    "give either account or card_no");
	else
		call_refuse(c, CODE_MISSING_FIELD, "card_no", "必须填写", "is required");
}

static void on_next_block(struct call *c, const PGresult *rows)
{
	if (PQntuples(rows) == 0) {
		call_reply(c, json_pack("{s:s}", "account", accounts_name(c, "account")));
	} else if (pg_bool(rows, 0, NEXT_BLOCK_FITS)) {
		call_set_text(c, "card_id", pg_text(rows, 0, NEXT_BLOCK_CARD_ID));
		submit(c, TRIB__V1__CARD_ACTION__CARD_BLOCK);
	} else {
		api_refuse_with(c->req, HQ_ERROR_QUOTA_USED_UP, "page_blocks");
	}
}

/* Runs again after each card. A block that is only stored counts as one in trib.cards_of(). */
void call_block_for_page(struct call *c)
{
	call_set(c, "is_for_page", json_true());
	call_query(c, via_actions, STATEMENT(next_block), on_next_block);
}

void call_transfer(struct call *c)
{
	submit(c, TRIB__V1__CARD_ACTION__CARD_TRANSFER);
}

void call_merge_account(struct call *c)
{
	const char *account = accounts_name(c, "account"), *into = accounts_name(c, "into");

	if (strcmp(account, into) == 0)
		call_refuse(c, CODE_BAD_VALUE, "account", "不能与保留账户相同",
			    "must be another account than `into`");
	else if (api_needs_approval(c->req))
		api_propose_instead(c->req, &merge_proposals, account,
				    json_pack("{s:s}", "into", into), call_text(c, "reason"));
	else
		submit(c, TRIB__V1__CARD_ACTION__CARD_MERGE);
}
