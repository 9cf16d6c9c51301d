#include "hq/core/spending_order.h"

#include <string.h>

static int64_t smaller(int64_t x, int64_t y)
{
	return x < y ? x : y;
}

void spending_order_init(struct spending_order *o, const struct account *pool)
{
	o->all.n_slices = pool->n_slices;
	memcpy(o->all.slices, pool->slices, pool->n_slices * sizeof(pool->slices[0]));
	o->n_skipped = 0;
}

void spending_order_add(struct spending_order *o, const struct slice *slices, size_t n)
{
	for (const struct slice *s = slices; s < slices + n; s++) {
		const struct slice *known = account_find(&o->all, s->unit, s->lot);
		struct slice sum = *s;

		if (known != NULL) {
			sum = *known;
			sum.principal += s->principal;
			sum.bonus += s->bonus;
		}
		(void)!account_put(&o->all, &sum);
	}
}

/* What the n moves have of the part that the need takes first; 0 if it takes both parts alike. */
static int64_t sum_preferred(const struct holdings_need *need, const struct holdings_move *moves,
			     size_t n)
{
	int64_t sum = 0;

	for (size_t i = 0; i < n; i++) {
		if (need->consumption == TRIB__V1__CONSUMPTION__CONSUME_BONUS_FIRST)
			sum += moves[i].bonus;
		else if (need->consumption == TRIB__V1__CONSUMPTION__CONSUME_PRINCIPAL_FIRST)
			sum += moves[i].principal;
	}
	return sum;
}

/* The day on which the last of the n moves expires. A lot counts as one, wherever its bonus is. */
static int32_t last_expiry(const struct spending_order *o, const struct holdings_need *need,
			   const struct holdings_move *moves, size_t n)
{
	int64_t rest = need->amount;
	int32_t last = INT32_MIN;

	for (const struct holdings_move *m = moves; m < moves + n; m++) {
		const struct slice *whole = account_find(&o->all, m->slice->unit, m->slice->lot);
		int32_t day = slice_next_expiry(whole != NULL ? whole : m->slice);

		last = day > last ? day : last;
		rest -= m->principal + m->bonus;
	}
	return rest > 0 ? LOT_NEVER : last;
}

/* Subtract from *x what the n moves have of its lot. Pro rata, either part is as good as the other. */
static void subtract_moves(struct holdings_move *x, const struct holdings_need *need,
			   const struct holdings_move *moves, size_t n)
{
	for (const struct holdings_move *m = moves; m < moves + n; m++) {
		if (m->slice->lot != x->slice->lot)
			continue;
		x->principal -= m->principal;
		x->bonus -= m->bonus;
	}
	if (holdings_is_pro_rata(need) && x->principal < 0)
		x->bonus += x->principal;
	else if (holdings_is_pro_rata(need) && x->bonus < 0)
		x->principal += x->bonus;
	x->principal = x->principal > 0 ? x->principal : 0;
	x->bonus = x->bonus > 0 ? x->bonus : 0;
}

bool spending_order_is_broken(struct spending_order *o, const struct holdings_need *need,
			      const struct holdings_move *moves, size_t n)
{
	int32_t last = last_expiry(o, need, moves, n);
	bool is_broken;

	(void)holdings_choose(&o->all, need, o->skipped, &o->n_skipped);
	is_broken = sum_preferred(need, o->skipped, o->n_skipped) > sum_preferred(need, moves, n);
	for (struct holdings_move *x = o->skipped; x < o->skipped + o->n_skipped; x++) {
		subtract_moves(x, need, moves, n);
		is_broken |= x->principal + x->bonus > 0 && slice_next_expiry(x->slice) < last;
	}
	return is_broken;
}

int64_t spending_order_claim(struct spending_order *o, const struct slice *slices, size_t n)
{
	int64_t sum = 0;

	for (const struct slice *s = slices; s < slices + n; s++) {
		for (struct holdings_move *x = o->skipped; x < o->skipped + o->n_skipped; x++) {
			int64_t principal = smaller(x->principal, s->principal),
				bonus = smaller(x->bonus, s->bonus);

			if (x->slice->lot != s->lot)
				continue;
			x->principal -= principal;
			x->bonus -= bonus;
			sum += principal + bonus;
		}
	}
	return sum;
}
