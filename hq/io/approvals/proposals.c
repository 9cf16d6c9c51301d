#include "hq/io/approvals/proposals.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/fault.h"
#include "common/io/log.h"
#include "common/io/pg/sqltext.h"
#include "common/io/xalloc.h"
#include "hq/io/approvals/exceptions.h"
#include "hq/io/approvals/approval_file.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/approvals/campaigns.h"
#include "hq/io/approvals/card_proposals.h"
#include "hq/io/approvals/fleet_proposals.h"
#include "hq/io/approvals/period_proposals.h"
#include "hq/io/approvals/permits.h"
#include "hq/io/approvals/proposal_mac.h"
#include "hq/io/approvals/provider_settings.h"
#include "hq/io/approvals/recipients.h"
#include "hq/io/approvals/retention.h"
#include "hq/io/streams.h"
#include "hq/io/users/users.h"
#include "hq/io/archive/archive.h"
#include "hq/io/approvals/proposals.sql.h"

#define RETRY_S 2.0
#define POLL_S 60.0 /* to find rows that HQ has not written */

static const struct proposal_kind *const kinds[] = {
	&exception_proposals,   &merge_proposals,
	&rules_proposals,       &quota_proposals,
	&release_proposals,     &balance_proposals,
	&import_proposals,      &way_back_proposals,
	&link_proposals,        &pin_proposals,
	&period_proposals,      &host_proposals,
	&relay_proposals,       &user_proposals,
	&unblock_proposals,     &replace_proposals,
	&staff_proposals,       &package_proposals,
	&coupon_proposals,      &coupon_code_proposals,
	&campaign_proposals,    &upgrade_proposals,
	&ring_proposals,        &integration_proposals,
	&closing_proposals,     &refund_proposals,
	&recipient_proposals,   &settings_proposals,
	&transfer_proposals,    &card_number_proposals,
	&retention_proposals,   &refund_decision_proposals,
	&rule_change_proposals, &employee_proposals,
};

struct waiter {
	struct waiter *next;
	void (*done)(void *ctx);
	void *ctx;
};

static struct {
	json_t *contents; /* owned; `now` points into it */
	struct proposal now;
	struct sqltext skipped; /* the ids that this run does not read again */
	bool is_peer_awaited; /* by one of those */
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

bool proposals_can_see(const struct proposal_kind *kind, unsigned rights)
{
	return (kind->rights & ~rights) == 0 || (kind->is_about_user && (rights & RIGHT_USERS));
}

void proposals_name_kinds(unsigned rights, struct sqltext *ret)
{
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		if (proposals_can_see(kinds[i], rights))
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

static void read_next(void);

static void skip(const char *id)
{
	sqltext_addf(&run.skipped, " %s", id);
	read_next();
}

static void on_recorded(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)rows;
	if (err != 0) {
		fail(message);
		return;
	}
	approval_file_remove(run.now.id);
	log_event(LOG_LEVEL_NOTICE, "proposal_carried_out", "proposal=%s action=%s", run.now.id,
		  run.now.action);
	read_next();
}

/* The outcome goes into the approval file first. Otherwise the database's owner could make the
 * statement fail, and so have the proposal carried out again. */
static void save_outcome(const char *outcome)
{
	if (approval_file_save())
		db_query(run.now.h->decisions, record_outcome_sql, 2,
			 (const char *const[]){ run.now.id, outcome }, on_recorded, NULL);
	else
		fail("the data directory cannot be written");
}

static void record(const char *outcome)
{
	FAULT_POINT("hq.before_outcome");
	approval_file_set_outcome(run.now.id, outcome);
	save_outcome(outcome);
}

/* Fill run.now from run.contents. False: only a newer version knows this proposal. */
static bool read_contents(void)
{
	struct proposal *p = &run.now;
	const char *kind;

	if (json_unpack(run.contents, "{s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:o}", "kind", &kind,
			"id", &p->id, "subject", &p->subject, "action", &p->action, "reason",
			&p->reason, "proposed_by", &p->proposed_by, "approved_by", &p->approved_by,
			"terms", &p->terms) != 0)
		return false;
	p->kind = proposals_kind(kind);
	return p->kind != NULL;
}

static void begin(const PGresult *rows)
{
	const char *id = pg_text(rows, 0, SIGNED_ID), *mac = pg_text(rows, 0, SIGNED_MAC);
	const json_t *approval = json_object_get(approval_file()->approved, mac);
	const char *outcome = json_string_value(json_object_get(approval, "outcome"));
	struct proposal *p = &run.now;

	json_decref(run.contents);
	run.contents = proposal_mac_verify(p->h, rows, 0, 0);
	if (run.contents == NULL) {
		skip(id);
	} else if (approval == NULL) { /* it was never approved, or is carried out already */
		proposal_mac_cancel(p->h, rows, 0, 0);
		skip(id);
	} else if (!read_contents()) {
		fail("this version cannot read the next proposal");
	} else if (outcome != NULL) {
		save_outcome(outcome);
	} else if (!p->kind->is_about_user && !streams_may_decide(p->h)) {
		skip(id);
	} else {
		p->kind->carry_out(p);
	}
}

static void on_read(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (err != 0) {
		fail(message);
	} else if (PQntuples(rows) > 0) {
		begin(rows);
	} else if (worker_take_wake(&worker)) { /* a proposal was approved meanwhile */
		look(run.now.h);
	} else {
		worker_done(&worker, run.is_peer_awaited ? RETRY_S : POLL_S);
		notify_waiters();
	}
}

static void read_next(void)
{
	db_query_prepared(run.now.h->decisions, approved_sql, 1,
			  (const char *const[]){ run.skipped.data != NULL ? run.skipped.data : "" },
			  on_read, NULL);
}

static void on_withdrawn(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)rows;
	if (err != 0)
		fail(message);
	else
		read_next();
}

