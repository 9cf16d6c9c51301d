/* A member has an unused online payment refunded to its payer (CR28), or asks support for the refund of another one.
 *
 *   GET /payment ──> GET /refund ──> POST /refund ──> GET /payment
 *                         └────────> POST /refund/ticket ──> GET /ticket
 *
 * The refund is always the whole payment, so the form needs no amount. r->kept is the payment. */
#include "common/io/json_text.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/routes.h"
#include "crm/io/payments/gateway.h"
#include "crm/io/payments/payment_records.h"
#include "crm/io/payments/payment_worker.h"
#include "crm/io/page/payments/refund.sql.h"

#define NUMBER_BYTES 33
#define RESULT_WAIT_S 1. /* for ONLINE and the gateway */

void page_find_payment(struct page_request *r, const char *txn, page_rows_handler *next)
{
	page_query(r, find_payment_sql, 2, (const char *const[]){ r->account_hex, txn }, next);
}

/* The number of the form, or else of the link; "" if it is no payment's. */
static const char *read_number(const struct page_request *r, char ret[NUMBER_BYTES])
{
	const char *number = http_query(r->req, "number");

	if (page_field(r, "number", ret, NUMBER_BYTES) && ret[0] != '\0')
		number = ret;
	return number != NULL && payment_is_number(number) ? number : "";
}

static void query_payment(struct page_request *r, const char *sql, page_rows_handler *next)
{
	char number[NUMBER_BYTES];

	page_query(r, sql, 3,
		   (const char *const[]){ r->account_hex, read_number(r, number), r->now }, next);
}

static void go_to_payment(struct page_request *r)
{
	char number[NUMBER_BYTES], path[32 + NUMBER_BYTES];

	snprintf(path, sizeof(path), "/payment?number=%s", read_number(r, number));
	page_redirect(r, path);
}

/* ---- the confirmation, or the way to support ---- */

static void add_form(struct page_request *r, const char *path, const char *button)
{
	html_begin_form(r, path);
	html(r, "<input type=hidden name=number value=\"%s\">", json_text(r->kept, "number"));
	html_end_form(r, button);
}

/* The name of the payment's `package` or `plan`, if it has that. */
static void add_item(struct page_request *r, const char *field, const char *term)
{
	const char *id = json_text(r->kept, field);

	if (id[0] != '\0')
		html_row(r, term, html_name(r, json_object_get(r->kept, "names"), id));
}

static void add_confirmation(struct page_request *r)
{
	bool is_plan = json_text(r->kept, "plan")[0] != '\0';

	html_row(r, tr(r, "退回到", "Goes back to"),
		 gateway_has(r->kept, "gateway", "alipay") ? tr(r, "支付宝", "Alipay") :
							     tr(r, "微信支付", "WeChat Pay"));
	add_item(r, "package", tr(r, "将作废的次卡", "Package that you lose"));
	add_item(r, "plan", tr(r, "将终止的付费会员", "Membership that you lose"));
	if (page_int(r->kept, "bonus") > 0)
		html_row(r, tr(r, "收回的赠送金", "Bonus that you lose"),
			 html_yuan(r->kept, "bonus").text);
	if (page_int(r->kept, "points") > 0)
		html_row(r, tr(r, "扣回的积分", "Points that you lose"),
			 html_count(r->kept, "points").text);
	html(r, "</dl></section><section><p>%s</p><p class=hot>%s</p>",
	     is_plan ?
		     tr(r, "款项全额退回付款账户，这一期会员及其积分随之取消，自动续费也将停止。",
			"All of it goes back to the payer. You lose this period and its points, and an "
			"automatic renewal stops.") :
		     tr(r, "款项将从会员卡扣除，全额退回付款账户。因这笔支付获得的等级也将取消。",
			"All of it leaves your card, and goes back to the payer. You also "
			"lose a tier that it gave you."),
	     tr(r, "确认后不能撤销。", "This cannot be undone."));
	add_form(r, "/refund", tr(r, "确认原路退款", "Refund to the payer"));
}

