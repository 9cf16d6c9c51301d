/* Converts plain rule sets between the JSON that users write and Trib__V1__RuleSet.
 *
 * A plain set has no prices, promotions or conditions; rule_file.h reads sets that have them.
 *
 *   {"name": "summer",
 *    "points": [{"id": "points", "points": 1, "per": 100, "multiplier": "3/2"}],
 *    "top_ups": [{"id": "bonus", "steps": [{"paid": 50000, "bonus": 5000, "points": 100}],
 *                 "repeat": true, "stacks": true, "expires_days": 365, "account_types": ["default"]}],
 *    "account_types": [{"name": "default", "consumption": "pro_rata", "clawback": "debt",
 *                       "offline_keep": 100000, "offline_keep_away": 0, "idle_days": 180,
 *                       "top_up_max": 500000, "balance_max": 500000, "principal_days": 1095}]}
 *
 * `top_up_max` limits the payment of one top-up, and `balance_max` the paid money on the card after
 * a top-up. Both are 500000 by default. For a card without a member, neither is more than
 * `anonymous_max`, by default 100000.
 *
 * Amounts are in fen. The names, `id`, `points`, `per`, `steps`, `paid` and the account type
 * "default" are required. Everything else may be absent, including the other lists. A bonus expires
 * after `expires_days`. Paid money expires only after `principal_days`, or never. An error names
 * its location: "top_ups[1].steps[0].paid: must be ...".
 */
#ifndef TRIB_IO_RULES_JSON_H
#define TRIB_IO_RULES_JSON_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/arena.h"
#include "common/core/err.h"
#include "down.pb-c.h"

#define RULES_ERROR_BYTES 576
#define RULES_TEXT_MAX_BYTES (256 * 1024)

/* The built-in rule set: no bonuses, 1 point per 100 fen, the default account type pro_rata/debt.
 * The same text as deploy/examples/rules/base.json. NUL-terminated. */
extern const char rules_base_json[];

/* Compile a rule set from JSON. The result has passed rules_validate and lies in the arena, with
 * the compact JSON as its `source`. It gets version and effective_ms from the caller.
 * ERR_INVALID with one line in err (RULES_ERROR_BYTES); ERR_FULL when the arena has no space. */
int MUST_CHECK rules_from_json(const json_t *json, uint64_t version, int64_t effective_ms,
			       struct arena *a, Trib__V1__RuleSet **ret, char *err);

/* The same from text, where we also check size, depth and duplicate keys. */
int MUST_CHECK rules_from_text(const char *text, size_t len, uint64_t version, int64_t effective_ms,
			       struct arena *a, Trib__V1__RuleSet **ret, char *err);

/* The JSON of a rule set, a new reference; NULL when memory ran out. version, effective_ms and
 * source are not in it. */
json_t *rules_to_json(const Trib__V1__RuleSet *r);

#endif
