/* Lists an account's packages and coupons as JSON, in the same form for a store's and for HQ's answers. */
#ifndef TRIB_IO_PACKAGE_JSON_H
#define TRIB_IO_PACKAGE_JSON_H

#include <jansson.h>

#include "common/core/ledger/items.h"
#include "common/core/ledger/lot_records.h"
#include "common/core/ledger/pause.h"
#include "common/core/pricing/pricing.h"

struct package_reader {
	int32_t node; /* that answers; 0: HQ, where nothing is available */
	const char *store; /* its code */
	const Trib__V1__RuleSet *rules; /* for the names; or NULL */
	size_t n_records; /* what became of the account's lots */
	const struct lot_record *records;
	const Trib__V1__MembershipFacts *paused; /* has the packages' pauses; or NULL */
	int32_t today;
};

/* A new array of the packages that have uses left, in the order in which they are used. It has at most
 * ITEMS_LISTED. */
json_t *packages_json(const struct account *a, const struct package_reader *by);

/* The txn by which a till refunds the lot, as a new string. `store` is the code of its issuer. Null if
 * that is needed, and is "". */
json_t *package_txn(int64_t lot, const char *store);

/* A new array of the coupons that can be used on `today` with these rules, which may be NULL. It is ordered and
 * bounded as packages are. */
json_t *coupons_json(const struct account *a, const struct rule_book *book, int32_t today);

/* A new object with the coupon's `rule`, `lot` and `last_day`. */
json_t *coupon_json(int64_t lot, const char *rule, int32_t last_day);

#endif
