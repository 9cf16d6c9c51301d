/* Limits the bytes of batches in flight on a connection, so that urgent messages do not wait long.
 *
 * A connection is one queue: a message arrives only after all that was sent before it. Wants,
 * verdicts and acks are sent at once, and a backlog of batches on a slow network would delay them.
 * So the peer reports how many bytes of batches it has received, and the sender measures how long
 * delivery takes. From this the sender computes `line`, the number of bytes that may be in flight.
 *
 *   sent    ──────────────────────────┬───────────────>  used
 *   there   ────────────┬─────────────┘  under way: at most about `line` bytes
 *                       received
 *
 * Invariants
 *   LW1  A batch has a quarter of `line`, but at least SYNC_BATCH_MIN_BYTES, because each batch
 *        needs a signature. The sender sends it only if it fits into `line`. Only a single item, or
 *        a run of items under one signature, that is larger than a batch may exceed these limits.
 *   LW2  The sender times one batch at a time, from sending it until the peer reports it. `line`
 *        then becomes the bytes that would arrive in SYNC_DRAIN_MS or, if latency is high, in twice
 *        the shortest time measured. With less, the connection would be idle. One measurement at
 *        most halves or doubles `line`.
 *   LW3  `line` grows only if the sender sent enough during the measurement to make use of it.
 *   LW4  The peer also allows a running total of bytes (`granted`). The last batch may exceed it.
 *   LW5  If the peer does not report what it has received, only LW4 applies.
 */
#ifndef TRIB_CORE_SYNC_WINDOW_H
#define TRIB_CORE_SYNC_WINDOW_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define SYNC_BATCH_MAX_BYTES (256u * 1024)
#define SYNC_BATCH_BLIND_BYTES (32u * 1024) /* batch size if the peer reports nothing */
#define SYNC_DRAIN_MS 250
#define SYNC_BATCH_MIN_BYTES 1024u
#define SYNC_LINE_MIN_BYTES 2048u
#define SYNC_LINE_MAX_BYTES (2u << 20)

/* All counts are running totals of one connection, so a lost or repeated message does no harm. */
struct sync_window {
	uint64_t granted; /* bytes that may have been sent */
	uint64_t used; /* bytes that were sent */
	bool is_reported; /* the peer reports what it has received; if not, the rest is unused */
	uint64_t received;
	uint64_t line;
	uint64_t timed_from,
		timed_to; /* `used` before and after the batch that is timed; 0: none */
	uint64_t timed_ms;
	uint64_t shortest_ms; /* 0: none was timed yet */
};

/* Start a connection, on which the peer grants so many bytes at first. */
void sync_window_start(struct sync_window *w, uint64_t granted, bool is_reported);

/* Whether a batch may be sent now. */
bool sync_window_is_open(const struct sync_window *w);

/* How many bytes the next batch may have: more only if its first run of items is larger. */
size_t sync_window_batch_bytes(const struct sync_window *w);

/* A batch was handed to the link. */
void sync_window_sent(struct sync_window *w, size_t bytes, uint64_t now_ms);

/* The peer has received so many bytes of batches. An impossible total is ignored. */
void sync_window_received(struct sync_window *w, uint64_t total, uint64_t now_ms);

static inline void sync_window_credit(struct sync_window *w, uint64_t total)
{
	if (total > w->granted)
		w->granted = total;
}

#endif
