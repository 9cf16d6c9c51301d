#include "relay/io/spool/spool_copy.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/io/xalloc.h"
#include "relay/io/spool/spool_sql.h"

/* The copy is made in this subfolder. Backups leave out all that begins with the spool's name. */
#define WORK_DIR SPOOL_FILE "-next"

struct spool_copy {
	struct spool *from; /* borrowed */
	struct spool *to; /* owned; NULL once it is complete */
	const char *dir; /* borrowed */
	struct stream_copy {
		struct spool_stream st; /* as far as it is copied */
		struct position end; /* where it ended when the copy began */
	} *streams; /* owned */
	size_t n_streams, n_done;
};

static const char *path_of(const char *dir, const char *name, char ret[PATH_MAX])
{
	snprintf(ret, PATH_MAX, "%s/%s", dir, name);
	return ret;
}

static void remove_work(const char *dir)
{
	static const char *const names[] = { WORK_DIR "/" SPOOL_FILE,
					     WORK_DIR "/" SPOOL_FILE "-wal",
					     WORK_DIR "/" SPOOL_FILE "-journal", WORK_DIR };
	char path[PATH_MAX];

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		(void)remove(path_of(dir, names[i], path));
}

/* Write each row of `get` into the copy by the statement `put`, whose parameters are its columns. */
static void copy_rows(struct spool_copy *c, enum spool_statement get, enum spool_statement put)
{
	sqlite3_stmt *from = spool_statement(c->from, get), *to;

	while (spool_has_row(c->from, from) && (to = spool_write(c->to, put)) != NULL) {
		for (int i = 0; i < sqlite3_column_count(from); i++)
			sqlite3_bind_value(to, i + 1, sqlite3_column_value(from, i));
		spool_run_write(c->to, to);
	}
	sqlite3_reset(from);
}

static int by_incarnation(const void *a, const void *b)
{
	const struct spool_cut *x = a, *y = b;
	int64_t order = x->node != y->node ? (int64_t)x->node - y->node :
					     (int64_t)x->incarnation - y->incarnation;

	return (order > 0) - (order < 0);
}

/* Add the stream in the row of SQL_STREAMS, still without its items. `cuts` are sorted. */
static void add_stream(struct spool_copy *c, sqlite3_stmt *row, const struct spool_cut *cuts,
		       size_t n_cuts)
{
	const struct spool_cut key = { .node = sqlite3_column_int(row, 0),
				       .incarnation = (uint32_t)sqlite3_column_int(row, 1) };
	const struct spool_cut *cut = bsearch(&key, cuts, n_cuts, sizeof(key), by_incarnation);
	bool is_down = sqlite3_column_int(row, 2) != 0;
	int direction = is_down ? TRIB__V1__DIRECTION__DOWN : TRIB__V1__DIRECTION__UP;
	struct position base = { .seq = cut == NULL ? 0 : is_down ? cut->down_seq : cut->up_seq };
	struct stream_copy *s = &c->streams[c->n_streams++];
	struct spool_stream st;

	spool_stream_load(c->from, direction, key.node, key.incarnation, base.head, &st);
	if (base.seq > st.end.seq)
		base = st.end;
	else if (spool_head(c->from, &st, base.seq, base.head) < 0)
		base = st.base;
	spool_stream_load(c->to, direction, key.node, key.incarnation, base.head, &s->st);
	spool_rebase(c->to, &s->st, &base, 0);
	if (st.is_forked)
		spool_mark_forked(c->to, &s->st);
	s->end = st.end;
}

static void add_streams(struct spool_copy *c, const struct spool_cut *cuts, size_t n_cuts)
{
	struct spool_cut *sorted = xcalloc(n_cuts + 1, sizeof(*sorted));
	sqlite3_stmt *q = spool_statement(c->from, SQL_STREAMS);

	for (size_t i = 0; i < n_cuts; i++)
		sorted[i] = cuts[i];
	qsort(sorted, n_cuts, sizeof(*sorted), by_incarnation);
	while (spool_has_row(c->from, q)) {
		c->streams = xreallocarray(c->streams, c->n_streams + 1, sizeof(*c->streams));
		add_stream(c, q, sorted, n_cuts);
	}
	sqlite3_reset(q);
	free(sorted);
}

