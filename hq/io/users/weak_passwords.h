/* Finds new passwords that are easy to guess, with cracklib and its dictionary. */
#ifndef TRIB_HQ_WEAK_PASSWORDS_H
#define TRIB_HQ_WEAK_PASSWORDS_H

#include <stdbool.h>

#include "common/core/err.h"

/* True if this process can read cracklib's dictionary. */
bool weak_passwords_has_dictionary(void);

/* ERR_INVALID: the password is common, follows a simple pattern, or is little more than the name of
 * the user, the chain or the product. ERR_NOT_FOUND: cracklib's dictionary is not installed.
 *
 * Call this only from the event loop, because cracklib keeps its state in static variables. It
 * reads a few blocks of a local file, and takes about a millisecond. */
int MUST_CHECK weak_passwords_check(const char *password, const char *user, const char *chain);

#endif
