/* Runs one transaction on the writing connection: a group or an op. Called by the other book*.c. */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/io/fault.h"
#include "common/io/log.h"
#include "common/io/time_zone.h"
#include "hq/io/books/book_private.h"
#include "hq/io/term.h"
#include "hq/io/clock.h"
#include "hq/io/db/journal.h"
#include "hq/io/streams.h"

static int op_result(const struct book *b)
{
	if (b->is_committed)
		return 0;
	return b->is_data_failure ? ERR_INVALID : b->is_passing ? ERR_AGAIN : ERR_STATE;
}

/* Learn how many entries take about GROUP_SHORT_US. Groups below short_group teach nothing, since
 * most of their time is the commit's, which a slow disk makes longer. One slow group may be chance,
 * so it at most halves short_group. */
static void measure_group(struct book *b)
{
	int64_t took_us = (int64_t)(metrics_now_us() - b->began_us);
	size_t n = b->group->n_rows;

	counters_add_group(&b->h->counters, b->group, (uint64_t)took_us, b->was_ahead);
	if (n < b->short_group || b->was_ahead)
		return;
	if (took_us > GROUP_SHORT_US)
		n = (size_t)((int64_t)n * GROUP_SHORT_US / took_us);
	else
		n = b->short_group + b->short_group / 4;
	if (n < b->short_group / 2)
		n = b->short_group / 2;
	b->short_group = n < GROUP_SHORT_MIN    ? GROUP_SHORT_MIN :
			 n > INGEST_MAX_ENTRIES ? INGEST_MAX_ENTRIES :
						  n;
}

static void on_group_booked(struct book *b)
{
	const struct ingest_group *g = b->group;
	bool are_facts_due = b->are_facts_due;
	struct ingest_batch *released;

	measure_group(b);
	b->refused_us = 0;
	ingest_booked(b->h->ingest, &released);
	(void)prefetch_take(b); /* first, so that the server works while we sign acks */
	b->h->up->books_grew(b->h, g, released, are_facts_due);
}

void book_note_stop(struct book *b, uint32_t stream)
{
	struct hqd *h = b->h;

	if (!ev_is_active(&b->resume)) {
		ev_timer_set(&b->resume, RESUME_S, 0.);
		ev_timer_start(h->loop, &b->resume);
	}
	h->up->stream_is_apart(h, stream,
			       ingest_stream_at(h->ingest, stream)->stop == STOP_REFUSED);
}

/* The group was rolled back. Some of its stores may be set apart now, or stop. */
static void on_group_refused(struct book *b)
{
	struct hqd *h = b->h;
	struct ingest_failed f = b->archived[0] != '\0' ?
					 ingest_failed_for_archive(h->ingest) :
					 ingest_failed(h->ingest, b->is_data_failure, b->detail);
	struct log_value v;

	prefetch_drop(b);
	if (!b->is_data_failure && b->archived[0] == '\0' && b->refused_us == 0)
		b->refused_us = metrics_now_us();
	if (f.what == INGEST_STOPS) /* until somebody repairs this; the others go on */
		log_event(LOG_LEVEL_CRITICAL, "quarantine_refused", "store=%s message=%s",
			  h->streams[f.stream]->code, log_quote(&v, b->detail));
	if (f.what == INGEST_WAITS)
		h->up->entry_archived(b->archived);
	if (f.what == INGEST_FOUND)
		h->up->stream_is_apart(h, f.stream, false);
	else if (f.what != INGEST_SEARCHES)
		book_note_stop(b, f.stream);
}

