#include "crm/io/page/appointments/booking.h"

#include <string.h>

#include "common/io/date.h"
#include "common/io/json_text.h"
#include "crm/io/appointment_errors.h"
#include "crm/io/page/common/html.h"
#include "crm/io/providers/provider.h"

static const char *const wish_fields[] = {
	"id", "store", "service", "resource", "day", "time", NULL
};

json_t *booking_read_wish(const struct page_request *r)
{
	json_t *wish = json_object();
	int32_t day;

	for (const char *const *name = wish_fields; *name != NULL; name++) {
		char posted[64];
		const char *text = http_query(r->req, *name);
		json_t *value;

		/* A malformed value must not count as a missing one, so it becomes "?", which names nothing. */
		if (strcmp(http_method(r->req), "POST") == 0)
			text = page_field(r, *name, posted, sizeof(posted)) ? posted : "?";
		if (text == NULL || text[0] == '\0' ||
		    (strcmp(*name, "day") == 0 && date_parse(text, &day) < 0))
			continue;
		value = strlen(text) < sizeof(posted) ? json_string(text) : NULL;
		(void)json_object_set_new(wish, *name, value != NULL ? value : json_string("?"));
	}
	return wish;
}

bool booking_check(struct page_request *r, const PGresult *rows)
{
	if (pg_null(rows, 0, 1))
		return true;
	page_set_error(r, 404, "没有找到这条记录。", "There is no such entry.");
#define X(code, status, zh, en)                     \
	if (strcmp(pg_text(rows, 0, 1), code) == 0) \
		page_set_error(r, status, zh, en);
	APPOINTMENT_ERRORS(X)
#undef X
	return false;
}

/* `named` has the English name, if there is one. */
static const char *service_name(const struct page_request *r, const json_t *named, const char *name)
{
	return r->is_english && json_text(named, "name_en")[0] != '\0' ?
		       json_text(named, "name_en") :
		       name;
}

bool booking_is_time_off(const json_t *appointment)
{
	return json_is_null(json_object_get(appointment, "service"));
}

const char *booking_service(const struct page_request *r, const json_t *appointment)
{
	if (booking_is_time_off(appointment))
		return tr(r, "休假", "Time off");
	return service_name(r, appointment, json_text(appointment, "service"));
}

const char *booking_state(const struct page_request *r, const json_t *appointment)
{
	const char *state = json_text(appointment, "state");

	if (strcmp(state, "booked") == 0)
		return tr(r, "已预约", "Booked");
	if (strcmp(state, "arrived") == 0)
		return tr(r, "已到店", "Arrived");
	return strcmp(state, "no_show") == 0 ? tr(r, "爽约", "No-show") :
					       tr(r, "已取消", "Cancelled");
}

void booking_add_hidden(struct page_request *r, const json_t *offer, const char *name)
{
	html(r, "<input type=hidden name=%s value=\"%s\">", name, json_text(offer, name));
}

void booking_add_services(struct page_request *r, const json_t *offer)
{
	bool is_move = json_object_get(offer, "id") != NULL;
	json_t *service;
	size_t i;

	html(r, "<label>%s<select name=service>", tr(r, "项目", "Service"));
	json_array_foreach(json_object_get(offer, "services"), i, service)
	{
		const char *name = json_text(service, "name");
		bool is_chosen = strcmp(name, json_text(offer, "service")) == 0;

		if (is_chosen || !is_move)
			html(r,
			     tr(r, "<option value=\"%s\" %s>%s（%s 分钟）",
				"<option value=\"%s\" %s>%s (%s min)"),
			     name, is_chosen ? "selected" : "", service_name(r, service, name),
			     html_count(service, "minutes").text);
	}
	html(r, "</select></label>");
}

void booking_add_resources(struct page_request *r, const json_t *offer)
{
	json_t *resource;
	size_t i;

	json_array_foreach(json_object_get(offer, "resources"), i, resource)
	{
		html(r, "<option value=\"%s\" %s>%s", json_string_value(resource),
		     json_equal(resource, json_object_get(offer, "resource")) ? "selected" : "",
		     json_string_value(resource));
	}
}

bool booking_add_choices(struct page_request *r, const json_t *offer, const char *path)
{
	const json_t *times = json_object_get(offer, "times");

	html(r, "<section><h2>%s</h2><form action=\"%s\">",
	     html_name(r,
		       json_object_get(json_object_get(offer, "store_names"),
				       json_text(offer, "store")),
		       json_text(offer, "store")),
	     path);
	booking_add_hidden(r, offer, "id");
	booking_add_hidden(r, offer, "store");
	booking_add_services(r, offer);
	html(r, "<label>%s<select name=resource><option value=\"\">%s",
	     tr(r, "员工或房间", "Employee or room"), tr(r, "不指定", "Any"));
	booking_add_resources(r, offer);
	html(r,
	     "</select></label><label>%s<input type=date name=day value=\"%s\" min=\"%s\" max=\"%s\"></label>",
	     tr(r, "日期", "Day"), json_is_array(times) ? json_text(offer, "day") : "",
	     json_text(offer, "first_day"), json_text(offer, "last_day"));
	html(r, "<button class=minor>%s</button></form></section>",
	     tr(r, "查看可约时间", "Show free times"));
	if (strcmp(json_text(offer, "day"), json_text(offer, "last_day")) > 0)
		html(r,
		     tr(r, "<section><p>目前最远可预约到 %s。</section>",
			"<section><p>For now, you can book up to %s.</section>"),
		     json_text(offer, "last_day"));
	else if (json_is_array(times) && json_array_size(times) == 0)
		html(r, "<section><p>%s</section>",
		     tr(r, "这一天没有可约时间。请换一天，或不指定员工或房间。",
			"No time is free on this day. Try another day, or any employee or room."));
	return json_array_size(times) > 0;
}

void booking_end_form(struct page_request *r, const json_t *offer)
{
	json_t *time;
	size_t i;

	for (const char *const *name = wish_fields; strcmp(*name, "time") != 0; name++)
		booking_add_hidden(r, offer, *name);
	/* Enter in a field presses a form's first button, and does nothing if that is disabled. */
	html(r,
	     tr(r, "<button disabled hidden></button><p>点击时间即预约 %s：</p><div class=buttons>",
		"<button disabled hidden></button><p>Choose a time to book it on %s:</p><div class=buttons>"),
	     json_text(offer, "day"));
	json_array_foreach(json_object_get(offer, "times"), i, time)
	{
		const char *clock = json_string_value(time),
			   *left = json_text(json_object_get(offer, "seats_left"), clock);

		html(r, "<button class=minor name=time value=\"%s\">%s", clock, clock);
		if (left[0] != '\0')
			html(r, tr(r, "<small>余 %s 位</small>", "<small>%s left</small>"), left);
		html(r, "</button>");
	}
	html(r, "</div></form>");
}
