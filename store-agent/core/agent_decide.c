/* Decides a till's command: an entry, a refusal, or a want to HQ first; called by agent_till.c. */
#include <assert.h>
#include <string.h>

#include "common/core/ledger/holdings.h"
#include "common/core/ledger/items.h"
#include "common/core/ledger/sold.h"
#include "common/core/till/catalog.h"
#include "common/core/till/sold_names.h"
#include "common/core/till/top_up_limits.h"
#include "store-agent/core/agent_internal.h"
#include "store-agent/core/agent_verbs.h"
#include "store-agent/core/payment.h"

/* Whether HQ has answered that the order's package or membership was transferred. A store still refunds a
 * package's uses, which then follow it. */
static bool is_of_transferred(const struct agent_case *x)
{
	const struct agent_want *w = agent_want_find(x->a, x->c);
	const Trib__V1__Entry *of = x->l->receipt;

	return w != NULL && w->card_outcome == CARD_WAS_TRANSFERRED &&
	       (w->receipt.store != NULL ||
		(of != NULL && of->body_case == TRIB__V1__ENTRY__BODY_TOP_UP));
}

static enum code verb_decide(const struct agent_case *x)
{
	const struct agent_verb_row *v = agent_verb_row(x->c->verb);
	enum code code = v->needs_account ? agent_judge_card(x->c, x->l) : CODE_OK;

	/* CR29 This comes first, because after any other refusal trib-crm refunds the payment. */
	if (x->l->is_payment_used) {
		x->facts->param = "payment_ref";
		x->facts->detail =
			DETAIL("这笔支付已用于另一个订单", "another order has used this payment");
		return CODE_ORDER_CONFLICT;
	}
	if (code !=
	    /* HQ notifies only the stores that hold value, so our state may be outdated */
	    CODE_OK) {
		(void)agent_want_once(x->a, x->c, x->l->named, false, x->out);
		return code;
	}
	if (v->needs_account && !agent_has_customer(x->l))
		return CODE_UNKNOWN_CARD;
	if (is_of_transferred(x)) {
		struct card_refusal r = card_refusal_of(CARD_WAS_TRANSFERRED);

		x->facts->param = r.param;
		x->facts->detail = DETAIL(r.detail_zh, r.detail);
		return r.code;
	}
	code = v->decide != NULL ? v->decide(x) : CODE_INTERNAL;
	if (code == CODE_OK)
		code = payment_judge_order(x->c, x->l, x->e, x->facts);
	return code == CODE_OK ? agent_judge_tenders(x) : code;
}

/* Whether the account may have too many lots for the command's entry. That adds one of value and
 * one of points, or all lots that a refund brings back. */
static bool has_too_many_lots(const struct agent_command *c, const struct agent_loaded *l)
{
	size_t more = 2;

	if ((c->verb == AGENT_VERB_REFUND || c->verb == AGENT_VERB_CANCEL) && l->receipt != NULL)
		more = l->receipt->n_effects + 1;
	return l->has_account && l->account->n_slices + more > ACCOUNT_MAX_SLICES;
}

/* Whether HQ reported the account's total while this order waited. */
static bool is_total_known(struct agent *a, const struct agent_command *c)
{
	const struct agent_want *w = agent_want_find(a, c);

	return w != NULL && w->state != AGENT_WANT_ASKED && w->is_total_known;
}

void agent_context(struct agent *a, const struct agent_command *c, struct till_context *ret)
{
	int64_t wall_ms = agent_time_ms(a, c->wall_ms, a->now_ms);

	*ret = (struct till_context){
		.node = a->id.node,
		.incarnation = a->id.incarnation,
		.seq = a->head.seq + 1,
		.wall_ms = wall_ms,
		.today = agent_calendar_day(wall_ms, c->utc_offset_min),
		.business_day = agent_entry_day(a, wall_ms, c->utc_offset_min),
		.utc_offset_min = c->utc_offset_min,
		.store = a->id.store,
		.region = a->region,
		.rules = agent_rules_at(a, wall_ms),
		.book = agent_book_at(a, wall_ms),
		.catalog = agent_catalog_at(a, wall_ms),
		.entry_format = a->entry_format,
		.forbids_top_ups = a->forbids_top_ups,
		.has_hq = a->booked_seq > 0,
		.is_total_known = is_total_known(a, c),
	};
}

