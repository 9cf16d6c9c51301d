#include "crm/io/payments/gateway_client.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/keys.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "crm/io/clock.h"
#include "crm/io/online/till_client.h"
#include "crm/io/payments/callbacks.h"
#include "crm/io/payments/gateway_probe.h"
#include "crm/io/saved_settings.h"

#define PEM_BYTES 8192
#define CONFIRMED_MAX 10000 /* a payment that is forgotten is queried once more */
#define CONFIRMED_BYTES (GATEWAY_TEXT_BYTES + 128)

struct account {
	struct gateway gateway; /* first, so that a gateway's address is its account's */
	const char *prefix; /* of its configuration's keys and of its files */
	const json_t *
		saved; /* borrowed: its form's values. NULL: the configuration and the key files have them. */
	const struct gateway *partner; /* of a sub-merchant: owns the keys */
	bool has_keys;
	struct account *next;
};

static const struct account kinds[] = {
	{ .prefix = "wechat_pay",
	  .gateway = { .name = "wechat", .protocol = &wechat_pay_protocol } },
	{ .prefix = "alipay", .gateway = { .name = "alipay", .protocol = &alipay_protocol } },
};
#define N_KINDS (sizeof(kinds) / sizeof(kinds[0]))

static struct account *accounts; /* owned: all that were ever in use */
static char why[KEYS_WHY_BYTES];

static const char *saved_value(const struct account *a, const char *name)
{
	char key[64];

	snprintf(key, sizeof(key), "%s_%s", a->prefix, name);
	return json_string_value(json_object_get(a->saved, key));
}

static const char *setting(const struct config *c, const struct account *a, const char *name)
{
	char key[64];

	snprintf(key, sizeof(key), "%s_%s", a->prefix, name);
	return a->saved != NULL ? saved_value(a, name) : config_string(c, "crm", key);
}

static bool is_wechat(const struct account *a)
{
	return a->gateway.protocol == &wechat_pay_protocol;
}

int gateway_client_check(const struct config *c, char *err)
{
	char template[WECHAT_TEMPLATE_BYTES];

	if (wechat_find_template(config_string(c, "crm", "wechat_pay_templates"), "", template) < 0)
		return config_refuse(
			c, "crm", "wechat_pay_templates", err,
			"must be plans with their templates' ids, such as gold-month=12535, gold-year=12536");
	for (const struct account *a = kinds; a < kinds + N_KINDS; a++) {
		const char *key = is_wechat(a) ? "wechat_pay_merchant" : "alipay_merchant",
			   *url = setting(c, a, "url");

		if (!config_has(c, "crm", key))
			continue;
		if (setting(c, a, "app_id") == NULL)
			return config_refuse(c, "crm", key, err, "needs '%s_app_id'", a->prefix);
		if (is_wechat(a) &&
		    (setting(c, a, "serial") == NULL || setting(c, a, "key_id") == NULL))
			return config_refuse(c, "crm", key, err,
					     "needs 'wechat_pay_serial' and 'wechat_pay_key_id'");
		if (strncmp(url, "https://", 8) != 0 && strncmp(url, "http://127.0.0.1:", 17) != 0)
			return config_refuse(c, "crm", key, err,
					     "needs a '%s_url' that begins with https://",
					     a->prefix);
	}
	return 0;
}

bool gateway_client_is_on(const struct crmd *d)
{
	return till_client_is_configured(d) &&
	       (config_has(d->config, "crm", "wechat_pay_merchant") ||
		config_has(d->config, "crm", "alipay_merchant"));
}

/* Read a key from its field or file. `why` then has the text for the case that its content is not `what`. */
static bool read_key(const struct crmd *d, const struct account *a, const char *field,
		     const char *ending, const char *what, char ret[PEM_BYTES])
{
	const char *saved = saved_value(a, field);
	char path[4200];

	if (a->saved != NULL) {
		snprintf(why, sizeof(why), "the console's settings of %s lack %s", a->prefix, what);
		snprintf(ret, PEM_BYTES, "%s", saved != NULL ? saved : "");
		return saved != NULL;
	}
	snprintf(path, sizeof(path), "%s/%s%s", d->data_dir, a->prefix, ending);
	if (key_file_read(path, ret, PEM_BYTES, why) < 0)
		return false;
	snprintf(why, sizeof(why), "%.200s must hold %s", path, what);
	return true;
}