int spool_copy_create(struct spool *from, const char *dir, const struct spool_cut *cuts,
		      size_t n_cuts, struct spool_copy **ret, char *why)
{
	struct spool_copy *c = xmalloc(sizeof(*c));
	char work[PATH_MAX];
	int r;

	*c = (struct spool_copy){ .from = from, .dir = dir };
	remove_work(dir);
	(void)mkdir(path_of(dir, WORK_DIR, work), 0700); /* or the next line says why not */
	r = spool_open(work, false, &c->to, why);
	if (r < 0) {
		spool_copy_destroy(c);
		return r;
	}
	copy_rows(c, SQL_CERTIFICATES, SQL_ADD_STORE);
	copy_rows(c, SQL_ALL_BOOKED, SQL_KEEP_BOOKED);
	copy_rows(c, SQL_ROSTER_ROW, SQL_KEEP_ROSTER);
	add_streams(c, cuts, n_cuts);
	*ret = c;
	return 0;
}

/* Copy at most `max` items of the stream. Returns how many. The hash chain shows whether they are
 * still those of the copy's moment. */
static size_t copy_items(struct spool_copy *c, struct stream_copy *s, size_t max)
{
	sqlite3_stmt *q = spool_statement(c->from, SQL_READ);
	size_t n = 0;

	sqlite3_bind_int64(q, 1, s->st.no);
	sqlite3_bind_int64(q, 2, (int64_t)s->st.end.seq + 1);
	for (; n < max && s->st.end.seq < s->end.seq && spool_has_row(c->from, q); n++) {
		ProtobufCBinaryData item = { .data = (uint8_t *)(uintptr_t)sqlite3_column_blob(q,
											       1),
					     .len = (size_t)sqlite3_column_bytes(q, 1) };
		const struct sync_batch b = { .first_seq = s->st.end.seq + 1,
					      .n = 1,
					      .items = &item };
		const void *signed_head = sqlite3_column_blob(q, 2);

		spool_append(c->to, &s->st, &b, 0, signed_head, (size_t)sqlite3_column_bytes(q, 2));
	}
	sqlite3_reset(q);
	return n;
}

static int complete(struct spool_copy *c)
{
	char made[PATH_MAX], path[PATH_MAX];
	int r = spool_commit(c->to);

	if (r < 0)
		return r;
	if (sqlite3_wal_checkpoint_v2(c->to->db, NULL, SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL) !=
	    SQLITE_OK)
		return sqlite3_errcode(c->to->db) == SQLITE_FULL ? ERR_FULL : ERR_IO;
	spool_close(c->to);
	c->to = NULL;
	r = rename(path_of(c->dir, WORK_DIR "/" SPOOL_FILE, made),
		   path_of(c->dir, SPOOL_COPY_FILE, path));
	return r == 0 ? 0 : ERR_IO;
}

int spool_copy_step(struct spool_copy *c)
{
	size_t left = SPOOL_COPY_STEP_ITEMS;

	for (; c->n_done < c->n_streams; c->n_done++) {
		struct stream_copy *s = &c->streams[c->n_done];

		left -= copy_items(c, s, left);
		if (c->to->is_full)
			return ERR_FULL;
		if (left == 0)
			return ERR_AGAIN;
		if (!head_equal(s->st.end.head, s->end.head))
			return ERR_STATE;
	}
	return complete(c);
}

void spool_copy_destroy(struct spool_copy *c)
{
	if (c == NULL)
		return;
	spool_close(c->to);
	remove_work(c->dir);
	free(c->streams);
	free(c);
}
