#include "common/core/till/sale_price.h"

#include "common/core/ledger/sold.h"
#include "common/core/money.h"

/* What the engine reads and writes for one sale. */
struct sheet {
	struct cart cart;
	struct priced priced;
	char region[REGION_TEXT_BYTES];
	const char *tenders[SALE_MAX_TENDERS + 1];
	struct cart_line lines[SALE_MAX_LINES];
	struct priced_line prices[SALE_MAX_LINES];
	struct price_discount parts[SALE_MAX_DISCOUNT_PARTS];
};

struct cart cart_of_context(const struct till_context *t, char region[REGION_TEXT_BYTES])
{
	int64_t at_s = t->wall_ms / 1000 + (int64_t)t->utc_offset_min * 60;
	char *digit = &region[REGION_TEXT_BYTES - 1];
	uint32_t rest = (uint32_t)t->region;

	*digit = '\0';
	do {
		*--digit = (char)('0' + rest % 10);
		rest /= 10;
	} while (rest > 0);
	return (struct cart){ .at_s = at_s > 0 ? at_s : 0, .store = t->store, .region = digit };
}

/* EN30 The engine needs a quantity, so a line without paid pieces has the least, and names no article. */
static struct cart_line paid_part_of(const Trib__V1__SaleLine *l)
{
	int64_t qty = l->qty_milli - sold_included_qty(l);

	if (l->included != NULL && qty == 0)
		return (struct cart_line){ .sku = "", .qty = 1 };
	return (struct cart_line){ l->sku,    l->category,  qty,
				   l->amount, l->min_price, l->is_option || l->is_separate_option };
}

static void sheet_init(struct sheet *s, const struct till_context *t, const Trib__V1__Sale *b,
		       int64_t use_points)
{
	struct cart *c = &s->cart;

	s->lines[0] = (struct cart_line){ .sku = "", .qty = SOLD_PIECE, .amount = b->list_amount };
	for (size_t i = 0; i < b->n_lines; i++)
		s->lines[i] = paid_part_of(b->lines[i]);
	for (size_t i = 0; i < b->n_tenders; i++)
		s->tenders[i] = b->tenders[i]->type;
	*c = cart_of_context(t, s->region);
	c->lines = s->lines;
	c->n_lines = sold_count(b);
	c->is_priced = sold_is_priced_by_till(b);
	c->is_walk_in = b->is_walk_in;
	c->is_for_later = b->is_for_later;
	c->tier = b->tier;
	c->paid_tiers = (const char *const *)b->paid_tiers;
	c->n_paid_tiers = b->n_paid_tiers;
	c->account_type = b->account_type;
	c->birthday = b->is_birthday;
	c->first_purchase = b->is_first_purchase;
	c->coupons = (const char *const *)b->coupons;
	c->n_coupons = b->n_coupons;
	c->tenders = s->tenders;
	c->n_tenders = b->n_tenders;
	c->use_points = use_points;
	c->exhausted = (const char *const *)b->exhausted;
	c->n_exhausted = b->n_exhausted;
	c->manual_off = b->manual_off;
	c->rounding = b->rounding;
	s->priced = (struct priced){ .lines = s->prices,
				     .discounts = s->parts,
				     .max_discounts = SALE_MAX_DISCOUNT_PARTS };
}

/* Make one Discount of all parts from `first` on that are of the same rule, and use these up. */
static Trib__V1__Discount *gather(const struct rule_book *book, struct price_discount *first,
				  const struct price_discount *end, struct arena *a)
{
	Trib__V1__Discount *d = arena_alloc(a, sizeof(*d));
	size_t n = 0;

	if (d == NULL)
		return NULL;
	for (const struct price_discount *p = first; p < end; p++)
		n += p->rule == first->rule;
	trib__v1__discount__init(d);
	d->lines = arena_alloc(a, n * sizeof(*d->lines));
	d->line_amounts = arena_alloc(a, n * sizeof(*d->line_amounts));
	if (d->lines == NULL || d->line_amounts == NULL)
		return NULL;
	d->rule = (char *)(uintptr_t)rule_book_id(book, first->rule);
	d->hq_percent = first->hq_percent;
	d->has_hq_percent = first->hq_percent != 0;
	d->has_is_budgeted = d->is_budgeted = rule_book_budget(book, first->rule) != NULL;
	for (struct price_discount *p = first; p < end; p++) {
		if (p->rule != first->rule || p->amount == 0)
			continue;
		d->lines[d->n_lines++] = p->line;
		d->line_amounts[d->n_line_amounts++] = p->amount;
		d->amount += p->amount;
		p->amount = 0;
	}
	return d;
}

static int put_discounts(const struct rule_book *book, struct sheet *s, struct arena *a,
			 Trib__V1__Sale *b)
{
	struct price_discount *end = s->parts + s->priced.n_discounts;

	b->discounts = arena_alloc(a, s->priced.n_discounts * sizeof(Trib__V1__Discount *));
	if (b->discounts == NULL)
		return ERR_FULL;
	for (struct price_discount *p = s->parts; p < end; p++) {
		if (p->amount == 0)
			continue;
		if (b->n_discounts == SALE_MAX_DISCOUNTS)
			return ERR_FULL;
		b->discounts[b->n_discounts] = gather(book, p, end, a);
		if (b->discounts[b->n_discounts++] == NULL)
			return ERR_FULL;
	}
	return 0;
}

