/* Target: the messages that a relay receives from HQ and from two stores of its region. These peers
 * have their own keys and may send anything. An input is a list of records (messages.h). The kinds
 * count from 0 in the order below; for the second store, add 16:
 *
 *   `SAYS`      an envelope from the store, sent as it is
 *   `ENTRY`     the next entry of the store's journal, chained and signed by the store
 *   `WANT`      a Want with the store's name, signed by the store
 *   `HQ_SAYS`   an envelope from HQ, sent as it is
 *   `DOWN`      a DownMessage to the store: the next of its down log, chained and signed
 *   `BOOKED`    HQ has booked all entries but the last n; n is the first byte
 *   `TURN`      the relay's loop runs once, and commits
 *   `UNAUTHENTICATED`  an envelope from a peer that has no certificate yet
 *
 * For any input, the relay must send only valid messages. It must be able to start again from its
 * spool, and must still have every entry that it acked. */
#include "common/io/sign.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/fuzz_region.h"

#define SECOND 16 /* added to a record's kind: it is for the second store */
#define MAX_RECORDS 48

enum kind {
	SAYS,
	ENTRY,
	WANT,
	HQ_SAYS,
	DOWN,
	BOOKED,
	TURN,
	UNAUTHENTICATED,
	N_KINDS
};

static void send_want(struct host *b, const struct record *r)
{
	struct arena a;
	static uint8_t memory[1 << 18];
	Trib__V1__Envelope e;
	Trib__V1__Want *w;

	arena_init(&a, memory, sizeof(memory));
	w = trib__v1__want__unpack(&a.allocator, r->len, r->data);
	if (w == NULL)
		return;
	w->chain = (ProtobufCBinaryData){ CHAIN_ID_BYTES, region_chain };
	w->node = b->node;
	w->incarnation = 1;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_WANT;
	e.want = message_sign(SIGN_DOMAIN_WANT, &w->base, b->secret);
	region_say(b, &e);
}

static void send_booked(struct host *b, size_t but)
{
	const struct position *at = &b->up[b->n_up > but ? b->n_up - but : 0];
	Trib__V1__Stream stream = TRIB__V1__STREAM__INIT;
	Trib__V1__Ack ack = TRIB__V1__ACK__INIT;
	Trib__V1__Envelope e;

	stream.direction = TRIB__V1__DIRECTION__UP;
	stream.node = b->node;
	stream.incarnation = 1;
	ack.stream = &stream;
	ack.stage = TRIB__V1__STAGE__BOOKED;
	ack.seq = at->seq;
	ack.booked = message_booked(region_chain, b->node, at, region_hq_secret);
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_ACK;
	e.ack = &ack;
	region_hq_says(&e);
}

static void send_entry(struct host *b, const struct record *r)
{
	struct position *at = &b->up[b->n_up + 1];
	ProtobufCBinaryData item;

	if (b->n_up == REGION_MAX_ENTRIES || r->len == 0)
		return;
	*at = b->up[b->n_up++];
	item = message_entry(b->node, at->seq + 1, r->data, r->len);
	region_say(b, message_batch(region_chain, TRIB__V1__DIRECTION__UP, b->node, at, item,
				    b->secret));
}

static void send_down(struct host *b, const struct record *r)
{
	ProtobufCBinaryData item =
		message_down(b->node, b->down.seq + 1, r->data, r->len, region_hq_secret);

	if (r->len > 0)
		region_hq_says(message_batch(region_chain, TRIB__V1__DIRECTION__DOWN, b->node,
					     &b->down, item, region_hq_secret));
}

static void take(const struct record *r)
{
	static const struct link_peer unauthenticated = { .user_id = "any" };
	struct host *b = &hosts[r->kind / SECOND % REGION_STORES];

	messages_begin();
	switch ((enum kind)(r->kind % SECOND % N_KINDS)) {
	case SAYS:
		relayd_on_store_message(relay, &(struct link_peer){ .user_id = b->user_id },
					r->data, r->len);
		break;
	case ENTRY:
		send_entry(b, r);
		break;
	case WANT:
		send_want(b, r);
		break;
	case HQ_SAYS:
		relayd_on_hq_message(relay, r->data, r->len);
		break;
	case DOWN:
		send_down(b, r);
		break;
	case BOOKED:
		send_booked(b, r->len > 0 ? r->data[0] : 0);
		break;
	case UNAUTHENTICATED:
		relayd_on_enroll_message(relay, &unauthenticated, r->data, r->len);
		break;
	case TURN:
	case N_KINDS:
		ev_run(relay->loop, EVRUN_NOWAIT);
		break;
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct record r;

	region_begin();
	for (int i = 0; i < MAX_RECORDS && record_next(&data, &size, &r); i++)
		take(&r);
	ev_run(relay->loop, EVRUN_NOWAIT);
	region_end();
	return 0;
}
