#include "hq/io/db/journal_prices.h"

#include <endian.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/ledger/sold.h"
#include "common/core/ledger/staff_credit.h"

#define NAME_MAX_BYTES 256
#define STAFF_KEY ",\"staff\""

/* Ingest writes this for each receipt, and a tree of jansson would cost more than all else it does. */

static void put(struct pg_buffer *b, const char *s)
{
	pg_put(b, s, strlen(s));
}

/* Append `before`, and then x or its opposite. */
static void put_number(struct pg_buffer *b, char before, int64_t x, bool is_back)
{
	uint64_t rest = x < 0 ? -(uint64_t)x : (uint64_t)x;
	char text[24], *end = text + sizeof(text), *at = end;

	do {
		*--at = (char)('0' + rest % 10);
		rest /= 10;
	} while (rest > 0);
	if (is_back ? x > 0 : x < 0)
		*--at = '-';
	*--at = before;
	pg_put(b, at, (size_t)(end - at));
}

/* A name that is no valid text becomes null, because no report could be read with it. */
static void put_name(struct pg_buffer *b, char before, const char *s)
{
	char text[2 * NAME_MAX_BYTES + 2], *at = text;

	pg_put(b, &before, 1);
	if (s == NULL || !text_is_valid(s, NAME_MAX_BYTES)) {
		put(b, "null");
		return;
	}
	*at++ = '"';
	for (; *s != '\0'; s++) {
		if (*s == '"' || *s == '\\')
			*at++ = '\\';
		*at++ = *s;
	}
	*at++ = '"';
	pg_put(b, text, (size_t)(at - text));
}

static void put_comma(struct pg_buffer *b)
{
	if (b->data[b->len - 1] != '[')
		put(b, ",");
}

static void put_points(struct pg_buffer *b, int64_t points, int64_t fen, bool is_back)
{
	put(b, "{\"points\":");
	put_number(b, '[', points, is_back);
	put_number(b, ',', fen, is_back);
	put(b, "],\"discounts\":[");
}

static void put_discount(struct pg_buffer *b, const char *rule, int64_t amount, int64_t by_hq,
			 bool is_back)
{
	put_comma(b);
	put_name(b, '[', rule);
	put_number(b, ',', amount, is_back);
	put_number(b, ',', by_hq, is_back);
	put(b, "]");
}

static void begin_line(struct pg_buffer *b, size_t i, int64_t qty, int64_t net, bool is_back)
{
	put_comma(b);
	put_number(b, '[', (int64_t)i + 1, false);
	put_number(b, ',', qty, is_back);
	put_number(b, ',', net, is_back);
}

static void put_sale(struct pg_buffer *b, const Trib__V1__Entry *e)
{
	const Trib__V1__Sale *s = e->sale;
	const Trib__V1__SaleLine whole = { .amount = s->list_amount };
	int64_t off[SALE_MAX_LINES];
	struct sold sold;

	sold_init(&sold, s);
	memset(off, 0, sold.n * sizeof(off[0]));
	put_points(b, s->points_used, s->paid_by_points, false);
	for (size_t i = 0; i < s->n_discounts; i++) {
		const Trib__V1__Discount *d = s->discounts[i];

		put_discount(b, d->rule, d->amount, sold_by_hq(d, d->amount), false);
		for (size_t k = 0; k < d->n_lines; k++)
			off[d->lines[k]] += d->line_amounts[k];
	}
	put(b, "],\"lines\":[");
	for (size_t i = 0; i < sold.n; i++) {
		const Trib__V1__SaleLine *l = s->n_lines > 0 ? s->lines[i] : &whole;
		struct staff_credit credit = staff_credit_of(e, i);
		bool has_staff = l->staff != NULL || credit.second_staff != NULL;

		begin_line(b, i, sold.lines[i].qty, sold.lines[i].net, false);
		put_name(b, ',', l->sku);
		put_name(b, ',', l->category);
		put_number(b, ',', l->amount, false);
		if (s->n_lines > 0)
			put_number(b, ',', sold_selling(l), false);
		else
			put(b, ",null");
		put_number(b, ',', off[i], false);
		if (l->has_catalog_amount)
			put_number(b, ',', l->catalog_amount, false);
		else if (has_staff)
			put(b, ",null");
		if (has_staff)
			put_name(b, ',', l->staff);
		if (credit.second_staff != NULL) {
			put_name(b, ',', credit.second_staff);
			put_number(b, ',', credit.second_percent, false);
		}
		put(b, "]");
	}
	put(b, "]}");
}

static void put_refund(struct pg_buffer *b, const Trib__V1__Entry *e, const Trib__V1__Refund *r)
{
	bool is_back = e->body_case == TRIB__V1__ENTRY__BODY_REFUND;

	put_points(b, r->points_returned, r->paid_by_points, is_back);
	for (size_t i = 0; i < r->n_discounts; i++)
		put_discount(b, r->discounts[i]->rule, r->discounts[i]->amount,
			     r->discounts[i]->by_hq, is_back);
	put(b, "],\"lines\":[");
	for (size_t i = 0; i < r->returned->n_amounts; i++) {
		struct line_back back = returned_by(r, i);

		if (back.qty_milli == 0 && back.amount == 0)
			continue;
		begin_line(b, i, back.qty_milli, back.amount, is_back);
		put(b, "]");
	}
	put(b, "],\"of\":");
	put_number(b, '[', r->has_of_node ? r->of_node : e->node, false);
	put_number(b, ',', r->of_incarnation & INT32_MAX, false);
	put_number(b, ',', (int64_t)(r->of_seq & INT64_MAX), false);
	put(b, "]}");
}

/* Add a member to the finished object, unless the name is NULL. */
static void put_member(struct pg_buffer *b, const char *key, const char *name)
{
	if (name == NULL)
		return;
	b->len--; /* the closing brace */
	put(b, key);
	put_name(b, ':', name);
	put(b, "}");
}

void journal_prices_put(struct pg_buffer *b, const Trib__V1__Entry *e)
{
	const Trib__V1__Refund *r = e != NULL ? entry_refund(e) : NULL;
	size_t from = b->len;
	uint32_t len;

	pg_field_null(b); /* becomes the length */
	if (e != NULL && e->body_case == TRIB__V1__ENTRY__BODY_SALE && sold_has_lines(e->sale) &&
	    sold_is_sound(e))
		put_sale(b, e);
	else if (r != NULL && returned_has_lines(r->returned) &&
		 returned_fault(r->returned) == NULL && returned_fault(r->returned_before) == NULL)
		put_refund(b, e, r);
	else
		return;
	put_member(b, ",\"approved_by\"", e->approved_by);
	if (r == NULL)
		put_member(b, STAFF_KEY, e->sale->staff);
	len = htobe32((uint32_t)(b->len - from - sizeof(len)));
	memcpy(b->data + from, &len, sizeof(len));
}
