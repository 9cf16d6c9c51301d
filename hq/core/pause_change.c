#include "hq/core/pause_change.h"

#include <string.h>

#include "common/core/pricing/share.h"
#include "common/core/till/included.h"

/* An unfinished period or package. */
struct target {
	const Trib__V1__MembershipFact *period; /* NULL: a package */
	int64_t lot;
	int32_t begins, ends;
	struct pauses pauses;
};

/* The next one, also if the request does not mean it. *at is 0 at first. */
static bool next_unfinished(const struct pause_case *c, size_t *at, struct target *ret)
{
	const Trib__V1__MembershipFacts *f = c->facts;

	while (*at < f->n_sold) {
		const Trib__V1__MembershipFact *m = f->sold[(*at)++];

		*ret = (struct target){ m, 0, m->begins, m->ends, pauses_of_period(m) };
		/* A refund leaves its own day, which a pause must not move. */
		if (membership_has_days(m) && !m->has_given_on && m->ends >= c->today &&
		    !(m->has_days_used && m->ends <= m->ended_on))
			return true;
	}
	while (*at < f->n_sold + f->n_packages) {
		const Trib__V1__PausedPackage *p = f->packages[(*at)++ - f->n_sold];

		*ret = (struct target){ NULL, p->lot, 0, p->last_day, { p->pauses, p->n_pauses } };
		if (p->last_day >= c->today)
			return true;
	}
	return false;
}

static bool is_meant(const Trib__V1__PauseRequest *r, const struct target *t)
{
	if (r->tier == NULL && r->lot == 0)
		return true;
	if (t->period == NULL)
		return t->lot == r->lot;
	return r->tier != NULL && strcmp(t->period->membership->tier, r->tier) == 0;
}

static bool next_target(const struct pause_case *c, size_t *at, struct target *ret)
{
	while (next_unfinished(c, at, ret)) {
		if (is_meant(c->request, ret))
			return true;
	}
	return false;
}

static const Trib__V1__Pause *find_overlap(const struct pause_case *c, int64_t first, int64_t days)
{
	const Trib__V1__Pause *found = NULL;
	struct target t;

	for (size_t at = 0; found == NULL && next_target(c, &at, &t);)
		found = pauses_find(t.pauses, first, first + days - 1);
	return found;
}

static bool is_extension(const struct pause_case *c)
{
	return c->action == TRIB__V1__CARD_ACTION__CARD_EXTEND;
}

/* Free days follow the last period of a tier that is not refunded. `at` is the position after m. */
static bool gets_free_days(const struct pause_case *c, const Trib__V1__MembershipFact *m, size_t at)
{
	struct target t;

	while (next_target(c, &at, &t) && t.period != NULL) {
		if (!t.period->has_days_used &&
		    strcmp(t.period->membership->tier, m->membership->tier) == 0)
			return false;
	}
	return !m->has_days_used;
}

static bool moves_anything(const struct pause_case *c, int64_t first, int64_t days)
{
	struct target t;

	for (size_t at = 0; next_target(c, &at, &t);) {
		if (is_extension(c) ? t.period == NULL || !t.period->has_days_used :
				      t.begins < first + days && first <= t.ends)
			return first + days <= MEMBERSHIP_LAST_DAY;
	}
	return false;
}

/* Whether the entry is a sale with an included piece of this tier that has not come back. */
static bool uses_tier(const struct pause_case *c, const Trib__V1__Entry *e, const char *tier)
{
	if (e->body_case != TRIB__V1__ENTRY__BODY_SALE)
		return false;
	for (size_t i = 0; i < e->sale->n_lines; i++) {
		const Trib__V1__Included *x = e->sale->lines[i]->included;
		const Trib__V1__MembershipPlan *plan =
			x != NULL ? included_plan(c->rules, x->plan, tier) : NULL;

		if (plan != NULL && strcmp(plan->tier, tier) == 0 &&
		    included_kept(e->sale, i, included_returned(e, c->entries, c->n_entries)) > 0)
			return true;
	}
	return false;
}

/* A pause from today would then give a used day back. */
static bool is_used_today(const struct pause_case *c)
{
	struct target t;

	for (size_t at = 0; next_target(c, &at, &t) && t.period != NULL;) {
		if (!membership_holds_on(t.period, c->today))
			continue;
		for (size_t i = 0; i < c->n_entries; i++) {
			if (uses_tier(c, c->entries[i], t.period->membership->tier))
				return true;
		}
	}
	return false;
}

