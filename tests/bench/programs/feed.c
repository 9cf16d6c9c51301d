/* bench-feed FILE ENDPOINT KEY [STEP]: plays a relay whose spool has the entries that
 * bench-journals wrote.
 *
 * It says hello to HQ at ENDPOINT (KEY is HQ's CURVE key as text) and presents all stores. Then it
 * sends the stores' batches in turn, as fast as HQ's window allows. It ends when HQ has acked the
 * last entry of each store. It prints a line of JSON: the number of entries, the seconds from the
 * first batch to the last ack, and the time after each STEP acked entries. */
#include <ev.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>

#include "common/core/sync.h"
#include "common/io/encode.h"
#include "common/io/link/link.h"
#include "common/io/sign.h"
#include "tests/bench/programs/journals.h"

#define WINDOW_BYTES (16u << 20) /* for what HQ sends */
#define MAX_MARKS 1000

static struct journals all;
static struct progress {
	uint64_t acked;
	bool is_resumed;
} *progress; /* by store */
static uint32_t n_presented, n_resumed, n_done, turn;
static uint64_t n_acked, step, n_marks;
static double marks[MAX_MARKS], began;
static struct sync_window window;
static struct link_client *hq;
static struct send_buffer out;
static struct envelope_reader reader;
static struct ev_loop *loop;

static _Noreturn void fail(const char *what)
{
	fprintf(stderr, "bench-feed: %s\n", what);
	exit(1);
}

