#include "store-agent/io/api/answer.h"

#include <assert.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/http/api_error.h"
#include "common/io/http/http_server.h"
#include "common/io/log.h"
#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/answer_internal.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink.h"

#define RETRY_AFTER_S "60"

static bool witness_objects(struct store *s, const char *text)
{
	struct agent_witness w;
	uint8_t head[HEAD_BYTES];

	return text != NULL && agent_witness_parse(text, &w) == 0 &&
	       agent_witness_objects(s->agent, &w,
				     journal_head_at(s->journal, w.seq, head) ? head : NULL);
}

/* A till keeps the last witness that it received. So if its witness does not fit our journal, we
 * return the same witness. Otherwise the till's second try would pass. */
void answer_headers(struct store *s, struct http_request *http)
{
	const char *sent = http_header(http, "Trib-Witness");
	char witness[AGENT_WITNESS_BYTES];

	if (http_is_public(http) &&
	    !http_is_known(http)) /* it would show how much the store sells */
		return;
	agent_witness_format(s->agent, witness);
	http_reply_header(http, "Trib-Witness", witness_objects(s, sent) ? sent : witness);
}

void answer_retry(struct http_request *http, enum code c)
{
	if (c == CODE_DISK_LOW || c == CODE_CLOCK_UNTRUSTED)
		http_reply_header(http, "Retry-After", RETRY_AFTER_S);
}

/* Log an internal error with the trace id that the till received, so that it can be looked up. */
static void log_internal(enum code c, const char *trace_id, const char *detail)
{
	if (c == CODE_INTERNAL)
		log_event(LOG_LEVEL_ERROR, "internal_error", "trace_id=%s detail=\"%s\"", trace_id,
			  detail != NULL ? detail : "");
}

void answer_error(struct store *s, struct http_request *http, enum code c, const char *param,
		  json_t *facts)
{
	const char *detail = json_string_value(json_object_get(facts, "detail"));
	json_t *message = c == CODE_BAD_VALUE ? answer_package_mistake(param, detail) : NULL,
	       *error;

	answer_headers(s, http);
	answer_retry(http, c);
	log_internal(c, http_trace_id(http), detail);
	if (message == NULL) {
		api_reply_error(http, c, param, facts);
		return;
	}
	error = api_error_json(c, param, facts, http_trace_id(http));
	json_decref(facts);
	json_object_set_new(json_object_get(error, "error"), "message", message);
	api_reply(http, code_status(c), error);
}

void answer_error_detail(struct store *s, struct http_request *http, enum code c, const char *param,
			 const char *zh, const char *en)
{
	answer_error(s, http, c, param, api_detail(zh, en));
}

void answer_text(struct store *s, struct http_request *http, int status,
		 const struct json_writer *w)
{
	answer_headers(s, http);
	http_reply(http, status, w->data, w->len);
}

void answer_put_balance(struct json_writer *w, const char *name, const struct balance *b)
{
	writer_key(w, name);
	writer_raw(w, "{");
	writer_key_int(w, "principal", b->principal);
	writer_key_int(w, "bonus", b->bonus);
	writer_key_int(w, "points", b->points);
	writer_key_int(w, "uses", b->uses);
	writer_raw(w, "}");
}

struct balance answer_total_balance(const struct account *a, const struct balance *here)
{
	return (struct balance){ .principal = here->principal + a->elsewhere.principal,
				 .bonus = here->bonus + a->elsewhere.bonus,
				 .points = here->points + a->elsewhere.points,
				 .uses = here->uses + a->elsewhere.uses };
}

void answer_put_uplink(struct store *s, struct json_writer *w)
{
	int64_t since = store_since_ms(s, &s->agent->uplink_since);

	writer_key(w, "uplink");
	writer_raw(w, "{");
	writer_key_string(w, "state",
			  agent_is_online(s->agent, clock_monotonic_ms()) ? "online" : "offline");
	writer_key_time(w, "since", since, time_zone_offset_min(since));
	writer_raw(w, "}");
}

