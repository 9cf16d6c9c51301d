/* A member cancels a package at HQ, or a membership at the store ONLINE. The money goes onto the card.
 *
 * Invariants
 *   CR20  The page first shows the refund and what is lost. The call repeats that amount, and fails if it has changed.
 *
 * An item's id is a package's lot, or the txn of a membership's sale. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/date.h"
#include "common/io/json_text.h"
#include "common/io/time_zone.h"
#include "crm/io/hq_client.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/online/till_client.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/common/offers.h"
#include "crm/io/page/routes.h"
#include "crm/io/providers/provider.h"

#define ID_BYTES 64
#define REASON "会员自助 By the member"

static bool is_package(const json_t *item)
{
	return json_object_get(item, "lot") != NULL;
}

static const char *id_of(const json_t *item)
{
	return json_text(item, is_package(item) ? "lot" : "txn");
}

/* Shows that we have offered this member this amount for this item. The same offer always has the same token, so it is
 * also the order number of a membership's refund. When goods come back, the same amount may be due again, but with
 * lower savings. The form's field `offer` has the token and then the savings. */
static struct contact_hash offer_token(const struct page_request *r, const char *id,
				       const char *amount, const char *saved)
{
	char offer[ACCOUNT_TEXT_BYTES + 2 * ID_BYTES];

	snprintf(offer, sizeof(offer), "%s %s %s %s", r->account, id, amount, saved);
	return contact_key_hash("cancellation", offer);
}

static void reply_with_links(struct page_request *r, const char *title)
{
	html(r, "<nav><a href=\"/tickets?kind=cancellation\">%s</a></nav>",
	     tr(r, "因商家原因退款，或有其他问题？联系客服",
		"Is it our fault, or do you need help? Write to our support"));
	page_reply(r, title);
}

/* ---- the list ---- */

static void add_items(struct page_request *r, json_t *items)
{
	char path[16 + ID_BYTES], note[64];
	json_t *item;
	size_t i;

	json_array_foreach(items, i, item)
	{
		if (!is_package(item) && page_int(item, "refund") + page_int(item, "saved") == 0)
			continue;
		if (is_package(item))
			snprintf(note, sizeof(note), tr(r, "剩余 %s 次", "%s left"),
				 html_count(item, "uses_left").text);
		else
			snprintf(note, sizeof(note), tr(r, "至 %s", "until %s"),
				 json_text(item, "last_day"));
		snprintf(path, sizeof(path), "/cancel?id=%s", id_of(item));
		html_link_row(r, path, is_package(item) ? ICON_COUPON : ICON_CROWN,
			      json_text(item, "name"), note);
	}
}

static void show_list(struct page_request *r, json_t *answer)
{
	html(r, "<section class=list>");
	add_items(r, json_object_get(answer, "packages"));
	add_items(r, json_object_get(answer, "memberships"));
	html_link_row(r, "/payment", ICON_RECEIPT,
		      tr(r, "在线支付的退款", "Refund an online payment"), NULL);
	html(r, "</section><p class=note>%s</p>",
	     tr(r, "在门店充值的余额，请到该门店退款，或联系客服。转卡给他人可到门店办理。",
		"To get back what you topped up in a store, ask that store, or write to our support. A "
		"store can transfer a card to somebody."));
	reply_with_links(r, tr(r, "退卡退款", "Cancellations and refunds"));
}

void page_list_cancellations(struct page_request *r)
{
	page_call_member(r, "GET", "/entitlements", NULL, show_list);
}

/* ---- a refusal ---- */

