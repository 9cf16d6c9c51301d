#include "hq/io/users/user_store.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/io/config/daemon_paths.h"
#include "common/io/config/data_dir.h"
#include "common/io/file.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/db/exception.h"
#include "hq/io/users/user_row.h"
#include "hq/io/users/user_store.sql.h"

#define COMPARE_S 60.
#define RETRY_S 5.

const char user_store_sql[] = "SELECT to_json(p) FROM trib.hq_user p";

static struct {
	struct hqd *h;
	void (*on_changed)(struct hqd *h);
	bool is_file_due; /* the file lacks something */
	struct user_change repair; /* has no edit() */
} saved; /* a process has one HQ */

/* All users as a new array, with `changed` (or NULL) in place of the user of that name. */
static json_t *rows_json(const struct node_keys *keys, const struct user *changed)
{
	json_t *rows = json_array();

	for (size_t i = 0; users_at(i) != NULL; i++) {
		if (changed == NULL || strcmp(users_at(i)->name, changed->name) != 0)
			(void)json_array_append_new(rows, user_row_create(keys, users_at(i)));
	}
	if (changed != NULL)
		(void)json_array_append_new(rows, user_row_create(keys, changed));
	return rows;
}

/* Takes value. The caller frees the text. */
static char *text_of(json_t *value)
{
	char *text = xcheck(json_dumps(value, JSON_COMPACT));

	json_decref(value);
	return text;
}

/* What the table has, unless somebody else has changed it. */
static char *expected_rows(void)
{
	return text_of(rows_json(&saved.h->keys, NULL));
}

/* ---- the file ---- */

static void write_file(void)
{
	char *text = text_of(json_pack("{s:o}", "users", rows_json(&saved.h->keys, NULL)));

	saved.is_file_due = file_write(saved.h->data_dir, USERS_FILE, text, strlen(text), 0600) < 0;
	if (saved.is_file_due)
		log_event(LOG_LEVEL_ERROR, "not_written", "file=%s", USERS_FILE);
	free(text);
}

/* NULL: it is missing or damaged. */
static json_t *read_file(const char *data_dir)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/" USERS_FILE, data_dir);
	return json_load_file(path, 0, NULL);
}

bool user_store_file_has(const char *data_dir, const char *name)
{
	json_t *file = read_file(data_dir), *rows = json_object_get(file, "users");
	bool is_found = false;

	for (size_t i = 0; i < json_array_size(rows); i++) {
		const json_t *other = json_object_get(json_array_get(rows, i), "name");

		is_found |= json_is_string(other) &&
			    strcasecmp(json_string_value(other), name) == 0;
	}
	json_decref(file);
	return is_found;
}

/* ---- loading ---- */

/* US1 */
static void take_row(const json_t *row)
{
	const struct user *known;
	struct user u;
	bool is_valid = user_row_read(&saved.h->keys, row, &u);

	known = users_named(u.name);
	if (is_valid && u.name[0] != '\0' && u.role_name[0] != '\0' &&
	    (known == NULL || known->version < u.version)) {
		users_put(&u);
		saved.is_file_due = true;
	}
}

static void take_file(void)
{
	json_t *file, *rows;

	if (!data_dir_has(saved.h->data_dir, USERS_FILE)) {
		saved.is_file_due = true;
		return;
	}
	file = read_file(saved.h->data_dir);
	rows = json_object_get(file, "users");
	for (size_t i = 0; i < json_array_size(rows); i++)
		take_row(json_array_get(rows, i));
	saved.is_file_due = rows == NULL;
	if (rows == NULL)
		log_event(LOG_LEVEL_ERROR, "users_file_damaged",
			  "file=%s hint=\"HQ takes the valid rows of the database\"", USERS_FILE);
	json_decref(file);
}

void user_store_load(struct hqd *h, const PGresult *rows)
{
	if (saved.h == NULL) {
		saved.h = h;
		take_file();
	}
	for (int i = 0; i < PQntuples(rows); i++) {
		json_t *row = json_loads(pg_text(rows, i, 0), 0, NULL);

		take_row(row);
		json_decref(row);
	}
	if (saved.is_file_due)
		write_file();
}

/* ---- changing ---- */

