#include "common/core/ledger/holdings.h"

#include <string.h>

#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/items.h"
#include "common/core/money.h"

static int64_t smaller(int64_t x, int64_t y)
{
	return x < y ? x : y;
}

bool holdings_is_pro_rata(const struct holdings_need *need)
{
	return need->lot != 0 ||
	       (need->consumption != TRIB__V1__CONSUMPTION__CONSUME_BONUS_FIRST &&
		need->consumption != TRIB__V1__CONSUMPTION__CONSUME_PRINCIPAL_FIRST);
}

/* The bonus's share of x. It is rounded up whenever the moves so far have left a whole fen behind (H2). */
static int64_t bonus_share(const struct slice *s, const struct slice_live *held, int64_t x)
{
	int64_t whole = s->issued_principal + s->issued_bonus, share = 0, before, after;

	if (money_mul_div(x, held->bonus, held->principal + held->bonus, &share) == 0 &&
	    whole > 0 && money_mul_div(s->moved, s->issued_bonus, whole, &before) == 0 &&
	    money_mul_div(s->moved + x, s->issued_bonus, whole, &after) == 0)
		share += after - before > share;
	return share;
}

/* Split x, which is above 0 and at most `held`, into principal and bonus (H2). `held` is what may
 * move of s. */
static struct holdings_move split(const struct slice *s, const struct slice_live *held,
				  const struct holdings_need *need, int64_t x)
{
	bool is_bonus_first = need->consumption == TRIB__V1__CONSUMPTION__CONSUME_BONUS_FIRST;
	struct holdings_move m = { .slice = s };

	if (holdings_is_pro_rata(need))
		m.bonus = smaller(bonus_share(s, held, x), smaller(x, held->bonus));
	else if (is_bonus_first == (need->order == HOLDINGS_SOONEST_FIRST))
		m.bonus = smaller(x, held->bonus);
	if (x - m.bonus > held->principal)
		m.bonus = x - held->principal;
	m.principal = x - m.bonus;
	return m;
}

bool holdings_is_of_lot(int64_t lot, int64_t wanted)
{
	return lot == wanted || lot_uncredit(lot) == wanted;
}

static bool serves(const struct slice *s, const struct holdings_need *need)
{
	if (s->unit != need->unit)
		return false;
	if (need->lot == 0)
		return need->takes_items || !slice_has_item(s);
	return need->is_part ? s->lot == need->lot : holdings_is_of_lot(s->lot, need->lot);
}

/* What of the slice may move for the need (H3). */
static struct slice_live movable(const struct slice *s, const struct holdings_need *need)
{
	if (!serves(s, need))
		return (struct slice_live){ 0 };
	return need->lot != 0 ? (struct slice_live){ s->principal, s->bonus } :
				slice_live(s, need->today);
}

static int64_t live_sum(const struct slice_live *held)
{
	return held->principal + held->bonus;
}

/* Choose slices of which at least `least` may move, and up to n_smaller with one less. */
static int64_t choose(const struct account *from, const struct holdings_need *need, int64_t least,
		      size_t n_smaller, struct holdings_move *ret, size_t *ret_n)
{
	int64_t rest = need->amount;
	size_t n = 0;

	for (uint32_t i = 0; i < from->n_slices && rest > 0 && n < HOLDINGS_MAX_MOVES; i++) {
		uint32_t at = need->order == HOLDINGS_SOONEST_FIRST ? i : from->n_slices - 1 - i;
		const struct slice *s = &from->slices[at]; /* sorted by expiry (A3) */
		struct slice_live held = movable(s, need);
		int64_t x = smaller(rest, live_sum(&held));

		if (s->item.per_use > 1) /* EN1 */
			x -= x % s->item.per_use;
		if (x == 0 || live_sum(&held) < least - (n_smaller > 0))
			continue;
		n_smaller -= live_sum(&held) < least;
		ret[n] = split(s, &held, need, x);
		rest -= ret[n].principal + ret[n].bonus;
		n++;
	}
	*ret_n = n;
	return need->amount - rest;
}

/* How many slices have at least `least` that may move. */
static size_t count(const struct account *from, const struct holdings_need *need, int64_t least)
{
	size_t n = 0;

	for (uint32_t i = 0; i < from->n_slices; i++) {
		struct slice_live held = movable(&from->slices[i], need);

		n += live_sum(&held) >= least;
	}
	return n;
}

/* Choose among the HOLDINGS_MAX_MOVES largest slices: no others have more together. */
static int64_t choose_largest(const struct account *from, const struct holdings_need *need,
			      struct holdings_move *ret, size_t *ret_n)
{
	int64_t low = 1, high = 2 * HELD_MAX + 1; /* no slice has so much */

	while (low < high) {
		int64_t middle = low + (high - low) / 2;

		if (count(from, need, middle) > HOLDINGS_MAX_MOVES)
			low = middle + 1;
		else
			high = middle;
	}
	return choose(from, need, low, HOLDINGS_MAX_MOVES - count(from, need, low), ret, ret_n);
}

