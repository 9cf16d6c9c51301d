#include "tests/sim/setup.h"

#include <stdio.h>
#include <string.h>

#include "common/core/money.h"
#include "common/core/pricing/pricing.h"
#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/store/host.h"
#include "tests/sim/tills.h"

/* Of each CYCLE seeds, WITH_ITEMS have items. The others keep
 * money busy enough for its rare cases. CYCLE shares no divisor with the cycles of fault_begin(). */
#define CYCLE 7
#define WITH_ITEMS 4
#define N_PACKAGES 2

const uint8_t setup_account_key[ACCOUNT_KEY_BYTES] = "a simulated chain's own account";
const char *const setup_coupons[WORLD_COUPON_RULES] = { "ten", "extra" };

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
	r->id = text(w, "plus");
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
	t->idle_days = 0; /* an account is idle on the next day */
	t->has_anonymous_max = t->has_top_up_max = t->has_balance_max = 1;
	t->anonymous_max = t->top_up_max = AMOUNT_MAX;
	t->balance_max = prng_chance(&w->prng, 200) ? 20000 : AMOUNT_MAX;
	if (w->how.is_scene) {
		t->consumption = TRIB__V1__CONSUMPTION__CONSUME_PRO_RATA;
		t->offline_keep = w->how.offline_keep;
		t->offline_keep_away = 0;
	}
	return t;
}

/* Few uses, so that they often run out. The price seldom divides by them. */
static Trib__V1__Package *package(struct world *w, const char *id)
{
	Trib__V1__Package *p = heap_alloc(&w->heap, sizeof(*p));

	trib__v1__package__init(p);
	p->id = p->name = text(w, id);
	if (w->how.is_scene) {
		p->uses = 3;
		p->list = 800;
		p->price = p->min_price = 2000;
		return p;
	}
	p->uses = prng_between(&w->prng, 1, 12);
	p->list = prng_between(&w->prng, 2, 900);
	p->price = prng_between(&w->prng, p->uses * p->list / 2, p->uses * p->list);
	p->min_price = prng_between(&w->prng, 1, p->price);
	p->has_valid_days = prng_chance(&w->prng, 600);
	p->valid_days = (int32_t)prng_between(&w->prng, 1, 2);
	return p;
}

static void add_packages(struct world *w, Trib__V1__RuleSet *r)
{
	static const char *const ids[N_PACKAGES] = { "massage", "wash" };

	r->packages = heap_room(&w->heap, N_PACKAGES * sizeof(Trib__V1__Package *));
	for (size_t i = 0; i < N_PACKAGES; i++)
		r->packages[r->n_packages++] = package(w, ids[i]);
}

static struct rule_def rule_of(const char *id, enum rule_kind kind)
{
	return (struct rule_def){ .id = id, .kind = kind, .ends_s = PRICING_ALWAYS };
}

/* Some sales are too small for its discount, and in some chains a sale may cost nothing with it. */
static struct rule_def coupon_rule_of(struct world *w, size_t i)
{
	struct rule_def def = rule_of(setup_coupons[i], RULE_PROMOTION);
	struct rule_issue *issue = heap_alloc(&w->heap, sizeof(*issue));
	struct rule_step *step = heap_alloc(&w->heap, sizeof(*step));

	step->min = w->how.is_scene ? 500 : prng_between(&w->prng, 1, 200);
	step->value = w->how.is_scene ? 100 : prng_between(&w->prng, 1, 100);
	issue->days = w->how.is_scene ? 0 : (int32_t)prng_between(&w->prng, 0, 2);
	def.type = RULE_FIXED;
	def.group = GROUP_COUPON;
	def.stacks = i > 0;
	def.steps = step;
	def.n_steps = 1;
	def.issue = issue;
	return def;
}

/* Compile the rules, in the order of rule_file_book(). */
static const struct rule_book *make_book(struct world *w, const Trib__V1__RuleSet *r)
{
	struct rule_def defs[2 + WORLD_COUPON_RULES + N_PACKAGES];
	size_t n = 1;

	defs[0] = rule_of(r->points[0]->id, RULE_RATE);
	defs[0].num = r->points[0]->points;
	defs[0].den = r->points[0]->per;
	for (size_t i = 0; i < WORLD_COUPON_RULES; i++)
		defs[n++] = coupon_rule_of(w, i);
	for (size_t i = 0; i < r->n_top_ups; i++)
		defs[n++] = rule_of(r->top_ups[i]->id, RULE_TOP_UP);
	for (size_t i = 0; i < r->n_packages; i++)
		defs[n++] = rule_of(r->packages[i]->id, RULE_TOP_UP);
	return rule_book_build(defs, n, r->version, heap_alloc(&w->heap, rule_book_bytes(defs, n)));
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
	if (w->how.seed % CYCLE == 0 || w->how.seed % CYCLE > WITH_ITEMS)
		return;
	add_packages(w, r);
	w->book = make_book(w, r);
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
	w->refill_quota = !w->how.is_scene && prng_chance(&w->prng, 200) ? 3000 : HELD_MAX;
	w->n_stores = w->how.n_stores != 0 ? w->how.n_stores :
					     (size_t)prng_between(&w->prng, 2, WORLD_MAX_STORES);
	oracle_create(w);
	hq_create(w);
	for (size_t i = 0; i < w->n_stores; i++)
		w->stores[i] = host_create(w, i, 1);
	tills_create(w);
}
