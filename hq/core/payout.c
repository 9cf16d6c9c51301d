#include "hq/core/payout.h"

#include "common/core/ledger/draft.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/fold.h"
#include "common/core/ledger/items.h"
#include "common/core/ledger/membership.h"
#include "common/core/money.h"
#include "common/core/pricing/share.h"
#include "common/core/till/issued_lot.h"
#include "common/core/till/refund_to_card.h"
#include "common/core/till/savings.h"

#define ROUNDING_FEN \
	10 /* by so much, a slice that was taken pro rata may differ from the lot's share */

/* ---- the refund to a receiver ---- */

static int64_t value_of(const Trib__V1__SliceBack *s)
{
	return s->principal + s->bonus + s->expired_bonus;
}

static int share_of(const Trib__V1__LotTerms *t, int64_t value, int64_t *ret)
{
	if (t == NULL)
		return ERR_INVALID;
	return money_mul_div(value, t->principal, t->principal + t->bonus, ret);
}

/* The money that the receiver may get for `value` fen of the lot, whatever the buyer does with its rest. */
static int64_t money_for(const struct paying_lot *lot, const Trib__V1__LotTerms *t, int64_t value,
			 bool is_by_merchant)
{
	const struct lot_record *r = &lot->record;
	int64_t due, share;

	if (share_of(t, value, &share) < 0)
		return 0;
	due = lot_due_now(r, t->principal, t->bonus, value, false);
	if (r->refunds > 0) /* its refund has fixed the cause, as in lot_due_again() */
		return r->by_merchant > 0 ? share : due;
	if (!is_by_merchant)
		return due;
	/* For this cause, the refund of a rest pays the buyer all but the share. */
	return lot->is_held ? share : most(share, due);
}

static const struct paying_lot *paying_lot_of(const struct buyer *b, int64_t lot)
{
	static const struct paying_lot unknown = { .is_held = true };

	for (size_t i = 0; i < b->n_lots; i++) {
		if (b->lots[i].record.lot == lot)
			return &b->lots[i];
	}
	return &unknown;
}

static const Trib__V1__SliceEffect *taken_from(const Trib__V1__Entry *purchase, int64_t lot)
{
	for (size_t i = 0; i < purchase->n_effects; i++) {
		const Trib__V1__SliceEffect *f = purchase->effects[i];

		if (f->unit == TRIB__V1__UNIT__UNIT_VALUE && f->lot == lot)
			return f;
	}
	return NULL;
}

/* How much of the sum may be principal. It may name the credit lot of the lot that paid. */
static int64_t principal_of(const struct received *r, const struct received_sum *s)
{
	const int64_t lots[] = { s->lot, lot_uncredit(s->lot) };
	int64_t principal = s->principal;

	for (size_t i = 0; i < 2; i++) {
		const Trib__V1__SliceEffect *f = taken_from(r->purchase, lots[i]);

		if (f == NULL)
			continue;
		if (f->lot == lot_credit(f->lot) && r->buyer->has_doubtful_credit)
			return 0;
		principal = least(principal, money_for(paying_lot_of(r->buyer, f->lot), f->terms,
						       s->value, r->is_by_merchant));
	}
	return principal;
}

/* A credit lot that paid has no bonus to charge, so its sum is not shared. NULL: the arena is full. */
static struct received_sum *sum_of(const struct received *r, int64_t lot, struct arena *a)
{
	bool is_shared = r->sums != NULL &&
			 (lot != lot_credit(lot) || taken_from(r->purchase, lot) == NULL);
	struct received_sum *s = is_shared ? *r->sums : NULL;

	while (s != NULL && s->lot != lot)
		s = s->next;
	if (s != NULL || (s = arena_alloc(a, sizeof(*s))) == NULL)
		return s;
	*s = (struct received_sum){ .lot = lot };
	if (is_shared) {
		s->next = *r->sums;
		*r->sums = s;
	}
	return s;
}

