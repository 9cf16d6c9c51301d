/* Prices receipts by a rule file, published or not, and reports why rules did not apply. */
#ifndef TRIB_IO_PRICER_H
#define TRIB_IO_PRICER_H

#include "common/io/rules/receipt.h"
#include "common/io/rules/rule_file.h"

/* Space for the results; used for one receipt after the other. */
struct pricer {
	const struct rule_file *rules; /* borrowed */
	struct rule_book *book;
	struct receipt_file in;
	struct priced out;
	struct priced_line lines[PRICING_MAX_LINES];
	struct price_note *notes;
};

/* NULL: memory ran out. */
struct pricer *pricer_create(const struct rule_file *rules);
void pricer_destroy(struct pricer *p);

/* Price p->in, which receipt_read() has filled. It fails if the points or discounts are too many. */
int MUST_CHECK pricer_run(struct pricer *p);

/* Whether that definition is a price or a promotion which did nothing. */
bool pricer_is_reported(const struct pricer *p, size_t rule);

/* The result as `tribctl rules price -o json` prints it; a new reference. */
json_t *pricer_answer(const struct pricer *p);

#endif
