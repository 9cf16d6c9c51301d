/* Creates trib-crm's parts, connects them with each other, and stops them. Called by main.c. */
#ifndef TRIB_CRM_RUN_H
#define TRIB_CRM_RUN_H

#include "common/io/config/config.h"

/* Run until SIGTERM or SIGINT. Returns the exit status. */
int crmd_run(const struct config *c);

/* Exchange the enrolment code for a token at HQ, and save it. Prints the outcome, and returns the exit status. */
int crmd_enroll(const struct config *c, const char *code);

#endif
