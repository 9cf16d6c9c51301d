/* A member's feedback and complaints, and support's replies. */
#include <string.h>

#include "common/io/json_text.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/routes.h"
#include "crm/io/providers/provider.h"
#include "crm/io/page/support/tickets.sql.h"

#define ID_DIGITS 18
#define N_OWN_KINDS 4 /* a member chooses among the first words */

static const struct {
	const char *code, *zh, *en;
} words[] = {
	{ "feedback", "意见建议", "Feedback" },
	{ "complaint", "投诉", "Complaint" },
	{ "cancellation", "退卡退款", "Cancellation or refund" },
	{ "access", "重设密码或解挂", "Forgotten PIN or blocked card" },
	{ "survey", "消费评价", "Rating of a visit" },
	{ "erasure", "删除个人信息", "Deletion of your data" },
	{ "open", "等待回复", "Awaiting our reply" },
	{ "answered", "已回复", "Answered" },
	{ "closed", "已结束", "Closed" },
};

static const char *word(const struct page_request *r, const json_t *ticket, const char *field)
{
	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
		if (strcmp(words[i].code, json_text(ticket, field)) == 0)
			return tr(r, words[i].zh, words[i].en);
	}
	return "";
}

void page_open_requests(struct page_request *r, const char *accounts, const char *kind,
			page_rows_handler *next)
{
	page_query(r, open_requests_sql, 3, (const char *const[]){ accounts, kind, r->now }, next);
}

static bool is_txn(const char *text)
{
	char store[STORE_CODE_MAX];
	uint32_t incarnation;
	uint64_t seq;

	return text != NULL && txn_parse_at_hq(text, store, &incarnation, &seq) == 0;
}

/* After an error, the field shows what the member has typed. A link can preset only a receipt's number, so that a
 * forged link cannot write the member's message. */
static void add_text_area(struct page_request *r, const char *label)
{
	const char *txn = http_query(r->req, "txn");
	char typed[NOTE_MAX_BYTES + 1];

	if (is_txn(txn))
		snprintf(typed, sizeof(typed), "%s %s%s", tr(r, "小票号", "Receipt"), txn,
			 tr(r, "：", ": "));
	else
		(void)page_field(r, "text", typed, sizeof(typed));
	html_text_area(r, label, typed, true);
}

/* ---- the list, and a new ticket ---- */

static void add_option(struct page_request *r, const char *field, const char *value,
		       const char *label)
{
	const char *asked = http_query(r->req, field);
	bool is_chosen = page_has(r, field, value) || (asked != NULL && strcmp(asked, value) == 0);

	html(r, "<option value=\"%s\"%s>%s", value, is_chosen ? " selected" : "", label);
}

static void add_form(struct page_request *r, json_t *stores)
{
	json_t *store;
	size_t i;

	html(r, "<section>");
	html_begin_form(r, "/tickets");
	html(r, "<label>%s<select name=kind>", tr(r, "类型", "Subject"));
	for (i = 0; i < N_OWN_KINDS; i++)
		add_option(r, "kind", words[i].code, tr(r, words[i].zh, words[i].en));
	html(r, "</select></label><label>%s<select name=store>", tr(r, "门店", "Store"));
	add_option(r, "store", "", tr(r, "不针对某家门店", "No particular store"));
	json_array_foreach(stores, i, store)
	{
		add_option(r, "store", json_text(store, "code"),
			   html_name(r, json_object_get(store, "names"), json_text(store, "code")));
	}
	html(r, "</select></label>");
	add_text_area(r, tr(r, "内容", "Your message"));
	html(r, "<p><small>%s</small></p>",
	     tr(r, "客服会在本页回复您。所选门店也能看到这条内容。请勿填写支付密码。",
		"Our support replies on this page. The store that you choose can read this message too. Never "
		"write your PIN."));
	html_end_form(r, tr(r, "提交", "Send"));
	html(r, "</section>");
}

static void on_tickets(struct page_request *r, const PGresult *rows)
{
	json_t *tickets = json_loads(pg_text(rows, 0, LIST_TICKETS_TICKETS), 0, NULL), *ticket;
	json_t *stores = json_loads(pg_text(rows, 0, LIST_TICKETS_STORES), 0, NULL);
	size_t i;

	if (tickets != NULL)
		html(r, "<h2>%s</h2><section class=list>", tr(r, "我的反馈", "Your messages"));
	json_array_foreach(tickets, i, ticket)
	{
		html(r,
		     "<a class=\"row more\" href=\"/ticket?id=%s\">"
		     "<span class=grow>%s<small>%s</small></span><small>%s</small></a>",
		     html_count(ticket, "id").text, word(r, ticket, "kind"),
		     json_text(ticket, "opened_on"), word(r, ticket, "state"));
	}
	if (tickets != NULL)
		html(r, "</section>");
	add_form(r, stores);
	json_decref(tickets);
	json_decref(stores);
	page_reply(r, tr(r, "意见与投诉", "Feedback and complaints"));
}

