#include "store-agent/io/uplink/next_incarnation.h"

#include <sodium.h>
#include <string.h>

#include "common/io/log.h"
#include "store-agent/io/journal/journal_next.h"
#include "store-agent/io/journal/journal_orders.h"
#include "store-agent/io/journal/journal_salvage.h"
#include "store-agent/io/turn/next_dir.h"
#include "store-agent/io/uplink/uplink_internal.h"

#define AGAIN_S 1.0

static bool is_at(const struct next_incarnation *n, enum branch_step step)
{
	return n->state == TRIB__V1__INCARNATION_STATE__INCARNATION_AGREED && n->step == step;
}

static bool succeeds(int r, const char *err)
{
	if (r < 0)
		log_event(LOG_LEVEL_ERROR, "next_incarnation_not_written", "why=%s",
			  log_quote(&(struct log_value){ 0 }, err));
	return r == 0;
}

static bool get_keys(struct store *s, struct next_incarnation *n)
{
	char err[STORE_ERROR_BYTES];
	struct node_keys keys;

	if (n->has_keys || !succeeds(next_dir_keys(s->data_dir, &keys, err), err))
		return n->has_keys;
	memcpy(n->sign_pub, keys.sign_pub, sizeof(n->sign_pub));
	memcpy(n->curve_pub, keys.curve_pub, sizeof(n->curve_pub));
	node_keys_wipe(&keys);
	n->has_keys = true;
	return true;
}

/* Returns `ret`, or NULL if the journal is not damaged. */
static Trib__V1__Damage *describe_damage(const struct store *s, Trib__V1__Damage *ret)
{
	const struct journal_loss *loss = journal_loss(s->journal);

	if (loss == NULL)
		return NULL;
	trib__v1__damage__init(ret);
	ret->first_seq = loss->first_seq;
	ret->last_seq = loss->last_seq;
	ret->is_end_unknown = loss->is_end_unknown;
	ret->unread = loss->unread;
	return ret;
}

static void ask(struct store *s)
{
	struct next_incarnation *n = &s->uplink->next;
	Trib__V1__IncarnationRequest p = TRIB__V1__INCARNATION_REQUEST__INIT;
	Trib__V1__Enroll m = TRIB__V1__ENROLL__INIT;
	Trib__V1__Run run = run_message(&s->uplink->run);
	uint8_t bytes[LINK_ENROLL_MAX_BYTES];
	Trib__V1__Damage damage;
	Trib__V1__Envelope e;

	if (n->is_complete || !get_keys(s, n))
		return;
	p.node = s->identity.agent.node;
	p.incarnation = s->identity.agent.incarnation;
	p.sign_key = uplink_bytes(n->sign_pub, sizeof(n->sign_pub));
	p.curve_key = uplink_bytes(n->curve_pub, sizeof(n->curve_pub));
	p.run = &run;
	p.damage = describe_damage(s, &damage);
	p.unbooked = s->agent->durable.seq - s->agent->booked_seq;
	p.has_probe_seq = is_at(n, BRANCH_PROBE);
	p.probe_seq = branch_probe(&n->search);
	p.has_has_branch = is_at(n, BRANCH_FOUND);
	p.has_branch = p.has_has_branch && journal_has_branch(s->journal, n->search.common);
	arena_reset(&s->uplink->arena);
	m.request = uplink_bytes(
		bytes,
		trib__v1__signed__pack(uplink_sign(s, SIGN_DOMAIN_INCARNATION, &p.base), bytes));
	m.mac = p.sign_key;
	m.has_is_for_incarnation = m.is_for_incarnation = 1;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_ENROLL;
	e.enroll = &m;
	uplink_send(s, &e);
}

bool next_incarnation_wants_rest(const struct store *s)
{
	return is_at(&s->uplink->next, BRANCH_SEND);
}

static bool needs_link(const struct store *s)
{
	return !s->agent->is_rolled_back || next_incarnation_wants_rest(s);
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct store *s = w->data;
	struct uplink *u = s->uplink;

	(void)loop;
	(void)revents;
	if (!link_client_is_up(u->client))
		return;
	if (needs_link(s) != (s->agent->link != AGENT_LINK_DOWN))
		link_client_restart(u->client, "next_incarnation");
	else if (!needs_link(s) && ++u->next.n_unanswered > AGENT_SILENCE_MS / 1000)
		link_client_restart(u->client, "silence");
	else if (s->agent->link != AGENT_LINK_GREETING)
		ask(s);
}

void next_incarnation_review(struct store *s)
{
	struct next_incarnation *n = &s->uplink->next;

	if (ev_is_active(&n->timer) || !agent_needs_next_incarnation(s->agent))
		return;
	ev_timer_init(&n->timer, on_timer, 0., AGAIN_S);
	n->timer.data = s;
	ev_timer_start(s->loop, &n->timer);
}

void next_incarnation_close(struct store *s)
{
	ev_timer_stop(s->loop, &s->uplink->next.timer);
}

bool next_incarnation_linked(struct store *s)
{
	s->uplink->next.n_unanswered = 0;
	if (!needs_link(s))
		ask(s);
	return needs_link(s);
}

