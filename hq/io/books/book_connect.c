/* Opens the writing connection, reads the state on it, and opens it again after it was lost. Called
 * by the other book*.c. */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/pg/schema_check.h"
#include "common/io/pg/sqltext.h"
#include "common/io/utf8.h"
#include "hq/io/books/book_private.h"
#include "hq/io/db/journal.h"
#include "hq/io/term.h"
#include "hq/io/books/book_connect.sql.h"

#define TO(state) (1u << BOOK_##state)

/* Which states may follow each state, as in the diagram of book.h. BOOK_DOWN may follow any. */
static const unsigned next_states[] = {
	[BOOK_DOWN] = TO(CONNECTING),
	[BOOK_CONNECTING] = TO(PREPARING),
	[BOOK_PREPARING] = TO(LOADING),
	[BOOK_LOADING] = TO(IDLE),
	/* PIPELINE: an op, a single entry, or a group that was copied ahead; COPYING: its copy was refused. */
	[BOOK_IDLE] = TO(BEGINNING) | TO(PIPELINE) | TO(COPYING) | TO(LOADING),
	[BOOK_BEGINNING] = TO(COPYING) | TO(ROLLING_BACK),
	[BOOK_COPYING] = TO(PIPELINE) | TO(ROLLING_BACK),
	[BOOK_PIPELINE] = TO(COMMITTING) | TO(ROLLING_BACK) | TO(IDLE),
	[BOOK_COMMITTING] = TO(IDLE),
	[BOOK_ROLLING_BACK] = TO(IDLE),
};

void book_set_state(struct book *b, enum book_state to)
{
	assert(to == BOOK_DOWN || (next_states[b->state] >> to & 1) != 0);
	b->state = to;
	b->state_us = metrics_now_us();
	ev_timer_stop(b->h->loop, &b->watchdog);
	if (to == BOOK_DOWN || to == BOOK_CONNECTING || to == BOOK_IDLE)
		return;
	ev_timer_set(&b->watchdog, ANSWER_LIMIT_S, 0.);
	ev_timer_start(b->h->loop, &b->watchdog);
}

void book_set_events(struct ev_loop *loop, struct ev_io *io, const PGconn *conn, int events)
{
	int fd = PQsocket(conn);

	if (ev_is_active(io) && io->fd == fd && (io->events & (EV_READ | EV_WRITE)) == events)
		return;
	ev_io_stop(loop, io);
	ev_io_set(io, fd, events);
	ev_io_start(loop, io);
}

void book_flush(struct book *b)
{
	int r = PQflush(b->conn);

	if (r < 0) {
		book_connection_lost(b, "flush");
		return;
	}
	book_set_events(b->h->loop, &b->io, b->conn, r > 0 ? EV_READ | EV_WRITE : EV_READ);
}

void book_start_retry(struct book *b)
{
	double max_s = b->h->has_failover ? CONNECT_FAILOVER_RETRY_S : RETRY_MAX_S;

	b->backoff_s = b->backoff_s * 2 < RETRY_MIN_S ? RETRY_MIN_S : b->backoff_s * 2;
	if (b->backoff_s > max_s)
		b->backoff_s = max_s;
	ev_timer_stop(b->h->loop, &b->retry);
	ev_timer_set(&b->retry, b->backoff_s, 0.);
	ev_timer_start(b->h->loop, &b->retry);
}

void book_copy_detail(struct book *b, const char *message)
{
	size_t n = strcspn(message == NULL ? "" : message, "\n");

	n = utf8_cut(message == NULL ? "" : message,
		     n < sizeof(b->detail) ? n : sizeof(b->detail) - 1);
	memcpy(b->detail, message == NULL ? "" : message, n);
	b->detail[n] = '\0';
}

void book_clear_loaded(struct book *b)
{
	for (size_t i = 0; i < b->n_loaded; i++)
		PQclear(b->loaded[i]);
	b->n_loaded = 0;
}

void book_connection_lost(struct book *b, const char *what)
{
	const char *message = b->conn != NULL ? PQerrorMessage(b->conn) : "out of memory";
	struct log_value v;

	if (b->state != BOOK_LOADING || message[0] != '\0') /* else it says why the load failed */
		book_copy_detail(b, message);
	if (b->detail[0] != '\0') /* else we closed it ourselves, and have logged why */
		log_event(LOG_LEVEL_ERROR, "books_connection_lost", "at=%s message=%s", what,
			  log_quote(&v, b->detail));
	prefetch_close(b);
	ev_io_stop(b->h->loop, &b->io);
	PQfinish(b->conn);
	b->conn = NULL;
	b->is_open = false;
	book_clear_loaded(b);
	if (b->h->has_failover &&
	    (double)(metrics_now_us() - b->state_us) > CONNECT_FAILOVER_RETRY_S * 1e6)
		b->backoff_s = 0.; /* the attempt itself has waited */
	book_set_state(b, BOOK_DOWN);
	book_start_retry(b);
}

