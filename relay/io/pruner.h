/* Deletes old items from the spool, as far as the core allows (R9 of relay.h).
 *
 *   HQ's backup report ──> pass over all stores ── a step, a pause, a step ──> end
 *
 * Invariants
 *   PN1 Each step is a transaction of its own, and reads about PRUNER_STEP_ITEMS items at most. It
 *       moves a stream's base together with the deletion, so a crash leaves nothing to repair.
 *   PN2 An item is deleted only after the region view has counted it, or if the view will never
 *       count it (V4 of region.h).
 *   PN3 Nothing is deleted while this version may be rolled back. The previous release may need
 *       what this one would delete. */
#ifndef TRIB_RELAY_PRUNER_H
#define TRIB_RELAY_PRUNER_H

#include <ev.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"
#include "wire.pb-c.h"

#define PRUNER_STEP_ITEMS 512u

struct relayd;

enum pruner_obstacle { /* why nothing is deleted */
	PRUNER_OBSTACLE_NONE,
	PRUNER_OBSTACLE_HQ_OFFLINE,
	PRUNER_OBSTACLE_NO_BACKUP,
	PRUNER_OBSTACLE_CLOCK_DISPUTED,
	PRUNER_OBSTACLE_ON_TRIAL,
};

struct pruner {
	ev_timer timer;
	int64_t verified_ms; /* of the backup that HQ has reported on this connection; 0: none */
	size_t at; /* index of the peer that the pass is at */
	bool is_due; /* another pass must follow this one */
	uint64_t n_deleted; /* in this pass */
};

void pruner_init(struct relayd *d);
void pruner_finish(struct relayd *d);

/* Verify HQ's BackupReport, pass it to the core, and begin a pass. Uses the reader's arena.
 * ERR_SIGNATURE, ERR_INVALID. ERR_VERSION: it is of an earlier epoch than our roster. */
int MUST_CHECK pruner_take_report(struct relayd *d, const Trib__V1__Signed *m);

/* More may have become prunable: begin a pass soon, if HQ has reported a backup. */
void pruner_wake(struct relayd *d);

/* If several obstacles apply, returns the first of them. */
enum pruner_obstacle pruner_find_obstacle(const struct relayd *d);

/* Whether a journal in the spool begins with an entry that is older than keep_days. */
bool pruner_has_old_entries(struct relayd *d);

#endif
