#include "store-agent/core/agent_wants.h"

#include <assert.h>
#include <string.h>

#include "common/core/share.h"
#include "store-agent/core/agent_internal.h"
#include "store-agent/core/agent_verbs.h"

struct agent_want *agent_want_find(struct agent *a, const struct agent_command *c)
{
	for (size_t i = 0; i < AGENT_MAX_WANTS && a->wants.n > 0; i++) {
		struct agent_want *w = &a->wants.list[i];

		if (w->state != AGENT_WANT_FREE && w->command == c)
			return w;
	}
	return NULL;
}

void agent_want_forget(struct agent *a, const struct agent_command *c)
{
	struct agent_want *w = agent_want_find(a, c);

	if (w == NULL)
		return;
	w->state = AGENT_WANT_FREE;
	w->command = NULL;
	a->wants.n--;
}

bool agent_want_is_answered(struct agent *a, const struct agent_command *c)
{
	const struct agent_want *w = agent_want_find(a, c);

	return w != NULL &&
	       (w->verdict == AGENT_VERDICT_ANSWERED || w->verdict == AGENT_VERDICT_SHORT ||
		w->verdict == AGENT_VERDICT_LIMIT || w->verdict == AGENT_VERDICT_UNKNOWN);
}

/* A sale keeps its coupons while it waits for value, or two sales could take them from each other. */
static bool is_needed(const struct agent_want *w, int32_t unit)
{
	return w->need.amount > 0 &&
	       (w->need.unit == unit ||
		(unit == TRIB__V1__UNIT__UNIT_USES && w->command->verb == AGENT_VERB_SALE &&
		 w->command->sale.n_coupons > 0));
}

bool agent_is_pinned(const struct agent *a, const uint8_t account[ACCOUNT_ID_BYTES], int32_t unit)
{
	for (size_t i = 0; i < AGENT_MAX_WANTS && a->wants.n > 0; i++) {
		const struct agent_want *w = &a->wants.list[i];

		if (w->state != AGENT_WANT_FREE && is_needed(w, unit) &&
		    memcmp(w->account, account, ACCOUNT_ID_BYTES) == 0)
			return true;
	}
	return false;
}

/* ---- what an order wants ---- */

/* Want an account that this store does not know, and at once what the order takes of it. False: the
 * verb does not ask HQ. */
static bool want_unknown(const struct agent *a, const struct agent_command *c,
			 const struct agent_loaded *l, const struct till_context *t,
			 struct agent_want *ret)
{
	const struct agent_verb_row *v = agent_verb_row(c->verb);

	if (!v->asks_for_account)
		return false;
	if (v->want != NULL && c->card_no != NULL) /* without a card, the PIN comes first */
		v->want(c, t, ret);
	if (l->named != NULL)
		memcpy(ret->account, l->named, ACCOUNT_ID_BYTES);
	else if (c->card_no != NULL)
		account_id(a->id.account_key, c->card_no, strlen(c->card_no), ret->account);
	else
		memcpy(ret->account, c->account, ACCOUNT_ID_BYTES);
	return true;
}

static bool want_receipt(const struct agent_command *c, const struct agent_loaded *l,
			 struct agent_want *ret)
{
	if (l->receipt != NULL && !l->is_receipt_away)
		return false;
	if (l->is_receipt_away)
		ret->receipt = l->receipt_name;
	else if (c->verb == AGENT_VERB_REFUND)
		ret->receipt = (struct agent_receipt_name){ .store = c->refund.store,
							    .incarnation = c->refund.incarnation,
							    .seq = c->refund.seq,
							    .order_no = c->refund.order_no };
	return ret->receipt.store != NULL;
}

/* Want the account into which the receipt's account was merged, and what became of its lots. */
static bool want_remaining(const struct agent_loaded *l, struct agent_want *ret)
{
	if (l->receipt == NULL || l->named == NULL || !l->has_account ||
	    !l->account->cards.is_merged)
		return false;
	memcpy(ret->account, l->named, ACCOUNT_ID_BYTES);
	ret->need.unit = TRIB__V1__UNIT__UNIT_VALUE;
	ret->need.lot = l->n_lots > 0 ? l->lots[0].lot : 0;
	return true;
}

