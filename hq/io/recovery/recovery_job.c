#include "hq/io/recovery/recovery_private.h"

#include <stdio.h>
#include <string.h>

#include "common/io/fault.h"
#include "common/io/link/watermark.h"
#include "common/io/log.h"
#include "hq/io/certificate_file.h"
#include "hq/io/clock.h"
#include "hq/io/db/exception.h"
#include "hq/io/down/rules.h"
#include "hq/io/last_message.h"
#include "hq/io/relays/relays.h"
#include "hq/io/streams.h"
#include "hq/io/cards/cards.h"
#include "hq/io/recovery/recovery_job.sql.h"

#define SOON_S 0.005
#define TICK_S 0.25
#define RETRY_MS 1000
#define UNKNOWN_RELAYS_MS (24 * INT64_C(3600) * 1000)

struct recovery_job recovery_job; /* a process has one HQ */

/* ---- the state ---- */

static void mark_unverified(enum recovery_state to)
{
	struct hqd *h = recovery_job.h;

	recovery_unverify(h->recovery, to, (uint64_t)hq_mono_ms());
	h->unknown_relays_until_ms = hq_mono_ms() + UNKNOWN_RELAYS_MS;
}

void recovery_job_notice(uint32_t epoch, const char *what)
{
	if (!recovery_is_restored(recovery_job.h->recovery) && epoch < recovery_job.epoch)
		epoch = recovery_job.epoch;
	recovery_job_wake();
	if (epoch < recovery_job.epoch)
		return;
	recovery_job.epoch = epoch + 1;
	recovery_job.h->is_taking_back = true;
	log_event(LOG_LEVEL_CRITICAL, "books_restored", "proof=%s epoch=%u", what,
		  recovery_job.epoch);
	mark_unverified(RECOVERY_RECOVERING);
}

void recovery_job_on_watermark(const Trib__V1__Watermark *w)
{
	struct hqd *h = recovery_job.h;

	if (watermark_is_authentic(&h->keys, w) &&
	    recovery_on_watermark(h->recovery,
				  &(struct recovery_watermark){ w->hq_epoch, w->tick, w->seq },
				  h->hq_epoch))
		recovery_job_notice(w->hq_epoch, "watermark");
}

/* While the books count as restored, all down logs are unreported after a start anyway. */
static bool is_log_saved(const struct recovery *m, uint32_t stream)
{
	return m->incarnations[stream].is_unreported &&
	       (m->state == RECOVERY_VERIFIED || recovery_is_host_ahead(m, stream));
}

/* The state as one array: the epoch, whether the books were restored, the override, `is_resumed_early`, the
 * holders whose down log's end is not reported yet, and for each of these its `pruned_seq` or 0 (MD22).
 * Returns the length in bytes of the first four, which no relay can change at will. */
static size_t describe(struct sqltext *ret)
{
	const struct hqd *h = recovery_job.h;
	const struct recovery *m = h->recovery;
	size_t own_bytes;

	sqltext_finish(ret);
	sqltext_item_int(ret, recovery_job.epoch);
	sqltext_item_int(ret, recovery_is_restored(m));
	sqltext_item_int(ret, m->override);
	sqltext_item_int(ret, m->is_resumed_early);
	own_bytes = strlen(ret->data);
	for (uint32_t i = 0; i < h->n_streams; i++) {
		if (is_log_saved(m, i))
			sqltext_item_int(ret, holder_of(h->streams[i]->node,
							h->streams[i]->incarnation));
	}
	for (uint32_t i = 0; i < h->n_streams; i++) {
		uint64_t seq = recovery_is_host_ahead(m, i) ? m->incarnations[i].pruned_seq : 0;

		if (is_log_saved(m, i))
			sqltext_item_int(ret, seq < INT64_MAX ? (int64_t)seq : INT64_MAX);
	}
	sqltext_array_end(ret);
	return own_bytes;
}

