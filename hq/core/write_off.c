#include "hq/core/write_off.h"

#include "common/core/ledger/items.h"
#include "hq/core/ingest.h"

static struct write_off_lot lot_of(const struct write_off_books *books, int64_t lot)
{
	struct write_off_lot none = { .lot = lot };

	for (size_t i = 0; i < books->n_lots; i++) {
		const struct write_off_lot *l = &books->lots[i];

		if (l->lot == lot)
			return *l;
		if (lot > 0 && l->lot == lot_uncredit(lot))
			none.issued[0] = l->issued[0] + l->issued[1];
	}
	return none;
}

static int64_t lack_of(const struct write_off_lot *l, int part, int64_t change)
{
	/* While the pool is below zero, one incarnation can hold more than all nodes together. */
	int64_t held = l->all[part] > l->here[part] ? l->all[part] : l->here[part];
	int64_t room = l->lot < 0 ? HELD_MAX - l->here[part] : l->issued[part] - held;

	if (change < -l->here[part])
		return -change - l->here[part];
	if (room < 0)
		room = 0;
	return change > room ? room - change : 0;
}

int write_off_sale(const Trib__V1__Entry *e, struct arena *a, Trib__V1__SaleStands **ret)
{
	const Trib__V1__Refund *b = entry_refund(e);
	int64_t sign = e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL ? -1 : 1;
	Trib__V1__SaleStands *s;

	*ret = NULL;
	if (b == NULL)
		return 0;
	s = arena_alloc(a, sizeof(*s));
	if (s == NULL)
		return ERR_FULL;
	trib__v1__sale_stands__init(s);
	s->store = entry_revenue_store(e);
	s->off = sign * refund_off(b);
	s->by_hq = sign * refund_off_by_hq(b);
	s->has_off = s->off != 0;
	s->has_by_hq = s->by_hq != 0;
	*ret = s;
	return 0;
}

int write_off_decide(const Trib__V1__Entry *e, const struct write_off_books *books, struct arena *a,
		     Trib__V1__WriteOff *ret)
{
	Trib__V1__SliceEffect *lacks = arena_alloc(a, (e->n_effects + 1) * sizeof(*lacks));
	Trib__V1__SliceEffect **list = arena_alloc(a, (e->n_effects + 1) * sizeof(*list));
	struct receipt_change c;

	if (lacks == NULL || list == NULL)
		return ERR_FULL;
	ret->lacks = list;
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *s = e->effects[i];
		struct write_off_lot l = lot_of(books, s->lot);
		Trib__V1__SliceEffect *x = &lacks[i];

		trib__v1__slice_effect__init(x);
		x->lot = s->lot;
		x->unit = s->unit;
		x->principal = lack_of(&l, 0, s->principal);
		x->bonus = lack_of(&l, 1, s->bonus);
		x->has_bonus = x->bonus != 0;
		x->terms = effect_has_item(s) ? s->terms : NULL; /* for the reports */
		if ((x->principal != 0 || x->bonus != 0) &&
		    s->lot != lot_id(e->node, e->incarnation, e->seq))
			list[ret->n_lacks++] = x;
	}
	ret->has_is_move = ret->is_move = e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED;
	ret->has_points_owed = e->points_owed < -books->points_owed;
	if (ret->has_points_owed)
		ret->points_owed = -e->points_owed - books->points_owed;
	if (books->is_receipt_refused && receipt_change_of(e, &c)) {
		ret->has_refunded = 1;
		/* What is paid out for a top-up comes from its lot, so `lacks` has it already. */
		ret->refunded = c.kind == TRIB__V1__ENTRY__BODY_SALE ? c.amount : 0;
		return write_off_sale(e, a, &ret->sale);
	}
	return 0;
}

void write_off_apply(const Trib__V1__WriteOff *w, Trib__V1__Entry *e)
{
	size_t n = 0, k = 0; /* lacks are in the order of the effects */

	for (size_t i = 0; i < e->n_effects; i++) {
		Trib__V1__SliceEffect *s = e->effects[i];

		if (k < w->n_lacks && w->lacks[k]->lot == s->lot) {
			s->principal += w->lacks[k]->principal;
			s->bonus += w->lacks[k++]->bonus;
		}
		if (s->lot != lot_id(e->node, e->incarnation, e->seq))
			s->terms = NULL;
		if (s->principal != 0 || s->bonus != 0)
			e->effects[n++] = s;
	}
	e->n_effects = n;
	e->points_owed += w->points_owed;
}

int64_t write_off_amount(const Trib__V1__WriteOff *w)
{
	int64_t sum = w->refunded;

	for (size_t i = 0; i < w->n_lacks && !w->is_move; i++) {
		if (w->lacks[i]->unit == TRIB__V1__UNIT__UNIT_VALUE)
			sum += w->lacks[i]->principal;
	}
	return sum;
}
