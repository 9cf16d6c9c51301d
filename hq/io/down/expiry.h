/* Books the expiry of value in HQ's pool (expiry.c), and revives expired principal at a user's
 * request (revive.c). */
#ifndef TRIB_HQ_EXPIRY_H
#define TRIB_HQ_EXPIRY_H

#include "hq/io/hqd.h"

/* Start the worker that books what has expired in the pool. Called whenever the books can be
 * written again. */
void expiry_start(struct hqd *h);

/* Gets the result of revive_account(): err as in book_op.done, ERR_NOT_FOUND if there is no such
 * account, or ERR_DENIED if the amount exceeds the user's quota. With err 0, principal is the revived
 * amount; 0: nothing had expired. */
typedef void (*revive_done)(void *ctx, int err, const char *message, int64_t principal);

/* Revive the account's expired principal, into the pool, and count it against the quota `revived`
 * of `user`. The administrator, who has no quota, is NULL. Copies id and reason, and borrows user
 * until done is called, which happens once. */
void revive_account(struct hqd *h, const uint8_t id[ACCOUNT_ID_BYTES], const char *user,
		    const char *reason, revive_done done, void *ctx);

#endif
