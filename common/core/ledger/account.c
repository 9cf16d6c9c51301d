#include "common/core/ledger/account.h"

#include <assert.h>
#include <string.h>

#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/items.h"
#include "common/core/money.h"

static int compare(int64_t x, int64_t y)
{
	return (x > y) - (x < y);
}

int32_t slice_next_expiry(const struct slice *s)
{
	return s->unit == TRIB__V1__UNIT__UNIT_VALUE && s->bonus == 0 ? s->principal_expires :
									s->expires;
}

/* Compare slices by the order of A3. */
static int slice_compare(const struct slice *x, const struct slice *y)
{
	int r = compare(x->unit, y->unit);

	if (r == 0)
		r = compare(slice_next_expiry(x), slice_next_expiry(y));
	if (r == 0)
		r = compare(x->issued_ms, y->issued_ms);
	if (r == 0)
		r = compare(x->lot, y->lot);
	return r;
}

static bool slice_is_empty(const struct slice *s)
{
	return s->principal == 0 && s->bonus == 0;
}

struct slice_live slice_live(const struct slice *s, int32_t today)
{
	int32_t last = s->unit == TRIB__V1__UNIT__UNIT_VALUE ? s->principal_expires : s->expires;

	return (struct slice_live){ .principal = today <= last ? s->principal : 0,
				    .bonus = today <= s->expires ? s->bonus : 0 };
}

bool slice_has_expired(const struct slice *s, int32_t today)
{
	struct slice_live live = slice_live(s, today);

	return live.principal != s->principal || live.bonus != s->bonus;
}

void account_init(struct account *a, const uint8_t id[ACCOUNT_ID_BYTES], const char *type)
{
	const char *kept = strlen(type) < ACCOUNT_TYPE_MAX ? type : "default";

	memset(a, 0, offsetof(struct account, slices)); /* nobody reads slices beyond n_slices */
	memcpy(a->id, id, ACCOUNT_ID_BYTES);
	memcpy(a->type, kept, strlen(kept) + 1);
	a->status = ACCOUNT_ACTIVE;
}

void account_init_none(struct account *a)
{
	account_init(a, (const uint8_t[ACCOUNT_ID_BYTES]){ 0 }, "");
	a->is_none = true;
}

void account_balance(const struct account *a, int32_t today, struct balance *ret)
{
	struct balance sum = { 0 };

	for (uint32_t i = 0; i < a->n_slices; i++) {
		const struct slice *s = &a->slices[i];
		struct slice_live live = slice_live(s, today);

		if (slice_has_item(s))
			continue;
		if (s->unit == TRIB__V1__UNIT__UNIT_VALUE) {
			sum.principal += live.principal;
			sum.bonus += live.bonus;
		} else if (s->unit == TRIB__V1__UNIT__UNIT_POINTS) {
			sum.points += live.principal;
		} else {
			sum.uses += live.principal;
		}
	}
	*ret = sum;
}

int64_t account_total_known(const struct account *a, int32_t today)
{
	struct balance here;
	int64_t total, all;

	account_balance(a, today, &here);
	total = here.principal + here.bonus;
	if (a->elsewhere.principal < 0 || a->elsewhere.bonus < 0 ||
	    money_add(a->elsewhere.principal, a->elsewhere.bonus, &all) < 0 ||
	    money_add(total, all, &all) < 0)
		return total;
	return all;
}

static uint32_t find_index(const struct account *a, int32_t unit, int64_t lot)
{
	uint32_t i = 0;

	while (i < a->n_slices && (a->slices[i].lot != lot || a->slices[i].unit != unit))
		i++;
	return i;
}

const struct slice *account_find(const struct account *a, int32_t unit, int64_t lot)
{
	uint32_t i = find_index(a, unit, lot);

	return i < a->n_slices ? &a->slices[i] : NULL;
}

int32_t month_start(int64_t year, int64_t month)
{
	/* March is counted as the year's first month, so that the leap day ends a year. */
	int64_t y = month > 2 ? year : year - 1;
	int64_t m = month > 2 ? month - 3 : month + 9;

	return (int32_t)(365 * y + y / 4 - y / 100 + y / 400 + (153 * m + 2) / 5 - 719468);
}

int points_lot_expires(int64_t lot, int32_t *ret_day)
{
	int64_t year, month;

	if (lot == POINTS_LOT_NEVER) {
		*ret_day = LOT_NEVER;
		return 0;
	}
	if (lot > -197001 || lot < POINTS_LOT_NEVER)
		return ERR_INVALID;
	year = -lot / 100;
	month = -lot % 100;
	if (month < 1 || month > 12)
		return ERR_INVALID;
	*ret_day = month < 12 ? month_start(year, month + 1) - 1 : month_start(year + 1, 1) - 1;
	return 0;
}

