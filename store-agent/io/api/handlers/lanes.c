/* /v1/lanes: the administrator pairs tills, lists lanes and revokes tokens. A manager at a counter does the
 * same, but pairs only counters. routes.c calls it. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/time_zone.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

#define REASON_MAX 200

/* Roll back a write that failed, and answer with its error. */
static void answer_failed(struct call *call, int r)
{
	journal_rollback(call->store->journal);
	if (r == ERR_NOT_FOUND)
		answer_error(call->store, call->http, CODE_NOT_FOUND, NULL, NULL);
	else if (r == ERR_INVALID)
		answer_error_detail(call->store, call->http, CODE_BAD_VALUE, "lane",
				    "收银台数量已达上限，请先解除一个收银台的配对",
				    "no more lanes can be paired; revoke one first");
	else
		answer_error(call->store, call->http, CODE_DISK_LOW, NULL, NULL);
}

/* Append the URL for tills on the network, and the fingerprint by which they know this store. */
static void put_network(const struct tls_listener *l, struct json_writer *w)
{
	if (l->url[0] == '\0')
		return;
	writer_key_string(w, "https", l->url);
	writer_key_string(w, "tls_fingerprint", l->certificate.fingerprint);
	writer_key_string(w, "tls_pin", l->certificate.pin);
}

/* Whether a lane's order numbers are used once for ever, or start anew each business day. */
static const char *const number_words[] = { "unique", "daily", NULL };

/* Who prices a sale that has only an amount. */
static const char *const price_words[] = { "till", "chain", NULL };

/* What a lane is for. */
enum use {
	USE_TILL,
	USE_COUNTER,
	USE_ONLINE,
};
static const char *const use_words[] = { "till", "counter", "online", NULL };

static void keep_lane(void *ctx, const struct journal_lane *lane,
		      const uint8_t token_hash[JOURNAL_HASH_BYTES])
{
	struct journal_lane *ret = ctx;

	(void)token_hash;
	if (lane->number == ret->number)
		*ret = *lane;
}

/* Read "for", and refuse terms that such a lane cannot have. */
static void read_use(struct call *call, struct body_scope *top, struct journal_lane *lane)
{
	const struct lane *old = lanes_get(&call->store->api->lanes, lane->number);
	int use = body_word(top, "for", BODY_OPTIONAL, use_words);

	lane->is_counter = use >= 0 ? use == USE_COUNTER : lane->is_counter || call->who.is_counter;
	lane->is_for_online = use >= 0 ? use == USE_ONLINE : lane->is_for_online;
	if (call->who.is_counter && (!lane->is_counter || (old != NULL && !old->is_counter)))
		body_refuse(top, "for", CODE_BAD_VALUE, "只有管理员可以配对收银机",
			    "only the administrator pairs a till's lane");
	else if (lane->is_counter && !call->store->api->counter.is_on)
		body_refuse(top, "for", CODE_BAD_VALUE, "须在门店配置中设置 counter = yes",
			    "needs counter = yes in the store's configuration");
	else if (lane->is_counter && (lane->is_manager || lane->has_daily_numbers))
		body_refuse(
			top, "for", CODE_BAD_VALUE,
			"收银端不能使用店长收银台或每日重新编号的收银台，请换一个",
			"a counter's lane is no manager's and has unique numbers: take another lane");
	else if (lane->is_for_online &&
		 strcmp(call->store->agent->id.store, AGENT_ONLINE_STORE) != 0)
		body_refuse(top, "for", CODE_BAD_VALUE,
			    "只有门店 " AGENT_ONLINE_STORE " 才有线上收银台",
			    "only the store " AGENT_ONLINE_STORE " has a lane for online");
	else if (lane->is_for_online && (lane->is_manager || lane->has_daily_numbers))
		body_refuse(
			top, "for", CODE_BAD_VALUE,
			"线上收银台不能是店长收银台，也不能每日重新编号，请换一个",
			"a lane for online is no manager's and has unique numbers: take another lane");
}

/* Read which lane is to be paired, and what it may do. A lane that is paired already keeps what the
 * request does not name: a till that only needs a new token must not lose what its numbers mean.
 * A counter may leave the number out, which is then 0. False: answered already. */
static bool read_lane(struct call *call, struct journal_lane *ret)
{
	static const struct body_text label = { 1, LANE_LABEL_MAX, BODY_ANY };
	const char *text;
	struct json_body b;
	bool failed;
	int numbers, prices;

	*ret = (struct journal_lane){ 0 };
	call_open_body(call, &b);
	ret->number = (uint32_t)body_int(&b.top, "lane",
					 call->who.is_counter ? BODY_OPTIONAL : BODY_REQUIRED, 1,
					 LANE_MAX, 0);
	journal_each_lane(call->store->journal, keep_lane, ret);
	text = body_text(&b.top, "label", BODY_OPTIONAL, &label);
	if (text != NULL)
		snprintf(ret->label, sizeof(ret->label), "%s", text);
	numbers = body_word(&b.top, "numbers", BODY_OPTIONAL, number_words);
	if (numbers >= 0)
		ret->has_daily_numbers = numbers == 1;
	prices = body_word(&b.top, "prices", BODY_OPTIONAL, price_words);
	if (prices >= 0)
		ret->has_chain_prices = prices == 1;
	ret->is_manager = body_bool(&b.top, "manager", BODY_OPTIONAL, ret->is_manager);
	read_use(call, &b.top, ret);
	failed = call_body_failed(call, &b);
	body_finish(&b);
	return !failed;
}

