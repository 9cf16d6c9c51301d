/* Decides whether a card may be changed. Head office may do all that makes sense. A shop needs more:
 *
 *   unblock, link   the card, and its PIN if it has one
 *   merge           both cards, and their PINs
 *   replace         the PIN, or the old card, or a balance of at most replace_limit
 *   a new PIN       the old PIN, or the card if there is none, or such a balance
 *
 * A card that is blocked was reported lost, so it proves nothing but for unblocking it. The password of an old
 * system counts as a PIN that is forgotten, and a balance that is still there as a large one.
 *
 * The owner would not notice a second card or a PIN, so above the limit these need two people at head office. */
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
	bool needs_approval; /* of another person at head office, for what is grave */
	int64_t balance, replace_limit;

	bool is_from_store; /* the rest counts only then */
	bool has_order,
		is_same_order; /* a change was made under its order number; by this request */
	bool is_card_shown;
	int64_t changes_left; /* for the store today */
};

/* CARD_DONE: it is to be done. CARD_NEEDS_PIN, CARD_NEEDS_INTO_PIN: ask again if that PIN was given, and
 * turns out right. CARD_NEEDS_SUPPORT at head office: it can only be proposed. */
enum card_outcome card_change_decide(const struct card_case *c);

#endif