void answer_put_date(struct json_writer *w, const struct entry_date *date)
{
	writer_key_time(w, "at", date->wall_ms, date->utc_offset_min);
	if (date->business_day != INT32_MIN)
		writer_key_day(w, "business_day", date->business_day);
}

/* Put the members in w before the last n_braces of the text. */
static void add(const struct json_writer *w, size_t n_braces, char *data, size_t *len)
{
	char *at = data + *len - n_braces;

	assert(w->len + 1 <= ANSWER_TODAY_BYTES);
	memmove(at + 1 + w->len, at, n_braces);
	*at = ',';
	memcpy(at + 1, w->data, w->len);
	*len += 1 + w->len;
}

void answer_add_today(struct store *s, const struct request *q, char *data, size_t *len)
{
	struct json_writer *w = &s->api->today;

	writer_clear(w);
	answer_put_date(w, &q->date);
	writer_key_bool(w, "replayed", q->is_replay);
	writer_key_string(w, "sync_state", agent_sync_state(s->agent, q->seq));
	answer_put_uplink(s, w);
	add(w, 1, data, len);
}

void answer_add_replayed(struct store *s, const struct request *q, char *data, size_t *len)
{
	struct json_writer *w = &s->api->today;

	writer_clear(w);
	writer_key_bool(w, "replayed", q->is_replay);
	add(w, 2, data, len);
}

/* ---- a refusal's facts, as members of its answer ---- */

static void set_time(json_t *o, const char *name, int64_t wall_ms)
{
	struct json_writer w = { 0 };

	writer_raw(&w, "{");
	writer_key_time(&w, name, wall_ms, time_zone_offset_min(wall_ms));
	writer_raw(&w, "}");
	json_object_update_new(o, json_loads(w.data, 0, NULL));
	writer_finish(&w);
}

static void set_date(json_t *o, const struct entry_date *date)
{
	struct json_writer w = { 0 };

	writer_raw(&w, "{");
	answer_put_date(&w, date);
	writer_raw(&w, "}");
	json_object_update_new(o, json_loads(w.data, 0, NULL));
	writer_finish(&w);
}

static void add_held(void *ctx, const struct journal_holder *h)
{
	json_t *item = json_pack("{s:s,s:I}", "store", h->store, "amount",
				 (json_int_t)(h->principal + h->bonus));

	if (h->has_offline_since)
		set_time(item, "offline_since", h->offline_since_ms);
	json_array_append_new(ctx, item);
}

static json_t *held_elsewhere(struct store *s, const struct account *a,
			      const struct agent_answer *x)
{
	json_t *held = json_array();
	json_t *item;

	if (x->held_store != NULL) {
		item = json_pack("{s:s}", "store", x->held_store);
		if (x->held_amount > 0) /* 0: it holds a receipt */
			json_object_set_new(item, "amount", json_integer(x->held_amount));
		if (x->held_since_ms != 0)
			set_time(item, "offline_since", x->held_since_ms);
		json_array_append_new(held, item);
	} else if (x->facts.package.other != NULL) {
		add_held(held,
			 &(struct journal_holder){
				 .store = x->facts.package.other->holder,
				 .principal = x->facts.package.left - x->facts.package.here,
				 .has_offline_since = x->facts.package.other->holder_since_ms != 0,
				 .offline_since_ms = x->facts.package.other->holder_since_ms });
	} else if (a != NULL) {
		journal_each_holder(s->journal, a->id, add_held, held);
	}
	return held;
}

static void set_int(json_t *o, const char *name, int64_t v)
{
	json_object_set_new(o, name, json_integer(v));
}

static void set_txn(struct store *s, json_t *o, const char *name, uint64_t seq)
{
	char txn[TXN_TEXT_BYTES];

	answer_txn(s, seq, txn);
	json_object_set_new(o, name, json_string(txn));
}

/* Name the order, or the request of the same key, that is in the way. */
static void set_met(struct store *s, json_t *o, uint64_t seq)
{
	struct entry_date date = store_entry_date(s->journal, seq);

	if (date.business_day == INT32_MIN)
		return;
	set_txn(s, o, "txn", seq);
	set_date(o, &date);
}

