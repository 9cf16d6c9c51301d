#include "hq/io/recovery/recovery_private.h"

#include <string.h>

#include "common/io/fault.h"
#include "common/io/log.h"
#include "hq/io/clock.h"
#include "hq/io/relays/relays.h"
#include "hq/io/streams.h"
#include "hq/io/cards/cards.h"

#define SOON_S 0.005
#define TICK_S 0.25
#define RETRY_MS 1000
#define STRANGERS_MS (24 * INT64_C(3600) * 1000)

struct mending mending; /* a process has one HQ */

/* ---- the state ---- */

static void doubt(enum mend_state to)
{
	struct hqd *h = mending.h;

	mend_doubt(h->mend, to, (uint64_t)hq_mono_ms());
	h->strangers_until_ms = hq_mono_ms() + STRANGERS_MS;
}

void mending_notice(uint32_t epoch, const char *what)
{
	if (!mend_is_set_back(mending.h->mend) && epoch < mending.epoch)
		epoch = mending.epoch;
	mending_wake();
	if (epoch < mending.epoch)
		return;
	mending.epoch = epoch + 1;
	mending.h->is_taking_back = true;
	log_event(LOG_LEVEL_CRITICAL, "books_set_back", "proof=%s epoch=%u", what, mending.epoch);
	doubt(MEND_MENDING);
}

/* The state as one array: epoch, whether it is set back, leave, and the holders that are untold. While
 * the books are set back, all are untold after a start anyway. */
static void describe(struct sqltext *ret)
{
	const struct hqd *h = mending.h;

	sqltext_finish(ret);
	sqltext_item_int(ret, mending.epoch);
	sqltext_item_int(ret, mend_is_set_back(h->mend));
	sqltext_item_int(ret, h->mend->leave);
	for (uint32_t i = 0; i < h->n_streams && h->mend->state == MEND_SURE; i++) {
		if (h->mend->lives[i].is_untold)
			sqltext_item_int(ret, holder_of(h->streams[i]->node,
							h->streams[i]->incarnation));
	}
	sqltext_array_end(ret);
}

static void load_life(struct hqd *h, const PGresult *r, int row)
{
	enum {
		STORE,
		INCARNATION,
		REDO,
		LATE,
		REVOKED,
		HEIR,
		IS_END_DUE,
		IS_UNTOLD
	};
	struct hq_stream *s = streams_find(h, (int32_t)pg_int(r, row, STORE),
					   (uint32_t)pg_int(r, row, INCARNATION));
	struct mend_life *l = &h->mend->lives[s->index];

	l->redo_seq = (uint64_t)pg_int(r, row, REDO);
	l->late_seq = (uint64_t)pg_int(r, row, LATE);
	l->revoked_seq = (uint64_t)pg_int(r, row, REVOKED);
	l->heir = (int32_t)pg_int(r, row, HEIR);
	l->is_end_due = pg_bool(r, row, IS_END_DUE);
	l->before = s->older != NULL ? s->older->index + 1 : 0;
	s->is_active &= l->late_seq == 0 && l->revoked_seq == 0;
	if (!h->is_ready)
		l->is_untold = pg_bool(r, row, IS_UNTOLD);
	else if (s->down_end.seq == 0 && mend_is_set_back(h->mend))
		l->is_untold = true; /* only its certificate is back */
}

/* While we run, load.c refuses a database that is behind our memory. So only a start is in doubt. */
static void load_first(struct hqd *h, const PGresult *chain)
{
	bool is_doubted = pg_bool(chain, 0, PQfnumber(chain, "is_doubted"));

	mending.first_epoch = mending.epoch = h->hq_epoch;
	if (pg_bool(chain, 0, PQfnumber(chain, "is_set_back")))
		doubt(MEND_MENDING);
	else if (is_doubted)
		doubt(MEND_ASKING);
	if (!is_doubted)
		h->mend->leave = (enum mend_leave)pg_int(chain, 0, PQfnumber(chain, "leave"));
	describe(&mending.saved);
	relays_await(h);
}

void mending_load(struct hqd *h, const PGresult *chain, const PGresult *lives)
{
	mending.h = h;
	for (int i = 0; i < PQntuples(lives); i++)
		load_life(h, lives, i);
	if (!h->is_ready)
		load_first(h, chain);
	if (pg_bool(chain, 0, PQfnumber(chain, "is_doubted")))
		sqltext_finish(&mending.saved);
	h->mend->was_set_back = h->hq_epoch > 1;
	h->mend->n_changes++;
	mend_hold(h->mend);
}

static int fill_save(struct down_op *op)
{
	const struct book_statement save = {
		.sql = "SELECT trib.save_mending(s[1], s[2] = 1, s[3], s[4:]) FROM (SELECT $1::int4[] AS s) x",
		.n_params = 1,
		.values = { mending.saving.data },
		.want_rows = 1,
	};

	down_op_statement(op, &save);
	mending.must_reload = mending.epoch != mending.h->hq_epoch;
	return 0;
}

static void on_saved(void)
{
	sqltext_finish(&mending.saved);
	sqltext_add(&mending.saved, mending.saving.data);
}

