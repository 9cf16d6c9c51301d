/* Remembers which connection sent each enrolment request that the relay forwards to HQ.
 *
 * The request gets a ticket number, which HQ repeats in its answer. By that number the relay finds
 * the connection to which the answer goes. Tickets also limit the requests per second.
 *
 * Tickets are only in memory, because a host that gets no answer asks again. */
#ifndef TRIB_RELAY_TICKETS_H
#define TRIB_RELAY_TICKETS_H

#include <stdbool.h>
#include <stdint.h>

#include "common/core/err.h"

#define TICKETS_MAX 64u
#define TICKET_LIFETIME_MS 30000u
#define TICKET_ROUTE_BYTES 32u
#define ENROLL_PER_SECOND 20u

struct ticket {
	uint64_t no; /* 0: free */
	uint64_t until_ms;
	uint8_t route[TICKET_ROUTE_BYTES]; /* the caller's, opaque */
};

struct tickets {
	uint64_t last_no;
	uint64_t second_ms; /* when the running second began */
	unsigned taken; /* requests in it */
	struct ticket list[TICKETS_MAX];
};

/* Choose first_no at random: so the tickets differ from those before a restart of the relay. */
void tickets_init(struct tickets *t, uint64_t first_no);

/* Open a ticket for one request, whose route is copied. ERR_AGAIN: over ENROLL_PER_SECOND.
 * ERR_FULL: too many requests are under way. */
int MUST_CHECK tickets_open(struct tickets *t, uint64_t now_ms,
			    const uint8_t route[TICKET_ROUTE_BYTES], uint64_t *ret_no);

/* Close a ticket whose answer has come; returns its route. ERR_NOT_FOUND: unknown or expired. */
int MUST_CHECK tickets_close(struct tickets *t, uint64_t now_ms, uint64_t no,
			     uint8_t ret_route[TICKET_ROUTE_BYTES]);

#endif
