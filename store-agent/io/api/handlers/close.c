/* /v1/days/{}: shows a business day's totals, and closes the day; routes.c calls it. */
#include <stdio.h>
#include <stdlib.h>

#include "common/core/money.h"
#include "common/io/date.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/day_close.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

#define FIGURE_MAX INT64_C(1000000000000000) /* above any day's figures, and exact in a double */

/* Read an order of the list, and name it as order_names.h does. */
static void read_order(struct command_reader *r, struct body_scope *s, struct fingerprint *print,
		       struct day_order *ret)
{
	static const char *const verbs[] = { "top_up", "sale", "refund", "redemption", NULL };
	static const struct body_text bounds = { 1, ORDER_NO_MAX, BODY_PRINTABLE };
	const struct caller *who = &r->call.who;
	int verb = body_word(s, "verb", BODY_REQUIRED, verbs);
	const char *number = body_text(s, "order_no", BODY_REQUIRED, &bounds);
	const char *date = body_text(s, "day", BODY_OPTIONAL, &bounds);
	int64_t lane = body_int(s, "lane", BODY_OPTIONAL, 1, LANE_MAX, 0);
	int32_t day = r->command.close.day;

	ret->amount = body_int(s, "amount", BODY_REQUIRED, 0, AMOUNT_MAX, 0);
	body_end(s);
	if (r->body.code != CODE_OK)
		return;
	ret->verb = (uint8_t)(ORDER_TOP_UP + verb);
	fingerprint_text(print, NULL, "verb", verbs[verb], NULL);
	fingerprint_text(print, NULL, "order_no", number, NULL);
	fingerprint_text(print, NULL, "day", date, NULL);
	fingerprint_int(print, NULL, "lane", lane, 0);
	fingerprint_int(print, NULL, "amount", ret->amount, 0);
	if (lane == 0 && who->has_daily_numbers)
		lane = who->lane;
	if (date != NULL && date_parse(date, &day) < 0)
		body_refuse(s, "day", CODE_BAD_VALUE, "必须是日期，例如 2027-01-31",
			    "must be a date such as 2027-01-31");
	else if (date != NULL && lane == 0)
		body_refuse(s, "lane", CODE_MISSING_FIELD, "lane 和 day 须同时填写",
			    "lane and day name an order together");
	else if (lane == 0)
		snprintf(ret->name, sizeof(ret->name), "%s", number);
	else if (order_name_make(number, (uint32_t)lane, day, ret->name) < 0)
		body_refuse(s, "order_no", CODE_BAD_VALUE, "超过了每日重新编号的订单号的长度上限",
			    "is too long for a number that starts anew each day");
}

static void refuse_twice(struct body_scope *pos, const struct day_order *o)
{
	BODY_REFUSEF(pos, "orders", CODE_BAD_VALUE, "订单重复：%s %s", "has the %s %s twice",
		     agent_verb_name((enum agent_verb)o->verb), o->name);
}

/* An empty list says that the till had no order. */
static void read_orders(struct command_reader *r, struct body_scope *pos)
{
	struct body_scope orders, order;
	struct fingerprint_array all;
	struct fingerprint print;
	size_t n = body_array(pos, "orders", BODY_OPTIONAL, 0, DAY_LIST_MAX, &orders);

	if (!json_is_array(json_object_get(pos->value, "orders")))
		return;
	r->listed = xcalloc(n + 1, sizeof(*r->listed));
	fingerprint_array_init(&all);
	for (size_t i = 0; i < n && body_item(&orders, i, &order); i++) {
		fingerprint_init(&print, AGENT_VERB_CLOSE_DAY);
		read_order(r, &order, &print, &r->listed[i]);
		fingerprint_array_add(&all, &print);
	}
	fingerprint_array_final(&all, &r->print, "orders");
	qsort(r->listed, n, sizeof(*r->listed), day_order_compare);
	for (size_t i = 1; i < n && r->body.code == CODE_OK; i++) {
		if (day_order_compare(&r->listed[i - 1], &r->listed[i]) == 0)
			refuse_twice(pos, &r->listed[i]);
	}
	r->command.close.listed = (struct day_orders){ r->listed, n };
}

/* Read "pos": the till's own figures of the day. */
static void read_pos(struct command_reader *r)
{
	struct agent_command *c = &r->command;
	struct body_scope pos;

	if (!body_object(&r->body.top, "pos", BODY_OPTIONAL, &pos))
		return;
	/* CR1: the answer to figures that differ would list the orders of other lanes. */
	if (r->call.who.is_for_online)
		body_refuse(&r->body.top, "pos", CODE_BAD_VALUE, "线上收银台不上报对账数据",
			    "a lane for online reports no figures");
	c->close.stored_value = command_int(r, &pos, "stored_value", BODY_OPTIONAL, -FIGURE_MAX,
					    FIGURE_MAX, INT64_MIN);
	c->close.has_stored_value = c->close.stored_value != INT64_MIN;
	c->close.count = command_int(r, &pos, "count", BODY_OPTIONAL, 0, FIGURE_MAX, -1);
	c->close.has_count = c->close.count >= 0;
	read_orders(r, &pos);
	body_end(&pos);
}

static void read_day(struct command_reader *r)
{
	const char *day = r->call.match.arg[0];

	fingerprint_text(&r->print, NULL, "day", day, NULL);
	if (date_parse(day, &r->command.close.day) < 0)
		body_refuse(&r->body.top, "day", CODE_BAD_VALUE,
			    "必须是 1970-01-01 起的日期，例如 2027-01-31",
			    "must be a date from 1970-01-01 on, such as 2027-01-31");
}

void handle_day(struct call *call)
{
	struct command_reader *r = command_begin(call, AGENT_VERB_CLOSE_DAY, NULL);

	read_day(r);
	if (call_body_failed(call, &r->body))
		command_destroy(r);
	else
		day_close_read_day(call->store, r);
}

void handle_close_day(struct call *call)
{
	struct command_reader *r = command_begin(call, AGENT_VERB_CLOSE_DAY, day_close_answer);

	read_day(r);
	read_pos(r);
	/* It does not change what is sealed, so it is not in the fingerprint. */
	r->command.close.is_early = body_bool(&r->body.top, "early", BODY_OPTIONAL, false);
	command_finish(r);
}
