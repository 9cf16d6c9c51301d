#include "hq/core/payout.h"

#include "common/core/ledger/draft.h"
#include "common/core/ledger/fold.h"
#include "common/core/ledger/items.h"
#include "common/core/ledger/membership.h"
#include "common/core/till/issued_lot.h"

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

int payout_add_membership(struct payout *p, Trib__V1__Entry *sale, int64_t refunded)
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

/* What refunds have paid of the top-up. What was given into the credit lot, and is still there, is unpaid. */
static int64_t refunded_of(const struct account *pool, const struct lot_record *r)
{
	const struct slice *credit = value_slice(pool, lot_credit(r->lot));
	int64_t given = r->given < r->issue.principal ? r->given : r->issue.principal;
	int64_t unpaid = credit != NULL ? credit->principal : 0;

	return given > unpaid ? given - unpaid : 0;
}

int payout_refund_lot(const struct account *pool, const struct lot_record *record,
		      bool is_by_merchant, const Trib__V1__Tender *tender, struct arena *a,
		      Trib__V1__Entry *ret_entry)
{
	const struct issued_lot lot = { .lot = record->lot, .issue = record->issue };
	const Trib__V1__Entry *built = issued_lot_as_top_up(&lot, pool->id, a);
	Trib__V1__Entry top_up;
	const struct receipt of = {
		.entry = &top_up, .refunded = refunded_of(pool, record), .n_lots = 1, .lots = record
	};
	const struct till_context t = { .node = lot_issuer(lot.lot) };
	const struct refund_command how = { .is_by_merchant = is_by_merchant };
	Trib__V1__RefundTopUp *body;
	struct till_facts facts;

	if (built == NULL)
		return ERR_FULL;
	top_up = *built;
	if (!lot_is_issued(lot.lot))
		top_up.incarnation = holder_incarnation(lot_holder(lot.lot));
	if (top_up_refund_decide(&t, pool, &of, &how, a, ret_entry, &facts) != CODE_OK)
		return ERR_INVALID;
	body = ret_entry->refund_top_up;
	body->has_of_node = 1;
	body->of_node = t.node;
	*body->paid_out = *tender;
	body->paid_out->amount = body->amount;
	return 0;
}

static int add_lot(struct payout *p, const struct lot_record *record)
{
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	int r = payout_refund_lot(&p->pool, record, p->is_by_merchant, &p->tender, &p->arena, &e);

	if (r < 0)
		return r;
	if (entry_package(&e) != NULL)
		p->sums.for_packages += e.refund_top_up->amount;
	else
		p->sums.for_balance += e.refund_top_up->amount;
	p->sums.voided_value += value_taken(&e) - e.refund_top_up->amount;
	return add_entry(p, &e);
}

int payout_add_lots(struct payout *p)
{
	int r = 0;

	for (size_t i = 0; i < p->n_records && r == 0; i++) {
		const struct lot_record *x = &p->records[i];

		p->sums.expired_principal += x->expired - x->expired_bonus;
		if (x->issue.principal > 0 && (value_slice(&p->pool, x->lot) != NULL ||
					       value_slice(&p->pool, lot_credit(x->lot)) != NULL))
			r = add_lot(p, x);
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