int64_t points_lot_until(int32_t *day)
{
	int32_t last_day;

	/* No year has more than 366 days, so the search begins early enough. */
	for (int64_t month = (1970 + *day / 366) * 12; *day != LOT_NEVER; month++) {
		int64_t lot = -(month / 12 * 100 + month % 12 + 1);

		if (points_lot_expires(lot, &last_day) < 0)
			break;
		if (last_day >= *day) {
			*day = last_day;
			return lot;
		}
	}
	*day = LOT_NEVER;
	return POINTS_LOT_NEVER;
}

static int points_slice_check(const struct slice *s)
{
	int32_t expires;
	int r = points_lot_expires(s->lot, &expires);

	if (r < 0)
		return r;
	return s->bonus == 0 && s->issuer == 0 && s->expires == expires ? 0 : ERR_INVALID;
}

/* Check A1 and A5 for one slice, and that its terms agree with its lot's number. */
static int slice_check(const struct slice *s)
{
	if (s->principal < 0 || s->bonus < 0)
		return ERR_UNDERFLOW;
	if (s->principal > HELD_MAX || s->bonus > HELD_MAX)
		return ERR_OVERFLOW;
	if (s->unit == TRIB__V1__UNIT__UNIT_POINTS)
		return points_slice_check(s);
	if (s->unit != TRIB__V1__UNIT__UNIT_VALUE && s->unit != TRIB__V1__UNIT__UNIT_USES)
		return ERR_INVALID;
	if (s->unit == TRIB__V1__UNIT__UNIT_USES && (s->bonus != 0 || s->issued_bonus != 0))
		return ERR_INVALID;
	if (s->lot <= 0 || s->issuer != lot_issuer(s->lot) || s->principal > s->issued_principal ||
	    s->bonus > s->issued_bonus)
		return ERR_INVALID;
	return 0;
}

int slice_from_effect(const Trib__V1__SliceEffect *f, struct slice *ret)
{
	struct slice s = { .lot = f->lot,
			   .unit = (int32_t)f->unit,
			   .expires = LOT_NEVER,
			   .principal_expires = LOT_NEVER };
	int r;

	if (s.unit == TRIB__V1__UNIT__UNIT_POINTS) {
		r = points_lot_expires(f->lot, &s.expires);
		if (r < 0)
			return r;
	} else if (f->terms != NULL) {
		s.issuer = f->terms->issuer;
		s.issued_principal = f->terms->principal;
		s.issued_bonus = f->terms->bonus;
		s.issued_ms = f->terms->issued_ms;
		s.bearers = bearers_of(f->terms);
		if (f->terms->has_expires)
			s.expires = f->terms->expires;
		if (f->terms->item != NULL)
			s.item = item_of_terms(f->terms);
		if (f->terms->has_principal_expires)
			s.principal_expires = f->terms->principal_expires;
	} else {
		s.issuer = -1;
	}
	*ret = s;
	return 0;
}

void slice_put_terms(const struct slice *s, Trib__V1__LotTerms *t)
{
	trib__v1__lot_terms__init(t);
	t->issuer = s->issuer;
	t->principal = s->issued_principal;
	t->bonus = s->issued_bonus;
	t->has_bonus = s->issued_bonus != 0;
	t->expires = s->expires != LOT_NEVER ? s->expires : 0;
	t->has_expires = s->expires != LOT_NEVER;
	t->has_principal_expires = s->unit == TRIB__V1__UNIT__UNIT_VALUE &&
				   s->principal_expires != LOT_NEVER;
	t->principal_expires = t->has_principal_expires ? s->principal_expires : 0;
	t->issued_ms = s->issued_ms;
	t->has_issued_ms = s->issued_ms != 0;
	bearers_put(t, s->bearers);
}

static bool has_same_terms(const struct slice *x, const struct slice *y)
{
	return x->issuer == y->issuer && x->issued_principal == y->issued_principal &&
	       x->issued_bonus == y->issued_bonus && x->issued_ms == y->issued_ms &&
	       x->expires == y->expires && x->principal_expires == y->principal_expires &&
	       item_is_same(&x->item, &y->item);
}

/* True if what the entry takes goes to another node; false if it is used up. */
static bool is_move(const Trib__V1__Entry *e)
{
	return e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED ||
	       e->body_case == TRIB__V1__ENTRY__BODY_GRANTED;
}

