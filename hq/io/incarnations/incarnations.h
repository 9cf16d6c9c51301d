/* Fences incarnations, and releases the value that they held.
 *
 *   active ──incarnations_fence──> ending ──its last entry is booked──> ended ──┐
 *                                    └── incarnations_release, by a user ───────┴──> the pool
 *
 * The value of a fenced incarnation is stranded, because its host may have spent some of it in
 * entries that HQ has not booked. HQ moves the value to the pool when the incarnation has ended and
 * its host has not announced a next one, or when a user orders the release. A revoked incarnation
 * never ends, so it needs that order. Each of these decisions is an entry of HQ's journal. */
#ifndef TRIB_HQ_INCARNATIONS_H
#define TRIB_HQ_INCARNATIONS_H

#include "hq/io/down/own_entries.h"
#include "hq/io/hqd.h"

/* ---- fence.c ---- */

struct fence {
	struct hq_stream *incarnation; /* the store's newest, unless it is only revoked */
	const struct hq_stream
		*successor_store; /* close the store too: its accounts' new home; or NULL */
	const char *reason;
	/* Also lock its host out, unless the incarnation has ended. The host is not notified. */
	bool is_revoked;
	/* The signing key to which the next incarnation is promised; or NULL. */
	const uint8_t *successor;
	/* Its host was only damaged, and takes its queued orders and shifts into the next incarnation. */
	bool is_repaired;
	/* No user decides this. ERR_STATE if a user has ended the incarnation meanwhile. */
	bool is_unattended;
	/* This carries out a stored revocation. It fails if that is no longer stored. */
	bool was_stored;
};

/* In one transaction: fence the incarnation at its booked position (unless it has ended before),
 * notify its host, and close the store if f names a successor store. Copies f, but borrows its
 * texts until done(), which is called as book_op.done is. ERR_STATE: the store is closed or has a
 * newer incarnation, or the successor store has no host. */
void incarnations_fence(struct hqd *h, const struct fence *f,
			void (*done)(void *ctx, int err, const char *message), void *ctx);

/* Parts of that transaction. The first adds the entry `fenced`, the second all that closes the
 * store. */
void incarnations_add_fenced(const struct fence *f, struct own_entries *own);
void incarnations_add_close(const struct fence *f, struct own_entries *own, struct down_op *op);

/* ---- revocations.c ---- */

/* Store the revocation f, because HQ may not decide now (MD7). If means_newest, HQ will revoke the
 * store's newest incarnation that was enrolled before now, which a restore may have lost. Borrows
 * f's reason until done(), which is called as book_op.done is. */
void incarnations_store_revocation(struct hqd *h, const struct fence *f, bool means_newest,
				   void (*done)(void *ctx, int err, const char *message),
				   void *ctx);

/* Carry out the stored revocations. Call it whenever HQ may decide again. */
void incarnations_revoke_stored(struct hqd *h);

/* ---- requests.c ---- */

/* For hq_up.incarnation_asked. */
void incarnations_on_request(struct hqd *h, ProtobufCBinaryData bytes, incarnation_answered *done,
			     void *ctx);

/* ---- release.c ---- */

/* Record a user's order to release the stranded value of an incarnation; with incarnation 0, of all
 * the store's incarnations. Copies the reason. done() is called when the order is committed. The
 * value then moves in steps. */
void incarnations_release(struct hqd *h, int32_t node, uint32_t incarnation, const char *reason,
			  void (*done)(void *ctx, int err, const char *message), void *ctx);

/* Release what is due. Call it whenever the books were opened, or more may have become due. */
void incarnations_release_due(struct hqd *h);

#endif
