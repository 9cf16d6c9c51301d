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
#include <stdint.h>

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

struct takeover_package { /* a row of the old system's packages */
	enum takeover_state card;
	bool is_taken; /* since its card's money came last */
	bool is_due, is_same; /* as of a card */
	bool has_uses;
};

/* A package comes only while its card's money is here, and only once. */
struct takeover_step takeover_decide_package(const struct takeover_package *p);

struct takeover_lot {
	int64_t principal, bonus, per_use;
};

/* The lot for what is left of a package: 1 <= uses_left <= uses <= PACKAGE_MAX_USES, and the others are amounts. The
 * principal is rounded up, in the customer's favour. A use is worth `list`, or more if the customer paid more. */
struct takeover_lot takeover_remainder(int64_t paid, int64_t uses, int64_t uses_left, int64_t list);

/* Whether a card's number is a phone number, which must stand in no journal. `phone` is its member's, or "". */
bool takeover_is_phone(const char *card_no, const char *phone);

#endif
