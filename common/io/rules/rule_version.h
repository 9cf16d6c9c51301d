/* Compiles one published version of the rules. Stores price by it, and HQ verifies prices by it. */
#ifndef TRIB_IO_RULE_VERSION_H
#define TRIB_IO_RULE_VERSION_H

#include "common/io/rules/rule_source.h"

struct rule_version { /* zero is empty */
	Trib__V1__RuleSet *set; /* owned; without `source` and `parts` */
	struct rule_book *book; /* owned; NULL: it is a plain set */
	struct catalog *catalog; /* owned, or NULL */
	size_t bytes; /* about what they take */
	uint32_t format; /* that a program needs to run it: see RULES_FORMAT */
};

/* Whether this is the source that a signed set in parts names. */
bool rule_version_has_source(const Trib__V1__RuleSet *published, const uint8_t *source, size_t len);

/* Compile the RuleSet that HQ signed. If it has `parts`, source is what they make up. Borrows all.
 * ERR_INVALID or ERR_FULL (memory ran out), with one line in err (RULES_ERROR_BYTES). */
int MUST_CHECK rule_version_init(const Trib__V1__RuleSet *published, const uint8_t *source,
				 size_t len, struct rule_version *ret, char *err);

/* The same, without the catalog, if the source has been read already; file is NULL for a plain set. */
int MUST_CHECK rule_version_init_read(const Trib__V1__RuleSet *published,
				      const struct rule_file *file, struct rule_version *ret,
				      char *err);

/* The built-in rules, as version 0: a store has them until HQ's come. Aborts when out of memory. */
void rule_version_init_base(struct rule_version *ret);

void rule_version_finish(struct rule_version *v);

#endif