static const struct mending_task save = { .fill = fill_save, .committed = on_saved };

static bool is_unsaved(void)
{
	describe(&mending.saving);
	return mending.h->mend->state != MEND_ASKING &&
	       (mending.saved.data == NULL || strcmp(mending.saved.data, mending.saving.data) != 0);
}

/* ---- tasks ---- */

static void end_task(int err, const char *message)
{
	struct log_value v;

	if (err != 0) {
		log_event(LOG_LEVEL_WARNING, "mending_put_off", "why=%s", log_quote(&v, message));
		mending.retry_ms = hq_mono_ms() + RETRY_MS;
		mending.h->mend->n_changes++;
	}
	PQclear(mending.rows);
	mending.rows = NULL;
	mending.task = NULL;
	mending_wake();
}

static int fill(void *ctx, struct down_op *op)
{
	(void)ctx;
	mending.must_reload = false;
	return mending.task->fill(op);
}

static void on_written(void *ctx, int err, const char *message)
{
	struct hqd *h = ctx;

	if (err == 0) {
		FAULT_POINT("hq.after_mending_step");
		if (mending.must_reload)
			book_reload(h->book);
		if (mending.task->committed != NULL)
			mending.task->committed();
		h->mend->n_changes++;
		mend_hold(h->mend);
	}
	end_task(err, message);
}

static void on_rows(void *ctx, int err, const PGresult *rows, const char *message)
{
	if (err != 0 || PQntuples(rows) == 0) {
		end_task(err, message);
		return;
	}
	mending.rows = pg_copy(rows);
	down_mend(ctx, fill, on_written, ctx);
}

static void begin(const struct mending_task *task)
{
	struct hqd *h = mending.h;
	struct sqltext holders = { 0 };

	mending.task = task;
	if (task->query == NULL) {
		down_mend(h, fill, on_written, h);
		return;
	}
	down_list_holders(h, mend_wants_grants, true, &holders);
	db_query(h->patient, task->query, task == &mending_redo,
		 (const char *const[]){ holders.data }, on_rows, h);
	sqltext_finish(&holders);
}

/* NULL: there is nothing to write. */
static const struct mending_task *next_task(struct hqd *h)
{
	static const struct mending_task *const tasks[] = {
		[MEND_DO_FENCE] = &mending_fence,   [MEND_DO_REDO] = &mending_redo,
		[MEND_DO_VOID] = &mending_void,     [MEND_DO_PASS_DEBTS] = &mending_pass_debts,
		[MEND_DO_SETTLE] = &mending_settle, [MEND_DO_END_LOG] = &mending_end_log,
	};
	bool was_set_back = mend_is_set_back(h->mend);
	struct mend_step step;

	if (was_set_back && is_unsaved())
		return &save;
	if (mending_has_takings())
		return &mending_take;
	step = mend_next(h->mend, relays_ask(h), (uint64_t)hq_mono_ms());
	mending.stream = h->streams[step.stream];
	if (was_set_back && h->mend->state == MEND_SURE) {
		log_event(LOG_LEVEL_NOTICE, "books_mended", "epoch=%u", h->hq_epoch);
		relays_reset(h); /* so that they see that we are behind no more */
	}
	return step.kind == MEND_WAIT && is_unsaved() ? &save : tasks[step.kind];
}

static void look(struct hqd *h)
{
	const struct mending_task *task = NULL;
	uint32_t was_open = mending.n_open;

	if (mending.task == NULL && hq_mono_ms() >= mending.retry_ms)
		task = next_task(h);
	if (task != NULL)
		begin(task);
	mending.n_open = streams_may_decide(h);
	for (uint32_t i = 0; i < h->n_streams; i++)
		mending.n_open += streams_is_log_open(h, h->streams[i]);
	if (mending.n_open > was_open)
		h->up->may_decide(h);
	if (mend_is_set_back(h->mend))
		cards_do_due(h);
	book_kick(h->book);
	relays_park_waiting(h);
}

static bool is_at_rest(const struct hqd *h)
{
	for (uint32_t i = 0; i < h->n_streams; i++) {
		if (h->mend->lives[i].is_untold || h->mend->lives[i].is_lacking)
			return false;
	}
	return h->mend->state == MEND_SURE && hq_mono_ms() >= mending.retry_ms;
}

static void run(void *ctx);
static struct worker worker = { .run = run };

/* A run does not wait for the task that it begins: down logs may open while that is written. */
static void run(void *ctx)
{
	struct hqd *h = ctx;

	if (!book_is_connected(h->book)) {
		worker_done(&worker, WORKER_UNTIL_WOKEN); /* mending_start() wakes it */
		return;
	}
	look(h);
	worker_done(&worker, is_at_rest(h) ? WORKER_UNTIL_WOKEN : TICK_S);
}

void mending_wake(void)
{
	worker_wake(&worker, &mending.h->workers, SOON_S);
}

void mending_start(struct hqd *h)
{
	mending.n_open = 0;
	look(h);
	mending_wake();
}
