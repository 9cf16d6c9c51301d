#include "hq/core/revival.h"

#include "common/core/ids.h"
#include "common/core/ledger/draft.h"

static struct revival_lot *lot_at(struct revival *r, int64_t lot)
{
	for (size_t i = 0; i < r->n; i++) {
		if (r->lots[i].lot == lot)
			return &r->lots[i];
	}
	if (r->n == REVIVAL_MAX_LOTS)
		return NULL;
	r->lots[r->n] = (struct revival_lot){ .lot = lot };
	return &r->lots[r->n++];
}

int revival_add(struct revival *r, const Trib__V1__Entry *e)
{
	/* What a late expiry lacked has expired elsewhere, or will, and must not come back twice. */
	if (e->body_case == TRIB__V1__ENTRY__BODY_BOOKED_LATE &&
	    e->booked_late->missing != TRIB__V1__MISSING__MISSING_EXPIRED)
		return 0;
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *x = e->effects[i];
		struct revival_lot *lot;

		if (x->unit != TRIB__V1__UNIT__UNIT_VALUE || x->principal == 0)
			continue;
		lot = lot_at(r, lot_uncredit(x->lot));
		if (lot == NULL)
			return ERR_FULL;
		lot->expired -= x->principal;
		if (x->terms == NULL)
			continue;
		lot->issued_ms = x->terms->issued_ms;
		lot->issued_principal = x->terms->principal + x->terms->bonus;
	}
	return 0;
}

int revival_decide(const struct revival *r, const uint8_t id[ACCOUNT_ID_BYTES], const char *reason,
		   struct arena *a, Trib__V1__Entry *ret_entry)
{
	static const struct till_context nowhere;
	Trib__V1__Entry e = *ret_entry;
	struct account acc;
	struct draft d;
	int err = draft_init(&d, a, HOLDINGS_MAX_MOVES);

	for (size_t i = 0; i < r->n && d.n < HOLDINGS_MAX_MOVES && err == 0; i++) {
		const struct revival_lot *x = &r->lots[i];
		const struct slice credit = { .lot = lot_credit(x->lot),
					      .unit = TRIB__V1__UNIT__UNIT_VALUE,
					      .issuer = lot_issuer(x->lot),
					      .expires = LOT_NEVER,
					      .principal_expires = LOT_NEVER,
					      .issued_ms = x->issued_ms,
					      .issued_principal = x->issued_principal };
		Trib__V1__LotTerms *terms;

		if (x->expired <= 0)
			continue;
		terms = draft_terms(&d, &credit);
		err = terms == NULL ? ERR_FULL :
				      draft_add(&d, TRIB__V1__UNIT__UNIT_VALUE, credit.lot,
						x->expired, 0, terms);
	}
	if (err < 0)
		return err;
	if (d.n == 0)
		return ERR_NOT_FOUND;
	e.body_case = TRIB__V1__ENTRY__BODY_REVIVED;
	e.revived = arena_alloc(a, sizeof(*e.revived));
	if (e.revived == NULL)
		return ERR_FULL;
	trib__v1__revived__init(e.revived);
	e.revived->reason = arena_strdup(a, reason);
	if (e.revived->reason == NULL)
		return ERR_FULL;
	account_init(&acc, id, "default");
	err = draft_finish(&d, &nowhere, &acc, &e);
	if (err == 0)
		*ret_entry = e;
	return err;
}
