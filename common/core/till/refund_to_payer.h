/* Decides which payouts trib-crm returns to the payer of a store payment (SP7).
 *
 * The entry's writer decides this once, and marks the tender. Answers and trib-crm both go by that mark, so they agree
 * about who pays, whatever their clocks show, and however late the entry is booked. */
#ifndef TRIB_CORE_REFUND_TO_PAYER_H
#define TRIB_CORE_REFUND_TO_PAYER_H

#include "common/core/till/till.h"

/* The gateways refund for a year. The other days are for a store that is offline. */
#define REFUND_TO_PAYER_DAYS 360

/* Mark a tender that is paid out for the receipt on this business day, if it goes to the payer. */
void refund_to_payer_mark(const struct receipt *of, int32_t day, Trib__V1__Tender *paid_out);

/* The fen that a refund returns to payers; 0 for any other entry. */
int64_t refund_to_payer_sum(const Trib__V1__Entry *e);

#endif