int64_t holdings_choose(const struct account *from, const struct holdings_need *need,
			struct holdings_move *ret, size_t *ret_n)
{
	int64_t sum = choose(from, need, 1, 0, ret, ret_n);

	if (sum == need->amount || *ret_n < HOLDINGS_MAX_MOVES)
		return sum;
	/* Tiny slices have taken up all moves: leave out the tiniest, and if need be more. */
	for (int64_t least = 2; sum < need->amount && *ret_n == HOLDINGS_MAX_MOVES; least *= 2)
		sum = choose(from, need, least, 0, ret, ret_n);
	return sum == need->amount ? sum : choose_largest(from, need, ret, ret_n);
}

int holdings_effects(struct draft *d, const struct holdings_move *moves, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		const struct slice *s = moves[i].slice;
		Trib__V1__LotTerms *terms = draft_terms(d, s);
		int r = terms != NULL ? draft_add(d, (Trib__V1__Unit)s->unit, s->lot,
						  -moves[i].principal, -moves[i].bonus, terms) :
					ERR_FULL;

		if (r < 0)
			return r;
	}
	return 0;
}

int holdings_take_in(struct account *a, const Trib__V1__Grant *g)
{
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	const char *why;

	for (size_t i = 0; i < g->n_slices; i++) {
		if (g->slices[i]->principal < 0 || g->slices[i]->bonus < 0)
			return ERR_INVALID;
	}
	e.has_account = 1;
	e.account = g->account;
	e.n_effects = g->n_slices;
	e.effects = g->slices;
	if (entry_check(&e, &why) < 0) /* entries that spend the slices will repeat their terms */
		return ERR_INVALID;
	return account_fold(a, &e);
}

static void copy_text(char *to, size_t cap, const char *from)
{
	size_t len = from != NULL ? strnlen(from, cap - 1) : 0;

	if (len > 0)
		memcpy(to, from, len);
	to[len] = '\0';
}

/* True if the account has newer facts than f. This compares the down log's end, because HQ's clock
 * may have jumped backwards. Older versions of HQ send only the time. */
static bool is_older(const struct account *a, const Trib__V1__AccountFacts *f)
{
	return f->has_down_seq ? f->down_seq < a->facts_down_seq : f->as_of_ms < a->facts_as_of_ms;
}

bool holdings_learn(struct account *a, const Trib__V1__AccountFacts *f, const char *own_store)
{
	struct balance elsewhere = { 0 };

	if (f->account.len != ACCOUNT_ID_BYTES ||
	    memcmp(f->account.data, a->id, ACCOUNT_ID_BYTES) != 0 || is_older(a, f))
		return false;
	for (size_t i = 0; i < f->n_holders; i++) {
		const Trib__V1__HolderFact *h = f->holders[i];

		if (strcmp(h->store, own_store) != 0 &&
		    (money_add(elsewhere.principal, h->principal, &elsewhere.principal) < 0 ||
		     money_add(elsewhere.bonus, h->bonus, &elsewhere.bonus) < 0 ||
		     money_add(elsewhere.points, h->points, &elsewhere.points) < 0))
			return false;
	}
	a->elsewhere = elsewhere;
	items_learn(a, f, own_store);
	a->facts_as_of_ms = f->as_of_ms;
	a->facts_down_seq = f->down_seq;
	copy_text(a->home_store, sizeof(a->home_store),
		  strcmp(f->home_store, own_store) == 0 ? NULL : f->home_store);
	a->usual_store = f->usual_store == NULL                 ? ACCOUNT_USUAL_UNNAMED :
			 strcmp(f->usual_store, own_store) == 0 ? ACCOUNT_USUAL_HERE :
								  ACCOUNT_USUAL_ELSEWHERE;
	if (f->account_type != NULL)
		copy_text(a->type, sizeof(a->type), f->account_type);
	if (f->has_has_member && a->member != ACCOUNT_WITH_MEMBER) /* this store may have set it */
		a->member = f->has_member ? ACCOUNT_WITH_MEMBER : ACCOUNT_WITHOUT_MEMBER;
	if (f->has_status)
		a->status = (int32_t)(f->cards != NULL ? f->cards->status : f->status);
	return true;
}

static void subtract_effects(struct balance *to, Trib__V1__SliceEffect *const *effects, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		const Trib__V1__SliceEffect *f = effects[i];

		if (f->unit == TRIB__V1__UNIT__UNIT_POINTS) {
			to->points -= f->principal;
		} else if (f->unit == TRIB__V1__UNIT__UNIT_VALUE && !effect_has_item(f)) {
			to->principal -= f->principal;
			to->bonus -= f->bonus;
		}
	}
}

void holdings_add_returned(struct balance *to, const Trib__V1__Entry *e)
{
	subtract_effects(to, e->effects, e->n_effects);
}

void holdings_subtract_grant(struct balance *from, const Trib__V1__Grant *g)
{
	subtract_effects(from, g->slices, g->n_slices);
}
