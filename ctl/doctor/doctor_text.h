/* Adds explanations to a finding. A daemon reports only a code and the measured facts. This module
 * adds what was found, the cause and the fix, in the user's language. */
#ifndef TRIB_CTL_DOCTOR_TEXT_H
#define TRIB_CTL_DOCTOR_TEXT_H

#include <jansson.h>

/* Add "found", "cause" and "fix" to a finding (common/io/doctor/doctor.h), in the chosen language.
 * The last two are added only if there is something to do. */
void doctor_text_add(json_t *finding);

#endif
