#include "store-agent/core/agent_verbs.h"

#include "common/core/ledger/stock.h"
#include "common/core/pricing/share.h"
#include "common/core/till/catalog.h"
#include "common/core/till/store_payment.h"
#include "store-agent/core/agent_internal.h"

/* Decide an order by `decide`, if it has the PIN or the member code that it needs. */
static enum code with_pin(const struct agent_case *x,
			  enum code (*decide)(const struct agent_case *, struct till_facts *))
{
	struct till_facts unseen = { 0 };
	enum code code;

	if (agent_has_code_for_pin(x->c, x->l))
		return agent_judge_code(x, decide(x, x->facts));
	code = x->c->pin == AGENT_PIN_SEALED ?
		       agent_queue_judge_proof(x) :
		       agent_judge_pin(x->a, x->c, x->l, x->t, x->e, x->out);
	if (code == CODE_OK)
		return decide(x, x->facts);
	if (code ==
	    CODE_PIN_UNAVAILABLE) { /* one want can bring HQ's check of the PIN, and the value */
		(void)decide(x, &unseen);
		if (unseen.need.unit == TRIB__V1__UNIT__UNIT_VALUE && unseen.need.amount > 0)
			x->facts->need = unseen.need;
	}
	return code;
}

/* ---- top-up ---- */

static enum code decide_top_up(const struct agent_case *x, struct till_facts *facts)
{
	struct top_up_command cmd = x->c->top_up;

	/* payment_judge_order() verifies that the order has this payment. */
	cmd.is_collected = !x->c->is_quote && store_payment_is_ref(cmd.payment_ref);
	return top_up_decide(x->t, x->l->account, &cmd, &x->a->arena, x->e, facts);
}

static enum code top_up(const struct agent_case *x)
{
	bool takes_value = agent_is_purchase(x->c);
	struct till_facts *facts = x->facts;
	enum code code;

	if (x->c->is_for_online && !takes_value)
		return agent_online_top_up(x);
	if (x->c->is_for_online) {
		code = agent_online_judge_package(x);
		return code == CODE_OK ?
			       agent_online_judge_shortage(x, with_pin(x, decide_top_up)) :
			       code;
	}
	/* The answer has the balance, and HQ reports other stores' top-ups only to the home. */
	if (!takes_value && x->l->account->home_store[0] != '\0' &&
	    agent_want_totals(x->a, x->c, x->l, x->out))
		return CODE_ORDER_IN_PROGRESS;
	code = decide_top_up(x, facts);
	if (code != CODE_OK && facts->need.amount == 0)
		return code;
	/* CT6 Nobody approves a price that is then refused, and no member code is used up before the approval. */
	if (facts->bought_package != NULL && facts->payable < facts->bought_package->price &&
	    agent_judge_right(x, STAFF_CHANGE_PRICE) != CODE_OK)
		return CODE_APPROVAL_REQUIRED;
	if (!takes_value)
		return code;
	*facts = (struct till_facts){ 0 };
	agent_header_fill(x->a, x->c, x->t, x->e); /* a wrong PIN gets an entry of its own */
	agent_name_card(x->c, x->l, x->e);
	return with_pin(x, decide_top_up);
}

/* ---- sale ---- */

static enum code sell(const struct agent_case *x, struct till_facts *facts)
{
	enum code code;

	if (agent_is_from_queue(x->c))
		return agent_queue_sell(x, facts);
	code = sale_decide(x->t, x->l->account, &x->c->sale, &x->a->arena, x->e, facts);
	return agent_order_judge_price(x, facts->priced, code);
}

static enum code sale(const struct agent_case *x)
{
	enum code code;

	if (agent_queue_is_behind(x) || agent_want_memberships(x->a, x->c, x->l, x->out))
		return CODE_ORDER_IN_PROGRESS;
	if (!x->c->is_for_online)
		return with_pin(x, sell);
	code = agent_online_judge_sale(x);
	return code == CODE_OK ? agent_online_judge_shortage(x, with_pin(x, sell)) : code;
}

/* If the price depends on the account, we first ask only for that. The card may have enough for the
 * payable, but not for the shelf prices. */
static void sale_want(const struct agent_command *c, const struct till_context *t,
		      struct agent_want *ret)
{
	ret->need.amount =
		c->is_quote || sale_may_want_less(t, &c->sale) ? 0 : sale_value_wanted(&c->sale);
	ret->need.unit = TRIB__V1__UNIT__UNIT_VALUE;
	ret->need.takes_less = c->sale.allow_partial;
	ret->need.item = c->is_quote ? NULL : c->sale.package.id;
	ret->is_pin_open = true;
}

/* ---- refund ---- */

static enum code refund(const struct agent_case *x)
{
	enum code code = agent_refund(x);

	return x->c->is_quote && x->out->n == 0 ? agent_limit_refund_quote(x, code) : code;
}

/* ---- redemption ---- */

static enum code redeem(const struct agent_case *x, struct till_facts *facts)
{
	struct redemption_command cmd = x->c->redemption;
	enum code code = CODE_OK;

