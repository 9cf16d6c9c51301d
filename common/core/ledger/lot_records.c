#include "common/core/ledger/lot_records.h"

#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/fold.h"
#include "common/core/money.h"

static int64_t clamp(int64_t x, int64_t low, int64_t high)
{
	return x < low ? low : x > high ? high : x;
}

int64_t lot_due(int64_t paid, int64_t bonus, int64_t used, bool is_by_merchant)
{
	int64_t charged = used;

	/* It can't fail: used is clamped to the lot's value, which is above 0. */
	if (is_by_merchant &&
	    money_mul_div(clamp(used, 0, paid + bonus), paid, paid + bonus, &charged) < 0)
		charged = paid;
	return clamp(paid - charged, 0, paid);
}

int64_t lot_due_after_removal(const struct lot_record *r, int64_t paid, int64_t bonus, int64_t used,
			      bool is_by_merchant)
{
	int64_t principal = clamp(r->removed_principal, 0, paid), due;

	if (principal == paid)
		return 0;
	due = lot_due(paid - principal, bonus - clamp(r->removed_bonus, 0, bonus), used - principal,
		      is_by_merchant);
	return is_by_merchant ? due - clamp(r->above_share, 0, due) : due;
}

/* A refund that closes the lot adds `value` less what it takes, and a later one only subtracts what it
 * takes. So `value` is in the sum twice if two stores closed the lot. It is missing if the closing
 * refund was cancelled, but another store's later refund stands. */
int64_t lot_gone(const struct lot_record *r, int64_t value, int64_t least)
{
	if (!lot_is_issued(r->lot) || r->refunds <= 0)
		return r->gone;
	if (r->gone > value)
		return (r->gone - 1) % value + 1;
	return r->gone < least ? clamp(r->gone + value, 0, value) : r->gone;
}

int64_t lot_due_again(const struct lot_record *r, int64_t paid, int64_t bonus, int64_t back)
{
	int64_t used = lot_gone(r, paid + bonus, back) - r->expired_bonus - r->removed_bonus - back;
	int64_t due = lot_due_after_removal(r, paid, bonus, used, r->by_merchant > 0);

	return clamp(due - r->given, 0, back);
}

int64_t lot_due_now(const struct lot_record *r, int64_t paid, int64_t bonus, int64_t left,
		    bool is_by_merchant)
{
	static const struct lot_record none;
	const struct lot_record *x = r != NULL ? r : &none;
	int64_t gone = lot_gone(x, paid + bonus, left) + (x->refunds > 0 ? 0 : paid + bonus) - left;
	int64_t used = clamp(gone - x->expired_bonus - x->removed_bonus, 0, paid + bonus);

	return clamp(lot_due_after_removal(x, paid, bonus, used, is_by_merchant) - x->given, 0,
		     paid);
}

const struct lot_record *lot_records_find(const struct lot_record *list, size_t n, int64_t lot)
{
	for (size_t i = 0; i < n; i++) {
		if (list[i].lot == lot)
			return &list[i];
	}
	return NULL;
}

int lot_records_merge(struct lot_record *list, size_t cap, size_t *n, const struct lot_record *more)
{
	struct lot_record *to = (struct lot_record *)lot_records_find(list, *n, more->lot);

	if (to == NULL) {
		if (*n == cap)
			return ERR_FULL;
		to = &list[(*n)++];
		*to = (struct lot_record){ .lot = more->lot };
	}
	if (more->issue.principal + more->issue.bonus > 0)
		to->issue = more->issue;
	to->expired += more->expired;
	if (more->expired_on > to->expired_on)
		to->expired_on = more->expired_on;
	to->refunds += more->refunds;
	to->by_merchant += more->by_merchant;
	to->expired_bonus += more->expired_bonus;
	to->removed_principal += more->removed_principal;
	to->removed_bonus += more->removed_bonus;
	to->gone += more->gone;
	to->given += more->given;
	to->to_balance += more->to_balance;
	to->above_share += more->above_share;
	to->final_refunds += more->final_refunds;
	return 0;
}

bool top_up_is_credited(const Trib__V1__Entry *e, const Trib__V1__RefundTopUp *b)
{
	return e->node == 0 && tender_parse(b->paid_out->type) == TENDER_KIND_STORED_VALUE;
}

const Trib__V1__SliceEffect *refund_new_lot(const Trib__V1__Entry *e)
{
	bool is_refund = entry_refund(e) != NULL || entry_refund_top_up(e) != NULL;

	for (size_t i = 0; i < e->n_effects && is_refund && e->node == 0 && e->decision != NULL;
	     i++) {
		int64_t lot = e->effects[i]->lot;

		if (lot_is_issued(lot) && lot == lot_id(lot_issuer(lot), 0, e->decision->no))
			return e->effects[i];
	}
	return NULL;
}

/* ---- what entries change ---- */

struct adding {
	struct lot_record *list;
	size_t cap, *n;
	int64_t sign; /* -1: the entry undoes the body at hand */
	int32_t day; /* business day of the entry */
	int err;
};

static void add(struct adding *x, const struct lot_record *one)
{
	struct lot_record change = { .lot = one->lot,
				     .issue = one->issue,
				     .expired = x->sign * one->expired,
				     .expired_on = one->expired != 0 ? x->day : 0,
				     .refunds = x->sign * one->refunds,
				     .by_merchant = x->sign * one->by_merchant,
				     .expired_bonus = x->sign * one->expired_bonus,
				     .removed_principal = one->removed_principal,
				     .removed_bonus = one->removed_bonus,
				     .gone = x->sign * one->gone,
				     .given = x->sign * one->given,
				     .to_balance = x->sign * one->to_balance };

	if (lot_records_merge(x->list, x->cap, x->n, &change) < 0)
		x->err = ERR_FULL;
}

