/* Admin API: what happened on an account, and on those that were merged with it. Called by gate.c. */
#include <sodium.h>
#include <stdlib.h>

#include "common/core/ledger/entry.h"
#include "common/core/ledger/fold.h"
#include "hq/io/api/routes.h"
#include "hq/io/clock.h"
#include "hq/io/api/cards/activities.sql.h"

#define ARENA_BYTES (8u << 20) /* one entry of 64 KiB unpacks to at most 72 times that */
#define PAGE_MAX 100 /* the loop unpacks each entry of a page */

static json_int_t credited(const struct fold *f, enum ledger_account account)
{
	json_int_t sum = 0;

	for (size_t i = 0; i < f->n_postings; i++) {
		if (f->postings[i].account == (int16_t)account)
			sum += f->postings[i].credit - f->postings[i].debit;
	}
	return sum;
}

/* By how much the entry changes what the chain owes. JSON's null: the entry is not sound. */
static json_t *change_of(const PGresult *r, int row, struct arena *a)
{
	static struct fold f;
	json_t *change = json_null();
	uint8_t *bytes = NULL;
	Trib__V1__Entry *e;
	const char *why;
	size_t len;

	arena_reset(a);
	if (pg_bytes_dup(r, row, ACTIVITIES_BYTES, &bytes, &len) == 0 &&
	    entry_unpack(bytes, len, (int32_t)pg_int(r, row, ACTIVITIES_STORE),
			 (uint32_t)pg_int(r, row, ACTIVITIES_INCARNATION),
			 (uint64_t)pg_int(r, row, ACTIVITIES_SEQ), a, &e, &why) == 0 &&
	    fold_entry(e, &f, &why) == 0)
		change = json_pack("{s:I, s:I, s:I}", "principal", credited(&f, LEDGER_PRINCIPAL),
				   "bonus", credited(&f, LEDGER_BONUS), "points",
				   credited(&f, LEDGER_POINTS));
	free(bytes);
	return change;
}

static json_t *activity_json(const PGresult *r, int row, struct arena *a)
{
	json_t *item = json_loads(pg_text(r, row, ACTIVITIES_ITEM), 0, NULL);
	char txn[TXN_TEXT_BYTES];

	txn_format(pg_text(r, row, ACTIVITIES_CODE),
		   (uint32_t)pg_int(r, row, ACTIVITIES_INCARNATION),
		   (uint64_t)pg_int(r, row, ACTIVITIES_SEQ), txn);
	if (json_object_set_new(item, "txn", json_string(txn)) < 0 ||
	    json_object_set_new(item, "change", change_of(r, row, a)) < 0) {
		json_decref(item);
		return NULL;
	}
	return item;
}

static void reply(struct http_request *req, const PGresult *rows)
{
	int n = pg_null(rows, 0, ACTIVITIES_N) ? 0 : PQntuples(rows);
	bool has_more = n > 0 && pg_int(rows, n - 1, ACTIVITIES_N) > 1;
	void *memory = malloc(ARENA_BYTES);
	json_t *items = json_array();
	struct arena a;

	if (memory == NULL)
		abort();
	arena_init(&a, memory, ARENA_BYTES);
	for (int row = 0; row < n; row++)
		api_items_add(&items, activity_json(rows, row, &a));
	free(memory);
	api_reply(req, 200,
		  json_pack("{s:o, s:s?, s:o}", "items", items, "next",
			    has_more ? pg_text(rows, n - 1, ACTIVITIES_N) : NULL, "as_of",
			    api_time(hq_wall_ms())));
}

static void on_listed(void *req, int err, const PGresult *rows, const char *message)
{
	if (err != 0)
		api_reply_failed(req, err, message);
	else if (PQntuples(rows) == 0)
		api_reply_error(req, CODE_UNKNOWN_ACCOUNT, NULL, NULL);
	else
		reply(req, rows);
}

void api_list_activities(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	int64_t limit = api_query_number(req, "limit", 1, PAGE_MAX, PAGE_MAX);
	char hex[2 * ACCOUNT_ID_BYTES + 1];
	uint8_t id[ACCOUNT_ID_BYTES];
	struct api_page page;

	if (account_parse(m->arg[0], id) < 0) {
		api_reply_error(req, CODE_UNKNOWN_ACCOUNT, NULL, NULL);
	} else if (limit < 0) {
		api_reply_error(req, CODE_BAD_VALUE, "limit", NULL);
	} else if (api_read_page(req, &page)) {
		snprintf(page.limit, sizeof(page.limit), "%d", (int)limit);
		sodium_bin2hex(hex, sizeof(hex), id, sizeof(id));
		db_query(api_reader(h, req), activities_sql, 3,
			 (const char *const[]){ hex, page.cursor, page.limit }, on_listed, req);
	}
}
