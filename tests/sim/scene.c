#include "tests/sim/scene.h"

#include <string.h>

#include "tests/sim/net.h"

#define SETTLE_MS 15000

struct world scene;

void scene_begin(unsigned n_stores, int64_t offline_keep)
{
	const struct world_options how = { .seed = 1,
					   .n_stores = n_stores,
					   .n_steps = 200,
					   .is_scene = true,
					   .offline_keep = offline_keep };

	world_begin(&scene, &how);
	scene_settle();
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_OPEN_CARD, 0)->answer.code, CODE_OK);
	scene_settle();
}

void scene_keep_away(int64_t amount)
{
	scene.rules->account_types[0]->offline_keep_away = amount;
}

void scene_send(struct order *o)
{
	assert_true(order_send(o));
	host_settle(o->host);
}

void scene_wait(const struct order *o)
{
	while (o->is_under_way)
		world_go_on(&scene, 10);
}

struct order *scene_order(size_t store, enum agent_verb verb, int64_t amount)
{
	struct order *o = order_create(&scene, scene.stores[store], verb, 0, amount);

	scene_send(o);
	scene_wait(o);
	return o;
}

struct order *scene_sell_package(size_t store)
{
	const Trib__V1__Package *p = scene.rules->packages[0];
	struct order *o = order_create(&scene, scene.stores[store], AGENT_VERB_TOP_UP, 0, p->price);

	o->package.id = p->id;
	scene_again(o);
	return o;
}

struct order *scene_use(size_t store, int64_t uses)
{
	const struct package_command cmd = { .id = scene.rules->packages[0]->id, .uses = uses };
	struct order *o = order_create_use(&scene, scene.stores[store], 0, &cmd);

	scene_again(o);
	return o;
}

void scene_again(struct order *o)
{
	scene_send(o);
	scene_wait(o);
}

void scene_settle(void)
{
	world_go_on(&scene, SETTLE_MS);
}

void scene_cut(size_t store)
{
	struct host *b = scene.stores[store];

	net_cut(&scene, &b->line, NET_FOR_EVER);
	host_on_lost(b, b->line.connection);
}

void scene_heal(size_t store)
{
	scene.stores[store]->line.is_cut = false;
	scene_settle();
}

struct host *scene_replace(size_t store)
{
	struct host *old = scene.stores[store];

	scene_cut(store);
	fault_replace(&scene, old);
	scene_settle();
	return old;
}

void scene_find(struct host *old)
{
	old->line.is_cut = false;
	scene_settle();
}

int64_t scene_held(const struct host *b)
{
	struct balance here;

	account_balance(&b->t->accounts[0].account, 0, &here);
	return here.principal + here.bonus;
}

int64_t scene_books(size_t cell)
{
	const struct hq_account *a = &scene.hq->t->accounts[0];
	int64_t sum = 0;

	for (size_t i = 0; i < a->n_lots; i++) {
		if (a->lots[i] > 0) /* no points */
			sum += a->rows[i].cells[cell].principal + a->rows[i].cells[cell].bonus;
	}
	return sum;
}

int64_t scene_under_way(void)
{
	int64_t sum = 0;

	for (size_t i = 0; i < scene.hq->t->n_transits; i++)
		sum += scene.hq->t->transits[i].t.principal + scene.hq->t->transits[i].t.bonus;
	return sum;
}
