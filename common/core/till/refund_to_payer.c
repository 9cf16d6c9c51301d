#include "common/core/till/refund_to_payer.h"

#include "common/core/till/store_payment.h"

void refund_to_payer_mark(const struct receipt *of, int32_t day, Trib__V1__Tender *paid_out)
{
	int64_t paid_on = of->paid_on != 0 ? of->paid_on : of->entry->business_day;

	paid_out->has_is_to_payer = paid_out->is_to_payer =
		paid_out->amount > 0 && store_payment_is_ref(paid_out->payment_ref) &&
		day - paid_on <= REFUND_TO_PAYER_DAYS;
}

static int64_t part_of(const Trib__V1__Tender *paid_out)
{
	return paid_out->is_to_payer ? paid_out->amount : 0;
}

int64_t refund_to_payer_sum(const Trib__V1__Entry *e)
{
	int64_t sum = 0;

	if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP)
		return part_of(e->refund_top_up->paid_out);
	if (e->body_case != TRIB__V1__ENTRY__BODY_REFUND)
		return 0;
	for (size_t i = 0; i < e->refund->n_paid_out; i++)
		sum += part_of(e->refund->paid_out[i]);
	return sum;
}
