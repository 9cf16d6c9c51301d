/* Writes the result of an enrolment into the data folder.
 *
 * identity.h lists the files, and reads them when the agent starts. */
#ifndef TRIB_STORE_IDENTITY_WRITE_H
#define TRIB_STORE_IDENTITY_WRITE_H

#include "common/core/err.h"
#include "wire.pb-c.h"

/* Write HQ's grant and an empty journal into dir, over what an interrupted enrolment left there.
 * The certificate is written last, so its presence means that enrolment is complete. ERR_INVALID,
 * ERR_IO and errors of journal_create, with one line in err (IDENTITY_ERROR_BYTES). */
int MUST_CHECK identity_write(const char *dir, const Trib__V1__EnrollGrant *grant, char *err);

#endif
