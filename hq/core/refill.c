#include "hq/core/refill.h"

/* ---- the usual store ---- */

bool usual_is_grant_for_sale(const struct wants_asked *asked)
{
	return asked->unit == TRIB__V1__UNIT__UNIT_VALUE && asked->lot == 0 && !asked->is_renewal &&
	       asked->queued_order[0] == '\0';
}

/* Whether the entry moves a part of the balance. Packages, coupons and points are none. */
static bool has_value(const Trib__V1__Entry *e)
{
	struct balance moved = { 0 };

	holdings_add_returned(&moved, e);
	return moved.principal != 0 || moved.bonus != 0;
}

static void on_sale(struct usual *u, const Trib__V1__Entry *e)
{
	int32_t holder = holder_of(e->node, e->incarnation);
	bool is_regular = u->last_seller == holder || u->store == 0;

	if (e->node == u->store || (is_regular && u->last_granted == holder))
		*u = (struct usual){ .store = e->node };
	else
		u->last_seller = holder;
}

void usual_fold(struct usual *u, const Trib__V1__Entry *e)
{
	switch ((int)e->body_case) {
	case TRIB__V1__ENTRY__BODY_SALE:
		if (has_value(e))
			on_sale(u, e);
		break;
	case TRIB__V1__ENTRY__BODY_GRANTED:
		if (e->node == 0 && e->granted->is_for_sale && e->granted->node != u->store)
			u->last_granted = holder_of(e->granted->node, e->granted->incarnation);
		break;
	case TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED:
	case TRIB__V1__ENTRY__BODY_CARD_CHANGED:
	case TRIB__V1__ENTRY__BODY_ISSUED:
		u->last_granted = 0; /* the card or PIN of that grant may no longer be valid */
		break;
	}
}

/* ---- refills ---- */

/* A return by the usual store itself is no cause. Otherwise value would go back and forth for as
 * long as HQ and the store disagree on the target, as they do while new rules are on their way. */
bool refill_is_caused_by(const Trib__V1__Entry *e, int32_t usual_store)
{
	switch ((int)e->body_case) {
	case TRIB__V1__ENTRY__BODY_SALE:
	case TRIB__V1__ENTRY__BODY_TOP_UP:
	case TRIB__V1__ENTRY__BODY_REFUND:
	case TRIB__V1__ENTRY__BODY_REFUND_TOP_UP:
	case TRIB__V1__ENTRY__BODY_REVERSAL:
	case TRIB__V1__ENTRY__BODY_MOVED:
	case TRIB__V1__ENTRY__BODY_REWARDED:
	case TRIB__V1__ENTRY__BODY_ADJUSTED: /* for these two, HQ may have recalled everything */
	case TRIB__V1__ENTRY__BODY_RECOUPED:
		return true;
	case TRIB__V1__ENTRY__BODY_SLICES_RETURNED:
		return e->node != usual_store && !e->slices_returned->has_recall_seq &&
		       !e->slices_returned->is_idle && has_value(e);
	}
	return false;
}

/* What the usual store lacks of its target; 0 if it holds too much to be worth a grant. */
static int64_t shortfall_of(const Trib__V1__AccountType *type, int64_t balance, int64_t held,
			    bool is_out_of_order)
{
	int64_t target = rules_target(type, balance);
	bool is_low = held < RULES_TARGET_MIN || 2 * held < target;

	return held < target && (is_low || is_out_of_order) ? target - held : 0;
}

bool refill_may_be_due(const Trib__V1__AccountType *type, const struct refill_sums *s)
{
	bool may_be_out_of_order = s->is_pool_sooner;

	if (type->consumption == TRIB__V1__CONSUMPTION__CONSUME_BONUS_FIRST)
		may_be_out_of_order |= s->pooled.bonus > 0 && s->held.principal > 0;
	else if (type->consumption == TRIB__V1__CONSUMPTION__CONSUME_PRINCIPAL_FIRST)
		may_be_out_of_order |= s->pooled.principal > 0 && s->held.bonus > 0;
	return s->pooled.principal + s->pooled.bonus > 0 &&
	       shortfall_of(type, s->balance, s->held.principal + s->held.bonus,
			    may_be_out_of_order) > 0;
}

