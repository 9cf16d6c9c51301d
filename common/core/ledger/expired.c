/* Value that expires, and principal that HQ brings back. Whoever holds a slice decides and writes
 * its expiry: trib-store's core for its own, HQ for the pool. fold_entry() posts.
 */
#include "common/core/ledger/expired.h"

#include "common/core/ids.h"
#include "common/core/ledger/draft.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/folding.h"
#include "common/core/ledger/holdings.h"

#define MINUTE_MS 60000
#define DAY_MS INT64_C(86400000)

/* ---- the decision ---- */

bool account_has_expired(const struct account *acc, int32_t today)
{
	for (uint32_t i = 0; i < acc->n_slices; i++) {
		if (slice_has_expired(&acc->slices[i], today))
			return true;
	}
	return false;
}

int expired_decide(const struct till_context *t, const struct account *acc, struct arena *a,
		   Trib__V1__Entry *ret_entry)
{
	Trib__V1__Entry e = *ret_entry;
	struct draft d;
	int r = draft_init(&d, a, HOLDINGS_MAX_MOVES);

	for (uint32_t i = 0; i < acc->n_slices && d.n < HOLDINGS_MAX_MOVES && r == 0; i++) {
		const struct slice *s = &acc->slices[i];
		struct slice_live live = slice_live(s, t->today);
		Trib__V1__LotTerms *terms;

		if (!slice_has_expired(s, t->today))
			continue;
		terms = draft_terms(&d, s);
		r = terms == NULL ?
			    ERR_FULL :
			    draft_add(&d, (Trib__V1__Unit)s->unit, s->lot,
				      live.principal - s->principal, live.bonus - s->bonus, terms);
	}
	if (r < 0)
		return r;
	if (d.n == 0)
		return ERR_NOT_FOUND;
	e.body_case = TRIB__V1__ENTRY__BODY_EXPIRED;
	e.expired = arena_alloc(a, sizeof(*e.expired));
	if (e.expired == NULL)
		return ERR_FULL;
	trib__v1__expired__init(e.expired);
	r = draft_finish(&d, t, acc, &e);
	if (r == 0)
		*ret_entry = e;
	return r;
}

/* ---- the entries' kinds (kinds.h) ---- */

/* The calendar day on which the entry was written, where it was written. */
static int32_t day_of(const Trib__V1__Entry *e)
{
	int64_t ms = e->wall_ms + (int64_t)e->utc_offset_min * MINUTE_MS;

	return (int32_t)(ms >= 0 ? ms / DAY_MS : (ms - DAY_MS + 1) / DAY_MS);
}

/* True if that part of the lot may be spent no more. */
static bool is_over(const Trib__V1__Entry *e, bool has_last_day, int32_t last_day)
{
	return has_last_day && last_day < day_of(e);
}

static int fold_slice(struct folding *f, const Trib__V1__SliceEffect *x)
{
	const Trib__V1__LotTerms *terms = x->terms;
	int32_t issuer = lot_issuer(x->lot);
	int r;

	if (terms == NULL)
		return fold_refuse(f, "a slice expires without its lot's terms");
	if ((x->principal != 0 &&
	     !is_over(f->e, terms->has_principal_expires, terms->principal_expires)) ||
	    (x->bonus != 0 && !is_over(f->e, terms->has_expires, terms->expires)))
		return fold_refuse(f, "a slice expires before its last day is over");
	r = fold_debit(f, LEDGER_PRINCIPAL, LEDGER_UNIT_MONEY, issuer, 0, -x->principal);
	if (r == 0)
		r = fold_credit(f, LEDGER_BREAKAGE, LEDGER_UNIT_MONEY, issuer, 0, -x->principal);
	if (r == 0)
		r = fold_debit(f, LEDGER_BONUS, LEDGER_UNIT_BONUS, issuer, 0, -x->bonus);
	return r < 0 ? r : fold_credit(f, LEDGER_ISSUED, LEDGER_UNIT_BONUS, issuer, 0, -x->bonus);
}

static int fold_expired(struct folding *f)
{
	const Trib__V1__Entry *e = f->e;
	int64_t principal = 0, bonus = 0;
	int r = 0;

	if (f->value_in != 0 || e->points_owed != 0 || e->n_effects == 0)
		return fold_refuse(f, "an expiry must take value, and nothing else");
	for (size_t i = 0; i < e->n_effects && r == 0; i++) {
		const Trib__V1__SliceEffect *x = e->effects[i];
		int32_t last_day = 0;

		if (x->unit == TRIB__V1__UNIT__UNIT_VALUE) {
			r = fold_slice(f, x);
			principal -= x->principal;
			bonus -= x->bonus;
		} else if (points_lot_expires(x->lot, &last_day) < 0 ||
			   !is_over(e, true, last_day)) {
			return fold_refuse(f, "points expire before their last day is over");
		}
	}
	if (r == 0 && principal > 0)
		r = fold_total(f, TOTAL_EXPIRED, TENDER_NONE, LEDGER_UNIT_MONEY, principal);
	if (r == 0)
		r = fold_total(f, TOTAL_EXPIRED, TENDER_NONE, LEDGER_UNIT_BONUS, bonus);
	return r < 0 ? r : fold_points_taken(f, TOTAL_EXPIRED, f->points_out);
}

/* What was paid, and expired. */
static int64_t principal_of(const Trib__V1__Entry *e)
{
	int64_t sum = 0;

	for (size_t i = 0; i < e->n_effects; i++) {
		if (e->effects[i]->unit == TRIB__V1__UNIT__UNIT_VALUE)
			sum += e->effects[i]->principal;
	}
	return sum < 0 ? -sum : sum;
}

const struct entry_kind kind_expired = {
	.is_from_store = true,
	.moves_value = true,
	.amount = principal_of,
	.fold = fold_expired,
	.total = { TOTAL_EXPIRED, "expired" },
};

static int fold_revived(struct folding *f)
{
	const Trib__V1__Entry *e = f->e;
	int64_t sum = 0;
	int r = 0;

	if (f->value_out != 0 || f->n_points != 0 || e->points_owed != 0 || e->n_effects == 0)
		return fold_refuse(f, "a revival must give principal, and nothing else");
	for (size_t i = 0; i < e->n_effects && r == 0; i++) {
		const Trib__V1__SliceEffect *x = e->effects[i];
		int32_t issuer = lot_issuer(x->lot);

		if (x->lot != lot_credit(x->lot) || x->bonus != 0 || x->terms == NULL)
			return fold_refuse(
				f, "revived principal goes to another lot than a credit lot");
		sum += x->principal;
		r = fold_debit(f, LEDGER_BREAKAGE, LEDGER_UNIT_MONEY, issuer, 0, x->principal);
		if (r == 0)
			r = fold_credit(f, LEDGER_PRINCIPAL, LEDGER_UNIT_MONEY, issuer, 0,
					x->principal);
	}
	return r < 0 ? r : fold_total(f, TOTAL_REVIVED, TENDER_NONE, LEDGER_UNIT_MONEY, sum);
}

static const char *revived_fault(const Trib__V1__Entry *e)
{
	return e->revived->reason[0] != '\0' &&
			       text_is_valid(e->revived->reason, DECISION_REASON_MAX) ?
		       NULL :
		       "the reason is not valid";
}

const struct entry_kind kind_revived = {
	.moves_value = true,
	.amount = principal_of,
	.fault = revived_fault,
	.fold = fold_revived,
	.total = { TOTAL_REVIVED, "revived" },
};
