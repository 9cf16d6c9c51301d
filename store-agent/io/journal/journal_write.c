/* Writes the down log, lanes and named values, for api/, turn/ and uplink/. */
#include <string.h>

#include "store-agent/io/journal/journal_internal.h"

int journal_down_append(struct journal *j, const struct position *at, const void *bytes, size_t len)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_DOWN_PUT);
	int r;

	journal_bind_int(st, 1, (int64_t)at->seq);
	journal_bind_blob(st, 2, bytes, len);
	journal_bind_blob(st, 3, at->head, HEAD_BYTES);
	r = journal_write(j, st);
	if (r == 0)
		j->down_end = *at;
	return r;
}

int journal_put(struct journal *j, const char *name, const void *value, size_t len)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_META_PUT);

	journal_bind_text(st, 1, name);
	journal_bind_blob(st, 2, value, len);
	return journal_write(j, st);
}

int journal_put_int(struct journal *j, const char *name, int64_t value)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_META_PUT);

	journal_bind_text(st, 1, name);
	journal_bind_int(st, 2, value);
	return journal_write(j, st);
}

static void bind_lane(sqlite3_stmt *st, const struct journal_lane *lane)
{
	journal_bind_int(st, 1, lane->number);
	journal_bind_text(st, 2, lane->label);
	journal_bind_int(st, 3, lane->is_manager);
	journal_bind_int(st, 4, lane->has_daily_numbers);
	journal_bind_int(st, 7, lane->has_chain_prices);
	journal_bind_int(st, 8,
			 lane->is_for_online ? JOURNAL_FOR_ONLINE :
			 lane->is_counter    ? JOURNAL_FOR_COUNTER :
					       JOURNAL_FOR_TILL);
}

int journal_put_lane(struct journal *j, const struct journal_lane *lane,
		     const uint8_t token_hash[JOURNAL_HASH_BYTES])
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_LANE_PUT);

	bind_lane(st, lane);
	journal_bind_blob(st, 5, token_hash, JOURNAL_HASH_BYTES);
	return journal_write(j, st);
}

int journal_drop_lane(struct journal *j, uint32_t lane, int64_t wall_ms)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_LANE_DROP);
	int n, r;

	journal_bind_int(st, 1, lane);
	r = journal_write(j, st);
	if (r < 0)
		return r;
	n = sqlite3_changes(j->db);
	st = journal_statement(j, JOURNAL_PAIRING_DROP_PENDING);
	journal_bind_int(st, 1, lane);
	journal_bind_int(st, 2, wall_ms);
	r = journal_write(j, st);
	if (r < 0)
		return r;
	return n + sqlite3_changes(j->db) > 0 ? 0 : ERR_NOT_FOUND;
}

int journal_put_pairing(struct journal *j, const uint8_t code_hash[JOURNAL_HASH_BYTES],
			const struct journal_lane *lane, int64_t expires_ms)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_PAIRING_DROP_LANE);
	int r;

	journal_bind_int(st, 1, lane->number);
	journal_bind_int(st, 2, 0);
	r = journal_write(j, st);
	if (r < 0)
		return r;
	st = journal_statement(j, JOURNAL_PAIRING_PUT);
	bind_lane(st, lane);
	journal_bind_blob(st, 5, code_hash, JOURNAL_HASH_BYTES);
	journal_bind_int(st, 6, expires_ms);
	return journal_write(j, st);
}

int journal_take_pairing(struct journal *j, const uint8_t code_hash[JOURNAL_HASH_BYTES],
			 int64_t wall_ms, int64_t lifetime_ms, struct journal_lane *ret)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_PAIRING_GET);
	struct journal_lane lane;
	int64_t expires_ms;
	int r;

	journal_bind_blob(st, 1, code_hash, JOURNAL_HASH_BYTES);
	if (!journal_row(j, st))
		return ERR_NOT_FOUND;
	journal_lane_read(st, &lane);
	expires_ms = sqlite3_column_int64(st, 4);
	journal_reset(st);
	st = journal_statement(j, JOURNAL_PAIRING_DROP);
	journal_bind_blob(st, 1, code_hash, JOURNAL_HASH_BYTES);
	r = journal_write(j, st);
	if (r < 0)
		return r;
	if (expires_ms < wall_ms || expires_ms > wall_ms + lifetime_ms)
		return ERR_NOT_FOUND;
	*ret = lane;
	return 0;
}

int journal_down_sign(struct journal *j, const void *signed_head, size_t len)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_DOWN_SIGN);

	journal_bind_int(st, 1, (int64_t)j->down_end.seq);
	journal_bind_blob(st, 2, signed_head, len);
	return journal_write(j, st);
}
