#include "store-agent/io/journal/journal_next.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/xalloc.h"
#include "store-agent/core/branch.h"
#include "store-agent/io/journal/journal_counter.h"
#include "store-agent/io/journal/journal_internal.h"
#include "wire.pb-c.h"

#define OF_MEMBERS "WHERE account IN (SELECT account FROM member JOIN account USING (account))"
#define UNREAD(what) TRIB__V1__UNREAD__UNREAD_##what

/* An account comes without value and debt, which stay with the old incarnation. */
static const struct table {
	const char *name;
	Trib__V1__Unread unread;
	const char *columns, *where;
} tables[] = {
	{ "lane", UNREAD(LANES), "*", "" },
	{ "staff_pin", UNREAD(STAFF_PINS), "*", "" },
	{ "draft", UNREAD(DRAFTS), "*", "" },
	{ "queued_order", UNREAD(QUEUED_ORDERS), "*", "" },
	{ "shift", UNREAD(SHIFTS), "*", "" },
	{ "shift_entry", UNREAD(SHIFTS), "*", "" },
	{ "shift_tender", UNREAD(SHIFTS), "*", "" },
	/* A paid payment becomes pending: it may have been used or voided since, which trib-crm knows. That of an
	 * online order is voided, because only sold orders come to the next incarnation (OD7). */
	{ "payment", UNREAD(DRAFTS),
	  JOURNAL_PAYMENT_FIELDS ", iif(lane = 10000, 2, iif(state = 1, 0, state)) AS state",
	  "WHERE state <= 2" },
	{ "ambiguous_txn", UNREAD(OTHER), "*", "" },
	{ "printer", UNREAD(OTHER), "*", "" },
	{ "slip", UNREAD(OTHER), "*", "" },
	{ "staff_event", UNREAD(OTHER), "*", "" },
	{ "refused_sale", UNREAD(OTHER), "*", "" },
	{ "code_use", UNREAD(OTHER), "*", "" },
	{ "uptime", UNREAD(OTHER), "*", "" },
	{ "first_count", UNREAD(OTHER), "sku, qty, ref, 0 AS moved_before", "" },
	{ "account", UNREAD(MEMBERS),
	  "account, type, tier, paid_tiers, status, 0 AS points_owed, home_store, pin_verifier, "
	  "has_member",
	  OF_MEMBERS },
	{ "card", UNREAD(MEMBERS), "*", OF_MEMBERS },
	{ "card_state", UNREAD(CARD_BLOCKS),
	  "card, account, " JOURNAL_CARD_STATE " AS state, no, masked", "" },
	{ "account_cards", UNREAD(MEMBERS), "*", OF_MEMBERS },
	/* HQ sends the others again. Of these it says which were forgotten after the image was taken. */
	{ "member", UNREAD(MEMBERS), "*",
	  "WHERE account IN (SELECT account FROM member_change JOIN account USING (account))" },
	{ "member_change", UNREAD(MEMBERS), "account, sealed", "" },
	/* See turn/formats.h and api/lanes.c. */
	{ "meta", UNREAD(OTHER), "*",
	  "WHERE name GLOB 'confirmed_*' OR name IN ('last_counter', 'board_starts')" },
};

_Static_assert(ONLINE_ORDER_LANE == 10000, "as the table has it");

/* Takes sql. NULL: the database is damaged. */
static sqlite3_stmt *prepare(sqlite3 *db, char *sql)
{
	sqlite3_stmt *st = NULL;

	(void)sqlite3_prepare_v2(db, xcheck(sql), -1, &st, NULL);
	sqlite3_free(sql);
	return st;
}

/* Prepare the query for a table's rows. After a rollback, `from` may have columns that `next` lacks. */
static sqlite3_stmt *select_rows(sqlite3 *from, const struct table *t, struct journal *next)
{
	sqlite3_stmt *all;
	sqlite3_str *sql;

	if (strcmp(t->columns, "*") != 0)
		return prepare(from, sqlite3_mprintf("SELECT %s FROM %s %s", t->columns, t->name,
						     t->where));
	all = xcheck(prepare(next->db, sqlite3_mprintf("SELECT * FROM %s", t->name)));
	sql = sqlite3_str_new(from);
	for (int i = 0; i < sqlite3_column_count(all); i++)
		sqlite3_str_appendf(sql, i == 0 ? "SELECT %s" : ", %s",
				    sqlite3_column_name(all, i));
	sqlite3_str_appendf(sql, " FROM %s %s", t->name, t->where);
	sqlite3_finalize(all);
	return prepare(from, sqlite3_str_finish(sql));
}

/* Each journal's connection locks its file, so one cannot attach the other. False: a row could not
 * be read. A full disk shows at the commit. */
static bool copy_table(sqlite3 *from, const struct table *t, struct journal *next)
{
	sqlite3_stmt *put, *get = select_rows(from, t, next);
	int n = sqlite3_column_count(get), step;
	sqlite3_str *sql;

	if (get == NULL)
		return false;
	sql = sqlite3_str_new(next->db);
	sqlite3_str_appendf(sql, "INSERT OR IGNORE INTO %s", t->name);
	for (int i = 0; i < n; i++)
		sqlite3_str_appendf(sql, i == 0 ? " (%s" : ", %s", sqlite3_column_name(get, i));
	for (int i = 0; i < n; i++)
		sqlite3_str_appendall(sql, i == 0 ? ") VALUES (?" : ", ?");
	sqlite3_str_appendall(sql, ")");
	put = xcheck(prepare(next->db, sqlite3_str_finish(sql)));
	while ((step = sqlite3_step(get)) == SQLITE_ROW) {
		for (int i = 0; i < n; i++) {
			if (sqlite3_bind_value(put, i + 1, sqlite3_column_value(get, i)) !=
			    SQLITE_OK)
				abort();
		}
		(void)!journal_write(next, put);
	}
	sqlite3_finalize(get);
	sqlite3_finalize(put);
	return step == SQLITE_DONE;
}