/* A call without an answer may still succeed, and so may an earlier one that is under way. */
static void refuse(struct page_request *r, const struct http_result *result, const json_t *answer)
{
	const json_t *error = json_object_get(answer, "error");
	const char *code = json_text(error, "code");
	char why[256];

	if (result->status < 400 || result->status >= 500 || result->status == 401 ||
	    strcmp(code, "order_in_progress") == 0) {
		page_fail(r, hq_client_why(result, why, sizeof(why)));
		return;
	}
	if (strcmp(code, "amount_differs") == 0 || strcmp(code, "refund_exceeds_sale") == 0 ||
	    strcmp(json_text(error, "param"), "amount") == 0)
		page_set_error(
			r, 409, "可退金额已有变化，本次未退款。请重新查看后再确认。",
			"The refund has changed, so we have cancelled nothing. Please look at it again.");
	else if (strcmp(code, "package_offline") == 0 || strcmp(code, "insufficient_here") == 0)
		page_set_error(
			r, 409, "相关门店暂未联网，本次未退款。请稍后再试，或联系客服。",
			"A store that is involved is offline, so we have cancelled nothing. Try again later.");
	else if (strcmp(code, "limit_exceeded") == 0 ||
		 strcmp(json_text(error, "param"), "to") == 0)
		page_set_error(
			r, 409,
			"这笔退款不能存入卡内余额，本次未退款。在线支付的，请在下方申请原路退款；门店购买的，请联系该门店或客服。",
			"This refund cannot go onto your card. If you paid online, ask for that payment's refund "
			"below. Otherwise ask the store that sold it, or our support.");
	else
		page_set_error(r, 409, "无法在线办理，本次未退款。请联系客服。",
			       "This cannot be cancelled online. Please write to our support.");
	page_list_cancellations(r);
}

/* ---- the consequences; r->kept is the item ---- */

/* No store pays out what ONLINE has sold. */
static void add_payout_advice(struct page_request *r)
{
	const char *payment = json_text(r->kept, "payment");

	html(r, "<section><p>%s ",
	     tr(r, "退款将存入您的会员卡余额，长期有效。",
		"The money goes onto your card, and never expires."));
	if (payment[0] != '\0')
		html(r,
		     tr(r,
			"如需退回微信或支付宝，请改为<a href=\"/refund?number=%s\">申请原路退款</a>。",
			"If you want it back in your wallet, <a href=\"/refund?number=%s\">ask for the "
			"payment's refund</a> instead."),
		     payment);
	else if (strncmp(json_text(r->kept, "txn"), "ONLINE-", strlen("ONLINE-")) != 0)
		html(r, "%s",
		     tr(r, "如需退回现金或原支付方式，请不要在此确认，改为联系售卡门店或客服。",
			"If you want it paid out, do not confirm here, but ask the store "
			"that sold it, or our support."));
	html(r, "</p>");
}

/* Only what applies to this refund: a membership's quote names its bonus, and a package's sale its payer. */
static void add_balance_terms(struct page_request *r, const json_t *quote)
{
	const char *payer = json_text(r->kept, "balance_payer");

	if (strcmp(payer, "giver") == 0)
		html(r, "<p><small>%s</small></p>",
		     tr(r,
			"这张次卡由他人转来。购买人用余额支付的部分先退为赠送金，以那笔充值的赠送金为限。",
			"This package was transferred to you. What the buyer's balance paid returns as bonus "
			"first, up to the bonus of its top-up."));
	else if (strcmp(payer, "member") == 0 || page_int(quote, "expired_bonus") > 0 ||
		 page_int(json_object_get(quote, "restored"), "bonus") > 0)
		html(r, "<p><small>%s</small></p>",
		     tr(r,
			"用余额支付的部分除外：它按原来的本金和赠送金退回，有效期不变，已过期的赠送金不退。",
			"But what your balance paid returns as the principal and bonus that it was, with "
			"their last days. Bonus that has expired does not return."));
}

static void show_offer(struct page_request *r, const json_t *quote, const char *field)
{
	struct html_number amount = html_count(quote, field), saved = html_count(quote, "saved");
	const char *nothing = tr(r, "已没有可退的金额。", "Nothing is left to refund.");
	bool pays = page_int(quote, field) > 0;

	/* A membership whose savings have reached its price can still be ended. */
	if (!pays && is_package(r->kept)) {
		html(r, "<p class=note>%s</p>", nothing);
	} else {
		if (pays) {
			add_payout_advice(r);
			add_balance_terms(r, quote);
		} else {
			html(r, "<section><p>%s</p>", nothing);
		}
		html_begin_form(r, "/cancel");
		html(r,
		     "<input type=hidden name=id value=\"%s\"><input type=hidden name=amount value=\"%s\">",
		     id_of(r->kept), amount.text);
		html(r, "<input type=hidden name=offer value=\"%s%s\">",
		     offer_token(r, id_of(r->kept), amount.text, saved.text).hex, saved.text);
		html(r, "<p class=hot>%s</p>", tr(r, "确认后不能撤销。", "This cannot be undone."));
		html_end_form(r, !pays               ? tr(r, "确认退订", "Cancel it") :
				 is_package(r->kept) ? tr(r, "确认退款", "Cancel and refund") :
						       tr(r, "终止已付费的会员期并退款",
							  "Cancel the paid period for a refund"));
		html(r, "</section>");
	}
	reply_with_links(r, json_text(r->kept, "name"));
}

