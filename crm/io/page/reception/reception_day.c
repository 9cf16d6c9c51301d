/* The reception's first page: a day by employee, from which staff book, mark an arrival, and go to the counter.
 * schema/service/crm_day_table.sql lays the table out. */
#include <string.h>

#include "common/io/json_text.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/page/appointments/booking.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/reception/reception.h"
#include "crm/io/providers/provider.h"
#include "crm/io/page/reception/reception_day.sql.h"

#define ORIGIN_BYTES 100
#define SHORT_NAME_BYTES 25

static bool has(const json_t *object, const char *field)
{
	return json_is_true(json_object_get(object, field));
}

static bool is_in_state(const json_t *item, const char *state)
{
	return strcmp(json_text(item, "state"), state) == 0;
}

/* ---- the counter ---- */

static bool is_origin(const char *text)
{
	const char *host;

	if (strncmp(text, "http://", 7) != 0 && strncmp(text, "https://", 8) != 0)
		return false;
	host = strchr(text, '/') + 2;
	return strlen(text) < ORIGIN_BYTES && host[0] != '\0' &&
	       host[strspn(host, "abcdefghijklmnopqrstuvwxyz0123456789.-_:[]")] == '\0';
}

/* The counter's link names its address. Any other site could do so too, so staff confirm a new one. */
static void offer_counter(struct page_request *r)
{
	const char *named = http_query(r->req, "counter");

	if (named == NULL || !is_origin(named) || strcmp(named, reception_get(r, "counter")) == 0)
		return;
	html(r,
	     tr(r, "<section><p>%s 是本店收银端的地址吗？关联后，顾客到店即可一键开单。</p>",
		"<section><p>Is %s your counter? Once it is linked, one tap opens an appointment there.</p>"),
	     named);
	html_button(r, "/reception/counter", "counter", named,
		    tr(r, "关联收银端", "Link this counter"));
	html(r, "</section>");
}

static void on_counter_set(struct page_request *r, const PGresult *rows)
{
	(void)rows;
	page_redirect(r, "/reception?saved");
}

void reception_set_counter(struct page_request *r)
{
	char origin[ORIGIN_BYTES];

	if (page_field(r, "counter", origin, sizeof(origin)) && is_origin(origin))
		page_query(r, set_counter_sql, 2,
			   (const char *const[]){ reception_get(r, "id"), origin }, on_counter_set);
	else
		page_refuse(r, 400, "这不是收银端的地址。", "This is no address of a counter.");
}

/* counter/src/sell/appointment.js reads the arguments. */
static void add_counter_link(struct page_request *r, const json_t *item)
{
	static const char *const names[] = { "account", "service", "sku", "resource", NULL };

	html(r, "<a class=button target=counter href=\"%s/#/sell?appointment=%s",
	     reception_get(r, "counter"), json_text(item, "id"));
	for (const char *const *name = names; *name != NULL; name++) {
		if (json_text(item, *name)[0] != '\0')
			html_argument(r, *name, json_text(item, *name));
	}
	html(r, "\">%s</a>", tr(r, "开单", "Charge"));
}

/* ---- an appointment ---- */

void reception_add_next_step(struct page_request *r, const json_t *item)
{
	if (is_in_state(item, "arrived") && reception_get(r, "counter")[0] != '\0')
		add_counter_link(r, item);
	else if (is_in_state(item, "booked") && has(item, "is_due") && !booking_is_time_off(item))
		html(r, "<button class=minor form=arrival name=id value=\"%s\">%s</button>",
		     json_text(item, "id"), tr(r, "到店", "Is here"));
}

void reception_add_arrival_form(struct page_request *r, const char *back)
{
	html(r,
	     "<form id=arrival method=post action=/reception/mark><input type=hidden name=csrf value=\"%s\">"
	     "<input type=hidden name=state value=arrived><input type=hidden name=back value=\"%s\"></form>",
	     contact_key_hash("csrf", r->cookie).hex, back);
}

