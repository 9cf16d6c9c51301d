#include "common/io/membership_json.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ids.h"
#include "common/core/ledger/tier_status.h"
#include "common/io/date.h"
#include "common/io/xalloc.h"

static json_t *day_json(int32_t day)
{
	char text[DATE_TEXT_BYTES];

	date_format(day, text);
	return json_string(text);
}

static const char *name_of(const Trib__V1__RuleSet *rules, const char *plan)
{
	for (size_t i = 0; rules != NULL && i < rules->n_memberships; i++) {
		if (strcmp(rules->memberships[i]->id, plan) == 0)
			return rules->memberships[i]->name;
	}
	return plan;
}

static const char *name_of_tier(const Trib__V1__RuleSet *rules, const char *tier)
{
	size_t rank = tier_rank(rules, tier);

	return rank > 0 && rules->tiers[rank - 1]->display_name != NULL ?
		       rules->tiers[rank - 1]->display_name :
		       tier;
}

static json_t *sold_json(const Trib__V1__MembershipFact *m, const Trib__V1__RuleSet *rules,
			 int32_t today)
{
	int64_t refund = membership_refund(m, today);
	const char *tier_name = name_of_tier(rules, m->membership->tier);
	bool is_imported = m->node == 0;
	int32_t back = pauses_next_served(pauses_of_period(m), today);
	bool is_paused = back > today && m->begins <= today && today <= m->ends;
	char txn[TXN_TEXT_BYTES];

	txn_format(m->store, m->incarnation, m->seq, txn);
	return json_pack("{s:s, s:s, s:s, s:s, s:s, s:o, s:o, s:I, s:I, s:o*, s:o*, s:o*}",
			 "membership", m->membership->plan, "name",
			 is_imported ? tier_name : name_of(rules, m->membership->plan), "tier",
			 m->membership->tier, "tier_name", tier_name,
			 is_imported ? "import_txn" : "txn", txn, "first_day",
			 day_json(membership_first_day(m)), "last_day", day_json(m->ends), "refund",
			 (json_int_t)refund, "points_clawed_back",
			 (json_int_t)membership_points_back(m, refund), "saved",
			 m->saved > 0 ? json_integer(m->saved) : NULL, "paused_until",
			 is_paused ? day_json(back - 1) : NULL, "transferred",
			 m->transfer_no != 0 ? json_true() : NULL);
}

static void add_tier(json_t *paid_until, const Trib__V1__MembershipFacts *f, const char *tier,
		     int32_t today)
{
	if (json_object_get(paid_until, tier) == NULL &&
	    json_object_set_new(paid_until, tier,
				day_json(memberships_paid_until(f, tier, today))) != 0)
		abort();
}

static const char *first_day_of(const json_t *pause)
{
	return json_string_value(json_object_get(pause, "first_day"));
}

static bool has_same(const json_t *x, const json_t *y, const char *field)
{
	return json_equal(json_object_get(x, field), json_object_get(y, field)) != 0;
}

/* The list's item for this pause, which is added if necessary. The list is in order. Equal extensions add up, so each
 * has its own item, which "no" identifies until the list is complete. */
static json_t *list_pause(json_t *list, const Trib__V1__Pause *x)
{
	json_t *o = xcheck(json_pack("{s:o, s:o, s:i, s:b, s:[], s:[], s:I}", "first_day",
				     day_json(x->first_day), "last_day", day_json(x->last_day),
				     "days", x->last_day - x->first_day + 1, "free", x->is_free,
				     "tiers", "lots", "no", (json_int_t)(x->is_free ? x->no : 0)));
	size_t at = 0;

	for (size_t i = 0; i < json_array_size(list); i++) {
		json_t *other = json_array_get(list, i);

		if (has_same(o, other, "first_day") && has_same(o, other, "days") &&
		    has_same(o, other, "no")) {
			json_decref(o);
			return other;
		}
		at += strcmp(first_day_of(other), first_day_of(o)) <= 0;
	}
	if (json_array_insert_new(list, at, o) != 0)
		abort();
	return o;
}

static void add_once(json_t *texts, const char *text)
{
	for (size_t i = 0; i < json_array_size(texts); i++) {
		if (strcmp(json_string_value(json_array_get(texts, i)), text) == 0)
			return;
	}
	if (json_array_append_new(texts, json_string(text)) != 0)
		abort();
}

/* List the pauses that have a day from `first` to `last`, with `id` in their `field`. */
static void add_pauses(json_t *list, struct pauses p, int32_t first, int32_t last,
		       const char *field, const char *id)
{
	for (size_t i = 0; i < p.n && first <= last; i++) {
		if (p.list[i]->last_day >= first && p.list[i]->first_day <= last)
			add_once(json_object_get(list_pause(list, p.list[i]), field), id);
	}
}

static void set_pauses(json_t *all, const Trib__V1__MembershipFacts *f, int32_t today)
{
	json_t *list = xcheck(json_array());

	for (size_t i = 0; i < f->n_sold; i++) {
		if (membership_has_days(f->sold[i]) && !f->sold[i]->has_given_on &&
		    !(f->sold[i]->has_days_used && f->sold[i]->ends <= today))
			add_pauses(list, pauses_of_period(f->sold[i]), today, f->sold[i]->ends,
				   "tiers", f->sold[i]->membership->tier);
	}
	for (size_t i = 0; i < f->n_packages; i++) {
		char lot[24];

		snprintf(lot, sizeof(lot), "%lld", (long long)f->packages[i]->lot);
		add_pauses(list, pauses_of_package(f, f->packages[i]->lot), today,
			   f->packages[i]->last_day, "lots", lot);
	}
	for (size_t i = 0; i < json_array_size(list); i++)
		(void)json_object_del(json_array_get(list, i), "no");
	if (json_array_size(list) > 0 && json_object_set(all, "pauses", list) != 0)
		abort();
	json_decref(list);
}

json_t *memberships_json(const Trib__V1__MembershipFacts *f, const Trib__V1__RuleSet *rules,
			 int32_t today)
{
	json_t *list = json_array(), *paid_until = json_object();
	json_t *all =
		xcheck(json_pack("{s:o, s:o}", "memberships", list, "paid_until", paid_until));

	for (size_t i = 0; i < f->n_sold; i++) {
		bool is_listed = memberships_is_listed(f, i, today);

		/* Of a cancelled period, more is due if discounted goods have come back since. */
		if (!is_listed &&
		    (f->sold[i]->saved_at_refund == 0 || membership_refund(f->sold[i], today) == 0))
			continue;
		if (json_array_size(list) < MEMBERSHIPS_LISTED &&
		    json_array_append_new(list, sold_json(f->sold[i], rules, today)) != 0)
			abort();
		if (is_listed)
			add_tier(paid_until, f, f->sold[i]->membership->tier, today);
	}
	for (size_t i = 0; i < f->n_awards; i++)
		add_tier(paid_until, f, f->awards[i]->tier, today);
	set_pauses(all, f, today);
	return all;
}
