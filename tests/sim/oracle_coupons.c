/* Checks I25 to I27 of oracle.h. Called by oracle.c and oracle_books.c. */
#include <string.h>

#include "tests/sim/oracle_private.h"
#include "tests/sim/setup.h"
#include "tests/sim/tills.h"

static struct truth *truth_of(struct world *w, const Trib__V1__Entry *e)
{
	return &w->oracle->truths[world_member(w, e->account.data)];
}

void oracle_see_issued(struct world *w)
{
	const Trib__V1__Entry *e = w->hq->t->last_coupon;
	struct truth *t;
	size_t lot;

	if (e == NULL || e == w->oracle->last_coupon)
		return;
	w->oracle->last_coupon = e;
	t = truth_of(w, e);
	lot = truth_index(w, t, e->effects[0]->lot);
	if (t->items[lot] != NULL)
		return; /* it is booked again */
	t->items[lot] = e->effects[0]->terms;
	t->left[lot].principal++;
	world_mark(w, MARK_COUPON_ISSUED);
}

/* I27 */
void oracle_check_coupons(struct world *w)
{
	for (size_t member = 0; member < w->n_members && !fault_may_lose(w); member++) {
		const struct truth *t = &w->oracle->truths[member];

		for (size_t i = 0; i < t->n; i++) {
			if (truth_is_coupon(t, i) &&
			    hq_find_lot(&w->hq->t->accounts[member], t->lots[i]) == NULL)
				world_fail(w, "a restore has lost coupon %lld",
					   (long long)t->lots[i]);
		}
	}
}

/* ---- entries ---- */

/* The entry's only effect on a coupon of the rule, or NULL. */
static const Trib__V1__SliceEffect *coupon_of(const struct host *b, const Trib__V1__Entry *e,
					      const char *rule)
{
	const Trib__V1__SliceEffect *found = NULL;

	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];
		struct truth *t = truth_of(b->w, e);
		const Trib__V1__LotTerms *issued;

		if (f->unit != TRIB__V1__UNIT__UNIT_USES)
			continue;
		issued = t->items[truth_index(b->w, t, f->lot)];
		if (issued == NULL || strcmp(issued->item, f->terms->item) != 0 ||
		    issued->has_last_day != f->terms->has_last_day ||
		    issued->last_day != f->terms->last_day)
			oracle_fail(b, e, "has a coupon that HQ did not issue with these terms");
		if (strcmp(issued->item, rule) != 0)
			continue;
		if (found != NULL)
			oracle_fail(b, e, "has two coupons of one rule");
		found = f;
	}
	return found;
}

static bool has_discount(const Trib__V1__Sale *sale, const char *rule)
{
	for (size_t i = 0; i < sale->n_discounts; i++) {
		if (strcmp(sale->discounts[i]->rule, rule) == 0)
			return true;
	}
	return false;
}

static bool was_issued(const struct truth *t, const char *rule)
{
	for (size_t i = 0; i < t->n; i++) {
		if (t->items[i] != NULL && strcmp(t->items[i]->item, rule) == 0)
			return true;
	}
	return false;
}

/* I25 */
static void see_sale(struct world *w, const struct host *b, const Trib__V1__Entry *e,
		     const char *rule)
{
	const struct order *o = w->tills->orders[order_number(e->order_no)];
	const Trib__V1__SliceEffect *f = coupon_of(b, e, rule);
	bool is_named = false;

	for (size_t i = 0; i < o->n_coupons; i++)
		is_named |= strcmp(o->coupons[i], rule) == 0;
	if ((f != NULL) != has_discount(e->sale, rule))
		oracle_fail(b, e, "has either a coupon or its discount");
	if (is_named ? !was_issued(truth_of(w, e), rule) : f != NULL)
		oracle_fail(
			b, e,
			"names a coupon that was never issued, or takes one that it does not name");
	if (f == NULL && is_named)
		world_mark(w, MARK_COUPON_KEPT);
	if (f == NULL)
		return;
	if (f->principal != -1 ||
	    agent_calendar_day(e->wall_ms, 0) > item_of_terms(f->terms).last_day)
		oracle_fail(b, e, "takes a coupon that is not valid");
	world_mark(w, f == entry_coupon(e, NULL) ? MARK_COUPON_USED : MARK_COUPON_USED_BOTH);
	if (b->line.is_cut)
		world_mark(w, MARK_COUPON_USED_OFFLINE);
}

