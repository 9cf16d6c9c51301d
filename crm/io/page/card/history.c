/* "History": the balance, what expires, and the account's entries. Each order's row opens its receipt. */
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/words.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/common/offers.h"
#include "crm/io/page/routes.h"
#include "crm/io/providers/provider.h"
#include "crm/io/page/card/history.sql.h"

#define CURSOR_MAX 90
#define LINES_BEFORE_BYTES 19000 /* of the page; a longer receipt is shortened */
#define RECEIPT_LINE_BYTES 90 /* about */

enum filter {
	FILTER_NONE,
	FILTER_SALES,
	FILTER_TOP_UPS,
	FILTER_POINTS,
	N_FILTERS
};

static const struct {
	const char *kind, *zh, *en;
} filters[N_FILTERS] = {
	{ "all", "全部", "All" },
	{ "sales", "消费", "Purchases" },
	{ "top_ups", "充值", "Top-ups" },
	{ "points", "积分", "Points" },
};

static enum filter filter_of(const struct page_request *r)
{
	const char *kind = http_query(r->req, "kind");

	for (enum filter f = FILTER_NONE; kind != NULL && f < N_FILTERS; f++) {
		if (strcmp(kind, filters[f].kind) == 0)
			return f;
	}
	return FILTER_NONE;
}

/* A cancellation counts as its order. */
static bool is_kind(const json_t *item, const char *kind)
{
	return strcmp(json_text(item, "kind"), kind) == 0 ||
	       strcmp(json_text(item, "cancelled_kind"), kind) == 0;
}

static bool passes(const json_t *item, enum filter f)
{
	if (f == FILTER_SALES)
		return is_kind(item, "sale") || is_kind(item, "refund");
	if (f == FILTER_TOP_UPS)
		return is_kind(item, "top_up") || is_kind(item, "refund_top_up");
	return f == FILTER_NONE || page_int(json_object_get(item, "change"), "points") != 0;
}

static json_int_t value_of(const json_t *parts)
{
	return page_int(parts, "principal") + page_int(parts, "bonus");
}

/* The name beside an id of HQ's answer, or "". */
static const char *name_of(const struct page_request *r, const json_t *object, const char *field)
{
	char key[32];

	snprintf(key, sizeof(key), "%s_name", field);
	return html_name(r, json_object_get(object, key), "");
}

/* The same for a rule, whose id means nothing to a member. */
static const char *rule_name_of(const struct page_request *r, const json_t *object,
				const char *field, const char *fallback)
{
	const char *name = name_of(r, object, field);

	return strcmp(name, json_text(object, field)) != 0 ? name : fallback;
}

/* ---- a receipt ---- */

static void add_line(struct page_request *r, const char *text, json_int_t fen, bool is_hot)
{
	html(r, "<p%s><span>%s</span> <span>%s</span>", is_hot ? " class=hot" : "", text,
	     html_fen(fen).text);
}

static void add_articles(struct page_request *r, const json_t *item, const json_t *lines)
{
	json_int_t n = page_int(item, "line_count"), i;

	for (i = 0; i < (json_int_t)json_array_size(lines) && r->html.len < LINES_BEFORE_BYTES;
	     i++) {
		const json_t *line = json_array_get(lines, (size_t)i);

		html(r, "<p><span>%s × %s%s</span> <span>%s</span>", name_of(r, line, "sku"),
		     offer_number(page_int(line, "qty"), 1000).text, json_text(line, "qty_unit"),
		     html_yuan(line, "shelf").text);
	}
	if (i < n)
		html(r, tr(r, "<p>另有 %s 项商品", "<p>And %s more"), offer_number(n - i, 1).text);
	if (n > 0)
		html(r, "<hr>");
}

