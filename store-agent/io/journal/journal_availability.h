/* Keeps the refused sales and the agent's uptime, from which the store reports its availability. */
#ifndef TRIB_STORE_JOURNAL_AVAILABILITY_H
#define TRIB_STORE_JOURNAL_AVAILABILITY_H

#include "store-agent/io/journal/journal.h"

#define JOURNAL_OFFLINE_HOLDERS 8 /* as many as a Health may list */

struct journal_uptime {
	int64_t running_ms, offline_ms;
};

/* Sums over the last seven days. */
struct journal_availability {
	int64_t from_ms; /* the full hour at which they begin */
	uint32_t insufficient_here, pin_unavailable;
	struct journal_uptime uptime;
	size_t n_holders;
	struct {
		char store[STORE_CODE_MAX];
		uint32_t refused;
	} holders[JOURNAL_OFFLINE_HOLDERS];
};

/* Note a refused sale, unless that order was refused before. holder may be NULL. ERR_FULL. */
int MUST_CHECK journal_put_refused_sale(struct journal *j, const char *order_no, int64_t wall_ms,
					bool is_for_pin, const char *holder);

/* Add to the present hour, and commit. No transaction may be open. If the clock is confirmed, also
 * delete the rows that no sum needs any more. ERR_FULL. */
int MUST_CHECK journal_add_uptime(struct journal *j, int64_t wall_ms, bool is_clock_confirmed,
				  struct journal_uptime uptime);

void journal_read_availability(struct journal *j, int64_t wall_ms,
			       struct journal_availability *ret);

#endif
