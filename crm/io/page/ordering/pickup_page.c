/* The page on which a customer chooses the time of an order for later; declared in checkout.h. The host judges that
 * time again, so this page only spares the customer a refusal. */
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/io/json_text.h"
#include "crm/io/page/ordering/checkout.h"

#define DAY_MIN 1440
#define SLOTS_PER_DAY (DAY_MIN / PICKUP_SLOT_MIN)
#define DAYS_SHOWN 5
#define PERIODS 3

enum slot_state {
	SLOT_NONE,
	SLOT_FULL,
	SLOT_FREE
};

static const json_t *days_of(const struct page_request *r)
{
	return json_object_get(r->kept, "days");
}

/* The minutes since 1970 at which the store's calendar day begins, so many days from today. */
static int64_t midnight_of(const struct page_request *r, int day)
{
	return json_integer_value(
		json_array_get(json_object_get(days_of(r), "midnights"), (size_t)day));
}

/* The minutes since the beginning of today, on the store's clock. */
static int64_t minute_of(const struct page_request *r, int64_t at_min)
{
	int day = 0;

	while (day < ONLINE_ORDER_MAX_DAYS && midnight_of(r, day + 1) <= at_min)
		day++;
	return day * DAY_MIN + at_min - midnight_of(r, day);
}

bool pickup_is_today(const struct page_request *r, int64_t at_ms)
{
	int64_t shift = DAY_MIN - page_int(r->menu->store, "cutoff_min");

	return (minute_of(r, at_ms / 60000) + shift) / DAY_MIN ==
	       (minute_of(r, page_int(days_of(r), "now")) + shift) / DAY_MIN;
}

static struct html_number day_text(const struct page_request *r, int day)
{
	static const char *const weekdays[][2] = { { "周日", "Sun" }, { "周一", "Mon" },
						   { "周二", "Tue" }, { "周三", "Wed" },
						   { "周四", "Thu" }, { "周五", "Fri" },
						   { "周六", "Sat" } };
	time_t at = (time_t)(page_int(days_of(r), "today") + day) * 86400;
	struct html_number text;
	struct tm tm;

	(void)gmtime_r(&at, &tm);
	if (day < 2)
		snprintf(text.text, sizeof(text.text), "%s",
			 day == 0 ? tr(r, "今天", "Today") : tr(r, "明天", "Tomorrow"));
	else
		snprintf(text.text, sizeof(text.text), "%s %d/%d",
			 weekdays[tm.tm_wday][r->is_english], tm.tm_mon + 1, tm.tm_mday);
	return text;
}

static struct html_number clock_text(int64_t minute)
{
	struct html_number text;

	snprintf(text.text, sizeof(text.text), "%02d:%02d", (int)(minute % DAY_MIN / 60),
		 (int)(minute % 60));
	return text;
}

struct html_number pickup_time_text(const struct page_request *r, int64_t at_ms)
{
	int64_t minute = minute_of(r, at_ms / 60000);
	struct html_number text;

	if (minute < DAY_MIN)
		return clock_text(minute > 0 ? minute : 0);
	snprintf(text.text, sizeof(text.text), "%.20s %.5s",
		 day_text(r, (int)(minute / DAY_MIN)).text, clock_text(minute).text);
	return text;
}

/* ---- slots ---- */

static int64_t time_of_slot(const struct page_request *r, int day, int slot)
{
	return midnight_of(r, day) + slot * PICKUP_SLOT_MIN;
}

static struct html_number number_of_slot(const struct page_request *r, int day, int slot)
{
	struct html_number text;

	snprintf(text.text, sizeof(text.text), "%lld",
		 (long long)time_of_slot(r, day, slot) / PICKUP_SLOT_MIN);
	return text;
}

/* The customer gets two minutes to confirm a time that is only just possible. */
static enum slot_state state_of(const struct page_request *r, int day, int slot)
{
	const json_t *store = r->menu->store;
	int32_t prepare_min = (int32_t)page_int(store, "prepare_min");
	int64_t at = time_of_slot(r, day, slot), lead_min = INT64_C(60) * r->cart->lead_hours;
	int64_t local = (page_int(days_of(r), "today") + day) * DAY_MIN + slot * PICKUP_SLOT_MIN;
	uint16_t hours[14];

