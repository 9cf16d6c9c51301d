/* Checks I18 to I20 of oracle.h when HQ is restored from a backup. A restore does not change what
 * the journals say, so the oracle rolls back only its record of HQ's releases and losses. Called by
 * the faults and by oracle.c. */
#include <string.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/oracle_private.h"
#include "tests/sim/store/host.h"

static void copy_decided(struct truth *to, const struct truth *from, size_t n)
{
	memcpy(to->twice, from->twice, n * sizeof(to->twice[0]));
	memcpy(to->phantom, from->phantom, n * sizeof(to->phantom[0]));
	memcpy(to->n_releases, from->n_releases, sizeof(to->n_releases));
}

void oracle_back_up(struct world *w)
{
	struct oracle *o = w->oracle;

	if (o->backup == NULL)
		o->backup = heap_alloc(&w->heap, sizeof(*o->backup));
	o->backup->last_booked = o->last_booked;
	o->backup->settled = o->settled;
	for (size_t i = 0; i < w->n_members; i++)
		copy_decided(&o->backup->truths[i], &o->truths[i], o->truths[i].n);
}

void oracle_restore(struct world *w)
{
	struct oracle *o = w->oracle;

	o->last_booked = o->backup->last_booked;
	o->settled = o->backup->settled;
	for (size_t i = 0; i < w->n_members; i++)
		copy_decided(&o->truths[i], &o->backup->truths[i], o->truths[i].n);
	for (size_t i = 0; i < w->n_hosts; i++) {
		if (o->once_booked[i] < w->hq->t->streams[i].t->n_entries)
			o->once_booked[i] = w->hq->t->streams[i].t->n_entries;
	}
}

void oracle_see_settled(struct world *w)
{
	for (const struct settled_row *x = w->hq->t->settled; x != w->oracle->settled;
	     x = x->before) {
		struct truth *t = &w->oracle->truths[x->member];
		size_t lot = truth_index(w, t, x->lot);

		if (!fault_may_lose(w)) /* I18 */
			world_fail(w, "a restore has changed what member %zu has", x->member);
		sum_add(x->cell == HQ_POOL ? &t->twice[lot] : &t->phantom[lot][x->cell - 1],
			x->sum.principal, x->sum.bonus);
	}
	w->oracle->settled = w->hq->t->settled;
}

void oracle_on_recovered(struct world *w)
{
	const struct hq_tables *t = w->hq->t;

	world_say(w, "the books are recovered");
	world_mark(w, fault_may_lose(w) ? MARK_RECOVERED : MARK_RECOVERED_EXACTLY);
	for (size_t i = 0; i < t->n_streams; i++) {
		for (uint64_t seq = 1; seq <= t->streams[i].t->n_down; seq++) {
			const Trib__V1__DownMessage *m = t->streams[i].t->down[seq].message;
			const struct stream_row *of;

			if (m->body_case != TRIB__V1__DOWN_MESSAGE__BODY_FENCE_NOTE ||
			    !m->fence_note->is_revoked)
				continue;
			of = &t->streams[m->fence_note->certificate.data[0]];
			if (of->state <= INCARNATION_ENDING) /* I20 */
				world_fail(w, "%s was revoked, and is let in again",
					   of->host->line.name);
		}
	}
}
