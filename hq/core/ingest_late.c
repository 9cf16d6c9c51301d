/* Has each late entry booked in a group of its own, by what the books hold then (G9); called by
 * ingest.c and ingest_entry.c.
 *
 *   build meets it ──> no group ──ingest_lacking_late──> io reads ──ingest_set_late──> build */
#include <assert.h>

#include "hq/core/ingest_private.h"

const char *incarnation_state_name(enum incarnation_state state)
{
	static const char *const names[] = { "active", "ending", "ended", "revoked" };

	return names[state];
}

void ingest_set_incarnation_state(struct ingest *g, uint32_t stream, enum incarnation_state state)
{
	struct ingest_stream *s = &g->streams[stream];

	assert(g->n_out == 0);
	s->state = state;
	if (state != INCARNATION_ACTIVE)
		ingest_drop_covered(g, &(struct cursor_row){ .stream = stream,
							     .n_covered = s->n_transits });
}

void ingest_set_branch_of(struct ingest *g, uint32_t stream, uint32_t incarnation)
{
	g->streams[stream].branch_of = incarnation;
}

const Trib__V1__Entry *ingest_lacking_late(const struct ingest *g)
{
	return g->late.facts == NULL ? g->late.entry : NULL;
}

void ingest_set_late(struct ingest *g, const struct late_facts *facts)
{
	assert(ingest_lacking_late(g) != NULL && g->n_out == 0);
	g->late.facts = facts;
}

bool ingest_is_late(const struct ingest_stream *of, const Trib__V1__Entry *e)
{
	(void)e;
	return of->state != INCARNATION_ACTIVE;
}

const char *ingest_incarnation_fault(const struct ingest_stream *of, const Trib__V1__Entry *e)
{
	if (of->state == INCARNATION_ENDED && e->seq > of->booked.seq)
		return "follows the last entry of its incarnation";
	if (of->state == INCARNATION_ACTIVE &&
	    e->body_case == TRIB__V1__ENTRY__BODY_INCARNATION_ENDED)
		return "ends an incarnation that was not fenced";
	if (e->late_of != NULL &&
	    (of->state == INCARNATION_ACTIVE || e->late_of->incarnation != of->branch_of))
		return "is of a branch that its incarnation does not carry";
	return NULL;
}

bool ingest_has_late_facts(struct ingest *g, const struct cursor_row *c, const Trib__V1__Entry *e)
{
	if (g->now->group.n_rows > 0)
		return false; /* the facts must include the entries before it */
	if (g->late.facts != NULL && g->late.stream == c->stream && g->late.seq == e->seq)
		return true;
	g->late = (struct ingest_late){ .entry = e, .stream = c->stream, .seq = e->seq };
	return false;
}

void ingest_judge_late(struct ingest *g, struct cursor_row *c, const Trib__V1__Entry *e)
{
	struct ingest_group *out = &g->now->group;

	c->is_ended = e->body_case == TRIB__V1__ENTRY__BODY_INCARNATION_ENDED;
	out->late = e;
	out->verdict = late_judge(e, g->late.facts, &g->now->arena);
	assert(out->verdict != NULL); /* the group's arena has nothing but this entry */
}

void ingest_add_verdict(struct ingest *g, int64_t wall_ms)
{
	struct ingest_group *out = &g->now->group;
	const char *why;
	int r;

	if (out->late == NULL || !late_needs_verdict(out->late))
		return;
	ingest_add_own(g, out->verdict, wall_ms);
	r = fold_entry(out->verdict, &g->fold, &why);
	assert(r == 0); /* its amounts are at most those of an entry that was folded */
	(void)r;
	ingest_add_postings(out, out->verdict, &g->fold, out->verdict->business_day);
}
