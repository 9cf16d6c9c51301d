/* Steps the agent's core, runs its effects and commits once a turn, like store.c and turn.c. Called
 * by the host's other files. */
#include <assert.h>
#include <string.h>

#include "tests/sim/oracle.h"
#include "tests/sim/store/host.h"
#include "tests/sim/tills.h"

static struct host_request *request_of(struct host *b, const struct agent_command *c)
{
	return &b->requests[c->request];
}

/* ---- effects ---- */

static void on_append(struct host *b, const struct agent_append *x)
{
	struct host_answer *a;

	host_append(b, x);
	if (x->keeps == AGENT_KEEPS_NOTHING)
		return;
	a = &request_of(b, x->command)->answer;
	*a = (struct host_answer){ .is_decided = true, .code = CODE_OK, .seq = x->at.seq };
}

static void on_answer(struct host *b, const struct agent_answer *x)
{
	const struct order *o = request_of(b, x->command)->order;
	struct host_answer a = { .is_decided = true, .code = x->code, .facts = x->facts };

	a.is_replay = x->outcome != AGENT_OUTCOME_REFUSED && x->outcome != AGENT_OUTCOME_FOUND;
	if (x->outcome == AGENT_OUTCOME_REPLAY_KEY) {
		a.code = b->t->keys[o->key_no].code;
		a.seq = b->loaded.by_key.seq;
	} else if (x->outcome == AGENT_OUTCOME_REPLAY_ORDER) {
		a.seq = b->loaded.by_order.seq;
	} else if (x->outcome == AGENT_OUTCOME_REPLAY_CANCEL) {
		a.seq = b->loaded.by_order.cancel_seq;
	}
	request_of(b, x->command)->answer = a;
	if (x->keep_key)
		host_keep_key(b, x->command, a.code, a.seq);
}

/* Give the tills their answers. */
static void on_finish(struct host *b, const struct agent_effect *e)
{
	uint32_t requests[HOST_MAX_REQUESTS];
	size_t n = e->finish.n;

	assert(n <= HOST_MAX_REQUESTS);
	memcpy(requests, e->finish.requests, n * sizeof(requests[0]));
	for (size_t i = 0; i < n; i++) {
		struct host_request *q = &b->requests[requests[i]];
		struct host_answer a = q->answer;
		struct order *o = q->order;

		if (e->kind == AGENT_DO_REFUSE || !a.is_decided)
			world_fail(b->w, "%s.%u: an order ended undecided", b->id.store,
				   b->id.incarnation);
		q->order = NULL;
		order_answered(b->w, o, &a);
	}
}

static void mark_end(struct host *b, const struct agent_command *c)
{
	for (size_t i = 0; i < AGENT_MAX_WANTS; i++) {
		const struct agent_want *x = &b->agent->wants.list[i];

		if (x->state == AGENT_WANT_OVER && x->command == c &&
		    x->verdict == AGENT_VERDICT_UNREACHED && b->agent->link == AGENT_LINK_OPEN)
			world_mark(b->w, MARK_WANT_TIMED_OUT);
	}
}

/* Judge the waiting orders again. We copy the list first: the core's next step overwrites it. */
static void on_judge(struct host *b, const struct agent_effect *e)
{
	const struct agent_command *commands[HOST_MAX_REQUESTS];
	size_t n = e->judge.n;

	assert(n <= HOST_MAX_REQUESTS);
	memcpy(commands, e->judge.commands, n * sizeof(commands[0]));
	if (b->down != NULL)
		fault_point(b->w, b, MARK_DIED_BEFORE_JUDGING);
	for (size_t i = 0; i < n; i++) {
		mark_end(b, commands[i]);
		host_judge(b, commands[i]);
	}
}

static void on_alarm(struct host *b, const struct agent_effect *e)
{
	if (b->clone != NULL)
		return; /* its journal is not the one that the others know */
	if (e->alarm.what != AGENT_ALARM_BOOKING_STALLED)
		world_fail(b->w, "%s.%u raises %s: own %llu, peer %llu", b->id.store,
			   b->id.incarnation, agent_alarm_name(e->alarm.what),
			   (unsigned long long)e->alarm.own_seq,
			   (unsigned long long)e->alarm.peer_seq);
}

static void keep_proof(struct host *b)
{
	oracle_on_stop(b);
	world_mark(b->w, MARK_ROLLED_BACK);
	DISK_SET(&b->disk, b->t->proof, b->claimed);
}

static void drop_own(struct host *b, const struct agent_command *c)
{
	if (c->verb == AGENT_VERB_RETURN)
		DISK_SET(&b->disk, b->t->accounts[world_member(b->w, c->account)].surplus.is_there,
			 false);
	else
		DISK_SET(&b->disk, b->t->down[c->own.down->seq].is_question, false);
}

static void send_position(struct host *b, enum message_kind kind, uint64_t seq)
{
	struct message m = { .kind = kind, .own.seq = seq };

	host_send(b, &m);
}

