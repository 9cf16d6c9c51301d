#include "common/core/ledger/items.h"

#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/ledger/holdings.h"
#include "common/core/ledger/lot_records.h"
#include "common/core/money.h"

/* `to` must be zeroed. */
static void copy_text(char *to, size_t cap, const char *from)
{
	memcpy(to, from, strnlen(from, cap - 1));
}

struct lot_item item_of_terms(const Trib__V1__LotTerms *t)
{
	struct lot_item item = { .last_day = t->has_last_day ? t->last_day : LOT_NEVER,
				 .per_use = t->per_use };

	copy_text(item.id, LOT_ITEM_MAX + 1, t->item);
	return item;
}

void item_put(Trib__V1__LotTerms *t, char *id, const struct lot_item *item)
{
	t->item = id;
	t->has_per_use = 1;
	t->per_use = item->per_use;
	t->has_last_day = item->last_day != LOT_NEVER;
	t->last_day = t->has_last_day ? item->last_day : 0;
}

void item_remove(Trib__V1__LotTerms *t)
{
	t->item = NULL;
	t->has_per_use = t->has_last_day = 0;
	t->per_use = t->last_day = 0;
}

bool item_is_same(const struct lot_item *x, const struct lot_item *y)
{
	return x->per_use == y->per_use && x->last_day == y->last_day && strcmp(x->id, y->id) == 0;
}

const Trib__V1__SliceEffect *entry_package(const Trib__V1__Entry *e)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		if (e->effects[i]->unit == TRIB__V1__UNIT__UNIT_VALUE &&
		    effect_has_item(e->effects[i]))
			return e->effects[i];
	}
	return NULL;
}

const Trib__V1__SliceEffect *entry_coupon(const Trib__V1__Entry *e, const char *rule)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];

		if (f->unit == TRIB__V1__UNIT__UNIT_USES &&
		    (rule == NULL || (effect_has_item(f) && strcmp(f->terms->item, rule) == 0)))
			return f;
	}
	return NULL;
}

int64_t effect_uses(const Trib__V1__SliceEffect *f)
{
	int64_t sum;

	return f->terms->per_use > 0 && money_add(f->principal, f->bonus, &sum) == 0 ?
		       sum / f->terms->per_use :
		       0;
}

static bool only_moves(const Trib__V1__Entry *e)
{
	switch ((int)e->body_case) {
	case TRIB__V1__ENTRY__BODY_SLICES_RETURNED:
	case TRIB__V1__ENTRY__BODY_GRANTED:
	case TRIB__V1__ENTRY__BODY_RELEASED:
	case TRIB__V1__ENTRY__BODY_MOVED:
		return true;
	case TRIB__V1__ENTRY__BODY_BOOKED_LATE:
		return e->booked_late->missing == TRIB__V1__MISSING__MISSING_RETURNED;
	case TRIB__V1__ENTRY__BODY_REPAIRED:
		return e->repaired->write_off == NULL || e->repaired->write_off->is_move;
	default:
		return false;
	}
}

struct slice_live entry_package_change(const Trib__V1__Entry *e)
{
	Trib__V1__SliceEffect *const *list = e->effects;
	size_t n = e->n_effects;
	struct slice_live sum = { 0 };

	if (only_moves(e))
		return sum;
	if (e->body_case == TRIB__V1__ENTRY__BODY_REPAIRED) {
		list = e->repaired->write_off->lacks;
		n = e->repaired->write_off->n_lacks;
	}
	for (size_t i = 0; i < n; i++) {
		if (list[i]->unit != TRIB__V1__UNIT__UNIT_VALUE || !effect_has_item(list[i]))
			continue;
		sum.principal += list[i]->principal;
		sum.bonus += list[i]->bonus;
	}
	return sum;
}

bool effect_pays_for_package(const Trib__V1__Entry *e, const Trib__V1__SliceEffect *f)
{
	const Trib__V1__RefundTopUp *b = entry_refund_top_up(e);

	if (f->unit != TRIB__V1__UNIT__UNIT_VALUE || entry_by_balance(e) == 0)
		return false;
	return b != NULL ? lot_uncredit(f->lot) != top_up_lot(e, b) : f != e->effects[0];
}

struct slice_live entry_balance_change(const Trib__V1__Entry *e)
{
	struct slice_live sum = { 0 };

	for (size_t i = 0; i < e->n_effects; i++) {
		if (!effect_pays_for_package(e, e->effects[i]))
			continue;
		sum.principal += e->effects[i]->principal;
		sum.bonus += e->effects[i]->bonus;
	}
	return sum;
}