static void load_incarnation(struct hqd *h, const PGresult *r, int row)
{
	enum {
		STORE,
		INCARNATION,
		REDO,
		LATE,
		REVOKED,
		SUCCESSOR_STORE,
		IS_END_DUE,
		IS_UNREPORTED,
		PRUNED,
		IS_REVOCATION_STORED
	};
	struct hq_stream *s = streams_find(h, (int32_t)pg_int(r, row, STORE),
					   (uint32_t)pg_int(r, row, INCARNATION));
	struct recovery_incarnation *l = &h->recovery->incarnations[s->index];

	l->redo_seq = (uint64_t)pg_int(r, row, REDO);
	l->late_seq = (uint64_t)pg_int(r, row, LATE);
	l->revoked_seq = (uint64_t)pg_int(r, row, REVOKED);
	l->successor_store = (int32_t)pg_int(r, row, SUCCESSOR_STORE);
	l->is_end_due = pg_bool(r, row, IS_END_DUE);
	l->is_revocation_stored = pg_bool(r, row, IS_REVOCATION_STORED);
	l->before = s->older != NULL ? s->older->index + 1 : 0;
	s->is_active &= l->late_seq == 0 && l->revoked_seq == 0;
	if (!h->is_ready) {
		l->is_unreported = pg_bool(r, row, IS_UNREPORTED);
		l->pruned_seq = (uint64_t)pg_int(r, row, PRUNED);
	} else if (s->down_end.seq == 0 && recovery_is_restored(h->recovery)) {
		l->is_unreported = true; /* only its certificate is back */
	}
}

/* While HQ runs, load.c refuses a database that is behind HQ's memory. So the books can be
 * unverified only after a start. */
static void load_first(struct hqd *h, const PGresult *chain)
{
	bool is_unverified = pg_bool(chain, 0, PQfnumber(chain, "is_unverified"));
	bool is_promoted = h->has_failover && pg_bool(chain, 0, PQfnumber(chain, "is_promoted"));

	recovery_job.first_epoch = recovery_job.epoch = h->hq_epoch;
	if (pg_bool(chain, 0, PQfnumber(chain, "is_restored")))
		mark_unverified(RECOVERY_RECOVERING);
	else if (is_unverified)
		mark_unverified(RECOVERY_ASKING);
	if (!is_unverified)
		h->recovery->override =
			(enum recovery_override)pg_int(chain, 0, PQfnumber(chain, "override"));
	h->recovery->is_resumed_early = pg_bool(chain, 0, PQfnumber(chain, "is_resumed_early"));
	describe(&recovery_job.saved);
	relays_await(h);
	h->recovery->start = (struct recovery_start){
		.is_same_database = is_promoted || /* FO5 */
				    pg_bool(chain, 0, PQfnumber(chain, "is_same_database")),
		.is_promoted = is_promoted,
		.has_last_message = !last_message_is_missing(h) && !h->is_report_lost,
		.tick = (uint64_t)pg_int(chain, 0, PQfnumber(chain, "tick")),
		.seq = ingest_hq_journal(h->ingest)->seq,
		.outage_ms = (uint64_t)pg_int(chain, 0, PQfnumber(chain, "outage_ms")),
		.n_relays = relays_count_awaited(h),
	};
	h->recovery->tick = h->recovery->start.tick;
}

void recovery_job_load(struct hqd *h, const PGresult *chain, const PGresult *incarnations)
{
	recovery_job.h = h;
	for (int i = 0; i < PQntuples(incarnations); i++)
		load_incarnation(h, incarnations, i);
	if (!h->is_ready)
		load_first(h, chain);
	if (pg_bool(chain, 0, PQfnumber(chain, "is_unverified")) ||
	    !pg_bool(chain, 0, PQfnumber(chain, "is_same_database")))
		sqltext_finish(&recovery_job.saved);
	h->recovery->was_restored = h->hq_epoch > 1;
	h->recovery->has_lost_hosts = pg_bool(chain, 0, PQfnumber(chain, "has_lost_hosts"));
	h->recovery->n_changes++;
	recovery_hold(h->recovery);
}

