#include "common/core/ledger/lots.h"

#include "common/core/ids.h"
#include "common/core/money.h"

static int64_t smaller(int64_t x, int64_t y)
{
	return x < y ? x : y;
}

/* Split x, which is above 0 and at most the unexpired part of the slice, into principal and
 * bonus. */
static struct lot_taken take_from(const struct slice *of, const struct slice_live *s,
				  Trib__V1__Consumption how, int64_t x)
{
	struct lot_taken taken = { .slice = of };

	if (how == TRIB__V1__CONSUMPTION__CONSUME_BONUS_FIRST) {
		taken.bonus = smaller(x, s->bonus);
	} else if (how == TRIB__V1__CONSUMPTION__CONSUME_PRINCIPAL_FIRST) {
		taken.bonus = x - smaller(x, s->principal);
	} else if (money_mul_div(x, s->bonus, s->principal + s->bonus, &taken.bonus) < 0) {
		taken.bonus = 0; /* can't happen, because A1 and HELD_MAX hold */
	}
	taken.principal = x - taken.bonus;
	return taken;
}

struct lot_taken lots_take_uses(const struct slice *s, int64_t uses)
{
	return take_from(s, &(struct slice_live){ s->principal, s->bonus },
			 TRIB__V1__CONSUMPTION__CONSUME_PRO_RATA, uses * s->item.per_use);
}

int64_t lots_take(const struct account *acc, int32_t today, Trib__V1__Consumption how,
		  int64_t amount, struct lot_taken *ret_taken, size_t *ret_n)
{
	int64_t rest = amount;
	size_t n = 0;

	for (uint32_t i = 0; i < acc->n_slices && rest > 0; i++) { /* sorted by expiry (A3) */
		const struct slice *s = &acc->slices[i];
		struct slice_live live = slice_live(s, today);
		int64_t x;

		if (s->unit != TRIB__V1__UNIT__UNIT_VALUE || slice_has_item(s) ||
		    live.principal + live.bonus == 0)
			continue;
		x = smaller(rest, live.principal + live.bonus);
		ret_taken[n++] = take_from(s, &live, how, x);
		rest -= x;
	}
	*ret_n = n;
	return amount - rest;
}

static int64_t clamp(int64_t x, int64_t high)
{
	return x < 0 ? 0 : smaller(x, high);
}

/* The bearers' parts are computed anew from the bonus that is still used, so they end at exactly
 * 0. */
static struct borne borne_back(const Trib__V1__SliceEffect *f, int64_t before, int64_t after)
{
	struct borne was = bearers_bear(f->terms, -f->bonus - before);
	struct borne now = bearers_bear(f->terms, -f->bonus - after);

	return (struct borne){ was.hq - now.hq, was.issuer - now.issuer };
}

/* Compute what goes back into one slice when the sum refunded to it rises from `before` to `after`.
 * The sale took `taken` from it. */
static int give_back_one(const Trib__V1__SliceEffect *f, const struct lots_known *known,
			 int64_t taken, int64_t before, int64_t after, struct lot_back *ret)
{
	const struct lot_record *r = lot_records_find(known->records, known->n, f->lot);
	struct lot_back back = { .taken = f, .lot = f->lot };
	int64_t bonus_before, bonus_after;
	int err;

	if (r != NULL && r->refunds > 0) {
		back.lot = lot_credit(f->lot);
		back.of_closed = after - before;
		back.principal =
			lot_due_again(r, f->terms->principal, f->terms->bonus, back.of_closed);
		back.expired_bonus = back.of_closed - back.principal;
		back.borne = bearers_bear(f->terms, back.expired_bonus);
		*ret = back;
		return 0;
	}
	err = money_mul_div(before, -f->bonus, taken, &bonus_before);
	if (err == 0)
		err = money_mul_div(after, -f->bonus, taken, &bonus_after);
	if (err < 0)
		return err;
	back.bonus = bonus_after - bonus_before;
	back.principal = after - before - back.bonus;
	back.borne = borne_back(f, bonus_before, bonus_after);
	if (f->terms->has_expires && known->today > f->terms->expires) {
		back.expired_bonus = back.bonus;
		back.bonus = 0;
	}
	/* What the member paid must not expire because of a refund. */
	if (back.principal > 0 && f->terms->has_principal_expires &&
	    known->today > f->terms->principal_expires) {
		back.lot = lot_credit(f->lot);
		back.expired_bonus += back.bonus;
		back.bonus = 0;
	}
	*ret = back;
	return 0;
}

/* Add to the list what goes back; into the lot's item, if there is one. A closed lot and its credit
 * lot may both be in one sale. */
static void add_back(struct lot_back *list, size_t *n, const struct lot_back *back)
{
	for (size_t i = 0; i < *n; i++) {
		if (list[i].lot != back->lot)
			continue;
		list[i].principal += back->principal;
		list[i].bonus += back->bonus;
		list[i].expired_bonus += back->expired_bonus;
		list[i].of_closed += back->of_closed;
		list[i].borne.hq += back->borne.hq;
		list[i].borne.issuer += back->borne.issuer;
		return;
	}
	list[(*n)++] = *back;
}

int lots_give_back(const Trib__V1__Entry *sale, const struct lots_known *known, int64_t before,
		   int64_t after, struct lot_back *ret_back, size_t *ret_n)
{
	int64_t offset = 0; /* what the sale took from the slices that are done */
	size_t n = 0;

	for (size_t i = sale->n_effects; i > 0 && offset < after; i--) {
		const Trib__V1__SliceEffect *f = sale->effects[i - 1];
		struct lot_back back;
		int64_t taken, b, a;
		int r;

		if (f->unit != TRIB__V1__UNIT__UNIT_VALUE)
			continue;
		if (f->terms == NULL || f->principal > 0 || f->bonus > 0 ||
		    f->principal < -AMOUNT_MAX || f->bonus < -AMOUNT_MAX ||
		    f->terms->principal + f->terms->bonus < 1 || !bearers_are_sound(f->terms))
			return ERR_INVALID;
		taken = -f->principal - f->bonus;
		b = clamp(before - offset, taken);
		a = clamp(after - offset, taken);
		offset += taken;
		if (a == b)
			continue;
		r = give_back_one(f, known, taken, b, a, &back);
		if (r < 0)
			return r;
		add_back(ret_back, &n, &back);
	}
	if (offset < after)
		return ERR_INVALID;
	*ret_n = n;
	return 0;
}
