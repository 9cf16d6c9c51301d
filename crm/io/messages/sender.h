/* The worker that sends the outbox's messages, in batches.
 *
 *   prepare ──> find what is due ──> read the contacts ──> claim ──> note the time ──> requests
 *   (SQL)       (SQL)                (HQ)                  (commit)  (data folder)        │
 *                                                  a second worker commits the outcomes <─┘
 *
 * A run does not wait for the responses, so a stalled recipient delays no other (CR15). Contacts stay
 * in memory, for one run (CR6). schema/marketing/crm_messages.sql makes all decisions. */
#ifndef TRIB_CRM_SENDER_H
#define TRIB_CRM_SENDER_H

#include "crm/io/crmd.h"

/* Wake the worker. After the first call, it also looks for messages every second. */
void sender_wake(struct crmd *d);

/* Whether every attempt's outcome is committed. A daemon that stops earlier leaves messages `unknown`. */
bool sender_is_idle(void);

/* The hours and caps of the configuration, and the held templates, as JSON for the SQL functions. It is valid until
 * the next call. */
const char *sender_policy(const struct crmd *d);

/* Why messages are held now, as a word or an error code of HQ; NULL if they are not. */
const char *sender_obstacle(void);

#endif
