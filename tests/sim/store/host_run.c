/* Draws and keeps a host's run numbers, like own_run.c. Called by host.c and host_link.c. */
#include "tests/sim/oracle.h"
#include "tests/sim/store/host.h"

static void draw(struct box *b, bool is_welcomed)
{
	run_draw(&b->run, dice_next(&b->w->dice));
	DISK_SET(&b->disk, b->t->run, b->run);
	DISK_SET(&b->disk, b->t->is_run_welcomed, is_welcomed);
	box_turn_end(b); /* N2 */
}

static void stop(struct box *b)
{
	(void)box_step(b, &(struct agent_event){ .kind = AGENT_EV_OUTRUN });
}

void box_open_run(struct box *b)
{
	bool is_used = b->t->is_run_welcomed || world_has_plant(b->w, PLANT_RUN_EACH_START);

	if (b->w->faults.twins == 0)
		return;
	b->run = b->t->run;
	b->run.process = dice_next(&b->w->dice);
	if (b->t->is_run_old)
		stop(b);
	if (b->run.counter == 0 || (is_used && !b->agent->is_rolled_back))
		draw(b, false);
}

void box_on_welcomed(struct box *b)
{
	if (b->run.counter != 0 && agent_claims_run(b->agent) && !b->t->is_run_welcomed)
		DISK_SET(&b->disk, b->t->is_run_welcomed, true);
}

const struct run *box_named_run(struct box *b)
{
	return b->run.counter != 0 ? heap_copy(&b->w->heap, &b->run, sizeof(b->run)) : NULL;
}

void box_send_heartbeat(struct box *b)
{
	box_send(b,
		 &(struct message){ .kind = MESSAGE_HEARTBEAT,
				    .run = agent_claims_run(b->agent) ? box_named_run(b) : NULL });
}

void box_on_challenge(struct box *b)
{
	if (!agent_claims_run(b->agent))
		return;
	world_mark(b->w, MARK_CHALLENGED);
	draw(b, true);
	box_send_heartbeat(b);
}

void box_on_turned_away(struct box *b, const struct run *proof)
{
	if (proof != NULL && run_is_old(&b->run, proof)) { /* N3 */
		oracle_on_stop(b);
		world_mark(b->w, box_is_copy(b) ? MARK_COPY_STOPPED : MARK_OUTRUN);
		stop(b);
		DISK_SET(&b->disk, b->t->is_run_old, true);
	}
	box_on_lost(b, b->line.connection);
}