/* *ret = the slice as effect f of e leaves it; 0/0 if nothing is left. */
static int effect_result(const struct account *a, const Trib__V1__Entry *e,
			 const Trib__V1__SliceEffect *f, struct slice *ret)
{
	const struct slice *held = account_find(a, (int32_t)f->unit, f->lot);
	struct slice s;
	int r = slice_from_effect(f, &s);

	if (r < 0)
		return r;
	if (held != NULL) {
		if (f->terms != NULL && s.unit != TRIB__V1__UNIT__UNIT_POINTS &&
		    !has_same_terms(held, &s))
			return ERR_INVALID;
		s = *held;
		if (!bearers_are_named(s.bearers)) /* older versions lost them */
			s.bearers = bearers_of(f->terms);
	}
	r = money_add(s.principal, f->principal, &s.principal);
	if (r == 0)
		r = money_add(s.bonus, f->bonus, &s.bonus);
	if (r == 0 && is_move(e))
		r = money_add(s.moved, -(f->principal + f->bonus), &s.moved);
	if (r == 0)
		r = slice_check(&s);
	if (r == 0)
		*ret = s;
	return r;
}

static void remove_at(struct account *a, uint32_t i)
{
	a->n_slices--;
	memmove(&a->slices[i], &a->slices[i + 1], (a->n_slices - i) * sizeof(a->slices[0]));
}

int account_put(struct account *a, const struct slice *s)
{
	struct slice put = *s;
	uint32_t i = find_index(a, put.unit, put.lot);
	int r = slice_check(&put);

	if (r < 0)
		return r;
	if (i < a->n_slices && slice_compare(&a->slices[i], &put) == 0 && !slice_is_empty(&put)) {
		a->slices[i] = put;
		return 0;
	}
	if (i < a->n_slices)
		remove_at(a, i);
	if (slice_is_empty(&put))
		return 0;
	if (a->n_slices == ACCOUNT_MAX_SLICES)
		return ERR_FULL;
	for (i = a->n_slices; i > 0 && slice_compare(&a->slices[i - 1], &put) > 0; i--)
		a->slices[i] = a->slices[i - 1];
	a->slices[i] = put;
	a->n_slices++;
	return 0;
}

static bool has_twice(const Trib__V1__Entry *e, size_t i)
{
	for (size_t k = 0; k < i; k++) {
		if (e->effects[k]->lot == e->effects[i]->lot &&
		    e->effects[k]->unit == e->effects[i]->unit)
			return true;
	}
	return false;
}

static bool is_own_entry(const struct account *a, const Trib__V1__Entry *e)
{
	return e->has_account && e->account.len == ACCOUNT_ID_BYTES &&
	       memcmp(e->account.data, a->id, ACCOUNT_ID_BYTES) == 0;
}

int account_check(const struct account *a, const Trib__V1__Entry *e)
{
	size_t n = a->n_slices;
	int64_t owed;
	int r;

	if (e->n_effects == 0 && e->points_owed == 0)
		return 0;
	if (!is_own_entry(a, e) || e->n_effects > ENTRY_MAX_EFFECTS)
		return ERR_INVALID;
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];
		bool is_held = account_find(a, (int32_t)f->unit, f->lot) != NULL;
		struct slice s;

		if (has_twice(e, i))
			return ERR_INVALID;
		r = effect_result(a, e, f, &s);
		if (r < 0)
			return r;
		if (!is_held && !slice_is_empty(&s))
			n++;
		else if (is_held && slice_is_empty(&s))
			n--;
	}
	if (n > ACCOUNT_MAX_SLICES)
		return ERR_FULL;
	r = money_add(a->points_owed, e->points_owed, &owed);
	if (r < 0)
		return r;
	if (owed > HELD_MAX)
		return ERR_OVERFLOW;
	return owed < 0 ? ERR_UNDERFLOW : 0;
}

/* Fold either the effects that take something, or all others. */
static void apply_effects(struct account *a, const Trib__V1__Entry *e, bool is_taking)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];
		struct slice s;
		int r;

		if ((f->principal < 0 || f->bonus < 0) != is_taking)
			continue;
		r = effect_result(a, e, f, &s);
		if (r == 0)
			r = account_put(a, &s);
		assert(r == 0);
		(void)r;
	}
}

int account_fold(struct account *a, const Trib__V1__Entry *e)
{
	int r = account_check(a, e);

	if (r < 0)
		return r;
	/* First take, which may empty slices: then a full account has space for what is given. */
	apply_effects(a, e, true);
	apply_effects(a, e, false);
	a->points_owed += e->points_owed;
	return 0;
}

bool account_has_birthday(const struct account *a, int32_t today)
{
	int64_t month = a->birth_month, about = 1970 + (int64_t)today * 400 / 146097;

	for (int64_t year = about - 1; year <= about + 1 && month != 0; year++) {
		int32_t day = month_start(year, month) + a->birth_day - 1;
		int32_t last = month_start(year + month / 12, month % 12 + 1) - 1;

		if (today == (day < last ? day : last))
			return true;
	}
	return false;
}
