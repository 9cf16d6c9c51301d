/* Keeps a full proof's grants in its file, by store, until that store's journal is folded. Called by check.c and
 * check_journal.c. */
#include "hq/io/check/check_kept.h"

void kept_evict_grants(struct check_run *c)
{
	for (size_t i = 0; i < growing_n(&c->refold.grants); i++) {
		const struct refold_grant *g = growing_row(&c->refold.grants, i);
		uint8_t no[9];

		if (g->is_covered && g->is_sent)
			continue;
		/* The file keeps the order only of keys without zeroes. */
		for (size_t k = 0; k < sizeof(no); k++)
			no[k] = (uint8_t)(0x80 | c->proof.n_evicted_grants >> (56 - 7 * k));
		c->proof.n_evicted_grants++;
		proof_file_put(c->daily->file,
			       &(struct proof_key){ KEPT_STORE_GRANTS, g->key.store, no,
						    sizeof(no) },
			       g, sizeof(*g));
	}
	refold_clear_grants(&c->refold);
	c->daily->has_evicted_grants = true;
	kept_require_file(c);
}

void check_grants_limit(struct check_run *c)
{
	if (c->daily != NULL && !c->goes_on && growing_n(&c->refold.grants) >= check_max_rows(c))
		kept_evict_grants(c);
}

void check_grants_load(struct check_run *c, const struct check_store *s)
{
	struct proof_range range = { KEPT_STORE_GRANTS, 0, UINT32_MAX };
	struct refold_grant g;

	if (!c->daily->has_evicted_grants)
		return;
	kept_evict_grants(c);
	if (s != NULL)
		range.first_part = range.last_part = (uint32_t)s->store;
	proof_file_scan(c->daily->file, range);
	while (proof_file_next(c->daily->file, &g, 0, sizeof(g)))
		refold_put_grant(&c->refold, &g);
	proof_file_delete(c->daily->file, range);
	kept_require_file(c);
}
