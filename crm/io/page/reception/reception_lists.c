/* The reception page's lists: a day's appointments, the follow-ups and the tickets. */
#include <string.h>

#include "common/io/json_text.h"
#include "crm/io/appointment_errors.h"
#include "crm/io/note_key.h"
#include "crm/io/page/appointments/booking.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/reception/reception.h"
#include "crm/io/providers/provider.h"
#include "crm/io/page/reception/reception_lists.sql.h"

static void read_list(struct page_request *r, const char *list, page_rows_handler *next)
{
	page_query(r, list_sql, 6,
		   (const char *const[]){ reception_get(r, "store"), list, reception_query_day(r),
					  reception_query_number(r, "id"),
					  reception_query_number(r, "skip"), r->now },
		   next);
}

static void end_list(struct page_request *r, const json_t *page, const char *path,
		     const char *title)
{
	if (json_array_size(json_object_get(page, "items")) == 0)
		html(r, "<section><p>%s</section>", tr(r, "暂无记录。", "There are none."));
	if (json_text(page, "next")[0] != '\0')
		html(r, "<p><a href=\"%s?day=%s&amp;id=%s&amp;skip=%s\">%s</a></p>", path,
		     json_text(page, "day"), json_text(page, "id"), json_text(page, "next"),
		     tr(r, "下一页还有", "More on the next page"));
	reception_reply(r, title);
}

/* ---- a day ---- */

static void add_mark(struct page_request *r, const json_t *item, const char *state,
		     const char *condition, const char *label)
{
	if (strcmp(state, json_text(item, "state")) != 0 &&
	    !json_is_false(json_object_get(item, condition)))
		html(r, "<option value=%s>%s", state, label);
}

static void begin_mark(struct page_request *r, const char *back)
{
	html_begin_form(r, "/reception/mark");
	html(r, "<input type=hidden name=back value=\"%s\">", back);
}

static void add_time_off(struct page_request *r, const json_t *item)
{
	html(r, "<section><h2>%s · %s</h2><p>%s %s</p>", json_text(item, "time"),
	     booking_service(r, item), json_text(item, "resource"), json_text(item, "text"));
	begin_mark(r, "table");
	html(r,
	     "<input type=hidden name=state value=cancelled>"
	     "<button class=minor name=id value=\"%s\">%s</button></form></section>",
	     json_text(item, "id"), tr(r, "撤销休假", "Take the time off back"));
}

/* A cancellation is final, so each mark but an arrival takes a choice and a click. */
static void add_actions(struct page_request *r, const json_t *item, const char *back)
{
	html(r, "<p class=buttons>");
	reception_add_next_step(r, item);
	if (strcmp(json_text(item, "state"), "booked") == 0)
		html(r, "<a class=\"button minor\" href=\"/reception/book?id=%s\">%s</a>",
		     json_text(item, "id"), tr(r, "改期或换人", "Move"));
	html(r, "</p>");
	begin_mark(r, back);
	html(r,
	     "<div class=buttons><select name=state required aria-label=\"%s\"><option value=\"\">%s",
	     tr(r, "状态", "State"), tr(r, "其他…", "Other…"));
	add_mark(r, item, "arrived", "is_due", tr(r, "已到店", "Arrived"));
	add_mark(r, item, "no_show", "has_begun", tr(r, "爽约", "No-show"));
	add_mark(r, item, "booked", "", tr(r, "撤回登记", "Undo the mark"));
	add_mark(r, item, "cancelled", "", tr(r, "取消预约", "Cancelled"));
	html(r, "</select><button class=minor name=id value=\"%s\">%s</button></div></form>",
	     json_text(item, "id"), tr(r, "登记", "Mark"));
}

static void add_appointment(struct page_request *r, const json_t *item, const json_t *page)
{
	html(r, "<section><h2>%s %s · %s</h2><p>%s · %s</p>",
	     json_object_get(page, "day") == NULL ? json_text(item, "day") : "",
	     json_text(item, "time"), booking_state(r, item), booking_service(r, item),
	     json_text(item, "resource"));
	if (json_object_get(item, "member") != NULL)
		reception_add_member(r, item);
	else
		html(r, "<p>%s · %s</p>", tr(r, "散客", "Walk-in"), json_text(item, "text"));
	if (strcmp(json_text(item, "state"), "cancelled") != 0)
		add_actions(r, item, json_text(page, "id"));
	html(r, "</section>");
}

void reception_add_appointments(struct page_request *r, const json_t *page)
{
	json_t *item;
	size_t i;

	json_array_foreach(json_object_get(page, "items"), i, item)
	{
		if (booking_is_time_off(item))
			add_time_off(r, item);
		else
			add_appointment(r, item, page);
	}
	reception_add_arrival_form(r, json_text(page, "id"));
}

static void show_day(struct page_request *r, json_t *page)
{
	html(r, "<p class=chips><a class=back href=\"/reception?day=%s&amp;id=%s\">‹ %s</a></p>",
	     json_text(page, "day"), json_text(page, "id"), json_text(page, "day"));
	reception_add_appointments(r, page);
	end_list(r, page, "/reception/list", tr(r, "预约", "Appointments"));
}

static void on_day(struct page_request *r, const PGresult *rows)
{
	reception_add_names(r, rows, show_day);
}

void reception_list_day(struct page_request *r)
{
	read_list(r, "day", on_day);
}

