/* Fills the parameters of the statements that write cursors, accounts, seals and the quarantine. Called
 * through book_sqls. */
#include <string.h>

#include "common/core/ledger/items.h"
#include "hq/io/books/book_fill.h"

static void field_text(struct pg_buffer *b, const char *s)
{
	if (s == NULL)
		pg_field_null(b);
	else
		pg_field(b, s, strlen(s));
}

/* ---- cursors ---- */

static bool moved(const struct cursor_row *c)
{
	return c->to.seq != c->from.seq;
}

#define EACH_CURSOR(c)                                                                    \
	for (const struct cursor_row *c = g->cursors; c < g->cursors + g->n_cursors; c++) \
		if (moved(c))

static bool put_signed_heads(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;

	b = pg_array(p, PG_INT4, g->n_signed);
	for (size_t i = 0; i < g->n_signed; i++)
		pg_field_i32(b, g->signed_heads[i].store);
	b = pg_array(p, PG_INT4, g->n_signed);
	for (size_t i = 0; i < g->n_signed; i++)
		pg_field_i32(b, (int32_t)g->signed_heads[i].incarnation);
	b = pg_array(p, PG_INT8, g->n_signed);
	for (size_t i = 0; i < g->n_signed; i++)
		pg_field_i64(b, (int64_t)g->signed_heads[i].seq);
	b = pg_array(p, PG_BYTEA, g->n_signed);
	for (size_t i = 0; i < g->n_signed; i++)
		pg_field(b, g->signed_heads[i].signed_head.data,
			 g->signed_heads[i].signed_head.len);
	return g->n_signed > 0;
}

bool book_fill_cursors(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;
	size_t n = 0;

	EACH_CURSOR(c)
	n++;
	b = pg_array(p, PG_INT4, n);
	EACH_CURSOR(c)
	pg_field_i32(b, c->store);
	b = pg_array(p, PG_INT4, n);
	EACH_CURSOR(c)
	pg_field_i32(b, (int32_t)c->incarnation);
	b = pg_array(p, PG_INT8, n);
	EACH_CURSOR(c)
	pg_field_i64(b, (int64_t)c->from.seq);
	b = pg_array(p, PG_INT8, n);
	EACH_CURSOR(c)
	pg_field_i64(b, (int64_t)c->to.seq);
	b = pg_array(p, PG_BYTEA, n);
	EACH_CURSOR(c)
	pg_field(b, c->to.head, HEAD_BYTES);
	pg_value_i64(p, (int64_t)n);
	b = pg_array(p, PG_INT8, n);
	EACH_CURSOR(c)
	pg_field_i64(b, (int64_t)c->rules.newest);
	b = pg_array(p, PG_INT8, n);
	EACH_CURSOR(c)
	pg_field_i64(b, (int64_t)c->rules.lowest);
	b = pg_array(p, PG_INT8, n);
	EACH_CURSOR(c)
	pg_field_i64(b, (int64_t)c->down_seq);
	return put_signed_heads(g, p) || n > 0;
}

/* ---- accounts and cards ---- */

static const ProtobufCBinaryData *card_of(const struct opened_row *o)
{
	return &o->entry->account_opened->card_sealed;
}

#define EACH_OPENED(o) \
	for (const struct opened_row *o = g->opened; o < g->opened + g->n_opened; o++)