static bool read_keys(const struct crmd *d, struct account *a, char text[PEM_BYTES])
{
	struct gateway *g = &a->gateway;

	if (g->own_key == NULL &&
	    read_key(d, a, "private_key", ".key", "a private RSA key of 2048 bits", text))
		g->own_key = signature_read_private_key(text);
	if (g->own_key == NULL)
		return false;
	if (g->their_key == NULL &&
	    read_key(d, a, "public_key", ".pub", "the gateway's public key", text))
		g->their_key = signature_read_public_key(text);
	if (g->their_key == NULL || !is_wechat(a))
		return g->their_key != NULL;
	if (!read_key(d, a, "v3_key", "_v3.key", "the 32 characters of the APIv3 key", text) ||
	    strcspn(text, " \r\n") != SIGNATURE_AES_KEY_BYTES)
		return false;
	memcpy(g->api_key, text, SIGNATURE_AES_KEY_BYTES);
	g->serial = setting(d->config, a, "serial");
	g->key_id = setting(d->config, a, "key_id");
	return true;
}

/* One-off payments work without this key. */
static bool read_v2_key(const struct crmd *d, struct account *a)
{
	char text[PEM_BYTES];

	if (!is_wechat(a) || a->gateway.v2_key[0] != '\0')
		return true;
	if (read_key(d, a, "v2_key", "_v2.key", "the 32 characters of the APIv2 key", text) &&
	    strcspn(text, " \r\n") == WECHAT_V2_KEY_BYTES)
		memcpy(a->gateway.v2_key, text, WECHAT_V2_KEY_BYTES);
	sodium_memzero(text, sizeof(text));
	return a->gateway.v2_key[0] != '\0';
}

static bool open_sub_merchant(struct account *a)
{
	if (a->partner == NULL)
		return false;
	a->gateway = *a->partner;
	a->gateway.partner = a->partner->merchant;
	a->gateway.merchant = saved_value(a, "merchant");
	a->gateway.auth_token = saved_value(a, "auth_token");
	a->has_keys = true;
	return true;
}

static bool open_account(const struct crmd *d, struct account *a)
{
	char text[PEM_BYTES];

	if (is_wechat(a))
		a->gateway.templates = config_string(d->config, "crm", "wechat_pay_templates");
	if (a->has_keys)
		return true;
	if (saved_value(a, "partner") != NULL)
		return open_sub_merchant(a);
	a->gateway.url = setting(d->config, a, "url");
	a->gateway.merchant = setting(d->config, a, "merchant");
	a->gateway.app_id = setting(d->config, a, "app_id");
	if (!is_wechat(a)) {
		a->gateway.product_code = setting(d->config, a, "product_code");
		a->gateway.sign_scene = setting(d->config, a, "sign_scene");
	}
	a->has_keys = a->gateway.merchant != NULL && read_keys(d, a, text);
	sodium_memzero(text, sizeof(text));
	return a->has_keys;
}

/* ---- finding a merchant ---- */

/* Return an account that is not open yet, with the saved values of a merchant; that of the chain for NULL. Its prefix
 * is NULL if there is no such merchant. */
static struct account describe(const struct crmd *d, const char *name, const char *merchant)
{
	struct account a = kinds[strcmp(name, kinds[0].gateway.name) != 0];
	char record[SETTINGS_NAME_BYTES];
	const char *own;

