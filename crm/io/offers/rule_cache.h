/* Keeps the rules in force compiled, and the list of open stores, for the member's page. */
#ifndef TRIB_CRM_RULE_CACHE_H
#define TRIB_CRM_RULE_CACHE_H

#include "crm/io/crmd.h"
#include "common/io/rules/offer_rules.h"

/* Call `done` once the cache has this version of the rules, or cannot get it soon. That may be at once. */
void rule_cache_require(struct crmd *d, int64_t version, void (*done)(void *ctx), void *ctx);

/* Both results are valid until the loop's next turn. Rules that could not be read have no offers. */
const struct offer_rules *rule_cache_rules(void);
json_t *rule_cache_stores(void);

/* The reader of these rules for a result of book.offer_reader(), which it borrows. */
struct offer_reader rule_cache_reader(const json_t *member, bool is_english);

/* False: the rules in force could not be read, or are large and still being compiled. */
bool rule_cache_has_rules(void);

/* offer_find_online_bonus(), which reads all top-up rules, once a minute for each account type and set of tiers. */
bool rule_cache_find_online_bonus(const struct offer_reader *m, int64_t *ret_paid,
				  int64_t *ret_bonus);

#endif
