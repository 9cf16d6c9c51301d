#include "store-agent/io/journal/journal_stock.h"

#include <stdio.h>
#include <string.h>

#include "common/core/ledger/stock.h"
#include "common/io/xalloc.h"
#include "store-agent/io/journal/journal_internal.h"

#define OFF_SALE_REV "off_sale_rev"

/* Whether the history's index has this entry's order. It lacks what a stolen host has sent. */
static bool is_indexed(struct journal *j, const Trib__V1__Entry *e)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_NAME_GET);
	uint8_t name[HISTORY_NAME_BYTES];
	bool is = false;

	if (e->order_no == NULL)
		return false;
	history_name(entry_record_verb(e), e->order_no, strlen(e->order_no), name);
	journal_bind_blob(st, 1, name, sizeof(name));
	while (journal_row(j, st))
		is |= (uint64_t)sqlite3_column_int64(st, 0) == history_ref(e->incarnation, e->seq);
	return is;
}

/* Whether e, which may be NULL, is a sound entry of this store at that position. */
static bool is_sound(const struct journal *j, const Trib__V1__Entry *e, uint32_t incarnation,
		     uint64_t seq)
{
	const char *why;

	return e != NULL && e->node == j->node && e->incarnation == incarnation && e->seq == seq &&
	       entry_check(e, &why) == 0;
}

/* ---- off sale, and the store's own prices ---- */

int64_t journal_off_sale_rev(struct journal *j)
{
	return journal_get_int(j, OFF_SALE_REV, 0);
}

bool journal_is_off_sale(struct journal *j, const char *sku)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_OFF_SALE_GET);
	bool is;

	journal_bind_text(st, 1, sku);
	is = journal_row(j, st);
	journal_reset(st);
	return is;
}

static void copy_text(char *to, size_t size, sqlite3_stmt *st, int column)
{
	const char *text = (const char *)sqlite3_column_text(st, column);

	snprintf(to, size, "%s", text != NULL ? text : "");
}

struct store_prices journal_read_prices(struct journal *j, int32_t day)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_PRICE_ALL);
	size_t n = 0;

	journal_bind_int(st, 1, day);
	journal_bind_int(st, 2, LOCAL_ARTICLE_DAYS);
	while (journal_row(j, st)) {
		struct store_price *p;

		if (n == j->max_prices) {
			j->max_prices = 2 * n + 16;
			j->prices = xreallocarray(j->prices, j->max_prices, sizeof(*p));
		}
		p = &j->prices[n++];
		copy_text(p->sku, sizeof(p->sku), st, 0);
		copy_text(p->name, sizeof(p->name), st, 1);
		copy_text(p->set_by, sizeof(p->set_by), st, 2);
		p->day = sqlite3_column_int(st, 3);
		p->price = sqlite3_column_int64(st, 4);
	}
	return (struct store_prices){ n, j->prices };
}

/* Whoever approves a price answers for it. */
static void bind_price(sqlite3_stmt *st, const Trib__V1__Entry *e, const Trib__V1__StockLine *l)
{
	journal_bind_int(st, 3, l->price);
	journal_bind_int(st, 4, e->business_day);
	journal_bind_text(st, 5, l->name);
	journal_bind_text(st, 6, e->approved_by != NULL ? e->approved_by : e->operator_);
}

int journal_put_off_sale(struct journal *j, const Trib__V1__Entry *e)
{
	if (e->body_case != TRIB__V1__ENTRY__BODY_STOCK ||
	    stock_has_qty((enum stock_cause)e->stock->action))
		return 0;
	for (size_t i = 0; i < e->stock->n_lines; i++) {
		sqlite3_stmt *st = journal_statement(
			j, stock_is_of_prices(e) ? JOURNAL_PRICE_PUT : JOURNAL_OFF_SALE_PUT);

		journal_bind_text(st, 1, e->stock->lines[i]->sku);
		journal_bind_int(st, 2, (int64_t)history_ref(e->incarnation, e->seq));
		if (stock_is_of_prices(e))
			bind_price(st, e, e->stock->lines[i]);
		else
			journal_bind_int(
				st, 3, e->stock->action == TRIB__V1__STOCK_ACTION__STOCK_OFF_SALE);
		if (journal_write(j, st) < 0)
			return ERR_FULL;
	}
	return journal_put_int(j, OFF_SALE_REV, journal_off_sale_rev(j) + 1);
}

