#include "hq/api/action_writer.h"

#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/fault.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/action_chain.h"
#include "hq/io/clock.h"
#include "hq/api/action_writer.sql.h"

#define QUEUE_MAX 4096
#define USER_ENDED_MAX 256 /* waiting calls of one user that have been answered already */
#define PATIENCE_MS 5000 /* how long a row waits while the database cannot be reached */
#define READS_MAX 8 /* of the log's end, for one job */
#define RETRY_S 1.0
#define LOGGED_ACCOUNTS 32 /* so many fit into a line of the system log */
#define UUID_CHARACTERS 36
#define N_TEXTS (sizeof(struct action) / sizeof(const char *))

struct job { /* with neither a call nor a status, it only compares the log's end */
	struct job *next;
	struct action a; /* its texts are in `texts` */
	action_written *done;
	void *ctx;
	int64_t due_ms; /* by hq_mono_ms() */
	unsigned n_reads;
	char id[24];
	char texts[];
};

static struct {
	struct hqd *h;
	struct job *first, *last; /* the first one is being written */
	unsigned n_jobs;
	struct action_position noted;
	int64_t last_id; /* of the newest call that has begun in this process */
	/* The row that is being inserted. */
	PGresult *end; /* owned; `columns` point into it and into the job */
	const char *columns[ACTION_COLUMNS];
	char mac[ACTION_MAC_TEXT_BYTES], cut_reason[128];
} writer; /* a process has one HQ */

static void read_end(void);

/* ---- the system log ---- */

/* Write the first accounts of an array's text in base32, with commas between them. */
static void list_accounts(const char *uuids, struct sqltext *ret)
{
	char name[ACCOUNT_TEXT_BYTES];
	uint8_t id[ACCOUNT_ID_BYTES];

	for (size_t n = 0; strlen(uuids) > UUID_CHARACTERS; n++, uuids += 1 + UUID_CHARACTERS) {
		if (n == LOGGED_ACCOUNTS || sodium_hex2bin(id, sizeof(id), uuids + 1,
							   UUID_CHARACTERS, "-", NULL, NULL) != 0) {
			sqltext_add(ret, ",...");
			return;
		}
		account_format(id, name);
		sqltext_addf(ret, "%s%s", n > 0 ? "," : "", name);
	}
}

static void add_field(struct sqltext *line, const char *key, const char *value)
{
	struct log_value v;

	if (value != NULL)
		sqltext_addf(line, " %s=%s", key, log_quote(&v, value));
}

/* Call this before the insert, so that no crash leaves a row without its line. Reasons and requests are
 * left out, because users can type anything into them. */
static void log_row(const char *route)
{
	const char *const *c = writer.columns;
	struct sqltext line = { 0 };

	sqltext_addf(&line, "seq=%s mac=%.16s id=%s", c[ACTION_SEQ], writer.mac, c[ACTION_ID]);
	add_field(&line, "user", c[ACTION_WHO]);
	add_field(&line, "from", c[ACTION_ADDRESS]);
	add_field(&line, "call", route);
	add_field(&line, "status", c[ACTION_STATUS]);
	add_field(&line, "store", c[ACTION_STORE]);
	if (c[ACTION_ACCOUNTS] != NULL) {
		sqltext_add(&line, " accounts=");
		list_accounts(c[ACTION_ACCOUNTS], &line);
	}
	log_event(LOG_LEVEL_NOTICE, "audit", "%s", line.data);
	sqltext_finish(&line);
}

static void log_failure(const struct action *a, const char *message)
{
	struct sqltext line = { 0 };

	add_field(&line, "id", a->id);
	add_field(&line, "user", a->who);
	add_field(&line, "from", a->address);
	add_field(&line, "call", a->route);
	add_field(&line, "status", a->status);
	/* The further lines of PostgreSQL's message may quote the row. */
	log_event(LOG_LEVEL_WARNING, "audit_not_written", "why=\"%.*s\"%s",
		  (int)strcspn(message, "\n\""), message, line.data != NULL ? line.data : "");
	sqltext_finish(&line);
}

/* ---- the queue ---- */

