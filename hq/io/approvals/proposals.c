#include "hq/io/approvals/proposals.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "hq/io/db/sqltext.h"
#include "hq/io/approvals/exceptions.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/approvals/card_proposals.h"
#include "hq/io/approvals/period_proposals.h"
#include "hq/io/approvals/proposals.sql.h"

#define RETRY_S 2.0

static const struct proposal_kind *const kinds[] = {
	&exception_proposals, &merge_proposals,   &rules_proposals,  &limit_proposals,
	&release_proposals,   &balance_proposals, &import_proposals, &way_back_proposals,
	&link_proposals,      &pin_proposals,     &period_proposals,
};

struct waiter {
	struct waiter *next;
	void (*done)(void *ctx);
	void *ctx;
};

static struct {
	PGresult *row; /* owned; `now` points into it */
	struct proposal now;
	struct waiter *waiters;
} run; /* a process has one HQ */

static void look(void *ctx);
static struct worker worker = { .run = look };

const struct proposal_kind *proposals_kind(const char *name)
{
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		if (strcmp(kinds[i]->name, name) == 0)
			return kinds[i];
	}
	return NULL;
}

void proposals_name_kinds(unsigned rights, struct sqltext *ret)
{
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		if ((kinds[i]->rights & ~rights) == 0)
			sqltext_addf(ret, " %s", kinds[i]->name);
	}
}

static void notify_waiters(void)
{
	while (run.waiters != NULL) {
		struct waiter *w = run.waiters;

		run.waiters = w->next;
		w->done(w->ctx);
		free(w);
	}
}

static void fail(const char *message)
{
	struct log_value v;

	log_event(LOG_LEVEL_WARNING, "proposals_put_off", "why=%s", log_quote(&v, message));
	worker_fail(&worker, RETRY_S);
	notify_waiters();
}

static void begin(const PGresult *rows)
{
	const struct proposal_kind *kind = proposals_kind(pg_text(rows, 0, APPROVED_KIND));
	struct proposal *p = &run.now;

	PQclear(run.row);
	json_decref(p->terms);
	run.row = PQcopyResult(rows, PG_COPYRES_ATTRS | PG_COPYRES_TUPLES);
	p->terms = json_loads(pg_text(rows, 0, APPROVED_TERMS), 0, NULL);
	if (kind == NULL || run.row == NULL || p->terms == NULL) {
		fail("this version cannot read the next proposal");
		return;
	}
	p->id = pg_text(run.row, 0, APPROVED_ID);
	p->subject = pg_text(run.row, 0, APPROVED_SUBJECT);
	p->action = pg_text(run.row, 0, APPROVED_ACTION);
	p->reason = pg_text(run.row, 0, APPROVED_REASON);
	p->proposed_by = pg_text(run.row, 0, APPROVED_PROPOSED_BY);
	p->approved_by = pg_text(run.row, 0, APPROVED_DECIDED_BY);
	kind->carry_out(p);
}

static void on_looked(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (err != 0) {
		fail(message);
	} else if (PQntuples(rows) > 0) {
		begin(rows);
	} else if (worker_take_wake(&worker)) { /* a proposal was approved meanwhile */
		look(run.now.h);
	} else {
		worker_done(&worker, WORKER_UNTIL_WOKEN);
		notify_waiters();
	}
}

static void look(void *ctx)
{
	run.now.h = ctx;
	db_query(run.now.h->decisions, approved_sql, 0, NULL, on_looked, NULL);
}

static void on_recorded(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)rows;
	if (err != 0) {
		fail(message);
		return;
	}
	log_event(LOG_LEVEL_NOTICE, "proposal_carried_out", "proposal=%s action=%s", run.now.id,
		  run.now.action);
	look(run.now.h);
}

static void record(const char *outcome)
{
	db_query(run.now.h->decisions, record_outcome_sql, 2,
		 (const char *const[]){ run.now.id, outcome }, on_recorded, NULL);
}

void proposals_carried_out(void *unused, int err, const PGresult *rows, const char *message)
{
	(void)unused;
	if (err != 0)
		fail(message);
	else
		record(pg_text(rows, 0, 0));
}

void proposals_end(json_t *outcome)
{
	char *text = json_dumps(outcome, JSON_COMPACT);

	record(text != NULL ? text : "{\"why\": \"it was refused\"}"); /* a reason was no UTF-8 */
	free(text);
	json_decref(outcome);
}

void proposals_resume(struct hqd *h)
{
	worker_run_now(&worker, &h->workers);
}

void proposals_await(struct hqd *h, void (*done)(void *ctx), void *ctx)
{
	struct waiter *w = malloc(sizeof(*w));

	if (w == NULL)
		abort();
	*w = (struct waiter){ run.waiters, done, ctx };
	run.waiters = w;
	proposals_resume(h);
}
