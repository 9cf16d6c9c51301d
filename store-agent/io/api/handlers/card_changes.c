/* POST /v1/cards/block, unblock, replace, link, merge, transfer, pin and phone: a manager changes a card.
 * POST /v1/coupons/claim asks HQ in the same way. routes.c calls them. */
#include <stdio.h>

#include "common/core/till/coupon.h"
#include "common/io/member/member_record.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/routes.h"

static const struct body_text card_text = { 1, CARD_NO_MAX, BODY_PRINTABLE };
static const struct body_text order_no = { 1, ORDER_NO_MAX, BODY_PRINTABLE };

/* Nobody knows the number of a lost card, so its account may stand for it. */
static void read_lost_card(struct command_reader *r)
{
	static const struct body_text last4 = { 1, 4, BODY_PRINTABLE };

	command_card(r);
	r->command.card.last4 = command_text(r, &r->body.top, "card_last4", BODY_OPTIONAL, &last4);
}

static struct command_reader *begin(struct call *call, Trib__V1__CardAction action,
				    bool may_be_lost)
{
	struct command_reader *r = command_begin(call, AGENT_VERB_CHANGE_CARD, NULL);
	struct agent_command *c = &r->command;

	c->key = NULL; /* HQ knows a repeat by its order number */
	c->card.action = action;
	c->card.is_shown = !may_be_lost;
	if (may_be_lost)
		read_lost_card(r);
	else
		c->card_no = command_text(r, &r->body.top, "card_no", BODY_REQUIRED, &card_text);
	if (action == TRIB__V1__CARD_ACTION__CARD_BLOCK)
		return r;
	c->card.order_no = command_text(r, &r->body.top, "order_no", BODY_REQUIRED, &order_no);
	command_pin(r);
	c->card.has_pin = r->pin[0] != '\0';
	return r;
}

static void finish_with_card(struct command_reader *r, const char *name)
{
	r->command.card.other_card_no =
		command_text(r, &r->body.top, name, BODY_REQUIRED, &card_text);
	body_check_card(&r->body.top, name, r->command.card.other_card_no);
	command_finish(r);
}

void handle_card_block(struct call *call)
{
	command_finish(begin(call, TRIB__V1__CARD_ACTION__CARD_BLOCK, true));
}

void handle_card_unblock(struct call *call)
{
	command_finish(begin(call, TRIB__V1__CARD_ACTION__CARD_UNBLOCK, false));
}

void handle_card_replace(struct call *call)
{
	struct command_reader *r = begin(call, TRIB__V1__CARD_ACTION__CARD_REPLACE, true);

	r->command.card.is_shown = command_bool(r, &r->body.top, "old_card_shown");
	finish_with_card(r, "new_card_no");
}

void handle_card_link(struct call *call)
{
	finish_with_card(begin(call, TRIB__V1__CARD_ACTION__CARD_LINK, false), "new_card_no");
}

static void read_other_pin(struct command_reader *r, const char *name, enum body_need need)
{
	const char *text = body_text(&r->body.top, name, need,
				     &(struct body_text){ PIN_MIN, PIN_MAX, BODY_DIGITS });

	snprintf(r->other_pin, sizeof(r->other_pin), "%s", text != NULL ? text : "");
}

void handle_card_merge(struct call *call)
{
	struct command_reader *r = begin(call, TRIB__V1__CARD_ACTION__CARD_MERGE, false);

	read_other_pin(r, "into_pin", BODY_OPTIONAL);
	finish_with_card(r, "into_card_no");
}

void handle_card_transfer(struct call *call)
{
	static const struct body_text txn = { 1, TXN_TEXT_BYTES - 1, BODY_PRINTABLE };
	struct command_reader *r = begin(call, TRIB__V1__CARD_ACTION__CARD_TRANSFER, true);
	const char *into = command_text(r, &r->body.top, "into_account", BODY_OPTIONAL, &card_text);
	uint8_t parsed[ACCOUNT_ID_BYTES];

	r->command.card.is_shown = r->command.card_no != NULL;
	r->command.card.into_account = into;
	r->command.card.of_txn = command_text(r, &r->body.top, "of_txn", BODY_REQUIRED, &txn);
	if (into != NULL && account_parse(into, parsed) < 0)
		body_refuse(&r->body.top, "into_account", CODE_BAD_VALUE, "不是有效的账户编号",
			    "is no account's id");
	if (into != NULL)
		command_finish(r);
	else
		finish_with_card(r, "into_card_no");
}

void handle_card_pin(struct call *call)
{
	struct command_reader *r = begin(call, TRIB__V1__CARD_ACTION__CARD_NEW_PIN, true);

	r->command.card.is_shown = r->command.card_no != NULL;
	read_other_pin(r, "new_pin", BODY_REQUIRED);
	if (pin_is_weak(r->other_pin))
		body_refuse(&r->body.top, "new_pin", CODE_BAD_VALUE, PIN_WEAK_ZH, PIN_WEAK_EN);
	command_finish(r);
}

/* The number stays out of the fingerprint, which HQ keeps for ever. HQ compares it itself. */
void handle_card_phone(struct call *call)
{
	static const struct body_text typed = { MEMBER_PHONE_MIN, MEMBER_PHONE_TYPED_MAX,
						BODY_ANY };
	struct command_reader *r = begin(call, TRIB__V1__CARD_ACTION__CARD_NEW_PHONE, true);
	char checked[MEMBER_PHONE_MAX + 1];

	r->command.card.is_shown = r->command.card_no != NULL;
	r->command.card.phone = body_text(&r->body.top, "phone", BODY_REQUIRED, &typed);
	member_read_phone(&r->body.top, checked);
	command_finish(r);
}

void handle_coupon_claim(struct call *call)
{
	static const struct body_text code = { 1, COUPON_TYPED_MAX, BODY_ANY };
	struct command_reader *r = command_begin(call, AGENT_VERB_CHANGE_CARD, NULL);
	struct agent_command *c = &r->command;

	c->key = NULL; /* as for a change */
	c->card.action = TRIB__V1__CARD_ACTION__CARD_CLAIM_COUPON;
	command_card(r);
	c->card.order_no = command_text(r, &r->body.top, "order_no", BODY_REQUIRED, &order_no);
	c->card.coupon_code = command_text(r, &r->body.top, "code", BODY_REQUIRED, &code);
	command_finish(r);
}
