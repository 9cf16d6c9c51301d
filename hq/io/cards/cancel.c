#include "hq/io/cards/cancel.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/io/xalloc.h"
#include "hq/io/cards/cards_private.h"
#include "hq/io/cards/payouts.h"
#include "hq/io/clock.h"
#include "hq/io/down/account_view.h"
#include "hq/io/streams.h"
#include "hq/io/cards/cancel.sql.h"

#define ROUND_MS 50u
#define ROUNDS_OF_A_RECALL \
	20 /* a store refuses a recall while it sells on the card, so we repeat it */
#define MAX_ROUNDS 160

struct cancelling {
	struct hqd *h;
	struct cancel_request r;
	struct card_job job;
	unsigned round;
	bool is_counted;
	int64_t left; /* of the lot, in fen */
	struct cancel_result result;
};

/* ---- deciding ---- */

static struct slice terms_of(int64_t lot, const PGresult *r)
{
	struct slice s = {
		.lot = lot,
		.unit = TRIB__V1__UNIT__UNIT_VALUE,
		.issuer = lot_issuer(lot),
		.expires = LOT_NEVER,
		.principal_expires = LOT_NEVER,
		.issued_ms = pg_int(r, 0, PACKAGE_ISSUED_MS),
		.issued_principal = pg_int(r, 0, PACKAGE_ISSUED_PRINCIPAL),
		.issued_bonus = pg_int(r, 0, PACKAGE_ISSUED_BONUS),
		.bearers = { pg_int(r, 0, PACKAGE_HQ_BEARS), pg_int(r, 0, PACKAGE_ISSUER_BEARS) },
		.item.per_use = pg_int(r, 0, PACKAGE_PER_USE),
		.item.last_day = pg_null(r, 0, PACKAGE_LAST_DAY) ?
					 LOT_NEVER :
					 (int32_t)pg_int(r, 0, PACKAGE_LAST_DAY),
	};

	snprintf(s.item.id, sizeof(s.item.id), "%s", pg_text(r, 0, PACKAGE_ITEM));
	return s;
}

/* The host that holds the row's slice, under the account *ret_account. NULL: the pool does, or the row has
 * no slice. */
static struct hq_stream *holder_at(const struct hqd *h, const PGresult *r, int row,
				   uint8_t ret_account[ACCOUNT_ID_BYTES])
{
	int32_t holder = (int32_t)pg_int(r, row, PACKAGE_HOLDER);

	if (pg_uuid(r, row, PACKAGE_HELD_UNDER, ret_account) < 0 || holder == 0)
		return NULL;
	return streams_find(h, holder_node(holder), holder_incarnation(holder));
}

/* If the account is in quarantine at a store, what that store returned would be too. */
enum cancel_reach cards_reach_of(const struct hqd *h, const struct hq_stream *s,
				 const uint8_t *account)
{
	if (!s->is_active)
		return CANCEL_IN_FENCED_HOST;
	if (!streams_may_recall(h, s) || !streams_is_log_open(h, s) ||
	    ingest_is_blocked(h->ingest, s->node, s->incarnation, account))
		return CANCEL_IN_OFFLINE_STORE;
	return CANCEL_IN_REACH;
}

static void add_slice(struct cancelling *x, const PGresult *r, int row, struct cancel_case *c)
{
	uint8_t account[ACCOUNT_ID_BYTES] = { 0 };
	const struct hq_stream *s = holder_at(x->h, r, row, account);
	bool is_in_pool = pg_int(r, row, PACKAGE_HOLDER) == 0 &&
			  memcmp(account, x->result.account, sizeof(account)) == 0;
	enum cancel_reach where = is_in_pool ? CANCEL_IN_POOL : CANCEL_IN_REACH;

	if (s != NULL)
		where = cards_reach_of(x->h, s, account);
	if (s != NULL && where >= c->farthest)
		memcpy(x->result.holder, s->code, sizeof(s->code));
	package_cancel_add_slice(c, where, pg_int(r, row, PACKAGE_PRINCIPAL),
				 pg_int(r, row, PACKAGE_BONUS));
}

