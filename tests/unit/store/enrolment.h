/* Test fixture that writes the files of an enrolled store, without a running HQ.
 *
 * A test needs these files to open a journal or to start an agent. */
#ifndef TRIB_TEST_ENROLMENT_H
#define TRIB_TEST_ENROLMENT_H

#include "store-agent/io/identity.h"

struct enrolment {
	uint8_t hq_pub[SIGN_KEY_BYTES], hq_secret[SIGN_SECRET_BYTES];
	uint8_t chain[16];
};

/* Write a whole enrolment of store `code` into dir, which must exist. `relay` is the relay's
 * endpoint, relay_key the relay's CURVE key. Asserts on failure. */
void enrolment_make(const char *dir, const char *code, int32_t node, const char *relay,
		    const uint8_t relay_key[32], struct enrolment *ret);

#endif
