#include "store-agent/core/tender_sums.h"

#include "common/core/ledger/entry.h"
#include "common/core/ledger/items.h"
#include "common/core/till/store_payment.h"

static int64_t sign_of(const Trib__V1__Entry *e)
{
	return e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL ? -1 : 1;
}

struct payment tender_sums_by_balance(const Trib__V1__Entry *e)
{
	return (struct payment){
		.kind = e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP ? PAYMENT_TOP_UP :
								       PAYMENT_REFUND,
		.tender = TENDER_KIND_STORED_VALUE,
		.amount = sign_of(e) * entry_by_balance(e),
	};
}

/* The cashier pays a store payment back by hand if it is too old for its gateway. */
static bool is_collected(const struct payment *p)
{
	return p->kind == PAYMENT_REFUND ? p->is_to_payer : store_payment_is_ref(p->ref);
}

void tender_sums_add(struct tender_sums *to, const Trib__V1__Entry *e)
{
	size_t stored = entry_package(e) != NULL ? TENDER_ROW_USES : TENDER_KIND_STORED_VALUE;
	struct payment p = tender_sums_by_balance(e);
	int64_t paid = 0;

	to->amounts[p.tender][p.kind] += p.amount;
	for (size_t i = 0; entry_payment(e, i, &p); i++) {
		to->amounts[p.tender == TENDER_KIND_STORED_VALUE ? stored : p.tender][p.kind] +=
			p.amount;
		if (is_collected(&p))
			to->amounts[TENDER_ROW_COLLECTED + (size_t)p.tender][p.kind] += p.amount;
		paid += p.amount;
	}
	if (entry_refund(e) != NULL)
		to->amounts[stored][PAYMENT_REFUND] += sign_of(e) * entry_refund(e)->amount - paid;
}
