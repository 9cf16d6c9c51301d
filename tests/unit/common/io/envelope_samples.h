/* Test fixture for envelope.h: a valid sample message of each kind.
 *
 * A test changes a sample to make it invalid, and checks that the reader rejects it. */
#ifndef TRIB_TESTS_ENVELOPE_SAMPLES_H
#define TRIB_TESTS_ENVELOPE_SAMPLES_H

#include "common/io/link/envelope.h"

struct samples {
	Trib__V1__Envelope e;
	Trib__V1__Signed signed_;
	Trib__V1__Signed *signed_list[2];
	Trib__V1__Stream stream;
	Trib__V1__Position position;
	Trib__V1__Hello hello;
	Trib__V1__Welcome welcome;
	Trib__V1__Batch batch;
	Trib__V1__Ack ack;
	Trib__V1__Pull pull;
	Trib__V1__Credit credit;
	Trib__V1__Heartbeat heartbeat;
	Trib__V1__Enroll enroll;
	Trib__V1__EnrollReply enroll_reply;
	Trib__V1__Refuse refuse;
	Trib__V1__Present present;
	Trib__V1__Resume resume;
	/* payloads */
	Trib__V1__Certificate certificate;
	Trib__V1__SignedHead head;
	Trib__V1__BookedAck booked_ack;
	Trib__V1__HelloPayload hello_payload;
	Trib__V1__Health health;
	Trib__V1__Roster roster;
	Trib__V1__EnrollRequest enroll_request;
	Trib__V1__EnrollGrant enroll_grant;

	ProtobufCBinaryData items[2];
	ProtobufCBinaryData revoked[1];
	char text[400];
};

extern struct envelope_reader reader;

/* cmocka's group setup and teardown, for the reader. */
int samples_setup(void **state);
int samples_teardown(void **state);

extern struct samples x; /* short, since every check writes it */

/* len zeros, at most 2 * ENTRY_MAX_BYTES; static. */
ProtobufCBinaryData bytes(size_t len);

/* Make all messages of x valid again. */
void make_samples(void);

#endif