static uint32_t find_other(const struct account *a, int32_t unit, int64_t lot)
{
	uint32_t i = 0;

	while (i < a->n_item_lots &&
	       (a->item_lots[i].away.lot != lot || a->item_lots[i].away.unit != unit))
		i++;
	return i;
}

bool items_find(const struct account *a, int32_t unit, int64_t lot, struct item_sum *ret)
{
	struct item_sum x = { .held = account_find(a, unit, lot) };
	uint32_t i = find_other(a, unit, lot);

	if (i < a->n_item_lots) {
		x.other = &a->item_lots[i];
		x.terms = &x.other->away;
		x.left = x.terms->principal + x.terms->bonus;
	}
	if (x.held != NULL) {
		x.terms = x.held;
		x.here = x.held->principal + x.held->bonus;
		x.left += x.here;
	}
	if (x.terms == NULL || !slice_has_item(x.terms))
		return false;
	*ret = x;
	return true;
}

bool items_next(const struct account *a, uint32_t *at, struct item_sum *ret)
{
	while (*at < a->n_slices + a->n_item_lots) {
		uint32_t i = (*at)++;
		bool is_held = i < a->n_slices;
		const struct slice *s = is_held ? &a->slices[i] :
						  &a->item_lots[i - a->n_slices].away;

		if (slice_has_item(s) && items_find(a, s->unit, s->lot, ret) &&
		    (is_held || ret->held == NULL))
			return true;
	}
	return false;
}

bool item_is_sooner(const struct slice *x, const struct slice *y)
{
	if (x->item.last_day != y->item.last_day)
		return x->item.last_day < y->item.last_day;
	return x->issued_ms != y->issued_ms ? x->issued_ms < y->issued_ms : x->lot < y->lot;
}

/* Find or add the effect's lot. NULL: it has no item, or there is no space. */
static struct item_lot *enter(struct account *a, const Trib__V1__SliceEffect *f)
{
	uint32_t i = find_other(a, (int32_t)f->unit, f->lot);
	struct item_lot x = { 0 };

	if (i < a->n_item_lots)
		return &a->item_lots[i];
	if (i == ACCOUNT_MAX_ITEM_LOTS || slice_from_effect(f, &x.away) < 0 ||
	    !slice_has_item(&x.away) || x.away.item.per_use < 1)
		return NULL;
	a->item_lots[a->n_item_lots++] = x;
	return &a->item_lots[i];
}

static bool is_named_before(const Trib__V1__HolderFact *x, const Trib__V1__HolderFact *y)
{
	if (x->has_offline_since_ms != y->has_offline_since_ms)
		return x->has_offline_since_ms;
	return x->principal + x->bonus > y->principal + y->bonus;
}

static void learn_holders(struct item_lot *x, const Trib__V1__ItemFact *f, const char *own_store)
{
	const Trib__V1__HolderFact *named = NULL;

	for (size_t i = 0; i < f->n_holders; i++) {
		const Trib__V1__HolderFact *h = f->holders[i];

		if (strcmp(h->store, own_store) == 0 || h->principal < 0 || h->bonus < 0 ||
		    h->principal > HELD_MAX - x->away.principal ||
		    h->bonus > HELD_MAX - x->away.bonus)
			continue;
		x->away.principal += h->principal;
		x->away.bonus += h->bonus;
		x->out_of_reach += h->has_offline_since_ms ? h->principal + h->bonus : 0;
		if (named == NULL || is_named_before(h, named))
			named = h;
	}
	if (named == NULL)
		return;
	memset(x->holder, 0, sizeof(x->holder));
	copy_text(x->holder, sizeof(x->holder), named->store);
	x->holder_since_ms = named->offline_since_ms;
}

void items_learn(struct account *a, const Trib__V1__AccountFacts *f, const char *own_store)
{
	a->n_item_lots = 0;
	for (size_t i = 0; i < f->n_items; i++) {
		const Trib__V1__ItemFact *item = f->items[i];
		struct item_lot *x = enter(a, &(Trib__V1__SliceEffect){ .lot = item->lot,
									.unit = item->unit,
									.terms = item->terms });

		if (x == NULL)
			continue;
		copy_text(x->issuer_store, sizeof(x->issuer_store), item->issuer_store);
		learn_holders(x, item, own_store);
	}
}

void items_add_returned(struct account *a, const Trib__V1__Entry *e)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];
		struct item_lot *x = effect_has_item(f) ? enter(a, f) : NULL;

		if (x == NULL)
			continue;
		x->away.principal -= f->principal;
		x->away.bonus -= f->bonus;
		if (x->holder[0] == '\0')
			copy_text(x->holder, sizeof(x->holder), HOLDINGS_HQ);
	}
}