/* The caller frees it. NULL: the column has none. */
static Trib__V1__Entry *entry_in(const PGresult *r, int row, int column)
{
	Trib__V1__Entry *e;
	uint8_t *bytes;
	size_t len;

	if (pg_null(r, row, column))
		return NULL;
	if (pg_bytes_dup(r, row, column, &bytes, &len) < 0)
		abort(); /* the column has that type */
	e = trib__v1__entry__unpack(NULL, len, bytes);
	free(bytes);
	return e;
}

static void add_booked(const PGresult *r, int row, struct cancel_case *c)
{
	Trib__V1__Entry *e = entry_in(r, row, PACKAGE_BYTES);

	if (e != NULL)
		package_cancel_add_entry(c, e);
	trib__v1__entry__free_unpacked(e, NULL);
}

static void recall(const struct cancelling *x, const PGresult *r, struct card_batch *b)
{
	for (int row = 0; row < PQntuples(r); row++) {
		uint8_t account[ACCOUNT_ID_BYTES];
		struct hq_stream *s = holder_at(x->h, r, row, account);

		if (s != NULL)
			cards_recall(b, s, account, TRIB__V1__UNIT__UNIT_VALUE, x->r.terms.lot,
				     (MAX_ROUNDS - x->round) * ROUND_MS);
	}
}

static void add_entry(struct cancelling *x, const PGresult *rows, struct cancel_case *c,
		      struct card_batch *b)
{
	static struct account pool; /* too large for the stack */
	static _Alignas(16)
		uint8_t memory[8192 + SALE_MAX_LOTS * (1280 + sizeof(struct paying_lot))];
	char order_no[ORDER_NO_MAX + 1]; /* bills are matched only with entries that have one */
	json_t *buyer = json_loads(pg_text(rows, 0, PACKAGE_BUYER), 0, NULL);
	Trib__V1__Decision d;
	Trib__V1__Entry e;
	struct arena a;

	arena_init(&a, memory, sizeof(memory));
	cards_begin_entry(b, x->result.account, &d, &e);
	d.by = x->r.by;
	d.reason = x->r.reason;
	snprintf(order_no, sizeof(order_no), "package-%llu", (unsigned long long)d.no);
	e.order_no = order_no;
	b->store = c->left.issuer;
	b->err = cards_read_buyer(buyer, &a, &c->buyer);
	json_decref(buyer);
	if (b->err == 0)
		b->err = package_cancel_write(c, &pool, &a, &e);
	if (b->err == 0)
		(void)cards_add_entry(b, &e);
}

static void decide(void *ctx, const PGresult *rows, struct card_batch *b)
{
	struct cancelling *x = ctx;
	struct cancel_result *out = &x->result;
	struct cancel_case c = { .asked = x->r.terms,
				 .needs_approval = x->r.needs_approval,
				 .is_counted = x->is_counted,
				 .today = hq_today() };
	Trib__V1__Entry *top_up;

	out->verdict = CANCEL_UNKNOWN;
	if (PQntuples(rows) == 0 || pg_uuid(rows, 0, PACKAGE_ACCOUNT, out->account) < 0)
		return;
	/* A decision that is not booked again yet may be this cancellation. An offline region may have its note. */
	out->is_recovering = pg_bool(rows, 0, PACKAGE_IS_RECOVERING) ||
			     recovery_may_lack_grants(x->h->recovery);
	if (out->is_recovering) {
		b->err = ERR_AGAIN;
		return;
	}
	c.left = terms_of(x->r.terms.lot, rows);
	top_up = entry_in(rows, 0, PACKAGE_TOP_UP);
	package_cancel_begin(&c, top_up);
	account_view_add_receivers(pg_text(rows, 0, PACKAGE_RECEIVERS), c.records, c.n_records,
				   &c.n_records);
	c.has_payout_store = !pg_null(rows, 0, PACKAGE_PAYOUT_STORE);
	for (int row = 0; row < PQntuples(rows); row++) {
		if (!pg_null(rows, row, PACKAGE_HOLDER))
			add_slice(x, rows, row, &c);
		else if (!pg_null(rows, row, PACKAGE_BYTES))
			add_booked(rows, row, &c);
	}
	x->left = c.left.principal + c.left.bonus;
	out->verdict = package_cancel_judge(&c);
	out->to_balance = package_cancel_to_balance(&c);
	out->uses =
		(out->verdict == CANCEL_REPEATED ? c.taken_before : x->left) / c.left.item.per_use;
	memcpy(out->package, c.left.item.id, sizeof(out->package));
	snprintf(out->payout_store, sizeof(out->payout_store), "%s",
		 pg_text(rows, 0, PACKAGE_PAYOUT_STORE));
	if (out->verdict == CANCEL_READY)
		add_entry(x, rows, &c, b);
	else if (out->verdict == CANCEL_RECALL && x->round % ROUNDS_OF_A_RECALL == 0)
		recall(x, rows, b);
	trib__v1__entry__free_unpacked(top_up, NULL);
}

