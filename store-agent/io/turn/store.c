#include "store-agent/io/turn/store.h"

#include <malloc.h>
#include <stdio.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/time_zone.h"
#include "store-agent/io/clock.h"

#define SETTINGS_BYTES 2048

int store_step(struct store *s, struct agent_event *ev)
{
	struct agent_effects effects;
	int r;

	ev->now_ms = clock_monotonic_ms();
	ev->wall_ms = clock_wall_ms();
	r = agent_step(s->agent, ev, &effects);
	if (r < 0)
		log_event(LOG_LEVEL_WARNING, "event_refused", "kind=%d error=%d", (int)ev->kind, r);
	for (size_t i = 0; i < effects.n; i++)
		s->run_effect(s, &effects.list[i]);
	return r;
}

int64_t store_time_ms(const struct store *s)
{
	return agent_time_ms(s->agent, clock_wall_ms(), clock_monotonic_ms());
}

bool store_clock_offset(const struct store *s, int64_t *ret_ms)
{
	return agent_clock_offset(&s->agent->clock, clock_wall_ms(), clock_monotonic_ms(), ret_ms);
}

int64_t store_since_ms(const struct store *s, const struct agent_moment *m)
{
	return agent_since_ms(s->agent, m, clock_wall_ms(), clock_monotonic_ms());
}

void store_load_rules(struct store *s)
{
	struct agent_event ev = { .kind = AGENT_EV_RULES };
	struct rule_cache old = s->rules;
	const Trib__V1__RuleSet *sets[AGENT_MAX_RULE_SETS];
	const struct rule_book *books[AGENT_MAX_RULE_SETS];
	const struct catalog *catalogs[AGENT_MAX_RULE_SETS];

	rule_cache_load(&old, s->journal, store_time_ms(s), s->formats.rules_format, &s->rules);
	for (size_t i = 0; i < s->rules.n; i++) {
		sets[i] = s->rules.versions[i].set;
		books[i] = s->rules.versions[i].book;
		catalogs[i] = s->rules.versions[i].catalog;
	}
	ev.rules.n = s->rules.n;
	ev.rules.sets = sets;
	ev.rules.books = books;
	ev.rules.catalogs = catalogs;
	(void)store_step(s, &ev);
	rule_cache_finish(&old); /* the core no longer points at it */
	malloc_trim(0); /* reading a rule file takes several times what stays of it */
}

Trib__V1__StoreSettings *store_read_settings(struct store *s)
{
	uint8_t packed[SETTINGS_BYTES];
	size_t len;

	if (!journal_get(s->journal, "settings", packed, sizeof(packed), &len))
		return NULL;
	return trib__v1__store_settings__unpack(NULL, len, packed);
}

static bool is_fenced(struct journal *j)
{
	Trib__V1__DownMessage *last;
	struct position end;
	bool is;

	journal_down_end(j, &end);
	last = journal_down_message(j, end.seq);
	is = last != NULL && last->body_case == TRIB__V1__DOWN_MESSAGE__BODY_ENDED;
	trib__v1__down_message__free_unpacked(last, NULL);
	return is;
}

/* A negative quota means that there is no limit. */
static int64_t limit_of(int64_t quota)
{
	return quota < 0 ? INT64_MAX : quota;
}

/* `m` may be NULL. Settings that no HQ should send switch ordering off. */
static struct ordering_settings ordering_of(const Trib__V1__OrderingSettings *m)
{
	const struct ordering_settings off = { .is_on = false };
	struct ordering_settings o = { .is_on = true };
	const uint32_t day_min = 24 * 60;

	if (m == NULL || m->n_hours != sizeof(o.hours) / sizeof(o.hours[0]) ||
	    m->prepare_min > day_min || m->orders_per_quarter > INT32_MAX)
		return off;
	for (size_t i = 0; i < m->n_hours; i += 2) {
		if (m->hours[i] >= day_min || m->hours[i + 1] < m->hours[i] ||
		    m->hours[i + 1] > m->hours[i] + day_min)
			return off;
		o.hours[i] = (uint16_t)m->hours[i];
		o.hours[i + 1] = (uint16_t)m->hours[i + 1];
	}
	o.prepare_min = (int32_t)m->prepare_min;
	o.orders_per_quarter = (int32_t)m->orders_per_quarter;
	o.daily_limit = limit_of(m->daily_limit);
	return o;
}

