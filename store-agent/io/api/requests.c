#include "store-agent/io/api/requests.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/till/included.h"
#include "common/io/fault.h"
#include "common/io/http/api_error.h"
#include "common/io/http/http_server.h"
#include "common/io/log.h"
#include "store-agent/core/payment.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/day_close.h"
#include "store-agent/io/api/misses.h"
#include "store-agent/io/members/members.h"
#include "store-agent/io/api/routes.h"
#include "common/io/pin.h"
#include "common/io/xalloc.h"
#include "store-agent/io/journal/journal_queue.h"
#include "store-agent/io/journal/journal_stock.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink.h"

#define NO_SLOT UINT32_MAX

void requests_init(struct requests *r)
{
	r->first_free = NO_SLOT;
}

/* A free slot, or NO_SLOT. One that was used before comes first, so most never take memory. */
static uint32_t slot_take(struct requests *r)
{
	uint32_t i = r->first_free;

	if (i == NO_SLOT)
		return r->n_used < AGENT_MAX_PENDING ? r->n_used++ : NO_SLOT;
	r->first_free = r->list[i].next_free;
	return i;
}

static void slot_release(struct requests *r, uint32_t i)
{
	struct request *q = &r->list[i];

	free(q->answer); /* NULL where it went with the reply */
	memset(q, 0, sizeof(*q));
	q->next_free = r->first_free;
	r->first_free = i;
}

void requests_judge_held(struct store *s, const struct agent_command *c)
{
	struct command_reader *r = command_reader_of(c);

	r->is_held = false;
	turn_judge(s, &r->command);
	if (r->is_held)
		return;
	if (r == s->api->sender.sending)
		s->api->sender.sending = NULL;
	order_runner_forget(s, r);
	command_destroy(r);
}

void requests_ask(struct store *s, const struct agent_want *w)
{
	const struct agent_loaded *l = &s->api->requests.loaded->core;
	struct command_reader *r = command_reader_of(w->command);

	r->is_held = true;
	if (w->has_pin && !r->was_pin_sent && l->has_account)
		r->pin_no = l->account->cards.pin_no;
	r->was_pin_sent |= w->has_pin;
	if (w->is_card_ask)
		uplink_card_ask(s, w, r->pin, &r->code, r->other_pin);
	else
		uplink_want(s, w, r->pin, &r->code, &l->queued);
}

void requests_take(struct store *s, struct http_request *http, struct agent_command *c)
{
	struct requests *r = &s->api->requests;

	if (misses_refuse_command(s, http, c))
		return;
	if (rule_cache_is_ahead(&s->rules, store_time_ms(s)))
		store_load_rules(s);
	if (r->first_free == NO_SLOT && r->n_used == AGENT_MAX_PENDING)
		turn_end(s);
	/* Only held requests (PIN, day's sum, HQ) still have slots now: fewer than there are. */
	c->request = slot_take(r);
	assert(c->request != NO_SLOT);
	r->list[c->request].http = http;
	r->list[c->request].operation = tally_operation(c);
	turn_judge(s, c);
}

static void on_pin_checked(void *ctx, const struct pin_result *result)
{
	struct command_reader *r = ctx;

	FAULT_POINT("store.pin_checked");
	r->command.pin = result->is_failed ? AGENT_PIN_FAILED :
			 result->is_right  ? AGENT_PIN_RIGHT :
					     AGENT_PIN_WRONG;
	requests_judge_held(r->call.store, &r->command);
}

void requests_check_pin(struct store *s, const struct agent_command *c)
{
	struct command_reader *r = command_reader_of(c);

	r->is_held = true;
	snprintf(r->pin_verifier, sizeof(r->pin_verifier), "%s",
		 s->api->requests.loaded->pin_verifier);
	if (pin_check(s->api->pins, r->pin, r->pin_verifier, on_pin_checked, r) == 0)
		return;
	/* Cannot happen: the core lets fewer PINs be checked than the worker takes. */
	log_event(LOG_LEVEL_ERROR, "pin_check_refused", "lane=%u", (unsigned)c->lane);
	abort();
}

