#include "common/core/till/coupon.h"

#include <string.h>

#include "common/core/ids.h"
#include "common/core/ledger/sold.h"

#define DAY_S 86400
#define FAR_DAY (365 * 1000) /* a rule that ends later, such as on 9999-12-31, never ends */

const struct rule_issue *coupon_rule(const struct rule_book *book, const char *id)
{
	const struct rule_issue *all;
	size_t n = rule_book_issues(book, &all);

	for (size_t i = 0; i < n; i++) {
		if (strcmp(rule_book_id(book, all[i].rule), id) == 0)
			return &all[i];
	}
	return NULL;
}

bool coupon_code_normalize(const char *typed, char ret[RULE_CODE_MAX + 1])
{
	size_t n = 0;

	for (; *typed != '\0'; typed++) {
		char c = *typed >= 'a' && *typed <= 'z' ? (char)(*typed - 'a' + 'A') : *typed;

		if (c == '-' || c == ' ')
			continue;
		if (n == RULE_CODE_MAX || !((c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9')))
			return false;
		ret[n++] = c;
	}
	ret[n] = '\0';
	return n > 0;
}

/* ---- issuing ---- */

enum coupon_outcome coupon_judge(const struct coupon_case *c)
{
	if (c->is_key_used && c->is_same_request)
		return COUPON_REPLAYED;
	if (!c->is_known)
		return COUPON_UNKNOWN_ACCOUNT;
	if (c->is_key_used)
		return COUPON_KEY_REUSED;
	if (c->is_blocked)
		return COUPON_BLOCKED;
	if (c->issue == NULL || c->now_s >= c->issue->ends_s)
		return COUPON_RULE_ENDED;
	if (c->issue->per_member > 0 && c->n_of_member >= c->issue->per_member)
		return COUPON_PER_MEMBER_REACHED;
	return c->issue->limit > 0 && c->n_issued >= c->issue->limit ? COUPON_LIMIT_REACHED :
								       COUPON_ISSUED;
}

const char *coupon_outcome_name(enum coupon_outcome o)
{
	static const char *const names[] = {
		[COUPON_ISSUED] = "issued",
		[COUPON_REPLAYED] = "replayed",
		[COUPON_KEY_REUSED] = "key_reused",
		[COUPON_UNKNOWN_ACCOUNT] = "unknown_account",
		[COUPON_BLOCKED] = "card_blocked",
		[COUPON_RULE_ENDED] = "rule_ended",
		[COUPON_PER_MEMBER_REACHED] = "per_member_reached",
		[COUPON_LIMIT_REACHED] = "limit_reached",
	};

	return names[o];
}

int32_t coupon_last_day(const struct rule_issue *issue, int32_t day)
{
	int64_t last = issue->days > 0 ? day + issue->days : LOT_NEVER, window = last;

	if (issue->every == BUDGET_DAY)
		window = day;
	else if (issue->every == BUDGET_MONTH) /* 31 days after the first lie in the next month */
		window = budget_first_day(BUDGET_MONTH, budget_first_day(BUDGET_MONTH, day) + 31) -
			 1;
	if (window < last)
		last = window;
	if ((issue->ends_s - 1) / DAY_S < last)
		last = (issue->ends_s - 1) / DAY_S;
	return last < FAR_DAY ? (int32_t)last : LOT_NEVER;
}

Trib__V1__SliceEffect *coupon_effect(const char *rule, int64_t lot, int32_t last_day,
				     int64_t issued_ms, struct coupon_entry *parts)
{
	const struct slice terms = { .unit = TRIB__V1__UNIT__UNIT_USES,
				     .expires = LOT_NEVER,
				     .issued_ms = issued_ms,
				     .issued_principal = 1 };

	parts->item = (struct lot_item){ .last_day = last_day, .per_use = 1 };
	memcpy(parts->item.id, rule, strnlen(rule, LOT_ITEM_MAX));
	slice_put_terms(&terms, &parts->terms);
	item_put(&parts->terms, parts->item.id, &parts->item);
	trib__v1__slice_effect__init(&parts->effect);
	parts->effect.lot = lot;
	parts->effect.unit = TRIB__V1__UNIT__UNIT_USES;
	parts->effect.principal = 1;
	parts->effect.terms = &parts->terms;
	return &parts->effect;
}

void coupon_issue(const char *rule, int32_t day, int32_t last_day, struct coupon_entry *parts,
		  Trib__V1__Entry *e)
{
	parts->effects[0] = coupon_effect(rule, lot_id(0, 0, e->decision->no), last_day,
					  e->decision->at_ms, parts);
	trib__v1__coupon_issued__init(&parts->body);
	parts->body.day = day;
	e->body_case = TRIB__V1__ENTRY__BODY_COUPON_ISSUED;
	e->coupon_issued = &parts->body;
	e->effects = parts->effects;
	e->n_effects = 1;
}

/* ---- sales ---- */

/* Of a member's usable coupons of one rule, those that end first. `terms` is NULL where there is none. */
struct choice {
	struct item_sum here, in_reach, any;
};

static void keep_sooner(const struct item_sum *x, struct item_sum *best)
{
	if (best->terms == NULL || item_is_sooner(x->terms, best->terms))
		*best = *x;
}

static struct choice choose(const struct account *acc, const char *rule, int32_t today)
{
	struct choice c = { 0 };
	struct item_sum x;

	for (uint32_t at = 0; items_next(acc, &at, &x);) {
		if (x.terms->unit != TRIB__V1__UNIT__UNIT_USES || x.left < 1 ||
		    today > x.terms->item.last_day || strcmp(x.terms->item.id, rule) != 0)
			continue;
		keep_sooner(&x, &c.any);
		if (x.here > 0)
			keep_sooner(&x, &c.here);
		else if (x.left > x.other->out_of_reach)
			keep_sooner(&x, &c.in_reach);
	}
	return c;
}

static bool has_discount(const Trib__V1__Sale *sale, const char *rule)
{
	for (size_t i = 0; i < sale->n_discounts; i++) {
		if (strcmp(sale->discounts[i]->rule, rule) == 0)
			return true;
	}
	return false;
}

static bool is_named_before(const Trib__V1__Sale *sale, size_t i)
{
	for (size_t k = 0; k < i; k++) {
		if (strcmp(sale->coupons[k], sale->coupons[i]) == 0)
			return true;
	}
	return false;
}

/* Without a lot, HQ is asked only for the account's facts. */
static struct till_need need_of(const struct item_sum *x)
{
	return (struct till_need){ .unit = TRIB__V1__UNIT__UNIT_USES,
				   .amount = x->terms != NULL,
				   .lot = x->terms != NULL ? x->terms->lot : 0,
				   .is_part = x->terms != NULL };
}

enum code coupons_choose(const struct till_context *t, const struct account *acc,
			 const Trib__V1__Sale *sale, struct coupons_taken *ret,
			 struct till_facts *facts)
{
	for (size_t i = 0; i < sale->n_coupons; i++) {
		const char *rule = sale->coupons[i];
		struct choice c;

		if (coupon_rule(t->book, rule) == NULL || is_named_before(sale, i))
			continue;
		c = choose(acc, rule, t->today);
		if (c.any.terms != NULL && !has_discount(sale, rule))
			continue; /* the member keeps it */
		if (c.here.terms == NULL && c.in_reach.terms != NULL && t->may_fetch)
			continue;
		if (c.here.terms == NULL) {
			facts->coupon.rule = rule;
			facts->coupon.lot = c.in_reach.terms != NULL ? c.in_reach : c.any;
			facts->need = need_of(&facts->coupon.lot);
			return CODE_COUPON_UNAVAILABLE;
		}
		ret->held[ret->n++] = c.here.held;
		if (c.in_reach.terms != NULL &&
		    c.in_reach.terms->item.last_day < c.here.terms->item.last_day)
			ret->sooner = need_of(&c.in_reach);
	}
	return CODE_OK;
}

int coupons_take(const struct coupons_taken *taken, struct draft *d)
{
	for (size_t i = 0; i < taken->n; i++) {
		Trib__V1__LotTerms *terms = draft_terms(d, taken->held[i]);

		if (terms == NULL ||
		    draft_add(d, TRIB__V1__UNIT__UNIT_USES, taken->held[i]->lot, -1, 0, terms) < 0)
			return ERR_FULL;
	}
	return 0;
}

int coupons_put_back(const struct account *acc, const struct receipt *of,
		     const Trib__V1__Refund *refund, struct draft *d)
{
	const struct receipt then = { .entry = of->entry,
				      .refunded = of->refunded + refund->amount,
				      .returned = refund->returned };

	if (entry_coupon(of->entry, NULL) == NULL || !sold_is_all_back(&then))
		return 0;
	for (size_t i = 0; i < of->entry->n_effects; i++) {
		const Trib__V1__SliceEffect *f = of->entry->effects[i];
		Trib__V1__LotTerms *terms;

		/* If a lost host had used the same coupon, it may be here already (A5). */
		if (f->unit != TRIB__V1__UNIT__UNIT_USES ||
		    account_find(acc, (int32_t)f->unit, f->lot) != NULL)
			continue;
		terms = draft_terms_copy(d, f->terms);
		if (terms == NULL || draft_add(d, f->unit, f->lot, 1, 0, terms) < 0)
			return ERR_FULL;
	}
	return 0;
}

const char *coupons_find_fault(const struct rule_book *book, const Trib__V1__Entry *e)
{
	int64_t today = (e->wall_ms / 1000 + (int64_t)e->utc_offset_min * 60) / DAY_S;

	if (e->sale->n_coupons == 0 && entry_coupon(e, NULL) == NULL)
		return NULL;
	for (size_t i = 0; i < e->sale->n_discounts; i++) {
		const char *rule = e->sale->discounts[i]->rule;
		const Trib__V1__SliceEffect *f = entry_coupon(e, rule);

		if ((f != NULL) != (coupon_rule(book, rule) != NULL) ||
		    (f != NULL && today > item_of_terms(f->terms).last_day))
			return rule;
	}
	return NULL;
}