static void add_discounts(struct page_request *r, json_t *discounts)
{
	json_int_t others = 0;
	json_t *d;
	size_t i;

	json_array_foreach(discounts, i, d)
	{
		const char *name = rule_name_of(r, d, "rule", NULL);

		if (name != NULL && r->html.len < LINES_BEFORE_BYTES)
			add_line(r, name, -page_int(d, "amount"), true);
		else
			others += page_int(d, "amount");
	}
	if (others != 0)
		add_line(r, tr(r, "优惠", "Discount"), -others, true);
}

static void add_receipt(struct page_request *r, const json_t *item, const json_t *receipt)
{
	json_int_t bonus = page_int(json_object_get(item, "change"), "bonus");
	json_t *tender;
	size_t i;

	html(r, "<div class=receipt>");
	add_articles(r, item, json_object_get(receipt, "lines"));
	add_discounts(r, json_object_get(receipt, "discounts"));
	json_array_foreach(json_object_get(receipt, "tenders"), i, tender)
	{
		const char *type = json_text(tender, "tender");
		bool is_use = page_int(item, "uses") != 0 && passes(item, FILTER_SALES) &&
			      strcmp(type, "stored_value") == 0;

		html(r, "<p><b>%s%s</b> <b>%s</b>",
		     page_int(tender, "amount") < 0 ? tr(r, "退回：", "Back to: ") :
						      tr(r, "支付：", "Paid by: "),
		     is_use ? tr(r, "次卡", "Package") : word("tender", type, !r->is_english),
		     html_fen(llabs(page_int(tender, "amount"))).text);
	}
	if (bonus != 0 && passes(item, FILTER_TOP_UPS) && page_int(item, "uses") == 0)
		add_line(r, tr(r, "赠送金", "Bonus"), bonus, true);
	if (json_text(item, "of")[0] != '\0')
		html(r, "<p><span>%s</span> <span>%s</span>",
		     tr(r, "原单小票号", "Original receipt"), json_text(item, "of"));
	html(r, "<hr><p><small>%s %s</small><a class=more href=\"/tickets?txn=%s\">%s</a></div>",
	     tr(r, "小票号", "Receipt"), json_text(item, "txn"), json_text(item, "txn"),
	     tr(r, "对此单有疑问", "Ask about it"));
}

/* ---- a row ---- */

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
		{ "made_good", "系统恢复后的余额差额", "Difference after a system recovery" },
		{ "recouped", "扣回重复发放的余额", "Value received twice taken back" },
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

static void add_title(struct page_request *r, const json_t *item)
{
	static const char *const named[] = { "package", "membership", "sku", "redeemed", "tier" };
	const char *kind = json_text(item, "kind"), *what = kind_word(r, kind),
		   *name = rule_name_of(r, item, "coupon", "");

	if (page_int(item, "uses") != 0 && strcmp(kind, "top_up") == 0)
		what = tr(r, "购买次卡", "Package bought");
	else if (page_int(item, "uses") != 0 && strcmp(kind, "refund_top_up") == 0)
		what = tr(r, "退次卡", "Package cancelled");
	else if (json_is_true(json_object_get(item, "is_check_in")))
		what = word("order", "check_in", !r->is_english);
	else if (json_text(item, "action")[0] != '\0')
		what = word("card_change", json_text(item, "action"), !r->is_english);
	for (size_t i = 0; i < sizeof(named) / sizeof(named[0]) && name[0] == '\0'; i++)
		name = name_of(r, item, named[i]);
	if (name[0] == '\0' && strcmp(kind, "tier_changed") == 0)
		name = tr(r, "普通会员", "Member");
	html(r, "<b>%s%s%s", what, name[0] != '\0' ? " · " : "", name);
	if (page_int(item, "line_count") > 1)
		html(r, tr(r, "等", " and more"));
	html(r, "</b>");
}

static enum html_icon icon_of(const json_t *item)
{
	if (page_int(item, "uses") != 0 || is_kind(item, "coupon_issued"))
		return ICON_COUPON;
	if (is_kind(item, "tier_changed") || json_object_get(item, "membership") != NULL)
		return ICON_CROWN;
	if (is_kind(item, "points_redeemed") || is_kind(item, "rewarded"))
		return ICON_PRESENT;
	if (passes(item, FILTER_TOP_UPS))
		return ICON_WALLET;
	return passes(item, FILTER_SALES) ? ICON_BAG : ICON_CARD;
}