	if (cmd.is_by_catalog)
		code = catalog_find_points(x->t, &x->c->redemption, &cmd.points, facts);
	if (code == CODE_OK)
		code = redemption_decide(x->t, x->l->account, &cmd, &x->a->arena, x->e, facts);
	return agent_order_judge_price(x, NULL, code);
}

/* No member code replaces the PIN here, but HQ's authorisation of an online order does. */
static enum code redemption(const struct agent_case *x)
{
	enum code code;

	if (x->c->code.is_authorization)
		return with_pin(x, redeem);
	code = agent_judge_pin(x->a, x->c, x->l, x->t, x->e, x->out);
	return code == CODE_OK ? redeem(x, x->facts) : code;
}

static void redemption_want(const struct agent_command *c, const struct till_context *t,
			    struct agent_want *ret)
{
	struct till_facts unseen = { 0 };

	ret->need.amount = c->redemption.points;
	if (c->redemption.is_by_catalog)
		(void)!catalog_find_points(t, &c->redemption, &ret->need.amount, &unseen);
	ret->need.unit = TRIB__V1__UNIT__UNIT_POINTS;
}

/* ---- the others ---- */

static enum code open_card(const struct agent_case *x)
{
	return agent_open_card(x->a, x->c, x->l, x->t, x->e, x->out);
}

static enum code close_day(const struct agent_case *x)
{
	return agent_close(x->a, x->c, x->l, x->e, x->facts, x->out);
}

/* Nobody approves a price that the rules then refuse (CT6). */
static enum code set_prices(const struct agent_case *x)
{
	enum code code = store_prices_check(x->t, x->c->stock, x->facts);

	if (code != CODE_OK || x->c->is_manager)
		return code;
	if (x->c->is_counter)
		return agent_judge_right(x, STAFF_MANAGE);
	x->facts->article.why = ARTICLE_PRICE_BY_MANAGER;
	return CODE_FORBIDDEN;
}

static enum code stock(const struct agent_case *x)
{
	x->e->body_case = TRIB__V1__ENTRY__BODY_STOCK;
	x->e->stock = x->c->stock;
	if (stock_is_of_prices(x->e))
		return set_prices(x);
	/* CT10 The goods of a queued order have left the shelf, but its sale will still lower the level. */
	for (size_t i = 0; x->l->queued_milli != NULL && i < x->e->stock->n_lines; i++) {
		Trib__V1__StockLine *l = x->e->stock->lines[i];

		l->queued_milli = least(x->l->queued_milli[i], STOCK_QTY_MAX);
		l->has_queued_milli = l->queued_milli > 0;
	}
	return catalog_check_stock(x->t, x->c->stock, x->facts);
}

static const struct agent_verb_row rows[] = {
	[AGENT_VERB_OPEN_CARD] = { "open_card", AGENT_RANK_VALUE, .decide = open_card },
	[AGENT_VERB_TOP_UP] = { "top_up", AGENT_RANK_VALUE, .has_orders = true,
				.needs_account = true, .decide = top_up, .asks_for_account = true },
	[AGENT_VERB_SALE] = { "sale", AGENT_RANK_SPEND, .has_orders = true, .needs_account = true,
			      .decide = sale, .asks_for_account = true, .want = sale_want },
	[AGENT_VERB_REFUND] = { "refund", AGENT_RANK_VALUE, .has_orders = true, .decide = refund },
	[AGENT_VERB_REDEMPTION] = { "redemption", AGENT_RANK_SPEND, .has_orders = true,
				    .needs_account = true, .decide = redemption,
				    .asks_for_account = true, .want = redemption_want },
	[AGENT_VERB_STOCK] = { "stock", AGENT_RANK_SPEND, .has_orders = true, .decide = stock },
	[AGENT_VERB_CANCEL] = { "cancel", AGENT_RANK_END, .decide = agent_cancel },
	[AGENT_VERB_CLOSE_DAY] = { "close_day", AGENT_RANK_END, .decide = close_day },
	[AGENT_VERB_LOOK_UP] = { "look_up", AGENT_RANK_END, .asks_for_account = true },
	[AGENT_VERB_CHANGE_CARD] = { "change_card", AGENT_RANK_END, .asks_for_account = true },
	[AGENT_VERB_SHIFT] = { "shift", AGENT_RANK_END, .decide = agent_shift },
	[AGENT_VERB_RETURN] = { "return", AGENT_RANK_VALUE },
	[AGENT_VERB_ANSWER_HQ] = { "answer_hq", AGENT_RANK_END },
	[AGENT_VERB_EXPIRE] = { "expire", AGENT_RANK_SPEND }, /* never by an untrusted clock */
};

_Static_assert(sizeof(rows) / sizeof(rows[0]) <= AGENT_VERBS, "AGENT_VERBS is too small");

const struct agent_verb_row *agent_verb_row(enum agent_verb v)
{
	return &rows[(size_t)v < sizeof(rows) / sizeof(rows[0]) ? v : 0];
}

const char *agent_verb_name(enum agent_verb v)
{
	const char *name = agent_verb_row(v)->name;

	return name != NULL ? name : "unknown";
}

bool agent_verb_has_orders(enum agent_verb v)
{
	return agent_verb_row(v)->has_orders;
}
