/* Admin API: the stores' business days. Called by gate.c. schema/finance/days.sql defines their
 * states. */
#include <stdio.h>
#include <string.h>

#include "common/io/date.h"
#include "common/io/order_name.h"
#include "hq/api/routes.h"
#include "hq/io/db/sqljson.h"
#include "hq/api/finance/days.sql.h"

static void on_changed(struct call *c, const PGresult *rows)
{
	(void)rows;
	call_query_row(c, via_reader, STATEMENT(show_day), call_reply_row);
}

void call_explain_day(struct call *c)
{
	call_query_row(c, via_finance, STATEMENT(explain_day), on_changed);
}

/* ---- a till's list ---- */

static bool refuse_order(struct call *c, size_t i, const char *field, const char *zh,
			 const char *en)
{
	char param[BODY_PARAM_BYTES];

	snprintf(param, sizeof(param), "orders[%zu].%s", i, field);
	call_refuse(c, CODE_BAD_VALUE, param, zh, en);
	return false;
}

static int verb_of(const json_t *order)
{
	static const char *const verbs[] = { "top_up", "sale", "refund", "redemption" };
	int i = 0;

	while (strcmp(verbs[i], json_string_value(json_object_get(order, "verb"))) != 0)
		i++;
	return ORDER_TOP_UP + i;
}

/* Add the i-th order to `all`, under its verb and name. False: the request has been answered. */
static bool add_order(struct call *c, size_t i, int32_t day, json_t *all)
{
	const json_t *order = json_array_get(call_json(c, "orders"), i);
	const char *number = json_string_value(json_object_get(order, "order_no"));
	const char *date = json_string_value(json_object_get(order, "day"));
	uint32_t lane = (uint32_t)json_integer_value(json_object_get(order, "lane"));
	char name[ORDER_NAME_BYTES], key[ORDER_NAME_BYTES + 16];

	snprintf(name, sizeof(name), "%s", number);
	if (date != NULL && (lane == 0 || date_parse(date, &day) < 0))
		return refuse_order(c, i, "day", "须同时给出收银台", "needs a lane");
	if (lane != 0 && order_name_make(number, lane, day, name) < 0)
		return refuse_order(c, i, "order_no", "作为每天重新编号的订单号过长",
				    "is too long for a number that starts anew each day");
	snprintf(key, sizeof(key), "%d %s", verb_of(order), name);
	if (json_object_get(all, key) != NULL)
		return refuse_order(c, i, "order_no", "在清单中重复", "is in the list twice");
	sqljson_set(all, json_pack("{s:{s:i, s:s, s:O}}", key, "verb", verb_of(order), "name", name,
				   "amount", json_object_get(order, "amount")));
	return true;
}

void call_compare_day(struct call *c)
{
	int32_t day = call_day(c, "day", 0);
	json_t *all = json_object();

	call_set(c, "named_orders", all);
	for (size_t i = 0; i < json_array_size(call_json(c, "orders")); i++) {
		if (!add_order(c, i, day, all))
			return;
	}
	call_query_row(c, via_finance, STATEMENT(compare_day), on_changed);
}
