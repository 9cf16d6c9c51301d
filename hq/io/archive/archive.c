#include "hq/io/archive/archive.h"

#include <stdio.h>
#include <string.h>

#include "common/io/fault.h"
#include "common/io/log.h"
#include "common/io/utf8.h"
#include "hq/io/clock.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/archive/archive.sql.h"

#define LOOK_S 5.0
#define ANSWER_LIMIT_S 15.0 /* no probe or step takes so long while the archive works */
#define PAUSE_S 0.05 /* a step takes some tens of milliseconds */
#define SESSION "-c statement_timeout=60s -c jit=off"

static struct {
	struct hqd *h; /* NULL after archive_destroy() */
	struct db *steps; /* for the worker and the writer's fetches, which are all short */
	struct db *reads; /* for redirected queries */
	struct archive_status status;
	int64_t probed_ms; /* by hq_mono_ms() */
	ev_timer watchdog; /* active while a probe or a step runs */
} archive; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run };

/* ---- entries and queries that need the archive ---- */

static void on_fetched(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct log_value v;

	(void)ctx;
	(void)rows;
	if (archive.h == NULL)
		return;
	if (err != 0)
		log_event(LOG_LEVEL_WARNING, "archived_entry_unread", "why=%s",
			  log_quote(&v, message));
	else
		book_resume(archive.h->book);
}

/* While the archive is down, each query would hold up the others for the time of a connect. */
static bool is_worth_asking(void)
{
	return archive.h != NULL && archive.status.state != ARCHIVE_DOWN;
}

void archive_fetch(const char *entry)
{
	if (is_worth_asking())
		db_query(archive.steps, fetch_sql, 1, &entry, on_fetched, NULL);
}

/* A query for one entry usually prepares a change that needs the same entry, so that is fetched. */
static struct db *redirect(const PGresult *refusal)
{
	const char *state = PQresultErrorField(refusal, PG_DIAG_SQLSTATE);
	const char *entry = PQresultErrorField(refusal, PG_DIAG_MESSAGE_DETAIL);

	if (state == NULL || strcmp(state, ARCHIVED_SQLSTATE) != 0 || !is_worth_asking())
		return NULL;
	if (entry != NULL && *entry != '\0')
		db_query(archive.reads, fetch_sql, 1, &entry, on_fetched, NULL);
	return archive.reads;
}

/* ---- the worker ---- */

static void set_state(enum archive_state state, const char *message)
{
	static const char *const names[] = { "none", "usable", "down", "incomplete", "refusing" };
	struct archive_status *s = &archive.status;
	const char *own = strstr(message, ARCHIVE_FAILED);
	const char *text = own != NULL ? own + strlen(ARCHIVE_FAILED) : message;
	size_t len = strcspn(text, "\n");
	enum archive_state was = s->state;
	struct log_value v;

	len = utf8_cut(text, len < sizeof(s->detail) ? len : sizeof(s->detail) - 1);
	snprintf(s->detail, sizeof(s->detail), "%.*s", (int)len, text);
	s->state = state;
	if (state == was)
		return;
	log_event(state <= ARCHIVE_USABLE ? LOG_LEVEL_NOTICE : LOG_LEVEL_ERROR, "archive_state",
		  "state=%s why=%s", names[state], log_quote(&v, s->detail));
	if (was == ARCHIVE_DOWN)
		book_resume(archive.h->book);
}

/* True if the run has ended, because HQ stops or has lost its own database. */
static bool has_ended(int err)
{
	if (archive.h == NULL)
		return true;
	ev_timer_stop(archive.h->loop, &archive.watchdog);
	if (err == ERR_IO)
		worker_fail(&worker, LOOK_S);
	return err == ERR_IO;
}

/* If the archive freezes in the middle of a query, that query does not even fail. */
static void on_no_answer(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)loop;
	(void)w;
	(void)revents;
	set_state(ARCHIVE_DOWN, "it does not answer");
}

static void ask(const char *sql, db_callback cb)
{
	ev_timer_set(&archive.watchdog, ANSWER_LIMIT_S, 0.);
	ev_timer_start(archive.h->loop, &archive.watchdog);
	db_query(archive.steps, sql, 0, NULL, cb, NULL);
}

static void on_stepped(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (has_ended(err))
		return;
	FAULT_POINT("hq.after_archive_step");
	set_state(err == 0 ? ARCHIVE_USABLE : ARCHIVE_REFUSING, err == 0 ? "" : message);
	worker_done(&worker, err == 0 && pg_bool(rows, 0, STEP_HAS_MORE) ? PAUSE_S : LOOK_S);
}

static void on_requeued(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)message;
	if (archive.h != NULL && err == 0 && pg_int(rows, 0, REQUEUE_REVIEWS_N) > 0)
		tier_review_start(archive.h);
}

static void on_probed(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (has_ended(err))
		return;
	if (err != 0 || pg_int(rows, 0, PROBE_N_LACKING) > 0) {
		set_state(err != 0 ? ARCHIVE_DOWN : ARCHIVE_INCOMPLETE, err != 0 ? message : "");
		worker_done(&worker, LOOK_S);
		return;
	}
	if (archive.status.state != ARCHIVE_REFUSING) /* only a step shows whether that is over */
		set_state(ARCHIVE_USABLE, "");
	archive.probed_ms = hq_mono_ms();
	db_query(archive.steps, requeue_reviews_sql, 0, NULL, on_requeued, NULL);
	ask(step_sql, on_stepped);
}

static void on_looked(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)message;
	if (has_ended(err))
		return;
	if (err != 0 || PQntuples(rows) == 0) {
		set_state(ARCHIVE_NONE, "");
		worker_done(&worker, LOOK_S);
		return;
	}
	archive.status.waiting_days = pg_int(rows, 0, LOOK_WAITING_DAYS);
	ask(probe_sql, on_probed);
}

/* The look uses HQ's common connection, so that a chain without an archive needs no other. */
static void run(void *ctx)
{
	struct hqd *h = ctx;

	if (archive.status.state == ARCHIVE_USABLE &&
	    (double)(hq_mono_ms() - archive.probed_ms) < LOOK_S * 1000)
		ask(step_sql, on_stepped);
	else
		db_query_prepared(h->db, look_sql, 0, NULL, on_looked, NULL);
}

int archive_create(struct hqd *h)
{
	if (db_create_with(h->loop, h->postgres, "trib-hq archiving", SESSION, &archive.steps) <
		    0 ||
	    db_create_with(h->loop, h->postgres, "trib-hq archive", SESSION, &archive.reads) < 0)
		return ERR_FULL;
	archive.h = h;
	ev_init(&archive.watchdog, on_no_answer);
	db_redirect(h->live, "-c trib.archive=never", redirect);
	db_redirect(h->views, "-c trib.archive=never", redirect);
	db_redirect(h->patient, "-c trib.archive=never", redirect);
	db_redirect(h->db, "-c trib.archive=never", redirect);
	return 0;
}

void archive_start(void)
{
	worker_wake(&worker, &archive.h->workers, 0.);
}

const struct archive_status *archive_status(void)
{
	return &archive.status;
}

void archive_destroy(void)
{
	ev_timer_stop(archive.h->loop, &archive.watchdog);
	archive.h = NULL;
	db_destroy(archive.steps);
	db_destroy(archive.reads);
}
