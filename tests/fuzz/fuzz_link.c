/* Target: the messages that a store receives over its link. A relay may send anything, but does not
 * have HQ's key. Even a message that HQ has signed may make no sense. An input is a list of records
 * (messages.h):
 *
 *   ENVELOPE  an envelope from the relay, sent as it is
 *   DOWN      a DownMessage to this store, chained and signed as the next of its down log
 *   BOOKED    HQ has booked all entries but the last n; n is the first byte
 *
 * For any input, the store must send only valid messages, it must still answer its tills, and its
 * journal must pass its check. We skip that check after a grant that is so malformed that the store
 * can neither apply it nor return it. */
#include <string.h>

#include "common/io/link/envelope.h"
#include "common/io/sign.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink_internal.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/fuzz_store.h"
#include "tests/fuzz/messages.h"

#define MAX_RECORDS 32
#define TURNS 3 /* of the loop; enough for 96 commands of the store's own */

enum kind {
	ENVELOPE,
	DOWN,
	BOOKED,
	N_KINDS
};

static bool is_cut; /* the store asked for a new connection */

/* ---- linked instead of the real functions: see meson.build ---- */

int __wrap_link_client_send(struct link_client *c, const void *data, size_t len);
void __wrap_link_client_restart(struct link_client *c, const char *why);

int __wrap_link_client_send(struct link_client *c, const void *data, size_t len)
{
	static struct envelope_reader reader;
	const Trib__V1__Envelope *e;

	(void)c;
	if (reader.memory == NULL)
		envelope_reader_init(&reader);
	if (envelope_unpack(&reader, data, len, &e) != 0)
		fuzz_fail("the store sends what nobody takes");
	return 0;
}

void __wrap_link_client_restart(struct link_client *c, const char *why)
{
	(void)c;
	(void)why;
	is_cut = true;
}

/* ---- messages ---- */

static void take(struct store *s, const Trib__V1__Envelope *e)
{
	static struct send_buffer packed;

	if (envelope_pack(&packed, e) == 0)
		uplink_on_message(s, packed.data, packed.len);
}

static void connect_store(struct store *s)
{
	struct agent_event up = { .kind = AGENT_EV_LINK_UP };
	Trib__V1__Welcome welcome = TRIB__V1__WELCOME__INIT;
	Trib__V1__Envelope e;

	(void)store_step(s, &up);
	envelope_init(&e);
	welcome.protocol = ENVELOPE_PROTOCOL;
	welcome.window_bytes = 1 << 20;
	welcome.clock_ms = clock_wall_ms();
	welcome.software = (char *)(uintptr_t)"fuzz";
	e.body_case = TRIB__V1__ENVELOPE__BODY_WELCOME;
	e.welcome = &welcome;
	take(s, &e);
}

static void reconnect(struct store *s)
{
	struct agent_event lost = { .kind = AGENT_EV_LINK_LOST };

	is_cut = false;
	s->uplink->has_send = false;
	(void)store_step(s, &lost);
	connect_store(s);
}

static void send_down(struct store *s, const struct record *r)
{
	int32_t node = s->identity.agent.node;
	struct position at;
	ProtobufCBinaryData item;

	journal_down_end(s->journal, &at);
	item = message_down(node, at.seq + 1, r->data, r->len, fuzz_store_hq_secret());
	take(s, message_batch(s->identity.chain, TRIB__V1__DIRECTION__DOWN, node, &at, item,
			      fuzz_store_hq_secret()));
}

static void send_booked(struct store *s, uint64_t but)
{
	uint64_t entries = fuzz_store_entries();
	struct position at = { .seq = entries > but ? entries - but : 0 };
	Trib__V1__Ack ack = TRIB__V1__ACK__INIT;
	Trib__V1__Stream stream;
	Trib__V1__Envelope e;

	if (!journal_head_at(s->journal, at.seq, at.head))
		return;
	uplink_stream(s, TRIB__V1__DIRECTION__UP, &stream);
	ack.stream = &stream;
	ack.stage = TRIB__V1__STAGE__BOOKED;
	ack.seq = at.seq;
	ack.booked = message_booked(s->identity.chain, s->identity.agent.node, &at,
				    fuzz_store_hq_secret());
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_ACK;
	e.ack = &ack;
	take(s, &e);
}

static void send_record(struct store *s, const struct record *r)
{
	enum kind kind = (enum kind)(r->kind % N_KINDS);

	messages_begin();
	if (kind == ENVELOPE)
		uplink_on_message(s, r->data, r->len);
	else if (kind == DOWN && r->len > 0)
		send_down(s, r);
	else if (kind == BOOKED)
		send_booked(s, r->len > 0 ? r->data[0] : 0);
	if (is_cut)
		reconnect(s);
}

/* ---- after it ---- */

static void sell(void)
{
	static const char sale[] = "{\"order_no\":\"last\",\"card_no\":\"6001\",\"amount\":1}";
	struct fuzz_store_answer a;

	fuzz_store_call("POST", "/v1/sales", fuzz_store_lane(), sale, strlen(sale), &a);
	if (a.status == 0 || a.status == 500)
		fuzz_fail(a.body);
}

static bool has_questions(struct store *s)
{
	const uint8_t *bytes;
	uint64_t seq;
	size_t len;

	return journal_next_question(s->journal, 0, &seq, &bytes, &len);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct store *s;
	struct record r;

	if (s == NULL)
		s = fuzz_store_open();
	fuzz_store_begin();
	connect_store(s);
	for (int i = 0; i < MAX_RECORDS && record_next(&data, &size, &r); i++)
		send_record(s, &r);
	for (int i = 0; i < TURNS; i++)
		ev_run(s->loop, EVRUN_NOWAIT);
	sell();
	if (!has_questions(s))
		fuzz_store_prove();
	is_cut = false;
	fuzz_store_rewind();
	return 0;
}
