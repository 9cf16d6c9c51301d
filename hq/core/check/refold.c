#include "hq/core/check/refold.h"

#include <string.h>

#include "common/core/ledger/entry.h"
#include "hq/core/check/refold_private.h"
#include "hq/core/write_off.h"

void refold_init(struct refold *r, const struct grower *grower)
{
	memset(r, 0, sizeof(*r));
	r->grower = grower;
	growing_init(&r->holdings, grower, sizeof(struct refold_holding),
		     sizeof(struct holding_key));
	growing_init(&r->postings, grower, sizeof(struct refold_posting),
		     sizeof(struct posting_key));
	growing_init(&r->totals, grower, sizeof(struct refold_total), sizeof(struct total_key));
	growing_init(&r->balances, grower, sizeof(struct refold_balance),
		     sizeof(struct refold_balance_key));
	growing_init(&r->accounts, grower, sizeof(struct refold_account), ACCOUNT_ID_BYTES);
	growing_init(&r->stores, grower, sizeof(struct refold_store), STORE_CODE_MAX);
	growing_init(&r->cards, grower, sizeof(struct refold_card), HEAD_BYTES);
	growing_init(&r->quarantine, grower, sizeof(struct refold_quarantine),
		     sizeof(struct refold_position));
	growing_init(&r->receipts, grower, sizeof(struct refold_receipt),
		     sizeof(struct refold_position));
	growing_init(&r->liabilities, grower, sizeof(struct refold_liability),
		     sizeof(struct refold_liability_key));
	growing_init(&r->lots, grower, sizeof(struct refold_lot), sizeof(struct refold_lot_key));
	growing_init(&r->pool, grower, sizeof(struct refold_holding), sizeof(struct holding_key));
	growing_init(&r->grants, grower, sizeof(struct refold_grant),
		     sizeof(struct refold_grant_key));
	growing_init(&r->streams, grower, sizeof(struct refold_stream),
		     sizeof(struct refold_stream_key));
	growing_init(&r->released, grower, sizeof(struct refold_released),
		     sizeof(struct holding_key));
	growing_init(&r->verdicts, grower, sizeof(struct refold_verdict),
		     sizeof(struct refold_position));
	growing_init(&r->redated, grower, sizeof(struct refold_redated),
		     sizeof(struct refold_position));
	growing_init(&r->debts, grower, sizeof(struct refold_debt), sizeof(struct owed_key));
	growing_init(&r->texts, grower, sizeof(struct refold_text), sizeof(struct refold_text));
	growing_init(&r->decided, grower, sizeof(struct refold_decided), ACCOUNT_ID_BYTES);
	growing_init(&r->inherited, grower, sizeof(struct holding_key), sizeof(struct holding_key));
}

void refold_finish(struct refold *r)
{
	struct growing *all[] = { &r->holdings,    &r->postings, &r->totals,     &r->balances,
				  &r->accounts,    &r->cards,    &r->quarantine, &r->receipts,
				  &r->liabilities, &r->lots,     &r->pool,       &r->grants,
				  &r->streams,     &r->released, &r->verdicts,   &r->debts,
				  &r->redated,     &r->decided,  &r->inherited,  &r->texts,
				  &r->stores };

	for (size_t i = 0; i < growing_n(&r->verdicts); i++)
		r->grower->release(((struct refold_verdict *)growing_row(&r->verdicts, i))->bytes);
	for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++)
		growing_finish(all[i]);
}

/* ---- quarantine ---- */

struct refold_position refold_position(int32_t store, uint32_t incarnation, uint64_t seq)
{
	struct refold_position p;

	memset(&p, 0, sizeof(p));
	p.store = store;
	p.incarnation = incarnation;
	p.seq = seq;
	return p;
}

void refold_quarantined(struct refold *r, int32_t store, uint32_t incarnation, uint64_t seq,
			const char *reason)
{
	struct refold_position key = refold_position(store, incarnation, seq);
	struct refold_quarantine *q = growing_at(&r->quarantine, &key);

	if (q->reason[0] == '\0')
		memcpy(q->reason, reason, strnlen(reason, sizeof(q->reason) - 1));
}

