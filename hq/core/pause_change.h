/* Decides a pause, its early end, or an extension. common/core/ledger/pause.h has the invariants.
 *
 *            first day                            last day               control
 *   pause    as asked, or today                   as asked, or by days   at most PAUSES_IN_A_YEAR
 *   extend   today                                by days                the same, and the quota `awards`
 *   resume   names the pauses; else it means      becomes yesterday
 *            those that run, or the next ones
 *
 * A pause or extension applies to all unfinished memberships and packages of the account, or only to
 * its `tier` and its `lot`. It ends for all of them together. */
#ifndef TRIB_HQ_PAUSE_CHANGE_H
#define TRIB_HQ_PAUSE_CHANGE_H

#include "common/core/cards.h"
#include "common/core/ledger/membership.h"

/* A pause from today saves that day, also after a visit that was no booked check-in. */
#define PAUSES_IN_A_YEAR 12
#define PAUSES_IN_FACTS 256 /* counted once for each period and package that they apply to */

struct pause_case {
	Trib__V1__CardAction action;
	const Trib__V1__PauseRequest *request;
	int32_t today;
	const Trib__V1__MembershipFacts *facts; /* queued, with each package that has a last day */
	const Trib__V1__RuleSet *rules; /* or NULL */
	Trib__V1__Entry *const
		*entries; /* the account's sales and refunds of today, each store's newest first */
	size_t n_entries;
	int64_t n_in_year; /* the account's pauses that were decided in the last 365 days */
	bool is_counted; /* against the asker's `awards` */
};

struct pause_change {
	Trib__V1__PauseChange m; /* points into the arrays */
	int64_t periods[4 * PAUSES_IN_FACTS], lots[PAUSES_IN_FACTS], ended[PAUSES_IN_FACTS];
};

/* CARD_DONE: ret->m goes into the entry. CARD_NEEDS_QUOTA: count the extension in ret->m, and call
 * again if it fits. Any other outcome is a refusal. */
enum card_outcome pause_change_decide(const struct pause_case *c, struct pause_change *ret);

#endif
