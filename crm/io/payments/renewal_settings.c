#include "crm/io/payments/renewal_settings.h"

#include <string.h>

const char *const renewal_methods[] = { "stored_value", "wechat", "alipay", "external", NULL };

/* Count the items of a list that equal `item`; with NULL, all of them. The list may be NULL. */
static size_t count_items(const char *list, const char *item)
{
	size_t n = 0;

	while (list != NULL && *(list += strspn(list, ", ")) != '\0') {
		size_t len = strcspn(list, ",");

		n += item == NULL || (strlen(item) == len && strncmp(list, item, len) == 0);
		list += len;
	}
	return n;
}

bool renewal_settings_are_methods(const char *list)
{
	size_t n = 0;

	for (const char *const *method = renewal_methods; *method != NULL; method++)
		n += count_items(list, *method);
	return n == count_items(list, NULL);
}

bool renewal_settings_has_method(const struct crmd *d, const char *method)
{
	return count_items(config_string(d->config, "crm", "renewal_methods"), method) > 0;
}

bool renewal_settings_has_plan(const struct crmd *d, const char *plan)
{
	const char *plans = config_string(d->config, "crm", "renewal_plans");

	return plans == NULL || count_items(plans, plan) > 0;
}

enum gateway_offer renewal_settings_offers(const struct crmd *d, const char *method,
					   const char *plan, int64_t price)
{
	if (!renewal_settings_has_method(d, method) || !renewal_settings_has_plan(d, plan))
		return GATEWAY_NOT_SET_UP;
	if (strcmp(method, "wechat") != 0 && strcmp(method, "alipay") != 0)
		return GATEWAY_OFFERED;
	return gateway_client_offers(d, method, plan, price);
}
