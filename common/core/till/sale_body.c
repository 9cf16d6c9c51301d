#include "common/core/till/sale_body.h"

#include "common/core/ledger/draft.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/membership.h"
#include "common/core/ledger/fold.h"
#include "common/core/ledger/tier_status.h"
#include "common/core/money.h"
#include "common/core/pricing/share.h"
#include "common/core/till/catalog.h"
#include "common/core/till/included.h"
#include "common/core/till/membership_plan.h"
#include "common/core/till/sale_price.h"
#include "common/core/till/store_prices.h"

const struct tender *sale_body_tenders(const struct sale_command *cmd, size_t *ret_n)
{
	static const struct tender all = { .type = TENDER_STORED_VALUE, .amount = TENDER_REST };
	static const struct tender cash = { .type = "cash", .amount = TENDER_REST };

	*ret_n = cmd->n_tenders > 0 ? cmd->n_tenders : 1;
	if (cmd->n_tenders > 0)
		return cmd->tenders;
	return cmd->is_walk_in ? &cash : &all;
}

/* Copy the lines without the results of their pricing. */
static int add_slip_lines(const Trib__V1__Sale *slip, struct arena *a, Trib__V1__Sale *body)
{
	body->lines = arena_alloc(a, slip->n_lines * sizeof(Trib__V1__SaleLine *));
	if (body->lines == NULL)
		return ERR_FULL;
	for (size_t i = 0; i < slip->n_lines; i++) {
		Trib__V1__SaleLine *l = arena_memdup(a, slip->lines[i], sizeof(*l));

		if (l == NULL)
			return ERR_FULL;
		l->has_net = l->has_selling = l->has_rate_num = l->has_rate_den = 0;
		l->net = l->selling = l->rate_num = l->rate_den = 0;
		body->lines[body->n_lines++] = l;
	}
	return 0;
}

static int add_day_price(const struct store_price *p, struct arena *a, Trib__V1__SaleLine *l)
{
	Trib__V1__DayPrice x = TRIB__V1__DAY_PRICE__INIT;

	x.price = p->price;
	x.set_by = p->set_by[0] != '\0' ? (char *)(uintptr_t)p->set_by : NULL;
	l->day_price = arena_memdup(a, &x, sizeof(x));
	return l->day_price != NULL ? 0 : ERR_FULL;
}

static int add_lines(const struct sale_command *cmd, struct arena *a, Trib__V1__Sale *body)
{
	if (cmd->slip != NULL)
		return add_slip_lines(cmd->slip, a, body);
	body->lines = arena_alloc(a, cmd->n_lines * sizeof(Trib__V1__SaleLine *));
	if (body->lines == NULL)
		return ERR_FULL;
	for (size_t i = 0; i < cmd->n_lines; i++) {
		const struct sale_line *from = &cmd->lines[i];
		Trib__V1__SaleLine *l = arena_alloc(a, sizeof(*l));

		if (l == NULL)
			return ERR_FULL;
		trib__v1__sale_line__init(l);
		l->sku = arena_strdup(a, from->sku);
		if (from->category != NULL)
			l->category = arena_strdup(a, from->category);
		if (l->sku == NULL || (from->category != NULL && l->category == NULL))
			return ERR_FULL;
		l->qty_milli = from->qty_milli;
		l->amount = from->amount;
		l->min_price = from->min_price;
		l->has_min_price = from->min_price != 0;
		l->has_catalog_amount = from->has_catalog_amount;
		l->catalog_amount = from->catalog_amount;
		if (from->day_price != NULL && add_day_price(from->day_price, a, l) < 0)
			return ERR_FULL;
		l->has_unit_grams = from->unit_grams != 0;
		l->unit_grams = from->unit_grams;
		l->has_is_option = l->is_option = from->is_option;
		l->has_is_separate_option = l->is_separate_option = from->is_separate_option;
		l->has_is_labelled = l->is_labelled = from->label != NULL;
		l->staff = (char *)(uintptr_t)from->credit.staff;
		l->second_staff = (char *)(uintptr_t)from->credit.second_staff;
		l->second_percent = from->credit.second_percent;
		l->has_second_percent = l->second_staff != NULL;
		body->lines[body->n_lines++] = l;
	}
	return 0;
}

static int copy_tenders(const struct sale_command *cmd, struct arena *a, Trib__V1__Sale *body)
{
	const struct tender *from = sale_body_tenders(cmd, &body->n_tenders);

	body->tenders = arena_alloc(a, body->n_tenders * sizeof(Trib__V1__Tender *));
	if (body->tenders == NULL)
		return ERR_FULL;
	for (size_t i = 0; i < body->n_tenders; i++) {
		body->tenders[i] =
			draft_tender(a, from[i].type, from[i].amount, from[i].payment_ref);
		if (body->tenders[i] == NULL)
			return ERR_FULL;
	}
	return 0;
}

/* Give the customer the tier status that these orders will leave: see tier_status_fold(). */
static int apply_earlier_orders(const struct till_context *t, const struct account *acc,
				const struct earlier_orders *orders, struct arena *a,
				struct draft_customer *c)
{
	const char *tier = orders->top_up > 0 ? tier_of_top_up(t->rules, c->tier, orders->top_up) :
						NULL;
	struct tier_list *paid;

