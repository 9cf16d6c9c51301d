/* Decides and quotes sales (till.h); called by trib-store's core. */
#include "common/core/till/till.h"

#include <string.h>

#include "common/core/ledger/draft.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/fold.h"
#include "common/core/ledger/lots.h"
#include "common/core/ledger/membership.h"
#include "common/core/ledger/sold.h"
#include "common/core/ledger/tier_status.h"
#include "common/core/money.h"
#include "common/core/till/catalog.h"
#include "common/core/till/coupon.h"
#include "common/core/till/included.h"
#include "common/core/till/membership_plan.h"
#include "common/core/till/package.h"
#include "common/core/till/sale_body.h"
#include "common/core/till/sale_price.h"
#include "common/core/till/savings.h"

/* How a receipt is paid. */
struct payment {
	int64_t stored_value, others;
	int64_t rest; /* what the tender with TENDER_REST pays; it is in the sums above */
};

static bool are_lines_valid(const struct sale_command *cmd)
{
	int64_t sum = 0; /* at most SALE_MAX_LINES times AMOUNT_MAX, which fits */

	if (cmd->n_lines > SALE_MAX_LINES)
		return false;
	for (size_t i = 0; i < cmd->n_lines; i++) {
		const struct sale_line *l = &cmd->lines[i];

		if (l->sku == NULL || !money_is_amount(l->amount, 0) ||
		    !money_is_amount(l->qty_milli, 1))
			return false;
		sum += l->amount;
	}
	return cmd->n_lines == 0 || sum == cmd->amount;
}

/* Check the tenders, and add them up into *ret. */
static bool add_tenders(const struct sale_command *cmd, int64_t payable, struct payment *ret)
{
	struct payment p = { 0 };
	int64_t *takes_rest = NULL;
	size_t n, n_stored = 0;
	const struct tender *list = sale_body_tenders(cmd, &n);

	if (n > SALE_MAX_TENDERS)
		return false;
	for (size_t i = 0; i < n; i++) {
		enum tender_kind kind = tender_parse(list[i].type);
		int64_t *sum = kind == TENDER_KIND_STORED_VALUE ? &p.stored_value : &p.others;

		n_stored += kind == TENDER_KIND_STORED_VALUE;
		if (kind == TENDER_NONE || n_stored > 1)
			return false;
		if (list[i].amount == TENDER_REST && takes_rest == NULL)
			takes_rest = sum;
		else if (money_is_amount(list[i].amount, n > 1 ? 1 : 0))
			*sum += list[i].amount;
		else
			return false;
	}
	if (takes_rest != NULL && p.stored_value + p.others < payable) {
		p.rest = payable - p.stored_value - p.others;
		*takes_rest += p.rest;
	}
	*ret = p;
	return true;
}

bool sale_may_want_less(const struct till_context *t, const struct sale_command *cmd)
{
	if (cmd->n_tenders == 0 && manual_is_set(&cmd->manual))
		return true;
	return t->book != NULL && cmd->n_tenders == 0 &&
	       (cmd->n_lines > 0 || cmd->prices_amount || cmd->use_points > 0);
}

int64_t sale_value_wanted(const struct sale_command *cmd)
{
	struct payment p;

	return money_is_amount(cmd->amount, cmd->is_by_catalog || cmd->n_lines > 0 ? 0 : 1) &&
			       add_tenders(cmd, cmd->amount, &p) ?
		       p.stored_value :
		       0;
}

static enum code refuse(struct till_facts *facts, enum code code, const char *param,
			struct detail detail)
{
	facts->param = param;
	facts->detail = detail;
	return code;
}

/* A sale while it is decided. */
struct selling {
	Trib__V1__Sale *body; /* NULL until it has a price, and tenders that pay it */
	struct payment payment;
	struct price_note *notes; /* or NULL */
	struct coupons_taken coupons;
};

static enum code refuse_manual(struct till_facts *facts, enum manual_refusal why)
{
	facts->manual = why;
	return why == MANUAL_NEEDS_RIGHT ? CODE_APPROVAL_REQUIRED : CODE_BAD_VALUE;
}

