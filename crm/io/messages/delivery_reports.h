/* Takes the SMS providers' delivery reports. A provider accepts an SMS at once, and reports later whether the carrier
 * has delivered it. An undelivered SMS counts as refused. */
#ifndef TRIB_CRM_DELIVERY_REPORTS_H
#define TRIB_CRM_DELIVERY_REPORTS_H

#include <jansson.h>

#include "crm/io/crmd.h"

/* Commit the reports among the items of a provider's request, which is borrowed for the call. `done` runs once,
 * possibly before this returns. Unless `is_taken`, the provider must repeat its request. */
void delivery_reports_take(struct crmd *d, const json_t *items,
			   void (*done)(void *ctx, bool is_taken), void *ctx);

#endif
