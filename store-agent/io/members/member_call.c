#include "store-agent/io/members/member_call.h"

#include <sodium.h>
#include <stdlib.h>

#include "store-agent/io/members/members.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink_internal.h"

#define MAX_CALLS 16

bool member_call_on_end(struct store *s, uint64_t want, const Trib__V1__Verdict *verdict)
{
	struct member_call *c, **at = &s->members->calls;
	Trib__V1__MemberAnswer *answer = NULL;

	while (*at != NULL && (*at)->want != want)
		at = &(*at)->next;
	if ((c = *at) == NULL)
		return false;
	*at = c->next;
	s->members->n_calls--;
	ev_timer_stop(s->loop, &c->timer);
	if (verdict != NULL)
		answer = member_post_open(&c->keys, &trib__v1__member_answer__descriptor,
					  verdict->member_answer);
	sodium_memzero(&c->keys, sizeof(c->keys));
	c->done(c, answer);
	trib__v1__member_answer__free_unpacked(answer, NULL);
	return true;
}

static void on_late(struct ev_loop *loop, ev_timer *w, int revents)
{
	const struct member_call *c = w->data;

	(void)loop;
	(void)revents;
	(void)member_call_on_end(c->store, c->want, NULL);
}

bool member_call_start(struct member_call *c, Trib__V1__MemberAsk *ask, uint32_t wait_ms)
{
	static const uint8_t nobody[ACCOUNT_ID_BYTES];
	Trib__V1__Want m = TRIB__V1__WANT__INIT;
	struct store *s = c->store;

	if (s->agent->link != AGENT_LINK_OPEN || s->agent->is_fenced || wait_ms == 0 ||
	    s->members->n_calls == MAX_CALLS)
		return false;
	crypto_box_keypair(c->keys.public_key, c->keys.secret);
	randombytes_buf(&c->want, sizeof(c->want));
	c->next = s->members->calls;
	s->members->calls = c;
	s->members->n_calls++;
	ev_timer_init(&c->timer, on_late, wait_ms / 1000., 0.);
	c->timer.data = c;
	ev_timer_start(s->loop, &c->timer);

	ask->reply_key = uplink_bytes(c->keys.public_key, sizeof(c->keys.public_key));
	m.id = c->want;
	m.has_account = m.has_member_ask = 1;
	m.account = uplink_bytes(nobody, sizeof(nobody));
	m.member_ask = member_post_seal_for_hq(s->identity.hq_key, &ask->base);
	uplink_send_want(s, &m);
	free(m.member_ask.data);
	return true;
}
