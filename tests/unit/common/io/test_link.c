/* Tests link.h: which peers a server admits, and whose messages it delivers. */
#include "tests/unit/common/io/link_fixture.h"

#include <stdio.h>
#include <string.h>
#include <zmq.h>

static void message_goes_up_and_down(void **state)
{
	struct host h = { .answers = true };
	struct test_client g = { 0 };

	(void)state;
	host_start(&h);
	node_keys_generate(&g.keys);
	host_know(&h, &g.keys, "s107.1", LINK_ADMIT);
	test_client_start(&g, &h);
	assert_int_equal(link_client_send(g.client, "early", 5), ERR_STATE);
	run_until(&g.n_up, 1);
	assert_true(link_client_is_up(g.client));
	assert_int_equal(link_server_send(h.server, "s107.1", "x", 1), ERR_NOT_FOUND);
	test_client_say(&g, "hello");
	run_until(&g.n_messages, 1);
	assert_string_equal(h.last_user, "s107.1");
	assert_string_equal(h.last_text, "hello");
	assert_string_equal(g.last_text, "re:hello");
	assert_int_equal(link_server_send(h.server, "s107.1", "news", 4), 0);
	run_until(&g.n_messages, 2);
	assert_string_equal(g.last_text, "news");
	assert_int_equal(link_server_send(h.server, "s108.1", "x", 1), ERR_NOT_FOUND);
	assert_int_equal(link_client_send(g.client, "", 0), ERR_INVALID);
	link_client_destroy(g.client, 0);
	link_server_destroy(h.server, 0);
}

static void host_without_an_address_is_looked_up(void **state)
{
	struct host h = { 0 };
	struct test_client g = { 0 };
	char port[8];

	(void)state;
	host_start(&h);
	node_keys_generate(&g.keys);
	host_know(&h, &g.keys, "s1", LINK_ADMIT);
	(void)snprintf(port, sizeof(port), "%s", strrchr(h.endpoint, ':'));
	/* A name that needs no name server: it is short for 127.0.0.1. */
	(void)snprintf(h.endpoint, sizeof(h.endpoint), "tcp://127.1%s", port);
	test_client_start(&g, &h);
	run_until(&g.n_up, 1);
	test_client_say(&g, "found");
	run_until(&h.n_messages, 1);
	assert_string_equal(h.last_text, "found");
	link_client_restart(g.client, "test");
	run_until(&g.n_up, 2);
	link_client_destroy(g.client, 0);
	link_server_destroy(h.server, 0);
}

static void wrong_server_key_never_comes_up(void **state)
{
	struct host h = { 0 };
	struct test_client g = { 0 };
	struct node_keys other;

	(void)state;
	host_start(&h);
	node_keys_generate(&g.keys);
	node_keys_generate(&other);
	host_know(&h, &g.keys, "s1", LINK_ADMIT);
	memcpy(g.config.server_key, other.curve_pub, LINK_KEY_BYTES);
	g.config.handshake_ms = 300;
	test_client_start(&g, &h);
	run_until(&g.n_failed, 2);
	assert_int_equal(g.n_up, 0);
	assert_int_equal(link_server_stats(h.server)->admitted, 0);
	link_client_destroy(g.client, 0);
	link_server_destroy(h.server, 0);
}

static void unknown_key_tries_again_until_it_is_known(void **state)
{
	struct host h = { 0 };
	struct test_client g = { 0 };

	(void)state;
	host_start(&h);
	node_keys_generate(&g.keys);
	g.config.handshake_ms = 300;
	test_client_start(&g, &h);
	run_until(&g.n_failed, 2);
	assert_int_equal(g.n_up, 0);
	assert_int_not_equal(g.last_end, LINK_END_REFUSED);
	assert_true(link_server_stats(h.server)->not_yet >= 2);
	host_know(&h, &g.keys, "s1", LINK_ADMIT);
	run_until(&g.n_up, 1);
	link_client_destroy(g.client, 0);
	link_server_destroy(h.server, 0);
}

static void revoked_key_is_reported(void **state)
{
	struct host h = { 0 };
	struct test_client g = { 0 };

	(void)state;
	host_start(&h);
	node_keys_generate(&g.keys);
	host_know(&h, &g.keys, "s1", LINK_REVOKED);
	test_client_start(&g, &h);
	run_until(&g.n_failed, 2);
	assert_int_equal(g.last_end, LINK_END_REFUSED);
	assert_int_equal(g.n_up, 0);
	assert_true(link_server_stats(h.server)->revoked >= 2);
	link_client_destroy(g.client, 0);
	link_server_destroy(h.server, 0);
}

