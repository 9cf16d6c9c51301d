/* Converts between dates as text, such as "2027-01-31", and days since 1970-01-01. */
#ifndef TRIB_IO_DATE_H
#define TRIB_IO_DATE_H

#include <stdint.h>

#include "common/core/err.h"

#define DATE_TEXT_BYTES 11 /* with NUL */

/* ERR_INVALID: there is no such date, or it is before 1970. */
int MUST_CHECK date_parse(const char *text, int32_t *ret_day);

/* Read "2026-12" as the month's first day. ERR_INVALID; also for the year 9999, so that the day
 * after the month can be written too. */
int MUST_CHECK month_parse(const char *text, int32_t *ret_first_day);

/* A day before 1970 or after 9999 is written as one of these bounds. */
void date_format(int32_t day, char ret_text[DATE_TEXT_BYTES]);

#endif
