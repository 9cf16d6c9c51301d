/* bench-scale HQ_DATA RULES STORES RATE SECONDS SQL: plays all stores and relays of a chain that is
 * trading, against a real trib-hq.
 *
 * It makes the stores, 300 to a region, and writes their rows into the file SQL. RULES is the rule
 * file that HQ has published as version 1. Then each line of the input begins a step, and a line of
 * JSON with the step's counts ends it:
 *
 *   (at the start)    the file SQL is written
 *   ENDPOINT KEY      the relays connect, and the stores open and top up a card for every two sales
 *   any line          RATE sales a second for SECONDS; it ends when all are booked
 *
 * Heartbeats continue between the steps. The program ends with its input. */
#include "tests/bench/programs/scale.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/io/link/health_mac.h"
#include "common/io/rules/rule_file.h"

#define CROSS_STORE_PERCENT 30
#define TICK_S 0.001
#define UNBOOKED_MAX 500 /* while cards are opened */
#define ARENA_BYTES (4u << 20)

enum step {
	STEP_NONE,
	STEP_OPEN_CARDS,
	STEP_SELL,
};

struct scale scale;
static enum step step;
static double rate, began_s;
static uint32_t n_sales, n_begun; /* sales or cards */
static struct ev_timer tick;

static void end_step(void)
{
	const struct scale_counts *c = &scale.counts;

	printf("{\"sales\":%llu,\"cross_store_sales\":%llu,\"entries\":%llu,\"down_messages\":%llu,"
	       "\"health_reports\":%llu,\"refused_wants\":%llu,\"bytes_up\":%llu,"
	       "\"bytes_down\":%llu,\"grant_wait_seconds\":%.3f}\n",
	       (unsigned long long)c->sales, (unsigned long long)c->cross_store_sales,
	       (unsigned long long)c->entries, (unsigned long long)c->down_messages,
	       (unsigned long long)c->health_reports, (unsigned long long)c->refused_wants,
	       (unsigned long long)c->bytes_up, (unsigned long long)c->bytes_down, c->grant_wait_s);
	check(fflush(stdout) == 0, "cannot write");
	step = STEP_NONE;
	ev_timer_stop(scale.loop, &tick);
}

static void sell(void)
{
	uint32_t i = prng(scale.n_cards), n_tried = 0;
	struct store *s;

	while (scale.cards[i].wanted != 0) { /* its owner stands at another till */
		i = (i + 1) % scale.n_cards;
		check(++n_tried < scale.n_cards, "all cards wait for a grant");
	}
	s = scale.cards[i].home;
	if (prng(100) < CROSS_STORE_PERCENT)
		s = &scale.stores[((uint32_t)s->node + prng(scale.n_stores - 1)) % scale.n_stores];
	store_sell(s, &scale.cards[i]);
}

static void on_tick(struct ev_loop *loop, struct ev_timer *w, int revents)
{
	uint32_t n = step == STEP_SELL ? n_sales : scale.n_cards;

	(void)w;
	(void)revents;
	if (scale.n_resumed < scale.n_stores)
		return;
	while (step == STEP_OPEN_CARDS && n_begun < n && scale.n_unbooked < UNBOOKED_MAX)
		store_open_card(&scale.cards[n_begun++]);
	for (; step == STEP_SELL && n_begun < n && n_begun < (ev_now(loop) - began_s) * rate;
	     n_begun++)
		sell();
	if (n_begun == n && scale.n_unbooked == 0 && scale.n_wants == 0)
		end_step();
}

static void on_input(struct ev_loop *loop, struct ev_io *w, int revents)
{
	static bool is_connected;
	char line[512], endpoint[256], key[64];

	(void)w;
	(void)revents;
	if (fgets(line, sizeof(line), stdin) == NULL)
		exit(0);
	step = is_connected ? STEP_SELL : STEP_OPEN_CARDS;
	if (!is_connected) {
		check(sscanf(line, "%255s %63s", endpoint, key) == 2, "ENDPOINT KEY is expected");
		relays_connect(endpoint, key);
		is_connected = true;
	}
	scale.counts = (struct scale_counts){ 0 };
	n_begun = 0;
	began_s = ev_now(loop);
	ev_timer_start(loop, &tick);
}

static void read_rules(const char *text)
{
	Trib__V1__RuleSet published;
	char why[RULES_ERROR_BYTES] = "";
	struct rule_file *file = NULL;

	check(rule_file_read(text, strlen(text), NULL, NULL, &file, why) == 0, why);
	published = *file->set;
	published.version = 1;
	check(rule_version_init_read(&published, file, &scale.rules, why) == 0, why);
	rule_file_destroy(file);
}

static void make_chain(void)
{
	scale.n_relays = (scale.n_stores + STORES_A_REGION - 1) / STORES_A_REGION;
	scale.relays = calloc(scale.n_relays, sizeof(*scale.relays));
	scale.stores = calloc(scale.n_stores, sizeof(*scale.stores));
	scale.cards = calloc(scale.n_cards, sizeof(*scale.cards));
	check(scale.relays != NULL && scale.stores != NULL && scale.cards != NULL, "memory");
	for (uint32_t i = 0; i < scale.n_stores; i++) {
		struct store *s = &scale.stores[i];
		struct relay *r = &scale.relays[i / STORES_A_REGION];

		if (r->n_stores++ == 0) {
			r->region = (int32_t)(i / STORES_A_REGION) + 1;
			r->stores = s;
			nodes_make_relay(&scale.chain, r->region, &r->self);
		}
		s->node = (int32_t)i + 1;
		s->relay = r;
		nodes_make_store(&scale.chain, r->region, s->node, &s->self);
		check(health_mac_key(&s->self.keys, scale.chain.hq.sign_pub, s->health_key) == 0,
		      "key");
		memcpy(s->at.head, s->self.seed, HEAD_BYTES);
		memcpy(s->down.head, s->self.down_seed, HEAD_BYTES);
	}
	for (uint32_t i = 0; i < scale.n_cards; i++)
		scale.cards[i].home = &scale.stores[prng(scale.n_stores)];
}

int main(int argc, char **argv)
{
	struct ev_io input;
	FILE *sql;

	check(argc == 7 && sodium_init() >= 0,
	      "usage: bench-scale HQ_DATA RULES STORES RATE SECONDS SQL");
	scale.n_stores = (uint32_t)strtoul(argv[3], NULL, 10);
	rate = strtod(argv[4], NULL);
	n_sales = (uint32_t)(rate * strtod(argv[5], NULL));
	check(scale.n_stores > 1 && n_sales > 0, "a number is wrong");
	scale.n_cards = n_sales / 2 + 100;
	sql = fopen(argv[6], "w");
	check(sql != NULL, argv[6]);
	arena_init(&scale.arena, malloc(ARENA_BYTES), ARENA_BYTES);
	check(scale.arena.base != NULL, "memory");
	nodes_open_chain(argv[1], sql, &scale.chain);
	read_rules(argv[2]);
	make_chain();
	check(fclose(sql) == 0, "cannot write");
	scale.loop = ev_default_loop(0);
	ev_timer_init(&tick, on_tick, TICK_S, TICK_S);
	end_step();
	ev_io_init(&input, on_input, STDIN_FILENO, EV_READ);
	ev_io_start(scale.loop, &input);
	ev_run(scale.loop, 0);
	return 0;
}