static Trib__V1__PayingLot assumed_by(const struct received *r, const struct received_sum *s)
{
	const Trib__V1__SliceEffect *f = taken_from(r->purchase, lot_uncredit(s->lot));
	const struct lot_record *record = &paying_lot_of(r->buyer, lot_uncredit(s->lot))->record;
	Trib__V1__PayingLot x = TRIB__V1__PAYING_LOT__INIT;
	int64_t share, bonus;

	if (f == NULL || share_of(f->terms, s->value, &share) < 0)
		return x;
	x.lot = f->lot;
	if (s->money > share + ROUNDING_FEN)
		x.above_share = s->money - share;
	bonus = f->terms->bonus - record->expired_bonus - record->removed_bonus;
	if (record->refunds > 0)
		x.uncharged = most(s->money - most(s->value - bonus, 0), 0);
	if (x.uncharged > 0)
		x.final_refunds = record->refunds;
	return x;
}

/* Add what would return to one of the buyer's lots to `to`, the slice of the receiver's new lot. */
static int add_received(const struct received *r, const Trib__V1__SliceBack *s, struct arena *a,
			Trib__V1__SliceBack *to)
{
	Trib__V1__PayingLot before, *x = arena_alloc(a, sizeof(*x));
	struct received_sum *sum = sum_of(r, s->lot, a);
	int64_t money;

	if (x == NULL || sum == NULL)
		return ERR_FULL;
	before = assumed_by(r, sum);
	sum->value += value_of(s);
	sum->principal += s->principal;
	money = least(most(principal_of(r, sum) - sum->money, 0), value_of(s));
	sum->money += money;
	to->principal += money;
	to->bonus += value_of(s) - money;

	*x = assumed_by(r, sum);
	x->above_share -= before.above_share;
	x->uncharged -= before.uncharged;
	if (x->above_share != 0 || x->uncharged != 0)
		to->paying_lots[to->n_paying_lots++] = x;
	return 0;
}

/* Replace the effects on the buyer's lots by the one that issues `lot`. */
static int issue(const struct slice *lot, struct arena *a, Trib__V1__Entry *e)
{
	Trib__V1__LotTerms *terms;
	struct draft d;

	if (draft_init(&d, a, e->n_effects + 1) < 0 || (terms = draft_terms(&d, lot)) == NULL)
		return ERR_FULL;
	for (size_t i = 0; i < e->n_effects && entry_refund(e) == NULL; i++) {
		if (!effect_pays_for_package(e, e->effects[i]))
			d.effects[d.n++] = e->effects[i];
	}
	if (draft_add(&d, TRIB__V1__UNIT__UNIT_VALUE, lot->lot, lot->issued_principal,
		      lot->issued_bonus, terms) < 0)
		return ERR_FULL;
	e->effects = d.effects;
	e->n_effects = d.n;
	return 0;
}

int received_redirect(const struct received *r, struct arena *a, Trib__V1__Entry *e)
{
	struct slice lot = { .expires = LOT_NEVER,
			     .principal_expires = LOT_NEVER,
			     .issued_ms = r->wall_ms };
	Trib__V1__SliceBack **back, all = TRIB__V1__SLICE_BACK__INIT;
	size_t n = entry_slices_back(e, &back);

	if (r->buyer == NULL || n == 0)
		return 0;
	lot.issuer = r->purchase->node;
	lot.lot = lot_id(lot.issuer, 0, r->decision_no);
	all.paying_lots = arena_alloc(a, n * sizeof(all.paying_lots[0]));
	for (size_t i = 0; i < n; i++) {
		if (all.paying_lots == NULL || add_received(r, back[i], a, &all) < 0)
			return ERR_FULL;
	}
	if (entry_refund(e) != NULL) {
		all.principal += refund_credited(e->refund);
		e->refund->n_credited = 0;
		e->refund->n_back = 1;
	} else {
		e->refund_top_up->n_slices_back = 1;
	}
	all.lot = lot.lot;
	all.issuer = lot.issuer;
	all.has_bonus = all.bonus != 0;
	*back[0] = all;
	lot.issued_principal = all.principal;
	lot.issued_bonus = all.bonus;
	lot.bearers.issuer = 100 * all.bonus;
	return issue(&lot, a, e);
}

/* ---- paying out ---- */

static const struct slice *value_slice(const struct account *pool, int64_t lot)
{
	return account_find(pool, TRIB__V1__UNIT__UNIT_VALUE, lot);
}

