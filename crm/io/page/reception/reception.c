/* Pairs a device with a store's reception page, admits its requests, and has what its pages share.
 *
 * A device has a cookie of its own, and no member's session counts here. Forms have the CSRF token of any page. */
#include "crm/io/page/reception/reception.h"

#include <string.h>

#include "common/io/date.h"
#include "common/io/json_text.h"
#include "common/io/words.h"
#include "crm/io/events/revoked.h"
#include "crm/io/hq_client.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/note_key.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/reception/reception.sql.h"
#include "crm/io/providers/provider.h"

#define NAMES_MAX 500 /* of one call to HQ */
#define TOKEN_BYTES 15 /* in hex, it fits a request's `text` */

static const char *cookie_name(const struct page_request *r)
{
	return page_is_encrypted(r->d) ? "__Host-reception" : "reception";
}

/* Browsers keep a cookie for at most 400 days, so each request renews it. */
static void set_cookie(struct page_request *r, const char *token)
{
	char header[160];

	snprintf(header, sizeof(header),
		 "%s=%s; Path=/; Max-Age=31536000; HttpOnly; SameSite=Lax%s", cookie_name(r), token,
		 page_is_encrypted(r->d) ? "; Secure" : "");
	http_reply_header(r->req, "Set-Cookie", header);
}

static void show_pairing(struct page_request *r)
{
	if (r->error == NULL && strcmp(r->route->method, "POST") == 0)
		page_set_error(r, 403, "本设备尚未配对，或已被吊销。",
			       "This device is not paired, or was revoked.");
	html(r, "<section><p>%s</p>",
	     tr(r, "本页供门店员工使用。请向总部索取配对码。",
		"This page is for a store's staff. Ask HQ for a code."));
	html_begin_form(r, "/reception/pair");
	html_field(r, "code", tr(r, "配对码", "Pairing code"), "",
		   "required maxlength=30 autocomplete=off");
	html_end_form(r, tr(r, "配对", "Pair this device"));
	html(r, "</section>");
	page_reply(r, tr(r, "门店前台", "Reception"));
}

static void on_paired(struct page_request *r, const PGresult *rows)
{
	if (PQntuples(rows) == 0) {
		page_set_error(r, 400, "配对码不正确、已使用或已过期。",
			       "The code is wrong, used or expired.");
		show_pairing(r);
		return;
	}
	set_cookie(r, r->text);
	page_redirect(r, "/reception");
}

/* The token follows from the code and the browser's cookie, so a form whose response was lost can be sent again. */
void page_pair_reception(struct page_request *r)
{
	char code[32], seed[PAGE_COOKIE_BYTES + sizeof(code)];
	char address[HTTP_ADDRESS_BYTES];
	size_t len = 0;

	(void)page_field(r, "code", code, sizeof(code));
	for (const char *c = code; *c != '\0'; c++) {
		if (*c != '-' && *c != ' ')
			code[len++] = *c;
	}
	code[len] = '\0';
	snprintf(seed, sizeof(seed), "%s%s", r->cookie, code);
	snprintf(r->text, sizeof(r->text), "%.*s", 2 * TOKEN_BYTES,
		 contact_key_hash("device", seed).hex);
	page_query(r, pair_sql, 5,
		   (const char *const[]){ page_hash("pairing", code).text,
					  page_hash("reception", r->text).text, revoked_ids(),
					  r->now, page_client_address(r, address) },
		   on_paired);
}

static void on_device(struct page_request *r, const PGresult *rows)
{
	if (PQntuples(rows) == 0) {
		show_pairing(r);
	} else if (!pg_bool(rows, 0, USE_MAY_POST)) {
		page_refuse(
			r, 429, "本设备今天的操作次数过多，请明天再试。",
			"This device has sent too many forms today. Please try again tomorrow.");
	} else {
		http_set_known(r->req, true);
		set_cookie(r, http_cookie(r->req, cookie_name(r)));
		r->kept = json_loads(pg_text(rows, 0, USE_DEVICE), 0, NULL);
		r->route->handler(r);
	}
}

void page_admit_reception(struct page_request *r)
{
	const char *token = http_cookie(r->req, cookie_name(r));
	char address[HTTP_ADDRESS_BYTES];

	if (token == NULL || strlen(token) != 2 * (size_t)TOKEN_BYTES)
		show_pairing(r);
	else
		page_query(r, use_sql, 5,
			   (const char *const[]){ page_hash("reception", token).text, revoked_ids(),
						  strcmp(r->route->method, "POST") == 0 ? "t" : "f",
						  r->now, page_client_address(r, address) },
			   on_device);
}

