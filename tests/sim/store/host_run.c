/* Draws and keeps a host's run numbers, like own_run.c. Called by host.c and host_link.c. */
#include "tests/sim/oracle.h"
#include "tests/sim/store/host.h"

static void draw(struct host *b, bool is_welcomed)
{
	run_draw(&b->run, prng_next(&b->w->prng));
	DISK_SET(&b->disk, b->t->run, b->run);
	DISK_SET(&b->disk, b->t->is_run_welcomed, is_welcomed);
	host_turn_end(b); /* N2 */
}

static void stop(struct host *b)
{
	(void)host_step(b, &(struct agent_event){ .kind = AGENT_EV_OUTRUN });
}

void host_open_run(struct host *b)
{
	bool is_used = b->t->is_run_welcomed || world_has_mutant(b->w, MUTANT_RUN_EACH_START);

	if (b->w->faults.clones == 0)
		return;
	b->run = b->t->run;
	b->run.process = prng_next(&b->w->prng);
	if (b->t->is_run_old)
		stop(b);
	if (b->run.counter == 0 || (is_used && !b->agent->is_rolled_back))
		draw(b, false);
}

void host_on_welcomed(struct host *b)
{
	if (b->run.counter != 0 && agent_claims_run(b->agent) && !b->t->is_run_welcomed)
		DISK_SET(&b->disk, b->t->is_run_welcomed, true);
}

const struct run *host_named_run(struct host *b)
{
	return b->run.counter != 0 ? heap_copy(&b->w->heap, &b->run, sizeof(b->run)) : NULL;
}

void host_send_heartbeat(struct host *b)
{
	host_send(b, &(struct message){ .kind = MESSAGE_HEARTBEAT,
					.run = agent_claims_run(b->agent) ? host_named_run(b) :
									    NULL });
}

void host_on_challenge(struct host *b)
{
	if (!agent_claims_run(b->agent))
		return;
	world_mark(b->w, MARK_CHALLENGED);
	draw(b, true);
	host_send_heartbeat(b);
}

void host_on_turned_away(struct host *b, const struct run *proof)
{
	if (proof != NULL && run_is_old(&b->run, proof)) { /* N3 */
		oracle_on_stop(b);
		world_mark(b->w, host_is_copy(b) ? MARK_COPY_STOPPED : MARK_OUTRUN);
		stop(b);
		DISK_SET(&b->disk, b->t->is_run_old, true);
	}
	host_on_lost(b, b->line.connection);
}