/* When the order was refused. Repeats of the request may get this answer much later. */
static void set_refused(struct store *s, json_t *o, const struct agent_command *c)
{
	int64_t wall_ms = agent_time_ms(s->agent, c->wall_ms, clock_monotonic_ms());
	struct entry_date date = {
		.business_day = agent_entry_day(s->agent, wall_ms, c->utc_offset_min),
		.wall_ms = wall_ms,
		.utc_offset_min = c->utc_offset_min,
	};

	set_date(o, &date);
}

static void set_coupon(const struct till_facts *f, json_t *o)
{
	const struct item_lot *other = f->coupon.lot.left > 0 ? f->coupon.lot.other : NULL;

	json_object_set_new(o, "coupon", json_string(f->coupon.rule));
	if (other == NULL)
		return;
	json_object_set_new(o, "holder", json_string(other->holder));
	if (other->holder_since_ms != 0)
		set_time(o, "offline_since", other->holder_since_ms);
}

static json_t *facts_json(struct store *s, const struct agent_answer *x, const struct account *a)
{
	const struct till_facts *f = &x->facts;
	json_t *o = json_object();

	switch ((int)x->code) {
	case CODE_INSUFFICIENT_BALANCE:
	case CODE_INSUFFICIENT_HERE:
		if (x->held_store == NULL) {
			set_int(o, "total", f->total);
			set_int(o, "available_here", f->available_here);
			if (f->payable > 0 && x->command->verb != AGENT_VERB_CANCEL)
				set_int(o, "payable", f->payable);
		}
		json_object_set_new(o, "held_elsewhere", held_elsewhere(s, a, x));
		break;
	case CODE_USES_SHORT:
	case CODE_PACKAGE_EXPIRED:
		answer_set_package(x, o);
		break;
	case CODE_COUPON_UNAVAILABLE:
		set_coupon(f, o);
		break;
	case CODE_BAD_VALUE:
		if (f->priced != NULL && x->param != NULL && strstr(x->param, "tenders") != NULL) {
			set_int(o, "payable", f->payable);
			set_int(o, "tendered", f->tendered);
		}
		break;
	case CODE_PAYABLE_CHANGED:
		set_int(o, "payable", f->payable);
		if (a != NULL && !agent_is_from_queue(x->command))
			quotes_explain_change(&s->api->quotes, a, f->priced,
					      x->command->sale.expected_payable, o);
		break;
	case CODE_LIMIT_EXCEEDED:
		answer_set_limits(f, o);
		break;
	case CODE_REFUND_EXCEEDS_SALE:
		set_int(o, "rest", f->rest);
		break;
	case CODE_POINTS_SHORT:
		set_int(o, "points_held", f->points_held);
		set_int(o, "points_wanted", f->points_wanted);
		break;
	case CODE_APPROVAL_REQUIRED:
		json_object_update_new(
			o, counter_right_facts(
				   f->article.why == ARTICLE_PRICE_CHANGED ||
						   f->manual == MANUAL_NEEDS_RIGHT ||
						   (f->bought_plan != NULL && x->right == 0) ?
					   STAFF_CHANGE_PRICE :
					   x->right));
		break;
	case CODE_ORDER_CONFLICT:
	case CODE_KEY_REUSED:
		set_met(s, o, x->met_seq);
		break;
	case CODE_ORDER_CANCELLED:
		if (x->cancel_seq != 0)
			set_txn(s, o, "txn", x->cancel_seq);
		break;
	case CODE_PAYMENT_UNUSED:
	case CODE_PAYMENT_PENDING:
	case CODE_PAYMENT_VOIDED:
		answer_set_payments(s, x->command->order_no, o);
		break;
	case CODE_DAY_CLOSED:
		set_txn(s, o, "txn", x->seal_seq);
		break;
	case CODE_IN_OLD_SYSTEM:
		if (a != NULL && a->cards.old_system[0] != '\0')
			json_object_set_new(o, "store", json_string(a->cards.old_system));
		break;
	case CODE_STORE_LIMIT_REACHED:
		if (s->uplink->contact[0] != '\0')
			json_object_set_new(o, "contact", json_string(s->uplink->contact));
		break;
	case CODE_PIN_WRONG:
	case CODE_PIN_LOCKED:
		if (x->code == CODE_PIN_WRONG)
			set_int(o, "tries_left", x->pin_tries_left);
		if (x->pin_locked_until_ms != 0)
			set_time(o, "locked_until", x->pin_locked_until_ms);
		break;
	}
	if (x->detail.en != NULL)
		json_object_update_new(o, api_detail(x->detail.zh, x->detail.en));
	if (code_status(x->code) == 422)
		set_refused(s, o, x->command);
	return o;
}

