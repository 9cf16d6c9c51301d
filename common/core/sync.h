/* Implements the sender and the receiver of a hash-chained stream: a journal or a down log.
 *
 * Connections lose messages, and senders repeat them. Each side therefore tracks its position in
 * the stream. After a gap, the receiver asks for the missing items again, and buffers nothing. If
 * it receives a duplicate, it repeats its ack. A fork means that the signer has signed two
 * different items for the same position.
 *
 *            sync_out (sender)                           sync_in (receiver)
 *
 *   CLOSED ──open(peer seq)──> OPEN              IN_OPEN ──authentic other history──> IN_FORKED
 *     ^                         │ next() -> send     │
 *     └───────── close ─────────┘ ack / pull         └─ batch -> PERSIST -> persisted -> ack
 *
 *   sender    0 <= acked <= sent <= end          next() sends (sent, end], bounded by bytes
 *   receiver  0 <= durable <= accepted           durable: fsynced; accepted: given out to persist
 *
 * Invariants
 *   Y1  At the sender, acked <= sent <= end. At the receiver, durable.seq <= accepted.seq.
 *   Y2  The receiver's accepted head is the hash of exactly the items 1..accepted.seq.
 *   Y3  The receiver never acks an item above durable.seq. Otherwise a crash could lose an item
 *       that the sender counts as delivered.
 *   Y4  Either a batch extends the accepted chain as a whole, or the receiver keeps nothing of it.
 *   Y5  `accepted` and `durable` advance only by items that were received. No message of a peer can
 *       set them directly.
 *   Y6  After a fork, the receiver accepts no more items of the stream.
 */
#ifndef TRIB_CORE_SYNC_H
#define TRIB_CORE_SYNC_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/chain.h"
#include "common/core/err.h"
#include "common/core/sync_window.h"
#include "wire.pb-c.h"

#define SYNC_BATCH_MAX_ITEMS 4096u

/* A store signs its journal's head at least once in so many bytes. Relays cut batches only at signed
 * heads, and the line behind a relay may be slower than the store's. */
#define SYNC_SIGNED_MAX_BYTES (8u * 1024)
/* The approximate size of a batch that is returned to HQ after a restore. Such batches do not count
 * against a window. */
#define SYNC_BACK_BYTES (32u * 1024)

struct sync_out {
	bool is_open;
	uint64_t end_seq; /* durable here */
	uint64_t sent_seq;
	uint64_t acked_seq; /* durable there */
};

/* Set up a closed sender of a stream that ends at end_seq here. */
void sync_out_init(struct sync_out *s, uint64_t end_seq);

/* The peer is ready and has everything up to peer_seq. ERR_STATE: the peer claims more than there
 * is, so it knows a later state of this stream. The sender then stays closed. */
int MUST_CHECK sync_out_open(struct sync_out *s, uint64_t peer_seq);

/* The link is gone. What the peer has not acked is sent again after the next open. */
void sync_out_close(struct sync_out *s);

/* More items are durable here. end_seq never falls. */
void sync_out_extend(struct sync_out *s, uint64_t end_seq);

/* First seq to send next, or 0 when there is nothing to send. */
uint64_t sync_out_next(const struct sync_out *s);

/* Items up to last_seq were handed to the link. */
void sync_out_sent(struct sync_out *s, uint64_t last_seq);

/* The peer has made everything up to seq durable. Returns false if that is nothing new, or if seq
 * is beyond what was sent: such an ack is false. */
bool sync_out_ack(struct sync_out *s, uint64_t seq);

/* The peer asks to send again from from_seq on. Returns false if from_seq is 0 or beyond what was
 * sent + 1. */
bool sync_out_pull(struct sync_out *s, uint64_t from_seq);

enum sync_verdict {
	SYNC_PERSIST, /* items [skip, n) extend the chain: make them durable */
	SYNC_DUPLICATE, /* we have the same items: ack `durable` again */
	SYNC_GAP, /* items are missing: ask for them from pull_from on */
	SYNC_COMPARE, /* look up our own head at compare_seq, then call sync_in_compared() */
	SYNC_FORK, /* the signer wrote two histories: keep the evidence, stop the stream */
	SYNC_TAMPERED, /* the items are not what was signed: the link peer's fault */
	SYNC_STOPPED, /* the stream forked earlier */
};

struct sync_in {
	bool is_forked;
	struct position durable;
	struct position accepted;
};

/* One batch. The caller has verified the signature of its head (signed_seq, signed_head). */
struct sync_batch {
	uint64_t first_seq;
	const uint8_t *prev_head; /* HEAD_BYTES, as the peer claims */
	size_t n;
	const ProtobufCBinaryData *items;
	uint64_t signed_seq;
	const uint8_t *signed_head; /* HEAD_BYTES */
	/* Space for n heads, or NULL. On SYNC_PERSIST, the head after each item from `skip` on. */
	uint8_t (*heads)[HEAD_BYTES];
};

struct sync_judged {
	enum sync_verdict verdict;
	size_t skip; /* SYNC_PERSIST: we have the first `skip` items already */
	uint64_t pull_from; /* SYNC_GAP */
	uint64_t compare_seq; /* SYNC_COMPARE */
};

/* Set up a receiver that has everything up to `at`. */
void sync_in_init(struct sync_in *s, const struct position *at);

/* Judge one batch. On SYNC_PERSIST, `accepted` has moved to the batch's end. The caller must
 * persist items[skip..n), and then call sync_in_persisted(), or sync_in_reset() if that failed. */
void sync_in_batch(struct sync_in *s, const struct sync_batch *b, struct sync_judged *ret);

/* Judge the batch again after SYNC_COMPARE. own_head is our head at compare_seq, or NULL if
 * we do not keep it. */
enum sync_verdict sync_in_compared(struct sync_in *s, const struct sync_batch *b,
				   const uint8_t *own_head);

/* Everything up to seq is durable; head is the stream's head at seq. */
void sync_in_persisted(struct sync_in *s, uint64_t seq, const uint8_t head[HEAD_BYTES]);

/* Persisting failed: forget what is not durable. */
void sync_in_reset(struct sync_in *s);

#endif
