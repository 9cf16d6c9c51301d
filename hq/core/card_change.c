#include "hq/core/card_change.h"

/* Whether the account would be above the legal limit with so much more principal (top_up_limits.h). */
static bool is_above_limit(const struct card_side *s, int64_t more)
{
	return s->is_anonymous && more > s->anonymous_max - s->principal;
}

static enum card_outcome judge_merge(const struct card_case *c)
{
	if (!c->other.is_known || c->other.n_cards == 0)
		return CARD_INTO_UNKNOWN;
	if (c->is_same_account)
		return CARD_DONE_BEFORE;
	if (c->other.state != CARD_ACTIVE)
		return CARD_INTO_BLOCKED;
	if (c->own.is_in_old_system || c->other.is_in_old_system)
		return CARD_IN_OLD_SYSTEM;
	if (c->own.is_anonymous && is_above_limit(&c->other, c->own.principal))
		return CARD_MERGE_ABOVE_LIMIT;
	return c->own.n_cards + c->other.n_cards > CARDS_MAX ? CARD_TOO_MANY : CARD_DONE;
}

static enum card_outcome judge_transfer(const struct card_case *c)
{
	if (c->own.is_closed)
		return CARD_ACCOUNT_CLOSED;
	if (c->own.state != CARD_ACTIVE || c->own.is_blocked)
		return CARD_IS_BLOCKED;
	if (!c->other.is_known || c->other.n_cards == 0)
		return CARD_INTO_UNKNOWN;
	if (c->is_same_account)
		return CARD_RECEIVER_IS_GIVER;
	if (c->other.is_closed)
		return CARD_RECEIVER_CLOSED;
	if (c->other.state != CARD_ACTIVE || c->other.is_blocked)
		return CARD_RECEIVER_BLOCKED;
	return c->own.is_in_old_system || c->other.is_in_old_system ? CARD_IN_OLD_SYSTEM :
								      CARD_DONE;
}

static enum card_outcome judge_sense(const struct card_case *c)
{
	bool is_link = c->action == TRIB__V1__CARD_ACTION__CARD_LINK;
	bool adds_card = is_link || c->action == TRIB__V1__CARD_ACTION__CARD_REPLACE;

	if (!c->own.is_known)
		return CARD_UNKNOWN;
	if (c->action == TRIB__V1__CARD_ACTION__CARD_TRANSFER)
		return judge_transfer(c);
	if (c->own.is_closed || (c->other.is_closed && !adds_card))
		return CARD_ACCOUNT_CLOSED;
	if (adds_card &&
	    c->other.is_known) /* calls at HQ have no order number, and may be repeated */
		return !c->is_from_store && c->is_same_account && c->other.state == CARD_ACTIVE &&
				       (is_link || c->n_fitting == 0 ||
					c->own.state == CARD_REPLACED) ?
			       CARD_DONE_BEFORE :
			       CARD_NEW_EXISTS;
	if (c->n_fitting != 1)
		return c->n_fitting == 0 ? CARD_UNKNOWN : CARD_AMBIGUOUS;
	if (c->own.state == CARD_REPLACED)
		return CARD_IS_REPLACED;
	if (card_action_is_pause(c->action) && c->own.is_in_old_system)
		return CARD_IN_OLD_SYSTEM;
	if (c->action == TRIB__V1__CARD_ACTION__CARD_MERGE)
		return judge_merge(c);
	return adds_card && c->own.n_cards >= CARDS_MAX ? CARD_TOO_MANY : CARD_DONE;
}

/* Judge a change that has neither the customer's proof nor an approval (IC8). */
static enum card_outcome judge_small(const struct card_case *c)
{
	bool is_lifted = c->is_code_right && c->action == TRIB__V1__CARD_ACTION__CARD_NEW_PIN &&
			 c->balance <= c->small_changes; /* MC6 */

	if ((c->balance > c->replace_limit && !is_lifted) || c->own.is_in_old_system)
		return CARD_NEEDS_SUPPORT;
	return c->is_counted ? CARD_DONE : CARD_NEEDS_QUOTA;
}

static bool is_unblocking(const struct card_case *c)
{
	return c->action == TRIB__V1__CARD_ACTION__CARD_UNBLOCK && c->own.state != CARD_ACTIVE;
}

static enum card_outcome judge_unapproved(const struct card_case *c)
{
	if (c->action == TRIB__V1__CARD_ACTION__CARD_LINK)
		return CARD_NEEDS_SUPPORT; /* IC9: the owner would not notice it */
	if (c->action == TRIB__V1__CARD_ACTION__CARD_REPLACE ||
	    c->action == TRIB__V1__CARD_ACTION__CARD_NEW_PIN || is_unblocking(c))
		return judge_small(c);
	return CARD_DONE;
}

/* A forgotten PIN is never skipped here, because the number and the card's digits open the member's
 * page. The customer first gets a new PIN, of which the old number is notified. Notices go only to
 * the number that was replaced last, so a first number or a second change would reach no owner. */
static enum card_outcome judge_new_phone(const struct card_case *c)
{
	if (!c->has_settled_phone)
		return CARD_NO_MEMBER;
	if (c->own.needs_pin)
		return CARD_PIN_NOT_SET;
	if (c->own.has_pin && !c->own.is_pin_right)
		return CARD_NEEDS_PIN;
	if (c->own.has_pin) /* a card's number is enough to set a first PIN */
		return c->is_pin_new ? judge_small(c) : CARD_DONE;
	return c->is_card_shown ? judge_small(c) : CARD_NOT_SHOWN;
}

