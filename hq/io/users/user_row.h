/* Converts a user to and from a row of trib.hq_user in JSON, with the row's MAC (IC14). */
#ifndef TRIB_HQ_USER_ROW_H
#define TRIB_HQ_USER_ROW_H

#include "hq/io/users/users.h"

/* The user's row as a new object, with a member for each column that is not null. If keys is NULL,
 * the row has no `mac`. */
json_t *user_row_create(const struct node_keys *keys, const struct user *u);

/* Read a row into ret, which then has no sessions. Returns whether the row has a valid MAC. A
 * member of the wrong type or size counts as null. */
bool user_row_read(const struct node_keys *keys, const json_t *row, struct user *ret);

#endif
