/* /v1/drafts: keeps the counter's orders in progress; routes.c calls it.
 *
 *   PUT, rev 0 ──> open, held ──PUT "sent"──> sent ──the order succeeds──> done
 *                      │                       │                            │
 *                   DELETE            DELETE: bars the order        DELETE ?paid=true
 *
 * Invariants
 *   CT1  A draft has one order number and one verb, so at most one of its attempts succeeds.
 *   CT2  A change needs the draft's present `rev`. A draft that was marked `sent` stays so.
 *   CT3  A draft whose order has succeeded or is queued is deleted only by a request that says it knows that.
 *   CT4  A sent draft whose order has not arrived is deleted in the transaction that bars the order.
 *        So is a draft with an unused store payment, which that cancel voids.
 *   CT5  A draft's data has no field for a card number, a PIN or a phone number.
 *   CT15 Changing or deleting a colleague's draft needs the right `sell`, or that of the draft's verb. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/time_zone.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/counter.h"
#include "store-agent/io/journal/journal_payments.h"
#include "store-agent/io/journal/journal_queue.h"
#include "store-agent/io/turn/store.h"

#define DRAFTS_MAX 200
#define DATA_MAX_BYTES (48 * 1024)
#define REV_MAX INT32_MAX

/* What became of a draft's order. */
struct draft_order {
	enum agent_verb verb;
	uint64_t seq; /* 0: the order has not arrived */
	bool is_cancelled, is_queued;
};

static void note_order(void *ctx, const struct journal_order *o)
{
	struct draft_order *ret = ctx;

	if (o->verb != ret->verb)
		return;
	ret->seq = o->seq;
	ret->is_cancelled = o->cancel_seq != 0;
}

static struct draft_order state_of(struct store *s, const char *order_no, enum agent_verb verb)
{
	struct draft_order state = { .verb = verb };
	struct queued_order queued;

	journal_each_order(s->journal, order_no, note_order, &state);
	state.is_queued = verb == AGENT_VERB_SALE && state.seq == 0 &&
			  journal_read_queued(s->journal, order_no, &queued);
	return state;
}

static void put_draft(void *ctx, const struct journal_draft *d)
{
	struct store *s = ctx;
	struct json_writer *w = &s->api->text;
	struct draft_order state = state_of(s, d->order_no, d->verb);
	char txn[TXN_TEXT_BYTES];

	writer_comma(w);
	writer_raw(w, "{");
	writer_key_string(w, "order_no", d->order_no);
	writer_key_int(w, "rev", d->rev);
	writer_key_string(w, "verb", agent_verb_name(d->verb));
	writer_key_int(w, "lane", d->lane);
	writer_key_string(w, "staff", d->staff);
	writer_key_bool(w, "sent", d->is_sent);
	writer_key_bool(w, "held", d->is_held);
	writer_key_time(w, "saved_at", d->saved_ms, time_zone_offset_min(d->saved_ms));
	writer_key_string(w, "state",
			  state.is_queued    ? "queued" :
			  state.seq == 0     ? "open" :
			  state.is_cancelled ? "cancelled" :
					       "done");
	if (state.seq != 0 && !state.is_cancelled) {
		answer_txn(s, state.seq, txn);
		writer_key_string(w, "txn", txn);
	}
	answer_put_payments(s, "payments", d->order_no, w);
	writer_key(w, "data");
	writer_raw(w, d->data);
	writer_raw(w, "}");
}

void handle_drafts(struct call *call)
{
	struct store *s = call->store;
	struct json_writer *w = &s->api->text;

	turn_end(s); /* an order's state must be on disk */
	writer_clear(w);
	writer_raw(w, "{\"drafts\":[");
	journal_each_draft(s->journal, NULL, put_draft, s);
	writer_raw(w, "]}");
	answer_text(s, call->http, 200, w);
}

/* A draft without its data. */
struct found_draft {
	int64_t rev; /* 0: there is none */
	enum agent_verb verb;
	bool is_sent;
	char staff[STAFF_NO_MAX + 1];
};

static void keep_draft(void *ctx, const struct journal_draft *d)
{
	struct found_draft *ret = ctx;

	*ret = (struct found_draft){ .rev = d->rev, .verb = d->verb, .is_sent = d->is_sent };
	snprintf(ret->staff, sizeof(ret->staff), "%s", d->staff);
}

/* The path's draft. */
static struct found_draft find_draft(struct call *call)
{
	struct found_draft d = { .rev = 0 };

	turn_end(call->store);
	journal_each_draft(call->store->journal, call->match.arg[0], keep_draft, &d);
	return d;
}

