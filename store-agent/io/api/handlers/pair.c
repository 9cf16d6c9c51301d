/* POST /v1/pair: a till turns a pairing code, or HQ's code for a till, into a token. A browser turns a pairing code or
 * a manager's code into a cookie. routes.c calls it. */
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

#define TILL_CODE_USED \
	"till_code_used" /* journal's meta: `expires_ms` of the last one that was used */

/* What the limit on wrong codes counts the caller as. Returns ret. */
static const char *guesser_of(const struct call *call, char ret[HTTP_ADDRESS_BYTES])
{
	http_client_range(call->http, call->store->api->listeners.options->trusted_proxies,
			  HTTP_RANGE_ADDRESS, ret);
	return ret;
}

/* `whose` is the manager whose void code was tried last, or NULL. */
static void report_guesses(struct call *call, const char *whose)
{
	unsigned n = guessers_take_report(&call->store->api->lanes.guessers, clock_monotonic_ms());

	if (n > 0)
		counter_commit_act(call, &(struct counter_act){ .kind = "code_wrong",
								.whose = whose,
								.times = n });
}

static void count_guess(struct call *call, const char *whose)
{
	char guesser[HTTP_ADDRESS_BYTES];

	guessers_count(&call->store->api->lanes.guessers, guesser_of(call, guesser),
		       clock_monotonic_ms());
	report_guesses(call, whose);
}

static void answer_failed(struct call *call, int r)
{
	journal_rollback(call->store->journal);
	if (r == ERR_NOT_FOUND)
		report_guesses(call, NULL);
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
	char token[LANE_TOKEN_BYTES], guesser[HTTP_ADDRESS_BYTES];
	struct journal_lane lane;
	int r = lanes_pair(&s->api->lanes, s->journal, code, guesser_of(call, guesser),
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

	for (size_t i = 0; i < list->n_employees; i++) {
		const Trib__V1__Employee *e = list->employees[i];

		if (e->is_disabled || e->code_hash.len != STAFF_CODE_HASH_BYTES)
			continue;
		staff_code_hash(s->agent->id.account_key, s->agent->id.store, e->staff, code,
				ret_hash);
		if (sodium_memcmp(ret_hash, e->code_hash.data, STAFF_CODE_HASH_BYTES) == 0)
			return e;
	}
	return NULL;
}

static void pair_manager(struct counter_job *job, const Trib__V1__Employee *e, const char *pin)
{
	struct call *call = &job->call;
	struct store *s = call->store;
	bool is_used = is_code_used(s, e, job->code_hash);

	if (is_used || store_time_ms(s) > e->code_expires_ms) {
		count_guess(call, e->staff);
		answer_error(s, call->http, is_used ? CODE_CODE_USED : CODE_CODE_EXPIRED, "code",
			     NULL);
	} else if (pin == NULL) {
		answer_error_detail(s, call->http, CODE_MISSING_FIELD, "pin",
				    "须同时设置店长的密码",
				    "a manager's code also sets the manager's PIN");
	} else {
		counter_hash_pin(job, e, pin);
	}
}

/* HQ's code for a till, if this is it and it is still valid; otherwise NULL. Each code of HQ expires later than the one
 * before, so a used one stays void even if a restored HQ sends it again. */
static const Trib__V1__TillCode *find_till_code(struct store *s, const char *code)
{
	const Trib__V1__TillCode *t = counter_staff(s)->till_code;
	uint8_t hash[STAFF_CODE_HASH_BYTES];

	if (t == NULL || t->code_hash.len != sizeof(hash) || t->lane == 0 || t->lane > LANE_MAX ||
	    store_time_ms(s) > t->expires_ms ||
	    t->expires_ms <= journal_get_int(s->journal, TILL_CODE_USED, 0))
		return NULL;
	staff_code_hash(s->agent->id.account_key, s->agent->id.store, STAFF_CODE_OF_TILL, code,
			hash);
	return sodium_memcmp(hash, t->code_hash.data, sizeof(hash)) == 0 ? t : NULL;
}

static void pair_till(struct call *call, const Trib__V1__TillCode *t)
{
	struct store *s = call->store;
	const struct lane *old = lanes_get(&s->api->lanes, t->lane);
	struct journal_lane lane = { .number = t->lane,
				     .is_manager = t->is_manager,
				     .has_daily_numbers = t->has_daily_numbers,
				     .has_chain_prices = t->has_chain_prices };
	char token[LANE_TOKEN_BYTES];
	int r;

	if (console_is_caller(call->http)) {
		answer_error_detail(s, call->http, CODE_BAD_VALUE, "code",
				    "这是收银机的配对码，不能用于浏览器",
				    "this code is for a till, and not for a browser");
		return;
	}
	if (old != NULL && (old->is_counter || old->is_for_online)) {
		answer_error_detail(s, call->http, CODE_BAD_VALUE, "code",
				    "该编号的收银台另有用途，请换一个编号重新生成配对码",
				    "that lane is no till's; get a code for another lane");
		return;
	}
	snprintf(lane.label, sizeof(lane.label), "%s", t->label);
	r = journal_put_int(s->journal, TILL_CODE_USED, t->expires_ms);
	if (r == 0)
		r = lanes_put(&s->api->lanes, s->journal, &lane, token);
	if (r < 0)
		answer_failed(call, r);
	else
		finish(call, &lane, token, NULL);
}

static void pair_by_hq(struct call *call, const char *code, const char *pin, const char *label)
{
	struct store *s = call->store;
	struct counter_job job = { .call = *call, .done = on_pin_hashed };
	char upper[STAFF_CODE_CHARACTERS + 1] = "", guesser[HTTP_ADDRESS_BYTES];
	const Trib__V1__TillCode *till;
	const Trib__V1__Employee *e;

	if (guessers_is_stopped(&s->api->lanes.guessers, guesser_of(call, guesser),
				clock_monotonic_ms())) {
		answer_failed(call, ERR_AGAIN);
		return;
	}
	for (size_t i = 0; i < STAFF_CODE_CHARACTERS; i++)
		upper[i] = (char)toupper((unsigned char)code[i]);
	snprintf(job.text, sizeof(job.text), "%s", label != NULL ? label : "");
	till = find_till_code(s, upper);
	e = s->api->counter.is_on ? find_manager(s, upper, job.code_hash) : NULL;
	if (till != NULL) {
		pair_till(call, till);
	} else if (e != NULL) {
		pair_manager(&job, e, pin);
	} else {
		count_guess(call, NULL);
		answer_error_detail(
			s, call->http, CODE_UNAUTHORIZED, "code",
			"此码有误、已失效，或尚未从总部下发到本机",
			"the code is wrong or void, or has not reached this host from HQ");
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
		if (strlen(code) == STAFF_CODE_CHARACTERS)
			pair_by_hq(call, code, pin, label);
		else
			pair_lane(call, code);
	}
	body_finish(&b);
}
