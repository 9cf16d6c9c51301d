/* POST /v1/pair: a till turns its pairing code into a token, and a browser turns a pairing code or a
 * manager's code into a cookie; routes.c calls it. */
#include <ctype.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/io/console/console.h"
#include "common/io/log.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/turn/store.h"

static void answer_failed(struct call *call, int r)
{
	journal_rollback(call->store->journal);
	if (r == ERR_NOT_FOUND)
		counter_commit_act(call, &(struct counter_act){ .kind = "code_wrong" });
	if (r == ERR_NOT_FOUND)
		answer_error_detail(call->store, call->http, CODE_UNAUTHORIZED, "code",
				    "配对码不存在、已使用或已过期",
				    "the pairing code is unknown, used or expired");
	else if (r == ERR_AGAIN)
		answer_error(call->store, call->http, CODE_RATE_LIMITED, NULL, NULL);
	else if (r == ERR_INVALID)
		answer_error_detail(call->store, call->http, CODE_BAD_VALUE, "code",
				    "收银台数量已达上限，请先解除一个收银台的配对",
				    "no more lanes can be paired; revoke one first");
	else
		answer_error(call->store, call->http, CODE_DISK_LOW, NULL, NULL);
}

/* Commit the pairing, and give the caller its token. `manager` is signed in; it may be NULL. */
static void finish(struct call *call, const struct journal_lane *lane, const char *token,
		   const Trib__V1__Employee *manager)
{
	struct store *s = call->store;
	struct json_writer *w = &s->api->text;
	const struct counter_act act = { .kind = "lane_paired",
					 .whose = manager != NULL ? manager->staff : NULL,
					 .lane = lane->number };

	if (!call_commit_write(call, counter_write_act(call, &act)))
		return;
	lanes_load(&s->api->lanes, s->journal);
	log_event(LOG_LEVEL_NOTICE, "lane_paired", "lane=%u peer=%s", (unsigned)lane->number,
		  http_peer(call->http));
	if (lane->is_counter)
		counter_sign_in(call, lane->number, token, manager); /* CS4 */
	writer_clear(w);
	writer_raw(w, "{");
	writer_key_int(w, "lane", lane->number);
	if (!lane->is_counter)
		writer_key_string(w, "token", token);
	writer_raw(w, "}");
	answer_text(s, call->http, 201, w);
}

static void pair_lane(struct call *call, const char *code)
{
	struct store *s = call->store;
	char token[LANE_TOKEN_BYTES];
	struct journal_lane lane;
	int r = lanes_pair(&s->api->lanes, s->journal, code, http_peer(call->http),
			   store_time_ms(s), clock_monotonic_ms(), &lane, token);

	if (r < 0) {
		answer_failed(call, r);
	} else if (!lane.is_counter && console_is_caller(call->http)) {
		journal_rollback(s->journal);
		answer_error_detail(s, call->http, CODE_BAD_VALUE, "code",
				    "这是收银机的配对码，请用 --for counter 重新生成",
				    "this code is for a till; pair the lane with --for counter");
	} else {
		finish(call, &lane, token, NULL);
	}
}

static bool is_code_used(struct store *s, const Trib__V1__Employee *e, const uint8_t *code_hash)
{
	struct journal_staff_pin pin;

	journal_staff_pin(s->journal, e->staff, &pin);
	return memcmp(pin.used_code, code_hash, STAFF_CODE_HASH_BYTES) == 0;
}

/* A browser that is paired already keeps its lane, as when a manager has forgotten the PIN. */
static void on_pin_hashed(struct counter_job *job, const Trib__V1__Employee *manager)
{
	struct call *call = &job->call;
	struct store *s = call->store;
	struct journal_lane lane = { .is_counter = true };
	char token[LANE_TOKEN_BYTES];
	struct caller who;
	int r;

	if (is_code_used(s, manager, job->code_hash)) { /* by a request that was faster */
		answer_error(s, call->http, CODE_CODE_USED, "code", NULL);
		return;
	}
	memcpy(lane.label, job->text, sizeof(lane.label));
	r = counter_set_pin(job, true);
	if (counter_find_caller(s, call->http, &who, token))
		lane.number = who.lane;
	else if (r == 0 && (r = lanes_next_number(&s->api->lanes, s->journal, &lane.number)) == 0)
		r = lanes_put(&s->api->lanes, s->journal, &lane, token);
	if (r < 0)
		answer_failed(call, r);
	else
		finish(call, &lane, token, manager);
}