bool book_fill_accounts(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;
	size_t n = 0;

	EACH_OPENED(o)
	n++;
	b = pg_array(p, PG_UUID, n);
	EACH_OPENED(o)
	pg_field(b, o->entry->account.data, ACCOUNT_ID_BYTES);
	b = pg_array(p, PG_TEXT, n);
	EACH_OPENED(o)
	field_text(b, o->entry->account_opened->account_type);
	b = pg_array(p, PG_INT4, n);
	EACH_OPENED(o)
	pg_field_i32(b, o->store);
	b = pg_array(p, PG_TEXT, n);
	EACH_OPENED(o)
	field_text(b, o->entry->account_opened->card_masked);
	b = pg_array(p, PG_TIMESTAMPTZ, n);
	EACH_OPENED(o)
	pg_field_i64(b, pg_timestamp(o->entry->wall_ms));
	b = pg_array(p, PG_BOOL, n);
	EACH_OPENED(o)
	pg_field_bool(b, o->entry->account_opened->has_pin);
	b = pg_array(p, PG_BYTEA, n);
	EACH_OPENED(o)
	{
		const Trib__V1__AccountOpened *m = o->entry->account_opened;

		if (m->has_pin_sealed)
			pg_field(b, m->pin_sealed.data, m->pin_sealed.len);
		else
			pg_field_null(b);
	}
	b = pg_array(p, PG_BOOL, n);
	EACH_OPENED(o)
	{
		if (o->entry->account_opened->has_has_member)
			pg_field_bool(b, o->entry->account_opened->has_member);
		else
			pg_field_null(b);
	}
	b = pg_array(p, PG_TEXT, n);
	EACH_OPENED(o)
	{
		const char *home = o->entry->account_opened->home;

		if (home != NULL && store_code_is_valid(home))
			field_text(b, home);
		else
			pg_field_null(b);
	}
	return n > 0;
}

bool book_fill_members(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;
	size_t n = 0;

	EACH_OPENED(o)
	n += o->entry->account_opened->has_member ? 1 : 0;
	b = pg_array(p, PG_UUID, n);
	EACH_OPENED(o)
	{
		if (o->entry->account_opened->has_member)
			pg_field(b, o->entry->account.data, ACCOUNT_ID_BYTES);
	}
	return n > 0;
}

bool book_fill_pins(const struct ingest_group *g, struct pg_params *p)
{
	size_t n = g->n_pins;
	struct pg_buffer *accounts = pg_array(p, PG_UUID, n), *stores = pg_array(p, PG_INT4, n);
	struct pg_buffer *counts = pg_array(p, PG_INT8, n), *times = pg_array(p, PG_TIMESTAMPTZ, n);
	struct pg_buffer *seals = pg_array(p, PG_BYTEA, n);

	for (size_t i = 0; i < n; i++) {
		const Trib__V1__Entry *e = g->pins[i];
		bool opens = e->body_case == TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED;

		pg_field(accounts, e->account.data, ACCOUNT_ID_BYTES);
		pg_field_i32(stores, e->node);
		pg_field_i64(times, pg_timestamp(e->wall_ms));
		if (opens)
			pg_field_null(counts);
		else
			pg_field_i64(counts, e->body_case != TRIB__V1__ENTRY__BODY_PIN_EVENT ?
						     0 :
						     e->pin_event->failures);
		if (opens && e->account_opened->pin_sealed.len > 0)
			pg_field(seals, e->account_opened->pin_sealed.data,
				 e->account_opened->pin_sealed.len);
		else
			pg_field_null(seals);
	}
	return n > 0;
}

bool book_fill_cards(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;

	b = pg_array(p, PG_TEXT, g->n_opened);
	for (size_t i = 0; i < g->n_opened; i++)
		field_text(b, g->opened[i].entry->account_opened->card_masked);
	b = pg_array(p, PG_BYTEA, g->n_opened);
	for (size_t i = 0; i < g->n_opened; i++)
		pg_field(b, card_of(&g->opened[i])->data, card_of(&g->opened[i])->len);
	b = pg_array(p, PG_UUID, g->n_opened);
	for (size_t i = 0; i < g->n_opened; i++)
		pg_field(b, g->opened[i].entry->account.data, ACCOUNT_ID_BYTES);
	return g->n_opened > 0;
}

