#include "hq/io/reports/report_sums.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/background.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/db/rule_rows.h"
#include "hq/io/reports/report_articles.h"
#include "hq/io/reports/report_step.h"
#include "hq/io/reports/report_sums.sql.h"

/* Entries wait for report_sums_s. So many wait less, so that a request finds only a short step. */
#define MANY_ENTRIES 512
#define SOON_S 5.0
#define LOOK_S 30.0 /* HQ's own entries cause no wake-up */
#define PAUSE_S 0.02 /* between steps while entries are left */
#define RETRY_S 5.0

/* A group of this size shows that ingest has a backlog, and needs the processors. */
#define BACKLOG_ENTRIES 1024
#define BACKLOG_ENDS_MS 2000 /* after the last such group */
#define BACKLOG_STEP_MS \
	20000 /* meanwhile one step in this time, so that no host can stop the sums */

#define WAITERS_MAX 64
#define WAIT_S 2.0

static struct {
	struct hqd *h;
	struct db *db;
	struct report_step step;
	uint64_t n_gathered; /* entries booked since the last step began */
	ev_timer burst; /* continues the step's summing in the loop's next turn */
	bool is_behind; /* the last step has failed, or has left entries */
	int64_t backlog_ms, step_ms; /* by hq_mono_ms(): the last large group, and the last step */
	/* A number that grows with each booking, and with new rules: when the present step began, and when the last one
	 * began that has left no entries. */
	uint64_t n_groups, step_mark, summed_mark;
	struct waiter {
		void (*resume)(void *ctx);
		void *ctx;
		uint64_t mark;
	} waiters[WAITERS_MAX];
	size_t n_waiters;
	struct background *listing; /* of the articles; or NULL */
	ev_timer patience; /* of the oldest waiter */
} sums; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run };

static uint64_t due_rules(void)
{
	return rule_sets_due_version(&sums.h->rule_sets, hq_wall_ms());
}

static uint64_t mark(void)
{
	return sums.n_groups + ingest_hq_journal(sums.h->ingest)->seq + due_rules();
}

static bool has_backlog(void)
{
	return sums.backlog_ms != 0 && hq_mono_ms() - sums.backlog_ms < BACKLOG_ENDS_MS;
}

/* ---- requests that wait ---- */

/* Resume the waiters that came while the mark was at most this one. */
static void resume_up_to(uint64_t last)
{
	while (sums.n_waiters > 0 && sums.waiters[0].mark <= last) {
		struct waiter first = sums.waiters[0];

		memmove(sums.waiters, sums.waiters + 1, --sums.n_waiters * sizeof(first));
		first.resume(first.ctx);
	}
	if (sums.n_waiters == 0)
		ev_timer_stop(sums.h->loop, &sums.patience);
}

static void on_impatient(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)loop;
	(void)w;
	(void)revents;
	resume_up_to(UINT64_MAX);
}

bool report_sums_wait(void (*resume)(void *ctx), void *ctx)
{
	if (mark() == sums.summed_mark || sums.is_behind || has_backlog() || sums.h->is_stopping ||
	    sums.n_waiters == WAITERS_MAX)
		return false;
	sums.waiters[sums.n_waiters++] = (struct waiter){ resume, ctx, mark() };
	if (!ev_is_active(&sums.patience)) {
		ev_timer_set(&sums.patience, WAIT_S, 0.);
		ev_timer_start(sums.h->loop, &sums.patience);
	}
	worker_wake(&worker, &sums.h->workers, 0.);
	return true;
}

/* ---- a step ---- */

static void end_step(bool has_more)
{
	report_step_finish(&sums.step);
	sums.step_ms = hq_mono_ms();
	sums.is_behind = has_more;
	if (!has_more)
		sums.summed_mark = sums.step_mark;
	worker_done(&worker, has_more ? PAUSE_S : LOOK_S);
	resume_up_to(has_more ? UINT64_MAX : sums.step_mark);
}

/* Whether the query has succeeded. Otherwise the run has ended. */
static bool check(int err, const char *message)
{
	struct log_value v;

	if (err == 0)
		return true;
	if (err == ERR_INVALID) /* other code reports an unreachable database */
		log_event(LOG_LEVEL_WARNING, "report_sums_failed", "why=%s",
			  log_quote(&v, message));
	report_step_finish(&sums.step);
	sums.is_behind = true;
	worker_fail(&worker, RETRY_S);
	resume_up_to(UINT64_MAX);
	return false;
}

static void query(const char *sql, const struct sqltext *params, int n, db_callback cb)
{
	const char *values[REPORT_SUM_PARAMS];

	for (int i = 0; i < n; i++)
		values[i] = params[i].data;
	db_query(sums.db, sql, n, values, cb, NULL);
}

static void on_rules(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (!check(err, message))
		return;
	if (rule_sets_find(&sums.h->rule_sets, sums.step.lacking_rules) != NULL)
		rule_rows_load_one(sums.h, sums.step.lacking_rules, rows);
	end_step(true);
}

