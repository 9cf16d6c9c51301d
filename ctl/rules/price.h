/* Prices receipts by a rule file, without calling HQ, and explains the result. */
#ifndef TRIB_CTL_PRICE_H
#define TRIB_CTL_PRICE_H

#include "ctl/args.h"

/* Price the receipt, or the list of receipts, in a JSON file. Returns an enum exit_code. */
int MUST_CHECK price_receipts(const struct ctl *ctl, const char *rules_path,
			      const char *receipts_path);

#endif