bool refold_is_quarantined(struct refold *r, int32_t store, uint32_t incarnation, uint64_t seq)
{
	struct refold_position key = refold_position(store, incarnation, seq);
	struct refold_quarantine *q = growing_find(&r->quarantine, &key);

	if (q != NULL)
		q->is_seen = true;
	return q != NULL;
}

/* ---- cells of a store ---- */

void refold_begin(struct refold *r)
{
	growing_clear(&r->holdings);
	growing_clear(&r->postings);
	growing_clear(&r->totals);
	growing_clear(&r->balances);
}

void refold_set_terms(struct refold_holding *h, const Trib__V1__LotTerms *t)
{
	h->is_issued = true;
	h->issuer = t->issuer;
	h->expires = t->has_expires ? t->expires : LOT_NEVER;
	h->principal_expires = t->has_principal_expires ? t->principal_expires : LOT_NEVER;
	h->issued_ms = t->issued_ms;
	h->issued_principal = t->principal;
	h->issued_bonus = t->bonus;
	h->bearers = bearers_of(t);
}

static int add_effect(struct refold *r, const Trib__V1__Entry *e, const Trib__V1__SliceEffect *s,
		      bool is_late, const char **ret_why)
{
	struct refold_holding *h;
	struct holding_key key = holding_key_of(e, s);

	h = growing_at(&r->holdings, &key);
	h->principal += s->principal;
	h->bonus += s->bonus;
	expiry_record_note(&h->expiry_record, e, s);
	if (s->unit != TRIB__V1__UNIT__UNIT_POINTS &&
	    s->lot == lot_id(e->node, e->incarnation, e->seq) && s->terms != NULL)
		refold_set_terms(h, s->terms);
	if (is_late) /* refold_end_incarnations() completes its incarnation's cells */
		return 0;
	if (h->principal < 0 || h->bonus < 0) {
		*ret_why = "a holding falls below zero";
		return ERR_INVALID;
	}
	if (s->unit == TRIB__V1__UNIT__UNIT_POINTS)
		return 0;
	/* A node holds at most what was issued of a lot. If another node issued it, its journal may
	 * come later, so X5 is checked at the end. */
	if (lot_holder(s->lot) != key.node || s->lot != lot_uncredit(s->lot) || h->is_inherited)
		return 0;
	/* A refund after a merge can bring a lot that was issued to the other account. */
	h->needs_original = !h->is_issued && growing_find(&r->decided, key.account) != NULL;
	if (h->needs_original)
		return 0;
	if (!h->is_issued || h->principal > h->issued_principal || h->bonus > h->issued_bonus) {
		*ret_why = h->is_issued ? "more is held of a lot than was issued of it" :
					  "a lot that was never issued is moved";
		return ERR_INVALID;
	}
	return 0;
}

static void add_posting(struct refold *r, const Trib__V1__Entry *e, const struct posting *p,
			int32_t day)
{
	struct refold_posting *sum;
	struct refold_balance *balance;
	struct refold_balance_key balance_key = { e->node, day, p->unit };
	struct posting_key key = posting_key_of(e, p);

	key.business_day = day;
	sum = growing_at(&r->postings, &key);
	sum->debit += p->debit;
	sum->credit += p->credit;
	balance = growing_at(&r->balances, &balance_key);
	balance->debit += p->debit;
	balance->credit += p->credit;
}

static void add_total(struct refold *r, const Trib__V1__Entry *e, const struct day_total *t)
{
	struct refold_total *sum;
	struct total_key key = total_key_of(e, t);

	sum = growing_at(&r->totals, &key);
	sum->count += t->count;
	sum->amount += t->amount;
}

