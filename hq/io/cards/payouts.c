#include "hq/io/cards/payouts.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "hq/io/cards/cards_private.h"
#include "hq/io/clock.h"
#include "hq/io/down/account_view.h"
#include "hq/io/down/membership_rows.h"
#include "hq/io/streams.h"
#include "hq/io/cards/payouts.sql.h"

#define ARENA_BYTES (16u << 20)
#define ROUND_MS 100u
/* A store refuses a recall while it sells on the card, so we repeat it. */
#define ROUNDS_OF_A_RECALL 20
#define MAX_ROUNDS 150

struct paying {
	struct hqd *h;
	struct payout_request r;
	char request[64]; /* of the decisions */
	struct card_job job;
	unsigned round;
	int64_t wall_ms; /* of the decisions */
	struct payout_result result;

	/* Each read sets the rest anew. */
	json_t *recalls; /* owned: the rows of `holders` and `receipts` that HQ does not have */
	enum cancel_reach farthest;
	struct payout payout;
	_Alignas(16) uint8_t memory[ARENA_BYTES];
};

/* ---- reading ---- */

static int64_t number_of(const json_t *row, const char *name)
{
	return json_integer_value(json_object_get(row, name));
}

static char *text_or_null(const json_t *row, const char *name)
{
	return (char *)(uintptr_t)json_text_or_null(row, name);
}

/* The bytes are valid until the next call. There are none if the text is malformed. */
static ProtobufCBinaryData from_hex(const char *hex)
{
	static uint8_t bytes[ENTRY_MAX_BYTES];
	size_t len;

	if (sodium_hex2bin(bytes, sizeof(bytes), hex, strlen(hex), NULL, &len, NULL) != 0)
		len = 0;
	return (ProtobufCBinaryData){ len, bytes };
}

static Trib__V1__Entry *unpack(const char *hex, ProtobufCAllocator *allocator)
{
	ProtobufCBinaryData b = from_hex(hex);

	return trib__v1__entry__unpack(allocator, b.len, b.data);
}

int cards_read_buyer(const json_t *row, struct arena *a, const struct buyer **ret)
{
	const json_t *lots = json_object_get(row, "lots"),
		     *entries = json_object_get(row, "entries");
	struct buyer *b;

	*ret = NULL;
	if (!json_is_object(row))
		return 0;
	b = arena_alloc(a, sizeof(*b) + json_array_size(lots) * sizeof(b->lots[0]));
	if (b == NULL)
		return ERR_FULL;
	b->has_doubtful_credit = json_is_true(json_object_get(row, "has_doubtful_credit"));
	b->n_lots = json_array_size(lots);
	for (size_t i = 0; i < b->n_lots; i++) {
		const json_t *lot = json_array_get(lots, i);

		b->lots[i] = (struct paying_lot){
			.record.lot = number_of(lot, "lot"),
			.is_held = json_is_true(json_object_get(lot, "is_held")),
		};
	}
	for (size_t i = 0; i < json_array_size(entries); i++) {
		Trib__V1__Entry *e = unpack(json_string_value(json_array_get(entries, i)), NULL);

		if (e == NULL)
			return ERR_INVALID;
		for (size_t k = 0, n = 1; k < b->n_lots; k++) /* other lots are left out */
			(void)!lot_records_add(&b->lots[k].record, 1, &n, e);
		trib__v1__entry__free_unpacked(e, NULL);
	}
	*ret = b;
	return 0;
}

static int read_buyer(struct paying *x, const json_t *row, const struct buyer **ret)
{
	return cards_read_buyer(json_object_get(row, "buyer"), &x->payout.arena, ret);
}

static int read_lot(struct paying *x, json_t *row)
{
	struct payout *p = &x->payout;

	p->records = xrealloc(p->records, (p->n_records + 1) * sizeof(p->records[0]));
	p->records[p->n_records++] = (struct lot_record){
		.lot = number_of(row, "lot"),
		.issue.principal = number_of(row, "principal"),
		.issue.bonus = number_of(row, "bonus"),
	};
	return 0;
}

static int read_entry(struct paying *x, json_t *hex)
{
	Trib__V1__Entry *e = unpack(json_string_value(hex), NULL);
	struct payout *p = &x->payout;

	if (e == NULL)
		return ERR_INVALID;
	(void)!lot_records_add(p->records, p->n_records, &p->n_records, e); /* it has each lot */
	trib__v1__entry__free_unpacked(e, NULL);
	return 0;
}

