#include "common/core/ledger/day_sum.h"

#include <assert.h>
#include <string.h>

#include "common/core/money.h"
#include "common/core/pickup.h"

/* The cells of "" take at most this in a seal, however many operators are added to them. */
#define OTHERS_BYTES (16u * 1024)

void day_sum_init(struct day_sum *s)
{
	memset(s, 0, offsetof(struct day_sum, fold));
	s->n_names = DAY_SUM_LISTED;
}

static int compare_names(const struct day_sum *s, unsigned a, unsigned b)
{
	if (a < DAY_SUM_LISTED || b < DAY_SUM_LISTED)
		return (int)a - (int)b;
	return strcmp(s->names[a], s->names[b]);
}

static int compare(const struct day_sum *s, const struct day_sum_cell *a,
		   const struct day_sum_cell *b)
{
	if (a->kind != b->kind)
		return a->kind - b->kind;
	if (a->tender != b->tender)
		return a->tender - b->tender;
	if (a->unit != b->unit)
		return a->unit - b->unit;
	return compare_names(s, a->who, b->who);
}

/* The index of the cell with that key, or where it must be inserted. */
static size_t find(const struct day_sum *s, const struct day_sum_cell *key)
{
	size_t low = 0, high = s->n_cells;

	while (low < high) {
		size_t mid = low + (high - low) / 2;

		if (compare(s, &s->cells[mid], key) < 0)
			low = mid + 1;
		else
			high = mid;
	}
	return low;
}

/* Add x to the cell with its key, or insert it as a new cell, for which there must be space. */
static int add_cell(struct day_sum *s, const struct day_sum_cell *x)
{
	size_t i = find(s, x);
	struct day_sum_cell *c = &s->cells[i];
	int r;

	if (i < s->n_cells && compare(s, c, x) == 0) {
		r = money_add(c->count, x->count, &c->count);
		return r < 0 ? r : money_add(c->amount, x->amount, &c->amount);
	}
	assert(s->n_cells < DAY_SUM_MAX_CELLS);
	memmove(c + 1, c, (s->n_cells - i) * sizeof(*c));
	*c = *x;
	s->n_cells++;
	return 0;
}

/* Add the cells of the operator that was listed last to "". */
static int unlist_last(struct day_sum *s)
{
	unsigned last = (unsigned)(s->n_names - 1);
	size_t i = 0;

	while (i < s->n_cells) {
		struct day_sum_cell x = s->cells[i];
		int r;

		if (x.who != last) {
			i++;
			continue;
		}
		s->n_cells--;
		memmove(&s->cells[i], &s->cells[i + 1], (s->n_cells - i) * sizeof(x));
		x.who = DAY_SUM_OTHERS;
		r = add_cell(s, &x); /* goes to i or before it, so look at i again */
		if (r < 0)
			return r;
	}
	s->n_names--;
	s->is_closed = true; /* D2: this operator's later entries must go to "" too */
	return 0;
}

static uint16_t who_is(struct day_sum *s, const char *name)
{
	size_t len;

	if (name == NULL)
		return DAY_SUM_NOBODY;
	len = strnlen(name, OPERATOR_MAX + 1);
	if (len == 0 || len > OPERATOR_MAX)
		return DAY_SUM_OTHERS;
	for (size_t i = DAY_SUM_LISTED; i < s->n_names; i++) {
		if (strcmp(s->names[i], name) == 0)
			return (uint16_t)i;
	}
	s->is_closed |= s->n_names == DAY_SUM_LISTED + DAY_SUM_MAX_OPERATORS;
	if (s->is_closed)
		return DAY_SUM_OTHERS;
	memcpy(s->names[s->n_names], name, len + 1);
	return (uint16_t)s->n_names++;
}

static int add_totals(struct day_sum *s, const Trib__V1__Entry *e)
{
	const struct fold *f = &s->fold;
	uint16_t who;
	int r = 0;

	while (r == 0 && s->n_cells + f->n_totals > DAY_SUM_MAX_CELLS &&
	       s->n_names > DAY_SUM_LISTED)
		r = unlist_last(s);
	who = f->n_totals > 0 ? who_is(s, e->operator_) : DAY_SUM_NOBODY;
	for (size_t i = 0; i < f->n_totals && r == 0; i++) {
		const struct day_total *t = &f->totals[i];
		const struct day_sum_cell x = { t->kind, t->tender, t->unit,
						who,     t->count,  t->amount };

		r = add_cell(s, &x);
	}
	return r;
}

/* The entry's share of the stored value. For a till, all of a refund comes back, even if bonus in
 * it expires at once. */
static int64_t stored_value_of(const struct fold *f)
{
	int64_t sum = 0;

	for (size_t i = 0; i < f->n_totals; i++) {
		const struct day_total *t = &f->totals[i];

		if (t->tender != TENDER_KIND_STORED_VALUE)
			continue;
		if (t->kind == TOTAL_SALE || t->kind == TOTAL_REVERSAL_REFUND ||
		    t->kind == TOTAL_REVERSAL_REFUND_TO_CARD)
			sum += t->amount; /* of one entry, so it fits */
		else if (t->kind == TOTAL_REFUND || t->kind == TOTAL_REFUND_TO_CARD)
			sum -= t->amount;
	}
	return sum;
}

/* Combine incarnation and seq into one number, which orders the entries of all incarnations. */
static uint64_t seq_of(uint32_t incarnation, uint64_t seq)
{
	return ((uint64_t)incarnation << 32) + seq;
}

