#include "hq/core/sale_refund.h"

#include "common/core/ids.h"
#include "common/core/ledger/membership.h"
#include "common/core/till/refund_to_card.h"
#include "common/core/till/refund_to_payer.h"

static void add_effect(const Trib__V1__SliceEffect *f, struct sale_refund_sums *sums)
{
	if (f->unit == TRIB__V1__UNIT__UNIT_POINTS)
		sums->points += f->principal;
	else if (f->unit == TRIB__V1__UNIT__UNIT_USES)
		sums->coupons += f->principal;
	else if (effect_has_item(f) && f->terms->per_use > 0)
		sums->uses += (f->principal + f->bonus) / f->terms->per_use;
	else
		sums->to_balance += f->principal + f->bonus;
}

enum code sale_refund_decide(const struct account *pool, const struct sale_refund *how,
			     struct arena *a, Trib__V1__Entry *ret_entry,
			     struct sale_refund_sums *ret_sums)
{
	/* With this position, the new lot is an issued lot of the seller. */
	const struct till_context seller = { .node = how->of.entry->node,
					     .seq = how->decision_no,
					     .wall_ms = how->wall_ms,
					     .today = how->day,
					     .business_day = how->day };
	const struct refund_command command = { .has_amount = how->amount > 0,
						.amount = how->amount,
						.n_lines = how->n_lines,
						.lines = how->lines,
						.is_not_restocked = true,
						.to_card = true,
						.spares_payers = how->buyer == NULL };
	const struct received received = { how->buyer,       false,        how->of.entry,
					   how->decision_no, how->wall_ms, NULL };
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	struct till_facts facts;
	enum code code = refund_decide(&seller, pool, &how->of, &command, a, &e, &facts);

	*ret_sums = (struct sale_refund_sums){ .refundable = facts.rest };
	if (code != CODE_OK)
		return code;
	/* After a restore, only the amount shows which of a receipt's grants came before this refund. */
	if (e.refund->amount == 0 && !e.refund->has_days_used)
		return CODE_REFUND_EXCEEDS_SALE;
	if (e.refund->is_of_membership)
		ret_sums->saved = memberships_find(pool->memberships, how->of.entry, 0).saved;
	/* No goods come back to HQ, so the seller loses the revenue, as for a service. */
	e.refund->has_of_node = e.refund->has_is_service = e.refund->is_service = 1;
	e.refund->of_node = seller.node;
	for (size_t i = 0; i < e.refund->n_paid_out; i++)
		draft_name_receiver(&(struct till_context){ .node = 0 }, &how->of,
				    e.refund->paid_out[i]);
	ret_sums->points_waived = e.points_owed;
	e.refund->points_clawed_back -= e.points_owed;
	e.has_points_owed = 0;
	e.points_owed = 0;
	ret_sums->amount = e.refund->amount;
	ret_sums->credited = refund_credited(e.refund);
	ret_sums->to_payer = refund_to_payer_sum(&e);
	if (received_redirect(&received, a, &e) < 0)
		return CODE_INTERNAL;
	for (size_t i = 0; i < e.n_effects; i++)
		add_effect(e.effects[i], ret_sums);
	*ret_entry = e;
	return CODE_OK;
}