static int64_t value_taken(const Trib__V1__Entry *e)
{
	int64_t sum = 0;

	for (size_t i = 0; i < e->n_effects; i++) {
		if (e->effects[i]->unit == TRIB__V1__UNIT__UNIT_VALUE)
			sum -= e->effects[i]->principal + e->effects[i]->bonus;
	}
	return sum;
}

/* A refund copies its terms from a store's sale. Unlike account_fold(), this accepts terms that differ from the
 * books', or a modified host could keep an account from being closed. */
static int apply(struct account *pool, const Trib__V1__SliceEffect *f)
{
	const struct slice *held = account_find(pool, (int32_t)f->unit, f->lot);
	struct slice s;

	if (held != NULL)
		s = *held;
	else if (slice_from_effect(f, &s) < 0)
		return ERR_INVALID;
	s.principal += f->principal;
	s.bonus += f->bonus;
	return account_put(pool, &s);
}

/* Keep the entry, and apply it, so that the next one is decided after it. */
static int add_entry(struct payout *p, const Trib__V1__Entry *e)
{
	int r = 0;

	if (p->n_entries == PAYOUT_MAX_ENTRIES)
		return ERR_FULL;
	p->entries[p->n_entries++] = *e;
	(void)!lot_records_add(p->records, p->n_records, &p->n_records, e); /* it has each lot */
	for (size_t i = 0; i < e->n_effects && r == 0; i++)
		r = apply(&p->pool, e->effects[i]);
	return r;
}

/* The new lot of a receiver is then refunded like any other. */
static int redirect(struct payout *p, const Trib__V1__Entry *purchase, const struct buyer *buyer,
		    Trib__V1__Entry *e)
{
	const struct received r = { buyer,      p->is_by_merchant,
				    purchase,   p->decision_no + p->n_entries,
				    p->wall_ms, &p->received };
	Trib__V1__SliceBack **back;

	if (received_redirect(&r, &p->arena, e) < 0)
		return ERR_FULL;
	if (buyer != NULL && entry_slices_back(e, &back) > 0)
		p->records[p->n_records++] =
			(struct lot_record){ .lot = back[0]->lot,
					     .issue.principal = back[0]->principal,
					     .issue.bonus = back[0]->bonus };
	return 0;
}

int payout_add_membership(struct payout *p, Trib__V1__Entry *sale, const struct buyer *buyer,
			  int64_t refunded)
{
	const struct till_context hq = { .today = p->day, .business_day = p->day };
	const struct receipt of = {
		.entry = sale, .refunded = refunded, .n_lots = p->n_records, .lots = p->records
	};
	const struct refund_command how = { .is_by_merchant = p->is_by_merchant };
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	Trib__V1__Tender paid = p->tender;
	struct till_facts facts;
	enum code code;

	sale->account.data = p->pool.id; /* its own account may have been merged */
	/* All points are voided anyway, and the pool collects no debt. */
	sale->sale->points_rate = NULL;
	sale->sale->points_earned = 0;
	code = refund_decide(&hq, &p->pool, &of, &how, &p->arena, &e, &facts);
	if (code != CODE_OK)
		return code == CODE_REFUND_EXCEEDS_SALE ? ERR_NOT_FOUND : ERR_INVALID;
	if (e.refund->amount == 0) /* HQ writes no such refund: see sale_refund_decide() */
		return ERR_NOT_FOUND;
	if (redirect(p, sale, buyer, &e) < 0)
		return ERR_FULL;
	paid.amount = 0;
	for (size_t i = 0; i < e.refund->n_paid_out; i++)
		paid.amount += e.refund->paid_out[i]->amount;
	if (paid.amount > 0) {
		e.refund->n_paid_out = 1;
		*e.refund->paid_out[0] = paid;
	}
	p->sums.for_memberships += paid.amount;
	return add_entry(p, &e);
}

