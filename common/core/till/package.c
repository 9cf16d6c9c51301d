#include "common/core/till/package.h"

#include <string.h>

#include "common/core/ledger/pause.h"
#include "common/core/till/sale_price.h"

static size_t find_index(const Trib__V1__RuleSet *rules, const char *id)
{
	size_t i = 0;

	while (i < rules->n_packages && strcmp(rules->packages[i]->id, id) != 0)
		i++;
	return i;
}

const Trib__V1__Package *package_find(const Trib__V1__RuleSet *rules, const char *id)
{
	size_t i = rules != NULL ? find_index(rules, id) : 0;

	return rules != NULL && i < rules->n_packages ? rules->packages[i] : NULL;
}

bool package_is_on_sale(const struct till_context *t, size_t i)
{
	static const char *const any_tender = "cash"; /* a package asks for none */
	char region[REGION_TEXT_BYTES];
	struct cart c = cart_of_context(t, region);

	c.tenders = &any_tender;
	c.n_tenders = 1;
	return t->book != NULL &&
	       rule_book_gives(t->book, t->rules->n_top_ups + t->rules->n_memberships + i, &c);
}

const Trib__V1__Package *package_on_sale(const struct till_context *t, const char *id)
{
	const Trib__V1__Package *p = package_find(t->rules, id);

	return p != NULL && package_is_on_sale(t, find_index(t->rules, id)) ? p : NULL;
}

/* How well a lot can serve the uses; the best is last. */
enum fit {
	FIT_SHORT,
	FIT_EXPIRED,
	FIT_PAUSED,
	FIT_OUT_OF_REACH,
	FIT_IN_REACH,
};

static int64_t amount_of(const struct item_sum *x, const struct package_command *cmd)
{
	return cmd->uses * x->terms->item.per_use;
}

static enum fit fit_of(const struct till_context *t, const struct account *acc,
		       const struct item_sum *x, const struct package_command *cmd)
{
	if (x->left < amount_of(x, cmd))
		return FIT_SHORT;
	if (pauses_next_served(pauses_of_package(acc->memberships, x->terms->lot),
			       t->business_day) > t->business_day)
		return FIT_PAUSED;
	if (t->today > pauses_package_last_day(acc->memberships, x->terms) && !cmd->is_manager)
		return FIT_EXPIRED;
	return x->other != NULL && x->left - x->other->out_of_reach < amount_of(x, cmd) ?
		       FIT_OUT_OF_REACH :
		       FIT_IN_REACH;
}

/* Among lots that fit equally, a refusal names the one that has most uses. */
static bool is_better(const struct account *acc, const struct item_sum *x, const struct item_sum *y,
		      enum fit fit)
{
	int32_t x_day, y_day;

	if (y->terms == NULL)
		return true;
	if (fit == FIT_SHORT)
		return x->left / x->terms->item.per_use > y->left / y->terms->item.per_use;
	x_day = pauses_package_last_day(acc->memberships, x->terms);
	y_day = pauses_package_last_day(acc->memberships, y->terms);
	return x_day != y_day ? x_day < y_day : item_is_sooner(x->terms, y->terms);
}

static void report(const struct account *acc, const struct item_sum *x, struct till_facts *facts)
{
	facts->package = *x;
	if (x->terms != NULL)
		facts->package_last_day = pauses_package_last_day(acc->memberships, x->terms);
	facts->total = x->left;
	facts->available_here = x->here;
}

enum code package_choose(const struct till_context *t, const struct account *acc,
			 const struct package_command *cmd, struct till_facts *facts)
{
	struct item_sum best[FIT_IN_REACH + 1] = { 0 }, held = { 0 }, x;
	enum fit fit = FIT_SHORT;

	for (uint32_t at = 0; items_next(acc, &at, &x);) {
		enum fit its;

		if (x.terms->unit != TRIB__V1__UNIT__UNIT_VALUE ||
		    strcmp(x.terms->item.id, cmd->id) != 0 ||
		    (cmd->lot != 0 && x.terms->lot != cmd->lot))
			continue;
		its = fit_of(t, acc, &x, cmd);
		fit = its > fit ? its : fit;
		if (is_better(acc, &x, &best[its], its))
			best[its] = x;
		if (its == FIT_IN_REACH && x.here >= amount_of(&x, cmd) &&
		    is_better(acc, &x, &held, its))
			held = x;
	}
	x = best[fit];
	report(acc, held.terms != NULL ? &held : &x, facts);
	facts->need = (struct till_need){ .unit = TRIB__V1__UNIT__UNIT_VALUE };
	if (x.terms == NULL && cmd->lot != 0) {
		facts->package_refusal = PACKAGE_OTHER_LOT;
		facts->param = "lot";
	}
	if (fit == FIT_PAUSED)
		return CODE_PAUSED;
	if (fit <= FIT_EXPIRED) {
		facts->need.item = fit == FIT_SHORT ? cmd->id : NULL;
		return fit == FIT_EXPIRED ? CODE_PACKAGE_EXPIRED : CODE_USES_SHORT;
	}
	if (x.here < amount_of(&x, cmd)) {
		facts->need.amount = amount_of(&x, cmd) - x.here;
		facts->need.lot = x.terms->lot;
		facts->need.is_part = true;
	}
	return held.terms != NULL ? CODE_OK : CODE_INSUFFICIENT_HERE;
}