static int read_top_up(struct paying *x, json_t *row)
{
	struct payout *p = &x->payout;
	const Trib__V1__Entry *e = unpack(text_or_null(row, "top_up"), &p->arena.allocator);

	if (e == NULL || p->n_top_ups == PAYOUT_MAX_ENTRIES)
		return ERR_FULL;
	if (entry_by_balance(e) == 0)
		return 0;
	p->top_ups[p->n_top_ups] = e;
	return read_buyer(x, row, &p->buyers[p->n_top_ups++]);
}

static int read_savings(struct paying *x, json_t *hex)
{
	const Trib__V1__Entry *e = unpack(json_string_value(hex), &x->payout.arena.allocator);

	return e != NULL ? payout_note_savings(&x->payout, e) : ERR_FULL;
}

/* The row of a credit lot has the terms of the lot that it belongs to. */
static struct slice terms_of(const json_t *row)
{
	int64_t lot = number_of(row, "lot");
	struct slice s = {
		.lot = lot_uncredit(lot),
		.unit = (int32_t)number_of(row, "unit"),
		.issuer = lot_issuer(lot),
		.expires = (int32_t)number_of(row, "expires"),
		.principal_expires = (int32_t)number_of(row, "principal_expires"),
		.issued_ms = number_of(row, "issued_ms"),
		.issued_principal = number_of(row, "issued_principal"),
		.issued_bonus = number_of(row, "issued_bonus"),
		.bearers = { number_of(row, "hq_bears"), number_of(row, "issuer_bears") },
	};

	if (text_or_null(row, "item") != NULL) {
		snprintf(s.item.id, sizeof(s.item.id), "%s", text_or_null(row, "item"));
		s.item.per_use = number_of(row, "per_use");
		s.item.last_day = (int32_t)number_of(row, "last_day");
	}
	return s.lot == lot ? s : payout_credit_terms(&s);
}

static int read_slice(struct paying *x, json_t *row)
{
	const Trib__V1__SliceEffect points = { .unit = TRIB__V1__UNIT__UNIT_POINTS,
					       .lot = number_of(row, "lot") };
	bool is_points = number_of(row, "unit") == points.unit;
	struct slice s;

	if (!is_points)
		s = terms_of(row);
	else if (slice_from_effect(&points, &s) < 0)
		return ERR_INVALID;
	s.principal = number_of(row, "principal");
	s.bonus = number_of(row, "bonus");
	/* After a loss, the holders may have more than was issued (B23). No entry can take that much. */
	if (!is_points && s.principal > s.issued_principal)
		s.principal = s.issued_principal;
	if (s.bonus > s.issued_bonus)
		s.bonus = s.issued_bonus;
	return account_put(&x->payout.pool, &s);
}

/* NULL: HQ has the row's slices or receipt. */
static struct hq_stream *holder_in(const struct paying *x, const json_t *row)
{
	int32_t holder = (int32_t)number_of(row, "holder");

	return holder != 0 ? streams_find(x->h, holder_node(holder), holder_incarnation(holder)) :
			     NULL;
}

/* A row without a store is in the pool of a merged account, from where a sweep brings it. */
static int read_holder(struct paying *x, json_t *row)
{
	const struct hq_stream *s = holder_in(x, row);
	uint8_t account[ACCOUNT_ID_BYTES];
	enum cancel_reach where;

	if (account_parse(text_or_null(row, "account"), account) < 0)
		return ERR_INVALID;
	where = s != NULL ? cards_reach_of(x->h, s, account) : CANCEL_IN_REACH;
	if (s != NULL)
		sqljson_append(x->recalls, json_incref(row));
	if (s != NULL && where >= x->farthest)
		memcpy(x->result.holder, s->code, sizeof(s->code));
	if (where > x->farthest)
		x->farthest = where;
	return 0;
}

/* HQ has the receipts of a host that is not active any more, as when a store wants one. */
static int read_receipt(struct paying *x, json_t *row)
{
	Trib__V1__Entry *sale = unpack(text_or_null(row, "sale"), &x->payout.arena.allocator);
	const struct hq_stream *s = holder_in(x, row);
	const struct buyer *buyer;
	int r;

	if (sale == NULL || entry_membership(sale) == NULL || read_buyer(x, row, &buyer) < 0)
		return ERR_INVALID;
	r = payout_add_membership(&x->payout, sale, buyer, number_of(row, "refunded"));
	if (r == 0 && s != NULL && s->is_active)
		return read_holder(x, row);
	return r == ERR_NOT_FOUND ? 0 : r;
}

