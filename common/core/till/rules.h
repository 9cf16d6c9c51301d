/* Validates a rule set, and looks up its account types, points rate and top-up bonuses. */
#ifndef TRIB_CORE_RULES_H
#define TRIB_CORE_RULES_H

#include <stdbool.h>
#include <stdint.h>

#include "common/core/arena.h"
#include "common/core/err.h"
#include "down.pb-c.h"

/* Bounds that rules_validate puts on a rule set. */
#define RULES_MAX_POINTS 64
#define RULES_MAX_TOP_UPS 5000
#define RULES_MAX_PLAIN_TOP_UPS 64 /* of a plain set */
#define RULES_MAX_STEPS 64
#define RULES_MAX_ACCOUNT_TYPES 64
#define RULE_ID_MAX 64 /* bytes, without NUL */
#define RULE_FACTOR_MAX INT64_C(1000000000) /* of points, per, multiplier */
#define RULE_DAYS_MAX 36500
#define RULES_STARTS_MAX_S INT64_C(253402300800) /* the end of the year 9999 */

struct points_rate {
	const char *rule; /* borrowed from the rule set; NULL: no rule, so no points */
	int64_t num, den; /* a net amount n earns floor(n * num / den) points */
};

/* Check a rule set: positive denominators and steps, rising ladders, unique ids, known enum values,
 * names and numbers in bounds. ERR_INVALID with a static English reason in *ret_why. The functions
 * below need a rule set that passed this check, or NULL if there are no rules yet. */
int MUST_CHECK rules_validate(const Trib__V1__RuleSet *r, const char **ret_why);

/* True if the top-up rule is for accounts of that type. */
bool top_up_rule_applies(const Trib__V1__TopUpRule *rule, const char *type);

/* Settings of an account type. If the rule set lacks the type, those of its type "default"; if it
 * lacks that too, built-in ones. */
const Trib__V1__AccountType *rules_account_type(const Trib__V1__RuleSet *r, const char *type);

#define RULES_TARGET_MIN 10000 /* in fen; a smaller balance has no reserve */

/* How much of a balance the account's usual store is to hold, in fen (AV2): two thirds, but at least
 * RULES_TARGET_MIN, and at most the type's `offline_keep`. The rest is a reserve for other stores. */
int64_t rules_target(const Trib__V1__AccountType *type, int64_t balance);

/* The rate at which sales earn points: that of the set's first points rule. */
struct points_rate rules_points(const Trib__V1__RuleSet *r);

/* *ret = floor(net * num / den), or 0 if there is no rule. ERR_INVALID: net is negative, or the
 * rate is invalid. ERR_OVERFLOW. */
int MUST_CHECK points_earned(const struct points_rate *p, int64_t net, int64_t *ret);

/* Compute what one top-up rule gives for `paid`. Without `repeat`, the highest step reached gives
 * once. With `repeat`, each step gives as often as it fits into what the higher steps left.
 * ERR_OVERFLOW. */
int MUST_CHECK ladder_give(const Trib__V1__TopUpRule *rule, int64_t paid, int64_t *ret_bonus,
			   int64_t *ret_points);

#endif
