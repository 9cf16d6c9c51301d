/* Keeps the spool: the SQLite database with the items that stores and HQ sent through this relay.
 *
 * All writes of one turn of the loop are one transaction, which ends with spool_commit(). Reads see
 * these writes at once. If the disk is full, the transaction is rolled back and the relay
 * continues. Every other database error ends the process. That loses only uncommitted writes, which
 * the relay has not acked, and a restart opens the spool again. */
#ifndef TRIB_RELAY_SPOOL_H
#define TRIB_RELAY_SPOOL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/arena.h"
#include "common/core/chain.h"
#include "common/core/err.h"
#include "common/core/sync.h"
#include "common/io/config/daemon_paths.h"
#include "wire.pb-c.h"

#define SPOOL_WHY_BYTES 4608

struct spool;

/* One stream's bounds. The caller owns it; the functions below update it. */
struct spool_stream {
	int64_t no;
	struct position base;
	struct position end; /* uncommitted items included */
	bool is_forked;
};

/* Open or create dir/spool.db. While it is open, no second relay can use the same folder.
 * ERR_EXISTS: another process has it. ERR_INVALID: not a spool, or more than one version ahead; or
 * more than one behind, if the program is on trial and may be rolled back. ERR_IO.
 * why: SPOOL_WHY_BYTES, one sentence. */
int MUST_CHECK spool_open(const char *dir, bool is_on_trial, struct spool **ret, char *why);
void spool_close(struct spool *sp);

/* Shrink dir/spool.db. Another program's VACUUM would write no checksums. Errors of spool_open(). */
int MUST_CHECK spool_compact(const char *dir, char *why);

/* For page_scan.h. */
struct sqlite3 *spool_database(struct spool *sp);

/* Something was written since the last commit. */
bool spool_is_dirty(const struct spool *sp);

/* Make a write that changes nothing, so that the next commit shows whether the disk takes one. */
void spool_touch(struct spool *sp);

/* Make the turn's writes durable. ERR_FULL: the disk is full, all of them are undone; load the
 * streams again. 0 when there was nothing to do. */
int MUST_CHECK spool_commit(struct spool *sp);

/* ---- stores ---- */

struct spool_store {
	int32_t node;
	uint32_t incarnation;
	uint64_t booked_seq;
	const uint8_t *certificate; /* Signed; borrowed for the call */
	size_t certificate_len;
};

/* Calls fn for each store in order. fn must not use the spool. */
void spool_each_store(struct spool *sp, void (*fn)(void *ctx, const struct spool_store *s),
		      void *ctx);

/* Remember a store's certificate; known ones are left as they are. */
void spool_add_store(struct spool *sp, int32_t node, uint32_t incarnation, const void *certificate,
		     size_t len);

/* Keep a store's newest BookedAck, as the Signed bytes that came. */
void spool_keep_booked(struct spool *sp, int32_t node, uint32_t incarnation, uint64_t seq,
		       const void *booked, size_t len);

/* Copy the newest BookedAck into the arena. ERR_NOT_FOUND. ERR_FULL: the arena has no space. */
int MUST_CHECK spool_booked(struct spool *sp, int32_t node, uint32_t incarnation, struct arena *a,
			    ProtobufCBinaryData *ret);

/* Keep the roster as Signed bytes, replacing the one before; or copy it into the arena. */
void spool_keep_roster(struct spool *sp, uint64_t version, const void *roster, size_t len);
int MUST_CHECK spool_roster(struct spool *sp, struct arena *a, ProtobufCBinaryData *ret);

/* ---- streams: spool_stream.c ---- */

/* Load a stream's bounds. A new stream starts empty: at seq 0, with `seed` as its head. */
void spool_stream_load(struct spool *sp, int direction, int32_t node, uint32_t incarnation,
		       const uint8_t seed[HEAD_BYTES], struct spool_stream *ret);

/* Append items[skip..n), which follow st->end, with the signed head (Signed bytes) at the last. */
void spool_append(struct spool *sp, struct spool_stream *st, const struct sync_batch *b,
		  size_t skip, const void *signed_head, size_t len);

/* Start the stream again, empty, at `at`. Items above that position are set aside (left_item). */
void spool_rebase(struct spool *sp, struct spool_stream *st, const struct position *at,
		  int64_t wall_ms);

/* Delete the items up to `to`, which becomes the stream's base. It must be a position of the stream
 * before its end. SQLite reuses the freed pages, but the file does not shrink. */
void spool_prune(struct spool *sp, struct spool_stream *st, const struct position *to);

/* Mark the stream as forked, and keep the batch that proves it: at most 64 for each stream. */
void spool_keep_evidence(struct spool *sp, struct spool_stream *st, const void *batch, size_t len,
			 int64_t wall_ms);

/* Head after seq. ERR_NOT_FOUND outside [base, end]. */
int MUST_CHECK spool_head(struct spool *sp, const struct spool_stream *st, uint64_t seq,
			  uint8_t ret_head[HEAD_BYTES]);

/* A run of items that ends at a signed head. */
struct spool_run {
	uint64_t first_seq;
	uint64_t last_seq;
	uint8_t prev_head[HEAD_BYTES];
	size_t n;
	ProtobufCBinaryData *items; /* in the arena, as all data here */
	size_t bytes; /* of all items */
	ProtobufCBinaryData signed_head; /* Signed bytes at last_seq */
};

/* Read one batch: as many items from from_seq on as max_bytes allow, at most up to last_seq, and
 * ending at a signed head. If none comes so early, the batch is longer, up to the first one.
 * ERR_NOT_FOUND: from_seq is not in the spool, or no signed head follows within a batch's bounds.
 * ERR_FULL: the arena has no space. */
int MUST_CHECK spool_read(struct spool *sp, const struct spool_stream *st, uint64_t from_seq,
			  uint64_t last_seq, size_t max_bytes, struct arena *a,
			  struct spool_run *ret);

struct spool_item {
	struct position at; /* the item's seq, and the head after it */
	ProtobufCBinaryData item;
};

/* Read the items after after_seq into the arena, wherever signed heads are. Stops after `max`
 * items, or once they have more than SYNC_BATCH_MAX_BYTES together. Returns how many were read. */
size_t spool_items(struct spool *sp, const struct spool_stream *st, uint64_t after_seq, size_t max,
		   struct arena *a, struct spool_item *ret);

#endif
