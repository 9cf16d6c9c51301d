/* Decides refunds of top-ups (till.h); called by trib-store's core. */
#include "common/core/till/till.h"

#include "common/core/ids.h"
#include "common/core/ledger/draft.h"
#include "common/core/ledger/fold.h"
#include "common/core/money.h"
#include "common/core/pricing/share.h"
#include "common/core/till/refund_to_payer.h"
#include "common/core/till/savings.h"

/* A top-up's lot, and what its refund does now. */
struct issue {
	const Trib__V1__TopUp *top_up;
	int64_t lot;
	int64_t price; /* that the tender and the balance paid */
	int64_t unrefunded; /* of that, before this refund */
	int64_t bonus, points; /* that the rules gave for the top-up */
	struct lot_record record;
	const struct slice *held; /* of the lot, here; or NULL */
	const struct slice *credit; /* of its credit lot, here; or NULL */
	bool is_again; /* the lot was closed before */
	int64_t used; /* of the lot, after this refund */
	int64_t given; /* for the top-up before this refund */
	int64_t pays; /* paid out now */
	int64_t credited; /* the part of it that is taken from the credit lot */
	int64_t to_balance; /* the part of it that returns to the lots that paid */
};

static bool is_receipt_of(const struct receipt *of, const struct till_context *t,
			  const struct account *acc)
{
	const Trib__V1__Entry *e = of->entry;

	return e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP &&
	       (e->node == t->node || e->incarnation == 0) && draft_is_entry_of(e, acc) &&
	       of->refunded >= 0 && of->refunded <= e->top_up->paid;
}

static int64_t value_of(const struct slice *s)
{
	return s != NULL ? s->principal + s->bonus : 0;
}

static struct issue issue_of(const struct account *acc, const struct receipt *of,
			     const struct refund_command *cmd)
{
	const Trib__V1__Entry *e = of->entry;
	struct issue x = { .top_up = e->top_up, .lot = lot_id(e->node, e->incarnation, e->seq) };
	const struct lot_record *r = lot_records_find(of->lots, of->n_lots, x.lot);
	int64_t value, gone, due, owed, limit;

	for (size_t i = 0; i < e->top_up->n_gives; i++) { /* top_up_decide() kept them in bounds */
		x.bonus += e->top_up->gives[i]->bonus;
		x.points += e->top_up->gives[i]->points;
	}
	if (r != NULL)
		x.record = *r;
	x.held = account_find(acc, TRIB__V1__UNIT__UNIT_VALUE, x.lot);
	x.credit = account_find(acc, TRIB__V1__UNIT__UNIT_VALUE, lot_credit(x.lot));
	x.is_again = x.record.refunds > 0;
	x.price = e->top_up->paid + e->top_up->from_balance;
	x.unrefunded = e->top_up->paid - of->refunded;
	if (x.record.to_balance < e->top_up->from_balance)
		x.unrefunded += e->top_up->from_balance - x.record.to_balance;
	value = x.price + x.bonus;
	gone = lot_gone(&x.record, value, value_of(x.held)) - value_of(x.held);
	if (!x.is_again) /* then the record has only what came back during a refund that was undone */
		gone += value;
	x.used = gone - x.record.expired_bonus - x.record.removed_bonus;
	if (x.used < 0)
		x.used = 0;
	x.given = x.record.given;
	limit = x.unrefunded; /* T4 */
	x.credited = value_of(x.credit) < limit ? value_of(x.credit) : limit;
	x.pays = x.credited;
	if (x.held == NULL && (!x.is_again || x.credited == 0))
		return x;
	due = lot_due(x.price, x.bonus, x.used, cmd->is_by_merchant);
	owed = lot_due_after_removal(&x.record, x.price, x.bonus, x.used, cmd->is_by_merchant);
	/* No receipt bounds the sum of an issued lot's refunds, so they pay no more than they take. */
	if (lot_is_issued(x.lot) && owed > value - gone)
		owed = value - gone;
	limit -= x.pays; /* other stores may have given more than we know of */
	if (owed - x.given < limit)
		limit = owed > x.given ? owed - x.given : 0;
	/* The entry's amount must be `due` less `given`, so a lower amount is written as given. */
	if (due - x.given > limit)
		x.given = due - limit;
	if (due > x.given)
		x.pays += due - x.given;
	return x;
}