static const Trib__V1__Entry *entry_at(struct world *w, int32_t node, uint32_t incarnation,
				       uint64_t seq)
{
	return w->hosts[hq_stream_of(w->hq, node, incarnation)]->t->entries[seq].entry;
}

/* True if the member may have the coupon, although a sale has taken it. */
static bool is_doubled(struct world *w, const Trib__V1__Entry *sale, const Trib__V1__SliceEffect *f)
{
	struct truth *t = truth_of(w, sale);

	return fault_may_lose(w) || truth_most(t, truth_index(w, t, f->lot)).principal > 0;
}

/* I26 */
static void see_refund(struct world *w, const struct host *b, const Trib__V1__Entry *e,
		       const Trib__V1__Entry *sale, const char *rule)
{
	const Trib__V1__SliceEffect *taken = coupon_of(b, sale, rule), *f = coupon_of(b, e, rule);

	if (f != NULL &&
	    (taken == NULL || f->lot != taken->lot || f->principal != 1 || e->refund->rest != 0))
		oracle_fail(b, e, "puts a coupon back that is not due");
	if (f != NULL)
		world_mark(w, e->node == sale->node ? MARK_COUPON_BACK : MARK_COUPON_BACK_AWAY);
	else if (taken != NULL && e->refund->rest != 0)
		world_mark(w, MARK_COUPON_STAYS_USED);
	else if (taken != NULL && e->late_of == NULL && !is_doubled(w, sale, taken))
		oracle_fail(b, e, "completes a refund, and keeps the coupon");
}

static void see_undoing(struct world *w, const struct host *b, const Trib__V1__Entry *e,
			const char *rule)
{
	const Trib__V1__Entry *refund =
		entry_at(w, e->node, e->reversal->of_incarnation, e->reversal->of_seq);
	const Trib__V1__SliceEffect *back = coupon_of(b, refund, rule), *f = coupon_of(b, e, rule);

	if (f == NULL && back == NULL)
		return;
	if (f == NULL || back == NULL || f->lot != back->lot || f->principal != -1)
		oracle_fail(b, e, "undoes a refund, but not what that did with its coupon");
	world_mark(w, MARK_COUPON_TAKEN_AGAIN);
}

static void count_back(struct world *w, const struct host *b, const Trib__V1__Entry *e,
		       const struct receipt_key *sale)
{
	int8_t *n = &w->oracle->seen[hq_stream_of(w->hq, sale->store, sale->incarnation)]
			     ->n_back[sale->seq];

	if (e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL)
		--*n;
	else if (++*n > 1 && !fault_may_lose(w) && !oracle_is_refunded_late(w, sale))
		oracle_fail(b, e, "puts a coupon back twice");
}

void oracle_see_coupons(struct world *w, const struct host *b, const Trib__V1__Entry *e)
{
	bool has_coupon = entry_coupon(e, NULL) != NULL;
	struct receipt_change c;
	bool is_of_sale = entry_refund(e) != NULL && receipt_change_of(e, &c);

	if (has_coupon && is_of_sale)
		count_back(w, b, e, &c.key);
	else if (has_coupon && e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED)
		world_mark(w, MARK_COUPON_RECALLED);
	else if (has_coupon && e->body_case != TRIB__V1__ENTRY__BODY_SALE)
		oracle_fail(b, e, "is of a kind that moves no coupons");
	for (size_t i = 0; i < WORLD_COUPON_RULES; i++) {
		if (e->body_case == TRIB__V1__ENTRY__BODY_SALE)
			see_sale(w, b, e, setup_coupons[i]);
		else if (is_of_sale && e->body_case == TRIB__V1__ENTRY__BODY_REFUND)
			see_refund(w, b, e,
				   entry_at(w, c.key.store, c.key.incarnation, (uint64_t)c.key.seq),
				   setup_coupons[i]);
		else if (is_of_sale)
			see_undoing(w, b, e, setup_coupons[i]);
	}
}
