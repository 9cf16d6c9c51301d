/* Executes one run of the tier review (tier_review.h): reads the histories of some accounts,
 * computes their tier status, and writes it in one op. */
#ifndef TRIB_HQ_TIER_REVIEW_RUN_H
#define TRIB_HQ_TIER_REVIEW_RUN_H

#include "hq/io/down/tier_review.h"

#define TIER_REVIEW_AT_ONCE 200 /* accounts */

struct tier_review_run {
	struct hqd *h;
	int at_once; /* at most TIER_REVIEW_AT_ONCE of the accounts that are due, */
	const struct tier_award *award; /* or only the account of this one; borrowed */
	void (*done)(int err, const char *message); /* errors as of tier_award.done */

	char tier[ACCOUNT_TYPE_MAX]; /* as decided for the last account */
	int32_t until;
	PGresult *rows; /* a copy; owned while the op is on */
};

/* Start the run. x must stay valid until its done(). */
void tier_review_run_start(struct tier_review_run *x);

#endif
