/* Shows that many stores act like one. Each random history of a card is played twice: in one store that holds all of
 * its value, and across four online stores that come to rest between the steps.
 *
 *   test_sim_one_store [HISTORIES [FIRST_SEED]] */
#include "tests/sim/scene.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

#include "common/core/money.h"
#include "common/core/till/rules.h"
#include "tests/sim/rest.h"

#define N_STORES 4
#define MAX_STEPS 20
#define ROUNDING 2 /* fen for each step */

enum step_kind {
	STEP_TOP_UP,
	STEP_SALE,
	STEP_REFUND,
	STEP_DAYS
};

struct step {
	enum step_kind kind;
	size_t store;
	int64_t n; /* fen, or days */
	size_t of; /* the step that a refund undoes */
	struct slice_live left; /* in one store, after this step */
};

struct history {
	uint64_t seed;
	Trib__V1__Consumption consumption;
	int64_t offline_keep, paid, bonus; /* each `paid` of a top-up earns `bonus` */
	int32_t bonus_days, principal_days; /* 0: the principal does not expire */
	size_t n_steps;
	struct step steps[MAX_STEPS];
};

static uint64_t n_histories = 1000, first_seed = 1;

/* ---- playing ---- */

/* What the member can spend, by HQ's books. */
static struct slice_live balance(void)
{
	const struct hq_account *a = &scene.hq->t->accounts[0];
	struct slice_live sum = { 0 };

	for (const struct lot_row *row = a->rows; row < a->rows + a->n_lots; row++) {
		struct hq_cell all = hq_all_of(scene.hq, row);

		if (row->terms.unit != TRIB__V1__UNIT__UNIT_VALUE)
			continue;
		sum.principal += hq_live(&row->terms, all.principal, 0, world_today(&scene));
		sum.bonus += hq_live(&row->terms, 0, all.bonus, world_today(&scene));
	}
	return sum;
}

static void send_order(struct order *o)
{
	scene_send(o);
	rest_wait(&scene);
	if (!o->is_done)
		world_fail(&scene, "an order is refused: %s", code_name(o->answer.code));
}

static void begin(const struct history *h, unsigned n_stores)
{
	const struct world_options how = { .n_stores = n_stores,
					   .n_steps = MAX_STEPS + 1,
					   .is_scene = true };
	Trib__V1__AccountType *type;
	Trib__V1__TopUpRule *rule;

	world_begin(&scene, &how);
	type = scene.rules->account_types[0];
	*type = *rules_account_type(NULL, "default");
	type->has_anonymous_max = type->has_top_up_max = type->has_balance_max = 1;
	type->anonymous_max = type->top_up_max = type->balance_max = AMOUNT_MAX;
	type->consumption = h->consumption;
	type->has_principal_days = h->principal_days > 0;
	type->principal_days = h->principal_days;
	type->offline_keep = h->offline_keep;
	((Trib__V1__RuleSet *)(uintptr_t)scene.rules)->n_top_ups = 1;
	rule = scene.rules->top_ups[0];
	*rule->steps[0] = (Trib__V1__LadderStep){ .base = rule->steps[0]->base,
						  .paid = h->paid,
						  .bonus = h->bonus };
	rule->has_expires_days = 1;
	rule->expires_days = h->bonus_days;
	rest_wait(&scene);
	if (n_stores == 1) { /* a store that never asks HQ gives no reserve */
		type->offline_keep = AMOUNT_MAX;
		scene.stores[0]->agent->wants.wait_ms = 0;
	}
	send_order(order_create(&scene, scene.stores[0], AGENT_VERB_OPEN_CARD, 0, 0));
}

/* Play step i, and return the bonus that has expired in it. orders[] has those of the steps so far. */
static int64_t play(const struct history *h, size_t i, struct order **orders)
{
	const struct step *s = &h->steps[i];
	struct host *b = scene.stores[s->store % scene.n_stores];
	struct slice_live before = balance();
	int64_t amount = MIN(s->n, before.principal + before.bonus);

	orders[i] = NULL;
	if (s->kind == STEP_DAYS) {
		rest_for_days(&scene, (uint64_t)s->n);
		return before.bonus - balance().bonus;
	}
	if (s->kind == STEP_TOP_UP)
		orders[i] = order_create(&scene, b, AGENT_VERB_TOP_UP, 0, s->n);
	else if (s->kind == STEP_SALE && amount > 0)
		orders[i] = order_create(&scene, b, AGENT_VERB_SALE, 0, amount);
	else if (s->kind == STEP_REFUND && orders[s->of] != NULL)
		orders[i] = order_create(&scene, b, AGENT_VERB_REFUND, 0, 0);
	if (orders[i] == NULL)
		return 0;
	if (s->kind == STEP_REFUND) {
		orders[i]->of = orders[s->of];
		orders[s->of] = NULL;
	}
	send_order(orders[i]);
	return 0;
}

/* ---- drawing ---- */

