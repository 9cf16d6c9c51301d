/* Returns a store's cards to the old system.
 *
 *   has the export all its cards? ──> HQ recalls and books out ──> wait ──> write what each card had
 *
 * The card numbers come from the old system's export, because HQ keeps no card number that was a phone number. */
#ifndef TRIB_CTL_BACK_H
#define TRIB_CTL_BACK_H

#include "ctl/import/import.h"

/* Return the cards of x->store, and write their balances to the new CSV file `out`. Their packages, if
 * they have any, go to a second file beside it. Stops waiting for offline stores after patience_s without
 * progress. Returns an enum exit_code. */
int MUST_CHECK back_run(const struct import *x, const char *out, const char *reason,
			int64_t patience_s);

#endif
