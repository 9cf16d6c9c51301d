/* Admin API: takes in the bills of payment channels. Called by gate.c. The functions of
 * schema/finance/bills.sql match them.
 *
 *   begin ──> lines ──> … ──> match
 *     └── known already ────────^
 *
 * Each call may be repeated. A bill counts nowhere before it is matched, so one that is broken off
 * does no harm. One call matches all bills of a file, in one transaction. */
#include <string.h>

#include "hq/api/gate.h"
#include "hq/api/finance/bills.sql.h"

#define NAME_MAX_BYTES 64

/* ---- merchants ---- */

static void on_merchant_set(struct call *c, const PGresult *rows)
{
	const struct schema *tender = schema_find(c->route->body, "tender")->schema;

	if (PQntuples(rows) == 0)
		call_refuse(c, CODE_MISSING_FIELD, "tender", tender->hint_zh, tender->hint_en);
	else
		call_reply_row(c, rows);
}

void call_set_merchant(struct call *c)
{
	const char *until = call_text(c, "until");

	if (until != NULL && until[0] != '\0' && !schema_has_format(until, SCHEMA_DATE))
		call_refuse(c, CODE_BAD_VALUE, "until", "须为日期，如 2027-01-31，或留空",
			    "must be a date such as 2027-01-31, or empty");
	else
		call_query(c, via_finance, STATEMENT(set_merchant), on_merchant_set);
}

/* ---- a bill comes ---- */

/* Step over a number of 1 to max digits, and the character behind it. NULL: there is none, or p is NULL. */
static const char *skip_number(const char *p, size_t max, char end)
{
	size_t n = p != NULL ? strspn(p, "0123456789") : 0;

	return n >= 1 && n <= max && p[n] == end ? p + n + 1 : NULL;
}

static const char *skip_time(const char *p)
{
	const char *end = skip_number(skip_number(skip_number(p, 2, ':'), 2, ':'), 2, '\t');

	return end != NULL && end - p == 9 && strncmp(p, "24", 2) < 0 && p[3] < '6' && p[6] < '6' ?
		       end :
		       NULL;
}

static const char *skip_name(const char *p, char end)
{
	size_t n = 0;

	while (p != NULL && p[n] > ' ' && p[n] <= '~')
		n++;
	return p != NULL && n <= NAME_MAX_BYTES && p[n] == end ? p + n + 1 : NULL;
}

/* Lines are text, as api/hq/ describes it: a month has millions, and an object for each would cost our
 * loop ten times as much. */
static bool are_lines(const char *p)
{
	while (p != NULL && *p != '\0') {
		p = skip_time(skip_number(p, 9, '\t'));
		for (int i = 0; i < 3 && p != NULL; i++)
			p = skip_number(p + (*p == '-'), 13, '\t');
		for (int i = 0; i < 4; i++)
			p = skip_name(p, i < 3 ? '\t' : '\n');
	}
	return p != NULL;
}

void call_add_bill_lines(struct call *c)
{
	if (are_lines(call_text(c, "lines")))
		call_query_row(c, via_finance, STATEMENT(add_bill_lines), call_reply_row);
	else
		call_refuse(c, CODE_BAD_VALUE, "lines", "每行须有九个字段，以制表符分隔",
			    "must be lines of nine fields with tabs between them");
}

/* ---- what came of it ---- */

static void via_finance_long(struct call *c, const struct bound_statement *s, db_callback done)
{
	db_query_long(c->h->finance, s->sql, s->n_values, s->values, done, c);
}

static void on_matched(struct call *c, const PGresult *rows)
{
	call_set_text(c, "bills", pg_text(rows, 0, END_BILLS_BILLS));
	call_query_row(c, via_reader, STATEMENT(matched_bills), call_reply_row);
}

static void on_fetched_matched(struct call *c, const PGresult *rows)
{
	(void)rows;
	call_reply(c, json_object());
}

void call_match_fetched_bill(struct call *c)
{
	call_set(c, "with", NULL);
	call_query_row(c, via_finance_long, STATEMENT(end_bills), on_fetched_matched);
}

void call_match_bill(struct call *c)
{
	call_query_row(c, via_finance_long, STATEMENT(end_bills), on_matched);
}

void call_explain_bill_item(struct call *c)
{
	call_set(c, "needs_second_user", json_boolean(api_needs_approval(c->req)));
	call_query_row(c, via_finance, STATEMENT(explain_bill_item), call_reply_row);
}