static void print_day(struct page_request *r, json_t *page)
{
	json_t *item;
	size_t i;

	html(r, "<p class=screen>%s</p><table><tr><th>%s<th>%s<th>%s<th>%s",
	     tr(r, "请用浏览器打印本页。断网时先在纸上登记，恢复后再补录。",
		"Print this with your browser. During an outage, mark on paper, and enter the marks later."),
	     tr(r, "时间", "Time"), tr(r, "项目", "Service"), tr(r, "顾客", "Customer"),
	     tr(r, "登记", "Mark"));
	json_array_foreach(json_object_get(page, "items"), i, item)
	{
		html(r, "<tr><td>%s<td>%s · %s<td>", json_text(item, "time"),
		     booking_service(r, item), json_text(item, "resource"));
		reception_add_short_name(r, item);
		html(r, "<td>%s",
		     strcmp(json_text(item, "state"), "booked") == 0 ? "" : booking_state(r, item));
	}
	html(r, "</table>");
	end_list(r, page, "/reception/print", json_text(page, "day"));
}

static void on_day_to_print(struct page_request *r, const PGresult *rows)
{
	reception_add_names(r, rows, print_day);
}

void reception_print_day(struct page_request *r)
{
	read_list(r, "print", on_day_to_print);
}

static void on_changed(struct page_request *r, const PGresult *rows)
{
	if (booking_check(r, rows))
		page_redirect(r, pg_text(rows, 0, 0));
	else
		reception_reply(r, tr(r, "未能完成", "That did not work"));
}

/* page_field() makes a malformed field empty, and that names nothing. */
void reception_mark(struct page_request *r)
{
	char id[24], back[24], state[16], note[NOTE_HEX_BYTES];

	(void)page_field(r, "id", id, sizeof(id));
	(void)page_field(r, "state", state, sizeof(state));
	(void)page_field(r, "back", back, sizeof(back));
	note_encrypt(NO_SHOWS_NOTE, note);
	page_query(r, mark_sql, 7,
		   (const char *const[]){ id, state, reception_get(r, "store"), note,
					  reception_get(r, "who"), r->now, back },
		   on_changed);
}

/* ---- follow-ups and tickets ---- */

static void add_fact(struct page_request *r, const char *label, const char *text)
{
	if (text[0] != '\0')
		html(r, "<li>%s%s</li>", label, text);
}

/* What the caller should know of the member, and what they can offer. */
static void add_call_facts(struct page_request *r, const json_t *item)
{
	html(r, "<ul>");
	add_fact(r, tr(r, "最近到店：", "Last visit: "), json_text(item, "last_visit"));
	add_fact(r, tr(r, "余额：¥", "Balance: ¥"), json_text(item, "balance"));
	add_fact(r, tr(r, "活动赠送金：¥", "Offer: a bonus of ¥"), json_text(item, "bonus"));
	add_fact(r, tr(r, "活动赠送积分：", "Offer, in points: "), json_text(item, "points"));
	add_fact(r, tr(r, "活动优惠券：", "Offer: the coupon "),
		 json_text(json_object_get(item, "coupon"), tr(r, "zh", "en")));
	html(r, "</ul>");
}

static void show_follow_ups(struct page_request *r, json_t *page)
{
	json_t *item;
	size_t i;

	json_array_foreach(json_object_get(page, "items"), i, item)
	{
		const char *campaign = json_text(item, "campaign");

		html(r, "<section><h2>%s</h2>", json_text(item, "day"));
		reception_add_member(r, item);
		html(r, "<p>%s%s%s</p>",
		     campaign[0] != '\0' ? tr(r, "营销活动：", "Campaign: ") : "", campaign,
		     json_text(item, "text"));
		add_call_facts(r, item);
		html_button(r, "/reception/close", "id", json_text(item, "id"),
			    tr(r, "完成回访", "Done"));
		html(r, "</section>");
	}
	end_list(r, page, "/reception/follow-ups", tr(r, "回访", "Follow-ups"));
}

static void on_follow_ups(struct page_request *r, const PGresult *rows)
{
	reception_add_names(r, rows, show_follow_ups);
}

void reception_show_follow_ups(struct page_request *r)
{
	read_list(r, "follow-ups", on_follow_ups);
}

void reception_close_follow_up(struct page_request *r)
{
	char id[24];

	(void)page_field(r, "id", id, sizeof(id));
	page_query(r, close_follow_up_sql, 3,
		   (const char *const[]){ id, reception_get(r, "store"), reception_get(r, "who") },
		   on_changed);
}

static void show_tickets(struct page_request *r, json_t *page)
{
	json_t *item;
	size_t i;

	json_array_foreach(json_object_get(page, "items"), i, item)
	{
		html(r, "<section><h2>%s · %s</h2>", json_text(item, "day"),
		     strcmp(json_text(item, "state"), "open") == 0 ?
			     tr(r, "待客服回复", "Waits for support") :
			     tr(r, "客服已回复", "Support has answered"));
		reception_add_member(r, item);
		html(r, "<p>%s</p></section>", json_text(item, "text"));
	}
	end_list(r, page, "/reception/tickets", tr(r, "工单", "Tickets"));
}

static void on_tickets(struct page_request *r, const PGresult *rows)
{
	reception_add_names(r, rows, show_tickets);
}

void reception_show_tickets(struct page_request *r)
{
	read_list(r, "tickets", on_tickets);
}