/* What refunds have paid to the tender. What was given into the credit lot, and is still there, is unpaid. */
static int64_t refunded_of(const struct account *pool, const struct lot_record *r,
			   int64_t by_tender)
{
	const struct slice *credit = value_slice(pool, lot_credit(r->lot));
	int64_t given = r->given < r->issue.principal ? r->given : r->issue.principal;
	int64_t unpaid = credit != NULL ? credit->principal : 0;

	given -= r->to_balance + unpaid;
	if (given < 0)
		return 0;
	return given < by_tender ? given : by_tender;
}

int payout_refund_lot(const struct account *pool, const struct lot_record *record,
		      const struct paid_by_balance *paid, bool is_by_merchant,
		      const Trib__V1__Tender *tender, struct arena *a, Trib__V1__Entry *ret_entry)
{
	const struct issued_lot lot = { .lot = record->lot, .issue = record->issue };
	const Trib__V1__Entry *built = issued_lot_as_top_up(&lot, pool->id, a);
	Trib__V1__Entry top_up;
	struct receipt of = { .entry = &top_up, .n_lots = 1, .lots = record };
	const struct till_context t = { .node = lot_issuer(lot.lot), .today = paid->lots.today };
	const struct refund_command how = { .is_by_merchant = is_by_merchant };
	Trib__V1__RefundTopUp *body;
	struct till_facts facts;

	if (built == NULL)
		return ERR_FULL;
	top_up = *built;
	if (!lot_is_issued(lot.lot))
		top_up.incarnation = holder_incarnation(lot_holder(lot.lot));
	if (paid->top_up != NULL) {
		top_up = *paid->top_up;
		top_up.account = built->account; /* its own account may have been merged */
		of.n_lots = paid->lots.n;
		of.lots = paid->lots.records;
	}
	of.refunded = refunded_of(pool, record, top_up.top_up->paid);
	if (top_up_refund_decide(&t, pool, &of, &how, a, ret_entry, &facts) != CODE_OK)
		return ERR_INVALID;
	body = ret_entry->refund_top_up;
	body->has_of_node = 1;
	body->of_node = t.node;
	*body->paid_out = *tender;
	body->paid_out->amount = body->amount;
	return 0;
}

static int add_lot(struct payout *p, const struct lot_record *record, const Trib__V1__Entry *top_up,
		   const struct buyer *buyer)
{
	const struct paid_by_balance paid = { top_up, { p->day, p->n_records, p->records } };
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	int r = payout_refund_lot(&p->pool, record, &paid, p->is_by_merchant, &p->tender, &p->arena,
				  &e);

	if (r == 0)
		r = redirect(p, top_up, buyer, &e);
	for (size_t i = 0; i < p->n_savings_back; i++) {
		if (p->savings_back[i].lot == record->lot) {
			e.n_savings = p->savings_back[i].n;
			e.savings = p->savings_back[i].list;
		}
	}
	if (r < 0)
		return r;
	if (entry_package(&e) != NULL)
		p->sums.for_packages += e.refund_top_up->amount;
	else
		p->sums.for_balance += e.refund_top_up->amount;
	p->sums.voided_value += value_taken(&e) - e.refund_top_up->amount;
	return add_entry(p, &e);
}

static bool is_due(const struct payout *p, const struct lot_record *x)
{
	return x->issue.principal > 0 && (p->only_lot == 0 || x->lot == p->only_lot) &&
	       (value_slice(&p->pool, x->lot) != NULL ||
		value_slice(&p->pool, lot_credit(x->lot)) != NULL);
}

int payout_note_savings(struct payout *p, const Trib__V1__Entry *top_up)
{
	int64_t lot = lot_id(top_up->node, top_up->incarnation, top_up->seq);
	const struct lot_record *record = lot_records_find(p->records, p->n_records, lot);
	const struct paid_by_balance paid = { .lots.today = p->day };
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	int r;

	if (record == NULL || record->refunds > 0 || !is_due(p, record))
		return 0;
	if (p->n_savings_back == PAYOUT_MAX_ENTRIES)
		return ERR_FULL;
	r = payout_refund_lot(&p->pool, record, &paid, p->is_by_merchant, &p->tender, &p->arena,
			      &e);
	if (r == 0)
		r = savings_take_back(top_up, &p->arena, &e);
	if (r < 0)
		return r;
	p->savings_back[p->n_savings_back++] = (struct savings_back){ lot, e.n_savings, e.savings };
	savings_add(&e, p->pool.memberships);
	return 0;
}