void reception_add_short_name(struct page_request *r, const json_t *item)
{
	bool is_member = json_is_string(json_object_get(item, "account"));
	const char *text = json_text(item, is_member ? "name" : "text");
	size_t len = strcspn(text, "+0123456789");
	char name[SHORT_NAME_BYTES] = "";

	while (len >= sizeof(name) || (text[len] & 0xc0) == 0x80) /* within a character */
		len--;
	memcpy(name, text, len);
	if (len > 0 || booking_is_time_off(item))
		html(r, "%s", name);
	else
		html(r, "%s", is_member ? tr(r, "会员", "Member") : tr(r, "散客", "Walk-in"));
}

/* ---- the table ---- */

/* The focus scrolls to the appointment that the query names. */
static void begin_taken(struct page_request *r, const json_t *page, const json_t *cell,
			const char *class)
{
	const char *id = json_text(cell, "id"), *named = reception_query_number(r, "id");

	html(r, " class=\"taken %s\"><div><a href=\"/reception/list?day=%s&amp;id=%s\"%s>", class,
	     json_text(page, "day"), id,
	     named != NULL && strcmp(named, id) == 0 ? " autofocus" : "");
}

static void add_time_off(struct page_request *r, const json_t *page, const json_t *cell,
			 const json_t *item)
{
	begin_taken(r, page, cell, "off");
	html(r, "<b>%s</b><small>%s</small></a></div>", booking_service(r, item),
	     json_text(item, "time"));
}

static void add_appointment(struct page_request *r, const json_t *page, const json_t *cell,
			    const json_t *item)
{
	bool is_late = is_in_state(item, "booked") && has(item, "has_begun");
	const char *state = is_in_state(item, "booked") ? "" : booking_state(r, item);

	begin_taken(r, page, cell, is_late ? "late" : json_text(item, "state"));
	html(r, "<b>");
	reception_add_short_name(r, item);
	html(r, "</b> %s<small>%s %s%s</small></a>", booking_service(r, item),
	     json_text(item, "time"),
	     json_is_string(json_object_get(item, "account")) ? "" : tr(r, "散客 ", "Walk-in "),
	     is_late ? tr(r, "未到", "Late") : state);
	reception_add_next_step(r, item);
	html(r, "</div>");
}

static void add_booking_address(struct page_request *r, const json_t *page, const json_t *cell,
				const char *time)
{
	html(r, "href=\"/reception/book?day=%s&amp;time=%s", json_text(page, "day"), time);
	html_argument(r, "resource", json_text(cell, "resource"));
	html(r, "\"");
}

static void add_class(struct page_request *r, const json_t *page, const json_t *cell,
		      const char *time)
{
	begin_taken(r, page, cell, "");
	html(r,
	     tr(r, "<b>已约 %s/%s</b><small class=more>%s 已到 %s · 名单</small></a>",
		"<b>%s of %s booked</b><small class=more>%s · %s here</small></a>"),
	     html_count(cell, "n_taken").text, html_count(cell, "seats").text, time,
	     html_count(cell, "n_arrived").text);
	if (page_int(cell, "n_taken") < page_int(cell, "seats")) {
		html(r, "<a class=\"button minor\" ");
		add_booking_address(r, page, cell, time);
		html(r, ">%s</a>", tr(r, "加人", "Add"));
	}
	html(r, "</div>");
}

static void add_cell(struct page_request *r, const json_t *page, const json_t *cell,
		     const char *time)
{
	html(r, "<td rowspan=%s", html_count(cell, "n_rows").text);
	if (json_object_get(cell, "item") != NULL) {
		const json_t *item = json_array_get(json_object_get(page, "items"),
						    (size_t)page_int(cell, "item"));

		(booking_is_time_off(item) ? add_time_off : add_appointment)(r, page, cell, item);
	} else if (page_int(cell, "n_taken") > 0) {
		add_class(r, page, cell, time);
	} else if (has(cell, "is_free") && json_object_get(cell, "time") != NULL) {
		time = json_text(cell, "time");
		html(r, "><a ");
		add_booking_address(r, page, cell, time);
		html(r, ">+ %s</a>", time);
	} else {
		html(r, "%s>", json_object_get(cell, "is_free") == NULL ? " class=closed" : "");
	}
}

