#include "common/core/ledger/draft.h"

#include <string.h>

#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/fold.h"
#include "common/core/ledger/items.h"
#include "common/core/ledger/membership.h"
#include "common/core/money.h"

struct till_facts draft_facts(const struct account *acc, int32_t today)
{
	struct till_facts facts = { .total = account_total_known(acc, today) };
	struct balance here;

	account_balance(acc, today, &here);
	facts.available_here = here.principal + here.bonus;
	facts.points_held = here.points;
	return facts;
}

enum code draft_shortage(const struct till_context *t, const struct account *acc)
{
	bool may_have_more = t->has_hq || acc->home_store[0] != '\0';

	return may_have_more && !t->is_total_known ? CODE_INSUFFICIENT_HERE :
						     CODE_INSUFFICIENT_BALANCE;
}

struct till_need draft_need_points(const struct till_facts *facts, bool takes_less)
{
	int64_t lacking = facts->points_wanted - facts->points_held;

	return (struct till_need){ .unit = TRIB__V1__UNIT__UNIT_POINTS,
				   .amount = lacking > 0 ? lacking : 0,
				   .takes_less = takes_less };
}

bool draft_is_entry_of(const Trib__V1__Entry *e, const struct account *acc)
{
	if (acc->is_none)
		return entry_is_walk_in(e);
	return e->has_account && e->account.len == ACCOUNT_ID_BYTES &&
	       memcmp(e->account.data, acc->id, ACCOUNT_ID_BYTES) == 0;
}

static int copy_paid_tiers(const struct account *acc, int32_t day, struct arena *a,
			   struct draft_customer *c)
{
	struct tier_list held;

	memberships_filter_tiers(acc->memberships, &acc->paid_tiers, day, &held);
	c->paid_tiers = arena_alloc(a, acc->paid_tiers.n * sizeof(*c->paid_tiers));
	if (c->paid_tiers == NULL)
		return ERR_FULL;
	for (size_t i = 0; i < held.n; i++) {
		c->paid_tiers[c->n_paid_tiers] = arena_strdup(a, held.names[i]);
		if (c->paid_tiers[c->n_paid_tiers++] == NULL)
			return ERR_FULL;
	}
	return 0;
}

int draft_customer(const struct till_context *t, const struct account *acc, struct arena *a,
		   struct draft_customer *ret)
{
	struct draft_customer c = {
		.account_type = arena_strdup(a, acc->type),
		.tier = acc->tier[0] != '\0' ? arena_strdup(a, acc->tier) : NULL,
		.is_birthday = t->book != NULL && rule_book_asks_birthday(t->book) &&
			       account_has_birthday(acc, t->today),
		.is_first_purchase = t->book != NULL && acc->is_first_purchase,
	};

	if (c.account_type == NULL || (acc->tier[0] != '\0' && c.tier == NULL))
		return ERR_FULL;
	if (acc->paid_tiers.n > 0 && copy_paid_tiers(acc, t->business_day, a, &c) < 0)
		return ERR_FULL;
	*ret = c;
	return 0;
}

int draft_init(struct draft *d, struct arena *a, size_t cap)
{
	*d = (struct draft){ .arena = a, .cap = cap };
	d->effects = arena_alloc(a, cap * sizeof(Trib__V1__SliceEffect *));
	return d->effects != NULL ? 0 : ERR_FULL;
}

int draft_add(struct draft *d, Trib__V1__Unit unit, int64_t lot, int64_t principal, int64_t bonus,
	      Trib__V1__LotTerms *terms)
{
	Trib__V1__SliceEffect *f;

	if (d->n == d->cap)
		return ERR_FULL;
	f = arena_alloc(d->arena, sizeof(*f));
	if (f == NULL)
		return ERR_FULL;
	trib__v1__slice_effect__init(f);
	f->lot = lot;
	f->unit = unit;
	f->principal = principal;
	f->bonus = bonus;
	f->has_bonus = bonus != 0;
	f->terms = terms;
	d->effects[d->n++] = f;
	return 0;
}

