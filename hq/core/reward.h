/* Decides whether a member gets a campaign's reward (CR10), and makes the entry of a bonus or of points. */
#ifndef TRIB_HQ_REWARD_H
#define TRIB_HQ_REWARD_H

#include <stdbool.h>
#include <stdint.h>

#include "entry.pb-c.h"

struct reward_terms { /* as they were approved */
	int64_t bonus, points; /* both are 0 if the reward is a coupon */
	int32_t days; /* for which it lasts after the day on which it is given; 0: for ever */
	int32_t repeat_days; /* 0: a member gets only one */
	int64_t limit;
};

struct reward_case {
	bool is_known, is_blocked;
	bool has_had; /* the account, or one that is merged with it, has had this campaign's reward */
	int32_t had_on; /* the day of the latest one */
	bool has_phone_had; /* the same for all accounts with the member's phone number (IC21) */
	int32_t phone_had_on;
	int32_t today;
	int64_t n_given; /* by the campaign, to all members */
};

enum reward_outcome {
	REWARD_GIVEN,
	REWARD_REPLAYED, /* the member has it already */
	REWARD_UNKNOWN_ACCOUNT,
	REWARD_BLOCKED,
	REWARD_SAME_PHONE,
	REWARD_LIMIT_REACHED,
};

/* A reward of a later day than today counts as recent, so a clock that is turned back gives nothing. */
enum reward_outcome reward_judge(const struct reward_terms *t, const struct reward_case *c);

/* The outcome's name in the API. */
const char *reward_outcome_name(enum reward_outcome o);

struct reward_entry { /* what an entry of a reward points to */
	Trib__V1__Rewarded body;
	Trib__V1__LotTerms terms;
	Trib__V1__SliceEffect effect, *effects[1];
};

/* Give e, which has its decision, the body and the effect of a bonus or of points. e borrows parts. Returns the
 * reward's last day, or LOT_NEVER. Points are kept by month, so they last until the end of that day's month. */
int32_t reward_issue(const struct reward_terms *t, int32_t today, struct reward_entry *parts,
		     Trib__V1__Entry *e);

#endif