static void add_slices_back(struct adding *x, const Trib__V1__Entry *e)
{
	Trib__V1__SliceBack **back;
	size_t n = entry_slices_back(e, &back);

	for (size_t i = 0; i < n; i++) {
		const Trib__V1__SliceBack *s = back[i];
		struct lot_record one = { .lot = lot_uncredit(s->lot) };

		if (s->of_closed > 0) {
			one.gone = -s->of_closed;
			one.given = s->of_closed - s->expired_bonus;
		} else {
			one.expired = one.expired_bonus = s->expired_bonus;
		}
		if (one.gone != 0 || one.expired != 0)
			add(x, &one);
	}
}

static void add_top_up_refund(struct adding *x, const Trib__V1__Entry *e,
			      const Trib__V1__RefundTopUp *b)
{
	struct lot_record one = {
		.lot = top_up_lot(e, b),
		.refunds = 1,
		.by_merchant = b->cause == TRIB__V1__REFUND_CAUSE__REFUND_BY_MERCHANT,
		.gone = b->is_again ? 0 : b->used + b->back + b->expired,
		.given = b->amount + b->to_balance,
		.to_balance = b->to_balance,
	};

	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];
		int64_t taken = -x->sign * (f->principal + f->bonus);

		if (f->unit != TRIB__V1__UNIT__UNIT_VALUE || taken < 0) /* it goes onto the card */
			continue;
		if (f->lot != one.lot)
			one.given -= taken; /* the credit lot's: it had been given before */
		else if (b->is_again)
			one.gone -= taken;
	}
	add(x, &one);
}

static void add_expired(struct adding *x, const Trib__V1__Entry *e)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];
		const struct lot_record one = { .lot = f->lot,
						.expired = -f->principal - f->bonus,
						.expired_bonus = -f->bonus };

		if (f->unit == TRIB__V1__UNIT__UNIT_VALUE)
			add(x, &one);
	}
}

/* HQ put it into the lot's credit lot. */
static void add_revived(struct adding *x, const Trib__V1__Entry *e)
{
	x->day = 0; /* nothing expired on this day */
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];
		const struct lot_record one = { .lot = lot_uncredit(f->lot),
						.expired = -f->principal };

		add(x, &one);
	}
}

static void add_issue(struct adding *x, const Trib__V1__SliceEffect *f)
{
	add(x, &(struct lot_record){ .lot = f->lot,
				     .issue = { f->principal, f->bonus, f->terms->issued_ms } });
}

/* HQ issues lots, or removes value from them. Credit lots have no record. */
static void add_decided(struct adding *x, const Trib__V1__Entry *e)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];

		if (f->unit != TRIB__V1__UNIT__UNIT_VALUE || f->lot == lot_credit(f->lot))
			continue;
		if (f->principal + f->bonus < 0)
			add(x, &(struct lot_record){ .lot = f->lot,
						     .removed_principal = -f->principal,
						     .removed_bonus = -f->bonus });
		else if (f->terms != NULL && f->principal + f->bonus > 0)
			add_issue(x, f);
	}
}

int lot_records_add(struct lot_record *list, size_t cap, size_t *n, const Trib__V1__Entry *e)
{
	struct adding x = { .list = list, .cap = cap, .n = n, .sign = 1, .day = e->business_day };

	if (e->body_case == TRIB__V1__ENTRY__BODY_EXPIRED) {
		add_expired(&x, e);
	} else if (e->body_case == TRIB__V1__ENTRY__BODY_BOOKED_LATE) {
		x.day = 0; /* it takes back what a late expiry lacked */
		if (e->booked_late->missing == TRIB__V1__MISSING__MISSING_EXPIRED)
			add_expired(&x, e);
	} else if (e->body_case == TRIB__V1__ENTRY__BODY_REVIVED) {
		add_revived(&x, e);
	} else if (e->body_case == TRIB__V1__ENTRY__BODY_ISSUED ||
		   e->body_case == TRIB__V1__ENTRY__BODY_ADJUSTED ||
		   e->body_case == TRIB__V1__ENTRY__BODY_BOOKED_OUT) {
		add_decided(&x, e);
	} else if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP) {
		add_top_up_refund(&x, e, e->refund_top_up);
	} else if (e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL) {
		x.sign = -1;
		if (e->reversal->what_case == TRIB__V1__REVERSAL__WHAT_REFUND_TOP_UP)
			add_top_up_refund(&x, e, e->reversal->refund_top_up);
	}
	if (refund_new_lot(e) != NULL)
		add_issue(&x, refund_new_lot(e));
	add_slices_back(&x, e);
	return x.err;
}

bool lot_records_differ(const Trib__V1__Entry *e)
{
	struct lot_record any;
	size_t n = 0;

	(void)!lot_records_add(&any, 1, &n, e);
	return n > 0;
}

bool lot_records_is_refund_final(const struct lot_record *list, size_t n,
				 const Trib__V1__Entry *refund)
{
	const struct lot_record *r =
		lot_records_find(list, n, top_up_lot(refund, refund->refund_top_up));

	return r != NULL && r->final_refunds > 0 && r->refunds <= r->final_refunds;
}

bool lot_records_are_as_after(const struct lot_record *list, size_t n,
			      const Trib__V1__Entry *refund)
{
	const Trib__V1__RefundTopUp *b = refund->refund_top_up;
	int64_t lot = top_up_lot(refund, b);
	const struct lot_record *r = lot_records_find(list, n, lot);

	/* Goods that came back made `gone` smaller. */
	return r == NULL || (r->gone >= b->used + b->expired &&
			     r->to_balance <= b->to_balance_before + b->to_balance);
}
