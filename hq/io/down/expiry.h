/* Books the expiry of value in HQ's pool (expiry.c), and revives expired principal at a user's
 * request (revive.c). */
#ifndef TRIB_HQ_EXPIRY_H
#define TRIB_HQ_EXPIRY_H

#include "hq/io/hqd.h"

/* Start the worker that books what has expired in the pool. Called whenever the books can be
 * written again. */
void expiry_start(struct hqd *h);

/* Gets the result of revive_account(): err as in book_op.done, or ERR_NOT_FOUND if there is no such
 * account. With err 0, principal is the revived amount; 0: nothing had expired. */
typedef void (*revive_done)(void *ctx, int err, const char *message, int64_t principal);

/* Revive the account's expired principal, into the pool. Copies id and reason. done is called
 * once. */
void revive_account(struct hqd *h, const uint8_t id[ACCOUNT_ID_BYTES], const char *reason,
		    revive_done done, void *ctx);

#endif