/* If the verifier cannot be made or kept, the sale goes on all the same: HQ has checked its PIN.
 * We keep none of a PIN that was replaced meanwhile. */
static void on_pin_learned(void *ctx, const struct pin_result *result)
{
	struct command_reader *r = ctx;
	struct store *s = r->call.store;
	const struct account *a = journal_read_account(s->journal, r->pin_account);

	r->command.pin = AGENT_PIN_FAILED;
	if (result->verifier != NULL && a != NULL && account_is_home_or_usual(a) &&
	    a->cards.pin_no == r->pin_no) {
		snprintf(r->pin_verifier, sizeof(r->pin_verifier), "%s", result->verifier);
		if (journal_set_pin(s->journal, r->pin_account, r->pin_verifier) == 0)
			r->command.pin = AGENT_PIN_RIGHT;
		else
			s->is_turn_broken = true;
	}
	requests_judge_held(s, &r->command);
}

void requests_learn_pin(struct store *s, const struct agent_command *c)
{
	struct command_reader *r = command_reader_of(c);

	r->is_held = true;
	memcpy(r->pin_account, s->api->requests.loaded->core.account->id, ACCOUNT_ID_BYTES);
	if (pin_learn(s->api->pins, r->pin, on_pin_learned, r) < 0)
		abort(); /* as above */
}

/* While the order waited, we may have learned that the account's PIN is that of another opening. Then
 * the PIN that the till sent has to be checked again. */
static void recheck_pin(const struct agent_command *c, const struct journal_loaded *l)
{
	struct command_reader *r;

	if (c->pin != AGENT_PIN_RIGHT || l->pin_verifier == NULL)
		return;
	r = command_reader_of(c);
	if (strcmp(l->pin_verifier, r->pin_verifier) != 0)
		r->command.pin = AGENT_PIN_GIVEN;
}

static void load_budgets(struct store *s, const struct agent_command *c)
{
	const struct agent *a = s->agent;
	int64_t wall_ms = agent_time_ms(a, c->wall_ms, a->now_ms);
	const struct rule_book *book = agent_book_at(a, wall_ms);
	unsigned int everys = book != NULL ? rule_book_budget_everys(book) : 0;

	if (everys != 0)
		journal_load_budgets(s->journal, everys,
				     agent_entry_day(a, wall_ms, c->utc_offset_min));
}

static struct store_prices load_prices(struct store *s, const struct agent_command *c)
{
	int64_t wall_ms = agent_time_ms(s->agent, c->wall_ms, s->agent->now_ms);

	return journal_read_prices(s->journal,
				   agent_entry_day(s->agent, wall_ms, c->utc_offset_min));
}

static void load_included(struct store *s, const struct agent_command *c, struct account *account)
{
	static struct included_list list;
	int64_t wall_ms = agent_time_ms(s->agent, c->wall_ms, s->agent->now_ms);
	const Trib__V1__RuleSet *rules = agent_rules_at(s->agent, wall_ms);
	int32_t day;

	if (!included_is_in_rules(rules))
		return;
	day = agent_entry_day(s->agent, wall_ms, c->utc_offset_min);
	account->memberships = journal_read_memberships(s->journal, account->id);
	included_list_init(&list, rules, account->memberships, day);
	journal_count_included(s->journal, account->id, day, &list);
	account->included = &list;
}

static void load_queued_savings(struct store *s, const struct agent_command *c,
				const struct account *account)
{
	int64_t wall_ms = agent_time_ms(s->agent, c->wall_ms, s->agent->now_ms);
	const struct till_context t = { .book = agent_book_at(s->agent, wall_ms),
					.business_day = agent_entry_day(s->agent, wall_ms,
									c->utc_offset_min) };

	journal_add_queued_savings(s->journal, &t, account);
}

