/* The member's appointments: their list, and booking, moving and cancelling one. */
#include <stdlib.h>

#include "common/io/json_text.h"
#include "crm/io/page/appointments/booking.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/routes.h"
#include "crm/io/providers/provider.h"
#include "crm/io/page/appointments/appointments.sql.h"

static void query_wish(struct page_request *r, const char *sql, page_rows_handler *next)
{
	char *wish = provider_dump(booking_read_wish(r));

	page_query(r, sql, 3, (const char *const[]){ r->account_hex, wish, r->now }, next);
	free(wish);
}

static void add_appointment(struct page_request *r, const json_t *item, const json_t *store_names)
{
	const char *store = json_text(item, "store");

	html(r, "<section><h2>%s %s</h2><p>%s · %s<small>%s · %s</small></p>",
	     json_text(item, "day"), json_text(item, "time"), booking_service(r, item),
	     booking_state(r, item), html_name(r, json_object_get(store_names, store), store),
	     json_text(item, "resource"));
	if (json_is_true(json_object_get(item, "can_change"))) {
		html(r,
		     "<div class=buttons><form action=/book>"
		     "<button class=minor name=id value=\"%s\">%s</button></form>",
		     json_text(item, "id"), tr(r, "改期", "Move"));
		html_button(r, "/appointments/cancel", "id", json_text(item, "id"),
			    tr(r, "取消", "Cancel"));
		html(r, "</div>");
	}
	html(r, "</section>");
}

static void on_list(struct page_request *r, const PGresult *rows)
{
	json_t *page = json_loads(pg_text(rows, 0, 0), 0, NULL), *item;
	size_t i;

	if (http_has_query(r->req, "cancelled"))
		html(r, "<p role=status>%s</p>",
		     tr(r, "预约已取消。", "Your appointment is cancelled."));
	if (json_array_size(json_object_get(page, "items")) == 0)
		html_empty(r, ICON_CALENDAR, tr(r, "您还没有预约。", "You have no appointment."));
	html(r, "<a class=button href=/book>%s</a>", tr(r, "立即预约", "Book an appointment"));
	json_array_foreach(json_object_get(page, "items"), i, item)
	{
		add_appointment(r, item, json_object_get(page, "store_names"));
	}
	html(r, "<p><small>%s</small></p>",
	     tr(r,
		"开始前 2 小时以上可在线改期或取消。180 天内爽约 3 次将暂停在线预约，但不扣任何费用。",
		"You can move or cancel until 2 hours before. Three missed appointments in 180 days stop online "
		"booking, but cost nothing."));
	json_decref(page);
	page_reply(r, tr(r, "我的预约", "My appointments"));
}

void page_show_appointments(struct page_request *r)
{
	page_query(r, list_sql, 2, (const char *const[]){ r->account_hex, r->now }, on_list);
}

static void add_stores(struct page_request *r, const json_t *offer)
{
	json_t *stores = json_object_get(offer, "stores"), *store;
	size_t i;

	if (json_array_size(stores) == 0) {
		html_empty(r, ICON_CALENDAR,
			   tr(r, "暂无门店开放在线预约。", "No store takes bookings online yet."));
		return;
	}
	html(r, "<section><form action=/book><label>%s<select name=store>", tr(r, "门店", "Store"));
	json_array_foreach(stores, i, store)
	{
		const char *code = json_string_value(store);

		html(r, "<option value=\"%s\">%s", code,
		     html_name(r, json_object_get(json_object_get(offer, "store_names"), code),
			       code));
	}
	html(r, "</select></label>");
	html_end_form(r, tr(r, "下一步", "Continue"));
	html(r, "</section>");
}

static void on_offer(struct page_request *r, const PGresult *rows)
{
	if (!booking_check(r, rows)) {
		page_show_appointments(r);
		return;
	}
	r->kept = json_loads(pg_text(rows, 0, 0), 0, NULL);
	if (json_object_get(r->kept, "booked_for") != NULL)
		html(r,
		     tr(r, "<p class=note>当前预约：%s</p>", "<p class=note>Now booked for %s</p>"),
		     json_text(r->kept, "booked_for"));
	if (json_object_get(r->kept, "stores") != NULL) {
		add_stores(r, r->kept);
	} else if (booking_add_choices(r, r->kept, "/book")) {
		html(r, "<section><p><small>%s</small></p>",
		     tr(r, "距开始不足 2 小时的预约不能在线改期或取消。",
			"An appointment that begins within 2 hours cannot be moved or cancelled online."));
		html_begin_form(r, "/book");
		booking_end_form(r, r->kept);
		html(r, "</section>");
	}
	html(r, "<nav><a href=/appointments>%s</a></nav>", tr(r, "我的预约", "My appointments"));
	page_reply(r, json_object_get(r->kept, "id") != NULL ?
			      tr(r, "预约改期", "Move an appointment") :
			      tr(r, "立即预约", "Book an appointment"));
}

void page_show_offer(struct page_request *r)
{
	query_wish(r, offer_sql, on_offer);
}

static void on_booked(struct page_request *r, const PGresult *rows)
{
	if (booking_check(r, rows))
		page_redirect(r, "/appointments?booked");
	else
		page_show_offer(r);
}

void page_book(struct page_request *r)
{
	query_wish(r, book_sql, on_booked);
}

static void on_cancelled(struct page_request *r, const PGresult *rows)
{
	if (booking_check(r, rows))
		page_redirect(r, "/appointments?cancelled");
	else
		page_show_appointments(r);
}

void page_cancel_appointment(struct page_request *r)
{
	query_wish(r, cancel_sql, on_cancelled);
}
