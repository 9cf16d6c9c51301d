/* Declares the functions that the files of the uplink share, to connect, sign and send.
 *
 * The uplink's interface for the rest of the agent is uplink.h. */
#ifndef TRIB_STORE_UPLINK_INTERNAL_H
#define TRIB_STORE_UPLINK_INTERNAL_H

#include "store-agent/io/uplink/uplink.h"

/* Make a client with this store's keys; errors as of link_client_create(). */
int MUST_CHECK uplink_dial(struct store *s, const struct address *to,
			   struct link_client_config config,
			   const struct link_client_handler *handler, struct link_client **ret);

/* Use this relay from now on. If that fails, the link stays as it is. */
int MUST_CHECK uplink_connect(struct store *s, const struct address *to);

/* Pack and send a message. It is dropped if the link's queue is full. */
void uplink_send(struct store *s, Trib__V1__Envelope *e);

/* Sign a message with this store's key. The result is in the uplink's arena. */
Trib__V1__Signed *uplink_sign(struct store *s, const char *domain, const ProtobufCMessage *m);

ProtobufCBinaryData uplink_bytes(const void *p, size_t len);
void uplink_stream(struct store *s, Trib__V1__Direction d, Trib__V1__Stream *ret);

/* Whether the stream is our own one in that direction. */
bool uplink_is_own(const struct store *s, const Trib__V1__Stream *stream, Trib__V1__Direction d);

/* uplink_want.c: a want ended. False: it is not ours, or HQ did not sign its verdict. */
bool uplink_on_want_end(struct store *s, const Trib__V1__WantEnd *w);

/* For link_client_handler: decode and verify a message, then pass it to the core. ctx is the
 * store. */
void uplink_on_message(void *ctx, const uint8_t *data, size_t len);

/* uplink_want.c: fill in who asks and when, then sign and send the want. */
void uplink_send_want(struct store *s, Trib__V1__Want *m);

/* uplink_back.c: send HQ one batch of its own messages, if we have that one. */
void uplink_hand_back(struct store *s, uint64_t first_seq);

#endif
