/* The reception's forms that take a resource's time: an appointment for a member or a walk-in, a move, and time off. */
#include <stdlib.h>
#include <string.h>

#include "common/io/date.h"
#include "common/io/json_text.h"
#include "crm/io/page/appointments/booking.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/reception/reception.h"
#include "crm/io/providers/provider.h"
#include "crm/io/page/reception/reception_booking.sql.h"

#define TYPED_BYTES 121 /* 40 Chinese characters */

/* The request's wish as a new object. It is for the device's store (CR22). */
static json_t *own_wish(const struct page_request *r)
{
	json_t *wish = booking_read_wish(r);

	(void)json_object_set(wish, "store", json_object_get(r->kept, "store"));
	return wish;
}

static void read_offer(struct page_request *r, page_rows_handler *next)
{
	char *wish = provider_dump(own_wish(r));

	page_query(r, offer_sql, 3, (const char *const[]){ wish, reception_get(r, "who"), r->now },
		   next);
	free(wish);
}

/* A field that keeps what a refused form had. */
static void add_field(struct page_request *r, const char *name, const char *label,
		      const char *attributes)
{
	char typed[TYPED_BYTES];

	(void)page_field(r, name, typed, sizeof(typed));
	html_field(r, name, label, typed, attributes);
}

/* False: the request has its error. */
static bool read_note(struct page_request *r, char ret[TYPED_BYTES])
{
	if (page_field(r, "note", ret, TYPED_BYTES))
		return true;
	page_set_error(r, 400, "称呼或备注最多 40 个字。",
		       "A name or note has at most 40 characters.");
	return false;
}

/* ---- an appointment ---- */

/* The card's digits are asked for only once a number has turned out to need them. */
static void add_customer_fields(struct page_request *r)
{
	add_field(r, "phone", tr(r, "手机号", "Phone number"),
		  "type=tel maxlength=20 autocomplete=off");
	if (json_object_get(r->kept, "needs_card") != NULL || !page_has(r, "card_last4", ""))
		add_field(r, "card_last4", tr(r, "卡号后四位", "The card's last four digits"),
			  "inputmode=numeric maxlength=4 autocomplete=off");
	add_field(r, "note", tr(r, "散客称呼（会员不用填）", "Name, if the customer is no member"),
		  "maxlength=40 autocomplete=off");
}

/* Whether the wish's resource is free at its time: for its service, or for any if it names none. */
static bool is_time_chosen(const json_t *offer)
{
	json_t *chosen = json_object_get(offer, "service"), *service;
	size_t i;

	json_array_foreach(json_object_get(offer, "fitting"), i, service)
	{
		if (chosen == NULL || json_equal(chosen, json_object_get(service, "name")))
			return true;
	}
	return false;
}

static void add_form_for_time(struct page_request *r, json_t *offer)
{
	html(r, "<section><h2>%s · %s %s</h2>", json_text(offer, "resource"),
	     json_text(offer, "day"), json_text(offer, "time"));
	html_begin_form(r, "/reception/book");
	booking_add_hidden(r, offer, "resource");
	booking_add_hidden(r, offer, "day");
	booking_add_hidden(r, offer, "time");
	(void)json_object_set(offer, "services", json_object_get(offer, "fitting"));
	booking_add_services(r, offer);
	add_customer_fields(r);
	html_end_form(r, tr(r, "预约", "Book"));
	html(r, "</section>");
}

static void add_form_with_times(struct page_request *r, const json_t *offer)
{
	bool is_move = json_object_get(offer, "id") != NULL;

	if (is_move)
		html(r,
		     tr(r, "<p class=note>当前预约：%s。改动请告知顾客。</p>",
			"<p class=note>Now booked for %s. Let the customer know of the change.</p>"),
		     json_text(offer, "booked_for"));
	else if (json_object_get(offer, "time") != NULL && r->error == NULL)
		html(r, "<p class=note>%s</p>",
		     tr(r, "这个时间排不下任何项目，请另选时间。",
			"No service fits that time. Choose another one."));
	if (!booking_add_choices(r, offer, "/reception/book"))
		return;
	html(r, "<section>");
	html_begin_form(r, "/reception/book");
	if (!is_move)
		add_customer_fields(r);
	booking_end_form(r, offer);
	html(r, "</section>");
}

