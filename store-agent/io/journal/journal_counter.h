/* Keeps what only the counter needs: the staff's PINs and the drafts, which never leave the host, and
 * the sums of its shifts.
 *
 * Writes fail with ERR_FULL if the disk is full. The caller commits. */
#ifndef TRIB_STORE_JOURNAL_COUNTER_H
#define TRIB_STORE_JOURNAL_COUNTER_H

#include "common/io/pin.h"
#include "common/io/staff.h"
#include "store-agent/core/tender_sums.h"
#include "store-agent/io/journal/journal.h"

struct journal_staff_pin {
	int64_t pin_no; /* that of the Employee when the PIN was chosen */
	char verifier[PIN_VERIFIER_BYTES];
	uint32_t failures; /* in a row */
	int64_t locked_until_ms; /* wall */
	uint8_t used_code[STAFF_CODE_HASH_BYTES]; /* hash of the employee's last code that was used */
};

/* Read an employee's row; all zero if there is none. */
void journal_staff_pin(struct journal *j, const char *staff, struct journal_staff_pin *ret);
int MUST_CHECK journal_put_staff_pin(struct journal *j, const char *staff,
				     const struct journal_staff_pin *pin);

struct journal_draft {
	const char *order_no;
	int64_t rev; /* 1 for a new draft; rises with each save */
	enum agent_verb verb;
	uint32_t lane; /* that saved it last */
	const char *staff; /* the same */
	bool is_sent; /* the page may have submitted the order */
	bool is_held; /* it waits for any lane to resume it */
	int64_t saved_ms;
	const char *data; /* the page's JSON */
};

/* Call `each` for the draft with that number or, if order_no is NULL, for all drafts in the order of
 * their last saves. The draft is borrowed for the call. */
void journal_each_draft(struct journal *j, const char *order_no,
			void (*each)(void *ctx, const struct journal_draft *d), void *ctx);
int64_t journal_count_drafts(struct journal *j);
int MUST_CHECK journal_put_draft(struct journal *j, const struct journal_draft *d);
int MUST_CHECK journal_drop_draft(struct journal *j, const char *order_no);

/* Read the lane's last shift, which may be closed; all zero if it has had none. */
void journal_last_shift(struct journal *j, uint32_t lane, struct shift *ret);

/* The same for its last shift that was opened at this seq or before. */
void journal_shift_until(struct journal *j, uint32_t lane, uint64_t seq, struct shift *ret);

/* Call `each` for the open shifts, in the order of their lanes. */
void journal_each_open_shift(struct journal *j, void (*each)(void *ctx, const struct shift *s),
			     void *ctx);

/* Call `each` for the shift's entries of the kind `shift`, oldest first. Each is borrowed for the call. */
void journal_each_shift_entry(struct journal *j, uint64_t shift_seq,
			      void (*each)(void *ctx, const Trib__V1__Entry *e), void *ctx);

/* Add the payments of a counter's entry to the next slip of its lane. */
int MUST_CHECK journal_add_tenders(struct journal *j, const Trib__V1__Entry *e);

/* Read the lane's payments from its previous close up to this shift's. Only cash needs a shift, so
 * they include those before the opening. */
void journal_shift_tenders(struct journal *j, const struct shift *s, struct tender_sums *ret);

/* Make the shifts that were copied from the journal of `incarnation` inherited ones: their seqs become refs
 * (history.h). Errors of journal_write(). */
int MUST_CHECK journal_inherit_shifts(struct journal *j, uint32_t incarnation);

/* Write x->shift, which x->entry has changed. */
int MUST_CHECK journal_put_shift(struct journal *j, const struct agent_append *x);

#endif