static unsigned right_of_verb(enum agent_verb verb)
{
	if (verb == AGENT_VERB_TOP_UP)
		return STAFF_TOP_UP;
	if (verb == AGENT_VERB_STOCK)
		return STAFF_STOCK;
	return verb == AGENT_VERB_REFUND ? STAFF_REFUND : STAFF_SELL;
}

/* CT15. False: the call is answered. */
static bool check_right(struct call *call, const struct found_draft *d)
{
	return d->rev == 0 || strcmp(d->staff, call->who.staff) == 0 ||
	       (call->who.lacked_rights & STAFF_SELL) == 0 ||
	       counter_check_right(call, right_of_verb(d->verb));
}

/* Write the path's draft into the API's text, which stays empty if there is none. */
static const struct json_writer *write_draft(struct call *call)
{
	struct store *s = call->store;

	writer_clear(&s->api->text);
	journal_each_draft(s->journal, call->match.arg[0], put_draft, s);
	return &s->api->text;
}

/* Refuse the call, and show the draft as it is. */
static void refuse_with_draft(struct call *call, enum code code)
{
	const struct json_writer *w = write_draft(call);

	answer_error(call->store, call->http, code, NULL,
		     json_pack("{s:o?}", "draft",
			       w->len > 0 ? json_loadb(w->data, w->len, 0, NULL) : NULL));
}

/* CT5. The body's depth is bounded. */
static bool has_private_field(json_t *value)
{
	static const char *const names[] = { "card_no", "new_card_no", "into_card_no", "pin",
					     "new_pin", "into_pin",    "phone" };

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		if (json_object_get(value, names[i]) != NULL)
			return true;
	}
	for (size_t i = 0; i < json_array_size(value); i++) {
		if (has_private_field(json_array_get(value, i)))
			return true;
	}
	for (void *at = json_object_iter(value); at != NULL;
	     at = json_object_iter_next(value, at)) {
		if (has_private_field(json_object_iter_value(at)))
			return true;
	}
	return false;
}

char *counter_read_data(struct body_scope *top)
{
	json_t *data = body_raw(top, "data", BODY_REQUIRED);
	char *text = json_is_object(data) ? json_dumps(data, JSON_COMPACT) : NULL;

	if (text == NULL || strlen(text) > DATA_MAX_BYTES)
		body_refuse(top, "data", CODE_BAD_VALUE, "必须是不超过 48 KiB 的对象",
			    "must be an object of at most 48 KiB");
	else if (has_private_field(data) || member_code_is_within(text))
		body_refuse(top, "data", CODE_BAD_VALUE, "不能含有卡号、会员码、密码或手机号",
			    "must hold no card number, member code, PIN or phone number");
	return text;
}

/* The fen for which Payment has asked before the employee cleared the order, or 0. -1: the call is answered. */
static int64_t read_asked(struct call *call)
{
	int64_t fen = call_query_int(call, "asked", 0, SALE_SUM_MAX, 0);

	if (fen < 0)
		call_query_refuse(call, "asked", 0, SALE_SUM_MAX);
	return fen;
}

static void log_cleared(struct call *call, int64_t asked)
{
	char detail[ORDER_NO_MAX + 1];
	const struct counter_act act = { .kind = "order_cleared", .detail = detail };

	snprintf(detail, sizeof(detail), "%lld.%02d %.40s", (long long)(asked / 100),
		 (int)(asked % 100), call->match.arg[0]);
	if (asked > 0)
		counter_commit_act(call, &act);
}

static void save(struct call *call, struct journal_draft *d)
{
	struct store *s = call->store;
	int64_t asked = read_asked(call);
	const struct found_draft old = find_draft(call);

	if (asked < 0 || !check_right(call, &old))
		return;
	if (d->rev != old.rev) {
		refuse_with_draft(call, CODE_DRAFT_CHANGED);
	} else if (old.rev > 0 && d->verb != old.verb) {
		answer_error_detail(s, call->http, CODE_BAD_VALUE, "verb", "草稿的交易类型不能更改",
				    "a draft keeps its verb");
	} else if (old.rev == 0 && journal_count_drafts(s->journal) >= DRAFTS_MAX) {
		answer_error(s, call->http, CODE_TOO_MANY_DRAFTS, NULL, NULL);
	} else {
		const struct counter_act act = { .kind = "draft_taken",
						 .whose = old.staff,
						 .detail = d->order_no };
		int r;

		log_cleared(call, asked);
		/* The draft becomes the caller's own, whose discard is not logged. */
		r = old.rev > 0 && strcmp(old.staff, d->staff) != 0 ?
			    counter_write_act(call, &act) :
			    0;

		d->rev++;
		d->is_sent |= old.is_sent;
		if (call_commit_write(call, r < 0 ? r : journal_put_draft(s->journal, d)))
			answer_text(s, call->http, old.rev == 0 ? 201 : 200, write_draft(call));
	}
}