static int read_list(struct paying *x, const PGresult *rows, int column,
		     int (*read)(struct paying *x, json_t *row))
{
	json_t *list = json_loads(pg_text(rows, 0, column), 0, NULL);
	int r = 0;

	for (size_t i = 0; i < json_array_size(list) && r == 0; i++)
		r = read(x, json_array_get(list, i));
	json_decref(list);
	return r;
}

/* Begin anew, with the account's lots and slices. */
static int read_pool(struct paying *x, const PGresult *rows)
{
	struct payout *p = &x->payout;
	int r;

	(void)json_array_clear(x->recalls);
	x->farthest = CANCEL_IN_POOL;
	p->n_records = p->n_top_ups = p->n_savings_back = p->n_entries = 0;
	p->sums = (struct payout_sums){ 0 };
	p->received = NULL;
	arena_init(&p->arena, x->memory, sizeof(x->memory));
	account_init(&p->pool, x->result.account, "default");
	p->pool.memberships = membership_rows_read(pg_text(rows, 0, HOLDINGS_MEMBERSHIPS));
	r = read_list(x, rows, HOLDINGS_LOTS, read_lot);
	if (r == 0)
		r = read_list(x, rows, HOLDINGS_ENTRIES, read_entry);
	account_view_add_receivers(pg_text(rows, 0, HOLDINGS_RECEIVERS), p->records, p->n_records,
				   &p->n_records);
	return r < 0 ? r : read_list(x, rows, HOLDINGS_SLICES, read_slice);
}

/* Read the rows, and build the entries that pay out. */
static int build(struct paying *x, const PGresult *rows)
{
	struct payout *p = &x->payout;
	int r = read_pool(x, rows);

	p->records = xreallocarray(p->records, p->n_records + PAYOUT_MAX_ENTRIES + 1,
				   sizeof(p->records[0]));
	p->decision_no = cards_next_decision_no(x->h) + (x->r.lot == 0); /* after add_closing() */
	p->wall_ms = x->wall_ms;
	if (r == 0)
		r = read_list(x, rows, HOLDINGS_HOLDERS, read_holder);
	if (r == 0)
		r = read_list(x, rows, HOLDINGS_WITH_SAVINGS, read_savings);
	if (r == 0)
		r = read_list(x, rows, HOLDINGS_RECEIPTS, read_receipt);
	if (r == 0)
		r = read_list(x, rows, HOLDINGS_TOP_UPS, read_top_up);
	if (r == 0)
		r = payout_add_lots(p);
	return r == 0 && x->r.lot == 0 ? payout_void_rest(p) : r;
}

/* ---- the refund of a sale ---- */

/* The pool lacks points, so an online store's are recalled. Those of any other store are waived. */
static int read_points(struct paying *x, json_t *row)
{
	const struct hq_stream *s = holder_in(x, row);
	int64_t *waived = &x->result.refund.points_waived, points = number_of(row, "points");
	uint8_t account[ACCOUNT_ID_BYTES];

	if (*waived == 0 || account_parse(text_or_null(row, "account"), account) < 0 ||
	    (s != NULL && cards_reach_of(x->h, s, account) != CANCEL_IN_REACH))
		return 0;
	if (points > *waived)
		points = *waived;
	*waived -= points;
	x->result.refund.points -= points;
	return read_holder(x, row);
}

static enum code build_refund(struct paying *x, const json_t *row)
{
	struct payout *p = &x->payout;
	Trib__V1__Entry *sale = unpack(text_or_null(row, "sale"), &p->arena.allocator);
	struct sale_refund how = { .of = { .entry = sale,
					   .refunded = number_of(row, "refunded"),
					   .n_lots = p->n_records,
					   .lots = p->records },
				   .amount = x->r.sale.n_lines == 0 ? x->r.amount : 0,
				   .n_lines = x->r.sale.n_lines,
				   .lines = x->r.sale.lines,
				   .day = p->day,
				   .decision_no = cards_next_decision_no(x->h),
				   .wall_ms = x->wall_ms };

	if (text_or_null(row, "returned") != NULL) {
		ProtobufCBinaryData b = from_hex(text_or_null(row, "returned"));

		how.of.returned = trib__v1__returned__unpack(&p->arena.allocator, b.len, b.data);
		if (how.of.returned == NULL)
			return CODE_INTERNAL;
	}
	if (sale == NULL || read_buyer(x, row, &how.buyer) < 0)
		return CODE_INTERNAL;
	sale->account.data = p->pool.id; /* its own account may have been merged */
	if (how.buyer != NULL) { /* the buyer keeps the points */
		sale->sale->points_rate = NULL;
		sale->sale->points_earned = 0;
	}
	p->n_entries = 1;
	x->result.sale = sale;
	x->result.refund_entry = &p->entries[0];
	return sale_refund_decide(&p->pool, &how, &p->arena, &p->entries[0], &x->result.refund);
}

