/* Detects clones: hosts that run a copy of the same journal, even while both have the same entries.
 *
 * Each journal stores a run number: a counter and a random id. The host generates ("draws") the
 * next run when it starts, and when the relay challenges it. After a journal was copied, the two
 * copies draw different runs. run_is_old() compares two runs.
 *
 *   (6, a) ──> (7, b) ──> (8, c)      the original journal
 *     └──────> (7, x)                 a copy that was made during run 6
 *
 * Invariants
 *   N1  At its start, a host draws a new run only if a relay has welcomed its current run.
 *       Otherwise a copy could overtake the original merely by restarting while offline.
 *   N2  A host writes a run to its disk before it sends the run to any other node.
 *   N3  No run of a journal makes a later run of the same journal old. So if a host receives a
 *       signed run that makes its own run old, this proves that another copy of the journal exists.
 */
#ifndef TRIB_CORE_RUN_H
#define TRIB_CORE_RUN_H

#include <stdbool.h>
#include <stdint.h>

#include "wire.pb-c.h"

#define RUN_NAME_MAX 48

struct run { /* as the message Run */
	uint64_t counter; /* 0: there is no run */
	uint64_t id, last_id, process, machine;
	char name[RUN_NAME_MAX + 1], clone[RUN_NAME_MAX + 1];
};

/* Convert a validated message to a run. NULL gives "no run". */
struct run run_read(const Trib__V1__Run *m);

/* Convert a run to a message, which borrows the names from r. */
Trib__V1__Run run_message(const struct run *r);

/* Go on to the next run, whose id is a random number. */
void run_draw(struct run *r, uint64_t id);

/* True if r is neither `known` nor a possible successor of it. False if either is "no run". */
bool run_is_old(const struct run *r, const struct run *known);

/* Whether this can name a host: letters, digits, '-' and '_', so that it is safe in any text. */
bool run_is_name(const char *text);

#endif
