#include "hq/io/books/book.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/background.h"
#include "common/io/log.h"
#include "common/io/pg/schema_check.h"
#include "hq/io/books/book_private.h"

static void on_simple_result(struct book *b, PGresult *r)
{
	ExecStatusType st = PQresultStatus(r);

	if (st != PGRES_COMMAND_OK && st != PGRES_TUPLES_OK && st != PGRES_COPY_IN)
		book_note_failure(b, r);
	if (b->state == BOOK_COMMITTING && strcmp(PQcmdStatus(r), "COMMIT") == 0)
		b->is_committed = true;
	if (b->state == BOOK_BEGINNING)
		book_on_copy_result(b, r);
	else
		PQclear(r);
}

static void on_not_opened(struct book *b)
{
	struct log_value v;

	if (b->is_term_lost) { /* FO1 */
		log_event(
			LOG_LEVEL_WARNING, "term_lost",
			"hint=\"another trib-hq has taken over; this one exits, and is the standby"
			" after its restart\"");
		b->h->has_failed = true;
		ev_break(b->h->loop, EVBREAK_ALL);
	} else if (schema_check_has_refused(b->detail)) {
		b->h->has_failed = true;
		ev_break(b->h->loop, EVBREAK_ALL);
	} else {
		/* With failover, two processes may try at the same moment. */
		log_event(
			b->h->has_failover ? LOG_LEVEL_WARNING : LOG_LEVEL_CRITICAL,
			"books_not_opened",
			"message=%s hint=\"another trib-hq has these books open, or"
			" tribctl db migrate was not run; a standby needs failover = synchronous\"",
			log_quote(&v, b->detail));
	}
	book_connection_lost(b, "session");
}

/* All results of a simple query were seen. */
static void on_simple_end(struct book *b)
{
	switch (b->state) {
	case BOOK_PREPARING:
		if (b->has_failed)
			on_not_opened(b);
		else
			book_start_load(b);
		break;
	case BOOK_BEGINNING: /* refused before the COPY began */
		b->has_failed = true;
		book_roll_back(b);
		break;
	case BOOK_COPYING:
		if (b->has_failed)
			book_roll_back(b);
		else
			book_start_pipeline(b);
		break;
	case BOOK_COMMITTING: /* a COMMIT that did not commit has rolled back */
	case BOOK_ROLLING_BACK:
		book_finish_work(b);
		break;
	case BOOK_DOWN:
	case BOOK_CONNECTING:
	case BOOK_LOADING:
	case BOOK_IDLE:
	case BOOK_PIPELINE:
		break;
	}
}

static bool in_pipeline(const struct book *b)
{
	return b->state == BOOK_LOADING || b->state == BOOK_PIPELINE;
}

static void pump(struct book *b)
{
	while (b->conn != NULL && !PQisBusy(b->conn)) {
		enum book_state before = b->state;
		PGresult *r = PQgetResult(b->conn);

		if (r == NULL) {
			if (in_pipeline(b))
				continue; /* the end of one statement's results */
			if (before == BOOK_IDLE || before == BOOK_DOWN)
				return;
			on_simple_end(b);
			if (b->state == before)
				return;
		} else if (b->state == BOOK_LOADING) {
			book_on_load_result(b, r);
		} else if (b->state == BOOK_PIPELINE) {
			book_on_pipeline_result(b, r);
		} else {
			on_simple_result(b, r);
		}
		if (b->state == BOOK_IDLE || b->state == BOOK_DOWN)
			return;
	}
}

static void on_io(struct ev_loop *loop, struct ev_io *w, int revents)
{
	struct book *b = w->data;

	(void)loop;
	if ((revents & EV_READ) && !PQconsumeInput(b->conn)) {
		book_connection_lost(b, "read");
		return;
	}
	pump(b);
	if (b->conn != NULL)
		book_flush(b);
	if (b->state == BOOK_PIPELINE)
		prefetch_expect(b, true);
}

static void on_watchdog(struct ev_loop *loop, struct ev_timer *w, int revents)
{
	(void)loop;
	(void)revents;
	book_connection_lost(w->data, "no_answer");
}