static double now_s(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

static int64_t wall_ms(void)
{
	return (int64_t)(ev_time() * 1000);
}

static ProtobufCBinaryData bytes(const void *p, size_t len)
{
	return (ProtobufCBinaryData){ .len = len, .data = (uint8_t *)(uintptr_t)p };
}

/* ---- to HQ ---- */

static bool send_envelope(const Trib__V1__Envelope *e)
{
	int r = envelope_pack(&out, e);

	if (r == 0)
		r = link_client_send(hq, out.data, out.len);
	if (r < 0 && r != ERR_AGAIN)
		fail("cannot send");
	return r == 0;
}

static void say_hello(void)
{
	static uint8_t memory[8192], payload[512];
	Trib__V1__HelloPayload h = TRIB__V1__HELLO_PAYLOAD__INIT;
	Trib__V1__Hello m = TRIB__V1__HELLO__INIT;
	const Trib__V1__Signed *certificate;
	Trib__V1__Envelope e;
	struct arena a;

	arena_init(&a, memory, sizeof(memory));
	h.chain = bytes(all.relay.chain, sizeof(all.relay.chain));
	h.has_region = 1;
	h.region = JOURNALS_REGION;
	h.protocol_min = h.protocol_max = ENVELOPE_PROTOCOL;
	h.software = (char *)(uintptr_t)"bench";
	h.clock_ms = wall_ms();
	if (payload_unpack_signed(&a, all.relay.certificate, all.relay.certificate_len,
				  &certificate) < 0 ||
	    sign_payload(&a, SIGN_DOMAIN_HELLO, payload, trib__v1__hello_payload__pack(&h, payload),
			 all.relay.keys.sign_secret, &m.hello) < 0)
		fail("hello");
	m.certificate = (Trib__V1__Signed *)(uintptr_t)certificate;
	m.window_bytes = WINDOW_BYTES;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_HELLO;
	e.hello = &m;
	if (!send_envelope(&e))
		fail("hello");
}

static bool present(const struct journal *j)
{
	uint8_t memory[4096];
	Trib__V1__Present m = TRIB__V1__PRESENT__INIT;
	Trib__V1__Position spooled = TRIB__V1__POSITION__INIT, down = TRIB__V1__POSITION__INIT;
	const Trib__V1__Signed *certificate;
	Trib__V1__Envelope e;
	struct arena a;

	arena_init(&a, memory, sizeof(memory));
	if (payload_unpack_signed(&a, j->certificate, j->head.certificate_len, &certificate) < 0)
		fail("certificate");
	m.certificate = (Trib__V1__Signed *)(uintptr_t)certificate;
	spooled.seq = j->head.n_entries;
	spooled.head = bytes(j->head.end, HEAD_BYTES);
	down.seq = j->head.down.seq;
	down.head = bytes(j->head.down.head, HEAD_BYTES);
	m.spooled = &spooled;
	m.down = &down;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_PRESENT;
	e.present = &m;
	return send_envelope(&e);
}

static bool send_next(struct journal *j)
{
	struct batch_head b;
	const uint8_t *message = journal_peek(j, &b);
	int r = link_client_send(hq, message, b.len);

	if (r < 0 && r != ERR_AGAIN)
		fail("cannot send");
	if (r < 0)
		return false;
	journal_take(j);
	window.used += b.item_bytes;
	return true;
}

/* Send as much as the link and the window allow. */
static void go_on(void)
{
	uint32_t idle = 0;

	while (n_presented < all.relay.n_stores && present(&all.stores[n_presented]))
		n_presented++;
	if (n_resumed < all.relay.n_stores)
		return;
	if (began == 0)
		began = now_s();
	while (idle < all.relay.n_stores && sync_window_is_open(&window)) {
		struct journal *j = &all.stores[turn];

		if (j->n_taken < j->head.n_batches) {
			if (!send_next(j))
				return;
			idle = 0;
		} else {
			idle++;
		}
		turn = (turn + 1) % all.relay.n_stores;
	}
}

/* ---- from HQ ---- */

static uint32_t store_of(int32_t node)
{
	int32_t i = node - all.stores[0].head.node;

	if (i < 0 || i >= (int32_t)all.relay.n_stores)
		fail("HQ names another store");
	return (uint32_t)i;
}

static void on_booked(uint32_t i, uint64_t seq)
{
	struct progress *p = &progress[i];

	if (seq <= p->acked)
		return;
	n_acked += seq - p->acked;
	p->acked = seq;
	while (step > 0 && n_marks < MAX_MARKS && n_acked >= (n_marks + 1) * step)
		marks[n_marks++] = now_s() - began;
	if (p->acked == all.stores[i].head.n_entries && ++n_done == all.relay.n_stores)
		ev_break(loop, EVBREAK_ALL);
}

/* HQ says where its books end, and we send from there on. It says so again after it lost its
 * database. */
static void on_resume(const Trib__V1__Resume *m)
{
	uint32_t i = store_of(m->node);
	const Trib__V1__BookedAck *booked;

	if (payload_unpack_booked_ack(&reader.arena, m->booked->payload.data,
				      m->booked->payload.len, &booked) < 0)
		fail("resume");
	journal_skip_to(&all.stores[i], booked->seq);
	if (!progress[i].is_resumed)
		n_resumed++;
	progress[i].is_resumed = true;
	on_booked(i, booked->seq);
}

static void on_ack(const Trib__V1__Ack *m)
{
	if (m->stage == TRIB__V1__STAGE__BOOKED)
		on_booked(store_of(m->stream->node), m->seq);
}

static void on_message(void *ctx, const uint8_t *data, size_t len)
{
	const Trib__V1__Envelope *e;

	(void)ctx;
	if (envelope_unpack(&reader, data, len, &e) < 0)
		fail("HQ sent garbage");
	switch ((int)e->body_case) {
	case TRIB__V1__ENVELOPE__BODY_WELCOME:
		window = (struct sync_window){ .granted = e->welcome->window_bytes };
		break;
	case TRIB__V1__ENVELOPE__BODY_RESUME:
		on_resume(e->resume);
		break;
	case TRIB__V1__ENVELOPE__BODY_CREDIT:
		sync_window_credit(&window, e->credit->total_bytes);
		break;
	case TRIB__V1__ENVELOPE__BODY_ACK:
		on_ack(e->ack);
		return;
	case TRIB__V1__ENVELOPE__BODY_REFUSE:
		fail(e->refuse->code);
	default:
		return;
	}
	go_on();
}

static void on_up(void *ctx)
{
	(void)ctx;
	if (began != 0)
		fail("the link broke");
	say_hello();
}

static void on_writable(void *ctx)
{
	(void)ctx;
	go_on();
}

static void on_beat(struct ev_loop *l, struct ev_timer *w, int revents)
{
	Trib__V1__Heartbeat m = TRIB__V1__HEARTBEAT__INIT;
	Trib__V1__Envelope e;

	(void)l;
	(void)w;
	(void)revents;
	if (n_resumed == 0)
		return;
	m.clock_ms = wall_ms();
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_HEARTBEAT;
	e.heartbeat = &m;
	(void)send_envelope(&e); /* if the queue is full, its messages show that we are running */
}

int main(int argc, char **argv)
{
	struct link_client_config config = { .queue_messages = 1024 };
	const struct link_client_handler handler = { .on_up = on_up,
						     .on_message = on_message,
						     .on_writable = on_writable };
	struct link_context *links;
	struct ev_timer beat;
	struct rusage used;
	double seconds;

	if (argc < 4 || sodium_init() < 0 || z85_parse_key(argv[3], config.server_key) < 0)
		fail("usage: bench-feed FILE ENDPOINT KEY [STEP]");
	step = argc > 4 ? strtoull(argv[4], NULL, 10) : 0;
	if (!journals_open(argv[1], &all))
		fail(argv[1]);
	progress = calloc(all.relay.n_stores, sizeof(*progress));
	if (progress == NULL)
		fail("memory");
	config.endpoint = argv[2];
	memcpy(config.public_key, all.relay.keys.curve_pub, LINK_KEY_BYTES);
	memcpy(config.secret_key, all.relay.keys.curve_secret, LINK_KEY_BYTES);
	loop = ev_default_loop(0);
	envelope_reader_init(&reader);
	if (link_context_create(loop, 0, &links) < 0 ||
	    link_client_create(links, &config, &handler, &hq) < 0)
		fail("no link");
	ev_timer_init(&beat, on_beat, 5., 5.);
	ev_timer_start(loop, &beat);
	ev_run(loop, 0);
	seconds = now_s() - began;
	getrusage(RUSAGE_SELF, &used);
	printf("{\"entries\":%llu,\"seconds\":%.4f,\"cpu_seconds\":%.4f,\"marks\":[",
	       (unsigned long long)all.n_entries, seconds,
	       (double)(used.ru_utime.tv_sec + used.ru_stime.tv_sec) +
		       (double)(used.ru_utime.tv_usec + used.ru_stime.tv_usec) / 1e6);
	for (size_t i = 0; i < n_marks; i++)
		printf("%s%.4f", i > 0 ? "," : "", marks[i]);
	printf("]}\n");
	link_client_destroy(hq, 0);
	link_context_destroy(links);
	return 0;
}
