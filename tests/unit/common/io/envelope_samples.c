#include "tests/unit/common/io/envelope_samples.h"

#include <string.h>

#include "common/core/ledger/entry.h"

struct envelope_reader reader;
struct samples x;

int samples_setup(void **state)
{
	(void)state;
	envelope_reader_init(&reader);
	return 0;
}

int samples_teardown(void **state)
{
	(void)state;
	envelope_reader_finish(&reader);
	return 0;
}

ProtobufCBinaryData bytes(size_t len)
{
	static uint8_t zeros[2 * ENTRY_MAX_BYTES];

	return (ProtobufCBinaryData){ len, zeros };
}

void make_samples(void)
{
	memset(&x, 0, sizeof(x));
	strcpy(x.text, "0.1.0");
	envelope_init(&x.e);
	trib__v1__signed__init(&x.signed_);
	x.signed_.payload = bytes(40);
	x.signed_.key_id = bytes(8);
	x.signed_.signature = bytes(64);
	x.signed_list[0] = x.signed_list[1] = &x.signed_;
	trib__v1__stream__init(&x.stream);
	x.stream.direction = TRIB__V1__DIRECTION__UP;
	x.stream.node = 107;
	x.stream.incarnation = 1;
	trib__v1__position__init(&x.position);
	x.position.seq = 5;
	x.position.head = bytes(32);

	trib__v1__hello__init(&x.hello);
	x.hello.hello = x.hello.certificate = &x.signed_;
	trib__v1__welcome__init(&x.welcome);
	x.welcome.protocol = 1;
	x.welcome.relayed = &x.position;
	x.welcome.booked = &x.signed_;
	x.welcome.software = x.text;
	trib__v1__batch__init(&x.batch);
	x.items[0] = bytes(1);
	x.items[1] = bytes(ENTRY_MAX_BYTES);
	x.batch.stream = &x.stream;
	x.batch.first_seq = 1;
	x.batch.prev_head = bytes(32);
	x.batch.n_items = 2;
	x.batch.items = x.items;
	x.batch.head = &x.signed_;
	trib__v1__ack__init(&x.ack);
	x.ack.stream = &x.stream;
	x.ack.stage = TRIB__V1__STAGE__BOOKED;
	x.ack.booked = &x.signed_;
	trib__v1__pull__init(&x.pull);
	x.pull.stream = &x.stream;
	x.pull.from_seq = 1;
	trib__v1__credit__init(&x.credit);
	trib__v1__heartbeat__init(&x.heartbeat);
	x.heartbeat.n_health = 2;
	x.heartbeat.health = x.signed_list;
	trib__v1__enroll__init(&x.enroll);
	x.enroll.request = bytes(100);
	x.enroll.mac = bytes(32);
	trib__v1__enroll_reply__init(&x.enroll_reply);
	x.enroll_reply.has_sealed = 1;
	x.enroll_reply.sealed = bytes(300);
	trib__v1__refuse__init(&x.refuse);
	x.refuse.code = x.text;
	x.refuse.stream = &x.stream;
	trib__v1__present__init(&x.present);
	x.present.certificate = &x.signed_;
	x.present.spooled = x.present.down = &x.position;
	trib__v1__resume__init(&x.resume);
	x.resume.node = 107;
	x.resume.incarnation = 1;
	x.resume.booked = &x.signed_;

	trib__v1__certificate__init(&x.certificate);
	x.certificate.chain = bytes(16);
	x.certificate.has_node = x.certificate.has_incarnation = 1;
	x.certificate.node = 107;
	x.certificate.incarnation = 2;
	strcpy(x.text + 100, "0107");
	x.certificate.store = x.text + 100;
	x.certificate.sign_key = x.certificate.curve_key = bytes(32);
	x.certificate.has_prev_incarnation = x.certificate.has_prev_seq =
		x.certificate.has_prev_head = 1;
	x.certificate.prev_incarnation = 1;
	x.certificate.prev_head = bytes(32);
	trib__v1__signed_head__init(&x.head);
	x.head.chain = bytes(16);
	x.head.stream = &x.stream;
	x.head.head = bytes(32);
	trib__v1__booked_ack__init(&x.booked_ack);
	x.booked_ack.chain = bytes(16);
	x.booked_ack.node = 1;
	x.booked_ack.incarnation = 1;
	x.booked_ack.head = bytes(32);
	trib__v1__hello_payload__init(&x.hello_payload);
	x.hello_payload.chain = bytes(16);
	x.hello_payload.has_node = x.hello_payload.has_incarnation = 1;
	x.hello_payload.node = 1;
	x.hello_payload.incarnation = 1;
	x.hello_payload.journal = x.hello_payload.down = &x.position;
	x.hello_payload.protocol_min = x.hello_payload.protocol_max = 1;
	x.hello_payload.software = x.text;
	trib__v1__health__init(&x.health);
	x.health.chain = bytes(16);
	x.health.node = 1;
	x.health.incarnation = 1;
	x.health.software = x.text;
	trib__v1__roster__init(&x.roster);
	x.roster.chain = bytes(16);
	x.roster.n_certificates = 2;
	x.roster.certificates = x.signed_list;
	x.revoked[0] = bytes(32);
	x.roster.n_revoked = 1;
	x.roster.revoked = x.revoked;
	trib__v1__enroll_request__init(&x.enroll_request);
	x.enroll_request.sign_key = x.enroll_request.curve_key = bytes(32);
	x.enroll_request.nonce = bytes(24);
	x.enroll_request.software = x.text;
	x.enroll_request.code_id = bytes(8);
	trib__v1__enroll_grant__init(&x.enroll_grant);
	x.enroll_grant.chain = bytes(16);
	x.enroll_grant.hq_sign_key = x.enroll_grant.account_key = x.enroll_grant.peer_curve_key =
		bytes(32);
	x.enroll_grant.certificate = &x.signed_;
	x.enroll_grant.peer_endpoint = x.text;
}