static enum payout_verdict judge_sale(struct paying *x, const PGresult *rows, json_t *row)
{
	const struct sale_refund_sums *sums = &x->result.refund;
	const struct hq_stream *s = holder_in(x, row);
	bool is_preview = x->r.proposal == NULL;
	int r = read_pool(x, rows);
	enum code code;

	if (r < 0)
		return r == ERR_FULL ? PAYOUT_TOO_MANY_LOTS : PAYOUT_BOOKS_DIFFER;
	code = build_refund(x, row);
	if (code != CODE_OK && code != CODE_REFUND_EXCEEDS_SALE)
		return code == CODE_BAD_VALUE ? PAYOUT_PART_OF_USE : PAYOUT_BOOKS_DIFFER;
	if (!is_preview && sums->refundable != x->r.sale.refundable)
		return PAYOUT_AMOUNT_DIFFERS;
	if (code != CODE_OK)
		return PAYOUT_NOTHING_LEFT;
	if (!is_preview && (sums->to_payer != x->r.sale.to_payer || sums->amount != x->r.amount))
		return PAYOUT_AMOUNT_DIFFERS;
	/* No store could refund a transferred membership to its tenders instead. */
	if (sums->credited > 0 && json_is_null(json_object_get(row, "buyer")) &&
	    !json_is_true(json_object_get(row, "allows_top_ups")))
		return PAYOUT_NO_TOP_UPS;
	r = read_list(x, rows, HOLDINGS_POINTS, read_points);
	if (r == 0 && s != NULL && s->is_active)
		r = read_holder(x, row);
	if (r < 0)
		return PAYOUT_BOOKS_DIFFER;
	if (x->farthest > CANCEL_IN_REACH)
		return PAYOUT_OFFLINE;
	return !is_preview && sums->points_waived > x->r.sale.points_waived ?
		       PAYOUT_AMOUNT_DIFFERS :
		       PAYOUT_READY;
}

static enum payout_verdict judge_refund(struct paying *x, const PGresult *rows)
{
	json_t *row = json_loads(pg_text(rows, 0, HOLDINGS_SALE), 0, NULL);
	enum payout_verdict verdict = PAYOUT_UNKNOWN_ACCOUNT;

	if (pg_bool(rows, 0, HOLDINGS_IS_CLOSED))
		verdict = PAYOUT_ACCOUNT_CLOSED;
	else if (row != NULL)
		verdict = judge_sale(x, rows, row);
	json_decref(row);
	return verdict;
}

/* ---- deciding ---- */

static bool is_closing(const struct paying *x)
{
	return x->r.lot == 0 && x->r.sale.seq == 0;
}

static enum payout_verdict judge(struct paying *x, const PGresult *rows)
{
	int r;

	if (PQntuples(rows) == 0 || pg_uuid(rows, 0, HOLDINGS_ACCOUNT, x->result.account) < 0)
		return PAYOUT_UNKNOWN_ACCOUNT;
	if (pg_bool(rows, 0, HOLDINGS_IS_DONE))
		return PAYOUT_REPEATED;
	/* The users have agreed to close this account, and not one that it was merged into since. */
	if (is_closing(x) && x->r.proposal != NULL &&
	    memcmp(x->r.account, x->result.account, ACCOUNT_ID_BYTES) != 0)
		return PAYOUT_AMOUNT_DIFFERS;
	/* An offline region may have the note of this very payout, or a grant of its value (MD25). */
	if (pg_bool(rows, 0, HOLDINGS_IS_RECOVERING) || recovery_may_lack_grants(x->h->recovery))
		return PAYOUT_RECOVERING;
	if (x->r.lot == 0 && pg_bool(rows, 0, HOLDINGS_IS_IN_OLD_SYSTEM))
		return PAYOUT_IN_OLD_SYSTEM;
	if (x->r.sale.seq != 0)
		return judge_refund(x, rows);
	r = build(x, rows);
	if (r < 0)
		return r == ERR_FULL ? PAYOUT_TOO_MANY_LOTS : PAYOUT_BOOKS_DIFFER;
	x->result.sums = x->payout.sums;
	if (x->payout.n_entries == 0 && (!is_closing(x) || pg_bool(rows, 0, HOLDINGS_IS_CLOSED)))
		return PAYOUT_NOTHING_LEFT;
	if (x->farthest > CANCEL_IN_REACH)
		return x->farthest == CANCEL_IN_FENCED_HOST ? PAYOUT_STRANDED : PAYOUT_OFFLINE;
	if (x->r.has_amount && x->r.amount != payout_amount(&x->payout.sums))
		return PAYOUT_AMOUNT_DIFFERS;
	return PAYOUT_READY;
}

