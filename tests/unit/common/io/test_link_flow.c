/* Tests link.h: many messages, large ones, and those at the end of a connection. */
#include "tests/unit/common/io/link_fixture.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define BIG_BYTES (64u * 1024)

static void oversize_message_cuts_its_link_only(void **state)
{
	static uint8_t big[8192];
	struct host h = { .config = { .max_message_bytes = 4096 } };
	struct test_client a = { .config = { .max_message_bytes = sizeof(big) } };
	struct test_client b = { 0 };

	(void)state;
	host_start(&h);
	test_client_at(&a, &h, "s1");
	test_client_at(&b, &h, "s2");
	assert_int_equal(link_client_send(a.client, big, 4096), 0);
	run_until(&h.n_messages, 1);
	assert_int_equal(link_client_send(a.client, big, sizeof(big)), 0);
	run_until(&a.n_down, 1);
	assert_int_equal(a.last_end, LINK_END_LOST);
	run_until(&a.n_up, 2);
	assert_int_equal(h.n_messages, 1);
	assert_int_equal(b.n_down, 0);
	assert_int_equal(link_server_send(h.server, "s1", big, 4097), ERR_INVALID);
	assert_int_equal(link_client_send(a.client, big, sizeof(big) + 1), ERR_INVALID);
	link_client_destroy(a.client, 0);
	link_client_destroy(b.client, 0);
	link_server_destroy(h.server, 0);
}

static void client_comes_back_after_server_restart(void **state)
{
	struct host h = { .answers = true };
	struct test_client g = { 0 };
	char endpoint[LINK_ENDPOINT_BYTES];

	(void)state;
	host_start(&h);
	test_client_at(&g, &h, "s1");
	memcpy(endpoint, h.endpoint, sizeof(endpoint));
	link_server_destroy(h.server, 0);
	run_until(&g.n_down, 1);
	assert_int_equal(g.last_end, LINK_END_LOST);
	assert_false(link_client_is_up(g.client));
	assert_int_equal(link_client_send(g.client, "x", 1), ERR_STATE);
	run_until(&g.n_failed, 2); /* nobody listens */
	host_open(&h, endpoint);
	run_until(&g.n_up, 2);
	test_client_say(&g, "again");
	run_until(&g.n_messages, 1);
	assert_string_equal(g.last_text, "re:again");
	link_client_destroy(g.client, 0);
	link_server_destroy(h.server, 0);
}

/* More messages than one signal of ZMQ_FD announces, one loop turn takes, or both queues hold. */
static void two_thousand_messages_arrive_in_order(void **state)
{
	static uint8_t data[BIG_BYTES];
	struct host h = { 0 };
	struct test_client g = { 0 };
	uint32_t up = 0;
	uint32_t down = 0;
	ev_tstamp end = ev_time() + 2 * BOUND_S;

	(void)state;
	host_start(&h);
	test_client_at(&g, &h, "s1");
	while (up < 2000) {
		memcpy(data, &up, sizeof(up));
		if (link_client_send(g.client, data, sizeof(data)) == 0) {
			up++;
			continue;
		}
		run_until(&g.n_writable, g.n_writable + 1);
		assert_true(ev_time() < end);
	}
	run_until(&h.n_messages, 2000);
	assert_int_equal(h.n_out_of_order, 0);
	assert_true(link_client_stats(g.client)->again > 0);

	while (down < 2000) {
		memcpy(data, &down, sizeof(down));
		if (link_server_send(h.server, "s1", data, sizeof(data)) == 0) {
			down++;
			continue;
		}
		run_until(&h.n_writable, h.n_writable + 1);
		assert_true(ev_time() < end);
	}
	run_until(&g.n_messages, 2000);
	assert_int_equal(g.n_out_of_order, 0);
	assert_true(link_server_stats(h.server)->again > 0);
	assert_int_equal(g.n_down, 0);
	link_client_destroy(g.client, 0);
	link_server_destroy(h.server, 0);
}

/* All of these small messages fit into the queues, so no later one wakes the receiver again. */
static void burst_within_the_queue_arrives_whole(void **state)
{
	struct host h = { .config = { .queue_messages = 4000 } };
	struct test_client g = { .config = { .queue_messages = 4000 } };

	(void)state;
	host_start(&h);
	test_client_at(&g, &h, "s1");
	for (uint32_t i = 0; i < 2000; i++)
		assert_int_equal(link_client_send(g.client, &i, sizeof(i)), 0);
	run_until(&h.n_messages, 2000);
	assert_int_equal(h.n_out_of_order, 0);
	for (uint32_t i = 0; i < 2000; i++)
		assert_int_equal(link_server_send(h.server, "s1", &i, sizeof(i)), 0);
	run_until(&g.n_messages, 2000);
	assert_int_equal(g.n_out_of_order, 0);
	link_client_destroy(g.client, 0);
	link_server_destroy(h.server, 0);
}