void book_finish_work(struct book *b)
{
	enum book_work work = b->work;
	struct book_op *op = b->op;
	struct log_value v;

	b->work = WORK_NONE;
	book_set_state(b, BOOK_IDLE);
	if (b->is_committed) {
		b->backoff_s = 0;
		FAULT_POINT("hq.after_commit");
	}
	if (work == WORK_OP) {
		b->op = NULL;
		if (b->archived[0] != '\0')
			b->h->up->entry_archived(b->archived);
		op->done(op, op_result(b), b->detail);
	} else if (b->is_committed) {
		on_group_booked(b);
	} else if (b->archived[0] != '\0') {
		on_group_refused(b);
	} else {
		log_event(LOG_LEVEL_ERROR, "books_group_refused", "rows=%zu data=%d message=%s",
			  b->group->n_rows, b->is_data_failure, log_quote(&v, b->detail));
		if (b->is_stale) {
			b->work = WORK_GROUP; /* settle_unknown() ends it */
			book_connection_lost(b, "cursor");
			return;
		}
		on_group_refused(b);
		if (!b->is_data_failure) {
			book_start_retry(b); /* its timer calls book_kick() */
			return;
		}
	}
	book_kick(b);
}

void book_roll_back(struct book *b)
{
	book_forget_prepared(b);
	if (!PQsendQuery(b->conn, "ROLLBACK")) {
		book_connection_lost(b, "rollback");
		return;
	}
	book_set_state(b, BOOK_ROLLING_BACK);
	book_flush(b);
}

static void commit_op(struct book *b)
{
	if (!PQsendQuery(b->conn, "COMMIT")) {
		book_connection_lost(b, "commit");
		return;
	}
	book_set_state(b, BOOK_COMMITTING);
	book_flush(b);
}

static bool is_writing_journal(const struct book *b)
{
	return b->state == BOOK_COPYING || b->state == BOOK_BEGINNING ||
	       (b->state == BOOK_PIPELINE && b->is_single && b->result_no == 0);
}

void book_note_failure(struct book *b, const PGresult *r)
{
	const char *state = PQresultErrorField(r, PG_DIAG_SQLSTATE);
	const char *detail = PQresultErrorField(r, PG_DIAG_MESSAGE_DETAIL);

	if (b->has_failed)
		return;
	b->has_failed = true;
	book_copy_detail(b, PQresultErrorField(r, PG_DIAG_MESSAGE_PRIMARY));
	b->is_data_failure = state != NULL &&
			     (strncmp(state, "22", 2) == 0 || strncmp(state, "23", 2) == 0 ||
			      strncmp(state, "54", 2) == 0 || strncmp(state, "TB00", 4) == 0);
	/* A cursor has moved, a grant is no longer under way, or a journal row exists already:
	 * somebody else has written, so we must read the state again. */
	b->is_stale = state != NULL &&
		      (strcmp(state, "TB001") == 0 || strcmp(state, "TB006") == 0 ||
		       (strcmp(state, "23505") == 0 && is_writing_journal(b)));
	b->is_passing = state != NULL &&
			(strncmp(state, "40", 2) == 0 || strncmp(state, "53", 2) == 0 ||
			 strncmp(state, "55", 2) == 0 || strncmp(state, "57", 2) == 0);
	b->is_term_lost = state != NULL && strcmp(state, TERM_LOST_SQLSTATE) == 0;
	if (b->is_stale)
		b->is_data_failure = false;
	if (state != NULL && strcmp(state, ARCHIVED_SQLSTATE) == 0 && detail != NULL) {
		snprintf(b->archived, sizeof(b->archived), "%s", detail);
		b->is_passing = true;
	}
}

static int send_single_row(struct book *b)
{
	const char *values[JOURNAL_FIELDS_MAX];
	int lengths[JOURNAL_FIELDS_MAX], formats[JOURNAL_FIELDS_MAX], n;

	b->copy.len = 0;
	journal_put_row(b->group->rows, 1, &b->copy);
	n = journal_params(&b->copy, values, lengths);
	for (int i = 0; i < n; i++)
		formats[i] = 1;
	return PQsendQueryPrepared(b->conn, "journal", n, values, lengths, formats, 0);
}

static int send_group_statements(struct book *b, const struct ingest_group *g)
{
	int ok = 1;

	for (size_t i = 0; ok && i < book_n_sqls; i++) {
		b->params.n = 0;
		b->runs[i] = book_sqls[i].fill(g, &b->params);
		if (!b->runs[i])
			continue;
		pg_params_seal(&b->params);
		ok = PQsendQueryPrepared(b->conn, book_sqls[i].name, b->params.n, b->params.values,
					 b->params.lengths, b->params.formats, 0);
	}
	return ok;
}

