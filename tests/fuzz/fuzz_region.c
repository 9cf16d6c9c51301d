#include "tests/fuzz/fuzz_region.h"

#include <sodium.h>
#include <string.h>
#include <unistd.h>

#include "common/io/log.h"
#include "common/io/sign.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/scratch.h"

#define REGION 3

struct host hosts[REGION_STORES];
struct relayd *relay;
uint8_t region_chain[CHAIN_ID_BYTES], region_hq_secret[SIGN_SECRET_BYTES];

static uint8_t hq_pub[SIGN_KEY_BYTES];
static const char *dir;
static struct settings settings;

void region_say(const struct host *b, const Trib__V1__Envelope *e)
{
	const struct link_peer from = { .user_id = b->user_id };
	ProtobufCBinaryData p = message_pack(&e->base);

	relayd_on_store_message(relay, &from, p.data, p.len);
}

void region_hq_says(const Trib__V1__Envelope *e)
{
	ProtobufCBinaryData p = message_pack(&e->base);

	relayd_on_hq_message(relay, p.data, p.len);
}

void region_on_sent(const char *user_id, const Trib__V1__Envelope *e)
{
	for (size_t i = 0; i < REGION_STORES; i++) {
		struct host *b = &hosts[i];

		if (strcmp(b->user_id, user_id) == 0 &&
		    e->body_case == TRIB__V1__ENVELOPE__BODY_ACK &&
		    e->ack->stage == TRIB__V1__STAGE__RELAYED && e->ack->seq > b->reported)
			b->reported = e->ack->seq;
	}
}

/* ---- greetings ---- */

static ProtobufCBinaryData bytes(void *p, size_t len)
{
	return (ProtobufCBinaryData){ len, p };
}

static void position_set(Trib__V1__Position *ret, struct position *p)
{
	trib__v1__position__init(ret);
	ret->seq = p->seq;
	ret->head = bytes(p->head, HEAD_BYTES);
}

static void greet(struct host *b)
{
	static char software[] = "fuzz";
	Trib__V1__HelloPayload p = TRIB__V1__HELLO_PAYLOAD__INIT;
	Trib__V1__Hello hello = TRIB__V1__HELLO__INIT;
	Trib__V1__Position journal, down;
	Trib__V1__Envelope e;

	position_set(&journal, &b->up_start);
	position_set(&down, &b->down_start);
	p.chain = bytes(region_chain, sizeof(region_chain));
	p.has_node = p.has_incarnation = 1;
	p.node = b->node;
	p.incarnation = 1;
	p.journal = &journal;
	p.down = &down;
	p.protocol_min = p.protocol_max = ENVELOPE_PROTOCOL;
	p.software = software;
	hello.hello = message_sign(SIGN_DOMAIN_HELLO, &p.base, b->secret);
	hello.certificate = b->certificate;
	hello.window_bytes = 1 << 20;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_HELLO;
	e.hello = &hello;
	region_say(b, &e);
}

static void resume(struct host *b)
{
	Trib__V1__Resume resume = TRIB__V1__RESUME__INIT;
	Trib__V1__Envelope e;

	resume.node = b->node;
	resume.incarnation = 1;
	resume.booked = message_booked(region_chain, b->node, &b->up_start, region_hq_secret);
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_RESUME;
	e.resume = &resume;
	region_hq_says(&e);
}

static void welcome(void)
{
	static char software[] = "fuzz";
	Trib__V1__Welcome welcome = TRIB__V1__WELCOME__INIT;
	Trib__V1__Envelope e;

	relayd_on_hq_up(relay);
	welcome.protocol = ENVELOPE_PROTOCOL;
	welcome.window_bytes = 1 << 20;
	welcome.software = software;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_WELCOME;
	e.welcome = &welcome;
	region_hq_says(&e);
}

/* ---- starting and stopping the relay ---- */

static Trib__V1__Signed *certify(Trib__V1__Certificate *c, const uint8_t *sign_pub,
				 uint8_t *curve_pub)
{
	c->chain = bytes(region_chain, sizeof(region_chain));
	c->hq_epoch = 1;
	c->region = REGION;
	c->sign_key = bytes((uint8_t *)(uintptr_t)sign_pub, SIGN_KEY_BYTES);
	c->curve_key = bytes(curve_pub, CURVE_KEY_BYTES);
	c->issued_ms = 1;
	return message_sign(SIGN_DOMAIN_CERT, &c->base, region_hq_secret);
}

