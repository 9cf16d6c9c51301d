/* Hashes and verifies PINs in a separate thread.
 *
 * argon2id deliberately takes milliseconds and 8 MiB for each PIN, which would stall the event
 * loop.
 *
 *   pin_hash ─┐                          ┌─> done(ctx, verifier)
 *             ├─> queue ─> one thread ───┤      on the loop
 *   pin_check ┘                          └─> done(ctx, is_right)
 *
 * Jobs run in the order in which they were queued. The thread accesses no data except its jobs.
 */
#ifndef TRIB_IO_PIN_H
#define TRIB_IO_PIN_H

#include <ev.h>
#include <stdbool.h>
#include <stdint.h>

#include "common/core/err.h"

#define PIN_MIN 4 /* digits */
#define PIN_MAX 12
#define PIN_VERIFIER_BYTES 128
#define PIN_MAX_HASHES 64 /* no new hash while so many jobs wait; lanes share them */
#define PIN_MAX_JOBS 128 /* no new check while so many jobs wait */

struct pin_worker;

struct pin_result {
	bool is_right; /* of a check */
	bool is_failed; /* memory ran out: there is no result */
	const char *verifier; /* of a hash that did not fail; else NULL */
};
typedef void pin_done(void *ctx, const struct pin_result *result);

/* Start the thread. Borrows loop. ERR_IO. */
int MUST_CHECK pin_worker_create(struct ev_loop *loop, struct pin_worker **ret);

/* Wait for the job under way and drop the others. No `done` is called any more. w may be NULL. */
void pin_worker_destroy(struct pin_worker *w);

/* Make a PIN's verifier, or compare a PIN with one. The strings are copied. `done` is called once,
 * later, on the loop. ERR_FULL: too many jobs are waiting, or too many of this lane, or memory ran
 * out. */
int MUST_CHECK pin_hash(struct pin_worker *w, uint32_t lane, const char *pin, pin_done *done,
			void *ctx);
int MUST_CHECK pin_check(struct pin_worker *w, const char *pin, const char *verifier,
			 pin_done *done, void *ctx);

/* Make the verifier of a PIN that is known to be right. The job is limited like a check, and does
 * not count against any lane's share. */
int MUST_CHECK pin_learn(struct pin_worker *w, const char *pin, pin_done *done, void *ctx);

/* True if the text is a verifier with the same cost parameters as our own. Without this check, a
 * verifier from a peer could demand gigabytes of memory. */
bool pin_is_verifier(const char *text);

#endif