/* IC15 The proposals and permits of disabled users end. */
static void withdraw(struct hqd *h)
{
	json_t *disabled = json_array();
	char *names;

	permits_remove_ended();
	for (size_t i = 0; users_at(i) != NULL; i++) {
		if (users_at(i)->is_disabled)
			(void)json_array_append_new(disabled, json_string(users_at(i)->name));
	}
	names = json_dumps(disabled, JSON_COMPACT);
	if (json_array_size(disabled) > 0)
		db_query(h->decisions, withdraw_proposals_sql, 1, (const char *const[]){ names },
			 on_withdrawn, NULL);
	else
		read_next();
	free(names);
	json_decref(disabled);
}

static void on_recovered(const char *failure)
{
	if (failure != NULL)
		fail(failure);
	else
		withdraw(run.now.h);
}

static void on_merchants_followed(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)rows;
	if (err != 0)
		fail(message);
	else
		withdraw(ctx);
}

static void look(void *ctx)
{
	run.now.h = ctx;
	sqltext_finish(&run.skipped);
	run.skipped = (struct sqltext){ 0 };
	run.is_peer_awaited = false;
	if (!approval_file()->is_complete)
		proposal_mac_recover_approvals(run.now.h, on_recovered);
	else if (json_object_size(approval_file()->merchants) > 0)
		provider_settings_follow(run.now.h, on_merchants_followed, run.now.h);
	else
		withdraw(run.now.h);
}

void proposals_put_off(void)
{
	run.is_peer_awaited = true;
	skip(run.now.id);
}

void proposals_carried_out(void *unused, int err, const PGresult *rows, const char *message)
{
	(void)unused;
	if (err == 0) {
		record(pg_text(rows, 0, 0));
	} else if (message != NULL && strstr(message, ARCHIVE_FAILED) != NULL) {
		proposals_put_off();
	} else {
		fail(message);
	}
}

void proposals_end(json_t *outcome)
{
	char *text = json_dumps(outcome, JSON_COMPACT);

	record(text != NULL ? text : "{\"why\": \"refused\"}"); /* a reason was no UTF-8 */
	free(text);
	json_decref(outcome);
}

void proposals_resume(struct hqd *h)
{
	worker_run_now(&worker, &h->workers);
}

void proposals_await(struct hqd *h, void (*done)(void *ctx), void *ctx)
{
	struct waiter *w = xmalloc(sizeof(*w));

	*w = (struct waiter){ run.waiters, done, ctx };
	run.waiters = w;
	proposals_resume(h);
}
