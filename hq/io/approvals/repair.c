/* Books quarantined entries, each in a transaction of its own. Called by exceptions.c.
 *
 *   read the first one ──> ingest_repair() ──> one op: HQ's entry `repaired`, the entry's sums
 *     ^    └── none ──> end <── it still fails ──┴──┤
 *     └─────────────────────────────────────────────┘ booked
 *
 * Other entries are booked in between. Those of the same incarnation and account go into quarantine
 * behind the others, until none is left there. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/fault.h"
#include "common/io/xalloc.h"
#include "hq/core/ingest_repair.h"
#include "hq/io/db/rule_rows.h"
#include "hq/io/down/own_entries.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/incarnations/incarnations.h"
#include "hq/io/approvals/exceptions.h"
#include "hq/io/relays/relays.h"
#include "hq/io/streams.h"
#include "hq/io/approvals/repair.sql.h"

#define ARENA_BYTES (8u << 20) /* one entry of 64 KiB unpacks to at most 72 times that */

struct repair {
	const struct proposal *p;
	uint32_t ledger_account;
	PGresult *row; /* of the entry at hand; owned */
	struct ingest_repair entry; /* owns its bytes and lots */
	Trib__V1__WriteOff write_off;
	struct book_late late;
};

/* ---- an entry, as it was read ---- */

static void read_books(const char *text, struct write_off_books *ret)
{
	size_t room = strlen(text) / 14 + 1; /* a lot is seven numbers, and a space before each */
	struct write_off_lot *lots = xcalloc(room, sizeof(*lots));
	char *numbers;

	ret->lots = lots;
	ret->points_owed = strtoll(text, &numbers, 10);
	ret->may_inherit_debt = strtol(numbers, &numbers, 10) != 0;
	while (*numbers != '\0' && ret->n_lots < room) {
		struct write_off_lot *l = &lots[ret->n_lots++];
		int64_t *pairs[] = { l->here, l->all, l->issued };

		l->lot = strtoll(numbers, &numbers, 10);
		for (size_t i = 0; i < 6; i++)
			pairs[i / 2][i % 2] = strtoll(numbers, &numbers, 10);
	}
}

static void entry_init(struct ingest_repair *x, const PGresult *r)
{
	uint8_t *bytes = NULL;

	*x = (struct ingest_repair){ .had_wrong_rules = strcmp(pg_text(r, 0, NEXT_REASON),
							       "wrong_rules") == 0 };
	x->row.store = (int32_t)pg_int(r, 0, NEXT_STORE);
	x->row.incarnation = (uint32_t)pg_int(r, 0, NEXT_INCARNATION);
	x->row.seq = (uint64_t)pg_int(r, 0, NEXT_SEQ);
	if (pg_bytes_dup(r, 0, NEXT_BYTES, &bytes, &x->row.len) == 0)
		x->row.bytes = bytes;
	read_books(PQgetvalue(r, 0, NEXT_HELD), &x->books);
}

static void entry_finish(struct ingest_repair *x)
{
	free((void *)(uintptr_t)x->row.bytes);
	free((void *)(uintptr_t)x->books.lots);
}

static json_t *lacks_json(const Trib__V1__WriteOff *w)
{
	json_int_t principal = 0, bonus = 0, points = 0;

	for (size_t i = 0; i < w->n_lacks; i++) {
		if (w->lacks[i]->unit == TRIB__V1__UNIT__UNIT_POINTS)
			points += w->lacks[i]->principal;
		else if (w->lacks[i]->unit == TRIB__V1__UNIT__UNIT_VALUE)
			principal += w->lacks[i]->principal;
		bonus += w->lacks[i]->bonus;
	}
	return json_pack("{s:I, s:I, s:I}", "principal", principal, "bonus", bonus, "points",
			 points);
}

/* NULL: the entry cannot be read. Otherwise *ret_amount is its amount. */
static json_t *lacks_of(const struct ingest_repair *x, int64_t *ret_amount)
{
	static struct fold fold;
	Trib__V1__WriteOff w = TRIB__V1__WRITE_OFF__INIT;
	void *memory = malloc(ARENA_BYTES);
	json_t *lacks = NULL;
	Trib__V1__Entry *e;
	const char *why;
	struct arena a;

	if (memory == NULL)
		return NULL;
	arena_init(&a, memory, ARENA_BYTES);
	if (entry_unpack(x->row.bytes, x->row.len, x->row.store, x->row.incarnation, x->row.seq, &a,
			 &e, &why) == 0 &&
	    fold_entry(e, &fold, &why) == 0 && write_off_decide(e, &x->books, &a, &w) == 0) {
		lacks = lacks_json(&w);
		*ret_amount = entry_amount(e);
	}
	free(memory);
	return lacks;
}

json_t *repair_lacks(const PGresult *rows)
{
	struct ingest_repair x;
	int64_t amount;
	json_t *lacks;

	if (pg_null(rows, 0, NEXT_HELD))
		return NULL;
	entry_init(&x, rows);
	lacks = lacks_of(&x, &amount);
	entry_finish(&x);
	return lacks;
}

