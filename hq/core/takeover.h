/* Decides what HQ does with one row of an export from the chain's old card system.
 *
 * A card's money is in only one of the two systems at a time. Otherwise the customer could spend
 * it twice. A card is WAITING if HQ knows it but the money is still in the old system, HERE
 * after HQ has taken the money over, and BACK after HQ has returned it.
 *
 *   NEW ──> WAITING ──> HERE ──> BACK
 *    └──────────────────^ ^──again──┘
 */
#ifndef TRIB_HQ_TAKEOVER_H
#define TRIB_HQ_TAKEOVER_H

#include <stdbool.h>

enum takeover_state {
	TAKEOVER_NEW,
	TAKEOVER_WAITING,
	TAKEOVER_HERE,
	TAKEOVER_BACK
};

struct takeover_case {
	enum takeover_state state;
	bool is_due; /* its store's money moves now */
	bool is_same; /* store and amounts are those that were taken over */
	bool is_again; /* a user confirms that the export is newer than the card's return */
	bool is_held; /* somebody still has value that must go back */
	bool is_unsettled; /* money came after the way back, and nobody has said that the old system has it */
};

struct takeover_step {
	const char *state, *why; /* as the API says them; why: NULL unless it is refused */
	bool has_entry, has_money;
};

struct takeover_step takeover_decide(const struct takeover_case *c);

/* Whether a card's number is a phone number, which must stand in no journal. `phone` is its member's, or "". */
bool takeover_is_phone(const char *card_no, const char *phone);

#endif
