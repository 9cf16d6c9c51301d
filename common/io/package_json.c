#include "common/io/package_json.h"

#include <stdlib.h>

#include "common/core/till/coupon.h"
#include "common/core/till/issued_lot.h"
#include "common/core/till/package.h"
#include "common/io/date.h"
#include "common/io/xalloc.h"

json_t *package_txn(int64_t lot, const char *store)
{
	char txn[TXN_TEXT_BYTES];

	if (lot_is_issued(lot))
		issued_lot_txn(lot, txn);
	else if (store[0] != '\0')
		txn_format(store, holder_incarnation(lot_holder(lot)),
			   (uint64_t)(lot & LOT_SEQ_MAX), txn);
	else
		return json_null();
	return json_string(txn);
}

static json_t *txn_json(const struct item_sum *x, const struct package_reader *by)
{
	const char *store = x->other != NULL ? x->other->issuer_store : "";

	return package_txn(x->terms->lot, x->terms->issuer == by->node ? by->store : store);
}

static json_t *day_json(int32_t day)
{
	char text[DATE_TEXT_BYTES];

	if (day == LOT_NEVER)
		return json_null();
	date_format(day, text);
	return json_string(text);
}

static json_t *package_json(const struct item_sum *x, const struct package_reader *by)
{
	const struct slice *s = x->terms;
	const struct lot_record *r = lot_records_find(by->records, by->n_records, s->lot);
	const Trib__V1__Package *p = package_find(by->rules, s->item.id);
	int32_t back = pauses_next_served(pauses_of_package(by->paused, s->lot), by->today);
	int64_t paid = s->issued_principal, bonus = s->issued_bonus, per_use = s->item.per_use;
	json_t *o = xcheck(
		json_pack("{s:s, s:s, s:o, s:o, s:I, s:I, s:I, s:I, s:o, s:{s:I, s:I}}", "package",
			  s->item.id, "name", p != NULL ? p->name : s->item.id, "lot",
			  json_sprintf("%lld", (long long)s->lot), "txn", txn_json(x, by), "uses",
			  (json_int_t)((paid + bonus) / per_use), "uses_left",
			  (json_int_t)(x->left / per_use), "available_here",
			  (json_int_t)(x->here / per_use), "list", (json_int_t)per_use, "last_day",
			  day_json(pauses_package_last_day(by->paused, s)), "refund", "customer",
			  (json_int_t)lot_due_now(r, paid, bonus, x->left, false), "merchant",
			  (json_int_t)lot_due_now(r, paid, bonus, x->left, true)));

	if (back > by->today)
		(void)json_object_set_new(o, "paused_until", day_json(back - 1));
	if (p != NULL && p->sku != NULL)
		(void)json_object_set_new(o, "sku", json_string(p->sku));
	if (x->other != NULL && x->left > x->here)
		(void)json_object_set_new(o, "holder", json_string(x->other->holder));
	return o;
}

static int compare(const void *a, const void *b)
{
	const struct item_sum *x = a, *y = b;

	return item_is_sooner(y->terms, x->terms) - item_is_sooner(x->terms, y->terms);
}

/* List the lots of a unit that have something left, and do not end before `day`. The list is static. */
static size_t list_lots(const struct account *a, int32_t unit, int32_t day,
			const struct item_sum **ret)
{
	static struct item_sum all[ACCOUNT_MAX_SLICES + ACCOUNT_MAX_ITEM_LOTS + 1];
	size_t n = 0;

	for (uint32_t at = 0; items_next(a, &at, &all[n]);)
		n += all[n].terms->unit == unit && all[n].left > 0 &&
		     all[n].terms->item.last_day >= day;
	qsort(all, n, sizeof(all[0]), compare);
	*ret = all;
	return n < ITEMS_LISTED ? n : ITEMS_LISTED;
}

json_t *packages_json(const struct account *a, const struct package_reader *by)
{
	const struct item_sum *all;
	size_t n = list_lots(a, TRIB__V1__UNIT__UNIT_VALUE, INT32_MIN, &all);
	json_t *list = json_array();

	for (size_t i = 0; i < n; i++)
		(void)json_array_append_new(list, package_json(&all[i], by));
	return list;
}

json_t *coupon_json(int64_t lot, const char *rule, int32_t last_day)
{
	return json_pack("{s:s, s:o, s:o}", "rule", rule, "lot",
			 json_sprintf("%lld", (long long)lot), "last_day", day_json(last_day));
}

json_t *coupons_json(const struct account *a, const struct rule_book *book, int32_t today)
{
	const struct item_sum *all;
	size_t n = list_lots(a, TRIB__V1__UNIT__UNIT_USES, today, &all);
	json_t *list = json_array();

	for (const struct item_sum *x = all; x < all + n; x++) {
		if (coupon_rule(book, x->terms->item.id) != NULL)
			(void)json_array_append_new(list,
						    coupon_json(x->terms->lot, x->terms->item.id,
								x->terms->item.last_day));
	}
	return list;
}
