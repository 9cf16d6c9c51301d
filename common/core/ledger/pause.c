#include "common/core/ledger/pause.h"

#include "common/core/pricing/share.h"

static const Trib__V1__PausedPackage *find_package(const Trib__V1__MembershipFacts *f, int64_t lot)
{
	for (size_t i = 0; f != NULL && i < f->n_packages; i++) {
		if (f->packages[i]->lot == lot)
			return f->packages[i];
	}
	return NULL;
}

struct pauses pauses_of_package(const Trib__V1__MembershipFacts *f, int64_t lot)
{
	const Trib__V1__PausedPackage *p = find_package(f, lot);

	return p != NULL ? (struct pauses){ p->pauses, p->n_pauses } : (struct pauses){ 0 };
}

int32_t pauses_package_last_day(const Trib__V1__MembershipFacts *f, const struct slice *lot)
{
	const Trib__V1__PausedPackage *p = find_package(f, lot->lot);

	return p != NULL ? p->last_day : lot->item.last_day;
}

int64_t pauses_free_days(struct pauses p)
{
	int64_t n = 0;

	for (size_t i = 0; i < p.n; i++)
		n += p.list[i]->is_free ? p.list[i]->last_day - p.list[i]->first_day + 1 : 0;
	return n;
}

static int64_t days_within(const Trib__V1__Pause *p, int64_t first, int64_t last)
{
	return p->is_free ? 0 : most(least(last, p->last_day) - most(first, p->first_day) + 1, 0);
}

const Trib__V1__Pause *pauses_find(struct pauses p, int64_t first, int64_t last)
{
	for (size_t i = 0; i < p.n; i++) {
		if (days_within(p.list[i], first, last) > 0)
			return p.list[i];
	}
	return NULL;
}

int64_t pauses_count_others(struct pauses p, int64_t first, int64_t last)
{
	int64_t n = most(last - first + 1, 0);

	for (size_t i = 0; i < p.n; i++)
		n -= days_within(p.list[i], first, last);
	return n;
}

int64_t pauses_nth_other(struct pauses p, int64_t first, int64_t n)
{
	int64_t day = first + n - 1;

	for (size_t i = 0; i < p.n; i++) {
		if (days_within(p.list[i], first, day) > 0)
			day += days_within(p.list[i], first, INT32_MAX);
	}
	return day;
}

int32_t pauses_next_served(struct pauses p, int32_t day)
{
	return (int32_t)pauses_nth_other(p, day, 1);
}

bool pauses_are_sound(struct pauses p)
{
	int32_t before = 0;

	for (size_t i = 0; i < p.n; i++) {
		const Trib__V1__Pause *x = p.list[i];

		if (x->first_day <= (x->is_free ? 0 : before) || x->last_day < x->first_day ||
		    x->last_day == INT32_MAX || x->last_day - x->first_day >= PAUSE_MAX_DAYS)
			return false;
		before = x->is_free ? before : x->last_day;
	}
	return true;
}