static void add_refund(struct page_request *r, const json_t *quote, const char *field)
{
	html_begin_result(r, ICON_WALLET, tr(r, "可退金额", "Refund"), page_int(quote, field));
	html(r, "<dl>");
}

static void show_package(struct page_request *r, const PGresult *payer)
{
	const json_t *refund = json_object_get(r->kept, "refund");

	(void)json_object_set_new(r->kept, "balance_payer", json_string(pg_text(payer, 0, 0)));
	add_refund(r, refund, "customer");
	html_row(r, tr(r, "将作废的次数", "Uses that you lose"),
		 html_count(r->kept, "uses_left").text);
	html_row(r, tr(r, "扣回的积分", "Points that you lose"), "0");
	html(r,
	     tr(r,
		"</dl><p><small>已用的次数按单次原价 %s 从实付金额中扣除。退回的金额留在卡内，等级不受影响。</small></p></section>",
		"</dl><p><small>Each use that you have had comes off your payment at the list price of %s. The "
		"refund stays on your card, so it does not change your tier.</small></p></section>"),
	     html_yuan(r->kept, "list").text);
	show_offer(r, refund, "customer");
}

static void on_quote(void *ctx, const struct http_result *result)
{
	json_t *quote = json_loadb(result->body, result->len, 0, NULL);
	struct page_request *r = ctx;

	if (result->status != 200) {
		refuse(r, result, quote);
	} else {
		int32_t first;
		bool has_begun = date_parse(json_text(r->kept, "first_day"), &first) < 0 ||
				 first <= time_zone_day(crm_wall_ms()) ||
				 page_int(quote, "saved") > 0;

		add_refund(r, quote, "amount");
		if (has_begun)
			html_row(r, tr(r, "将失去的等级", "Tier that you lose"),
				 json_text(r->kept, "tier_name"));
		html_row(r, tr(r, "原有效期至", "Paid until"), json_text(r->kept, "last_day"));
		if (page_int(quote, "saved") > 0)
			html_row(r, tr(r, "已享受的会员优惠", "It has saved you"),
				 html_yuan(quote, "saved").text);
		html_row(r, tr(r, "扣回的积分", "Points that you lose"),
			 html_count(quote, "points_clawed_back").text);
		html(r, "</dl><p><small>%s</small></p></section>",
		     !has_begun ?
			     tr(r, "这一期尚未开始，退款后不再生效。您现在的等级不受影响。",
				"This period has not begun, and now never will. Your present tier stays as it is.") :
			     offers_membership_refund_terms(r));
		show_offer(r, quote, "amount");
	}
	json_decref(quote);
}

static json_t *find(const json_t *items, const char *id)
{
	for (size_t i = 0; id != NULL && i < json_array_size(items); i++) {
		if (strcmp(id_of(json_array_get(items, i)), id) == 0)
			return json_incref(json_array_get(items, i));
	}
	return NULL;
}

static void show_transferred(struct page_request *r)
{
	html(r, "<p class=note>%s</p>",
	     tr(r,
		"这张卡是转卡得来的，退款请联系客服，款项会退给您。"
		"购买人用余额支付的部分先退为赠送金，以那笔充值的赠送金为限。",
		"This was transferred to you. Write to our support, who refund it to you. What the "
		"buyer's balance paid returns as bonus first, up to the bonus of its top-up."));
	reply_with_links(r, json_text(r->kept, "name"));
}

