/* The calls about appointments, and about a store's calendar:
 *
 *   {"services": [{"name": "剪发", "name_en": "Haircut", "minutes": 60, "resources": ["小李"]}],
 *    "resources": ["小李", "小王"], "hours": {"mon": ["09:00-12:00", "13:00-18:00"]},
 *    "resource_details": [{"name": "小王", "seats": 2, "hours": {"mon": ["19:00-20:00"]}}],
 *    "closed": ["2027-02-06"], "days_ahead": 30, "tier_days_ahead": {"gold": 60}} */
#include <string.h>

#include "common/io/http/body_member.h"
#include "crm/io/api/routes.h"
#include "crm/io/appointment_errors.h"
#include "crm/io/note_key.h"
#include "crm/io/page/common/request.h"
#include "crm/io/api/appointments.sql.h"

#define DAYS_MAX 365

/* The index of a text in a list of texts, or of objects with that name; the list's size if it is not there. */
static size_t index_of(const json_t *list, const char *text)
{
	size_t i = 0;

	for (; i < json_array_size(list); i++) {
		const json_t *item = json_array_get(list, i);
		const char *name = json_string_value(
			json_is_object(item) ? json_object_get(item, "name") : item);

		if (strcmp(name, text) == 0)
			break;
	}
	return i;
}

/* A list of resources has different names, which are all in `known`. */
static void check_resources(const struct body_scope *s, const json_t *known)
{
	struct body_scope list = body_member(s, "resources");

	for (size_t i = 0; i < json_array_size(list.value); i++) {
		const char *name = json_string_value(json_array_get(list.value, i));

		if (index_of(list.value, name) != i)
			body_refuse_item(&list, i, CODE_BAD_VALUE, "名称不能重复",
					 "must be a new name");
		else if (index_of(known, name) == json_array_size(known))
			body_refuse_item(&list, i, CODE_BAD_VALUE, "须为 resources 中的员工或房间",
					 "must be one of the calendar's resources");
	}
}

static void check_services(const struct body_scope *top)
{
	const json_t *resources = json_object_get(top->value, "resources");
	struct body_scope list = body_member(top, "services"), s;

	check_resources(top, resources);
	for (size_t i = 0; body_item(&list, i, &s); i++) {
		if (index_of(list.value, json_string_value(json_object_get(s.value, "name"))) != i)
			body_refuse(&s, "name", CODE_BAD_VALUE, "名称不能重复",
				    "must be a new name");
		check_resources(&s, resources);
	}
}

static void check_renamed(const struct body_scope *top)
{
	const json_t *resources = json_object_get(top->value, "resources");
	struct body_scope s = body_member(top, "renamed");
	const char *from = json_string_value(json_object_get(s.value, "from")),
		   *to = json_string_value(json_object_get(s.value, "to"));

	if (from != NULL && index_of(resources, from) < json_array_size(resources))
		body_refuse(&s, "from", CODE_BAD_VALUE, "原名称不能继续留在员工或房间中",
			    "must no longer be one of the calendar's resources");
	if (to != NULL && index_of(resources, to) == json_array_size(resources))
		body_refuse(&s, "to", CODE_BAD_VALUE, "须为 resources 中的员工或房间",
			    "must be one of the calendar's resources");
}

/* Each item has the form 09:00-18:00, so times compare as texts. */
static void check_hours(const struct body_scope *hours, const char *weekday)
{
	struct body_scope list = body_member(hours, weekday);
	const char *previous_end = "00:00";

	for (size_t i = 0; i < json_array_size(list.value); i++) {
		const char *start = json_string_value(json_array_get(list.value, i));
		const char *end = start + strlen("09:00-");

		if (strncmp(start, previous_end, strlen(end)) < 0 ||
		    strncmp(end, start, strlen(end)) <= 0)
			body_refuse_item(
				&list, i, CODE_BAD_VALUE, "结束须晚于开始，且须排在前一时段之后",
				"must end after its start, and follow the hours before it");
		previous_end = end;
	}
}

static void check_week(const struct body_scope *owner)
{
	struct body_scope hours = body_member(owner, "hours");
	const char *weekday;
	json_t *value;

	json_object_foreach(hours.value, weekday, value)
	{
		check_hours(&hours, weekday);
	}
}

static void check_details(const struct body_scope *top)
{
	const json_t *resources = json_object_get(top->value, "resources");
	struct body_scope list = body_member(top, "resource_details"), s;

	for (size_t i = 0; body_item(&list, i, &s); i++) {
		const char *name = json_string_value(json_object_get(s.value, "name"));

		if (index_of(list.value, name) != i)
			body_refuse(&s, "name", CODE_BAD_VALUE, "名称不能重复",
				    "must be a new name");
		else if (index_of(resources, name) == json_array_size(resources))
			body_refuse(&s, "name", CODE_BAD_VALUE, "须为 resources 中的员工或房间",
				    "must be one of the calendar's resources");
		check_week(&s);
	}
}

static void check_calendar(struct body_scope *top)
{
	struct body_scope tiers = body_member(top, "tier_days_ahead");
	const char *name;
	json_t *value;

	check_services(top);
	check_renamed(top);
	check_week(top);
	check_details(top);
	json_object_foreach(tiers.value, name, value)
	{
		struct body_scope fresh = tiers; /* a scope remembers only a few names */

		(void)body_int(&fresh, name, BODY_REQUIRED, 1, DAYS_MAX, 0);
	}
}

void call_save_calendar(struct call *c)
{
	if (call_check_with(c, check_calendar))
		call_query_row(c, via_reader, STATEMENT(save_calendar), call_reply_row);
}

static void on_day(struct call *c, const PGresult *rows)
{
	json_t *answer = api_written(rows);

	note_decrypt_all(json_object_get(answer, "items"), "note");
	call_reply(c, answer);
}

void call_list_appointments(struct call *c)
{
	const char *other = call_has(c, "store") ? "store" : "day";

	if (call_has(c, "account") && call_has(c, other))
		call_refuse(c, CODE_UNKNOWN_FIELD, other, "不能与 account 同时使用",
			    "must be left out with account");
	else if (call_has(c, "account"))
		call_query_row(c, via_reader, STATEMENT(list_of_member), call_reply_row);
	else if (call_has(c, "store"))
		call_query_row(c, via_reader, STATEMENT(list_day), on_day);
	else
		call_refuse(c, CODE_MISSING_FIELD, "store", "须提供 store 或 account",
			    "store or account is required");
}

/* The statement gets the body as `wish`, and the note only encrypted (CR6). */
static void query_with_note(struct call *c, struct statement statement)
{
	const char *note = call_has(c, "note") ? call_text(c, "note") : "";
	json_t *wish = json_copy(c->body);
	char sealed[NOTE_HEX_BYTES];

	note_encrypt(note, sealed);
	(void)json_object_del(wish, "note");
	call_set(c, "wish", wish);
	call_set_text(c, "sealed", sealed);
	call_set_text(c, "digest", page_hash("text", note).text);
	call_query_row(c, via_reader, statement, call_reply_row);
}

void call_book_walk_in(struct call *c)
{
	query_with_note(c, STATEMENT(book_walk_in));
}

void call_add_time_off(struct call *c)
{
	query_with_note(c, STATEMENT(add_time_off));
}

void call_mark_appointment(struct call *c)
{
	char note[NOTE_HEX_BYTES];

	note_encrypt(NO_SHOWS_NOTE, note);
	call_set_text(c, "note", note);
	call_query_row(c, via_reader, STATEMENT(mark), call_reply_row);
}
