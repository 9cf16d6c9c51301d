#include "crm/io/page/page.h"

#include <sodium.h>
#include <string.h>

#include "common/io/http/http_proxies.h"
#include "common/io/xalloc.h"
#include "crm/io/brand/brand.h"
#include "crm/io/instance.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/page/benefits/promises.h"
#include "crm/io/page/common/admission.h"
#include "crm/io/page/common/frame.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/common/shell.h"
#include "crm/io/page/ordering/cart.h"
#include "crm/io/page/ordering/pictures.h"
#include "crm/io/page/routes.h"
#include "crm/io/page/sign_in/stores.h"
#include "crm/io/page/profile/wechat.h"

#define PRUNE_S 3600.

#define GATHER_MS 25 /* under load, pages go through their steps in groups */

#define X(method, path, handler, access) { method, path, handler, access },
static const struct page_route routes[] = { PAGE_ROUTES(X){ 0 } };
#undef X

static bool is_on(const struct config *c)
{
	return config_has(c, "crm", "sign_in_template");
}

int page_check(const struct config *c, char *err)
{
	const char *url = config_string(c, "crm", "public_url");

	if (!http_proxies_are_valid(config_string(c, "crm", "trusted_proxies")))
		return config_refuse(c, "crm", "trusted_proxies", err, HTTP_PROXIES_WRONG);
	if (!is_on(c))
		return 0;
	if (url == NULL || !config_has(c, "crm", "sms_provider"))
		return config_refuse(c, "crm", "sign_in_template", err,
				     "needs 'public_url' and 'sms_provider'");
	/* Behind an unnamed proxy, all members would share the limit of one IP address. */
	if (strncmp(url, "https:", 6) == 0 && !config_has(c, "crm", "trusted_proxies"))
		return config_refuse(
			c, "crm", "sign_in_template", err,
			"needs 'trusted_proxies' for the proxy with TLS; trib-hq setup --domain sets one up");
	return 0;
}

static void read_language(struct page_request *r)
{
	const char *chosen = http_query(r->req, "lang"), *language = chosen;

	if (language == NULL)
		language = http_cookie(r->req, "lang");
	if (language == NULL)
		language = http_header(r->req, "Accept-Language");
	r->is_english = language != NULL && strncmp(language, "en", 2) == 0;
	if (chosen != NULL)
		http_reply_header(r->req, "Set-Cookie",
				  tr(r, "lang=zh; Path=/; Max-Age=31536000; SameSite=Lax",
				     "lang=en; Path=/; Max-Age=31536000; SameSite=Lax"));
}

static bool is_post(const struct page_request *r)
{
	return strcmp(r->route->method, "POST") == 0;
}

static bool has_csrf_token(const struct page_request *r)
{
	struct contact_hash given = { 0 }, token = contact_key_hash("csrf", r->cookie);

	return page_field(r, "csrf", given.hex, sizeof(given.hex)) &&
	       sodium_memcmp(given.hex, token.hex, sizeof(token.hex)) == 0;
}

/* Whoever has taken the card may know its PIN too. */
static void on_block_read(struct page_request *r, const PGresult *rows)
{
	if (!pg_bool(rows, 0, 0)) {
		r->route->handler(r);
		return;
	}
	html(r, "<nav><a href=/block>%s</a>", tr(r, "如何恢复使用", "How to pay again"));
	if (pg_bool(rows, 0, 1))
		html(r, "<a href=/renewal>%s</a>",
		     tr(r, "取消自动续费", "Cancel an automatic renewal"));
	html(r, "</nav>");
	page_refuse(
		r, 409, "会员卡已挂失，请到门店领取新卡，或请客服解挂。",
		"Your card is blocked. Get a new card in a store, or ask our support to end the block.");
}

static void admit_number(struct page_request *r)
{
	enum page_access needed = r->route->access;

	if (needed == ACCESS_NUMBER_BY_SMS_OR_ACCOUNT && r->access == ACCESS_ACCOUNT)
		r->route->handler(r);
	else if (r->is_by_wechat)
		wechat_refuse_session(r);
	else if (page_is_by_shell(r) && needed != ACCESS_NUMBER_SHOWN)
		page_ask_for_sms(r);
	else
		r->route->handler(r);
}

static void admit(struct page_request *r)
{
	enum page_access needed = r->route->access;
	bool is_about_number = needed == ACCESS_NUMBER_SHOWN || needed == ACCESS_NUMBER_BY_SMS ||
			       needed == ACCESS_NUMBER_BY_SMS_OR_ACCOUNT;

	http_set_known(r->req, r->access != ACCESS_NONE);
	if (r->access == ACCESS_ACCOUNT && needed == ACCESS_ACCOUNT_UNBLOCKED)
		page_query(r,
			   "SELECT book.member_page($1, current_date)->>'is_blocked' = 'true', "
			   "crm.has_subscriptions()",
			   1, (const char *const[]){ r->account_hex }, on_block_read);
	else if (r->access < (is_about_number ? ACCESS_NUMBER : needed))
		wechat_redirect_home(r);
	else if (is_about_number)
		admit_number(r);
	else
		r->route->handler(r);
}

