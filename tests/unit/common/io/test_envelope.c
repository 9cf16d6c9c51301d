/* Tests envelope.h: which messages of a link are taken, and which are refused. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdlib.h>
#include <string.h>

#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "common/core/sync.h"
#include "tests/unit/common/io/envelope_samples.h"

static struct send_buffer out;

#define BODY(field, CASE) (x.e.body_case = TRIB__V1__ENVELOPE__BODY_##CASE, x.e.field = &x.field)
#define N_BODIES 13

static void set_body(int i)
{
	switch (i) {
	case 0:
		BODY(hello, HELLO);
		break;
	case 1:
		BODY(welcome, WELCOME);
		break;
	case 2:
		BODY(batch, BATCH);
		break;
	case 3:
		BODY(ack, ACK);
		break;
	case 4:
		BODY(pull, PULL);
		break;
	case 5:
		BODY(credit, CREDIT);
		break;
	case 6:
		BODY(heartbeat, HEARTBEAT);
		break;
	case 7:
		BODY(enroll, ENROLL);
		break;
	case 8:
		BODY(enroll_reply, ENROLL_REPLY);
		break;
	case 9:
		BODY(refuse, REFUSE);
		break;
	case 10:
		x.e.body_case = TRIB__V1__ENVELOPE__BODY_ROSTER;
		x.e.roster = &x.signed_;
		break;
	case 11:
		BODY(present, PRESENT);
		break;
	default:
		BODY(resume, RESUME);
		break;
	}
}

static int unpack(const void *data, size_t len)
{
	const Trib__V1__Envelope *e = NULL;
	int r = envelope_unpack(&reader, data, len, &e);

	assert_true((r == 0) == (e != NULL));
	return r;
}

/* Pack the envelope, and unpack it as the other side does. */
static int carry(void)
{
	int r = envelope_pack(&out, &x.e);

	return r != 0 ? r : unpack(out.data, out.len);
}

