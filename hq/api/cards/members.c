/* Finds, shows, edits, exports and forgets members. Called by gate.c. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/config/config.h"
#include "common/io/json_text.h"
#include "common/io/member/member_age.h"
#include "hq/api/cards/accounts.h"
#include "hq/api/cards/card_numbers.h"
#include "hq/api/crm_client.h"
#include "hq/api/gate.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/members/member_news.h"
#include "hq/io/members/member_opt_outs.h"
#include "hq/io/members/member_rows.h"
#include "hq/io/streams.h"
#include "hq/api/cards/members.sql.h"

/* The first two columns of each query here are an account and changes of its member. */
static json_t *record_at(const struct hqd *h, const PGresult *rows, int row)
{
	return member_vault_read(h, pg_text(rows, row, MEMBER_CHANGES));
}

/* Restored books may contain members who were erased since the backup. False: the request has been
 * dealt with. */
static bool may_read(struct call *c)
{
	if (streams_may_decide(c->h))
		return true;
	api_put_off(c->h, c->req);
	return false;
}

/* ---- quotas ---- */

static void on_counted(struct call *c, const PGresult *rows)
{
	call_handler **go_on = c->state;

	if (pg_bool(rows, 0, 0))
		(*go_on)(c);
	else
		api_refuse_with(c->req, HQ_ERROR_QUOTA_USED_UP, call_text(c, "quota"));
}

static void on_counted_for_page(struct call *c, const PGresult *rows)
{
	if (!accounts_check_found(c, rows))
		return;
	call_set_text(c, "quota", "page_members");
	on_counted(c, rows);
}

/* Count the call against a quota of its user, and call go_on() if it fits. Otherwise refuse it. An
 * account counts once a day. The administrator is no user, and has no quota. */
static void count(struct call *c, const char *quota, call_handler *go_on)
{
	c->state = memcpy(call_alloc(c, sizeof(go_on)), &go_on, sizeof(go_on));
	call_set_text(c, "quota", quota);
	if (api_is_for_crm(c->req))
		call_query(c, via_actions, STATEMENT(count_for_page), on_counted_for_page);
	else if (api_caller(c->req)->kind != CALLER_USER)
		go_on(c);
	else
		call_query(c, via_actions, STATEMENT(count_for_user), on_counted);
}

/* ---- searches ---- */

/* While the books are unverified, the member is left out, for the reason of may_read(). */
static json_t *found_json(struct call *c, const PGresult *r, int row)
{
	json_t *record = record_at(c->h, r, row),
	       *masked = pg_null(r, row, BY_PHONE_CHANGES) || !streams_may_decide(c->h) ?
				 NULL :
				 member_masked(record);

	json_decref(record);
	return json_pack("{s:o, s:o?, s:s, s:s, s:s}", "account",
			 api_account(r, row, BY_PHONE_ACCOUNT), "member", masked, "card_no_masked",
			 pg_text(r, row, BY_PHONE_CARD_NO_MASKED), "status",
			 pg_text(r, row, BY_PHONE_STATUS), "home_store",
			 pg_text(r, row, BY_PHONE_HOME_CODE));
}

static void on_found(struct call *c, const PGresult *rows)
{
	action_log_found(c->req, rows, BY_PHONE_ACCOUNT);
	call_reply(c, call_list_of(c, rows, found_json));
}

static void find_by_hash(struct call *c)
{
	call_query(c, via_reader, call_has(c, "phone") ? STATEMENT(by_phone) : STATEMENT(by_last4),
		   on_found);
}

static void on_cards_like(struct call *c, const PGresult *rows)
{
	const char *last4 = call_text(c, "card_last4");
	struct sqltext cards = { 0 };
	char card_no[CARD_NO_MAX + 1];

	for (int row = 0; row < PQntuples(rows); row++) {
		(void)card_numbers_next(c->h->account_key, pg_text(rows, row, CARDS_LIKE_SEALED),
					card_no);
		if (strlen(card_no) >= 4 && strcmp(card_no + strlen(card_no) - 4, last4) == 0)
			sqltext_addf(&cards, "%s%s", cards.len > 0 ? "," : "",
				     pg_text(rows, row, CARDS_LIKE_CARD));
	}
	call_set_text(c, "card", cards.data);
	sqltext_finish(&cards);
	if (c->h->is_stopping)
		api_refuse(c->req, HQ_ERROR_DATABASE_UNAVAILABLE);
	else
		call_query(c, via_reader, STATEMENT(by_cards), on_found);
}

static void find_by_card_last4(struct call *c)
{
	call_query(c, via_reader, STATEMENT(cards_like), on_cards_like);
}