static int fill_save(struct down_op *op)
{
	const struct book_statement save = {
		.sql = save_recovery_sql,
		.n_params = 1,
		.values = { recovery_job.saving.data },
		.want_rows = 1,
	};

	down_op_statement(op, &save);
	recovery_job.must_reload = recovery_job.epoch != recovery_job.h->hq_epoch;
	return 0;
}

static void on_saved(void)
{
	sqltext_finish(&recovery_job.saved);
	sqltext_add(&recovery_job.saved, recovery_job.saving.data);
	cards_do_due(recovery_job.h); /* some of its work waits for the recovery's end */
	recoupment_wake(recovery_job.h);
}

static const struct recovery_job_task save = { .fill = fill_save, .committed = on_saved };

/* During a recovery, the relays' claims are saved only along with a confirmation, and at its end. Otherwise a relay
 * could hold up the recovery by changing its claim again and again (MD5). */
static bool is_unsaved(void)
{
	const struct recovery *m = recovery_job.h->recovery;
	size_t own_bytes = describe(&recovery_job.saving);

	return m->state != RECOVERY_ASKING &&
	       (recovery_job.saved.data == NULL ||
		strncmp(recovery_job.saved.data, recovery_job.saving.data,
			recovery_is_restored(m) ? own_bytes : SIZE_MAX) != 0);
}

/* ---- a restart while a region is offline (MD6) ---- */

static int fill_skip(struct down_op *op)
{
	const struct hqd *h = recovery_job.h;
	bool may_lack_stores = recovery_may_lack_stores(h->recovery),
	     is_long = recovery_is_outage_long(h->recovery);
	/* All nodes have reported then. A machine that is off each night must not skip rule versions daily. */
	unsigned n_rules = is_long && !may_lack_stores ? 0 : RECOVERY_SKIPPED_RULES;
	struct sqltext regions = { 0 }, first_rules = { 0 };

	for (const struct hq_region *r = h->relays; r != NULL; r = r->next) {
		if (r->is_awaited)
			sqltext_item_int(&regions, r->region);
	}
	sqltext_array_end(&regions);
	sqltext_addf(&first_rules, "%llu", (unsigned long long)rules_next_version(h) + n_rules);
	down_op_statement(
		op, &(struct book_statement){
			    .sql = "SELECT trib.skip_for_regions($1::int4[], $2::int8, $3::bool)",
			    .n_params = 3,
			    .values = { regions.data, first_rules.data,
					may_lack_stores || is_long ? "t" : "f" },
			    .want_rows = 1 });
	sqltext_finish(&regions);
	sqltext_finish(&first_rules);
	recovery_job.must_reload = true;
	return 0;
}

static void on_skipped(void)
{
	recovery_job.h->recovery->start.has_skipped = true;
}

static const struct recovery_job_task skip = { .fill = fill_skip, .committed = on_skipped };

/* Log that HQ continues without some relays, or why it waits for relays or hosts. */
static void log_asking(const struct recovery *m, unsigned n_awaited)
{
	static const char *const names[] = {
		[RECOVERY_OBSTACLE_OTHER_DATABASE] = "other_database",
		[RECOVERY_OBSTACLE_MESSAGE_MISSING] = "message_missing",
		[RECOVERY_OBSTACLE_LATER_WATERMARK] = "later_watermark",
		[RECOVERY_OBSTACLE_LOSS_REPORTED] = "loss_reported",
		[RECOVERY_OBSTACLE_FEW_RELAYS] = "few_relays",
		[RECOVERY_OBSTACLE_LONG_OUTAGE] = "long_outage",
		[RECOVERY_OBSTACLE_NO_WATERMARK] = "no_watermark",
	};
	enum recovery_obstacle obstacle = recovery_find_obstacle(m, n_awaited);

	if (m->is_gathering || (n_awaited == 0 && m->state == RECOVERY_VERIFIED) ||
	    m->override != RECOVERY_OVERRIDE_NONE)
		return;
	if (m->state == RECOVERY_VERIFIED)
		log_event(LOG_LEVEL_NOTICE, "books_continued", "unreported=%u relays=%u", n_awaited,
			  m->start.n_relays);
	else if (obstacle != RECOVERY_OBSTACLE_NONE && obstacle != recovery_job.logged)
		log_event(LOG_LEVEL_WARNING, "books_waiting", "why=%s unreported=%u relays=%u",
			  names[obstacle], n_awaited, m->start.n_relays);
	recovery_job.logged = obstacle;
}