static const char *plus(json_int_t n)
{
	return n > 0 ? "+" : "";
}

/* Only a change of the account has a sign. */
static void add_sum(struct page_request *r, const json_t *item)
{
	const json_t *change = json_object_get(item, "change");
	json_int_t fen = value_of(change), uses = page_int(item, "uses");

	html(r, "<b class=\"sum%s\">", fen > 0 ? " hot" : "");
	if (fen != 0)
		html(r, tr(r, "%s%s<small>余额 %s</small>", "%s%s<small>Balance %s</small>"),
		     plus(fen), html_fen(fen).text,
		     html_fen(value_of(json_object_get(item, "balance"))).text);
	else if (uses == 0 && passes(item, FILTER_SALES) &&
		 !json_is_true(json_object_get(item, "is_check_in")))
		html(r, "%s", html_fen(llabs(page_int(item, "amount"))).text);
	if (page_int(change, "bonus") > 0 && is_kind(item, "top_up") && uses == 0)
		html(r, tr(r, "<small>含赠送 %s</small>", "<small>With bonus %s</small>"),
		     html_yuan(change, "bonus").text);
	if (uses != 0)
		html(r, tr(r, "%s%s 次", llabs(uses) == 1 ? "%s%s use" : "%s%s uses"), plus(uses),
		     html_count(item, "uses").text);
	if (page_int(change, "points") != 0)
		html(r, tr(r, "<small>积分 %s%s</small>", "<small>Points %s%s</small>"),
		     plus(page_int(change, "points")), html_count(change, "points").text);
	html(r, "</b>");
}

static void add_activity(struct page_request *r, const json_t *item)
{
	const json_t *receipt = json_object_get(item, "receipt");
	const char *store = name_of(r, item, "store");

	if (strcmp(store, "ONLINE") == 0)
		store = tr(r, "线上", "Online");
	html(r, receipt != NULL ? "<details><summary class=row>" : "<div class=row>");
	html_disc(r, icon_of(item), value_of(json_object_get(item, "change")) > 0 ? "hot" : "");
	html(r, "<span class=grow>");
	add_title(r, item);
	html(r, "<small%s>%s%s%s</small></span>", receipt != NULL ? " class=more" : "",
	     json_text(item, "local_time"), store[0] != '\0' ? " · " : "", store);
	add_sum(r, item);
	if (receipt == NULL) {
		html(r, "</div>");
		return;
	}
	html(r, "</summary>");
	add_receipt(r, item, receipt);
	html(r, "</details>");
}

/* ---- the page ---- */

static void add_endings(struct page_request *r, json_t *endings)
{
	json_t *ending;
	size_t i;

	if (json_array_size(endings) == 0)
		return;
	html(r,
	     "<section><details><summary class=\"row more\"><span class=grow>%s</span></summary><dl>",
	     tr(r, "赠送金和积分的有效期", "Bonus and points that expire"));
	json_array_foreach(endings, i, ending)
	{
		html(r, tr(r, "<div><dt>有效期至 %s<dd>", "<div><dt>Valid until %s<dd>"),
		     json_text(ending, "last_day"));
		if (page_int(ending, "amount") != 0)
			html(r, "%s</div>", html_yuan(ending, "amount").text);
		else
			html(r, tr(r, "%s 积分</div>", "%s points</div>"),
			     html_count(ending, "points").text);
	}
	html(r, "</dl></details></section>");
}

static void add_holdings(struct page_request *r, const json_t *page)
{
	offers_add_balance(r, page);
	if (page_int(page, "points_owed") != 0)
		html(r, "<p class=note>%s %s</p>", tr(r, "待扣回的积分", "Points owed"),
		     html_count(page, "points_owed").text);
	add_endings(r, json_object_get(page, "endings"));
}

