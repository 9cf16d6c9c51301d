#include "crm/io/page/card/code_block.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/core/member_code.h"
#include "common/io/json_text.h"
#include "crm/io/hq_client.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/common/offers.h"
#include "crm/io/page/card/pass.h"
#include "crm/io/providers/provider.h"

#define RELOAD_S 60
#define RELOADS_MAX 10
#define CALLS_MAX 64 /* a third of the requests that may run (CR23) */

static int n_calls;
static bool
	is_hq_offline; /* the last call got no answer; then only one page at a time waits for HQ */

static void on_code(void *ctx, const struct http_result *result)
{
	struct page_request *r = ctx;

	n_calls--;
	is_hq_offline = result->outcome != HTTP_ANSWERED;
	if (result->status == 200)
		r->member_code = json_loadb(result->body, result->len, 0, NULL);
	(void)pass_drop_if_ended(r, r->member_code);
	if (r->d->workers.is_stopped)
		page_fail(r, "shutting down");
	else
		r->after_steps(r);
}

void code_block_fetch(struct page_request *r, page_handler *next)
{
	if (!pass_is_in_cookie(r) || n_calls >= (is_hq_offline ? 1 : CALLS_MAX)) {
		next(r);
		return;
	}
	n_calls++;
	r->after_steps = next;
	hq_client_call_within(r->d, "POST", PASS_CODES_PATH, pass_code_request(r, "pay"),
			      (long)config_int(r->d->config, "crm", "member_code_wait_ms"), on_code,
			      r);
}

/* The address counts the reloads, so that a page which was left open stops asking HQ. */
static void add_reload(struct page_request *r)
{
	const char *given = http_query(r->req, "reload");
	long n = given != NULL && page_is_digits(given, 1, 2) ? strtol(given, NULL, 10) : 0;
	char path[64];

	snprintf(path, sizeof(path), "/?reload=%ld&seen=%s", n + 1, r->seen);
	page_refresh_from(r, n < RELOADS_MAX ? RELOAD_S : 0, path);
	html(r, " · <a href=/>%s</a>", tr(r, "刷新", "Reload"));
}

/* A till asks for the PIN with an old code, so the code stays, and the script changes only these words. */
static void add_validity(struct page_request *r)
{
	time_t until_s = crm_wall_ms() / 1000 + MEMBER_CODE_FRESH_S;
	char until[8];

	strftime(until, sizeof(until), "%H:%M", localtime_r(&until_s, &(struct tm){ 0 }));
	sqltext_addf(&r->html, "<span data-seconds=%d>", MEMBER_CODE_FRESH_S);
	html(r, tr(r, "%s 前免密，单日限 %s", "No PIN until %s, up to %s a day"), until,
	     html_yuan(r->member_code, "code_limit").text);
	html(r, "</span><b class=hot hidden>%s</b>",
	     tr(r, "免密已过期，付款需输入密码", "This code is old, and needs your PIN"));
}

static void add_hint(struct page_request *r, const struct member_code *code, const json_t *page)
{
	if (code->hq_tag != 0) {
		add_validity(r);
		add_reload(r);
	} else if (pass_is_in_cookie(r) && r->member_code == NULL) {
		html(r, "%s",
		     tr(r, "暂时无法免密，付款需输入密码", "For now, paying needs your PIN"));
		add_reload(r);
	} else if (json_is_false(json_object_get(page, "has_pin"))) {
		html(r, "%s",
		     tr(r, "凭此码付款，请先到门店设置支付密码",
			"To pay by this code, first set a PIN in a store"));
	} else {
		html(r, "%s", tr(r, "付款需输入密码", "Paying needs your PIN"));
		if (pass_limit_minor(r) > 0)
			html(r, " · <a href=/pass>%s</a>",
			     tr(r, "开启小额免密", "Pay without PIN"));
	}
}

void code_block_add(struct page_request *r, const json_t *page)
{
	char text[MEMBER_CODE_DIGITS + 1];
	uint8_t id[ACCOUNT_ID_BYTES];
	struct member_code code;

	if (account_parse(r->account, id) < 0)
		return;
	if (member_code_parse(json_text(r->member_code, "code"), &code) < 0)
		code = member_code_of(MEMBER_CODE_PAY, id, crm_wall_ms() / 1000);
	member_code_format(&code, text);
	html(r, "<div class=code>");
	html_qr(r, text, tr(r, "会员码", "Member code"));
	html(r, "<b>%s</b><small>",
	     tr(r, "结账时出示，可积分、用券、付款", "Show this code when you pay"));
	add_hint(r, &code, page);
	html(r, "</small></div>");
}
