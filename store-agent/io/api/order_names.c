#include "store-agent/io/api/order_names.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/time_zone.h"
#include "store-agent/io/journal/journal_history.h"
#include "store-agent/io/journal/journal_payments.h"
#include "store-agent/io/journal/journal_queue.h"
#include "store-agent/io/turn/store.h"

static const struct body_text day_bounds = { DATE_TEXT_BYTES - 1, DATE_TEXT_BYTES - 1,
					     BODY_PRINTABLE };

/* Turn the text of "day" into *ret. False: it is not there, or wrong. */
static bool parse_day(struct body_scope *s, const char *text, int32_t *ret)
{
	if (text == NULL)
		return false;
	if (date_parse(text, ret) == 0)
		return true;
	body_refuse(s, "day", CODE_BAD_VALUE, "必须是日期，例如 2027-01-31",
		    "must be a date such as 2027-01-31");
	return false;
}

/* The business day that the clock says. Entries may be of a later one, because the store can close
 * the day early, but tills go on counting. */
static int32_t day_at(const struct store *s, int64_t wall_ms)
{
	return agent_business_day(wall_ms, time_zone_offset_min(wall_ms), s->agent->cutoff_min);
}

static void make_name(struct command_reader *r, struct body_scope *s, uint32_t lane, int32_t day,
		      char ret[ORDER_NAME_BYTES])
{
	if (order_name_make(r->number, lane, day, ret) != 0)
		BODY_REFUSEF(s, "order_no", CODE_BAD_VALUE, "每日重新编号的订单号最多 %d 个字符",
			     "must have at most %d characters where numbers start anew each day",
			     ORDER_NUMBER_DAILY_MAX);
}

void order_names_read(struct command_reader *r, bool has_lane)
{
	const struct caller *who = &r->call.who;
	struct body_scope *top = &r->body.top;
	int32_t today = day_at(r->call.store, r->command.wall_ms);
	uint32_t lane = 0;
	int32_t day;
	bool has_day;

	/* These are not in the fingerprint, because a repeat may have them where the first request
	 * did not. The order's name has them. */
	if (has_lane)
		lane = (uint32_t)body_int(top, "lane", BODY_OPTIONAL, 1, LANE_MAX, 0);
	has_day = parse_day(top, body_text(top, "day", BODY_OPTIONAL, &day_bounds), &day);
	if (r->number == NULL || r->body.code != CODE_OK)
		return;
	if (!has_day && lane != 0)
		body_refuse(top, "day", CODE_MISSING_FIELD, "lane 和 day 须同时填写",
			    "lane and day name an order together");
	else if (has_day && lane == 0 && !who->has_daily_numbers)
		body_refuse(top, has_lane ? "lane" : "day",
			    has_lane ? CODE_MISSING_FIELD : CODE_BAD_VALUE,
			    "该收银机的订单号不会重复；如果每日重新编号，请用 --numbers daily 配对",
			    "this till's order numbers are unique; pair it with --numbers daily if "
			    "they start anew each day");
	if (!has_day && !who->has_daily_numbers)
		return;
	r->is_day_assumed = !has_day;
	if (!has_day)
		day = today;
	make_name(r, top, lane != 0 ? lane : who->lane, day, r->order_name);
	r->command.order_no = r->order_name;
	r->command.is_of_other_day = !has_lane && abs(day - today) > 1;
}

/* ---- the order that the till may mean after the day has changed ---- */

/* Whether the request is about an order of that verb whose request has that fingerprint. */
static bool is_about(const struct command_reader *r, enum agent_verb verb,
		     const uint8_t fingerprint[AGENT_FINGERPRINT_BYTES])
{
	const struct agent_command *c = &r->command;

	if (c->verb == AGENT_VERB_CANCEL)
		return verb == c->cancel;
	return verb == c->verb && memcmp(fingerprint, c->fingerprint, AGENT_FINGERPRINT_BYTES) == 0;
}