/* Whether HQ books entries of that kind. An older HQ announces fewer kinds, and would quarantine an
 * entry of any other. */
bool agent_is_kind_announced(const struct agent *a, int kind)
{
	return a->kinds == 0 || (kind < 64 && (a->kinds >> kind & 1) != 0);
}

/* Set a new card's PIN. After a right PIN, forget the wrong ones before it. */
static void append_pin(const struct agent_command *c, const struct agent_loaded *l,
		       struct agent_append *x)
{
	if (c->verb == AGENT_VERB_OPEN_CARD)
		x->pin.is_set = c->open.has_pin;
	else if (c->pin == AGENT_PIN_RIGHT && l->pin.failures > 0)
		x->pin.is_set = true;
	x->sets_pin = x->pin.is_set;
}

static enum agent_keeps keeps_of(enum agent_verb v)
{
	if (v == AGENT_VERB_CANCEL)
		return AGENT_KEEPS_CANCEL;
	return v == AGENT_VERB_CLOSE_DAY ? AGENT_KEEPS_SEAL : AGENT_KEEPS_ORDER;
}

static enum code append(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
			const struct till_context *t, Trib__V1__Entry *e, struct till_facts *facts,
			struct agent_effects *out)
{
	const struct agent_case of = { a, c, l, t, e, facts, out };
	enum code code = c->is_counter ? agent_count_cash(a, &l->shift, e) :
					 agent_order_add_pickup(&of);
	struct agent_append *x;

	if (code != CODE_OK)
		return code;
	if (!agent_is_kind_announced(a, entry_kind(e))) {
		agent_refuse(out, c, CODE_NO_RULE)->detail =
			DETAIL("总部尚不支持此类流水", "HQ does not book entries of this kind yet");
		return CODE_NO_RULE;
	}
	catalog_mark_lines(t, e);
	if (!agent_is_from_queue(c)) /* its slip has them */
		sold_names_add(t, &a->arena, e);
	x = agent_append_entry(a, c, l, t, e, keeps_of(c->verb), out);
	if (x == NULL)
		return CODE_INTERNAL;
	if (c->verb == AGENT_VERB_CLOSE_DAY)
		agent_days_seal(&a->days, c->close.day);
	x->is_reversing = c->verb == AGENT_VERB_CANCEL &&
			  e->body_case != TRIB__V1__ENTRY__BODY_ORDER_CANCELLED;
	agent_online_count(a, e);
	payment_end_order(a, c, l);
	x->n_payments = l->n_payments;
	x->payments = l->payments;
	agent_order_on_entry(&of, x);
	append_pin(c, l, x);
	x->is_by_code = l->code.is_proof && !c->code.is_authorization;
	x->code_amount = 0;
	if (x->is_by_code)
		x->code_amount = c->verb == AGENT_VERB_SALE ? agent_code_amount(e->sale) :
							      entry_by_balance(e);
	x->notes = facts->notes;
	x->book = facts->book;
	return CODE_OK;
}

/* Answer with the top-up's entry, instead of appending it. */
static enum code quote_top_up(struct agent *a, const struct agent_command *c,
			      const struct agent_loaded *l, const struct till_context *t,
			      const Trib__V1__Entry *e, const struct till_facts *facts,
			      struct agent_effects *out)
{
	Trib__V1__Entry *steps = arena_alloc(&a->arena, TOP_UP_MAX_STEPS * sizeof(*steps));
	struct agent_answer *x;

	if (steps == NULL)
		return CODE_INTERNAL;
	x = agent_answer_add(out, c, AGENT_OUTCOME_QUOTED);
	x->quoted = e;
	x->facts = *facts;
	x->steps = steps;
	x->n_steps = top_up_steps(t, l->account, &c->top_up, e, &a->arena, steps);
	return CODE_OK;
}

