#include "store-agent/daemon_metrics.h"

#include <stdio.h>
#include <string.h>

#include "store-agent/daemon.h"
#include "store-agent/io/clock.h"

/* Whether the store can sell: the states that agent_gate() checks before a spend, and whether there
 * are rules. */
static size_t check(void *ctx, struct monitor_check ret[MONITOR_CHECKS_MAX])
{
	const struct daemon *d = ctx;
	const struct agent *a = d->store.agent;
	size_t n = 0;

	ret[n++] = (struct monitor_check){ "journal",
					   a->is_rolled_back ? "journal_rolled_back" : NULL };
	ret[n++] = (struct monitor_check){ "disk", a->disk.level > 0 ? "disk_low" : NULL };
	ret[n++] = (struct monitor_check){ "clock", a->clock.level > 0 ? "clock_untrusted" : NULL };
	ret[n++] = (struct monitor_check){ "rules", a->n_rule_sets == 0 ? "none yet" : NULL };
	ret[n++] = (struct monitor_check){ "shutdown", d->is_stopping ? "stopping" : NULL };
	return n;
}

static void measure_mode(const struct agent *a, struct metrics *m)
{
	static const char name[] = "tributary_store_trouble";
	const char *whys[AGENT_MAX_WHYS];
	size_t n = agent_mode_whys(a, whys);

	metrics_gauge(m, "tributary_store_degraded",
		      "1 while the mode is degraded; tributary_store_trouble shows why.", n > 0, 0);
	metrics_family(m, name, METRICS_GAUGE, "Why the mode is not normal: 1 for each trouble.");
	for (size_t i = 0; i < n; i++)
		metrics_sample(m, name, METRICS_LABELS({ "why", whys[i] }), 1, 0);
}

/* How long the oldest entry that the relay does not have yet has been waiting. */
static int64_t unsent_age_ms(struct daemon *d)
{
	const struct store *s = &d->store;
	const struct agent *a = s->agent;
	struct daemon_metrics *m = &d->metrics;
	int64_t age;

	if (a->relayed_seq >= a->durable.seq)
		return 0;
	if (m->oldest_seq != a->relayed_seq + 1) {
		m->oldest_seq = a->relayed_seq + 1;
		m->oldest_ms = store_entry_date(s->journal, m->oldest_seq).wall_ms;
	}
	age = store_time_ms(s) - m->oldest_ms;
	return age > 0 ? age : 0;
}

static void measure_journal(struct daemon *d, struct metrics *m)
{
	static const char name[] = "tributary_store_entries_total";
	const struct agent *a = d->store.agent;

	metrics_family(m, name, METRICS_COUNTER,
		       "Entries of the journal: stored here, held by the relay, booked by HQ.");
	metrics_sample(m, name, METRICS_LABELS({ "stage", "stored" }), (int64_t)a->durable.seq, 0);
	metrics_sample(m, name, METRICS_LABELS({ "stage", "relayed" }), (int64_t)a->relayed_seq, 0);
	metrics_sample(m, name, METRICS_LABELS({ "stage", "booked" }), (int64_t)a->booked_seq, 0);
	metrics_gauge(m, "tributary_store_unsent_entries", "Entries that no relay has yet.",
		      (int64_t)(a->durable.seq - a->relayed_seq), 0);
	metrics_gauge(m, "tributary_store_unsent_age_seconds",
		      "Age of the oldest entry that no relay has; 0: there is none.",
		      unsent_age_ms(d), 3);
}

static void measure_host(const struct store *s, struct metrics *m)
{
	const struct agent *a = s->agent;
	const Trib__V1__RuleSet *rules = agent_rules_at(a, store_time_ms(s));
	int64_t offset_ms;

	if (a->disk.free_bytes != AGENT_DISK_UNKNOWN)
		metrics_gauge(m, "tributary_store_disk_free_bytes",
			      "Free space for the journal on its disk.",
			      (int64_t)a->disk.free_bytes, 0);
	metrics_gauge(m, "tributary_store_disk_reserve_bytes",
		      "With less free space than this the store stops selling.",
		      (int64_t)a->disk.reserve_bytes, 0);
	if (store_clock_offset(s, &offset_ms))
		metrics_gauge(m, "tributary_store_clock_offset_seconds",
			      "The relay's clock minus this host's.", offset_ms, 3);
	metrics_gauge(m, "tributary_store_rules_version", "Version of the rules in force.",
		      rules != NULL ? (int64_t)rules->version : 0, 0);
}

static void measure(void *ctx, struct metrics *m)
{
	struct daemon *d = ctx;
	const struct store *s = &d->store;

	/* The store may have been moved. */
	snprintf(d->metrics.region, sizeof(d->metrics.region), "%d", s->agent->region);
	metrics_gauge(m, "tributary_store_online",
		      "1 while the link to the relay is open and HQ books.",
		      agent_is_online(s->agent, clock_monotonic_ms()), 0);
	measure_mode(s->agent, m);
	measure_journal(d, m);
	measure_host(s, m);
	tally_measure(&s->tally, m);
	http_server_measure(d->api.listeners.list, LISTENERS_MAX, m);
}

void daemon_metrics_init(struct daemon *d)
{
	const struct store *s = &d->store;
	struct daemon_metrics *m = &d->metrics;
	const struct monitor_handler handler = { .program = "trib-store",
						 .labels = m->labels,
						 .check = check,
						 .measure = measure,
						 .ctx = d };

	snprintf(m->region, sizeof(m->region), "%d", s->agent->region);
	m->labels[0] = (struct metrics_label){ "store", s->identity.agent.store };
	m->labels[1] = (struct metrics_label){ "region", m->region };
	monitor_init(&d->api.monitor, s->data_dir, &handler);
}
