/* Loads the store's identity: the keys and the certificate that enrolment wrote to the data folder.
 *
 *   node.keys        own Ed25519 and CURVE keys
 *   chain.keys       HQ's public signing key, then the key that turns card numbers into account ids
 *   relay            the relay's public key and address at enrolment; the file `relay-assignment` overrides them
 *   journal.db       the journal of this incarnation, empty at first: see journal.h
 *   certificate.bin  HQ's signed certificate, written last: if it exists, enrolment is complete
 *   enrolling        exists from before a new journal is made until the certificate is written */
#ifndef TRIB_STORE_IDENTITY_H
#define TRIB_STORE_IDENTITY_H

#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"
#include "common/io/config/daemon_paths.h"
#include "common/io/keys.h"
#include "store-agent/core/agent.h"
#include "wire.pb-c.h"

#define IDENTITY_ERROR_BYTES 640
#define IDENTITY_CERTIFICATE_MAX 2048
#define RELAY_FILE "relay"
#define ENROLLING_FILE "enrolling"
#define CHAIN_KEYS_BYTES (SIGN_KEY_BYTES + ACCOUNT_KEY_BYTES)

struct identity { /* wipe with identity_wipe */
	struct node_keys keys;
	uint8_t chain[16];
	uint8_t hq_key[SIGN_KEY_BYTES];
	uint8_t relay_key[CURVE_KEY_BYTES];
	char relay_endpoint[256];
	struct agent_identity agent;
	int64_t issued_ms; /* when HQ signed the certificate */
	struct position fence; /* of the incarnation before, as history_fence() has it */
	size_t certificate_len; /* the whole Signed message */
	uint8_t certificate[IDENTITY_CERTIFICATE_MAX];
	size_t payload_len; /* of the certificate: seeds the chains */
	uint8_t payload[IDENTITY_CERTIFICATE_MAX];
};

/* Read and check these files, without the journal. ERR_NOT_FOUND: not enrolled. ERR_DENIED,
 * ERR_INVALID, ERR_SIGNATURE, ERR_IO. On failure err (IDENTITY_ERROR_BYTES) has one line. */
int MUST_CHECK identity_load(const char *dir, struct identity *ret, char *err);

/* Whether dir holds a complete enrolment. */
bool identity_exists(const char *dir);

/* Whether dir lacks its certificate, although it has served a store. An interrupted enrolment does not count. */
bool identity_is_lost(const char *dir);

void identity_wipe(struct identity *id);

#endif
