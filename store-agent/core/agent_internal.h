/* Declares the functions that the files of the agent's core share, grouped by file.
 *
 * The core's interface for io, and its invariants, are in agent.h. */
#ifndef TRIB_AGENT_INTERNAL_H
#define TRIB_AGENT_INTERNAL_H

#include "store-agent/core/agent.h"
#include "store-agent/core/agent_verbs.h"

/* Append a zeroed effect of that kind. */
struct agent_effect *agent_effect_add(struct agent_effects *out, enum agent_effect_kind kind);

void agent_effect_alarm(struct agent_effects *out, enum agent_alarm what, uint64_t own_seq,
			uint64_t peer_seq);

/* agent_till.c: commands and the turn's end. */
int MUST_CHECK agent_on_command(struct agent *a, const struct agent_command *c,
				struct agent_effects *out);
void agent_on_loaded(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		     struct agent_effects *out);
void agent_on_committed(struct agent *a, struct agent_effects *out);
void agent_on_rolled_back(struct agent *a, struct agent_effects *out);

struct agent_answer *agent_answer_add(struct agent_effects *out, const struct agent_command *c,
				      enum agent_outcome outcome);
struct agent_answer *agent_refuse(struct agent_effects *out, const struct agent_command *c,
				  enum code code);
void agent_refuse_value(struct agent_effects *out, const struct agent_command *c, const char *param,
			struct detail detail);

/* agent_gate.c: whether the state of the host allows the command; CODE_OK, or why not. */
enum code agent_gate(const struct agent *a, const struct agent_command *c,
		     const struct agent_loaded *l);

/* The same for a till's command, whose day must be right too. A refusal may set facts->param and facts->detail. */
enum code agent_admit(const struct agent *a, const struct agent_command *c,
		      const struct agent_loaded *l, struct till_facts *facts);

/* agent_open.c: the entry that opens a card; returns as agent_verb_row.decide. */
enum code agent_open_card(struct agent *a, const struct agent_command *c,
			  const struct agent_loaded *l, const struct till_context *t,
			  Trib__V1__Entry *e, struct agent_effects *out);

/* agent_decide.c: judge a command that has no stored answer, a quote, or a look-up. Each adds one
 * effect or more. */
void agent_decide(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		  struct agent_effects *out);
void agent_quote(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		 struct agent_effects *out);
void agent_look_up(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		   struct agent_effects *out);
bool agent_is_kind_announced(const struct agent *a, int kind);
void agent_context(struct agent *a, const struct agent_command *c, struct till_context *ret);

/* agent_refund.c */
enum code agent_refund(const struct agent_case *x);
enum code agent_refund_receipt(const struct agent_case *x, const struct refund_command *how);

/* Whether other nodes hold some of that package; for any other lot, some of the balance. */
bool agent_has_some_elsewhere(const struct account *acc, int64_t lot);

/* agent_refund_quote.c: after a quote's refund was decided with `code`, leave in x->facts only what the
 * quote may ask HQ for. Returns as agent_verb_row.decide. */
enum code agent_limit_refund_quote(const struct agent_case *x, enum code code);

/* Answer a quote with the refund in x->e. Any code but CODE_OK: nothing was answered. */
enum code agent_answer_refund_quote(const struct agent_case *x);

/* agent_payout.c: whether the lane and the customer's proof allow a payout. Each returns as
 * agent_verb_row.decide, but decides no order.
 *
 * Before the refund of a top-up or of store credit is decided (IC1): */
enum code agent_judge_top_up_refund(const struct agent_case *x);

/* After the refund or cancel of a sale was decided in x->e (IC1, IC2, EN5): */
enum code agent_judge_sale_refund(const struct agent_case *x);

/* Whether x->e refunds a part of a membership that goes on. */
bool agent_is_gesture(const struct agent_case *x);

/* After any order was decided in x->e (IC19): */
enum code agent_judge_tenders(const struct agent_case *x);

/* CT6 CODE_OK if the command's lane is a till's, or its employee or approver has the right. Otherwise
 * refuse the command with CODE_APPROVAL_REQUIRED. */
enum code agent_judge_right(const struct agent_case *x, enum staff_right right);

/* Whether an order of that time is young enough for its own lane to cancel it. */
bool agent_is_recent(int64_t at_ms, int64_t wall_ms);

