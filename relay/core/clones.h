/* Decides which of two hosts with the same keys gets the store's link.
 *
 * A clone of a host has the same keys, so only their run numbers distinguish the two. The host that
 * was connected first keeps the link. When a duplicate connection arrives, the relay challenges the
 * connected host to draw a new run number, which makes the other host's run old.
 *
 *   Hello ──> is its run old? ──no──> has another process the link? ──no──> TAKE
 *                  │ yes                    │ yes                            ^
 *                 OLD <── it draws a run ── CHALLENGE that one ── timeout ───┘
 *
 * Until the verdict is TAKE, the new connection gets no message of HQ. If a clone answered even one
 * recall, HQ would book the clone's journal, and the real host's journal would become the fork. */
#ifndef TRIB_RELAY_CLONES_H
#define TRIB_RELAY_CLONES_H

#include "common/core/run.h"

#define CLONES_PATIENCE_MS 6000u /* longer than the time between two heartbeats of a store */

struct clones { /* of one incarnation; zero: nothing is known */
	struct run known; /* the newest that it has claimed */
	uint64_t challenged_ms; /* monotonic; 0: no challenge is open */
};

enum clones_verdict {
	CLONES_TAKE,
	CLONES_CHALLENGE, /* challenge the connected host; the new one must retry */
	CLONES_OLD, /* send it the Health that claimed `known`, as proof */
};

/* Judge the Hello of a new connection. is_linked: an earlier one seems to be open. */
enum clones_verdict clones_judge(struct clones *t, const struct run *duplicate, bool is_linked,
				 uint64_t now_ms);

/* The connected host claims this run. Returns false, and changes nothing, if the run is old. */
bool clones_claim(struct clones *t, const struct run *r);

/* HQ reports this run. Returns true if it has replaced `known`. */
bool clones_learn(struct clones *t, const struct run *r);

#endif