/* The manager whose code it is, with its hash; NULL: it is nobody's. */
static const Trib__V1__Employee *find_manager(struct store *s, const char *code,
					      uint8_t ret_hash[STAFF_CODE_HASH_BYTES])
{
	const Trib__V1__StoreStaff *list = counter_staff(s);
	char upper[STAFF_CODE_CHARACTERS + 1] = "";

	for (size_t i = 0; i < STAFF_CODE_CHARACTERS; i++)
		upper[i] = (char)toupper((unsigned char)code[i]);
	for (size_t i = 0; i < list->n_employees; i++) {
		const Trib__V1__Employee *e = list->employees[i];

		if (e->is_disabled || e->code_hash.len != STAFF_CODE_HASH_BYTES)
			continue;
		staff_code_hash(s->agent->id.account_key, s->agent->id.store, e->staff, upper,
				ret_hash);
		if (sodium_memcmp(ret_hash, e->code_hash.data, STAFF_CODE_HASH_BYTES) == 0)
			return e;
	}
	return NULL;
}

static void pair_manager(struct call *call, const char *code, const char *pin, const char *label)
{
	struct store *s = call->store;
	struct guessers *guessers = &s->api->lanes.guessers;
	struct counter_job job = { .call = *call, .done = on_pin_hashed };
	const Trib__V1__Employee *e;

	if (guessers_is_stopped(guessers, http_peer(call->http), clock_monotonic_ms())) {
		answer_failed(call, ERR_AGAIN);
		return;
	}
	e = find_manager(s, code, job.code_hash);
	if (e == NULL) {
		guessers_count(guessers, http_peer(call->http), clock_monotonic_ms());
		counter_commit_act(call, &(struct counter_act){ .kind = "code_wrong" });
		answer_error_detail(
			s, call->http, CODE_UNAUTHORIZED, "code",
			"店长码有误、已被新码取代，或尚未从总部下发到本机",
			"the code is wrong or replaced, or has not reached this host from HQ");
	} else if (is_code_used(s, e, job.code_hash)) {
		counter_commit_act(call, &(struct counter_act){ .kind = "code_wrong",
								.whose = e->staff });
		answer_error(s, call->http, CODE_CODE_USED, "code", NULL);
	} else if (store_time_ms(s) > e->code_expires_ms) {
		counter_commit_act(call, &(struct counter_act){ .kind = "code_wrong",
								.whose = e->staff });
		answer_error(s, call->http, CODE_CODE_EXPIRED, "code", NULL);
	} else if (pin == NULL) {
		answer_error_detail(s, call->http, CODE_MISSING_FIELD, "pin",
				    "须同时设置店长的密码",
				    "a manager's code also sets the manager's PIN");
	} else {
		snprintf(job.text, sizeof(job.text), "%s", label != NULL ? label : "");
		counter_hash_pin(&job, e, pin);
	}
}

void handle_pair(struct call *call)
{
	const char *code, *pin, *label;
	struct json_body b;

	call_open_body(call, &b);
	code = body_text(&b.top, "code", BODY_REQUIRED,
			 &(struct body_text){ 1, STAFF_CODE_CHARACTERS, BODY_PRINTABLE });
	pin = counter_read_pin(&b.top, "pin", BODY_OPTIONAL);
	label = body_text(&b.top, "label", BODY_OPTIONAL,
			  &(struct body_text){ 1, LANE_LABEL_MAX, BODY_ANY });
	if (!call_body_failed(call, &b)) {
		turn_end(call->store);
		if (call->store->api->counter.is_on && strlen(code) == STAFF_CODE_CHARACTERS)
			pair_manager(call, code, pin, label);
		else
			pair_lane(call, code);
	}
	body_finish(&b);
}