/* Before an order that succeeded is cancelled, and before its entry is reversed (IC3): */
enum code agent_judge_cancelling_lane(const struct agent_case *x);
enum code agent_judge_cancelled_value(const struct agent_case *x);

/* agent_append.c: fill the header of the entry that the command may become. */
void agent_header_fill(const struct agent *a, const struct agent_command *c,
		       const struct till_context *t, Trib__V1__Entry *e);

/* Fold the decided entry into its account, put it into the chain and add APPEND. After that only a
 * rollback of the turn undoes it. *e is in the agent's arena. NULL: the entry is too large, or it
 * can't be folded; nothing changed. */
struct agent_append *agent_append_entry(struct agent *a, const struct agent_command *c,
					struct agent_loaded *l, const struct till_context *t,
					const Trib__V1__Entry *e, enum agent_keeps keeps,
					struct agent_effects *out);

/* agent_wants.c: the want of a command, or NULL. agent_want_forget frees it. */
struct agent_want *agent_want_find(struct agent *a, const struct agent_command *c);
void agent_want_forget(struct agent *a, const struct agent_command *c);

static inline bool agent_is_card_shown(const struct agent_command *c, const struct agent_loaded *l)
{
	return agent_is_from_queue(c) ? l->queued.masked != NULL : c->card_no != NULL;
}

/* Whether HQ has answered the command's last want. False if HQ was not asked. */
bool agent_want_is_answered(struct agent *a, const struct agent_command *c);

/* `code` is the command's verdict. If that is a shortage, and HQ has granted nothing because the PIN was wrong or
 * missing (W8), returns the verdict on the PIN instead, and may add the refusal. Otherwise returns `code`. */
enum code agent_want_judge_pin(struct agent *a, const struct agent_command *c,
			       const struct agent_loaded *l, enum code code,
			       struct agent_effects *out);

/* Ask HQ for what the command lacks, if HQ can help. `code` is the command's verdict without it;
 * even with CODE_OK it may lack something (till_facts.need). True: ASK was added, and the command
 * waits. */
bool agent_want_more(struct agent *a, const struct agent_command *c, const struct agent_loaded *l,
		     const struct till_context *t, enum code code, const struct till_facts *facts,
		     struct agent_effects *out);

/* The same for entries of earlier incarnations, and for the account of an order that one of them
 * made. */
bool agent_want_history(struct agent *a, const struct agent_command *c,
			const struct agent_loaded *l, struct agent_effects *out);

/* The same for the account's facts, or the command's change of a card, unless the command has asked before. */
bool agent_want_once(struct agent *a, const struct agent_command *c, const uint8_t *account,
		     bool is_card_ask, struct agent_effects *out);

/* The same for the loaded account's totals, if the store is online. A counter's order asks nothing,
 * because its page has looked the account up before. */
bool agent_want_totals(struct agent *a, const struct agent_command *c, const struct agent_loaded *l,
		       struct agent_effects *out);

/* The same for the account's facts, if the command sells or refunds a membership: its days depend on
 * what other stores have sold and refunded. So does a check-in. */
bool agent_want_memberships(struct agent *a, const struct agent_command *c,
			    const struct agent_loaded *l, struct agent_effects *out);

/* The same for what HQ knows of the account's lots. */
bool agent_want_lots(struct agent *a, const struct agent_command *c, const uint8_t *account,
		     struct agent_effects *out);

/* Ask HQ whether the chain knows the card that the command would open (IC10). If it does, the answer
 * brings the account. False: the command has asked already, or HQ cannot be asked now. */
bool agent_want_opening(struct agent *a, const struct agent_command *c, const uint8_t *card,
			struct agent_effects *out);

/* Whether an order that waits pins the account's slices of that unit (N3). */
bool agent_is_pinned(const struct agent *a, const uint8_t account[ACCOUNT_ID_BYTES], int32_t unit);
void agent_on_granted(struct agent *a, const uint64_t *ids, size_t n, struct agent_effects *out);
void agent_on_want_ended(struct agent *a, const struct agent_event *ev, struct agent_effects *out);

/* End wants whose time is over, or all of them. */
void agent_wants_tick(struct agent *a, bool is_all, struct agent_effects *out);
uint64_t agent_wants_deadline_ms(const struct agent *a);

/* agent_holdings.c: judge one of the store's own commands. Adds one effect. */
void agent_settle(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		  struct agent_effects *out);

