/* Applies a list of changes to the source of a rule set.
 *
 * A change is a JSON object. It names one thing, and has that thing's `old` and `new` value. Null means that the thing
 * does not exist. `RuleChange` in api/hq/offers/rule-changes.yaml describes the fields.
 *
 *   a rule      {"section": "top_ups", "id": "t1", "old": {...}, "new": {...}, "after": {"id": "t0"}}
 *   a setting   {"setting": "counter.footer", "old": null, "new": "Thank you"}
 *   a row       {"sku": "A1", "stores": "0101", "old": null, "new": {"name": "Tea"}, "after": null}
 *   a cell      {"sku": "A1", "column": "price_yuan", "old": "24", "new": "26"}
 *
 * Invariants
 *   CG3  A change applies only if the thing has its old value. If the thing has the new value, the change has no
 *        effect. Any other value is a conflict. A rule is compared whole, because two edits of one rule could combine
 *        into an offer that nobody has approved.
 */
#ifndef TRIB_IO_RULE_CHANGES_H
#define TRIB_IO_RULE_CHANGES_H

#include "common/io/rules/rule_source.h"

#define RULE_CHANGES_MAX 100000

struct rule_changes_result { /* all is owned: see rule_changes_finish() */
	struct rule_bytes source; /* with the changes that apply */
	json_t *applied; /* those that have an effect. It is empty if together they have none. */
	json_t *conflicts; /* copies of those that conflict, each with the value that was found as `now` */
};

/* Check that this is a list of changes. The values are judged only when the result is compiled. No two changes
 * may set one thing: a version that waits could get only the first, whose value the approver does not see in the
 * result. ERR_INVALID: err (RULES_ERROR_BYTES) is one line, such as "changes[2].old: is required". */
int MUST_CHECK rule_changes_check(const json_t *changes, char *err);

/* Apply checked changes in their order, to a source that rule_source_read() has accepted. `today` decides which next
 * prices have begun (CG5). It borrows all, and any thread may call it. ERR_FULL: the result is too long, or memory has
 * run out. */
int MUST_CHECK rule_changes_apply(const uint8_t *source, size_t len, const json_t *changes,
				  int32_t today, struct rule_changes_result *ret);

void rule_changes_finish(struct rule_changes_result *r);

#endif
