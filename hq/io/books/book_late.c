/* Reads what ingest must know to judge a late entry. The writing connection does it, right before the
 * entry's group, so nothing can change in between. Called by book_write.c. */
#include <string.h>

#include "common/io/log.h"
#include "hq/io/books/book_private.h"
#include "hq/io/db/sqltext.h"

/* One row for each effect, or one if there is none. */
static const char facts_sql[] =
	"SELECT h.principal, h.bonus, d.owed,"
	" trib.open_day(trib.store_of($1::int4), $2::int4, date '1970-01-01' + $3::int4) - date '1970-01-01',"
	" coalesce(r.holder, trib.holder_of($6::int4, $7::int4)), j.amount, r.refunded"
	" FROM (SELECT) one LEFT JOIN unnest($5::int8[]) WITH ORDINALITY AS x(lot, n) ON true"
	" LEFT JOIN trib.holding h ON h.account = ($4::uuid[])[1] AND h.lot = x.lot AND h.node = $1::int4"
	" LEFT JOIN trib.points_debt d ON d.account = ($4::uuid[])[1] AND d.node = $1::int4"
	" LEFT JOIN trib.entry_at($6::int4, $7::int4, $8::int8) j ON j.account = ($4::uuid[])[1]"
	" LEFT JOIN trib.receipt r ON (r.store, r.incarnation, r.seq) = ($6::int4, $7::int4, $8::int8)"
	" ORDER BY x.n";

enum {
	PRINCIPAL,
	BONUS,
	OWED,
	OPEN_DAY,
	HOLDER,
	AMOUNT,
	REFUNDED
};

void book_late_statement(const Trib__V1__Entry *e, struct sqltext v[BOOK_LATE_PARAMS],
			 struct book_statement *ret)
{
	struct receipt_change c;

	(void)receipt_change_of(e, &c);
	sqltext_addf(&v[0], "%d", entry_holder(e));
	sqltext_addf(&v[1], "%u", e->incarnation);
	sqltext_addf(&v[2], "%d", e->business_day);
	if (e->has_account)
		sqltext_item_uuid(&v[3], e->account.data);
	sqltext_array_end(&v[3]);
	for (size_t i = 0; i < e->n_effects; i++)
		sqltext_item_int(&v[4], e->effects[i]->lot);
	sqltext_array_end(&v[4]);
	sqltext_addf(&v[5], "%d", c.key.store);
	sqltext_addf(&v[6], "%u", c.key.incarnation);
	sqltext_addf(&v[7], "%lld",
		     (long long)(c.key.seq > 0 && c.key.seq <= LOT_SEQ_MAX ? c.key.seq : 0));
	*ret = (struct book_statement){ .sql = facts_sql,
					.n_params = BOOK_LATE_PARAMS,
					.want_rows = e->n_effects > 0 ? (int)e->n_effects : 1 };
	for (int i = 0; i < BOOK_LATE_PARAMS; i++)
		ret->values[i] = v[i].data;
}

void book_late_facts(const PGresult *rows, struct late_facts *ret)
{
	for (int i = 0; i < PQntuples(rows) && i < (int)ENTRY_MAX_EFFECTS; i++) {
		ret->held[i].principal = pg_int(rows, i, PRINCIPAL);
		ret->held[i].bonus = pg_int(rows, i, BONUS);
	}
	ret->points_owed = pg_int(rows, 0, OWED);
	ret->open_day = (int32_t)pg_int(rows, 0, OPEN_DAY);
	ret->receipt.is_found = !pg_null(rows, 0, AMOUNT);
	ret->receipt.holder = (int32_t)pg_int(rows, 0, HOLDER);
	ret->receipt.amount = pg_int(rows, 0, AMOUNT);
	ret->receipt.refunded = pg_int(rows, 0, REFUNDED);
}

static void on_rows(struct book_op *op, const PGresult *rows)
{
	book_late_facts(rows, &((struct book *)op->ctx)->late.facts);
}

static void on_done(struct book_op *op, int err, const char *message)
{
	struct book *b = op->ctx;
	struct log_value v;

	for (int i = 0; i < BOOK_LATE_PARAMS; i++)
		sqltext_finish(&b->late.values[i]);
	if (err == 0) {
		ingest_set_late(b->h->ingest, &b->late.facts);
		book_start_next_group(b);
	} else if (err != ERR_IO) {
		log_event(LOG_LEVEL_ERROR, "late_entry_unread", "why=%s", log_quote(&v, message));
		book_start_retry(b);
	}
}

void book_late_read_lacking(struct book *b)
{
	const Trib__V1__Entry *e = ingest_lacking_late(b->h->ingest);

	if (e == NULL)
		return;
	b->late.op = (struct book_op){
		.on_rows = on_rows, .done = on_done, .ctx = b, .n_statements = 1
	};
	book_late_statement(e, b->late.values, &b->late.op.statements[0]);
	book_submit(b, &b->late.op);
}
