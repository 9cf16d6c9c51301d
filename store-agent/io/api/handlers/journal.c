/* GET /v1/journal and POST /v1/journal/verify: the journal's entries and its check, for the
 * administrator; routes.c calls them. */
#include <stdlib.h>
#include <string.h>

#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/answer_internal.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

#define LIMIT_DEFAULT 100
#define LIMIT_MAX 1000
#define ANSWER_MAX_BYTES (4u * 1024 * 1024)

static void put_head(struct json_writer *w, const uint8_t head[HEAD_BYTES])
{
	static const char hex[] = "0123456789abcdef";
	char out[2 * HEAD_BYTES + 1];

	for (size_t i = 0; i < HEAD_BYTES; i++) {
		out[2 * i] = hex[head[i] >> 4];
		out[2 * i + 1] = hex[head[i] & 15];
	}
	out[2 * HEAD_BYTES] = '\0';
	writer_key_string(w, "head", out);
}

static bool put_entry(void *ctx, const struct position *at, const uint8_t *bytes, size_t len)
{
	struct store *s = ctx;
	struct json_writer *w = &s->api->text;
	Trib__V1__Entry *e = trib__v1__entry__unpack(NULL, len, bytes);
	char account[ACCOUNT_TEXT_BYTES] = "", txn[TXN_TEXT_BYTES];

	if (e == NULL)
		return true; /* damaged: handle_journal_verify() reports it */
	if (e->has_account && e->account.len == ACCOUNT_ID_BYTES)
		account_format(e->account.data, account);
	txn_format(s->identity.agent.store, s->identity.agent.incarnation, at->seq, txn);
	writer_comma(w);
	writer_raw(w, "{");
	writer_key_int(w, "seq", (int64_t)at->seq);
	writer_key_string(w, "txn", txn);
	writer_key_string(w, "kind", entry_kind_name(entry_kind(e)));
	writer_key_time(w, "at", e->wall_ms, e->utc_offset_min);
	writer_key_day(w, "business_day", e->business_day);
	if (e->order_no != NULL)
		answer_put_entry_order(w, e->order_no);
	else
		writer_key_string(w, "order_no", NULL);
	writer_key_string(w, "account", account[0] != '\0' ? account : NULL);
	writer_key_int(w, "amount", entry_order_amount(e));
	writer_key_string(w, "operator", e->operator_);
	if (e->approved_by != NULL)
		writer_key_string(w, "approved_by", e->approved_by);
	writer_key_int(w, "lane", e->lane);
	writer_key_int(w, "rules_version", (int64_t)e->rules_version);
	writer_key_int(w, "down_seq", (int64_t)e->down_seq);
	writer_key_string(w, "sync_state", agent_sync_state(s->agent, at->seq));
	put_head(w, at->head);
	writer_raw(w, "}");
	trib__v1__entry__free_unpacked(e, NULL);
	return w->len < ANSWER_MAX_BYTES;
}

void handle_journal(struct call *call)
{
	static const char *const known[] = { "from", "limit", NULL };
	struct store *s = call->store;
	struct json_writer *w = &s->api->text;
	const char *unknown = http_query_unknown(call->http, known);
	int64_t from = call_query_int(call, "from", 0, LOT_SEQ_MAX, 1);
	int64_t limit = call_query_int(call, "limit", 1, LIMIT_MAX, LIMIT_DEFAULT);

	if (unknown != NULL)
		answer_error(s, call->http, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (from < 0)
		call_query_refuse(call, "from", 0, LOT_SEQ_MAX);
	else if (limit < 0)
		call_query_refuse(call, "limit", 1, LIMIT_MAX);
	if (unknown != NULL || from < 0 || limit < 0)
		return;
	turn_end(s); /* commit first: we may read what this turn wrote */
	if (from == 0)
		from = 1;
	writer_clear(w);
	writer_raw(w, "{\"items\":[");
	journal_each_entry(s->journal, (uint64_t)from, (uint64_t)(from + limit - 1), put_entry, s);
	writer_raw(w, "]}");
	answer_text(s, call->http, 200, w);
}

void handle_journal_verify(struct call *call)
{
	verify_request(call->store, call->http);
}
