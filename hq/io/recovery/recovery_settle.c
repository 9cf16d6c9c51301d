/* Settles what does not add up when recovery has got everything back. A release leaves no down
 * message, so only the grants that followed it show that it was made. What is missing even then is
 * booked as the chain's loss; cards/recoupment.c then takes back what a member has received twice.
 * Called by recovery_job.c. */
#include <stdlib.h>

#include "hq/io/cards/cards.h"
#include "hq/io/recovery/recovery_private.h"
#include "hq/io/recovery/recovery_settle.sql.h"

enum {
	HOLDER,
	SUCCESSOR_STORE,
	ACCOUNT,
	LOT,
	UNIT,
	PRINCIPAL,
	BONUS,
	KIN,
	COLLECTED,
	SEQ, /* of the row's entry; the queries lack it */
	N_COLUMNS
};

/* Let the entry take its slice from the pool of `kin`. It needs no note: another recovery finds the same. */
static int add_moved(struct own_entries *own, Trib__V1__Entry e, uint8_t *kin)
{
	Trib__V1__Decision d = TRIB__V1__DECISION__INIT;
	Trib__V1__Moved moved = TRIB__V1__MOVED__INIT;
	const char *why;

	d.no = cards_next_decision_no(recovery_job.h);
	d.at_ms = own->wall_ms;
	moved.into = e.account;
	e.account.data = kin;
	e.effects[0]->principal *= -1;
	e.effects[0]->bonus *= -1;
	e.decision = &d;
	e.body_case = TRIB__V1__ENTRY__BODY_MOVED;
	e.moved = &moved;
	return own_entries_post(own, &e, &why);
}

static int add_entry(struct own_entries *own, const PGresult *r, int row, uint8_t *account,
		     uint8_t *kin)
{
	Trib__V1__SliceEffect slice = TRIB__V1__SLICE_EFFECT__INIT, *list = &slice;
	Trib__V1__MadeGood made_good = TRIB__V1__MADE_GOOD__INIT;
	Trib__V1__Released released = TRIB__V1__RELEASED__INIT;
	int32_t holder = (int32_t)pg_int(r, row, HOLDER);
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	Trib__V1__LotTerms terms;
	const char *why;

	slice.lot = pg_int(r, row, LOT);
	slice.unit = (Trib__V1__Unit)pg_int(r, row, UNIT);
	slice.principal = pg_int(r, row, PRINCIPAL);
	slice.bonus = pg_int(r, row, BONUS);
	slice.has_bonus = slice.bonus != 0;
	e.has_account = 1;
	e.account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, account };
	e.n_effects = slice.lot != 0;
	e.effects = &list;
	if (!pg_null(r, row, KIN))
		return add_moved(own, e, kin);
	if (holder == 0) {
		slice.terms = cards_read_terms(r, row, SHORT_ITEM, slice.lot, &terms);
		e.body_case = TRIB__V1__ENTRY__BODY_MADE_GOOD;
		e.made_good = &made_good;
		return own_entries_post(own, &e, &why);
	}
	released.node = holder_node(holder);
	released.incarnation = holder_incarnation(holder);
	released.reason = (char *)(uintptr_t)RECOVERY_REASON;
	released.has_points_owed = released.has_successor_store = slice.lot == 0;
	released.points_owed = slice.principal;
	released.successor_store = (int32_t)pg_int(r, row, SUCCESSOR_STORE);
	e.points_owed = pg_int(r, row, COLLECTED);
	e.has_points_owed = e.points_owed != 0;
	e.body_case = TRIB__V1__ENTRY__BODY_RELEASED;
	e.released = &released;
	own_entries_add(own, &e);
	return 0;
}

static int fill(struct down_op *op)
{
	struct book_statement settle = {
		.sql = settle_sql,
		.n_params = N_COLUMNS,
		.want_rows = PQntuples(recovery_job.rows),
	};
	struct sqltext columns[N_COLUMNS] = { 0 };
	struct own_entries own;
	int r = 0;

	own_entries_init(&own, recovery_job.h);
	for (int row = 0; row < PQntuples(recovery_job.rows) && r == 0; row++) {
		int kin_column = pg_null(recovery_job.rows, row, KIN) ? ACCOUNT : KIN;
		uint8_t account[ACCOUNT_ID_BYTES], kin[ACCOUNT_ID_BYTES];

		if (pg_uuid(recovery_job.rows, row, ACCOUNT, account) < 0 ||
		    pg_uuid(recovery_job.rows, row, kin_column, kin) < 0)
			abort(); /* the columns are uuids */
		r = add_entry(&own, recovery_job.rows, row, account, kin);
		for (int i = 0; i < N_COLUMNS; i++) {
			if (i == ACCOUNT || i == KIN)
				sqltext_item_uuid(&columns[i], i == KIN ? kin : account);
			else if (i == SEQ)
				sqltext_item_int(&columns[i], (int64_t)own.at.seq);
			else
				sqltext_item_int(&columns[i], pg_int(recovery_job.rows, row, i));
		}
	}
	own_entries_state(&own, op);
	own_entries_finish(&own);
	for (int i = 0; i < N_COLUMNS; i++) {
		sqltext_array_end(&columns[i]);
		settle.values[i] = columns[i].data;
	}
	down_op_statement(op, &settle);
	for (int i = 0; i < N_COLUMNS; i++)
		sqltext_finish(&columns[i]);
	return r;
}

static void on_settled(void)
{
	recoupment_wake(recovery_job.h);
}

static int bind_collected(struct sqltext *ret)
{
	const struct hq_stream *s = recovery_job.stream;
	const struct ingest_wait *w = &ingest_stream_at(recovery_job.h->ingest, s->index)->wait;

	sqltext_addf(&ret[0], "%d", holder_of(s->node, s->incarnation));
	sqltext_item_uuid(&ret[1], w->debtor);
	sqltext_array_end(&ret[1]);
	sqltext_addf(&ret[2], "%lld", (long long)w->collected);
	return 3;
}

_Static_assert(JOURNAL_ROW_MAX >= 256, "each row of these queries gets an entry");
const struct recovery_job_task recovery_job_pass_debts = {
	.query = "SELECT *, 0 FROM trib.stranded_debt LIMIT 256",
	.fill = fill
};
const struct recovery_job_task recovery_job_pass_collected = { .query = collected_sql,
							       .bind = bind_collected,
							       .fill = fill };
const struct recovery_job_task recovery_job_move_back = { .query = surplus_sql, .fill = fill };
const struct recovery_job_task recovery_job_settle = { .query = short_sql,
						       .fill = fill,
						       .committed = on_settled };