static void load_code_use(struct store *s, const struct agent_command *c)
{
	int64_t wall_ms = agent_time_ms(s->agent, c->wall_ms, s->agent->now_ms);

	journal_load_code_use(s->journal, c->code.time,
			      agent_calendar_day(wall_ms, c->utc_offset_min));
}

void requests_load(struct store *s, const struct agent_command *c)
{
	bool sells_online = c->order != NULL && c->verb != AGENT_VERB_CANCEL;
	struct agent_event ev = { .kind = AGENT_EV_LOADED, .loaded.command = c };
	struct journal_loaded *l;

	if (sells_online)
		order_runner_sum_stock(s);
	l = journal_load(s->journal, c);
	ev.loaded.with = &l->core;
	if (sells_online)
		order_runner_load(s, c, &l->core.orders);
	recheck_pin(c, l);
	/* SF7 A typed PIN shows that the owner agrees, but only if the account has one. */
	if (agent_is_from_queue(c) && !c->sale.is_walk_in &&
	    (c->pin == AGENT_PIN_ABSENT || (l->core.has_account && !l->core.pin.is_set)))
		command_reader_of(c)->command.pin = AGENT_PIN_SEALED;
	if (l->core.has_account &&
	    (l->core.account->member != ACCOUNT_WITHOUT_MEMBER || s->members->sync.birthdays.n > 0))
		members_load_birthday(s, l->core.account);
	if (c->verb == AGENT_VERB_SALE)
		load_budgets(s, c);
	if ((c->verb == AGENT_VERB_SALE && c->sale.n_lines > 0) || c->verb == AGENT_VERB_STOCK)
		l->core.prices = load_prices(s, c);
	if (c->verb == AGENT_VERB_SALE && c->sale.n_lines > 0 && l->core.has_account)
		load_included(s, c, l->core.account);
	if (l->core.has_account && l->core.receipt != NULL &&
	    entry_membership(l->core.receipt) != NULL)
		load_queued_savings(s, c, l->core.account);
	if (agent_is_purchase(c) && c->code.has_tags && !c->code.is_authorization)
		load_code_use(s, c);
	s->api->requests.loaded = l;
	(void)store_step(s, &ev);
	s->api->requests.loaded = NULL;
}

/* Keep a copy of the answer with space for the current fields. */
static void keep_answer(struct request *q, const char *answer, size_t len)
{
	q->answer = xmalloc(len + ANSWER_TODAY_BYTES);
	memcpy(q->answer, answer, len);
	q->len = len;
}

/* Note when the entry was made that is answered. In the answer to a day's close, business_day is the
 * day that was closed. */
static void keep_date(struct request *q, const struct agent_command *c,
		      const struct entry_date *date)
{
	q->date = *date;
	q->is_order = c->order_no != NULL;
	if (c->verb == AGENT_VERB_CLOSE_DAY)
		q->date.business_day = INT32_MIN;
}

static void keep_account(struct request *q, const uint8_t id[ACCOUNT_ID_BYTES])
{
	q->is_account = true;
	memcpy(q->account, id, sizeof(q->account));
}

/* Keep the PIN's verifier and the member of a new card, which lie beside its entry. */
static int keep_new_account(struct store *s, const struct agent_append *x)
{
	const struct command_reader *r = command_reader_of(x->command);
	int err = 0;

	if (x->command->open.has_pin)
		err = journal_set_pin(s->journal, x->account->id, r->pin_verifier);
	if (err == 0 && r->member != NULL)
		err = members_register(s, x->account->id, r->member);
	return err;
}

static int save_payments(struct store *s, const struct agent_append *x)
{
	int err = 0;

	for (size_t i = 0; i < x->n_payments && err == 0; i++) {
		err = payment_sender_save(s, &x->payments[i]);
		FAULT_POINT("store.payment_with_entry");
	}
	return err;
}