/* ---- tasks ---- */

static void end_task(int err, const char *message)
{
	struct log_value v;

	if (err != 0) {
		log_event(LOG_LEVEL_WARNING, "recovery_postponed", "why=%s",
			  log_quote(&v, message));
		recovery_job.retry_ms = hq_mono_ms() + RETRY_MS;
		recovery_job.h->recovery->n_changes++;
	}
	PQclear(recovery_job.rows);
	recovery_job.rows = NULL;
	recovery_job.task = NULL;
	recovery_job_wake();
}

static int fill(void *ctx, struct down_op *op)
{
	(void)ctx;
	recovery_job.must_reload = false;
	return recovery_job.task->fill(op);
}

static void on_written(void *ctx, int err, const char *message)
{
	struct hqd *h = ctx;

	if (err == 0) {
		FAULT_POINT("hq.after_recovery_step");
		if (recovery_job.must_reload)
			book_reload(h->book);
		if (recovery_job.task->committed != NULL)
			recovery_job.task->committed();
		h->recovery->n_changes++;
		recovery_hold(h->recovery);
	}
	end_task(err, message);
}

static void on_rows(void *ctx, int err, const PGresult *rows, const char *message)
{
	if (err != 0 || PQntuples(rows) == 0) {
		end_task(err, message);
		return;
	}
	recovery_job.rows = pg_copy(rows);
	down_recovery(ctx, fill, on_written, ctx);
}

static void begin(const struct recovery_job_task *task)
{
	struct hqd *h = recovery_job.h;
	struct sqltext params[RECOVERY_JOB_MAX_PARAMS] = { 0 };
	const char *values[RECOVERY_JOB_MAX_PARAMS] = { 0 };
	int n;

	recovery_job.task = task;
	recovery_job.n_changes = h->recovery->n_changes;
	if (task->query == NULL) {
		down_recovery(h, fill, on_written, h);
		return;
	}
	n = task->bind != NULL ? task->bind(params) : 0;
	for (int i = 0; i < n; i++)
		values[i] = params[i].data;
	db_query(h->patient, task->query, n, values, on_rows, h);
	for (int i = 0; i < n; i++)
		sqltext_finish(&params[i]);
}

void recovery_job_report_lost(const struct hq_stream *s, const char *entries, const char *messages)
{
	char store[16], incarnation[16];
	const char *values[4] = { store, incarnation, entries, messages };

	log_event(LOG_LEVEL_CRITICAL, "history_lost",
		  "store=%s incarnation=%u entries=%s messages=%s", s->code, s->incarnation,
		  entries, messages);
	snprintf(store, sizeof(store), "%d", s->node);
	snprintf(incarnation, sizeof(incarnation), "%u", s->incarnation);
	db_query(recovery_job.h->db, open_entries_lost_sql, 4, values, exception_on_written, NULL);
}

/* The recovery has ended. Open an exception for each incarnation of which something has not come
 * back. */
static void report_missing(struct hqd *h)
{
	for (uint32_t i = 0; i < h->n_streams; i++) {
		const struct hq_stream *s = h->streams[i];
		char entries[RELAYS_RANGE_BYTES], messages[RELAYS_RANGE_BYTES];

		if (relays_find_missing(h, s, entries, messages))
			recovery_job_report_lost(s, entries, messages);
	}
}