static int add_refund(struct refold *r, const Trib__V1__Entry *e,
		      const struct refold_booking *booking, const char **ret_why)
{
	struct receipt_change c;
	struct refold_receipt *receipt;
	struct refold_position key;

	if (!receipt_change_of(e, &c))
		return 0;
	key = refold_position(c.key.store, c.key.incarnation, (uint64_t)c.key.seq);
	receipt = growing_at(&r->receipts, &key);
	if (receipt->kind != 0 && receipt->kind != c.kind) {
		*ret_why = "a receipt is refunded as a sale and as a top-up";
		return ERR_INVALID;
	}
	receipt->kind = c.kind;
	if (e->body_case == TRIB__V1__ENTRY__BODY_RECEIPT_HANDED_OVER || e->node == 0)
		refold_receipt_moved(receipt, 0, booking);
	receipt->refunded += c.amount;
	receipt->points_returned += late_points_back(e);
	if (receipt->refunded < 0) {
		*ret_why = "more of a receipt is undone than was refunded";
		return ERR_INVALID;
	}
	return 0;
}

int32_t refold_posting_day(struct refold *r, const Trib__V1__Entry *e)
{
	struct refold_position key = refold_position(e->node, e->incarnation, e->seq);
	const struct refold_redated *x = growing_find(&r->redated, &key);

	return x != NULL ? x->posting_day : e->business_day;
}

/* The row that has the excess of the effect's lot and of its credit lot. */
static struct refold_lot *issued_lot_at(struct refold *r, const Trib__V1__SliceEffect *s)
{
	return growing_at(&r->lots, &(struct refold_lot_key){ lot_uncredit(s->lot), s->unit });
}

static void count_refund_by_hq(struct refold *r, const Trib__V1__Entry *e)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *s = e->effects[i];

		if (s->lot > 0 && s->principal + s->bonus > 0)
			issued_lot_at(r, s)->refunded_by_hq += s->principal + s->bonus;
	}
}

/* Add the entry whose postings are in r->fold. */
static int add_entry(struct refold *r, const Trib__V1__Entry *e,
		     const struct refold_booking *booking, bool has_receipt, const char **ret_why)
{
	const Trib__V1__BookedLate *late = NULL;
	int32_t day;
	struct refold_account *a;

	*ret_why = refold_decision(r, e, booking);
	if (*ret_why == NULL && e->node != 0)
		*ret_why = refold_late(r, &e, &late);
	if (*ret_why != NULL)
		return ERR_INVALID;
	if (e->body_case == TRIB__V1__ENTRY__BODY_GRANTED) {
		refold_granted(r, e, booking);
		return 0;
	}
	day = refold_posting_day(r, e);
	for (size_t i = 0; i < r->fold.n_postings; i++)
		add_posting(r, e, &r->fold.postings[i], day);
	for (size_t i = 0; i < r->fold.n_totals; i++)
		add_total(r, e, &r->fold.totals[i]);
	if (e->body_case == TRIB__V1__ENTRY__BODY_BOOKED_LATE)
		return 0; /* its effects count with those of the late entry */
	for (size_t i = 0; i < e->n_effects && e->node != 0; i++) {
		if (add_effect(r, e, e->effects[i], late != NULL, ret_why) < 0)
			return ERR_INVALID;
	}
	if (e->node == 0)
		refold_pool_changed(r, e);
	if (e->node == 0 && (entry_refund(e) != NULL || entry_refund_top_up(e) != NULL))
		count_refund_by_hq(r, e);
	if (e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED)
		refold_returned(r, e);
	if (has_receipt && (late == NULL || !late->is_receipt_gone) &&
	    add_refund(r, e, booking, ret_why) < 0)
		return ERR_INVALID;
	if (e->body_case == TRIB__V1__ENTRY__BODY_TIER_CHANGED)
		refold_set_tier(r, e->account.data, e->tier_changed->tier);
	if (e->node == 0 && e->decision != NULL)
		refold_cards(r, e, booking);
	if (e->points_owed != 0) {
		int32_t holder = e->body_case == TRIB__V1__ENTRY__BODY_RELEASED ?
					 holder_of(e->released->node, e->released->incarnation) :
					 entry_holder(e);

		a = growing_at(&r->accounts, e->account.data);
		a->points_owed += e->points_owed;
		refold_debt_at(r, holder, e->account.data)->owed += e->points_owed;
	}
	if (e->body_case == TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED)
		refold_open_account(r, e, e->account_opened, e->node, booking);
	return 0;
}

