/* Sums the entries of one business day in small steps, for the day's close (day_close.h).
 *
 *   start ──> step ... step ──> all of the day that is durable is in the sum ──> finish
 *               ^        │
 *               └────────┘ the day goes on
 *
 * Tills may add entries to the day while it is summed. Each step therefore takes as many entries as
 * were added since the last step, and some more. So the sum catches up, however busy the tills
 * are. */
#ifndef TRIB_STORE_DAY_RUN_H
#define TRIB_STORE_DAY_RUN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/ids.h"
#include "store-agent/core/agent_command.h"
#include "store-agent/io/journal/journal.h"
#include "store-agent/io/json_writer.h"

#define DAY_RUN_MAX_ROWS 1000

struct day_run;

/* Borrows j, and id until it is finished. Aborts when out of memory. */
struct day_run *day_run_start(struct journal *j, const struct agent_identity *id, int32_t day);

/* Before the first step: begin with these entries of earlier incarnations. Borrows the list, which
 * may be NULL. */
void day_run_include(struct day_run *r, const struct history_day *history);

/* Before the first step: the result is to have all orders, so that they can be compared with a list. */
void day_run_keep_orders(struct day_run *r);

/* Before the first step: also call `visit` for each entry that is summed. It is borrowed for the call. */
void day_run_visit(struct day_run *r, void (*visit)(void *ctx, const Trib__V1__Entry *e),
		   void *ctx);

/* Sum about n more entries. True: the day's entries are all summed, or summing failed. Call this
 * outside of a transaction, so that no summed entry can be rolled back. */
bool day_run_step(struct day_run *r, size_t n);

/* The result so far; it is valid until day_run_finish. Its sum is NULL if an entry can't be
 * summed. */
const struct agent_day_sum *day_run_sum(const struct day_run *r);

/* The day's first orders and cancels, as the items of a JSON array; *ret_has_more: there are more
 * than DAY_RUN_MAX_ROWS. */
const struct json_writer *day_run_rows(const struct day_run *r, bool *ret_has_more);

void day_run_finish(struct day_run *r);

#endif