Trib__V1__LotTerms *draft_terms(struct draft *d, const struct slice *s)
{
	Trib__V1__LotTerms *t = arena_alloc(d->arena, sizeof(*t));

	if (t == NULL)
		return NULL;
	slice_put_terms(s, t);
	if (!slice_has_item(s))
		return t;
	item_put(t, arena_strdup(d->arena, s->item.id), &s->item);
	return t->item != NULL ? t : NULL;
}

Trib__V1__LotTerms *draft_terms_copy(struct draft *d, const Trib__V1__LotTerms *from)
{
	Trib__V1__LotTerms *t = arena_memdup(d->arena, from, sizeof(*t));

	if (t == NULL)
		return NULL;
	t->base.n_unknown_fields = 0;
	t->base.unknown_fields = NULL;
	if (t->item == NULL)
		return t;
	t->item = arena_strdup(d->arena, from->item);
	return t->item != NULL ? t : NULL;
}

int draft_take(struct draft *d, const struct lot_taken *taken, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		Trib__V1__LotTerms *terms = draft_terms(d, taken[i].slice);
		int r;

		if (terms == NULL)
			return ERR_FULL;
		r = draft_add(d, TRIB__V1__UNIT__UNIT_VALUE, taken[i].slice->lot,
			      -taken[i].principal, -taken[i].bonus, terms);
		if (r < 0)
			return r;
	}
	return 0;
}

static int add_back(const struct lot_back *b, struct draft *d, Trib__V1__SliceBack **ret)
{
	Trib__V1__SliceBack *s = arena_alloc(d->arena, sizeof(*s));
	Trib__V1__LotTerms *terms = draft_terms_copy(d, b->taken->terms);

	if (s == NULL || terms == NULL)
		return ERR_FULL;
	trib__v1__slice_back__init(s);
	s->lot = b->lot;
	s->principal = b->principal;
	s->bonus = b->bonus;
	s->has_bonus = b->bonus != 0;
	s->expired_bonus = b->expired_bonus;
	s->has_expired_bonus = b->expired_bonus != 0;
	s->issuer = lot_issuer(s->lot);
	s->of_closed = b->of_closed;
	s->has_of_closed = b->of_closed != 0;
	s->by_hq = b->borne.hq;
	s->has_by_hq = s->by_hq != 0;
	s->by_issuer = b->borne.issuer;
	s->has_by_issuer = s->by_issuer != 0;
	if (b->lot != b->taken->lot) { /* a credit lot has no bonus, last day or item */
		terms->principal += terms->bonus;
		terms->has_bonus = terms->has_expires = terms->has_principal_expires = 0;
		terms->bonus = terms->expires = terms->principal_expires = 0;
		bearers_put(terms, (struct bearers){ 0 });
		item_remove(terms);
	}
	*ret = s;
	if (b->principal == 0 && b->bonus == 0)
		return 0;
	return draft_add(d, TRIB__V1__UNIT__UNIT_VALUE, s->lot, s->principal, s->bonus, terms);
}

int draft_give_back(struct draft *d, const struct receipt *of, int32_t today, int64_t before,
		    int64_t after, Trib__V1__SliceBack ***ret_list, size_t *ret_n)
{
	const struct lots_known known = { .today = today, .n = of->n_lots, .records = of->lots };
	struct lot_back *back = arena_alloc(d->arena, of->entry->n_effects * sizeof(*back));
	Trib__V1__SliceBack **list = arena_alloc(d->arena, of->entry->n_effects * sizeof(*list));
	size_t n = 0;
	int r;

	if (back == NULL || list == NULL)
		return ERR_FULL;
	r = lots_give_back(of->entry, &known, before, after, back, &n);
	for (size_t i = 0; i < n && r == 0; i++)
		r = add_back(&back[i], d, &list[i]);
	if (r < 0)
		return r;
	*ret_list = list;
	*ret_n = n;
	return 0;
}

static int64_t smaller(int64_t x, int64_t y)
{
	return x < y ? x : y;
}

/* Add points to a lot, or take them if they are below 0. A lot may stand only once in an entry. If the account holds
 * none of the lot, the effect has its terms. */
