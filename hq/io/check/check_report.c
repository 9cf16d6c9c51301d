/* Collects the differences that the checks find, and writes values as text. Called by check*.c. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "hq/io/check/check_run.h"

#define PROGRESS_EVERY 16384 /* entries */

/* These compare a log with the position at which the last proof left it. A restore may have made
 * that void. */
static bool is_of_logs(const char *check)
{
	static const char *const checks[] = { "journal", "down_log", "cursor", "booking",
					      "signature" };

	for (size_t i = 0; i < sizeof(checks) / sizeof(checks[0]); i++) {
		if (strcmp(check, checks[i]) == 0)
			return true;
	}
	return false;
}

void check_note_row(struct check_run *c, enum check_table table, uint64_t *hash,
		    const struct pgcursor *row, int col)
{
	c->proof.digests[table] ^= *hash ^ (uint64_t)pgc_int(row, col);
	*hash = (uint64_t)pgc_int(row, col);
}

void check_count_entry(struct check_run *c)
{
	bool is_due = c->n_read++ % PROGRESS_EVERY == 0 || c->n_read == c->n_to_read;

	if (!is_due || !c->reports_progress)
		return;
	printf("%llu %llu\n", (unsigned long long)c->n_read, (unsigned long long)c->n_to_read);
	(void)fflush(stdout); /* a reader that has gone is noticed with the result */
}

void check_differ(struct check_run *c, const char *check, const char *expected, const char *found,
		  const char *cell, ...)
{
	char text[512];
	va_list ap;

	if (c->n_differences++ == 0)
		check_daily_forget(c);
	if (c->goes_on && is_of_logs(check))
		c->full_proof_reason = "logs_differ";
	if (json_array_size(c->differences) >= CHECK_MAX_LISTED)
		return;
	va_start(ap, cell);
	vsnprintf(text, sizeof(text), cell, ap);
	va_end(ap);
	json_array_append_new(c->differences,
			      json_pack("{s:s, s:s, s:s+, s:s+}", "check", check, "cell", text,
					"expected", expected, "", "found", found, ""));
}

static int by_store(const void *key, const void *item)
{
	int32_t a = *(const int32_t *)key, b = ((const struct check_store *)item)->store;

	return a < b ? -1 : a > b;
}

const char *check_code(const struct check_run *c, int32_t store)
{
	const struct check_store *s =
		bsearch(&store, c->stores, c->n_stores, sizeof(*c->stores), by_store);

	return s != NULL ? s->code : "?";
}

const char *check_account_text(const uint8_t id[ACCOUNT_ID_BYTES], char ret[ACCOUNT_TEXT_BYTES])
{
	account_format(id, ret);
	return ret;
}

const char *check_day_text(int32_t day, char ret[16])
{
	time_t seconds = (time_t)day * 86400;
	struct tm tm;

	if (gmtime_r(&seconds, &tm) == NULL || strftime(ret, 16, "%Y-%m-%d", &tm) == 0)
		snprintf(ret, 16, "day %d", day);
	return ret;
}
