/* Adds up from the booked journals what members owe and what was refunded of receipts, and compares
 * it with HQ's sums (I11 of oracle.h). Called by rest.c. */
#include "tests/sim/oracle_private.h"

struct sums {
	int64_t owed[WORLD_MAX_ACCOUNTS];
	int64_t refunded[HQ_MAX_RECEIPTS]; /* by row */
};

static void add_entry(struct world *w, const struct entry_row *booked, struct sums *s)
{
	const Trib__V1__Entry *e = booked->entry;
	const struct receipt_row *row;
	struct receipt_change c;

	if (e->points_owed != 0)
		s->owed[world_member(w, e->account.data)] +=
			e->points_owed + booked->points_forgiven;
	if (!receipt_change_of(e, &c) || booked->is_off_receipt)
		return;
	row = hq_find_receipt(w->hq, &c.key);
	if (row == NULL)
		world_fail(w, "HQ has no row of a receipt that was refunded");
	s->refunded[row - w->hq->t->receipts] += c.amount;
}

/* I16. Returns what the member owes in all, less what a recovery has passed on once more. */
static int64_t check_incarnations(struct world *w, size_t member)
{
	struct hq_account *a = &w->hq->t->accounts[member];
	int64_t sum = 0;

	for (size_t k = 0; k < a->n_lots; k++) {
		if ((a->rows[k].cells[HQ_POOL].principal | a->rows[k].cells[HQ_POOL].bonus) <
		    0) /* I18 */
			world_fail(w, "member %zu bears what the pool lacks", member);
	}
	if (a->is_known && host_is_replaced(w->stores[a->home]))
		world_fail(w, "member %zu is at home in a closed store", member);
	for (uint32_t i = 0; i < w->hq->t->n_streams; i++) {
		const struct host *b = w->hq->t->streams[i].host;
		int64_t owed = hq_debt_of(a, host_holder(b))->owed;

		if (owed != (host_is_replaced(b) ? 0 : b->t->accounts[member].account.points_owed))
			world_fail(w, "HQ says wrongly that %s collects %lld points", b->line.name,
				   (long long)owed);
		for (size_t k = 0; k < a->n_lots && host_is_replaced(b); k++) {
			const struct hq_cell *c = &a->rows[k].cells[HQ_INCARNATION(i)];

			if (c->principal + c->bonus > 0)
				world_fail(w, "something of %s stays stranded", b->line.name);
		}
		sum += owed - hq_debt_of(a, host_holder(b))->twice;
	}
	return sum;
}

void oracle_check_books(struct world *w)
{
	struct sums *s = heap_alloc(&w->heap, sizeof(*s));
	const struct hq_tables *t = w->hq->t;

	oracle_check_branches(w);
	oracle_check_coupons(w);
	oracle_check_refunds(w);
	for (const struct refund_row *x = t->refunds; x != NULL; x = x->before)
		add_entry(w, &(struct entry_row){ .entry = x->entry }, s);
	for (size_t i = 0; i < t->n_streams; i++) {
		for (uint64_t seq = 1; seq <= t->streams[i].t->n_entries; seq++)
			add_entry(w, &t->streams[i].t->entries[seq], s);
	}
	for (size_t i = 0; i < w->n_members; i++) {
		int64_t owed = check_incarnations(w, i);

		if (s->owed[i] != owed)
			world_fail(w, "member %zu owes %lld points, and HQ says %lld", i,
				   (long long)s->owed[i], (long long)owed);
	}
	for (size_t i = 0; i < t->n_receipts; i++) {
		if (s->refunded[i] != t->receipts[i].refunded)
			world_fail(w, "of a receipt came back %lld, and HQ says %lld",
				   (long long)s->refunded[i], (long long)t->receipts[i].refunded);
	}
}