/* agent_cards.c: judge a command that changes a card. Adds one effect or more. */
void agent_change_card(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		       struct agent_effects *out);

/* Whether the card, and what HQ has decided of its account, allow an order; CODE_OK, or why not. */
enum code agent_judge_card(const struct agent_command *c, const struct agent_loaded *l);

/* Name the card of an order in its entry, which then borrows from l. */
void agent_name_card(const struct agent_command *c, const struct agent_loaded *l,
		     Trib__V1__Entry *e);

/* agent_online.c: decide a top-up of a lane for `online`; returns as agent_verb_row.decide. */
enum code agent_online_top_up(const struct agent_case *x);

/* Judge a package that the lane sells from the balance, before its PIN: HQ must have answered, and the price
 * must be whole. */
enum code agent_online_judge_package(const struct agent_case *x);

/* Judge such a lane's sale of a membership, or its quote, before it is decided. Returns CODE_HQ_UNREACHABLE without
 * HQ's facts, CODE_PIN_REQUIRED outside the renewal mandate (RN6), and CODE_STORE_LIMIT_REACHED above
 * the daily limit. */
enum code agent_online_judge_sale(const struct agent_case *x);

/* After that sale was decided with `code`: returns the final code, and leaves in x->facts only what is worth a want. */
enum code agent_online_judge_shortage(const struct agent_case *x, enum code code);

/* Whether the command is such a lane's sale, and HQ has not answered its last want. */
bool agent_online_lacks_answer(struct agent *a, const struct agent_command *c);

/* Whether only ONLINE may refund the loaded receipt, because only trib-crm can make its gateway pay out. */
bool agent_online_keeps_refund(const struct agent_case *x);

/* Whether the command's lane has made the loaded receipt: a top-up, a membership's sale, or store credit of what a
 * gateway paid for this store's membership. */
bool agent_online_owns_receipt(const struct agent_case *x);

/* Returns `how` with an amount, if a lane for `online` refunds a gateway's payment of a membership for the merchant's
 * cause and names none. That pays all that is left of the price, which trib-crm cannot know for certain. */
struct refund_command agent_online_complete_refund(const struct agent_case *x,
						   struct refund_command how);

/* Judge such a lane's refund of the loaded receipt. It may refund its own orders to their tenders, or a membership's
 * days left onto the card (CR1, CR20). Returns CODE_UNKNOWN_ORDER for any other receipt, and CODE_BAD_VALUE for
 * another amount. */
enum code agent_online_judge_refund(const struct agent_case *x, const struct refund_command *how);

/* agent_queue.c: queue a sale in place of its refusal, if that is allowed. Never returns CODE_OK. If x->out
 * stays empty, the sale is refused with the returned code. */
enum code agent_queue_offer(const struct agent_case *x, enum code refusal);

/* MC3 Whether this store has not seen the command's member code used, and today's limit has room for so many fen. */
bool agent_has_room_for_code(const struct agent_case *x, int64_t amount);

/* True if a member code could replace the PIN of this till's sale while the store is offline. */
bool agent_could_code_pay(const struct agent *a, const struct agent_command *c,
			  const struct agent_loaded *l);

/* True if the sale may be queued with its member code, which only HQ can verify. */
bool agent_may_queue_code(const struct agent_case *x);

/* SF7 The verdict on a queued order's card, PIN or member code, as HQ has judged them. CODE_PIN_UNAVAILABLE: HQ has
 * not done so yet. It may add the refusal. */
enum code agent_queue_judge_proof(const struct agent_case *x);

/* Price the quote of an unknown card, if its sale could be queued. Returns why it cannot be sold now. */
enum code agent_queue_quote(const struct agent_case *x, Trib__V1__Sale **ret);

/* Whether the agent must first send another order of the account, whose grant this one could spend. */
bool agent_queue_is_behind(const struct agent_case *x);

/* Decide the sale of the loaded queued order, as sale_decide() does. */
enum code agent_queue_sell(const struct agent_case *x, struct till_facts *facts);

/* Complete and judge x->e, which cancels that order; returns as agent_verb_row.decide. */
enum code agent_queue_cancel(const struct agent_case *x);

enum queue_result agent_queue_result(struct agent *a, const struct agent_loaded *l,
				     const struct agent_answer *x);

/* agent_cancel.c: the entry that cancels an order; returns as agent_verb_row.decide. */
enum code agent_cancel(const struct agent_case *x);