static const char *obstacle_text(const struct page_request *r)
{
	static const struct {
		const char *code, *zh, *en;
	} texts[] = {
		{ "no_payer", "这笔续费由卡内余额支付，退款也退回卡内。",
		  "Your balance paid this renewal, so its refund goes onto your card." },
		{ "refused", "这笔支付的退款未能完成。",
		  "The refund of this payment has not succeeded." },
		{ "too_old", "这笔支付已超过 7 天。", "This payment is more than seven days old." },
		{ "blocked", "会员卡已挂失或停用。", "Your card is blocked or closed." },
		{ "unbooked", "这笔支付正在入账，或您去过的门店暂未联网。稍后可再试自助退款。",
		  "This payment is still being booked, or one of your stores is offline. You can try again later." },
	};

	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		if (gateway_has(r->kept, "obstacle", texts[i].code))
			return tr(r, texts[i].zh, texts[i].en);
	}
	return tr(r, "这笔支付已有使用或变动，或支付后已享受相关权益。",
		  "What this payment bought is used or changed, or you have had a benefit since.");
}

static void add_request(struct page_request *r)
{
	add_item(r, "package", tr(r, "次卡", "Package"));
	add_item(r, "plan", tr(r, "付费会员", "Membership"));
	html(r, "</dl></section><section><p>%s</p><p>%s</p>", obstacle_text(r),
	     tr(r, "客服会核算可退金额，并在“意见与投诉”中回复您。",
		"Our support works out the refund, and replies under \"Feedback and complaints\"."));
	if (page_int(r->kept, "ticket") > 0)
		html(r, "<a class=button href=\"/ticket?id=%s\">%s</a>",
		     html_count(r->kept, "ticket").text, tr(r, "查看处理进度", "See your request"));
	else
		add_form(r, "/refund/ticket", tr(r, "请客服退款", "Ask support for a refund"));
}

static void on_payment(struct page_request *r, const PGresult *rows)
{
	bool is_unused;

	if (PQntuples(rows) == 0) {
		go_to_payment(r);
		return;
	}
	r->kept = json_loads(pg_text(rows, 0, 0), 0, NULL);
	is_unused = json_is_null(json_object_get(r->kept, "obstacle"));
	html_begin_result(r, ICON_WALLET,
			  is_unused ? tr(r, "可退金额", "Refund") : tr(r, "支付金额", "Paid"),
			  page_int(r->kept, "amount"));
	html(r, "<dl>");
	html_row(r, tr(r, "支付时间", "Paid at"), json_text(r->kept, "at"));
	if (is_unused)
		add_confirmation(r);
	else
		add_request(r);
	html(r, "</section><nav><a href=/payment>%s</a></nav>", tr(r, "支付记录", "My payments"));
	page_reply(r, tr(r, "申请退款", "Ask for a refund"));
}

void page_show_refund(struct page_request *r)
{
	query_payment(r, show_refund_sql, on_payment);
}

/* ---- the two forms ---- */

static void on_waited(int revents, void *r)
{
	(void)revents;
	go_to_payment(r);
}

/* The refund goes on even if it cannot be noted, as support's does. A repeated form leads to the payment too. */
static void on_begun(struct page_request *r, const PGresult *rows)
{
	if (PQntuples(rows) == 0) {
		page_set_error(r, 409, "无法自助退款，本次未退款。",
			       "You cannot refund this yourself, so we have refunded nothing.");
		page_show_refund(r);
		return;
	}
	(void)!payment_records_note(json_loads(pg_text(rows, 0, 0), 0, NULL));
	payment_worker_wake(r->d);
	ev_once(r->d->loop, -1, 0, RESULT_WAIT_S, on_waited, r);
}

void page_refund(struct page_request *r)
{
	query_payment(r, begin_own_refund_sql, on_begun);
}

static void on_ticket(struct page_request *r, const PGresult *rows)
{
	char path[64];

	if (PQntuples(rows) == 0) {
		go_to_payment(r);
		return;
	}
	snprintf(path, sizeof(path), "/ticket?id=%s&sent", pg_text(rows, 0, 0));
	page_redirect(r, path);
}

void page_ask_for_refund(struct page_request *r)
{
	query_payment(r, ask_for_refund_sql, on_ticket);
}
