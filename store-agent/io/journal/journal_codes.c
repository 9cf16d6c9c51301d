/* Counts what member codes have paid in this store (MC3); called by journal_append.c and
 * api/requests.c. */
#include "store-agent/io/journal/journal_internal.h"

#define KEPT_DAYS \
	30 /* longer than a clock is wrong, and shorter than a code's time takes to repeat */

void journal_load_code_use(struct journal *j, uint32_t code_time, int32_t today)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_CODE_USE_SUM);
	struct agent_code_use *use = &j->loaded.core.code;

	journal_bind_blob(st, 1, j->loaded.core.has_account ? j->account.id : j->named,
			  ACCOUNT_ID_BYTES);
	journal_bind_int(st, 2, code_time);
	journal_bind_int(st, 3, today);
	if (!journal_row(j, st))
		return;
	use->is_used = sqlite3_column_int(st, 0) != 0;
	use->paid_today = sqlite3_column_int64(st, 1);
	journal_reset(st);
}

int journal_put_code_use(struct journal *j, const struct agent_command *c, const uint8_t *account,
			 int64_t wall_ms, int64_t amount)
{
	int32_t today = agent_calendar_day(wall_ms, c->utc_offset_min);
	sqlite3_stmt *st = journal_statement(j, JOURNAL_CODE_USE_FORGET);
	int r;

	journal_bind_int(st, 1, today - KEPT_DAYS);
	r = journal_write(j, st);
	if (r < 0)
		return r;
	st = journal_statement(j, JOURNAL_CODE_USE_PUT);
	journal_bind_blob(st, 1, account, ACCOUNT_ID_BYTES);
	journal_bind_int(st, 2, c->code.time);
	journal_bind_int(st, 3, today);
	journal_bind_int(st, 4, amount);
	return journal_write(j, st);
}