static void run(struct host *b, const struct agent_effect *e)
{
	switch (e->kind) {
	case AGENT_DO_LOAD:
		host_load(b, e->load);
		break;
	case AGENT_DO_ASK:
		host_send_want(b, e->want);
		break;
	case AGENT_DO_JUDGE:
		on_judge(b, e);
		break;
	case AGENT_DO_SETTLE:
		drop_own(b, e->load);
		break;
	case AGENT_DO_APPEND:
		on_append(b, &e->append);
		break;
	case AGENT_DO_ANSWER:
		on_answer(b, &e->answer);
		break;
	case AGENT_DO_RELEASE:
	case AGENT_DO_REFUSE:
		on_finish(b, e);
		break;
	case AGENT_DO_SEND_HELLO:
		host_send_hello(b);
		break;
	case AGENT_DO_SEND_BATCH:
		b->has_send = true;
		break;
	case AGENT_DO_DOWN_COMPARE:
		host_down_compare(b, e->compare_seq);
		break;
	case AGENT_DO_DOWN_PERSIST:
		host_down_persist(b, e->persist.skip);
		break;
	case AGENT_DO_DOWN_ACK:
		send_position(b, MESSAGE_ACK, e->down_ack.seq);
		break;
	case AGENT_DO_DOWN_PULL:
		world_mark(b->w, MARK_DOWN_GAP);
		send_position(b, MESSAGE_PULL, e->down_pull.from_seq);
		break;
	case AGENT_DO_HEARTBEAT:
		host_send_heartbeat(b);
		break;
	case AGENT_DO_RESTART_LINK:
		world_say(b->w, "%s.%u begins its link anew: %s", b->id.store, b->id.incarnation,
			  e->why);
		net_hang_up(b->w, &b->line, b->line.connection);
		break;
	case AGENT_DO_ALARM:
		on_alarm(b, e);
		break;
	case AGENT_DO_KEEP_BOOKED: /* the next commit writes it */
		b->booked = b->claimed;
		break;
	case AGENT_DO_POSTPONE:
		if (e->load->verb == AGENT_VERB_RETURN && b->agent->wants.n > 0)
			world_mark(b->w, MARK_SURPLUS_PINNED);
		b->is_later = true;
		break;
	case AGENT_DO_KEEP_PROOF:
		keep_proof(b);
		break;
	case AGENT_DO_CHECK_PIN: /* nothing in a simulated chain causes these */
	case AGENT_DO_LEARN_PIN:
	case AGENT_DO_SUM_DAY:
	case AGENT_DO_MAKE_BALLAST:
	case AGENT_DO_GIVE_UP_BALLAST:
	case AGENT_DO_REPORT_CLOCK:
	case AGENT_DO_REPORT_DISK:
		world_fail(b->w, "%s.%u: the core wants effect %d", b->id.store, b->id.incarnation,
			   (int)e->kind);
	}
}

int host_step(struct host *b, struct agent_event *ev)
{
	struct agent_effects effects;
	int r;

	ev->now_ms = b->w->now_ms;
	ev->wall_ms = world_wall_ms(b->w);
	r = agent_step(b->agent, ev, &effects);
	for (size_t i = 0; i < effects.n; i++)
		run(b, &effects.list[i]);
	return r;
}

void host_judge(struct host *b, const struct agent_command *c)
{
	struct agent_event ev = { .kind = AGENT_EV_COMMAND, .command = c };

	if (host_step(b, &ev) < 0)
		world_fail(b->w, "%s.%u takes no command", b->id.store, b->id.incarnation);
}

/* ---- the turn's end ---- */

/* Write the acks of HQ that came since the last commit. */
static void keep_booked(struct host *b)
{
	if (b->booked.seq > b->t->booked.seq)
		DISK_SET(&b->disk, b->t->booked, b->booked);
	if (b->agent->relayed_seq != b->t->relayed_seq)
		DISK_SET(&b->disk, b->t->relayed_seq, b->agent->relayed_seq);
}

/* First report to the core what became of HQ's messages, like turn.c. */
static void end_down(struct host *b)
{
	struct agent_event ev = { .kind = AGENT_EV_DOWN_COMMITTED };

	if (!b->has_down)
		return;
	fault_point(b->w, b, MARK_DIED_AFTER_DOWN);
	b->has_down = false;
	(void)host_step(b, &ev);
}

void host_turn_end(struct host *b)
{
	struct agent_event ev = { .kind = AGENT_EV_COMMITTED };

	if (b->agent->n_pending == 0 && !disk_has_writes(&b->disk))
		return;
	keep_booked(b);
	fault_point(b->w, b, MARK_DIED_BEFORE_COMMIT);
	if (!world_has_mutant(b->w, MUTANT_ANSWER_EARLY))
		disk_commit(&b->disk);
	fault_point(b->w, b, MARK_DIED_AFTER_COMMIT);
	end_down(b);
	(void)host_step(b, &ev);
	if (world_has_mutant(b->w, MUTANT_ANSWER_EARLY))
		disk_commit(&b->disk);
}

static void on_tick(struct world *w, void *subject, uint64_t n)
{
	struct host *b = subject;
	struct agent_event ev = { .kind = AGENT_EV_TICK };
	(void)w;

	if (!b->is_on || b->tick_ms != n)
		return;
	b->tick_ms = 0;
	(void)host_step(b, &ev);
	host_settle(b);
}

void host_settle(struct host *b)
{
	do {
		host_turn_end(b);
		host_run_own(b);
		host_turn_end(b);
		host_send_entries(b); /* this may end an order whose time is over */
	} while (b->agent->n_pending > 0 || disk_has_writes(&b->disk));
	world_tick_at(b->w, agent_deadline_ms(b->agent), &b->tick_ms, on_tick, b);
}
