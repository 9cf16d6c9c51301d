/* The calls about appointments, and about a store's calendar:
 *
 *   {"services": [{"name": "剪发", "name_en": "Haircut", "minutes": 60, "resources": ["小李"]}],
 *    "resources": ["小李", "小王"], "hours": {"mon": ["09:00-12:00", "13:00-18:00"]},
 *    "closed": ["2027-02-06"], "days_ahead": 30, "tier_days_ahead": {"gold": 60}} */
#include <stdlib.h>
#include <string.h>

#include "common/core/ids.h"
#include "common/io/date.h"
#include "crm/io/api/routes.h"
#include "crm/io/appointment_errors.h"
#include "crm/io/clock.h"
#include "crm/io/note_key.h"
#include "crm/io/api/appointments.sql.h"

#define LIST_MAX 50 /* of services, and of resources */
#define DAYS_MAX 365

static const struct body_text name_text = { 1, 60, BODY_ANY };

/* The index of a text in a list of texts, or of objects with that name; the list's size if it is not there. */
static size_t index_of(const json_t *list, const char *text)
{
	size_t i = 0;

	for (; text != NULL && i < json_array_size(list); i++) {
		const json_t *item = json_array_get(list, i);
		const char *name = json_string_value(
			json_is_object(item) ? json_object_get(item, "name") : item);

		if (name != NULL && strcmp(name, text) == 0)
			break;
	}
	return i;
}

/* A form of the pages drops the blanks around a value, and could then not name it. */
static bool is_new_name(const json_t *list, size_t i, const char *name)
{
	return name != NULL && name[0] != ' ' && name[strlen(name) - 1] != ' ' &&
	       index_of(list, name) == i;
}

/* Returns the list, borrowed. Unless `known` is NULL, the list is optional, and has only names of `known`. */
static const json_t *read_resources(struct body_scope *s, const json_t *known)
{
	struct body_scope list = { 0 };
	size_t n = body_array(s, "resources", known != NULL ? BODY_OPTIONAL : BODY_REQUIRED,
			      known != NULL, LIST_MAX, &list);

	for (size_t i = 0; i < n; i++) {
		const char *name = body_item_text(&list, i, &name_text);

		if (!is_new_name(list.value, i, name))
			body_fail_item(&list, i, CODE_BAD_VALUE,
				       "must be a new name, without blanks around it");
		else if (known != NULL && index_of(known, name) == json_array_size(known))
			body_fail_item(&list, i, CODE_BAD_VALUE,
				       "must be one of the calendar's resources");
	}
	return list.value;
}

static void read_services(struct body_scope *top)
{
	const json_t *resources = read_resources(top, NULL);
	struct body_scope list, s;
	size_t n = body_array(top, "services", BODY_REQUIRED, 0, LIST_MAX, &list);

	for (size_t i = 0; i < n && body_item(&list, i, &s); i++) {
		if (!is_new_name(list.value, i, body_text(&s, "name", BODY_REQUIRED, &name_text)))
			body_fail(&s, "name", CODE_BAD_VALUE,
				  "must be a new name, without blanks around it");
		(void)body_text(&s, "name_en", BODY_OPTIONAL, &name_text);
		(void)body_int(&s, "minutes", BODY_REQUIRED, 5, 720, 0);
		(void)read_resources(&s, resources);
		body_end(&s);
	}
}

/* The minutes since midnight of the five characters "HH:MM", up to 24:00; or -1. */
static int minutes_of(const char *text)
{
	if (strspn(text, "0123456789") != 2 || text[2] != ':' ||
	    strspn(text + 3, "0123456789") != 2 || text[3] > '5' || strncmp(text, "24:00", 5) > 0)
		return -1;
	return 60 * atoi(text) + atoi(text + 3);
}

static void read_hours(struct body_scope *hours, const char *weekday)
{
	struct body_scope list;
	size_t n = body_array(hours, weekday, BODY_OPTIONAL, 0, 6, &list);
	int end = 0;

	for (size_t i = 0; i < n; i++) {
		const char *text = body_item_text(&list, i, &(struct body_text){ 0, 60, BODY_ANY });

		if (text == NULL || strlen(text) != strlen("09:00-18:00") || text[5] != '-' ||
		    minutes_of(text) < end || minutes_of(text + 6) <= minutes_of(text))
			body_fail_item(&list, i, CODE_BAD_VALUE,
				       "must be like 09:00-18:00, and follow the hours before it");
		else
			end = minutes_of(text + 6);
	}
}

static bool is_date(const char *text)
{
	int32_t day;

	return text != NULL && date_parse(text, &day) == 0;
}

