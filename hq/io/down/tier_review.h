/* Reviews the standing of accounts: decides their tiers, notes first sales, and has the stores told.
 *
 *   RESTING ──> gather what is due ──> read some histories ──tiers_decide()──> one op ──> RESTING
 *
 * It follows ingest by trib.booking, on a connection of its own, and rests as long as it has worked.
 * One round runs at a time, also for a tier that a person gives, so a standing has one writer. What
 * is due is in the database: the migration `standing` has the tables. */
#ifndef TRIB_HQ_TIER_REVIEW_H
#define TRIB_HQ_TIER_REVIEW_H

#include "hq/core/tiers.h"
#include "hq/io/hqd.h"

/* Called whenever the books can be written again. */
void tier_review_start(struct hqd *h);

/* Group g is in the books. */
void tier_review_booked(const struct ingest_group *g);

/* The store is being told these facts, so it must hear of later changes, too. If the process dies
 * within a moment, it hears of them after its first sale or top-up of the account. */
void tier_review_on_facts_sent(const struct hq_stream *to, const Trib__V1__AccountFacts *f);

/* The rule set whose tiers hold now; NULL: there are none. Valid until the loop's next turn. */
const Trib__V1__RuleSet *tier_review_rules(const struct hqd *h);

/* True if rules ask for first purchases, or will do so. */
bool tier_review_wants_purchases(const struct hqd *h);

struct tier_award {
	uint8_t account[ACCOUNT_ID_BYTES];
	char tier[ACCOUNT_TYPE_MAX]; /* "": take back what was given */
	int32_t until; /* its last day */
	char reason[REASON_MAX + 1];
	/* Runs once, with the tier that the account has now and its last day. ERR_NOT_FOUND: no such
	 * account. ERR_UNDERFLOW: `until` is over. Others as of book_op.done. */
	void (*done)(void *ctx, int err, const char *message, const char *tier, int32_t until);
	void *ctx;
};

/* Give a tier by hand, in place of one that was given before. Copies the gift. */
void tier_review_give(const struct tier_award *award);

#endif
