/* Admin API: moves a store to another region, and removes one that never had a host. Called by
 * gate.c. */
#include "common/io/log.h"
#include "hq/api/hosted.h"
#include "hq/api/stores/stores.h"
#include "hq/io/down/settings.h"
#include "hq/io/relays/relays.h"
#include "hq/io/relays/roster.h"
#include "hq/io/streams.h"
#include "hq/api/stores/store_move.sql.h"

struct change { /* the call's state */
	struct book_op op;
	enum hq_error conflict; /* why it was refused; HQ_ERROR_NONE: there is no such store */
};

/* The store's newest incarnation; NULL: it never had a host. */
static struct hq_stream *newest_incarnation(const struct call *c)
{
	return streams_find_newest(c->h, call_text(c, "store"));
}

/* For book_op.prepare: refuse the change, unless the conflict is HQ_ERROR_NONE. */
static int note_conflict(struct call *c, enum hq_error conflict)
{
	struct change *x = c->state;

	x->conflict = conflict;
	return conflict != HQ_ERROR_NONE ? ERR_STATE : 0;
}

/* False: the change has failed, and the request has been answered. */
static bool check_done(struct call *c, int err, const char *message)
{
	const struct change *x = c->state;

	if (x->conflict != HQ_ERROR_NONE)
		api_refuse(c->req, x->conflict);
	else if (err == ERR_STATE)
		call_refuse(c, CODE_NOT_FOUND, "store", NULL, NULL);
	else if (err < 0)
		api_reply_failed(c->req, err, message);
	return err == 0;
}

/* ---- move ---- */

static enum hq_error conflict_of_move(const struct call *c)
{
	int32_t region = (int32_t)call_int(c, "region");
	const struct hq_region *to = streams_find_region(c->h, region);
	size_t bytes = 0;

	if (hosted_has(c->h, call_text(c, "store")))
		return HQ_ERROR_STORE_IS_HOSTED;
	if (to == NULL || to->listen_endpoint[0] == '\0')
		return HQ_ERROR_TARGET_HAS_NO_RELAY;
	for (const struct hq_stream *s = newest_incarnation(c); s != NULL; s = s->older) {
		const struct hq_region *from = streams_find_region(c->h, s->region);

		if (!recovery_may_move_store(c->h->recovery, from != NULL && from->is_awaited))
			return HQ_ERROR_RELAY_UNREPORTED;
		if (s->is_active && relays_may_have_branch(s, to)) {
			c->h->up->on_relay_report(); /* repeats a comparison that has failed */
			return HQ_ERROR_TARGET_HAS_BRANCH;
		}
		/* Any host can return to the relay that it enrolled with. */
		if (s->is_active && region != s->first_region &&
		    (s->is_immovable || s->down_applied == 0))
			return HQ_ERROR_STORE_CANNOT_FOLLOW;
		if (s->region != region)
			bytes += s->certificate_len + ROSTER_ITEM_HEADER_BYTES;
	}
	return roster_has_room(c->h, region, bytes) ? HQ_ERROR_NONE : HQ_ERROR_TARGET_REGION_FULL;
}

static int prepare_move(struct book_op *op)
{
	return note_conflict(op->ctx, conflict_of_move(op->ctx));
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
	struct call *c = op->ctx;
	struct hq_stream *s = newest_incarnation(c);

	if (!check_done(c, err, message))
		return;
	c->h->roster_version++;
	if (s != NULL && s->region != call_int(c, "region"))
		move_incarnations(c->h, s, (int32_t)call_int(c, "region"));
	call_show_store(c);
}

void call_move_store(struct call *c)
{
	struct change *x = c->state = call_alloc(c, sizeof(*x));

	x->op = (struct book_op){ .prepare = prepare_move, .done = on_moved, .ctx = c };
	if (!api_add_statement(&x->op, STATEMENT(move_store), 1))
		return;
	x->op.statements[x->op.n_statements++] =
		(struct book_statement){ .sql = ROSTER_RAISE_VERSION, .want_rows = 1 };
	book_submit(c->h->book, &x->op);
}

/* ---- remove ---- */

static int prepare_removal(struct book_op *op)
{
	bool had_host = newest_incarnation(op->ctx) != NULL;

	return note_conflict(op->ctx, had_host ? HQ_ERROR_STORE_HAD_HOST : HQ_ERROR_NONE);
}

static void on_removed(struct book_op *op, int err, const char *message)
{
	struct call *c = op->ctx;

	if (!check_done(c, err, message))
		return;
	hosted_withdraw(c->h, call_text(c, "store"));
	log_event(LOG_LEVEL_NOTICE, "store_removed", "store=%s", call_text(c, "store"));
	call_reply(c, json_pack("{s:s, s:s}", "store", call_text(c, "store"), "state", "removed"));
}

void call_remove_store(struct call *c)
{
	struct change *x = c->state = call_alloc(c, sizeof(*x));

	x->op = (struct book_op){ .prepare = prepare_removal, .done = on_removed, .ctx = c };
	if (api_add_statement(&x->op, STATEMENT(remove_store), 1))
		book_submit(c->h->book, &x->op);
}
