/* Help for somebody who cannot sign in: the stores' numbers for anybody, and a ticket for whoever has entered the code
 * for an account's number. */
#include "crm/io/page/common/html.h"
#include "crm/io/page/routes.h"
#include "crm/io/page/sign_in/stores.h"
#include "crm/io/page/sign_in/sign_in.sql.h"

static void add_forgotten_pin(struct page_request *r)
{
	html(r, "<section><h2>%s</h2><p>%s</p>", tr(r, "忘记密码", "Forgot your PIN"),
	     tr(r, "请带上手机到任一门店，请店长重设。余额较多的，须由客服核实身份后办理。",
		"Take your phone to any store, whose manager can set a new PIN. For a large balance, our "
		"support first checks who you are."));
	if (r->kept != NULL) {
		html(r, "<p role=status>%s</p>",
		     tr(r, "已提交。客服会致电此手机号，核实您的身份。",
			"Sent. Our support will call this number, and check who you are."));
	} else if (r->access != ACCESS_NONE && !r->is_by_wechat) {
		html_begin_form(r, "/help");
		html_end_form(r, tr(r, "请客服联系我", "Ask our support to call me"));
	}
	html(r, "</section>");
}

static void show(struct page_request *r, const PGresult *stores)
{
	add_forgotten_pin(r);
	html(r, "<section><h2>%s</h2><p>%s</p></section>",
	     tr(r, "换了手机号，或卡丢了", "A new number, or a lost card"),
	     tr(r, "请致电或前往门店。门店可以挂失会员卡，或在核实身份后更换手机号。",
		"Call or visit a store. It can block your card, or change your number once it knows that it is you."));
	stores_add_first(r, stores);
	html_back(r);
	page_reply(r, tr(r, "登录帮助", "Help with signing in"));
}

void page_show_help(struct page_request *r)
{
	stores_read_first(r, show);
}

static void on_opened(struct page_request *r, const PGresult *rows)
{
	if (PQntuples(rows) > 0)
		r->kept = json_true();
	else
		page_set_error(
			r, 404,
			"此手机号没有需要找回的账户。如果办卡时留的是别的号码，请联系门店。",
			"This number has no account that needs help. If you gave us another number, call a store.");
	page_show_help(r);
}

/* The ticket has no text, which shows support that its author has not signed in. A repeat opens no second one. */
static void on_accounts(struct page_request *r, const PGresult *rows)
{
	page_open_requests(
		r, pg_null(rows, 0, ACCOUNTS_UNPROVED) ? NULL : pg_text(rows, 0, ACCOUNTS_UNPROVED),
		"access", on_opened);
}

void page_ask_for_help(struct page_request *r)
{
	page_find_accounts(r, on_accounts);
}
