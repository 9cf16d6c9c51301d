/* Gives a campaign's reward to a page of accounts (CR10).
 *
 *   job: read ──> reward_judge() ──> an entry `rewarded`, or `coupon_issued` by coupons.c ──> trib.give_rewards()
 *
 * Jobs run one at a time (cards_private.h), so no count can change between its reading and its use. Each entry names
 * its campaign, and comes back after a restore as all decisions about cards do. */
#ifndef TRIB_HQ_REWARDS_H
#define TRIB_HQ_REWARDS_H

#include "hq/core/reward.h"
#include "hq/io/cards/coupons.h"

#define REWARD_PAGE 250
#define REWARD_KEY_MAX 64

struct reward_request {
	uint8_t id[ACCOUNT_ID_BYTES];

	/* The result. The fields after `refusal` are set unless the reward was refused. */
	bool is_new;
	const char *refusal; /* static, or NULL */
	int32_t given_on, last_day;
	int64_t bonus, points;
	char coupon[RULE_ID_MAX + 1];
	char key[REWARD_KEY_MAX + 1]; /* of the call that gave it; may be "" */

	/* rewards.c's own */
	uint8_t account[ACCOUNT_ID_BYTES]; /* that remains after merges */
	char coupon_key[COUPON_KEY_MAX + 1];
};

/* All texts are borrowed until done(). */
struct reward_page {
	const char *campaign;
	struct reward_terms terms;
	const char *coupon; /* the id of its rule, if the reward is a coupon; else NULL */
	const char *by; /* who proposed and approved the campaign */
	const char *key; /* or NULL */
	size_t n; /* 1 to REWARD_PAGE */
	struct reward_request items[REWARD_PAGE];

	/* Called just before HQ decides. It returns false if the page may no longer be given, which then fails with
	 * ERR_STATE. Otherwise it sets n_given to the fewest rewards that the campaign is known to have given. */
	bool (*may_give)(struct reward_page *p);
	int64_t n_given; /* for done(): including this page */

	/* As book_op.done, and never at once. The items have their results if err is 0. */
	void (*done)(struct reward_page *p, int err, const char *message);

	/* rewards.c's own */
	int32_t today;
	struct coupon_page coupons;
	struct coupon_request coupon_items[REWARD_PAGE];
};

/* Give a page in one transaction. The page must stay valid until its done(). While recovery_is_restored(), the
 * caller must wait, because a region may know of a reward that the books lack. */
void rewards_give(struct hqd *h, struct reward_page *p);

#endif
