#include "crm/io/page/profile/codes.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/http/http_proxies.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "crm/io/hq_client.h"
#include "crm/io/messages/channels.h"
#include "crm/io/page/common/html.h"

#define CAPPED_MS INT64_C(3600000)

enum fate {
	FATE_SENT,
	FATE_CAPPED_MEMBER,
	FATE_CAPPED_OTHER,
	FATE_FAILED,
	N_FATES
};

static int64_t n_fates[N_FATES];
static int64_t capped_ms; /* when the day's limit last held an SMS back */

/* An SMS on its way. */
struct delivery {
	struct crmd *d;
	char phone[MEMBER_PHONE_MAX + 1], code[PAGE_CODE_BYTES];
	struct page_hash browser;
	bool is_member;
};

static struct page_hash secret_of(const struct page_request *r, const char *code)
{
	char text[64];

	snprintf(text, sizeof(text), "%s %s", code, r->account);
	return page_hash("code", text);
}

static struct page_hash range_of(const struct page_request *r, enum http_range range)
{
	char text[HTTP_ADDRESS_BYTES];

	return page_hash("address", page_client_range(r, range, text));
}

static struct page_hash browser_of(const struct page_request *r)
{
	return page_hash("browser", r->browser);
}

void code_add(struct page_request *r, const char *contact, page_rows_handler *next)
{
	snprintf(r->text, sizeof(r->text), "%06u", (unsigned)randombytes_uniform(1000000));
	page_query_on(r->d->codes, r, "SELECT crm.add_code($1, $2, $3, $4, $5, $6)", 6,
		      (const char *const[]){ page_hash("contact", contact).text, browser_of(r).text,
					     range_of(r, HTTP_RANGE_ADDRESS).text,
					     range_of(r, HTTP_RANGE_NETWORK).text,
					     secret_of(r, r->text).text, r->now },
		      next);
}

bool code_check_added(struct page_request *r, const PGresult *rows)
{
	const char *limit = pg_text(rows, 0, 0);

	if (strcmp(limit, "minute") == 0)
		page_set_error(
			r, 429, "验证码刚刚发送过。请输入该验证码，或一分钟后重新获取。",
			"A code has just been sent. Enter it, or ask for a new one in a minute.");
	else if (strcmp(limit, "recipient") == 0)
		page_set_error(
			r, 429, "获取验证码的次数过多（每小时 5 次，每天 10 次），请稍后再试。",
			"You can get 5 codes an hour, and 10 a day. Please try again later.");
	else if (limit[0] != '\0')
		page_set_error(
			r, 429, "当前网络获取验证码的次数过多，请换用手机流量，或一小时后再试。",
			"Too many codes were requested from this network. Use mobile data, or try again in an hour.");
	return limit[0] == '\0';
}

void code_try(struct page_request *r, const char *contact, page_rows_handler *next)
{
	char code[PAGE_CODE_BYTES];

	(void)page_field(r, "code", code, sizeof(code)); /* "" is a wrong code */
	page_query_on(r->d->codes, r, "SELECT crm.try_code($1, $2, $3, $4)", 4,
		      (const char *const[]){ page_hash("contact", contact).text, browser_of(r).text,
					     secret_of(r, code).text, r->now },
		      next);
}

bool code_check_tried(struct page_request *r, const PGresult *rows)
{
	const char *outcome = pg_text(rows, 0, 0);

	if (strcmp(outcome, "wrong") == 0)
		page_set_error(r, 400, "验证码不正确。", "This is not the right code.");
	else if (strcmp(outcome, "right") != 0)
		page_set_error(r, 400, "验证码已失效，请重新获取。",
			       "The code is no longer valid. Ask for a new one.");
	return strcmp(outcome, "right") == 0;
}

void code_add_field(struct page_request *r)
{
	html_field(
		r, "code", tr(r, "验证码", "Code"), "",
		"required inputmode=numeric pattern=[0-9]{6} maxlength=6 autocomplete=one-time-code");
}

/* ---- sending ---- */

static void on_outcome(int64_t id, const char *outcome, const char *code)
{
	bool is_sent = strcmp(outcome, "accepted") == 0;

	(void)id;
	n_fates[is_sent ? FATE_SENT : FATE_FAILED]++;
	if (!is_sent)
		log_event(LOG_LEVEL_WARNING, "code_not_sent", "outcome=%s code=%s", outcome, code);
}

