/* Prevents a clone from taking over the link of the original host, like duplicate_connections.c. Called by
 * sim_relay_link.c. */
#include "tests/sim/oracle.h"
#include "tests/sim/relay/sim_relay.h"

static void turn_away(struct sim_relay *s, struct host *b, uint32_t connection, bool is_old)
{
	struct message m = { .kind = MESSAGE_TURNED_AWAY, .stream = b->stream };

	if (is_old)
		m.run = heap_copy(&s->w->heap, &s->clones[b->stream].known, sizeof(*m.run));
	net_send_down(s->w, &b->line, connection, &m);
}

/* A relay does not always notice that a connection has ended. */
static bool seems_linked(struct sim_relay *s, const struct host *b)
{
	const struct sim_relay_peer *p = &s->peers[b->stream];
	struct relay_store_view v;

	return p->host != NULL && relay_find(s->core, b->id.node, b->id.incarnation, &v) == 0 &&
	       v.link != RELAY_STORE_OFFLINE &&
	       (p->host->line.connection == p->connection || prng_chance(&s->w->prng, 600));
}

bool sim_relay_takes_duplicate(struct sim_relay *s, struct host *b, const struct message *m)
{
	const struct message challenge = { .kind = MESSAGE_CHALLENGE, .stream = m->stream };
	const struct sim_relay_peer *p = &s->peers[m->stream];
	struct clones *t = &s->clones[m->stream];
	bool is_linked = seems_linked(s, b) && !world_has_mutant(s->w, MUTANT_UNCHALLENGED);
	enum clones_verdict verdict = clones_judge(t, m->run, is_linked, s->w->now_ms);

	oracle_on_duplicate(b, m, &t->known, verdict);
	if (verdict == CLONES_TAKE)
		return true;
	if (verdict == CLONES_CHALLENGE)
		net_send_down(s->w, &p->host->line, p->connection, &challenge);
	turn_away(s, b, m->connection, verdict == CLONES_OLD);
	return false;
}

bool sim_relay_takes_claim(struct sim_relay *s, struct host *b, const struct message *m)
{
	if (clones_claim(&s->clones[m->stream], m->run))
		return true;
	turn_away(s, b, m->connection, true);
	return false;
}
