/* Passes the enrolment requests of new hosts to HQ, and its answers back, without reading them.
 * Called by the enrolment link and by hq_messages.c. */
#include <string.h>

#include "common/io/log.h"
#include "relay/io/relayd.h"

/* The connection to which an answer goes. */
union asker {
	struct {
		struct link_route route;
		bool is_store; /* it came to the stores' socket */
	};
	uint8_t bytes[TICKET_ROUTE_BYTES];
};
_Static_assert(sizeof(union asker) == TICKET_ROUTE_BYTES, "a route fits a ticket");

static void reply_to(struct relayd *d, const union asker *to, const Trib__V1__EnrollReply *reply)
{
	Trib__V1__Envelope e;

	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_ENROLL_REPLY;
	e.enroll_reply = (Trib__V1__EnrollReply *)(uintptr_t)reply;
	if (envelope_pack(&d->out, &e) == 0)
		(void)!link_server_send_to(to->is_store ? d->stores : d->enroll, &to->route,
					   d->out.data, d->out.len);
}

static void refuse(struct relayd *d, const union asker *to, const char *code)
{
	Trib__V1__EnrollReply r = TRIB__V1__ENROLL_REPLY__INIT;

	r.refused = (char *)(uintptr_t)code;
	reply_to(d, to, &r);
}

static bool open_ticket(struct relayd *d, const union asker *from, uint64_t *ret_no)
{
	if (tickets_open(&d->tickets, relayd_now_ms(), from->bytes, ret_no) == 0)
		return true;
	refuse(d, from, "rate_limited");
	return false;
}

static bool pass(struct relayd *d, union asker *from, Trib__V1__Enroll m, uint64_t no)
{
	Trib__V1__Envelope out;

	m.has_ticket = 1;
	m.ticket = no;
	envelope_init(&out);
	out.body_case = TRIB__V1__ENVELOPE__BODY_ENROLL;
	out.enroll = &m;
	if (relay_hq(d->core) == RELAY_HQ_OPEN && relayd_send_hq(d, &out) == 0)
		return true;
	(void)!tickets_close(&d->tickets, relayd_now_ms(), no, from->bytes);
	refuse(d, from, "hq_unreachable");
	return false;
}

void relayd_on_enroll_message(void *ctx, const struct link_peer *from, const uint8_t *data,
			      size_t len)
{
	struct relayd *d = ctx;
	union asker asker = { .route = from->route };
	const Trib__V1__Envelope *e;
	uint64_t no;
	int err;

	if (!open_ticket(d, &asker, &no))
		return;
	err = envelope_unpack(&d->reader, data, len, &e);
	if (err == ERR_VERSION) {
		envelope_pack_version_refusal(&d->out);
		(void)!link_server_send_to(d->enroll, &from->route, d->out.data, d->out.len);
	}
	if (err != 0 || e->body_case != TRIB__V1__ENVELOPE__BODY_ENROLL)
		(void)!tickets_close(&d->tickets, relayd_now_ms(), no, asker.bytes);
	else if (pass(d, &asker, *e->enroll, no))
		log_event(LOG_LEVEL_INFO, "enroll_passed", "ticket=%llu", (unsigned long long)no);
}

bool relayd_pass_incarnation_request(struct relayd *d, const struct link_peer *from,
				     const Trib__V1__Envelope *e)
{
	union asker asker = { .route = from->route, .is_store = true };
	uint64_t no;

	if (e->body_case != TRIB__V1__ENVELOPE__BODY_ENROLL || !e->enroll->is_for_incarnation)
		return false;
	if (open_ticket(d, &asker, &no))
		(void)pass(d, &asker, *e->enroll, no);
	return true;
}

void relayd_on_enroll_reply(struct relayd *d, const Trib__V1__EnrollReply *reply)
{
	struct relay_event ev = { .kind = RELAY_HQ_HEARD };
	Trib__V1__EnrollReply r = *reply;
	union asker asker;

	(void)!relayd_step(d, &ev, NULL);
	if (!reply->has_ticket ||
	    tickets_close(&d->tickets, relayd_now_ms(), reply->ticket, asker.bytes) != 0)
		return; /* the host has given up, or asked another relay */
	r.has_ticket = 0;
	reply_to(d, &asker, &r);
}
