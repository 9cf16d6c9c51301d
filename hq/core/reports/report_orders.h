/* Adds sales, top-ups and their refunds to the rows of the reports, with their promotions and staff. */
#ifndef TRIB_HQ_REPORT_ORDERS_H
#define TRIB_HQ_REPORT_ORDERS_H

#include "hq/core/reports/adding.h"

/* Returns false, and adds nothing, if the entry is none of these and undoes none. */
bool report_orders_add(struct adding *a);

#endif