/* Four digits find other members' cards too, so this counts as a search by phone does. */
static void search_by_card_last4(struct call *c)
{
	call_set(c, "account", NULL);
	if (json_object_size(c->body) > 1)
		call_refuse(c, CODE_BAD_VALUE, "card_last4", "不能与其他条件同时使用",
			    "must be the only field");
	else if (may_read(c))
		count(c, "member_lookups", find_by_card_last4);
}

/* A user must always be able to find a lost card and block it. So a search by card is not counted,
 * and works in unverified books too: see found_json(). */
void call_search_members(struct call *c)
{
	char hash[MEMBER_HASH_TEXT_BYTES];
	struct member_search x;
	struct json_body b;

	if (call_has(c, "card_last4")) {
		search_by_card_last4(c);
		return;
	}
	body_init_value(&b, c->body);
	member_read_search(&b, &x);
	if (b.code != CODE_OK) {
		call_refuse(c, b.code, b.param, b.detail_zh, b.detail);
	} else if (x.card_no != NULL) {
		card_numbers_set_hash(c);
		call_query(c, via_reader, STATEMENT(by_cards), on_found);
	} else if (may_read(c)) {
		member_vault_hash(c->h, x.last4 != NULL ? x.last4 : x.phone, hash);
		call_set_text(c, "hash", hash);
		call_set(c, "account", NULL); /* so each search counts */
		count(c, "member_lookups", find_by_hash);
	}
	body_finish(&b);
}

/* ---- one member ---- */

static void add_export(struct call *c, const PGresult *r, json_t *answer)
{
	json_t *history = json_loads(pg_text(r, 0, EXPORT_HISTORY), 0, NULL);

	for (size_t i = 0; i < json_array_size(history); i++) {
		json_t *change = json_array_get(history, i);

		json_object_set_new(change, "member",
				    member_vault_read(c->h, json_text(change, "member")));
	}
	json_object_set_new(answer, "changes", history);
	json_object_set_new(answer, "balance", json_loads(pg_text(r, 0, EXPORT_BALANCE), 0, NULL));
	json_object_set_new(answer, "activities",
			    json_loads(pg_text(r, 0, EXPORT_ACTIVITIES), 0, NULL));
	sqljson_set(answer, json_loads(pg_text(r, 0, EXPORT_ITEMS), 0, NULL));
}

/* Mask the phone number, and show only the first character of a mail address's name or of an openid. */
static void mask_contacts(json_t *record)
{
	const char *email = json_text(record, "email"), *wechat = json_text(record, "wechat");
	char phone[MEMBER_PHONE_MAX + 1];

	member_phone_mask(json_text(record, "phone"), phone);
	if ((phone[0] != '\0' && json_object_set_new(record, "phone", json_string(phone)) < 0) ||
	    (email[0] != '\0' &&
	     json_object_set_new(record, "email",
				 json_sprintf("%c***%s", email[0], strchr(email, '@'))) < 0) ||
	    (wechat[0] != '\0' &&
	     json_object_set_new(record, "wechat", json_sprintf("%c***", wechat[0])) < 0))
		abort();
}

/* Only an export and the member's own page have the whole contacts. */
static json_t *member_json(struct call *c, const PGresult *r)
{
	json_t *record = pg_null(r, 0, MEMBER_CHANGES) ? NULL : record_at(c->h, r, 0), *answer;
	bool is_export = PQnfields(r) > EXPORT_HISTORY;

	if (!is_export && !api_is_for_crm(c->req))
		mask_contacts(record);
	answer = json_pack("{s:o, s:o?, s:b, s:o}", "account", api_account(r, 0, MEMBER_ACCOUNT),
			   "member", record, "forgotten", pg_bool(r, 0, MEMBER_IS_FORGOTTEN),
			   "locked_until", api_text(r, 0, MEMBER_LOCKED_UNTIL));
	if (member_needs_guardian(record, hq_wall_ms()))
		json_object_set_new(answer, "needs_guardian", json_true());
	if (is_export)
		add_export(c, r, answer);
	else if (api_is_for_crm(c->req))
		member_vault_add_former_contacts(c->h, pg_text(r, 0, MEMBER_CHANGES), record,
						 answer);
	return answer;
}

static void on_member(struct call *c, const PGresult *rows)
{
	if (accounts_check_found(c, rows))
		call_reply(c, member_json(c, rows));
}

static void show(struct call *c)
{
	call_query(c, via_reader, STATEMENT(member), on_member);
}

void call_show_member(struct call *c)
{
	if (may_read(c))
		count(c, "member_lookups", show);
}

static void on_sign_ins(struct call *c, const PGresult *rows)
{
	if (accounts_check_found(c, rows))
		call_reply(c, json_loads(pg_text(rows, 0, 0), 0, NULL));
}

static void list_sign_ins(struct call *c)
{
	call_query(c, via_reader, STATEMENT(sign_ins), on_sign_ins);
}