/* Whether HQ has just refused this part of a lot. After a refill, the order may need less of it. */
static bool was_refused(const struct agent_want *w, const struct till_need *need)
{
	return w != NULL && w->verdict == AGENT_VERDICT_SHORT && w->need.is_part &&
	       w->need.lot == need->lot && w->need.amount <= need->amount;
}

/* Find out what HQ could do for the order. False: nothing. */
static bool want_of(const struct agent *a, const struct agent_command *c,
		    const struct agent_loaded *l, const struct till_context *t, enum code code,
		    const struct till_facts *facts, struct agent_want *ret)
{
	bool lacks_down_log; /* N7 */

	if (code == CODE_UNKNOWN_CARD || code == CODE_UNKNOWN_ACCOUNT)
		return !l->has_account && want_unknown(a, c, l, t, ret);
	if (code == CODE_PIN_UNAVAILABLE) {
		memcpy(ret->account, l->account->id, ACCOUNT_ID_BYTES);
		ret->need = facts->need;
		ret->has_pin = true;
		return true;
	}
	if (code == CODE_LIMIT_EXCEEDED) { /* look the account up, once */
		memcpy(ret->account, l->account->id, ACCOUNT_ID_BYTES);
		return facts->is_old_news &&
		       agent_want_find((struct agent *)(uintptr_t)a, c) == NULL;
	}
	if (code == CODE_USES_SHORT || code == CODE_PACKAGE_EXPIRED || code == CODE_PAUSED ||
	    (code == CODE_COUPON_UNAVAILABLE && facts->need.lot == 0)) { /* the same */
		memcpy(ret->account, l->account->id, ACCOUNT_ID_BYTES);
		ret->need = facts->need;
		return agent_want_find((struct agent *)(uintptr_t)a, c) == NULL;
	}
	if ((c->verb == AGENT_VERB_REFUND || c->verb == AGENT_VERB_CANCEL) &&
	    code == CODE_INSUFFICIENT_HERE && want_receipt(c, l, ret))
		return true;
	if (want_remaining(l, ret))
		return true;
	if (code != CODE_OK && code != CODE_INSUFFICIENT_HERE &&
	    code != CODE_INSUFFICIENT_BALANCE && code != CODE_POINTS_SHORT &&
	    code != CODE_REFUND_EXCEEDS_SALE && code != CODE_COUPON_UNAVAILABLE)
		return false;
	if (was_refused(agent_want_find((struct agent *)(uintptr_t)a, c), &facts->need))
		return false;
	if (!l->has_account || facts->need.amount < 0 ||
	    (facts->need.amount == 0 && facts->need.lot == 0))
		return false;
	lacks_down_log = c->verb == AGENT_VERB_REFUND && code == CODE_INSUFFICIENT_HERE &&
			 l->account->facts_down_seq > a->down.accepted.seq;
	if (facts->need.amount == 0 && !lacks_down_log &&
	    agent_want_find((struct agent *)(uintptr_t)a, c) != NULL)
		return false;
	ret->need = facts->need;
	memcpy(ret->account, l->account->id, ACCOUNT_ID_BYTES);
	return true;
}

/* ---- asking ---- */

static size_t count_of_lane(const struct agent *a, uint32_t lane)
{
	size_t n = 0;

	for (size_t i = 0; i < AGENT_MAX_WANTS && a->wants.n > 0; i++)
		n += a->wants.list[i].state != AGENT_WANT_FREE &&
		     a->wants.list[i].command->lane == lane;
	return n;
}

/* The order's want, or a free one for it. NULL: its lane has its share already (N5). */
static struct agent_want *want_slot(struct agent *a, const struct agent_command *c)
{
	struct agent_want *w = agent_want_find(a, c);

	if (w != NULL || a->wants.wait_ms == 0 ||
	    !share_has_slot(count_of_lane(a, c->lane), a->wants.n, AGENT_MAX_WANTS))
		return w;
	for (size_t i = 0; i < AGENT_MAX_WANTS; i++) {
		w = &a->wants.list[i];
		if (w->state != AGENT_WANT_FREE)
			continue;
		*w = (struct agent_want){ .command = c, .until_ms = a->now_ms + a->wants.wait_ms };
		a->wants.n++;
		return w;
	}
	return NULL;
}

