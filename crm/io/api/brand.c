/* The calls about the chain's brand, and about the stores' posters. */
#include "crm/io/brand/brand.h"

#include <sodium.h>
#include <strings.h>

#include "common/io/json_text.h"
#include "common/io/rules/offer_words.h"
#include "common/io/sandbox/sandbox.h"
#include "common/io/xalloc.h"
#include "crm/io/api/routes.h"
#include "crm/io/brand/logo.h"
#include "crm/io/clock.h"
#include "crm/io/offers/rule_cache.h"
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

/* The change is in force. If its copy has failed, the next comparison writes it. */
static void on_copied(void *call, int err, const PGresult *rows, const char *message)
{
	(void)err, (void)rows, (void)message;
	call_show_brand(call);
}

static void save_brand(struct call *c, const char *logo_type)
{
	json_t *values = call_own_json(c, xcheck(json_copy(c->body)));
	int r;

	if (call_has(c, "logo"))
		(void)json_object_set_new(values, "logo_type", json_string(logo_type));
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

static void on_reported(struct call *c, const PGresult *rows)
{
	(void)rows;
	api_refuse(c->req, "logo_not_image");
}

static void on_logo_checked(void *call, enum sandbox_end end, char *output, size_t len)
{
	struct call *c = call;

	(void)len;
	if (end == SANDBOX_KILLED)
		call_query(c, via_reader, STATEMENT(report_logo), on_reported);
	else if (end == SANDBOX_FAILED)
		api_refuse(c->req, "no_sandbox");
	else if (logo_error(output) != NULL)
		api_refuse(c->req, logo_error(output));
	else
		save_brand(c, output);
	free(output);
}

static void check_logo(struct call *c, const char *base64)
{
	size_t len = strlen(base64);
	struct sandbox_job job = {
		.task = LOGO_TASK,
		.input[0].iov_base = call_alloc(c, len),
		.output_max_bytes = 64,
		.done = on_logo_checked,
		.ctx = c,
	};
	int r;

	if (sodium_base642bin(job.input[0].iov_base, len, base64, len, NULL, &job.input[0].iov_len,
			      NULL, sodium_base64_VARIANT_ORIGINAL) != 0)
		api_refuse(c->req, "logo_not_image");
	else if (job.input[0].iov_len > LOGO_MAX_BYTES)
		api_refuse(c->req, "logo_too_large");
	else if ((r = sandbox_start(c->d->loop, &job)) < 0)
		api_refuse(c->req, r == ERR_AGAIN ? "sandbox_busy" : "no_sandbox");
}

void call_set_brand(struct call *c)
{
	if (call_has(c, "color") && !check_color(c, call_text(c, "color")))
		return;
	if (call_has(c, "logo") && call_text(c, "logo")[0] != '\0')
		check_logo(c, call_text(c, "logo"));
	else
		save_brand(c, "");
}

/* The words for the welcome coupon in one language, as a new string; or NULL. */
static json_t *describe_gift(const json_t *promise, bool is_english)
{
	struct offer_reader m = rule_cache_reader(json_object_get(promise, "reader"), is_english);
	const struct rule_def *d = offer_find_own_coupon(&m, json_text(promise, "coupon"));
	struct offer_words w;

	if (d == NULL)
		return NULL;
	offer_describe(&m, d, &w);
	return json_sprintf("%s%s%s", w.phrase, w.terms[0] != '\0' ? " · " : "", w.terms);
}

static void on_rules_cached(void *call)
{
	struct call *c = call;

	call_set(c, "gift",
		 json_pack("{s:o, s:o}", "zh", describe_gift(c->state, false), "en",
			   describe_gift(c->state, true)));
	call_query_row(c, via_reader, STATEMENT(list_posters), call_reply_row);
}

static void on_gift_read(struct call *c, const PGresult *rows)
{
	const json_t *reader;

	c->state = call_own_json(c, json_loads(pg_text(rows, 0, 0), 0, NULL));
	reader = json_object_get(c->state, "reader");
	rule_cache_require(c->d, json_integer_value(json_object_get(reader, "version")),
			   on_rules_cached, c);
}

void call_list_posters(struct call *c)
{
	char now[CRM_TIME_BYTES];

	call_set(c, "can_register", json_boolean(till_client_is_configured(c->d)));
	call_set_text(c, "url", config_string(c->d->config, "crm", "public_url"));
	call_set_text(c, "at", crm_now(now));
	if (config_has(c->d->config, "crm", "sign_in_template"))
		call_query_row(c, via_reader, STATEMENT(read_gift), on_gift_read);
	else
		api_refuse(c->req, "page_not_served");
}