/* Send an op's statement. It is prepared once per connection, since planning takes longer than
 * running most of them. *n is the number of its result; preparing has a result of its own before
 * that, so *n then rises by one. */
static int send_op_statement(struct book *b, const struct book_statement *s, unsigned *n)
{
	struct book_prepared *p = &b->prepared;
	int formats[BOOK_OP_PARAMS];
	char name[32];
	size_t i = 0;
	int ok = 1;

	for (int k = 0; k < s->n_params; k++)
		formats[k] = s->lengths[k] > 0;

	while (i < p->n && p->sqls[i] != s->sql)
		i++;
	if (i == BOOK_PREPARED_MAX)
		return PQsendQueryParams(b->conn, s->sql, s->n_params, NULL, s->values, s->lengths,
					 formats, 0);
	snprintf(name, sizeof(name), "op%u_%zu", p->no, i);
	if (i == p->n) {
		p->sqls[p->n++] = s->sql;
		b->preparing |= UINT64_C(1) << (*n)++;
		ok = PQsendPrepare(b->conn, name, s->sql, 0, NULL);
	}
	return ok &&
	       PQsendQueryPrepared(b->conn, name, s->n_params, s->values, s->lengths, formats, 0);
}

static int send_op_statements(struct book *b)
{
	int ok = PQsendQueryParams(b->conn, "BEGIN", 0, NULL, NULL, NULL, NULL, 0);
	unsigned n = 1;

	b->preparing = 0;
	if (ok && !b->op->keeps_plans) {
		b->preparing |= UINT64_C(1) << n++;
		ok = PQsendQueryParams(b->conn, "SET LOCAL plan_cache_mode = auto", 0, NULL, NULL,
				       NULL, NULL, 0);
	}
	for (int i = 0; ok && i < b->op->n_statements; i++, n++)
		ok = send_op_statement(b, &b->op->statements[i], &n);
	return ok && (b->op->sums == NULL || send_group_statements(b, b->op->sums));
}

void book_forget_prepared(struct book *b)
{
	b->prepared.n = 0;
	b->prepared.no++;
}

void book_start_pipeline(struct book *b)
{
	int ok = PQenterPipelineMode(b->conn);

	if (ok && b->is_single)
		ok = send_single_row(b);
	if (ok && b->work == WORK_GROUP)
		ok = send_group_statements(b, b->group);
	else if (ok)
		ok = send_op_statements(b);
	if (b->work == WORK_GROUP)
		FAULT_POINT("hq.before_commit");
	if (ok && b->work == WORK_GROUP && !b->is_single)
		ok = PQsendQueryParams(b->conn, "COMMIT", 0, NULL, NULL, NULL, NULL, 0);
	if (!ok || !PQpipelineSync(b->conn)) {
		book_connection_lost(b, "pipeline");
		return;
	}
	book_set_state(b, BOOK_PIPELINE);
	b->result_no = 0;
	prefetch_expect(b, true); /* the server may say nothing before its commit */
	book_flush(b);
}

/* Whether r, the result of the n-th statement that the group runs, shows that facts are due. */
static bool makes_facts_due(const struct book *b, size_t n, const PGresult *r)
{
	for (size_t i = 0; i < book_n_sqls; i++) {
		if (!b->runs[i] || n-- > 0)
			continue;
		switch (book_sqls[i].facts) {
		case BOOK_FACTS_NEVER:
			return false;
		case BOOK_FACTS_ALWAYS:
			return true;
		case BOOK_FACTS_IF_ROWS:
			return atoi(PQcmdTuples((PGresult *)(uintptr_t)r)) > 0;
		case BOOK_FACTS_IF_SEVERAL_ROWS:
			return PQntuples(r) > 1;
		}
	}
	return false;
}

