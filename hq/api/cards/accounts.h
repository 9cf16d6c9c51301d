/* The answers about an account that the handlers of this folder share. */
#ifndef TRIB_HQ_API_ACCOUNTS_H
#define TRIB_HQ_API_ACCOUNTS_H

#include "hq/api/api.h"

/* Whether a statement about an account has a row. False: the answer was `unknown_account`. */
bool accounts_check_found(struct call *c, const PGresult *rows);

/* The argument of the format `account`, as answers write it. The call owns the text. */
const char *accounts_name(struct call *c, const char *argument);

#endif
