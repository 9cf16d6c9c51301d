/* Decides when a shop asks headquarters where its relay is.
 *
 * A shop cannot tell a relay that is away for a moment from one that was replaced, or that serves it
 * no more. So it asks whenever it is not served: soon at first, then less often. It also asks once
 * an hour while all seems well, since a relay that is no longer its own may keep that from it. */
#ifndef TRIB_STORE_SEEK_H
#define TRIB_STORE_SEEK_H

#include <stdbool.h>
#include <stdint.h>

#define SEEK_LOOK_MS 1000u /* between two calls of seek_is_due() */
#define SEEK_UNLINKED_MS 2000u /* until the first question, without a link */
#define SEEK_UNBOOKED_MS 10000u /* the same with a link over which nothing gets booked */
#define SEEK_PAUSE_MAX_MS 30000u
#define SEEK_ROUTINE_MS 3600000u

struct seek {
	uint64_t served_ms, asked_ms; /* the last time of each; monotonic */
	uint64_t booked_seq; /* at the last look */
};

struct seek_look {
	uint64_t now_ms;
	bool is_linked;
	uint64_t stored_seq, booked_seq;
};

/* Begin, or begin anew with another relay. */
void seek_init(struct seek *k, uint64_t now_ms);

/* True: ask now. */
bool seek_is_due(struct seek *k, const struct seek_look *l);

#endif
