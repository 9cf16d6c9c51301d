/* Reads a sale's entry line by line: what each line cost, and how much of it has been refunded.
 *
 * Refunds use only these recorded figures, never the rules (PR4). A sale without lines counts as
 * one line of one piece.
 *
 * Every function needs a sale that fold_entry() or sold_is_sound() has accepted.
 */
#ifndef TRIB_CORE_SOLD_H
#define TRIB_CORE_SOLD_H

#include "common/core/till/till.h"

#define SOLD_PIECE 1000 /* the quantity of one piece */
#define SOLD_KG_GRAMS 1000
#define SOLD_JIN_GRAMS 500

/* The name of the unit that weighs so much; NULL for pieces. */
static inline const char *sold_unit(uint32_t unit_grams)
{
	if (unit_grams == 0)
		return NULL;
	return unit_grams == SOLD_JIN_GRAMS ? "斤" : "kg";
}

struct sold {
	size_t n;
	struct sold_line lines[SALE_MAX_LINES];
};

/* True if the amounts and points of a sale's entry add up. This is a part of what fold_entry()
 * checks. */
bool sold_is_sound(const Trib__V1__Entry *e);

static inline size_t sold_count(const Trib__V1__Sale *b)
{
	return b->n_lines > 0 ? b->n_lines : 1;
}

/* True if refunds of the sale must keep track of its lines. Otherwise the sum refunded says all. */
static inline bool sold_has_lines(const Trib__V1__Sale *b)
{
	return b->n_lines > 0 || b->is_amount_priced || b->points_used != 0 || b->n_discounts > 0;
}

/* True if no price, promotion or coupon applies to the sale. So HQ bears no discount of it. */
static inline bool sold_is_priced_by_till(const Trib__V1__Sale *b)
{
	return b->is_priced || (b->n_lines == 0 && !b->is_amount_priced);
}

/* The part of a line's quantity that a membership includes. */
static inline int64_t sold_included_qty(const Trib__V1__SaleLine *l)
{
	return l->included != NULL ? (int64_t)l->included->pieces * SOLD_PIECE : 0;
}

static inline bool sold_has_included(const Trib__V1__Sale *b)
{
	for (size_t i = 0; i < b->n_lines; i++) {
		if (b->lines[i]->included != NULL)
			return true;
	}
	return false;
}

/* A line's price after the stage `prices`, and what money pays for it; in fen. */
static inline int64_t sold_selling(const Trib__V1__SaleLine *l)
{
	return l->has_selling ? l->selling : l->amount;
}

static inline int64_t sold_net(const Trib__V1__SaleLine *l)
{
	return l->has_net ? l->net : l->amount;
}

/* Whether a receipt marks the line's price as a day price. A local article has no other price. */
static inline bool sold_is_day_price(const Trib__V1__SaleLine *l)
{
	return l->day_price != NULL && l->amount != l->catalog_amount;
}

/* What HQ bears of `amount` fen of a sale's discount. */
static inline int64_t sold_by_hq(const Trib__V1__Discount *d, int64_t amount)
{
	return amount * d->hq_percent / 100;
}

/* What discounts and points leave to pay, in fen. A partial sale's payable is less than that. */
int64_t sold_due(const Trib__V1__Sale *b);

/* What the rule with this id has taken off, in fen. */
int64_t sold_off_by(const Trib__V1__Sale *b, const char *rule);

/* What stored value pays, in fen. */
int64_t sold_by_card(const Trib__V1__Sale *b);

/* The lines as they were sold. In a partial sale a line's net is its share of what was paid. */
void sold_init(struct sold *s, const Trib__V1__Sale *b);

/* Add what earlier refunds have returned. Money that `of->returned` does not account for was
 * refunded by a version that did not track lines; it counts as a refund of an amount. */
void sold_resume(struct sold *s, const struct receipt *of);

/* True if neither money nor pieces are left of the sale. */
bool sold_is_all_back(const struct receipt *of);

/* *ret = the points that the sale's payable earns at its lines' rates. ERR_OVERFLOW. */
int MUST_CHECK sold_points(const Trib__V1__Sale *b, int64_t *ret);

struct line_back {
	int64_t qty_milli, amount;
};

/* Whether x, which may be NULL, keeps track of lines. It may have only tenders. */
static inline bool returned_has_lines(const Trib__V1__Returned *x)
{
	return x != NULL && x->n_amounts > 0;
}

/* What this refund alone brings back of the i-th line of b->returned. */
struct line_back returned_by(const Trib__V1__Refund *b, size_t i);

/* True if both say the same. NULL equals only NULL. */
bool returned_equal(const Trib__V1__Returned *x, const Trib__V1__Returned *y);

/* The reason why x is out of bounds, as static text. NULL if x is valid or NULL. */
const char *returned_fault(const Trib__V1__Returned *x);

#endif
