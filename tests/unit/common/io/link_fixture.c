#include "tests/unit/common/io/link_fixture.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct ev_loop *loop;
struct link_context *context;

/* ---- a server that knows some keys ---- */

static enum link_verdict host_admit(void *ctx, const uint8_t key[LINK_KEY_BYTES],
				    char ret_user_id[LINK_USER_ID_BYTES])
{
	struct host *h = ctx;

	for (size_t i = 0; i < h->n_known; i++) {
		if (memcmp(h->known[i].key, key, LINK_KEY_BYTES) != 0)
			continue;
		memcpy(ret_user_id, h->known[i].user_id, LINK_USER_ID_BYTES);
		return h->known[i].verdict;
	}
	return LINK_NOT_YET;
}

void host_on_message(void *ctx, const struct link_peer *peer, const uint8_t *data, size_t len)
{
	struct host *h = ctx;
	char answer[80];
	uint32_t number;

	if (len >= sizeof(number)) {
		memcpy(&number, data, sizeof(number));
		if (number != h->n_messages)
			h->n_out_of_order++;
	}
	h->n_messages++;
	(void)snprintf(h->last_user, sizeof(h->last_user), "%s", peer->user_id);
	(void)snprintf(h->last_text, sizeof(h->last_text), "%.*s", (int)(len < 60 ? len : 60),
		       (const char *)data);
	h->last_route = peer->route;
	if (h->forgets)
		link_server_forget(h->server, peer->user_id);
	if (h->answers) {
		int n = snprintf(answer, sizeof(answer), "re:%s", h->last_text);

		if (link_server_send_to(h->server, &peer->route, answer, (size_t)n) != 0)
			abort();
	}
}

static void host_on_writable(void *ctx)
{
	struct host *h = ctx;

	h->n_writable++;
}

void host_open(struct host *h, const char *endpoint)
{
	struct link_server_handler handler = {
		.admit = h->is_any ? NULL : host_admit,
		.on_message = host_on_message,
		.on_writable = host_on_writable,
		.ctx = h,
	};
	int r = ERR_EXISTS;

	h->config.endpoint = endpoint;
	memcpy(h->config.secret_key, h->keys.curve_secret, LINK_KEY_BYTES);
	/* A port that was just closed may stay in use for a moment. */
	for (ev_tstamp end = ev_time() + BOUND_S; r == ERR_EXISTS && ev_time() < end;)
		r = link_server_create(context, &h->config, &handler, &h->server);
	assert_int_equal(r, 0);
	(void)snprintf(h->endpoint, sizeof(h->endpoint), "%s", link_server_endpoint(h->server));
}

void host_start(struct host *h)
{
	node_keys_generate(&h->keys);
	host_open(h, "tcp://127.0.0.1:0");
	assert_int_not_equal(atoi(strrchr(h->endpoint, ':') + 1), 0);
}

void host_know(struct host *h, const struct node_keys *k, const char *user_id,
	       enum link_verdict verdict)
{
	struct known_key *known = &h->known[h->n_known++];

	memcpy(known->key, k->curve_pub, LINK_KEY_BYTES);
	(void)snprintf(known->user_id, sizeof(known->user_id), "%s", user_id);
	known->verdict = verdict;
}

/* ---- a client ---- */

static void test_client_on_up(void *ctx)
{
	struct test_client *g = ctx;

	g->n_up++;
}

void test_client_on_message(void *ctx, const uint8_t *data, size_t len)
{
	struct test_client *g = ctx;
	uint32_t number;

	if (len >= sizeof(number)) {
		memcpy(&number, data, sizeof(number));
		if (number != g->n_messages)
			g->n_out_of_order++;
	}
	g->n_messages++;
	(void)snprintf(g->last_text, sizeof(g->last_text), "%.*s", (int)(len < 60 ? len : 60),
		       (const char *)data);
	if (g->restarts)
		link_client_restart(g->client, "test");
}

static void test_client_on_writable(void *ctx)
{
	struct test_client *g = ctx;

	g->n_writable++;
}

static void test_client_on_down(void *ctx, enum link_end why)
{
	struct test_client *g = ctx;

	g->n_down++;
	g->last_end = why;
}

static void test_client_on_failed(void *ctx, enum link_end why)
{
	struct test_client *g = ctx;

	g->n_failed++;
	g->last_end = why;
}

void test_client_start(struct test_client *g, const struct host *h)
{
	struct link_client_handler handler = {
		.on_up = test_client_on_up,
		.on_message = test_client_on_message,
		.on_writable = test_client_on_writable,
		.on_down = test_client_on_down,
		.on_failed = test_client_on_failed,
		.ctx = g,
	};

	g->config.endpoint = h->endpoint;
	if (sodium_is_zero(g->config.server_key, LINK_KEY_BYTES))
		memcpy(g->config.server_key, h->keys.curve_pub, LINK_KEY_BYTES);
	memcpy(g->config.public_key, g->keys.curve_pub, LINK_KEY_BYTES);
	memcpy(g->config.secret_key, g->keys.curve_secret, LINK_KEY_BYTES);
	g->config.backoff_min_ms = 1;
	g->config.backoff_max_ms = 50;
	assert_int_equal(link_client_create(context, &g->config, &handler, &g->client), 0);
}

void test_client_say(struct test_client *g, const char *text)
{
	assert_int_equal(link_client_send(g->client, text, strlen(text)), 0);
}

/* ---- running ---- */

static void on_tick(struct ev_loop *l, ev_timer *w, int revents)
{
	(void)l;
	(void)w;
	(void)revents;
}

void run_until(const size_t *value, size_t at_least)
{
	ev_tstamp end = ev_time() + BOUND_S;
	ev_timer tick;

	ev_timer_init(&tick, on_tick, 0.05, 0.05);
	ev_timer_start(loop, &tick);
	while (*value < at_least && ev_time() < end)
		ev_run(loop, EVRUN_ONCE);
	ev_timer_stop(loop, &tick);
	assert_true(*value >= at_least);
}

void run_until_u64(const uint64_t *value, uint64_t at_least)
{
	_Static_assert(sizeof(size_t) == sizeof(uint64_t), "a 64-bit machine");
	run_until((const size_t *)value, at_least);
}

int link_setup(void **state)
{
	(void)state;
	if (sodium_init() < 0)
		return -1;
	loop = ev_loop_new(EVFLAG_AUTO);
	return loop == NULL ? -1 : link_context_create(loop, 0, &context);
}

int link_teardown(void **state)
{
	(void)state;
	link_context_destroy(context);
	ev_loop_destroy(loop);
	return 0;
}

void test_client_at(struct test_client *g, struct host *h, const char *user_id)
{
	node_keys_generate(&g->keys);
	host_know(h, &g->keys, user_id, LINK_ADMIT);
	test_client_start(g, h);
	run_until(&g->n_up, 1);
}