void store_load_settings(struct store *s)
{
	struct agent_event ev = { .kind = AGENT_EV_SETTINGS };
	Trib__V1__StoreSettings *m = store_read_settings(s);
	const Trib__V1__StoreSettings defaults = TRIB__V1__STORE_SETTINGS__INIT;
	int64_t misses = m != NULL ? m->misses_limit : defaults.misses_limit;
	struct log_value v;
	const char *zone;

	zone = m != NULL ? m->time_zone : TIME_ZONE_DEFAULT;
	s->unknown_zone[0] = '\0';
	if (time_zone_set(zone) < 0) {
		log_event(LOG_LEVEL_ERROR, "time_zone_unknown", "zone=%s", log_quote(&v, zone));
		snprintf(s->unknown_zone, sizeof(s->unknown_zone), "%s", zone);
	}
	s->misses.limit = misses >= 0 && misses <= UINT32_MAX ? misses : -1;
	s->wallets = m != NULL ? m->wallets : 0;
	ev.settings.region = m != NULL ? m->region : 0;
	ev.settings.is_fenced = is_fenced(s->journal);
	s->holdings.has_questions |= ev.settings.is_fenced; /* the last entry waits for this */
	upgrade_request_set_target(&s->upgrade,
				   m != NULL && !ev.settings.is_fenced ? m->upgrade : NULL);
	ev.settings.cutoff_min = m != NULL ? m->cutoff_min : 0;
	ev.settings.entry_format = m != NULL ? m->entry_format : 0;
	ev.settings.forbids_top_ups = m != NULL && m->forbids_top_ups;
	ev.settings.queued_limit = m != NULL ? limit_of(m->queued_limit) : 0;
	ev.settings.queued_per_card_limit = m != NULL ? limit_of(m->queued_per_card_limit) : 0;
	ev.settings.ordering = ordering_of(m != NULL ? m->ordering : NULL);
	for (size_t i = 0; m != NULL && i < m->n_kinds; i++)
		ev.settings.kinds |= m->kinds[i] < 64 ? UINT64_C(1) << m->kinds[i] : 0;
	if (s->formats.is_on_trial) { /* without HQ's list, 0 would allow all kinds */
		ev.settings.kinds = s->formats.kinds &
				    (ev.settings.kinds != 0 ? ev.settings.kinds : UINT64_MAX);
		if (ev.settings.entry_format > s->formats.entry_format)
			ev.settings.entry_format = s->formats.entry_format;
	}
	(void)store_step(s, &ev);
	if (m != NULL)
		trib__v1__store_settings__free_unpacked(m, NULL);
}

bool store_has_wallet(const struct store *s, const char *tender)
{
	return (s->wallets >> (strcmp(tender, "alipay") == 0) & 1) != 0;
}

struct entry_date store_date_of(const Trib__V1__Entry *e)
{
	return (struct entry_date){ .business_day = e->business_day,
				    .wall_ms = e->wall_ms,
				    .utc_offset_min = e->utc_offset_min };
}

static bool read_date(void *ctx, const struct position *at, const uint8_t *bytes, size_t len)
{
	struct entry_date *ret = ctx;
	Trib__V1__Entry *e = trib__v1__entry__unpack(NULL, len, bytes);
	(void)at;

	if (e == NULL)
		return false;
	*ret = store_date_of(e);
	trib__v1__entry__free_unpacked(e, NULL);
	return false;
}

struct entry_date store_entry_date(struct journal *j, uint64_t seq)
{
	struct entry_date ret = { .business_day = INT32_MIN };

	journal_each_entry(j, seq, seq, read_date, &ret);
	return ret;
}
