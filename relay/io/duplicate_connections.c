/* Keeps a clone from taking the link of a connected host, as core/clones.h decides. Called by the
 * stores' link, and by store_messages.c and hq_messages.c. */
#include "common/io/log.h"
#include "relay/io/relayd.h"

/* Send to that connection, or without a route to the one that has the link. */
static int send_clone(struct relayd *d, const struct peer *p, const struct link_route *route,
		      Trib__V1__Clone *m)
{
	Trib__V1__Envelope e;

	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_CLONE;
	e.clone = m;
	if (envelope_pack(&d->out, &e) < 0)
		return ERR_FULL;
	return route != NULL ? link_server_send_to(d->stores, route, d->out.data, d->out.len) :
			       link_server_send(d->stores, p->user_id, d->out.data, d->out.len);
}

static void turn_away(struct relayd *d, const struct peer *p, const struct link_route *route,
		      const struct run *old)
{
	Trib__V1__Clone m = TRIB__V1__CLONE__INIT;

	log_event(LOG_LEVEL_WARNING, "clone_rejected", "peer=%s host=%s other=%s", p->user_id,
		  old->name, p->clones.known.name);
	m.has_proof = 1;
	m.proof = p->claim;
	(void)send_clone(d, p, route, &m); /* if it is lost, the host comes again */
}

static bool on_hello(struct relayd *d, struct peer *p, const struct link_route *route,
		     const Trib__V1__Run *named)
{
	Trib__V1__Clone challenge = TRIB__V1__CLONE__INIT, wait = TRIB__V1__CLONE__INIT;
	struct run run = run_read(named);
	struct relay_store_view v;
	bool is_linked = relay_find(d->core, p->node, p->incarnation, &v) == 0 &&
			 v.link != RELAY_STORE_OFFLINE;
	enum clones_verdict verdict = clones_judge(&p->clones, &run, is_linked, relayd_now_ms());

	challenge.duplicate = run.name;
	if (verdict == CLONES_CHALLENGE && send_clone(d, p, NULL, &challenge) == ERR_NOT_FOUND)
		verdict = clones_judge(&p->clones, &run, false, relayd_now_ms());
	if (verdict == CLONES_CHALLENGE)
		(void)send_clone(d, p, route, &wait);
	if (verdict == CLONES_OLD)
		turn_away(d, p, route, &run);
	if (verdict == CLONES_TAKE)
		p->is_claim_of_link = false;
	return verdict == CLONES_TAKE;
}

/* The connection's key has proved who it is. What is wrong otherwise is refused by store_messages.c. */
bool relayd_on_duplicate(void *ctx, const struct link_peer *from, const uint8_t *data, size_t len)
{
	struct relayd *d = ctx;
	struct peer *p = peers_find_user(&d->peers, from->user_id);
	const Trib__V1__HelloPayload *h;
	const Trib__V1__Envelope *e;

	if (p == NULL || !p->is_listed || envelope_unpack(&d->reader, data, len, &e) != 0)
		return true;
	if (relayd_pass_incarnation_request(d, from, e))
		return false;
	if (e->body_case != TRIB__V1__ENVELOPE__BODY_HELLO ||
	    payload_unpack_hello(&d->reader.arena, e->hello->hello->payload.data,
				 e->hello->hello->payload.len, &h) != 0)
		return true;
	return on_hello(d, p, &from->route, h->run);
}

static void unlink_old(struct relayd *d, const struct peer *p, const struct run *old)
{
	struct relay_event gone = { .kind = RELAY_STORE_GONE,
				    .node = p->node,
				    .incarnation = p->incarnation };

	turn_away(d, p, NULL, old);
	(void)!relayd_step(d, &gone, NULL);
}

bool relayd_take_claim(struct relayd *d, struct peer *p, const Trib__V1__Run *claimed,
		       ProtobufCBinaryData health)
{
	struct run run = run_read(claimed);
	bool is_newest = clones_claim(&p->clones, &run);

	p->is_claim_of_link = is_newest;
	if (is_newest)
		peer_keep_claim(p, health);
	else
		unlink_old(d, p, &run);
	return is_newest;
}

void relayd_learn_claim(struct relayd *d, struct peer *p, ProtobufCBinaryData health)
{
	struct run run = store_health_claim(health, p->sign_pub, &d->reader.arena);
	struct run linked = p->clones.known;

	if (run.counter == 0 || !clones_learn(&p->clones, &run))
		return;
	peer_keep_claim(p, health);
	if (p->is_claim_of_link) /* before HQ's recalls reach it */
		unlink_old(d, p, &linked);
}
