/* Reads lists, entries, lanes and named values, for api/, turn/ and uplink/. */
#include <stdio.h>
#include <string.h>

#include "store-agent/io/journal/journal_internal.h"

void journal_each_holder(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES],
			 void (*each)(void *ctx, const struct journal_holder *h), void *ctx)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HOLDER_ALL);

	journal_bind_blob(st, 1, id, ACCOUNT_ID_BYTES);
	while (journal_row(j, st)) {
		const struct journal_holder h = {
			.store = (const char *)sqlite3_column_text(st, 0),
			.principal = sqlite3_column_int64(st, 1),
			.bonus = sqlite3_column_int64(st, 2),
			.has_offline_since = sqlite3_column_type(st, 3) != SQLITE_NULL,
			.offline_since_ms = sqlite3_column_int64(st, 3),
		};

		if (strcmp(h.store, j->store) != 0 &&
		    (h.principal + h.bonus > 0 || h.has_offline_since))
			each(ctx, &h);
	}
}

static void each_order_of(struct journal *j, enum agent_verb verb, const char *order_no,
			  void (*each)(void *ctx, const struct journal_order *o), void *ctx)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ORDER_ALL);
	struct agent_record r;

	if (j->incarnation > 1 && journal_find_order(j, verb, order_no, &r) &&
	    history_incarnation(r.seq) != 0) {
		each(ctx, &(struct journal_order){ verb, r.seq, r.status == 201 ? NULL : "", 0,
						   r.cancel_seq, r.is_reversed });
		return;
	}
	journal_bind_int(st, 1, verb);
	journal_bind_text(st, 2, order_no);
	while (journal_row(j, st)) {
		const struct journal_order o = {
			.verb = verb,
			.seq = (uint64_t)sqlite3_column_int64(st, 1),
			.answer = (const char *)sqlite3_column_text(st, 2),
			.len = (size_t)sqlite3_column_bytes(st, 2),
			.cancel_seq = (uint64_t)sqlite3_column_int64(st, 3),
			.is_reversed = sqlite3_column_int(st, 4) != 0,
		};

		each(ctx, &o);
	}
}

void journal_each_order(struct journal *j, const char *order_no,
			void (*each)(void *ctx, const struct journal_order *o), void *ctx)
{
	for (int v = 0; v < AGENT_VERBS; v++) {
		if (agent_verb_has_orders((enum agent_verb)v))
			each_order_of(j, (enum agent_verb)v, order_no, each, ctx);
	}
}

void journal_each_entry(struct journal *j, uint64_t first_seq, uint64_t last_seq,
			bool (*each)(void *ctx, const struct position *at, const uint8_t *bytes,
				     size_t len),
			void *ctx)
{
	sqlite3_stmt *st = journal_statement(j, history_incarnation(first_seq) != 0 ?
							JOURNAL_HISTORY_RANGE :
							JOURNAL_ENTRY_RANGE);

	journal_bind_int(st, 1, (int64_t)first_seq);
	journal_bind_int(st, 2, (int64_t)last_seq);
	while (journal_row(j, st)) {
		struct position at = { .seq = (uint64_t)sqlite3_column_int64(st, 0) };

		memcpy(at.head, sqlite3_column_blob(st, 2), HEAD_BYTES);
		if (!each(ctx, &at, sqlite3_column_blob(st, 1),
			  (size_t)sqlite3_column_bytes(st, 1))) {
			journal_reset(st);
			return;
		}
	}
}

void journal_each_activity(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES],
			   uint64_t before_seq, size_t max,
			   bool (*each)(void *ctx, uint64_t seq, const uint8_t *bytes, size_t len),
			   void *ctx)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ACCOUNT_ENTRIES);
	uint8_t remaining[ACCOUNT_ID_BYTES];

	journal_remaining(j, id, remaining);
	journal_bind_blob(st, 1, remaining, ACCOUNT_ID_BYTES);
	journal_bind_int(st, 2, (int64_t)before_seq);
	journal_bind_int(st, 3, (int64_t)max);
	while (journal_row(j, st)) {
		if (!each(ctx, (uint64_t)sqlite3_column_int64(st, 0), sqlite3_column_blob(st, 1),
			  (size_t)sqlite3_column_bytes(st, 1))) {
			journal_reset(st);
			return;
		}
	}
}

bool journal_get(struct journal *j, const char *name, void *ret, size_t cap, size_t *ret_len)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_META_GET);
	bool fits;
	size_t len;

	journal_bind_text(st, 1, name);
	if (!journal_row(j, st))
		return false;
	len = (size_t)sqlite3_column_bytes(st, 0);
	fits = sqlite3_column_type(st, 0) == SQLITE_BLOB && len <= cap;
	if (fits && len > 0)
		memcpy(ret, sqlite3_column_blob(st, 0), len);
	if (fits)
		*ret_len = len;
	journal_reset(st);
	return fits;
}

int64_t journal_get_int(struct journal *j, const char *name, int64_t fallback)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_META_GET);
	int64_t v;

	journal_bind_text(st, 1, name);
	if (!journal_row(j, st))
		return fallback;
	v = sqlite3_column_int64(st, 0);
	journal_reset(st);
	return v;
}

void journal_lane_read(sqlite3_stmt *st, struct journal_lane *ret)
{
	int use = sqlite3_column_int(st, 6);

	*ret = (struct journal_lane){ .number = (uint32_t)sqlite3_column_int64(st, 0),
				      .is_manager = sqlite3_column_int(st, 2) != 0,
				      .has_daily_numbers = sqlite3_column_int(st, 3) != 0,
				      .has_chain_prices = sqlite3_column_int(st, 5) != 0,
				      .is_counter = use == JOURNAL_FOR_COUNTER,
				      .is_for_online = use == JOURNAL_FOR_ONLINE };
	snprintf(ret->label, sizeof(ret->label), "%s", (const char *)sqlite3_column_text(st, 1));
}

void journal_each_lane(struct journal *j,
		       void (*each)(void *ctx, const struct journal_lane *lane,
				    const uint8_t token_hash[JOURNAL_HASH_BYTES]),
		       void *ctx)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_LANE_ALL);
	struct journal_lane lane;

	while (journal_row(j, st)) {
		journal_lane_read(st, &lane);
		if (sqlite3_column_bytes(st, 4) == JOURNAL_HASH_BYTES)
			each(ctx, &lane, sqlite3_column_blob(st, 4));
	}
}

static ProtobufCBinaryData blob_at(sqlite3_stmt *st, int column)
{
	const void *data = sqlite3_column_blob(st, column);

	return (ProtobufCBinaryData){ (size_t)sqlite3_column_bytes(st, column),
				      (uint8_t *)(uintptr_t)data };
}

void journal_each_down(struct journal *j, uint64_t first_seq,
		       bool (*each)(void *ctx, ProtobufCBinaryData item,
				    ProtobufCBinaryData signed_head),
		       void *ctx)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_DOWN_FROM);

	journal_bind_int(st, 1, (int64_t)first_seq);
	while (journal_row(j, st)) {
		if (!each(ctx, blob_at(st, 0), blob_at(st, 1))) {
			journal_reset(st);
			return;
		}
	}
}
