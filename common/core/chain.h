/* Computes the hash chain over the items of a stream (a journal or a down log).
 *
 * Each head depends on all items before it. So a signature on one head covers the whole stream up
 * to there, and a changed, missing or reordered item gives a different head.
 *
 *   certificate ──seed──> head(0) ──item 1──> head(1) ──item 2──> head(2) …
 *
 *   head(n) = BLAKE2b-256(head(n-1) ‖ length of item n, 4 bytes little-endian ‖ item n)
 */
#ifndef TRIB_CORE_CHAIN_H
#define TRIB_CORE_CHAIN_H

#include <stddef.h>
#include <stdint.h>

#define HEAD_BYTES 32

/* A position in a stream: after `seq` items, the head is `head`. */
struct position {
	uint64_t seq;
	uint8_t head[HEAD_BYTES];
};

/* head(0) of a stream: BLAKE2b-256("trib.up.v1" or "trib.down.v1" ‖ 0x00 ‖ certificate payload).
 * direction is a Trib__V1__Direction. */
void chain_seed(int direction, const void *certificate, size_t len, uint8_t ret_head[HEAD_BYTES]);

/* head(0) of HQ's own journal (node 0). It is made like a store's, but instead of a certificate it
 * has the retail chain's id (16 bytes) ‖ HQ's epoch (4 bytes, little-endian). */
void hq_chain_seed(const uint8_t chain[16], uint32_t hq_epoch, uint8_t ret_head[HEAD_BYTES]);

/* ret_head = the head after one more item. ret_head and head may be the same array. */
void chain_next(const uint8_t head[HEAD_BYTES], const void *item, size_t len,
		uint8_t ret_head[HEAD_BYTES]);

/* True if the heads are equal. Heads are not secret, so this need not take constant time. */
int head_equal(const uint8_t a[HEAD_BYTES], const uint8_t b[HEAD_BYTES]);

#endif
