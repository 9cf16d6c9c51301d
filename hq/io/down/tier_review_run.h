/* One round of tier_review.c: reads the histories of some accounts, and writes what follows from them. */
#ifndef TRIB_HQ_TIER_REVIEW_RUN_H
#define TRIB_HQ_TIER_REVIEW_RUN_H

#include "hq/io/down/tier_review.h"

#define REVIEW_AT_ONCE 200 /* accounts */

struct review_round {
	struct hqd *h;
	int at_once; /* at most REVIEW_AT_ONCE of the accounts that are due, */
	const struct review_gift *gift; /* or only the account of this one; borrowed */
	void (*done)(int err, const char *message); /* errors as of review_gift.done */

	char tier[ACCOUNT_TYPE_MAX]; /* as decided for the last account */
	int32_t until;
	PGresult *rows; /* a copy; owned while the op is on */
};

/* Run the round, which must stay in place until its done(). */
void review_round_run(struct review_round *x);

#endif
