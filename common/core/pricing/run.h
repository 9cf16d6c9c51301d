/* Holds the state of one receipt while it is priced. Only this folder's files include it. */
#ifndef TRIB_CORE_PRICING_RUN_H
#define TRIB_CORE_PRICING_RUN_H

#include "common/core/pricing/book.h"

#define RULE_WORDS ((PRICING_MAX_RULES + 63) / 64)

struct run {
	const struct rule_book *b;
	const struct cart *r;
	struct priced *ret;
	size_t n; /* lines */

	/* The receipt's texts as terms. */
	uint32_t store, region, account_type;
	uint32_t tiers[1 + PRICING_MAX_PAID_TIERS];
	uint32_t tenders[PRICING_MAX_TENDERS], coupons[PRICING_MAX_COUPONS];
	size_t n_tiers, n_tenders, n_coupons;
	uint32_t sku[PRICING_MAX_LINES], category[PRICING_MAX_LINES];

	/* Fen, by line. lowest <= cost <= shelf; lowest <= selling <= shelf. */
	int64_t shelf[PRICING_MAX_LINES], lowest[PRICING_MAX_LINES];
	int64_t selling[PRICING_MAX_LINES], cost[PRICING_MAX_LINES];

	uint64_t candidates[RULE_WORDS]; /* a bit for each rule to look at */

	/* The lines that the present rule covers. */
	uint16_t covered[PRICING_MAX_LINES];
	size_t n_covered;
};

/* Fill in `candidates`: all that can apply, or all rules if reasons are wanted. */
void match_rules(struct run *run);

/* The next candidate from `from` on, but before `end`; `end` if there is none. */
uint32_t match_next(const struct run *run, uint32_t from, uint32_t end);

/* Why a rule does not apply, as far as that does not depend on prices; if it applies, WHY_NONE, and
 * the lines that it covers are in `covered`. */
enum price_why match_rule(struct run *run, const struct rule *rule);

/* Add a discount; the caller has lowered the line's cost by it. ERR_FULL. */
int MUST_CHECK run_add_discount(struct run *run, const struct rule *rule, size_t line,
				int64_t amount);

/* Record why a rule does not apply, if the caller asked for notes. If the rule gives a discount in
 * the end, the note is cleared. */
void run_note(struct run *run, const struct rule *rule, enum price_why why, int64_t lacks);

/* The stages. */
int MUST_CHECK prices_apply(struct run *run);
int MUST_CHECK promotions_apply(struct run *run);
void points_pay(struct run *run);
int MUST_CHECK points_earn(struct run *run);

#endif
