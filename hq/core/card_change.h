/* Decides whether a request may change a card.
 *
 * A request from a store must prove that the customer owns the card. A user at HQ needs dual
 * approval instead (if `needs_approval` is set). For a "small" account, whose balance is at most
 * `replace_limit`, some changes need neither, and count against the quota `small_changes` (IC8).
 *
 *               at a till                                        at HQ
 *   block       nothing                                          nothing
 *   pause       nothing; pause_change.h decides the rest         the same
 *   unblock     the card, and its PIN or else a small account    approval, or a small account
 *   replace     the PIN, or the old card, or a small account     the same
 *   a new PIN   the old PIN, or the card if there is no PIN,     the same
 *               or a small account, or a member code (MC6)
 *   a new phone the PIN; if there is none, the card and a        (an edit of the member)
 *               small account. A new PIN needs one too
 *   link        the card, and its PIN if it has one              approval (IC9)
 *   transfer    the giver's PIN; if there is none, the card      approval: see transfer_decide()
 *   merge       both cards, and their PINs                       approval, which the caller checks
 *
 * For seven days after a change that was made for a small account, a till also needs a small account for
 * a transfer, a merge, a link or a replacement. Otherwise a thief could wait for the owner's next top-up.
 *
 * No merge and no transfer of a package leaves an account without a member above `anonymous_max`.
 *
 * A blocked card was reported lost, so showing it proves nothing. For cards that come from an old
 * system, that system's password counts as a forgotten PIN, and a balance that is still in that
 * system counts as above the limit. */
#ifndef TRIB_HQ_CARD_CHANGE_H
#define TRIB_HQ_CARD_CHANGE_H

#include "common/core/cards.h"
#include "hq/core/package_cancel.h"

#define CARD_CHANGE_MIN_MINOR 5000

/* A card that the request names, and its account. */
struct card_side {
	bool is_known;
	enum card_state state; /* CARD_ACTIVE if only the account is meant */
	bool is_in_old_system;
	bool is_closed, is_blocked; /* its account; all of that account's cards */
	int64_t n_cards;
	bool has_pin, needs_pin; /* one that can be checked; one must be set */
	bool is_pin_given, is_pin_right;
	bool is_unproven; /* see card_is_unproven() */
	bool is_anonymous; /* its account is known to have no member */
	int64_t principal,
		anonymous_max; /* of the balance and the packages; of the account's type */
};

struct card_case {
	Trib__V1__CardAction action;
	struct card_side own, other; /* the new card, or the account that stays */
	int64_t n_fitting; /* cards that the request may mean */
	bool is_same_account;
	bool needs_approval; /* at HQ, a risky change needs dual approval */
	int64_t balance, replace_limit; /* the balance includes what the points are worth */
	bool is_counted; /* the balance has been counted against the asker's `small_changes` */

	bool is_from_store; /* the rest counts only then */
	bool has_order,
		is_same_order; /* a change was made under its order number; by this request */
	bool is_card_shown;
	bool has_settled_phone; /* the member has a number, which was not changed in 30 days */
	bool is_pin_new; /* a store has set it, or has merged the account, in the last 7 days */
	bool is_code_right; /* the request has a member code for a new PIN, with a right tag */
	int64_t small_changes; /* the store's whole quota */
	int64_t changes_left; /* for the store today */
};

/* CARD_DONE: the caller makes the change. CARD_NEEDS_PIN, CARD_NEEDS_INTO_PIN: if the request
 * has that PIN, verify it, and call again if it is right. CARD_NEEDS_QUOTA: count the balance
 * against `small_changes`, and call again if it fits. CARD_NEEDS_SUPPORT at HQ: the user can only
 * propose the change. */
enum card_outcome card_change_decide(const struct card_case *c);

/* What an account with this balance counts against `small_changes`: at least CARD_CHANGE_MIN_MINOR.
 * Otherwise a thief could take any number of empty accounts, and wait for their owners' top-ups. */
int64_t card_change_amount(int64_t balance);

/* The transfer of a package or a membership, once card_change_decide() has accepted both accounts
 * and the giver's proof.
 *
 * HQ transfers only what it has: all slices of the package, or the receipt of the membership. So a use is
 * either served or transferred, and a membership is either refunded to the giver or transferred. */
struct transfer_case {
	int64_t quantity; /* the uses or days that the giver has left */
	int64_t principal; /* what was paid for these uses; 0 for a membership */
	struct card_side receiver;
	bool is_repeat; /* a user at HQ asks for a transfer that was made before */
	bool is_recovering, is_paused;
	bool needs_approval;
	enum cancel_reach farthest;
	bool is_overdue; /* the recall has had its time */
};

/* CARD_UNDECIDED: recall, and call again. CARD_NEEDS_SUPPORT: the user can only propose it. */
enum card_outcome transfer_decide(const struct transfer_case *c);

/* NULL unless this is the giver's entry of a transfer. */
const Trib__V1__Transfer *transfer_of(const Trib__V1__Entry *e);

#endif