/* Price the sale, and see whether the tenders pay it. What the account holds is not looked at. */
static enum code price(const struct till_context *t, const struct account *acc,
		       const struct sale_command *cmd, struct arena *a, struct selling *s,
		       struct till_facts *facts)
{
	struct payment *p = &s->payment;
	Trib__V1__Sale *body = NULL;
	size_t line;
	int r;

	if (!money_is_amount(cmd->amount, cmd->n_lines > 0 || cmd->slip != NULL ? 0 : 1) ||
	    !are_lines_valid(cmd) || cmd->manual.value < 0 || cmd->use_points < 0 ||
	    cmd->n_coupons > SALE_MAX_COUPONS || !add_tenders(cmd, cmd->amount, p))
		return CODE_BAD_VALUE;
	if (cmd->use_points > 0 && (t->book == NULL || !rule_book_takes_points(t->book)))
		return refuse(facts, CODE_NO_RULE, NULL,
			      DETAIL("积分不能抵扣消费，请去掉 use_points",
				     "points cannot pay for a sale: remove use_points"));
	r = sale_body_make_priced(t, acc, cmd, s->notes, a, &body);
	if (r == ERR_FULL && t->book != NULL)
		return refuse(facts, CODE_BAD_VALUE, "lines",
			      DETAIL("优惠过多，一条流水无法容纳，请拆单",
				     "the sale has too many discounts for one entry: split it"));
	if (r < 0 || !add_tenders(cmd, body->payable, p))
		return r == ERR_INVALID ? CODE_BAD_VALUE : CODE_INTERNAL;
	if (sold_off_by(body, RULE_ID_MANUAL_OFF) < body->manual_off)
		return refuse_manual(facts, MANUAL_ABOVE_TOTAL);
	line = sale_find_qty_in_pieces(t, body);
	if (line < body->n_lines)
		return draft_refuse_qty(
			a, line,
			DETAIL("以千分之一为单位，2 件即 2000；按单件价计算，该行的优惠将超过 90%",
			       "is in thousandths, so two pieces are 2000: the price per piece "
			       "would take more than 90 % off this line"),
			facts);
	for (size_t i = 0; i < body->n_tenders; i++) {
		if (body->tenders[i]->amount == TENDER_REST)
			body->tenders[i]->amount = p->rest;
	}
	facts->priced = body;
	facts->payable = body->payable;
	facts->points_wanted = body->points_used;
	if (p->stored_value + p->others == body->payable)
		s->body = body;
	if (cmd->has_expected_payable && cmd->expected_payable != body->payable)
		return CODE_PAYABLE_CHANGED;
	if (s->body != NULL)
		return CODE_OK;
	facts->tendered = p->stored_value + p->others;
	return refuse(facts, CODE_BAD_VALUE, facts->tendered > 0 ? "tenders" : "tenders[0].amount",
		      DETAIL("各支付方式的金额之和须等于应付金额",
			     "the tenders must add up to the payable"));
}

/* The card pays `lacking` fen less than it should. The receipt is then what was paid. */
static int make_partial(Trib__V1__Sale *body, int64_t lacking)
{
	int r;

	for (size_t i = 0; i < body->n_tenders; i++) {
		if (tender_parse(body->tenders[i]->type) == TENDER_KIND_STORED_VALUE)
			body->tenders[i]->amount -= lacking;
	}
	body->payable -= lacking;
	r = sold_points(body, &body->points_earned);
	body->has_points_earned = body->points_earned != 0;
	return r;
}

static int add_points(const struct till_context *t, const struct account *acc,
		      const Trib__V1__Sale *body, struct draft *d)
{
	return draft_gain_points(d, t, acc, body->points_earned, body->points_used);
}

/* Take what the priced sale costs from the account, and make the entry. */
static enum code pay(const struct till_context *t, const struct account *acc, bool allow_partial,
		     struct selling *s, struct arena *a, Trib__V1__Entry *ret_entry,
		     struct till_facts *facts)
{
	struct lot_taken *taken = arena_alloc(a, acc->n_slices * sizeof(*taken));
	int64_t wanted = s->payment.stored_value, sum;
	Trib__V1__Entry e = *ret_entry;
	struct draft d;
	size_t n;