/* CT4: the entry has barred the order of a draft, which goes in the same transaction. */
static void discard_draft(struct store *s, const struct agent_command *c, struct request *q)
{
	struct json_writer *w = &s->api->text;

	if (journal_drop_draft(s->journal, c->order_no) < 0)
		s->is_turn_broken = true;
	answer_of_deleted_draft(c->order_no, w);
	keep_answer(q, w->data, w->len);
	q->status = 200;
}

void requests_append(struct store *s, const struct agent_append *x)
{
	struct json_writer *w = &s->api->text;
	bool is_own = x->command->request == AGENT_NO_REQUEST;
	struct request *q = is_own ? NULL : &s->api->requests.list[x->command->request];
	struct entry_date date = store_date_of(x->entry);

	writer_clear(w);
	if (x->keeps != AGENT_KEEPS_NOTHING)
		command_reader_of(x->command)->answer(s, x, w);
	if (journal_append(s->journal, x, w->data, w->len) < 0 || save_payments(s, x) < 0 ||
	    (x->order != NULL && order_runner_append(s, x) < 0) ||
	    (x->is_new_account && keep_new_account(s, x) < 0)) {
		s->is_turn_broken = true;
		return;
	}
	if (x->keeps == AGENT_KEEPS_NOTHING || is_own)
		return;
	if (command_reader_of(x->command)->discards_draft) {
		discard_draft(s, x->command, q);
		return;
	}
	keep_answer(q, w->data, w->len);
	if (x->is_new_account)
		keep_account(q, x->account->id);
	if (x->is_new_account && command_reader_of(x->command)->call.who.is_for_online)
		misses_count(s, x->command->lane);
	q->status = x->keeps == AGENT_KEEPS_CANCEL ? 200 : 201;
	q->seq = x->at.seq;
	keep_date(q, x->command, &date);
}

static void answer_replay(struct store *s, const struct agent_answer *x, struct request *q)
{
	const struct journal_loaded *l = s->api->requests.loaded;
	const struct agent_record *r = &l->core.by_order;
	const char *answer = l->order_answer;
	size_t len = l->order_answer_len;
	struct entry_date date;

	q->status = r->status;
	q->seq = r->seq;
	if (x->outcome == AGENT_OUTCOME_REPLAY_KEY) {
		answer = l->key_answer;
		len = l->key_answer_len;
		q->status = l->core.by_key.status;
		q->seq = l->core.by_key.seq;
	} else if (x->outcome == AGENT_OUTCOME_REPLAY_CANCEL) {
		answer = l->cancel_answer;
		len = l->cancel_answer_len;
		q->status = 200;
		q->seq = r->cancel_seq;
	}
	if (history_incarnation(q->seq) != 0) {
		answer_of_history(s, q->seq, &s->api->text);
		answer = s->api->text.data;
		len = s->api->text.len;
	}
	keep_answer(q, answer, len);
	date = store_entry_date(s->journal, q->seq);
	keep_date(q, x->command, &date);
	if (x->command->verb == AGENT_VERB_OPEN_CARD && q->status == 201 && l->core.has_account)
		keep_account(q, l->core.account->id);
	q->is_replay = true;
	if (x->keep_key && history_incarnation(q->seq) == 0 &&
	    journal_keep_key(s->journal, x->command, q->status, q->seq, answer, len) < 0)
		s->is_turn_broken = true;
}

