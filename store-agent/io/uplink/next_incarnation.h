/* Asks HQ for the host's next incarnation, if the host cannot continue its journal.
 *
 * That is so if the journal was restored, cloned or salvaged (journal_salvage.h), or if it only
 * carries a branch (branch.h).
 *
 *   ask ──> HQ waits, maybe for an operator ──> HQ fences this one ──> send, probe ──> certificate
 *
 * A restored or cloned host sends no Hello, so that it does not take the link from the other host.
 * It sends a Hello only to deliver entries that continue the journal that HQ has booked. Each
 * request is complete in itself, so either side may restart at any time. */
#ifndef TRIB_STORE_NEXT_INCARNATION_H
#define TRIB_STORE_NEXT_INCARNATION_H

#include <ev.h>

#include "common/io/keys.h"
#include "store-agent/core/branch.h"

struct store;

struct next_incarnation {
	ev_timer timer;
	bool has_keys;
	uint8_t sign_pub[SIGN_KEY_BYTES], curve_pub[CURVE_KEY_BYTES];
	unsigned n_unanswered; /* seconds on this connection */
	Trib__V1__IncarnationState state; /* as HQ said last */
	struct branch_search search;
	enum branch_step step; /* once HQ has agreed */
	bool is_complete; /* close the daemon, and open it again */
};

/* Start asking HQ if the core needs the next incarnation. Call this after the start, and after each
 * message of the relay. */
void next_incarnation_review(struct store *s);
void next_incarnation_close(struct store *s);

/* Call this when a connection is up. False: do not send a Hello on it. */
bool next_incarnation_linked(struct store *s);

/* Whether HQ waits for our entries that continue the journal that it has booked. */
bool next_incarnation_wants_rest(const struct store *s);

/* Handle HQ's reply to our request. False: HQ did not sign the reply for this host. */
bool next_incarnation_on_reply(struct store *s, const Trib__V1__EnrollReply *m);

#endif
