/* Loads and saves the relay's identity: its keys and certificate, and HQ's keys and address.
 *
 * Enrolment writes these files into the data folder:
 *
 *   node.keys        its own keys
 *   hq.sign          HQ's Ed25519 key, hq.curve its CURVE key, both public
 *   hq.endpoint      where HQ listens
 *   certificate.bin  its certificate; written last, so if it exists, enrolment is complete */
#ifndef TRIB_RELAY_IDENTITY_H
#define TRIB_RELAY_IDENTITY_H

#include <stddef.h>
#include <stdint.h>

#include "common/io/enroll/enroll.h"
#include "common/io/keys.h"
#include "common/io/link/envelope.h"
#include "common/io/link/link.h"

struct identity { /* wipe keys with node_keys_wipe */
	struct node_keys keys;
	uint8_t hq_sign_pub[SIGN_KEY_BYTES];
	uint8_t hq_curve_pub[CURVE_KEY_BYTES];
	char hq_endpoint[LINK_ENDPOINT_BYTES];
	uint8_t chain[CHAIN_ID_BYTES];
	int32_t region;
	uint8_t certificate[1024]; /* Signed */
	size_t certificate_len;
};

/* Load and verify. ERR_NOT_FOUND: not enrolled. ERR_INVALID, ERR_DENIED, ERR_IO. why has
 * KEYS_WHY_BYTES. */
int MUST_CHECK identity_load(const char *dir, struct identity *ret, char *why);

/* Whether the relay is enrolled. */
bool identity_exists(const char *dir);

/* Write what HQ granted into the data folder. ERR_INVALID, ERR_IO; why as above. */
int MUST_CHECK identity_store(const char *dir, const Trib__V1__EnrollGrant *grant, char *why);

#endif
