/* The parameters of the statements that change holdings, lots and owed points. */
#include <stdlib.h>
#include <string.h>

#include "hq/io/books/book_fill.h"

enum holding_class {
	CHANGE, /* a slice whose row must exist */
	ISSUE, /* a new lot of value or uses, whose row must not exist yet */
	ARRIVAL, /* a slice of another node's lot, or of the pool: its row may exist */
	POINTS, /* a points lot: its row may exist */
};

static enum holding_class class_of(const struct holding_delta *d)
{
	if (d->key.unit == TRIB__V1__UNIT__UNIT_POINTS)
		return POINTS;
	if (d->is_issue)
		return ISSUE;
	return d->may_be_new ? ARRIVAL : CHANGE;
}

static size_t count_class(const struct ingest_group *g, enum holding_class cls)
{
	size_t n = 0;

	for (size_t i = 0; i < g->holdings.n; i++)
		n += class_of(cells_sorted(&g->holdings, i)) == cls;
	return n;
}

#define EACH_HOLDING(d, cls)                                                         \
	for (size_t i_ = 0; i_ < g->holdings.n; i_++)                                \
		for (const struct holding_delta *d = cells_sorted(&g->holdings, i_); \
		     d != NULL && class_of(d) == (cls); d = NULL)

static void fill_keys(const struct ingest_group *g, struct pg_params *p, enum holding_class cls,
		      size_t n)
{
	struct pg_buffer *b;

	b = pg_array(p, PG_INT4, n);
	EACH_HOLDING(d, cls)
	pg_field_i32(b, d->key.node);
	b = pg_array(p, PG_UUID, n);
	EACH_HOLDING(d, cls)
	pg_field(b, d->key.account, ACCOUNT_ID_BYTES);
	b = pg_array(p, PG_INT8, n);
	EACH_HOLDING(d, cls)
	pg_field_i64(b, d->key.lot);
	b = pg_array(p, PG_INT2, n);
	EACH_HOLDING(d, cls)
	pg_field_i16(b, (int16_t)d->key.unit);
	b = pg_array(p, PG_INT8, n);
	EACH_HOLDING(d, cls)
	pg_field_i64(b, d->principal);
	b = pg_array(p, PG_INT8, n);
	EACH_HOLDING(d, cls)
	pg_field_i64(b, d->bonus);
}

static int compare_ids(const void *a, const void *b)
{
	return memcmp(*(const uint8_t *const *)a, *(const uint8_t *const *)b, ACCOUNT_ID_BYTES);
}

/* Add an array: whether the group itself opens the slice's account. Then nobody has to look for it. */
static void fill_is_opened(const struct ingest_group *g, struct pg_params *p,
			   enum holding_class cls, size_t n)
{
	struct pg_buffer *b = pg_array(p, PG_BOOL, n);
	const uint8_t *opened[INGEST_MAX_ENTRIES];

	for (size_t i = 0; i < g->n_opened; i++)
		opened[i] = g->opened[i].entry->account.data;
	qsort(opened, g->n_opened, sizeof(opened[0]), compare_ids);
	EACH_HOLDING(d, cls)
	{
		const uint8_t *id = d->key.account;

		pg_field_bool(b,
			      bsearch(&id, opened, g->n_opened, sizeof(id), compare_ids) != NULL);
	}
}

enum way {
	MIN_PRINCIPAL,
	MAX_PRINCIPAL,
	MIN_BONUS,
	MAX_BONUS
};

static void fill_way(const struct ingest_group *g, struct pg_params *p, enum holding_class cls,
		     size_t n, enum way way)
{
	struct pg_buffer *b = pg_array(p, PG_INT8, n);

	EACH_HOLDING(d, cls)
	pg_field_i64(b, way == MIN_PRINCIPAL ? d->min_principal :
			way == MAX_PRINCIPAL ? d->max_principal :
			way == MIN_BONUS     ? d->min_bonus :
					       d->max_bonus);
}

static bool fill_bounded(const struct ingest_group *g, struct pg_params *p, enum holding_class cls)
{
	size_t n = count_class(g, cls);
	struct pg_buffer *principal_days, *bonus_days, *is_plain;

	fill_keys(g, p, cls, n);
	fill_way(g, p, cls, n, MIN_PRINCIPAL);
	fill_way(g, p, cls, n, MAX_PRINCIPAL);
	fill_way(g, p, cls, n, MIN_BONUS);
	fill_way(g, p, cls, n, MAX_BONUS);
	pg_value_i64(p, (int64_t)n);
	principal_days = pg_array(p, PG_DATE, n);
	bonus_days = pg_array(p, PG_DATE, n);
	is_plain = pg_array(p, PG_BOOL, n);
	EACH_HOLDING(d, cls)
	{
		pg_field_i32(principal_days, pg_date(d->principal_spent_on));
		pg_field_i32(bonus_days, pg_date(d->bonus_spent_on));
		pg_field_bool(is_plain, d->is_plain);
	}
	return n > 0;
}

