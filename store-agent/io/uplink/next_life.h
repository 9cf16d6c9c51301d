/* Asks HQ for the next life, if the journal is old or copied, or only carries a branch (branch.h).
 *
 *   ask ──> HQ waits, or waits for a person ──> it has fenced this life ──> send, probe ──> certificate
 *
 * Such a box says no Hello, so it takes no twin's link. It only does so to send what continues HQ's
 * history. Every question is complete in itself, so either side may restart at any time. */
#ifndef TRIB_STORE_NEXT_LIFE_H
#define TRIB_STORE_NEXT_LIFE_H

#include <ev.h>

#include "common/io/keys.h"
#include "store-agent/core/branch.h"

struct store;

struct next_life {
	ev_timer timer;
	bool has_keys;
	uint8_t sign_pub[SIGN_KEY_BYTES], curve_pub[CURVE_KEY_BYTES];
	unsigned n_unanswered; /* seconds on this connection */
	Trib__V1__LifeState state; /* as HQ said last */
	struct branch_search search;
	enum branch_step step; /* once HQ has agreed */
	bool is_complete; /* close the daemon, and open it again */
};

/* Start asking if the core says so. Call it after the start, and after each message of the relay. */
void next_life_review(struct store *s);
void next_life_close(struct store *s);

/* A connection is up. False: say no Hello on it. */
bool next_life_linked(struct store *s);

/* Whether HQ waits for the entries that continue its history. */
bool next_life_wants_rest(const struct store *s);

/* False: HQ did not sign it for us. */
bool next_life_on_reply(struct store *s, const Trib__V1__EnrollReply *m);

#endif
