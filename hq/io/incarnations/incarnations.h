/* Ends the lives of stores, and releases what they held. Each decision is an entry of HQ's journal.
 *
 *   active ──incarnations_fence──> ending ──its last entry is booked──> ended ──┐
 *                                    └── incarnations_release, by a person ─────┴──> the pool */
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
	bool is_revoked; /* shut its box out, unless the life has ended; the box is told nothing */
	const uint8_t *successor; /* the signing key that is promised the next life; NULL: none is */
	bool is_unattended; /* no person decides: ERR_STATE if one has ended the life meanwhile */
};

/* In one transaction: end the life at its booked position, unless it has ended before, tell its box, and
 * close the store if it has an heir. Copies f, but borrows its texts until done(), which is called as
 * book_op.done is. ERR_STATE: the store is closed or has a newer life, or the heir has no box. */
void incarnations_fence(struct hqd *h, const struct fence *f,
			void (*done)(void *ctx, int err, const char *message), void *ctx);

/* Parts of that transaction: the entry *fenced*; all that closes the store. */
void incarnations_add_fenced(const struct fence *f, struct own_entries *own);
void incarnations_add_close(const struct fence *f, struct own_entries *own, struct down_op *op);

/* ---- requests.c ---- */

/* For hq_up.incarnation_asked. */
void incarnations_on_request(struct hqd *h, ProtobufCBinaryData bytes, incarnation_answered *done,
			     void *ctx);

/* ---- release.c ---- */

/* Note that a person releases what is stranded of a store's life, or with incarnation 0 of all its lives.
 * Copies the reason. done() is called when that is committed; the value then follows in steps. */
void incarnations_release(struct hqd *h, int32_t node, uint32_t incarnation, const char *reason,
			  void (*done)(void *ctx, int err, const char *message), void *ctx);

/* Release what is due. Call it whenever the books were opened, or more may have become due. */
void incarnations_release_due(struct hqd *h);

#endif
