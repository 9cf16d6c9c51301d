/* GET /v1/crm/renewal-setup: the settings of renewals, and what they still need. */
#include "common/io/json_text.h"
#include "crm/io/api/routes.h"
#include "crm/io/messages/channels.h"
#include "crm/io/online/till_client.h"
#include "crm/io/payments/renewal_settings.h"
#include "crm/io/api/renewal_setup.sql.h"

/* `field` says what the name is that of. Without a name, it is left out. */
static void add_need(json_t *missing, const char *need, const char *field, const char *name)
{
	(void)json_array_append_new(missing, json_pack("{s:s, s:s*}", "need", need, field, name));
}

/* Add what all methods need. */
static void check_basics(const struct crmd *d, json_t *setup, json_t *missing)
{
	json_t *item;
	size_t i, n_chosen = 0;

	json_array_foreach(json_object_get(setup, "plans"), i, item)
	{
		bool is_chosen = renewal_settings_has_plan(d, json_text(item, "id"));

		(void)json_object_set_new(item, "is_chosen", json_boolean(is_chosen));
		n_chosen += is_chosen;
	}
	if (json_array_size(json_object_get(setup, "plans")) == 0)
		add_need(missing, "plan", "", NULL);
	if (!till_client_is_configured(d))
		add_need(missing, "online", "", NULL);
	if (!channels_is_configured("sms") || !config_has(d->config, "crm", "sign_in_template"))
		add_need(missing, "member_page", "", NULL);
	json_array_foreach(json_object_get(setup, "templates"), i, item)
	{
		add_need(missing, "template", "template", json_string_value(item));
	}
	if (n_chosen == 0 || !config_has(d->config, "crm", "renewal_methods"))
		add_need(missing, "choice", "", NULL);
}

/* Add what a chosen method needs. Returns whether it renews any plan. */
static bool check_method(const struct crmd *d, const char *method, json_t *setup, json_t *missing)
{
	bool is_alipay = strcmp(method, "alipay") == 0, is_offered = false;
	json_t *plan;
	size_t i;

	if (strcmp(method, "external") == 0 && !json_is_true(json_object_get(setup, "has_webhook")))
		add_need(missing, "webhook", "", NULL);
	json_array_foreach(json_object_get(setup, "plans"), i, plan)
	{
		const char *id = json_text(plan, "id");

		if (!renewal_settings_has_plan(d, id))
			continue;
		switch (renewal_settings_offers(
			d, method, id, json_integer_value(json_object_get(plan, "price")))) {
		case GATEWAY_NOT_SET_UP:
			add_need(missing, is_alipay ? "alipay" : "wechat_pay", "", NULL);
			return false;
		case GATEWAY_NO_TEMPLATE:
			add_need(missing, "wechat_template", "plan", id);
			break;
		case GATEWAY_TOO_DEAR:
			add_need(missing, is_alipay ? "alipay_limit" : "wechat_limit", "plan", id);
			break;
		case GATEWAY_OFFERED:
			is_offered = true;
			break;
		}
	}
	return is_offered;
}

static void on_read(struct call *c, const PGresult *rows)
{
	json_t *setup = call_own_json(c, api_written(rows)), *missing = json_array(),
	       *methods = json_array();
	const struct config *config = c->d->config;
	bool has_basics, is_offered = false;

	check_basics(c->d, setup, missing);
	has_basics = json_array_size(missing) == 0;
	if (json_is_true(json_object_get(setup, "needs_balance")) &&
	    !renewal_settings_has_method(c->d, "stored_value"))
		add_need(missing, "balance", "", NULL);
	for (const char *const *method = renewal_methods; *method != NULL; method++) {
		if (renewal_settings_has_method(c->d, *method)) {
			(void)json_array_append_new(methods, json_string(*method));
			is_offered |= check_method(c->d, *method, setup, missing);
		}
	}
	call_reply(c, json_pack("{s:b, s:O, s:s?, s:o, s:i, s:s?, s:o}", "is_on",
				has_basics && is_offered, "plans", json_object_get(setup, "plans"),
				"renewal_plans", config_string(config, "crm", "renewal_plans"),
				"methods", methods, "notice_days",
				(int)config_int(config, "crm", "renewal_notice_days"),
				"wechat_pay_templates",
				config_string(config, "crm", "wechat_pay_templates"), "missing",
				missing));
}

void call_show_renewal_setup(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(read_renewal_setup), on_read);
}
