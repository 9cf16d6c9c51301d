/* POST /v1/points/redemptions: takes points for an item; routes.c calls it. */
#include "common/core/money.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/journal/journal_stock.h"
#include "store-agent/io/turn/store.h"

void handle_redemptions(struct call *call)
{
	static const struct body_text item = { 1, 64, BODY_ANY };
	struct command_reader *r = command_begin(call, AGENT_VERB_REDEMPTION, answer_of_redemption);
	struct body_scope *top = &r->body.top;

	command_order_no(r, BODY_REQUIRED);
	command_card(r);
	r->command.redemption.is_by_catalog = call->who.is_counter;
	r->command.redemption.points =
		command_int(r, top, "points", call->who.is_counter ? BODY_OPTIONAL : BODY_REQUIRED,
			    1, AMOUNT_MAX, 0);
	r->command.redemption.item = command_text(r, top, "item", BODY_REQUIRED, &item);
	r->command.redemption.is_off_sale_here =
		call->who.is_counter &&
		journal_is_off_sale(call->store->journal, r->command.redemption.item);
	command_pin(r);
	r->command.pin = r->pin[0] != '\0' ? AGENT_PIN_GIVEN : AGENT_PIN_ABSENT;
	command_finish(r);
}
