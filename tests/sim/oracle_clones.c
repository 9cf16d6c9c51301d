/* Checks I21 to I23 of oracle.h. Called by hosts, relays and oracle_books.c. */
#include <string.h>

#include "tests/sim/oracle_private.h"

void oracle_on_stop(const struct box *b)
{
	if (b->twin == NULL) /* I21 */
		world_fail(b->w, "%s is stopped, though it has the true journal", b->line.name);
}

void oracle_on_newcomer(const struct box *b, const struct message *hello, const struct run *known,
			enum twins_verdict verdict)
{
	if (b->twin == NULL && verdict == TWINS_CHALLENGE)
		world_mark(b->w, MARK_RESTART_WAITED);
	if (b->twin == NULL && verdict == TWINS_OLD && hello->connection == b->line.connection)
		world_fail(b->w, "%s is taken for a copy", b->line.name); /* I21 */
	if (box_is_copy(b) && verdict == TWINS_TAKE) /* I22 */
		world_fail(b->w, "the copy %s takes the shop's link", b->line.name);
	if (b->twin != NULL && known->counter > b->twin->run_counter && verdict != TWINS_OLD)
		world_fail(b->w, "%s has overtaken the shop's run without a link", b->line.name);
}

static bool is_same_order(const Trib__V1__Entry *x, const Trib__V1__Entry *y)
{
	return x->body_case == y->body_case && entry_amount(x) == entry_amount(y) &&
	       (x->order_no == NULL ||
		(y->order_no != NULL && strcmp(x->order_no, y->order_no) == 0));
}

/* How often HQ has booked the entry, as it is or written again. */
static unsigned count_booked(const struct box *b, const struct entry_row *row)
{
	const struct box_tables *same = b->w->hq->t->streams[b->stream].t;
	const struct box_tables *next = b->w->hq->t->streams[b->next->stream].t;
	uint64_t seq = row->entry->seq;
	unsigned n = seq <= same->n_entries && head_equal(same->entries[seq].head, row->head);

	for (uint64_t i = 1; i <= next->n_entries; i++) {
		const Trib__V1__Entry *e = next->entries[i].entry;

		n += e->late_of != NULL && e->late_of->seq == seq && is_same_order(row->entry, e);
	}
	return n;
}

/* I23. By J3, every success that a till has received is in the journal. */
void oracle_check_branches(struct world *w)
{
	for (const struct box *b = w->faults.last_twin; b != NULL; b = b->twin->before) {
		for (uint64_t seq = 1; !box_is_copy(b) && seq <= b->t->n_entries; seq++) {
			const Trib__V1__Entry *e = b->t->entries[seq].entry;
			unsigned n = count_booked(b, &b->t->entries[seq]);
			bool is_due = seq <= b->twin->n_entries || e->order_no != NULL ||
				      e->body_case == TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED;

			if (n > 1 || (n == 0 && is_due))
				world_fail(w, "entry %llu of %s is booked %u times",
					   (unsigned long long)seq, b->line.name, n);
		}
	}
}
