/* Writes a shift as JSON.
 *
 * Invariants
 *   CT16 No answer about an open shift has its orders' cash or its expected amount, so that the
 *        cashier counts the drawer without knowing what should be in it. */
#ifndef TRIB_STORE_SHIFT_ANSWER_H
#define TRIB_STORE_SHIFT_ANSWER_H

#include "store-agent/core/tender_sums.h"
#include "store-agent/io/api/answer.h"

/* The API's word for each Trib__V1__ShiftAction from 1 on, and NULL. */
extern const char *const shift_action_words[];

/* The API's word for the sum of each enum payment_kind. */
extern const char *const payment_kind_words[N_PAYMENT_KINDS];

/* Append `tenders`, with a row for each tender that has an amount. */
void answer_put_tender_sums(const struct tender_sums *t, struct json_writer *w);

/* Append the shift as an object, as the journal has it. */
void answer_put_shift(struct store *s, const struct shift *shift, struct json_writer *w);

/* The answer_writer of an entry of the kind `shift`. */
void answer_of_shift(struct store *s, const struct agent_append *x, struct json_writer *w);

#endif