	if (strcmp(name, a.gateway.name) != 0)
		return (struct account){ 0 };
	a.saved = saved_settings_values(a.prefix);
	own = setting(d->config, &a, "merchant");
	if (merchant == NULL || (own != NULL && strcmp(merchant, own) == 0))
		return a;
	snprintf(record, sizeof(record), "%s-%s", a.prefix, merchant);
	if (saved_settings_values(record) == NULL)
		(void)saved_settings_load(d->data_dir);
	a.saved = saved_settings_values(record);
	return a.saved != NULL ? a : (struct account){ 0 };
}

/* NULL if it is no sub-merchant, or if its partner has no keys of its own. */
static const struct gateway *partner_of(const struct crmd *d, const struct account *a)
{
	const char *number = saved_value(a, "partner");
	struct account partner = describe(d, a->gateway.name, number);

	if (number == NULL || partner.prefix == NULL || saved_value(&partner, "partner") != NULL)
		return NULL;
	return gateway_client_of(d, a->gateway.name, number);
}

static struct account *find_account(const struct crmd *d, const char *name, const char *merchant)
{
	struct account wanted = describe(d, name, merchant);

	if (wanted.prefix == NULL)
		return NULL;
	wanted.partner = partner_of(d, &wanted);
	for (struct account *a = accounts; a != NULL; a = a->next) {
		if (a->prefix == wanted.prefix && a->saved == wanted.saved &&
		    a->partner == wanted.partner)
			return a;
	}
	wanted.next = accounts;
	accounts = xmalloc(sizeof(*accounts));
	*accounts = wanted;
	return accounts;
}

const struct gateway *gateway_client_of(const struct crmd *d, const char *name,
					const char *merchant)
{
	struct account *a = find_account(d, name, merchant);

	if (a == NULL || !open_account(d, a))
		return NULL;
	(void)read_v2_key(d, a);
	return &a->gateway;
}

const struct gateway *gateway_client_find(const struct crmd *d, const char *name)
{
	return till_client_is_configured(d) ? gateway_client_of(d, name, NULL) : NULL;
}

/* Return a gateway's merchant with the lowest number above `after`. */
static const struct gateway *next_of(const struct crmd *d, const struct account *kind,
				     const char *after)
{
	const struct gateway *best = gateway_client_of(d, kind->gateway.name, NULL), *g;
	size_t len = strlen(kind->prefix);
	const char *name;
	json_t *record;

	if (best != NULL && strcmp(best->merchant, after) <= 0)
		best = NULL;
	json_object_foreach(saved_settings_all(), name, record)
	{
		if (strncmp(name, kind->prefix, len) != 0 || name[len] != '-' ||
		    strcmp(name + len + 1, after) <= 0 ||
		    (best != NULL && strcmp(name + len + 1, best->merchant) >= 0))
			continue;
		g = gateway_client_of(d, kind->gateway.name, name + len + 1);
		if (g != NULL)
			best = g;
	}
	return best;
}

const struct gateway *gateway_client_next(const struct crmd *d, const struct gateway *after)
{
	const struct gateway *g;

	if (after == NULL)
		(void)saved_settings_load(d->data_dir);
	else if (after->protocol == kinds[1].gateway.protocol)
		return next_of(d, &kinds[1], after->merchant);
	g = next_of(d, &kinds[0], after != NULL ? after->merchant : "");
	return g != NULL ? g : next_of(d, &kinds[1], "");
}

struct gateway *gateway_client_create(const struct crmd *d, const char *name, const json_t *values)
{
	struct account *a = xmalloc(sizeof(*a));

	*a = describe(d, name, NULL);
	a->saved = values;
	a->partner = partner_of(d, a);
	if (!open_account(d, a)) {
		gateway_client_destroy(&a->gateway);
		return NULL;
	}
	(void)read_v2_key(d, a);
	return &a->gateway;
}

void gateway_client_destroy(struct gateway *g)
{
	if (g == NULL)
		return;
	if (g->partner == NULL) {
		gnutls_privkey_deinit(g->own_key);
		gnutls_pubkey_deinit(g->their_key);
	}
	sodium_memzero(g, sizeof(*g));
	free(g);
}

