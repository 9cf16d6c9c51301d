/* Runs the store's own commands, like holdings_run.c: one for each question of HQ, and one for each
 * surplus whose time has come. Called by host_settle(). */
#include "common/core/ledger/expired.h"
#include "common/core/till/rules.h"
#include "tests/sim/store/host.h"

#define LATER_MS 500

static struct agent_command own_command(const struct host *b, enum agent_verb verb)
{
	return (struct agent_command){ .verb = verb,
				       .request = AGENT_NO_REQUEST,
				       .wall_ms = world_wall_ms(b->w) };
}

static void answer_questions(struct host *b)
{
	b->has_questions = false;
	for (uint64_t seq = 1; seq <= b->t->n_down; seq++) {
		struct agent_command c = own_command(b, AGENT_VERB_ANSWER_HQ);

		if (!b->t->down[seq].is_question)
			continue;
		c.own.down = b->t->down[seq].message;
		host_judge(b, &c);
	}
}

static bool is_idle(const struct host *b, const struct account_row *row)
{
	return world_today(b->w) - row->used_day >
	       rules_account_type(b->w->rules, row->account.type)->idle_days;
}

static void return_surplus(struct host *b)
{
	b->has_surplus = false;
	for (size_t i = 0; i < b->w->n_members; i++) {
		const struct account_row *row = &b->t->accounts[i];
		struct agent_command c = own_command(b, AGENT_VERB_RETURN);
		size_t n_wants = b->agent->wants.n;

		if (!row->surplus.is_there || row->surplus.after_seq > b->agent->booked_seq)
			continue;
		c.account = row->account.id;
		c.own.after_seq = row->surplus.after_seq;
		c.own.is_idle = row->surplus.is_idle && is_idle(b, row);
		if (world_has_mutant(b->w, MUTANT_PINS_IGNORED))
			b->agent->wants.n = 0;
		host_judge(b, &c);
		b->agent->wants.n = n_wants;
	}
}

static void look_again(struct world *w, void *subject, uint64_t n)
{
	struct host *b = subject;
	(void)w;

	if (!b->is_on || b->boot_no != n)
		return;
	b->has_questions = b->has_surplus = true;
	host_settle(b);
}

void host_run_own(struct host *b)
{
	if (b->seen_booked_seq != b->agent->booked_seq) {
		b->seen_booked_seq = b->agent->booked_seq;
		b->has_surplus = true;
	}
	if (b->has_questions)
		answer_questions(b);
	/* Offline, returned value would only wait in the journal. Kept here, it can be sold. */
	if (b->has_surplus && b->agent->link == AGENT_LINK_OPEN)
		return_surplus(b);
	if (b->is_later)
		world_after(b->w, LATER_MS, look_again, b, b->boot_no);
	b->is_later = false;
}

static void expire(struct host *b, const struct account_row *row)
{
	struct agent_command c = own_command(b, AGENT_VERB_EXPIRE);

	if (!account_has_expired(&row->account, world_today(b->w)))
		return;
	c.account = row->account.id;
	host_judge(b, &c);
}

void host_look_for_idle(struct host *b)
{
	for (size_t i = 0; i < b->w->n_members; i++) {
		const struct account_row *row = &b->t->accounts[i];
		struct surplus_row s = { .is_there = true, .is_idle = true };

		if (row->is_known)
			expire(b, row);
		if (!row->is_known || row->account.n_slices == 0 || !is_idle(b, row))
			continue;
		s.after_seq = b->t->n_entries;
		DISK_SET(&b->disk, b->t->accounts[i].surplus, s);
		b->has_surplus = true;
	}
	host_settle(b);
}