	for (size_t i = 0; i < 14; i++)
		hours[i] = (uint16_t)json_integer_value(
			json_array_get(json_object_get(store, "hours"), i));
	if (at < page_int(days_of(r), "now") + 2 +
			    (lead_min > prepare_min ? lead_min : prepare_min) ||
	    !pickup_is_within_hours(hours, local, prepare_min))
		return SLOT_NONE;
	if (pickup_is_today(r, at * 60000) ?
		    json_is_true(json_object_get(days_of(r), "is_paused")) :
		    r->access != ACCESS_ACCOUNT)
		return SLOT_NONE;
	return json_object_get(json_object_get(days_of(r), "full"),
			       number_of_slot(r, day, slot).text) != NULL ?
		       SLOT_FULL :
		       SLOT_FREE;
}

static int period_of(int slot)
{
	return (slot * PICKUP_SLOT_MIN >= 12 * 60) + (slot * PICKUP_SLOT_MIN >= 18 * 60);
}

/* The first free slot of a day's period, or of the whole day if `period` is below 0. Below 0: there is none. */
static int first_free(const struct page_request *r, int day, int period)
{
	for (int slot = 0; slot < SLOTS_PER_DAY; slot++) {
		if ((period < 0 || period_of(slot) == period) &&
		    state_of(r, day, slot) == SLOT_FREE)
			return slot;
	}
	return -1;
}

/* ---- the page ---- */

static int asked_number(const struct page_request *r, const char *name, int most)
{
	const char *text = http_query(r->req, name);

	return text != NULL && page_is_digits(text, 1, 2) && atoi(text) <= most ? atoi(text) : -1;
}

static void add_chip(struct page_request *r, const char *text, int day, int period, bool is_shown)
{
	char query[32];

	if (day >= 0 && first_free(r, day, period) < 0) {
		html(r, "<span class=\"chip out\">%s</span>", text);
		return;
	}
	snprintf(query, sizeof(query), day < 0 ? "&more" : "&day=%d&period=%d", day, period);
	html(r, "<a class=\"chip requote\"%s href=\"", is_shown ? " aria-current=true" : "");
	checkout_add_path(r, "at", "choose");
	html(r, "%s\">%s</a>", query, text);
}

static void add_days(struct page_request *r, int first, int shown)
{
	int from = first > 0 ? first - 1 : 0, to = from + DAYS_SHOWN;
	bool is_all = http_has_query(r->req, "more") || shown >= to;

	if (r->access != ACCESS_ACCOUNT) /* a business day may last beyond midnight */
		to = 1 + (first_free(r, 1, -1) >= 0);
	else if (is_all || to > ONLINE_ORDER_MAX_DAYS)
		to = ONLINE_ORDER_MAX_DAYS + 1;
	html(r, "<div class=options role=group aria-labelledby=days><small id=days>%s</small>",
	     tr(r, "日期", "Day"));
	for (int day = from; day < to; day++)
		add_chip(r, day_text(r, day).text, day, -1, day == shown);
	if (r->access == ACCESS_ACCOUNT && to <= ONLINE_ORDER_MAX_DAYS)
		add_chip(r, tr(r, "更多日期", "More days"), -1, -1, false);
	html(r, "</div>");
}

static void add_times(struct page_request *r, int day, int period)
{
	const char *const periods[PERIODS] = { tr(r, "上午", "Morning"), tr(r, "下午", "Afternoon"),
					       tr(r, "晚上", "Evening") };
	int first = first_free(r, day, period);

	html(r,
	     "<div class=options role=group aria-labelledby=periods><small id=periods>%s</small>",
	     tr(r, "时段", "Part of the day"));
	for (int i = 0; i < PERIODS; i++)
		add_chip(r, periods[i], day, i, i == period);
	html(r, "</div><fieldset class=options><legend>%s</legend>", tr(r, "时间", "Time"));
	for (int slot = 0; slot < SLOTS_PER_DAY; slot++) {
		enum slot_state state = period_of(slot) == period ? state_of(r, day, slot) :
								    SLOT_NONE;

		if (state != SLOT_NONE)
			html(r,
			     "<label><input type=radio name=at value=%s required%s><span>%s%s</span></label>",
			     number_of_slot(r, day, slot).text,
			     state == SLOT_FULL ? " disabled" :
			     slot == first      ? " checked" :
						  "",
			     clock_text(slot * PICKUP_SLOT_MIN).text,
			     state == SLOT_FULL ? tr(r, " 约满", " full") : "");
	}
	html(r, "</fieldset>");
}

