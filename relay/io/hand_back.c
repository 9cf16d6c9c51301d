/* Returns HQ's own messages to an HQ that may have been restored, and reports where each stream
 * ends. If only a host has the messages, the relay asks that host. The relay keeps no answer,
 * because HQ asks again. Called by the files that handle messages. */
#include "relay/io/relayd.h"

static void send_back(struct relayd *d, Trib__V1__Back *m)
{
	Trib__V1__Envelope e;

	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_BACK;
	e.back = m;
	(void)relayd_send_hq(d, &e);
}

static void send_roster(struct relayd *d)
{
	Trib__V1__Back m = TRIB__V1__BACK__INIT;
	ProtobufCBinaryData bytes;
	int r = spool_roster(d->spool, &d->scratch, &bytes);

	if (r == 0)
		m.roster = relayd_unpack_signed(d, bytes.data, bytes.len);
	if (m.roster != NULL ||
	    r == ERR_NOT_FOUND) /* else HQ asks again: it may have revocations */
		send_back(d, &m);
}

static bool is_linked(const struct relayd *d, const struct peer *p)
{
	struct relay_store_view v;

	return relay_find(d->core, p->node, p->incarnation, &v) == 0 &&
	       v.link == RELAY_STORE_ONLINE;
}

static void send_incarnation(struct relayd *d, const struct peer *p, Trib__V1__Stream *stream,
			     Trib__V1__Batch *batch)
{
	Trib__V1__Back m = TRIB__V1__BACK__INIT;
	Trib__V1__Ends ends = TRIB__V1__ENDS__INIT;
	ProtobufCBinaryData booked;
	struct relay_ends at;

	if (relay_ends(d->core, p->node, p->incarnation, &at) != 0)
		return;
	ends.stream = stream;
	ends.down_seq = at.down_seq;
	ends.applied_seq = at.applied_seq;
	ends.spooled_seq = at.spooled_seq;
	ends.host_seq = at.host_seq;
	ends.has_pruned_seq = at.pruned_seq > 0;
	ends.pruned_seq = at.pruned_seq;
	ends.is_complete = at.is_complete;
	if (spool_booked(d->spool, p->node, p->incarnation, &d->scratch, &booked) == 0)
		ends.booked = relayd_unpack_signed(d, booked.data, booked.len);
	m.ends = &ends;
	m.batch = batch;
	m.has_is_of_host = m.is_of_host = is_linked(d, p);
	send_back(d, &m);
}

/* Whether our down log continues the one of the host's hello. We prune only what it has applied. */
static bool has_branch_of_host(struct relayd *d, const struct peer *p)
{
	uint8_t head[HEAD_BYTES];

	return p->hello_down.seq < p->down.base.seq ||
	       (spool_head(d->spool, &p->down, p->hello_down.seq, head) == 0 &&
		head_equal(head, p->hello_down.head));
}

static void hand_back(struct relayd *d, const struct peer *p, const Trib__V1__Pull *ask)
{
	Trib__V1__Batch b = TRIB__V1__BATCH__INIT;
	struct spool_run run;

	if (spool_read(d->spool, &p->down, ask->from_seq, p->down.end.seq, SYNC_BACK_BYTES,
		       &d->scratch, &run) == 0) {
		b.stream = ask->stream;
		b.first_seq = run.first_seq;
		b.prev_head = (ProtobufCBinaryData){ HEAD_BYTES, run.prev_head };
		b.n_items = run.n;
		b.items = run.items;
		b.head = relayd_unpack_signed(d, run.signed_head.data, run.signed_head.len);
	}
	send_incarnation(d, p, ask->stream, b.head != NULL ? &b : NULL);
}

void relayd_on_ask_back(struct relayd *d, const Trib__V1__Envelope *e)
{
	const Trib__V1__Pull *ask = e->ask_back->log;
	bool may_be_abandoned;
	struct relay_ends at;
	struct peer *p;

	relayd_commit(d); /* a Resume of this turn may have moved the spool */
	arena_reset(&d->scratch);
	if (ask == NULL) {
		send_roster(d);
		return;
	}
	p = peers_find(&d->peers, ask->stream->node, ask->stream->incarnation);
	if (p == NULL || relay_ends(d->core, p->node, p->incarnation, &at) != 0)
		return;
	may_be_abandoned = is_linked(d, p) && !has_branch_of_host(d, p); /* MD14 */
	if (p->hands_back && ask->from_seq <= at.down_seq &&
	    (ask->from_seq > p->down.end.seq || ask->from_seq <= at.pruned_seq ||
	     may_be_abandoned)) {
		p->is_asked_back = true;
		relayd_send_to_store(d, p, e);
	}
	if (may_be_abandoned)
		send_incarnation(d, p, ask->stream, NULL);
	else
		hand_back(d, p, ask);
}

void relayd_on_back(struct relayd *d, struct peer *p, const Trib__V1__Back *m)
{
	if (!p->is_asked_back || m->batch == NULL || m->batch->stream->node != p->node ||
	    m->batch->stream->incarnation != p->incarnation)
		return;
	p->is_asked_back = false;
	arena_reset(&d->scratch);
	send_incarnation(d, p, m->batch->stream, m->batch);
}
