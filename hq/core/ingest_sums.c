/* Adds an accepted entry to the sums of its group: holdings, receipts, tiers, postings and totals. */
#include <assert.h>
#include <string.h>

#include "common/core/ledger/items.h"
#include "common/core/ledger/tier_status.h"
#include "common/core/money.h"
#include "hq/core/ingest_private.h"
#include "hq/core/put_back.h"

static void note_way(int64_t sum, int64_t *min, int64_t *max)
{
	if (sum < *min)
		*min = sum;
	if (sum > *max)
		*max = sum;
}

struct holding_delta *ingest_add_holding(struct ingest_group *out, const struct holding_key *key,
					 int64_t principal, int64_t bonus)
{
	struct holding_delta *d = cells_at(&out->holdings, key);

	assert(d != NULL); /* has_room() made sure */
	d->principal += principal;
	d->bonus += bonus;
	note_way(d->principal, &d->min_principal, &d->max_principal);
	note_way(d->bonus, &d->min_bonus, &d->max_bonus);
	return d;
}

static void note_claim(struct lot_sum *sum, const Trib__V1__LotTerms *t)
{
	const Trib__V1__LotTerms *was = sum->claimed;

	sum->is_disputed |= was != NULL &&
			    (was->bonus != t->bonus || was->hq_bears != t->hq_bears ||
			     was->issuer_bears != t->issuer_bears);
	sum->claimed = t;
}

/* Add an effect to the sum of its whole lot (G10). */
static void add_to_lot(struct ingest_group *out, const Trib__V1__Entry *e,
		       const Trib__V1__SliceEffect *s, bool is_issue)
{
	struct lot_key key;
	struct lot_sum *sum;

	memset(&key, 0, sizeof(key));
	key.lot = s->lot;
	key.unit = (int32_t)s->unit;
	memcpy(key.account, e->account.data, ACCOUNT_ID_BYTES);
	sum = cells_at(&out->lots, &key);
	assert(sum != NULL); /* there are never more lots than holdings */
	sum->principal += s->principal;
	sum->bonus += s->bonus;
	if (sum->principal > sum->max_principal)
		sum->max_principal = sum->principal;
	if (sum->bonus > sum->max_bonus)
		sum->max_bonus = sum->bonus;
	sum->is_raised |= !is_issue && (s->principal > 0 || s->bonus > 0);
	if (entry_is_purchase(e) && !is_issue && bearers_are_named(bearers_of(s->terms)))
		note_claim(sum, s->terms);
}

/* Add what a store returned to HQ's pool. */
static void add_to_pool(struct ingest_group *out, const Trib__V1__Entry *e,
			const Trib__V1__SliceEffect *s)
{
	struct holding_key key = holding_key_of(e, s);

	key.node = 0;
	ingest_add_holding(out, &key, -s->principal, -s->bonus)->may_be_new = true;
}

/* True if the same incarnation of a node issued both lots. */
static bool is_same_incarnation(int64_t lot, int64_t other)
{
	return lot >> 32 == other >> 32;
}

/* A store gives points only up to HELD_MAX, so the database refuses an entry that leaves more. What
 * comes from other nodes does not count here: it must never be refused. */
static void note_earned(struct holding_delta *d)
{
	if (!d->is_earned || d->principal > d->max_earned)
		d->max_earned = d->principal;
	d->is_earned = true;
}

static void note_taken(struct holding_delta *d, const Trib__V1__Entry *e,
		       const Trib__V1__SliceEffect *s, int32_t spent_on)
{
	expiry_record_note(&d->expiry_record, e, s);
	if (s->principal < 0 && spent_on > d->principal_spent_on)
		d->principal_spent_on = spent_on;
	if (s->bonus < 0 && spent_on > d->bonus_spent_on)
		d->bonus_spent_on = spent_on;
	if (e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED)
		d->returned -= s->principal + s->bonus;
}

static void note_item(struct holding_delta *d, const Trib__V1__SliceEffect *s)
{
	struct lot_item was, now;

	if (!effect_has_item(s)) {
		d->is_plain = true;
		return;
	}
	now = item_of_terms(s->terms);
	was = d->item_terms != NULL ? item_of_terms(d->item_terms) : now;
	d->is_item_disputed |= !item_is_same(&was, &now);
	d->is_item_disputed |= d->item_terms != NULL &&
			       (d->item_terms->principal != s->terms->principal ||
				d->item_terms->bonus != s->terms->bonus);
	d->item_terms = s->terms;
}

