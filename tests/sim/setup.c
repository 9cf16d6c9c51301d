#include "tests/sim/setup.h"

#include <stdio.h>
#include <string.h>

#include "common/core/money.h"
#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/store/host.h"
#include "tests/sim/tills.h"

const uint8_t setup_account_key[ACCOUNT_KEY_BYTES] = "a simulated chain's own account";

void setup_store_code(size_t i, char ret[STORE_CODE_MAX])
{
	snprintf(ret, STORE_CODE_MAX, "%04u", (unsigned)(101 + i));
}

static char *text(struct world *w, const char *s)
{
	return heap_copy(&w->heap, s, strlen(s) + 1);
}

static Trib__V1__PointsRule *points_rule(struct world *w)
{
	Trib__V1__PointsRule *r = heap_alloc(&w->heap, sizeof(*r));

	trib__v1__points_rule__init(r);
	r->id = text(w, "points");
	r->points = 1;
	r->per = w->how.is_scene ? 100 : prng_between(&w->prng, 10, 100);
	return r;
}

/* Random bonuses, so that the ratio of bonus to principal is rarely a simple fraction. */
static Trib__V1__TopUpRule *top_up_rule(struct world *w)
{
	Trib__V1__TopUpRule *r = heap_alloc(&w->heap, sizeof(*r));
	Trib__V1__LadderStep *s = heap_alloc(&w->heap, sizeof(*s));

	trib__v1__top_up_rule__init(r);
	trib__v1__ladder_step__init(s);
	s->paid = prng_between(&w->prng, 1, 700);
	s->bonus = prng_between(&w->prng, 0, 300);
	s->points = prng_between(&w->prng, 0, 50);
	r->id = text(w, "gift");
	r->repeat = r->has_repeat = 1;
	r->has_expires_days = prng_chance(&w->prng, 200);
	r->expires_days = (int32_t)prng_between(&w->prng, 1, 3);
	r->steps = heap_copy(&w->heap, &s, sizeof(Trib__V1__LadderStep *));
	r->n_steps = 1;
	return r;
}

static Trib__V1__AccountType *account_type(struct world *w)
{
	static const int64_t keeps[] = { 0, 300, 2000, 100000 };
	Trib__V1__AccountType *t = heap_alloc(&w->heap, sizeof(*t));
	bool is_refusing = prng_chance(&w->prng, 300);

	trib__v1__account_type__init(t);
	t->name = text(w, "default");
	t->consumption = (Trib__V1__Consumption)prng_between(&w->prng, 1, 3);
	t->clawback = is_refusing ? TRIB__V1__CLAWBACK__CLAWBACK_REFUSE :
				    TRIB__V1__CLAWBACK__CLAWBACK_DEBT;
	t->offline_keep = keeps[prng_between(&w->prng, 0, 3)];
	t->offline_keep_away = prng_chance(&w->prng, 250) ? 200 : 0;
	t->idle_days = 1;
	t->has_top_up_max = t->has_balance_max = 1;
	t->top_up_max = AMOUNT_MAX;
	t->balance_max = prng_chance(&w->prng, 200) ? 20000 : AMOUNT_MAX;
	if (w->how.is_scene) {
		t->consumption = TRIB__V1__CONSUMPTION__CONSUME_PRO_RATA;
		t->offline_keep = w->how.offline_keep;
		t->offline_keep_away = 0;
	}
	return t;
}

static void make_rules(struct world *w)
{
	Trib__V1__RuleSet *r = heap_alloc(&w->heap, sizeof(*r));
	Trib__V1__PointsRule *points = points_rule(w);
	Trib__V1__TopUpRule *bonus = top_up_rule(w);
	Trib__V1__AccountType *type = account_type(w);

	trib__v1__rule_set__init(r);
	r->version = 1;
	r->points = heap_copy(&w->heap, &points, sizeof(Trib__V1__PointsRule *));
	r->top_ups = heap_copy(&w->heap, &bonus, sizeof(Trib__V1__TopUpRule *));
	r->account_types = heap_copy(&w->heap, &type, sizeof(Trib__V1__AccountType *));
	r->n_top_ups = w->how.is_scene ? 0 : 1;
	r->n_points = r->n_account_types = 1;
	w->rules = r;
}

static void make_members(struct world *w)
{
	w->n_members = w->how.is_scene ? 1 : (size_t)prng_between(&w->prng, 1, WORLD_MAX_ACCOUNTS);
	for (size_t i = 0; i < w->n_members; i++) {
		struct member *m = &w->members[i];

		snprintf(m->card_no, sizeof(m->card_no), "%u", (unsigned)(6001 + i));
		account_id(setup_account_key, m->card_no, strlen(m->card_no), m->id);
	}
}

static void make_weather(struct world *w)
{
	static const unsigned rates[] = { 0, 0, 5, 20 };

	w->net.delay_ms = w->how.is_scene ? 10 : prng_between(&w->prng, 1, 30);
	if (w->how.is_scene)
		return;
	w->net.jitter_ms = prng_between(&w->prng, 0, 40);
	w->net.lost = rates[prng_between(&w->prng, 0, 3)];
	w->net.doubled = rates[prng_between(&w->prng, 0, 3)];
	w->net.overtaking = rates[prng_between(&w->prng, 0, 3)];
}

void setup_chain(struct world *w)
{
	make_rules(w);
	make_members(w);
	make_weather(w);
	fault_begin(w);
	w->n_stores = w->how.n_stores != 0 ? w->how.n_stores :
					     (size_t)prng_between(&w->prng, 2, WORLD_MAX_STORES);
	oracle_create(w);
	hq_create(w);
	for (size_t i = 0; i < w->n_stores; i++)
		w->stores[i] = host_create(w, i, 1);
	tills_create(w);
}