static void enroll(void)
{
	static char endpoint[] = "tcp://127.0.0.1:9";
	Trib__V1__Certificate c = TRIB__V1__CERTIFICATE__INIT;
	Trib__V1__EnrollGrant grant = TRIB__V1__ENROLL_GRANT__INIT;
	uint8_t zeros[ACCOUNT_KEY_BYTES] = { 0 };
	char why[KEYS_WHY_BYTES];
	struct node_keys keys;

	if (node_keys_create(dir, &keys, why) < 0)
		fuzz_fail(why);
	grant.certificate = certify(&c, keys.sign_pub, keys.curve_pub);
	grant.chain = c.chain;
	grant.hq_sign_key = bytes(hq_pub, sizeof(hq_pub));
	grant.account_key = bytes(zeros, sizeof(zeros));
	grant.peer_curve_key = bytes(zeros, CURVE_KEY_BYTES);
	grant.peer_endpoint = endpoint;
	if (identity_store(dir, &grant, why) < 0)
		fuzz_fail(why);
}

static void make_host(struct host *b, int32_t node)
{
	char store[16];
	uint8_t pub[SIGN_KEY_BYTES], curve_pub[CURVE_KEY_BYTES];
	Trib__V1__Certificate c = TRIB__V1__CERTIFICATE__INIT;
	ProtobufCBinaryData payload;

	b->node = node;
	snprintf(b->user_id, sizeof(b->user_id), "%d.1", node);
	snprintf(store, sizeof(store), "0%d", node);
	crypto_sign_keypair(pub, b->secret);
	memset(curve_pub, node, sizeof(curve_pub));
	c.has_node = c.has_incarnation = 1;
	c.node = node;
	c.incarnation = 1;
	c.store = store;
	payload = message_pack(&certify(&c, pub, curve_pub)->base);
	b->certificate = trib__v1__signed__unpack(NULL, payload.len, payload.data);
	chain_seed(TRIB__V1__DIRECTION__UP, b->certificate->payload.data,
		   b->certificate->payload.len, b->up_start.head);
	chain_seed(TRIB__V1__DIRECTION__DOWN, b->certificate->payload.data,
		   b->certificate->payload.len, b->down_start.head);
}

static void list_hosts(void)
{
	Trib__V1__Signed *certificates[REGION_STORES];
	Trib__V1__Roster roster = TRIB__V1__ROSTER__INIT;
	Trib__V1__Envelope e;

	for (size_t i = 0; i < REGION_STORES; i++)
		certificates[i] = hosts[i].certificate;
	roster.chain = bytes(region_chain, sizeof(region_chain));
	roster.region = REGION;
	roster.version = 1;
	roster.n_certificates = REGION_STORES;
	roster.certificates = certificates;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_ROSTER;
	e.roster = message_sign(SIGN_DOMAIN_ROSTER, &roster.base, region_hq_secret);
	region_hq_says(&e);
}

static void start(void)
{
	if (relayd_create(ev_default_loop(EVFLAG_AUTO), &settings, &relay) != 0)
		fuzz_fail("the relay does not start");
}

static void stop(void)
{
	relayd_destroy(relay);
	relay = NULL;
}

static void prepare(void)
{
	log_set_level(LOG_LEVEL_CRITICAL);
	if (sodium_init() < 0)
		abort();
	/* Each input commits and waits for fsync, which would be slow on a disk. */
	dir = scratch_make(access("/dev/shm", W_OK) == 0 ? "/dev/shm" : NULL);
	messages_begin();
	crypto_sign_keypair(hq_pub, region_hq_secret);
	memset(region_chain, 7, sizeof(region_chain));
	enroll();
	for (int32_t i = 0; i < REGION_STORES; i++)
		make_host(&hosts[i], 101 + i);
	settings = (struct settings){ .data_dir = dir,
				      .upgrade_status = "", /* no such file */
				      .listen = "tcp://127.0.0.1:0",
				      .enroll_listen = "tcp://127.0.0.1:0",
				      .http = { .host = "127.0.0.1" },
				      .max_stores = 8 };
}

void region_begin(void)
{
	char path[4096];

	if (dir == NULL)
		prepare();
	snprintf(path, sizeof(path), "%s/" SPOOL_FILE, dir);
	(void)unlink(path);
	start();
	messages_begin();
	welcome();
	list_hosts();
	for (size_t i = 0; i < REGION_STORES; i++) {
		struct host *b = &hosts[i];

		b->up[0] = b->up_start;
		b->down = b->down_start;
		b->n_up = 0;
		b->reported = 0;
		greet(b);
		resume(b);
	}
}

/* Y3: the relay acks only what is durable. So it must have all that it acked after a new start. */
static void check_spool(void)
{
	struct relay_store_view v;

	for (size_t i = 0; i < REGION_STORES; i++)
		if (hosts[i].reported > 0 && (relay_find(relay->core, hosts[i].node, 1, &v) != 0 ||
					      v.spooled_seq < hosts[i].reported))
			fuzz_fail("the relay lost what it said it has");
}

void region_end(void)
{
	stop();
	start();
	check_spool();
	stop();
}
