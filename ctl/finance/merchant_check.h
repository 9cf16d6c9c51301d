/* Runs a merchant check with the payment code on the standard input, and prints the result of each step. */
#ifndef TRIB_CTL_MERCHANT_CHECK_H
#define TRIB_CTL_MERCHANT_CHECK_H

#include "ctl/args.h"

/* `merchant` is NULL for the chain's. Returns an enum exit_code; EXIT_PARTLY if the refund is still under way after
 * about two minutes. */
int merchant_check_run(struct ctl *ctl, const char *merchant);

#endif
