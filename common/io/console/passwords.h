/* Hashes and verifies users' passwords with argon2id, in threads, so the event loop keeps
 * running.
 */
#ifndef TRIB_IO_PASSWORDS_H
#define TRIB_IO_PASSWORDS_H

#include <ev.h>
#include <stdbool.h>

#include "common/core/err.h"

#define PASSWORD_VERIFIER_BYTES 128
#define PASSWORD_MIN 10 /* bytes */
#define PASSWORD_MAX 256
#define PASSWORD_RETRY_MS 1000 /* when no job can start */

/* Gets the password's verifier. NULL: the password is wrong, or memory ran out. */
typedef void password_done(void *ctx, const char *verifier);

/* How long a check takes. */
double passwords_usual_s(void);

/* Whether one more job may start for this address. No address gets all threads. */
bool passwords_have_room(const char *address);

/* Check the password against a verifier, or make one if that is NULL. Copies both, and borrows
 * address. done is called once, from the loop. ERR_FULL: the job was not started, and done is not
 * called; retry later. */
int MUST_CHECK passwords_run(struct ev_loop *loop, const char *address, const char *password,
			     const char *verifier, password_done *done, void *ctx);

#endif