/* The same order, if it still waits for its PIN's check or for HQ. */
static const struct command_reader *find_held(const struct command_reader *r)
{
	const struct agent *a = r->call.store->agent;

	for (size_t i = 0; i < a->n_checking; i++) {
		const struct command_reader *held = command_reader_of(a->checking[i]);

		if (held->number != NULL && strcmp(held->number, r->number) == 0 &&
		    held->call.who.lane == r->call.who.lane &&
		    is_about(r, held->command.verb, held->command.fingerprint))
			return held;
	}
	return NULL;
}

/* For which other days the number may have been given a moment ago: since then the day has changed,
 * or the clock was moved backwards, or HQ has moved the hour at which the day begins. */
static const int32_t near_days[] = { -1, 1 };
#define N_NEAR (sizeof(near_days) / sizeof(near_days[0]))

static bool note_queued_at(void *ctx, const struct position *at, const uint8_t *bytes, size_t len)
{
	Trib__V1__Entry *e = trib__v1__entry__unpack(NULL, len, bytes);
	(void)at;

	if (e != NULL && entry_queued(e) != NULL)
		*(int64_t *)ctx = entry_queued(e)->at_ms;
	trib__v1__entry__free_unpacked(e, NULL);
	return false;
}

/* Whether the order may have come a moment ago. If its entry lies in the future, a clock that was ahead
 * dated it; then we only know that it is not later than what followed on another day. */
static bool is_recent(struct store *s, const struct agent_record *record)
{
	int64_t now = store_time_ms(s), at = store_entry_date(s->journal, record->seq).wall_ms;
	uint64_t next =
		at > now + AGENT_CLOCK_TOLERANCE_MS ? journal_next_run(s->journal, record->seq) : 0;

	if (next != 0)
		at = store_entry_date(s->journal, next).wall_ms;
	else /* yesterday's queued order may be paid just before today's of the same number comes */
		journal_each_entry(s->journal, record->seq, record->seq, note_queued_at, &at);
	return at >= now - ORDER_PATIENCE_MS;
}

/* Whether a sale of that name was queued a moment ago, and is still unpaid. */
static bool is_recently_queued(struct store *s, const char *name, struct queued_order *ret)
{
	return journal_read_queued(s->journal, name, ret) &&
	       ret->at_ms >= store_time_ms(s) - ORDER_PATIENCE_MS;
}

static void note_payment(void *last_ms, const struct store_payment *p)
{
	*(int64_t *)last_ms = p->at_ms;
}

/* When a payment code was last scanned for an order of that name; 0: never. */
static int64_t last_scan_ms(struct store *s, const char *name)
{
	int64_t ms = 0;

	journal_each_payment(s->journal, name, note_payment, &ms);
	return ms;
}

static bool is_recently_scanned(struct store *s, const char *name)
{
	return last_scan_ms(s, name) >= store_time_ms(s) - ORDER_PATIENCE_MS;
}

/* Whether the last business day before today has an order of the same number that was not cancelled.
 * After an early close, an order's entry is of a later day than its number. */
static bool stands_before(struct store *s, enum agent_verb verb, const char *name)
{
	int32_t before = journal_day_before(s->journal, day_at(s, store_time_ms(s)));
	int32_t history = journal_history_day_before(s->journal, day_at(s, store_time_ms(s)));
	char old[ORDER_NAME_BYTES];
	struct agent_record record;
	struct queued_order queued;
	struct order_name n;

	order_name_split(name, &n);
	if (verb == AGENT_VERB_SALE &&
	    order_name_make(n.number, n.lane, day_at(s, store_time_ms(s)) - 1, old) == 0 &&
	    journal_read_queued(s->journal, old, &queued))
		return true;
	if (history != INT32_MIN && history >= before &&
	    order_name_make(n.number, n.lane, history, old) == 0 &&
	    journal_find_order(s->journal, verb, old, &record))
		return record.cancel_seq == 0;
	return journal_find_order_before(s->journal, verb, name, &record) &&
	       record.cancel_seq == 0 &&
	       store_entry_date(s->journal, record.seq).business_day >= before;
}

/* an earlier incarnation's last days, of which a till may still repeat an order */
#define HISTORY_DAYS 3

struct key_match {
	const char *key;
	bool is_same;
};