static void explain_clock(const struct store *s, json_t *error)
{
	struct clock_text text = clock_text_of(s->agent->clock.why);

	if (s->agent->clock.level > 0)
		json_object_set_new(error, "message",
				    json_pack("{s:s, s:s}", "zh", text.zh, "en", text.en));
}

static void explain_staff(json_t *error)
{
	json_object_set_new(
		error, "message",
		json_pack(
			"{s:s, s:s}", "zh",
			"业绩所属的员工不在本店名单中，或已停用。请改选其他员工。", "en",
			"The employee to be credited is not on this store's staff, or is disabled. "
			"Choose another one."));
}

void answer_of_refusal(struct store *s, const struct agent_answer *x, const struct account *account,
		       const char *trace_id, struct json_writer *w)
{
	json_t *facts = facts_json(s, x, account);
	json_t *error = api_error_json(x->code, x->param, facts, trace_id);
	char *dump;

	if (x->code == CODE_INSUFFICIENT_HERE || x->code == CODE_INSUFFICIENT_BALANCE ||
	    x->lacks_history || x->is_unconfirmed || x->could_code_pay)
		answer_explain_missing(x, json_object_get(error, "error"));
	if (x->code == CODE_LIMIT_EXCEEDED)
		answer_explain_limits(&x->facts, json_object_get(error, "error"));
	else if (x->facts.are_top_ups_forbidden)
		answer_explain_no_top_ups(x->command->verb == AGENT_VERB_REFUND,
					  json_object_get(error, "error"));
	else if (x->facts.is_overfull)
		answer_explain_overfull(json_object_get(error, "error"));
	else if (x->facts.membership != MEMBERSHIP_NOT_REFUSED)
		answer_explain_membership(x->facts.membership, json_object_get(error, "error"));
	else if (x->code == CODE_CHECK_IN_REFUSED)
		answer_explain_check_in(x->facts.check_in, json_object_get(error, "error"));
	else if (x->facts.is_qty_in_pieces)
		answer_explain_qty(x, json_object_get(error, "error"));
	else if (x->payout != AGENT_PAYOUT_NONE || x->code == CODE_CARD_BLOCKED)
		answer_explain_payout(x, json_object_get(error, "error"));
	else if (x->code == CODE_FORBIDDEN && x->command->verb == AGENT_VERB_REFUND)
		answer_explain_credit_limit(&x->facts, json_object_get(error, "error"));
	answer_explain_package(x, json_object_get(error, "error"));
	answer_explain_article(x, json_object_get(error, "error"));
	answer_explain_manual(x, json_object_get(error, "error"));
	answer_explain_walk_in(x, json_object_get(error, "error"));
	answer_explain_queue(x, json_object_get(error, "error"));
	if (x->code == CODE_COUPON_UNAVAILABLE)
		answer_explain_coupon(x, json_object_get(error, "error"));
	if (x->code == CODE_CLOCK_UNTRUSTED)
		explain_clock(s, json_object_get(error, "error"));
	if (x->param != NULL && x->param == x->command->unlisted_staff)
		explain_staff(json_object_get(error, "error"));
	dump = xcheck(json_dumps(xcheck(error), JSON_COMPACT));
	log_internal(x->code, trace_id, x->detail.en);
	writer_clear(w);
	writer_raw(w, dump);
	free(dump);
	json_decref(error);
	json_decref(facts);
}