	if (acc->status != ACCOUNT_ACTIVE)
		return CODE_CARD_BLOCKED;
	if (coupons_choose(t, acc, s->body, &s->coupons, facts) != CODE_OK)
		return CODE_COUPON_UNAVAILABLE;
	if (facts->points_wanted > facts->points_held) {
		facts->need = draft_need_points(facts, false);
		return CODE_POINTS_SHORT;
	}
	if (taken == NULL || draft_init(&d, a, (size_t)acc->n_slices + 1) < 0)
		return CODE_INTERNAL;
	sum = lots_take(acc, t->today, rules_account_type(t->rules, acc->type)->consumption, wanted,
			taken, &n);
	if (sum < wanted && allow_partial && s->body->membership != NULL) {
		allow_partial = false;
		facts->detail = DETAIL("付费会员须一单付清，请列出全部支付方式",
				       "a membership is paid in one order: name all tenders");
	}
	if (sum < wanted && allow_partial && !sale_may_be_partial(t, s->body)) {
		allow_partial = false;
		facts->detail =
			DETAIL("价格取决于余款的支付方式，请列出全部支付方式",
			       "the price depends on how the rest is paid: name all tenders");
	}
	facts->need = (struct till_need){ .unit = TRIB__V1__UNIT__UNIT_VALUE,
					  .amount = wanted - sum,
					  .takes_less = allow_partial };
	if (sum < wanted && !(allow_partial && sum > 0))
		return facts->total >= wanted ? CODE_INSUFFICIENT_HERE : draft_shortage(t, acc);
	if (n > SALE_MAX_LOTS)
		return refuse(facts, CODE_BAD_VALUE, "amount",
			      DETAIL("该笔消费将用到超过 512 个批次，请拆单",
				     "the sale would use more than 512 separate lots: split it"));
	e.body_case = TRIB__V1__ENTRY__BODY_SALE;
	e.sale = s->body;
	if ((sum < wanted && make_partial(e.sale, wanted - sum) < 0) ||
	    draft_take(&d, taken, n) < 0 || add_points(t, acc, e.sale, &d) < 0 ||
	    coupons_take(&s->coupons, &d) < 0 ||
	    savings_of_sale(t, acc->memberships, e.sale, a, &e) < 0 ||
	    draft_finish(&d, t, acc, &e) < 0)
		return CODE_INTERNAL;
	if (facts->need.amount == 0 && s->coupons.sooner.amount > 0)
		facts->need = s->coupons.sooner;
	*ret_entry = e;
	return CODE_OK;
}

static bool has_expected_terms(const Trib__V1__MembershipPlan *plan, const struct sale_command *cmd)
{
	return cmd->expected.tier == NULL ||
	       (strcmp(plan->tier, cmd->expected.tier) == 0 &&
		plan->months == cmd->expected.months && plan->days == cmd->expected.days);
}

/* Price the sale of a membership: an amount that no promotion changes. */
static enum code price_membership(const struct till_context *t, const struct account *acc,
				  struct sale_command cmd, struct arena *a, struct selling *s,
				  struct till_facts *facts)
{
	const Trib__V1__MembershipPlan *plan = membership_plan_find(t, cmd.membership);
	Trib__V1__Membership *m = arena_alloc(a, sizeof(*m));
	int32_t until;
	enum code c;