/* The card with which the entry takes value or points; NULL: it takes none. */
static const uint8_t *paid_with(const Trib__V1__Entry *e)
{
	static const uint8_t zeroes[ACCOUNT_ID_BYTES], unknown[ACCOUNT_ID_BYTES] = { 1 };
	bool is_named = e->card.len > 0 && memcmp(e->card.data, zeroes, sizeof(zeroes)) != 0;
	bool is_order = entry_is_purchase(e) ||
			e->body_case == TRIB__V1__ENTRY__BODY_POINTS_REDEEMED;

	/* A payout always names the card that was shown. A lane's cancel of its own recent
	 * top-up may have none. */
	if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP)
		return is_named ? e->card.data : unknown;
	for (size_t i = 0; is_order && i < e->n_effects; i++) {
		if (e->effects[i]->principal + e->effects[i]->bonus < 0)
			return !e->has_card ? e->account.data : is_named ? e->card.data : unknown;
	}
	return NULL;
}

/* Add three arrays: the entries' accounts or else cards, their incarnations and their numbers. */
static void put_positions(const Trib__V1__Entry *const *entries, size_t n, struct pg_params *p)
{
	struct pg_buffer *ids = pg_array(p, PG_UUID, n), *holders = pg_array(p, PG_INT4, n);
	struct pg_buffer *seqs = pg_array(p, PG_INT8, n);

	for (size_t i = 0; i < n; i++) {
		const Trib__V1__Entry *e = entries[i];

		pg_field(ids, e->has_account ? e->account.data : e->card.data, ACCOUNT_ID_BYTES);
		pg_field_i32(holders, holder_of(e->node, e->incarnation));
		pg_field_i64(seqs, (int64_t)e->seq);
	}
}

bool book_fill_card_uses(const struct ingest_group *g, struct pg_params *p)
{
	static const uint8_t none[ACCOUNT_ID_BYTES]; /* an array with nulls has no quick index */
	struct pg_buffer *cards;

	put_positions(g->of_accounts, g->n_of_accounts, p);
	cards = pg_array(p, PG_UUID, g->n_of_accounts);
	for (size_t i = 0; i < g->n_of_accounts; i++) {
		const uint8_t *card = paid_with(g->of_accounts[i]);

		pg_field(cards, card != NULL ? card : none, ACCOUNT_ID_BYTES);
	}
	return g->n_of_accounts > 0;
}

bool book_fill_card_dues(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *points, *operators;

	put_positions(g->card_dues, g->n_card_dues, p);
	points = pg_array(p, PG_INT8, g->n_card_dues);
	operators = pg_array(p, PG_TEXT, g->n_card_dues);
	for (size_t i = 0; i < g->n_card_dues; i++) {
		const Trib__V1__Entry *e = g->card_dues[i];

		pg_field_i64(points, -e->points_owed);
		if (e->operator_ != NULL)
			pg_field(operators, e->operator_, strlen(e->operator_));
		else
			pg_field_null(operators);
	}
	return g->n_card_dues > 0;
}

/* ---- seals and verdicts ---- */

/* Quarantined seals, too: book.day_seal leaves them out. */
static const Trib__V1__DaySealed *seal_of(const struct journal_row *row)
{
	return row->entry != NULL && row->entry->body_case == TRIB__V1__ENTRY__BODY_DAY_SEALED ?
		       row->entry->day_sealed :
		       NULL;
}

#define EACH_SEAL(r, m)                                                           \
	for (const struct journal_row *r = g->rows; r < g->rows + g->n_rows; r++) \
		for (const Trib__V1__DaySealed *m = seal_of(r); m != NULL; m = NULL)

bool book_fill_seals(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;
	size_t n = 0;

	EACH_SEAL(r, m)
	n++;
	if (n == 0)
		return false;
	b = pg_array(p, PG_INT4, n);
	EACH_SEAL(r, m)
	pg_field_i32(b, r->store);
	b = pg_array(p, PG_INT4, n);
	EACH_SEAL(r, m)
	pg_field_i32(b, (int32_t)r->incarnation);
	b = pg_array(p, PG_INT8, n);
	EACH_SEAL(r, m)
	pg_field_i64(b, (int64_t)r->seq);
	b = pg_array(p, PG_DATE, n);
	EACH_SEAL(r, m)
	pg_field_i32(b, pg_date(m->day));
	b = pg_array(p, PG_TIMESTAMPTZ, n);
	EACH_SEAL(r, m)
	pg_field_i64(b, pg_timestamp(r->entry->wall_ms));
	b = pg_array(p, PG_TEXT, n);
	EACH_SEAL(r, m)
	field_text(b, r->entry->operator_);
	b = pg_array(p, PG_INT8, n);
	EACH_SEAL(r, m)
	{
		if (m->has_pos_stored_value)
			pg_field_i64(b, m->pos_stored_value);
		else
			pg_field_null(b);
	}
	b = pg_array(p, PG_INT8, n);
	EACH_SEAL(r, m)
	{
		if (m->has_pos_count)
			pg_field_i64(b, m->pos_count);
		else
			pg_field_null(b);
	}
	b = pg_array(p, PG_BOOL, n);
	EACH_SEAL(r, m)
	pg_field_bool(b, m->is_mismatch);
	return true;
}

