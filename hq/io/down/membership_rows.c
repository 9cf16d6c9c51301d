#include "hq/io/down/membership_rows.h"

#include <jansson.h>

#include "common/core/ledger/items.h"

#define SOLD_MAX 1024 /* as in trib.memberships_of() */
#define PAUSES_MAX 8192 /* counted once for each period and package that they apply to */

static struct {
	json_t *root; /* owned; has the texts */
	Trib__V1__MembershipFacts facts;
	Trib__V1__MembershipFact *sold_list[SOLD_MAX], sold[SOLD_MAX];
	Trib__V1__Membership memberships[SOLD_MAX];
	int owners[SOLD_MAX]; /* the account of each of `sold`, as a position among the kin */
	Trib__V1__AwardFact *award_list[MEMBERSHIPS_LISTED], awards[MEMBERSHIPS_LISTED];
	Trib__V1__PausedPackage *package_list[ITEMS_LISTED], packages[ITEMS_LISTED];
	Trib__V1__Pause *pause_list[PAUSES_MAX], pauses[PAUSES_MAX];
	size_t n_pauses;
} last;

/* Whether the array, which has n numbers for each key, has this key. */
static bool has_key(const json_t *keys, const int64_t *key, size_t n)
{
	for (size_t at = 0; at + n <= json_array_size(keys); at += n) {
		size_t i = 0;

		while (i < n && json_integer_value(json_array_get(keys, at + i)) == key[i])
			i++;
		if (i == n)
			return true;
	}
	return false;
}

/* List the pauses of the period with these four numbers, or of the package with this one. A pause that
 * has come back after a restore may overlap with a newer one, and the later of them is then cut (EN11). */
static size_t read_pauses(const int64_t *key, size_t n, Trib__V1__Pause ***ret_list)
{
	const json_t *rows = json_object_get(last.root, "pauses");
	size_t first = last.n_pauses;
	int32_t before = 0;

	for (size_t i = 0; i < json_array_size(rows) && last.n_pauses < PAUSES_MAX; i++) {
		Trib__V1__Pause *p = &last.pauses[last.n_pauses];
		json_t *periods, *lots;
		json_int_t no;

		trib__v1__pause__init(p);
		if (json_unpack(json_array_get(rows, i), "[I, i, i, b, o, o]", &no, &p->first_day,
				&p->last_day, &p->is_free, &periods, &lots) != 0 ||
		    !has_key(n == 1 ? lots : periods, key, n))
			continue;
		p->no = no;
		if (!p->is_free && p->first_day <= before)
			p->first_day = before + 1;
		if (!pauses_are_sound((struct pauses){ &p, 1 }))
			continue;
		last.pause_list[last.n_pauses++] = p;
		before = p->is_free ? before : p->last_day;
	}
	*ret_list = &last.pause_list[first];
	return last.n_pauses - first;
}

static void read_packages(const json_t *rows, Trib__V1__MembershipFacts *f)
{
	f->packages = last.package_list;
	for (size_t i = 0; i < json_array_size(rows) && i < ITEMS_LISTED; i++) {
		Trib__V1__PausedPackage *p = &last.packages[i];
		json_int_t lot;

		trib__v1__paused_package__init(p);
		if (json_unpack(json_array_get(rows, i), "[I, i]", &lot, &p->last_day) != 0)
			continue;
		p->lot = lot;
		p->n_pauses = read_pauses(&p->lot, 1, &p->pauses);
		f->packages[f->n_packages++] = p;
	}
}

static bool read_sold(json_t *row, Trib__V1__MembershipFact *f, Trib__V1__Membership *m,
		      int *ret_owner)
{
	json_int_t incarnation, seq, paid, num, den, refunded, transfer_no, saved, saved_at_refund;

	trib__v1__membership_fact__init(f);
	trib__v1__membership__init(m);
	if (json_unpack(
		    row,
		    "[i, s, I, I, s, s, i, i, b, I, I, I, I, i, i, i, i, i, b, i, I, i, i, i, I, I]",
		    &f->node, &f->store, &incarnation, &seq, &m->plan, &m->tier, &m->first_day,
		    &m->last_day, &m->gives_tier, &paid, &num, &den, &refunded, &f->ended_on,
		    &f->sold_on, &f->days_used, &m->not_before, &m->ordinal, &f->forbids_top_ups,
		    ret_owner, &transfer_no, &f->days_when_received, &f->given_on,
		    &f->days_when_given, &saved, &saved_at_refund) != 0)
		return false;
	f->incarnation = (uint32_t)incarnation;
	f->seq = (uint64_t)seq;
	f->transfer_no = transfer_no;
	f->has_transfer_no = f->has_days_when_received = transfer_no != 0;
	f->has_given_on = f->has_days_when_given = f->given_on != 0;
	f->has_days_used = f->days_used >= 0 &&
			   !f->has_given_on; /* a refund ends only the last holder's */
	m->has_not_before = m->not_before != 0;
	m->has_ordinal = m->ordinal != 0;
	f->has_forbids_top_ups = f->forbids_top_ups;
	f->membership = m;
	f->paid = paid;
	f->rate_num = num;
	f->rate_den = den;
	f->refunded = f->has_given_on ? 0 : refunded;
	f->saved = f->has_given_on ? 0 : saved;
	f->has_saved = f->saved != 0;
	f->saved_at_refund = f->has_days_used ? saved_at_refund : 0;
	f->has_saved_at_refund = f->saved_at_refund != 0;
	f->n_pauses = read_pauses((const int64_t[]){ f->node, incarnation, seq, transfer_no }, 4,
				  &f->pauses);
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
	last.n_pauses = 0;
	read_packages(json_object_get(last.root, "packages"), f);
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
		int32_t until = is_last ? memberships_paid_until(f, tier, today) :
					  MEMBERSHIP_NO_DAY;
		struct day_range days = { m->begins, m->begins - 1 };

		(void)membership_next_paid_days(m, days.last,
						&days); /* else the range stays empty */
		do {
			sqltext_item_int(numbers, m->node);
			sqltext_item_int(numbers, m->incarnation);
			sqltext_item_int(numbers, (int64_t)m->seq);
			sqltext_item_int(numbers, membership_first_day(m));
			sqltext_item_int(numbers, m->ends);
			sqltext_item_int(numbers, is_last);
			sqltext_item_int(numbers, until);
			sqltext_item_int(numbers, m->transfer_no);
			sqltext_item_int(numbers, days.first);
			sqltext_item_int(numbers, days.last);
		} while (membership_next_paid_days(m, days.last, &days));
	}
}