int journal_put_earlier_off_sale(struct journal *j, uint64_t ref, ProtobufCBinaryData bytes,
				 bool is_proven)
{
	const Trib__V1__Entry *e;

	arena_reset(&j->arena);
	e = trib__v1__entry__unpack(&j->arena.allocator, bytes.len, bytes.data);
	if (e == NULL || e->body_case != TRIB__V1__ENTRY__BODY_STOCK ||
	    !is_sound(j, e, history_incarnation(ref), history_seq(ref)) ||
	    !(is_proven || is_indexed(j, e)))
		return 0;
	return journal_put_off_sale(j, e);
}

/* ---- levels ---- */

/* Read an entry of this store into the arena. False: it is not here. *ret is NULL then, and also if the entry
 * is unsound. */
static bool read_entry(struct journal *j, uint32_t incarnation, uint64_t seq,
		       const Trib__V1__Entry **ret)
{
	bool is_own = incarnation == j->incarnation;
	sqlite3_stmt *st =
		journal_statement(j, is_own ? JOURNAL_ENTRY_BYTES : JOURNAL_HISTORY_BYTES);
	const Trib__V1__Entry *e;
	const void *bytes;

	*ret = NULL;
	journal_bind_int(st, 1, (int64_t)(is_own ? seq : history_ref(incarnation, seq)));
	if (!journal_row(j, st))
		return false;
	bytes = sqlite3_column_blob(st, 0);
	e = trib__v1__entry__unpack(&j->arena.allocator, (size_t)sqlite3_column_bytes(st, 0),
				    bytes);
	journal_reset(st);
	if (is_sound(j, e, incarnation, seq))
		*ret = e;
	return true;
}

static int add_movement(struct journal *j, const Trib__V1__Entry *e, const struct stock_movement *m)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_STOCK_ADD);

	journal_bind_text(st, 1, m->sku);
	journal_bind_int(st, 2, e->incarnation);
	journal_bind_int(st, 3, m->qty_milli);
	if (m->cause == STOCK_COUNT)
		journal_bind_int(st, 4, e->wall_ms);
	else
		(void)sqlite3_bind_null(st, 4);
	if (journal_write(j, st) < 0)
		return ERR_FULL;
	st = journal_statement(j, JOURNAL_FIRST_COUNT_ADD);
	journal_bind_text(st, 1, m->sku);
	journal_bind_int(st, 2, (int64_t)history_ref(e->incarnation, e->seq));
	journal_bind_int(st, 3, m->qty_milli);
	return journal_write(j, st);
}

int journal_put_first_count(struct journal *j, const char *sku, int64_t qty_milli, bool is_new)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_FIRST_COUNT_PUT);
	int64_t old = j->incarnation > 1 ? -1 : 0;

	journal_bind_text(st, 1, sku);
	journal_bind_int(st, 2, qty_milli);
	journal_bind_int(st, 3, is_new ? (int64_t)history_ref(j->incarnation, j->end.seq) : old);
	return journal_write(j, st);
}

/* ERR_NOT_FOUND: our own entry refunds a sale that the backfill has not brought yet. ERR_FULL. */
static int add_entry(struct journal *j, uint32_t incarnation, uint64_t seq)
{
	bool is_own = incarnation == j->incarnation;
	const Trib__V1__Entry *e, *sale = NULL;
	const Trib__V1__Refund *refund;
	struct stock_movement m;
	size_t position = 0;
	int r = 0;

	arena_reset(&j->arena);
	if (!read_entry(j, incarnation, seq, &e) || e == NULL)
		return 0;
	refund = stock_refund_of(e);
	if (refund != NULL && !read_entry(j, refund->of_incarnation, refund->of_seq, &sale) &&
	    is_own)
		return ERR_NOT_FOUND;
	if (!stock_next_movement(e, sale, &position, &m) || !(is_own || is_indexed(j, e)))
		return 0;
	do {
		if (stock_has_qty(m.cause))
			r = add_movement(j, e, &m);
	} while (r == 0 && stock_next_movement(e, sale, &position, &m));
	return r;
}