static bool edit_copy(struct user_change *c)
{
	const struct user *before = users_named(c->name);
	struct user *u = &c->after;
	int64_t now_ms = hq_wall_ms();

	if (before != NULL) {
		*u = *before;
	} else {
		memset(u, 0, sizeof(*u));
		strcpy(u->name, c->name);
	}
	if (!c->edit(c->ctx, u))
		return false;
	/* With the time in it, a change is also newer than one that this HQ has never seen. */
	u->version = u->version < now_ms ? now_ms : u->version + 1;
	return true;
}

static void add_statement(struct book_op *op, const char *sql, const char *value)
{
	op->statements[op->n_statements++] = (struct book_statement){
		.sql = sql, .n_params = 1, .values = { value }, .want_rows = -1
	};
}

static int prepare(struct book_op *op)
{
	struct user_change *c = op->ctx;

	c->is_refused = c->edit != NULL && !edit_copy(c);
	if (c->is_refused)
		return ERR_STATE;
	c->rows_before = expected_rows();
	c->rows_after = text_of(rows_json(&saved.h->keys, c->edit != NULL ? &c->after : NULL));
	add_statement(op, report_users_sql, c->rows_before);
	add_statement(op, report_credentials_sql, c->rows_after);
	add_statement(op, delete_other_users_sql, c->rows_after);
	add_statement(op, write_users_sql, c->rows_after);
	if (c->exception != NULL)
		op->statements[op->n_statements++] =
			(struct book_statement){ .sql = report_change_sql,
						 .n_params = 2,
						 .values = { c->exception, c->after.name },
						 .want_rows = 1 };
	return 0;
}

static void on_rows(struct book_op *op, const PGresult *rows)
{
	struct log_value v;

	(void)op;
	if (PQntuples(rows) > 0) /* only report_users returns a row */
		log_event(LOG_LEVEL_CRITICAL, "users_differ", "users=%s",
			  log_quote(&v, pg_text(rows, 0, 0)));
}

static void on_written(struct book_op *op, int err, const char *message)
{
	struct user_change *c = op->ctx;
	const struct user *now = users_named(c->name);

	free(c->rows_before);
	free(c->rows_after);
	if (err == 0) {
		if (c->edit != NULL)
			users_put(&c->after);
		write_file();
	} else if (err == ERR_IO && now != NULL && now->version == c->after.version) {
		err = 0; /* the state that was read again shows the commit */
	}
	if (err == 0)
		saved.on_changed(saved.h);
	c->done(c->ctx, err, message);
}

void user_store_change(struct user_change *c)
{
	c->op = (struct book_op){
		.prepare = prepare, .on_rows = on_rows, .done = on_written, .ctx = c
	};
	c->rows_before = c->rows_after = NULL;
	book_submit(saved.h->book, &c->op);
}

/* ---- comparing ---- */

static void compare(void *ctx);
static struct worker worker = { .run = compare };

static void on_repaired(void *ctx, int err, const char *message)
{
	struct log_value v;

	(void)ctx;
	if (err == 0) {
		worker_done(&worker, COMPARE_S);
		return;
	}
	log_event(LOG_LEVEL_ERROR, "users_not_written", "why=%s", log_quote(&v, message));
	if (err == ERR_INVALID) /* the rollback has also undone the exception */
		exception_open(saved.h, "users_differ", 0, "{}");
	worker_fail(&worker, err == ERR_INVALID ? COMPARE_S : RETRY_S);
}

/* A change may have been committed during the query. So only the writer's own comparison counts. */
static void on_compared(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)message;
	if (err != 0 || saved.h->is_stopping) {
		worker_fail(&worker, COMPARE_S);
	} else if (PQntuples(rows) > 0) {
		saved.repair.done = on_repaired;
		user_store_change(&saved.repair);
	} else {
		worker_done(&worker, COMPARE_S);
	}
}

static void compare(void *ctx)
{
	char *known = expected_rows();

	(void)ctx;
	if (saved.is_file_due)
		write_file();
	db_query(saved.h->db, compare_users_sql, 1, (const char *const[]){ known }, on_compared,
		 NULL);
	free(known);
}

void user_store_start(struct hqd *h, void (*on_changed)(struct hqd *h))
{
	saved.on_changed = on_changed;
	worker_wake(&worker, &h->workers, 0.);
}
