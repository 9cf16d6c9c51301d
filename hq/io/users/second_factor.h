/* A user's second factor: a TOTP secret, and recovery codes for when the device is lost.
 *
 * These functions change the copy of a user that a `struct user_change` edits. So a code counts
 * only if HQ has also saved that it is used. */
#ifndef TRIB_HQ_SECOND_FACTOR_H
#define TRIB_HQ_SECOND_FACTOR_H

#include "hq/io/users/users.h"

#define SECOND_FACTOR_CODE_MAX 64 /* bytes, as typed */

/* If `code` is the present code of the secret, give u this secret and new recovery codes, in place
 * of any earlier ones. Returns the recovery codes as a new array, or NULL if the code is wrong. */
json_t *second_factor_set_up(const struct node_keys *keys, struct user *u,
			     const uint8_t secret[TOTP_SECRET_BYTES], const char *code);

/* Use up a code of TOTP or a recovery code. Spaces and hyphens in it are ignored. Returns false if
 * it is wrong, or was used before. */
bool second_factor_use(const struct node_keys *keys, struct user *u, const char *code);

int second_factor_count_recovery_codes(const struct user *u);

#endif