static bool is_too_long(const Trib__V1__Entry *e)
{
	return e->body_case == TRIB__V1__ENTRY__BODY_SALE &&
	       trib__v1__entry__get_packed_size(e) > ENTRY_MAX_BYTES;
}

static void report_holder(struct agent *a, const char *store, const struct agent_want *w,
			  struct agent_answer *x)
{
	if (w != NULL && w->holder[0] != '\0')
		store = w->holder;
	memset(a->held_store, 0, sizeof(a->held_store));
	memcpy(a->held_store, store, strnlen(store, sizeof(a->held_store) - 1));
	x->held_store = a->held_store;
	x->held_amount = w != NULL ? w->holder_amount : 0;
	x->held_since_ms = w != NULL ? w->holder_since_ms : 0;
}

/* Whether the sale fails only because this store does not know the card and HQ did not answer. The
 * card's money may then be in another store. */
static bool may_be_elsewhere(const struct agent_command *c, const struct agent_want *w,
			     enum code code)
{
	return c->verb == AGENT_VERB_SALE && code == CODE_UNKNOWN_CARD && w != NULL &&
	       w->verdict == AGENT_VERDICT_UNREACHED &&
	       (sale_value_wanted(&c->sale) > 0 || c->sale.package.id != NULL ||
		(c->sale.n_lines > 0 && c->sale.n_tenders == 0));
}

static void refuse_with(struct agent *a, const struct agent_command *c,
			const struct agent_loaded *l, enum code code,
			const struct till_facts *facts, struct agent_effects *out)
{
	const struct agent_want *w = agent_want_find(a, c);
	bool is_elsewhere = !c->is_for_online && may_be_elsewhere(c, w, code);
	struct agent_answer *x;

	if ((code == CODE_UNKNOWN_CARD || code == CODE_UNKNOWN_ACCOUNT ||
	     code == CODE_PIN_UNAVAILABLE) &&
	    agent_online_lacks_answer(a, c))
		code = CODE_HQ_UNREACHABLE;
	if (is_elsewhere)
		code = CODE_INSUFFICIENT_HERE;
	if ((code == CODE_INSUFFICIENT_HERE || code == CODE_INSUFFICIENT_BALANCE ||
	     code == CODE_POINTS_SHORT) &&
	    agent_verb_row(c->verb)->needs_account && l->has_account &&
	    l->account->cards.old_system[0] != '\0')
		code = CODE_IN_OLD_SYSTEM;
	x = agent_refuse(out, c, code);
	x->could_code_pay = code == CODE_PIN_UNAVAILABLE && agent_could_code_pay(a, c, l);
	/* A store that has never heard from HQ stands alone, and knows all its cards. */
	x->is_unconfirmed = code == CODE_UNKNOWN_CARD && a->down.accepted.seq > 0 &&
			    !agent_want_is_answered(a, c);
	if (is_elsewhere && w->holder[0] != '\0') /* the relay knows who in the region has it */
		report_holder(a, w->holder, w, x);
	else if (code == CODE_INSUFFICIENT_HERE && l->is_receipt_away)
		report_holder(a, l->is_receipt_left ? HOLDINGS_HQ : l->receipt_name.store, w, x);
	else if (code == CODE_INSUFFICIENT_HERE && c->verb == AGENT_VERB_REFUND &&
		 l->receipt == NULL) {
		report_holder(a, c->refund.store, w, x);
		x->is_held_for_good = w != NULL && w->verdict == AGENT_VERDICT_HELD &&
				      w->holder_since_ms == 0;
	}
	x->facts = *facts;
	x->param = facts->param;
	x->detail = facts->detail;
	if (x->held_store != NULL && l->is_receipt_left)
		x->detail = DETAIL(
			"该小票出自本店的旧主机，总部移交后即可退款",
			"the receipt is from this store's earlier host: it can be refunded once "
			"HQ has handed it over");
	else if (x->held_store != NULL && !is_elsewhere)
		x->detail = DETAIL(
			"该小票在其他门店：会员消费可在两店都联网后在本店退款，充值和散客消费只能在原门店退款",
			"the receipt is at another store: a member's sale can be refunded here "
			"once both stores are online, a top-up or a walk-in sale only there");
}