const char *reception_get(const struct page_request *r, const char *field)
{
	return json_text(r->kept, field);
}

const char *reception_query_day(const struct page_request *r)
{
	const char *day = http_query(r->req, "day");
	int32_t number;

	return day != NULL && date_parse(day, &number) == 0 ? day : NULL;
}

const char *reception_query_number(const struct page_request *r, const char *name)
{
	const char *text = http_query(r->req, name);

	return text != NULL && page_is_digits(text, 1, 15) ? text : NULL;
}

static bool has_account(const json_t *item)
{
	return json_is_string(json_object_get(item, "account"));
}

static void on_names(void *ctx, const struct http_result *result)
{
	json_t *answer = result->status == 200 ? json_loadb(result->body, result->len, 0, NULL) :
						 NULL,
	       *item;
	struct page_request *r = ctx;
	json_t *page = json_object_get(r->kept, "page");
	size_t i, n_named = 0;

	json_array_foreach(json_object_get(page, "items"), i, item)
	{
		if (has_account(item))
			(void)json_object_update(
				item, json_array_get(json_object_get(answer, "items"), n_named++));
	}
	if (answer == NULL)
		html(r, "<section><p>%s</section>",
		     tr(r, "总部暂时连不上，无法显示姓名。",
			"HQ does not answer, so the names are missing."));
	json_decref(answer);
	r->on_answer(r, page);
}

void reception_add_names(struct page_request *r, const PGresult *rows, page_answer_handler *next)
{
	json_t *page = json_loads(pg_text(rows, 0, 0), 0, NULL), *accounts = json_array(), *item;
	size_t i;

	json_array_foreach(json_object_get(page, "items"), i, item)
	{
		if (has_account(item) && json_array_size(accounts) < NAMES_MAX)
			(void)json_array_append(accounts, json_object_get(item, "account"));
		if (json_text(item, "text")[0] != '\0')
			(void)json_object_set_new(item, "text",
						  note_decrypt(json_text(item, "text")));
	}
	(void)json_object_set_new(r->kept, "page", page);
	r->on_answer = next;
	if (json_array_size(accounts) > 0)
		hq_client_call(r->d, "POST", "/v1/crm/masked-names",
			       json_pack("{s:O}", "accounts", accounts), on_names, r);
	else
		next(r, page);
	json_decref(accounts);
}

void reception_add_member(struct page_request *r, const json_t *item)
{
	const struct word *stage = word_find("stage", json_text(item, "stage"));
	const char *name = json_text(item, "name"), *tags = json_text(item, "tags");

	html(r, "<p><a href=\"/reception/member?member=%s\">%s</a>", json_text(item, "member"),
	     name[0] != '\0' ? name : tr(r, "会员", "Member"));
	if (stage != NULL)
		html(r, " · %s", tr(r, stage->zh, stage->en));
	html(r, "%s%s%s</p>",
	     json_is_true(json_object_get(item, "has_flag")) ?
		     tr(r, " · 爽约标记", " · No-show flag") :
		     "",
	     tags[0] != '\0' ? " · " : "", tags);
}

static void add_tab(struct page_request *r, const char *path, const char *label)
{
	html(r, "<a href=%s%s>%s</a>", path,
	     strcmp(path, r->route->path) == 0 ? " aria-current=page" : "", label);
}

void reception_reply(struct page_request *r, const char *title)
{
	struct sqltext content = r->html;
	char heading[256];

	r->html = (struct sqltext){ 0 };
	html(r, "<nav class=chips>");
	add_tab(r, "/reception", tr(r, "预约", "Day"));
	add_tab(r, "/reception/book", tr(r, "代客预约", "Book"));
	add_tab(r, "/reception/time-off", tr(r, "休假", "Time off"));
	add_tab(r, "/reception/follow-ups", tr(r, "回访", "Follow-ups"));
	add_tab(r, "/reception/tickets", tr(r, "工单", "Tickets"));
	html(r, "</nav>");
	sqltext_add(&r->html, content.data != NULL ? content.data : "");
	sqltext_finish(&content);
	snprintf(heading, sizeof(heading), "%s · %s",
		 html_name(r, json_object_get(r->kept, "name"), reception_get(r, "store")), title);
	page_reply(r, heading);
}
