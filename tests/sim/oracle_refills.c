/* Checks I28 and I29 of oracle.h. Called by hq_refills.c and net.c. */
#include <sys/param.h>

#include "tests/sim/oracle_private.h"

/* The grant in the row, if it gives value of the member; else NULL. */
static const Trib__V1__Grant *grant_of(struct world *w, const struct down_row *row, size_t member)
{
	const Trib__V1__DownMessage *m = row->message;

	if (m->body_case != TRIB__V1__DOWN_MESSAGE__BODY_GRANT ||
	    m->grant->slices[0]->unit != TRIB__V1__UNIT__UNIT_VALUE)
		return NULL;
	return world_member(w, m->grant->account.data) == member ? m->grant : NULL;
}

/* I28 */
void oracle_on_usual_store(const struct host *b, size_t member)
{
	const struct host_tables *t = b->w->hq->t->streams[b->stream].t;

	world_mark(b->w, MARK_USUAL_CHANGED);
	for (uint64_t seq = t->n_down; seq > 0; seq--) {
		const Trib__V1__Grant *g = grant_of(b->w, &t->down[seq], member);

		if (g != NULL && !g->is_refill)
			return;
	}
	world_fail(b->w, "%s becomes a usual store without a grant", b->line.name);
}

void oracle_on_host_message(const struct host *b)
{
	b->w->oracle->heard_ms[b->stream] = b->w->now_ms;
}

/* What the host has of the member's balance by the books, beyond its target. */
static int64_t surplus_of(const struct host *b, size_t member)
{
	const struct hq_account *a = &b->w->hq->t->accounts[member];
	int64_t balance = 0, held = 0;

	for (const struct lot_row *row = a->rows; row < a->rows + a->n_lots; row++) {
		if (row->terms.unit != TRIB__V1__UNIT__UNIT_VALUE || slice_has_item(&row->terms))
			continue;
		for (size_t cell = 0; cell < HQ_CELLS; cell++) {
			struct hq_cell x = hq_held(b->w->hq, row, cell);
			int64_t live =
				hq_live(&row->terms, x.principal, x.bonus, world_today(b->w));

			balance += MAX(0, live);
			held += cell == HQ_INCARNATION(b->stream) ? live : 0;
		}
	}
	return held - rules_target(rules_account_type(b->w->rules, a->type), balance);
}

/* The sum of today's refills in the host's down log. */
static int64_t refilled_today(const struct host *b)
{
	const struct host_tables *t = b->w->hq->t->streams[b->stream].t;
	int64_t sum = 0;

	for (uint64_t seq = 1; seq <= t->n_down; seq++) {
		const Trib__V1__DownMessage *m = t->down[seq].message;

		if (m->body_case != TRIB__V1__DOWN_MESSAGE__BODY_GRANT || !m->grant->is_refill ||
		    agent_calendar_day(m->wall_ms, 0) != world_today(b->w))
			continue;
		for (size_t i = 0; i < m->grant->n_slices; i++)
			sum += m->grant->slices[i]->principal + m->grant->slices[i]->bonus;
	}
	return sum;
}

/* I29 */
void oracle_on_refill(const struct host *b, size_t member, int64_t amount)
{
	struct world *w = b->w;
	const char *why = NULL;

	if (surplus_of(b, member) + amount > 0)
		why = "beyond its target";
	else if (w->now_ms > w->oracle->heard_ms[b->stream] + HQ_REACH_MS)
		why = "while it is offline";
	else if (wants_is_waiting(w->hq->wants, w->members[member].id))
		why = "while the account has an open want";
	else if (w->faults.n_restored == 0 && refilled_today(b) + amount > w->refill_quota)
		why = "beyond its quota";
	else if (hq_first_quarantined(w->hq, b->stream, member) != NULL)
		why = "while the account is in quarantine there";
	if (why != NULL)
		world_fail(w, "%s is refilled %s", b->line.name, why);
}
