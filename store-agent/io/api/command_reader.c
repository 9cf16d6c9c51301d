/* Reads a till's request, headers and body, into a command for the core; the handlers call it. */
#include <inttypes.h>
#include <sodium.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/till/store_payment.h"
#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/order_names.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

#define KEY_MAX 64

static bool is_printable(const char *s, size_t max)
{
	size_t n = 0;

	for (; s[n] != '\0'; n++) {
		if (n == max || s[n] < 0x20 || s[n] > 0x7e)
			return false;
	}
	return n > 0;
}

static int hex_value(char c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	return c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

/* Read the trace id, which goes into the entry; NULL: the till sent none. */
static const uint8_t *read_trace(struct command_reader *r)
{
	const char *text;

	if (http_header(r->call.http, "traceparent") == NULL)
		return NULL;
	text = http_trace_id(r->call.http);
	for (size_t i = 0; i < sizeof(r->trace_id); i++) {
		int high = hex_value(text[2 * i]), low = hex_value(text[2 * i + 1]);

		if (high < 0 || low < 0)
			return NULL;
		r->trace_id[i] = (uint8_t)(high << 4 | low);
	}
	return r->trace_id;
}

/* A header's value, or NULL. An empty one says nothing: clients made from the contract send it for
 * each header that they leave out. */
static const char *filled_header(const struct command_reader *r, const char *name)
{
	const char *value = http_header(r->call.http, name);

	return value != NULL && *value != '\0' ? value : NULL;
}

static void read_headers(struct command_reader *r)
{
	struct agent_command *c = &r->command;
	const char *witness = filled_header(r, "Trib-Witness");

	c->key = filled_header(r, "Idempotency-Key");
	if (c->key != NULL && !is_printable(c->key, KEY_MAX))
		body_refuse(&r->body.top, "Idempotency-Key", CODE_BAD_VALUE,
			    "须为 1 至 64 个英文字母、数字或符号",
			    "must be 1 to 64 printable ASCII characters");
	if (witness != NULL && agent_witness_parse(witness, &c->witness) < 0)
		body_refuse(&r->body.top, "Trib-Witness", CODE_BAD_VALUE,
			    "必须是此前响应中的 Trib-Witness，不得改动",
			    "must be the unchanged Trib-Witness of an earlier answer");
	c->trace_id = read_trace(r);
}

void call_open_body(const struct call *call, struct json_body *ret)
{
	size_t len;
	const char *text = http_body(call->http, &len);

	body_init(ret, text, len);
	if (call->who.staff[0] != '\0')
		(void)body_has(&ret->top, "approval"); /* counter_admit() has checked it */
}

const char *call_operator(const struct call *call, struct body_scope *top)
{
	static const struct body_text bounds = { 1, OPERATOR_MAX, BODY_ANY };
	const char *text = body_text(top, "operator", BODY_OPTIONAL, &bounds);

	return call->who.is_counter ? call->who.staff : text;
}

void call_check_order_no(struct body_scope *top, const char *text)
{
	if (!is_printable(text, ORDER_NO_MAX) || strchr(text, ' ') != NULL)
		body_refuse(top, "order_no", CODE_BAD_VALUE, "须为 1 至 64 个英文字母、数字或符号",
			    "must be 1 to 64 printable ASCII characters");
}

enum agent_verb call_order_verb(struct body_scope *top)
{
	const char *words[AGENT_VERBS + 1] = { NULL };
	enum agent_verb verbs[AGENT_VERBS];
	size_t n = 0;
	int word;

	for (int v = 0; v < AGENT_VERBS; v++) {
		if (agent_verb_has_orders((enum agent_verb)v)) {
			words[n] = agent_verb_name((enum agent_verb)v);
			verbs[n++] = (enum agent_verb)v;
		}
	}
	word = body_word(top, "verb", BODY_REQUIRED, words);
	return word >= 0 ? verbs[word] : AGENT_VERB_SALE;
}

struct command_reader *command_begin(struct call *call, enum agent_verb verb, answer_writer answer)
{
	struct command_reader *r = xcalloc(1, sizeof(*r));
	struct agent_command *c;

	r->call = *call;
	r->answer = answer;
	c = &r->command;
	call_open_body(call, &r->body);
	fingerprint_init(&r->print, verb);
	c->verb = verb;
	c->wall_ms = store_time_ms(call->store);
	c->utc_offset_min = time_zone_offset_min(c->wall_ms);
	c->lane = call->who.lane;
	c->is_counter = call->who.is_counter;
	c->is_for_online = call->who.is_for_online;
	c->is_manager = call->who.is_manager;
	c->lacked_rights = call->who.lacked_rights;
	c->approved_by = call->who.approver[0] != '\0' ? r->call.who.approver : NULL;
	read_headers(r);
	if (verb != AGENT_VERB_OPEN_CARD || call->who.is_counter)
		c->operator_name = call_operator(&r->call, &r->body.top);
	return r;
}

void command_require_key(struct command_reader *r)
{
	if (r->command.key == NULL)
		body_refuse(&r->body.top, "Idempotency-Key", CODE_MISSING_FIELD,
			    "此接口需要该请求头，且每个新请求须使用新值",
			    "this call needs the header, with a new value for each new request");
}

void command_order_no(struct command_reader *r, enum body_need need)
{
	static const struct body_text order_no = { 1, ORDER_NO_MAX, BODY_PRINTABLE };

	r->number = command_text(r, &r->body.top, "order_no", need, &order_no);
	r->command.order_no = r->number;
	order_names_read(r, false);
}

struct command_reader *command_reader_of(const struct agent_command *c)
{
	return (struct command_reader *)((uintptr_t)c - offsetof(struct command_reader, command));
}

void command_destroy(struct command_reader *r)
{
	body_finish(&r->body);
	free(r->lines);
	free(r->history_day);
	free(r->totals);
	free(r->listed);
	free(r->refund_lines);
	free(r->stock);
	sodium_memzero(r->pin, sizeof(r->pin));
	sodium_memzero(r->other_pin, sizeof(r->other_pin));
	sodium_memzero(&r->code, sizeof(r->code));
	json_decref(r->member);
	free(r);
}

const char *command_text(struct command_reader *r, struct body_scope *s, const char *name,
			 enum body_need need, const struct body_text *bounds)
{
	const char *text = body_text(s, name, need, bounds);

	fingerprint_text(&r->print, s->name, name, text, NULL);
	return text;
}

int64_t command_int(struct command_reader *r, struct body_scope *s, const char *name,
		    enum body_need need, int64_t min, int64_t max, int64_t fallback)
{
	int64_t v = body_int(s, name, need, min, max, fallback);

	fingerprint_int(&r->print, s->name, name, v, fallback);
	return v;
}

bool command_bool(struct command_reader *r, struct body_scope *s, const char *name)
{
	bool v = body_bool(s, name, BODY_OPTIONAL, false);

	fingerprint_int(&r->print, s->name, name, v, false);
	return v;
}

static const char *read_staff(struct command_reader *r, struct body_scope *s, const char *name,
			      enum body_need need, struct fingerprint *print)
{
	static const struct body_text bounds = { 1, OPERATOR_MAX, BODY_ANY };
	const char *staff = body_text(s, name, need, &bounds);

	fingerprint_text(print, NULL, name, staff, NULL);
	if (staff == NULL || !r->call.who.is_counter || r->command.unlisted_staff != NULL ||
	    counter_employee(r->call.store, staff) != NULL)
		return staff;
	snprintf(r->unlisted_staff, sizeof(r->unlisted_staff), "lines[%zu].%s", s->index, name);
	r->command.unlisted_staff = s->parent != NULL ? r->unlisted_staff : name;
	return staff;
}

struct staff_credit command_credit(struct command_reader *r, struct body_scope *s,
				   struct fingerprint *print)
{
	int64_t percent = body_int(s, "second_percent", BODY_OPTIONAL, 1, 99, 0);
	struct staff_credit c = { 0 };

	c.second_staff = read_staff(r, s, "second_staff",
				    percent != 0 ? BODY_REQUIRED : BODY_OPTIONAL, print);
	c.staff = read_staff(r, s, "staff", c.second_staff != NULL ? BODY_REQUIRED : BODY_OPTIONAL,
			     print);
	if (c.staff == NULL || c.second_staff == NULL)
		return c;
	if (strcmp(c.staff, c.second_staff) == 0)
		body_refuse(s, "second_staff", CODE_BAD_VALUE, "须是另一位员工",
			    "must be another employee");
	c.second_percent = percent != 0 ? (unsigned)percent : 50;
	fingerprint_int(print, NULL, "second_percent", c.second_percent, 0);
	return c;
}

/* Many tills begin their own numbers with the date as YYMMDD. From 2025 to 2030, these look like Alipay's codes. */
static bool begins_with_date(const char *digits)
{
	char date[DATE_TEXT_BYTES];
	int32_t day;

	snprintf(date, sizeof(date), "20%.2s-%.2s-%.2s", digits, digits + 2, digits + 4);
	return digits[0] != '1' && date_parse(date, &day) == 0;
}

const char *command_payment_ref(struct body_scope *s, const char *tender, struct fingerprint *print)
{
	static const struct body_text bounds = { 1, 64, BODY_PRINTABLE };
	const char *ref = body_text(s, "payment_ref", BODY_OPTIONAL, &bounds);
	const char *wallet = store_payment_tender_of_code(ref);

	fingerprint_text(print, NULL, "payment_ref", ref, NULL);
	if (wallet != NULL && tender != NULL && strcmp(wallet, tender) == 0 &&
	    !begins_with_date(ref))
		body_refuse(
			s, "payment_ref", CODE_BAD_VALUE,
			"这是顾客的付款码，不能保存，请填写支付网关的交易单号",
			"looks like a customer's payment code: send the gateway's transaction number");
	return ref;
}

static void read_card(struct command_reader *r, enum body_need need)
{
	static const struct body_text bounds = { 1, CARD_NO_MAX, BODY_PRINTABLE };
	struct body_scope *top = &r->body.top;
	const char *account = body_text(top, "account", BODY_OPTIONAL, &bounds);

	r->command.card_no =
		body_text(top, "card_no", account != NULL ? BODY_OPTIONAL : need, &bounds);
	if (r->command.is_for_online && r->command.card_no != NULL) /* CR1: it could try numbers */
		body_refuse(top, "card_no", CODE_BAD_VALUE, "线上收银台须改用 account",
			    "a lane for online names the account");
	if (account == NULL && r->command.card_no != NULL &&
	    member_code_parse(r->command.card_no, &r->code) == 0) {
		account_format(r->code.account, r->code_account);
		account = r->code_account;
		r->command.card_no = NULL;
	}
	if (need == BODY_REQUIRED) {
		fingerprint_text(&r->print, NULL, "account", account, NULL);
		fingerprint_text(&r->print, NULL, "card_no", r->command.card_no, NULL);
	}
	if (account == NULL)
		return;
	r->command.account = r->account;
	if (r->command.card_no != NULL)
		body_refuse(top, "account", CODE_BAD_VALUE, "不能与 card_no 同时填写",
			    "must not be sent together with card_no");
	else if (account_parse(account, r->account) < 0)
		body_refuse(top, "account", CODE_BAD_VALUE, "必须是查询结果中的账户",
			    "must be an account as a search gave it");
}

/* A lot's number is a string, because numbers above 2^53 lose digits in some tills. */
int64_t command_lot(struct command_reader *r, struct body_scope *top)
{
	static const struct body_text digits = { 1, 19, BODY_PRINTABLE };
	const char *text = command_text(r, top, "lot", BODY_OPTIONAL, &digits);
	int64_t lot = text != NULL ? strtoll(text, NULL, 10) : 0;

	if (text != NULL && (lot < 1 || text[strspn(text, "0123456789")] != '\0'))
		body_refuse(top, "lot", CODE_BAD_VALUE, "必须是该账户某张次卡的批次",
			    "must be the lot of one of the account's packages");
	return lot;
}

void command_card(struct command_reader *r)
{
	read_card(r, BODY_REQUIRED);
}

void command_proof(struct command_reader *r)
{
	read_card(r, BODY_OPTIONAL);
	command_pin(r);
	r->command.pin = r->pin[0] != '\0' ? AGENT_PIN_GIVEN : AGENT_PIN_ABSENT;
}

void command_pin(struct command_reader *r)
{
	static const struct body_text pin = { PIN_MIN, PIN_MAX, BODY_DIGITS };
	const char *text = body_text(&r->body.top, "pin", BODY_OPTIONAL, &pin);

	if (text != NULL)
		snprintf(r->pin, sizeof(r->pin), "%s", text);
}

bool call_body_failed(struct call *call, struct json_body *b)
{
	enum code code = body_result(b);

	if (code == CODE_OK)
		return false;
	answer_error(call->store, call->http, code, b->param[0] != '\0' ? b->param : NULL,
		     body_facts(b));
	return true;
}

int64_t call_query_int(struct call *call, const char *name, int64_t min, int64_t max,
		       int64_t fallback)
{
	const char *text = http_query(call->http, name);
	char *end;
	long long v;

	if (text == NULL)
		return fallback;
	if (*text < '0' || *text > '9' || strlen(text) > 18)
		return -1;
	v = strtoll(text, &end, 10);
	return *end == '\0' && v >= min && v <= max ? v : -1;
}

void call_query_refuse(struct call *call, const char *name, int64_t min, int64_t max)
{
	char zh[BODY_DETAIL_BYTES], en[BODY_DETAIL_BYTES];

	body_format(zh, "必须是 %" PRId64 " 至 %" PRId64 " 之间的整数", min, max);
	body_format(en, "must be a whole number from %" PRId64 " to %" PRId64, min, max);
	answer_error_detail(call->store, call->http, CODE_BAD_VALUE, name, zh, en);
}

/* Seal the PIN's verifier for the entry, which takes it to HQ. */
static void seal_pin(struct command_reader *r)
{
	const uint8_t *key = r->call.store->identity.agent.account_key;
	const char *card_no = r->command.card_no;
	uint8_t account[ACCOUNT_ID_BYTES];

	account_id(key, card_no, strlen(card_no), account);
	pin_seal(r->call.store->identity.hq_key, account, r->pin_verifier, r->pin_sealed);
	r->command.open.pin_sealed = r->pin_sealed;
	r->command.open.pin_sealed_len = sizeof(r->pin_sealed);
}

static void on_pin_hashed(void *ctx, const struct pin_result *result)
{
	struct command_reader *r = ctx;

	r->is_held = false;
	if (result->is_failed) {
		answer_error(r->call.store, r->call.http, CODE_INTERNAL, NULL, NULL);
	} else {
		snprintf(r->pin_verifier, sizeof(r->pin_verifier), "%s", result->verifier);
		seal_pin(r);
		requests_take(r->call.store, r->call.http, &r->command);
	}
	if (!r->is_held)
		command_destroy(r);
}

/* A new card's PIN is hashed first; a sale's is compared when the core asks for it. */
static void take(struct command_reader *r)
{
	struct store *s = r->call.store;

	fingerprint_final(&r->print, r->command.fingerprint);
	fingerprint_hide(s->agent->id.account_key, r->command.fingerprint);
	order_names_give(r);
	command_offer_code(r);
	if (r->command.verb != AGENT_VERB_OPEN_CARD || r->pin[0] == '\0') {
		requests_take(s, r->call.http, &r->command);
		return;
	}
	r->command.open.has_pin = true;
	r->is_held = true;
	if (pin_hash(s->api->pins, r->command.lane, r->pin, on_pin_hashed, r) < 0) {
		r->is_held = false;
		answer_error(s, r->call.http, CODE_RATE_LIMITED, NULL, NULL);
	}
}

void command_finish(struct command_reader *r)
{
	body_check_card(&r->body.top, "card_no", r->command.card_no);
	command_refuse_stray_codes(r);
	if (!call_body_failed(&r->call, &r->body))
		take(r);
	if (!r->is_held)
		command_destroy(r);
}

bool call_commit(struct call *call)
{
	return call_commit_write(call, 0);
}

bool call_commit_write(struct call *call, int result)
{
	if (result == 0 && turn_commit(call->store) == 0)
		return true;
	journal_rollback(call->store->journal);
	answer_error(call->store, call->http, CODE_DISK_LOW, NULL, NULL);
	return false;
}