/* The accounts of the quarantined entries, or the keys of their walk-in sales. */
static void put_blocked(const struct ingest_group *g, bool of_walk_ins, struct pg_buffer *b)
{
	for (const struct quarantine_row *q = g->quarantined; q < g->quarantined + g->n_quarantined;
	     q++) {
		if (of_walk_ins ? q->is_walk_in : q->has_account)
			pg_field(b, q->account, ACCOUNT_ID_BYTES);
		else
			pg_field_null(b);
	}
}

bool book_fill_quarantine(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;
	size_t n = g->n_quarantined;

	b = pg_array(p, PG_INT4, n);
	for (size_t i = 0; i < n; i++)
		pg_field_i32(b, g->quarantined[i].store);
	b = pg_array(p, PG_INT4, n);
	for (size_t i = 0; i < n; i++)
		pg_field_i32(b, (int32_t)g->quarantined[i].incarnation);
	b = pg_array(p, PG_INT8, n);
	for (size_t i = 0; i < n; i++)
		pg_field_i64(b, (int64_t)g->quarantined[i].seq);
	put_blocked(g, false, pg_array(p, PG_UUID, n));
	put_blocked(g, true, pg_array(p, PG_UUID, n));
	b = pg_array(p, PG_TEXT, n);
	for (size_t i = 0; i < n; i++)
		field_text(b, g->quarantined[i].reason);
	b = pg_array(p, PG_TEXT, n);
	for (size_t i = 0; i < n; i++)
		field_text(b, g->quarantined[i].detail);
	return n > 0;
}

static void put_numbers(struct pg_buffer *b, const int64_t *numbers, size_t n)
{
	for (size_t i = 0; i < n; i++)
		pg_field_i64(b, numbers[i]);
}

bool book_fill_memberships(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *accounts, *plans, *tiers, *numbers;
	size_t n = 0;

	for (size_t i = 0; i < g->n_of_accounts; i++)
		n += entry_membership(g->of_accounts[i]) != NULL;
	if (n == 0)
		return false;
	accounts = pg_array(p, PG_UUID, n);
	plans = pg_array(p, PG_TEXT, n);
	tiers = pg_array(p, PG_TEXT, n);
	numbers = pg_array(p, PG_INT8, 12 * n);
	for (size_t i = 0; i < g->n_of_accounts; i++) {
		const Trib__V1__Entry *e = g->of_accounts[i];
		const Trib__V1__Membership *m = entry_membership(e);
		const Trib__V1__PointsRate *rate = m != NULL ? e->sale->points_rate : NULL;

		if (m == NULL)
			continue;
		pg_field(accounts, e->account.data, ACCOUNT_ID_BYTES);
		pg_field(plans, m->plan, strlen(m->plan));
		pg_field(tiers, m->tier, strlen(m->tier));
		put_numbers(numbers,
			    (const int64_t[]){
				    e->node, e->incarnation, (int64_t)e->seq, e->business_day,
				    m->first_day, m->last_day, m->gives_tier, e->sale->payable,
				    rate != NULL ? rate->num : 0, rate != NULL ? rate->den : 1,
				    m->not_before, m->ordinal },
			    12);
	}
	return true;
}

