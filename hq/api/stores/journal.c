/* Admin API: lists the entries of a store's journal. Called by gate.c. */
#include <sodium.h>
#include <stdlib.h>

#include "common/core/ledger/entry.h"
#include "common/io/order_name.h"
#include "hq/api/routes.h"
#include "hq/io/streams.h"
#include "hq/api/stores/journal.sql.h"

/* Set the order's number and, if the number starts anew each day, its lane and day. */
static void put_order(json_t *o, const char *name)
{
	struct order_name n;

	order_name_split(name, &n);
	json_object_set_new(o, "order_no", json_string(n.number));
	if (n.lane == 0)
		return;
	json_object_set_new(o, "order_lane", json_integer(n.lane));
	json_object_set_new(o, "order_day", json_string(n.day));
}

/* Go on from the head before the entry to its own. The first entry that was read begins a row of the table, so the
 * head before it is known. */
static int follow(struct hqd *h, const PGresult *rows, int i, uint8_t head[HEAD_BYTES])
{
	uint8_t *bytes;
	size_t len;
	int r = 0;

	if (pg_int(rows, i, ENTRIES_SEQ) == 1)
		r = streams_seed(h, (int32_t)pg_int(rows, i, ENTRIES_STORE),
				 (uint32_t)pg_int(rows, i, ENTRIES_INCARNATION), head);
	else if (!pg_null(rows, i, ENTRIES_HEAD_BEFORE))
		r = pg_bytes(rows, i, ENTRIES_HEAD_BEFORE, head, HEAD_BYTES);
	if (r == 0)
		r = pg_bytes_dup(rows, i, ENTRIES_BYTES, &bytes, &len);
	if (r < 0)
		return r;
	chain_next(head, bytes, len, head);
	free(bytes);
	return 0;
}

static json_t *entry_json(const PGresult *rows, int i, const uint8_t head[HEAD_BYTES])
{
	char hex[2 * HEAD_BYTES + 1];
	json_t *o = json_pack("{s:o, s:o, s:s, s:o, s:o, s:o, s:o, s:o, s:o, s:s, s:o}",
			      "incarnation", api_int(rows, i, ENTRIES_INCARNATION), "seq",
			      api_int(rows, i, ENTRIES_SEQ), "kind",
			      entry_kind_name((int)pg_int(rows, i, ENTRIES_KIND)), "at",
			      api_text(rows, i, ENTRIES_AT), "business_day",
			      api_text(rows, i, ENTRIES_BUSINESS_DAY), "account",
			      api_account(rows, i, ENTRIES_ACCOUNT), "order_no", json_null(),
			      "operator", api_text(rows, i, ENTRIES_OPERATOR), "amount",
			      api_int(rows, i, ENTRIES_AMOUNT), "head",
			      sodium_bin2hex(hex, sizeof(hex), head, HEAD_BYTES), "quarantined",
			      api_text(rows, i, ENTRIES_QUARANTINE_REASON));

	if (o != NULL && !pg_null(rows, i, ENTRIES_ORDER_NO))
		put_order(o, pg_text(rows, i, ENTRIES_ORDER_NO));
	return o;
}

static void on_entries(struct call *c, const PGresult *rows)
{
	json_t *items = call_own_json(c, json_array());
	uint8_t head[HEAD_BYTES] = { 0 };
	int err = 0;

	for (int i = 0; i < PQntuples(rows) && err == 0; i++) {
		if (pg_null(rows, i, ENTRIES_SEQ)) /* a store without entries */
			continue;
		err = follow(c->h, rows, i, head);
		if (err == 0 && pg_int(rows, i, ENTRIES_SEQ) >= call_int(c, "from") &&
		    json_array_append_new(items, entry_json(rows, i, head)) < 0)
			err = ERR_INVALID;
	}
	if (err != 0)
		api_reply_failed(c->req, err, "the journal cannot be read");
	else
		call_reply(c, json_pack("{s:O, s:o}", "items", items, "as_of",
					api_time(call_int(c, "now_ms"))));
}

void call_list_journal(struct call *c)
{
	call_query_row(c, via_quick_reader, STATEMENT(entries), on_entries);
}
