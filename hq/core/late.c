#include "hq/core/late.h"

#include "common/core/draft.h"
#include "hq/core/ingest.h"

static int64_t lacking(int64_t held, int64_t change)
{
	return held + change < 0 ? -(held + change) : 0;
}

/* Whether the receipt is no longer as the entry's box knew it (LE3). */
static bool is_receipt_gone(const Trib__V1__Entry *e, const struct receipt_change *c,
			    const struct late_facts *f)
{
	int64_t refunded = f->receipt.refunded + c->amount;

	if (f->receipt.holder != entry_holder(e) || refunded < 0 || refunded > f->receipt.amount)
		return true;
	if (e->body_case == TRIB__V1__ENTRY__BODY_RECEIPT_HANDED_OVER)
		return e->receipt_handed_over->refunded != refunded;
	return e->body_case == TRIB__V1__ENTRY__BODY_REFUND &&
	       refunded + e->refund->rest != f->receipt.amount;
}

static void set_body(const Trib__V1__Entry *e, const struct late_facts *f, Trib__V1__BookedLate *b)
{
	struct receipt_change c;

	trib__v1__booked_late__init(b);
	b->node = e->node;
	b->incarnation = e->incarnation;
	b->seq = e->seq;
	b->posting_day = f->open_day;
	b->missing = TRIB__V1__MISSING__MISSING_LOST;
	if (e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED)
		b->missing = TRIB__V1__MISSING__MISSING_RETURNED;
	if (e->body_case == TRIB__V1__ENTRY__BODY_EXPIRED)
		b->missing = TRIB__V1__MISSING__MISSING_EXPIRED;
	if (!receipt_change_of(e, &c) || !f->receipt.is_found || !is_receipt_gone(e, &c, f))
		return;
	b->has_is_receipt_gone = b->is_receipt_gone = 1;
	/* A top-up that was refunded twice lacks its value, and that is the loss. */
	b->has_refunded_twice = entry_refund(e) != NULL;
	b->refunded_twice = b->has_refunded_twice ? c.amount : 0;
}

Trib__V1__Entry *late_judge(const Trib__V1__Entry *e, const struct late_facts *facts,
			    struct arena *a)
{
	Trib__V1__Entry *v = arena_alloc(a, sizeof(*v));
	Trib__V1__BookedLate *body = arena_alloc(a, sizeof(*body));
	struct draft d;

	if (v == NULL || body == NULL || draft_init(&d, a, e->n_effects) < 0)
		return NULL;
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *s = e->effects[i];
		int64_t principal = lacking(facts->held[i].principal, s->principal);
		int64_t bonus = lacking(facts->held[i].bonus, s->bonus);

		if (principal + bonus > 0 &&
		    draft_add(&d, s->unit, s->lot, principal, bonus, NULL) < 0)
			return NULL;
	}
	trib__v1__entry__init(v);
	v->has_account = e->has_account;
	v->account = e->account;
	v->n_effects = d.n;
	v->effects = d.effects;
	v->points_owed = lacking(facts->points_owed, e->points_owed);
	v->has_points_owed = v->points_owed != 0;
	v->body_case = TRIB__V1__ENTRY__BODY_BOOKED_LATE;
	v->booked_late = body;
	set_body(e, facts, body);
	return v;
}

static const Trib__V1__SliceEffect *missing_of(const Trib__V1__Entry *verdict,
					       const Trib__V1__SliceEffect *s)
{
	for (size_t i = 0; i < verdict->n_effects; i++) {
		if (verdict->effects[i]->lot == s->lot && verdict->effects[i]->unit == s->unit)
			return verdict->effects[i];
	}
	return NULL;
}

Trib__V1__Entry *late_net(const Trib__V1__Entry *e, const Trib__V1__Entry *verdict, struct arena *a)
{
	Trib__V1__Entry *net = arena_memdup(a, e, sizeof(*e));
	Trib__V1__SliceEffect **effects = arena_alloc(a, (e->n_effects + 1) * sizeof(*effects));
	size_t n_missing = 0;

	if (net == NULL || effects == NULL)
		return NULL;
	net->effects = effects;
	net->points_owed += verdict->points_owed;
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *missing = missing_of(verdict, e->effects[i]);

		effects[i] = e->effects[i];
		if (missing == NULL)
			continue;
		effects[i] = arena_memdup(a, e->effects[i], sizeof(*effects[i]));
		if (effects[i] == NULL)
			return NULL;
		effects[i]->principal += missing->principal;
		effects[i]->bonus += missing->bonus;
		n_missing += effects[i]->principal <= 0 && effects[i]->bonus <= 0;
	}
	return n_missing == verdict->n_effects ? net : NULL;
}

int64_t late_excess(const Trib__V1__Entry *e, const Trib__V1__Entry *verdict, size_t i)
{
	const Trib__V1__SliceEffect *s = e->effects[i], *missing = missing_of(verdict, s);
	const Trib__V1__BookedLate *b = verdict->booked_late;

	if (s->unit != TRIB__V1__UNIT__UNIT_VALUE ||
	    s->lot == lot_id(e->node, e->incarnation, e->seq))
		return 0;
	if (missing != NULL && b->missing == TRIB__V1__MISSING__MISSING_LOST)
		return missing->principal + missing->bonus;
	return b->is_receipt_gone && s->principal + s->bonus > 0 ? s->principal + s->bonus : 0;
}
