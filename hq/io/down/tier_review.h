/* The tier review: a worker that computes the tier status of accounts (tier and first sale), and
 * makes facts due for the stores when that status changes.
 *
 *   pause ──> gather what is due ──> read some histories ──tiers_decide()──> one op ──> pause
 *
 * The worker finds newly booked entries through trib.booking, and adds them to the accounts' tier
 * histories, on a connection of its own. A review reads these histories, and not the journal.
 * After a run it pauses for about as long as the run took, to leave the database to others.
 * Plain sales and top-ups begin a run at most once in tier_review_s.
 *
 * Only one run is under way at a time. A tier that a user awards by hand is a run too, so each tier
 * status has a single writer. What is due is recorded in the database; see
 * schema/offers/rules.sql. */
#ifndef TRIB_HQ_TIER_REVIEW_H
#define TRIB_HQ_TIER_REVIEW_H

#include "hq/core/tiers.h"
#include "hq/io/hqd.h"

/* Start or wake the worker. Called whenever the books can be written again, and after a merge or
 * the cancellation of a package. */
void tier_review_start(struct hqd *h);

/* Group g is in the books. */
void tier_review_booked(const struct ingest_group *g);

/* An op has added entries to HQ's own journal. */
void tier_review_on_own_entries(void);

/* Record that the store is being sent these facts, so that it gets later changes too. The record is
 * in memory for up to tier_review_s. If the process dies in that time, the store gets changes only after its
 * first sale or top-up of the account. */
void tier_review_on_facts_sent(const struct hq_stream *to, const Trib__V1__AccountFacts *f);

/* The rule set whose tiers hold now; NULL: there are none. Valid until the loop's next turn. */
const Trib__V1__RuleSet *tier_review_rules(const struct hqd *h);

/* True if the rules in force, or future ones, depend on whether a purchase is the member's
 * first. */
bool tier_review_wants_purchases(const struct hqd *h);

/* True from the moment when other tiers come into force, or HQ starts with tiers, until
 * trib.tier_review shows the work that follows from them. */
bool tier_review_has_new_rules(void);

struct tier_award {
	uint8_t account[ACCOUNT_ID_BYTES];
	char tier[ACCOUNT_TYPE_MAX]; /* "": take back what was given */
	int32_t until; /* its last day */
	bool ends_imported; /* the imported memberships end too */
	char reason[DECISION_REASON_MAX + 1];
	/* Runs once, with the tier that the account has now and its last day. ERR_NOT_FOUND: no such
	 * account. ERR_UNDERFLOW: `until` is over. Others as of book_op.done. */
	void (*done)(void *ctx, int err, const char *message, const char *tier, int32_t until);
	void *ctx;
};

/* Award a tier by hand. It replaces any tier that was awarded before. Copies the award. */
void tier_review_give(const struct tier_award *award);

#endif
