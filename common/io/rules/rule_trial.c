#include "common/io/rules/rule_trial.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/ledger/sold.h"

#define ARENA_BYTES (8u << 20) /* for an entry, and for pricing it again */

/* The fields to which a receipt is added: as it was booked, or by the rule file. */
struct side {
	const char *cost, *payable, *points;
	bool is_new;
};

static const struct side booked = { "cost_was", "payable_was", "points_earned_was", false };
static const struct side tried = { "cost", "payable", "points_earned", true };

static int64_t number_of(const json_t *o, const char *field)
{
	return json_integer_value(json_object_get(o, field));
}

static void add(json_t *o, const char *field, int64_t x)
{
	json_integer_set(json_object_get(o, field), number_of(o, field) + x);
}

/* The row of a store, a rule or both; it is made when it is first asked for. */
static json_t *row_of(json_t *rows, const char *store, const char *rule)
{
	char key[2 * RULE_ID_MAX];
	json_t *row;

	snprintf(key, sizeof(key), "%s %s", store != NULL ? store : "", rule != NULL ? rule : "");
	row = json_object_get(rows, key);
	if (row != NULL)
		return row;
	row = json_pack("{s:s*, s:s*, s:i, s:i, s:i, s:i}", "store", store, "rule", rule,
			"receipts", 0, "cost_was", 0, "cost", 0, "by_hq", 0);
	if (json_object_set_new(rows, key, row) != 0)
		abort();
	return row;
}

static void add_cost(struct rule_trial *t, const struct side *s, const char *id, int64_t cost,
		     int64_t by_hq)
{
	const char *rule = text_is_valid(id, RULE_ID_MAX) ? id : "?";
	json_t *rows[] = { row_of(t->rules, NULL, rule), row_of(t->cells, t->by.store, rule),
			   row_of(t->stores, t->by.store, NULL), t->sums };

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		add(rows[i], s->cost, cost);
		add(rows[i], "by_hq", s->is_new ? by_hq : 0);
	}
	add(rows[0], "receipts", s->is_new);
	add(rows[1], "receipts", s->is_new);
}

static void add_sale(struct rule_trial *t, const struct side *s, const Trib__V1__Sale *b)
{
	for (size_t i = 0; i < b->n_discounts; i++) {
		const Trib__V1__Discount *d = b->discounts[i];

		add_cost(t, s, d->rule, d->amount, sold_by_hq(d, d->amount));
	}
	if (b->paid_by_points > 0)
		add_cost(t, s, "points_pay", b->paid_by_points, 0);
	add(t->sums, s->payable, sold_due(b));
	add(t->sums, s->points, b->points_earned);
}

static void add_top_up(struct rule_trial *t, const struct side *s, const Trib__V1__TopUp *b)
{
	for (size_t i = 0; i < b->n_gives; i++) {
		if (b->gives[i]->bonus > 0)
			add_cost(t, s, b->gives[i]->rule, b->gives[i]->bonus, 0);
		add(t->sums, s->points, b->gives[i]->points);
	}
}

bool rule_trial_add(struct rule_trial *t, const char *base64)
{
	uint8_t *bytes;
	const Trib__V1__Entry *e = NULL;
	Trib__V1__TopUp top_up;
	Trib__V1__Sale sale;
	size_t len;

	arena_reset(&t->arena);
	bytes = arena_alloc(&t->arena, ENTRY_MAX_BYTES);
	if (base64 != NULL && bytes != NULL &&
	    sodium_base642bin(bytes, ENTRY_MAX_BYTES, base64, strlen(base64), "\n", &len, NULL,
			      sodium_base64_VARIANT_ORIGINAL) == 0)
		e = trib__v1__entry__unpack(&t->arena.allocator, len, bytes);
	if (e == NULL)
		return false;
	if (e->business_day < t->since || e->business_day > t->until)
		return true;
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE &&
	    reprice_sale(&t->by, e, &t->arena, &sale) == 0) {
		add_sale(t, &booked, e->sale);
		add_sale(t, &tried, &sale);
		add(t->sums, "priced_by_till", sold_is_priced_by_till(&sale));
	} else if (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP &&
		   reprice_top_up(&t->by, e, &t->arena, &top_up) == 0) {
		add_top_up(t, &booked, e->top_up);
		add_top_up(t, &tried, &top_up);
	} else {
		return false;
	}
	add(t->sums, "receipts", 1);
	add(row_of(t->stores, t->by.store, NULL), "receipts", 1);
	return true;
}

static json_t *list_of(json_t *rows)
{
	json_t *list = json_array();

	for (void *at = json_object_iter(rows); at != NULL; at = json_object_iter_next(rows, at))
		json_array_append(list, json_object_iter_value(at));
	return list;
}

json_t *rule_trial_sums(struct rule_trial *t)
{
	json_object_set_new(t->sums, "by_rule", list_of(t->rules));
	json_object_set_new(t->sums, "by_store", list_of(t->stores));
	return t->sums;
}

json_t *rule_trial_cells(const struct rule_trial *t)
{
	return list_of(t->cells);
}

int rule_trial_init(struct rule_trial *t, const struct rule_file *file, int32_t since,
		    int32_t until)
{
	*t = (struct rule_trial){ .since = since, .until = until, .by.rules = file->set };
	for (size_t i = 0; i < file->n_defs + file->set->n_top_ups; i++)
		t->asks_customer |= file->defs[i].birthday > 0 || file->defs[i].first_purchase > 0;
	t->by.book = t->book = rule_file_book(file, 1);
	t->ignores_budgets = t->book != NULL && rule_book_budget_everys(t->book) != 0;
	arena_init(&t->arena, malloc(ARENA_BYTES), ARENA_BYTES);
	t->sums = json_pack("{s:i, s:i, s:i, s:i, s:i, s:i, s:i, s:i, s:i}", "receipts", 0,
			    "priced_by_till", 0, booked.cost, 0, tried.cost, 0, "by_hq", 0,
			    booked.payable, 0, tried.payable, 0, booked.points, 0, tried.points, 0);
	t->rules = json_object();
	t->stores = json_object();
	t->cells = json_object();
	return t->book != NULL && t->arena.base != NULL && t->sums != NULL ? 0 : ERR_FULL;
}

void rule_trial_finish(struct rule_trial *t)
{
	json_decref(t->sums);
	json_decref(t->rules);
	json_decref(t->stores);
	json_decref(t->cells);
	free(t->arena.base);
	free(t->book);
}
