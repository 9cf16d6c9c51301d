/* "My account": what the member owns, and its history. */
#include <stdlib.h>
#include <string.h>

#include "crm/io/online/till_client.h"
#include "crm/io/page/html.h"
#include "crm/io/page/routes.h"
#include "crm/io/payments/gateway_client.h"
#include "crm/io/providers/provider.h"
#include "crm/io/page/account.sql.h"

#define CURSOR_MAX 90

static bool has(const json_t *object, const char *field)
{
	return json_integer_value(json_object_get(object, field)) != 0;
}

/* ---- history ---- */

static const char *kind_word(const struct page_request *r, const char *kind)
{
	static const struct {
		const char *kind, *zh, *en;
	} words[] = {
		{ "account_opened", "开卡", "Account opened" },
		{ "top_up", "充值", "Top-up" },
		{ "sale", "消费", "Purchase" },
		{ "refund", "退款", "Refund" },
		{ "refund_top_up", "退充值", "Top-up refunded" },
		{ "points_redeemed", "积分兑换", "Points redeemed" },
		{ "expired", "过期", "Expired" },
		{ "order_cancelled", "撤单", "Cancelled" },
		{ "reversal", "撤单", "Cancelled" },
		{ "tier_changed", "等级变更", "Tier changed" },
		{ "revived", "恢复过期余额", "Expired balance restored" },
		{ "issued", "从旧系统转入", "Carried over" },
		{ "booked_out", "转回旧系统", "Moved to the earlier system" },
		{ "rewarded", "活动奖励", "Reward" },
		{ "coupon_issued", "获得优惠券", "Coupon received" },
	};

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
		if (strcmp(words[i].kind, kind) == 0)
			return tr(r, words[i].zh, words[i].en);
	}
	return tr(r, "账户调整", "Adjustment");
}

static json_int_t value_of(const json_t *parts)
{
	return json_integer_value(json_object_get(parts, "principal")) +
	       json_integer_value(json_object_get(parts, "bonus"));
}

static const char *plus(const json_t *object, const char *field)
{
	return json_integer_value(json_object_get(object, field)) > 0 ? "+" : "";
}

static void add_activity(struct page_request *r, const json_t *item)
{
	const json_t *change = json_object_get(item, "change");
	const char *kind = provider_text(item, "kind"), *word = kind_word(r, kind);
	json_t *sums = json_pack("{s:I, s:I}", "change", value_of(change), "balance",
				 value_of(json_object_get(item, "balance")));

	if (has(item, "uses") && strcmp(kind, "top_up") == 0)
		word = tr(r, "购买次卡", "Package bought");
	else if (has(item, "uses") && strcmp(kind, "refund_top_up") == 0)
		word = tr(r, "退次卡", "Package cancelled");
	html(r, "<li><span>%s", word);
	if (has(item, "amount") && (strcmp(kind, "sale") == 0 || strcmp(kind, "top_up") == 0 ||
				    strcmp(kind, "refund") == 0))
		html(r, " %s", html_yuan(item, "amount").text);
	html(r, "<small>%s</small><small>%s</small></span><span>",
	     provider_text(item, "local_time"),
	     html_name(r, json_object_get(item, "store_name"), ""));
	if (has(sums, "change"))
		html(r, tr(r, "%s%s<small>余额 %s</small>", "%s%s<small>Balance %s</small>"),
		     plus(sums, "change"), html_yuan(sums, "change").text,
		     html_yuan(sums, "balance").text);
	if (has(change, "points"))
		html(r, tr(r, "<small>积分 %s%s</small>", "<small>Points %s%s</small>"),
		     plus(change, "points"), html_count(change, "points").text);
	if (has(item, "uses"))
		html(r, tr(r, "<small>次卡 %s%s 次</small>", "<small>Package %s%s</small>"),
		     plus(item, "uses"), html_count(item, "uses").text);
	html(r, "</span>");
	json_decref(sums);
}

static void on_history(struct page_request *r, const PGresult *rows)
{
	json_t *items = json_loads(pg_text(rows, 0, 0), 0, NULL), *item;
	const char *next = provider_text(r->kept, "next");
	size_t i;

	html(r, "<section><ul>");
	json_array_foreach(items, i, item)
	{
		add_activity(r, item);
	}
	html(r, "</ul></section><nav>");
	if (next[0] != '\0')
		html(r, "<a href=\"/history?cursor=%s\">%s</a>", next,
		     tr(r, "更早的记录", "Earlier"));
	html(r, "<a href=/>%s</a></nav>", tr(r, "我的账户", "My account"));
	json_decref(items);
	page_reply(r, tr(r, "账户明细", "History"));
}

static void on_activities(struct page_request *r, json_t *answer)
{
	char *items = provider_dump(json_incref(answer));

	r->kept = json_incref(answer);
	page_query(r, history_sql, 1, (const char *const[]){ items }, on_history);
	free(items);
}

void page_show_history(struct page_request *r)
{
	const char *cursor = http_query(r->req, "cursor");
	char rest[64 + CURSOR_MAX];

	if (cursor == NULL || cursor[0] == '\0' || strlen(cursor) > CURSOR_MAX ||
	    cursor[strspn(cursor, "0123456789_-")] != '\0')
		cursor = "0";
	snprintf(rest, sizeof(rest), "/activities?limit=30&cursor=%s", cursor);
	page_call_member(r, "GET", rest, NULL, on_activities);
}
