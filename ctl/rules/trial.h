/* Prices booked receipts again by a rule file, to show what each rule would have cost in each store. */
#ifndef TRIB_CTL_TRIAL_H
#define TRIB_CTL_TRIAL_H

#include "ctl/args.h"

/* Fetch the receipts of these business days from HQ, and print the costs. Returns an enum exit_code:
 * EXIT_PARTLY if some receipts cannot be priced. */
int MUST_CHECK trial_run(const struct ctl *ctl, const char *rules_path, int32_t since,
			 int32_t until);

#endif