	if (plan == NULL || !has_expected_terms(plan, &cmd)) {
		facts->membership = MEMBERSHIP_NOT_ON_SALE;
		return refuse(facts, CODE_NO_RULE, NULL,
			      DETAIL("在售的会员方案见 GET /v1/catalog",
				     "GET /v1/catalog lists the plans on sale"));
	}
	facts->bought_plan = plan;
	if (m == NULL)
		return CODE_INTERNAL;
	facts->is_tier_earned = membership_plan_is_earned(t, acc, plan);
	if (facts->is_tier_earned && strcmp(acc->tier, plan->tier) == 0 &&
	    !t->rules->tiers[tier_rank(t->rules, plan->tier) - 1]->has_days) {
		facts->membership = MEMBERSHIP_GIVES_NOTHING;
		return CODE_NO_RULE;
	}
	until = memberships_paid_until(acc->memberships, plan->tier, t->business_day);
	if (until >= t->business_day + MEMBERSHIP_MAX_DAYS) {
		facts->membership = MEMBERSHIP_QUEUE_FULL;
		return CODE_NO_RULE;
	}
	*m = membership_of_plan(t, plan, until < t->business_day ? t->business_day : until + 1);
	cmd.amount = cmd.agreed_price != 0 ? cmd.agreed_price : plan->price;
	if (!membership_plan_allows_price(plan, cmd.amount)) {
		facts->membership = MEMBERSHIP_PRICE;
		facts->param = "price";
		return CODE_BAD_VALUE;
	}
	memberships_position(acc->memberships, t->business_day, m);
	cmd.prices_amount = cmd.rounds_cash = false;
	c = price(t, acc, &cmd, a, s, facts);
	if (s->body != NULL)
		s->body->membership = m;
	if (c == CODE_OK && cmd.amount < plan->price && !cmd.may_change_price)
		return CODE_APPROVAL_REQUIRED;
	return c;
}

/* Take the uses from their lot, and make the entry. */
static enum code pay_uses(const struct till_context *t, const struct account *acc,
			  const struct lot_taken *taken, Trib__V1__Sale *body, struct arena *a,
			  Trib__V1__Entry *ret_entry)
{
	Trib__V1__Entry e = *ret_entry;
	struct draft d;

	e.body_case = TRIB__V1__ENTRY__BODY_SALE;
	e.sale = body;
	if (draft_init(&d, a, 2) < 0 || draft_take(&d, taken, 1) < 0 ||
	    add_points(t, acc, body, &d) < 0 || draft_finish(&d, t, acc, &e) < 0)
		return CODE_INTERNAL;
	*ret_entry = e;
	return CODE_OK;
}

/* Uses of a package cost what their lot's terms say, and no promotion changes that. If the account has no
 * such lot, a quote shows the list price of the rules. */
static enum code use_package(const struct till_context *t, const struct account *acc,
			     struct sale_command cmd, struct selling *s, struct arena *a,
			     Trib__V1__Entry *ret_entry, struct till_facts *facts)
{
	const Trib__V1__Package *offer = package_find(t->rules, cmd.package.id);
	const struct item_sum *lot = &facts->package;
	struct lot_taken taken;
	enum code chosen, c;

	if (cmd.package.uses < 1 || cmd.package.uses > PACKAGE_MAX_USES)
		return CODE_BAD_VALUE;
	chosen = package_choose(t, acc, &cmd.package, facts);
	if (lot->terms == NULL && offer == NULL)
		return chosen;
	cmd.amount =
		cmd.package.uses * (lot->terms != NULL ? lot->terms->item.per_use : offer->list);
	cmd.prices_amount = false;
	c = price(t, acc, &cmd, a, s, facts);
	if (acc->status != ACCOUNT_ACTIVE)
		return CODE_CARD_BLOCKED;
	if (chosen != CODE_OK || c != CODE_OK)
		return chosen != CODE_OK ? chosen : c;
	taken = lots_take_uses(lot->held, cmd.package.uses);
	return pay_uses(t, acc, &taken, s->body, a, ret_entry);
}

/* A check-in needs no price, so the catalog may lack its article. */
static enum code check_in(const struct till_context *t, const struct account *acc,
			  struct sale_command cmd, struct selling *s, struct arena *a,
			  Trib__V1__Entry *ret_entry, struct till_facts *facts)
{
	struct sale_line line = cmd.lines[0];
	const struct article *article = catalog_find(t->catalog, t->store, line.sku);
	enum code c;

	if (acc->status != ACCOUNT_ACTIVE)
		return CODE_CARD_BLOCKED;
	facts->check_in = included_find(acc->included, line.sku);
	if (included_left(facts->check_in) == 0)
		return CODE_CHECK_IN_REFUSED;
	line.category = article != NULL ? article->category : NULL;
	cmd.lines = &line;
	c = price(t, acc, &cmd, a, s, facts);
	return c != CODE_OK ? c : pay(t, acc, false, s, a, ret_entry, facts);
}

