/* Remembers the versions of the rules that have a catalog, so that the books check reads and compiles each only once.
 *
 * The check goes store by store, and each store names thousands of versions. These do not fit into memory as they are.
 * But a price depends only on the catalog's member prices, and most versions differ only in their catalog. So this
 * keeps each distinct source without its catalog, and for each SKU the history of its member price. From these it
 * builds the rules of a version again, but only if they differ from those that were asked for last.
 *
 * All functions abort when memory runs out. */
#ifndef TRIB_HQ_RULE_HISTORY_H
#define TRIB_HQ_RULE_HISTORY_H

#include "common/io/rules/rule_version.h"

#define RULE_HISTORY_SOURCE_BYTES ((size_t)128 * 1024 * 1024) /* of all sources together */

struct rule_history;

struct rule_history *rule_history_create(void);
void rule_history_destroy(struct rule_history *h);

/* Remember a version that was compiled from this source. Borrows all. False: it has no catalog, or its source would
 * exceed RULE_HISTORY_SOURCE_BYTES. */
bool rule_history_add(struct rule_history *h, const struct rule_version *v, const uint8_t *source,
		      size_t len);

/* A remembered version without its catalog, or NULL. Unless it `is_to_price`, its book lacks the member prices. It is
 * valid until the next call. */
const struct rule_version *rule_history_find(struct rule_history *h, uint64_t version,
					     bool is_to_price);

#endif
