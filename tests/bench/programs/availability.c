/* Plays the visits of cards through the simulator's chain, and reports where each card's value is when
 * a sale begins. Each card gets a chain of its own, with the default keep rules and no faults. The
 * chain comes to rest after each step, and the oracle checks it as in any other run.
 *
 * Each line of stdin is a step, with a word and two numbers:
 *
 *   card STORES STEPS       begin a chain for so many steps. Stores are numbered from 0
 *   online STORE 0          directly after `card`: this store is ONLINE
 *   open STORE 0
 *   days 0 DAYS             so many days pass
 *   top-up STORE AMOUNT
 *   sale STORE AMOUNT       prints what each store holds, what the pool holds, who could queue the
 *                           sale offline (0 nobody, 1 a manager, 2 any cashier), and 1 if the sale
 *                           then waited for HQ, or else 0 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/money.h"
#include "common/core/till/rules.h"
#include "store-agent/core/queue.h"
#include "tests/sim/oracle.h"
#include "tests/sim/rest.h"
#include "tests/sim/tills.h"

#define QUEUED_LIMIT 200000
#define QUEUED_PER_CARD_LIMIT 20000

static struct world w;

static void begin_chain(unsigned n_stores, unsigned n_steps)
{
	const struct world_options how = { .n_stores = n_stores,
					   .n_steps = n_steps,
					   .is_scene = true };
	Trib__V1__AccountType *type;

	world_begin(&w, &how);
	type = w.rules->account_types[0];
	*type = *rules_account_type(NULL, "default");
	type->has_anonymous_max = type->has_top_up_max = type->has_balance_max = 1;
	type->anonymous_max = type->top_up_max = type->balance_max = AMOUNT_MAX;
}

/* Returns whether the order waited for HQ. */
static bool send_order(size_t store, enum agent_verb verb, int64_t amount)
{
	struct order *o = order_create(&w, w.stores[store], verb, 0, amount);
	bool has_waited;

	if (!order_send(o))
		world_fail(&w, "the store takes no order");
	host_settle(o->host);
	has_waited = o->is_under_way;
	rest_wait(&w);
	if (!o->is_done)
		world_fail(&w, "the order is refused: %s", code_name(o->answer.code));
	return has_waited;
}

/* Ask the core with what this store knows of the card, and with an empty queue. */
static int who_may_queue(const struct account_row *row, int64_t amount)
{
	const struct account *a = &row->account;
	struct queue_case q = { .amount = amount,
				.store_limit = QUEUED_LIMIT,
				.card_limit = QUEUED_PER_CARD_LIMIT,
				.is_known = row->is_known,
				.total_age_ms = world_wall_ms(&w) - a->facts_as_of_ms,
				.is_home_or_usual = account_is_home_or_usual(a) };
	struct balance here;
	enum queue_refusal why;
	int64_t left;

	account_balance(a, world_today(&w), &here);
	q.total = here.principal + here.bonus + a->elsewhere.principal + a->elsewhere.bonus;
	why = queue_judge(&q, &left);
	return why == QUEUE_NOT_REFUSED ? 2 : why == QUEUE_UNKNOWN_BALANCE;
}

/* At rest, the pool has all that no store has. */
static void sell(size_t store, int64_t amount)
{
	int64_t pooled = oracle_total(&w, 0);

	for (size_t i = 0; i < w.n_stores; i++) {
		struct balance here;

		account_balance(&w.stores[i]->t->accounts[0].account, world_today(&w), &here);
		printf("%" PRId64 " ", here.principal + here.bonus);
		pooled -= here.principal + here.bonus;
	}
	printf("%" PRId64 " %d ", pooled, who_may_queue(&w.stores[store]->t->accounts[0], amount));
	printf("%d\n", send_order(store, AGENT_VERB_SALE, amount));
}

static void play(const char *word, unsigned store, int64_t n)
{
	if (strcmp(word, "card") == 0 && store <= WORLD_MAX_STORES) {
		begin_chain(store, (unsigned)n);
	} else if (store >= w.n_stores) {
		world_fail(&w, "there is no store %u", store);
	} else if (strcmp(word, "online") == 0) {
		strcpy(w.stores[store]->id.store, AGENT_ONLINE_STORE);
	} else if (strcmp(word, "open") == 0) {
		rest_wait(&w);
		send_order(store, AGENT_VERB_OPEN_CARD, 0);
	} else if (strcmp(word, "days") == 0) {
		rest_for_days(&w, (uint64_t)n);
	} else if (strcmp(word, "top-up") == 0) {
		send_order(store, AGENT_VERB_TOP_UP, n);
	} else if (strcmp(word, "sale") == 0) {
		sell(store, n);
	} else {
		world_fail(&w, "there is no step %s", word);
	}
}

int main(void)
{
	static size_t line;
	char word[8];
	unsigned store;
	int64_t n;

	if (setjmp(w.failed) != 0) {
		fprintf(stderr, "line %zu: %s\n", line, w.why);
		return EXIT_FAILURE;
	}
	for (line = 1; scanf("%7s %u %" SCNd64, word, &store, &n) == 3; line++)
		play(word, store, n);
	if (!feof(stdin))
		world_fail(&w, "expected a word and two numbers");
	return EXIT_SUCCESS;
}
