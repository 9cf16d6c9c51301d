/* Saves in the journal up to which position HQ and the relay have acked it.
 *
 * The next transaction writes new acks together with its own changes, which saves a commit. If no
 * transaction comes soon, the acks get one of their own. */
#ifndef TRIB_STORE_ACKS_H
#define TRIB_STORE_ACKS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct store;

/* Names under which the journal keeps acks that HQ signed: the newest one, and the one that proves
 * that HQ booked another history than ours. */
#define ACKS_BOOKED "booked"
#define ACKS_PROOF "booked_other"

#define ACK_BYTES 1024 /* of a Signed BookedAck */

struct packed_ack {
	uint8_t bytes[ACK_BYTES];
	size_t len; /* 0: none came in this process */
	bool is_dirty; /* not written yet */
};

struct acks {
	struct packed_ack booked, proof;
	bool is_proof_new; /* no attempt yet to write it */
	int64_t relayed_written; /* relayed_seq as the journal has it */
};

/* Write new acks in the transaction under way. A full disk shows only at the commit; after a
 * rollback call acks_forget_written, so that they are written again. */
void acks_write(struct store *s);
bool acks_has_to_write(const struct store *s);
void acks_forget_written(struct acks *a);

#endif