static void report(const struct action *a, action_written *done, void *ctx,
		   const struct action_result *r)
{
	if (r->err != 0)
		log_failure(a, r->message);
	if (done != NULL)
		done(ctx, r);
}

/* End the first job, and begin the next. The job stays in the queue during its callback, so a job that
 * the callback adds only waits. Without a database, jobs that have waited too long fail too. */
static void end_job(const struct action_result *r)
{
	do {
		struct job *j = writer.first;

		report(&j->a, j->done, j->ctx, r);
		writer.first = j->next;
		writer.n_jobs--;
		free(j);
	} while (r->err == ERR_IO && writer.first != NULL && writer.first->due_ms <= hq_mono_ms());
	if (writer.first != NULL)
		read_end();
}

static void fail(int err, const char *message)
{
	end_job(&(struct action_result){ .err = err, .message = message });
}

static struct job *job_create(const struct action *a)
{
	const char *texts[N_TEXTS];
	size_t bytes = 0;
	struct job *j;
	char *p;

	memcpy(texts, a, sizeof(texts));
	for (size_t i = 0; i < N_TEXTS; i++)
		bytes += texts[i] != NULL ? strlen(texts[i]) + 1 : 0;
	j = xcalloc(1, sizeof(*j) + bytes);
	p = j->texts;
	for (size_t i = 0; i < N_TEXTS; i++) {
		const char *text = texts[i];

		if (text != NULL) {
			texts[i] = p;
			p = stpcpy(p, text) + 1;
		}
	}
	memcpy(&j->a, texts, sizeof(texts));
	j->due_ms = hq_mono_ms() + PATIENCE_MS;
	return j;
}

/* An end is always accepted: otherwise a flood of calls could hide what a search has found. A call that
 * has been answered already does not slow its sender down, so each user may have only some of these
 * waiting. Otherwise one user's refused calls could keep all other users from working. */
static bool has_capacity(const struct action *a)
{
	unsigned n = 0;

	if (a->id != NULL)
		return true;
	for (const struct job *j = writer.first; j != NULL && a->status != NULL; j = j->next)
		n += j->a.id == NULL && j->a.status != NULL && strcmp(j->a.who, a->who) == 0;
	return n < USER_ENDED_MAX && writer.n_jobs < QUEUE_MAX;
}

void action_writer_add(struct hqd *h, const struct action *a, action_written *done, void *ctx)
{
	struct job *j;

	if (writer.h == NULL)
		writer.noted = action_chain_read_last(h->data_dir);
	writer.h = h;
	if (!has_capacity(a)) {
		report(a, done, ctx,
		       &(struct action_result){ .err = ERR_AGAIN,
						.message = "too many rows wait" });
		return;
	}
	j = job_create(a);
	j->done = done;
	j->ctx = ctx;
	*(writer.first == NULL ? &writer.first : &writer.last->next) = j;
	writer.last = j;
	if (writer.n_jobs++ == 0)
		read_end();
}

bool action_writer_is_idle(void)
{
	return writer.first == NULL;
}

/* ---- inserting ---- */

static void note(const char *seq, const char *mac)
{
	writer.noted.seq = strtoll(seq, NULL, 10);
	snprintf(writer.noted.mac, sizeof(writer.noted.mac), "%s", mac);
	if (action_chain_note_last(writer.h->data_dir, &writer.noted) < 0)
		log_event(LOG_LEVEL_ERROR, "not_written", "file=%s errno=%d", ACTION_LAST_FILE,
			  errno);
}

/* True if the row is in the log. Otherwise the job has failed, or is tried again. */
static bool check_inserted(int err, const PGresult *rows, const char *message)
{
	if (err != 0) {
		fail(err, message);
		return false;
	}
	if (PQntuples(rows) == 0) {
		read_end();
		return false;
	}
	FAULT_POINT("hq.after_audit_row");
	note(writer.columns[ACTION_SEQ], writer.mac);
	return true;
}