const char *gateway_client_trouble(const struct crmd *d)
{
	for (const struct account *kind = kinds; kind < kinds + N_KINDS; kind++) {
		struct account *a = find_account(d, kind->gateway.name, NULL);

		if (!open_account(d, a) && a->gateway.merchant != NULL)
			return why;
		if (a->has_keys && a->gateway.templates != NULL && !read_v2_key(d, a))
			return why;
	}
	return NULL;
}

/* ---- calls ---- */

enum gateway_offer gateway_client_offers(const struct crmd *d, const char *name, const char *plan,
					 int64_t price)
{
	const struct gateway *g = gateway_client_find(d, name);
	bool is_alipay = g != NULL && g->protocol == &alipay_protocol;
	char template[WECHAT_TEMPLATE_BYTES];

	if (g == NULL || gateway_probe_failure(g) != NULL ||
	    (is_alipay ? g->sign_scene == NULL : g->v2_key[0] == '\0'))
		return GATEWAY_NOT_SET_UP;
	if (!is_alipay && wechat_find_template(g->templates, plan, template) != 1)
		return GATEWAY_NO_TEMPLATE;
	if (price >
	    config_int(d->config, "crm", is_alipay ? "alipay_max_amount" : "wechat_pay_max_amount"))
		return GATEWAY_TOO_DEAR;
	return GATEWAY_OFFERED;
}

struct gateway_stamp gateway_client_stamp(void)
{
	struct gateway_stamp s = { .now_s = crm_wall_ms() / 1000 };
	uint8_t nonce[16];

	randombytes_buf(nonce, sizeof(nonce));
	sodium_bin2hex(s.nonce, sizeof(s.nonce), nonce, sizeof(nonce));
	return s;
}

static struct provider_request build(const struct crmd *d, const struct gateway *g,
				     enum gateway_call call, const struct gateway_order *o)
{
	const char *origin = config_string(d->config, "crm", "public_url");
	char *notify_url =
		provider_format("%s" CALLBACK_PATH "%s", origin != NULL ? origin : "", g->name);
	struct gateway_stamp stamp = gateway_client_stamp();
	struct gateway_order order = *o;
	struct provider_request r;

	if (order.notify_url == NULL && (call == GATEWAY_SIGN || call == GATEWAY_CHARGE))
		order.notify_url = notify_url;
	if (order.subject == NULL && call == GATEWAY_CHARGE)
		order.subject = "会员自动续费";
	r = g->protocol->build(g, call, &order, &stamp);
	free(notify_url);
	return r;
}

void gateway_client_call(struct crmd *d, const struct gateway *g, enum gateway_call call,
			 const struct gateway_order *o, http_done *done, void *ctx)
{
	struct provider_request r = build(d, g, call, o);

	http_client_call(d->client,
			 &(struct http_call){ .method = r.body != NULL ? "POST" : "GET",
					      .url = r.url,
					      .headers = (const char *const *)r.headers,
					      .body = r.body,
					      .body_len = r.body != NULL ? strlen(r.body) : 0,
					      .is_once = call == GATEWAY_CHARGE ||
							 call == GATEWAY_PAY,
					      .needs_public_address = g->needs_public_address,
					      .is_local = strncmp(g->url, "http:", 5) == 0 },
			 done, ctx);
	provider_request_finish(&r);
}

struct signing {
	const struct gateway *gateway;
	gateway_url_done *done;
	void *ctx;
};

/* Reading this answer needs nothing of the agreement. */
static void on_sign_answer(void *ctx, const struct http_result *answer)
{
	static const struct gateway_agreement any = { .code = "", .id = "" };
	struct signing s = *(struct signing *)ctx;
	struct gateway_result r = gateway_client_read(
		s.gateway, GATEWAY_SIGN, &(struct gateway_order){ .agreement = &any }, answer);

	free(ctx);
	if (r.outcome != GATEWAY_DONE)
		log_event(LOG_LEVEL_WARNING, "signing_not_started", "gateway=%s why=%s",
			  s.gateway->name, r.text);
	s.done(s.ctx, r.outcome == GATEWAY_DONE ? r.text : NULL);
}