/* False: the session has no account, or none that trib-crm has given it. */
static bool read_account(struct page_request *r, const PGresult *rows)
{
	char hex[sizeof(r->account_hex)];
	uint8_t id[ACCOUNT_ID_BYTES];

	if (pg_null(rows, 0, 0) || pg_uuid(rows, 0, 0, id) < 0 ||
	    strcmp(page_account_mac(r, sodium_bin2hex(hex, sizeof(hex), id, sizeof(id))).text,
		   pg_text(rows, 0, 5)) != 0)
		return false;
	account_format(id, r->account);
	strcpy(r->account_hex, hex);
	return true;
}

static void on_session(struct page_request *r, const PGresult *rows)
{
	if (PQntuples(rows) > 0) {
		r->access = ACCESS_NUMBER;
		r->has_renewals = pg_bool(rows, 0, 2);
		r->has_ordering = pg_bool(rows, 0, 6);
		snprintf(r->shell_user, sizeof(r->shell_user), "%s", pg_text(rows, 0, 7));
		r->has_cart = r->has_ordering && cart_has_lines(r);
	}
	if (PQntuples(rows) > 0 && read_account(r, rows)) {
		r->access = ACCESS_ACCOUNT;
		r->is_by_wechat = pg_bool(rows, 0, 3);
		r->has_wechat_link = pg_bool(rows, 0, 4);
	}
	if (PQntuples(rows) > 0 && is_post(r) && !pg_bool(rows, 0, 1))
		page_refuse(r, 429, "今天的操作次数过多，请明天再试。",
			    "You have sent too many forms today. Please try again tomorrow.");
	else
		admit(r);
}

static void use_session(struct page_request *r)
{
	static const char sql[] =
		"SELECT account, may_post, account IS NULL AND crm.has_subscriptions(),"
		" is_by_wechat, has_link, account_mac, book.has_ordering(), shell_user"
		" FROM crm.use_session($1, $2, $3)";
	struct page_hash hash = page_session_hash(r);
	const char *const values[] = { hash.text, is_post(r) ? "t" : "f", r->now };

	if (is_post(r))
		page_query(r, sql, 3, values, on_session);
	else
		page_read_on(r->d->page, GATHER_MS, r, sql, 3, values, on_session);
}

static void run(struct page_request *r)
{
	crm_now(r->now);
	if (instance_trouble() != NULL || instance_get()->has_clock_jumped)
		page_fail(r,
			  instance_trouble() != NULL ? instance_trouble() : "the clock has jumped");
	else if (r->route->access == ACCESS_RECEPTION)
		page_admit_reception(r);
	else if (!r->has_entered_code || (is_post(r) && r->route->access == ACCESS_NONE))
		admit(r);
	else if (http_has_query(r->req, "watch") && !page_admit_watch(r))
		page_send(r, 204, "text/plain", "");
	else
		use_session(r);
}

static void begin(struct page_request *r)
{
	bool has_cookie;

	read_language(r);
	stores_remember_poster(r);
	promises_remember_referrer(r);
	shell_read_payer(r);
	has_cookie = page_read_cookie(r);
	if (is_post(r) && (!has_cookie || !has_csrf_token(r)))
		page_refuse(
			r, 403, "页面已过期，请返回首页重试。浏览器须允许 Cookie。",
			"This page has expired. Please begin again. Your browser must accept cookies.");
	else
		admission_enter(r, run);
}

bool page_serve(struct crmd *d, struct http_request *req)
{
	const struct page_route *route = routes;
	struct page_request *r;

	if (!is_on(d->config))
		return false;
	if (strcmp(http_path(req), "/style.css") == 0 ||
	    strcmp(http_path(req), "/ordering.css") == 0 ||
	    strcmp(http_path(req), "/reception.css") == 0) {
		frame_send_style(req);
		return true;
	}
	if (strcmp(http_path(req), "/picture") == 0) {
		pictures_serve(d, req);
		return true;
	}
	if (strcmp(http_path(req), "/page.js") == 0 ||
	    strcmp(http_path(req), "/ordering.js") == 0) {
		frame_send_script(req);
		return true;
	}
	if (strcmp(http_path(req), "/logo") == 0) {
		brand_send_logo(req);
		return true;
	}
	while (route->method != NULL && (strcmp(route->method, http_method(req)) != 0 ||
					 strcmp(route->path, http_path(req)) != 0))
		route++;
	if (route->method == NULL)
		return false;
	r = xmalloc(sizeof(*r));
	*r = (struct page_request){ .d = d, .req = req, .route = route };
	begin(r);
	return true;
}

/* ---- expired rows ---- */

static void prune(void *ctx);
static struct worker pruner = { .run = prune };

static void on_pruned(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx, (void)message;
	worker_done(&pruner, err == 0 && pg_bool(rows, 0, 0) ? 0. : PRUNE_S);
}

static void prune(void *ctx)
{
	const struct crmd *d = ctx;

	db_query(d->batch, "SELECT crm.prune_page()", 0, NULL, on_pruned, NULL);
}

void page_start(struct crmd *d)
{
	worker_wake(&pruner, &d->workers, 0.);
}
