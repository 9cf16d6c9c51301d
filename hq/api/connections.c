/* The connections on which a call runs its statements. api.h says what each is for. */
#include <assert.h>
#include <string.h>

#include "common/io/xalloc.h"
#include "hq/api/api_reports.h"
#include "hq/io/books/book.h"

static_assert(CALL_MAX_PARAMETERS == BOOK_OP_PARAMS, "the writer must take each bound statement");

void via_reader(struct call *c, const struct bound_statement *s, db_callback done)
{
	db_query(api_reader(c->h, c->req), s->sql, s->n_values, s->values, done, c);
}

void via_quick_reader(struct call *c, const struct bound_statement *s, db_callback done)
{
	db_query(api_quick_reader(c->h, c->req), s->sql, s->n_values, s->values, done, c);
}

void via_replica(struct call *c, const struct bound_statement *s, db_callback done)
{
	api_query_report(c->req, s->sql, s->n_values, s->values, done, c);
}

void via_db(struct call *c, const struct bound_statement *s, db_callback done)
{
	db_query(c->h->db, s->sql, s->n_values, s->values, done, c);
}

void via_patient(struct call *c, const struct bound_statement *s, db_callback done)
{
	db_query(c->h->patient, s->sql, s->n_values, s->values, done, c);
}

void via_decisions(struct call *c, const struct bound_statement *s, db_callback done)
{
	db_query(c->h->decisions, s->sql, s->n_values, s->values, done, c);
}

void via_finance(struct call *c, const struct bound_statement *s, db_callback done)
{
	db_query(c->h->finance, s->sql, s->n_values, s->values, done, c);
}

void via_actions(struct call *c, const struct bound_statement *s, db_callback done)
{
	db_query(c->h->actions, s->sql, s->n_values, s->values, done, c);
}

void via_members(struct call *c, const struct bound_statement *s, db_callback done)
{
	db_query(c->h->members, s->sql, s->n_values, s->values, done, c);
}

/* ---- the writer ---- */

struct write {
	struct book_op op;
	struct call *call;
	db_callback done;
	PGresult *rows; /* owned; they count only after the commit */
};

static void on_rows(struct book_op *op, const PGresult *rows)
{
	struct write *w = op->ctx;

	PQclear(w->rows);
	w->rows = xcheck(PQcopyResult(rows, PG_COPYRES_ATTRS | PG_COPYRES_TUPLES));
}

static void on_written(struct book_op *op, int err, const char *message)
{
	struct write *w = op->ctx;

	w->done(w->call, err, err == 0 ? w->rows : NULL, message);
	PQclear(w->rows);
}

void via_writer(struct call *c, const struct bound_statement *s, db_callback done)
{
	struct write *w = call_alloc(c, sizeof(*w));

	w->call = c;
	w->done = done;
	w->op = (struct book_op){
		.on_rows = on_rows,
		.done = on_written,
		.ctx = w,
		.n_statements = 1,
		.statements = { { .sql = s->sql, .n_params = s->n_values, .want_rows = -1 } },
	};
	memcpy(w->op.statements[0].values, s->values, sizeof(s->values));
	book_submit(c->h->book, &w->op);
}
