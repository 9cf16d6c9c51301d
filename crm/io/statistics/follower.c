#include "crm/io/statistics/follower.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/background.h"
#include "common/io/log.h"
#include "crm/core/fit.h"
#include "crm/io/clock.h"
#include "crm/io/statistics/follower.sql.h"

#define POLL_S 0.25
#define RETRY_S 2.
#define BURST_RATE 3000. /* entries a second; see pause_s() */
#define BURST_PAUSE_MAX_S 10.
#define CHORES_STEPS 8 /* every so many steps have the chores */
#define SESSION "-c statement_timeout=10min -c jit=off"

/* One fit. Its thread owns it until on_fitted() or free(). */
struct fit {
	char now[CRM_TIME_BYTES];
	int members, result;
	int ms; /* that the thread has computed */
	struct fit_model model;
	size_t n;
	struct fit_history histories[];
};

static struct {
	struct crmd *d;
	struct db *db;
	struct background *thread; /* of the fit */
	bool is_fitting; /* from reading the histories until the model is saved */
	char fit_time[CRM_TIME_BYTES];
	char state[16], trouble[LOG_VALUE_BYTES];
	uint64_t n_steps, n_events;
	uint64_t began_us, ended_us; /* when the present step began, and the one before it ended */
	int64_t n_booked; /* at the end of that step */
} follower; /* a process has one */

static void run(void *ctx);
static struct worker worker = { .run = run };

static void note_failure(const char *message)
{
	int len = (int)strcspn(message, "\n"); /* PostgreSQL's further lines may quote a row */
	bool is_new = follower.trouble[0] == '\0';
	struct log_value v;

	snprintf(follower.trouble, sizeof(follower.trouble), "%.*s", len, message);
	if (is_new && !follower.d->workers.is_stopped)
		log_event(LOG_LEVEL_ERROR, "follower_failed", "why=%s",
			  log_quote(&v, follower.trouble));
}

/* ---- the fit ---- */

/* If the model was not saved, the state is still `fitting`, and the next step begins the fit again. */
static void on_model_saved(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)rows;
	follower.is_fitting = false;
	if (err != 0)
		note_failure(message);
}

static void compute_fit(void *job)
{
	struct fit *f = job;
	uint64_t began_us = metrics_now_us();

	f->result = fit_model(f->histories, f->n, &f->model);
	f->ms = (int)((metrics_now_us() - began_us) / 1000);
}

static void on_fitted(void *job)
{
	struct fit *f = job;
	const struct fit_model *m = &f->model;
	const double numbers[] = { f->members, m->r, m->alpha, m->a, m->b, m->log_likelihood };
	const char *values[7] = { f->now };
	char texts[6][32];

	follower.thread = NULL;
	for (size_t i = 0; f->result == 0 && i < 6; i++) {
		snprintf(texts[i], sizeof(texts[i]), "%.12g", numbers[i]);
		values[i + 1] = texts[i];
	}
	log_event(f->result == 0 ? LOG_LEVEL_NOTICE : LOG_LEVEL_ERROR,
		  f->result == 0 ? "fitted" : "fit_failed", "members=%d ms=%d", f->members, f->ms);
	db_query(follower.db, save_model_sql, 7, values, on_model_saved, NULL);
	free(f);
}

static void on_histories(void *ctx, int err, const PGresult *rows, const char *message)
{
	static const struct background_job job = { compute_fit, on_fitted, free };
	int n = err == 0 ? PQntuples(rows) : 0;
	struct fit *f = err == 0 ? calloc(1, sizeof(*f) + (size_t)n * sizeof(f->histories[0])) :
				   NULL;

	(void)ctx;
	if (f == NULL) {
		follower.is_fitting = false;
		note_failure(err != 0 ? message : "out of memory");
		return;
	}
	strcpy(f->now, follower.fit_time);
	for (int i = 0; i < n; i++) {
		f->histories[f->n++] = (struct fit_history){
			.repeats = (int32_t)pg_int(rows, i, LIST_HISTORIES_REPEATS),
			.last_days = (int32_t)pg_int(rows, i, LIST_HISTORIES_LAST_DAYS),
			.today_days = (int32_t)pg_int(rows, i, LIST_HISTORIES_TODAY_DAYS),
			.members = (int32_t)pg_int(rows, i, LIST_HISTORIES_MEMBERS),
		};
		f->members += f->histories[i].members;
	}
	follower.thread = background_start(follower.d->loop, &job, f);
	follower.is_fitting = follower.thread != NULL;
}

/* ---- steps ---- */

/* How long to wait after a step. While HQ books a backlog, the follower works for only a thirtieth of the time, so that
 * ingest keeps the machine. */
static double pause_s(int64_t n_booked, bool has_more)
{
	uint64_t now_us = metrics_now_us();
	double rate = 1e6 * (double)(n_booked - follower.n_booked) /
		      (double)(now_us - follower.ended_us + 1);
	double step_s = (double)(now_us - follower.began_us) / 1e6;
	bool is_burst = follower.ended_us != 0 && rate > BURST_RATE;

	follower.n_booked = n_booked;
	follower.ended_us = now_us;
	if (!has_more)
		return POLL_S;
	return is_burst ? fmin(30 * step_s, BURST_PAUSE_MAX_S) : 0.;
}

static void on_followed(void *ctx, int err, const PGresult *rows, const char *message)
{
	char state[sizeof(follower.state)];

	(void)ctx;
	if (err != 0) {
		note_failure(message);
		worker_fail(&worker, RETRY_S);
		return;
	}
	snprintf(state, sizeof(state), "%s", pg_text(rows, 0, FOLLOW_STATE));
	follower.trouble[0] = '\0';
	follower.n_events += (uint64_t)pg_int(rows, 0, FOLLOW_N_EVENTS);
	if (strcmp(state, follower.state) != 0)
		log_event(LOG_LEVEL_INFO, "follower", "state=%s", state);
	strcpy(follower.state, state);
	if (strcmp(state, "fitting") == 0 && !follower.is_fitting) {
		follower.is_fitting = true;
		db_query(follower.db, list_histories_sql, 1,
			 (const char *const[]){ crm_now(follower.fit_time) }, on_histories, NULL);
	}
	worker_done(&worker,
		    pause_s(pg_int(rows, 0, FOLLOW_N_BOOKED), pg_bool(rows, 0, FOLLOW_HAS_MORE)));
}

static void run(void *ctx)
{
	const char *with_chores = follower.n_steps++ % CHORES_STEPS == 0 ? "t" : "f";
	char now[CRM_TIME_BYTES];

	(void)ctx;
	follower.began_us = metrics_now_us();
	db_query_prepared(follower.db, follow_sql, 2,
			  (const char *const[]){ crm_now(now), with_chores }, on_followed, NULL);
}

int follower_create(struct crmd *d)
{
	follower.d = d;
	return db_create_with(d->loop, config_string(d->config, "crm", "postgres"),
			      "trib-crm follower", SESSION, &follower.db);
}

void follower_wake(struct crmd *d)
{
	worker_wake(&worker, &d->workers, 0.);
}

void follower_destroy(void)
{
	background_abandon(follower.thread);
	db_destroy(follower.db);
}

const char *follower_trouble(void)
{
	return follower.trouble[0] != '\0' ? follower.trouble : NULL;
}

void follower_measure(struct metrics *m)
{
	metrics_gauge(m, "tributary_crm_follower_failing",
		      "1 while trib-crm fails to follow the books.", follower_trouble() != NULL, 0);
	metrics_counter(m, "tributary_crm_follower_events_total",
			"Events that the follower has emitted.", follower.n_events);
}
