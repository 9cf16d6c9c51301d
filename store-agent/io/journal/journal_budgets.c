/* Counts what the store has used of its promotions' budgets (common/core/till/budget.h). */
#include "store-agent/io/journal/journal_internal.h"

#define HAS_EARLIER "history_budgets" /* HQ has sent the sums of all earlier incarnations */

/* False: they do not fit into the arena. */
static bool load_period(struct journal *j, enum budget_every every, struct budget_uses *uses)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_BUDGET_ALL);

	journal_bind_int(st, 1, every);
	journal_bind_int(st, 2, budget_first_day(every, uses->day));
	while (journal_row(j, st)) {
		const char *text = (const char *)sqlite3_column_text(st, 0);
		const char *rule = text != NULL ? arena_strdup(&j->arena, text) : NULL;
		struct budget_use *use = arena_alloc(&j->arena, sizeof(*use));

		if (rule == NULL || use == NULL) {
			journal_reset(st);
			return false;
		}
		*use = (struct budget_use){ .next = uses->of[every],
					    .rule = rule,
					    .amount = sqlite3_column_int64(st, 1),
					    .count = sqlite3_column_int64(st, 2) };
		uses->of[every] = use;
	}
	return true;
}

void journal_load_budgets(struct journal *j, unsigned int everys, int32_t day)
{
	struct budget_uses *uses = &j->loaded.core.budgets;

	uses->day = day;
	uses->is_known = j->incarnation <= 1 || journal_get_int(j, HAS_EARLIER, 0) != 0;
	for (int every = 0; every < N_BUDGET_EVERYS && uses->is_known; every++) {
		if ((everys >> every & 1) != 0)
			uses->is_known = load_period(j, (enum budget_every)every, uses);
	}
}

int journal_count_budgets(struct journal *j, const Trib__V1__Entry *e)
{
	int r = 0;

	for (size_t i = 0; i < e->sale->n_discounts; i++) {
		const Trib__V1__Discount *d = e->sale->discounts[i];

		for (int every = 0; d->is_budgeted && every < N_BUDGET_EVERYS && r == 0; every++) {
			sqlite3_stmt *st = journal_statement(j, JOURNAL_BUDGET_ADD);

			journal_bind_int(st, 1, every);
			journal_bind_int(
				st, 2, budget_first_day((enum budget_every)every, e->business_day));
			journal_bind_text(st, 3, d->rule);
			journal_bind_int(st, 4, d->amount);
			r = journal_write(j, st);
		}
	}
	return r;
}

int journal_history_put_budgets(struct journal *j, const Trib__V1__HistoryBudgets *page,
				bool is_last)
{
	int r = 0;

	for (size_t i = 0; i < page->n_uses && r == 0; i++) {
		const Trib__V1__HistoryBudget *use = page->uses[i];
		sqlite3_stmt *st = journal_statement(j, JOURNAL_BUDGET_EARLIER);

		journal_bind_int(st, 1, use->every);
		journal_bind_int(st, 2, use->first_day);
		journal_bind_text(st, 3, use->rule);
		journal_bind_int(st, 4, use->amount);
		journal_bind_int(st, 5, use->count);
		r = journal_write(j, st);
	}
	if (r == 0 && is_last && journal_get_int(j, HAS_EARLIER, 0) == 0)
		r = journal_put_int(j, HAS_EARLIER, 1);
	return r;
}
