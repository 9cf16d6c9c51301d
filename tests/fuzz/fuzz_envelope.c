/* Target: what a peer sends. That is an envelope and the signed payloads in it, which we read
 * without a check of their signatures. Each message that is accepted must be accepted again, and be
 * the same, after it was packed anew. */
#include <string.h>

#include "common/io/link/envelope.h"
#include "tests/fuzz/fuzz.h"

#define PACKED_BYTES (ENVELOPE_MAX_BYTES + 1)

static struct envelope_reader reader;
static struct arena arena; /* for payloads */
static uint8_t arena_memory[1 << 20];
static uint8_t first[PACKED_BYTES], second[PACKED_BYTES];

/* A packed message is never longer than the bytes it was read from, since protobuf-c writes each
 * number in its shortest form. */
static size_t pack(const ProtobufCMessage *m, uint8_t *ret)
{
	assert(protobuf_c_message_get_packed_size(m) < PACKED_BYTES);
	return protobuf_c_message_pack(m, ret);
}

#define PAYLOAD(name, type)                                                                   \
	static void read_##name(ProtobufCBinaryData p)                                        \
	{                                                                                     \
		const type *m, *again;                                                        \
		size_t len;                                                                   \
                                                                                              \
		arena_reset(&arena);                                                          \
		if (payload_unpack_##name(&arena, p.data, p.len, &m) != 0)                    \
			return;                                                               \
		len = pack(&m->base, first);                                                  \
		arena_reset(&arena);                                                          \
		if (payload_unpack_##name(&arena, first, len, &again) != 0)                   \
			fuzz_fail("a payload is refused when packed anew");                   \
		assert(pack(&again->base, second) == len && memcmp(first, second, len) == 0); \
	}

PAYLOAD(certificate, Trib__V1__Certificate)
PAYLOAD(head, Trib__V1__SignedHead)
PAYLOAD(booked_ack, Trib__V1__BookedAck)
PAYLOAD(hello, Trib__V1__HelloPayload)
PAYLOAD(health, Trib__V1__Health)
PAYLOAD(roster, Trib__V1__Roster)
PAYLOAD(directory, Trib__V1__Directory)
PAYLOAD(backup_report, Trib__V1__BackupReport)
PAYLOAD(incarnation_request, Trib__V1__IncarnationRequest)
PAYLOAD(incarnation_answer, Trib__V1__IncarnationAnswer)
PAYLOAD(want, Trib__V1__Want)
PAYLOAD(verdict, Trib__V1__Verdict)
PAYLOAD(enroll_request, Trib__V1__EnrollRequest)
PAYLOAD(enroll_grant, Trib__V1__EnrollGrant)

static void read_payloads(const Trib__V1__Envelope *e)
{
	switch (e->body_case) {
	case TRIB__V1__ENVELOPE__BODY_HELLO:
		read_hello(e->hello->hello->payload);
		read_certificate(e->hello->certificate->payload);
		break;
	case TRIB__V1__ENVELOPE__BODY_WELCOME:
		if (e->welcome->booked != NULL)
			read_booked_ack(e->welcome->booked->payload);
		break;
	case TRIB__V1__ENVELOPE__BODY_BATCH:
		read_head(e->batch->head->payload);
		break;
	case TRIB__V1__ENVELOPE__BODY_ACK:
		if (e->ack->booked != NULL)
			read_booked_ack(e->ack->booked->payload);
		break;
	case TRIB__V1__ENVELOPE__BODY_HEARTBEAT:
		for (size_t i = 0; i < e->heartbeat->n_health; i++)
			read_health(e->heartbeat->health[i]->payload);
		break;
	case TRIB__V1__ENVELOPE__BODY_ENROLL:
		read_enroll_request(e->enroll->request);
		read_incarnation_request(e->enroll->request); /* as if it were not signed */
		break;
	case TRIB__V1__ENVELOPE__BODY_ENROLL_REPLY:
		if (e->enroll_reply->has_sealed) /* as if it were not encrypted */
			read_enroll_grant(e->enroll_reply->sealed);
		read_incarnation_answer(e->enroll_reply->sealed);
		break;
	case TRIB__V1__ENVELOPE__BODY_ROSTER:
		read_roster(e->roster->payload);
		break;
	case TRIB__V1__ENVELOPE__BODY_PRESENT:
		read_certificate(e->present->certificate->payload);
		break;
	case TRIB__V1__ENVELOPE__BODY_RESUME:
		read_booked_ack(e->resume->booked->payload);
		break;
	case TRIB__V1__ENVELOPE__BODY_WANT:
		read_want(e->want->payload);
		break;
	case TRIB__V1__ENVELOPE__BODY_WANT_END:
		if (e->want_end->verdict != NULL)
			read_verdict(e->want_end->verdict->payload);
		break;
	case TRIB__V1__ENVELOPE__BODY_BACK:
		if (e->back->roster != NULL)
			read_roster(e->back->roster->payload);
		break;
	case TRIB__V1__ENVELOPE__BODY_DIRECTORY:
		read_directory(e->directory->payload);
		break;
	case TRIB__V1__ENVELOPE__BODY_BACKUP_REPORT:
		read_backup_report(e->backup_report->payload);
		break;
	case TRIB__V1__ENVELOPE__BODY_ASK_BACK:
	case TRIB__V1__ENVELOPE__BODY_CLONE:
	case TRIB__V1__ENVELOPE__BODY_HOST_LINK:
	case TRIB__V1__ENVELOPE__BODY_PULL:
	case TRIB__V1__ENVELOPE__BODY_CREDIT:
	case TRIB__V1__ENVELOPE__BODY_REFUSE:
	case TRIB__V1__ENVELOPE__BODY_WATERMARK:
		break;
	case TRIB__V1__ENVELOPE__BODY__NOT_SET:
	case _TRIB__V1__ENVELOPE__BODY__CASE_IS_INT_SIZE:
		fuzz_fail("an envelope without a body was accepted");
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct send_buffer once, twice;
	const Trib__V1__Envelope *e;
	int r;

	if (reader.memory == NULL) {
		envelope_reader_init(&reader);
		arena_init(&arena, arena_memory, sizeof(arena_memory));
	}
	if (envelope_unpack(&reader, data, size, &e) != 0)
		return 0;
	read_payloads(e);
	r = envelope_pack(&once, e);
	assert(r == 0);
	r = envelope_unpack(&reader, once.data, once.len, &e);
	assert(r == 0);
	r = envelope_pack(&twice, e);
	assert(r == 0 && once.len == twice.len && memcmp(once.data, twice.data, once.len) == 0);
	return 0;
}
