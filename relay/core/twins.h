/* Decides which of two boxes with the same keys has the link. The one that was there first keeps it.
 *
 *   Hello ──> is its run old? ──no──> has another process the link? ──no──> TAKE
 *                  │ yes                    │ yes                            ^
 *                 OLD <── it draws a run ── CHALLENGE that one ── silence ───┘
 *
 * Until TAKE the newcomer gets no message of HQ. If a copy answered one recall, the true shop's journal
 * would be the wrong one. */
#ifndef TRIB_RELAY_TWINS_H
#define TRIB_RELAY_TWINS_H

#include "common/core/run.h"

#define TWINS_PATIENCE_MS 6000u /* more than lies between two heartbeats of a store */

struct twins { /* of one life; zero: nothing is known */
	struct run known; /* the newest that it has claimed */
	uint64_t challenged_ms; /* monotonic; 0: no challenge is open */
};

enum twins_verdict {
	TWINS_TAKE,
	TWINS_CHALLENGE, /* and let the newcomer come again */
	TWINS_OLD, /* show it the Health that claimed `known` */
};

/* Judge the Hello of a new connection. is_linked: an earlier one seems to be open. */
enum twins_verdict twins_judge(struct twins *t, const struct run *newcomer, bool is_linked,
			       uint64_t now_ms);

/* The box that has the link claims this run. False: it is old, and is not the known one now. */
bool twins_claim(struct twins *t, const struct run *r);

/* HQ knows this run. True: it is the known one now. */
bool twins_learn(struct twins *t, const struct run *r);

#endif
