/* Decides who gets a counted coupon, and which coupons a sale takes.
 *
 * A promotion with `issue` gives its discount only for a coupon: a lot of one use whose item is the rule's
 * id (items.h). Only HQ issues coupons, so only HQ counts them. docs/internals/offers/entitlements.md gives the
 * reasons.
 *
 *   HQ: coupon_judge() ──> pool ──grant──> store ──sale──> used ──last refund──> store
 *
 * Invariants
 *   EN6  A sale takes a coupon exactly if its rule gave a discount. If the member has no usable coupon
 *        of a rule that the sale names, or it cannot be fetched, the sale is refused.
 *   EN7  The refund that completes the receipt puts the coupon back, with its old last day. Undoing
 *        that refund takes it again, or is refused.
 */
#ifndef TRIB_CORE_COUPON_H
#define TRIB_CORE_COUPON_H

#include "common/core/ledger/draft.h"

#define COUPON_TYPED_MAX 64 /* bytes of a code as it is typed */

/* How the coupons of the rule with this id are counted. NULL: they are not, or there is no book. */
const struct rule_issue *coupon_rule(const struct rule_book *book, const char *id);

/* Write a code in capitals, without hyphens and spaces. False: it has other characters than these, letters
 * and digits, or it is empty or too long. */
bool coupon_code_normalize(const char *typed, char ret[RULE_CODE_MAX + 1]);

/* ---- issuing ---- */

enum coupon_outcome {
	COUPON_ISSUED,
	COUPON_REPLAYED, /* the key has issued this member's coupon before */
	COUPON_KEY_REUSED, /* it has issued one to another member, or of another rule */
	COUPON_UNKNOWN_ACCOUNT,
	COUPON_BLOCKED,
	COUPON_RULE_ENDED,
	COUPON_PER_MEMBER_REACHED,
	COUPON_LIMIT_REACHED,
};

/* What the books say about one request for a coupon. */
struct coupon_case {
	const struct rule_issue *issue; /* NULL: the rules in force do not count such coupons */
	int64_t now_s; /* by the chain's time zone, as the times of rules are */
	bool is_key_used, is_same_request;
	bool is_known, is_blocked; /* the account */
	int64_t n_issued; /* of the rule, ever */
	int64_t n_of_member; /* to all merged accounts, from budget_first_day() of `every` on */
};

enum coupon_outcome coupon_judge(const struct coupon_case *c);

/* The outcome's word in the API, such as "limit_reached". */
const char *coupon_outcome_name(enum coupon_outcome o);

/* The last day of a coupon that is issued on `day`, or LOT_NEVER. */
int32_t coupon_last_day(const struct rule_issue *issue, int32_t day);

/* The parts of an entry that issues a coupon. */
struct coupon_entry {
	Trib__V1__CouponIssued body;
	Trib__V1__LotTerms terms;
	Trib__V1__SliceEffect effect, *effects[1];
	struct lot_item item;
};

/* The effect that gives a coupon, with its terms. It lies in *parts. */
Trib__V1__SliceEffect *coupon_effect(const char *rule, int64_t lot, int32_t last_day,
				     int64_t issued_ms, struct coupon_entry *parts);

/* Give e, which has its account and decision, the body and effect that issue a coupon. It borrows *parts. */
void coupon_issue(const char *rule, int32_t day, int32_t last_day, struct coupon_entry *parts,
		  Trib__V1__Entry *e);

/* ---- sales ---- */

struct coupons_taken {
	size_t n;
	const struct slice *held[SALE_MAX_COUPONS]; /* in the account */
	struct till_need
		sooner; /* if its amount is not 0: one that ends earlier is in reach elsewhere */
};

/* Choose the coupons for a priced sale (EN6). Of each rule it takes the one here that ends first.
 * CODE_COUPON_UNAVAILABLE: facts->coupon and facts->need say what is lacking. */
enum code coupons_choose(const struct till_context *t, const struct account *acc,
			 const Trib__V1__Sale *sale, struct coupons_taken *ret,
			 struct till_facts *facts);

/* Add the effects that take them. ERR_FULL. */
int MUST_CHECK coupons_take(const struct coupons_taken *taken, struct draft *d);

/* Add the effects that put a sale's coupons back, if this refund completes the receipt (EN7). ERR_FULL. */
int MUST_CHECK coupons_put_back(const struct account *acc, const struct receipt *of,
				const Trib__V1__Refund *refund, struct draft *d);

/* Find a rule for which the sale's entry breaks EN6: its discount has no coupon that is still valid, or
 * a coupon was taken although the book does not count them. Returns its id, or NULL. */
const char *coupons_find_fault(const struct rule_book *book, const Trib__V1__Entry *e);

#endif
