/* Keeps in the data folder what a restore of the database must not lose (CR5).
 *
 *   last-send   the time of the last send, in microseconds. It is on the disk before a request leaves.
 *   opt-outs    a line of 64 bytes for each opt-out: "HASH CLASS SOURCE SECONDS COUNTER". It only grows.
 *               The counter tells equal lines of one second apart; it may be absent.
 *               The source `lift` ends an opt-out; only the member's page may write it (CR7).
 *               With an account as its HASH, it is for that member's former contacts.
 *               The class `suggest` always has an account as its HASH.
 *
 * crm.sender has the same time, and the length of the opt-outs that crm.opt_out has. No message is
 * claimed while the database is behind either file. */
#ifndef TRIB_CRM_SEND_RECORDS_H
#define TRIB_CRM_SEND_RECORDS_H

#include "crm/io/crmd.h"
#include "crm/io/messages/contact_key.h"

#define OPT_OUT_LINE_BYTES 64
#define OPT_OUT_PART_BYTES (1024 * OPT_OUT_LINE_BYTES) /* the most that one statement takes */

/* Open both files, and create those that are missing. ERR_IO, with errno. */
int MUST_CHECK send_records_open(struct crmd *d);

int64_t send_records_last_send_us(void);
int64_t send_records_opt_out_bytes(void);

/* These wait for the disk. The time never moves back. ERR_IO, which is logged. */
int MUST_CHECK send_records_note_send(int64_t at_us);
int MUST_CHECK send_records_note_opt_out(struct contact_hash contact, const char *class,
					 const char *source);
/* `lines` are whole lines of another data folder. */
int MUST_CHECK send_records_append_opt_outs(const char *lines);

/* Return the lines from this position on, at most OPT_OUT_PART_BYTES; valid until the next call. NULL after an error,
 * which is logged. */
const char *send_records_read_opt_outs(int64_t from_bytes);

/* Copy all opt-outs to the database. `done` runs once, from the loop. */
void send_records_copy_opt_outs(void (*done)(int err));

#endif
