/* Decides whether a request may change a card.
 *
 * A user at HQ may make any change that is valid for the state of the card. A request from a
 * store must also prove that the customer owns the card:
 *
 *   unblock, link   the card, and its PIN if it has one
 *   merge           both cards, and their PINs
 *   replace         the PIN, or the old card, or a balance of at most `replace_limit`
 *   a new PIN       the old PIN, or the card if there is no PIN, or such a small balance
 *
 * A blocked card was reported lost, so showing it proves nothing, except for unblocking it. For
 * cards that come from an old system, that system's password counts as a forgotten PIN, and a
 * balance that is still in that system counts as above the limit.
 *
 * The owner would not notice that somebody has linked a second card or set a PIN. So above the
 * limit, these two changes need dual approval at HQ (if `needs_approval` is set). */
#ifndef TRIB_HQ_CARD_CHANGE_H
#define TRIB_HQ_CARD_CHANGE_H

#include "common/core/cards.h"

/* A card that the request names, and its account. */
struct card_side {
	bool is_known;
	enum card_state state; /* CARD_ACTIVE if only the account is meant */
	bool is_in_old_system;
	int64_t n_cards;
	bool has_pin, needs_pin; /* one that can be checked; one must be set */
	bool is_pin_given, is_pin_right;
};

struct card_case {
	Trib__V1__CardAction action;
	struct card_side own, other; /* the new card, or the account that stays */
	int64_t n_fitting; /* cards that the request may mean */
	bool is_same_account;
	bool needs_approval; /* at HQ, a risky change needs dual approval */
	int64_t balance, replace_limit;

	bool is_from_store; /* the rest counts only then */
	bool has_order,
		is_same_order; /* a change was made under its order number; by this request */
	bool is_card_shown;
	int64_t changes_left; /* for the store today */
};

/* CARD_DONE: the caller makes the change. CARD_NEEDS_PIN, CARD_NEEDS_INTO_PIN: if the request
 * has that PIN, verify it, and call again if it is right. CARD_NEEDS_SUPPORT at HQ: the user can
 * only propose the change. */
enum card_outcome card_change_decide(const struct card_case *c);

#endif