bool book_fill_changes(const struct ingest_group *g, struct pg_params *p)
{
	return fill_bounded(g, p, CHANGE);
}

bool book_fill_arrivals(const struct ingest_group *g, struct pg_params *p)
{
	return fill_bounded(g, p, ARRIVAL);
}

bool book_fill_items(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *holders, *accounts, *lots, *items, *per_uses, *last_days;
	struct pg_buffer *is_issue, *is_disputed, *principals, *bonuses, *skews, *skews_before;
	const struct holding_delta *all = (const void *)g->holdings.rows;
	size_t n = 0;

	for (size_t i = 0; i < g->holdings.n; i++)
		n += all[i].item_terms != NULL;
	if (n == 0)
		return false;
	holders = pg_array(p, PG_INT4, n);
	accounts = pg_array(p, PG_UUID, n);
	lots = pg_array(p, PG_INT8, n);
	items = pg_array(p, PG_TEXT, n);
	per_uses = pg_array(p, PG_INT8, n);
	last_days = pg_array(p, PG_DATE, n);
	is_issue = pg_array(p, PG_BOOL, n);
	is_disputed = pg_array(p, PG_BOOL, n);
	principals = pg_array(p, PG_INT8, n);
	bonuses = pg_array(p, PG_INT8, n);
	skews = pg_array(p, PG_INT8, n);
	skews_before = pg_array(p, PG_INT8, n);
	for (const struct holding_delta *d = all; d < all + g->holdings.n; d++) {
		const Trib__V1__LotTerms *t = d->item_terms;

		if (t == NULL)
			continue;
		pg_field_i32(holders, d->key.node);
		pg_field(accounts, d->key.account, ACCOUNT_ID_BYTES);
		pg_field_i64(lots, d->key.lot);
		pg_field(items, t->item, strlen(t->item));
		pg_field_i64(per_uses, t->per_use);
		if (t->has_last_day)
			pg_field_i32(last_days, pg_date(t->last_day));
		else
			pg_field_null(last_days);
		pg_field_bool(is_issue, d->is_issue);
		pg_field_bool(is_disputed, d->is_item_disputed || d->is_plain);
		pg_field_i64(principals, t->principal);
		pg_field_i64(bonuses, t->bonus);
		pg_field_i64(skews, d->skew);
		pg_field_i64(skews_before, d->skew_before);
	}
	return true;
}

#define EACH_RAISED(s)                                                                    \
	for (const struct lot_sum *s = (const void *)g->lots.rows, *end_ = s + g->lots.n; \
	     s < end_; s++)                                                               \
		if (s->is_raised)

/* Add the accounts and numbers of the lots that get value back. Returns how many there are. */
static size_t fill_raised_lots(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;
	size_t n = 0;

	EACH_RAISED(s)
	n++;
	b = pg_array(p, PG_UUID, n);
	EACH_RAISED(s)
	pg_field(b, s->key.account, ACCOUNT_ID_BYTES);
	b = pg_array(p, PG_INT8, n);
	EACH_RAISED(s)
	pg_field_i64(b, s->key.lot);
	return n;
}

bool book_fill_terms(const struct ingest_group *g, struct pg_params *p)
{
	return fill_raised_lots(g, p) > 0;
}

bool book_fill_raised(const struct ingest_group *g, struct pg_params *p)
{
	size_t n = fill_raised_lots(g, p);
	struct pg_buffer *b = pg_array(p, PG_INT2, n);

	EACH_RAISED(s)
	pg_field_i16(b, (int16_t)s->key.unit);
	b = pg_array(p, PG_INT8, n);
	EACH_RAISED(s)
	pg_field_i64(b, s->max_principal - s->principal);
	b = pg_array(p, PG_INT8, n);
	EACH_RAISED(s)
	pg_field_i64(b, s->max_bonus - s->bonus);
	pg_value_i64(p, (int64_t)n);
	return n > 0;
}

#define EACH_CLAIMED(s)                                                                   \
	for (const struct lot_sum *s = (const void *)g->lots.rows, *end_ = s + g->lots.n; \
	     s < end_; s++)                                                               \
		if (s->claimed != NULL)

bool book_fill_claims(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;
	size_t n = 0;

	EACH_CLAIMED(s)
	n++;
	if (n == 0)
		return false;
	b = pg_array(p, PG_UUID, n);
	EACH_CLAIMED(s)
	pg_field(b, s->key.account, ACCOUNT_ID_BYTES);
	b = pg_array(p, PG_INT8, n);
	EACH_CLAIMED(s)
	pg_field_i64(b, s->key.lot);
	b = pg_array(p, PG_INT8, n);
	EACH_CLAIMED(s)
	pg_field_i64(b, s->is_disputed ? -1 : s->claimed->bonus); /* -1 fits no lot */
	b = pg_array(p, PG_INT8, n);
	EACH_CLAIMED(s)
	pg_field_i64(b, s->claimed->hq_bears);
	b = pg_array(p, PG_INT8, n);
	EACH_CLAIMED(s)
	pg_field_i64(b, s->claimed->issuer_bears);
	return true;
}