/* EN20. No receipt counts what HQ has paid. So all that was given, and is neither back in the lots that paid nor
 * still in the credit lot, counts as the tender's. */
static int64_t part_to_balance(const struct issue *x, const struct receipt *of)
{
	int64_t given = x->record.given - x->record.to_balance - value_of(x->credit);
	int64_t to_tender = most(x->top_up->paid - most(of->refunded, given), 0);

	return most(least(x->pays - to_tender, x->top_up->from_balance - x->record.to_balance), 0);
}

/* What other nodes may hold of the lot. All that is not here may be spent as well, but only HQ
 * knows. */
static struct till_need missing(const struct issue *x, bool is_cancel)
{
	int64_t credit = x->is_again ? x->unrefunded - value_of(x->credit) : 0;

	return (struct till_need){ .unit = TRIB__V1__UNIT__UNIT_VALUE,
				   .amount = x->used + credit,
				   .lot = x->lot,
				   .takes_less = !is_cancel };
}

static enum code check_amount(const struct till_context *t, const struct refund_command *cmd,
			      const struct account *acc, const struct issue *x)
{
	if (cmd->has_amount && !money_is_amount(cmd->amount, 1))
		return CODE_BAD_VALUE;
	if (cmd->is_cancel && (x->is_again || x->used > 0))
		return draft_shortage(t, acc);
	if ((x->held == NULL && x->credited == 0) || (cmd->has_amount && cmd->amount > x->pays))
		return CODE_REFUND_EXCEEDS_SALE;
	return cmd->has_amount && cmd->amount < x->pays ? CODE_BAD_VALUE : CODE_OK;
}

static Trib__V1__RefundTopUp *make_body(const struct receipt *of, const struct issue *x,
					int64_t points, const struct refund_command *cmd,
					struct arena *a)
{
	Trib__V1__RefundTopUp *body = arena_alloc(a, sizeof(*body));

	if (body == NULL)
		return NULL;
	trib__v1__refund_top_up__init(body);
	body->of_incarnation = of->entry->incarnation;
	body->of_seq = of->entry->seq;
	body->has_of_node = of->entry->incarnation == 0;
	body->of_node = body->has_of_node ? of->entry->node : 0;
	body->amount = x->pays - x->to_balance;
	body->to_balance = x->to_balance;
	body->has_to_balance = x->to_balance != 0;
	body->to_balance_before = x->record.to_balance;
	body->has_to_balance_before = x->record.to_balance != 0;
	body->above_share = x->record.above_share;
	body->has_above_share = x->record.above_share != 0;
	body->bonus = x->held != NULL ? x->held->bonus : 0;
	body->has_bonus = body->bonus != 0;
	body->points_clawed_back = points;
	body->has_points_clawed_back = points != 0;
	body->rest = x->top_up->paid - of->refunded - body->amount;
	body->has_cause = body->has_used = body->has_given = 1;
	body->cause = cmd->is_by_merchant ? TRIB__V1__REFUND_CAUSE__REFUND_BY_MERCHANT :
					    TRIB__V1__REFUND_CAUSE__REFUND_BY_CUSTOMER;
	body->used = x->used;
	body->given = x->given;
	body->has_is_again = body->is_again = x->is_again;
	if (!x->is_again) {
		body->back = -x->record.gone;
		body->expired = x->price + x->bonus - x->used - body->back - value_of(x->held);
	}
	body->has_expired = body->expired != 0;
	body->has_back = body->back != 0;
	body->has_issued_bonus = x->bonus != 0;
	body->issued_bonus = x->bonus;
	body->paid_out = draft_tender(a, x->top_up->tender, body->amount, x->top_up->payment_ref);
	if (body->paid_out == NULL)
		return NULL;
	if (cmd->reason != NULL) {
		body->reason = arena_strdup(a, cmd->reason);
		if (body->reason == NULL)
			return NULL;
	}
	return body;
}