/* See G20. Terms that have no value give 0; the database refuses them. */
static int64_t skew_of(const Trib__V1__LotTerms *t, int64_t principal, int64_t bonus)
{
	int64_t sum = principal + bonus, share;

	if (money_mul_div(sum < 0 ? -sum : sum, t->bonus, t->principal + t->bonus, &share) < 0)
		return 0;
	return bonus - (sum < 0 ? -share : share);
}

/* Note what the database needs for G20. `d` includes the effect already. Rounding may leave a fen of each
 * use for the last one. The database checks only one skewed effect of a slice, so a second one makes it
 * refuse the group, which is then split. */
static void note_skew(struct holding_delta *d, const Trib__V1__Entry *e,
		      const Trib__V1__SliceEffect *s)
{
	const Trib__V1__LotTerms *t = s->terms;
	int64_t skew;

	if (!effect_has_item(s) || t->per_use < 1 ||
	    (e->body_case != TRIB__V1__ENTRY__BODY_SALE &&
	     e->body_case != TRIB__V1__ENTRY__BODY_SLICES_RETURNED))
		return;
	skew = skew_of(t, s->principal, s->bonus);
	skew = (skew < 0 ? -skew : skew) - (t->principal + t->bonus) / t->per_use - 2;
	if (skew <= 0)
		return;
	d->is_item_disputed |= d->skew > 0;
	d->skew = skew;
	d->skew_before = skew_of(t, d->principal - s->principal, d->bonus - s->bonus);
}

static void add_holdings(struct ingest_group *out, const Trib__V1__Entry *e, int32_t spent_on)
{
	int64_t own_lot = lot_id(e->node, e->incarnation, e->seq);

	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *s = e->effects[i];
		struct holding_key key = holding_key_of(e, s);
		struct holding_delta *d = ingest_add_holding(out, &key, s->principal, s->bonus);

		note_taken(d, e, s, spent_on);
		note_item(d, s);
		/* Of a late entry, `s` is only the part that was still there. */
		if (out->late == NULL)
			note_skew(d, e, s);
		if (s->unit == TRIB__V1__UNIT__UNIT_POINTS && s->principal > 0)
			note_earned(d);
		if (s->unit != TRIB__V1__UNIT__UNIT_POINTS && !is_same_incarnation(s->lot, own_lot))
			d->may_be_new = true; /* a refund may bring a slice that was never here */
		if (e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED)
			add_to_pool(out, e, s);
		else if (s->unit != TRIB__V1__UNIT__UNIT_POINTS)
			add_to_lot(out, e, s, s->lot == own_lot);
		if (s->lot != own_lot) /* the terms of an older lot are known already */
			continue;
		d->is_issue = true;
		d->issuer = s->terms->issuer;
		d->expires = s->terms->has_expires ? s->terms->expires : LOT_NEVER;
		d->principal_expires =
			s->terms->has_principal_expires ? s->terms->principal_expires : LOT_NEVER;
		d->issued_ms = s->terms->issued_ms;
		d->issued_principal = s->terms->principal;
		d->issued_bonus = s->terms->bonus;
		d->bearers = bearers_of(s->terms);
	}
	if (e->points_owed != 0) {
		struct owed_key key = owed_key_of(entry_holder(e), e->account.data);
		struct owed_delta *d;
		int64_t unused = 0;

		d = cells_at(&out->owed, &key);
		assert(d != NULL);
		d->points_owed += e->points_owed;
		note_way(d->points_owed, &d->min_points_owed, &unused);
	}
}

