/* Runs HQ's links to the relays: one ZeroMQ ROUTER socket with CURVE, on which each relay is one
 * peer.
 *
 *   GONE ──hello verified──> UP ──present──> a stream is open in both directions
 *     ^                       │
 *     └───────────────────────┘ no message for 20 s, a newer connection, or a protocol violation
 *
 * Invariants
 *   L1  HQ identifies a peer by its CURVE key, never by a field of a message. Otherwise one relay
 *       could act as another.
 *   L2  HQ sends an ack only after the commit that the ack reports. Otherwise a crash could lose
 *       entries that HQ has acknowledged.
 *   L3  HQ sends at most one ack for each store in 10 ms.
 *   L4  Of the data that a relay has sent, at most its window plus one batch is not yet booked.
 *       This bounds HQ's memory. The batches of a store that ingest has set apart do not count
 *       against the window, so that they do not delay the region's other stores. At most
 *       PARKED_MAX_BYTES of those wait for each store.
 *   L5  HQ accepts a store's journal from any relay, because a former relay may have the only copy
 *       of some entries. All other messages from and to a store go only through its own relay. */
#ifndef TRIB_HQ_RELAYS_H
#define TRIB_HQ_RELAYS_H

#include "hq/io/hqd.h"

/* Listen for relays, and for hosts that enrol. */
int MUST_CHECK relays_create(struct hqd *h);
void relays_destroy(struct hqd *h);

/* A group is in the books: send acks to its stores' relays, give credit back, and free the batches.
 * Must be called before the group's memory is used again. g is NULL if they were dropped. */
void relays_booked(struct hqd *h, const struct ingest_group *g, struct ingest_batch *released);

/* The state was read again, and everything in flight was dropped. Report to the relays where the
 * books end, so that they send again from there. */
void relays_reset(struct hqd *h);

/* An entry of s has left the quarantine: notify its host. */
void relays_repaired(struct hq_stream *s);

/* See hq_up.stream_is_apart. */
void relays_apart(struct hqd *h, uint32_t stream, bool is_stopped);

/* The region's set of certificates changed: send its relay the roster. */
void relays_roster_changed(struct hqd *h, int32_t region);

/* Call this after a change of users or stores was committed. Each relay that it concerns soon gets
 * a new directory. */
void relays_directory_changed(struct hqd *h);

/* True if a relay has reported more of the down log than HQ has, and has yet to hand back what comes next. */
bool relays_is_answer_due(const struct hq_stream *s);

/* True unless HQ knows that r has no abandoned branch of the stream's down log (MD12). */
bool relays_may_have_branch(const struct hq_stream *s, const struct hq_region *r);

/* The database says that the stream's store is in this region. Sends nothing. */
void relays_move_stream(struct hqd *h, struct hq_stream *s, int32_t region);

struct relays_health_counts { /* of the stores' health reports, since the start */
	uint64_t verified, refused;
	uint64_t skipped; /* a newer one arrived while it waited for the thread */
};

struct relays_health_counts relays_count_health(void);

/* See hq_up.down_extended. */
void relays_down_extended(struct hqd *h, struct hq_stream *s, const struct down_fresh *first);

/* Pack a message and send it to the region's relay. ERR_AGAIN: its queue is full. ERR_NOT_FOUND: it
 * is not connected. ERR_FULL: the message is too long. */
int MUST_CHECK relays_send(struct hq_region *r, const Trib__V1__Envelope *e);

/* Log a refusal, and send it to the relay. It is for the stream s or, where s is NULL, for the
 * link. detail may be NULL. */
void relays_refuse(struct hq_region *r, const struct hq_stream *s, const char *code,
		   const char *detail);

/* Call this when the state was read for the first time. It notes which relays must report what they
 * have. A relay that was never linked has nothing. */
void relays_await(struct hqd *h);

/* How many relays have not reported yet. */
unsigned relays_count_awaited(const struct hqd *h);

/* Call this when HQ's state includes all that has come back. It sends the questions and rosters
 * that are due. Returns how many relays have not reported yet. */
unsigned relays_ask(struct hqd *h);

#define RELAYS_RANGE_BYTES 48

/* Get the seqs that a restored database lacks of s, and that no relay can deliver, so that only the
 * host has them. Each range is a text such as "5-40", or "-" if it is empty. False: both are empty. */
bool relays_find_missing(const struct hqd *h, const struct hq_stream *s,
			 char ret_entries[RELAYS_RANGE_BYTES],
			 char ret_messages[RELAYS_RANGE_BYTES]);

/* Free the window space of entries that are waiting (G17), because further batches may bring what
 * they wait for. */
void relays_park_waiting(struct hqd *h);

#endif