static bool match_key(void *ctx, const struct position *at, const uint8_t *bytes, size_t len)
{
	struct key_match *m = ctx;
	Trib__V1__Entry *e = trib__v1__entry__unpack(NULL, len, bytes);
	(void)at;

	m->is_same = e != NULL && e->idempotency_key != NULL &&
		     strcmp(e->idempotency_key, m->key) == 0;
	trib__v1__entry__free_unpacked(e, NULL);
	return false;
}

/* A host died in the evening, and in the morning the till repeats its request to the new one. Only
 * the key shows that it is not the new day's order of that number. */
static bool find_history_key(struct command_reader *r, enum agent_verb verb)
{
	struct store *s = r->call.store;
	struct key_match m = { .key = r->command.key };
	int32_t day = day_at(s, store_time_ms(s));
	char name[ORDER_NAME_BYTES];
	struct agent_record record;

	for (int i = 0; i < HISTORY_DAYS && !m.is_same; i++) {
		uint64_t ref;

		day = journal_history_day_before(s->journal, day);
		if (day == INT32_MIN || order_name_make(r->number, r->call.who.lane, day, name) < 0)
			return false;
		if (!journal_find_order(s->journal, verb, name, &record))
			continue;
		ref = r->command.verb == AGENT_VERB_CANCEL ? record.cancel_seq : record.seq;
		journal_each_entry(s->journal, ref, ref, match_key, &m);
	}
	if (m.is_same)
		memcpy(r->order_name, name, sizeof(r->order_name));
	return m.is_same;
}

/* Whether the request is about the order of that name, which came a moment ago. */
static bool is_about_recent(const struct command_reader *r, enum agent_verb verb, const char *name)
{
	struct store *s = r->call.store;
	struct agent_record record;
	struct queued_order queued;

	if (!journal_find_order(s->journal, verb, name, &record))
		return is_recently_scanned(s, name) ||
		       (is_recently_queued(s, name, &queued) &&
			is_about(r, AGENT_VERB_SALE, queued.fingerprint));
	/* An order that was cancelled before it arrived has no fingerprint. */
	return is_recent(s, &record) &&
	       (record.status != 201 || is_about(r, verb, record.fingerprint));
}

void order_names_give(struct command_reader *r)
{
	struct store *s = r->call.store;
	const struct agent_command *c = &r->command;
	enum agent_verb verb = c->verb == AGENT_VERB_CANCEL ? c->cancel : c->verb;
	const struct command_reader *held;
	char near[ORDER_NAME_BYTES];
	struct agent_record record;
	struct queued_order queued;
	int32_t today;

	if (!r->is_day_assumed ||
	    (c->key != NULL &&
	     (journal_find_key(s->journal, c, r->order_name) || find_history_key(r, verb))))
		return;
	held = find_held(r);
	if (held != NULL) {
		snprintf(r->order_name, sizeof(r->order_name), "%s", held->command.order_no);
		return;
	}
	if (journal_find_order(s->journal, verb, r->order_name, &record) ||
	    last_scan_ms(s, r->order_name) != 0 ||
	    (verb == AGENT_VERB_SALE && journal_read_queued(s->journal, r->order_name, &queued)))
		return;
	today = day_at(s, store_time_ms(s));
	for (size_t i = 0; i < N_NEAR; i++) {
		if (order_name_make(r->number, r->call.who.lane, today + near_days[i], near) == 0 &&
		    is_about_recent(r, verb, near)) {
			memcpy(r->order_name, near, sizeof(r->order_name));
			return;
		}
	}
	r->command.is_day_missing = c->verb == AGENT_VERB_CANCEL &&
				    stands_before(s, verb, r->order_name);
}

/* ---- earlier orders ---- */

