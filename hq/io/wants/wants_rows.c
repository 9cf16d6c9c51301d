#include "hq/io/wants/wants_rows.h"

#include <stdlib.h>
#include "common/io/xalloc.h"
#include "hq/io/wants/wants_rows.sql.h"

void wants_rows_init(struct wants_rows *t, const struct hqd *h)
{
	*t = (struct wants_rows){ 0 };
	own_entries_init(&t->own, h);
}

void wants_rows_finish(struct wants_rows *t)
{
	own_entries_finish(&t->own);
	for (size_t i = 0; i < N_WANTS_COLUMNS; i++)
		sqltext_finish(&t->columns[i]);
}

/* ---- rows ---- */

static void add_int(struct wants_rows *t, enum wants_column c, int64_t v)
{
	sqltext_item_int(&t->columns[c], v);
}

static void init_entry(const struct wants_write *x, Trib__V1__Entry *e, Trib__V1__Granted *body)
{
	trib__v1__entry__init(e);
	trib__v1__granted__init(body);
	e->has_account = 1;
	e->account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, (uint8_t *)(uintptr_t)x->account };
	e->body_case = TRIB__V1__ENTRY__BODY_GRANTED;
	e->granted = body;
	body->node = x->stream->node;
	body->incarnation = x->stream->incarnation;
	body->down_seq = x->message->seq;
}

/* Add HQ's entry for a grant. Its effects are the message's slices with the other sign. */
static void add_granted(struct wants_rows *t, const struct wants_write *x)
{
	const Trib__V1__Grant *g = x->message->grant;
	Trib__V1__SliceEffect *effects = xcalloc(g->n_slices, sizeof(*effects));
	Trib__V1__SliceEffect **list = xcalloc(g->n_slices, sizeof(*list));
	Trib__V1__Entry e;
	Trib__V1__Granted body;

	for (size_t i = 0; i < g->n_slices; i++) {
		effects[i] = *g->slices[i];
		effects[i].principal = -effects[i].principal;
		effects[i].bonus = -effects[i].bonus;
		list[i] = &effects[i];
	}
	init_entry(x, &e, &body);
	e.n_effects = g->n_slices;
	e.effects = list;
	body.want = g->want;
	body.has_is_for_sale = body.is_for_sale = x->is_for_sale;
	body.has_decided_ms = t->is_again;
	body.decided_ms = x->message->wall_ms;
	own_entries_add(&t->own, &e);
	free(effects);
	free(list);
}

static void add_slices(struct wants_rows *t, const struct wants_write *x)
{
	const Trib__V1__Grant *g = x->message->grant;

	for (size_t i = 0; i < g->n_slices; i++) {
		const Trib__V1__SliceEffect *s = g->slices[i];

		add_int(t, SLICE_STORE, x->stream->node);
		add_int(t, SLICE_INCARNATION, x->stream->incarnation);
		add_int(t, SLICE_DOWN_SEQ, (int64_t)x->message->seq);
		sqltext_item_uuid(&t->columns[SLICE_ACCOUNT], x->account);
		add_int(t, SLICE_LOT, s->lot);
		add_int(t, SLICE_UNIT, (int64_t)s->unit);
		add_int(t, SLICE_PRINCIPAL, s->principal);
		add_int(t, SLICE_BONUS, s->bonus);
		add_int(t, SLICE_WANT, (int64_t)g->want);
	}
	t->n_slices += g->n_slices;
}

static void add_receipt(struct wants_rows *t, const struct wants_write *x)
{
	const Trib__V1__ReceiptGrant *g = x->message->receipt_grant;
	Trib__V1__Entry e;
	Trib__V1__Granted body;

	init_entry(x, &e, &body);
	e.has_account = g->facts != NULL; /* a walk-in sale has none */
	body.want = g->want;
	body.has_receipt_node = body.has_receipt_incarnation = body.has_receipt_seq = 1;
	body.receipt_node = x->receipt_node;
	body.receipt_incarnation = g->receipt->incarnation;
	body.receipt_seq = g->receipt->seq;
	own_entries_add(&t->own, &e);
	add_int(t, RECEIPT_HOLDER, holder_of(x->stream->node, x->stream->incarnation));
	add_int(t, RECEIPT_STORE, x->receipt_node);
	add_int(t, RECEIPT_INCARNATION, g->receipt->incarnation);
	add_int(t, RECEIPT_SEQ, (int64_t)g->receipt->seq);
	add_int(t, RECEIPT_REFUNDED, g->refunded);
	t->n_receipts++;
}

void wants_rows_add(struct wants_rows *t, const struct wants_write *x)
{
	if (x->kind == WANTS_DO_GRANT) {
		add_granted(t, x);
		add_slices(t, x);
	} else if (x->kind == WANTS_DO_GRANT_RECEIPT) {
		add_receipt(t, x);
	}
}

/* ---- statements ---- */

static void state_slices(const struct wants_rows *t, struct down_op *op)
{
	struct book_statement s = {
		.sql = grant_slices_sql,
		.n_params = 9,
		.want_rows = (int)t->n_slices,
	};

	if (t->is_again)
		s.sql = grant_slices_again_sql;
	for (int i = 0; i < s.n_params; i++)
		s.values[i] = t->columns[SLICE_STORE + i].data;
	down_op_statement(op, &s);
}

static void state_receipts(const struct wants_rows *t, struct down_op *op)
{
	struct book_statement s = {
		.sql = grant_receipts_sql,
		.n_params = 5,
		.want_rows = (int)t->n_receipts,
	};

	for (int i = 0; i < s.n_params; i++)
		s.values[i] = t->columns[RECEIPT_HOLDER + i].data;
	down_op_statement(op, &s);
}

void wants_rows_state(struct wants_rows *t, struct down_op *op)
{
	for (size_t i = 0; i < N_WANTS_COLUMNS; i++)
		sqltext_array_end(&t->columns[i]);
	own_entries_state(&t->own, op);
	if (t->n_slices > 0)
		state_slices(t, op);
	if (t->n_receipts > 0)
		state_receipts(t, op);
}
