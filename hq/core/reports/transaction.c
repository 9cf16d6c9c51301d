#include "hq/core/reports/transaction.h"

#include <string.h>

#include "common/core/ledger/fold.h"
#include "common/core/ledger/lot_records.h"
#include "common/core/ledger/sold.h"

static int64_t discount_of(const Trib__V1__Entry *e)
{
	const Trib__V1__Refund *refund = entry_refund(e);
	int64_t sum = refund != NULL ? refund->paid_by_points : 0;

	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE)
		return e->sale->list_amount - sold_due(e->sale);
	for (size_t i = 0; refund != NULL && i < refund->n_discounts; i++)
		sum += refund->discounts[i]->amount;
	return sum;
}

bool entry_is_cancel_onto_card(const Trib__V1__Entry *e)
{
	return entry_refund_top_up(e) != NULL && top_up_is_credited(e, entry_refund_top_up(e));
}

bool transaction_read(const Trib__V1__Entry *e, struct transaction *ret)
{
	bool is_reversal = e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL;
	const struct entry_kind *k = is_reversal ? kind_undone(e->reversal) : kind_of(e);
	int kind = kind_number(k);
	int64_t sign;

	if (k == NULL || k->verb == ORDER_NONE)
		return false;
	sign = (k->verb == ORDER_REFUND) == is_reversal ? 1 : -1;
	if (e->has_cancels && !is_reversal)
		kind = e->cancels == ORDER_SALE ? TRIB__V1__ENTRY__BODY_SALE :
						  TRIB__V1__ENTRY__BODY_TOP_UP;
	*ret = (struct transaction){ .e = e,
				     .kind = kind,
				     .is_cancellation = is_reversal || e->has_cancels,
				     .sign = sign,
				     .amount = sign * entry_order_amount(e),
				     .discount = sign * discount_of(e) };
	return true;
}

static bool put(const struct transaction *t, const char *type, const char *payment_ref,
		int64_t amount, struct transaction_tender *ret)
{
	*ret = (struct transaction_tender){ type, payment_ref, t->sign * amount };
	return true;
}

bool transaction_tender(const struct transaction *t, size_t i, struct transaction_tender *ret)
{
	const Trib__V1__Entry *e = t->e;
	const Trib__V1__Refund *refund = entry_refund(e);
	const Trib__V1__Tender *own = NULL;
	int64_t to_card;

	if (entry_by_balance(e) != 0) {
		bool is_only = entry_amount(e) == 0 || entry_is_cancel_onto_card(e);

		if (is_only || i > 0)
			return i == (is_only ? 0 : 1) &&
			       put(t, tender_name(TENDER_KIND_STORED_VALUE), NULL,
				   is_only ? entry_order_amount(e) : entry_by_balance(e), ret);
	}
	if (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP && i == 0)
		return put(t, e->top_up->tender, e->top_up->payment_ref, e->top_up->paid, ret);
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE && i < e->sale->n_tenders)
		own = e->sale->tenders[i];
	else if (entry_refund_top_up(e) != NULL && i == 0)
		own = entry_refund_top_up(e)->paid_out;
	else if (refund != NULL && i < refund->n_paid_out)
		own = refund->paid_out[i];
	if (own != NULL)
		return put(t, own->type, own->payment_ref, own->amount, ret);
	if (refund == NULL || i > refund->n_paid_out)
		return false;
	to_card = refund->amount;
	for (size_t k = 0; k < refund->n_paid_out; k++)
		to_card -= refund->paid_out[k]->amount;
	return to_card != 0 && put(t, tender_name(TENDER_KIND_STORED_VALUE), NULL, to_card, ret);
}

bool transaction_has_tender(const struct transaction *t, const char *type)
{
	struct transaction_tender tender;

	for (size_t i = 0; type != NULL && transaction_tender(t, i, &tender); i++) {
		if (strcmp(tender.type, type) == 0)
			return true;
	}
	return type == NULL;
}
