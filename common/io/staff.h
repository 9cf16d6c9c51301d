/* Converts employees' rights from and to JSON, and makes the one-time codes of managers.
 *
 * A code has 60 random bits. HQ keeps and sends only its hash, which is keyed with the chain's account
 * key. Neither a relay nor the database has that key, so they can neither test guesses nor make a code. */
#ifndef TRIB_IO_STAFF_H
#define TRIB_IO_STAFF_H

#include <jansson.h>
#include <stdint.h>

#include "common/core/ids.h"
#include "common/core/staff.h"

#define STAFF_CODE_CHARACTERS 12
#define STAFF_CODE_OF_TILL \
	"till" /* in place of an employee's number, for the code that pairs a till */
#define STAFF_CODE_HASH_BYTES 32
#define STAFF_CODE_TTL_MS (INT64_C(7) * 24 * 3600 * 1000)

/* The right of that name; 0: there is none, or the name is NULL. */
unsigned staff_right_parse(const char *name);

/* The rights in an array of names. Unknown names are ignored. */
unsigned staff_rights_of_json(const json_t *names);

/* The names of the rights, as a new array. */
json_t *staff_rights_json(unsigned rights);

/* Make a code, in upper case. */
void staff_code_create(char ret[STAFF_CODE_CHARACTERS + 1]);

/* Hash a code, for the employee with the number `staff` in the store with the code `store`. */
void staff_code_hash(const uint8_t key[ACCOUNT_KEY_BYTES], const char *store, const char *staff,
		     const char *code, uint8_t ret[STAFF_CODE_HASH_BYTES]);

#endif
