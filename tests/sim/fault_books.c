/* Faults that cause entries to be quarantined, and the operator who repairs those entries. Called
 * by fault.c. */
#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/store/host.h"

#define MISJUDGED_MS 5000 /* at most, beyond what the caller wants */
#define ROUND_MS 20000 /* at most, between two looks at the exceptions */

static void look_at_exceptions(struct world *w, void *subject, uint64_t n)
{
	int64_t most_ms = w->is_resting ? FAULT_AGAIN_MS : ROUND_MS;

	world_after(w, (uint64_t)prng_between(&w->prng, FAULT_AGAIN_MS, most_ms),
		    look_at_exceptions, subject, n);
	for (uint32_t i = 0; i < w->hq->t->n_streams; i++) {
		for (size_t k = 0; k <= WORLD_WALK_INS; k++)
			hq_repair(w->hq, i, k);
	}
}

void fault_unverify(struct world *w, size_t member)
{
	if (!w->faults.has_unverified_starts)
		world_after(w, FAULT_AGAIN_MS, look_at_exceptions, NULL, 0);
	w->faults.has_unverified_starts = true;
	if (member != WORLD_WALK_INS)
		w->members[member].is_unverified = true;
	world_trouble(w);
}

bool fault_is_unverified(const struct world *w, size_t member)
{
	return member == WORLD_WALK_INS ? w->faults.has_unverified_starts :
					  w->members[member].is_unverified;
}

void fault_misjudge(struct world *w, struct host *b, uint64_t least_ms)
{
	world_say(w, "HQ forgets which rules %s has", b->line.name);
	b->misjudged_ms = w->now_ms + least_ms + (uint64_t)prng_between(&w->prng, 1, MISJUDGED_MS);
	for (size_t i = 0; i < w->n_members; i++)
		fault_unverify(w, i);
}

void fault_damage(struct world *w, struct host *b, size_t member)
{
	struct account *a = &b->t->accounts[member].account;

	for (uint32_t i = 0; i < a->n_slices; i++) {
		struct slice *s = &a->slices[i];

		if (s->lot < 0 || s->principal == s->issued_principal)
			continue;
		world_say(w, "a slice of lot %lld at %s is full again", (long long)s->lot,
			  b->line.name);
		oracle_on_damage(b, member, s->lot, s->issued_principal - s->principal);
		s->principal = s->issued_principal;
		b->t->accounts[member].surplus.is_there = b->has_surplus = true;
		fault_unverify(w, member);
		return;
	}
}
