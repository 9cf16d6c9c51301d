#include "store-agent/io/api/quotes.h"

#include <string.h>

#include "common/core/ledger/sold.h"

void quotes_finish(struct quotes *q)
{
	for (size_t i = 0; i < QUOTES_KEPT; i++)
		json_decref(q->list[i].off);
	memset(q, 0, sizeof(*q));
}

static json_t *off_by_rule(const Trib__V1__Sale *b)
{
	json_t *off = json_object();

	for (size_t i = 0; i < b->n_discounts; i++)
		json_object_set_new(off, b->discounts[i]->rule,
				    json_integer(b->discounts[i]->amount));
	if (b->paid_by_points > 0)
		json_object_set_new(off, "points_pay", json_integer(b->paid_by_points));
	return off;
}

void quotes_keep(struct quotes *q, const struct account *a, const Trib__V1__Sale *priced)
{
	struct quote *x = &q->list[q->n++ % QUOTES_KEPT];

	json_decref(x->off);
	*x = (struct quote){ .list_amount = priced->list_amount,
			     .payable = sold_due(priced),
			     .off = off_by_rule(priced) };
	memcpy(x->account, a->id, ACCOUNT_ID_BYTES);
}

static json_t *changes(json_t *before, const Trib__V1__Sale *priced)
{
	json_t *list = json_array(), *after = off_by_rule(priced), *all = json_copy(before), *v;
	const char *rule;

	json_object_update(all, after);
	json_object_foreach(all, rule, v)
	{
		json_int_t was = json_integer_value(json_object_get(before, rule));
		json_int_t now = json_integer_value(json_object_get(after, rule));

		if (was != now)
			json_array_append_new(list, json_pack("{s:s, s:I, s:I}", "rule", rule,
							      "was", was, "now", now));
	}
	json_decref(all);
	json_decref(after);
	return list;
}

void quotes_explain_change(const struct quotes *q, const struct account *a,
			   const Trib__V1__Sale *priced, int64_t expected, json_t *facts)
{
	json_t *list = json_array();

	for (size_t i = 0; i < priced->n_discounts; i++) {
		const Trib__V1__Discount *d = priced->discounts[i];

		json_array_append_new(list, json_pack("{s:s, s:I}", "rule", d->rule, "amount",
						      (json_int_t)d->amount));
	}
	json_object_set_new(facts, "discounts", list);
	for (size_t age = 1; age <= q->n && age <= QUOTES_KEPT; age++) {
		const struct quote *x = &q->list[(q->n - age) % QUOTES_KEPT];

		if (x->payable == expected && x->list_amount == priced->list_amount &&
		    memcmp(x->account, a->id, ACCOUNT_ID_BYTES) == 0) {
			json_object_set_new(facts, "changed", changes(x->off, priced));
			return;
		}
	}
}
