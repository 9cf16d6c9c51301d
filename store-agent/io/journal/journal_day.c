/* Finds the entries of a business day, and keeps seals; called by journal_append.c, api/ and
 * journal_command.c. */
#include <string.h>

#include "store-agent/io/journal/journal_internal.h"

/* The seq that the statement finds for the day (or another number), or 0. */
static uint64_t read_seq(struct journal *j, enum journal_statement s, int64_t day)
{
	sqlite3_stmt *st = journal_statement(j, s);
	uint64_t seq;

	journal_bind_int(st, 1, day);
	if (!journal_row(j, st))
		return 0;
	seq = (uint64_t)sqlite3_column_int64(st, 0);
	journal_reset(st);
	return seq;
}

uint64_t journal_first_since(struct journal *j, int32_t day, int32_t until)
{
	uint64_t seq;

	journal_bind_int(journal_statement(j, JOURNAL_DAY_SINCE), 2, until);
	seq = read_seq(j, JOURNAL_DAY_SINCE, day);
	return seq != 0 ? seq : UINT64_MAX;
}

uint64_t journal_next_run(struct journal *j, uint64_t seq)
{
	return read_seq(j, JOURNAL_RUN_NEXT, (int64_t)seq);
}

void journal_day(struct journal *j, int32_t day, struct agent_day *ret)
{
	uint64_t first = read_seq(j, JOURNAL_DAY_FIRST, day);
	uint64_t next = read_seq(j, first != 0 ? JOURNAL_DAY_END : JOURNAL_DAY_AFTER, day);

	ret->last.seq = next != 0 ? next - 1 : j->end.seq;
	ret->first_seq = first != 0 ? first : ret->last.seq + 1;
	if (!journal_head_at(j, ret->last.seq, ret->last.head))
		journal_die(j, "day_end");
}

static int32_t read_day(struct journal *j, enum journal_statement s, int32_t day)
{
	sqlite3_stmt *st = journal_statement(j, s);
	int32_t before;

	journal_bind_int(st, 1, day);
	if (!journal_row(j, st))
		return INT32_MIN;
	before = sqlite3_column_int(st, 0);
	journal_reset(st);
	return before;
}

int32_t journal_day_before(struct journal *j, int32_t day)
{
	return read_day(j, JOURNAL_DAY_BEFORE, day);
}

int32_t journal_history_day_before(struct journal *j, int32_t day)
{
	return read_day(j, JOURNAL_HISTORY_DAY_BEFORE, day);
}

void journal_sealed_days(struct journal *j, struct agent_days *ret)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SEAL_ALL);

	while (journal_row(j, st))
		agent_days_seal(ret, sqlite3_column_int(st, 0));
}

void journal_load_day(struct journal *j, const struct agent_command *c)
{
	struct journal_loaded *l = &j->loaded;
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SEAL_GET);

	if (!l->core.by_key.is_found) { /* else its answer, which may be large, is loaded */
		journal_bind_int(st, 1, c->close.day);
		journal_record_read(j, st, &l->core.by_order, &l->order_answer,
				    &l->order_answer_len);
	}
	journal_day(j, c->close.day, &l->core.day);
}

int journal_put_seal(struct journal *j, const struct agent_append *x, const char *answer,
		     size_t len)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SEAL_PUT);

	journal_bind_int(st, 1, x->command->close.day);
	journal_bind_int(st, 2, (int64_t)x->at.seq);
	journal_bind_blob(st, 3, x->command->fingerprint, AGENT_FINGERPRINT_BYTES);
	(void)sqlite3_bind_text64(st, 4, answer, len, SQLITE_STATIC, SQLITE_UTF8);
	return journal_write(j, st);
}

int journal_put_unanswered(struct journal *j, uint64_t seq, bool is_lost)
{
	sqlite3_stmt *st =
		journal_statement(j, is_lost ? JOURNAL_UNANSWERED_PUT : JOURNAL_UNANSWERED_DROP);

	journal_bind_int(st, 1, (int64_t)seq);
	return journal_write(j, st);
}

bool journal_is_unanswered(struct journal *j, uint64_t seq)
{
	return read_seq(j, JOURNAL_UNANSWERED_GET, (int64_t)seq) != 0;
}

uint64_t journal_next_unanswered(struct journal *j, uint64_t seq)
{
	return read_seq(j, JOURNAL_UNANSWERED_NEXT, (int64_t)seq);
}
