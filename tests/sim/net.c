#include "tests/sim/net.h"

#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/relay/sim_relay.h"
#include "tests/sim/store/host.h"

#define BREAKS_WITHIN_MS 3000 /* after a message was lost */
#define OFFLINE_WITHIN_MS 30000 /* after a message met a cut; at times the ends give up earlier */

struct parcel {
	struct line *line;
	struct sim_relay *sim_relay; /* of the line, when the message left */
	struct message m;
};

static void on_hung_up(struct world *w, void *subject, uint64_t n)
{
	struct line *l = subject;

	w->net.n_breaking--;
	if (l->host != NULL)
		host_on_lost(l->host, (uint32_t)n);
	else
		sim_relay_on_lost(l->sim_relay, (uint32_t)n);
}

/* The connection lost a message: it breaks within within_ms. */
static void break_soon(struct world *w, struct line *l, uint32_t connection, int64_t within_ms)
{
	w->net.n_breaking++;
	world_trouble(w);
	world_after(w, (uint64_t)prng_between(&w->prng, 0, within_ms), on_hung_up, l, connection);
}

void net_hang_up(struct world *w, struct line *l, uint32_t connection)
{
	break_soon(w, l, connection, 0);
}

static void say(const struct world *w, const struct parcel *p)
{
	static const char *const names[] = { "hello",     "welcome", "batch",     "ack",
					     "booked",    "pull",    "want",      "want_end",
					     "heartbeat", "roster",  "present",   "resume",
					     "ask_back",  "back",    "challenge", "turned_away" };
	const struct message *m = &p->m;
	uint64_t seq = m->kind == MESSAGE_BATCH ? m->batch.signed_seq : m->own.seq;

	if (w->how.is_verbose && m->kind != MESSAGE_HEARTBEAT)
		world_say(w, "%s %s %s: %s %llu of stream %u", p->line->name,
			  m->is_up ? "->" : "<-",
			  p->line->host != NULL ? p->sim_relay->line.name : "HQ", names[m->kind],
			  (unsigned long long)seq, m->stream);
}

static void deliver(struct world *w, void *subject, uint64_t n)
{
	const struct parcel *p = subject;
	struct line *l = p->line;
	(void)n;

	if (l->host != NULL && host_is_copy(l->host) && fault_ends_copy(l->host))
		return;
	say(w, p);
	if (!l->is_cut && l->host != NULL && p->m.is_up)
		oracle_on_host_message(l->host);
	if (l->is_cut)
		break_soon(w, l, p->m.connection, OFFLINE_WITHIN_MS);
	else if (l->host != NULL && p->m.is_up)
		sim_relay_on_host_message(p->sim_relay, l->host, &p->m);
	else if (l->host != NULL)
		host_on_message(l->host, &p->m);
	else if (p->m.is_up)
		hq_on_message(w, p->sim_relay, &p->m);
	else
		sim_relay_on_hq_message(p->sim_relay, &p->m);
}

/* Relay and HQ rely on the order of a connection, except for what a relay passes upwards. */
static bool may_stray(const struct parcel *p)
{
	if (p->m.run != NULL || p->m.kind == MESSAGE_CHALLENGE)
		return false; /* runs rely on it too */
	return p->line->host != NULL ||
	       (p->m.is_up && (p->m.kind == MESSAGE_BATCH || p->m.kind == MESSAGE_WANT));
}

static void post(struct world *w, struct parcel *p)
{
	uint64_t *last = &p->line->last_ms[p->m.is_up];
	uint64_t at = w->now_ms +
		      (uint64_t)(w->net.delay_ms + prng_between(&w->prng, 0, w->net.jitter_ms));

	if (at < *last && may_stray(p) && prng_chance(&w->prng, w->net.overtaking))
		world_mark(w, MARK_MESSAGE_OVERTAKEN);
	else if (at < *last)
		at = *last;
	if (at > *last)
		*last = at;
	world_after(w, at - w->now_ms, deliver, p, 0);
}

static void send(struct world *w, struct line *l, bool is_up, uint32_t connection,
		 const struct message *m)
{
	struct parcel *p = heap_room(&w->heap, sizeof(*p));

	*p = (struct parcel){ l, l->sim_relay, *m };
	p->m.is_up = is_up;
	p->m.connection = connection;
	if (w->is_resting ||
	    !prng_chance(&w->prng, l->host != NULL ? w->net.lost : w->net.lost / 5)) {
		post(w, p);
	} else {
		world_mark(w, MARK_MESSAGE_LOST);
		break_soon(w, l, connection, BREAKS_WITHIN_MS);
	}
	if (!w->is_resting && may_stray(p) && prng_chance(&w->prng, w->net.doubled)) {
		world_mark(w, MARK_MESSAGE_DOUBLED);
		post(w, p);
	}
}

void net_send_up(struct world *w, struct line *l, const struct message *m)
{
	if (l->connection != 0)
		send(w, l, true, l->connection, m);
}

void net_send_down(struct world *w, struct line *l, uint32_t connection, const struct message *m)
{
	if (connection != 0 && connection == l->connection)
		send(w, l, false, connection, m);
}

static void heal(struct world *w, void *subject, uint64_t n)
{
	struct line *l = subject;

	if (!l->is_cut || l->cuts != n)
		return;
	l->is_cut = false;
	world_say(w, "%s is linked again", l->name);
	world_mark(w, MARK_HEALED);
}

void net_cut(struct world *w, struct line *l, uint64_t ms)
{
	l->is_cut = true;
	l->cuts++;
	world_trouble(w);
	world_say(w, "%s is disconnected", l->name);
	world_mark(w, l->host != NULL ? MARK_STORE_CUT : MARK_RELAY_CUT);
	if (prng_chance(&w->prng, 500)) /* otherwise the ends notice only that nothing arrives */
		net_hang_up(w, l, l->connection);
	world_after(w, ms, heal, l, l->cuts);
}
