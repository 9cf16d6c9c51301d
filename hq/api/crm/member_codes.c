/* Admin API: trib-crm gets a pass for a member's PIN, and member codes for a pass. Either of the two also
 * authorises an online order (OD8).
 *
 *   trib.guess_for_pass() counts ──> a thread compares the PIN ──> the count is taken back ──> a pass
 *   trib.code_facts() only reads ──> the pass is verified ──> a code
 *
 * All wait until HQ may decide, because restored books may lack what has ended a pass. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/pickup.h"
#include "common/io/member/code_tag.h"
#include "common/io/pg/db_pipeline.h"
#include "common/io/pin_seal.h"
#include "hq/api/gate.h"
#include "hq/io/clock.h"
#include "hq/io/members/member_pass.h"
#include "hq/io/streams.h"
#include "hq/io/wants/hq_wants.h"
#include "hq/api/crm/member_codes.sql.h"

#define QUEUED_MAX 256 /* the stores' questions about members wait behind these */
#define GATHER_MS 2 /* under load, trib-crm asks for several codes at once */
#define STORE_KEYS_MAX 4096u

static void reply_result(struct call *c, const char *result)
{
	call_reply(c, json_pack("{s:s}", "result", result));
}

/* ---- passes ---- */

/* The arguments `stamp` and `pass_limit` must be set. */
static void authorize(struct call *c)
{
	call_set_int(c, "key", online_order_key(call_text(c, "order_no")));
	call_query_row(c, via_actions, STATEMENT(authorize), call_reply_row);
}

static void on_uncounted(struct call *c, const PGresult *rows)
{
	char pass[MEMBER_PASS_DIGITS + 1];

	(void)rows;
	if (call_has(c, "order_no")) {
		call_set(c, "pass_limit", NULL);
		authorize(c);
		return;
	}
	member_pass_make(&c->h->keys, call_text(c, "stamp"), hq_wall_ms() / 1000, pass);
	call_reply(c, json_pack("{s:s, s:s, s:i}", "result", "ok", "pass", pass, "max_age_s",
				MEMBER_PASS_MAX_AGE_S));
}

static void on_compared(void *call, const struct pin_result *result)
{
	struct call *c = call;

	if (result->is_failed)
		api_reply_failed(c->req, ERR_AGAIN, "the PIN cannot be compared now");
	else if (result->is_right)
		call_query(c, via_actions, STATEMENT(uncount_right_pin), on_uncounted);
	else
		reply_result(c, "pin_wrong");
}

static void compare(struct call *c, const PGresult *rows)
{
	char verifier[PIN_VERIFIER_BYTES];
	uint8_t *sealed = NULL;
	size_t len;

	call_set_text(c, "stamp", pg_text(rows, 0, GUESS_STAMP));
	if (pg_bytes_dup(rows, 0, GUESS_PIN_SEALED, &sealed, &len) < 0 ||
	    pin_unseal(&c->h->keys, call_account(c, "account"), sealed, len, verifier) < 0)
		reply_result(c, "pin_not_set");
	else if (pin_check(hq_wants_pin_worker(), call_text(c, "pin"), verifier, on_compared, c) <
		 0)
		on_compared(c, &(struct pin_result){ .is_failed = true });
	sodium_memzero(verifier, sizeof(verifier));
	free(sealed);
}

static void on_guess_counted(struct call *c, const PGresult *rows)
{
	if (c->h->is_stopping)
		api_reply_failed(c->req, ERR_IO, "shutting down");
	else if (!pg_null(rows, 0, GUESS_REFUSAL))
		api_refuse_with(c->req, HQ_ERROR_QUOTA_USED_UP, pg_text(rows, 0, GUESS_REFUSAL));
	else if (!pg_null(rows, 0, GUESS_RESULT))
		reply_result(c, pg_text(rows, 0, GUESS_RESULT));
	else
		compare(c, rows);
}

void call_make_pass(struct call *c)
{
	if (streams_may_decide(c->h))
		call_query_row(c, via_actions, STATEMENT(guess), on_guess_counted);
	else
		api_put_off(c->h, c->req);
}

