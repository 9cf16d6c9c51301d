/* Grants a receipt that HQ holds to the store that asked for it. Called by wants_do.c. */
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/io/log.h"
#include "common/io/rules/rule_file.h"
#include "hq/io/clock.h"
#include "common/io/pg/sqltext.h"
#include "common/io/xalloc.h"
#include "hq/io/down/down.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/wants/hq_wants_private.h"
#include "hq/io/wants/wants_receipt_io.sql.h"

/* GRANT_RECEIPT ──> its sale and what came back of it ──> its account ──> one ReceiptGrant
 *
 * A walk-in sale has no account. trib.find_receipt() lets only the next host of its own store get here. */

#define ARENA_BYTES (8u << 20) /* one entry of 64 KiB unpacks to at most 72 times that */

/* One receipt while its queries run. */
struct giving {
	int64_t asked_ms; /* by hq_mono_ms() */
	uint32_t want;
	uint64_t id; /* the store's number of the want */
	struct hq_stream *to;
	struct wants_receipt receipt;
	uint8_t account[ACCOUNT_ID_BYTES];
	PGresult *row; /* a copy; owned */
	bool is_crowded; /* the account: see account_views_read() */
};

static void end(struct giving *x, bool is_failed)
{
	uint32_t want = x->want;

	PQclear(x->row);
	free(x);
	if (is_failed)
		hq_wants_failed(want);
}

/* Pack the sale without what no refund needs: the names of its articles and coupons. ERR_VERSION:
 * it is another store's walk-in sale, so the receipt stays here. */
static int trim_sale(const PGresult *row, const struct hq_stream *to, struct arena *a,
		     Trib__V1__ReceiptGrant *ret)
{
	Trib__V1__Entry *e;
	uint8_t *bytes = NULL;
	size_t len;
	int r = pg_bytes_dup(row, 0, RECEIPT_BYTES, &bytes, &len);

	if (r < 0)
		return r;
	e = trib__v1__entry__unpack(&a->allocator, len, bytes);
	ret->entry = (ProtobufCBinaryData){ len, arena_memdup(a, bytes, len) };
	free(bytes);
	if (ret->entry.data == NULL)
		return ERR_FULL;
	if (e != NULL && e->node == to->node && e->body_case != TRIB__V1__ENTRY__BODY_SALE)
		return 0; /* a top-up of its earlier incarnation, as it is */
	if (e == NULL || e->body_case != TRIB__V1__ENTRY__BODY_SALE)
		return ERR_INVALID;
	if (e->sale->is_walk_in && e->node != to->node)
		return ERR_VERSION;
	e->sale->n_coupons = 0;
	e->sale->n_exhausted = 0;
	/* In another store, a staff number is somebody else's. */
	e->sale->staff = e->sale->second_staff = NULL;
	e->sale->queued = NULL; /* it has such numbers too */
	for (size_t i = 0; i < e->sale->n_lines; i++) {
		Trib__V1__SaleLine *l = e->sale->lines[i];

		l->sku[0] = '\0';
		l->name = NULL;
		l->day_price = NULL;
		l->category = l->staff = l->second_staff = NULL;
		l->has_min_price = l->has_selling = l->has_catalog_amount = 0;
	}
	return entry_pack(e, ret->entry.data, len, &ret->entry.len);
}

static int read_returned(const PGresult *row, struct arena *a, Trib__V1__ReceiptGrant *ret)
{
	uint8_t *bytes = NULL;
	size_t len;
	int r;

	if (pg_null(row, 0, RECEIPT_RETURNED))
		return 0;
	r = pg_bytes_dup(row, 0, RECEIPT_RETURNED, &bytes, &len);
	if (r < 0)
		return r;
	ret->returned = trib__v1__returned__unpack(&a->allocator, len, bytes);
	free(bytes);
	return ret->returned != NULL ? 0 : ERR_INVALID;
}

