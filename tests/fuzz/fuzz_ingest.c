/* Target: entries of two stores, as HQ books them. An input is a list of records (messages.h). A
 * record's kind says which store's entry it is; it becomes the next entry of that store's journal.
 * We play the database, which refuses some entries. For any input, each entry must be booked or
 * quarantined, and the result must be the same for entries booked one by one and in groups (G3, G5,
 * G7 of ingest.h). */
#include <string.h>
#include <sys/mman.h>

#include "hq/core/ingest.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/messages.h"

#define STORES 2
#define FIRST_STORE 101
#define MAX_ENTRIES 24
#define NOW_MS INT64_C(1795392000000)
#define REFUSED_LANE 13 /* the database refuses entries of this lane */

__extension__ typedef __int128 wide;

/* Sums that must not depend on how the entries were grouped. */
struct outcome {
	size_t n_booked, n_quarantined;
	uint64_t quarantined; /* sum over their stores and seqs */
	wide held, posted, counted, owed, refunded;
};

struct journal {
	struct ingest_batch batches[MAX_ENTRIES]; /* each has one entry */
	ProtobufCBinaryData items[MAX_ENTRIES];
	uint8_t heads[MAX_ENTRIES][HEAD_BYTES];
	size_t n;
};

static void *ingest_memory; /* zeroed again after each run */

static void read_input(const uint8_t *data, size_t size, struct journal *j)
{
	uint8_t head[STORES][HEAD_BYTES] = { { 0 } };
	uint64_t seq[STORES] = { 0 };
	struct record r;

	messages_begin();
	for (j->n = 0; j->n < MAX_ENTRIES && record_next(&data, &size, &r); j->n++) {
		uint32_t stream = r.kind % STORES;

		j->items[j->n] =
			message_entry(FIRST_STORE + (int32_t)stream, ++seq[stream], r.data, r.len);
		chain_next(head[stream], j->items[j->n].data, j->items[j->n].len, head[stream]);
		memcpy(j->heads[j->n], head[stream], HEAD_BYTES);
		j->batches[j->n] = (struct ingest_batch){
			.stream = stream,
			.first_seq = seq[stream],
			.n = 1,
			.items = &j->items[j->n],
			.heads = (const uint8_t(*)[HEAD_BYTES]) & j->heads[j->n],
		};
	}
}

/* True if the database refuses the group. It does not look at quarantined entries: nothing of them
 * is in the group's sums. */
static bool is_refused(const struct ingest_group *g)
{
	for (size_t i = 0; i < g->n_rows; i++) {
		const struct journal_row *row = &g->rows[i];
		bool is_out = false;

		for (size_t k = 0; k < g->n_quarantined; k++)
			is_out |= g->quarantined[k].store == row->store &&
				  g->quarantined[k].seq == row->seq;
		if (!is_out && row->store != 0 && row->entry != NULL && row->entry->has_lane &&
		    row->entry->lane == REFUSED_LANE)
			return true;
	}
	return false;
}

static void add_sums(const struct ingest_group *g, struct outcome *ret)
{
	wide debit = 0, credit = 0;

	for (size_t i = 0; i < g->holdings.n; i++) {
		const struct holding_delta *x = cells_sorted(&g->holdings, i);

		ret->held += (wide)x->principal * (x->key.lot | 1) + (wide)x->bonus * x->key.unit;
	}
	for (size_t i = 0; i < g->postings.n; i++) {
		const struct posting_sum *x = cells_sorted(&g->postings, i);

		debit += x->debit;
		credit += x->credit;
		ret->posted += (wide)x->debit * x->key.account + (wide)x->credit * x->key.unit;
	}
	assert(debit == credit);
	for (size_t i = 0; i < g->totals.n; i++) {
		const struct total_sum *x = cells_sorted(&g->totals, i);

		ret->counted += (wide)x->amount * x->key.kind + x->count;
	}
	for (size_t i = 0; i < g->owed.n; i++)
		ret->owed += ((const struct owed_delta *)cells_sorted(&g->owed, i))->points_owed;
	for (size_t i = 0; i < g->receipts.n; i++)
		ret->refunded +=
			((const struct receipt_sum *)cells_sorted(&g->receipts, i))->refunded;
}

static void book(struct ingest *g, const struct ingest_group *group, struct outcome *ret)
{
	struct ingest_batch *released;
	size_t own = 0;

	for (size_t i = 0; i < group->n_rows; i++)
		own += group->rows[i].store == 0;
	assert(own == group->n_quarantined); /* G5 */
	ret->n_booked += group->n_rows - own;
	ret->n_quarantined += own;
	for (size_t i = 0; i < group->n_quarantined; i++)
		ret->quarantined += (uint64_t)group->quarantined[i].store << 32 |
				    group->quarantined[i].seq;
	add_sums(group, ret);
	ingest_booked(g, &released);
}

static void run(struct journal *j, size_t group_max, struct outcome *ret)
{
	static const uint8_t key[ACCOUNT_KEY_BYTES] = "a key of this test, of 32 bytes";
	const struct position origin = { 0 };
	const struct ingest_group *group;
	struct ingest *g = ingest_init(ingest_memory, 1, &origin, key);

	*ret = (struct outcome){ 0 };
	for (int32_t i = 0; i < STORES; i++) {
		int64_t stream = ingest_add_stream(g, FIRST_STORE + i, 1, &origin);

		ingest_set_down(g, (uint32_t)stream, LOT_SEQ_MAX);
	}
	ingest_set_group_max(g, group_max);
	for (size_t i = 0; i < j->n; i++) {
		j->batches[i].done = 0;
		ingest_push(g, &j->batches[i]);
	}
	while ((group = ingest_build(g, NOW_MS)) != NULL) {
		if (is_refused(group))
			ingest_failed(g, true, "refused");
		else
			book(g, group, ret);
	}
	assert(ret->n_booked == j->n && ingest_backlog(g) == 0);
	(void)madvise(ingest_memory, ingest_size(), MADV_DONTNEED);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct journal j;
	struct outcome grouped, single;

	if (ingest_memory == NULL)
		ingest_memory = mmap(NULL, ingest_size(), PROT_READ | PROT_WRITE,
				     MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	assert(ingest_memory != MAP_FAILED);
	read_input(data, size, &j);
	if (j.n == 0)
		return 0;
	run(&j, INGEST_MAX_ENTRIES, &grouped);
	run(&j, 1, &single);
	assert(grouped.n_quarantined == single.n_quarantined &&
	       grouped.quarantined == single.quarantined);
	assert(grouped.held == single.held && grouped.posted == single.posted &&
	       grouped.counted == single.counted && grouped.owed == single.owed &&
	       grouped.refunded == single.refunded);
	return 0;
}
