/* Says for which plans, and by which methods, members may subscribe. Subscriptions that exist go on, but HQ grants no
 * stored value for them while that method is off. */
#ifndef TRIB_CRM_RENEWAL_SETTINGS_H
#define TRIB_CRM_RENEWAL_SETTINGS_H

#include "crm/io/payments/gateway_client.h"

extern const char *const renewal_methods[]; /* NULL ends it */

/* Whether each item of a list with commas is a method. */
bool renewal_settings_are_methods(const char *list);

bool renewal_settings_has_method(const struct crmd *d, const char *method);
bool renewal_settings_has_plan(const struct crmd *d, const char *plan);

/* Whether a member may choose this method for a plan with this price, or why not. */
enum gateway_offer renewal_settings_offers(const struct crmd *d, const char *method,
					   const char *plan, int64_t price);

#endif
