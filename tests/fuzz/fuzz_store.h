/* Runs a complete `trib-store` inside a fuzz target's process, so that the target can call it.
 *
 * The HTTP listener, the routes, the core and the journal are real. Only the clock is simulated,
 * and PINs are compared without the cost of Argon2id.
 *
 *   fuzz_store_open() ──> fuzz_store_begin() ──> fuzz_store_call() ... ──> fuzz_store_rewind()
 *                           ^                                                │
 *                           └──────────────── the next input ────────────────┘
 *
 * An input must not affect the next input, so fuzz_store_rewind() undoes all calls since
 * fuzz_store_begin(). The commits of the turns are only savepoints in one transaction.
 * fuzz_store_rewind() rolls that transaction back, and restores the core's memory. */
#ifndef TRIB_TESTS_FUZZ_STORE_H
#define TRIB_TESTS_FUZZ_STORE_H

#include <stddef.h>
#include <stdint.h>

struct store;

#define FUZZ_STORE_ANSWER_BYTES (1u << 20)

struct fuzz_store_answer {
	int status; /* 0: the store closed the connection without an answer */
	const char *body; /* ends with a NUL; valid until the next call */
	size_t len;
};

/* Start the store in a scratch folder, which is removed at exit. It has a rule set with a ladder
 * and points; lane 1 is paired; card 6001 has money and the sale "s1"; card 6002 has the PIN 1234.
 * Aborts on failure. */
struct store *fuzz_store_open(void);

void fuzz_store_begin(void);
void fuzz_store_rewind(void);

/* Send one request, and run the store's loop until it is answered. `target` is the part of the
 * request line between method and version. `headers` are whole lines, each with its "\r\n". */
void fuzz_store_call(const char *method, const char *target, const char *headers, const char *body,
		     size_t len, struct fuzz_store_answer *ret);

/* "Authorization: Bearer ...\r\n" of lane 1 and of the administrator. */
const char *fuzz_store_lane(void);
const char *fuzz_store_admin(void);

/* Entries in the journal. */
uint64_t fuzz_store_entries(void);

/* Have the store verify its journal. Aborts if the journal and the tables made from it differ. */
void fuzz_store_prove(void);

/* The secret key with which HQ signs. */
const uint8_t *fuzz_store_hq_secret(void);

#endif