static void add_row(struct page_request *r, const json_t *page, const json_t *row)
{
	const char *time = json_text(row, "time");
	json_t *cell;
	size_t i;

	if (has(row, "is_now"))
		html(r, "<tr><th class=now tabindex=-1%s>%s",
		     reception_query_number(r, "id") == NULL ? " autofocus" : "", time);
	else
		html(r, "<tr><th%s>%s", strstr(time, ":00") == NULL ? " class=between" : "", time);
	json_array_foreach(json_object_get(row, "cells"), i, cell)
	{
		add_cell(r, page, cell, time);
	}
}

static void add_table(struct page_request *r, const json_t *page)
{
	json_t *column, *row;
	size_t i;

	html(r, "<div class=day tabindex=0><table><thead><tr><th>%s", tr(r, "时间", "Time"));
	json_array_foreach(json_object_get(page, "columns"), i, column)
	{
		html(r, tr(r, "<th>%s<small>%s 个预约</small>", "<th>%s<small>%s booked</small>"),
		     json_text(column, "name"), html_count(column, "n_booked").text);
	}
	html(r, "<tbody>");
	json_array_foreach(json_object_get(page, "rows"), i, row)
	{
		add_row(r, page, row);
	}
	html(r, "</table></div>");
	reception_add_arrival_form(r, "table");
}

static void add_tools(struct page_request *r, const json_t *page)
{
	static const char *const weekdays[][2] = { { "周日", "Sun" }, { "周一", "Mon" },
						   { "周二", "Tue" }, { "周三", "Wed" },
						   { "周四", "Thu" }, { "周五", "Fri" },
						   { "周六", "Sat" } };
	const char *day = json_text(page, "day");

	html(r,
	     "<div class=\"chips tools\"><form action=/reception>"
	     "<a href=\"/reception?day=%s\" aria-label=\"%s\">‹</a>"
	     "<input type=date name=day value=\"%s\" aria-label=\"%s\"><button class=minor>%s</button>"
	     "<a href=\"/reception?day=%s\" aria-label=\"%s\">›</a></form>",
	     json_text(page, "day_before"), tr(r, "前一天", "The day before"), day,
	     tr(r, "日期", "Day"), tr(r, "查看", "Show"), json_text(page, "day_after"),
	     tr(r, "后一天", "The day after"));
	html(r,
	     "<a href=/reception>%s</a><a href=\"/reception/list?day=%s\">%s</a>"
	     "<a href=\"/reception/print?day=%s\">%s</a>",
	     tr(r, "今天", "Today"), day, tr(r, "列表", "List"), day, tr(r, "打印", "Print"));
	html(r,
	     tr(r, "<p>%s · 待到店 <b>%s</b> · 已到店 <b>%s</b></div>",
		"<p>%s · <b>%s</b> to come · <b>%s</b> came</div>"),
	     weekdays[page_int(page, "weekday")][r->is_english], html_count(page, "n_awaited").text,
	     html_count(page, "n_arrived").text);
}

static void show_day(struct page_request *r, json_t *page)
{
	offer_counter(r);
	add_tools(r, page);
	if (json_text(page, "conflict_days")[0] != '\0')
		html(r,
		     tr(r, "<p class=note>以下日期有预约与现在的预约设置冲突，请联系顾客：%s</p>",
			"<p class=note>On these days, appointments no longer fit the calendar. "
			"Call the customers: %s</p>"),
		     json_text(page, "conflict_days"));
	if (json_array_size(json_object_get(page, "columns")) > 0)
		add_table(r, page);
	else
		html_empty(r, ICON_CALENDAR,
			   tr(r, "本店这一天不接受预约。",
			      "The store takes no appointments on this day."));
	if (page_int(page, "n_arrived") > 0 && reception_get(r, "counter")[0] == '\0')
		html(r, "<small>%s</small>",
		     tr(r,
			"如需一键开单：在收银端的“设置 › 门店前台”填写本页地址，"
			"再从菜单打开“前台”，点“关联收银端”。",
			"To charge with one tap, enter this page's address in the counter's Settings. "
			"Then open Reception from its menu, and link the counter."));
	reception_reply(r, tr(r, "预约", "Appointments"));
}

static void on_day(struct page_request *r, const PGresult *rows)
{
	reception_add_names(r, rows, show_day);
}

void reception_show_day(struct page_request *r)
{
	page_query(r, day_sql, 4,
		   (const char *const[]){ reception_get(r, "store"), reception_query_day(r),
					  reception_get(r, "who"), r->now },
		   on_day);
}
