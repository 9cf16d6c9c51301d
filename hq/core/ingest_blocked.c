/* Counts the quarantined entries of each incarnation and account (G4); called by ingest and by
 * io. */
#include <string.h>

#include "hq/core/ingest_private.h"

struct blocked_key ingest_blocked_key(int32_t store, uint32_t incarnation,
				      const uint8_t account[ACCOUNT_ID_BYTES])
{
	struct blocked_key key = { .store = store, .incarnation = incarnation };

	memcpy(key.account, account, ACCOUNT_ID_BYTES);
	return key;
}

void ingest_walk_in_key(const Trib__V1__Entry *e, uint8_t ret[ACCOUNT_ID_BYTES])
{
	const Trib__V1__Refund *r = entry_refund(e);
	uint64_t sale[2] = { r != NULL ? r->of_incarnation : e->incarnation,
			     r != NULL ? r->of_seq : e->seq };

	for (size_t i = 0; i < ACCOUNT_ID_BYTES; i++)
		ret[i] = (uint8_t)(sale[i / 8] >> (56 - i % 8 * 8));
}

void ingest_add_blocked(struct cells *to, const struct blocked_key *key, uint64_t n)
{
	struct blocked *b = cells_at(to, key);

	if (b != NULL)
		b->n += n;
}

void ingest_forget_blocks(struct ingest *g)
{
	cells_clear(&g->blocked);
}

void ingest_block(struct ingest *g, int32_t store, uint32_t incarnation,
		  const uint8_t account[ACCOUNT_ID_BYTES], uint64_t n)
{
	struct blocked_key key = ingest_blocked_key(store, incarnation, account);

	ingest_add_blocked(&g->blocked, &key, n);
}

void ingest_unblock(struct ingest *g, int32_t store, uint32_t incarnation,
		    const uint8_t account[ACCOUNT_ID_BYTES])
{
	struct blocked_key key = ingest_blocked_key(store, incarnation, account);
	struct blocked *b = cells_find(&g->blocked, &key);

	if (b != NULL && b->n > 0)
		b->n--;
}

bool ingest_is_blocked(const struct ingest *g, int32_t store, uint32_t incarnation,
		       const uint8_t account[ACCOUNT_ID_BYTES])
{
	struct blocked_key key = ingest_blocked_key(store, incarnation, account);
	const struct blocked *b = cells_find(&g->blocked, &key);

	return b != NULL && b->n > 0;
}