static void check_rows(struct book *b, const PGresult *r)
{
	size_t i = b->result_no;
	int want, got;

	if (b->is_single && i-- == 0)
		return; /* the journal's row */
	if (b->work == WORK_GROUP) {
		b->are_facts_due |= makes_facts_due(b, i, r);
		return;
	}
	if ((b->preparing >> i & 1) != 0)
		return;
	i -= (size_t)__builtin_popcountll(b->preparing & ((UINT64_C(1) << i) - 1));
	if (i == 0 || i > (size_t)b->op->n_statements)
		return; /* BEGIN, or sums */
	want = b->op->statements[i - 1].want_rows;
	got = PQresultStatus(r) == PGRES_TUPLES_OK ? PQntuples(r) :
						     atoi(PQcmdTuples((PGresult *)(uintptr_t)r));
	if (want >= 0 && got != want && !b->has_failed) {
		b->has_failed = true;
		book_copy_detail(b, "a statement changed an unexpected number of rows");
	}
	if (b->op->on_rows != NULL && !b->has_failed)
		b->op->on_rows(b->op, r);
}

static void on_pipeline_end(struct book *b)
{
	/* Without BEGIN, the server commits or rolls back before it confirms the pipeline's end. */
	if (b->is_single)
		b->is_committed = !b->has_failed;
	if (!PQexitPipelineMode(b->conn))
		book_connection_lost(b, "pipeline");
	else if (b->is_committed || b->is_single)
		book_finish_work(b);
	else if (b->work == WORK_OP && !b->has_failed)
		commit_op(b);
	else
		book_roll_back(b);
}

void book_on_pipeline_result(struct book *b, PGresult *r)
{
	ExecStatusType st = PQresultStatus(r);

	if (st == PGRES_PIPELINE_SYNC) {
		PQclear(r);
		on_pipeline_end(b);
		return;
	}
	if (st == PGRES_COMMAND_OK || st == PGRES_TUPLES_OK) {
		if (strcmp(PQcmdStatus(r), "COMMIT") == 0)
			b->is_committed = true;
		else
			check_rows(b, r);
	} else if (st != PGRES_PIPELINE_ABORTED) {
		book_note_failure(b, r);
	}
	b->result_no++;
	PQclear(r);
}

bool book_send_rows(PGconn *conn, const struct pg_buffer *copy)
{
	return PQputCopyData(conn, (const char *)copy->data, (int)copy->len) == 1 &&
	       PQputCopyEnd(conn, NULL) == 1;
}

void book_on_copy_result(struct book *b, PGresult *r)
{
	ExecStatusType st = PQresultStatus(r);

	PQclear(r);
	if (st == PGRES_COPY_IN) {
		if (!book_send_rows(b->conn, &b->copy)) {
			book_connection_lost(b, "copy");
			return;
		}
		book_set_state(b, BOOK_COPYING);
		book_flush(b);
	}
}

void book_begin_group(struct book *b, const struct ingest_group *g, uint64_t began_us)
{
	b->work = WORK_GROUP;
	b->group = g;
	b->began_us = began_us;
	b->was_ahead = b->is_single = false;
	b->has_failed = b->is_data_failure = b->is_stale = b->is_passing = false;
	b->is_committed = b->are_facts_due = false;
	b->archived[0] = '\0';
}

static void start_group(struct book *b)
{
	FAULT_POINT("hq.before_copy");
	if (b->group->n_rows == 1) {
		b->is_single = true;
		book_start_pipeline(b);
		return;
	}
	journal_copy_data(b->group->rows, b->group->n_rows, &b->copy);
	if (!PQsendQuery(b->conn, journal_copy_sql)) {
		book_connection_lost(b, "begin");
		return;
	}
	book_set_state(b, BOOK_BEGINNING);
	book_flush(b);
}

/* The link to the op whose turn it is. That link is NULL if it is a group's turn. */
static struct book_op **next_op(struct book *b)
{
	struct book_op **at = &b->ops;

	while (*at != NULL && (*at)->is_background && b->has_run_background)
		at = &(*at)->next;
	return at;
}

