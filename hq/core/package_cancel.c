#include "hq/core/package_cancel.h"

#include "common/core/ledger/draft.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/items.h"
#include "hq/core/payout.h"

static int64_t at_most(int64_t x, int64_t most)
{
	return x < most ? x : most;
}

void package_cancel_begin(struct cancel_case *c, const Trib__V1__Entry *top_up)
{
	c->records[c->n_records++].lot = c->asked.lot;
	if (top_up == NULL || entry_by_balance(top_up) == 0)
		return;
	c->top_up = top_up;
	for (size_t i = 1; i < top_up->n_effects && i <= SALE_MAX_LOTS; i++)
		c->records[c->n_records++].lot = top_up->effects[i]->lot;
}

/* After a loss, the holders may have more than was issued (B23). No entry can take that much. */
void package_cancel_add_slice(struct cancel_case *c, enum cancel_reach where, int64_t principal,
			      int64_t bonus)
{
	c->left.principal = at_most(c->left.principal + principal, c->left.issued_principal);
	c->left.bonus = at_most(c->left.bonus + bonus, c->left.issued_bonus);
	if (where > c->farthest)
		c->farthest = where;
}

static bool is_same(const struct cancel_terms *asked, const Trib__V1__Entry *e)
{
	const Trib__V1__RefundTopUp *b = entry_refund_top_up(e);

	return b != NULL && e->node == 0 && e->decision != NULL && top_up_lot(e, b) == asked->lot &&
	       entry_order_amount(e) == asked->amount &&
	       tender_parse(b->paid_out->type) == asked->to &&
	       (b->cause == TRIB__V1__REFUND_CAUSE__REFUND_BY_MERCHANT) == asked->is_by_merchant;
}

void package_cancel_add_entry(struct cancel_case *c, const Trib__V1__Entry *e)
{
	/* The list is full, so other lots are left out. */
	(void)!lot_records_add(c->records, c->n_records, &c->n_records, e);
	if (is_same(&c->asked, e)) {
		struct slice_live change = entry_package_change(e);

		c->taken_before = -change.principal - change.bonus;
		c->to_balance_before = entry_by_balance(e);
	}
}

enum cancel_verdict package_cancel_judge(const struct cancel_case *c)
{
	const struct slice *s = &c->left;
	int64_t left = s->principal + s->bonus;
	bool is_credited = c->asked.to == TENDER_KIND_STORED_VALUE;
	bool is_expected = lot_due_now(&c->records[0], s->issued_principal, s->issued_bonus, left,
				       c->asked.is_by_merchant) == c->asked.amount;

	/* An offline store may have put a use back since, which can be cancelled in its turn. */
	if (c->taken_before > 0 && (left == 0 || !is_expected))
		return CANCEL_REPEATED;
	if (left == 0)
		return CANCEL_NOTHING_LEFT;
	if (!is_credited && c->has_payout_store)
		return CANCEL_STORE_PAYS;
	if (c->farthest == CANCEL_IN_FENCED_HOST)
		return CANCEL_STRANDED;
	if (c->farthest == CANCEL_IN_OFFLINE_STORE)
		return CANCEL_OFFLINE;
	if (!is_expected)
		return CANCEL_AMOUNT_DIFFERS;
	if (c->needs_approval && !is_credited)
		return CANCEL_NEEDS_APPROVAL;
	if (c->needs_approval && !c->is_counted)
		return CANCEL_NEEDS_QUOTA;
	return c->farthest == CANCEL_IN_POOL ? CANCEL_READY : CANCEL_RECALL;
}

int64_t package_cancel_to_balance(const struct cancel_case *c)
{
	int64_t by_tender;

	if (c->top_up == NULL || package_cancel_judge(c) == CANCEL_REPEATED)
		return c->to_balance_before;
	by_tender = entry_amount(c->top_up);
	by_tender -= at_most(c->records[0].given - c->records[0].to_balance, by_tender);
	return c->asked.amount - at_most(c->asked.amount, by_tender);
}

/* Decide the refund as the issuer would, if it held all that is left. */
static int refund(const struct cancel_case *c, const struct account *pool, struct arena *a,
		  Trib__V1__Entry *e)
{
	Trib__V1__Tender tender = TRIB__V1__TENDER__INIT;
	struct lot_record record = c->records[0];
	const struct paid_by_balance paid = { c->top_up, { c->today, c->n_records, c->records } };
	int r;

	tender.type = (char *)(uintptr_t)tender_name(c->asked.to);
	record.lot = c->left.lot;
	record.issue.principal = c->left.issued_principal;
	record.issue.bonus = c->left.issued_bonus;
	r = payout_refund_lot(pool, &record, &paid, c->asked.is_by_merchant, &tender, a, e);
	return r == 0 && entry_order_amount(e) != c->asked.amount ? ERR_INVALID : r;
}

/* Add the effect that puts the amount into the credit lot. */
static int credit(const struct cancel_case *c, struct arena *a, Trib__V1__Entry *e)
{
	const struct slice lot = payout_credit_terms(&c->left);
	Trib__V1__LotTerms *terms;
	struct draft d;

	if (draft_init(&d, a, e->n_effects + 1) < 0 || (terms = draft_terms(&d, &lot)) == NULL)
		return ERR_FULL;
	for (; d.n < e->n_effects; d.n++)
		d.effects[d.n] = e->effects[d.n];
	if (draft_add(&d, TRIB__V1__UNIT__UNIT_VALUE, lot.lot, entry_amount(e), 0, terms) < 0)
		return ERR_FULL;
	e->effects = d.effects;
	e->n_effects = d.n;
	return 0;
}

int package_cancel_write(const struct cancel_case *c, struct account *pool, struct arena *a,
			 Trib__V1__Entry *ret_entry)
{
	Trib__V1__Entry e = *ret_entry;
	int r;

	account_init(pool, e.account.data, "default");
	r = account_put(pool, &c->left);
	if (r == 0)
		r = refund(c, pool, a, &e);
	if (r == 0 && c->buyer != NULL)
		r = received_redirect(&(struct received){ c->buyer, c->asked.is_by_merchant,
							  c->top_up, e.decision->no,
							  e.decision->at_ms, NULL },
				      a, &e);
	if (r == 0 && c->asked.to == TENDER_KIND_STORED_VALUE && entry_amount(&e) > 0)
		r = credit(c, a, &e);
	if (r == 0)
		*ret_entry = e;
	return r;
}
