/* Answers a host's questions about members: see member.proto. Called by wants.c. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/io/config/config.h"
#include "common/io/member/member_post.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/members/member_news.h"
#include "hq/io/members/member_rows.h"
#include "hq/io/wants/hq_wants_private.h"
#include "hq/io/wants/wants_member.sql.h"

#define OPEN_MAX 20 /* questions of one host */
#define DAY_S 86400

struct question {
	struct hq_stream *from;
	uint64_t want;
	Trib__V1__MemberAsk *ask; /* owned */
	struct book_op op;
	struct member_rows changes;
	char *staff_events; /* owned; JSON */
	char numbers[5][24], hashes[2][MEMBER_HASH_TEXT_BYTES]; /* parameters */
	char account[2 * ACCOUNT_ID_BYTES + 1];
	PGresult *rows; /* owned */
	size_t n;
	uint8_t accounts[MEMBER_PAGE][ACCOUNT_ID_BYTES]; /* of the first n rows */
	Trib__V1__MemberAnswer answer;
};

_Static_assert(MEMBER_PAGE == MEMBER_PAGE_IN_SQL, "a page fits into a message");

static const char *number(struct question *q, size_t i, int64_t value)
{
	snprintf(q->numbers[i], sizeof(q->numbers[i]), "%lld", (long long)value);
	return q->numbers[i];
}

static bool is_search(const Trib__V1__MemberAsk *ask)
{
	return ask->phone != NULL || ask->has_account;
}

/* Frees q. */
static void end(struct question *q, bool has_answer)
{
	Trib__V1__Verdict v = TRIB__V1__VERDICT__INIT;

	v.want = q->want;
	v.code = has_answer ? TRIB__V1__VERDICT_CODE__VERDICT_ANSWERED :
			      TRIB__V1__VERDICT_CODE__VERDICT_BUSY;
	if (has_answer)
		v.member_answer = member_post_seal(q->ask->reply_key.data, &q->answer.base);
	v.has_member_answer = v.member_answer.data != NULL;
	if (!hq_wants.h->is_stopping && q->from->is_active)
		hq_wants_send_verdict(q->from, &v);
	free(v.member_answer.data);
	q->from->n_member_asks--;
	trib__v1__member_ask__free_unpacked(q->ask, NULL);
	member_rows_finish(&q->changes);
	free(q->staff_events);
	PQclear(q->rows);
	free(q);
}

/* ---- answers ---- */

static void answer_accounts(struct question *q)
{
	ProtobufCBinaryData list[MEMBER_PAGE];

	for (size_t i = 0; i < q->n; i++)
		list[i] = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, q->accounts[i] };
	q->answer.n_accounts = q->n;
	q->answer.accounts = list;
	end(q, true);
}

/* The caller frees its two fields. False: the record is damaged or empty, and must not replace a
 * store's own. After a restore, HQ may have a withdrawn consent before it has the member again. */
static bool describe(const struct question *q, size_t i, const struct account_view *view,
		     Trib__V1__MemberFound *ret)
{
	static struct account_facts facts;
	json_t *record = member_vault_read(hq_wants.h, pg_text(q->rows, (int)i, RECORDS_CHANGES));
	json_t *shown;

	if (record == NULL)
		return false;
	/* A store sends no messages. */
	json_object_del(record, "consent");
	json_object_del(record, "email");
	json_object_del(record, "wechat");
	json_object_del(record, "address");
	json_object_del(record, "guardian");
	json_object_del(record, "notice_version");
	if (json_object_size(record) == 0) {
		json_decref(record);
		return false;
	}
	if (q->ask->has_account)
		json_object_del(record, "phone");
	shown = is_search(q->ask) ? member_masked(record) : json_incref(record);
	account_view_facts(view, q->from, NULL, 0, &facts);
	tier_review_on_facts_sent(q->from, &facts.m);
	trib__v1__member_found__init(ret);
	ret->record = xcheck(json_dumps(shown, JSON_COMPACT));
	ret->facts.data = xmalloc(trib__v1__account_facts__get_packed_size(&facts.m));
	ret->facts.len = trib__v1__account_facts__pack(&facts.m, ret->facts.data);
	json_decref(shown);
	json_decref(record);
	return true;
}

static void answer_records(struct question *q, bool is_patient);

static void on_views(void *ctx, int err, const PGresult *rows, const char *message)
{
	Trib__V1__MemberFound found[MEMBER_PAGE], *list[MEMBER_PAGE];
	struct account_view view = { 0 };
	struct question *q = ctx;
	size_t n = 0;
	int at = 0;

	(void)message;
	for (size_t i = 0; err == 0 && i < q->n && !view.is_crowded; i++) {
		if (!account_view_at(hq_wants.h, rows, i, account_view_day(hq_wants.h, 0), &at,
				     &view) ||
		    view.is_crowded)
			continue;
		list[n] = &found[n];
		n += describe(q, i, &view, list[n]);
	}
	if (view.is_crowded) {
		answer_records(q, true);
	} else {
		q->answer.n_found = n;
		q->answer.found = list;
		end(q, err == 0);
	}
	while (n-- > 0) {
		free(found[n].record);
		free(found[n].facts.data);
	}
}