/* Whether the order lacks what HQ has kept back. It must not succeed with less either: a refund of a
 * top-up would count the rest as spent. But a refund or cancel that may leave a points debt does so,
 * as it would offline. So does a sale whose uses another lot here can serve. */
static bool is_at_limit(struct agent *a, const struct agent_command *c, enum code code,
			const struct till_facts *facts)
{
	const struct agent_want *w = agent_want_find(a, c);

	if (code == CODE_OK &&
	    (facts->need.unit == TRIB__V1__UNIT__UNIT_POINTS || facts->need.is_part))
		return false;
	return w != NULL && w->verdict == AGENT_VERDICT_LIMIT &&
	       (code == CODE_INSUFFICIENT_HERE || facts->need.amount > 0);
}

void agent_decide(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		  struct agent_effects *out)
{
	struct till_facts facts = { 0 };
	struct till_context t;
	Trib__V1__Entry *e;
	enum code code;

	arena_reset(&a->arena);
	agent_context(a, c, &t);
	t.budgets = &l->budgets;
	t.prices = &l->prices;
	e = arena_alloc(&a->arena, sizeof(*e));
	assert(e != NULL);
	agent_header_fill(a, c, &t, e);
	agent_name_card(c, l, e);
	agent_order_context(&(struct agent_case){ a, c, l, &t, e, &facts, out }, &t);
	code = agent_admit(a, c, l, &facts);
	if (code == CODE_OK)
		code = agent_order_admit(&(struct agent_case){ a, c, l, &t, e, &facts, out });
	if (code == CODE_OK)
		code = payment_judge_order(c, l, NULL, &facts);
	if (code == CODE_OK) {
		code = verb_decide(&(struct agent_case){ a, c, l, &t, e, &facts, out });
		if (out->n == 0)
			code = agent_want_judge_pin(a, c, l, code, out);
		if (out->n == 0 && agent_want_more(a, c, l, &t, code, &facts, out))
			return;
		if (out->n == 0 && is_at_limit(a, c, code, &facts)) {
			agent_refuse(out, c, CODE_STORE_LIMIT_REACHED);
			return;
		}
		if (out->n == 0 && code != CODE_OK)
			code = agent_queue_offer(
				&(struct agent_case){ a, c, l, &t, e, &facts, out }, code);
	}
	if (code == CODE_OK && c->is_quote && c->verb == AGENT_VERB_REFUND)
		code = agent_answer_refund_quote(
			&(struct agent_case){ a, c, l, &t, e, &facts, out });
	else if (code == CODE_OK && c->is_quote)
		code = quote_top_up(a, c, l, &t, e, &facts, out);
	else if (code == CODE_OK)
		code = append(a, c, l, &t, e, &facts, out);
	if (code == CODE_INTERNAL && out->n == 0 && has_too_many_lots(c, l))
		agent_refuse_value(
			out, c,
			c->verb == AGENT_VERB_REFUND ? "of" :
			c->verb == AGENT_VERB_CANCEL ? "order_no" :
						       "card_no",
			DETAIL("该卡在本店的批次过多（最多 1024 个），请先消费一部分",
			       "the card holds too many separate lots in this store, 1024 at "
			       "most: something must be spent first"));
	else if (code == CODE_INTERNAL && out->n == 0 && is_too_long(e))
		agent_refuse_value(
			out, c, "lines",
			DETAIL("商品行和批次过多，一条流水无法容纳，请拆单",
			       "the sale has too many lines and lots for one entry: split it"));
	else if (code != CODE_OK && out->n == 0)
		refuse_with(a, c, l, code, &facts, out);
}