void page_show_tickets(struct page_request *r)
{
	page_query(r, list_tickets_sql, 1, (const char *const[]){ r->account_hex }, on_tickets);
}

static void go_to_ticket(struct page_request *r, const char *id)
{
	char path[64];

	snprintf(path, sizeof(path), "/ticket?id=%s&sent", id);
	page_redirect(r, path);
}

static void on_opened(struct page_request *r, const PGresult *rows)
{
	if (PQntuples(rows) > 0 && !pg_null(rows, 0, 0)) {
		go_to_ticket(r, pg_text(rows, 0, 0));
		return;
	}
	if (PQntuples(rows) == 0)
		page_set_error(r, 400, "请重新选择门店。", "Choose the store again.");
	else
		page_set_error(
			r, 409, "您已有 5 条反馈尚未结束，请在其中一条下补充。",
			"You have five messages that are not closed. Please add to one of them.");
	page_show_tickets(r);
}

void page_open_ticket(struct page_request *r)
{
	char store[STORE_CODE_MAX];
	struct page_text text;
	size_t kind = 0;

	while (kind < N_OWN_KINDS && !page_has(r, "kind", words[kind].code))
		kind++;
	if (kind == N_OWN_KINDS || !page_field(r, "store", store, sizeof(store)))
		page_set_error(r, 400, "请选择类型和门店。", "Choose a subject and a store.");
	if (r->error != NULL || !page_read_text(r, true, &text))
		page_show_tickets(r);
	else
		page_query(r, open_ticket_sql, 6,
			   (const char *const[]){ r->account_hex, words[kind].code, store,
						  text.sealed, text.digest.text, r->now },
			   on_opened);
}

/* ---- one ticket, whose id is in r->text ---- */

static void on_ticket(struct page_request *r, const PGresult *rows)
{
	json_t *messages, *message;
	size_t i;

	if (PQntuples(rows) == 0) {
		page_refuse_unknown(r);
		return;
	}
	r->kept = json_loads(pg_text(rows, 0, 0), 0, NULL);
	messages = json_object_get(r->kept, "messages");
	note_decrypt_all(messages, "text");
	html(r, "<section><h2>%s<small>%s</small></h2><ul>", word(r, r->kept, "state"),
	     html_name(r, json_object_get(r->kept, "store_names"), ""));
	if (json_text(r->kept, "payment")[0] != '\0')
		html(r,
		     tr(r, "<li><span>申请退回在线支付<small>单号 %s</small></span>",
			"<li><span>The refund of an online payment<small>No. %s</small></span>"),
		     json_text(r->kept, "payment"));
	json_array_foreach(messages, i, message)
	{
		html(r, "<li><span><small>%s · %s</small>%s</span>",
		     json_is_true(json_object_get(message, "is_own")) ? tr(r, "我", "You") :
									tr(r, "客服", "Support"),
		     json_text(message, "at"), json_text(message, "text"));
	}
	html(r, "</ul></section>");
	if (strcmp(json_text(r->kept, "state"), "closed") != 0) {
		html(r, "<section>");
		html_begin_form(r, "/ticket");
		html(r, "<input type=hidden name=id value=\"%s\">", r->text);
		add_text_area(r, tr(r, "补充内容", "Add a message"));
		html_end_form(r, tr(r, "提交", "Send"));
		html(r, "</section>");
	}
	html(r, "<nav><a href=/tickets>%s</a></nav>", tr(r, "返回", "Back"));
	page_reply(r, word(r, r->kept, "kind"));
}

static void show_ticket(struct page_request *r)
{
	page_query(r, ticket_sql, 2, (const char *const[]){ r->account_hex, r->text }, on_ticket);
}

void page_show_ticket(struct page_request *r)
{
	const char *id = http_query(r->req, "id");

	snprintf(r->text, sizeof(r->text), "%s",
		 id != NULL && page_is_digits(id, 1, ID_DIGITS) ? id : "0");
	show_ticket(r);
}

static void on_added(struct page_request *r, const PGresult *rows)
{
	if (PQntuples(rows) > 0 && pg_null(rows, 0, 0)) {
		go_to_ticket(r, r->text);
		return;
	}
	page_set_error(
		r, 409, "这条反馈已结束，或补充次数已满。如有需要，请提交新的反馈。",
		"This conversation is closed, or takes no more messages. Please begin a new one.");
	show_ticket(r);
}

void page_add_to_ticket(struct page_request *r)
{
	struct page_text text;

	if (!page_field(r, "id", r->text, sizeof(r->text)) ||
	    !page_is_digits(r->text, 1, ID_DIGITS))
		page_refuse_unknown(r);
	else if (!page_read_text(r, true, &text))
		show_ticket(r);
	else
		page_query(r, add_message_sql, 5,
			   (const char *const[]){ r->account_hex, r->text, text.sealed,
						  text.digest.text, r->now },
			   on_added);
}