static void on_inserted(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct job *j = ctx;
	bool is_end = j->a.id != NULL;

	if (!check_inserted(err, rows, message))
		return;
	if (!is_end) {
		snprintf(j->id, sizeof(j->id), "%s", writer.columns[ACTION_ID]);
		writer.last_id = strtoll(j->id, NULL, 10);
		j->a.id = j->id;
		j->a.named = NULL;
	}
	if (!is_end && j->a.status != NULL)
		read_end();
	else
		end_job(&(struct action_result){ .id = j->a.id });
}

static const char *end_column(int column)
{
	return pg_null(writer.end, 0, column) ? NULL : pg_text(writer.end, 0, column);
}

static void begin_row(const PGresult *end)
{
	PQclear(writer.end);
	writer.end = pg_copy(end);
	memset(writer.columns, 0, sizeof(writer.columns));
	writer.columns[ACTION_MAC_BEFORE] = end_column(LOG_END_LAST_MAC);
	writer.columns[ACTION_SEQ] = end_column(LOG_END_NEXT_SEQ);
}

/* lost_seq is NULL, except in the row about a cut. */
static void insert_beginning(const struct action *a, const char *lost_seq, db_callback done)
{
	const char **c = writer.columns;

	c[ACTION_ID] = end_column(LOG_END_NEXT_ID);
	c[ACTION_AT_US] = end_column(LOG_END_AT_US);
	c[ACTION_WHO] = a->who;
	c[ACTION_ADDRESS] = a->address;
	c[ACTION_CALL] = a->call;
	c[ACTION_REASON] = a->reason;
	c[ACTION_STORE] = lost_seq == NULL ? end_column(LOG_END_STORE_CODE) : NULL;
	c[ACTION_ACCOUNTS] = lost_seq == NULL ? end_column(LOG_END_ACCOUNTS) : NULL;
	action_chain_mac(&writer.h->keys, c, writer.mac);
	log_row(a->route);
	db_query_prepared(writer.h->actions, add_beginning_sql, 14,
			  (const char *const[]){ writer.mac, c[ACTION_MAC_BEFORE], c[ACTION_SEQ],
						 c[ACTION_ID], c[ACTION_AT_US], a->who, a->address,
						 a->call, a->reason, c[ACTION_STORE],
						 c[ACTION_ACCOUNTS], a->key, a->fingerprint,
						 lost_seq },
			  done, writer.first);
}

static void insert_end(const struct action *a)
{
	const char **c = writer.columns;

	c[ACTION_ID] = a->id;
	c[ACTION_ACCOUNTS] = end_column(LOG_END_ACCOUNTS);
	c[ACTION_STATUS] = a->status;
	c[ACTION_REQUEST] = a->request;
	action_chain_mac(&writer.h->keys, c, writer.mac);
	/* A path that has led to a success has only names that HQ knows. */
	log_row(a->status[0] == '2' ? a->call : a->route);
	db_query_prepared(writer.h->actions, add_end_sql, 8,
			  (const char *const[]){ writer.mac, c[ACTION_MAC_BEFORE], c[ACTION_SEQ],
						 a->id, c[ACTION_ACCOUNTS], a->status, a->request,
						 a->answer },
			  on_inserted, writer.first);
}

/* ---- a log that lacks the noted row (AL3) ---- */

static void on_cut_inserted(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (check_inserted(err, rows, message))
		read_end();
}

static void insert_cut(void)
{
	const struct action cut = { .who = "(hq)",
				    .address = "",
				    .call = "audit_log_cut",
				    .route = "audit_log_cut",
				    .reason = writer.cut_reason };
	char lost_seq[24];

	snprintf(lost_seq, sizeof(lost_seq), "%lld", (long long)writer.noted.seq);
	snprintf(writer.cut_reason, sizeof(writer.cut_reason),
		 "HQ had written row %s, but found the log ending with another row, number %.20s",
		 lost_seq, pg_text(writer.end, 0, LOG_END_LAST_SEQ));
	log_event(LOG_LEVEL_CRITICAL, "audit_log_cut", "rows_written=%s rows_found=%s", lost_seq,
		  pg_text(writer.end, 0, LOG_END_LAST_SEQ));
	insert_beginning(&cut, lost_seq, on_cut_inserted);
}

/* ---- row 0 ---- */

