/* Decides which offers of a rule set a member can get. Reads neither a clock nor the database. */
#ifndef TRIB_IO_OFFER_RULES_H
#define TRIB_IO_OFFER_RULES_H

#include "common/core/till/catalog.h"
#include "common/io/rules/rule_file.h"

#define OFFER_BENEFITS_MAX 16
#define OFFER_STORES_MAX 6

struct offer_rules { /* owns all */
	struct rule_file *file;
	struct rule_book *book;
	const struct article **redeemable; /* the catalog's rows with points, the cheapest first */
	size_t n_redeemable;
};

/* Who reads an offer, and when. Borrows all. */
struct offer_reader {
	const struct offer_rules *rules;
	json_t *stores; /* the open ones: {code: {zh, en, region, allows_top_ups}} */
	const char *account_type;
	const char *store; /* the member's usual one, or "" */
	const char *tiers[RULE_FILE_MAX_TIERS + 1]; /* the highest first */
	size_t n_tiers;
	bool has_bought, is_english;
	int64_t now_s; /* local, as in pricing.h */
};

/* Compile the source of a rule set. NULL: err (RULES_ERROR_BYTES) says why not. */
struct offer_rules *offer_rules_create(const uint8_t *source, size_t len, char *err);
void offer_rules_destroy(struct offer_rules *rules);

/* The rule of a coupon that HQ issues; NULL if the rules lack it, it is over, or its stores have closed. */
const struct rule_def *offer_find_coupon(const struct offer_reader *m, const char *id);

/* The same, but also NULL if the coupon is not for the reader, so that nobody may promise it. */
const struct rule_def *offer_find_own_coupon(const struct offer_reader *m, const char *id);

/* Whether the reader has one of the rule's tiers, or one of its account types. */
bool offer_is_for_tier(const struct offer_reader *m, const struct rule_def *d);
bool offer_is_for_type(const struct offer_reader *m, const struct rule_def *d);

/* Whether the rule has begun and not ended, and is for the reader. Its other conditions depend on the purchase. */
bool offer_is_available(const struct offer_reader *m, const struct rule_def *d);

/* List the available prices, promotions, points rules and top-up bonuses that only members get. Those that apply in the
 * reader's store come first; then those that name a tier; then discounts. Unless `except` is NULL, leave out the rules
 * that are for its tiers too. Returns how many there are, which may be more than `ret` has. */
size_t offer_benefits(const struct offer_reader *m, const struct offer_reader *except,
		      const struct rule_def *ret[OFFER_BENEFITS_MAX]);

/* Whether another rule makes some purchases earn less than this rate of points. */
bool offer_has_lower_rate(const struct offer_reader *m, const struct rule_def *rate);

/* Count the open stores of a rule that names stores or regions, and return the codes of the first ones. The reader's
 * store is among these, if the rule applies there. */
size_t offer_stores(const struct offer_reader *m, const struct rule_def *d,
		    const char *ret[OFFER_STORES_MAX]);

/* The bonuses of a rule of the kind RULE_TOP_UP. */
const Trib__V1__TopUpRule *offer_ladder(const struct offer_reader *m, const struct rule_def *d);

/* The most fen that one top-up may pay onto a card with this principal. */
int64_t offer_top_up_max(const struct offer_reader *m, int64_t principal);

/* Find the middle one of the amounts for which ONLINE gives a bonus now. False: there is none. */
bool offer_find_online_bonus(const struct offer_reader *m, int64_t *ret_paid, int64_t *ret_bonus);

/* Whether ONLINE now sells the rule set's i-th membership, or any package. */
bool offer_is_plan_online(const struct offer_reader *m, size_t i);
bool offer_has_online_package(const struct offer_reader *m);

/* The next article that the reader's store gives for points, or NULL. *position is 0 at first. */
const struct article *offer_next_redeemable(const struct offer_reader *m, size_t *position);

#endif