static void on_offer(struct page_request *r, const PGresult *rows)
{
	json_t *offer;

	if (!booking_check(r, rows)) {
		reception_reply(r, tr(r, "未能完成", "That did not work"));
		return;
	}
	offer = json_loads(pg_text(rows, 0, 0), 0, NULL);
	if (json_array_size(json_object_get(offer, "services")) == 0)
		html(r, "<section><p>%s</section>",
		     tr(r, "本店还没有预约项目，请联系总部设置。",
			"This store has no services yet. Ask HQ to add them."));
	else if (is_time_chosen(offer))
		add_form_for_time(r, offer);
	else
		add_form_with_times(r, offer);
	reception_reply(r, json_object_get(offer, "id") != NULL ? tr(r, "改期或换人", "Move") :
								  tr(r, "代客预约", "Book"));
	json_decref(offer);
}

void reception_show_offer(struct page_request *r)
{
	read_offer(r, on_offer);
}

static void refuse_booking(struct page_request *r, int status, const char *zh, const char *en)
{
	page_set_error(r, status, zh, en);
	reception_show_offer(r);
}

static void on_booked(struct page_request *r, const PGresult *rows)
{
	if (booking_check(r, rows))
		page_redirect(r, pg_text(rows, 0, 0));
	else
		reception_show_offer(r);
}

/* A member has an account, a walk-in has a note and its digest, and a move has neither. */
static void book(struct page_request *r, const char *account, const char *sealed,
		 const char *digest)
{
	char *wish = provider_dump(own_wish(r));

	page_query(r, book_sql, 6,
		   (const char *const[]){ account, wish, reception_get(r, "who"), r->now, sealed,
					  digest },
		   on_booked);
	free(wish);
}

static void book_walk_in(struct page_request *r)
{
	char name[TYPED_BYTES], phone[MEMBER_PHONE_TYPED_MAX + 1],
		note[sizeof(name) + sizeof(phone)], sealed[NOTE_HEX_BYTES];

	(void)page_field(r, "phone", phone, sizeof(phone));
	if (!read_note(r, name)) {
		reception_show_offer(r);
	} else if (name[0] == '\0' && phone[0] == '\0') {
		refuse_booking(r, 400, "请填写会员的手机号，或散客的称呼。",
			       "Enter a member's phone number, or a walk-in's name.");
	} else if (name[0] == '\0') {
		refuse_booking(r, 404, "没有使用这个手机号的会员。填写称呼即可按散客预约。",
			       "No member has this number. Add a name to book for a walk-in.");
	} else {
		snprintf(note, sizeof(note), "%s%s%s", name, phone[0] != '\0' ? " " : "", phone);
		note_encrypt(note, sealed);
		book(r, NULL, sealed, page_hash("text", note).text);
	}
}

/* With digits, the account is the one whose card has them. Without, it is the number's only one. */
static void on_found(struct page_request *r, json_t *answer)
{
	json_t *items = json_object_get(answer, "items"), *item, *chosen = NULL;
	uint8_t id[ACCOUNT_ID_BYTES];
	size_t i;

	json_array_foreach(items, i, item)
	{
		if (json_is_true(json_object_get(item, "is_proved")) ||
		    (r->text[0] == '\0' && json_array_size(items) == 1))
			chosen = item;
	}
	if (json_array_size(items) == 0) {
		book_walk_in(r);
	} else if (account_parse(json_text(chosen, "account"), id) < 0) {
		(void)json_object_set_new(r->kept, "needs_card", json_true());
		refuse_booking(
			r, 400, "请填写正确的卡号后四位，以确定是哪个账户。",
			"Enter the right last four digits of the card, to choose the account.");
	} else {
		sodium_bin2hex(r->account_hex, sizeof(r->account_hex), id, sizeof(id));
		book(r, r->account_hex, NULL, NULL);
	}
}

