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

bool takeover_is_phone(const char *card_no, const char *phone)
{
	size_t n = 0, len = strlen(card_no), tail = strlen(phone);

	if (tail > 0 && len >= tail && strcmp(card_no + len - tail, phone) == 0)
		return true;
	while (card_no[n] >= '0' && card_no[n] <= '9')
		n++;
	return n == len && n == MOBILE_DIGITS && card_no[0] == '1' && card_no[1] >= '3';
}
