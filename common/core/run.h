/* Run numbers tell a journal from its copies, even while both have the same entries.
 *
 *   (6, a) ──> (7, b) ──> (8, c)      the box draws the next one at its start, and when it is challenged
 *     └──────> (7, x)                 a copy that was made during run 6
 *
 * Invariants
 *   N1  a box draws at its start only if its run was welcomed, so restarts without a line overtake nobody
 *   N2  a run is on the box's disk before anybody hears of it
 *   N3  no run of a journal makes a later one of the same journal old. So whoever shows a box a signed
 *       run that makes its own one old has proved that there is another journal */
#ifndef TRIB_CORE_RUN_H
#define TRIB_CORE_RUN_H

#include <stdbool.h>
#include <stdint.h>

#include "wire.pb-c.h"

#define RUN_NAME_MAX 48

struct run { /* as the message Run */
	uint64_t counter; /* 0: there is no run */
	uint64_t id, last_id, process, machine;
	char name[RUN_NAME_MAX + 1], twin[RUN_NAME_MAX + 1];
};

/* What a sound message says; NULL gives no run. */
struct run run_read(const Trib__V1__Run *m);

/* The message, which borrows the names. */
Trib__V1__Run run_message(const struct run *r);

/* Go on to the next run, whose id is a random number. */
void run_draw(struct run *r, uint64_t id);

/* Whether r cannot be `known` or come after it. False if either is no run. */
bool run_is_old(const struct run *r, const struct run *known);

/* Whether this can name a box: letters, digits, '-' and '_', so that it is safe in any text. */
bool run_is_name(const char *text);

#endif
