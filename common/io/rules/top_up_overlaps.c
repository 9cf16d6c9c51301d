#include "common/io/rules/top_up_overlaps.h"

#include <string.h>

#include "common/core/till/bonuses.h"

#define OVERLAPS_MAX 20
#define GROUP_MAX 16 /* rules that are computed together */
#define STEPS_MAX 12
#define COMPARED_MAX 65536 /* pairs of names */

static bool share_a_name(const char *const *a, size_t n_a, const char *const *b, size_t n_b)
{
	if (n_a == 0 || n_b == 0 || n_a * n_b > COMPARED_MAX)
		return true;
	for (size_t i = 0; i < n_a * n_b; i++)
		if (strcmp(a[i / n_b], b[i % n_b]) == 0)
			return true;
	return false;
}

static bool share_a_day(uint32_t a, uint32_t b)
{
	return a == 0 || b == 0 || (a & b) != 0;
}

/* Tiers are not compared, because a member can have several. */
bool top_up_rules_meet(const struct rule_file *f, size_t i, size_t k)
{
	static const enum rule_names lists[] = { NAMES_STORES, NAMES_REGIONS, NAMES_TENDERS };
	const Trib__V1__TopUpRule *x = f->set->top_ups[i], *y = f->set->top_ups[k];
	const struct rule_def *a = &f->top_up_defs[i], *b = &f->top_up_defs[k];

	if (a->starts_s >= b->ends_s || b->starts_s >= a->ends_s ||
	    !share_a_day(a->weekdays, b->weekdays) || !share_a_day(a->month_days, b->month_days) ||
	    a->birthday * b->birthday < 0 || a->first_purchase * b->first_purchase < 0)
		return false;
	for (size_t n = 0; n < sizeof(lists) / sizeof(lists[0]); n++) {
		const struct rule_list *in_a = &a->names[lists[n]], *in_b = &b->names[lists[n]];

		if (!share_a_name(in_a->names, in_a->n, in_b->names, in_b->n))
			return false;
	}
	return share_a_name((const char *const *)x->account_types, x->n_account_types,
			    (const char *const *)y->account_types, y->n_account_types);
}

/* A rule and those that it meets, in the file's order, as a rule set without conditions. */
struct group {
	Trib__V1__RuleSet set;
	Trib__V1__TopUpRule rules[GROUP_MAX], *list[GROUP_MAX];
};

static void group_init(struct group *g, const struct rule_file *f, size_t i, int64_t now_s)
{
	size_t n = 0;

	for (size_t k = 0; k < f->set->n_top_ups && n < GROUP_MAX; k++) {
		bool has_room = k >= i || n < GROUP_MAX - 1;

		if (!has_room || f->top_up_defs[k].ends_s <= now_s || !top_up_rules_meet(f, i, k))
			continue;
		g->rules[n] = *f->set->top_ups[k];
		g->rules[n].n_account_types = 0;
		g->list[n] = &g->rules[n];
		n++;
	}
	trib__v1__rule_set__init(&g->set);
	g->set.top_ups = g->list;
	g->set.n_top_ups = n;
}

/* What the group's other rules give a top-up. */
static int64_t bonus_without(const struct group *g, const char *id, Trib__V1__TopUp body)
{
	_Alignas(16) uint8_t memory[GROUP_MAX * 256];
	Trib__V1__TopUpRule *others[GROUP_MAX];
	Trib__V1__RuleSet set = g->set;
	struct bonuses sum;
	struct arena a;

	set.top_ups = others;
	set.n_top_ups = 0;
	for (size_t i = 0; i < g->set.n_top_ups; i++) {
		if (g->list[i]->id != id)
			others[set.n_top_ups++] = g->list[i];
	}
	arena_init(&a, memory, sizeof(memory));
	body.n_gives = 0;
	return bonuses_collect(&(struct till_context){ .rules = &set }, &a, &body, &sum) < 0 ?
		       0 :
		       sum.bonus;
}

static json_t *steps_json(const struct group *g, const char *id)
{
	static char type[] = "default";
	const struct till_context t = { .rules = &g->set };
	Trib__V1__TopUp body = TRIB__V1__TOP_UP__INIT;
	json_t *steps = json_array();

	body.account_type = type;
	while (json_array_size(steps) < STEPS_MAX && steps != NULL &&
	       (body.paid = bonuses_next_step(&t, &body)) > 0) {
		_Alignas(16) uint8_t memory[GROUP_MAX * 256];
		json_t *rules;
		struct bonuses sum;
		struct arena a;

		arena_init(&a, memory, sizeof(memory));
		body.n_gives = 0;
		if (bonuses_collect(&t, &a, &body, &sum) < 0)
			break;
		rules = json_array();
		for (size_t i = 0; i < body.n_gives; i++)
			(void)json_array_append_new(rules, json_string(body.gives[i]->rule));
		(void)json_array_append_new(
			steps, json_pack("{s:I, s:I, s:I, s:I, s:o}", "paid", (json_int_t)body.paid,
					 "bonus", (json_int_t)sum.bonus, "bonus_without",
					 (json_int_t)bonus_without(g, id, body), "points",
					 (json_int_t)sum.points, "rules", rules));
	}
	return steps;
}

json_t *top_up_overlaps_json(const struct rule_file *f, int64_t now_s)
{
	json_t *all = json_array();
	struct group g;

	for (size_t i = f->set->n_top_ups; i-- > 0 && json_array_size(all) < OVERLAPS_MAX;) {
		const Trib__V1__TopUpRule *rule = f->set->top_ups[i];
		json_t *others;

		if (f->top_up_defs[i].ends_s <= now_s)
			continue;
		group_init(&g, f, i, now_s);
		if (g.set.n_top_ups < 2)
			continue;
		others = json_array();
		for (size_t k = 0; k < g.set.n_top_ups; k++)
			if (g.rules[k].id != rule->id)
				(void)json_array_append_new(others, json_string(g.rules[k].id));
		(void)json_array_insert_new(all, 0,
					    json_pack("{s:s, s:o, s:o}", "rule", rule->id, "meets",
						      others, "steps", steps_json(&g, rule->id)));
	}
	return all;
}