/* The time that we leave for HQ's answer to arrive: the measured `round_trip_ms`, but at most half
 * of what a till waits. Otherwise, after one late answer, we might ask HQ no more. */
static uint32_t margin_ms(const struct agent *a)
{
	uint32_t ms = a->wants.round_trip_ms < a->wants.wait_ms / 2 ? a->wants.round_trip_ms :
								      a->wants.wait_ms / 2;

	return ms > AGENT_WANT_MARGIN_MS ? ms : AGENT_WANT_MARGIN_MS;
}

static bool ask(struct agent *a, const struct agent_command *c, struct agent_want want,
		struct agent_effects *out)
{
	struct agent_want *w;

	if (a->link != AGENT_LINK_OPEN || a->wants.wait_ms < margin_ms(a) + AGENT_WANT_MIN_TTL_MS)
		return false;
	w = want_slot(a, c);
	if (w == NULL || w->state == AGENT_WANT_OVER || w->rounds == AGENT_WANT_ROUNDS ||
	    w->until_ms < a->now_ms + margin_ms(a) + AGENT_WANT_MIN_TTL_MS)
		return false; /* N2, N4, N5 */
	want.state = AGENT_WANT_ASKED;
	want.command = c;
	if (want.code_amount <= w->code_amount) { /* else HQ's verdict was for less */
		want.pin = w->pin;
		want.code_amount = w->code_amount;
	}
	want.crossed_id = w->is_crossed ? w->id : w->crossed_id;
	want.id = ++a->wants.last_id; /* N1 */
	want.asked_ms = a->now_ms;
	want.until_ms = w->until_ms;
	want.rounds = w->rounds + (want.history.last == 0); /* a day may take many pages */
	want.ttl_ms = (uint32_t)(w->until_ms - a->now_ms) - margin_ms(a);
	*w = want;
	agent_effect_add(out, AGENT_DO_ASK)->want = w;
	return true;
}

/* Send the sale's member code wherever its PIN would be sent. */
static void add_code(const struct agent_command *c, const struct agent_loaded *l,
		     struct agent_want *w)
{
	w->has_code = w->has_pin ||
		      (w->need.unit == TRIB__V1__UNIT__UNIT_VALUE && w->need.amount > 0);
	w->has_pin = false;
	w->code_amount = w->has_code ? l->code.amount : 0;
	w->is_pin_open = w->has_code && c->code.store_tag != AGENT_TAG_RIGHT;
}

/* Only HQ knows whether a receiver's refund has made the refund of a top-up final. */
static bool may_cancel_final_refund(const struct agent_command *c, const struct agent_loaded *l)
{
	const Trib__V1__Entry *e = l->receipt;

	return c->verb == AGENT_VERB_CANCEL && l->has_account && e != NULL &&
	       e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP && entry_package(e) == NULL &&
	       e->refund_top_up->issued_bonus > 0 && e->refund_top_up->used > 0;
}

/* Without a PIN, HQ grants only a whole lot, and only to its issuer and the usual store (W8). */
static bool needs_pin(const struct agent *a, const struct agent_loaded *l,
		      const struct till_need *need)
{
	bool is_usual = l->has_account && l->account->usual_store == ACCOUNT_USUAL_HERE;

	return need->unit == TRIB__V1__UNIT__UNIT_VALUE && need->amount > 0 &&
	       (need->lot == 0 || need->is_part || lot_is_issued(need->lot) ||
		(!is_usual && lot_issuer(need->lot) != a->id.node));
}

enum code agent_want_judge_pin(struct agent *a, const struct agent_command *c,
			       const struct agent_loaded *l, enum code code,
			       struct agent_effects *out)
{
	const struct agent_want *w = agent_want_find(a, c);

	if ((code != CODE_INSUFFICIENT_HERE && code != CODE_INSUFFICIENT_BALANCE) || w == NULL ||
	    !w->has_only_facts || w->has_code || c->is_renewal || !needs_pin(a, l, &w->need))
		return code;
	if (w->pin.found > PIN_RIGHT && w->pin.found != PIN_USED_UP)
		return agent_refuse_pin(a, c, &w->pin, out);
	return l->pin.is_set && c->pin == AGENT_PIN_ABSENT ? CODE_PIN_REQUIRED : code;
}