bool book_fill_points(const struct ingest_group *g, struct pg_params *p)
{
	size_t n = count_class(g, POINTS);
	struct pg_buffer *b;

	fill_keys(g, p, POINTS, n);
	fill_way(g, p, POINTS, n, MIN_PRINCIPAL);
	b = pg_array(p, PG_INT8, n); /* null: no points were given */
	EACH_HOLDING(d, POINTS)
	{
		if (d->is_earned)
			pg_field_i64(b, d->max_earned);
		else
			pg_field_null(b);
	}
	pg_value_i64(p, (int64_t)n);
	fill_is_opened(g, p, POINTS, n);
	return n > 0;
}

static void fill_last_day(struct pg_buffer *b, int32_t day)
{
	if (day == LOT_NEVER)
		pg_field_null(b);
	else
		pg_field_i32(b, pg_date(day));
}

static void fill_part(struct pg_buffer *b, int64_t part)
{
	if (part == 0)
		pg_field_null(b);
	else
		pg_field_i64(b, part);
}

bool book_fill_issues(const struct ingest_group *g, struct pg_params *p)
{
	size_t n = count_class(g, ISSUE);
	struct pg_buffer *b;

	fill_keys(g, p, ISSUE, n);
	b = pg_array(p, PG_INT4, n);
	EACH_HOLDING(d, ISSUE)
	pg_field_i32(b, d->issuer);
	b = pg_array(p, PG_DATE, n);
	EACH_HOLDING(d, ISSUE)
	fill_last_day(b, d->expires);
	b = pg_array(p, PG_TIMESTAMPTZ, n);
	EACH_HOLDING(d, ISSUE)
	pg_field_i64(b, pg_timestamp(d->issued_ms));
	b = pg_array(p, PG_INT8, n);
	EACH_HOLDING(d, ISSUE)
	pg_field_i64(b, d->issued_principal);
	b = pg_array(p, PG_INT8, n);
	EACH_HOLDING(d, ISSUE)
	pg_field_i64(b, d->issued_bonus);
	b = pg_array(p, PG_DATE, n);
	EACH_HOLDING(d, ISSUE)
	fill_last_day(b, d->principal_expires);
	b = pg_array(p, PG_INT8, n);
	EACH_HOLDING(d, ISSUE)
	fill_part(b, d->bearers.hq);
	b = pg_array(p, PG_INT8, n);
	EACH_HOLDING(d, ISSUE)
	fill_part(b, d->bearers.issuer);
	pg_value_i64(p, (int64_t)n);
	fill_is_opened(g, p, ISSUE, n);
	return n > 0;
}

#define EACH_EXPIRED(d)                                                      \
	for (const struct holding_delta *d = (const void *)g->holdings.rows, \
					*end_ = d + g->holdings.n;           \
	     d < end_; d++)                                                  \
		if (d->expiry_record.is_claimed)

bool book_fill_expiries(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;
	size_t n = 0;

	EACH_EXPIRED(d)
	n++;
	if (n == 0)
		return false;
	b = pg_array(p, PG_INT4, n);
	EACH_EXPIRED(d)
	pg_field_i32(b, d->key.node);
	b = pg_array(p, PG_UUID, n);
	EACH_EXPIRED(d)
	pg_field(b, d->key.account, ACCOUNT_ID_BYTES);
	b = pg_array(p, PG_INT8, n);
	EACH_EXPIRED(d)
	pg_field_i64(b, d->key.lot);
	b = pg_array(p, PG_DATE, n);
	EACH_EXPIRED(d)
	fill_last_day(b, d->expiry_record.expires);
	b = pg_array(p, PG_DATE, n);
	EACH_EXPIRED(d)
	fill_last_day(b, d->expiry_record.principal_expires);
	pg_value_i64(p, (int64_t)n);
	return true;
}

bool book_fill_owed(const struct ingest_group *g, struct pg_params *p)
{
	size_t n = g->owed.n;
	struct pg_buffer *accounts = pg_array(p, PG_UUID, n), *holders = pg_array(p, PG_INT4, n);
	struct pg_buffer *sums = pg_array(p, PG_INT8, n), *lowest = pg_array(p, PG_INT8, n);

	for (size_t i = 0; i < n; i++) {
		const struct owed_delta *d = cells_sorted(&g->owed, i);

		pg_field(accounts, d->key.account, ACCOUNT_ID_BYTES);
		pg_field_i32(holders, d->key.holder);
		pg_field_i64(sums, d->points_owed);
		pg_field_i64(lowest, d->min_points_owed);
	}
	pg_value_i64(p, (int64_t)g->owed.n);
	return g->owed.n > 0;
}