void call_list_member_sign_ins(struct call *c)
{
	if (may_read(c))
		count(c, "member_lookups", list_sign_ins);
}

static void on_phone(struct call *c, const PGresult *rows)
{
	json_t *record;

	if (!accounts_check_found(c, rows))
		return;
	record = record_at(c->h, rows, 0);
	call_reply(c, json_pack("{s:O?}", "phone", json_object_get(record, "phone")));
	json_decref(record);
}

static void show_phone(struct call *c)
{
	call_query(c, via_reader, STATEMENT(member), on_phone);
}

void call_show_phone(struct call *c)
{
	if (may_read(c))
		count(c, "revealed_phones", show_phone);
}

/* ---- an export; while it waits for trib-crm, the call's state is its JSON ---- */

static void complete_export(struct call *c);

/* The export fails if trib-crm does not answer, because the member could not see that something is missing. */
static void on_texts(void *call, const struct http_result *r)
{
	json_t *answer = r->status == 200 ? json_loadb(r->body, r->len, 0, NULL) : NULL;
	json_t *items = json_object_get(answer, "items");
	struct call *c = call;

	if (json_is_array(items) && json_string_value(json_object_get(answer, "next")) == NULL &&
	    json_object_set(c->state, call_text(c, "awaited"), items) == 0)
		complete_export(c);
	else
		api_refuse(c->req, HQ_ERROR_CRM_UNAVAILABLE);
	json_decref(answer);
}

/* A list is null if it has texts that only trib-crm can decrypt. */
static void complete_export(struct call *c)
{
	const char *account = accounts_name(c, "account");
	char path[64 + ACCOUNT_TEXT_BYTES];

	if (json_is_null(json_object_get(c->state, "follow_ups"))) {
		call_set_text(c, "awaited", "follow_ups");
		snprintf(path, sizeof(path), "/v1/crm/accounts/%s/notes", account);
	} else if (json_is_null(json_object_get(c->state, "tickets"))) {
		call_set_text(c, "awaited", "tickets");
		snprintf(path, sizeof(path), "/v1/crm/tickets?limit=1000&account=%s", account);
	} else if (json_is_null(json_object_get(c->state, "online_orders"))) {
		call_set_text(c, "awaited", "online_orders");
		snprintf(path, sizeof(path), "/v1/crm/accounts/%s/orders?limit=5000", account);
	} else {
		call_reply(c, json_incref(c->state));
		return;
	}
	crm_call(c->h, "GET", path, NULL, on_texts, c);
}

static void on_exported(struct call *c, const PGresult *rows)
{
	if (PQntuples(rows) == 0 || !crm_is_enrolled()) {
		on_member(c, rows);
		return;
	}
	c->state = call_own_json(c, member_json(c, rows));
	complete_export(c);
}

static void export(struct call *c)
{
	call_query(c, via_reader, STATEMENT(export), on_exported);
}

void call_export_member(struct call *c)
{
	if (may_read(c))
		count(c, "member_records", export);
}

/* ---- changes ---- */

struct change {
	struct book_op op; /* first; its context is the call */
	char account[2 * ACCOUNT_ID_BYTES + 1], years[8],
		phone[MEMBER_HASH_TEXT_BYTES]; /* parameters */
	struct member_rows rows;
	PGresult *recorded; /* owned: the result of member_opt_outs_statement() */
};

static void keep_first_result(struct book_op *op, const PGresult *rows)
{
	struct change *x = (struct change *)op;

	if (x->recorded == NULL)
		x->recorded = pg_copy(rows);
}

static void on_changed(struct book_op *op, int err, const char *message)
{
	struct change *x = (struct change *)op;
	struct call *c = op->ctx;
	bool is_noted = err != 0 || x->recorded == NULL ||
			member_opt_outs_note(c->h, x->recorded) == 0;

	PQclear(x->recorded);
	member_rows_finish(&x->rows);
	member_news_send(c->h);
	if (!is_noted)
		api_refuse(c->req, HQ_ERROR_OPT_OUT_NOT_NOTED);
	else if (err == 0)
		show(c);
	else
		api_reply_failed(c->req, err, message);
}

/* A change that records its opt-outs. `record` has the fields of an edit, and is NULL for an erasure. The caller adds a
 * statement, and submits it. */
static struct change *begin_change(struct call *c, const json_t *record)
{
	const json_t *phone = json_object_get(record, "phone");
	struct change *x = call_alloc(c, sizeof(*x));

	sodium_bin2hex(x->account, sizeof(x->account), call_account(c, "account"),
		       ACCOUNT_ID_BYTES);
	member_vault_hash(c->h, json_is_string(phone) ? json_string_value(phone) : "", x->phone);
	x->op = (struct book_op){ .on_rows = keep_first_result, .done = on_changed, .ctx = c };
	x->op.statements[x->op.n_statements++] = member_opt_outs_statement(
		x->account, record == NULL, json_is_null(json_object_get(record, "consent")),
		phone != NULL ? x->phone : NULL);
	return x;
}