static void add_chips(struct page_request *r)
{
	html(r, "<nav class=chips aria-label=\"%s\">", tr(r, "筛选", "Filter"));
	for (enum filter f = FILTER_NONE; f < N_FILTERS; f++)
		html(r, "<a href=\"/history?kind=%s\"%s>%s</a>", filters[f].kind,
		     f == filter_of(r) ? " aria-current=page" : "",
		     tr(r, filters[f].zh, filters[f].en));
	html(r, "</nav>");
}

/* `month` is "2026-12". */
static void add_month(struct page_request *r, const char *month)
{
	int year, number;

	if (!r->is_english && sscanf(month, "%d-%d", &year, &number) == 2)
		html(r, "<h2>%s 年 %s 月</h2>", offer_number(year, 1).text,
		     offer_number(number, 1).text);
	else
		html(r, "<h2>%s</h2>", month);
	html(r, "<section class=list>");
}

/* A long receipt rather begins the next page than being shortened. */
static bool fits(const struct page_request *r, const json_t *item)
{
	return offers_has_room(r) &&
	       r->html.len + (size_t)page_int(item, "line_count") * RECEIPT_LINE_BYTES <
		       LINES_BEFORE_BYTES;
}

/* Returns the cursor of the next page, or "". */
static const char *add_activities(struct page_request *r, json_t *items)
{
	const char *next = json_text(r->kept, "next"), *month = NULL;
	json_t *item;
	size_t i;

	json_array_foreach(items, i, item)
	{
		if (!passes(item, filter_of(r)))
			continue;
		if (month != NULL && !fits(r, item)) {
			next = json_text(item, "cursor");
			break;
		}
		if (month == NULL || strcmp(month, json_text(item, "month")) != 0) {
			if (month != NULL)
				html(r, "</section>");
			month = json_text(item, "month");
			add_month(r, month);
		}
		add_activity(r, item);
	}
	if (month != NULL)
		html(r, "</section>");
	else
		html_empty(r, ICON_RECEIPT,
			   tr(r, "这段时间没有此类记录。",
			      "There is no such entry in this period."));
	return next;
}

static const char *cursor_of(const struct page_request *r)
{
	const char *cursor = http_query(r->req, "cursor");

	if (cursor == NULL || cursor[0] == '\0' || strlen(cursor) > CURSOR_MAX ||
	    cursor[strspn(cursor, "0123456789_-")] != '\0')
		return "0";
	return cursor;
}

static void on_history(struct page_request *r, const PGresult *rows)
{
	json_t *items = json_loads(pg_text(rows, 0, 0), 0, NULL),
	       *page = json_loads(pg_text(rows, 0, 1), 0, NULL);
	const char *next;

	if (strcmp(cursor_of(r), "0") == 0)
		add_holdings(r, page);
	add_chips(r);
	next = add_activities(r, items);
	if (next[0] != '\0')
		html(r, "<nav><a href=\"/history?kind=%s&amp;cursor=%s\">%s</a></nav>",
		     filters[filter_of(r)].kind, next, tr(r, "更早的记录", "Earlier"));
	json_decref(items);
	json_decref(page);
	page_reply(r, tr(r, "账户明细", "History"));
}

static void on_activities(struct page_request *r, json_t *answer)
{
	char *items = provider_dump(json_incref(answer));

	r->kept = json_incref(answer);
	page_query(r, history_sql, 3, (const char *const[]){ items, r->account_hex, r->now },
		   on_history);
	free(items);
}

/* HQ cannot filter, because the running balance needs every entry. */
void page_show_history(struct page_request *r)
{
	char rest[64 + CURSOR_MAX];

	snprintf(rest, sizeof(rest), "/activities?limit=%d&cursor=%s",
		 filter_of(r) == FILTER_NONE ? 30 : 100, cursor_of(r));
	page_call_member(r, "GET", rest, NULL, on_activities);
}
