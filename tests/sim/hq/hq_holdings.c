/* Changes holdings, and what is under way to them, as a booked group says. Called by hq_group.c. */
#include <string.h>

#include "common/core/ledger/items.h"
#include "tests/sim/hq/hq.h"
#include "tests/sim/setup.h"
#include "tests/sim/store/host.h"

void hq_refuse(struct hq *h, const char *why, const uint8_t *account, int64_t lot, int32_t node)
{
	size_t member = account != NULL ? world_member(h->w, account) : WORLD_WALK_INS;

	h->refusal = why;
	if (fault_is_unverified(h->w, member) || h->w->faults.n_restored > 0)
		longjmp(h->refused, 1);
	world_fail(h->w, "the books refuse an entry: %s (member %zu, lot %lld, node %d)", why,
		   member, (long long)lot, node);
}

struct lot_row *hq_find_lot(struct hq_account *a, int64_t lot)
{
	for (size_t i = 0; i < a->n_lots; i++) {
		if (a->lots[i] == lot)
			return &a->rows[i];
	}
	return NULL;
}

int64_t hq_live(const struct slice *terms, int64_t principal, int64_t bonus, int32_t today)
{
	struct slice s = *terms;
	struct slice_live live;

	s.principal = principal;
	s.bonus = bonus;
	live = slice_live(&s, today);
	return live.principal + live.bonus;
}

size_t hq_cell_of(const struct hq *h, int32_t holder)
{
	uint32_t stream;

	if (holder == 0)
		return HQ_POOL;
	stream = hq_stream_of(h, holder_node(holder), holder_incarnation(holder));
	if (world_has_mutant(h->w, MUTANT_ONE_CELL) && hq_is_fenced(h, stream))
		stream = hq_stream_of(h, holder_node(holder), 1);
	return HQ_INCARNATION(stream);
}

struct lot_row *hq_add_lot(struct hq *h, struct hq_account *a, const struct slice *terms)
{
	struct lot_row *row = &a->rows[a->n_lots];

	if (a->n_lots == HQ_MAX_LOTS)
		world_fail(h->w, "an account has room for %d lots: fewer steps", HQ_MAX_LOTS);
	*row = (struct lot_row){ .terms = *terms };
	a->lots[a->n_lots] = terms->lot;
	DISK_SET(&h->disk, a->n_lots, a->n_lots + 1);
	return row;
}

/* Add the lot's row with its terms. Points never expire. */
static struct lot_row *add_lot(struct hq *h, struct hq_account *a, const struct holding_delta *d)
{
	struct slice terms = { .lot = d->key.lot,
			       .unit = d->key.unit,
			       .issuer = d->issuer,
			       .expires = d->expires,
			       .principal_expires = d->principal_expires,
			       .issued_ms = d->issued_ms,
			       .issued_principal = d->issued_principal,
			       .issued_bonus = d->issued_bonus };

	if (d->key.unit == TRIB__V1__UNIT__UNIT_POINTS)
		terms.expires = terms.principal_expires = LOT_NEVER;
	if (d->is_issue && d->item_terms != NULL)
		terms.item = item_of_terms(d->item_terms);
	return hq_add_lot(h, a, &terms);
}

/* Add the row of a credit lot, with the terms of the lot that it belongs to. NULL: there is none. */
static struct lot_row *add_credit(struct hq *h, struct hq_account *a, const struct holding_delta *d)
{
	const struct lot_row *of = hq_find_lot(a, lot_uncredit(d->key.lot));
	struct holding_delta x = *d;
	struct lot_row *row;

	if (of == NULL)
		return NULL;
	x.issuer = of->terms.issuer;
	x.expires = x.principal_expires = LOT_NEVER;
	x.issued_ms = of->terms.issued_ms;
	x.issued_principal = of->terms.issued_principal + of->terms.issued_bonus;
	x.issued_bonus = 0;
	row = add_lot(h, a, &x);
	row->excess = of->excess;
	return row;
}

/* A lot of points, or a credit lot, is added if it has no row. */
struct lot_row *hq_lot_at(struct hq *h, struct hq_account *a, int64_t lot, int32_t unit)
{
	const struct holding_delta d = { .key = { .lot = lot, .unit = unit } };
	struct lot_row *row = hq_find_lot(a, lot);

	return row != NULL ? row : lot < 0 ? add_lot(h, a, &d) : add_credit(h, a, &d);
}

static const char *fault_of(const struct lot_row *row, const struct holding_delta *d, size_t cell)
{
	const struct hq_cell *c = &row->cells[cell];
	bool is_points = d->key.unit == TRIB__V1__UNIT__UNIT_POINTS;

	if (!is_points && !d->is_issue && !d->may_be_new && (row->has >> cell & 1) == 0)
		return "moves a slice that is not there";
	if (cell != HQ_POOL && (c->principal + d->min_principal < 0 || c->bonus + d->min_bonus < 0))
		return "takes more of a slice than there is";
	if (!is_points &&
	    (c->principal + d->max_principal > row->terms.issued_principal + row->excess ||
	     c->bonus + d->max_bonus > row->terms.issued_bonus + row->excess))
		return "leaves more of a slice than was issued";
	if (d->is_earned && c->principal + d->max_earned > HELD_MAX)
		return "gives more points than an account may have";
	return NULL;
}