static bool is_undoing(const struct agent_command *c)
{
	return c->verb == AGENT_VERB_REFUND || c->verb == AGENT_VERB_CANCEL;
}

bool agent_want_more(struct agent *a, const struct agent_command *c, const struct agent_loaded *l,
		     const struct till_context *t, enum code code, const struct till_facts *facts,
		     struct agent_effects *out)
{
	struct agent_want want = { .today = t->today };

	if (code == CODE_OK && may_cancel_final_refund(c, l))
		return agent_want_lots(a, c, l->account->id, out);
	if (!want_of(a, c, l, t, code, facts, &want)) /* any want brings the memberships */
		return is_undoing(c) && agent_want_memberships(a, c, l, out);
	want.has_pin |= c->pin != AGENT_PIN_ABSENT && needs_pin(a, l, &want.need);
	want.has_card = l->card.n == 1;
	memcpy(want.card, l->card.id, ACCOUNT_ID_BYTES);
	want.is_pin_open |= want.has_pin && c->pin != AGENT_PIN_RIGHT;
	if (l->code.is_proof)
		add_code(c, l, &want);
	return ask(a, c, want, out);
}

bool agent_want_once(struct agent *a, const struct agent_command *c, const uint8_t *account,
		     bool is_card_ask, struct agent_effects *out)
{
	struct agent_want want = { .is_card_ask = is_card_ask,
				   .has_pin = is_card_ask && c->card.has_pin,
				   .has_code = is_card_ask && c->code.has_hq_tag };

	memcpy(want.account, account, ACCOUNT_ID_BYTES);
	return agent_want_find(a, c) == NULL && ask(a, c, want, out);
}

bool agent_want_totals(struct agent *a, const struct agent_command *c, const struct agent_loaded *l,
		       struct agent_effects *out)
{
	uint64_t since_ms = a->wants.totals_ms > a->now_ms ? a->wants.totals_ms : a->now_ms;

	if (c->is_counter || !l->has_account || !agent_is_online(a, a->now_ms) ||
	    since_ms - a->now_ms >= AGENT_TOTALS_BURST * AGENT_TOTALS_EVERY_MS ||
	    !agent_want_once(a, c, l->account->id, false, out))
		return false;
	a->wants.totals_ms = since_ms + AGENT_TOTALS_EVERY_MS; /* N6 */
	return true;
}

/* A receipt comes with the facts of its own account, but after a merge the remaining one has the memberships. */
static bool has_brought_merged(const struct agent_want *w, const struct agent_loaded *l)
{
	return w->receipt.store != NULL && l->named != NULL;
}

bool agent_want_memberships(struct agent *a, const struct agent_command *c,
			    const struct agent_loaded *l, struct agent_effects *out)
{
	bool is_of_membership = is_undoing(c) ?
					l->receipt != NULL && entry_membership(l->receipt) != NULL :
					c->sale.membership != NULL || c->sale.is_check_in;
	const struct agent_want *w = agent_want_find(a, c);
	struct agent_want want = { 0 };

	if (!is_of_membership || !l->has_account)
		return false;
	memcpy(want.account, l->account->id, ACCOUNT_ID_BYTES);
	return (w == NULL || has_brought_merged(w, l)) && ask(a, c, want, out);
}

/* HQ reports all lots of the account if a want names any lot. */
bool agent_want_lots(struct agent *a, const struct agent_command *c, const uint8_t *account,
		     struct agent_effects *out)
{
	struct agent_want want = { .need = { .unit = TRIB__V1__UNIT__UNIT_VALUE,
					     .lot = lot_id(0, 0, 1) } };

	memcpy(want.account, account, ACCOUNT_ID_BYTES);
	return agent_want_find(a, c) == NULL && ask(a, c, want, out);
}

/* W3 makes HQ keep a want of an unknown account until its time is over. This want has no time, so
 * HQ answers at once, whatever its version. The order can do without the answer, so the till waits
 * only a third as long as for value. */