static void read_days(struct body_scope *top)
{
	static const char *const weekdays[] = { "mon", "tue", "wed", "thu", "fri", "sat", "sun" };
	struct body_scope s;
	size_t n = body_array(top, "closed", BODY_OPTIONAL, 0, DAYS_MAX, &s);

	for (size_t i = 0; i < n; i++) {
		if (!is_date(body_item_text(&s, i, &name_text)))
			body_fail_item(&s, i, CODE_BAD_VALUE, "must be a date, such as 2027-01-31");
	}
	if (body_object(top, "hours", BODY_REQUIRED, &s)) {
		for (size_t i = 0; i < sizeof(weekdays) / sizeof(weekdays[0]); i++)
			read_hours(&s, weekdays[i]);
		body_end(&s);
	}
	(void)body_int(top, "days_ahead", BODY_OPTIONAL, 1, DAYS_MAX, 0);
	if (!body_object(top, "tier_days_ahead", BODY_OPTIONAL, &s))
		return;
	for (void *at = json_object_iter(s.value); at != NULL;
	     at = json_object_iter_next(s.value, at)) {
		struct body_scope fresh = s; /* a scope remembers only a few names */

		(void)body_int(&fresh, json_object_iter_key(at), BODY_REQUIRED, 1, DAYS_MAX, 0);
	}
}

void api_show_calendar(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char now[CRM_TIME_BYTES];

	api_answer(d, req, show_calendar_sql, 2, (const char *const[]){ m->arg[0], crm_now(now) });
}

void api_save_calendar(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char now[CRM_TIME_BYTES];
	struct json_body b;
	size_t len;

	api_open_body(req, &b);
	read_services(&b.top);
	read_days(&b.top);
	if (api_check_body(req, &b))
		api_answer(d, req, save_calendar_sql, 3,
			   (const char *const[]){ m->arg[0], http_body(req, &len), crm_now(now) });
	body_finish(&b);
}

void api_list_appointments(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	const char *store = http_query(req, "store"), *day = http_query(req, "day"),
		   *of = http_query(req, "account");
	const char *unknown =
		http_query_unknown(req, of != NULL ? (const char *const[]){ "account", NULL } :
						     (const char *const[]){ "store", "day", NULL });
	char now[CRM_TIME_BYTES], account[ACCOUNT_HEX_BYTES];

	(void)m;
	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (of == NULL && (store == NULL || !store_code_is_valid(store)))
		api_reply_error(req, store == NULL ? CODE_MISSING_FIELD : CODE_BAD_VALUE, "store",
				NULL);
	else if (day != NULL && !is_date(day))
		api_reply_error(req, CODE_BAD_VALUE, "day",
				json_pack("{s:s}", "detail", "must be a date such as 2027-01-31"));
	else if (of == NULL)
		api_answer(d, req, list_day_sql, 3,
			   (const char *const[]){ store, day, crm_now(now) });
	else if (api_check_account(req, of, account))
		api_answer(d, req, list_of_member_sql, 1, (const char *const[]){ account });
}

void api_book_appointment(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char now[CRM_TIME_BYTES], account[ACCOUNT_HEX_BYTES];
	struct json_body b;
	size_t len;

	api_open_body(req, &b);
	(void)body_text(&b.top, "store", BODY_REQUIRED, &name_text);
	(void)body_text(&b.top, "service", BODY_REQUIRED, &name_text);
	(void)body_text(&b.top, "resource", BODY_OPTIONAL, &name_text);
	(void)body_text(&b.top, "time", BODY_REQUIRED, &name_text);
	if (!is_date(body_text(&b.top, "day", BODY_REQUIRED, &name_text)))
		body_fail(&b.top, "day", CODE_BAD_VALUE, "must be a date, such as 2027-01-31");
	if (api_check_body(req, &b) && api_check_account(req, m->arg[0], account))
		api_answer(d, req, book_sql, 4,
			   (const char *const[]){ account, http_body(req, &len), api_who(req),
						  crm_now(now) });
	body_finish(&b);
}

void api_mark_appointment(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	static const char *const states[] = { "booked", "arrived", "cancelled", "no_show", NULL };
	char now[CRM_TIME_BYTES], note[NOTE_HEX_BYTES];
	struct json_body b;
	int state;

	api_open_body(req, &b);
	state = body_word(&b.top, "state", BODY_REQUIRED, states);
	note_encrypt(NO_SHOWS_NOTE, note);
	if (api_check_body(req, &b))
		api_answer(d, req, mark_sql, 5,
			   (const char *const[]){ m->arg[0], states[state], note, api_who(req),
						  crm_now(now) });
	body_finish(&b);
}

void api_lift_flag(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char account[ACCOUNT_HEX_BYTES];
	struct json_body b;

	api_open_body(req, &b);
	if (api_check_body(req, &b) && api_check_account(req, m->arg[0], account))
		api_answer(d, req, lift_flag_sql, 2,
			   (const char *const[]){ account, api_who(req) });
	body_finish(&b);
}