const char *order_names_of(struct command_reader *r, struct body_scope *of)
{
	static const struct body_text bounds = { 1, ORDER_NO_MAX, BODY_PRINTABLE };
	const char *number = command_text(r, of, "order_no", BODY_REQUIRED, &bounds);
	uint32_t lane = (uint32_t)command_int(r, of, "lane", BODY_OPTIONAL, 1, LANE_MAX, 0);
	int32_t day;
	bool has_day = parse_day(of, command_text(r, of, "day", BODY_OPTIONAL, &day_bounds), &day);

	if (number == NULL || (!has_day && lane == 0))
		return number;
	if (!has_day || lane == 0)
		body_refuse(of, has_day ? "lane" : "day", CODE_MISSING_FIELD,
			    "lane 和 day 须同时填写", "lane and day name an order together");
	else if (order_name_make(number, lane, day, r->of_name) < 0)
		body_refuse(of, "order_no", CODE_BAD_VALUE, "超过了每日重新编号的订单号的长度上限",
			    "no order number that starts anew each day is that long");
	return r->of_name;
}

static bool has_recent(struct store *s, const char *name)
{
	struct agent_record record;
	struct queued_order queued;

	for (int v = 0; v < AGENT_VERBS; v++) {
		if (agent_verb_has_orders((enum agent_verb)v) &&
		    journal_find_order(s->journal, (enum agent_verb)v, name, &record) &&
		    is_recent(s, &record))
			return true;
	}
	return is_recently_queued(s, name, &queued) || is_recently_scanned(s, name);
}

static void note_order(void *ctx, const struct journal_order *o)
{
	(void)o;
	*(bool *)ctx = true;
}

/* Name the order that has the number today or, if it is not there, had it just before midnight. False:
 * the one of the day before may be meant. */
static bool find_by_number(struct store *s, const char *number, uint32_t lane,
			   char ret[ORDER_NAME_BYTES])
{
	char near[ORDER_NAME_BYTES];
	int32_t today = day_at(s, store_time_ms(s));
	struct queued_order queued;
	bool is_there;

	if (order_name_make(number, lane, today, ret) < 0)
		return true;
	is_there = journal_read_queued(s->journal, ret, &queued) || last_scan_ms(s, ret) != 0;
	journal_each_order(s->journal, ret, note_order, &is_there);
	for (size_t i = 0; i < N_NEAR && !is_there; i++) {
		is_there = order_name_make(number, lane, today + near_days[i], near) == 0 &&
			   has_recent(s, near);
		if (is_there)
			memcpy(ret, near, ORDER_NAME_BYTES);
	}
	for (int v = 0; v < AGENT_VERBS && !is_there; v++) {
		if (agent_verb_has_orders((enum agent_verb)v) &&
		    stands_before(s, (enum agent_verb)v, ret))
			return false;
	}
	return true;
}

bool order_names_find(struct call *call, const char *number, const char *const *known,
		      char ret_name[ORDER_NAME_BYTES])
{
	struct store *s = call->store;
	const char *unknown = http_query_unknown(call->http, known);
	const char *text = http_query(call->http, "day");
	int64_t lane = call_query_int(call, "lane", 1, LANE_MAX, 0);
	int32_t day = 0;

	if (unknown != NULL) {
		answer_error(s, call->http, CODE_UNKNOWN_FIELD, unknown, NULL);
		return false;
	}
	if (lane < 0) {
		call_query_refuse(call, "lane", 1, LANE_MAX);
		return false;
	}
	if (lane == 0 && call->who.has_daily_numbers)
		lane = call->who.lane;
	if (text != NULL ? date_parse(text, &day) < 0 || lane == 0 :
			   http_query(call->http, "lane") != NULL) {
		answer_error_detail(s, call->http, CODE_BAD_VALUE, "day",
				    "必须是日期（如 2027-01-31），并与 lane 一起指定订单",
				    "must be a date such as 2027-01-31, and name the order "
				    "together with lane");
		return false;
	}
	ret_name[0] = '\0'; /* no order has that name: the number may be too long for one */
	if (text != NULL)
		(void)!order_name_make(number, (uint32_t)lane, day, ret_name);
	else if (lane == 0 && strlen(number) < ORDER_NAME_BYTES)
		memcpy(ret_name, number, strlen(number) + 1);
	else if (lane != 0 && !find_by_number(s, number, (uint32_t)lane, ret_name)) {
		answer_error_detail(s, call->http, CODE_BAD_VALUE, "day", AGENT_DAY_MISSING.zh,
				    AGENT_DAY_MISSING.en);
		return false;
	}
	return true;
}
