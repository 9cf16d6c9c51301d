/* Reads the body of an HTML form, of the type application/x-www-form-urlencoded. */
#ifndef TRIB_CRM_FORM_H
#define TRIB_CRM_FORM_H

#include <stddef.h>

#include "common/core/err.h"

/* Write the value of the first field with this name, without the blanks around it; "" if there is none. A line
 * break or tab becomes a blank. `body` ends with a NUL, and `cap` is at least 1. ERR_INVALID, with "" in ret: the value
 * needs more than cap - 1 bytes, has a malformed escape or another control character, or is no UTF-8. */
int MUST_CHECK form_read(const char *body, const char *name, char *ret, size_t cap);

#endif