/* ---- codes ---- */

/* The key that HQ shares with a host, or NULL. Computing it costs more than all the rest of a code, so it is kept. */
static const uint8_t *store_key(const struct hqd *h, const struct hq_stream *s)
{
	static struct store_key {
		bool is_set;
		uint8_t sign_key[SIGN_KEY_BYTES], key[CODE_TAG_KEY_BYTES];
	} keys[STORE_KEYS_MAX];
	struct store_key *k = &keys[s->index % STORE_KEYS_MAX];

	if (!k->is_set || memcmp(k->sign_key, s->sign_key, SIGN_KEY_BYTES) != 0) {
		memcpy(k->sign_key, s->sign_key, SIGN_KEY_BYTES);
		k->is_set = code_tag_store_key(&h->keys, s->sign_key, k->key) == 0;
	}
	return k->is_set ? k->key : NULL;
}

/* Returns 0 if there is no such host. */
static uint32_t store_tag(const struct hqd *h, int32_t holder, const struct member_code *code,
			  int64_t time_s)
{
	const struct hq_stream *s = holder != 0 ? streams_of_holder(h, holder) : NULL;
	const uint8_t *key = s != NULL ? store_key(h, s) : NULL;

	return key != NULL ? code_tag(key, code, time_s) : 0;
}

static void on_facts(struct call *c, const PGresult *rows)
{
	const char *stamp = pg_text(rows, 0, CODE_FACTS_STAMP);
	int32_t holder = (int32_t)pg_int(rows, 0, CODE_FACTS_TAGGED_HOLDER);
	int64_t limit = hq_wants_code_limit(pg_text(rows, 0, CODE_FACTS_ACCOUNT_TYPE));
	int64_t now_s = hq_wall_ms() / 1000;
	bool is_to_pay = call_is(c, "purpose", "pay");
	struct member_code code = member_code_of(is_to_pay ? MEMBER_CODE_PAY : MEMBER_CODE_NEW_PIN,
						 call_account(c, "account"), now_s);
	char text[MEMBER_CODE_DIGITS + 1];

	if (pg_null(rows, 0, CODE_FACTS_STAMP) ||
	    !member_pass_is_valid(&c->h->keys, stamp, now_s, call_text(c, "pass"))) {
		reply_result(c, "pass_ended");
		return;
	}
	if (call_has(c, "order_no")) {
		call_set_text(c, "stamp", stamp);
		call_set_int(c, "pass_limit", limit);
		authorize(c);
		return;
	}
	if (!is_to_pay || limit > 0)
		code.hq_tag = member_pass_tag(&c->h->keys, stamp, &code, now_s);
	if (is_to_pay && limit > 0)
		code.store_tag = store_tag(c->h, holder, &code, now_s);
	member_code_format(&code, text);
	call_reply(c, json_pack("{s:s, s:s, s:I}", "result", "ok", "code", text, "code_limit",
				(json_int_t)limit));
}

static void via_pipeline(struct call *c, const struct bound_statement *s, db_callback done)
{
	db_query_pipelined(c->h->members, GATHER_MS, s->sql, s->n_values, s->values, done, c);
}

void call_make_member_code(struct call *c)
{
	if (!streams_may_decide(c->h))
		api_put_off(c->h, c->req);
	else if (db_queued(c->h->members) >= QUEUED_MAX)
		api_reply_failed(c->req, ERR_AGAIN, "too many member codes are waiting");
	else
		call_query_row(c, via_pipeline, STATEMENT(code_facts), on_facts);
}

/* ---- online orders ---- */

void call_authorize_order(struct call *c)
{
	if (call_has(c, "pin") == call_has(c, "pass"))
		call_refuse(c, CODE_BAD_VALUE, "pin", "pin 和 pass 须且只能填写一项",
			    "send either pin or pass");
	else if (call_has(c, "pin"))
		call_make_pass(c);
	else
		call_make_member_code(c);
}