static void answer_records(struct question *q, bool is_patient)
{
	struct account_reader readers[MEMBER_PAGE];

	if (q->n == 0) {
		end(q, true);
		return;
	}
	for (size_t i = 0; i < MEMBER_PAGE; i++)
		readers[i] = (struct account_reader){ .store = q->from->node,
						      .today = account_view_day(hq_wants.h, 0) };
	account_views_read(hq_wants.h, (const uint8_t(*)[ACCOUNT_ID_BYTES])q->accounts, readers,
			   q->n, is_patient, on_views, q);
}

static void keep_rows(struct book_op *op, const PGresult *rows)
{
	struct question *q = op->ctx;

	PQclear(q->rows);
	q->rows = pg_copy(rows);
	for (q->n = 0; q->n < MEMBER_PAGE && (int)q->n < PQntuples(rows); q->n++) {
		if (pg_uuid(rows, (int)q->n, RECORDS_ACCOUNT, q->accounts[q->n]) < 0)
			break;
	}
}

/* ---- changes ---- */

static void on_kept(struct book_op *op, int err, const char *message)
{
	(void)message;
	if (err != 0) {
		end(op->ctx, false);
		return;
	}
	answer_accounts(op->ctx);
	member_news_send(hq_wants.h);
}

/* We check the record as if a till had sent it. One that fails is left out. */
static void add_change(struct question *q, const Trib__V1__MemberChange *c)
{
	struct json_body b;
	json_t *change;

	body_init(&b, c->record, strlen(c->record));
	change = member_read(&b.top);
	if (body_result(&b) == CODE_OK && c->account.len == ACCOUNT_ID_BYTES)
		member_rows_add(&q->changes, hq_wants.h, c->account.data, change, c->at_ms);
	json_decref(change);
	body_finish(&b);
}

static void keep_changes(struct question *q, const struct member_post_keys *keys)
{
	for (size_t i = 0; i < q->ask->n_changes && i < MEMBER_PAGE; i++) {
		Trib__V1__MemberChange *c = member_post_open(
			keys, &trib__v1__member_change__descriptor, q->ask->changes[i]);

		if (c != NULL)
			add_change(q, c);
		trib__v1__member_change__free_unpacked(c, NULL);
	}
	q->op.statements[0] = member_rows_statement(&q->changes, q->from->node);
	q->op.done = on_kept;
	book_submit(hq_wants.h->book, &q->op);
}

/* ---- the staff log ---- */

/* A host may send any bytes. NULL: the text is empty. */
static const char *printable(char *text)
{
	for (char *c = text; c != NULL && *c != '\0'; c++) {
		if (*c < ' ' || *c > '~')
			*c = '?';
	}
	return text != NULL && text[0] != '\0' ? text : NULL;
}

static void on_staff_events_kept(struct book_op *op, int err, const char *message)
{
	struct question *q = op->ctx;

	(void)message;
	end(q, err == 0 && PQntuples(q->rows) > 0);
}

static void keep_staff_events(struct question *q)
{
	json_t *list = json_array();

	for (size_t i = 0; i < q->ask->n_staff_events; i++) {
		Trib__V1__StaffEvent *e = q->ask->staff_events[i];

		(void)json_array_append_new(
			list,
			xcheck(json_pack("{s:I, s:I, s:I, s:I, s:s?, s:s?, s:s?, s:s?, s:s?, s:s?}",
					 "id", (json_int_t)e->id, "at_ms", (json_int_t)e->at_ms,
					 "lane", (json_int_t)e->lane, "times", (json_int_t)e->times,
					 "kind", printable(e->kind), "staff", printable(e->staff),
					 "approved_by", printable(e->approved_by), "colleague",
					 printable(e->colleague), "about", printable(e->detail),
					 "address", printable(e->address))));
	}
	q->staff_events = xcheck(json_dumps(list, JSON_COMPACT));
	json_decref(list);
	q->op.statements[0] = (struct book_statement){
		.sql = "SELECT '' WHERE trib.keep_staff_events($1, $2)",
		.n_params = 2,
		.values = { number(q, 0, q->from->node), q->staff_events },
		.want_rows = -1,
	};
	q->op.done = on_staff_events_kept;
	book_submit(hq_wants.h->book, &q->op);
}

/* ---- a search, which is counted before it is answered ---- */

static void on_searched(struct book_op *op, int err, const char *message)
{
	struct question *q = op->ctx;

	(void)message;
	if (err != 0 || PQntuples(q->rows) == 0)
		end(q, false);
	else
		answer_records(q, false);
}

