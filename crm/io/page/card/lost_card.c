/* "Block my card". A block ends the session, so one form can block all cards, and its response is the result. */
#include <string.h>

#include "crm/io/hq_client.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/card/pass.h"
#include "crm/io/page/routes.h"

#define NO_CARD "NONE" /* the end of the number that a member without a card has */

/* The row has the ends of the active cards' masked numbers, as a JSON array. */
static void read_cards(struct page_request *r, page_rows_handler *next)
{
	page_query(r, "SELECT book.member_page($1, current_date)->'cards'", 1,
		   (const char *const[]){ r->account_hex }, next);
}

static void reply(struct page_request *r)
{
	html(r, "<section><h2>%s</h2><p>%s</p><p>%s</p></section>",
	     tr(r, "挂失后如何恢复使用", "After a block"),
	     tr(r, "到任一门店报手机号并输入支付密码，即可领取新卡，或为找回的卡解挂。",
		"Give your number and PIN in any store. You get a new card, or have a found one unblocked."),
	     tr(r, "不需要实体卡的，可凭支付密码重新登录，在“意见与投诉”中请客服解挂。",
		"If you want no card, sign in again with your PIN, and ask our support to end the block."));
	if (r->access == ACCESS_ACCOUNT) {
		html(r, "<section class=list>");
		html_link_row(r, "/tickets?kind=access", ICON_CHAT,
			      tr(r, "请客服解挂", "Ask our support"), "");
		html_link_row(r, "/stores", ICON_LOCATION,
			      tr(r, "门店与电话", "Stores and phone numbers"), "");
		html(r, "</section>");
	} else {
		html(r, "<a class=button href=/>%s</a>", tr(r, "重新登录", "Sign in again"));
	}
	page_reply(r, tr(r, "挂失", "Block my card"));
}

static void add_choices(struct page_request *r, const json_t *cards)
{
	html(r, "<label>%s<select name=card><option value=\"\">%s",
	     tr(r, "挂失哪张卡", "Which card"), tr(r, "全部", "All"));
	for (size_t i = 0; i < json_array_size(cards); i++) {
		const char *end = json_string_value(json_array_get(cards, i));

		html(r, "<option value=\"%s\">", end);
		if (strcmp(end, NO_CARD) == 0)
			html(r, "%s", tr(r, "电子会员卡", "The card on the phone"));
		else
			html(r, tr(r, "尾号 %s", "Card …%s"), end);
	}
	html(r, "</select></label>");
}

static void show_form(struct page_request *r, const PGresult *rows)
{
	json_t *cards = json_loads(pg_text(rows, 0, 0), 0, NULL);

	if (json_array_size(cards) == 0) {
		html(r, "<p class=note>%s</p>",
		     tr(r, "您没有正在使用的会员卡。", "You have no active card."));
	} else {
		html(r, "<section><p>%s</p>",
		     tr(r,
			"卡或手机丢了，请立即挂失。挂失的卡不能消费，余额不变；所有手机都会退出登录，免密支付随之关闭。",
			"Block your card if it or your phone is lost. It then pays no more, and your balance stays. "
			"All phones are signed out, and no longer pay without the PIN."));
		html_begin_form(r, "/block");
		if (json_array_size(cards) > 1)
			add_choices(r, cards);
		html(r,
		     "<label class=choice><input type=checkbox name=agreed value=yes required>%s</label>",
		     tr(r, "我知道只有门店或客服才能解挂",
			"I know that only a store or support can undo this"));
		html_end_form(r, tr(r, "确认挂失", "Block it"));
		html(r, "</section>");
	}
	json_decref(cards);
	reply(r);
}

void page_show_block(struct page_request *r)
{
	read_cards(r, show_form);
}

static void on_blocked(void *ctx, const struct http_result *result)
{
	struct page_request *r = ctx;

	if (result->status != 200 || r->d->workers.is_stopped) {
		page_set_error(
			r, 503, "挂失未能完成。请立即致电或前往任一门店挂失。",
			"The block was not completed. Call or visit any store now, which can block your card.");
		reply(r);
	} else {
		pass_drop(r);
		r->access = ACCESS_NONE;
		html(r, "<p role=status>%s</p>",
		     tr(r, "已挂失。暂时断网的门店，恢复联网后生效。",
			"Your card is blocked. A store that is offline refuses it once it is online again."));
		reply(r);
	}
}

static void on_cards_to_block(struct page_request *r, const PGresult *rows)
{
	json_t *cards = json_loads(pg_text(rows, 0, 0), 0, NULL);
	char end[5], path[96];
	bool is_valid = page_field(r, "card", end, sizeof(end)), is_active = false;

	for (size_t i = 0; i < json_array_size(cards); i++)
		is_active |= end[0] == '\0' ||
			     strcmp(end, json_string_value(json_array_get(cards, i))) == 0;
	json_decref(cards);
	if (is_valid && is_active && page_has(r, "agreed", "yes")) {
		snprintf(path, sizeof(path), "/v1/crm/members/%s/block", r->account);
		hq_client_call(r->d, "POST", path,
			       json_pack("{s:s*, s:s}", "card_last4", end[0] != '\0' ? end : NULL,
					 "reason", PAGE_REASON),
			       on_blocked, r);
		return;
	}
	page_set_error(r, 400, "尚未挂失。请选择会员卡，并勾选确认。",
		       "Nothing is blocked yet. Choose a card, and tick the checkbox.");
	show_form(r, rows);
}

void page_block_card(struct page_request *r)
{
	read_cards(r, on_cards_to_block);
}