/* SF3 Write the order that the core has queued, unless this is a repeat, and answer with it. */
static void answer_queued(struct store *s, const struct agent_answer *x, struct request *q)
{
	const struct command_reader *r = command_reader_of(x->command);
	struct queued_order o = s->api->requests.loaded->core.queued;
	const struct pin_try of = { .account = o.card,
				    .holder =
					    holder_of(s->agent->id.node, s->agent->id.incarnation),
				    .queued_order = o.order_no,
				    .queued_amount = o.sale->payable };
	struct json_writer *w = &s->api->text;
	uint8_t sealed[PIN_TRY_BYTES], sealed_code[PIN_CODE_BYTES];
	const struct agent_command *c = x->command;
	char masked[CARD_NO_MAX + 1];

	q->status = QUEUE_STATUS;
	q->is_replay = x->outcome == AGENT_OUTCOME_REPLAY_QUEUED;
	if (!q->is_replay) {
		card_mask(c->card_no != NULL ? c->card_no : "", masked);
		pin_seal_try(s->identity.hq_key, &of, r->pin, sealed);
		if (c->code.has_hq_tag)
			pin_seal_code(s->identity.hq_key, &of, &r->code, sealed_code);
		o.masked = c->card_no != NULL ? masked : NULL;
		o.pin_sealed = r->pin[0] != '\0' ? sealed : NULL;
		o.code_sealed = c->code.has_hq_tag ? sealed_code : NULL;
		s->is_turn_broken |=
			journal_put_queued(s->journal, &o) < 0 ||
			(c->code.has_hq_tag &&
			 journal_put_code_use(s->journal, c,
					      s->api->requests.loaded->core.account->id, o.at_ms,
					      o.sale->payable) < 0);
		queue_sender_wake(&s->api->sender);
	}
	if (x->keep_key && journal_keep_key(s->journal, x->command, q->status, 0, "", 0) < 0)
		s->is_turn_broken = true;
	writer_clear(w);
	answer_put_queued(s, &o, w);
	keep_answer(q, w->data, w->len);
}

/* A search that finds nothing is answered by an empty list. */
static void look_up(struct store *s, const struct agent_answer *x, struct request *q)
{
	struct json_writer *w = &s->api->text;
	const struct command_reader *r = command_reader_of(x->command);
	const struct agent_loaded *l = &s->api->requests.loaded->core;
	bool is_found = x->outcome == AGENT_OUTCOME_FOUND;
	const struct agent_answer none = { .command = x->command, .code = CODE_UNKNOWN_ORDER };
	const char *order = x->command->order_no;

	if (r->write_page != NULL) {
		r->write_page(s, r->account, r->page_limit, w);
		q->status = 200;
	} else if (order != NULL && is_found && answer_of_orders(s, order, w)) {
		q->status = 200;
	} else if (order == NULL && (is_found || r->is_search)) {
		look_up_answer(s, r, is_found ? l->account : NULL, w);
		q->status = 200;
	} else {
		x = is_found ? &none : x;
		answer_of_refusal(s, x, NULL, http_trace_id(q->http), w);
		q->status = code_status(x->code);
		q->code = x->code;
	}
	keep_answer(q, w->data, w->len);
}

/* CT6: where a till is sent to the manager's lane, a counter is asked for a manager's approval. Returns
 * x, or `other` with that refusal. */
static const struct agent_answer *ask_for_manager(const struct agent_answer *x,
						  struct agent_answer *other)
{
	bool binds_managers = x->facts.is_overfull || x->facts.are_top_ups_forbidden;
	bool needs_manager = x->code == CODE_PACKAGE_EXPIRED ||
			     (x->code == CODE_FORBIDDEN && !binds_managers);

	if (!needs_manager || !x->command->is_counter ||
	    (x->command->lacked_rights & STAFF_MANAGE) == 0)
		return x;
	*other = (struct agent_answer){ .command = x->command,
					.outcome = x->outcome,
					.code = CODE_APPROVAL_REQUIRED,
					.right = STAFF_MANAGE };
	return other;
}

