/* "Forgot my PIN" (MC6). With a pass and a new SMS, the member gets a code with which a store's manager sets a new PIN.
 * Without a pass, the page offers a ticket.
 *
 *   GET /forgot-pin ──> POST /forgot-pin ──SMS──> POST /forgot-pin/code ──> the code with 98 */
#include "common/core/member_code.h"
#include "common/io/json_text.h"
#include "crm/io/messages/channels.h"
#include "crm/io/page/profile/codes.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/card/pass.h"
#include "crm/io/page/routes.h"

static void reply(struct page_request *r)
{
	html(r, "<section><p>%s</p>",
	     tr(r, "余额较多的账户，门店不能重设，须由客服核实身份后办理。",
		"A store cannot do this for a large balance. Our support then checks who you are."));
	html_begin_form(r, "/tickets");
	html(r,
	     "<input type=hidden name=kind value=\"access\"><input type=hidden name=text value=\"%s\">",
	     tr(r, "我忘记了支付密码，请帮我重设。",
		"I have forgotten my PIN, and need a new one."));
	html(r, "<button class=minor>%s</button></form></section>",
	     tr(r, "请客服协助", "Ask our support"));
	page_reply(r, tr(r, "忘记支付密码", "Forgot my PIN"));
}

static void show_without_pass(struct page_request *r)
{
	html(r, "<section><p>%s</p><p><small>%s</small></p></section>",
	     tr(r, "余额较少（通常为 500 元以内）的，可到任一门店请店长重设。",
		"For a small balance, usually up to ¥500, any store's manager can set a new PIN."),
	     tr(r, "如果您在别的手机或浏览器上开启过免密支付，请在那里打开本页，获取重设码。",
		"If another phone or browser of yours pays without the PIN, open this page there to get a code."));
	reply(r);
}

static void on_pass_checked(struct page_request *r, json_t *answer)
{
	if (pass_drop_if_ended(r, answer)) {
		show_without_pass(r);
		return;
	}
	html(r, "<section><p>%s</p>",
	     tr(r,
		"请到门店后再操作：验证短信后，本页会显示 5 分钟内有效的重设码。店长扫码后，您即可设置新密码。",
		"Do this in a store. After an SMS, this page shows a code that lasts 5 minutes. The manager scans it, "
		"and you choose a new PIN."));
	html_begin_form(r, "/forgot-pin");
	html_end_form(r, tr(r, "获取验证码", "Send me an SMS"));
	html(r, "</section>");
	reply(r);
}

void page_show_forgotten_pin(struct page_request *r)
{
	if (pass_is_in_cookie(r))
		page_call_hq(r, "POST", PASS_CODES_PATH, pass_code_request(r, "pay"),
			     on_pass_checked);
	else
		show_without_pass(r);
}

static void show_sms_form(struct page_request *r)
{
	char phone[MEMBER_PHONE_MAX + 1];

	member_phone_mask(r->phone, phone);
	html(r,
	     tr(r, "<section><p>请输入发送到 %s 的验证码，5 分钟内有效。</p>",
		"<section><p>Enter the code for %s. It is valid for 5 minutes.</p>"),
	     phone);
	html_begin_form(r, "/forgot-pin/code");
	code_add_field(r);
	html_end_form(r, tr(r, "显示重设码", "Continue"));
	html_button(r, "/forgot-pin", NULL, NULL, tr(r, "重新获取验证码", "Send a new SMS"));
	html(r, "</section>");
	reply(r);
}

static void on_sms_added(struct page_request *r, const PGresult *rows)
{
	if (code_check_added(r, rows))
		code_send_sms(r);
	show_sms_form(r);
}

void page_send_pin_sms(struct page_request *r)
{
	if (!pass_is_in_cookie(r))
		show_without_pass(r);
	else if (channels_provider("sms") == NULL)
		page_fail(r, "the channel sms is paused");
	else
		code_add(r, r->phone, on_sms_added);
}

static void on_code(struct page_request *r, json_t *answer)
{
	const char *code = json_text(answer, "code");

	if (pass_drop_if_ended(r, answer) ||
	    !page_is_digits(code, MEMBER_CODE_DIGITS, MEMBER_CODE_DIGITS)) {
		show_without_pass(r);
		return;
	}
	html(r, "<section class=code>");
	html_qr(r, code, tr(r, "重设码", "Code for a new PIN"));
	html(r, "<b>%s</b><small>%s</small></section>",
	     tr(r, "请店长扫码，然后亲自输入新密码",
		"Show this to the manager, and enter a new PIN yourself"),
	     tr(r, "5 分钟内有效。切勿截图发给任何人。",
		"It lasts 5 minutes. Never send anybody a picture of it."));
	reply(r);
}

static void on_sms_tried(struct page_request *r, const PGresult *rows)
{
	if (code_check_tried(r, rows))
		page_call_hq(r, "POST", PASS_CODES_PATH, pass_code_request(r, "new_pin"), on_code);
	else
		show_sms_form(r);
}

void page_check_pin_sms(struct page_request *r)
{
	if (pass_is_in_cookie(r))
		code_try(r, r->phone, on_sms_tried);
	else
		show_without_pass(r);
}