json_t *repair_preview(json_t *unbooked, int64_t *ret_amount)
{
	struct ingest_repair x = { 0 };
	json_int_t store, incarnation, seq;
	const char *hex, *held;
	json_t *lacks = NULL;
	uint8_t *bytes;

	if (json_unpack(unbooked, "{s:I, s:I, s:I, s:s, s:s}", "store", &store, "incarnation",
			&incarnation, "seq", &seq, "bytes", &hex, "held", &held) != 0)
		return NULL;
	x.row.store = (int32_t)store;
	x.row.incarnation = (uint32_t)incarnation;
	x.row.seq = (uint64_t)seq;
	x.row.bytes = bytes = malloc(strlen(hex) / 2 + 1);
	read_books(held, &x.books);
	if (bytes != NULL &&
	    sodium_hex2bin(bytes, strlen(hex) / 2, hex, strlen(hex), NULL, &x.row.len, NULL) == 0)
		lacks = lacks_of(&x, ret_amount);
	entry_finish(&x);
	return lacks;
}

/* ---- the end ---- */

static void destroy(struct repair *x)
{
	entry_finish(&x->entry);
	PQclear(x->row);
	free(x);
}

/* reason: why the entry at hand stays in quarantine; NULL: none is left. */
static void end(struct repair *x, const char *reason, const char *detail)
{
	const char *failed = reason != NULL ? pg_text(x->row, 0, NEXT_EXCEPTION) : NULL;

	db_query(x->p->h->decisions, outcome_sql, 4,
		 (const char *const[]){ x->p->id, failed, reason, detail }, proposals_carried_out,
		 NULL);
	destroy(x);
}

static void put_off(struct repair *x, int err, const char *message)
{
	destroy(x);
	proposals_carried_out(NULL, err, NULL, message);
}

/* ---- one transaction ---- */

static int add_own_entry(struct repair *x, struct own_entries *own)
{
	Trib__V1__Repaired body = TRIB__V1__REPAIRED__INIT;
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	uint8_t account[ACCOUNT_ID_BYTES];

	body.node = x->entry.row.store;
	body.incarnation = x->entry.row.incarnation;
	body.seq = x->entry.row.seq;
	body.after_seq = ingest_stream_at(x->p->h->ingest, x->entry.stream)->booked.seq;
	body.proposal = strtoull(x->p->id, NULL, 10);
	body.proposed_by = (char *)(uintptr_t)x->p->proposed_by;
	body.approved_by = (char *)(uintptr_t)x->p->approved_by;
	body.reason = (char *)(uintptr_t)x->p->reason;
	body.write_off = x->entry.write_off;
	e.has_account = pg_uuid(x->row, 0, NEXT_ACCOUNT, account) == 0;
	e.account = (ProtobufCBinaryData){ sizeof(account), account };
	e.body_case = TRIB__V1__ENTRY__BODY_REPAIRED;
	e.repaired = &body;
	return own_entries_post(own, &e, &x->entry.detail);
}

/* The entry's month was closed while it was in quarantine. */
static void add_redated(const struct ingest_group *g, struct own_entries *own)
{
	Trib__V1__Redated body = g->redated[0];
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;

	e.body_case = TRIB__V1__ENTRY__BODY_REDATED;
	e.redated = &body;
	own_entries_add(own, &e);
}

/* A release has passed over the account while it had entries in quarantine. */
static const char stranded_sql[] =
	"UPDATE trib.incarnation SET is_stranded = true, stranded_no = stranded_no + 1"
	" WHERE store = $1::int4 AND incarnation = $2::int4";

static void state_repair(const struct repair *x, struct down_op *op)
{
	char amount[24], written_off[24];
	const struct book_statement s = {
		.sql = "SELECT 1 WHERE trib.repair($1::int8, $2::int8, $3::int8, $4::int8, $5)",
		.n_params = 5,
		.values = { pg_text(x->row, 0, NEXT_EXCEPTION), x->p->id,
			    x->write_off.is_void ? NULL : amount, written_off,
			    x->entry.write_off != NULL ? pg_text(x->row, 0, NEXT_HELD) : NULL },
		.want_rows = 1,
	};

	snprintf(amount, sizeof(amount), "%lld", (long long)x->entry.row.amount);
	snprintf(written_off, sizeof(written_off), "%lld",
		 (long long)write_off_amount(&x->write_off));
	down_op_statement(op, &s);
	if (!x->p->h->streams[x->entry.stream]->is_active)
		down_op_numbers(op, stranded_sql, 2,
				(const int64_t[]){ x->entry.row.store, x->entry.row.incarnation });
}

