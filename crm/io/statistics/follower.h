/* Follows the books: turns new entries into events and members' figures, and fits the model of risk.
 *
 * The state is in the database; schema/marketing/crm_follower.sql has the diagram and the invariants. This
 * worker only repeats the step, on a connection of its own, so that no other job delays an event. It
 * polls, because a notification would cost HQ's ingest a lock for each commit. */
#ifndef TRIB_CRM_FOLLOWER_H
#define TRIB_CRM_FOLLOWER_H

#include "common/io/metrics.h"
#include "crm/io/crmd.h"

/* Prepare the connection. ERR_FULL. */
int MUST_CHECK follower_create(struct crmd *d);

/* Take the next step now. The first call starts the follower. */
void follower_wake(struct crmd *d);

/* Call this after worker_group_stop(). A fit that is running is abandoned. */
void follower_destroy(void);

/* The first line of the last step's error, or NULL if that step has succeeded. */
const char *follower_trouble(void);

void follower_measure(struct metrics *m);

#endif