static struct holdings_need need_of(const struct refill_case *c, int64_t amount)
{
	return (struct holdings_need){ .unit = TRIB__V1__UNIT__UNIT_VALUE,
				       .amount = amount,
				       .today = c->today,
				       .consumption = c->type->consumption };
}

/* True if a sale of all that the usual store holds would skip some of the pool's value (AV11). */
static bool is_out_of_order(const struct refill_case *c, const struct wants_holder *usual,
			    struct spending_order *order)
{
	struct holdings_need need = need_of(c, 0);
	struct holdings_move moves[HOLDINGS_MAX_MOVES];
	size_t n = usual->n_slices < HOLDINGS_MAX_MOVES ? usual->n_slices : HOLDINGS_MAX_MOVES;

	for (size_t i = 0; i < n; i++) {
		const struct slice *s = &usual->slices[i];

		moves[i] = (struct holdings_move){ s, s->principal, s->bonus };
		need.amount += s->principal + s->bonus;
	}
	spending_order_init(order, c->account->pool);
	spending_order_add(order, usual->slices, n);
	return need.amount > 0 && spending_order_is_broken(order, &need, moves, n);
}

static bool is_returning(const struct refill_case *c, const struct wants_holder *h)
{
	return h->stream != c->stream && h->is_reachable && h->amount > c->type->offline_keep_away;
}

/* How much of a refill of this amount should rather be what stores are about to return (AV11). */
static int64_t sum_awaited(const struct refill_case *c, int64_t amount,
			   struct spending_order *order)
{
	const struct wants_account *a = c->account;
	const struct holdings_need need = need_of(c, amount);
	struct holdings_move moves[HOLDINGS_MAX_MOVES];
	int64_t sum = 0;
	size_t n;

	spending_order_init(order, a->pool);
	for (const struct wants_holder *h = a->holders; h < a->holders + a->n_holders; h++) {
		if (is_returning(c, h))
			spending_order_add(order, h->slices, h->n_slices);
	}
	(void)holdings_choose(a->pool, &need, moves, &n);
	if (!spending_order_is_broken(order, &need, moves, n))
		return 0;
	for (const struct wants_holder *h = a->holders; h < a->holders + a->n_holders; h++) {
		if (is_returning(c, h))
			sum += spending_order_claim(order, h->slices, h->n_slices);
	}
	return sum;
}

struct refill_decision refill_decide(const struct refill_case *c, struct spending_order *order)
{
	const struct wants_account *a = c->account;
	struct wants_holder usual = { 0 };
	int64_t pooled, elsewhere = 0, amount;
	bool is_return_coming = a->is_sweep_awaited;
	struct balance pool;

	if (!a->is_active) /* AV10 */
		return (struct refill_decision){ 0 };
	if (!c->is_online || c->has_open_want) /* AV3, AV4 */
		return (struct refill_decision){ .stays_due = true };
	if (c->n_slices >= REFILL_MAX_SLICES) /* AV12 */
		return (struct refill_decision){ 0 };
	account_balance(a->pool, c->today, &pool);
	pooled = pool.principal + pool.bonus;
	for (const struct wants_holder *h = a->holders; h < a->holders + a->n_holders; h++) {
		if (h->stream == c->stream)
			usual = *h;
		else
			elsewhere += h->amount;
		is_return_coming |= is_returning(c, h);
	}
	amount = shortfall_of(c->type, pooled + usual.amount + elsewhere, usual.amount,
			      is_out_of_order(c, &usual, order));
	/* That return makes the refill due again. After a part now, the rest might not be worth a grant. */
	if (amount > 0 && is_return_coming)
		amount -= amount > pooled ? amount : sum_awaited(c, amount, order);
	if (amount > pooled)
		amount = pooled;
	if (amount > c->quota_left) /* AV7 */
		return (struct refill_decision){ .amount = c->quota_left, .stays_due = true };
	return (struct refill_decision){ .amount = amount };
}