static void forgotten_peer_is_dropped_message_by_message(void **state)
{
	struct host h = { 0 };
	struct test_client g = { 0 };

	(void)state;
	host_start(&h);
	test_client_at(&g, &h, "s1");
	test_client_say(&g, "one");
	run_until(&h.n_messages, 1);
	link_server_forget(h.server, "s1");
	link_server_forget(h.server, "nobody");
	test_client_say(&g, "two");
	run_until_u64(&link_server_stats(h.server)->dropped_forgotten, 1);
	assert_int_equal(h.n_messages, 1);
	assert_int_equal(link_server_send(h.server, "s1", "x", 1), ERR_NOT_FOUND);

	/* A new connection of s1 is served; what the old one sent stays dropped. */
	link_client_restart(g.client, "test");
	run_until(&g.n_up, 2);
	test_client_say(&g, "three");
	run_until(&h.n_messages, 2);
	assert_string_equal(h.last_text, "three");
	assert_int_equal(link_server_send(h.server, "s1", "x", 1), 0);
	run_until(&g.n_messages, 1);
	link_client_destroy(g.client, 0);
	link_server_destroy(h.server, 0);
}

static void peer_may_be_forgotten_in_its_own_message(void **state)
{
	struct host h = { .forgets = true };
	struct test_client g = { 0 };

	(void)state;
	host_start(&h);
	test_client_at(&g, &h, "s1");
	test_client_say(&g, "one");
	test_client_say(&g, "two");
	run_until_u64(&link_server_stats(h.server)->dropped_forgotten, 1);
	assert_int_equal(h.n_messages, 1);
	assert_string_equal(h.last_user, "s1");
	link_client_destroy(g.client, 0);
	link_server_destroy(h.server, 0);
}

static void newest_of_two_connections_of_a_key_wins(void **state)
{
	struct host h = { 0 };
	struct test_client a = { 0 };
	struct test_client b = { 0 };

	(void)state;
	host_start(&h);
	test_client_at(&a, &h, "s1");
	test_client_say(&a, "a1");
	run_until(&h.n_messages, 1);
	b.keys = a.keys;
	test_client_start(&b, &h);
	run_until(&b.n_up, 1);
	test_client_say(&a, "a2"); /* the newer connection has not spoken yet */
	run_until(&h.n_messages, 2);
	test_client_say(&b, "b1");
	run_until(&h.n_messages, 3);
	test_client_say(&a, "a3");
	run_until_u64(&link_server_stats(h.server)->dropped_stale, 1);
	assert_int_equal(h.n_messages, 3);
	assert_int_equal(link_server_send(h.server, "s1", "x", 1), 0);
	run_until(&b.n_messages, 1);
	assert_int_equal(a.n_messages, 0);
	link_client_destroy(a.client, 0);
	link_client_destroy(b.client, 0);
	link_server_destroy(h.server, 0);
}

static void enrolment_socket_takes_any_key_and_little(void **state)
{
	static uint8_t big[LINK_ENROLL_MAX_BYTES + 1024];
	struct host h = { .is_any = true,
			  .config = { .max_message_bytes = LINK_ENROLL_MAX_BYTES } };
	struct test_client a = { 0 };
	struct test_client b = { 0 };

	(void)state;
	host_start(&h);
	node_keys_generate(&a.keys);
	node_keys_generate(&b.keys);
	test_client_start(&a, &h);
	test_client_start(&b, &h);
	run_until(&a.n_up, 1);
	run_until(&b.n_up, 1);
	test_client_say(&a, "let me in");
	run_until(&h.n_messages, 1);
	assert_string_equal(h.last_user, "any");
	test_client_say(&b, "me too");
	run_until(&h.n_messages, 2); /* b does not replace a: both are unauthenticated clients */
	assert_int_equal(link_server_send(h.server, "any", "x", 1), ERR_NOT_FOUND);
	assert_int_equal(link_server_send_to(h.server, &h.last_route, "x", 1), 0);
	run_until(&b.n_messages, 1);
	assert_int_equal(a.n_messages, 0);
	assert_int_equal(link_client_send(a.client, big, sizeof(big)), 0);
	run_until(&a.n_down, 1);
	assert_int_equal(h.n_messages, 2);
	link_client_destroy(a.client, 0);
	link_client_destroy(b.client, 0);
	link_server_destroy(h.server, 0);
}

static void full_table_of_peers_refuses_for_now(void **state)
{
	struct host h = { .config = { .max_peers = 1 } };
	struct test_client a = { 0 };
	struct test_client b = { .config = { .handshake_ms = 300 } };

	(void)state;
	host_start(&h);
	test_client_at(&a, &h, "s1");
	node_keys_generate(&b.keys);
	host_know(&h, &b.keys, "s2", LINK_ADMIT);
	test_client_start(&b, &h);
	run_until(&b.n_failed, 1);
	assert_int_equal(b.n_up, 0);
	link_server_forget(h.server, "s1");
	run_until(&b.n_up, 1);
	test_client_say(&b, "in");
	run_until(&h.n_messages, 1);
	test_client_say(&a, "out"); /* s2 has replaced it */
	run_until_u64(&link_server_stats(h.server)->dropped_forgotten, 1);
	assert_int_equal(h.n_messages, 1);
	link_client_destroy(a.client, 0);
	link_client_destroy(b.client, 0);
	link_server_destroy(h.server, 0);
}