/* A line says only what differs from its shelf price and from the sale's rate. */
static void put_line(const struct priced_line *p, const struct priced_line *first,
		     Trib__V1__SaleLine *l)
{
	l->has_selling = p->selling != l->amount;
	l->selling = l->has_selling ? p->selling : 0;
	l->has_net = p->net != l->amount;
	l->net = l->has_net ? p->net : 0;
	l->has_points = p->points != 0;
	l->points = p->points;
	if (p->rate_num == first->rate_num && p->rate_den == first->rate_den)
		return;
	l->has_rate_num = l->has_rate_den = 1;
	l->rate_num = p->rate_num;
	l->rate_den = p->rate_den;
}

static int put_prices(const struct rule_book *book, struct sheet *s, struct arena *a,
		      Trib__V1__Sale *b)
{
	for (size_t i = 0; i < b->n_lines; i++)
		put_line(&s->prices[i], &s->prices[0], b->lines[i]);
	b->payable = s->priced.payable;
	return put_discounts(book, s, a, b);
}

static int put_points(const struct points_rate *rate, int64_t earned, struct arena *a,
		      Trib__V1__Sale *b)
{
	if (earned > AMOUNT_MAX)
		return ERR_OVERFLOW;
	b->points_earned = earned;
	b->has_points_earned = earned != 0;
	if (rate->rule == NULL)
		return 0;
	b->points_rate = arena_alloc(a, sizeof(*b->points_rate));
	if (b->points_rate == NULL)
		return ERR_FULL;
	trib__v1__points_rate__init(b->points_rate);
	b->points_rate->rule = (char *)(uintptr_t)rate->rule;
	b->points_rate->num = rate->num;
	b->points_rate->den = rate->den;
	return 0;
}

/* EN8 Rules are left out one at a time, because each changes what the later ones take off. */
static int price_within_budgets(const struct till_context *t, struct sheet *s, struct arena *a,
				Trib__V1__Sale *b)
{
	for (;;) {
		int r = rule_book_price(t->book, &s->cart, &s->priced);
		const char *rule;

		if (r < 0 || t->budgets == NULL)
			return r;
		rule = budget_find_exceeded(t->budgets, t->business_day, t->book, &s->priced);
		if (rule == NULL)
			return 0;
		if (b->n_exhausted == 0)
			b->exhausted = arena_alloc(a, SALE_MAX_EXHAUSTED * sizeof(char *));
		if (b->exhausted == NULL || b->n_exhausted == SALE_MAX_EXHAUSTED)
			return ERR_FULL;
		b->exhausted[b->n_exhausted++] = (char *)(uintptr_t)rule;
		s->cart.exhausted = (const char *const *)b->exhausted;
		s->cart.n_exhausted = b->n_exhausted;
	}
}

static int price_by_book(const struct till_context *t, int64_t use_points, struct price_note *notes,
			 struct arena *a, Trib__V1__Sale *b)
{
	struct points_rate rate;
	struct sheet s;
	int r;

	sheet_init(&s, t, b, use_points);
	s.priced.notes = notes;
	r = price_within_budgets(t, &s, a, b);
	if (r == 0)
		r = put_prices(t->book, &s, a, b);
	if (r < 0)
		return r;
	b->points_used = s.priced.points_used;
	b->paid_by_points = s.priced.paid_by_points;
	b->has_points_used = b->has_paid_by_points = b->points_used != 0;
	rate = (struct points_rate){ s.prices[0].rate_num != 0 ? "" : NULL, s.prices[0].rate_num,
				     s.prices[0].rate_den };
	return put_points(&rate, s.priced.points_earned, a, b);
}

static int price_without_book(const struct till_context *t, struct arena *a, Trib__V1__Sale *b)
{
	struct sheet s;
	int r;

	b->payable = b->list_amount;
	if (b->manual_off == 0 && b->rounding == 0)
		return 0;
	sheet_init(&s, t, b, 0);
	r = pricing_without_rules(&s.cart, &s.priced);
	return r < 0 ? r : put_prices(NULL, &s, a, b);
}

int sale_price(const struct till_context *t, int64_t use_points, struct price_note *notes,
	       struct arena *a, Trib__V1__Sale *b)
{
	struct points_rate rate;
	int64_t earned;
	int r;

	if (b->n_lines > SALE_MAX_LINES || b->n_tenders > SALE_MAX_TENDERS)
		return ERR_INVALID;
	if (t->book != NULL)
		return price_by_book(t, use_points, notes, a, b);
	r = price_without_book(t, a, b);
	if (r < 0)
		return r;
	rate = rules_points(b->is_walk_in ? NULL : t->rules);
	r = points_earned(&rate, b->payable, &earned);
	return r < 0 ? r : put_points(&rate, earned, a, b);
}

bool sale_may_be_partial(const struct till_context *t, const Trib__V1__Sale *b)
{
	struct sheet s;

	if (t->book == NULL)
		return true;
	sheet_init(&s, t, b, b->points_used);
	s.tenders[s.cart.n_tenders++] = NULL;
	return rule_book_price(t->book, &s.cart, &s.priced) == 0 && s.priced.payable == sold_due(b);
}

static bool is_nearly_free_fraction(const Trib__V1__SaleLine *l)
{
	return l->qty_milli < SOLD_PIECE && sold_selling(l) * 10 < l->amount;
}

size_t sale_find_qty_in_pieces(const struct till_context *t, const Trib__V1__Sale *b)
{
	struct sheet s;
	size_t i = 0;

	while (i < b->n_lines && !is_nearly_free_fraction(b->lines[i]))
		i++;
	if (i == b->n_lines)
		return i;
	/* The entry does not say which type of rule set a price, so ask the engine again. */
	sheet_init(&s, t, b, b->points_used);
	if (rule_book_price(t->book, &s.cart, &s.priced) < 0)
		return b->n_lines;
	while (i < b->n_lines &&
	       !(is_nearly_free_fraction(b->lines[i]) && s.prices[i].is_per_piece))
		i++;
	return i;
}
