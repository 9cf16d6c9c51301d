#include "common/io/pg/db_pipeline.h"

#include <assert.h>

#include "common/io/pg/db_private.h"

#define PIPELINE_MAX 16
#define GATHERING_MS 1000 /* how long after a pipeline queries wait for each other */

unsigned db_pipeline_count(const struct db *d)
{
	const struct query *q = d->head;
	unsigned n = 0;

	for (; q != NULL && n < PIPELINE_MAX && q->is_pipelined && db_find_plan(d, q) < d->n_plans;
	     q = q->next)
		n++;
	return n;
}

bool db_pipeline_send(struct db *d, unsigned n)
{
	bool is_sent = PQenterPipelineMode(d->conn) == 1;

	d->n_unanswered = n;
	d->gathers_until_ms = db_mono_ms() + GATHERING_MS;
	for (const struct query *q = d->head; is_sent && n > 0; q = q->next, n--)
		is_sent = db_send_query(d, q);
	return is_sent && PQpipelineSync(d->conn) == 1;
}

bool db_pipeline_gather(struct db *d, unsigned n)
{
	int64_t now_ms = db_mono_ms(), wait_ms = d->head->created_ms + d->head->gather_ms - now_ms;

	ev_timer_stop(d->loop, &d->gather);
	if (n != d->n_queued || n >= PIPELINE_MAX || wait_ms <= 0 || now_ms >= d->gathers_until_ms)
		return false;
	ev_timer_set(&d->gather, (double)wait_ms / 1000, 0);
	ev_timer_start(d->loop, &d->gather);
	return true;
}

bool db_pipeline_take(struct db *d, PGresult *r)
{
	ExecStatusType status = PQresultStatus(r);

	if (r != NULL && d->n_unanswered > 0) {
		d->n_unanswered = status == PGRES_TUPLES_OK ? d->n_unanswered - 1 : 0;
		d->result = r;
		if (!db_is_plan_outdated(d)) {
			db_end_query(d);
			return true;
		}
		db_forget_plans(d);
		d->result = NULL;
	}
	PQclear(r);
	if (status != PGRES_PIPELINE_SYNC)
		return PQstatus(d->conn) == CONNECTION_OK;
	d->state = DB_READY;
	db_kick(d);
	return PQexitPipelineMode(d->conn) == 1;
}

void db_query_pipelined(struct db *d, int gather_ms, const char *sql, int n_params,
			const char *const *values, db_callback cb, void *ctx)
{
	struct query *q = db_add_query(d, sql, n_params, values, cb, ctx);

	assert(!d->is_for_users);
	q->keeps_plan = q->is_pipelined = true;
	q->gather_ms = gather_ms;
}
