/* Test fixture for link.h: a server that admits a list of keys, and its clients.
 *
 * The server is a `struct host`, and each client is a `struct test_client`. All run on one event loop. */
#ifndef TRIB_TESTS_LINK_FIXTURE_H
#define TRIB_TESTS_LINK_FIXTURE_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdbool.h>

#include "common/io/keys.h"
#include "common/io/link/link.h"

#define BOUND_S 60.0 /* much longer than any step takes, also under sanitizers */

extern struct ev_loop *loop;
extern struct link_context *context;

struct known_key {
	uint8_t key[LINK_KEY_BYTES];
	char user_id[LINK_USER_ID_BYTES];
	enum link_verdict verdict;
};

struct host {
	struct link_server *server;
	struct link_server_config config;
	struct node_keys keys;
	char endpoint[LINK_ENDPOINT_BYTES];
	struct known_key known[4];
	size_t n_known;
	bool is_any; /* takes any key, as for enrolment */

	size_t n_messages;
	size_t n_out_of_order;
	char last_user[LINK_USER_ID_BYTES];
	struct link_route last_route;
	char last_text[64];
	bool answers; /* replies to each message with "re:" and the message */
	bool forgets; /* forgets the sender in the message's callback */
	size_t n_writable;
};

struct test_client {
	struct link_client *client;
	struct link_client_config config;
	struct node_keys keys;

	size_t n_up;
	size_t n_down;
	size_t n_failed;
	enum link_end last_end;
	size_t n_messages;
	size_t n_out_of_order;
	size_t n_writable;
	char last_text[64];
	bool restarts; /* its link, at each message */
};

/* cmocka's setup and teardown of each test: loop and context. */
int link_setup(void **state);
int link_teardown(void **state);

#define LINK_TEST(name) cmocka_unit_test_setup_teardown(name, link_setup, link_teardown)

/* host_start makes new keys and listens at a port that the kernel chooses. host_open listens at an
 * endpoint, with the keys in h. */
void host_start(struct host *h);
void host_open(struct host *h, const char *endpoint);

/* From now on the server gives this verdict on the key. */
void host_know(struct host *h, const struct node_keys *k, const char *user_id,
	       enum link_verdict verdict);

/* test_client_start connects with the keys in g. test_client_at makes new keys, which the server will admit,
 * connects, and waits until the link is up. */
void test_client_start(struct test_client *g, const struct host *h);
void test_client_at(struct test_client *g, struct host *h, const char *user_id);

void test_client_say(struct test_client *g, const char *text);

/* Both count the messages, and keep the last one's text. */
void host_on_message(void *ctx, const struct link_peer *peer, const uint8_t *data, size_t len);
void test_client_on_message(void *ctx, const uint8_t *data, size_t len);

/* Run the loop until *value reaches at_least. */
void run_until(const size_t *value, size_t at_least);
void run_until_u64(const uint64_t *value, uint64_t at_least);

#endif