static int take_slice(const struct slice *held, int64_t principal, struct draft *d)
{
	Trib__V1__LotTerms *terms;

	if (held == NULL || principal + held->bonus == 0)
		return 0;
	terms = draft_terms(d, held);
	if (terms == NULL)
		return ERR_FULL;
	return draft_add(d, TRIB__V1__UNIT__UNIT_VALUE, held->lot, -principal, -held->bonus, terms);
}

static int give_back(const struct receipt *of, int32_t today, struct draft *d,
		     Trib__V1__RefundTopUp *b)
{
	if (b->to_balance == 0)
		return 0;
	return draft_give_back(d, of, today, b->to_balance_before,
			       b->to_balance_before + b->to_balance, &b->slices_back,
			       &b->n_slices_back);
}

enum code top_up_refund_decide(const struct till_context *t, const struct account *acc,
			       const struct receipt *of, const struct refund_command *cmd,
			       struct arena *a, Trib__V1__Entry *ret_entry,
			       struct till_facts *ret_facts)
{
	const Trib__V1__AccountType *type = rules_account_type(t->rules, acc->type);
	Trib__V1__Entry e = *ret_entry;
	struct till_facts facts = { 0 };
	struct issue x;
	struct draft d;
	bool is_refusing;
	enum code c;

	*ret_facts = facts;
	if (!is_receipt_of(of, t, acc))
		return CODE_INTERNAL;
	x = issue_of(acc, of, cmd);
	x.to_balance = part_to_balance(&x, of);
	facts = draft_facts(acc, t->today);
	facts.payable = x.price;
	facts.rest = x.pays;
	facts.need = missing(&x, cmd->is_cancel);
	c = check_amount(t, cmd, acc, &x);
	if (c == CODE_BAD_VALUE) {
		facts.param = "amount";
		facts.detail = DETAIL("充值只能整笔退款，请去掉 amount",
				      "a top-up can be refunded only as a whole: remove amount");
	}
	if (c == CODE_OK && !x.is_again && !draft_have_points_expired(of->entry, t->today))
		facts.points_wanted = x.points;
	is_refusing = type->clawback == TRIB__V1__CLAWBACK__CLAWBACK_REFUSE;
	/* A package gives no points, but only HQ knows what became of the lots that paid for it. */
	if (c == CODE_OK && facts.need.amount == 0 && x.to_balance == 0)
		facts.need = draft_need_points(&facts, !is_refusing);
	*ret_facts = facts;
	if (c != CODE_OK)
		return c;
	if (is_refusing && facts.points_wanted > facts.points_held)
		return CODE_POINTS_SHORT;

	e.body_case = TRIB__V1__ENTRY__BODY_REFUND_TOP_UP;
	e.refund_top_up = make_body(of, &x, facts.points_wanted, cmd, a);
	if (e.refund_top_up == NULL ||
	    draft_init(&d, a, 2 + of->entry->n_effects + acc->n_slices) < 0 ||
	    take_slice(x.held, x.held != NULL ? x.held->principal : 0, &d) < 0 ||
	    take_slice(x.credit, x.credited, &d) < 0 ||
	    give_back(of, t->today, &d, e.refund_top_up) < 0 ||
	    draft_claw_points(&d, acc, t->today, of->entry, facts.points_wanted) < 0 ||
	    (!x.is_again && savings_take_back(of->entry, a, &e) < 0))
		return CODE_INTERNAL;
	if (x.to_balance > 0 && draft_overfills(&d, acc, ret_facts))
		return CODE_FORBIDDEN;
	if (draft_finish(&d, t, acc, &e) < 0)
		return CODE_INTERNAL;
	draft_name_receiver(t, of, e.refund_top_up->paid_out);
	refund_to_payer_mark(of, t->business_day, e.refund_top_up->paid_out);
	*ret_entry = e;
	return CODE_OK;
}