int refold_entry(struct refold *r, const Trib__V1__Entry *e, const struct refold_booking *booking,
		 const char **ret_why)
{
	if (fold_entry(e, &r->fold, ret_why) < 0)
		return ERR_INVALID;
	return add_entry(r, e, booking, true, ret_why);
}

int refold_written_off(struct refold *r, Trib__V1__Entry *e, const Trib__V1__WriteOff *w,
		       const struct refold_booking *booking, const char **ret_why)
{
	if (fold_entry(e, &r->fold, ret_why) < 0)
		return ERR_INVALID;
	for (size_t i = 0; i < w->n_lacks && !w->is_move; i++) {
		const Trib__V1__SliceEffect *s = w->lacks[i];

		if (s->lot > 0 && s->principal + s->bonus > 0)
			issued_lot_at(r, s)->written_off += s->principal + s->bonus;
	}
	write_off_apply(w, e);
	return add_entry(r, e, booking, !w->has_refunded, ret_why);
}

struct refold_liability *refold_liability_at(struct refold *r, int32_t issuer, int32_t unit)
{
	struct refold_liability_key key = { issuer, unit };

	return growing_at(&r->liabilities, &key);
}

static void add_ledger(struct refold *r, const struct refold_posting *p)
{
	int64_t owed = p->credit - p->debit - (p->proven_credit - p->proven_debit);

	switch (p->key.account) {
	case LEDGER_PRINCIPAL:
	case LEDGER_BONUS:
		refold_liability_at(r, p->key.party1, p->key.unit)->ledger += owed;
		break;
	case LEDGER_POINTS:
	case LEDGER_USES:
		refold_liability_at(r, 0, p->key.unit)->ledger += owed;
		break;
	default:
		break;
	}
}

static struct refold_lot *lot_at(struct refold *r, const struct holding_key *key)
{
	struct refold_lot_key lot = { key->lot, key->unit };

	return growing_at(&r->lots, &lot);
}

void refold_add_held(struct refold *r, const struct holding_key *key, int64_t principal,
		     int64_t bonus)
{
	if (principal == 0 && bonus == 0) /* saves loading the lot's row */
		return;
	if (key->unit != TRIB__V1__UNIT__UNIT_POINTS) {
		struct refold_lot *lot = lot_at(r, key);

		lot->principal += principal;
		lot->bonus += bonus;
	}
	if (key->unit == TRIB__V1__UNIT__UNIT_VALUE) {
		refold_liability_at(r, lot_issuer(key->lot), LEDGER_UNIT_MONEY)->held += principal;
		refold_liability_at(r, lot_issuer(key->lot), LEDGER_UNIT_BONUS)->held += bonus;
	} else {
		refold_liability_at(r, 0,
				    key->unit == TRIB__V1__UNIT__UNIT_POINTS ? LEDGER_UNIT_POINTS :
									       LEDGER_UNIT_USES)
			->held += principal;
	}
}

void refold_end(struct refold *r)
{
	for (size_t i = 0; i < growing_n(&r->holdings); i++) {
		const struct refold_holding *h = growing_row(&r->holdings, i);

		refold_add_held(r, &h->key, h->principal - h->proven_principal,
				h->bonus - h->proven_bonus);
		if (h->is_issued) {
			struct refold_lot *lot = lot_at(r, &h->key);

			lot->issued_principal = h->issued_principal;
			lot->issued_bonus = h->issued_bonus;
		}
	}
	for (size_t i = 0; i < growing_n(&r->postings); i++)
		add_ledger(r, growing_row(&r->postings, i));
}