static void write_edit(struct call *c)
{
	json_t *record = call_json(c, "record");
	struct change *x = begin_change(c, record);

	member_rows_add(&x->rows, c->h, call_account(c, "account"), record, 0);
	x->op.statements[x->op.n_statements++] = member_rows_statement(&x->rows, MEMBER_EDITED);
	book_submit(c->h->book, &x->op);
}

/* Without its birthday, a child could consent. So the member's page cannot change it. */
static void check_age(struct call *c, json_t *record, struct body_scope *s)
{
	json_t *change = call_json(c, "record"), *birthday = json_object_get(change, "birthday");
	bool was_child = member_is_child(json_text(record, "birthday"), hq_wall_ms());

	if (api_is_for_crm(c->req) && was_child && birthday != NULL)
		body_refuse(s, "birthday", CODE_BAD_VALUE, "儿童的生日只能由客服更正",
			    "only support can change a child's birthday");
	json_object_update(record, change);
	member_check_age(s, record != NULL ? record : change, change, hq_wall_ms());
}

static void on_record_to_edit(struct call *c, const PGresult *rows)
{
	struct json_body b;

	body_init_value(&b, c->body);
	check_age(c, call_own_json(c, record_at(c->h, rows, 0)), &b.top);
	if (!pg_bool(rows, 0, BEFORE_EDIT_IS_NOTICE_KNOWN))
		body_refuse(&b.top, "notice_version", CODE_BAD_VALUE, "隐私政策没有这个版本",
			    "the privacy notice has no such version");
	if (b.code != CODE_OK)
		call_refuse(c, b.code, b.param, b.detail_zh, b.detail);
	else
		write_edit(c);
	body_finish(&b);
}

static void edit(struct call *c)
{
	call_query(c, via_members, STATEMENT(before_edit), on_record_to_edit);
}

/* The fields that an edit sets, as a new object. Those that `clear` names are null. */
static json_t *read_edit(const struct call *c, struct json_body *b)
{
	const struct body_scope clear = { .body = b, .parent = &b->top, .name = "clear" };
	json_t *record = member_read(&b->top);

	sqljson_set(record,
		    json_pack("{s:s*, s:s*, s:s*}", "email", call_text(c, "email"), "wechat",
			      call_text(c, "wechat"), "address", call_text(c, "address")));
	if (call_has(c, "email") && !member_email_is_valid(call_text(c, "email")))
		body_refuse(&b->top, "email", CODE_BAD_VALUE, "须为邮箱地址，如 wang@example.com",
			    "must be a mail address, such as wang@example.com");
	for (size_t i = 0; i < json_array_size(call_json(c, "clear")); i++) {
		const char *name = json_string_value(json_array_get(call_json(c, "clear"), i));

		if (json_object_get(record, name) != NULL)
			body_refuse_item(&clear, i, CODE_BAD_VALUE, "不能同时填写，也不能重复",
					 "must not be set as well, or be named twice");
		sqljson_set(record, json_pack("{s:n}", name));
	}
	if (json_object_size(record) == 0)
		body_refuse(&b->top, "name", CODE_MISSING_FIELD, "请至少修改或清除一项会员资料",
			    "a field of the record, or clear, is required");
	return record;
}

/* The phone number decides who finds the account, so the contract does not let trib-crm set or clear
 * it. Any other change counts as a look, because its answer has the record. */
void call_edit_member(struct call *c)
{
	struct json_body b;

	body_init_value(&b, c->body);
	call_set(c, "record", read_edit(c, &b));
	if (b.code != CODE_OK)
		call_refuse(c, b.code, b.param, b.detail_zh, b.detail);
	else if (json_object_get(call_json(c, "record"), "phone") != NULL)
		count(c, "member_records", edit);
	else
		count(c, "member_lookups", edit);
	body_finish(&b);
}

static void forget(struct call *c)
{
	struct change *x = begin_change(c, NULL);

	snprintf(x->years, sizeof(x->years), "%u",
		 (uint8_t)config_int(c->h->config, "hq", "keep_buyers_years"));
	x->op.statements[x->op.n_statements++] = (struct book_statement){
		.sql = "SELECT trib.forget_member(account, $2) FROM trib.account WHERE account = $1",
		.n_params = 2,
		.values = { x->account, x->years },
		.want_rows = -1
	};
	book_submit(c->h->book, &x->op);
}

static void on_erasable(struct call *c, const PGresult *rows)
{
	(void)rows;
	count(c, "member_records", forget);
}

void call_forget_member(struct call *c)
{
	call_query(c, via_members, STATEMENT(erasure_obstacle), on_erasable);
}
