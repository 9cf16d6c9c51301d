/* Defines the file of prepared journals that `bench-journals` writes and other benchmarks read.
 *
 * The file contains the journals of stores, as the messages in which a relay sends them to HQ.
 *
 *   struct relay_head
 *   for each store:  struct journal_head, certificate
 *     for each batch:  struct batch_head, message
 *
 * Numbers are in the machine's own byte order, since the file is read where it was written. */
#ifndef TRIB_BENCH_JOURNALS_H
#define TRIB_BENCH_JOURNALS_H

#include <stdbool.h>
#include <stdint.h>

#include "common/core/chain.h"
#include "common/io/keys.h"
#include "common/io/link/envelope.h"

#define JOURNALS_REGION 1

struct relay_head { /* the relay's identity */
	uint8_t chain[CHAIN_ID_BYTES];
	struct node_keys keys;
	uint32_t certificate_len;
	uint8_t certificate[1024]; /* Signed */
	uint32_t n_stores;
};

struct journal_head {
	int32_t node;
	uint32_t certificate_len; /* Signed */
	uint32_t n_batches, n_entries;
	uint8_t seed[HEAD_BYTES]; /* of its journal */
	struct position down; /* the end of its down log */
	uint8_t end[HEAD_BYTES]; /* after the last entry */
};

struct batch_head {
	uint32_t len; /* of the Envelope */
	uint32_t item_bytes; /* that count against the window */
	uint32_t n_entries;
};

/* ---- journals_file.c: reading it ---- */

struct journal {
	struct journal_head head;
	const uint8_t *certificate;
	const uint8_t *next; /* the next batch to send */
	uint32_t n_taken; /* batches */
};

struct journals {
	struct relay_head relay;
	struct journal *stores; /* relay.n_stores */
	uint64_t n_entries;
};

/* Map the file into memory. The mapping and *ret's memory stay until the process ends. False: the
 * file cannot be read. */
bool journals_open(const char *path, struct journals *ret);

/* The journal's next message, without taking it. Call this only if n_taken < head.n_batches. */
const uint8_t *journal_peek(const struct journal *j, struct batch_head *ret);
void journal_take(struct journal *j);

/* Go to the first batch that has an entry after `seq`. */
void journal_skip_to(struct journal *j, uint64_t seq);

#endif