static void on_added(void *ctx, int err, const PGresult *rows, const char *message)
{
	const struct report_step *s = &sums.step;
	char version[24];

	(void)ctx;
	(void)rows;
	if (!check(err, message))
		return;
	if (s->lacking_rules == 0) {
		end_step(s->n_entries < PQntuples(s->entries) ||
			 pg_bool(s->entries, 0, NEXT_ENTRIES_HAS_MORE));
		return;
	}
	snprintf(version, sizeof(version), "%llu", (unsigned long long)s->lacking_rules);
	db_query(sums.db, rule_rows_one_sql, 1, (const char *const[]){ version }, on_rules, NULL);
}

/* Summing a whole step at once would keep entries and wants waiting for tens of milliseconds. */
static void on_burst(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)revents;
	if (report_step_sum(&sums.step)) {
		query(add_to_reports_sql, sums.step.sums, REPORT_SUM_PARAMS, on_added);
		return;
	}
	ev_timer_set(w, 0., 0.);
	ev_timer_start(loop, w);
}

static void on_related(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (!check(err, message))
		return;
	report_step_begin_sum(&sums.step, rows, &sums.h->rule_sets);
	on_burst(sums.h->loop, &sums.burst, 0);
}

static void on_entries(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (!check(err, message))
		return;
	if (PQntuples(rows) == 0) {
		end_step(false);
		return;
	}
	report_step_init(&sums.step, rows);
	if (sums.step.n_refs > 0)
		query(related_entries_sql, sums.step.refs, REPORT_REF_PARAMS, on_related);
	else
		on_related(NULL, 0, NULL, NULL);
}

struct articles_job { /* both are owned */
	PGresult *rules;
	char *articles;
};

static void on_articles(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)rows;
	if (check(err, message))
		db_query(sums.db, next_entries_sql, 0, NULL, on_entries, NULL);
}

/* In a thread, because 20,000 articles take longer than a till may wait for a grant. */
static void list_articles(void *job)
{
	struct articles_job *j = job;

	j->articles = report_articles_json(j->rules);
}

static void drop_articles(void *job)
{
	struct articles_job *j = job;

	PQclear(j->rules);
	free(j->articles);
	free(j);
}

static void on_articles_listed(void *job)
{
	struct articles_job *j = job;

	sums.listing = NULL;
	db_query(sums.db, replace_articles_sql, 2,
		 (const char *const[]){ pg_text(j->rules, 0, CHANGED_RULES_VERSION), j->articles },
		 on_articles, NULL);
	drop_articles(j);
}

/* A step begins by giving trib.article the catalog in force, unless it has that one. */
static void on_changed_rules(void *ctx, int err, const PGresult *rows, const char *message)
{
	static const struct background_job how = { list_articles, on_articles_listed,
						   drop_articles };
	struct articles_job *j;

	if (err != 0 || PQntuples(rows) == 0) {
		on_articles(ctx, err, rows, message);
		return;
	}
	j = xmalloc(sizeof(*j));
	*j = (struct articles_job){ .rules = pg_copy(rows) };
	sums.listing = background_start(sums.h->loop, &how, j);
	if (sums.listing == NULL)
		(void)check(ERR_AGAIN, "no thread can be started");
}

static void run(void *ctx)
{
	char version[24];

	(void)ctx;
	if (has_backlog() && hq_mono_ms() - sums.step_ms < BACKLOG_STEP_MS) {
		worker_done(&worker, BACKLOG_ENDS_MS / 1000.);
		return;
	}
	sums.step_mark = mark();
	sums.n_gathered = 0;
	snprintf(version, sizeof(version), "%llu", (unsigned long long)due_rules());
	db_query(sums.db, changed_rules_sql, 1, (const char *const[]){ version }, on_changed_rules,
		 NULL);
}

int report_sums_create(struct hqd *h)
{
	sums.h = h;
	sums.step_ms = hq_mono_ms();
	ev_init(&sums.patience, on_impatient);
	ev_init(&sums.burst, on_burst);
	return db_create_planned(h->loop, h->postgres, &sums.db);
}

void report_sums_wake(const struct ingest_group *g)
{
	double delay_s = (double)config_int(sums.h->config, "hq", "report_sums_s");

	sums.n_groups++;
	sums.n_gathered += g != NULL ? g->n_rows : 0;
	if (delay_s > SOON_S && (g == NULL || sums.n_gathered >= MANY_ENTRIES))
		delay_s = SOON_S;
	if (g != NULL && g->n_rows >= BACKLOG_ENTRIES)
		sums.backlog_ms = hq_mono_ms();
	worker_wake(&worker, &sums.h->workers, delay_s);
}

void report_sums_destroy(void)
{
	background_abandon(sums.listing);
	db_destroy(sums.db);
	ev_timer_stop(sums.h->loop, &sums.burst);
	report_step_finish(&sums.step);
	resume_up_to(UINT64_MAX);
}
