/* Prices booked receipts again by a rule file, to compare what each rule did cost and would
 * cost.
 */
#ifndef TRIB_IO_RULE_TRIAL_H
#define TRIB_IO_RULE_TRIAL_H

#include "common/core/till/reprice.h"
#include "common/io/rules/rule_file.h"

struct rule_trial {
	int32_t since, until; /* business days */
	struct reprice_by by; /* the caller sets store and region for each journal */
	bool asks_customer; /* a rule is for birthdays or first purchases */
	bool ignores_budgets; /* a rule has a budget, which its cost may exceed */
	struct rule_book *book; /* owned */
	struct arena arena;
	json_t *sums; /* the answer's own figures */
	json_t *rules, *stores, *cells; /* rows by their keys */
};

/* Borrows the file. ERR_FULL; finish it in any case. Finishing one that is all zero is fine. */
int MUST_CHECK rule_trial_init(struct rule_trial *t, const struct rule_file *file, int32_t since,
			       int32_t until);
void rule_trial_finish(struct rule_trial *t);

/* Add a sale or a top-up, unless it is of another day. False: it cannot be read or priced. */
bool rule_trial_add(struct rule_trial *t, const char *base64);

/* The sums, with their rows by_rule and by_store. The result is borrowed. */
json_t *rule_trial_sums(struct rule_trial *t);

/* A row for each store and rule; a new reference. */
json_t *rule_trial_cells(const struct rule_trial *t);

#endif