static void add_form(struct page_request *r, int first)
{
	int day = asked_number(r, "day", ONLINE_ORDER_MAX_DAYS),
	    period = asked_number(r, "period", PERIODS - 1);

	if (day < 0 || first_free(r, day, -1) < 0)
		day = first;
	if (period < 0 || first_free(r, day, period) < 0)
		period = period_of(first_free(r, day, -1));
	html(r, "<form action=/checkout><section>");
	if (json_object_get(r->kept, "gift") != NULL)
		html(r, "<input type=hidden name=gift value=\"%s\">", json_text(r->kept, "gift"));
	add_days(r, first, day);
	add_times(r, day, period);
	html(r, "</section><small class=terms>%s</small><div class=bar><b class=total>",
	     tr(r, "开始制作前可取消，全额退回。限时段优惠不适用于预约单。",
		"You can cancel until the store starts. Offers for certain hours do not apply."));
	if (json_object_get(r->kept, "gift") == NULL)
		html_figure(r, html_fen(r->cart->amount).text);
	html(r, "<small>%s · %s</small></b><button class=button>%s</button></div></form>",
	     day_text(r, day).text, r->menu->name, tr(r, "去结算", "Continue"));
	r->frame.has_button_bar = true;
}

static const char *why_no_times(const struct page_request *r)
{
	if (r->access == ACCESS_ACCOUNT)
		return tr(
			r, "未来 30 天内没有可预约的时间。请换一家门店，或联系门店。",
			"No time is free in the next 30 days. Choose another store, or call this one.");
	if (r->cart->lead_hours > 0)
		return tr(
			r,
			"有商品须提前预订，今天来不及了。请登录会员后预约以后的日期，或去掉该商品。",
			"An article needs more notice than today has left. Sign in for a later day, or remove it.");
	if (json_is_true(json_object_get(days_of(r), "is_paused")))
		return order_reason_text(r, "paused");
	return tr(r, "今天已没有可预约的时间。会员登录后可预约以后的日期，购物袋会保留。",
		  "No time is left today. Members can order for later days, and your bag stays.");
}

static void add_no_times(struct page_request *r)
{
	bool is_member = r->access == ACCESS_ACCOUNT;

	html_empty(r, ICON_CLOCK, why_no_times(r));
	html(r, "<a class=button href=\"%s\">%s</a>", is_member ? "/menu/stores" : "/",
	     is_member ? tr(r, "换一家门店", "Another store") : tr(r, "会员登录", "Sign in"));
}

void pickup_show_times(struct page_request *r)
{
	bool is_gift = json_object_get(r->kept, "gift") != NULL;
	int first = 0;

	while (first <= ONLINE_ORDER_MAX_DAYS && first_free(r, first, -1) < 0)
		first++;
	html(r, "<section class=list>");
	for (size_t i = 0; i < r->cart->n_lines; i++) {
		const struct menu_cart_line *l = &r->cart->lines[i];

		html(r, "<div class=row>");
		cart_add_line(r, l, is_gift);
		if (!is_gift)
			cart_add_stepper(r, l);
		html(r, "<b class=sum>%s</b></div>", html_fen(l->unit_price * l->qty).text);
	}
	if (r->menu->is_open && r->cart->lead_hours == 0) {
		html(r, "<a class=\"row more\" href=\"");
		checkout_add_path(r, "at", NULL);
		html(r, "&amp;later=0\"><span class=grow>%s</span></a>",
		     tr(r, "改为现在取", "Order for now instead"));
	}
	html(r, "</section>");
	if (first <= ONLINE_ORDER_MAX_DAYS)
		add_form(r, first);
	else
		add_no_times(r);
	cart_add_form(r, strcmp(json_text(r->kept, "at"), "choose") == 0 ? "/checkout?at=choose" :
									   "/checkout");
	r->frame.link = "/menu";
	r->frame.link_text = tr(r, "继续点单", "Menu");
	page_reply(r, tr(r, "预约取货", "Choose a time"));
}