static struct agent_claim claim_of(struct store *s, const Trib__V1__Position *p,
				   uint8_t storage[HEAD_BYTES])
{
	struct agent_claim c = { .present = p != NULL };

	if (p == NULL)
		return c;
	c.at.seq = p->seq;
	memcpy(c.at.head, p->head.data, HEAD_BYTES);
	/* A lost entry counts as the one that HQ has. Otherwise booked entries could become a branch. */
	if (s->agent->is_salvaged && p->seq <= s->agent->durable.seq &&
	    !journal_head_at(s->journal, p->seq, storage)) {
		(void)!journal_put_lost_head(s->journal, &c.at); /* or the next answer does it */
		c.own_head = p->head.data;
		return c;
	}
	c.own_head = journal_head_at(s->journal, p->seq, storage) ? storage : NULL;
	return c;
}

static bool has_ended(struct store *s)
{
	const Trib__V1__Entry *last = NULL;

	if (s->agent->durable.seq > journal_loss(s->journal)->last_seq)
		last = journal_own_entry(s->journal, s->agent->id.incarnation,
					 s->agent->durable.seq);
	return last != NULL && last->body_case == TRIB__V1__ENTRY__BODY_INCARNATION_ENDED;
}

/* HQ has booked the journal up to `booked_seq`. A carrier has only what it was allowed to take. */
static enum journal_state state_of_journal(struct store *s, uint64_t booked_seq)
{
	const struct agent *a = s->agent;
	bool is_latest = a->is_salvaged && s->uplink->next.search.common >= booked_seq;

	if (is_latest && has_ended(s))
		return JOURNAL_ENDED;
	if (is_latest || a->id.is_branch)
		return JOURNAL_LATEST;
	return JOURNAL_OUTDATED;
}

static void complete(struct store *s, const Trib__V1__Signed *m, enum journal_state state)
{
	struct next_incarnation *n = &s->uplink->next;
	const Trib__V1__Certificate *c;
	char err[STORE_ERROR_BYTES];

	if (payload_unpack_certificate(&s->uplink->reader.arena, m->payload.data, m->payload.len,
				       &c) < 0)
		return;
	n->is_complete = succeeds(
		next_dir_complete(s, m, c->incarnation, state, n->search.common, err), err);
	if (n->is_complete)
		log_event(LOG_LEVEL_NOTICE, "next_incarnation", "incarnation=%u common_seq=%llu",
			  c->incarnation, (unsigned long long)n->search.common);
}

static void on_answer(struct store *s, const Trib__V1__IncarnationAnswer *a)
{
	struct next_incarnation *n = &s->uplink->next, was = *n;
	uint8_t heads[2][HEAD_BYTES];
	struct agent_claim booked = claim_of(s, a->booked, heads[0]);
	struct agent_claim probed = claim_of(s, a->probed, heads[1]);
	bool is_final = a->is_final ||
			(s->agent->is_salvaged && booked.at.seq >= n->search.common &&
			 !journal_continues(s->journal, &booked.at));

	n->state = a->state;
	if (a->state != TRIB__V1__INCARNATION_STATE__INCARNATION_AGREED) {
		n->search = (struct branch_search){ 0 };
		return;
	}
	n->step = branch_hear(&n->search, s->agent->durable.seq, &booked, &probed, is_final);
	if (s->agent->is_salvaged && a->may_end && !a->is_final &&
	    branch_may_end(&n->search, s->agent->durable.seq) && !has_ended(s)) {
		holdings_run_end(s);
		n->step = BRANCH_SEND;
	}
	if (n->step == BRANCH_FOUND && a->certificate != NULL)
		complete(s, a->certificate, state_of_journal(s, booked.at.seq));
	else if (n->step != BRANCH_SEND &&
		 (!is_at(&was, n->step) ||
		  memcmp(&was.search, &n->search, sizeof(was.search)) != 0))
		ask(s);
}

bool next_incarnation_on_reply(struct store *s, const Trib__V1__EnrollReply *m)
{
	struct next_incarnation *n = &s->uplink->next;
	struct arena *arena = &s->uplink->reader.arena;
	const Trib__V1__IncarnationAnswer *a;
	const Trib__V1__Signed *answer;

	n->n_unanswered = 0;
	if (!n->has_keys || !m->has_sealed || n->is_complete)
		return n->has_keys; /* if HQ is away or busy, the timer asks again */
	if (payload_unpack_signed(arena, m->sealed.data, m->sealed.len, &answer) < 0 ||
	    verify_signed(answer, SIGN_DOMAIN_INCARNATION_ANSWER, s->identity.hq_key) < 0 ||
	    payload_unpack_incarnation_answer(arena, answer->payload.data, answer->payload.len,
					      &a) < 0 ||
	    a->node != s->identity.agent.node || a->incarnation != s->identity.agent.incarnation ||
	    memcmp(a->sign_key.data, n->sign_pub, SIGN_KEY_BYTES) != 0)
		return false;
	turn_end(s);
	on_answer(s, a);
	return true;
}
