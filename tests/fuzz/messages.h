/* Builds valid link messages from fuzz input, for targets that act as a peer.
 *
 * Random bytes would almost never pass the checks of hash chain and signature. So the input is a
 * list of records, and these functions turn a record into a message with the correct position and
 * signature. Their results are in one arena, and are valid until the next messages_begin(). */
#ifndef TRIB_TESTS_FUZZ_MESSAGES_H
#define TRIB_TESTS_FUZZ_MESSAGES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/arena.h"
#include "common/core/chain.h"
#include "wire.pb-c.h"

/* kind (1 byte) ‖ length (2 bytes, little-endian) ‖ bytes. The last record may be cut short. */
struct record {
	uint8_t kind;
	const uint8_t *data;
	size_t len;
};

/* Take the next record off the input. False: the input is at its end. */
bool record_next(const uint8_t **data, size_t *size, struct record *ret);

/* Forget all messages made so far. Call this before you make the first one. */
void messages_begin(void);

/* The entry, or the down message, with its node and seq set to these. If the bytes are no such
 * message, they are returned unchanged. A rule set is signed with hq_secret. */
ProtobufCBinaryData message_entry(int32_t node, uint64_t seq, const uint8_t *data, size_t len);
ProtobufCBinaryData message_down(int32_t node, uint64_t seq, const uint8_t *data, size_t len,
				 const uint8_t *hq_secret);

ProtobufCBinaryData message_pack(const ProtobufCMessage *m);
Trib__V1__Signed *message_sign(const char *domain, const ProtobufCMessage *m,
			       const uint8_t *secret);

/* A batch with one item, which is the next of its stream after *at. Moves *at to that item. */
const Trib__V1__Envelope *message_batch(const uint8_t *chain, Trib__V1__Direction direction,
					int32_t node, struct position *at, ProtobufCBinaryData item,
					const uint8_t *secret);

/* HQ's signed ack that it booked the store's journal up to *at. */
Trib__V1__Signed *message_booked(const uint8_t *chain, int32_t node, const struct position *at,
				 const uint8_t *hq_secret);

#endif