/* The message must be valid, and refused after the statement has changed it. */
#define REFUSED(body, statement)                           \
	do {                                               \
		make_samples();                            \
		set_body(body);                            \
		assert_int_equal(carry(), 0);              \
		statement;                                 \
		if (carry() != ERR_INVALID)                \
			fail_msg("taken: %s", #statement); \
	} while (0)

#define TAKEN(body, statement)                               \
	do {                                                 \
		make_samples();                              \
		set_body(body);                              \
		statement;                                   \
		if (carry() != 0)                            \
			fail_msg("refused: %s", #statement); \
	} while (0)

static int teardown(void **state)
{
	send_buffer_finish(&out);
	return samples_teardown(state);
}

/* ---- tests ---- */

static void each_body_arrives_as_it_was_sent(void **state)
{
	const Trib__V1__Envelope *e;

	(void)state;
	for (int i = 0; i < N_BODIES; i++) {
		make_samples();
		set_body(i);
		assert_int_equal(carry(), 0);
		assert_int_equal(envelope_unpack(&reader, out.data, out.len, &e), 0);
		assert_int_equal(e->body_case, x.e.body_case);
	}
	make_samples();
	set_body(2);
	assert_int_equal(envelope_pack(&out, &x.e), 0);
	assert_int_equal(envelope_unpack(&reader, out.data, out.len, &e), 0);
	assert_int_equal(e->batch->n_items, 2);
	assert_int_equal(e->batch->items[1].len, ENTRY_MAX_BYTES);
	assert_int_equal(e->batch->stream->node, 107);
	memset(out.data, 0xff, out.len); /* the message borrows none of the bytes */
	assert_int_equal(e->batch->first_seq, 1);
	assert_memory_equal(e->batch->prev_head.data, bytes(32).data, 32);
}

static void every_truncation_is_refused(void **state)
{
	(void)state;
	for (int i = 0; i < N_BODIES; i++) {
		make_samples();
		x.items[1] = bytes(50);
		set_body(i);
		assert_int_equal(envelope_pack(&out, &x.e), 0);
		for (size_t len = 0; len < out.len; len++) {
			/* Exactly len bytes, so that the sanitizer sees a read beyond them. */
			uint8_t *cut = malloc(len > 0 ? len : 1);

			assert_non_null(cut);
			memcpy(cut, out.data, len);
			assert_int_equal(unpack(cut, len), ERR_INVALID);
			free(cut);
		}
	}
}

static uint64_t seed = 20240607;

static uint32_t random32(void)
{
	seed = seed * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
	return (uint32_t)(seed >> 33);
}

static void garbage_and_damage_are_survived(void **state)
{
	static uint8_t data[100000];
	size_t n_taken = 0;

	(void)state;
	for (size_t i = 0; i < sizeof(data); i++)
		data[i] = (uint8_t)random32();
	for (size_t at = 0; at < sizeof(data); at += 1 + random32() % 200) {
		size_t len = random32() % (sizeof(data) - at);

		assert_int_not_equal(unpack(data + at, len), 0);
	}
	for (int i = 0; i < 20000; i++) {
		make_samples();
		x.items[1] = bytes(50);
		set_body(i % N_BODIES);
		assert_int_equal(envelope_pack(&out, &x.e), 0);
		for (uint32_t n = 1 + random32() % 4; n > 0; n--)
			out.data[random32() % out.len] ^= (uint8_t)(1u << random32() % 8);
		n_taken += unpack(out.data, out.len) == 0;
	}
	assert_true(n_taken > 1000); /* only signatures show damage inside a payload */
}

static void other_protocol_versions_are_distinguished_from_garbage(void **state)
{
	/* protocol 2 with a body that this version cannot read */
	static const uint8_t v2[] = { 0x08, 0x02, 0xfa, 0x07, 0x01, 0x00 };
	static const uint8_t twice[] = { 0x08, 0x01, 0x08, 0x01 };
	static const uint8_t huge[] = { 0x08, 0xff, 0xff, 0xff, 0xff, 0x7f };
	const Trib__V1__Envelope *e;

	(void)state;
	assert_int_equal(unpack(v2, sizeof(v2)), ERR_VERSION);
	assert_int_equal(unpack(twice, sizeof(twice)), ERR_INVALID);
	assert_int_equal(unpack(huge, sizeof(huge)), ERR_INVALID);
	assert_int_equal(unpack("", 0), ERR_INVALID);
	make_samples();
	set_body(5);
	x.e.protocol = 0;
	assert_int_equal(carry(), ERR_VERSION);
	x.e.protocol = 2;
	assert_int_equal(carry(), ERR_VERSION);

	envelope_pack_version_refusal(&out);
	assert_int_equal(envelope_unpack(&reader, out.data, out.len, &e), 0);
	assert_string_equal(e->refuse->code, "protocol");
	assert_int_equal(e->refuse->protocol_min, 1);
	assert_int_equal(e->refuse->protocol_max, 1);
}

static void refusal_is_cut_to_its_bounds(void **state)
{
	const Trib__V1__Envelope *e;
	char detail[600];
	size_t i;

	(void)state;
	for (i = 0; i + 3 < sizeof(detail); i += 3)
		memcpy(detail + i, "\xe5\x8d\xa1", 3);
	detail[i] = '\0';
	envelope_pack_refuse(&out, "malformed", detail);
	assert_int_equal(envelope_unpack(&reader, out.data, out.len, &e), 0);
	assert_int_equal(strlen(e->refuse->detail), 255); /* 85 characters of three bytes */
	envelope_pack_refuse(&out, "malformed", NULL);
	assert_int_equal(envelope_unpack(&reader, out.data, out.len, &e), 0);
	assert_null(e->refuse->detail);
}

/* We refuse encodings that protobuf-c itself accepts. */
static void lax_encodings_are_refused(void **state)
{
	static const struct {
		const char *what;
		uint8_t data[24];
		size_t len;
		int r;
	} cases[] = {
		{ "credit", { 8, 1, 0x3a, 2, 8, 5 }, 6, 0 },
		{ "field twice", { 8, 1, 0x3a, 4, 8, 5, 8, 6 }, 8, ERR_INVALID },
		{ "body twice", { 8, 1, 0x3a, 2, 8, 5, 0x3a, 2, 8, 5 }, 10, ERR_INVALID },
		{ "two bodies", { 8, 1, 0x3a, 2, 8, 5, 0x42, 2, 8, 5 }, 10, ERR_INVALID },
		{ "no body", { 8, 1 }, 2, ERR_INVALID },
		{ "unknown body", { 8, 1, 0x82, 0x01, 0 }, 5, ERR_INVALID },
		{ "unknown field", { 8, 1, 0x3a, 5, 8, 5, 0x78, 1, 0, 0 }, 8, ERR_INVALID },
		{ "unknown field passed over", { 8, 1, 0x3a, 4, 8, 5, 0x78, 1 }, 8, 0 },
		{ "group", { 8, 1, 0x3a, 4, 8, 5, 0x7b, 0x7c }, 8, ERR_INVALID },
		{ "field number 0", { 8, 1, 0x3a, 4, 8, 5, 0x00, 1 }, 8, ERR_INVALID },
		{ "wrong wire type", { 8, 1, 0x3a, 3, 0x0a, 1, 5 }, 7, ERR_INVALID },
		{ "varint of 11 bytes",
		  { 8, 1, 0x3a, 12, 8, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 1 },
		  16,
		  ERR_INVALID },
		{ "varint over 64 bits",
		  { 8, 1, 0x3a, 11, 8, 255, 255, 255, 255, 255, 255, 255, 255, 255, 2 },
		  15,
		  ERR_INVALID },
		{ "NUL in a text", { 8, 1, 0x5a, 5, 0x0a, 3, 'a', 0, 'b' }, 9, ERR_INVALID },
		{ "a text", { 8, 1, 0x5a, 5, 0x0a, 3, 'a', '_', 'b' }, 9, 0 },
		{ "control character", { 8, 1, 0x5a, 5, 0x0a, 3, 'a', 10, 'b' }, 9, ERR_INVALID },
		{ "not UTF-8", { 8, 1, 0x5a, 5, 0x0a, 3, 'a', 0xc0, 0x80 }, 9, ERR_INVALID },
		{ "required field missing", { 8, 1, 0x3a, 0 }, 4, ERR_INVALID },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		if (unpack(cases[i].data, cases[i].len) != cases[i].r)
			fail_msg("%s", cases[i].what);
	}
	REFUSED(3, x.ack.stage = (Trib__V1__Stage)9);
	REFUSED(3, x.stream.direction = (Trib__V1__Direction)7);
}

static void common_parts_are_bounded(void **state)
{
	(void)state;
	REFUSED(4, x.stream.direction = TRIB__V1__DIRECTION__DIRECTION_NONE);
	REFUSED(4, x.stream.node = 0);
	REFUSED(4, x.stream.node = -1);
	REFUSED(4, x.stream.node = NODE_MAX + 1);
	TAKEN(4, x.stream.node = NODE_MAX);
	REFUSED(4, x.stream.incarnation = 0);
	REFUSED(4, x.stream.incarnation = INCARNATION_MAX + 1);
	REFUSED(11, x.position.head = bytes(31));
	REFUSED(11, x.position.head = bytes(33));
	REFUSED(11, x.position.seq = UINT64_C(1) << 32);
	REFUSED(0, x.signed_.payload.len = 0);
	REFUSED(0, x.signed_.payload.len = 4097);
	TAKEN(10, x.signed_.payload.len = 100000);
	REFUSED(0, x.signed_.key_id.len = 7);
	REFUSED(0, x.signed_.signature.len = 65);
	REFUSED(1, x.text[0] = '\0');
	REFUSED(1, memset(x.text, 'a', SOFTWARE_MAX + 1));
	TAKEN(1, memset(x.text, 'a', SOFTWARE_MAX));
	REFUSED(1, x.welcome.clock_ms = -1);
}

static void batch_is_bounded(void **state)
{
	static ProtobufCBinaryData many[SYNC_BATCH_MAX_ITEMS + 1];

	(void)state;
	for (size_t i = 0; i < sizeof(many) / sizeof(*many); i++)
		many[i] = bytes(1);
	REFUSED(2, x.batch.n_items = 0);
	REFUSED(2, x.items[0].len = 0);
	REFUSED(2, x.items[1].len = ENTRY_MAX_BYTES + 1);
	REFUSED(2, x.batch.first_seq = 0);
	REFUSED(2, x.batch.first_seq = WIRE_SEQ_MAX); /* the second item's seq is too high */
	TAKEN(2, x.batch.first_seq = WIRE_SEQ_MAX - 1);
	REFUSED(2, x.batch.first_seq = UINT64_MAX);
	REFUSED(2, x.batch.prev_head.len = 0);
	TAKEN(2, (x.batch.items = many, x.batch.n_items = SYNC_BATCH_MAX_ITEMS));
	REFUSED(2, (x.batch.items = many, x.batch.n_items = SYNC_BATCH_MAX_ITEMS + 1));
	for (size_t i = 0; i < 5; i++)
		many[i] = bytes(ENTRY_MAX_BYTES);
	TAKEN(2, (x.batch.items = many, x.batch.n_items = 4)); /* 256 KiB */
	many[4] = bytes(1);
	REFUSED(2, (x.batch.items = many, x.batch.n_items = 5));
}

static void ack_carries_its_proof_and_only_then(void **state)
{
	(void)state;
	REFUSED(3, x.ack.booked = NULL);
	REFUSED(3, x.ack.stage = TRIB__V1__STAGE__STAGE_NONE);
	REFUSED(3, x.ack.stage = TRIB__V1__STAGE__RELAYED);
	TAKEN(3, (x.ack.stage = TRIB__V1__STAGE__RELAYED, x.ack.booked = NULL));
	REFUSED(3, (x.ack.stage = TRIB__V1__STAGE__APPLIED, x.ack.booked = NULL));
	REFUSED(3, x.stream.direction = TRIB__V1__DIRECTION__DOWN);
	TAKEN(3, (x.ack.stage = TRIB__V1__STAGE__APPLIED, x.ack.booked = NULL,
		  x.stream.direction = TRIB__V1__DIRECTION__DOWN));
	REFUSED(4, x.pull.from_seq = 0);
	REFUSED(5, x.credit.total_bytes = UINT64_MAX);
}

static void enrolment_and_refusal_are_bounded(void **state)
{
	(void)state;
	REFUSED(7, x.enroll.mac.len = 31);
	REFUSED(7, x.enroll.request.len = 0);
	REFUSED(8, x.enroll_reply.refused = x.text);
	REFUSED(8, x.enroll_reply.has_sealed = 0);
	TAKEN(8, (x.enroll_reply.has_sealed = 0, x.enroll_reply.refused = x.text));
	REFUSED(9, memset(x.text, 'a', REFUSE_CODE_MAX + 1));
	REFUSED(9,
		(x.refuse.detail = x.text + 10, memset(x.text + 10, 'a', REFUSE_DETAIL_MAX + 1)));
	REFUSED(9, x.refuse.has_protocol_min = 1);
	REFUSED(12, x.resume.node = 0);
	REFUSED(12, x.resume.down_seq = UINT64_MAX);
}

static void envelope_over_a_mebibyte_is_refused(void **state)
{
	static uint8_t big[ENVELOPE_MAX_BYTES + 100];
	const Trib__V1__Envelope *e;

	(void)state;
	make_samples();
	set_body(10);
	x.signed_.payload = (ProtobufCBinaryData){ ENVELOPE_MAX_BYTES - 100, big };
	assert_int_equal(carry(), 0);
	x.signed_.payload.len = ENVELOPE_MAX_BYTES;
	assert_int_equal(envelope_pack(&out, &x.e), ERR_FULL);
	assert_int_equal(out.len, 0);
	assert_int_equal(envelope_unpack(&reader, big, sizeof(big), &e), ERR_INVALID);
}

/* 1 MiB of empty health reports would be unpacked to 80 MiB of structs. */
static void amplification_ends_at_the_arena(void **state)
{
	static uint8_t data[ENVELOPE_MAX_BYTES];
	size_t body = sizeof(data) - 8 - 2;
	size_t i = 0;

	(void)state;
	data[i++] = 8;
	data[i++] = 1;
	data[i++] = 0x42; /* heartbeat */
	for (size_t v = body; v > 0; v >>= 7)
		data[i++] = (uint8_t)((v & 0x7f) | (v > 0x7f ? 0x80 : 0));
	body = i + body;
	data[i++] = 8;
	data[i++] = 0;
	for (; i + 1 < body; i += 2)
		data[i] = 0x12;
	assert_int_equal(unpack(data, body), ERR_INVALID);
	assert_true(reader.arena.used <= ENVELOPE_ARENA_BYTES);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_body_arrives_as_it_was_sent),
		cmocka_unit_test(every_truncation_is_refused),
		cmocka_unit_test(garbage_and_damage_are_survived),
		cmocka_unit_test(other_protocol_versions_are_distinguished_from_garbage),
		cmocka_unit_test(refusal_is_cut_to_its_bounds),
		cmocka_unit_test(lax_encodings_are_refused),
		cmocka_unit_test(common_parts_are_bounded),
		cmocka_unit_test(batch_is_bounded),
		cmocka_unit_test(ack_carries_its_proof_and_only_then),
		cmocka_unit_test(enrolment_and_refusal_are_bounded),
		cmocka_unit_test(envelope_over_a_mebibyte_is_refused),
		cmocka_unit_test(amplification_ends_at_the_arena),
	};

	return cmocka_run_group_tests_name("envelope", tests, samples_setup, teardown);
}