static void on_first_inserted(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)rows;
	if (err != 0)
		fail(err, message);
	else
		read_end();
}

static void on_older_rows(void *ctx, int err, const PGresult *rows, const char *message)
{
	const char *n;

	if (err != 0) {
		fail(err, message);
		return;
	}
	n = pg_text(rows, 0, OLDER_ROWS_N);
	action_chain_first_mac(&writer.h->keys, n, pg_text(rows, 0, OLDER_ROWS_DIGEST), writer.mac);
	db_query(writer.h->actions, add_first_sql, 2, (const char *const[]){ n, writer.mac },
		 on_first_inserted, ctx);
}

/* ---- reading the log's end ---- */

static void on_followed(void *ctx, const struct action_result *r)
{
	(void)ctx;
	(void)r; /* the standby repeats it in a second */
}

static void on_end(void *ctx, int err, const PGresult *rows, const char *message)
{
	const struct action *a = &((struct job *)ctx)->a;

	if (err != 0) {
		fail(err, message);
		return;
	}
	begin_row(rows);
	if (((struct job *)ctx)->done == on_followed &&
	    (pg_null(rows, 0, LOG_END_LAST_SEQ) || !pg_bool(rows, 0, LOG_END_HAS_NOTED))) {
		end_job(&(struct action_result){ 0 }); /* the active process adds what is missing */
	} else if (pg_null(rows, 0, LOG_END_LAST_SEQ)) {
		db_query_long(writer.h->actions, older_rows_sql, 0, NULL, on_older_rows, ctx);
	} else if (!pg_bool(rows, 0, LOG_END_HAS_NOTED)) {
		insert_cut();
	} else if (a->id != NULL) {
		insert_end(a);
	} else if (a->call == NULL) {
		if (writer.noted.seq < 0 && pg_int(rows, 0, LOG_END_LAST_SEQ) > 0)
			log_event(LOG_LEVEL_WARNING, "audit_end_unknown", "file=%s",
				  ACTION_LAST_FILE);
		if (pg_int(rows, 0, LOG_END_LAST_SEQ) != writer.noted.seq)
			note(pg_text(rows, 0, LOG_END_LAST_SEQ),
			     pg_text(rows, 0, LOG_END_LAST_MAC));
		end_job(&(struct action_result){ 0 });
	} else if (pg_null(rows, 0, LOG_END_IS_SAME)) {
		insert_beginning(a, NULL, on_inserted);
	} else {
		end_job(&(struct action_result){ .is_same = pg_bool(rows, 0, LOG_END_IS_SAME),
						 .status = (int)pg_int(rows, 0, LOG_END_STATUS),
						 .answer = pg_text(rows, 0, LOG_END_ANSWER) });
	}
}

static void read_end(void)
{
	struct job *j = writer.first;
	char seq[24], last_id[24];

	if (j->n_reads++ == READS_MAX) {
		fail(ERR_AGAIN, "somebody else keeps changing the end of the audit log");
		return;
	}
	snprintf(seq, sizeof(seq), "%lld", (long long)writer.noted.seq);
	snprintf(last_id, sizeof(last_id), "%lld", (long long)writer.last_id);
	db_query_prepared(writer.h->actions, log_end_sql, 7,
			  (const char *const[]){ seq, writer.noted.mac, last_id, j->a.named,
						 j->a.who, j->a.key, j->a.fingerprint },
			  on_end, j);
}

/* ---- the comparison at a start ---- */

static void run(void *ctx);
static struct worker worker = { .run = run };

static void on_compared(void *ctx, const struct action_result *r)
{
	(void)ctx;
	if (r->err != 0)
		worker_fail(&worker, RETRY_S);
	else
		worker_done(&worker, WORKER_UNTIL_WOKEN);
}

static void run(void *ctx)
{
	action_writer_add(ctx, &(struct action){ 0 }, on_compared, NULL);
}

void action_writer_follow(struct hqd *h)
{
	if (action_writer_is_idle())
		action_writer_add(h, &(struct action){ 0 }, on_followed, NULL);
}

void action_writer_start(struct hqd *h)
{
	worker_run_now(&worker, &h->workers);
}
