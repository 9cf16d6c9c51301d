#include "common/core/till/refund_to_card.h"

#include "common/core/ids.h"
#include "common/core/till/store_payment.h"

int64_t refund_credited(const Trib__V1__Refund *b)
{
	int64_t sum = 0; /* of one refund, so it is at most AMOUNT_MAX */

	for (size_t i = 0; i < b->n_credited; i++)
		sum += b->credited[i]->amount;
	return sum;
}

static int move_tenders(const struct receipt *of, bool spares_payers, struct arena *a,
			Trib__V1__Refund *body)
{
	size_t n = body->n_paid_out;

	body->credited = arena_alloc(a, n * sizeof(Trib__V1__Tender *));
	if (body->credited == NULL)
		return ERR_FULL;
	body->n_paid_out = 0;
	for (size_t i = 0; i < n; i++) {
		Trib__V1__Tender *tender = body->paid_out[i];

		if (spares_payers && tender->is_to_payer) {
			body->paid_out[body->n_paid_out++] = tender;
			continue;
		}
		tender->has_is_to_payer = tender->is_to_payer = 0;
		tender->has_paid_on = store_payment_is_ref(tender->payment_ref);
		tender->paid_on = tender->has_paid_on ? of->entry->business_day : 0;
		body->credited[body->n_credited++] = tender;
	}
	return 0;
}

int refund_to_card(const struct till_context *t, const struct receipt *of, bool spares_payers,
		   struct draft *d, Trib__V1__Refund *body)
{
	struct slice lot = {
		.lot = lot_id(t->node, t->incarnation, t->seq),
		.issuer = t->node,
		.expires = LOT_NEVER,
		.issued_ms = t->wall_ms,
	};
	Trib__V1__LotTerms *terms;

	if (body->n_paid_out > 0 && move_tenders(of, spares_payers, d->arena, body) < 0)
		return ERR_FULL;
	if (body->n_credited == 0)
		return 0;
	lot.issued_principal = refund_credited(body);
	terms = draft_terms(d, &lot);
	if (terms == NULL)
		return ERR_FULL;
	return draft_add(d, TRIB__V1__UNIT__UNIT_VALUE, lot.lot, lot.issued_principal, 0, terms);
}

int refund_as_top_up(struct receipt *of, struct arena *a)
{
	static char cash[] = "cash";
	const Trib__V1__Refund *b = of->entry->refund;
	Trib__V1__TopUp *body;
	Trib__V1__Entry *e;

	if (of->entry->body_case != TRIB__V1__ENTRY__BODY_REFUND || b->n_credited == 0)
		return 0;
	e = arena_memdup(a, of->entry, sizeof(*e));
	body = arena_alloc(a, sizeof(*body));
	if (e == NULL || body == NULL)
		return ERR_FULL;
	trib__v1__top_up__init(body);
	body->paid = refund_credited(b);
	body->tender = b->n_credited == 1 ? b->credited[0]->type : cash;
	body->payment_ref = b->n_credited == 1 ? b->credited[0]->payment_ref : NULL;
	e->body_case = TRIB__V1__ENTRY__BODY_TOP_UP;
	e->top_up = body;
	of->entry = e;
	of->received_by = b->has_of_node ? b->of_node : 0;
	of->paid_on = b->credited[0]->paid_on;
	return 0;
}