static bool takes_from(const Trib__V1__Entry *top_up, int64_t lot)
{
	for (size_t i = 1; i < top_up->n_effects; i++) {
		if (lot_uncredit(top_up->effects[i]->lot) == lot)
			return true;
	}
	return false;
}

/* Refund the i-th package that the balance paid for. Its credit lot may have paid for others, which come first. */
static int add_package(struct payout *p, size_t i)
{
	const Trib__V1__Entry *top_up = p->top_ups[i];
	const struct lot_record *record;
	int r = 0;

	if (top_up == NULL)
		return 0;
	p->top_ups[i] = NULL;
	record = lot_records_find(p->records, p->n_records, top_up->effects[0]->lot);
	if (record == NULL)
		return 0;
	for (size_t k = 0; k < p->n_top_ups && r == 0; k++) {
		if (p->top_ups[k] != NULL && takes_from(p->top_ups[k], record->lot))
			r = add_package(p, k);
	}
	if (r == 0 && is_due(p, record))
		r = add_lot(p, record, top_up, p->buyers[i]);
	return r == 0 && is_due(p, record) ? ERR_INVALID : r; /* a rest must not be paid as money */
}

int payout_add_lots(struct payout *p)
{
	int r = 0;

	for (size_t i = 0; i < p->n_top_ups && r == 0; i++)
		r = add_package(p, i);
	for (size_t i = 0; i < p->n_records && r == 0; i++) {
		const struct lot_record *x = &p->records[i];

		p->sums.expired_principal += x->expired - x->expired_bonus;
		if (is_due(p, x))
			r = add_lot(p, x, NULL, NULL);
	}
	return r;
}

static int64_t imported_days_after(const Trib__V1__MembershipFacts *f, int32_t day)
{
	int64_t days = 0;

	for (size_t i = 0; f != NULL && i < f->n_sold; i++) {
		const Trib__V1__MembershipFact *m = f->sold[i];

		if (m->node == 0 && m->ends > day)
			days += membership_days_used(m, m->ends) - membership_days_used(m, day);
	}
	return days;
}

int payout_void_rest(struct payout *p)
{
	static const struct till_context hq;
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	struct draft d;
	int r = draft_init(&d, &p->arena, PAYOUT_MAX_ENTRIES);

	p->sums.voided_days = imported_days_after(p->pool.memberships, p->day);
	for (uint32_t i = 0; i < p->pool.n_slices && r == 0; i++) {
		const struct slice *s = &p->pool.slices[i];

		if (s->unit == TRIB__V1__UNIT__UNIT_POINTS)
			p->sums.voided_points += s->principal;
		else if (s->unit == TRIB__V1__UNIT__UNIT_USES)
			p->sums.voided_coupons += s->principal;
		else if (s->principal == 0)
			p->sums.voided_value += s->bonus;
		else
			continue;
		r = draft_add(&d, (Trib__V1__Unit)s->unit, s->lot, -s->principal, -s->bonus,
			      slice_has_item(s) ? draft_terms(&d, s) : NULL);
	}
	if (r < 0 || d.n == 0)
		return r;
	e.body_case = TRIB__V1__ENTRY__BODY_ADJUSTED;
	e.adjusted = arena_alloc(&p->arena, sizeof(*e.adjusted));
	if (e.adjusted == NULL || draft_finish(&d, &hq, &p->pool, &e) < 0)
		return ERR_FULL;
	trib__v1__adjusted__init(e.adjusted);
	e.adjusted->ledger_account = LEDGER_CHAIN_LOSS; /* it would bear only principal */
	return add_entry(p, &e);
}

struct slice payout_credit_terms(const struct slice *s)
{
	return (struct slice){ .lot = lot_credit(s->lot),
			       .unit = TRIB__V1__UNIT__UNIT_VALUE,
			       .issuer = s->issuer,
			       .expires = LOT_NEVER,
			       .principal_expires = LOT_NEVER,
			       .issued_ms = s->issued_ms,
			       .issued_principal = s->issued_principal + s->issued_bonus };
}