static bool send_session(const struct book *b)
{
	struct sqltext sql = { 0 };
	bool is_sent;

	sqltext_addf(&sql, "%s;", schema_check_sql);
	if (b->h->has_failover)
		sqltext_addf(&sql, book_first_term_session_sql, term()->process,
			     b->h->is_ready ? "true" : "false", term()->sign_key, term()->keys_mac);
	else
		sqltext_addf(&sql, "%s", book_first_session_sql);
	is_sent = PQsendQuery(b->conn, sql.data);
	sqltext_finish(&sql);
	return is_sent;
}

static void on_connected(void *ctx, PGconn *conn)
{
	struct book *b = ctx;

	b->connecting = NULL;
	b->conn = conn;
	if (PQstatus(conn) != CONNECTION_OK) {
		book_connection_lost(b, "connect");
		return;
	}
	if (!send_session(b)) {
		book_connection_lost(b, "session");
		return;
	}
	book_set_state(b, BOOK_PREPARING);
	b->result_no = 0;
	b->has_failed = false; /* the last connection may have ended with a failure */
	book_flush(b);
}

struct background *book_connect(const struct book *b, connected cb, void *ctx)
{
	return connect_start(b->h->loop, b->h->postgres, "trib-hq", NULL, cb, ctx);
}

void book_start_connect(struct book *b)
{
	book_set_state(b, BOOK_CONNECTING);
	b->connecting = book_connect(b, on_connected, b);
	if (b->connecting == NULL)
		book_connection_lost(b, "thread");
}

bool book_send_prepares(PGconn *conn)
{
	int ok = PQsendPrepare(conn, "journal", journal_insert_sql(), 0, NULL);

	for (size_t i = 0; ok && i < book_n_sqls; i++)
		ok = PQsendPrepare(conn, book_sqls[i].name, book_sqls[i].sql, 0, NULL);
	return ok;
}

void book_reload(struct book *b)
{
	b->is_reload_due = true;
}

void book_start_load(struct book *b)
{
	int ok = PQenterPipelineMode(b->conn);

	b->is_reload_due = false;
	if (b->state == BOOK_PREPARING) {
		book_forget_prepared(b);
		ok = ok && book_send_prepares(b->conn);
	}
	for (size_t i = 0; ok && i < HQ_LOAD_SQLS; i++)
		ok = PQsendQueryParams(b->conn, b->h->up->load_sqls[i], 0, NULL, NULL, NULL, NULL,
				       0);
	if (!ok || !PQpipelineSync(b->conn)) {
		book_connection_lost(b, "load");
		return;
	}
	book_set_state(b, BOOK_LOADING);
	b->result_no = 0;
	book_flush(b);
}

/* Take over the state that was read after a connect. The transaction that was under way when the
 * last connection broke may or may not have been committed. Only the cursors show which, so an op
 * gets ERR_IO. */
static void settle_unknown(struct book *b)
{
	struct hqd *h = b->h;
	struct ingest_batch *released;
	struct book_op *op = b->op;

	if (b->work == WORK_GROUP) {
		/* nothing needs to be kept: relays send again what is not booked */
		ingest_failed(h->ingest, false, "");
	}
	b->work = WORK_NONE;
	b->group = NULL;
	b->op = NULL;
	ingest_reset(h->ingest, &released);
	h->up->books_grew(h, NULL, released, false);
	if (h->up->books_loaded(h, b->loaded) < 0) {
		book_clear_loaded(b);
		book_connection_lost(b, "state");
		h->has_failed = true; /* trying again would not help: the reason is in the log */
		ev_break(h->loop, EVBREAK_ALL);
		if (op != NULL)
			op->done(op, ERR_IO, "the database is not in a usable state");
		return;
	}
	book_clear_loaded(b);
	b->is_open = true;
	book_set_state(b, BOOK_IDLE);
	log_event(LOG_LEVEL_NOTICE, "books_connected", "streams=%u", h->n_streams);
	if (op != NULL)
		op->done(op, ERR_IO, "the connection to the database was lost");
	if (b->prefetch.state == PREFETCH_DOWN)
		prefetch_open(b);
	h->up->books_opened(h);
	book_kick(b);
}

void book_on_load_result(struct book *b, PGresult *r)
{
	struct log_value v;
	ExecStatusType st = PQresultStatus(r);

	if (st == PGRES_PIPELINE_SYNC) {
		PQclear(r);
		if (b->n_loaded != HQ_LOAD_RESULTS || !PQexitPipelineMode(b->conn)) {
			book_connection_lost(b, "load");
			return;
		}
		settle_unknown(b);
		return;
	}
	if (st == PGRES_TUPLES_OK) {
		assert(b->n_loaded < HQ_LOAD_RESULTS);
		b->loaded[b->n_loaded++] = r;
		return;
	}
	if (st != PGRES_COMMAND_OK && st != PGRES_PIPELINE_ABORTED) {
		book_copy_detail(b, PQresultErrorMessage(r));
		log_event(LOG_LEVEL_ERROR, "books_load_refused", "message=%s hint=\"%s\"",
			  log_quote(&v, b->detail),
			  "run tribctl db migrate if the database was not upgraded");
	}
	PQclear(r);
}
