/* The ZeroMQ context, which the daemons create, and socket calls that servers and clients share. */
#include "common/io/link/link_internal.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"

int link_recv(void *socket, zmq_msg_t *m)
{
	while (zmq_msg_recv(m, socket, ZMQ_DONTWAIT) < 0) {
		if (errno == EAGAIN)
			return ERR_AGAIN;
		if (errno != EINTR)
			return ERR_IO;
	}
	return 0;
}

int link_send_frame(void *socket, const void *data, size_t len, int flags)
{
	while (zmq_send(socket, data, len, flags | ZMQ_DONTWAIT) < 0) {
		if (errno != EINTR)
			return -errno;
	}
	return 0;
}

int link_set_int(void *socket, int option, int value)
{
	return zmq_setsockopt(socket, option, &value, sizeof(value)) == 0 ? 0 : ERR_IO;
}

int link_set_common(void *socket, const char *endpoint, size_t max_message_bytes,
		    int queue_messages)
{
	int64_t max = (int64_t)max_message_bytes + LINK_CURVE_OVERHEAD;
	/* "*" then serves both families. We leave it off for IPv4, whose addresses libzmq would
	 * otherwise write as IPv6. */
	int is_v6 = endpoint[6] == '[' || endpoint[6] == '*';

	/* We set no ZMQ_HEARTBEAT_*: with it, libzmq aborts when a receive queue is full. */
	if (link_set_int(socket, ZMQ_LINGER, 0) != 0 ||
	    link_set_int(socket, ZMQ_IPV6, is_v6) != 0 ||
	    link_set_int(socket, ZMQ_TCP_KEEPALIVE, 1) != 0 ||
	    link_set_int(socket, ZMQ_TCP_KEEPALIVE_IDLE, 60) != 0 ||
	    link_set_int(socket, ZMQ_TCP_KEEPALIVE_INTVL, 20) != 0 ||
	    link_set_int(socket, ZMQ_TCP_KEEPALIVE_CNT, 3) != 0 ||
	    link_set_int(socket, ZMQ_SNDHWM, queue_messages) != 0 ||
	    link_set_int(socket, ZMQ_RCVHWM, queue_messages) != 0 ||
	    zmq_setsockopt(socket, ZMQ_MAXMSGSIZE, &max, sizeof(max)) != 0)
		return ERR_IO;
	return 0;
}

int link_context_create(struct ev_loop *loop, unsigned max_sockets, struct link_context **ret)
{
	struct link_context *ctx = xcalloc(1, sizeof(*ctx));

	ctx->loop = loop;
	ctx->zmq = zmq_ctx_new();
	if (ctx->zmq == NULL)
		goto fail;
	if (max_sockets > 0 && zmq_ctx_set(ctx->zmq, ZMQ_MAX_SOCKETS, (int)max_sockets) != 0)
		goto fail;
	if (link_zap_start(ctx) != 0)
		goto fail;
	*ret = ctx;
	return 0;
fail:
	log_event(LOG_LEVEL_ERROR, "link_context_failed", "why=\"%s\"", zmq_strerror(errno));
	link_context_destroy(ctx);
	return ERR_IO;
}

void link_context_destroy(struct link_context *ctx)
{
	if (ctx == NULL)
		return;
	if (ctx->servers != NULL)
		abort(); /* they would use a context that is gone */
	link_zap_stop(ctx);
	while (ctx->zmq != NULL && zmq_ctx_term(ctx->zmq) != 0 && errno == EINTR)
		;
	free(ctx);
}

/* The queue has no limit, because libzmq's thread would block on a full one. */
int link_open_monitor(struct link_context *ctx, void *socket, int events, void **ret)
{
	char name[64];

	(void)snprintf(name, sizeof(name), "inproc://trib.monitor.%llu",
		       (unsigned long long)++ctx->next_name);
	if (zmq_socket_monitor(socket, name, events) != 0)
		return ERR_IO;
	*ret = zmq_socket(ctx->zmq, ZMQ_PAIR);
	if (*ret == NULL || link_set_int(*ret, ZMQ_LINGER, 0) != 0 ||
	    link_set_int(*ret, ZMQ_RCVHWM, 0) != 0 || zmq_connect(*ret, name) != 0)
		return ERR_IO;
	return 0;
}

/* An event is a frame with 16 bits of event and 32 of value, and one with the endpoint. */
int link_take_event(void *monitor, unsigned *ret_event, uint32_t *ret_value)
{
	zmq_msg_t m;
	uint16_t event = 0;
	uint32_t value = 0;
	bool has_more = true;
	bool is_first = true;
	int r = 0;

	while (r == 0 && has_more) {
		zmq_msg_init(&m);
		r = link_recv(monitor, &m);
		if (r == 0 && is_first && zmq_msg_size(&m) >= sizeof(event) + sizeof(value)) {
			memcpy(&event, zmq_msg_data(&m), sizeof(event));
			memcpy(&value, (char *)zmq_msg_data(&m) + sizeof(event), sizeof(value));
		}
		has_more = r == 0 && zmq_msg_more(&m) != 0;
		is_first = false;
		zmq_msg_close(&m);
	}
	if (r == 0) {
		*ret_event = event;
		*ret_value = value;
	}
	return r;
}
