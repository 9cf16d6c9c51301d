/* Prevents a clone from taking over the link of the original host, like duplicate_connections.c. Called by
 * sim_relay_link.c. */
#include "tests/sim/oracle.h"
#include "tests/sim/relay/sim_relay.h"

static void turn_away(struct station *s, struct box *b, uint32_t connection, bool is_old)
{
	struct message m = { .kind = MESSAGE_TURNED_AWAY, .stream = b->stream };

	if (is_old)
		m.run = heap_copy(&s->w->heap, &s->twins[b->stream].known, sizeof(*m.run));
	net_send_down(s->w, &b->line, connection, &m);
}

/* A relay does not always notice that a connection has ended. */
static bool seems_linked(struct station *s, const struct box *b)
{
	const struct station_peer *p = &s->peers[b->stream];
	struct relay_store_view v;

	return p->box != NULL && relay_find(s->core, b->id.node, b->id.incarnation, &v) == 0 &&
	       v.link != RELAY_STORE_OFFLINE &&
	       (p->box->line.connection == p->connection || dice_chance(&s->w->dice, 600));
}

bool station_takes_newcomer(struct station *s, struct box *b, const struct message *m)
{
	const struct message challenge = { .kind = MESSAGE_CHALLENGE, .stream = m->stream };
	const struct station_peer *p = &s->peers[m->stream];
	struct twins *t = &s->twins[m->stream];
	bool is_linked = seems_linked(s, b) && !world_has_plant(s->w, PLANT_UNCHALLENGED);
	enum twins_verdict verdict = twins_judge(t, m->run, is_linked, s->w->now_ms);

	oracle_on_newcomer(b, m, &t->known, verdict);
	if (verdict == TWINS_TAKE)
		return true;
	if (verdict == TWINS_CHALLENGE)
		net_send_down(s->w, &p->box->line, p->connection, &challenge);
	turn_away(s, b, m->connection, verdict == TWINS_OLD);
	return false;
}

bool station_takes_claim(struct station *s, struct box *b, const struct message *m)
{
	if (twins_claim(&s->twins[m->stream], m->run))
		return true;
	turn_away(s, b, m->connection, true);
	return false;
}