static int fill(void *ctx, struct down_op *op)
{
	struct repair *x = ctx;
	struct own_entries own;
	int r;

	FAULT_POINT("hq.before_repair");
	trib__v1__write_off__init(&x->write_off);
	x->write_off.ledger_account = x->ledger_account;
	book_set_clock(x->p->h->book);
	ingest_repair(x->p->h->ingest, &x->entry);
	if (x->entry.group == NULL)
		return ERR_STATE;
	own_entries_init(&own, x->p->h);
	r = add_own_entry(x, &own);
	if (r == 0 && x->entry.group->late != NULL && late_needs_verdict(x->entry.group->late))
		r = own_entries_post(&own, x->entry.group->verdict, &x->entry.detail);
	if (r == 0 && x->entry.group->n_redated > 0)
		add_redated(x->entry.group, &own);
	if (r == 0) {
		state_repair(x, op);
		own_entries_state(&own, op);
		down_op_sums(op, x->entry.group);
	} else {
		x->entry.reason = "inconsistent";
	}
	own_entries_finish(&own);
	return r;
}

static void read_next(struct repair *x);

static void on_booked(struct repair *x)
{
	struct hqd *h = x->p->h;
	struct hq_stream *s = h->streams[x->entry.stream];
	uint8_t account[ACCOUNT_ID_BYTES];

	if (pg_uuid(x->row, 0, NEXT_BLOCKED, account) == 0)
		ingest_unblock(h->ingest, s->node, s->incarnation, account);
	tier_review_booked(x->entry.group);
	relays_repaired(s);
	if (!s->is_active)
		incarnations_release_due(h);
	facts_send_due(h);
	read_next(x);
}

static void on_rules(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct repair *x = ctx;

	if (err != 0) {
		put_off(x, err, message);
		return;
	}
	rule_rows_load_one(x->p->h, x->entry.lacking_rules, rows);
	read_next(x);
}

static void on_written(void *ctx, int err, const char *message);

static void on_late(void *ctx, int err, const char *message)
{
	struct repair *x = ctx;

	x->entry.late = &x->late.facts;
	if (err != 0)
		put_off(x, err, message);
	else
		down_append(x->p->h, fill, on_written, x);
}

static void on_written(void *ctx, int err, const char *message)
{
	struct repair *x = ctx;
	char version[24];

	if (err == 0) {
		on_booked(x);
	} else if (x->entry.lacks_late) {
		book_late_read(x->p->h->book, x->entry.row.entry, &x->late, on_late, x);
	} else if (x->entry.lacking_rules != 0) {
		snprintf(version, sizeof(version), "%llu",
			 (unsigned long long)x->entry.lacking_rules);
		db_query(x->p->h->decisions, rule_rows_one_sql, 1, (const char *const[]){ version },
			 on_rules, x);
	} else if (x->entry.reason != NULL) {
		end(x, x->entry.reason, x->entry.detail);
	} else if (err != ERR_INVALID) {
		put_off(x, err, message);
	} else if (x->entry.write_off != NULL && !x->entry.books.is_receipt_refused) {
		x->entry.books.is_receipt_refused = true; /* its holdings were made to fit */
		down_append(x->p->h, fill, on_written, x);
	} else {
		end(x, "refused", message);
	}
}

static void on_read(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct repair *x = ctx;
	const struct hq_stream *s;

	if (err != 0 || x->p->h->is_stopping) {
		put_off(x, ERR_AGAIN, err != 0 ? message : "stopping");
		return;
	}
	if (PQntuples(rows) == 0 || pg_null(rows, 0, NEXT_EXCEPTION)) {
		end(x, NULL, NULL);
		return;
	}
	PQclear(x->row);
	x->row = xcheck(PQcopyResult(rows, PG_COPYRES_ATTRS | PG_COPYRES_TUPLES));
	entry_finish(&x->entry);
	entry_init(&x->entry, rows);
	s = streams_find(x->p->h, x->entry.row.store, x->entry.row.incarnation);
	if (s == NULL || pg_null(rows, 0, NEXT_BYTES)) {
		end(x, "malformed", "entry_missing");
		return;
	}
	if (pg_int(rows, 0, NEXT_EXCEPTION) < strtoll(x->p->subject, NULL, 10)) {
		end(x, pg_text(rows, 0, NEXT_REASON), "entry_out_of_order");
		return;
	}
	x->entry.stream = s->index;
	x->entry.is_discarded = strcmp(x->p->action, "discard") == 0;
	if (x->entry.is_discarded || (x->ledger_account != 0 &&
				      strcmp(pg_text(rows, 0, NEXT_EXCEPTION), x->p->subject) == 0))
		x->entry.write_off = &x->write_off;
	down_append(x->p->h, fill, on_written, x);
}

static void read_next(struct repair *x)
{
	char through[24];

	snprintf(through, sizeof(through), "%lld",
		 json_integer_value(json_object_get(x->p->terms, "through")));
	db_query(x->p->h->decisions, next_sql, 2, (const char *const[]){ x->p->subject, through },
		 on_read, x);
}

void repair_run(const struct proposal *p, uint32_t ledger_account)
{
	struct repair *x = xcalloc(1, sizeof(*x));

	x->p = p;
	x->ledger_account = ledger_account;
	read_next(x);
}