static void start_op(struct book *b)
{
	struct book_op **at = next_op(b), *op = *at;
	int r;

	*at = op->next;
	if (*at == NULL)
		b->ops_tail = at;
	op->next = NULL;
	b->has_run_background |= op->is_background;
	b->is_preparing_op = true;
	r = op->prepare != NULL ? op->prepare(op) : 0;
	b->is_preparing_op = false;
	if (r < 0) {
		op->done(op, r == ERR_AGAIN ? r : ERR_STATE, "not possible in the current state");
		return;
	}
	b->work = WORK_OP;
	b->op = op;
	b->is_single = false;
	b->has_failed = b->is_data_failure = b->is_stale = b->is_passing = b->is_committed = false;
	b->archived[0] = '\0';
	book_start_pipeline(b);
}

/* A till waits for a grant, but nobody waits for a group. So if a grant is just being decided, the
 * group lets it go first. While grants are likely and no want is open, a small group also waits for more
 * entries: most of its cost is the same for any size, so the next grant more often finds the writer free.
 * So it does if entries trickle in so fast that each would get a group of its own.
 * Each group waits for at most HOLD_S, however many grants follow. */
static bool must_hold(struct book *b)
{
	const struct hq_up *up = b->h->up;
	bool is_trickle =
		b->has_caught_up &&
		(ev_is_active(&b->hold) || (double)(metrics_now_us() - b->began_us) < HOLD_S * 1e6);
	bool can_gather = (is_trickle || up->is_grant_likely()) && !up->is_want_open() &&
			  ingest_backlog(b->h->ingest) < GROUP_SHORT_MIN;
	bool must = !b->was_held && (up->is_grant_due() || can_gather);

	if (must && !ev_is_active(&b->hold)) {
		ev_timer_set(&b->hold, HOLD_S, 0.);
		ev_timer_start(b->h->loop, &b->hold);
	}
	return must;
}

void book_set_clock(struct book *b)
{
	ingest_set_clock(b->h->ingest, streams_is_clock_agreed(b->h) ? hq_wall_ms() : 0);
	ingest_set_utc_offset(b->h->ingest, time_zone_offset_min(hq_wall_ms()));
}

void book_start_next_group(struct book *b)
{
	uint64_t began_us = metrics_now_us();
	size_t backlog = ingest_backlog(b->h->ingest);
	const struct ingest_group *g;

	book_set_clock(b);
	g = ingest_build(b->h->ingest, (int64_t)(ev_now(b->h->loop) * 1000));

	book_rules_read_lacking(b);
	if (g == NULL) {
		book_late_read_lacking(b);
		return;
	}
	b->has_caught_up = g->n_rows >= backlog && backlog < GROUP_SHORT_MIN;
	book_begin_group(b, g, began_us);
	start_group(b);
}

void book_kick(struct book *b)
{
	if (b->state == BOOK_PIPELINE)
		prefetch_expect(b, false);
	if (b->state != BOOK_IDLE || prefetch_take(b))
		return;
	if (b->is_reload_due)
		book_start_load(b);
	while (b->state == BOOK_IDLE && *next_op(b) != NULL)
		start_op(b);
	if (b->state != BOOK_IDLE || ev_is_active(&b->retry))
		return; /* busy, or the database just refused */
	if (ingest_backlog(b->h->ingest) > 0 && must_hold(b))
		return;
	ev_timer_stop(b->h->loop, &b->hold);
	b->was_held = b->has_run_background = false;
	ingest_set_group_max(b->h->ingest,
			     b->h->up->is_grant_likely() ? b->short_group : INGEST_MAX_ENTRIES);
	book_start_next_group(b);
	if (b->state == BOOK_IDLE && b->ops != NULL) /* there was no group to wait for */
		book_kick(b);
}

bool book_is_idle(const struct book *b)
{
	if (b->state < BOOK_IDLE)
		/* Without a connection nothing can be finished, and nothing of it was acked. */
		return true;
	return b->state == BOOK_IDLE && b->ops == NULL &&
	       ingest_backlog(b->h->ingest) == ingest_stopped(b->h->ingest);
}

bool book_has_ops(const struct book *b)
{
	return b->op != NULL || b->ops != NULL;
}

void book_submit(struct book *b, struct book_op *op)
{
	op->next = NULL;
	*b->ops_tail = op;
	b->ops_tail = &op->next;
	if (!b->is_preparing_op) /* else it follows the op that is being prepared */
		book_kick(b);
}
