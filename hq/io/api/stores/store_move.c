/* Admin API: moves a store to another region, and removes one that never had a host. Called by
 * gate.c. */
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/api/routes.h"
#include "hq/io/down/settings.h"
#include "hq/io/relays/relays.h"
#include "hq/io/relays/roster.h"
#include "hq/io/streams.h"
#include "hq/io/api/stores/store_move.sql.h"

struct change {
	struct book_op op;
	struct hqd *h;
	struct http_request *req;
	struct http_match match; /* the path: its first part is the store's code */
	int32_t region;
	struct sqltext region_text, reason;
	enum hq_error conflict; /* why it was refused; HQ_ERROR_NONE: there is no such store */
};

/* The store's newest incarnation; NULL: it never had a host. */
static struct hq_stream *newest_incarnation(const struct change *c)
{
	return streams_find_newest(c->h, c->match.arg[0]);
}

/* $1 is the store's code, $2 the reason, $3 the region. */
static void add(struct change *c, const char *sql, int n_params)
{
	c->op.statements[c->op.n_statements++] = (struct book_statement){
		.sql = sql,
		.n_params = n_params,
		.values = { c->match.arg[0], c->reason.data, c->region_text.data },
		.want_rows = 1,
	};
}

static void finish(struct change *c, int err, const char *message)
{
	if (c->conflict != HQ_ERROR_NONE)
		api_refuse(c->req, c->conflict);
	else if (err == ERR_STATE)
		api_reply_error(c->req, CODE_NOT_FOUND, "store", NULL);
	else if (err < 0)
		api_reply_failed(c->req, err, message);
	sqltext_finish(&c->region_text);
	sqltext_finish(&c->reason);
	free(c);
}

/* ---- move ---- */

static enum hq_error conflict_of_move(const struct change *c)
{
	const struct hq_region *to = streams_find_region(c->h, c->region);
	size_t bytes = 0;

	if (to == NULL || to->listen_endpoint[0] == '\0')
		return HQ_ERROR_TARGET_HAS_NO_RELAY;
	for (const struct hq_stream *s = newest_incarnation(c); s != NULL; s = s->older) {
		/* Any host can return to the relay that it enrolled with. */
		if (s->is_active && c->region != s->first_region &&
		    (s->is_immovable || s->down_applied == 0))
			return HQ_ERROR_STORE_CANNOT_FOLLOW;
		if (s->region != c->region)
			bytes += s->certificate_len + ROSTER_ITEM_HEADER_BYTES;
	}
	return roster_has_room(c->h, c->region, bytes) ? HQ_ERROR_NONE :
							 HQ_ERROR_TARGET_REGION_FULL;
}

static int prepare_move(struct book_op *op)
{
	struct change *c = op->ctx;

	c->conflict = conflict_of_move(c);
	op->n_statements = 0;
	add(c, move_store_sql, 3);
	add(c, ROSTER_RAISE_VERSION, 0);
	return c->conflict != HQ_ERROR_NONE ? ERR_STATE : 0;
}

static void move_incarnations(struct hqd *h, struct hq_stream *newest, int32_t to)
{
	int32_t from = newest->region;

	log_event(LOG_LEVEL_NOTICE, "store_moved", "store=%s from=%d to=%d", newest->code, from,
		  to);
	for (struct hq_stream *s = newest; s != NULL; s = s->older)
		relays_move_stream(h, s, to);
	relays_roster_changed(h, to);
	relays_roster_changed(h, from);
	settings_changed(h, newest->code);
}

static void on_moved(struct book_op *op, int err, const char *message)
{
	struct change *c = op->ctx;
	struct hq_stream *s = newest_incarnation(c);

	if (err == 0) {
		c->h->roster_version++;
		if (s != NULL && s->region != c->region)
			move_incarnations(c->h, s, c->region);
		api_show_store(c->h, c->req, &c->match);
	}
	finish(c, err, message);
}

/* ---- remove ---- */

static int prepare_removal(struct book_op *op)
{
	struct change *c = op->ctx;

	c->conflict = newest_incarnation(c) != NULL ? HQ_ERROR_STORE_HAD_HOST : HQ_ERROR_NONE;
	op->n_statements = 0;
	add(c, remove_store_sql, 2);
	return c->conflict != HQ_ERROR_NONE ? ERR_STATE : 0;
}

static void on_removed(struct book_op *op, int err, const char *message)
{
	struct change *c = op->ctx;

	if (err == 0) {
		log_event(LOG_LEVEL_NOTICE, "store_removed", "store=%s", c->match.arg[0]);
		api_reply(c->req, 200,
			  json_pack("{s:s, s:s}", "store", c->match.arg[0], "state", "removed"));
	}
	finish(c, err, message);
}

/* ---- requests ---- */

static void submit(struct hqd *h, struct http_request *req, const struct http_match *m,
		   bool is_move)
{
	struct change *c = xcalloc(1, sizeof(*c));
	const char *text, *reason;
	struct json_body b;
	size_t len;

	*c = (struct change){ .h = h, .req = req, .match = *m, .op.ctx = c };
	c->op.prepare = is_move ? prepare_move : prepare_removal;
	c->op.done = is_move ? on_moved : on_removed;
	text = http_body(req, &len);
	body_init(&b, text, len);
	if (is_move)
		c->region = (int32_t)body_int(&b.top, "region", BODY_REQUIRED, 1, INT32_MAX, 0);
	reason = api_body_reason(&b);
	if (body_result(&b) != CODE_OK) {
		api_reply_error(req, b.code, b.param, body_facts(&b));
		free(c);
	} else if (!store_code_is_valid(m->arg[0])) {
		finish(c, ERR_STATE, NULL);
	} else {
		sqltext_add(&c->reason, reason);
		sqltext_addf(&c->region_text, "%d", c->region);
		book_submit(h->book, &c->op);
	}
	body_finish(&b);
}

void api_move_store(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	submit(h, req, m, true);
}

void api_remove_store(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	submit(h, req, m, false);
}
