/* Checks one store's down logs: chain, signatures and grants. Called by check.c. */
#include <inttypes.h>
#include <string.h>

#include "down.pb-c.h"
#include "hq/io/check/check_run.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/check/check_down.sql.h"

static void check_message(struct check_run *c, const struct check_incarnation *i, uint64_t seq,
			  const void *bytes, size_t len)
{
	Trib__V1__DownMessage *m;

	arena_reset(&c->arena);
	m = trib__v1__down_message__unpack(&c->arena.allocator, len, bytes);
	if (m != NULL && m->node == i->store && m->incarnation == i->incarnation && m->seq == seq) {
		if (!refold_sent(&c->refold, m))
			check_differ(c, "grant", "as HQ's journal has it", "another one",
				     "store %s, incarnation %u, down message %" PRIu64,
				     check_code(c, i->store), i->incarnation, seq);
		return;
	}
	check_differ(c, "down_log", "the message with this number",
		     m == NULL ? "no message" : "a message with another number",
		     "store %s, incarnation %u, down message %" PRIu64, check_code(c, i->store),
		     i->incarnation, seq);
}

static void check_row(struct check_run *c, struct check_walk *w, const struct check_incarnation *i,
		      const struct pgcursor *rows)
{
	uint64_t seq = (uint64_t)pgc_int(rows, MESSAGES_SEQ);
	size_t len, head_len, signed_len;
	const void *bytes = pgc_bytes(rows, MESSAGES_BYTES, &len),
		   *head = pgc_bytes(rows, MESSAGES_HEAD, &head_len);
	const void *signed_head = pgc_bytes(rows, MESSAGES_SIGNED, &signed_len);
	bool ends_row = pgc_int(rows, MESSAGES_ENDS_ROW) != 0;

	if (c->skips_proven && seq <= i->proven.down.seq)
		return; /* its packed row has newer messages, too */
	check_walk_item(c, w, "down_log", i, seq, bytes, len, ends_row ? head : NULL, head_len);
	if (ends_row)
		check_walk_signed(c, w, "down_log", i, TRIB__V1__DIRECTION__DOWN, c->hq_key,
				  signed_head, signed_len);
	if (check_walk_is_proven(c, w, &i->proven.down))
		return;
	if (pgc_int(rows, MESSAGES_IS_UNBOOKED) == 0) /* B60 */
		check_message(c, i, seq, bytes, len);
}

void check_down(struct check_run *c, const struct check_store *s)
{
	struct sqltext beyond = { 0 };
	bool is_read = check_beyond(c, s->store, true, "last_seq", 0, &beyond), has_row;
	struct pgcursor rows;

	if (is_read)
		pgcursor_open(&rows, c->conn, "down", messages_sql, s->store, beyond.data);
	sqltext_finish(&beyond);
	has_row = is_read && pgcursor_next(&rows);
	for (size_t k = check_first_incarnation(c, s->store);
	     k < c->n_incarnations && c->incarnations[k].store == s->store; k++) {
		const struct check_incarnation *i = &c->incarnations[k];
		struct check_walk w;

		check_walk_begin(c, &w, i->down_seed, &i->proven.down);
		for (; has_row && pgc_int(&rows, MESSAGES_INCARNATION) == i->incarnation;
		     has_row = pgcursor_next(&rows))
			check_row(c, &w, i, &rows);
		check_walk_end(c, &w, "down_log", i, &i->down);
	}
	for (; has_row; has_row = pgcursor_next(&rows))
		check_differ(c, "down_log", "nothing", "a message",
			     "store %s, incarnation %" PRId64 ", down message %" PRId64, s->code,
			     pgc_int(&rows, MESSAGES_INCARNATION), pgc_int(&rows, MESSAGES_SEQ));
	if (is_read)
		pgcursor_close(&rows);
}