static int add_points(struct draft *d, const struct account *acc, int64_t lot, int64_t points)
{
	struct slice terms_of = { .lot = lot };
	Trib__V1__LotTerms *terms = NULL;

	for (size_t i = 0; i < d->n; i++) {
		Trib__V1__SliceEffect *f = d->effects[i];

		if (f->unit != TRIB__V1__UNIT__UNIT_POINTS || f->lot != lot)
			continue;
		points += f->principal;
		d->n--;
		memmove(&d->effects[i], &d->effects[i + 1], (d->n - i) * sizeof(f));
		break;
	}
	if (points == 0)
		return 0;
	if (account_find(acc, TRIB__V1__UNIT__UNIT_POINTS, lot) == NULL) {
		int r = points_lot_expires(lot, &terms_of.expires);

		if (r < 0)
			return r;
		terms = draft_terms(d, &terms_of);
		if (terms == NULL)
			return ERR_FULL;
	}
	return draft_add(d, TRIB__V1__UNIT__UNIT_POINTS, lot, points, 0, terms);
}

/* Let up to `points` pay what the member owes, and return how many have. */
static int64_t pay_debt(struct draft *d, const struct account *acc, int64_t points)
{
	int64_t pays = points > 0 ? smaller(points, acc->points_owed) : 0;

	d->points_owed -= pays;
	return pays;
}

int64_t draft_points_lot(const struct till_context *t)
{
	int64_t day = LOT_NEVER;

	if (t->rules != NULL && t->rules->has_points_days)
		day = smaller((int64_t)t->business_day + t->rules->points_days, LOT_NEVER);
	return points_lot_until(&(int32_t){ (int32_t)day });
}

int draft_gain_points(struct draft *d, const struct till_context *t, const struct account *acc,
		      int64_t earned, int64_t used)
{
	int64_t lacking;
	int r = draft_take_points(d, acc, t->today, used, &lacking);

	if (r < 0)
		return r;
	return add_points(d, acc, draft_points_lot(t), earned - pay_debt(d, acc, earned - used));
}

static int restore_points(struct draft *d, const struct till_context *t, const struct account *acc,
			  const Trib__V1__Entry *taken, int64_t points)
{
	for (size_t i = 0; i < taken->n_effects && points > 0; i++) {
		const Trib__V1__SliceEffect *f = taken->effects[i];
		int64_t x = smaller(points, -f->principal);
		int r;

		if (f->unit != TRIB__V1__UNIT__UNIT_POINTS || x <= 0)
			continue;
		r = add_points(d, acc, f->lot, x);
		if (r < 0)
			return r;
		points -= x;
	}
	return add_points(d, acc, draft_points_lot(t), points);
}

/* Take up to *rest points from a slice, unless they have expired, and lower *rest by them. */
static int take_from(struct draft *d, const struct slice *s, int32_t today, int64_t *rest)
{
	int64_t x = smaller(*rest, s->principal);

	if (s->unit != TRIB__V1__UNIT__UNIT_POINTS || today > s->expires || x <= 0)
		return 0;
	*rest -= x;
	return draft_add(d, TRIB__V1__UNIT__UNIT_POINTS, s->lot, -x, 0, NULL);
}

int draft_take_points(struct draft *d, const struct account *acc, int32_t today, int64_t points,
		      int64_t *ret_rest)
{
	int r = 0;

	for (uint32_t i = 0; i < acc->n_slices && r == 0; i++) /* sorted by expiry (A3) */
		r = take_from(d, &acc->slices[i], today, &points);
	*ret_rest = points;
	return r;
}

static bool gives_points(const Trib__V1__SliceEffect *f)
{
	return f->unit == TRIB__V1__UNIT__UNIT_POINTS && f->principal > 0;
}

static bool has_given_to(const Trib__V1__Entry *e, int64_t lot)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		if (gives_points(e->effects[i]) && e->effects[i]->lot == lot)
			return true;
	}
	return false;
}

bool draft_have_points_expired(const Trib__V1__Entry *given, int32_t today)
{
	int32_t last_day;

	for (size_t i = 0; i < given->n_effects; i++) {
		if (gives_points(given->effects[i]))
			return points_lot_expires(given->effects[i]->lot, &last_day) == 0 &&
			       today > last_day;
	}
	return false;
}

