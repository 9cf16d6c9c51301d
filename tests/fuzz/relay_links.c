/* Stubs for a relay's links, which meson.build links instead of the real functions. They use no
 * network, and check that each message that the relay sends is valid. Used by fuzz_relay. */
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/fuzz_region.h"

int __wrap_link_context_create(struct ev_loop *loop, unsigned max_sockets,
			       struct link_context **ret);
void __wrap_link_context_destroy(struct link_context *c);
int __wrap_link_server_create(struct link_context *ctx, const struct link_server_config *config,
			      const struct link_server_handler *handler, struct link_server **ret);
void __wrap_link_server_destroy(struct link_server *s, int linger_ms);
const char *__wrap_link_server_endpoint(const struct link_server *s);
void __wrap_link_server_forget(struct link_server *s, const char *user_id);
int __wrap_link_server_send(struct link_server *s, const char *user_id, const void *data,
			    size_t len);
int __wrap_link_server_send_to(struct link_server *s, const struct link_route *to, const void *data,
			       size_t len);
int __wrap_link_client_create(struct link_context *ctx, const struct link_client_config *config,
			      const struct link_client_handler *handler, struct link_client **ret);
void __wrap_link_client_destroy(struct link_client *c, int linger_ms);
int __wrap_link_client_send(struct link_client *c, const void *data, size_t len);
void __wrap_link_client_restart(struct link_client *c, const char *why);

static char nobody; /* stands for each end of a link */

int __wrap_link_context_create(struct ev_loop *loop, unsigned max_sockets,
			       struct link_context **ret)
{
	(void)loop;
	(void)max_sockets;
	*ret = (struct link_context *)&nobody;
	return 0;
}

void __wrap_link_context_destroy(struct link_context *c)
{
	(void)c;
}

int __wrap_link_server_create(struct link_context *ctx, const struct link_server_config *config,
			      const struct link_server_handler *handler, struct link_server **ret)
{
	(void)ctx;
	(void)config;
	(void)handler;
	*ret = (struct link_server *)&nobody;
	return 0;
}

void __wrap_link_server_destroy(struct link_server *s, int linger_ms)
{
	(void)s;
	(void)linger_ms;
}

const char *__wrap_link_server_endpoint(const struct link_server *s)
{
	(void)s;
	return "tcp://127.0.0.1:5611";
}

void __wrap_link_server_forget(struct link_server *s, const char *user_id)
{
	(void)s;
	(void)user_id;
}

static const Trib__V1__Envelope *check_sent(const void *data, size_t len)
{
	static struct envelope_reader reader;
	const Trib__V1__Envelope *e;

	if (reader.memory == NULL)
		envelope_reader_init(&reader);
	if (envelope_unpack(&reader, data, len, &e) != 0)
		fuzz_fail("the relay sends what nobody takes");
	return e;
}

int __wrap_link_server_send(struct link_server *s, const char *user_id, const void *data,
			    size_t len)
{
	(void)s;
	region_on_sent(user_id, check_sent(data, len));
	return 0;
}

int __wrap_link_server_send_to(struct link_server *s, const struct link_route *to, const void *data,
			       size_t len)
{
	(void)s;
	(void)to;
	(void)check_sent(data, len);
	return 0;
}

int __wrap_link_client_create(struct link_context *ctx, const struct link_client_config *config,
			      const struct link_client_handler *handler, struct link_client **ret)
{
	(void)ctx;
	(void)config;
	(void)handler;
	*ret = (struct link_client *)&nobody;
	return 0;
}

void __wrap_link_client_destroy(struct link_client *c, int linger_ms)
{
	(void)c;
	(void)linger_ms;
}

int __wrap_link_client_send(struct link_client *c, const void *data, size_t len)
{
	(void)c;
	(void)check_sent(data, len);
	return 0;
}

void __wrap_link_client_restart(struct link_client *c, const char *why)
{
	(void)c;
	(void)why;
}
