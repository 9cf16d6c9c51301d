/* Checks the business days of the journal, as a part of journal_verify.c's check.
 *
 * A sealed day must get no more entries, and each seal must have the totals of its day's
 * entries. */
#ifndef TRIB_STORE_JOURNAL_VERIFY_DAY_H
#define TRIB_STORE_JOURNAL_VERIFY_DAY_H

#include "store-agent/io/journal/journal_internal.h"

struct verify_days;

/* SQL that makes and drops the temporary tables. v_seal lists the seals among the entries;
 * v_day_fault the entries in a sealed day, and seals that differ from their entries. */
extern const char verify_days_tables_sql[], verify_days_drop_sql[];

/* Start, after the tables were made. Borrows j. Aborts when out of memory. */
struct verify_days *verify_days_start(struct journal *j, const struct agent_identity *id);

/* Take the next entry; `before` is the end of the journal before it. */
void verify_days_take(struct verify_days *v, const struct position *before,
		      const Trib__V1__Entry *e);
void verify_days_finish(struct verify_days *v);

#endif