static void add_refund(struct ingest_group *out, const Trib__V1__Entry *e)
{
	const Trib__V1__Refund *refund = entry_refund(e);
	struct receipt_change c;
	struct receipt_sum *sum;

	if (!receipt_change_of(e, &c))
		return;
	sum = cells_at(&out->receipts, &c.key);
	assert(sum != NULL);
	sum->is_walk_in = !e->has_account;
	if (e->has_account)
		memcpy(sum->account, e->account.data, ACCOUNT_ID_BYTES);
	sum->kind = c.kind;
	sum->by = receipt_changer(e, &c);
	if (e->body_case == TRIB__V1__ENTRY__BODY_RECEIPT_HANDED_OVER) {
		sum->is_handed_over = true;
		sum->handed = e->receipt_handed_over->refunded;
		sum->returned = e->receipt_handed_over->returned;
	}
	if (refund != NULL) {
		sum->returned = e->body_case == TRIB__V1__ENTRY__BODY_REFUND ?
					refund->returned :
					refund->returned_before;
		sum->points += late_points_back(e);
		note_way(sum->points, &sum->min_points, &sum->max_points);
	}
	sum->refunded += c.amount;
	note_way(sum->refunded, &sum->min_refunded, &sum->max_refunded);
}

static void add_tiers(struct ingest_group *out, const Trib__V1__Entry *e)
{
	const char *priced = entry_tier(e), *given = entry_tier_given(e);
	char *const *paid;

	if (priced != NULL || entry_paid_tiers(e, &paid) > 0)
		out->tiers[out->n_tiers++] = (struct tier_row){ e, priced, false };
	if (given != NULL)
		out->tiers[out->n_tiers++] = (struct tier_row){ e, given, true };
}

void ingest_add_postings(struct ingest_group *out, const Trib__V1__Entry *e, const struct fold *f,
			 int32_t posting_day)
{
	for (size_t i = 0; i < f->n_postings; i++) {
		const struct posting *p = &f->postings[i];
		struct posting_key key = posting_key_of(e, p);
		struct posting_sum *sum;

		key.business_day = posting_day;
		sum = cells_at(&out->postings, &key);
		assert(sum != NULL);
		sum->debit += p->debit;
		sum->credit += p->credit;
	}
	for (size_t i = 0; i < f->n_totals; i++) {
		const struct day_total *t = &f->totals[i];
		struct total_key key = total_key_of(e, t);
		struct total_sum *sum;

		sum = cells_at(&out->totals, &key);
		assert(sum != NULL);
		sum->count += t->count;
		sum->amount += t->amount;
	}
}

/* Add what the entry moves and posts. For a late one, its verdict says how much. */
static void add_moves(struct ingest *g, const Trib__V1__Entry *e, int32_t day)
{
	struct ingest_group *out = &g->now->group;
	const Trib__V1__BookedLate *late = out->late != NULL ? out->verdict->booked_late : NULL;

	if (late != NULL)
		e = late_net(e, out->verdict, &g->now->arena);
	assert(e != NULL); /* the group's arena has nothing but this entry */
	add_holdings(out, e, ingest_spending_day(g, e));
	ingest_add_postings(out, e, &g->fold, day);
	if (late == NULL || !late->is_receipt_gone)
		add_refund(out, e);
}

static bool mentions_pin(const Trib__V1__Entry *e)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED)
		return e->account_opened->has_pin;
	return e->body_case == TRIB__V1__ENTRY__BODY_PIN_EVENT ||
	       ((entry_is_purchase(e) || e->body_case == TRIB__V1__ENTRY__BODY_POINTS_REDEEMED ||
		 e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP) &&
		e->is_pin_right);
}

void ingest_add_sums(struct ingest *g, struct journal_row *row, int32_t day)
{
	struct ingest_group *out = &g->now->group;
	const Trib__V1__Entry *e = row->entry;

	row->amount = entry_amount(e);
	add_moves(g, e, day);
	if (put_back_is_possible(e))
		out->refunds[out->n_refunds++] = e;
	if (e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL)
		out->reversals[out->n_reversals++] = row;
	add_tiers(out, e);
	if (g->is_typed)
		out->typed[out->n_typed++] = e;
	if (mentions_pin(e))
		out->pins[out->n_pins++] = e;
	if (e->body_case == TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED)
		out->opened[out->n_opened++] = (struct opened_row){ .entry = e, .store = e->node };
	if (e->has_account)
		out->of_accounts[out->n_of_accounts++] = e;
	if (e->body_case == TRIB__V1__ENTRY__BODY_CARD_BLOCKED ||
	    e->body_case == TRIB__V1__ENTRY__BODY_DEBT_RETURNED)
		out->card_dues[out->n_card_dues++] = e;
}
