/* The calls about the chain's brand, and about the stores' posters. */
#include "crm/io/brand/brand.h"

#include <sodium.h>
#include <strings.h>

#include "common/io/xalloc.h"
#include "crm/io/api/routes.h"
#include "crm/io/brand/logo.h"
#include "crm/io/online/till_client.h"
#include "crm/io/saved_settings.h"
#include "crm/io/settings/sealed_settings.h"
#include "crm/io/settings/settings.h"
#include "crm/io/api/brand.sql.h"

void call_show_brand(struct call *c)
{
	call_reply(c, json_pack("{s:s, s:s, s:s, s:s, s:s}", "color", brand_color(), "logo",
				brand_value("logo"), "logo_type", brand_value("logo_type"), "terms",
				brand_value("terms"), "terms_en", brand_value("terms_en")));
}

/* False: the request has been answered. */
static bool check_color(struct call *c, const char *color)
{
	struct brand_text readable = brand_readable_color(color);
	char zh[200], en[200];

	if (strcasecmp(readable.text, color) == 0)
		return true;
	snprintf(zh, sizeof(zh), "颜色太浅，上面的白字看不清。请选深一些的颜色，如 %s",
		 readable.text);
	snprintf(en, sizeof(en),
		 "white text cannot be read on this colour. Choose a darker one, such as %s",
		 readable.text);
	call_refuse(c, CODE_BAD_VALUE, "color", zh, en);
	return false;
}

/* Put the logo's type into `values`. False: the request has been answered. */
static bool check_logo(struct call *c, const char *base64, json_t *values)
{
	const char *type = "", *error = NULL;
	size_t len = strlen(base64);
	uint8_t *bytes = call_alloc(c, len + 1);

	if (sodium_base642bin(bytes, len, base64, len, NULL, &len, NULL,
			      sodium_base64_VARIANT_ORIGINAL) != 0)
		error = "logo_not_image";
	else if (len > 0)
		error = logo_check(bytes, len, &type);
	if (error != NULL)
		api_refuse(c->req, error);
	else
		(void)json_object_set_new(values, "logo_type", json_string(type));
	return error == NULL;
}

/* The change is in force. If its copy has failed, the next comparison writes it. */
static void on_copied(void *call, int err, const PGresult *rows, const char *message)
{
	(void)err, (void)rows, (void)message;
	call_show_brand(call);
}

void call_set_brand(struct call *c)
{
	json_t *values = call_own_json(c, xcheck(json_copy(c->body)));
	int r;

	if ((call_has(c, "color") && !check_color(c, call_text(c, "color"))) ||
	    (call_has(c, "logo") && !check_logo(c, call_text(c, "logo"), values)))
		return;
	(void)json_object_update_missing(values, saved_settings_values(BRAND_RECORD));
	r = saved_settings_put(c->d->data_dir, BRAND_RECORD,
			       settings_new_record(BRAND_RECORD, values));
	if (r == ERR_INVALID)
		call_refuse(c, CODE_BAD_VALUE, "terms", "内容太长", "is too long");
	else if (r < 0)
		api_reply_failed(c->req, r, "the data folder cannot be written");
	else
		sealed_settings_copy(c->d, on_copied, c);
}

void call_list_posters(struct call *c)
{
	call_set(c, "can_register", json_boolean(till_client_is_configured(c->d)));
	call_set_text(c, "url", config_string(c->d->config, "crm", "public_url"));
	if (config_has(c->d->config, "crm", "sign_in_template"))
		call_query_row(c, via_reader, STATEMENT(list_posters), call_reply_row);
	else
		api_refuse(c->req, "page_not_served");
}
