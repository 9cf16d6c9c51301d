/* Tests envelope.h: which signed payloads are taken, and which are refused. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <string.h>

#include "tests/unit/common/io/envelope_samples.h"

#define PAYLOAD(name, field, type)                                         \
	static int carry_##name(void)                                      \
	{                                                                  \
		static uint8_t data[8192];                                 \
		const type *m = NULL;                                      \
		size_t len = protobuf_c_message_pack(&x.field.base, data); \
		int r;                                                     \
                                                                           \
		arena_reset(&reader.arena);                                \
		r = payload_unpack_##name(&reader.arena, data, len, &m);   \
		assert_true((r == 0) == (m != NULL));                      \
		return r;                                                  \
	}

PAYLOAD(certificate, certificate, Trib__V1__Certificate)
PAYLOAD(head, head, Trib__V1__SignedHead)
PAYLOAD(booked_ack, booked_ack, Trib__V1__BookedAck)
PAYLOAD(hello, hello_payload, Trib__V1__HelloPayload)
PAYLOAD(health, health, Trib__V1__Health)
PAYLOAD(roster, roster, Trib__V1__Roster)
PAYLOAD(enroll_request, enroll_request, Trib__V1__EnrollRequest)
PAYLOAD(enroll_grant, enroll_grant, Trib__V1__EnrollGrant)
PAYLOAD(signed, signed_, Trib__V1__Signed)

#define PAYLOAD_REFUSED(name, statement)                   \
	do {                                               \
		make_samples();                            \
		assert_int_equal(carry_##name(), 0);       \
		statement;                                 \
		if (carry_##name() != ERR_INVALID)         \
			fail_msg("taken: %s", #statement); \
	} while (0)

static void make_relay_hello(void)
{
	Trib__V1__HelloPayload *h = &x.hello_payload;

	h->has_node = h->has_incarnation = 0;
	h->journal = h->down = NULL;
	h->has_region = 1;
	h->region = 3;
	h->listen_endpoint = x.text;
}

static void payloads_are_bounded(void **state)
{
	(void)state;
	PAYLOAD_REFUSED(certificate, x.certificate.chain.len = 15);
	PAYLOAD_REFUSED(certificate, x.certificate.sign_key.len = 31);
	PAYLOAD_REFUSED(certificate, x.certificate.curve_key.len = 33);
	PAYLOAD_REFUSED(certificate, x.certificate.has_node = 0);
	PAYLOAD_REFUSED(certificate, x.certificate.store = NULL);
	PAYLOAD_REFUSED(certificate, strcpy(x.certificate.store, "01-07"));
	PAYLOAD_REFUSED(certificate, x.certificate.has_prev_head = 0);
	PAYLOAD_REFUSED(certificate, x.certificate.prev_incarnation = 2);
	PAYLOAD_REFUSED(certificate, x.certificate.region = -1);
	PAYLOAD_REFUSED(head, x.head.head.len = 0);
	PAYLOAD_REFUSED(head, x.stream.node = 0);
	PAYLOAD_REFUSED(booked_ack, x.booked_ack.chain.len = 17);
	PAYLOAD_REFUSED(booked_ack, x.booked_ack.seq = UINT64_C(1) << 40);
	PAYLOAD_REFUSED(hello, x.hello_payload.journal = NULL);
	PAYLOAD_REFUSED(hello, x.hello_payload.down = NULL);
	PAYLOAD_REFUSED(hello, x.hello_payload.has_region = 1);
	PAYLOAD_REFUSED(hello, x.hello_payload.protocol_min = 0);
	PAYLOAD_REFUSED(hello, x.hello_payload.protocol_min = 2);
	PAYLOAD_REFUSED(hello, x.hello_payload.listen_endpoint = x.text);
	PAYLOAD_REFUSED(hello, (make_relay_hello(), x.hello_payload.has_region = 0));
	PAYLOAD_REFUSED(hello, (make_relay_hello(), x.hello_payload.down = &x.position));
	PAYLOAD_REFUSED(health, x.health.stored_seq = UINT64_MAX);
	PAYLOAD_REFUSED(health, (x.health.mode = x.text, x.text[0] = 7));
	PAYLOAD_REFUSED(roster, x.revoked[0].len = 31);
	PAYLOAD_REFUSED(roster, x.signed_.signature.len = 0);
	PAYLOAD_REFUSED(roster, x.roster.version = UINT64_MAX);
	PAYLOAD_REFUSED(enroll_request, x.enroll_request.nonce.len = 23);
	PAYLOAD_REFUSED(enroll_request, x.enroll_request.code_id.len = 9);
	PAYLOAD_REFUSED(enroll_grant, x.enroll_grant.account_key.len = 16);
	PAYLOAD_REFUSED(enroll_grant, x.text[0] = '\0');
	PAYLOAD_REFUSED(signed, x.signed_.payload.len = 0);
	make_samples();
	make_relay_hello();
	assert_int_equal(carry_hello(), 0);
	x.certificate.has_node = x.certificate.has_incarnation = 0;
	x.certificate.has_prev_incarnation = x.certificate.has_prev_seq =
		x.certificate.has_prev_head = 0;
	x.certificate.store = NULL;
	assert_int_equal(carry_certificate(), 0); /* a relay has no store */
}

static void full_arena_refuses_a_payload(void **state)
{
	uint8_t data[2048], little[200];
	const Trib__V1__Certificate *c;
	struct arena a;
	size_t len;

	(void)state;
	make_samples();
	len = trib__v1__certificate__pack(&x.certificate, data);
	arena_init(&a, little, sizeof(little));
	assert_int_equal(payload_unpack_certificate(&a, data, len, &c), ERR_INVALID);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(payloads_are_bounded),
		cmocka_unit_test(full_arena_refuses_a_payload),
	};

	return cmocka_run_group_tests_name("payload", tests, samples_setup, samples_teardown);
}
