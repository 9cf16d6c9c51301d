/* The commands of `tribctl crm` about store payments. Each returns an enum exit_code. */
#ifndef TRIB_CTL_STORE_PAYMENTS_H
#define TRIB_CTL_STORE_PAYMENTS_H

#include "ctl/args.h"

int crm_void_payment(struct ctl *ctl, const struct args *args);

/* Waits for the refund for about two minutes. EXIT_PARTLY: it is still under way. */
int crm_check_merchant(struct ctl *ctl, const struct args *args);

#endif
