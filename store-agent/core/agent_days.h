/* Decides to which business day an entry belongs, and tracks which days are sealed.
 *
 *   the clock's day ──sealed?──> the next day that is not
 *
 * A business day begins cutoff_min after local midnight. If the clock was days ahead, the entries
 * that it dated stay on the days that it showed. When the clock is corrected, new entries get the
 * correct business day again, unless that day was sealed meanwhile. A day that was begun too early
 * gets more entries when it really comes. */
#ifndef TRIB_AGENT_DAYS_H
#define TRIB_AGENT_DAYS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define AGENT_DAYS_FIRST 0 /* the days that an entry may have: 1970 to 2100 */
#define AGENT_DAYS_END 47482

/* Any day may be sealed, also far ahead: a clock that was a year ahead for months sealed each of
 * them. So we keep a bit for every day there can be, which takes 6 KiB. */
struct agent_days {
	int32_t last; /* of the last entry; INT32_MIN: there is none */
	uint64_t sealed[(AGENT_DAYS_END - AGENT_DAYS_FIRST + 63) / 64];
};

/* Start from the day of the last entry, without any sealed day. */
void agent_days_init(struct agent_days *d, int32_t last);

/* Note that the day was sealed. It must lie between the two bounds. */
void agent_days_seal(struct agent_days *d, int32_t day);

/* Whether entries can have that day. */
bool agent_days_can_be(int32_t day);

/* The day, or the first one after it that was not sealed. */
int32_t agent_days_open(const struct agent_days *d, int32_t day);

#endif
