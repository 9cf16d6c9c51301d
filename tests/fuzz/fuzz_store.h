/* Runs a complete `trib-store` inside a fuzz target's process, so that the target can call it.
 *
 * The HTTP listener, the routes, the core and the journal are real. Only the clock is simulated,
 * and PINs are compared without the cost of Argon2id.
 *
 *   shop_open() ── shop_begin() ── shop_call() ... ── shop_rewind() ── shop_begin() ...
 *
 * An input must not affect the next input, so shop_rewind() undoes all calls since shop_begin().
 * The commits of the turns are only savepoints in one transaction. shop_rewind() rolls that
 * transaction back, and restores the core's memory. */
#ifndef TRIB_TESTS_FUZZ_STORE_H
#define TRIB_TESTS_FUZZ_STORE_H

#include <stddef.h>
#include <stdint.h>

struct store;

#define SHOP_ANSWER_BYTES (1u << 20)

struct shop_answer {
	int status; /* 0: the store closed the connection without an answer */
	const char *body; /* ends with a NUL; valid until the next call */
	size_t len;
};

/* Start the store in a scratch folder, which is removed at exit. It has a rule set with a ladder
 * and points; lane 1 is paired; card 6001 has money and the sale "s1"; card 6002 has the PIN 1234.
 * Aborts on failure. */
struct store *shop_open(void);

void shop_begin(void);
void shop_rewind(void);

/* Send one request, and run the store's loop until it is answered. `target` is the part of the
 * request line between method and version. `headers` are whole lines, each with its "\r\n". */
void shop_call(const char *method, const char *target, const char *headers, const char *body,
	       size_t len, struct shop_answer *ret);

/* "Authorization: Bearer ...\r\n" of lane 1 and of the administrator. */
const char *shop_lane(void);
const char *shop_admin(void);

/* Entries in the journal. */
uint64_t shop_entries(void);

/* Have the store verify its journal. Aborts if the journal and the tables made from it differ. */
void shop_prove(void);

/* The secret key with which HQ signs. */
const uint8_t *shop_hq_secret(void);

#endif
