#include "hq/io/approvals/retention.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/config/config.h"
#include "common/io/date.h"
#include "common/io/log.h"
#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "hq/io/approvals/approval_file.h"
#include "hq/io/clock.h"
#include "hq/io/members/member_news.h"
#include "hq/io/streams.h"
#include "hq/io/approvals/retention.sql.h"

#define POLL_S 1.0
#define STEP_S 0.2
#define RETRY_S 10.0
#define TICK_MAX_MS 120000 /* a resumed virtual machine may step its monotonic clock too */
#define SAVE_MS (10 * 60 * 1000)
#define PASS_MS (24 * 3600 * 1000)
#define OVERDUE_MS (7 * PASS_MS)
#define FIRST_ACCOUNT "00000000-0000-0000-0000-000000000000"

struct pass { /* its times are by hq_mono_ms() */
	int64_t due_ms;
	bool is_running; /* false during a step: the period has changed, so the step is void */
	bool has_seen_all; /* only old messages, tickets and appointments are left */
	char after[sizeof(FIRST_ACCOUNT)];
};

static struct {
	struct hqd *h;
	int64_t ticked_ms;
	struct pass pass;
	struct book_op op;
	PGresult *found; /* owned, while the op runs */
	int n_erased;
	char years[24], until_ms[24], locked_years[24]; /* parameters */
} job; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run };

/* ---- when HQ may erase ---- */

static int64_t wait_left_ms(const struct hqd *h)
{
	return config_int(h->config, "hq", "retention_wait_s") * 1000 -
	       approval_file()->retention.run_ms;
}

/* Whether the store is online, and the books have all entries of its last report. */
static bool is_complete(const struct hqd *h, const struct hq_stream *s)
{
	return streams_is_reachable(h, s) && !streams_is_overdue(h, s) &&
	       !streams_is_closed(h, s) && s->health_ms != 0 &&
	       hq_mono_ms() - s->health_ms <= STREAMS_SILENCE_MS &&
	       s->stored_seq <= s->up.durable.seq;
}

/* A large chain is never complete at one moment, so each store's own moment is noted. */
static void note_complete(const struct hqd *h)
{
	for (uint32_t i = 0; i < h->n_streams; i++) {
		if (is_complete(h, h->streams[i]))
			h->streams[i]->complete_ms = h->streams[i]->health_ms;
	}
}

/* Whether the store may have a top-up or a sale from before the pass that the books lack. */
static bool is_awaited(const struct hq_stream *s)
{
	return s->is_active && s->node != 0 && s->complete_ms <= job.pass.due_ms;
}

static bool are_books_verified(const struct hqd *h)
{
	return streams_may_decide(h) && !recovery_is_restored(h->recovery);
}

static bool may_erase(const struct hqd *h)
{
	if (hq_mono_ms() < job.pass.due_ms || wait_left_ms(h) > 0 || !are_books_verified(h) ||
	    approval_file()->retention.epoch != h->hq_epoch || !streams_is_clock_agreed(h))
		return false;
	for (uint32_t i = 0; i < h->n_streams; i++) {
		if (is_awaited(h->streams[i]))
			return false;
	}
	return true;
}

static void count_time(struct retention *r)
{
	int64_t elapsed_ms = hq_mono_ms() - job.ticked_ms, before_ms = r->run_ms;

	job.ticked_ms += elapsed_ms;
	r->run_ms += elapsed_ms < TICK_MAX_MS ? elapsed_ms : TICK_MAX_MS;
	/* The clock was ahead when the period was set, and must not erase by jumping there again. */
	if (r->set_ms + r->run_ms > hq_wall_ms() + PASS_MS && streams_is_time_verified(job.h)) {
		r->set_ms = hq_wall_ms() - r->run_ms;
		(void)approval_file_save();
	}
	if (r->run_ms / SAVE_MS != before_ms / SAVE_MS)
		(void)approval_file_save(); /* lost time only delays erasures */
}

/* ---- the steps of a pass ---- */

/* False: the run has ended. */
static bool check_step(int err, const char *message)
{
	struct log_value v;

	if (!job.pass.is_running || err == ERR_STATE) {
		worker_done(&worker, POLL_S);
		return false;
	}
	if (err != 0) {
		log_event(LOG_LEVEL_WARNING, "retention_put_off", "why=%s", log_quote(&v, message));
		worker_fail(&worker, RETRY_S);
	}
	return err == 0;
}

static void on_announced(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct retention *r = &approval_file()->retention;

	(void)ctx, (void)rows;
	if (!check_step(err, message))
		return;
	*r = (struct retention){ r->years, r->set_ms + r->run_ms, 0, job.h->hq_epoch };
	(void)approval_file_save(); /* or the next process announces it again */
	worker_done(&worker, 0.);
}

static void on_delay_reported(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx, (void)rows;
	if (!check_step(err, message))
		return;
	job.pass.due_ms = hq_mono_ms();
	worker_done(&worker, POLL_S);
}

static void on_pruned(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (!check_step(err, message))
		return;
	if (!pg_bool(rows, 0, 0))
		job.pass =
			(struct pass){ .due_ms = hq_mono_ms() + PASS_MS, .after = FIRST_ACCOUNT };
	worker_done(&worker, STEP_S);
}

static void advance(const PGresult *found)
{
	job.pass.has_seen_all = pg_null(found, 0, FIND_LAST);
	snprintf(job.pass.after, sizeof(job.pass.after), "%s", pg_text(found, 0, FIND_LAST));
	worker_done(&worker, STEP_S);
}

