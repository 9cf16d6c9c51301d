/* Remembers the readers of the feed, the webhook endpoints and the reception devices that users have removed.
 *
 * A restore of the database may bring their rows back. So their ids are also kept in the data folder, and each
 * statement that would serve one of them gets this list. */
#ifndef TRIB_CRM_REVOKED_H
#define TRIB_CRM_REVOKED_H

#include "crm/io/crmd.h"

/* Read the list at the start. ERR_IO, after an error message. */
int MUST_CHECK revoked_load(const struct crmd *d);

/* Add a uuid durably. ERR_IO or ERR_FULL: nothing has changed. */
int MUST_CHECK revoked_add(const struct crmd *d, const char *id);

/* The list as the text of a uuid[]; valid until the next revoked_add(). */
const char *revoked_ids(void);

#endif