/* Note that this entry is of the day. */
static void add_seq(struct day_sum *s, uint64_t seq)
{
	if (s->first_seq == 0)
		s->first_seq = seq;
	else if (seq > s->last_seq + 1 && s->n_gaps < DAY_SUM_MAX_GAPS) {
		s->gaps[s->n_gaps].first_seq = s->last_seq + 1;
		s->gaps[s->n_gaps++].last_seq = seq - 1;
	}
	s->last_seq = seq;
}

/* Whether the earlier entry at seq is of the day. */
static bool has_seq(const struct day_sum *s, uint64_t seq)
{
	for (size_t i = 0; i < s->n_gaps; i++) {
		if (seq >= s->gaps[i].first_seq && seq <= s->gaps[i].last_seq)
			return false;
	}
	return seq >= s->first_seq;
}

/* True if the cancel undoes an order of the same day. */
static bool undoes_order(const struct day_sum *s, const Trib__V1__Entry *e)
{
	uint32_t incarnation = e->incarnation;
	uint64_t seq = 0;

	switch ((int)e->body_case) {
	case TRIB__V1__ENTRY__BODY_REFUND:
		seq = e->refund->of_seq;
		incarnation = e->refund->of_incarnation;
		break;
	case TRIB__V1__ENTRY__BODY_REFUND_TOP_UP:
		seq = e->refund_top_up->of_seq;
		incarnation = e->refund_top_up->of_incarnation;
		break;
	case TRIB__V1__ENTRY__BODY_REVERSAL:
		seq = e->reversal->of_seq;
		incarnation = e->reversal->of_incarnation;
		break;
	case TRIB__V1__ENTRY__BODY_ORDER_CANCELLED: /* seq 0: the order never arrived */
		seq = e->order_cancelled->of_seq;
		incarnation = e->order_cancelled->of_incarnation;
		break;
	}
	return incarnation <= e->incarnation && has_seq(s, seq_of(incarnation, seq));
}

int day_sum_add(struct day_sum *s, const Trib__V1__Entry *e, int64_t *ret_stored_value)
{
	const char *why;
	bool is_online = online_order_is_number(e->order_no);
	int64_t stored_value;
	int r = fold_entry(e, &s->fold, &why);

	if (r < 0)
		return ERR_INVALID;
	add_seq(s, seq_of(e->incarnation, e->seq));
	stored_value = is_online ? 0 : stored_value_of(&s->fold);
	r = add_totals(s, e);
	if (r == 0)
		r = money_add(s->stored_value, stored_value, &s->stored_value);
	if (r < 0)
		return r;
	if (!is_online && entry_order_verb(e) != 0)
		s->orders++;
	else if (!is_online && e->has_cancels && undoes_order(s, e))
		s->orders--;
	*ret_stored_value = stored_value;
	return 0;
}

static size_t varint_bytes(int64_t v)
{
	uint64_t u = (uint64_t)v;
	size_t n = 1;

	while (u >= 0x80) {
		u >>= 7;
		n++;
	}
	return n;
}

/* The most bytes that a cell takes in a seal: up to three for its own tag and length, and one for
 * each field's tag. */
static size_t cell_bytes(const struct day_sum *s, const struct day_sum_cell *c)
{
	return 3 + 5 + varint_bytes(c->kind) + varint_bytes(c->tender) + varint_bytes(c->unit) +
	       varint_bytes(c->count) + varint_bytes(c->amount) +
	       (c->who == DAY_SUM_NOBODY ? 0 : 2 + strlen(s->names[c->who]));
}

/* How many names can stay listed so that the seal fits an entry (D4). */
static size_t names_that_fit(const struct day_sum *s)
{
	size_t bytes[DAY_SUM_LISTED + DAY_SUM_MAX_OPERATORS] = { 0 }, all = 0, n = 0;

	for (size_t i = 0; i < s->n_cells; i++) {
		bytes[s->cells[i].who] += cell_bytes(s, &s->cells[i]);
		all += cell_bytes(s, &s->cells[i]);
	}
	if (all <= DAY_SUM_MAX_BYTES)
		return s->n_names;
	bytes[DAY_SUM_OTHERS] = OTHERS_BYTES;
	for (all = 0; n < s->n_names && all + bytes[n] <= DAY_SUM_MAX_BYTES; n++)
		all += bytes[n];
	return n > DAY_SUM_LISTED ? n : DAY_SUM_LISTED;
}

static void fill_total(struct day_sum *s, const struct day_sum_cell *c, Trib__V1__SealedTotal *ret)
{
	trib__v1__sealed_total__init(ret);
	ret->kind = c->kind;
	ret->tender = c->tender;
	ret->unit = c->unit;
	ret->count = c->count;
	ret->amount = c->amount;
	if (c->who != DAY_SUM_NOBODY)
		ret->operator_ = s->names[c->who];
}

int day_sum_fill(struct day_sum *s, struct arena *a, Trib__V1__DaySealed *ret)
{
	size_t keep = names_that_fit(s);
	Trib__V1__SealedTotal **list, *totals;
	int r = 0;

	while (r == 0 && s->n_names > keep)
		r = unlist_last(s);
	if (r < 0)
		return r;
	list = arena_alloc(a, s->n_cells * sizeof(*list));
	totals = arena_alloc(a, s->n_cells * sizeof(*totals));
	if (list == NULL || totals == NULL)
		return ERR_FULL;
	for (size_t i = 0; i < s->n_cells; i++) {
		list[i] = &totals[i];
		fill_total(s, &s->cells[i], list[i]);
	}
	ret->n_totals = s->n_cells;
	ret->totals = list;
	return 0;
}