/* ---- the steps ---- */

static void end(struct cancelling *x, int err, const char *message)
{
	x->result.request = &x->r;
	x->result.err = err;
	x->result.message = message;
	x->r.done(x->r.ctx, &x->result);
	free(x);
}

static void submit(int revents, void *ctx)
{
	struct cancelling *x = ctx;

	(void)revents;
	x->job.param = json_pack("[o, I]", sqljson_uuid(x->r.account), (json_int_t)x->r.terms.lot);
	cards_submit(x->h, &x->job);
}

static void on_counted(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct cancelling *x = ctx;

	x->is_counted = err == 0 && pg_bool(rows, 0, 0);
	x->result.verdict = CANCEL_NEEDS_APPROVAL;
	if (x->is_counted)
		submit(0, x);
	else
		end(x, err, message);
}

/* The uses count at their list price, because a cancellation that pays nothing takes them too. The count is
 * committed first. A retry is not counted again, because each lot counts once a day. */
static void count(struct cancelling *x)
{
	char left[24], lot[24];

	snprintf(left, sizeof(left), "%lld", (long long)x->left);
	snprintf(lot, sizeof(lot), "%lld", (long long)x->r.terms.lot);
	db_query(x->h->actions, "SELECT trib.quota_take($1, 'user', $2, $3, $4)", 4,
		 (const char *const[]){ x->r.quota, x->r.by, left, lot }, on_counted, x);
}

static void on_done(void *ctx, int err, const char *message)
{
	struct cancelling *x = ctx;
	enum cancel_verdict verdict = x->result.verdict;
	/* A grant may have taken a use out of the pool since it was read. */
	bool is_overtaken = err == ERR_INVALID && verdict == CANCEL_READY;
	bool is_waiting = err == 0 && verdict == CANCEL_RECALL;

	if ((is_overtaken || is_waiting) && ++x->round < MAX_ROUNDS) {
		ev_once(x->h->loop, -1, 0, ROUND_MS / 1000., submit, x);
	} else if (err == 0 && verdict == CANCEL_NEEDS_QUOTA) {
		count(x);
	} else if (is_waiting && x->result.holder[0] == '\0') {
		end(x, ERR_AGAIN, "the package is still on its way from a merged account");
	} else {
		x->result.verdict = is_waiting ? CANCEL_OFFLINE : verdict;
		end(x, err, message);
	}
}

void cards_cancel_package(struct hqd *h, const struct cancel_request *r)
{
	struct cancelling *x = xcalloc(1, sizeof(*x));

	x->h = h;
	x->r = *r;
	x->job = (struct card_job){
		.sql = package_sql, .decide = decide, .done = on_done, .ctx = x
	};
	submit(0, x);
}
