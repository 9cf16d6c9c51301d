/* Finds likely mistakes in a valid rule file.
 *
 * It reports rules that can never apply, rules that give more than they should, and settings that
 * have no effect.
 */
#ifndef TRIB_IO_RULE_FINDINGS_H
#define TRIB_IO_RULE_FINDINGS_H

#include "common/io/rules/rule_file.h"

#define FINDING_BYTES 256

struct rule_finding {
	bool is_problem; /* false: it may be intended */
	char position[2 * RULE_POSITION_BYTES]; /* "promotions[3].steps" */
	char text[FINDING_BYTES]; /* in English */
};

typedef void rule_finding_sink(void *data, const struct rule_finding *finding);

/* Pass each finding to the sink, in the order of the definitions. max_share: the most that a single
 * rule may take off a receipt, in millionths; PRICING_WHOLE: all. What a price to pay or an amount off
 * each piece takes off depends on the article, so these are not judged. ERR_FULL: memory ran out. */
int MUST_CHECK rule_findings(const struct rule_file *f, int64_t max_share, rule_finding_sink *sink,
			     void *data);

/* The part of those findings that names articles whose prices look mistyped: the first few, and a count of the others.
 * `skus` is a JSON object whose keys are the articles to examine, or NULL for all. */
void rule_findings_of_prices(const struct rule_file *f, const json_t *skus, rule_finding_sink *sink,
			     void *data);

#endif