/* `view` is NULL for a walk-in sale. */
static int give(struct giving *x, const struct account_view *view)
{
	static struct account_facts facts;
	struct wants_write w = { .kind = WANTS_DO_GRANT_RECEIPT,
				 .want = x->want,
				 .stream = x->to,
				 .asked_ms = x->asked_ms,
				 .receipt_node = (int32_t)pg_int(x->row, 0, RECEIPT_STORE) };
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__ReceiptGrant g = TRIB__V1__RECEIPT_GRANT__INIT;
	Trib__V1__ReceiptName name = TRIB__V1__RECEIPT_NAME__INIT;
	void *memory = xmalloc(ARENA_BYTES);
	struct arena a;
	int r;

	arena_init(&a, memory, ARENA_BYTES);
	r = read_returned(x->row, &a, &g);
	/* The store that made the sale has the entry. So the receipt can return there even if the
	 * entry fits into no message. */
	if (r == 0 &&
	    (x->to->node != w.receipt_node || x->to->incarnation != x->receipt.incarnation))
		r = trim_sale(x->row, x->to, &a, &g);
	if (r == 0 && view != NULL) {
		account_view_facts(view, x->to, NULL, 0, &facts);
		tier_review_on_facts_sent(x->to, &facts.m);
		memcpy(w.account, x->account, ACCOUNT_ID_BYTES);
		g.facts = &facts.m;
	}
	if (r == 0) {
		name.store = x->receipt.store;
		name.has_node = name.has_incarnation = name.has_seq = 1;
		name.node = w.receipt_node;
		name.incarnation = x->receipt.incarnation;
		name.seq = x->receipt.seq;
		if (!pg_null(x->row, 0, RECEIPT_ORDER_NO))
			name.order_no = (char *)(uintptr_t)pg_text(x->row, 0, RECEIPT_ORDER_NO);
		g.want = x->id;
		g.receipt = &name;
		g.refunded = pg_int(x->row, 0, RECEIPT_REFUNDED);
		m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_GRANT;
		m.receipt_grant = &g;
		hq_wants_write(&w, &m);
	}
	free(memory);
	return r;
}

static void read_account(struct giving *x);

static void on_account(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct giving *x = ctx;
	struct account_view view;
	struct log_value v;
	int at = 0;

	if (err < 0)
		log_event(LOG_LEVEL_WARNING, "receipt_unread", "why=%s", log_quote(&v, message));
	if (err == 0 &&
	    account_view_at(hq_wants.h, rows, 0, account_view_day(hq_wants.h, 0), &at, &view)) {
		if (view.is_crowded) {
			x->is_crowded = true;
			read_account(x);
			return;
		}
		err = give(x, &view);
	} else {
		err = ERR_NOT_FOUND;
	}
	end(x, err < 0);
}

static void read_account(struct giving *x)
{
	struct account_reader reader = { .store = x->to->node,
					 .needs_lots = true,
					 .today = account_view_day(hq_wants.h, 0) };

	account_views_read(hq_wants.h, (const uint8_t(*)[ACCOUNT_ID_BYTES])x->account, &reader, 1,
			   x->is_crowded, on_account, x);
}

/* No row: HQ does not hold the receipt, or not any more. The core looks again where it is. */
static void on_receipt(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct giving *x = ctx;
	struct log_value v;

	if (err < 0)
		log_event(LOG_LEVEL_WARNING, "receipt_unread", "why=%s", log_quote(&v, message));
	if (err < 0 || PQntuples(rows) == 0) {
		end(x, true);
		return;
	}
	x->row = xcheck(PQcopyResult(rows, PG_COPYRES_ATTRS | PG_COPYRES_TUPLES));
	if (pg_uuid(rows, 0, RECEIPT_ACCOUNT, x->account) == 0)
		read_account(x);
	else
		end(x, give(x, NULL) < 0);
}

void hq_wants_grant_receipt(const struct wants_effect *e)
{
	struct giving *x = xcalloc(1, sizeof(*x));
	struct sqltext incarnation = { 0 }, seq = { 0 };

	x->want = e->want;
	x->id = e->asked->id;
	x->asked_ms = hq_mono_ms() - e->waited_ms;
	x->to = hq_wants.h->streams[e->stream];
	x->receipt = e->asked->receipt;
	sqltext_addf(&incarnation, "%u", x->receipt.incarnation);
	sqltext_addf(&seq, "%llu", (unsigned long long)x->receipt.seq);
	db_query(hq_wants.h->live, receipt_sql, 3,
		 (const char *const[]){ x->receipt.store, incarnation.data, seq.data }, on_receipt,
		 x);
	sqltext_finish(&incarnation);
	sqltext_finish(&seq);
}