void reception_book(struct page_request *r)
{
	char typed[MEMBER_PHONE_TYPED_MAX + 1], phone[MEMBER_PHONE_MAX + 1];

	if (!page_has(r, "id", ""))
		book(r, NULL, NULL, NULL);
	else if (page_has(r, "phone", ""))
		book_walk_in(r);
	else if (!page_field(r, "phone", typed, sizeof(typed)) ||
		 member_phone_parse(typed, phone) < 0)
		refuse_booking(r, 400, "请检查手机号。", "Check the phone number.");
	else if (!page_field(r, "card_last4", r->text, sizeof(r->text)) ||
		 (r->text[0] != '\0' && !page_is_digits(r->text, 4, 4)))
		refuse_booking(r, 400, "请检查卡号后四位。", "Check the card's four digits.");
	else
		page_call_hq(r, "POST", "/v1/crm/member-searches",
			     json_pack("{s:s, s:s*}", "phone", phone, "card_last4",
				       r->text[0] != '\0' ? r->text : NULL),
			     on_found);
}

/* ---- time off ---- */

static void on_resources(struct page_request *r, const PGresult *rows)
{
	json_t *offer = json_loads(pg_text(rows, 0, 0), 0, NULL);

	html(r, "<section><p>%s</p>",
	     tr(r, "休假、培训、停课期间不接受预约。不填时间即为全天。",
		"Nobody can book during a holiday, a training or a dropped class. Without times, it is all day."));
	html_begin_form(r, "/reception/time-off");
	html(r, "<label>%s<select name=resource required>",
	     tr(r, "员工或房间", "Employee or room"));
	booking_add_resources(r, offer);
	html(r, "</select></label><div class=buttons>");
	html_field(r, "day", tr(r, "开始日期", "First day"), json_text(offer, "day"),
		   "type=date required");
	add_field(r, "time", tr(r, "时间（选填）", "From (optional)"), "type=time");
	html(r, "</div><div class=buttons>");
	add_field(r, "last_day", tr(r, "结束日期（选填）", "Last day (optional)"), "type=date");
	add_field(r, "until", tr(r, "时间（选填）", "Until (optional)"), "type=time");
	html(r, "</div>");
	add_field(r, "note",
		  tr(r, "备注（选填，会员看不到）", "Note (optional; members do not see it)"),
		  "maxlength=40 autocomplete=off");
	html_end_form(r, tr(r, "登记休假", "Enter time off"));
	html(r, "</section>");
	json_decref(offer);
	reception_reply(r, tr(r, "休假", "Time off"));
}

void reception_show_time_off(struct page_request *r)
{
	read_offer(r, on_resources);
}

static void show_overlaps(struct page_request *r, json_t *page)
{
	if (r->d->workers.is_stopped) {
		page_fail(r, "trib-crm is stopping");
		return;
	}
	reception_add_appointments(r, page);
	reception_show_time_off(r);
}

static void on_time_off(struct page_request *r, const PGresult *rows)
{
	if (booking_check(r, rows))
		page_redirect(r, pg_text(rows, 0, 2));
	else
		reception_add_names(r, rows, show_overlaps);
}

/* A malformed end must not count as a missing one, so it becomes a time that the statement refuses. */
static void read_end(const struct page_request *r, json_t *wish)
{
	char last_day[DATE_TEXT_BYTES], until[sizeof("24:00")];
	int32_t day;

	if (!page_field(r, "until", until, sizeof(until)) ||
	    !page_field(r, "last_day", last_day, sizeof(last_day)) ||
	    (last_day[0] != '\0' && date_parse(last_day, &day) < 0)) {
		(void)json_object_set_new(wish, "until", json_string("?"));
		return;
	}
	if (last_day[0] != '\0')
		(void)json_object_set_new(wish, "last_day", json_string(last_day));
	if (until[0] != '\0')
		(void)json_object_set_new(wish, "until", json_string(until));
}

void reception_add_time_off(struct page_request *r)
{
	char note[TYPED_BYTES], sealed[NOTE_HEX_BYTES], *text;
	json_t *wish;

	if (!read_note(r, note)) {
		reception_show_time_off(r);
		return;
	}
	wish = own_wish(r);
	read_end(r, wish);
	text = provider_dump(wish);
	note_encrypt(note, sealed);
	page_query(r, add_time_off_sql, 4,
		   (const char *const[]){ text, sealed, reception_get(r, "who"), r->now },
		   on_time_off);
	free(text);
}