static void recall(const struct paying *x, const json_t *row, struct card_batch *b)
{
	Trib__V1__ReceiptName name = TRIB__V1__RECEIPT_NAME__INIT;
	uint32_t ttl_ms = (MAX_ROUNDS - x->round) * ROUND_MS;
	uint8_t account[ACCOUNT_ID_BYTES];

	if (text_or_null(row, "sale") != NULL) {
		name.store = text_or_null(row, "store");
		name.has_incarnation = name.has_seq = 1;
		name.incarnation = (uint32_t)number_of(row, "incarnation");
		name.seq = (uint64_t)number_of(row, "seq");
		b->err = down_op_recall_receipt(b->op, holder_in(x, row), &name, ttl_ms);
	} else if (account_parse(text_or_null(row, "account"), account) == 0) {
		cards_recall(b, holder_in(x, row), account, (Trib__V1__Unit)number_of(row, "unit"),
			     number_of(row, "lot"), ttl_ms);
	}
}

static void add_entry(struct paying *x, Trib__V1__Entry e, struct card_batch *b)
{
	char order_no[ORDER_NO_MAX + 1]; /* bills are matched only with entries that have one */
	Trib__V1__Entry header;
	Trib__V1__Decision d;

	cards_begin_entry(b, x->result.account, &d, &header);
	d.request = x->request;
	d.by = x->r.by;
	d.reason = (char *)(uintptr_t)x->r.reason;
	e.decision = &d;
	if (x->r.lot != 0)
		snprintf(order_no, sizeof(order_no), "exception-%.20s", x->r.exception);
	else
		snprintf(order_no, sizeof(order_no), "%s-%llu",
			 is_closing(x) ? "closing" : "refund", (unsigned long long)d.no);
	if (entry_refund(&e) != NULL || entry_refund_top_up(&e) != NULL)
		e.order_no = order_no;
	(void)cards_add_entry(b, &e);
}

/* This entry comes first. After a restore, it is booked again without waiting for any store's entries, and HQ
 * then grants nothing of the account. */
static void add_closing(struct paying *x, struct card_batch *b)
{
	Trib__V1__CardChanged c = TRIB__V1__CARD_CHANGED__INIT;
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;

	cards_set_id(&e.has_account, &e.account, x->result.account);
	cards_set_id(&e.has_card, &e.card, x->result.account);
	c.action = TRIB__V1__CARD_ACTION__CARD_CLOSE;
	e.body_case = TRIB__V1__ENTRY__BODY_CARD_CHANGED;
	e.card_changed = &c;
	add_entry(x, e, b);
}

static void end_claim(const struct paying *x, struct card_batch *b)
{
	char amount[24];
	const struct book_statement s = { .sql = end_claim_sql,
					  .n_params = 4,
					  .values = { x->r.exception, x->r.proposal, amount,
						      x->r.tender.is_to_payer ? amount : NULL },
					  .want_rows = 1 };

	snprintf(amount, sizeof(amount), "%lld", (long long)payout_amount(&x->payout.sums));
	down_op_statement(b->op, &s);
}

static void decide(void *ctx, const PGresult *rows, struct card_batch *b)
{
	struct paying *x = ctx;

	x->wall_ms = b->own.wall_ms;
	x->result.verdict = judge(x, rows);
	if (x->result.verdict != PAYOUT_READY)
		return;
	if (x->farthest == CANCEL_IN_POOL) {
		snprintf(x->request, sizeof(x->request), "%s", pg_text(rows, 0, HOLDINGS_REQUEST));
		b->store = (int32_t)pg_int(rows, 0, HOLDINGS_HOME_STORE);
		if (is_closing(x))
			add_closing(x, b);
		else if (x->r.lot != 0)
			end_claim(x, b);
		for (size_t i = 0; i < x->payout.n_entries; i++)
			add_entry(x, x->payout.entries[i], b);
	} else if (x->round % ROUNDS_OF_A_RECALL == 0) {
		for (size_t i = 0; i < json_array_size(x->recalls) && b->err == 0; i++)
			recall(x, json_array_get(x->recalls, i), b);
	}
}

