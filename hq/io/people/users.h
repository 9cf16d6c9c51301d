/* The people of head office: a name and a token each. Only the tokens' hashes are kept. They are in
 * memory, so that a stranger's request costs the database nothing. */
#ifndef TRIB_HQ_USERS_H
#define TRIB_HQ_USERS_H

#include "hq/io/hqd.h"

#define USER_NAME_MAX 64 /* bytes */

/* Take over the result of this statement. ERR_INVALID. */
extern const char users_sql[];
int MUST_CHECK users_load(const PGresult *rows);

/* Whose token this is, which may be NULL; NULL: nobody's. Valid until the loop's next turn. */
const char *users_find(const char *token);

/* err is that of book_op.done, or ERR_EXISTS. Nobody can learn the token again later. */
typedef void users_added(void *ctx, int err, const char *message, const char *token);
void users_add(struct hqd *h, const char *name, users_added *done, void *ctx);

#endif
