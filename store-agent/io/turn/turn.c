#include "store-agent/io/turn/turn.h"

#include "common/io/fault.h"
#include "store-agent/io/turn/store.h"

void turn_judge(struct store *s, struct agent_command *c)
{
	struct agent_event ev = { .kind = AGENT_EV_COMMAND, .command = c };

	if (s->agent->n_pending == AGENT_MAX_PENDING)
		turn_end(s);
	(void)store_step(s, &ev); /* cannot be ERR_FULL now */
	if (s->is_turn_broken)
		turn_end(s);
}

void turn_settled(struct store *s, const struct agent_command *c)
{
	if (journal_drop_own(s->journal, c) < 0)
		s->is_turn_broken = true;
}

int turn_commit(struct store *s)
{
	uint64_t began_us;
	int r;

	if (!journal_has_writes(s->journal))
		return 0;
	acks_write(s); /* take new acks along */
	FAULT_POINT("store.before_commit");
	began_us = metrics_now_us();
	r = journal_commit(s->journal);
	tally_commit(&s->tally, began_us, metrics_now_us());
	FAULT_POINT("store.after_commit");
	if (r < 0) {
		acks_forget_written(&s->acks);
		disk_saw_full(s, "commit");
	}
	return r;
}

/* First report to the core what became of HQ's messages: entries of the same turn may rest on
 * them. */
static void end_down(struct store *s, bool is_committed)
{
	struct agent_event ev = { .kind = is_committed ? AGENT_EV_DOWN_COMMITTED :
							 AGENT_EV_DOWN_FAILED };

	if (!s->has_down)
		return;
	FAULT_POINT("store.down_after_commit");
	s->has_down = false;
	(void)store_step(s, &ev);
}

void turn_end(struct store *s)
{
	struct agent_event ev = { .kind = AGENT_EV_COMMITTED };

	if (s->agent->n_pending == 0 && !journal_has_writes(s->journal))
		return;
	if (s->agent->n_pending > 0 && journal_has_writes(s->journal))
		histogram_add(&s->tally.shares, &histogram_count, s->agent->n_pending);
	if (turn_commit(s) < 0)
		ev.kind = AGENT_EV_ROLLED_BACK;
	s->is_turn_broken = false;
	end_down(s, ev.kind == AGENT_EV_COMMITTED);
	(void)store_step(s, &ev);
	FAULT_POINT("store.after_release");
}
