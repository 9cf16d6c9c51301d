#include "hq/core/reports/adding.h"

#include <string.h>

#include "common/core/ledger/entry.h"

#define SLOT_MS (5 * 60 * 1000)
#define SLOT_DIGITS 12

const char topic_sales[] = "sales", topic_cashier[] = "cashier", topic_tender[] = "tender",
	   topic_category[] = "category", topic_sku[] = "sku", topic_top_up[] = "top_up",
	   topic_value[] = "value", topic_promotion[] = "promotion", topic_undone[] = "undone",
	   topic_top_up_cancel[] = "top_up_cancel", topic_visit[] = "visit",
	   topic_queued_unpaid[] = "queued_unpaid", topic_opening[] = "opening",
	   topic_merge[] = "merge", topic_number[] = "number", topic_budget[] = "budget",
	   topic_packages[] = "packages", topic_staff[] = "staff",
	   topic_price_change[] = "price_change", topic_walk_ins[] = "walk_ins",
	   topic_shift[] = "shift", topic_shift_cash[] = "shift_cash", topic_stock[] = "stock",
	   topic_stock_note[] = "stock_note", topic_time[] = "time",
	   topic_top_up_time[] = "top_up_time", topic_reward[] = "reward",
	   topic_bought[] = "bought", topic_manual_off[] = "manual_off";

_Static_assert(offsetof(struct report_key, item) + REPORT_ITEM_MAX + 1 == sizeof(struct report_key),
	       "keys are compared as bytes, so they must have no padding");

static struct report_row *row_on(struct adding *a, const char *topic, int32_t store,
				 const char *item, int32_t day)
{
	struct report_key key = { .topic = topic, .store = store, .day = day };

	if (item != NULL && text_is_valid(item, REPORT_ITEM_MAX))
		memcpy(key.item, item, strlen(item));
	if (topic == topic_budget)
		key.day = a->e->business_day;
	key.has_account = topic == topic_visit || topic == topic_opening || topic == topic_merge ||
			  topic == topic_bought;
	if (key.has_account)
		memcpy(key.account, a->e->account.data, ACCOUNT_ID_BYTES);
	return growing_at(a->rows, &key);
}

struct report_row *adding_row(struct adding *a, const char *topic, int32_t store, const char *item)
{
	return row_on(a, topic, store, item, a->x->day);
}

/* The cost of goods counts on the posting day, as the revenue does. */
static void carry(struct adding *a, const char *sku, int64_t qty_milli)
{
	static const char topic[] = "sku_carried";

	row_on(a, topic, a->store, sku, a->x->day)->numbers[4] -= qty_milli;
	row_on(a, topic, a->store, sku, a->x->posting_day)->numbers[4] += qty_milli;
}

/* MC8. HQ refunds top-ups for ONLINE and for closed stores, and SQL keeps only the former. A refund
 * counts for the account of its top-up, which may have been merged since. */
static void add_online_top_up(struct adding *a, int64_t net)
{
	static const char topic[] = "online_top_up";
	const Trib__V1__Entry *of = adding_receipt(a->x, TRIB__V1__ENTRY__BODY_TOP_UP);
	struct report_key key = {
		.topic = topic, .store = a->store, .day = a->x->day, .has_account = true
	};

	memcpy(key.account, (of != NULL ? of : a->e)->account.data, ACCOUNT_ID_BYTES);
	((struct report_row *)growing_at(a->rows, &key))->numbers[1] += net;
}

/* What is due after its posting day also counts on that day, so that a closed month's figure stays. */
static void add_online_order(struct adding *a, const int64_t *numbers)
{
	static const char topic_all[] = "online_orders", topic_prepaid[] = "prepaid";
	const Trib__V1__Entry *of = adding_receipt(a->x, TRIB__V1__ENTRY__BODY_SALE);
	const Trib__V1__Pickup *pickup = (of != NULL ? of : a->e)->pickup;
	char day[6 + 1] = "";

	if (pickup == NULL)
		return;
	adding_add(a, topic_all, NULL, numbers);
	if (pickup->day <= a->x->posting_day)
		return;
	adding_digits(day, 6, (uint64_t)pickup->day);
	row_on(a, topic_prepaid, a->store, day, a->x->posting_day)->numbers[1] +=
		numbers[1] - numbers[2] - numbers[3];
}

void adding_add(struct adding *a, const char *topic, const char *item, const int64_t *numbers)
{
	const struct report_ref own = { a->e->node, a->e->incarnation, a->e->seq };
	struct report_row *row;

	if ((topic == topic_visit || topic == topic_bought) && !a->e->has_account)
		return; /* RR6 */
	if (topic == topic_sales && !a->e->has_account)
		adding_add(a, topic_walk_ins, item, numbers);
	if (topic == topic_sales)
		add_online_order(a, numbers);
	if (topic == topic_sales || topic == topic_top_up) {
		char slot[SLOT_DIGITS + 1] = "";

		adding_digits(slot, SLOT_DIGITS, (uint64_t)(a->e->wall_ms / SLOT_MS));
		adding_add(a, topic == topic_sales ? topic_time : topic_top_up_time, slot, numbers);
	}
	if (topic == topic_top_up && (a->x->is_online || a->e->node == 0))
		add_online_top_up(a, numbers[1] - numbers[3]);
	if (topic == topic_sku && a->x->posting_day > a->x->day)
		carry(a, item, numbers[4]);
	row = adding_row(a, topic, a->store, item);
	if (numbers[0] != 0 && memcmp(&row->counted, &own, sizeof(own)) != 0) {
		row->numbers[0] += numbers[0];
		row->counted = own;
	}
	for (size_t i = 1; i < REPORT_NUMBERS; i++)
		row->numbers[i] += numbers[i];
}

const Trib__V1__Entry *adding_receipt(const struct report_entry *x, Trib__V1__Entry__BodyCase kind)
{
	const Trib__V1__Entry *of = x->related[REPORT_RECEIPT];

	return of != NULL && of->body_case == kind ? of : NULL;
}

char *adding_digits(char *at, size_t width, uint64_t x)
{
	for (size_t i = width; i > 0; i--, x /= 10)
		at[i - 1] = (char)('0' + x % 10);
	return at + width;
}