/* With failover, only book_take_over() connects until the books were open once. */
static void connect_or_wait(struct book *b)
{
	if (b->h->has_failover && !b->h->is_ready)
		book_start_retry(b);
	else
		book_start_connect(b);
}

void book_take_over(struct book *b)
{
	if (b->state != BOOK_DOWN)
		return;
	ev_timer_stop(b->h->loop, &b->retry);
	book_start_connect(b);
}

static void on_retry(struct ev_loop *loop, struct ev_timer *w, int revents)
{
	struct book *b = w->data;

	(void)loop;
	(void)revents;
	if (b->state == BOOK_DOWN)
		connect_or_wait(b);
	else
		book_kick(b);
}

void book_resume(struct book *b)
{
	ingest_resume(b->h->ingest);
	book_kick(b);
}

/* If the entries are refused again, the timer is started anew. */
static void on_resume(struct ev_loop *loop, struct ev_timer *w, int revents)
{
	(void)loop;
	(void)revents;
	book_resume(w->data);
}

static void on_hold_over(struct ev_loop *loop, struct ev_timer *w, int revents)
{
	struct book *b = w->data;

	(void)loop;
	(void)revents;
	b->was_held = true;
	book_kick(b);
}

bool book_is_stuck(const struct book *b)
{
	bool is_attended =
		b->connecting != NULL || ev_is_active(&b->watchdog) || ev_is_active(&b->retry) ||
		ev_is_active(&b->hold) || b->reading_rules != 0 ||
		(b->prefetch.state >= PREFETCH_BEGINNING && ev_is_active(&b->prefetch.timer));

	return !is_attended && (b->state != BOOK_IDLE || !book_is_idle(b));
}

const char *book_trouble(const struct book *b)
{
	return b->is_open ? NULL : b->detail;
}

int book_create(struct hqd *h, struct book **ret)
{
	struct book *b = calloc(1, sizeof(*b));

	if (b == NULL)
		return ERR_FULL;
	assert(book_n_sqls <= sizeof(b->runs));
	b->h = h;
	b->ops_tail = &b->ops;
	b->short_group = INGEST_MAX_ENTRIES / 8;
	ev_init(&b->io, on_io);
	b->io.data = b;
	ev_init(&b->watchdog, on_watchdog);
	b->watchdog.data = b;
	ev_init(&b->retry, on_retry);
	b->retry.data = b;
	ev_init(&b->resume, on_resume);
	b->resume.data = b;
	ev_init(&b->hold, on_hold_over);
	b->hold.data = b;
	prefetch_init(b);
	book_rules_init(b);
	*ret = b;
	connect_or_wait(b);
	return 0;
}

const char *book_refusal(const struct book *b)
{
	bool is_long = b->refused_us != 0 && metrics_now_us() - b->refused_us > REFUSAL_US;

	if (b->is_open && b->state != BOOK_IDLE && b->state_us + HANG_US < metrics_now_us())
		return "a transaction does not end: it waits for a lock, the disk or a standby";
	return is_long && !book_is_idle(b) ? b->detail : NULL;
}

bool book_is_connected(const struct book *b)
{
	return b != NULL && b->state >= BOOK_IDLE;
}

bool book_is_open(const struct book *b)
{
	return b != NULL && b->is_open;
}

void book_destroy(struct book *b)
{
	if (b == NULL)
		return;
	prefetch_close(b);
	book_rules_finish(b);
	ev_timer_stop(b->h->loop, &b->resume);
	ev_timer_stop(b->h->loop, &b->hold);
	pg_buffer_free(&b->prefetch.copy);
	ev_io_stop(b->h->loop, &b->io);
	ev_timer_stop(b->h->loop, &b->retry);
	ev_timer_stop(b->h->loop, &b->watchdog);
	background_abandon(b->connecting);
	book_clear_loaded(b);
	PQfinish(b->conn);
	pg_buffer_free(&b->copy);
	pg_params_free(&b->params);
	free(b);
}