void gateway_client_sign_url(struct crmd *d, const struct gateway *g, const struct gateway_order *o,
			     gateway_url_done *done, void *ctx)
{
	struct signing *s;

	if (g->protocol == &alipay_protocol || o->openid != NULL) {
		struct provider_request r = build(d, g, GATEWAY_SIGN, o);

		done(ctx, r.url);
		provider_request_finish(&r);
		return;
	}
	s = xmalloc(sizeof(*s));
	*s = (struct signing){ g, done, ctx };
	gateway_client_call(d, g, GATEWAY_SIGN, o, on_sign_answer, s);
}

static const char *header_of(const struct http_result *r, const char *name, char *ret, size_t cap)
{
	struct curl_header *h;

	snprintf(ret, cap, "%s",
		 curl_easy_header(r->easy, name, 0, CURLH_HEADER, -1, &h) == CURLHE_OK ? h->value :
											 "");
	return ret;
}

struct gateway_message gateway_client_message(const struct http_result *r,
					      struct gateway_headers *h)
{
	return (struct gateway_message){
		.status = r->status,
		.body = r->body,
		.len = r->len,
		.timestamp =
			header_of(r, "Wechatpay-Timestamp", h->timestamp, sizeof(h->timestamp)),
		.nonce = header_of(r, "Wechatpay-Nonce", h->nonce, sizeof(h->nonce)),
		.signature =
			header_of(r, "Wechatpay-Signature", h->signature, sizeof(h->signature)),
		.now_s = crm_wall_ms() / 1000,
	};
}

static json_t *confirmed; /* owned; its keys are those of confirmed_key() */

static const char *confirmed_key(const char *gateway, const char *number, int64_t amount,
				 const char *transaction, char ret[CONFIRMED_BYTES])
{
	snprintf(ret, CONFIRMED_BYTES, "%.8s %.64s %lld %s", gateway, number, (long long)amount,
		 transaction);
	return ret;
}

static void confirm(const struct gateway *g, const struct gateway_order *o, const char *transaction)
{
	char key[CONFIRMED_BYTES];

	if (confirmed == NULL)
		confirmed = xcheck(json_object());
	if (json_object_size(confirmed) >= CONFIRMED_MAX) /* the oldest is first */
		(void)json_object_del(confirmed, json_object_iter_key(json_object_iter(confirmed)));
	(void)json_object_set_new(confirmed,
				  confirmed_key(g->name, o->number, o->amount, transaction, key),
				  json_true());
}

bool gateway_client_has_confirmed(const json_t *payment)
{
	char key[CONFIRMED_BYTES];

	confirmed_key(json_text(payment, "gateway"), json_text(payment, "number"),
		      json_integer_value(json_object_get(payment, "amount")),
		      json_text(payment, "transaction"), key);
	return json_object_get(confirmed, key) != NULL;
}

struct gateway_result gateway_client_read(const struct gateway *g, enum gateway_call call,
					  const struct gateway_order *o,
					  const struct http_result *r)
{
	struct gateway_result result = gateway_result(GATEWAY_FAILED, "gateway_unreachable");
	struct gateway_headers headers;
	struct gateway_message m = gateway_client_message(r, &headers);

	if (r->outcome == HTTP_ANSWERED)
		result = g->protocol->read(g, call, o, &m);
	if (r->outcome != HTTP_ANSWERED)
		snprintf(result.message, sizeof(result.message), "%s", r->error);
	else if (result.outcome != GATEWAY_DONE)
		gateway_explain(g, &m, &result);
	if (result.outcome == GATEWAY_DONE && (call == GATEWAY_QUERY || call == GATEWAY_PAY))
		confirm(g, o, result.text);
	gateway_probe_note(g, call, &m, &result);
	return result;
}