static void search(struct question *q)
{
	const struct hqd *h = hq_wants.h;
	const Trib__V1__MemberAsk *ask = q->ask;
	char phone[MEMBER_PHONE_MAX + 1];

	if (ask->has_account ? ask->account.len != ACCOUNT_ID_BYTES :
			       member_phone_parse(ask->phone, phone) < 0) {
		end(q, false);
		return;
	}
	if (ask->has_account)
		sodium_bin2hex(q->account, sizeof(q->account), ask->account.data, ACCOUNT_ID_BYTES);
	else
		member_vault_hash(h, phone, q->hashes[0]);
	q->op.statements[0] = (struct book_statement){
		.sql = "SELECT account, trib.member_of(account) FROM "
		       "trib.search_phone($1, $2, $3, left($4, 64), $5, $6) found LEFT JOIN "
		       "unnest(found) account ON true WHERE found IS NOT NULL",
		.n_params = 6,
		.values = { number(q, 0, q->from->node), number(q, 1, (int64_t)q->want),
			    number(q, 2, q->ask->lane), q->ask->operator_name,
			    ask->has_account ? NULL : q->hashes[0],
			    ask->has_account ? q->account : NULL },
		.want_rows = -1,
	};
	q->op.done = on_searched;
	book_submit(h->book, &q->op);
}

/* ---- pages ---- */

static void on_page(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct question *q = ctx;

	(void)message;
	if (err != 0) {
		end(q, false);
		return;
	}
	keep_rows(&q->op, rows);
	q->answer.last_no = pg_int(rows, 0, RECORDS_LAST_NO);
	q->answer.has_more = pg_bool(rows, 0, RECORDS_HAS_MORE);
	if (!q->ask->has_birthdays_on && !pg_null(rows, 0, RECORDS_NOTICE))
		q->answer.privacy_notice = PQgetvalue(q->rows, 0, RECORDS_NOTICE);
	for (size_t i = 0; i < q->n && q->ask->has_birthdays_on; i++)
		member_post_birthday(q->accounts[i], q->ask->birthdays_on,
				     pg_bool(rows, (int)i, BIRTHDAYS_IS_SECOND), q->accounts[i]);
	if (q->ask->has_birthdays_on)
		answer_accounts(q);
	else
		answer_records(q, true);
}

static void list_records(struct question *q)
{
	db_query(hq_wants.h->members, records_sql, 3,
		 (const char *const[]){ number(q, 0, q->ask->after_no), number(q, 1, q->from->node),
					number(q, 2, q->ask->notice_version) },
		 on_page, q);
}

static void month_and_day(int32_t day, char ret[sizeof("mm-dd")])
{
	time_t midnight = (time_t)day * DAY_S;
	struct tm tm;

	strftime(ret, sizeof("mm-dd"), "%m-%d", gmtime_r(&midnight, &tm));
}

/* Only for a date that is today in some time zone. Otherwise one host could ask for all dates. */
static void list_birthdays(struct question *q)
{
	char today[sizeof("mm-dd")], tomorrow[sizeof("mm-dd")];

	if (llabs(q->ask->birthdays_on - hq_wall_ms() / 1000 / DAY_S) > 1) {
		end(q, false);
		return;
	}
	month_and_day(q->ask->birthdays_on, today);
	month_and_day(q->ask->birthdays_on + 1, tomorrow);
	member_vault_hash(hq_wants.h, today, q->hashes[0]);
	member_vault_hash(hq_wants.h, "02-29", q->hashes[1]);
	db_query(hq_wants.h->members, birthdays_sql, 3,
		 (const char *const[]){ number(q, 0, q->ask->after_no), q->hashes[0],
					strcmp(tomorrow, "03-01") == 0 ? q->hashes[1] : NULL },
		 on_page, q);
}

/* ---- a counter's call of the API ---- */

static void on_called(void *ctx, int status, const char *body)
{
	struct question *q = ctx;

	q->answer.has_status = 1;
	q->answer.status = (uint32_t)status;
	q->answer.body = (char *)(uintptr_t)body;
	end(q, status != 0);
}

void hq_wants_send_members(struct hq_stream *s, const Trib__V1__Want *w)
{
	struct question *q = xmalloc(sizeof(*q));
	struct member_post_keys keys;

	*q = (struct question){ .from = s,
				.want = w->id,
				.op = { .on_rows = keep_rows, .ctx = q, .n_statements = 1 },
				.answer = TRIB__V1__MEMBER_ANSWER__INIT };
	q->answer.epoch = hq_wants.h->hq_epoch;
	member_post_keys_of_hq(&hq_wants.h->keys, &keys);
	if (s->n_member_asks++ < OPEN_MAX)
		q->ask = member_post_open(&keys, &trib__v1__member_ask__descriptor, w->member_ask);
	if (q->ask == NULL || q->ask->reply_key.len != MEMBER_POST_KEY_BYTES)
		end(q, false);
	else if (q->ask->call != NULL)
		hq_wants.h->up->counter_called(hq_wants.h, s, q->ask->call, on_called, q);
	else if (q->ask->orders != NULL)
		hq_wants.h->up->orders_asked(hq_wants.h, s, q->ask, on_called, q);
	else if (q->ask->n_changes > 0)
		keep_changes(q, &keys);
	else if (q->ask->n_staff_events > 0)
		keep_staff_events(q);
	else if (is_search(q->ask))
		search(q);
	else if (q->ask->has_birthdays_on)
		list_birthdays(q);
	else
		list_records(q);
	sodium_memzero(&keys, sizeof(keys));
}