/* ONLINE's business day may differ from HQ's, so a membership's amount comes from ONLINE. */
static void on_payment(struct page_request *r, const PGresult *rows)
{
	const char *id = id_of(r->kept);

	if (PQntuples(rows) > 0)
		(void)json_object_set_new(r->kept, "payment", json_string(pg_text(rows, 0, 0)));
	if (is_package(r->kept))
		page_query(r, "SELECT book.balance_payer($1, $2)", 2,
			   (const char *const[]){ r->account_hex, json_text(r->kept, "txn") },
			   show_package);
	else if (json_is_true(json_object_get(r->kept, "transferred")))
		show_transferred(r);
	else if (!till_client_is_configured(r->d))
		refuse(r, &(struct http_result){ .status = 409 }, NULL);
	else
		page_call_store(r, "/v1/refund-quotes", NULL,
				json_pack("{s:{s:s}, s:s}", "of", "txn", id, "to", "stored_value"),
				on_quote);
}

static void on_items(struct page_request *r, json_t *answer)
{
	const char *id = http_query(r->req, "id");

	r->kept = find(json_object_get(answer, "packages"), id);
	if (r->kept == NULL)
		r->kept = find(json_object_get(answer, "memberships"), id);
	if (r->kept == NULL)
		page_refuse_unknown(r);
	else
		page_find_payment(r, json_text(r->kept, "txn"), on_payment);
}

void page_show_cancellation(struct page_request *r)
{
	page_call_member(r, "GET", "/entitlements", NULL, on_items);
}

/* ---- the cancellation ---- */

static void on_cancelled(void *ctx, const struct http_result *result)
{
	json_t *answer = json_loadb(result->body, result->len, 0, NULL);
	struct page_request *r = ctx;

	if (result->status != 200 && result->status != 201) {
		refuse(r, result, answer);
	} else {
		char text[128];

		snprintf(text, sizeof(text),
			 tr(r, "%s 已退入您的会员卡余额。", "%s has gone onto your card."),
			 html_yuan(answer, "amount").text);
		html_result(r, page_int(answer, "amount") > 0 ?
				       text :
				       tr(r, "已退订，没有可退的金额。",
					  "It is cancelled. Nothing was left to refund."));
		page_reply(r, tr(r, "已办理", "Cancelled"));
	}
	json_decref(answer);
}

/* HQ and ONLINE both answer a repeated call with the first result. A till cannot name the amount 0. */
static void cancel(struct page_request *r, const char *id, json_int_t amount, const char *token)
{
	char path[128 + ID_BYTES], order_no[32];

	snprintf(path, sizeof(path), "/v1/crm/members/%s/packages/%s/cancel", r->account, id);
	snprintf(order_no, sizeof(order_no), "MC%.24s", token);
	if (page_is_digits(id, 1, ID_BYTES))
		hq_client_call(r->d, "POST", path,
			       json_pack("{s:s, s:I, s:s}", "cause", "customer", "expected_amount",
					 amount, "reason", REASON),
			       on_cancelled, r);
	else if (!till_client_is_configured(r->d))
		refuse(r, &(struct http_result){ .status = 409 }, NULL);
	else
		page_call_store(r, "/v1/refunds", NULL,
				json_pack("{s:s, s:{s:s}, s:o*, s:s, s:s}", "order_no", order_no,
					  "of", "txn", id, "amount",
					  amount > 0 ? json_integer(amount) : NULL, "to",
					  "stored_value", "reason", REASON),
				on_cancelled);
}

void page_cancel(struct page_request *r)
{
	struct contact_hash token;
	const size_t n = sizeof(token.hex) - 1;
	char id[ID_BYTES], amount[16], given[sizeof(token.hex) + 16] = "";

	(void)page_field(r, "id", id, sizeof(id)); /* no offer has an empty field */
	(void)page_field(r, "amount", amount, sizeof(amount));
	(void)page_field(r, "offer", given, sizeof(given));
	token = offer_token(r, id, amount, given + n);
	if (sodium_memcmp(given, token.hex, n) != 0)
		page_refuse_unknown(r);
	else
		cancel(r, id, strtoll(amount, NULL, 10), token.hex);
}
