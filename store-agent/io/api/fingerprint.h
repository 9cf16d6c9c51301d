/* Computes a request's fingerprint: 16 bytes that depend on its fields, but not on their layout.
 *
 * By the fingerprint, the agent distinguishes a retry from a different request with the same order
 * number or Idempotency-Key.
 *
 *   BLAKE2b-128(verb ‖ for each field, by name: name ‖ kind ‖ value)
 *
 *   of an array: BLAKE2b-128(for each item: its own 16 bytes), as kind "a"
 *
 * A field counts only if the request has it and it differs from its default. So a later version
 * with more fields still recognises the requests of this version. Fingerprints are stored for ever:
 * never change how they are computed. */
#ifndef TRIB_STORE_FINGERPRINT_H
#define TRIB_STORE_FINGERPRINT_H

#include <sodium.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "store-agent/core/agent_command.h"

#define FINGERPRINT_MAX_FIELDS 32
#define FINGERPRINT_NAME_BYTES 48

struct fingerprint {
	enum agent_verb verb;
	size_t n;
	struct fingerprint_field {
		char name[FINGERPRINT_NAME_BYTES]; /* "of.order_no" */
		const char *text; /* borrowed until fingerprint_final; NULL: number counts */
		int64_t number;
		bool is_array; /* digest counts */
		uint8_t digest[AGENT_FINGERPRINT_BYTES];
	} fields[FINGERPRINT_MAX_FIELDS];
};

/* An array of objects under way. */
struct fingerprint_array {
	crypto_generichash_state hash;
};

void fingerprint_init(struct fingerprint *f, enum agent_verb verb);

/* Add a field of the request; within is the name of the object that has it, or NULL. A field equal
 * to its default (fallback) is left out, and so is an absent text (NULL). Never add a secret. At
 * most FINGERPRINT_MAX_FIELDS, each once. */
void fingerprint_text(struct fingerprint *f, const char *within, const char *name, const char *text,
		      const char *fallback);
void fingerprint_int(struct fingerprint *f, const char *within, const char *name, int64_t v,
		     int64_t fallback);

/* Add an array: its items in order, each as a fingerprint of its own, which is used up. Then
 * fingerprint_array_final makes the whole a field of `into`. */
void fingerprint_array_init(struct fingerprint_array *a);
void fingerprint_array_add(struct fingerprint_array *a, struct fingerprint *item);
void fingerprint_array_final(struct fingerprint_array *a, struct fingerprint *into,
			     const char *name);

void fingerprint_final(struct fingerprint *f, uint8_t ret[AGENT_FINGERPRINT_BYTES]);

/* Replace a request's fingerprint by its keyed hash. It goes into the entry, which shows nearly all other fields. So
 * without a key, whoever reads the entry could try card numbers until the fingerprint fits. */
void fingerprint_hide(const uint8_t account_key[ACCOUNT_KEY_BYTES],
		      uint8_t print[AGENT_FINGERPRINT_BYTES]);

#endif
