/* Books again the grants and fences whose down messages recovery has got back. Each gets a new
 * entry in HQ's journal. Called by recovery_job.c. */
#include <stdlib.h>
#include <string.h>

#include "hq/io/incarnations/incarnations.h"
#include "hq/io/recovery/recovery_private.h"
#include "hq/io/streams.h"
#include "hq/io/wants/wants_rows.h"
#include "hq/io/recovery/recovery_redo.sql.h"

/* ---- grants ---- */

enum {
	BYTES,
	SOLD_BY,
	NEXT_SEQ
};

static int n_granted; /* rows that are in the transaction */

/* The caller frees its message. */
static struct wants_write grant_at(int row)
{
	struct wants_write x = { .receipt_node = (int32_t)pg_int(recovery_job.rows, row, SOLD_BY) };
	Trib__V1__DownMessage *m;
	uint8_t *bytes;
	bool is_value;
	size_t len;

	if (pg_bytes_dup(recovery_job.rows, row, BYTES, &bytes, &len) < 0 ||
	    (m = trib__v1__down_message__unpack(NULL, len, bytes)) == NULL)
		abort(); /* it was unpacked when it came back */
	free(bytes);
	is_value = m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_GRANT;
	x.kind = is_value ? WANTS_DO_GRANT : WANTS_DO_GRANT_RECEIPT;
	x.message = m;
	x.stream = streams_find(recovery_job.h, m->node, m->incarnation);
	if (is_value)
		memcpy(x.account, m->grant->account.data, ACCOUNT_ID_BYTES);
	else if (m->receipt_grant->facts != NULL)
		memcpy(x.account, m->receipt_grant->facts->account.data, ACCOUNT_ID_BYTES);
	return x;
}

static int fill_grants(struct down_op *op)
{
	struct book_statement drop = {
		.sql = drop_redone_sql,
		.n_params = 2,
	};
	struct sqltext holders = { 0 }, seqs = { 0 };
	struct wants_rows t;

	wants_rows_init(&t, recovery_job.h);
	t.is_again = true;
	for (n_granted = 0;
	     n_granted < PQntuples(recovery_job.rows) &&
	     t.n_slices + ENTRY_MAX_EFFECTS <= ingest_transit_room(recovery_job.h->ingest);
	     n_granted++) {
		struct wants_write x = grant_at(n_granted);

		wants_rows_add(&t, &x);
		sqltext_item_int(&holders, holder_of(x.stream->node, x.stream->incarnation));
		sqltext_item_int(&seqs, (int64_t)x.message->seq);
		trib__v1__down_message__free_unpacked(x.message, NULL);
	}
	wants_rows_state(&t, op);
	wants_rows_finish(&t);
	sqltext_array_end(&holders);
	sqltext_array_end(&seqs);
	drop.values[0] = holders.data;
	drop.values[1] = seqs.data;
	drop.want_rows = n_granted;
	down_op_statement(op, &drop);
	sqltext_finish(&holders);
	sqltext_finish(&seqs);
	return n_granted > 0 ? 0 : ERR_FULL;
}

static void on_granted(void)
{
	for (int i = 0; i < n_granted; i++) {
		struct wants_write x = grant_at(i);

		if (ingest_stream_at(recovery_job.h->ingest, x.stream->index)->state ==
		    INCARNATION_ACTIVE)
			hq_wants_add_transits(&x);
		recovery_job.h->recovery->incarnations[x.stream->index].redo_seq =
			(uint64_t)pg_int(recovery_job.rows, i, NEXT_SEQ);
		trib__v1__down_message__free_unpacked(x.message, NULL);
	}
}

static int bind_grants(struct sqltext *ret)
{
	down_list_holders(recovery_job.h, recovery_wants_grants, true, &ret[0]);
	sqltext_add(&ret[1], recovery_job.h->recovery->may_grant_receipts ? "t" : "f");
	return 2;
}

_Static_assert(JOURNAL_ROW_MAX >= 512, "each row of the query gets an entry");
const struct recovery_job_task recovery_job_redo = {
	.query = "SELECT * FROM trib.ready_grants($1::int4[], $2::boolean, 512)",
	.bind = bind_grants,
	.fill = fill_grants,
	.committed = on_granted
};

/* The worker for cards may be about to book the lot that the grant needs, or just have done so. */
static int fill_void(struct down_op *op)
{
	const struct hqd *h = recovery_job.h;
	bool has_redo = pg_bool(recovery_job.rows, 0, 0),
	     has_due = pg_bool(recovery_job.rows, 0, 1);

	if (has_redo || (has_due && streams_may_decide(h)) ||
	    h->recovery->n_changes != recovery_job.n_changes)
		return ERR_AGAIN;
	down_op_numbers(op, "SELECT trib.void_oldest_grant()", 0, NULL);
	recovery_job.must_reload = true;
	return 0;
}

const struct recovery_job_task recovery_job_void = {
	.query = "SELECT has_redo, has_due FROM trib.card_work()",
	.fill = fill_void
};

/* ---- fences ---- */

static int fill_fence(struct down_op *op)
{
	const struct recovery_incarnation *l =
		&recovery_job.h->recovery->incarnations[recovery_job.stream->index];
	struct fence f = { .incarnation = recovery_job.stream, .reason = RECOVERY_REASON };
	struct own_entries own;

	own_entries_init(&own, recovery_job.h);
	if (recovery_next_fence(l, &f.is_revoked) != 0) {
		incarnations_add_fenced(&f, &own);
		down_op_numbers(op, "SELECT trib.fence_again($1::int4, $2::int4, $3::int4 = 1)", 3,
				(const int64_t[]){ f.incarnation->node, f.incarnation->incarnation,
						   f.is_revoked });
	} else if (l->successor_store != 0) {
		f.successor_store = recovery_job.h->by_node[l->successor_store];
		incarnations_add_close(&f, &own, op);
	}
	own_entries_state(&own, op);
	own_entries_finish(&own);
	recovery_job.must_reload = true;
	return 0;
}

const struct recovery_job_task recovery_job_fence = { .fill = fill_fence };

static int fill_end(struct down_op *op)
{
	return down_op_end_log(op, recovery_job.stream);
}

const struct recovery_job_task recovery_job_end_log = { .fill = fill_end };