static int prepare_erasure(struct book_op *op)
{
	op->n_statements = 1;
	op->statements[0] = (struct book_statement){
		.sql = erase_sql,
		.n_params = 4,
		.values = { job.years, job.until_ms, pg_text(job.found, 0, FIND_IDLE),
			    job.locked_years },
		.want_rows = -1,
	};
	return job.pass.is_running && may_erase(job.h) ? 0 : ERR_STATE;
}

static void count_erased(struct book_op *op, const PGresult *rows)
{
	(void)op;
	job.n_erased = PQntuples(rows);
}

static void on_erased(struct book_op *op, int err, const char *message)
{
	(void)op;
	if (err == 0)
		log_event(LOG_LEVEL_NOTICE, "idle_members_erased", "n=%d", job.n_erased);
	member_news_send(job.h);
	if (check_step(err, message))
		advance(job.found);
	PQclear(job.found);
	job.found = NULL;
}

static void on_found(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (!check_step(err, message))
		return;
	if (PQntuples(rows) == 0) {
		worker_done(&worker, RETRY_S);
	} else if (pg_null(rows, 0, FIND_IDLE)) {
		advance(rows);
	} else {
		job.found = pg_copy(rows);
		job.op = (struct book_op){ .prepare = prepare_erasure,
					   .on_rows = count_erased,
					   .done = on_erased };
		book_submit(job.h->book, &job.op);
	}
}

static void run(void *ctx)
{
	const char *const values[] = { job.years, job.until_ms, job.pass.after };
	struct retention *r = &approval_file()->retention;
	struct hqd *h = ctx;

	if (r->years == 0) {
		worker_done(&worker, WORKER_UNTIL_WOKEN);
		return;
	}
	count_time(r);
	note_complete(h);
	if (wait_left_ms(h) > 0)
		job.pass.due_ms = hq_mono_ms();
	job.pass.is_running = true;
	snprintf(job.years, sizeof(job.years), "%lld", r->years);
	snprintf(job.until_ms, sizeof(job.until_ms), "%lld", r->set_ms + r->run_ms);
	snprintf(job.locked_years, sizeof(job.locked_years), "%d",
		 (int)config_int(h->config, "hq", "keep_buyers_years"));
	if (r->epoch != h->hq_epoch && are_books_verified(h))
		db_query(h->decisions, announce_sql, 1, values, on_announced, NULL);
	else if (hq_mono_ms() - job.pass.due_ms > OVERDUE_MS)
		db_query(h->decisions, report_delay_sql, 1, values, on_delay_reported, NULL);
	else if (!may_erase(h))
		worker_done(&worker, streams_scale_delay(h, POLL_S));
	else if (job.pass.has_seen_all)
		db_query(h->patient, prune_sql, 2, values, on_pruned, NULL);
	else
		db_query(h->patient, find_sql, 3, values, on_found, NULL);
}

/* ---- the period ---- */

void retention_start(struct hqd *h)
{
	job.h = h;
	job.ticked_ms = hq_mono_ms();
	job.pass = (struct pass){ .due_ms = job.ticked_ms, .after = FIRST_ACCOUNT };
	if (approval_file()->retention.years > 0)
		worker_wake(&worker, &h->workers, 0.);
}

/* The period ends at `seen_ms`, for which a user has seen the number of members. */
static void put(struct hqd *h, int64_t years, int64_t seen_ms)
{
	approval_file()->retention = (struct retention){ .years = years, .set_ms = seen_ms };
	retention_start(h);
}

bool retention_set(struct hqd *h, int64_t years)
{
	const struct retention before = approval_file()->retention;

	put(h, years, streams_verified_ms(h));
	if (approval_file_save())
		return true;
	approval_file()->retention = before;
	return false;
}

static const char *state_of(const struct hqd *h)
{
	if (approval_file()->retention.years == 0)
		return "off";
	if (wait_left_ms(h) > 0)
		return "announced";
	return hq_mono_ms() < job.pass.due_ms ? "done" : "due";
}

json_t *retention_describe(const struct hqd *h)
{
	json_int_t years = approval_file()->retention.years;
	json_t *awaited = xcheck(json_array());
	bool is_due = strcmp(state_of(h), "due") == 0;
	char day[DATE_TEXT_BYTES];

	for (uint32_t i = 0; i < h->n_streams && years > 0; i++) {
		if (is_awaited(h->streams[i]) && (is_due || !is_complete(h, h->streams[i])))
			(void)json_array_append_new(awaited, json_string(h->streams[i]->code));
	}
	date_format(time_zone_day(hq_wall_ms() + wait_left_ms(h)), day);
	return json_pack("{s:I, s:s, s:s?, s:o}", "years", years, "retention_state", state_of(h),
			 "starts_on", years > 0 && wait_left_ms(h) > 0 ? day : NULL,
			 "awaited_stores", awaited);
}

/* proposals_end() saves the period together with the outcome. */
static void carry_out(const struct proposal *p)
{
	put(p->h, json_integer_value(json_object_get(p->terms, "years")),
	    json_integer_value(json_object_get(p->terms, "counted_ms")));
	proposals_end(json_pack("{s:i}", "changed", 1));
}

const struct proposal_kind retention_proposals = {
	.name = "retention",
	.rights = RIGHT_CARDS,
	.actions = (const char *const[]){ "set_retention", NULL },
	.carry_out = carry_out,
};
