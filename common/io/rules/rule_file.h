/* Reads and validates a rule file as users write it, with all kinds of rules.
 *
 * The result can be compiled for pricing, or examined for likely mistakes. docs/guides/owner/rules.md describes
 * the file. rules_json.h reads the simpler "plain" sets, with which new stores start.
 *
 *   text, price lists ── rule_file_read() ──> struct rule_file ── rule_file_book() ──> struct rule_book
 *                                                       └──────── rule_findings() ──> what looks wrong
 */
#ifndef TRIB_IO_RULE_FILE_H
#define TRIB_IO_RULE_FILE_H

#include "common/core/pricing/pricing.h"
#include "common/io/rules/rules_json.h"

#define RULE_FILE_MAX_BYTES (8 * 1024 * 1024)
#define RULE_LIST_MAX_BYTES (8 * 1024 * 1024)
#define RULE_FILE_MAX_RULES 5000 /* of all kinds together; points_pay is none */
#define RULE_FILE_MAX_LISTED 500000 /* articles of all price lists together */
#define RULE_FILE_MAX_TIERS 64

/* Formats number the keys of rule files. A file has the lowest format that knows all its keys, so
 * stores with an older program still run a file that uses nothing new. Plain sets count as 0. */
#define RULES_FORMAT_PRICES 1u
#define RULES_FORMAT 1u /* the highest that this program understands */

/* Fetches a price list or the catalog by its name in the file. Returns its text from malloc(), which
 * the reader frees, and the length; or NULL and why in err (RULES_ERROR_BYTES). */
typedef char *rule_list_reader(void *data, const char *name, size_t *ret_len, char *err);

struct rule_file { /* opaque but for these; all is owned by the file */
	const struct rule_def *defs; /* points, prices, promotions, points_pay, in this order */
	size_t n_defs, n_prices, n_promotions, n_points;
	/* What top-up rules ask for; their bonuses are in `set`. They follow `defs`, in the book
	 * too. After them comes when and where each membership is on sale, and then each package. */
	const struct rule_def *top_up_defs;
	size_t n_tiers;
	/* NULL: the file has neither the key `counter` nor a name. A caller may take it. */
	struct catalog *catalog;
	bool has_unused_member_prices; /* the catalog has some, but no rule names it as its list */
	json_t *names; /* {kind: {id: {"zh", "en"}}} for the kinds rule, tier, account_type and category */
	uint32_t format; /* whoever reads a newer key raises it */
	const Trib__V1__RuleSet *set; /* name, account types and top-up rules */
};

/* Read a rule file and the price lists that it names. ERR_INVALID: a mistake; err
 * (RULES_ERROR_BYTES) is one line with the location, such as "promotions[1].value: is required
 * (line 7, column 3)". ERR_FULL: memory ran out. */
int MUST_CHECK rule_file_read(const char *text, size_t len, rule_list_reader *read_list, void *data,
			      struct rule_file **ret, char *err);
void rule_file_destroy(struct rule_file *f);

/* Replace the member prices of each rule that names the catalog as its list, and return the number of those rules. The
 * file borrows `listed`, which has each SKU once, until the next call. */
size_t rule_file_set_member_prices(struct rule_file *f, const struct rule_listed *listed, size_t n);

/* Compile the file's rules for pricing. The result is a new block for free(), and borrows nothing.
 * NULL: memory ran out. */
struct rule_book *rule_file_book(const struct rule_file *f, uint64_t version);

/* What the file calls something of one of these kinds; its id if it has no name. Borrowed. */
const char *rule_file_name(const struct rule_file *f, const char *kind, const char *id, bool is_zh);

/* "promotions[3]" for one of `defs`, or for a top-up rule's definition, in buf. */
#define RULE_POSITION_BYTES 64
const char *rule_file_position(const struct rule_file *f, const struct rule_def *def,
			       char buf[RULE_POSITION_BYTES]);

/* "2026-12-01" or "2026-12-01T09:00" as seconds since 1970; -1: it is neither. */
int64_t rule_time_parse(const char *text);

/* The line and column of a path such as "promotions[1].steps[0].min" in a JSON text that has been
 * parsed; of its nearest parent if the path itself is not there. Both count from 1; false: only the
 * whole text. */
bool json_position(const char *text, size_t len, const char *path, int *ret_line, int *ret_column);

/* What the JSON of a rule file calls its catalog; or NULL. */
const char *rule_file_catalog_name(const json_t *root);

#endif
