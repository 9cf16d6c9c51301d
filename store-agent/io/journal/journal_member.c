/* Keeps sealed members, and finds accounts by card or phone number; called by api/ and daemon.c. */
#include <string.h>

#include "common/io/xalloc.h"
#include "store-agent/io/journal/journal_internal.h"

int journal_put_member(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES],
		       const uint8_t sealed[MEMBER_SEALED_BYTES], const uint8_t *phone_index,
		       const uint8_t *last4_index)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_MEMBER_PUT);

	journal_bind_blob(st, 1, id, ACCOUNT_ID_BYTES);
	journal_bind_blob(st, 2, sealed, MEMBER_SEALED_BYTES);
	if (phone_index != NULL)
		journal_bind_blob(st, 3, phone_index, MEMBER_INDEX_BYTES);
	if (last4_index != NULL)
		journal_bind_blob(st, 4, last4_index, MEMBER_INDEX_BYTES);
	return journal_write(j, st);
}

/* Copy a sealed member. One of a wrong length is damaged: it becomes zeros, which no key opens. */
static void sealed_copy(sqlite3_stmt *st, int column, uint8_t ret[MEMBER_SEALED_BYTES])
{
	memset(ret, 0, MEMBER_SEALED_BYTES);
	if (sqlite3_column_bytes(st, column) == MEMBER_SEALED_BYTES)
		memcpy(ret, sqlite3_column_blob(st, column), MEMBER_SEALED_BYTES);
}

bool journal_any_member(struct journal *j, uint8_t ret_sealed[MEMBER_SEALED_BYTES])
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_MEMBER_ANY);

	if (!journal_row(j, st))
		return false;
	sealed_copy(st, 0, ret_sealed);
	journal_reset(st);
	return true;
}

static sqlite3_stmt *about(struct journal *j, enum journal_statement which, const uint8_t *id)
{
	sqlite3_stmt *st = journal_statement(j, which);

	journal_bind_blob(st, 1, id, ACCOUNT_ID_BYTES);
	return st;
}

int journal_put_change(struct journal *j, const uint8_t *id, ProtobufCBinaryData sealed)
{
	sqlite3_stmt *st = about(j, JOURNAL_CHANGE_PUT, id);

	journal_bind_blob(st, 2, sealed.data, sealed.len);
	return journal_write(j, st);
}

bool journal_next_change(struct journal *j, uint8_t *id, ProtobufCBinaryData *ret_sealed)
{
	sqlite3_stmt *st = about(j, JOURNAL_CHANGE_NEXT, id);
	size_t len;

	if (!journal_row(j, st))
		return false;
	len = (size_t)sqlite3_column_bytes(st, 1);
	*ret_sealed = (ProtobufCBinaryData){ len, len > 0 ? xmalloc(len) : NULL };
	if (len > 0)
		memcpy(ret_sealed->data, sqlite3_column_blob(st, 1), len);
	memcpy(id, sqlite3_column_blob(st, 0), ACCOUNT_ID_BYTES);
	journal_reset(st);
	return true;
}

int journal_change_is_sent(struct journal *j, const uint8_t *id)
{
	return journal_write(j, about(j, JOURNAL_CHANGE_SENT, id));
}

int journal_send_changes_again(struct journal *j)
{
	return journal_write(j, journal_statement(j, JOURNAL_CHANGE_AGAIN));
}

int journal_forget_member(struct journal *j, const uint8_t *id)
{
	int r = journal_write(j, about(j, JOURNAL_MEMBER_DROP, id));

	return r == 0 ? journal_write(j, about(j, JOURNAL_CHANGE_DROP, id)) : r;
}

int journal_put_found(struct journal *j, const uint8_t *phone_index, const struct journal_found *f)
{
	sqlite3_stmt *st = about(j, JOURNAL_FOUND_PUT, f->account);

	journal_bind_blob(st, 2, phone_index, MEMBER_INDEX_BYTES);
	journal_bind_blob(st, 3, f->sealed, MEMBER_SEALED_BYTES);
	return journal_write(j, st);
}

size_t journal_read_found(struct journal *j, const uint8_t *phone_index, struct journal_found *ret,
			  size_t max)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_FOUND_BY_PHONE);
	size_t n = 0;

	journal_bind_blob(st, 1, phone_index, MEMBER_INDEX_BYTES);
	for (; n < max && journal_row(j, st); n++) {
		memcpy(ret[n].account, sqlite3_column_blob(st, 0), ACCOUNT_ID_BYTES);
		sealed_copy(st, 1, ret[n].sealed);
	}
	journal_reset(st);
	return n;
}

int journal_forget_found(struct journal *j, const uint8_t *id)
{
	return journal_write(j, id != NULL ? about(j, JOURNAL_FOUND_DROP, id) :
					     journal_statement(j, JOURNAL_FOUND_DROP_ALL));
}

bool journal_empty_wal(struct journal *j)
{
	return sqlite3_wal_checkpoint_v2(j->db, NULL, SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL) ==
	       SQLITE_OK;
}

void journal_read_owner(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES],
			struct journal_owner *ret)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_OWNER_GET);

	memset(ret, 0, sizeof(*ret));
	journal_bind_blob(st, 1, id, ACCOUNT_ID_BYTES);
	if (!journal_row(j, st))
		return;
	ret->has_pin = sqlite3_column_int(st, 0) != 0;
	ret->has_member = sqlite3_column_type(st, 1) != SQLITE_NULL;
	if (ret->has_member)
		sealed_copy(st, 1, ret->sealed);
	journal_reset(st);
}

size_t journal_find_accounts(struct journal *j, enum journal_find by, const void *what, size_t len,
			     uint8_t (*ret)[ACCOUNT_ID_BYTES], size_t max)
{
	static const enum journal_statement statements[] = {
		[JOURNAL_BY_CARD] = JOURNAL_ACCOUNT_OF_CARD,
		[JOURNAL_BY_PHONE] = JOURNAL_MEMBER_BY_PHONE,
		[JOURNAL_BY_LAST4] = JOURNAL_MEMBER_BY_LAST4,
	};
	sqlite3_stmt *st = journal_statement(j, statements[by]);
	size_t n = 0;

	if (by == JOURNAL_BY_CARD)
		journal_bind_text(st, 1, what);
	else
		journal_bind_blob(st, 1, what, len);
	while (n < max && journal_row(j, st))
		memcpy(ret[n++], sqlite3_column_blob(st, 0), ACCOUNT_ID_BYTES);
	journal_reset(st);
	return n;
}