int draft_claw_points(struct draft *d, const struct account *acc, int32_t today,
		      const Trib__V1__Entry *given, int64_t points)
{
	int r = 0;

	for (int pass = 0; pass < 2; pass++) {
		for (uint32_t i = acc->n_slices; i-- > 0 && r == 0;) {
			if (has_given_to(given, acc->slices[i].lot) == (pass == 0))
				r = take_from(d, &acc->slices[i], today, &points);
		}
	}
	d->points_owed += points;
	return r;
}

/* The points that an entry has moved from one lot to another. */
static int64_t points_exchanged(const Trib__V1__Entry *e)
{
	int64_t in = 0, out = 0;

	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];

		if (f->unit == TRIB__V1__UNIT__UNIT_POINTS)
			*(f->principal > 0 ? &in : &out) += f->principal;
	}
	return smaller(in, -out);
}

int draft_undo_points(struct draft *d, const struct till_context *t, const struct account *acc,
		      const Trib__V1__Entry *taken, int64_t returned, int64_t clawed)
{
	int64_t both = smaller(returned, clawed), exchanged;
	struct balance here;
	int r;

	returned -= both;
	clawed -= both;
	/* A sale that used old points and earned new ones has exchanged them. Undoing it exchanges them back, as far
	 * as they are here. */
	account_balance(acc, t->today, &here);
	exchanged = smaller(smaller(both, points_exchanged(taken)),
			    here.points - smaller(here.points, clawed));
	r = draft_claw_points(d, acc, t->today, taken, clawed + exchanged);
	if (r < 0)
		return r;
	return restore_points(d, t, acc, taken, returned - pay_debt(d, acc, returned) + exchanged);
}

bool draft_overfills(const struct draft *d, const struct account *acc, struct till_facts *facts)
{
	for (size_t i = 0; i < d->n; i++) {
		const Trib__V1__SliceEffect *f = d->effects[i];
		const struct slice *s = account_find(acc, TRIB__V1__UNIT__UNIT_VALUE, f->lot);

		if (s != NULL && (f->principal > s->issued_principal - s->principal ||
				  f->bonus > s->issued_bonus - s->bonus))
			facts->is_overfull = true;
	}
	return facts->is_overfull;
}

enum code draft_refuse_qty(struct arena *a, size_t index, struct detail detail,
			   struct till_facts *facts)
{
	char param[40] = "lines[";

	memcpy(put_decimal(param + strlen(param), index), "].qty", sizeof("].qty"));
	facts->param = arena_strdup(a, param);
	facts->detail = detail;
	facts->is_qty_in_pieces = true;
	return facts->param != NULL ? CODE_BAD_VALUE : CODE_INTERNAL;
}

int draft_finish(const struct draft *d, const struct till_context *t, const struct account *acc,
		 Trib__V1__Entry *ret_entry)
{
	Trib__V1__Entry *e = ret_entry;

	if (!acc->is_none) {
		e->account.data = arena_memdup(d->arena, acc->id, ACCOUNT_ID_BYTES);
		if (e->account.data == NULL)
			return ERR_FULL;
		e->account.len = ACCOUNT_ID_BYTES;
		e->has_account = 1;
	}
	e->effects = d->effects;
	e->n_effects = d->n;
	e->points_owed = d->points_owed;
	e->has_points_owed = d->points_owed != 0;
	e->rules_version = t->rules != NULL ? t->rules->version : 0;
	e->has_rules_version = t->rules != NULL;
	return account_check(acc, e);
}

Trib__V1__Tender *draft_tender(struct arena *a, const char *type, int64_t amount,
			       const char *payment_ref)
{
	Trib__V1__Tender *t = arena_alloc(a, sizeof(*t));

	if (t == NULL)
		return NULL;
	trib__v1__tender__init(t);
	t->type = arena_strdup(a, type);
	t->amount = amount;
	if (payment_ref != NULL)
		t->payment_ref = arena_strdup(a, payment_ref);
	if (t->type == NULL || (payment_ref != NULL && t->payment_ref == NULL))
		return NULL;
	return t;
}

void draft_name_receiver(const struct till_context *t, const struct receipt *of,
			 Trib__V1__Tender *paid_out)
{
	int32_t store = of->received_by != 0 ? of->received_by : of->entry->node;

	if (store == t->node || tender_parse(paid_out->type) == TENDER_CASH)
		return;
	paid_out->has_received_by = 1;
	paid_out->received_by = store;
}
