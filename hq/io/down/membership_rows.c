#include "hq/io/down/membership_rows.h"

#include <jansson.h>

#define SOLD_MAX 1024 /* as in trib.memberships_of() */

static struct {
	json_t *root; /* owned; has the texts */
	Trib__V1__MembershipFacts facts;
	Trib__V1__MembershipFact *sold_list[SOLD_MAX], sold[SOLD_MAX];
	Trib__V1__Membership memberships[SOLD_MAX];
	int owners[SOLD_MAX]; /* the account of each of `sold`, as a position among the kin */
	Trib__V1__AwardFact *award_list[MEMBERSHIPS_LISTED], awards[MEMBERSHIPS_LISTED];
} last;

static bool read_sold(json_t *row, Trib__V1__MembershipFact *f, Trib__V1__Membership *m,
		      int *ret_owner)
{
	json_int_t incarnation, seq, paid, num, den, refunded;

	trib__v1__membership_fact__init(f);
	trib__v1__membership__init(m);
	if (json_unpack(row, "[i, s, I, I, s, s, i, i, b, I, I, I, I, i, i, i, i, i, b, i]",
			&f->node, &f->store, &incarnation, &seq, &m->plan, &m->tier, &m->first_day,
			&m->last_day, &m->gives_tier, &paid, &num, &den, &refunded, &f->ended_on,
			&f->sold_on, &f->days_used, &m->not_before, &m->ordinal,
			&f->forbids_top_ups, ret_owner) != 0)
		return false;
	f->incarnation = (uint32_t)incarnation;
	f->seq = (uint64_t)seq;
	f->has_days_used = f->days_used >= 0;
	m->has_not_before = m->not_before != 0;
	m->has_ordinal = m->ordinal != 0;
	f->has_forbids_top_ups = f->forbids_top_ups;
	f->membership = m;
	f->paid = paid;
	f->rate_num = num;
	f->rate_den = den;
	f->refunded = refunded;
	return true;
}

/* Prepare the periods that `owner` has for its merge on `day`, after which they belong to `stays`. */
static void merge_periods(int owner, int stays, int32_t day)
{
	Trib__V1__MembershipFacts own = TRIB__V1__MEMBERSHIP_FACTS__INIT;
	Trib__V1__MembershipFact *list[SOLD_MAX];

	own.sold = list;
	for (size_t i = 0; i < last.facts.n_sold; i++) {
		int *its_owner = &last.owners[last.sold_list[i] - last.sold];

		if (*its_owner == owner) {
			list[own.n_sold++] = last.sold_list[i];
			*its_owner = stays;
		}
	}
	memberships_prepare_merge(&own, day);
}

static void replay_merges(const json_t *merges)
{
	for (size_t i = 0; i < json_array_size(merges); i++) {
		int gone, stays, day;

		if (json_unpack(json_array_get(merges, i), "[i, i, i]", &gone, &stays, &day) != 0)
			continue;
		merge_periods(stays, stays, day);
		merge_periods(gone, stays, day);
	}
}

Trib__V1__MembershipFacts *membership_rows_read(const char *text)
{
	Trib__V1__MembershipFacts *f = &last.facts;
	json_t *sold, *awards;

	json_decref(last.root);
	last.root = text[0] != '\0' ? json_loads(text, 0, NULL) : NULL;
	sold = json_object_get(last.root, "sold");
	awards = json_object_get(last.root, "awards");
	trib__v1__membership_facts__init(f);
	f->sold = last.sold_list;
	f->awards = last.award_list;
	for (size_t i = 0; i < json_array_size(sold) && i < SOLD_MAX; i++) {
		if (read_sold(json_array_get(sold, i), &last.sold[i], &last.memberships[i],
			      &last.owners[i]))
			f->sold[f->n_sold++] = &last.sold[i];
	}
	for (size_t i = 0; i < json_array_size(awards) && i < MEMBERSHIPS_LISTED; i++) {
		Trib__V1__AwardFact *a = &last.awards[i];

		trib__v1__award_fact__init(a);
		if (json_unpack(json_array_get(awards, i), "[s, i]", &a->tier, &a->until) == 0)
			f->awards[f->n_awards++] = a;
	}
	replay_merges(json_object_get(last.root, "merges"));
	memberships_queue(f);
	return f;
}

void membership_rows_write(const Trib__V1__MembershipFacts *f, int32_t today,
			   struct sqltext *numbers)
{
	for (size_t i = 0; i < f->n_sold; i++) {
		const Trib__V1__MembershipFact *m = f->sold[i];
		const char *tier = m->membership->tier;
		bool is_last = m == memberships_last(f, tier);

		sqltext_item_int(numbers, m->node);
		sqltext_item_int(numbers, m->incarnation);
		sqltext_item_int(numbers, (int64_t)m->seq);
		sqltext_item_int(numbers, m->begins);
		sqltext_item_int(numbers, m->ends);
		sqltext_item_int(numbers, is_last);
		sqltext_item_int(numbers, is_last ? memberships_paid_until(f, tier, today) :
						    MEMBERSHIP_NO_DAY);
		sqltext_item_int(numbers, m->days_before_merge);
		sqltext_item_int(numbers, m->days_paused);
	}
}