static bool fits_in_facts(const struct pause_case *c)
{
	struct target t;
	size_t n = 0;

	for (size_t at = 0; next_unfinished(c, &at, &t);)
		n += t.pauses.n + is_meant(c->request, &t);
	return n <= PAUSES_IN_FACTS;
}

/* Also those that end before the pause are named, because an earlier pause may still move them. */
static void name_targets(const struct pause_case *c, Trib__V1__PauseChange *m)
{
	struct target t;

	for (size_t at = 0; next_target(c, &at, &t);) {
		if (t.period == NULL) {
			m->lots[m->n_lots++] = t.lot;
			continue;
		}
		if (is_extension(c) && !gets_free_days(c, t.period, at))
			continue;
		m->periods[m->n_periods++] = t.period->node;
		m->periods[m->n_periods++] = t.period->incarnation;
		m->periods[m->n_periods++] = (int64_t)t.period->seq;
		m->periods[m->n_periods++] = t.period->transfer_no;
	}
}

static enum card_outcome decide_pause(const struct pause_case *c, Trib__V1__PauseChange *m)
{
	const Trib__V1__PauseRequest *r = c->request;
	int64_t first = r->first_day != 0 && !is_extension(c) ? r->first_day : c->today;
	int64_t days = r->days != 0 ? r->days : r->last_day - first + 1;

	if ((r->days != 0) == (r->last_day != 0))
		return CARD_PAUSE_NO_END;
	if (first < c->today || (first == c->today && !is_extension(c) && is_used_today(c)))
		return CARD_PAUSE_BACKDATED;
	if (days < 1 || days > PAUSE_MAX_DAYS)
		return CARD_PAUSE_LENGTH;
	if (!moves_anything(c, first, days))
		return CARD_NOTHING_TO_PAUSE;
	if (!is_extension(c) && find_overlap(c, first, days) != NULL)
		return CARD_PAUSE_OVERLAPS;
	if (c->n_in_year >= PAUSES_IN_A_YEAR || !fits_in_facts(c))
		return CARD_PAUSE_TOO_OFTEN;
	m->first_day = (int32_t)first;
	m->last_day = (int32_t)(first + days - 1);
	m->tier = r->tier;
	m->lot = r->lot;
	m->has_lot = r->lot != 0;
	name_targets(c, m);
	return is_extension(c) && !c->is_counted ? CARD_NEEDS_QUOTA : CARD_DONE;
}

static void add_ended(Trib__V1__PauseChange *m, int64_t no)
{
	for (size_t i = 0; i < m->n_ended; i++) {
		if (m->ended[i] == no)
			return;
	}
	if (m->n_ended < PAUSES_IN_FACTS)
		m->ended[m->n_ended++] = no;
}

/* An extension ends only if the request names its days. It keeps as many as have passed since it was
 * given, because so many may have been used. */
static bool may_end(const struct pause_case *c, const Trib__V1__Pause *p)
{
	const Trib__V1__PauseRequest *r = c->request;

	return p->last_day >= c->today && (r->first_day == 0 || r->first_day == p->first_day) &&
	       (r->last_day == 0 || r->last_day == p->last_day) &&
	       r->days == (p->is_free ? p->last_day - p->first_day + 1 : 0);
}

static enum card_outcome decide_resume(const struct pause_case *c, Trib__V1__PauseChange *m)
{
	int64_t soonest = INT64_MAX;
	struct target t;

	for (size_t at = 0; next_target(c, &at, &t);) {
		for (size_t i = 0; i < t.pauses.n; i++) {
			const Trib__V1__Pause *p = t.pauses.list[i];
			int64_t day = most(p->first_day, c->today);

			if (!may_end(c, p) || day > soonest)
				continue;
			if (day < soonest || p->is_free) /* of equal extensions, only one ends */
				m->n_ended = 0;
			soonest = day;
			add_ended(m, p->no);
		}
	}
	m->first_day = c->today;
	m->last_day = c->today - 1;
	return m->n_ended > 0 ? CARD_DONE : CARD_NOT_PAUSED;
}

enum card_outcome pause_change_decide(const struct pause_case *c, struct pause_change *ret)
{
	trib__v1__pause_change__init(&ret->m);
	ret->m.periods = ret->periods;
	ret->m.lots = ret->lots;
	ret->m.ended = ret->ended;
	return c->action == TRIB__V1__CARD_ACTION__CARD_RESUME ? decide_resume(c, &ret->m) :
								 decide_pause(c, &ret->m);
}