/* The member mostly visits one store, and sometimes changes it. */
static void draw_steps(struct prng *d, bool has_many_lots, struct history *h)
{
	size_t favourite = 0, last_sale = 0;

	h->n_steps = (size_t)prng_between(d, 6, MAX_STEPS);
	for (size_t i = 0; i < h->n_steps; i++) {
		struct step *s = &h->steps[i];
		size_t any = (size_t)prng_between(d, 0, N_STORES - 1);

		favourite = prng_chance(d, 100) ? any : favourite;
		*s = (struct step){ .kind = STEP_SALE,
				    .store = prng_chance(d, 600) ? favourite : any,
				    .n = prng_between(d, 1,
						      h->paid / (prng_chance(d, 150) ? 1 : 6)) };
		if (i == 0 || (has_many_lots && prng_chance(d, 200))) {
			s->kind = STEP_TOP_UP;
			s->n = prng_between(d, i == 0 ? h->paid : h->paid / 2, 2 * h->paid);
		} else if (prng_chance(d, 250)) {
			s->kind = STEP_DAYS;
			s->n = prng_between(d, 1, 20);
		} else if (has_many_lots && last_sale > 0 && prng_chance(d, 150)) {
			s->kind = STEP_REFUND;
			s->of = last_sale;
		} else {
			last_sale = i;
		}
	}
}

static void draw(uint64_t seed, bool has_many_lots, struct history *ret)
{
	static const int64_t keeps[] = { 5000, 30000, 100000, 100000 };
	struct prng d = { seed };

	*ret = (struct history){ .seed = seed,
				 .consumption = (Trib__V1__Consumption)(seed % 3 + 1) };
	ret->offline_keep = keeps[prng_between(&d, 0, 3)];
	ret->paid = prng_between(&d, 5000, 200000);
	ret->bonus = prng_between(&d, 1, ret->paid / (prng_chance(&d, 200) ? 1 : 4));
	ret->bonus_days = (int32_t)prng_between(&d, 5, 40);
	ret->principal_days = prng_chance(&d, 200) ? ret->bonus_days + 20 : 0;
	draw_steps(&d, has_many_lots, ret);
}

/* Play the history in one store, and note the balances. Returns the bonus that expires. */
static int64_t play_in_one_store(struct history *h)
{
	struct order *orders[MAX_STEPS];
	int64_t expired = 0;

	begin(h, 1);
	for (size_t i = 0; i < h->n_steps; i++) {
		expired += play(h, i, orders);
		h->steps[i].left = balance();
		assert_int_equal(scene_books(HQ_POOL), 0);
	}
	return expired;
}

/* ---- the tests ---- */

static void one_top_up_is_spent_and_expires_as_in_one_store(void **state)
{
	static struct history h;
	static int64_t most;
	(void)state;

	if (setjmp(scene.failed) != 0)
		fail_msg("seed %" PRIu64 ": %s", h.seed, scene.why);
	for (uint64_t seed = first_seed; seed < first_seed + n_histories; seed++) {
		struct order *orders[MAX_STEPS];

		draw(seed, false, &h);
		(void)play_in_one_store(&h);
		begin(&h, N_STORES);
		for (size_t i = 0; i < h.n_steps; i++) {
			const struct slice_live *want = &h.steps[i].left;
			int64_t off;

			(void)play(&h, i, orders);
			off = MAX(llabs(balance().principal - want->principal),
				  llabs(balance().bonus - want->bonus));
			most = MAX(most, off);
			if (off > ROUNDING * (int64_t)i)
				world_fail(&scene, "step %zu is off by %" PRId64 " fen", i, off);
		}
	}
	print_message("# the largest difference was %" PRId64 " fen\n", most);
}

/* With several lots, the usual store may have to spend a later lot while the pool has an earlier one. */
static void little_bonus_expires_needlessly_with_several_lots_and_refunds(void **state)
{
	static const char *const names[] = { "pro_rata", "bonus_first", "principal_first" };
	static int64_t in_one[3], needless[3];
	static struct history h;
	(void)state;

	if (setjmp(scene.failed) != 0)
		fail_msg("seed %" PRIu64 ": %s", h.seed, scene.why);
	for (uint64_t seed = first_seed; seed < first_seed + n_histories; seed++) {
		struct order *orders[MAX_STEPS];
		int64_t expired = 0, alone;

		draw(seed, true, &h);
		alone = play_in_one_store(&h);
		begin(&h, N_STORES);
		for (size_t i = 0; i < h.n_steps; i++)
			expired += play(&h, i, orders);
		in_one[h.consumption - 1] += alone;
		needless[h.consumption - 1] += MAX(0, expired - alone);
	}
	for (size_t i = 0; i < 3; i++) {
		print_message("# %s: %" PRId64 " fen expire in one store, and %" PRId64
			      " more in four\n",
			      names[i], in_one[i], needless[i]);
		assert_true(needless[i] <= in_one[i] / 10);
	}
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(one_top_up_is_spent_and_expires_as_in_one_store),
		cmocka_unit_test(little_bonus_expires_needlessly_with_several_lots_and_refunds),
	};

	if (argc > 1)
		n_histories = strtoull(argv[1], NULL, 10);
	if (argc > 2)
		first_seed = strtoull(argv[2], NULL, 10);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