/* NULL: there is nothing to write. */
static const struct recovery_job_task *next_task(struct hqd *h)
{
	static const struct recovery_job_task *const tasks[] = {
		[RECOVERY_DO_FENCE] = &recovery_job_fence,
		[RECOVERY_DO_REDO] = &recovery_job_redo,
		[RECOVERY_DO_VOID] = &recovery_job_void,
		[RECOVERY_DO_PASS_DEBTS] = &recovery_job_pass_debts,
		[RECOVERY_DO_PASS_COLLECTED] = &recovery_job_pass_collected,
		[RECOVERY_DO_MOVE_BACK] = &recovery_job_move_back,
		[RECOVERY_DO_SETTLE] = &recovery_job_settle,
		[RECOVERY_DO_END_LOG] = &recovery_job_end_log,
		[RECOVERY_DO_SKIP_NUMBERS] = &skip,
	};
	bool was_asking = h->recovery->state == RECOVERY_ASKING;
	bool was_restored = recovery_is_restored(h->recovery);
	struct recovery_step step;

	if (was_restored && is_unsaved())
		return &save;
	if (recovery_job_has_takings())
		return &recovery_job_take;
	step = recovery_next(h->recovery, relays_ask(h), (uint64_t)hq_mono_ms());
	recovery_job.stream = h->streams[step.stream];
	if (was_asking)
		log_asking(h->recovery, relays_count_awaited(h));
	if (was_restored && h->recovery->state == RECOVERY_VERIFIED) {
		log_event(LOG_LEVEL_NOTICE, "books_recovered", "epoch=%u", h->hq_epoch);
		report_missing(h);
		relays_reset(h); /* so that they see that we are behind no more */
		h->up->refills_due(h);
	}
	return step.kind == RECOVERY_WAIT && is_unsaved() ? &save : tasks[step.kind];
}

static void look(struct hqd *h)
{
	const struct recovery_job_task *task = NULL;
	uint32_t was_open = recovery_job.n_open;

	if (recovery_job.task == NULL && hq_mono_ms() >= recovery_job.retry_ms)
		task = next_task(h);
	if (task != NULL)
		begin(task);
	recovery_job.n_open = streams_may_decide(h);
	for (uint32_t i = 0; i < h->n_streams; i++)
		recovery_job.n_open += streams_is_log_open(h, h->streams[i]);
	if (recovery_job.n_open > was_open)
		h->up->may_decide(h);
	if (recovery_is_restored(h->recovery))
		cards_do_due(h);
	book_kick(h->book);
	relays_park_waiting(h);
}

static bool is_at_rest(const struct hqd *h)
{
	for (uint32_t i = 0; i < h->n_streams; i++) {
		if (h->recovery->incarnations[i].is_unreported ||
		    h->recovery->incarnations[i].is_lacking)
			return false;
	}
	return h->recovery->state == RECOVERY_VERIFIED && h->recovery->catch_up_until_ms == 0 &&
	       hq_mono_ms() >= recovery_job.retry_ms;
}

static void run(void *ctx);
static struct worker worker = { .run = run };

/* A run does not wait for the task that it begins: down logs may open while that is written. */
static void run(void *ctx)
{
	struct hqd *h = ctx;

	if (!book_is_connected(h->book)) {
		worker_done(&worker, WORKER_UNTIL_WOKEN); /* recovery_job_start() wakes it */
		return;
	}
	look(h);
	worker_done(&worker, is_at_rest(h) ? WORKER_UNTIL_WOKEN : streams_scale_delay(h, TICK_S));
}

void recovery_job_wake(void)
{
	worker_wake(&worker, &recovery_job.h->workers, streams_scale_delay(recovery_job.h, SOON_S));
}

void recovery_job_start(struct hqd *h)
{
	/* Each call adds at most one incarnation to a store, and the books are then opened again. */
	if (h->recovery->state != RECOVERY_VERIFIED)
		certificate_file_find_lost(h, recovery_job_on_certificate);
	recovery_job.n_open = 0;
	look(h);
	recovery_job_wake();
}
