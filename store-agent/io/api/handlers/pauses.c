/* POST /v1/cards/pause, resume and extend: a manager asks HQ to change the days of an account's
 * memberships and packages. routes.c calls them. */
#include "common/core/ledger/pause.h"
#include "common/io/date.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/routes.h"

/* 0: the request has no such day. */
static int32_t read_day(struct command_reader *r, const char *name)
{
	static const struct body_text date = { 1, DATE_TEXT_BYTES, BODY_PRINTABLE };
	const char *text = command_text(r, &r->body.top, name, BODY_OPTIONAL, &date);
	int32_t day = 0;

	if (text != NULL && (date_parse(text, &day) < 0 || day < 1))
		body_refuse(&r->body.top, name, CODE_BAD_VALUE, "必须是日期，如 2027-06-01",
			    "must be a date, such as 2027-06-01");
	return day;
}

static void handle(struct call *call, Trib__V1__CardAction action)
{
	static const struct body_text order_no = { 1, ORDER_NO_MAX, BODY_PRINTABLE };
	static const struct body_text tier = { 1, ACCOUNT_TYPE_MAX - 1, BODY_ANY };
	struct command_reader *r = command_begin(call, AGENT_VERB_CHANGE_CARD, NULL);
	Trib__V1__PauseRequest *p = &r->command.card.pause;
	struct body_scope *top = &r->body.top;

	r->command.key = NULL; /* HQ knows a repeat by its order number */
	r->command.card.action = action;
	command_card(r);
	r->command.card.order_no = command_text(r, top, "order_no", BODY_REQUIRED, &order_no);
	trib__v1__pause_request__init(p);
	if (action != TRIB__V1__CARD_ACTION__CARD_EXTEND) {
		p->first_day = read_day(r, "first_day");
		p->last_day = read_day(r, "last_day");
	}
	p->days = (int32_t)command_int(
		r, top, "days",
		action == TRIB__V1__CARD_ACTION__CARD_EXTEND ? BODY_REQUIRED : BODY_OPTIONAL, 1,
		PAUSE_MAX_DAYS, 0);
	if (action != TRIB__V1__CARD_ACTION__CARD_RESUME) {
		p->tier = (char *)(uintptr_t)command_text(r, top, "tier", BODY_OPTIONAL, &tier);
		p->lot = command_lot(r, top);
	}
	command_finish(r);
}

void handle_card_pause(struct call *call)
{
	handle(call, TRIB__V1__CARD_ACTION__CARD_PAUSE);
}

void handle_card_resume(struct call *call)
{
	handle(call, TRIB__V1__CARD_ACTION__CARD_RESUME);
}

void handle_card_extend(struct call *call)
{
	handle(call, TRIB__V1__CARD_ACTION__CARD_EXTEND);
}
