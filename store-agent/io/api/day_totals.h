/* Adds up a business day for the counter's managers, by tender and by employee, and writes the answer
 * to GET /v1/days/{day}. day_close.h reads the day's entries for it. */
#ifndef TRIB_STORE_DAY_TOTALS_H
#define TRIB_STORE_DAY_TOTALS_H

#include "store-agent/io/api/answer.h"

struct day_sum;
struct day_totals;

/* For free(). is_complete: the host has all entries that earlier incarnations wrote on that day. Aborts
 * when out of memory. */
struct day_totals *day_totals_create(struct store *s, int32_t day, bool is_complete);

/* Add an entry that fold_entry() has accepted. `totals` is a struct day_totals. */
void day_totals_add(void *totals, const Trib__V1__Entry *e);

/* Write the answer into w (cleared first). `sum` must be of the same entries. ERR_FULL: its totals
 * do not fit into memory. */
int MUST_CHECK day_totals_answer(struct store *s, const struct day_totals *t, struct day_sum *sum,
				 struct json_writer *w);

#endif
