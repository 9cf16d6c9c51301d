/* Examines HQ's database directly. `tribctl doctor` does this when HQ does not answer. */
#ifndef TRIB_CTL_DOCTOR_BOOKS_H
#define TRIB_CTL_DOCTOR_BOOKS_H

#include <jansson.h>
#include <stddef.h>

/* Read the database password that the service manager gives to HQ. Only root can read it.
 * "": there is none. */
void doctor_books_password(char *ret, size_t cap);

/* Add findings: whether PostgreSQL answers, is configured to lose nothing, and has the schema that
 * this version knows.
 *
 * PostgreSQL asks the kernel which user connects: so call this as HQ's own user. */
void doctor_check_books(const char *conninfo, const char *password, json_t *findings);

#endif