/* agent_close.c: the entry that seals a day; returns as agent_verb_row.decide. Adds SUM_DAY if the
 * day must be summed first. */
enum code agent_close(struct agent *a, const struct agent_command *c, const struct agent_loaded *l,
		      Trib__V1__Entry *e, struct till_facts *facts, struct agent_effects *out);

/* agent_shift.c: the entry of a shift; returns as agent_verb_row.decide. */
enum code agent_shift(const struct agent_case *x);

/* If the entry of a counter's order has cash, name the lane's shift `s` in it. CODE_SHIFT_REQUIRED: that
 * is not open. */
enum code agent_count_cash(struct agent *a, const struct shift *s, Trib__V1__Entry *e);

/* agent_pin.c: judge an order's PIN. CODE_OK: the order may be decided. Else *out may already have the
 * refusal, or CHECK_PIN. */
enum code agent_judge_pin(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
			  const struct till_context *t, Trib__V1__Entry *e,
			  struct agent_effects *out);
enum code agent_refuse_pin(struct agent *a, const struct agent_command *c,
			   const struct pin_verdict *v, struct agent_effects *out);
bool agent_is_pin_needed(const struct agent_command *c, const struct agent_loaded *l);
bool agent_is_pin_locked(const struct agent_command *c, const struct agent_loaded *l);

/* agent_code.c: whether the sale needs a PIN, and offers a member code instead. */
bool agent_has_code_for_pin(const struct agent_command *c, const struct agent_loaded *l);

/* Judge that code, after the sale was decided with this result. Returns `decision`, or
 * CODE_PIN_REQUIRED with the refusal or a want in x->out. */
enum code agent_judge_code(const struct agent_case *x, enum code decision);

/* Whether a quote's code would pay if its tags are right. A quote must not reveal whether they are,
 * since it counts no miss. */
bool agent_may_code_pay(const struct agent_case *x, enum code decision);

/* What counts of a sale against `code_limit`, in fen. */
int64_t agent_code_amount(const Trib__V1__Sale *sale);

/* agent_link.c: the link to the relay. */
void agent_watch_booking(struct agent *a, uint64_t now_ms, int64_t wall_ms,
			 struct agent_effects *out);
bool agent_claim_fits(const struct agent *a, const struct agent_claim *c);
int MUST_CHECK agent_on_link_event(struct agent *a, const struct agent_event *ev,
				   struct agent_effects *out);

/* agent_down.c: HQ's down log. */
void agent_on_down_batch(struct agent *a, const struct sync_batch *b, struct agent_effects *out);
void agent_on_down_compared(struct agent *a, const struct sync_batch *b, const uint8_t *own_head,
			    struct agent_effects *out);
void agent_on_down_committed(struct agent *a, struct agent_effects *out);
void agent_on_down_failed(struct agent *a, struct agent_effects *out);

/* Add SEND_BATCH if there are entries to send, and the link and its window allow it. */
void agent_send_next(const struct agent *a, struct agent_effects *out);

/* Set an optional bytes field of an entry. It borrows p. */
static inline void agent_bytes_set(protobuf_c_boolean *has, ProtobufCBinaryData *to,
				   const uint8_t *p, size_t len)
{
	*has = 1;
	to->data = (uint8_t *)(uintptr_t)p;
	to->len = len;
}

/* The event under way, by the time that dates entries. */
struct agent_moment agent_moment_now(const struct agent *a, int64_t wall_ms);

/* ---- agent_ordering.c ---- */

/* Change the context in which the command is decided, if it is of an online order. */
void agent_order_context(const struct agent_case *x, struct till_context *t);

/* Judge any command by its online order, and such an order's own sale by the store's terms. */
enum code agent_order_admit(const struct agent_case *x);

/* Judge the shelf amount of an online order that is priced, or of a gift. Returns `code` if that allows it. */
enum code agent_order_judge_price(const struct agent_case *x, const Trib__V1__Sale *priced,
				  enum code code);

/* The price of the article that the command redeems, in fen. */
int64_t agent_order_gift_value(const struct agent_case *x);

/* Add the pick-up to the decided entry, if it sells an online order. */
enum code agent_order_add_pickup(const struct agent_case *x);

/* The entry is appended: move the online order that it concerns. */
void agent_order_on_entry(const struct agent_case *x, struct agent_append *append);

#endif