void agent_quote(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		 struct agent_effects *out)
{
	struct till_facts facts = { 0 };
	Trib__V1__Sale *body = NULL;
	struct till_context t;
	struct agent_answer *x;
	const struct agent_case of = { a, c, l, &t, NULL, &facts, out };
	enum code code = CODE_UNKNOWN_CARD;
	bool needs_pin;

	arena_reset(&a->arena);
	agent_context(a, c, &t);
	t.budgets = &l->budgets;
	t.prices = &l->prices;
	t.may_fetch = a->link == AGENT_LINK_OPEN;
	agent_order_context(&of, &t);
	if (agent_order_admit(&of) != CODE_OK) {
		refuse_with(a, c, l, CODE_NO_RULE, &facts, out);
		return;
	}
	if (agent_judge_card(c, l) != CODE_OK && agent_want_once(a, c, l->named, false, out))
		return;
	if (agent_want_memberships(a, c, l, out))
		return;
	if (agent_has_customer(l))
		code = sale_quote(&t, l->account, &c->sale, &a->arena, &body, &facts);
	else if (agent_want_more(a, c, l, &t, code, &facts, out))
		return;
	else
		code = agent_queue_quote(&of, &body);
	if ((code == CODE_USES_SHORT || code == CODE_PACKAGE_EXPIRED || code == CODE_PAUSED ||
	     code == CODE_COUPON_UNAVAILABLE) &&
	    agent_want_once(a, c, l->account->id, false, out))
		return;
	if ((code == CODE_INSUFFICIENT_HERE || code == CODE_POINTS_SHORT) &&
	    agent_want_totals(a, c, l, out))
		return;
	needs_pin = body != NULL && agent_is_pin_needed(c, l) && !agent_may_code_pay(&of, code);
	/* The sale itself will ask HQ for what is elsewhere. */
	if (code == CODE_INSUFFICIENT_HERE && a->link == AGENT_LINK_OPEN &&
	    facts.total - (facts.package.other != NULL ? facts.package.other->out_of_reach : 0) >=
		    facts.available_here + facts.need.amount)
		code = CODE_OK;
	if (code == CODE_POINTS_SHORT && a->link == AGENT_LINK_OPEN &&
	    l->account->elsewhere.points >= facts.need.amount)
		code = facts.total >= sold_by_card(body) ? CODE_OK : CODE_INSUFFICIENT_HERE;
	if (body != NULL && c->is_for_online) {
		enum code lane = agent_online_judge_sale(&of);

		code = lane != CODE_OK ? lane : code;
	}
	if (body == NULL) {
		refuse_with(a, c, l, code, &facts, out);
		out->list[0].answer.keep_key = false;
		return;
	}
	code = agent_order_judge_price(&of, body, code);
	if (agent_judge_card(c, l) != CODE_OK)
		code = agent_judge_card(c, l);
	if (code == CODE_OK)
		code = agent_gate(a, c, l);
	if (code == CODE_OK && needs_pin && agent_is_pin_locked(c, l))
		code = CODE_PIN_LOCKED;
	if (code == CODE_OK && needs_pin && l->pin.is_elsewhere && a->link != AGENT_LINK_OPEN)
		code = CODE_PIN_UNAVAILABLE;
	x = agent_answer_add(out, c, AGENT_OUTCOME_QUOTED);
	x->code = code;
	x->facts = facts;
	x->quote = body;
	x->quote_rules_version = t.rules != NULL ? t.rules->version : 0;
	x->is_pin_required = needs_pin;
}

void agent_look_up(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		   struct agent_effects *out)
{
	enum code code = c->card_no != NULL ? CODE_UNKNOWN_CARD : CODE_UNKNOWN_ACCOUNT;
	struct till_facts facts = { 0 };
	struct till_context t;

	agent_context(a, c, &t);
	if (l->has_account && c->wants_lots && agent_want_lots(a, c, l->account->id, out))
		return;
	if (c->wants_totals && agent_want_totals(a, c, l, out))
		return;
	if (l->has_account || c->order_no != NULL)
		agent_answer_add(out, c, AGENT_OUTCOME_FOUND);
	else if (!agent_want_more(a, c, l, &t, code, &facts, out))
		agent_refuse(out, c, code);
}
