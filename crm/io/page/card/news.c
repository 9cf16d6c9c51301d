#include "crm/io/page/card/news.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "crm/io/hq_client.h"
#include "crm/io/page/common/html.h"
#include "crm/io/providers/provider.h"
#include "crm/io/page/card/history.sql.h"

#define ITEMS 5 /* a tier or a coupon may follow the sale */

static void on_chosen(struct page_request *r, const PGresult *rows)
{
	if (PQntuples(rows) > 0)
		r->news = json_loads(pg_text(rows, 0, 0), 0, NULL);
	r->after_steps(r);
}

static void on_activities(void *ctx, const struct http_result *result)
{
	json_t *answer = result->status == 200 ? json_loadb(result->body, result->len, 0, NULL) :
						 NULL;
	char *text = provider_dump(answer != NULL ? answer : json_object());
	struct page_request *r = ctx;

	if (r->d->workers.is_stopped)
		page_fail(r, "trib-crm is stopping");
	else
		page_query(r, news_sql, 2, (const char *const[]){ text, r->now }, on_chosen);
	free(text);
}

void news_fetch(struct page_request *r, page_handler *next)
{
	char path[128];

	r->after_steps = next;
	snprintf(path, sizeof(path), "/v1/crm/members/%s/activities?limit=%d&cursor=0", r->account,
		 ITEMS);
	hq_client_call_within(r->d, "GET", path, NULL,
			      (long)config_int(r->d->config, "crm", "member_code_wait_ms"),
			      on_activities, r);
}

void news_add(struct page_request *r, const json_t *page)
{
	const json_t *change = json_object_get(r->news, "change");
	json_int_t fen = page_int(change, "principal") + page_int(change, "bonus"),
		   uses = page_int(r->news, "uses");
	const char *store = html_name(r, json_object_get(r->news, "store_name"), "");

	if (r->news == NULL)
		return;
	html(r, "<p role=status><b>");
	if (uses < 0)
		html(r, tr(r, "次卡已用 %s 次", "Package uses: %s"),
		     html_count(r->news, "uses").text + 1);
	else if (fen > 0)
		html(r, tr(r, "已到账 %s", "Received %s"), html_fen(fen).text);
	else if (fen < 0)
		html(r, tr(r, "已付 %s", "Paid %s"), html_fen(-fen).text);
	else
		html(r, tr(r, "已消费 %s", "Bought for %s"),
		     html_fen(llabs(page_int(r->news, "amount"))).text);
	html(r, tr(r, "，余额 %s</b>", ", balance %s</b>"), html_yuan(page, "balance").text);
	html(r, "<small>%s · %s</small></p>", json_text(r->news, "local_time"),
	     strcmp(store, "ONLINE") == 0 ? tr(r, "线上", "Online") : store);
}