static enum walk_in_refusal judge_walk_in(const struct sale_command *cmd)
{
	for (size_t i = 0; i < cmd->n_tenders; i++) {
		if (tender_parse(cmd->tenders[i].type) == TENDER_KIND_STORED_VALUE)
			return WALK_IN_STORED_VALUE;
	}
	if (cmd->use_points > 0)
		return WALK_IN_POINTS;
	if (cmd->n_coupons > 0)
		return WALK_IN_COUPONS;
	if (cmd->package.id != NULL)
		return WALK_IN_PACKAGE;
	if (cmd->membership != NULL)
		return WALK_IN_MEMBERSHIP;
	return WALK_IN_NOT_REFUSED;
}

/* A till prices its own lines, but the catalog reads its labels, and knows weights and options. */
static bool needs_catalog(const struct till_context *t, const struct sale_command *cmd)
{
	bool is_needed = cmd->is_by_catalog || (cmd->n_lines > 0 && t->catalog != NULL);

	for (size_t i = 0; i < cmd->n_lines && cmd->n_lines <= SALE_MAX_LINES; i++)
		is_needed |= cmd->lines[i].label != NULL;
	return is_needed && cmd->membership == NULL;
}

static enum code decide(const struct till_context *t, const struct account *acc,
			const struct sale_command *cmd, struct selling *s, struct arena *a,
			Trib__V1__Entry *ret_entry, struct till_facts *ret_facts)
{
	struct sale_command filled;
	enum code c;

	*ret_facts = draft_facts(acc, t->today);
	if (cmd->is_walk_in)
		ret_facts->walk_in = judge_walk_in(cmd);
	if (ret_facts->walk_in != WALK_IN_NOT_REFUSED)
		return CODE_BAD_VALUE;
	if (manual_is_set(&cmd->manual) && (cmd->package.id != NULL || cmd->membership != NULL))
		return refuse_manual(ret_facts, MANUAL_NOT_FOR_GOODS);
	if (cmd->package.id != NULL)
		return use_package(t, acc, *cmd, s, a, ret_entry, ret_facts);
	if (cmd->is_check_in)
		return check_in(t, acc, *cmd, s, a, ret_entry, ret_facts);
	if (needs_catalog(t, cmd)) {
		c = catalog_fill_sale(t, cmd, a, &filled, ret_facts);
		if (c != CODE_OK)
			return c;
		cmd = &filled;
	}
	c = cmd->membership != NULL ? price_membership(t, acc, *cmd, a, s, ret_facts) :
				      price(t, acc, cmd, a, s, ret_facts);
	if (c == CODE_OK && !cmd->may_change_price &&
	    s->body->manual_off > (t->catalog != NULL ? t->catalog->free_off : 0))
		return refuse_manual(ret_facts, MANUAL_NEEDS_RIGHT);
	return c != CODE_OK ? c : pay(t, acc, cmd->allow_partial, s, a, ret_entry, ret_facts);
}

enum code sale_decide(const struct till_context *t, const struct account *acc,
		      const struct sale_command *cmd, struct arena *a, Trib__V1__Entry *ret_entry,
		      struct till_facts *ret_facts)
{
	struct selling s = { 0 };
	enum code c;

	for (size_t i = 0; i < cmd->n_coupons && s.notes == NULL; i++) {
		if (coupon_rule(t->book, cmd->coupons[i]) != NULL)
			s.notes = arena_alloc(a, rule_book_count(t->book) * sizeof(*s.notes));
	}
	c = decide(t, acc, cmd, &s, a, ret_entry, ret_facts);
	ret_facts->notes = s.notes;
	ret_facts->book = t->book;
	return c;
}

enum code sale_quote(const struct till_context *t, const struct account *acc,
		     const struct sale_command *cmd, struct arena *a, Trib__V1__Sale **ret_sale,
		     struct till_facts *ret_facts)
{
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	struct selling s = { 0 };
	enum code c;

	if (t->book != NULL)
		s.notes = arena_alloc(a, rule_book_count(t->book) * sizeof(*s.notes));
	c = decide(t, acc, cmd, &s, a, &e, ret_facts);
	ret_facts->notes = s.notes;
	ret_facts->book = t->book;
	*ret_sale = c != CODE_INTERNAL ? s.body : NULL;
	return c;
}
