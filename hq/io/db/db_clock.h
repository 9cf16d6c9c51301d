/* Reads PostgreSQL's clock regularly, so that the doctor can detect whether that clock or HQ's is
 * wrong. */
#ifndef TRIB_HQ_DB_CLOCK_H
#define TRIB_HQ_DB_CLOCK_H

#include <stdbool.h>
#include <stdint.h>

struct hqd;

/* Read the clock now, and then every few seconds. Further calls do nothing. */
void db_clock_start(struct hqd *h);

/* Get the time that PostgreSQL's clock shows now. False: it is not known yet. */
bool db_clock_ms(int64_t *ret);

#endif
