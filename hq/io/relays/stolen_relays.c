#include "hq/io/relays/stolen_relays.h"

#include <jansson.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/file.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/users/user_store.h"

#define FILE_NAME "stolen-relays"
#define SAVE_SQL "UPDATE trib.chain SET stolen_relays = stolen_relays || $1::jsonb"

/* Each set is an object whose keys are the relays' user ids. A process has one HQ. */
static struct {
	json_t *refused;
	json_t *saved; /* those of them for which everything is done */
	size_t n_in_file, n_in_books;
} stolen;

struct saving {
	struct book_op op;
	struct user_change change;
	struct hqd *h;
	int32_t region;
	json_t *ids;
	char *ids_text;
	void (*done)(void *ctx, int err, const char *message); /* or NULL */
	void *ctx;
};

/* Add these to the saved keys. If the file cannot be written, the next load of the books tries again. */
static void keep(const struct hqd *h, json_t *ids)
{
	char *text;

	(void)json_object_update(stolen.refused, ids);
	(void)json_object_update(stolen.saved, ids);
	if (json_object_size(stolen.saved) == stolen.n_in_file)
		return;
	text = xcheck(json_dumps(stolen.saved, 0));
	if (file_write(h->data_dir, FILE_NAME, text, strlen(text), 0600) == 0)
		stolen.n_in_file = json_object_size(stolen.saved);
	else
		log_event(LOG_LEVEL_ERROR, "not_written", "file=%s", FILE_NAME);
	free(text);
}

static void read_file(const struct hqd *h)
{
	char path[PATH_MAX];
	json_t *ids;

	snprintf(path, sizeof(path), "%s/" FILE_NAME, h->data_dir);
	ids = json_load_file(path, 0, NULL);
	stolen.refused = xcheck(json_object());
	stolen.saved = xcheck(json_object());
	stolen.n_in_file = json_object_size(ids);
	keep(h, ids);
	json_decref(ids);
}

void stolen_relays_load(const struct hqd *h, const char *of_books)
{
	json_t *ids = json_loads(of_books, 0, NULL);

	if (stolen.saved == NULL)
		read_file(h);
	stolen.n_in_books = json_object_size(ids);
	keep(h, ids);
	json_decref(ids);
}

bool stolen_relays_has(const char *user_id)
{
	return json_object_get(stolen.refused, user_id) != NULL;
}

/* ---- saving ---- */

static void finish(struct saving *x, int err, const char *message)
{
	if (err == 0)
		keep(x->h, x->ids);
	if (x->done != NULL)
		x->done(x->ctx, err, message);
	json_decref(x->ids);
	free(x->ids_text);
	free(x);
}

static void on_saved(struct book_op *op, int err, const char *message)
{
	finish(op->ctx, err, message);
}

static void save(struct saving *x)
{
	x->ids_text = xcheck(json_dumps(x->ids, 0));
	x->op = (struct book_op){
		.done = on_saved,
		.ctx = x,
		.n_statements = 1,
		.statements = { { .sql = SAVE_SQL,
				  .n_params = 1,
				  .values = { x->ids_text },
				  .want_rows = 1 } },
	};
	book_submit(x->h->book, &x->op);
}

void stolen_relays_start(struct hqd *h)
{
	struct saving *x;

	if (stolen.n_in_books == json_object_size(stolen.saved))
		return;
	x = xmalloc(sizeof(*x));
	*x = (struct saving){ .h = h, .ids = xcheck(json_copy(stolen.saved)) };
	save(x);
}

/* ---- a theft ---- */

/* The thief may have guessed the password, and made a token or a second factor with it. */
static bool end_credentials(void *ctx, struct user *u)
{
	(void)ctx;
	users_clear_credentials(u);
	return true;
}

/* End the credentials of the next manager who has a password. After the last one, save the keys. */
static void go_on(void *ctx, int err, const char *message)
{
	struct saving *x = ctx;

	if (err != 0) {
		finish(x, err, message);
		return;
	}
	for (size_t i = 0; users_at(i) != NULL; i++) {
		const struct user *u = users_at(i);

		if (u->verifier[0] == '\0' || !users_is_manager_of(u, x->region))
			continue;
		x->change =
			(struct user_change){ .edit = end_credentials, .done = go_on, .ctx = x };
		strcpy(x->change.name, u->name);
		user_store_change(&x->change);
		return;
	}
	save(x);
}

void stolen_relays_add(struct hqd *h, int32_t region,
		       void (*done)(void *ctx, int err, const char *message), void *ctx)
{
	struct saving *x = xmalloc(sizeof(*x));

	*x = (struct saving){
		.h = h, .region = region, .ids = xcheck(json_object()), .done = done, .ctx = ctx
	};
	for (struct hq_region *r = h->relays; r != NULL; r = r->next) {
		if (r->region != region || json_object_get(stolen.saved, r->user_id) != NULL)
			continue;
		(void)json_object_set(x->ids, r->user_id, json_true());
		r->is_up = false;
		r->connection = 0;
	}
	if (json_object_size(x->ids) == 0) {
		finish(x, 0, NULL);
		return;
	}
	(void)json_object_update(stolen.refused, x->ids);
	log_event(LOG_LEVEL_WARNING, "relay_stolen", "region=%d", region);
	go_on(x, 0, NULL);
}