/* Append the entry's changes for trib.note_coupon_uses() unless b is NULL, and count them. A write-off
 * has removed the effects' terms. */
static size_t put_coupon_uses(const struct ingest_group *g, const Trib__V1__Entry *e,
			      struct pg_buffer *b)
{
	const Trib__V1__Refund *r = entry_refund(e);
	int64_t row[7] = { e->node,       e->incarnation,  (int64_t)e->seq, 0,
			   entry_kind(e), g->late == NULL, e->business_day };
	size_t n = 0;

	if (r == NULL && e->body_case != TRIB__V1__ENTRY__BODY_SALE)
		return 0;
	/* A late refund of a receipt that has moved on does not count for it, so the receipt's holder may
	 * still return the coupon. */
	if (r != NULL && g->late != NULL && g->verdict->booked_late->is_receipt_gone)
		return 0;
	if (r != NULL) {
		row[0] = r->has_of_node ? r->of_node : e->node;
		row[1] = r->of_incarnation;
		row[2] = (int64_t)r->of_seq;
	}
	for (size_t i = 0; i < e->n_effects; i++) {
		if (e->effects[i]->unit != TRIB__V1__UNIT__UNIT_USES)
			continue;
		row[3] = e->effects[i]->lot;
		row[5] &= effect_has_item(e->effects[i]);
		if (b != NULL)
			put_numbers(b, row, 7);
		n++;
	}
	if (n > 0 || e->body_case != TRIB__V1__ENTRY__BODY_REVERSAL)
		return n;
	if (b != NULL) /* it may have kept a coupon that it had to take */
		put_numbers(b, row, 7);
	return 1;
}

bool book_fill_coupon_uses(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;
	size_t n = 0;

	for (size_t i = 0; i < g->n_of_accounts; i++)
		n += put_coupon_uses(g, g->of_accounts[i], NULL);
	if (n == 0)
		return false;
	b = pg_array(p, PG_INT8, 7 * n);
	for (size_t i = 0; i < g->n_of_accounts; i++)
		(void)put_coupon_uses(g, g->of_accounts[i], b);
	return true;
}

/* Only the database knows which refunds are of a membership, so it gets all. */
bool book_fill_membership_refunds(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;
	size_t n_of_sales = 0;

	for (size_t i = 0; i < g->n_refunds; i++)
		n_of_sales += entry_refund(g->refunds[i]) != NULL;
	if (n_of_sales == 0)
		return false;
	b = pg_array(p, PG_INT8, 12 * n_of_sales);
	for (size_t i = 0; i < g->n_refunds; i++) {
		const Trib__V1__Entry *e = g->refunds[i];
		const Trib__V1__Refund *r = entry_refund(e);
		bool is_undo = e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL;

		if (r == NULL)
			continue;
		put_numbers(b,
			    (const int64_t[]){
				    e->node, e->incarnation, (int64_t)e->seq, e->business_day,
				    r->has_of_node ? r->of_node : e->node, r->of_incarnation,
				    (int64_t)r->of_seq, is_undo ? -r->amount : r->amount,
				    is_undo ? e->reversal->of_incarnation : e->incarnation,
				    (int64_t)(is_undo ? e->reversal->of_seq : e->seq),
				    r->has_days_used ? r->days_used : -1,
				    r->has_saved ? r->saved : -1 },
			    12);
	}
	return true;
}

bool book_fill_savings(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;
	size_t n = 0;

	for (size_t i = 0; i < g->n_of_accounts; i++)
		n += g->of_accounts[i]->n_savings;
	if (n == 0)
		return false;
	b = pg_array(p, PG_INT8, 5 * n);
	for (size_t i = 0; i < g->n_of_accounts; i++) {
		const Trib__V1__Entry *e = g->of_accounts[i];

		for (size_t k = 0; k < e->n_savings; k++) {
			const Trib__V1__Saving *x = e->savings[k];

			put_numbers(b,
				    (const int64_t[]){ x->node, x->incarnation, (int64_t)x->seq,
						       x->amount, e->node },
				    5);
		}
	}
	return true;
}