/* Continue an incarnation's sum towards last_seq, and count the entries down in *n. ERR_AGAIN: *n was too
 * small. The other errors are those of add_entry(). */
static int sum_incarnation(struct journal *j, uint32_t incarnation, uint64_t last_seq, size_t *n)
{
	char name[32] = "stock_seq";
	uint64_t from, seq;
	int r = 0;

	if (incarnation != j->incarnation)
		snprintf(name, sizeof(name), "stock_seq_%u", (unsigned)incarnation);
	from = (uint64_t)journal_get_int(j, name, 0);
	for (seq = from; seq < last_seq; seq++, --*n) {
		r = *n > 0 ? add_entry(j, incarnation, seq + 1) : ERR_AGAIN;
		if (r < 0)
			break;
	}
	if (seq > from && r != ERR_FULL && journal_put_int(j, name, (int64_t)seq) < 0)
		return ERR_FULL;
	return r;
}

static bool has_ended(struct journal *j, uint32_t incarnation, uint64_t last_seq)
{
	const Trib__V1__Entry *e;

	arena_reset(&j->arena);
	return read_entry(j, incarnation, last_seq, &e) && e != NULL &&
	       e->body_case == TRIB__V1__ENTRY__BODY_INCARNATION_ENDED;
}

int journal_sum_stock(struct journal *j, bool is_history_here, size_t n,
		      struct journal_stock_sums *ret)
{
	struct journal_stock_sums sums = { .has_history = is_history_here };
	uint64_t indexed[INCARNATION_MAX];
	int r = sum_incarnation(j, j->incarnation, j->end.seq, &n);

	sums.has_own = r == 0;
	if (r == ERR_NOT_FOUND)
		r = 0;
	journal_history_indexed(j, indexed);
	for (uint32_t i = 1; i < j->incarnation && is_history_here && r == 0; i++) {
		r = sum_incarnation(j, i, indexed[i - 1], &n);
		if (r == 0 && !has_ended(j, i, indexed[i - 1]))
			sums.unended = i;
	}
	if (r == 0)
		*ret = sums;
	return r;
}

struct journal_level journal_stock_level(struct journal *j, const struct journal_stock_sums *sums,
					 const char *sku)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_STOCK_GET);
	struct journal_level level = { .is_counted = false };
	uint32_t counted_in = 0;
	bool has_moved_earlier = false;

	journal_bind_text(st, 1, sku);
	while (!level.is_counted && journal_row(j, st)) {
		level.qty_milli += sqlite3_column_int64(st, 1);
		has_moved_earlier |= sqlite3_column_int64(st, 0) < j->incarnation;
		level.is_counted = sqlite3_column_type(st, 2) != SQLITE_NULL;
		level.counted_ms = sqlite3_column_int64(st, 2);
		counted_in = level.is_counted ? (uint32_t)sqlite3_column_int(st, 0) : 0;
	}
	journal_reset(st);
	st = journal_statement(j, JOURNAL_FIRST_COUNT_GET);
	journal_bind_text(st, 1, sku);
	if (!level.is_counted && journal_row(j, st)) {
		level.at_import_milli = sqlite3_column_int64(st, 0);
		level.is_import_unknown = has_moved_earlier && sqlite3_column_int64(st, 1) < 0;
	}
	journal_reset(st);
	level.is_known = sums->has_own && (sums->has_history || counted_in == j->incarnation);
	level.needs_count = sums->unended != 0 && counted_in <= sums->unended;
	return level;
}