/* ---- the steps ---- */

static void end(struct paying *x, int err, const char *message)
{
	x->result.err = err;
	x->result.message = message;
	x->r.done(x->r.ctx, &x->result);
	json_decref(x->recalls);
	free(x->payout.records);
	free(x);
}

static json_t *request_json(const struct paying *x)
{
	return json_pack("{s:o, s:I, s:i, s:s?, s:s, s:I, s:I}", "account",
			 sqljson_uuid(x->r.account), "lot", (json_int_t)x->r.lot, "day", x->r.day,
			 "proposal", x->r.proposal, "store", x->r.sale.store, "incarnation",
			 (json_int_t)x->r.sale.incarnation, "seq", (json_int_t)x->r.sale.seq);
}

static void submit(int revents, void *ctx)
{
	struct paying *x = ctx;

	(void)revents;
	x->job.param = request_json(x);
	cards_submit(x->h, &x->job);
}

static void on_done(void *ctx, int err, const char *message)
{
	struct paying *x = ctx;
	/* A grant may have taken a slice or a receipt from HQ since it was read. */
	bool is_overtaken = err == ERR_INVALID;
	bool is_waiting = err == 0 && x->result.verdict == PAYOUT_READY &&
			  x->farthest != CANCEL_IN_POOL;

	if (!is_overtaken && !is_waiting) {
		end(x, err, message);
	} else if (++x->round < MAX_ROUNDS) {
		ev_once(x->h->loop, -1, 0, ROUND_MS / 1000., submit, x);
	} else {
		x->result.verdict = is_waiting ? PAYOUT_OFFLINE : PAYOUT_BOOKS_DIFFER;
		end(x, 0, NULL);
	}
}

static void on_previewed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct paying *x = ctx;

	if (err == 0)
		x->result.verdict = judge(x, rows);
	end(x, err, message);
}

void cards_pay_out(struct hqd *h, const struct payout_request *r)
{
	struct paying *x = xcalloc(1, sizeof(*x));
	char *request;

	x->h = h;
	x->r = *r;
	x->recalls = json_array();
	x->wall_ms = hq_wall_ms();
	x->payout.day = r->lot != 0 ? hq_today() : r->day;
	x->payout.only_lot = r->lot;
	x->payout.is_by_merchant = r->is_by_merchant;
	x->payout.tender = r->tender;
	if (r->proposal != NULL) {
		x->job = (struct card_job){
			.sql = holdings_sql, .decide = decide, .done = on_done, .ctx = x
		};
		submit(0, x);
		return;
	}
	request = sqljson_finish(request_json(x));
	db_query(h->decisions, holdings_sql, 1, (const char *const[]){ request }, on_previewed, x);
	free(request);
}

void cards_read_refund_lines(const json_t *lines, struct payout_sale *ret)
{
	size_t n = json_array_size(lines);

	ret->n_lines = n < PAYOUT_MAX_LINES ? n : PAYOUT_MAX_LINES;
	for (size_t i = 0; i < ret->n_lines; i++) {
		const json_t *l = json_array_get(lines, i);

		ret->lines[i] = (struct refund_line){ (uint32_t)number_of(l, "line") - 1,
						      number_of(l, "qty") };
	}
}

const char *cards_payout_failure(enum payout_verdict verdict)
{
	static const char *const failures[] = {
		[PAYOUT_UNKNOWN_ACCOUNT] = "unknown_account",
		[PAYOUT_RECOVERING] = "hq_recovering",
		[PAYOUT_IN_OLD_SYSTEM] = "in_old_system",
		[PAYOUT_NOTHING_LEFT] = "nothing_left",
		[PAYOUT_TOO_MANY_LOTS] = "too_many_lots",
		[PAYOUT_BOOKS_DIFFER] = "books_differ",
		[PAYOUT_STRANDED] = "value_stranded",
		[PAYOUT_OFFLINE] = "holder_offline",
		[PAYOUT_AMOUNT_DIFFERS] = "amount_differs",
		[PAYOUT_ACCOUNT_CLOSED] = "account_closed",
		[PAYOUT_PART_OF_USE] = "amount_differs",
		[PAYOUT_NO_TOP_UPS] = "seller_takes_no_top_ups",
	};

	return failures[verdict];
}
