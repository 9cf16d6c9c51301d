/* Reads trib-crm's wall clock. Statements get the time from here as a parameter, so one clock decides what is due. */
#ifndef TRIB_CRM_CLOCK_H
#define TRIB_CRM_CLOCK_H

#include <stdint.h>

#define CRM_TIME_BYTES 40

/* Milliseconds since 1970. */
int64_t crm_wall_ms(void);

/* Write the present time as the text of a timestamptz. Returns ret. */
const char *crm_now(char ret[CRM_TIME_BYTES]);

#endif
