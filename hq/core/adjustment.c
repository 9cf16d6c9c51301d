#include "hq/core/adjustment.h"

#include "common/core/ids.h"
#include "common/core/ledger/account.h"

static void add(struct adjustment *a, int64_t lot, int64_t principal, int64_t bonus)
{
	Trib__V1__SliceEffect *s = &a->effects[a->e->n_effects];

	if (principal == 0 && bonus == 0)
		return;
	if (a->e->n_effects == ADJUSTMENT_MAX_SLICES) {
		a->is_scattered = true;
		return;
	}
	trib__v1__slice_effect__init(s);
	s->unit = lot > 0 ? TRIB__V1__UNIT__UNIT_VALUE : TRIB__V1__UNIT__UNIT_POINTS;
	s->lot = lot;
	s->principal = principal;
	s->has_bonus = bonus != 0;
	s->bonus = bonus;
	s->terms = lot > 0 && principal + bonus > 0 ? &a->terms : NULL;
	a->list[a->e->n_effects++] = s;
}

void adjustment_begin(struct adjustment *a, const struct amounts *change, int64_t principal_max,
		      Trib__V1__Entry *e)
{
	*a = (struct adjustment){ .e = e,
				  .terms = TRIB__V1__LOT_TERMS__INIT,
				  .room = principal_max };
	e->effects = a->list;
	if (change->principal + change->bonus + change->points < 0) {
		a->lacking =
			(struct amounts){ -change->principal, -change->bonus, -change->points };
		return;
	}
	a->terms.principal = change->principal;
	a->terms.has_bonus = change->bonus > 0;
	a->terms.bonus = change->bonus;
	a->terms.has_issued_ms = 1;
	a->terms.issued_ms = e->decision->at_ms;
	add(a, lot_id(0, 0, e->decision->no), change->principal, change->bonus);
	add(a, POINTS_LOT_NEVER, change->points, 0);
}

static int64_t take(int64_t *lacking, int64_t held)
{
	int64_t taken = held < *lacking ? held : *lacking;

	*lacking -= taken;
	return taken;
}

void adjustment_offer(struct adjustment *a, int32_t holder, int64_t lot, int64_t principal,
		      int64_t bonus)
{
	if (lot > 0)
		a->room -= principal;
	if (holder == 0) {
		add(a, lot, -take(lot > 0 ? &a->lacking.principal : &a->lacking.points, principal),
		    -take(&a->lacking.bonus, bonus));
	} else {
		*(lot > 0 ? &a->away.principal : &a->away.points) += principal;
		a->away.bonus += bonus;
	}
}

enum adjustment_verdict adjustment_judge(const struct adjustment *a)
{
	const struct amounts *l = &a->lacking;

	if (l->principal > a->away.principal || l->bonus > a->away.bonus ||
	    l->points > a->away.points)
		return ADJUSTMENT_TOO_MUCH;
	if (a->terms.principal > 0 && a->terms.principal > a->room)
		return ADJUSTMENT_ABOVE_LIMIT;
	if (a->is_scattered)
		return ADJUSTMENT_SCATTERED;
	return l->principal + l->bonus + l->points > 0 ? ADJUSTMENT_RECALL : ADJUSTMENT_READY;
}