void handle_draft_save(struct call *call)
{
	struct journal_draft d = { .order_no = call->match.arg[0],
				   .lane = call->who.lane,
				   .staff = call->who.staff,
				   .saved_ms = store_time_ms(call->store) };
	struct json_body b;
	char *data;

	call_open_body(call, &b);
	call_check_order_no(&b.top, d.order_no);
	d.rev = body_int(&b.top, "rev", BODY_REQUIRED, 0, REV_MAX, 0);
	d.verb = call_order_verb(&b.top);
	d.is_sent = body_bool(&b.top, "sent", BODY_OPTIONAL, false);
	d.is_held = body_bool(&b.top, "held", BODY_OPTIONAL, false);
	d.data = data = counter_read_data(&b.top);
	if (!call_body_failed(call, &b))
		save(call, &d);
	free(data);
	body_finish(&b);
}

/* CT4. The cancel has no rights, so it cannot reverse an order that succeeds while it waits. */
static void bar_order(struct call *call, enum agent_verb verb)
{
	struct command_reader *r = command_begin(call, AGENT_VERB_CANCEL, answer_of_cancel);

	r->command.order_no = r->number = r->call.match.arg[0];
	r->command.cancel = verb;
	r->command.key = NULL;
	r->command.may_void_payments = (r->command.lacked_rights & STAFF_REFUND) == 0;
	r->command.lacked_rights = ~0u;
	r->discards_draft = true;
	fingerprint_text(&r->print, NULL, "order_no", r->number, NULL);
	fingerprint_text(&r->print, NULL, "verb", agent_verb_name(verb), NULL);
	command_finish(r);
}

static void note_unused(void *has_unused, const struct store_payment *p)
{
	*(bool *)has_unused |= payment_is_unused(p);
}

static void delete_draft(struct call *call, const struct found_draft *d, bool has_order,
			 int64_t asked)
{
	struct store *s = call->store;
	const char *order_no = call->match.arg[0];
	const struct counter_act act = { .kind = "draft_discarded",
					 .whose = d->staff,
					 .detail = order_no };
	/* The draft may be the only record of money that the colleague has collected. */
	bool is_logged = !has_order && strcmp(d->staff, call->who.staff) != 0;
	bool has_unused = false;
	int r;

	if (!has_order)
		log_cleared(call, asked);
	journal_each_payment(s->journal, order_no, note_unused, &has_unused);
	if (is_logged)
		log_event(LOG_LEVEL_INFO, "draft_discarded",
			  "lane=%u staff=%s saved_by=%s order_no=%s", (unsigned)call->who.lane,
			  call->who.staff, d->staff, order_no);
	if (!has_order && (d->is_sent || has_unused)) {
		if (is_logged)
			counter_commit_act(call, &act);
		bar_order(call, d->verb);
		return;
	}
	r = journal_drop_draft(s->journal, order_no);
	if (r == 0 && is_logged)
		r = counter_write_act(call, &act);
	if (call_commit_write(call, r)) {
		answer_of_deleted_draft(order_no, &s->api->text);
		answer_text(s, call->http, 200, &s->api->text);
	}
}

void handle_draft_delete(struct call *call)
{
	struct store *s = call->store;
	const char *order_no = call->match.arg[0], *paid = http_query(call->http, "paid");
	int64_t rev = call_query_int(call, "rev", 1, REV_MAX, -1);
	int64_t asked = read_asked(call);
	const struct found_draft d = find_draft(call);
	struct draft_order state = state_of(s, order_no, d.verb);

	if (asked < 0 || !check_right(call, &d))
		return;
	if (rev < 0) {
		call_query_refuse(call, "rev", 1, REV_MAX);
	} else if (d.rev == 0) {
		answer_error(s, call->http, CODE_NOT_FOUND, NULL, NULL);
	} else if (rev != d.rev) {
		refuse_with_draft(call, CODE_DRAFT_CHANGED);
	} else if ((state.is_queued || (state.seq != 0 && !state.is_cancelled)) &&
		   (paid == NULL || strcmp(paid, "true") != 0)) {
		refuse_with_draft(call, CODE_DRAFT_PAID);
	} else {
		delete_draft(call, &d, state.seq != 0 || state.is_queued, asked);
	}
}