static void change_holding(struct hq *h, const struct holding_delta *d)
{
	struct hq_account *a = &h->t->accounts[world_member(h->w, d->key.account)];
	struct lot_row *row = hq_find_lot(a, d->key.lot);
	size_t cell = hq_cell_of(h, d->key.node);
	const char *why;

	if (!a->is_known)
		hq_refuse(h, "value of an unknown account", d->key.account, d->key.lot,
			  d->key.node);
	if (d->is_issue && row != NULL)
		hq_refuse(h, "issues a lot again", d->key.account, d->key.lot, d->key.node);
	if (row == NULL && !d->is_issue && d->key.unit != TRIB__V1__UNIT__UNIT_POINTS &&
	    d->key.lot != lot_uncredit(d->key.lot))
		row = add_credit(h, a, d);
	if (row == NULL && !d->is_issue && d->key.unit != TRIB__V1__UNIT__UNIT_POINTS)
		hq_refuse(h, "moves a lot that nobody issued", d->key.account, d->key.lot,
			  d->key.node);
	if (row == NULL)
		row = add_lot(h, a, d);
	if (d->is_issue)
		hq_notify_home_and_usual(h, a, holder_node(d->key.node));
	hq_check_item(h, row, d);
	why = fault_of(row, d, cell);
	if (why != NULL)
		hq_refuse(h, why, d->key.account, d->key.lot, d->key.node);
	disk_touch(&h->disk, row, sizeof(*row));
	row->has |= 1u << cell;
	row->cells[cell].principal += d->principal;
	row->cells[cell].bonus += d->bonus;
}

struct hq_cell hq_all_of(const struct hq *h, const struct lot_row *row)
{
	struct hq_cell sum = { 0 };

	for (size_t i = 0; i < HQ_CELLS; i++) {
		sum.principal += row->cells[i].principal;
		sum.bonus += row->cells[i].bonus;
	}
	for (size_t i = 0; i < h->t->n_transits; i++) {
		const struct transit *t = &h->t->transits[i].t;

		if (t->lot != row->terms.lot)
			continue;
		sum.principal += t->principal;
		sum.bonus += t->bonus;
	}
	return sum;
}

/* Check that all nodes together, with what is under way, hold no more of the lot than was issued,
 * not even between two entries of the group. */
static void sum_lot(struct hq *h, const struct lot_sum *s)
{
	struct hq_account *a = &h->t->accounts[world_member(h->w, s->key.account)];
	const struct lot_row *row = hq_find_lot(a, s->key.lot);
	struct hq_cell all = hq_all_of(h, row);

	if (all.principal + s->max_principal - s->principal >
		    row->terms.issued_principal + row->excess ||
	    all.bonus + s->max_bonus - s->bonus > row->terms.issued_bonus + row->excess)
		hq_refuse(h, "more comes back to a lot than was spent of it", s->key.account,
			  s->key.lot, 0);
}

/* We issue lots before we move any, because the real statements run in this order. */
void hq_change_holdings(struct hq *h, const struct ingest_group *g)
{
	for (int is_issue = 1; is_issue >= 0; is_issue--) {
		for (size_t i = 0; i < g->holdings.n; i++) {
			const struct holding_delta *d = cells_sorted(&g->holdings, i);

			if (d->is_issue == is_issue)
				change_holding(h, d);
		}
	}
	for (size_t i = 0; i < g->lots.n; i++) {
		const struct lot_sum *s = (const struct lot_sum *)(const void *)g->lots.rows + i;

		if (s->is_raised)
			sum_lot(h, s);
	}
}

/* Remove what was under way and arrived with these entries. */
void hq_drop_transits(struct hq *h, const struct cursor_row *c)
{
	struct transit_row *rows = h->t->transits;
	size_t n = 0, kept = 0;

	if (c->n_covered == 0)
		return;
	disk_touch(&h->disk, rows, h->t->n_transits * sizeof(*rows));
	for (size_t i = 0; i < h->t->n_transits; i++) {
		if (rows[i].stream != c->stream || rows[i].t.down_seq > c->covered_seq) {
			rows[kept++] = rows[i];
			continue;
		}
		hq_notify_home_and_usual(h, &h->t->accounts[world_member(h->w, rows[i].t.account)],
					 h->t->streams[c->stream].host->id.node);
		n++;
	}
	DISK_SET(&h->disk, h->t->n_transits, kept);
	if (n != c->n_covered)
		world_fail(h->w, "%zu slices arrive of %zu that were under way", c->n_covered, n);
}
