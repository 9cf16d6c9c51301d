#include "hq/core/late.h"

#include "common/core/ledger/draft.h"
#include "hq/core/ingest.h"
#include "hq/core/write_off.h"

static int64_t lacking(int64_t held, int64_t change)
{
	return held + change < 0 ? -(held + change) : 0;
}

/* Whether the receipt has changed since the entry's host last had it (LE3). */
static bool is_receipt_gone(const Trib__V1__Entry *e, const struct late_facts *f,
			    struct receipt_change *ret)
{
	int64_t refunded;

	if (!receipt_change_of(e, ret) || !f->receipt.is_found)
		return false;
	if (f->receipt.holder != receipt_changer(e, ret))
		return true;
	if (e->late_of == NULL)
		return false;
	/* The receipt has not counted this branch's refunds, so it must not count their reversal. */
	if (ret->amount < 0 && f->receipt.own_refunded != 0)
		return true;
	refunded = f->receipt.refunded + ret->amount;
	if (refunded < 0 || refunded > f->receipt.amount)
		return true;
	if (e->body_case == TRIB__V1__ENTRY__BODY_RECEIPT_HANDED_OVER)
		return e->receipt_handed_over->refunded != refunded;
	/* A reversal undoes the receipt's last refund, so the other branch must have made no later one. */
	if (e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL)
		refunded = f->receipt.refunded;
	return entry_refund(e) != NULL && refunded + entry_refund(e)->rest != f->receipt.amount;
}

/* ---- bounds ---- */

int64_t late_points_back(const Trib__V1__Entry *e)
{
	const Trib__V1__Refund *b = entry_refund(e);

	if (b == NULL)
		return 0;
	return e->body_case == TRIB__V1__ENTRY__BODY_REFUND ? b->points_returned :
							      -b->points_returned;
}

/* Another branch begins to count at 0, so it may undo what it has not counted. */
static bool fits(const Trib__V1__Entry *e, int64_t sum, int64_t most)
{
	return sum <= most && sum >= (e->late_of != NULL ? -most : 0);
}

static const char *receipt_fault(const Trib__V1__Entry *e, const struct late_facts *f)
{
	struct receipt_change c;

	if (!is_receipt_gone(e, f, &c))
		return NULL; /* the database checks it, as for any entry */
	if (!f->receipt.has_left && e->late_of == NULL)
		return "its host does not have this receipt";
	if (!fits(e, f->receipt.own_refunded + c.amount, f->receipt.amount) ||
	    !fits(e, f->receipt.own_points + late_points_back(e), f->receipt.points_used))
		return "the refunds of its host do not fit the receipt";
	return NULL;
}

static bool exceeds(int64_t lack, int64_t most)
{
	return lack > 0 && lack > most;
}

const char *late_fault(const Trib__V1__Entry *e, const struct late_facts *f)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *s = e->effects[i];
		const struct late_lot *l = &f->lots[i];
		struct late_slice most = l->released;

		if (e->late_of != NULL) { /* points have no issue that could bound them */
			most.principal += s->unit == TRIB__V1__UNIT__UNIT_POINTS ?
						  HELD_MAX :
						  l->issued.principal;
			most.bonus += l->issued.bonus;
		}
		if (exceeds(lacking(l->held.principal, s->principal), most.principal) ||
		    exceeds(lacking(l->held.bonus, s->bonus), most.bonus))
			return "it takes more than its host can have held";
	}
	if (e->late_of == NULL &&
	    exceeds(lacking(f->points_owed, e->points_owed), f->points_passed))
		return "it collects points that the member did not owe to its host";
	return receipt_fault(e, f);
}

/* ---- the verdict ---- */

bool late_needs_verdict(const Trib__V1__Entry *e)
{
	return e->has_account || entry_is_walk_in(e);
}