/* The receiver loses nothing, and so proves nothing. */
static enum card_outcome judge_giver(const struct card_case *c)
{
	if (c->own.needs_pin)
		return CARD_PIN_NOT_SET;
	if (c->own.has_pin)
		return c->own.is_pin_right ? CARD_DONE : CARD_NEEDS_PIN;
	return c->is_card_shown ? CARD_DONE : CARD_NOT_SHOWN;
}

static enum card_outcome judge_proof(const struct card_case *c)
{
	bool has_card = c->is_card_shown && c->own.state == CARD_ACTIVE;

	if (c->own.has_pin && c->own.is_pin_given && !c->own.is_pin_right)
		return CARD_NEEDS_PIN;
	if (c->action == TRIB__V1__CARD_ACTION__CARD_REPLACE)
		return c->own.is_pin_right || has_card ? CARD_DONE : judge_small(c);
	if (c->action != TRIB__V1__CARD_ACTION__CARD_UNBLOCK && c->own.state != CARD_ACTIVE)
		return CARD_IS_BLOCKED;
	if (card_action_is_pause(c->action))
		return CARD_DONE;
	if (c->action == TRIB__V1__CARD_ACTION__CARD_NEW_PHONE)
		return judge_new_phone(c);
	if (c->action == TRIB__V1__CARD_ACTION__CARD_TRANSFER)
		return judge_giver(c);
	if (c->action == TRIB__V1__CARD_ACTION__CARD_NEW_PIN)
		return c->own.is_pin_right || (has_card && !c->own.has_pin && !c->own.needs_pin) ?
			       CARD_DONE :
			       judge_small(c);
	if (!c->is_card_shown)
		return CARD_UNKNOWN;
	if (c->action != TRIB__V1__CARD_ACTION__CARD_UNBLOCK &&
	    (c->own.needs_pin || c->other.needs_pin))
		return CARD_PIN_NOT_SET;
	if (c->own.has_pin && !c->own.is_pin_right)
		return CARD_NEEDS_PIN;
	if (is_unblocking(c) && !c->own.has_pin)
		return judge_small(c);
	return c->other.has_pin && !c->other.is_pin_right ? CARD_NEEDS_INTO_PIN : CARD_DONE;
}

/* Whether the change would rest on a PIN or a card that may be a thief's. */
static bool rests_on_unproven(const struct card_case *c)
{
	if (c->action == TRIB__V1__CARD_ACTION__CARD_MERGE)
		return c->own.is_unproven || c->other.is_unproven;
	return c->own.is_unproven && (c->action == TRIB__V1__CARD_ACTION__CARD_TRANSFER ||
				      c->action == TRIB__V1__CARD_ACTION__CARD_LINK ||
				      c->action == TRIB__V1__CARD_ACTION__CARD_REPLACE ||
				      c->action == TRIB__V1__CARD_ACTION__CARD_NEW_PHONE);
}

enum card_outcome card_change_decide(const struct card_case *c)
{
	enum card_outcome sense = judge_sense(c), proof;

	if (!c->is_from_store)
		return sense == CARD_DONE && c->needs_approval ? judge_unapproved(c) : sense;
	if (c->has_order)
		return c->is_same_order ? CARD_DONE_BEFORE : CARD_ORDER_CONFLICT;
	if (sense != CARD_DONE)
		return sense;
	if (c->changes_left <= 0)
		return CARD_TOO_OFTEN;
	proof = judge_proof(c);
	return proof == CARD_DONE && rests_on_unproven(c) ? judge_small(c) : proof;
}

int64_t card_change_amount(int64_t balance)
{
	return balance > CARD_CHANGE_MIN_MINOR ? balance : CARD_CHANGE_MIN_MINOR;
}

enum card_outcome transfer_decide(const struct transfer_case *c)
{
	if (c->is_repeat)
		return CARD_DONE_BEFORE;
	if (c->is_recovering) /* an offline region may have the note of another transfer */
		return CARD_HQ_RECOVERING;
	if (c->quantity <= 0)
		return CARD_NOTHING_TO_TRANSFER;
	if (c->principal > 0 && is_above_limit(&c->receiver, c->principal))
		return CARD_RECEIVER_ABOVE_LIMIT;
	if (c->is_paused)
		return CARD_PACKAGE_PAUSED;
	if (c->farthest == CANCEL_IN_FENCED_HOST)
		return CARD_HOLDER_FENCED;
	if (c->farthest == CANCEL_IN_OFFLINE_STORE)
		return CARD_HOLDER_OFFLINE;
	if (c->needs_approval)
		return CARD_NEEDS_SUPPORT;
	if (c->farthest == CANCEL_IN_POOL)
		return CARD_DONE;
	return c->is_overdue ? CARD_HOLDER_OFFLINE : CARD_UNDECIDED;
}

const Trib__V1__Transfer *transfer_of(const Trib__V1__Entry *e)
{
	bool is_given = e->body_case == TRIB__V1__ENTRY__BODY_CARD_CHANGED &&
			e->card_changed->action == TRIB__V1__CARD_ACTION__CARD_TRANSFER;

	return is_given ? e->card_changed->transfer : NULL;
}
