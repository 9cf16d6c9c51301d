#include "common/core/till/budget.h"

#include <string.h>

/* The day of the month, from 0. A year counts from March here, so that the leap day ends it. */
static int32_t day_of_month(int32_t day)
{
	int32_t of_era = (day + 719468) % 146097; /* of 400 years */
	int32_t year = (of_era - of_era / 1460 + of_era / 36524 - of_era / 146096) / 365;
	int32_t of_year = of_era - (365 * year + year / 4 - year / 100);
	int32_t month = (5 * of_year + 2) / 153;

	return of_year - (153 * month + 2) / 5;
}

int32_t budget_first_day(enum budget_every every, int32_t day)
{
	if (every == BUDGET_FOR_EVER)
		return 0;
	return every == BUDGET_MONTH ? day - day_of_month(day) : day;
}

static bool fits(const struct budget_uses *uses, const char *rule, const struct rule_budget *budget,
		 int64_t amount)
{
	static const struct budget_use nothing;
	const struct budget_use *use = uses->of[budget->every];

	while (use != NULL && strcmp(use->rule, rule) != 0)
		use = use->next;
	if (use == NULL)
		use = &nothing;
	return (budget->amount == 0 || use->amount <= budget->amount - amount) &&
	       (budget->count == 0 || use->count < budget->count);
}

const char *budget_find_exceeded(const struct budget_uses *uses, int32_t day,
				 const struct rule_book *book, const struct priced *priced)
{
	const struct price_discount *p = priced->discounts, *end = p + priced->n_discounts;
	bool is_known = uses->is_known && uses->day == day;

	while (p < end) {
		uint32_t rule = p->rule;
		const struct rule_budget *budget = rule_book_budget(book, rule);
		int64_t amount = 0;

		/* A promotion applies once, so its parts follow each other. */
		for (; p < end && p->rule == rule; p++)
			amount += p->amount;
		if (budget != NULL &&
		    !(is_known && fits(uses, rule_book_id(book, rule), budget, amount)))
			return rule_book_id(book, rule);
	}
	return NULL;
}