Trib__V1__Entry *late_pass(const Trib__V1__Entry *e, int32_t open_day, struct arena *a)
{
	Trib__V1__Entry *v = arena_alloc(a, sizeof(*v));
	Trib__V1__BookedLate *b = arena_alloc(a, sizeof(*b));

	if (v == NULL || b == NULL)
		return NULL;
	trib__v1__entry__init(v);
	v->has_account = e->has_account;
	v->account = e->account;
	v->body_case = TRIB__V1__ENTRY__BODY_BOOKED_LATE;
	v->booked_late = b;
	trib__v1__booked_late__init(b);
	b->node = e->node;
	b->incarnation = e->incarnation;
	b->seq = e->seq;
	b->posting_day = open_day;
	b->missing = TRIB__V1__MISSING__MISSING_LOST;
	if (e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED)
		b->missing = TRIB__V1__MISSING__MISSING_RETURNED;
	if (e->body_case == TRIB__V1__ENTRY__BODY_EXPIRED)
		b->missing = TRIB__V1__MISSING__MISSING_EXPIRED;
	return v;
}

/* What a change lacks or, below 0, what it makes up for (LE5). */
static int64_t difference(int64_t held, int64_t lost, int64_t change)
{
	if (change <= 0)
		return lacking(held, change);
	return change < lost ? -change : -lost;
}

Trib__V1__Entry *late_judge(const Trib__V1__Entry *e, const struct late_facts *facts,
			    struct arena *a)
{
	bool makes_up = e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP ||
			e->body_case == TRIB__V1__ENTRY__BODY_REFUND ||
			e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL;
	Trib__V1__Entry *v = late_pass(e, facts->open_day, a);
	struct receipt_change c;
	struct draft d;

	if (v == NULL || draft_init(&d, a, e->n_effects) < 0)
		return NULL;
	if (is_receipt_gone(e, facts, &c)) {
		Trib__V1__BookedLate *b = v->booked_late;

		b->has_is_receipt_gone = b->is_receipt_gone = 1;
		/* A top-up that was refunded twice lacks its value, and that is the loss. */
		b->has_refunded_twice = entry_refund(e) != NULL;
		b->refunded_twice = b->has_refunded_twice ? c.amount : 0;
		if (write_off_sale(e, a, &b->sale) < 0)
			return NULL;
	}
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *s = e->effects[i];
		const struct late_lot *l = &facts->lots[i];
		struct late_slice lost = makes_up ? l->lost : (struct late_slice){ 0 };
		int64_t principal = difference(l->held.principal, lost.principal, s->principal);
		int64_t bonus = difference(l->held.bonus, lost.bonus, s->bonus);
		Trib__V1__LotTerms *terms = effect_has_item(s) ? s->terms :
								 NULL; /* for the reports */

		if (principal + bonus != 0 &&
		    draft_add(&d, s->unit, s->lot, principal, bonus, terms) < 0)
			return NULL;
	}
	v->n_effects = d.n;
	v->effects = d.effects;
	v->points_owed = lacking(facts->points_owed, e->points_owed);
	v->has_points_owed = v->points_owed != 0;
	return v;
}

static bool is_part_of(int64_t part, int64_t whole)
{
	return whole < 0 ? part >= whole && part <= 0 : part >= 0 && part <= whole;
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
		n_missing += is_part_of(effects[i]->principal, e->effects[i]->principal) &&
			     is_part_of(effects[i]->bonus, e->effects[i]->bonus);
	}
	return n_missing == verdict->n_effects ? net : NULL;
}

bool late_refunds_twice(const Trib__V1__Entry *e, const Trib__V1__Entry *verdict)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP && entry_by_balance(e) > 0) {
		for (size_t i = 0; i < verdict->n_effects; i++) {
			if (lot_uncredit(verdict->effects[i]->lot) ==
			    top_up_lot(e, e->refund_top_up))
				return true;
		}
	}
	return verdict->booked_late->is_receipt_gone;
}

int64_t late_excess(const Trib__V1__Entry *e, const Trib__V1__Entry *verdict, size_t i)
{
	const Trib__V1__SliceEffect *s = e->effects[i], *missing = missing_of(verdict, s);
	const Trib__V1__BookedLate *b = verdict->booked_late;
	int64_t fen = late_refunds_twice(e, verdict) && s->principal + s->bonus > 0 ?
			      s->principal + s->bonus :
			      0;

	if (s->unit == TRIB__V1__UNIT__UNIT_POINTS ||
	    s->lot == lot_id(e->node, e->incarnation, e->seq))
		return 0;
	if (missing != NULL && b->missing == TRIB__V1__MISSING__MISSING_LOST)
		fen += missing->principal + missing->bonus;
	return fen;
}
