/* Runs a complete `trib-relay` inside a fuzz target's process.
 *
 * The target acts as HQ and as two stores, and may send any message in their names. Only the
 * relay's links are replaced: they lead to this module. All other code of the relay is real.
 *
 *   region_begin() ── region_say(), region_hq_says(), ev_run(relay->loop) ... ── region_end() ...
 *
 * region_begin() creates a new spool, sends HQ's roster of the region's stores to the relay, and
 * connects both stores. */
#ifndef TRIB_TESTS_FUZZ_REGION_H
#define TRIB_TESTS_FUZZ_REGION_H

#include "relay/io/relayd.h"
#include "tests/fuzz/messages.h"

#define REGION_STORES 2
#define REGION_MAX_ENTRIES 32

struct host {
	int32_t node;
	char user_id[LINK_USER_ID_BYTES];
	uint8_t secret[SIGN_SECRET_BYTES];
	Trib__V1__Signed *certificate;
	struct position up_start, down_start; /* the streams' first heads */
	/* of the present input */
	struct position up[REGION_MAX_ENTRIES + 1], down;
	size_t n_up;
	uint64_t reported; /* the newest entry that the relay acked */
};

extern struct host hosts[REGION_STORES];
extern struct relayd *relay;
extern uint8_t region_chain[CHAIN_ID_BYTES], region_hq_secret[SIGN_SECRET_BYTES];

void region_begin(void);

/* Stop the relay and start it again from its spool. Aborts if it does not start, or has lost an
 * entry that it acked. Then stop it. */
void region_end(void);

/* Give the relay an envelope from that store, or from HQ. */
void region_say(const struct host *b, const Trib__V1__Envelope *e);
void region_hq_says(const Trib__V1__Envelope *e);

/* relay_links.c calls this with each envelope that the relay sends to a store. */
void region_on_sent(const char *user_id, const Trib__V1__Envelope *e);

#endif
