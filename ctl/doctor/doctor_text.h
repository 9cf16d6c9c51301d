/* What a daemon's findings mean, in words. */
#ifndef TRIB_CTL_DOCTOR_TEXT_H
#define TRIB_CTL_DOCTOR_TEXT_H

#include <jansson.h>

/* Add "found", "cause" and "fix" to a finding (common/io/doctor/doctor.h), in the chosen language.
 * The last two are added only if there is something to do. */
void doctor_text_add(json_t *finding);

#endif
