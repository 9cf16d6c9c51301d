/* Keeps in the data folder the payments and refunds that a restore of the database must not lose (CR25).
 *
 *   the row commits ──> a line in the file `payments` ──> the order goes to the gateway
 *   each second: the lines behind crm.payment_file.bytes ──> crm.copy_payments() adds what the database lacks
 *
 * Each line is a JSON object with columns of crm.payment. The file only grows, and has nothing of a member's record. */
#ifndef TRIB_CRM_PAYMENT_RECORDS_H
#define TRIB_CRM_PAYMENT_RECORDS_H

#include <jansson.h>

#include "crm/io/crmd.h"

/* Open the file, and create it if it is missing. ERR_IO, after a message on stderr. */
int MUST_CHECK payment_records_open(struct crmd *d);

/* Append a line, and wait for the disk. Takes `columns`: those of a new payment, or a refund's
 * crm.refund_line(). ERR_IO, which is logged. */
int MUST_CHECK payment_records_note(json_t *columns);

/* The same for a line without which a restored database would take a wrong step: a refund that finance has ended, or a
 * renewal whose order has another number than a callback would assume (RN2). */
int MUST_CHECK payment_records_note_needed(json_t *columns);

/* How much of the file the database must have had, so that it knows all needed lines. */
int64_t payment_records_needed_bytes(void);

/* Begin to pass the lines that the database has not had to it, unless that is under way. The next call repeats a copy
 * that has failed. */
void payment_records_copy(void);

#endif