static void say_last_words(void)
{
	struct host h = { 0 };
	struct test_client g = { 0 };

	host_start(&h);
	test_client_at(&g, &h, "s1");
	test_client_say(&g, "one");
	run_until(&h.n_messages, 1);
	assert_int_equal(link_server_send(h.server, "s1", "goodbye", 7), 0);
	link_server_destroy(h.server, 2000);
	run_until(&g.n_down, 1);
	assert_int_equal(g.n_messages, 1);
	assert_string_equal(g.last_text, "goodbye");

	host_open(&h, h.endpoint);
	run_until(&g.n_up, 2);
	test_client_say(&g, "final ack");
	link_client_destroy(g.client, 2000);
	run_until(&h.n_messages, 2);
	assert_string_equal(h.last_text, "final ack");
	link_server_destroy(h.server, 0);
}

/* Often, since the last message and the end of the connection race each other. */
static void last_words_are_heard_before_the_end(void **state)
{
	(void)state;
	for (int i = 0; i < 40; i++)
		say_last_words();
}

static void reply_to_a_connection_that_is_gone_is_not_found(void **state)
{
	struct host h = { 0 };
	struct test_client g = { 0 };
	ev_tstamp end = ev_time() + BOUND_S;
	int r = 0;

	(void)state;
	host_start(&h);
	test_client_at(&g, &h, "s1");
	test_client_say(&g, "one");
	run_until(&h.n_messages, 1);
	link_client_destroy(g.client, 0);
	while (r != ERR_NOT_FOUND && ev_time() < end) {
		r = link_server_send(h.server, "s1", "x", 1);
		ev_run(loop, EVRUN_NOWAIT); /* here the server learns of the end */
	}
	assert_int_equal(r, ERR_NOT_FOUND);
	assert_int_equal(link_server_send_to(h.server, &h.last_route, "x", 1), ERR_NOT_FOUND);
	link_server_destroy(h.server, 0);
}

static void restart_stops_delivery_and_is_reported_later(void **state)
{
	struct host h = { 0 };
	struct test_client g = { .restarts = true };

	(void)state;
	host_start(&h);
	test_client_at(&g, &h, "s1");
	test_client_say(&g, "one");
	run_until(&h.n_messages, 1);
	for (int i = 0; i < 10; i++)
		assert_int_equal(link_server_send(h.server, "s1", "x", 1), 0);
	run_until(&g.n_down, 1);
	assert_int_equal(g.n_messages, 1); /* the other nine were lost with the connection */
	assert_int_equal(g.last_end, LINK_END_RESTART);
	g.restarts = false;
	run_until(&g.n_up, 2);
	link_client_restart(g.client, "twice");
	link_client_restart(g.client, "twice");
	assert_false(link_client_is_up(g.client));
	assert_int_equal(g.n_down, 1); /* on_down is never called from within */
	run_until(&g.n_down, 2);
	run_until(&g.n_up, 3);
	assert_int_equal(g.n_down, 2);
	link_client_destroy(g.client, 0);
	link_server_destroy(h.server, 0);
}

static bool has_v6_loopback(void)
{
	const struct sockaddr_in6 at = { .sin6_family = AF_INET6,
					 .sin6_addr = IN6ADDR_LOOPBACK_INIT };
	int fd = socket(AF_INET6, SOCK_STREAM, 0);
	bool ret = fd >= 0 && bind(fd, (const struct sockaddr *)&at, sizeof(at)) == 0;

	if (fd >= 0)
		close(fd);
	return ret;
}

/* The server listens at the endpoint, and the client finds it at host. */
static void check_bytes_are_seen(const char *endpoint, const char *host)
{
	struct host h = { .answers = true };
	struct test_client g = { 0 };
	char port[8];

	node_keys_generate(&h.keys);
	host_open(&h, endpoint);
	(void)snprintf(port, sizeof(port), "%s", strrchr(h.endpoint, ':'));
	(void)snprintf(h.endpoint, sizeof(h.endpoint), "tcp://%s%s", host, port);
	test_client_at(&g, &h, "s1");
	assert_false(link_server_is_receiving(h.server, "s1", UINT32_MAX)); /* it has not spoken */
	test_client_say(&g, "hello");
	run_until(&g.n_messages, 1);
	assert_true(link_server_is_receiving(h.server, "s1", UINT32_MAX));
	assert_true(link_client_is_receiving(g.client, UINT32_MAX));
	link_client_destroy(g.client, 0);
	link_server_destroy(h.server, 0);
}

static void bytes_are_seen_on_any_kind_of_address(void **state)
{
	(void)state;
	check_bytes_are_seen("tcp://127.0.0.1:0", "127.0.0.1");
	check_bytes_are_seen("tcp://*:0", "127.0.0.1");
	if (has_v6_loopback())
		check_bytes_are_seen("tcp://[::1]:0", "[::1]");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		LINK_TEST(bytes_are_seen_on_any_kind_of_address),
		LINK_TEST(oversize_message_cuts_its_link_only),
		LINK_TEST(client_comes_back_after_server_restart),
		LINK_TEST(two_thousand_messages_arrive_in_order),
		LINK_TEST(burst_within_the_queue_arrives_whole),
		LINK_TEST(last_words_are_heard_before_the_end),
		LINK_TEST(reply_to_a_connection_that_is_gone_is_not_found),
		LINK_TEST(restart_stops_delivery_and_is_reported_later),
	};

	return cmocka_run_group_tests_name("link_flow", tests, NULL, NULL);
}