/* Takes both objects. False: the channel is paused. */
static bool send_code(const char *channel, const char *to, json_t *form, json_t *values)
{
	bool is_open = channels_provider(channel) != NULL;
	uint8_t random[16];
	char nonce[33];

	randombytes_buf(random, sizeof(random));
	sodium_bin2hex(nonce, sizeof(nonce), random, sizeof(random));
	if (is_open)
		channels_send(channel,
			      &(struct message){ .reference = nonce,
						 .to = to,
						 .template = CODE_TEMPLATE,
						 .form = form,
						 .values = values,
						 .nonce = nonce,
						 .now_s = crm_wall_ms() / 1000 },
			      on_outcome, 0);
	else
		n_fates[FATE_FAILED]++;
	json_decref(form);
	json_decref(values);
	return is_open;
}

bool code_send_mail(const struct page_request *r, const char *address)
{
	return send_code(
		"mail", address,
		json_pack(
			"{s:s, s:s}", "subject",
			tr(r, "{chain}邮箱验证码", "Your code for {chain}"), "text",
			tr(r, "您的验证码是 {code}，5 分钟内有效。如非本人操作，请忽略此邮件。",
			   "Your code is {code}. It is valid for 5 minutes. If you have not asked for it, "
			   "ignore this mail.")),
		json_pack("{s:s, s:s}", "chain", r->d->chain_name, "code", r->text));
}

static void end_delivery(struct delivery *x)
{
	sodium_memzero(x, sizeof(*x));
	free(x);
}

static void on_counted(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct delivery *x = ctx;

	(void)message;
	if (err == 0 && !pg_bool(rows, 0, 0))
		capped_ms = crm_wall_ms();
	if (err != 0)
		n_fates[FATE_FAILED]++;
	else if (!pg_bool(rows, 0, 0))
		n_fates[x->is_member ? FATE_CAPPED_MEMBER : FATE_CAPPED_OTHER]++;
	else
		(void)send_code("sms", x->phone,
				json_pack("{s:s, s:s}", "template",
					  config_string(x->d->config, "crm", "sign_in_template"),
					  "text", "{code}"),
				json_pack("{s:s}", "code", x->code));
	end_delivery(x);
}

/* If HQ has refused the search, the number counts as a non-member's, so a member can still opt out. */
static void on_searched(void *ctx, const struct http_result *result)
{
	json_t *answer = json_loadb(result->body, result->len, 0, NULL);
	char most[24], now[CRM_TIME_BYTES];
	struct delivery *x = ctx;

	x->is_member = json_is_true(json_object_get(answer, "is_member"));
	json_decref(answer);
	snprintf(most, sizeof(most), "%d", (int)config_int(x->d->config, "crm", "codes_per_day"));
	db_query(x->d->codes, "SELECT crm.count_code($1, $2, $3, $4, $5)", 5,
		 (const char *const[]){ page_hash("contact", x->phone).text, x->browser.text,
					x->is_member ? "t" : "f", most, crm_now(now) },
		 on_counted, x);
}

void code_send_sms(const struct page_request *r)
{
	struct delivery *x = xmalloc(sizeof(*x));

	*x = (struct delivery){ .d = r->d, .browser = browser_of(r) };
	snprintf(x->phone, sizeof(x->phone), "%s", r->phone);
	snprintf(x->code, sizeof(x->code), "%.*s", PAGE_CODE_BYTES - 1, r->text);
	hq_client_call(r->d, "POST", "/v1/crm/member-searches",
		       json_pack("{s:s, s:b}", "phone", r->phone, "without_accounts", true),
		       on_searched, x);
}

bool codes_are_capped(void)
{
	return capped_ms > crm_wall_ms() - CAPPED_MS;
}

void codes_measure(struct metrics *m)
{
	static const char *const names[N_FATES] = { "sent", "capped_member", "capped_other",
						    "failed" };
	const char *family = "tributary_crm_codes_total";

	metrics_family(m, family, METRICS_COUNTER,
		       "Codes of the member's page, by what became of them.");
	for (size_t i = 0; i < N_FATES; i++)
		metrics_sample(m, family, METRICS_LABELS({ "outcome", names[i] }), n_fates[i], 0);
}
