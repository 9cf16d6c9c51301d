/* Adds explanations to a finding. A daemon reports only a code and the measured facts. This module
 * writes what was found, the cause and the fix, in English or in Chinese. */
#ifndef TRIB_IO_FINDING_TEXT_H
#define TRIB_IO_FINDING_TEXT_H

#include <jansson.h>
#include <stdbool.h>

/* Add "found", "cause" and "fix" to a finding (doctor.h), in one language. The last two are added
 * only if there is something to do. Times are in the process's time zone. */
void finding_text_add(json_t *finding, bool is_zh);

/* Add the object "texts" to a finding. It has these three and the name of the "check", each as {zh, en}. */
void finding_text_add_both(json_t *finding);

/* The name of a check, or of a code among the facts. Returns `code` itself if it has none. */
const char *finding_word(const char *code, bool is_zh);

#endif
