/* /v1/session and /v1/staff/{}/pin: employees sign in and out at a counter, and choose their PINs;
 * routes.c calls it. */
#include <stdio.h>
#include <string.h>

#include "common/io/http/api_error.h"
#include "common/io/log.h"
#include "common/io/time_zone.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/counter.h"
#include "store-agent/io/api/shift_answer.h"
#include "store-agent/io/turn/store.h"

static json_t *employee_json(struct store *s, const Trib__V1__Employee *e)
{
	struct journal_staff_pin pin;

	return json_pack("{s:s, s:s, s:o, s:b}", "staff", e->staff, "name", e->name, "rights",
			 staff_rights_json(e->rights), "has_pin", counter_has_pin(s, e, &pin));
}

/* A store with one name has it in both languages. Without a name it goes by its code. */
static json_t *names_json(const struct store *s, const Trib__V1__StoreStaff *list)
{
	const char *en = list->name_en != NULL ? list->name_en : list->name;

	if (en == NULL)
		en = s->agent->id.store;
	return json_pack("{s:s, s:s}", "zh", list->name != NULL ? list->name : en, "en", en);
}

/* A new object with the members about shifts and the day. `lane` is 0 if nobody is signed in. */
static json_t *shift_json(struct store *s, uint32_t lane)
{
	int64_t now = store_time_ms(s);
	int32_t offset = time_zone_offset_min(now), today = agent_begun_day(s->agent, now, offset);
	struct json_writer *w = &s->api->text;
	struct shift last;

	journal_last_shift(s->journal, lane, &last);
	writer_clear(w);
	writer_raw(w, "{");
	if (last.is_open) {
		writer_key(w, "shift");
		answer_put_shift(s, &last, w);
		journal_shift_until(s->journal, lane, last.seq - 1, &last);
	} else {
		writer_key_string(w, "shift", NULL);
	}
	if (last.seq != 0) {
		writer_key(w, "last_shift");
		answer_put_shift(s, &last, w);
	}
	if (agent_entry_day(s->agent, now, offset) != today)
		writer_key_day(w, "closed_day", today);
	writer_raw(w, "}");
	return json_loadb(w->data, w->len, 0, NULL);
}

static void answer_session(struct call *call, int status)
{
	struct store *s = call->store;
	const Trib__V1__StoreStaff *list = counter_staff(s);
	enum code why;
	const Trib__V1__Employee *e = counter_signed_in(call, &why);
	json_t *staff = json_array(), *session;

	for (size_t i = 0; i < list->n_employees; i++) {
		if (!list->employees[i]->is_disabled)
			(void)json_array_append_new(staff, employee_json(s, list->employees[i]));
	}
	session = json_pack("{s:s, s:o, s:s?, s:b, s:i, s:i, s:o, s:o}", "store",
			    s->agent->id.store, "name", names_json(s, list), "phone", list->phone,
			    "allows_top_ups", !s->agent->forbids_top_ups, "lane",
			    (int)call->who.lane, "idle_s", (int)(s->api->counter.idle_ms / 1000),
			    "employee", e != NULL ? employee_json(s, e) : json_null(), "staff",
			    staff);
	(void)json_object_set_new(session, "is_hosted", json_boolean(http_is_public(call->http)));
	(void)json_object_update_new(session, shift_json(s, e != NULL ? call->who.lane : 0));
	if (e != NULL)
		(void)json_object_update_new(session, counter_printing_json(s));
	answer_headers(s, call->http);
	api_reply(call->http, status, session);
}

void handle_session(struct call *call)
{
	turn_end(call->store); /* a count must be on disk before its result is shown */
	answer_session(call, 200);
}

/* Each sign-in renews the cookie, so a browser that is in use stays paired. */
static void on_signed_in(struct counter_job *job, const Trib__V1__Employee *e)
{
	struct call *call = &job->call;
	char token[LANE_TOKEN_BYTES];

	if (!counter_find_caller(call->store, call->http, &call->who, token)) {
		answer_error(call->store, call->http, CODE_UNAUTHORIZED, NULL,
			     NULL); /* revoked meanwhile */
		return;
	}
	counter_sign_in(call, call->who.lane, token, e);
	answer_session(call, 201);
}

void handle_sign_in(struct call *call)
{
	const struct counter_job job = { .call = *call, .done = on_signed_in };
	const char *staff, *pin;
	struct json_body b;

	call_open_body(call, &b);
	staff = counter_read_staff(&b.top);
	pin = counter_read_pin(&b.top, "pin", BODY_REQUIRED);
	if (!call_body_failed(call, &b))
		counter_check_pin(&job, staff, pin);
	body_finish(&b);
}

void handle_sign_out(struct call *call)
{
	counter_sign_out(call->store, call->who.lane);
	answer_session(call, 200);
}

static void on_pin_hashed(struct counter_job *job, const Trib__V1__Employee *e)
{
	struct call *call = &job->call;

	(void)e;
	if (!call_commit_write(call, counter_set_pin(job, false)))
		return;
	log_event(LOG_LEVEL_NOTICE, "staff_pin_set", "lane=%u staff=%s by=%s approver=%s",
		  (unsigned)call->who.lane, job->staff, call->who.staff,
		  call->who.approver[0] != '\0' ? call->who.approver : "-");
	answer_session(call, 200);
}

static void on_old_pin_right(struct counter_job *job, const Trib__V1__Employee *e)
{
	job->done = on_pin_hashed;
	counter_hash_pin(job, e, job->text);
}

static void set_pin(struct call *call, const char *pin, const char *old_pin)
{
	const Trib__V1__Employee *e = counter_employee(call->store, call->match.arg[0]);
	struct counter_job job = { .call = *call, .done = on_pin_hashed };

	if (e == NULL) {
		answer_error(call->store, call->http, CODE_STAFF_DISABLED, "no", NULL);
	} else if (old_pin != NULL) {
		job.param = "old_pin";
		job.done = on_old_pin_right;
		snprintf(job.text, sizeof(job.text), "%s", pin);
		counter_check_pin(&job, e->staff, old_pin);
	} else if (e->rights & STAFF_MANAGE) { /* CT13 */
		answer_error_detail(
			call->store, call->http, CODE_MISSING_FIELD, "old_pin",
			"修改店长密码须输入原密码，或凭总部发放的店长码重设",
			"a manager's PIN is changed with the old PIN, or set with a code from HQ");
	} else if (counter_check_right(call, STAFF_MANAGE)) {
		counter_hash_pin(&job, e, pin);
	}
}

void handle_staff_pin(struct call *call)
{
	const char *pin, *old_pin;
	struct json_body b;

	call_open_body(call, &b);
	pin = counter_read_pin(&b.top, "pin", BODY_REQUIRED);
	old_pin = counter_read_pin(&b.top, "old_pin", BODY_OPTIONAL);
	if (!call_body_failed(call, &b))
		set_pin(call, pin, old_pin);
	body_finish(&b);
}