bool agent_want_opening(struct agent *a, const struct agent_command *c, const uint8_t *card,
			struct agent_effects *out)
{
	uint64_t since_ms = a->wants.openings_ms > a->now_ms ? a->wants.openings_ms : a->now_ms;
	uint64_t until_ms = a->now_ms + a->wants.wait_ms / 3 + a->wants.round_trip_ms;
	struct agent_want want = { .is_opening = true }, *w = agent_want_find(a, c);

	memcpy(want.account, card, ACCOUNT_ID_BYTES);
	if ((w != NULL && w->is_opening) ||
	    since_ms - a->now_ms >= AGENT_OPENING_BURST * AGENT_OPENING_EVERY_MS ||
	    !ask(a, c, want, out))
		return false;
	a->wants.openings_ms = since_ms + AGENT_OPENING_EVERY_MS; /* N6 */
	w = agent_want_find(a, c);
	w->ttl_ms = 0;
	if (until_ms < w->until_ms)
		w->until_ms = until_ms;
	return true;
}

bool agent_want_history(struct agent *a, const struct agent_command *c,
			const struct agent_loaded *l, struct agent_effects *out)
{
	struct agent_want want = { .history = l->lacks };

	if (l->lacks.last != 0)
		return ask(a, c, want, out);
	if (l->history_account == NULL || l->has_account)
		return false;
	if (c->verb == AGENT_VERB_CANCEL && l->by_order.cancel_seq == 0 && l->is_receipt_left)
		return false; /* the receipt will bring its account along */
	memcpy(want.account, l->history_account, ACCOUNT_ID_BYTES);
	return ask(a, c, want, out);
}

/* ---- what comes of it ---- */

static void measure(struct agent *a, const struct agent_want *w, uint32_t waited_ms)
{
	uint64_t took = a->now_ms - w->asked_ms;
	uint32_t sample = took > waited_ms && took - waited_ms < a->wants.wait_ms ?
				  (uint32_t)(took - waited_ms) :
				  0;
	uint32_t slowly = a->wants.round_trip_ms - a->wants.round_trip_ms / 8;

	a->wants.round_trip_ms = sample > slowly ? sample : slowly;
}

static void judge(struct agent *a, struct agent_want *w, enum agent_want_state state)
{
	assert(w->state == AGENT_WANT_ASKED && a->wants.n_due < AGENT_MAX_WANTS);
	w->state = state;
	a->wants.due[a->wants.n_due++] = w->command;
}

/* Whether the order may ask again after its want's verdict. If one lot of a package or coupon is short,
 * the new facts may show another one. */
static enum agent_want_state state_after_verdict(const struct agent_want *w)
{
	if (w->verdict == AGENT_VERDICT_ANSWERED ||
	    (w->verdict == AGENT_VERDICT_SHORT && w->need.is_part))
		return AGENT_WANT_MET;
	return AGENT_WANT_OVER;
}

static bool needs_down_log(const struct agent_want *w) /* N7 */
{
	if (w->verdict == AGENT_VERDICT_ANSWERED)
		return !w->is_opening && !w->is_card_ask;
	return w->verdict == AGENT_VERDICT_SHORT && w->need.lot != 0;
}

static void report_due(struct agent *a, struct agent_effects *out)
{
	struct agent_effect *e;

	if (a->wants.n_due == 0)
		return;
	e = agent_effect_add(out, AGENT_DO_JUDGE);
	e->judge.n = a->wants.n_due;
	e->judge.commands = a->wants.due;
}

static struct agent_want *find_asked(struct agent *a, uint64_t id)
{
	for (size_t i = 0; i < AGENT_MAX_WANTS && a->wants.n > 0; i++) {
		struct agent_want *w = &a->wants.list[i];

		if (w->state == AGENT_WANT_ASKED && w->id == id)
			return w;
	}
	return NULL;
}

bool agent_is_asking(const struct agent *a, uint64_t want)
{
	return find_asked((struct agent *)(uintptr_t)a, want) != NULL;
}

void agent_note_refill(struct agent *a, const uint8_t account[ACCOUNT_ID_BYTES])
{
	for (size_t i = 0; i < AGENT_MAX_WANTS && a->wants.n > 0; i++) {
		struct agent_want *w = &a->wants.list[i];

		w->is_crossed |= w->state == AGENT_WANT_ASKED && w->need.lot == 0 &&
				 is_needed(w, TRIB__V1__UNIT__UNIT_VALUE) &&
				 memcmp(w->account, account, ACCOUNT_ID_BYTES) == 0;
	}
}

