#include "hq/core/takeover.h"

#include <string.h>

#define MOBILE_DIGITS 11

struct takeover_step takeover_decide(const struct takeover_case *c)
{
	if (c->state == TAKEOVER_HERE)
		return (struct takeover_step){ .state = c->is_same ? "same" : "changed" };
	if (c->state == TAKEOVER_BACK && !(c->is_again && c->is_due))
		return (struct takeover_step){ .state = "back" };
	if (c->state == TAKEOVER_BACK && c->is_held)
		return (struct takeover_step){ .state = "refused", .why = "still_held" };
	if (c->state == TAKEOVER_BACK && c->is_unsettled)
		return (struct takeover_step){ .state = "refused", .why = "unsettled" };
	if (!c->is_due)
		return (struct takeover_step){ .state = "known",
					       .has_entry = c->state == TAKEOVER_NEW };
	return (struct takeover_step){ .state = "taken", .has_entry = true, .has_money = true };
}

struct takeover_step takeover_decide_package(const struct takeover_package *p)
{
	if (p->is_taken && p->card == TAKEOVER_HERE)
		return (struct takeover_step){ .state = p->is_same ? "same" : "changed" };
	if (!p->has_uses)
		return (struct takeover_step){ .state = "skipped" };
	if (p->card == TAKEOVER_NEW)
		return (struct takeover_step){ .state = "refused", .why = "unknown_card" };
	if (p->card == TAKEOVER_BACK)
		return (struct takeover_step){ .state = "back" };
	if (p->card == TAKEOVER_WAITING || !p->is_due)
		return (struct takeover_step){ .state = "known" };
	return (struct takeover_step){ .state = "taken", .has_entry = true, .has_money = true };
}

struct takeover_lot takeover_remainder(int64_t paid, int64_t uses, int64_t uses_left, int64_t list)
{
	int64_t principal = (paid * uses_left + uses - 1) / uses;
	int64_t paid_per_use = (principal + uses_left - 1) / uses_left;
	int64_t per_use = paid_per_use > list ? paid_per_use : list;

	return (struct takeover_lot){ principal, per_use * uses_left - principal, per_use };
}

bool takeover_is_phone(const char *card_no, const char *phone)
{
	size_t n = 0, len = strlen(card_no), tail = strlen(phone);

	if (tail > 0 && len >= tail && strcmp(card_no + len - tail, phone) == 0)
		return true;
	while (card_no[n] >= '0' && card_no[n] <= '9')
		n++;
	return n == len && n == MOBILE_DIGITS && card_no[0] == '1' && card_no[1] >= '3';
}
