/* Closes months.
 *
 * Closing has three steps. Only the two short ones run on the writer, so the long one does not
 * delay ingest.
 *
 *   cut (writer) ──────> sum ─────────────> seal (writer)
 *   nothing posts into   cost of goods,     HQ's entry `period closed` with the hash,
 *   the month any more   settlement, hash   and a note in the down log of each host
 *
 * If a database restore loses a closed month, recovery gets the notes back. They record how far
 * each journal was booked at the cut, so the same entries post into the month again (G18). After
 * the recovery, HQ sums and seals the month again. If the hash then differs, HQ opens the exception
 * `period_changed`.
 *
 * schema/finance/periods.sql has the SQL functions and the invariants, and migrations/0013_periods.sql the
 * tables. */
#ifndef TRIB_HQ_PERIODS_H
#define TRIB_HQ_PERIODS_H

#include <jansson.h>

#include "hq/io/down/down.h"

/* Read a month such as "2026-12": its first day, and the first day after it. ERR_INVALID. */
int MUST_CHECK period_parse(const char *text, int32_t *ret_first_day, int32_t *ret_end_day);

/* Close the month that an approved proposal names, or finish that. done is called once, as book_op.done
 * is; ERR_STATE may mean that the month has an obstacle. Only one call may be under way. */
void periods_close(struct hqd *h, const char *proposal, int32_t end_day,
		   void (*done)(int err, const char *message));

/* Seal the months that are closing, and try again until all are. Called whenever HQ may decide. */
void periods_resume(struct hqd *h);

/* ---- period_notes.c ---- */

/* Add a note to each down log that is open. The rows are the month's cuts: holder and seq. */
int MUST_CHECK period_notes_add(struct hqd *h, struct down_op *op, Trib__V1__PeriodClosed *period,
				const PGresult *cuts);

/* If a message that came back is such a note, add it to the array `notes`, and return true. */
bool period_notes_read(const struct hqd *h, const Trib__V1__DownMessage *m, json_t *notes);

/* Add the statement that takes them into the books, if there are any. Takes the array. The state must be
 * read again after the commit. */
void period_notes_state(json_t *notes, struct down_op *op);

#endif
