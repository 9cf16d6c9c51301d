/* Checks I21 to I23 of oracle.h. Called by hosts, relays and oracle_books.c. */
#include <string.h>

#include "tests/sim/oracle_private.h"

void oracle_on_stop(const struct host *b)
{
	if (b->clone == NULL) /* I21 */
		world_fail(b->w, "%s is stopped, though it has the true journal", b->line.name);
}

void oracle_on_duplicate(const struct host *b, const struct message *hello, const struct run *known,
			 enum clones_verdict verdict)
{
	if (b->clone == NULL && verdict == CLONES_CHALLENGE)
		world_mark(b->w, MARK_RESTART_WAITED);
	if (b->clone == NULL && verdict == CLONES_OLD && hello->connection == b->line.connection)
		world_fail(b->w, "%s is taken for a copy", b->line.name); /* I21 */
	if (host_is_copy(b) && verdict == CLONES_TAKE) /* I22 */
		world_fail(b->w, "the copy %s takes the store's link", b->line.name);
	if (b->clone != NULL && known->counter > b->clone->run_counter && verdict != CLONES_OLD)
		world_fail(b->w, "%s has overtaken the store's run without a link", b->line.name);
}

static bool is_same_order(const Trib__V1__Entry *x, const Trib__V1__Entry *y)
{
	return x->body_case == y->body_case && entry_amount(x) == entry_amount(y) &&
	       (x->order_no == NULL ||
		(y->order_no != NULL && strcmp(x->order_no, y->order_no) == 0));
}

/* How often HQ has booked the entry, as it is or written again. */
static unsigned count_booked(const struct host *b, const struct entry_row *row)
{
	const struct host_tables *same = b->w->hq->t->streams[b->stream].t;
	const struct host_tables *next = b->w->hq->t->streams[b->next->stream].t;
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
	for (const struct host *b = w->faults.last_clone; b != NULL; b = b->clone->before) {
		for (uint64_t seq = 1; !host_is_copy(b) && seq <= b->t->n_entries; seq++) {
			const Trib__V1__Entry *e = b->t->entries[seq].entry;
			unsigned n = count_booked(b, &b->t->entries[seq]);
			bool is_due = seq <= b->clone->n_entries || e->order_no != NULL ||
				      e->body_case == TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED;

			if (n > 1 || (n == 0 && is_due))
				world_fail(w, "entry %llu of %s is booked %u times",
					   (unsigned long long)seq, b->line.name, n);
		}
	}
}
