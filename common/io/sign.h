/* Creates and verifies Ed25519 signatures over domain ‖ 0x00 ‖ payload.
 *
 * The domain is a fixed text for each type of signed message, so a signature for one type is never
 * valid for another. The verifying code must take the domain from a constant, never from the
 * message.
 */
#ifndef TRIB_IO_SIGN_H
#define TRIB_IO_SIGN_H

#include <stddef.h>
#include <stdint.h>

#include "common/core/arena.h"
#include "common/core/err.h"
#include "wire.pb-c.h"

#define SIGN_DOMAIN_CERT "trib.cert.v1"
#define SIGN_DOMAIN_HEAD "trib.head.v1"
#define SIGN_DOMAIN_ACK "trib.ack.v1"
#define SIGN_DOMAIN_HELLO "trib.hello.v1"
#define SIGN_DOMAIN_HEALTH "trib.health.v1"
#define SIGN_DOMAIN_ROSTER "trib.roster.v1"
#define SIGN_DOMAIN_DIRECTORY "trib.directory.v1"
#define SIGN_DOMAIN_BACKUP "trib.backup.v1"
#define SIGN_DOMAIN_ASSIGNMENT "trib.relay-assignment.v1"
#define SIGN_DOMAIN_INCARNATION "trib.incarnation.v1"
#define SIGN_DOMAIN_INCARNATION_ANSWER "trib.incarnation-answer.v1"
#define SIGN_DOMAIN_RULES "trib.rules.v1"
#define SIGN_DOMAIN_WANT "trib.want.v1"
#define SIGN_DOMAIN_VERDICT "trib.verdict.v1"

#define SIGN_KEY_BYTES 32 /* public key */
#define SIGN_SECRET_BYTES 64
#define SIGN_KEY_ID_BYTES 8
#define SIGN_SIGNATURE_BYTES 64

/* First 8 bytes of BLAKE2b-256(pub). */
void sign_key_id(const uint8_t pub[SIGN_KEY_BYTES], uint8_t ret_id[SIGN_KEY_ID_BYTES]);

/* Sign payload[0..len). secret is libsodium's 64-byte form. Aborts when out of memory. */
void sign_bytes(const char *domain, const void *payload, size_t len,
		const uint8_t secret[SIGN_SECRET_BYTES],
		uint8_t ret_signature[SIGN_SIGNATURE_BYTES]);

/* 0 or ERR_SIGNATURE. Aborts when out of memory, so check len first. */
int MUST_CHECK verify_bytes(const char *domain, const void *payload, size_t len,
			    const uint8_t signature[SIGN_SIGNATURE_BYTES],
			    const uint8_t pub[SIGN_KEY_BYTES]);

/* Make a Signed message over a copy of payload[0..len), all of it in the arena. ERR_FULL. */
int MUST_CHECK sign_payload(struct arena *a, const char *domain, const void *payload, size_t len,
			    const uint8_t secret[SIGN_SECRET_BYTES], Trib__V1__Signed **ret);

/* Check that pub signed s in this domain. ERR_INVALID when key id or signature have a wrong length,
 * ERR_UNKNOWN_KEY when the key id names another key, ERR_SIGNATURE. */
int MUST_CHECK verify_signed(const Trib__V1__Signed *s, const char *domain,
			     const uint8_t pub[SIGN_KEY_BYTES]);

#endif