void agent_on_granted(struct agent *a, const uint64_t *ids, size_t n, struct agent_effects *out)
{
	a->wants.n_due = 0;
	for (size_t i = 0; i < n; i++) {
		struct agent_want *w = find_asked(a, ids[i]);

		if (w == NULL) /* the grant came too late: the keep rules return it */
			continue;
		if (w->has_pin || w->has_code) /* or the account has none */
			w->pin.found = PIN_RIGHT;
		judge(a, w, AGENT_WANT_MET);
	}
	for (size_t i = 0; i < AGENT_MAX_WANTS && a->wants.n > 0; i++) {
		struct agent_want *w = &a->wants.list[i];

		for (size_t k = 0; k < n && w->crossed_id != 0; k++)
			w->is_crossed |= ids[k] == w->crossed_id;
		if (w->state == AGENT_WANT_ASKED && w->awaited_down_seq != 0 &&
		    w->awaited_down_seq <= a->down.accepted.seq)
			judge(a, w, state_after_verdict(w));
		else if (w->state == AGENT_WANT_ASKED && w->is_crossed)
			judge(a, w, AGENT_WANT_MET);
	}
	report_due(a, out);
}

void agent_on_want_ended(struct agent *a, const struct agent_event *ev, struct agent_effects *out)
{
	struct agent_want *w = find_asked(a, ev->ended.id);

	a->wants.n_due = 0;
	if (w == NULL)
		return;
	measure(a, w, ev->ended.waited_ms);
	w->verdict = ev->ended.verdict;
	w->has_only_facts = w->verdict == AGENT_VERDICT_ANSWERED;
	w->card_outcome = ev->ended.card_outcome;
	if (ev->ended.coupon == NULL || slice_from_effect(ev->ended.coupon, &w->coupon) < 0)
		w->coupon.lot = 0;
	if (ev->ended.pin.found != PIN_UNCHECKED)
		w->pin = ev->ended.pin;
	w->is_total_known = ev->ended.is_total_known;
	if (ev->ended.holder != NULL)
		memcpy(w->holder, ev->ended.holder,
		       strnlen(ev->ended.holder, sizeof(w->holder) - 1));
	w->holder_amount = ev->ended.holder_amount;
	w->holder_since_ms = ev->ended.holder_since_ms;
	w->answer_due_ms = a->now_ms + a->wants.wait_ms / 3;
	if (needs_down_log(w) && ev->ended.down_seq > a->down.accepted.seq)
		w->awaited_down_seq = ev->ended.down_seq;
	else
		judge(a, w, state_after_verdict(w));
	report_due(a, out);
}

/* When a want in ASKED ends at the latest. A look-up that HQ has answered leaves its order the time to ask for more. */
static uint64_t due_ms(const struct agent_want *w)
{
	return w->has_only_facts && w->answer_due_ms < w->until_ms ? w->answer_due_ms : w->until_ms;
}

void agent_wants_tick(struct agent *a, bool is_all, struct agent_effects *out)
{
	a->wants.n_due = 0;
	for (size_t i = 0; i < AGENT_MAX_WANTS && a->wants.n > 0; i++) {
		struct agent_want *w = &a->wants.list[i];

		if (w->state != AGENT_WANT_ASKED || (!is_all && a->now_ms < due_ms(w)))
			continue;
		if (!w->has_only_facts)
			w->verdict = AGENT_VERDICT_UNREACHED;
		judge(a, w, w->has_only_facts && !is_all ? AGENT_WANT_MET : AGENT_WANT_OVER);
	}
	report_due(a, out);
}

uint64_t agent_wants_deadline_ms(const struct agent *a)
{
	uint64_t at = AGENT_NEVER;

	for (size_t i = 0; i < AGENT_MAX_WANTS && a->wants.n > 0; i++) {
		const struct agent_want *w = &a->wants.list[i];

		if (w->state == AGENT_WANT_ASKED && due_ms(w) < at)
			at = due_ms(w);
	}
	return at;
}
