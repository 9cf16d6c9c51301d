/* The doctor's report. */
#ifndef TRIB_CTL_DOCTOR_PRINT_H
#define TRIB_CTL_DOCTOR_PRINT_H

#include <jansson.h>

#include "ctl/args.h"

/* Print findings that have their texts (doctor_text_add): for people by node and check, else as a
 * list of flat objects. EXIT_FAILED if one of them is a problem or stdout cannot be written, else
 * EXIT_OK. */
int MUST_CHECK doctor_print(const struct ctl *ctl, const json_t *findings);

#endif