	if (tier != NULL)
		c->tier = (char *)(uintptr_t)tier;
	if (orders->has_sale || orders->n_plans > 0)
		c->is_first_purchase = false;
	if (orders->n_plans == 0)
		return 0;
	paid = arena_alloc(a, sizeof(*paid));
	if (paid == NULL)
		return ERR_FULL;
	tier_list_init(paid, c->paid_tiers, c->n_paid_tiers);
	c->paid_tiers = arena_alloc(a, TIER_LIST_MAX * sizeof(*c->paid_tiers));
	if (c->paid_tiers == NULL)
		return ERR_FULL;
	for (size_t i = 0; i < orders->n_plans; i++) {
		const Trib__V1__MembershipPlan *plan = membership_plan_find(t, orders->plans[i]);

		if (plan != NULL && memberships_paused_until(acc->memberships, plan->tier,
							     t->business_day) == MEMBERSHIP_NO_DAY)
			tier_list_add(paid, plan->tier);
	}
	c->n_paid_tiers = tier_list_borrow(paid, c->paid_tiers);
	return 0;
}

/* A body that has the inputs of its price; NULL: the arena is full. */
static Trib__V1__Sale *make_body(const struct till_context *t, const struct account *acc,
				 const struct sale_command *cmd, struct arena *a)
{
	Trib__V1__Sale *body = arena_alloc(a, sizeof(*body));
	struct draft_customer c = { 0 };

	if (body == NULL || (!cmd->is_walk_in && draft_customer(t, acc, a, &c) < 0))
		return NULL;
	if (!cmd->is_walk_in && apply_earlier_orders(t, acc, &cmd->after, a, &c) < 0)
		return NULL;
	trib__v1__sale__init(body);
	body->list_amount = cmd->amount;
	body->has_is_walk_in = body->is_walk_in = cmd->is_walk_in;
	body->has_is_for_later = body->is_for_later = cmd->is_for_later;
	body->account_type = c.account_type;
	body->tier = c.tier;
	body->paid_tiers = c.paid_tiers;
	body->n_paid_tiers = c.n_paid_tiers;
	body->has_is_birthday = body->is_birthday = c.is_birthday;
	body->has_is_first_purchase = body->is_first_purchase = c.is_first_purchase;
	body->has_is_amount_priced = body->is_amount_priced = cmd->prices_amount &&
							      cmd->n_lines == 0;
	body->n_coupons = cmd->n_coupons;
	body->coupons = (char **)(uintptr_t)cmd->coupons;
	body->staff = (char *)(uintptr_t)cmd->credit.staff;
	body->second_staff = (char *)(uintptr_t)cmd->credit.second_staff;
	body->second_percent = cmd->credit.second_percent;
	body->has_second_percent = body->second_staff != NULL;
	body->has_is_check_in = body->is_check_in = cmd->is_check_in;
	if (add_lines(cmd, a, body) < 0 || copy_tenders(cmd, a, body) < 0)
		return NULL;
	body->has_is_priced = body->is_priced = cmd->is_priced && body->n_lines > 0;
	if (body->is_priced)
		return body;
	return included_apply(t, acc, &cmd->after, a, body) < 0 ? NULL : body;
}

/* The fen that an order discount takes off a sale that costs `cost` without it. */
static int64_t manual_off_of(const struct manual_discount *m, int64_t cost)
{
	switch (m->kind) {
	case MANUAL_TOTAL:
		return most(cost - m->value, 0);
	case MANUAL_PERCENT:
		return cost - mul_div_half_up(cost, 100 - least(m->value, 100), 100);
	case MANUAL_OFF:
		break;
	}
	return m->value;
}

/* The odd fen of what the other tenders leave to cash. All cash counts as one amount, and less than one unit
 * stays as it is. Otherwise a cashier could round a sale away in small parts. */
static int64_t rounding_of(const struct till_context *t, const struct sale_command *cmd,
			   int64_t payable)
{
	int64_t unit = t->catalog != NULL ? t->catalog->cash_unit : 1;
	size_t n, n_cash = 0;
	const struct tender *list = sale_body_tenders(cmd, &n);

	for (size_t i = 0; i < n; i++) {
		if (tender_parse(list[i].type) == TENDER_CASH)
			n_cash++;
		else if (list[i].amount == TENDER_REST)
			return 0;
		else
			payable -= list[i].amount;
	}
	return n_cash > 0 && payable > unit ? payable % unit : 0;
}

/* The order discount depends on the price without it, and the rounding on the price with it, so
 * this takes up to three passes. */
int sale_body_make_priced(const struct till_context *t, const struct account *acc,
			  const struct sale_command *cmd, struct price_note *notes, struct arena *a,
			  Trib__V1__Sale **ret)
{
	int64_t manual_off = 0, rounding = 0;
	size_t mark = a->used;

	for (;; a->used = mark) {
		Trib__V1__Sale *b = make_body(t, acc, cmd, a);
		int r;

		if (b == NULL)
			return ERR_OVERFLOW;
		b->manual_off = manual_off;
		b->has_manual_off = manual_off != 0;
		b->rounding = rounding;
		b->has_rounding = rounding != 0;
		r = sale_price(t, cmd->use_points, notes, a, b);
		if (r < 0)
			return r;
		if (manual_off == 0 && rounding == 0)
			manual_off = manual_off_of(&cmd->manual, b->payable + b->paid_by_points);
		if (manual_off == b->manual_off && rounding == 0 && cmd->rounds_cash)
			rounding = rounding_of(t, cmd, b->payable);
		if (manual_off == b->manual_off && rounding == b->rounding) {
			*ret = b;
			return 0;
		}
	}
}