/* Append what the lane's order numbers mean, whether it is the manager's, and who prices. */
static void put_terms(struct json_writer *w, const struct journal_lane *lane)
{
	writer_key_string(w, "numbers", number_words[lane->has_daily_numbers]);
	writer_key_bool(w, "manager", lane->is_manager);
	writer_key_string(w, "prices", price_words[lane->has_chain_prices]);
	if (lane->is_counter || lane->is_for_online)
		writer_key_string(w, "for", use_words[lane->is_counter ? USE_COUNTER : USE_ONLINE]);
}

void handle_lanes_pair(struct call *call)
{
	struct store *s = call->store;
	struct json_writer *w = &s->api->text;
	int64_t now = store_time_ms(call->store);
	char code[PAIRING_CODE_BYTES];
	struct journal_lane lane;
	int r;

	if (!read_lane(call, &lane))
		return;
	turn_end(s);
	r = lane.number == 0 ? lanes_next_number(&s->api->lanes, s->journal, &lane.number) : 0;
	if (r == 0)
		r = lanes_create_code(&s->api->lanes, s->journal, &lane, now, code);
	if (r == 0)
		r = counter_write_act(call, &(struct counter_act){ .kind = "pairing_begun",
								   .lane = lane.number });
	if (r < 0) {
		answer_failed(call, r);
		return;
	}
	if (!call_commit(call))
		return;
	writer_clear(w);
	writer_raw(w, "{");
	writer_key_string(w, "code", code);
	writer_key_int(w, "lane", lane.number);
	put_terms(w, &lane);
	writer_key_time(w, "expires_at", now + PAIRING_TTL_MS, time_zone_offset_min(now));
	if (!http_is_public(call->http))
		put_network(lane.is_counter ? listeners_for_counter(&s->api->listeners) :
					      &s->api->listeners.lan,
			    w);
	writer_raw(w, "}");
	answer_text(s, call->http, 201, w);
}

static void put_lane(void *ctx, const struct journal_lane *lane,
		     const uint8_t token_hash[JOURNAL_HASH_BYTES])
{
	struct store *s = ctx;
	struct json_writer *w = &s->api->text;
	const struct lane *known = lanes_get(&s->api->lanes, lane->number);

	(void)token_hash;
	writer_comma(w);
	writer_raw(w, "{");
	writer_key_int(w, "lane", lane->number);
	writer_key_string(w, "label", lane->label);
	put_terms(w, lane);
	if (known != NULL && known->has_called) {
		writer_key_string(w, "last_address", known->address);
		writer_key_time(w, "last_seen", known->called_ms,
				time_zone_offset_min(known->called_ms));
	}
	writer_raw(w, "}");
}

void handle_lanes_list(struct call *call)
{
	struct store *s = call->store;
	struct json_writer *w = &s->api->text;

	writer_clear(w);
	writer_raw(w, "{\"lanes\":[");
	journal_each_lane(s->journal, put_lane, s);
	writer_raw(w, "]}");
	answer_text(s, call->http, 200, w);
}

/* Read {"reason"?}; no body at all is fine. False: answered already. */
static bool read_reason(struct call *call, struct log_value *ret)
{
	static const struct body_text bounds = { 1, REASON_MAX, BODY_ANY };
	struct json_body b;
	const char *text;
	bool failed;

	call_open_body(call, &b);
	text = body_text(&b.top, "reason", BODY_OPTIONAL, &bounds);
	failed = call_body_failed(call, &b);
	if (!failed)
		log_quote(ret, text);
	body_finish(&b);
	return !failed;
}

/* The lane's number in the path; 0: it is not one that a lane can have. */
static uint32_t lane_of(const char *text)
{
	size_t len = strlen(text);
	unsigned long lane = strtoul(text, NULL, 10);

	return len <= 4 && strspn(text, "0123456789") == len && text[0] != '0' ? (uint32_t)lane : 0;
}

void handle_lanes_revoke(struct call *call)
{
	struct store *s = call->store;
	struct json_writer *w = &s->api->text;
	uint32_t lane = lane_of(call->match.arg[0]);
	const struct lane *old = lanes_get(&s->api->lanes, lane);
	struct log_value reason;
	int r;

	if (!read_reason(call, &reason))
		return;
	if (call->who.is_counter && (old == NULL || old->is_for_online)) {
		answer_error(s, call->http, CODE_NOT_FOUND, NULL, NULL);
		return;
	}
	turn_end(s); /* first its till gets the answers that it still waits for */
	r = lane != 0 ? journal_drop_lane(s->journal, lane, store_time_ms(s)) : ERR_NOT_FOUND;
	if (r == 0)
		r = counter_write_act(call, &(struct counter_act){ .kind = "lane_revoked",
								   .lane = lane });
	if (r < 0) {
		answer_failed(call, r);
		return;
	}
	if (!call_commit(call))
		return;
	lanes_load(&s->api->lanes, s->journal);
	log_event(LOG_LEVEL_NOTICE, "lane_revoked", "lane=%u peer=%s reason=%s", (unsigned)lane,
		  http_peer(call->http), reason.text);
	writer_clear(w);
	writer_raw(w, "{");
	writer_key_int(w, "lane", lane);
	writer_key_string(w, "state", "revoked");
	writer_raw(w, "}");
	answer_text(s, call->http, 200, w);
}