static void answer_till(struct store *s, const struct agent_answer *x)
{
	struct json_writer *w = &s->api->text;
	struct request *q = &s->api->requests.list[x->command->request];
	const struct agent_loaded *l = &s->api->requests.loaded->core;
	struct agent_answer approval;

	misses_count_answer(s, x);
	availability_count(s, x, l, command_reader_of(x->command)->number);
	if (x->command->verb == AGENT_VERB_LOOK_UP) {
		look_up(s, x, q);
		return;
	}
	if (x->outcome == AGENT_OUTCOME_QUEUED || x->outcome == AGENT_OUTCOME_REPLAY_QUEUED) {
		answer_queued(s, x, q);
		return;
	}
	if (x->outcome == AGENT_OUTCOME_FOUND) {
		card_change_answer(s, l->has_account ? l->account : NULL, x, w);
		keep_answer(q, w->data, w->len);
		q->status = 200;
		return;
	}
	if (x->outcome == AGENT_OUTCOME_QUOTED) {
		if (x->command->verb == AGENT_VERB_TOP_UP) {
			answer_of_top_up_quote(x, l->account, w);
		} else {
			quotes_keep(&s->api->quotes, l->account, x->quote);
			answer_of_quote(s, x, w);
		}
		keep_answer(q, w->data, w->len);
		q->status = 200;
		return;
	}
	if (x->outcome == AGENT_OUTCOME_REFUND_QUOTED) {
		answer_of_refund_quote(x, w);
		keep_answer(q, w->data, w->len);
		q->status = 200;
		return;
	}
	if (x->outcome != AGENT_OUTCOME_REFUSED) {
		answer_replay(s, x, q);
		return;
	}
	x = ask_for_manager(x, &approval);
	answer_of_refusal(s, x, agent_has_customer(l) ? l->account : NULL, http_trace_id(q->http),
			  w);
	keep_answer(q, w->data, w->len);
	q->status = code_status(x->code);
	q->code = x->code;
	if (x->keep_key &&
	    journal_keep_key(s->journal, x->command, q->status, 0, w->data, w->len) < 0)
		s->is_turn_broken = true;
}

void requests_answer(struct store *s, const struct agent_answer *x)
{
	bool is_sent = x->command->queue == QUEUE_ROLE_SEND;

	if (is_sent || x->queue.result == QUEUE_ENDED_BEFORE)
		queue_sender_on_answer(s, x, &s->api->requests.loaded->core.queued);
	if (x->command->request != AGENT_NO_REQUEST)
		answer_till(s, x);
	else if (!is_sent)
		order_runner_on_answer(s, x);
}

static void note_delivery(struct store *s, const struct request *q)
{
	bool is_lost;

	if (!q->is_order || q->seq == 0 || history_incarnation(q->seq) != 0)
		return;
	is_lost = http_has_hung_up(q->http);
	/* A repeat that is lost too says nothing: the first answer may have arrived. */
	if (is_lost != q->is_replay)
		unanswered_note(s, q->seq, is_lost);
}

void requests_release(struct store *s, const uint32_t *requests, size_t n)
{
	uint64_t now_us = metrics_now_us();

	for (size_t i = 0; i < n; i++) {
		struct request *q = &s->api->requests.list[requests[i]];

		tally_answer(&s->tally, q->operation, q->code, q->is_replay,
			     now_us - http_taken_us(q->http));
		if (q->is_account)
			answer_add_owner(s, q->account, &q->answer, &q->len);
		if (q->seq != 0)
			answer_add_today(s, q, q->answer, &q->len);
		else if (q->status == 422)
			answer_add_replayed(s, q, q->answer, &q->len);
		note_delivery(s, q);
		answer_headers(s, q->http);
		answer_retry(q->http, q->code);
		if (q->is_replay)
			http_reply_header(q->http, "Idempotent-Replayed", "true");
		http_reply_take(q->http, q->status, q->answer, q->len);
		q->answer = NULL;
		slot_release(&s->api->requests, requests[i]);
	}
}

void requests_refuse(struct store *s, const uint32_t *requests, size_t n, enum code code)
{
	uint64_t now_us = metrics_now_us();

	for (size_t i = 0; i < n; i++) {
		const struct request *q = &s->api->requests.list[requests[i]];

		tally_answer(&s->tally, q->operation, code, false, now_us - http_taken_us(q->http));
		answer_error(s, q->http, code, NULL, NULL);
		slot_release(&s->api->requests, requests[i]);
	}
}