/* We connect with a plain ZeroMQ socket, without CURVE, and try to send a message. */
static void peer_without_curve_gets_nothing_in(void **state)
{
	struct host h = { 0 };
	void *zmq = zmq_ctx_new();
	void *dealer = zmq_socket(zmq, ZMQ_DEALER);
	void *monitor = zmq_socket(zmq, ZMQ_PAIR);
	ev_tstamp end = ev_time() + BOUND_S;
	bool is_refused = false;
	int zero = 0;

	(void)state;
	host_start(&h);
	(void)zmq_setsockopt(dealer, ZMQ_LINGER, &zero, sizeof(zero));
	assert_int_equal(zmq_socket_monitor(dealer, "inproc://m",
					    ZMQ_EVENT_DISCONNECTED |
						    ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL |
						    ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL),
			 0);
	assert_int_equal(zmq_connect(monitor, "inproc://m"), 0);
	assert_int_equal(zmq_connect(dealer, h.endpoint), 0);
	assert_int_equal(zmq_send(dealer, "hi", 2, ZMQ_DONTWAIT), 2);
	while (!is_refused && ev_time() < end) {
		zmq_msg_t m;

		ev_run(loop, EVRUN_NOWAIT);
		zmq_msg_init(&m);
		is_refused = zmq_msg_recv(&m, monitor, ZMQ_DONTWAIT) >= 0;
		zmq_msg_close(&m);
	}
	assert_true(is_refused);
	assert_int_equal(h.n_messages, 0);
	zmq_socket_monitor(dealer, NULL, 0);
	zmq_close(monitor);
	zmq_close(dealer);
	zmq_ctx_term(zmq);
	link_server_destroy(h.server, 0);
}

static void bad_configuration_is_refused_at_once(void **state)
{
	static const char *const endpoints[] = { "",
						 "tcp://",
						 "tcp://1.2.3.4",
						 "tcp://1.2.3.4:",
						 "tcp://1.2.3.4:0",
						 "tcp://1.2.3.4:65536",
						 "tcp://:80",
						 "ipc:///tmp/x",
						 "tcp://1.2.3.4:8o" };
	struct link_client_handler handler = { .on_message = test_client_on_message };
	struct link_server_handler server_handler = { .on_message = host_on_message };
	struct link_server_config server_config = { .endpoint = "tcp://nowhere" };
	struct link_client_config config = { 0 };
	struct link_client *client = NULL;
	struct link_server *server = NULL;
	struct host h = { 0 };
	struct node_keys k;

	(void)state;
	host_start(&h);
	node_keys_generate(&k);
	memcpy(config.server_key, h.keys.curve_pub, LINK_KEY_BYTES);
	memcpy(config.public_key, k.curve_pub, LINK_KEY_BYTES);
	memcpy(config.secret_key, k.curve_secret, LINK_KEY_BYTES);
	for (size_t i = 0; i < sizeof(endpoints) / sizeof(*endpoints); i++) {
		config.endpoint = endpoints[i];
		assert_int_equal(link_client_create(context, &config, &handler, &client),
				 ERR_INVALID);
	}
	config.endpoint = h.endpoint;
	config.public_key[0] ^= 1;
	assert_int_equal(link_client_create(context, &config, &handler, &client), ERR_INVALID);

	assert_int_equal(link_server_create(context, &server_config, &server_handler, &server),
			 ERR_INVALID); /* no key */
	memcpy(server_config.secret_key, k.curve_secret, LINK_KEY_BYTES);
	assert_int_equal(link_server_create(context, &server_config, &server_handler, &server),
			 ERR_INVALID);
	server_config.endpoint = h.endpoint;
	assert_int_equal(link_server_create(context, &server_config, &server_handler, &server),
			 ERR_EXISTS);
	link_server_destroy(h.server, 0);
	link_server_destroy(NULL, 0);
	link_client_destroy(NULL, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		LINK_TEST(message_goes_up_and_down),
		LINK_TEST(host_without_an_address_is_looked_up),
		LINK_TEST(wrong_server_key_never_comes_up),
		LINK_TEST(unknown_key_tries_again_until_it_is_known),
		LINK_TEST(revoked_key_is_reported),
		LINK_TEST(forgotten_peer_is_dropped_message_by_message),
		LINK_TEST(peer_may_be_forgotten_in_its_own_message),
		LINK_TEST(newest_of_two_connections_of_a_key_wins),
		LINK_TEST(enrolment_socket_takes_any_key_and_little),
		LINK_TEST(full_table_of_peers_refuses_for_now),
		LINK_TEST(peer_without_curve_gets_nothing_in),
		LINK_TEST(bad_configuration_is_refused_at_once),
	};

	return cmocka_run_group_tests_name("link", tests, NULL, NULL);
}