/* A scan ends at a damaged page, so a second one comes from the other end. */
static bool save_table(sqlite3 *from, const char *name, struct journal *to)
{
	struct table t = { .name = name, .columns = "*", .where = "" };

	if (copy_table(from, &t, to))
		return true;
	t.where = "ORDER BY rowid DESC";
	(void)copy_table(from, &t, to);
	t.where = "ORDER BY 1 DESC"; /* for a table WITHOUT ROWID */
	(void)copy_table(from, &t, to);
	return false;
}

uint32_t journal_save_tables(sqlite3 *from, struct journal *to)
{
	uint32_t unread = 0;

	for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]); i++)
		unread |= save_table(from, tables[i].name, to) ? 0 : tables[i].unread;
	(void)save_table(from, "day_seal", to); /* only to date the last entry; HQ has the seals */
	return unread;
}

static bool is_left_out(const struct journal *j, enum journal_state state, const struct table *t)
{
	bool is_unread = (j->loss.unread & t->unread) != 0;

	/* IC18 An older copy may have a lane that was revoked since, or a PIN that was changed. */
	if (t->unread == UNREAD(LANES) || t->unread == UNREAD(STAFF_PINS))
		return state == JOURNAL_OUTDATED || is_unread;
	if (t->unread == UNREAD(SHIFTS))
		return state != JOURNAL_ENDED || is_unread;
	/* An account that has lost its card's block or its need for a PIN must come from HQ again. */
	return (j->loss.unread & (UNREAD(MEMBERS) | UNREAD(CARD_BLOCKS))) != 0 &&
	       t->unread == UNREAD(MEMBERS) && strcmp(t->name, "member_change") != 0;
}

struct walk {
	struct journal *j, *next; /* without `next` it ends at the first entry that is kept */
	struct branch branch;
	uint64_t *seqs; /* the branch's, with space for all */
	uint8_t head[HEAD_BYTES]; /* of the last entry read */
	int err;
};

static int append(struct journal *j, const Trib__V1__Entry *e)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ENTRY_PUT);
	uint8_t bytes[ENTRY_MAX_BYTES];
	size_t len;

	if (entry_pack(e, bytes, sizeof(bytes), &len) < 0)
		return ERR_INVALID;
	chain_next(j->end.head, bytes, len, j->end.head);
	journal_bind_int(st, 1, (int64_t)++j->end.seq);
	journal_bind_blob(st, 2, bytes, len);
	journal_bind_blob(st, 3, j->end.head, HEAD_BYTES);
	return journal_write(j, st);
}

/* The entry gets a new hash, so this is the last chance to see that it was damaged. */
static bool on_entry(void *ctx, const struct position *at, const uint8_t *bytes, size_t len)
{
	struct walk *w = ctx;
	Trib__V1__LateOf late_of;
	Trib__V1__Entry *e;
	const char *why;

	if (w->j->is_salvaged && len == 0)
		return true;
	arena_reset(&w->j->arena);
	chain_next(w->head, bytes, len, w->head);
	w->err = entry_unpack(bytes, len, w->j->node, w->j->incarnation, at->seq, &w->j->arena, &e,
			      &why);
	/* In a salvaged journal, the head before may be lost. The pages' checksums were right. */
	if (!head_equal(w->head, at->head) && !w->j->is_salvaged)
		w->err = ERR_INVALID;
	if (w->err < 0 || !branch_keeps(e))
		return w->err == 0;
	w->branch.n++;
	if (w->next == NULL)
		return false;
	w->seqs[w->branch.n - 1] = at->seq;
	branch_rewrite(&w->branch, e, &late_of);
	w->err = append(w->next, e);
	return w->err == 0;
}

static int walk(struct walk *w, uint64_t common_seq)
{
	if (!journal_head_at(w->j, common_seq, w->head) && !w->j->is_salvaged)
		return ERR_INVALID;
	journal_each_entry(w->j, common_seq + 1, w->j->end.seq, on_entry, w);
	return w->err;
}

bool journal_has_branch(struct journal *j, uint64_t common_seq)
{
	struct walk w = { .j = j };

	return walk(&w, common_seq) < 0 || w.branch.n > 0;
}

int journal_fill_next(struct journal *j, enum journal_state state, uint64_t common_seq,
		      struct journal *next, uint32_t incarnation)
{
	uint64_t *seqs = calloc(j->end.seq - common_seq + 1, sizeof(*seqs));
	struct walk w = { .j = j, .next = next, .branch = { incarnation, 0, seqs }, .seqs = seqs };
	int r = seqs != NULL ? walk(&w, common_seq) : ERR_FULL;

	if (r == 0 && w.branch.n > 0) {
		Trib__V1__AmbiguousTxns printed = TRIB__V1__AMBIGUOUS_TXNS__INIT;

		printed.holder = -(int32_t)incarnation;
		printed.store = j->store;
		printed.incarnation = j->incarnation;
		printed.first_seq = seqs[0];
		printed.last_seq = seqs[w.branch.n - 1];
		r = journal_put_ambiguous(next, &printed);
	}
	free(seqs);
	for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]) && r == 0; i++) {
		if (!is_left_out(j, state, &tables[i]) && !copy_table(j->db, &tables[i], next))
			journal_die(j, "read");
	}
	if (r == 0)
		r = journal_inherit_shifts(next, j->incarnation);
	return r < 0 ? r : journal_commit(next);
}
