#include "hq/core/put_back.h"

#include "common/core/ledger/items.h"

struct visiting {
	struct receipt_key receipt;
	int64_t sign;
	void (*visit)(void *ctx, struct put_back row);
	void *ctx;
	size_t n;
};

static void add(struct visiting *v, int64_t lot, int64_t fen, int64_t principal)
{
	v->n++;
	if (v->visit != NULL)
		v->visit(v->ctx,
			 (struct put_back){ v->receipt, lot, v->sign * fen, v->sign * principal });
}

/* A refund at the seller's cost counts in full as one of services, whatever lines it names. */
static void add_services(struct visiting *v, const Trib__V1__Entry *e, const Trib__V1__Refund *b)
{
	bool is_own = entry_revenue_store(e) == e->node;

	if (!is_own || b->for_services != 0)
		add(v, 0, is_own ? b->for_services : b->amount, refund_off(b));
	if (refund_off_by_hq(b) > 0)
		add(v, -entry_revenue_store(e), refund_off_by_hq(b), 0);
}

bool put_back_is_possible(const Trib__V1__Entry *e)
{
	return entry_refund(e) != NULL ||
	       (entry_refund_top_up(e) != NULL && entry_by_balance(e) > 0);
}

size_t put_back_visit(const Trib__V1__Entry *e, void (*visit)(void *ctx, struct put_back row),
		      void *ctx)
{
	struct visiting v = { .sign = e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL ? -1 : 1,
			      .visit = visit,
			      .ctx = ctx };
	Trib__V1__SliceBack **back;
	size_t n_back = entry_slices_back(e, &back);
	struct receipt_change c;

	(void)receipt_change_of(e, &c);
	v.receipt = c.key;
	if (entry_refund(e) != NULL)
		add_services(&v, e, entry_refund(e));
	for (size_t i = 0; i < n_back; i++) {
		const Trib__V1__SliceBack *s = back[i];
		int64_t lot = lot_uncredit(s->lot);

		add(&v, lot, s->principal + s->bonus + s->expired_bonus,
		    s->lot == lot ? s->principal : 0);
	}
	return v.n;
}
