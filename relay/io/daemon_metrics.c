#include "relay/io/daemon_metrics.h"

#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "relay/io/holders.h"
#include "relay/io/relayd.h"

/* The relay is ready if it can take what stores send. It does not need HQ for that. */
static size_t check(void *ctx, struct monitor_check ret[MONITOR_CHECKS_MAX])
{
	const struct relayd *d = ctx;
	bool is_full = alarm_count(&d->alarms, RELAY_ALARM_DISK_FULL) > 0;

	ret[0] = (struct monitor_check){ "spool", is_full ? "disk_full" : NULL };
	ret[1] = (struct monitor_check){ "shutdown", d->is_stopping ? "stopping" : NULL };
	return 2;
}

static void measure_spool(const struct relayd *d, struct metrics *m)
{
	static const char commits[] = "tributary_relay_commit_duration_seconds";
	char path[4200];
	struct statvfs v;
	struct stat st;

	snprintf(path, sizeof(path), "%s/" SPOOL_FILE, d->settings->data_dir);
	if (stat(path, &st) == 0)
		metrics_gauge(m, "tributary_relay_spool_bytes", "Size of the spool.", st.st_size,
			      0);
	if (statvfs(path, &v) == 0)
		metrics_gauge(m, "tributary_relay_disk_free_bytes", "Free space on its disk.",
			      (int64_t)(v.f_bavail * v.f_frsize), 0);
	metrics_family(m, commits, METRICS_HISTOGRAM,
		       "Commits of the spool, the disk's sync included, in seconds.");
	metrics_histogram(m, commits, NULL, &d->metrics.commits, &histogram_us);
}

static void measure_alarms(const struct relayd *d, struct metrics *m)
{
	static const char name[] = "tributary_relay_alarms";

	metrics_family(m, name, METRICS_GAUGE, "Active alarms, by kind.");
	for (int kind = 0; kind < RELAY_ALARM_COUNT; kind++)
		metrics_sample(m, name,
			       METRICS_LABELS({ "kind", relay_alarm_name((enum relay_alarm)kind) }),
			       (int64_t)alarm_count(&d->alarms, (enum relay_alarm)kind), 0);
}

static bool report(void *ctx, size_t i, struct store_report *ret)
{
	struct relayd *d = ctx;
	const struct peer *p = &d->peers.list[i];
	struct relay_store_view v;
	uint64_t known;

	if (!peer_is_store(p) || relay_find(d->core, p->node, p->incarnation, &v) != 0)
		return false;
	known = p->stored_seq > v.spooled_seq ? p->stored_seq : v.spooled_seq;
	*ret = (struct store_report){ .store = p->store,
				      .is_up = v.link == RELAY_STORE_ONLINE,
				      .seen_ms = peer_seen_ms(p),
				      .unbooked = known > v.booked_seq ? known - v.booked_seq : 0,
				      .rules_version = p->rules_version,
				      .health = &p->said };
	return true;
}

static void measure(void *ctx, struct metrics *m)
{
	struct relayd *d = ctx;

	metrics_gauge(m, "tributary_relay_hq_up", "1 while the link to HQ is open.",
		      relay_hq(d->core) == RELAY_HQ_OPEN, 0);
	measure_spool(d, m);
	measure_alarms(d, m);
	store_reports_measure(m, "tributary_relay", d->peers.n, report, d);
	http_server_measure((struct http_server *const[]){ d->http, d->tls.server }, 2, m);
}

void daemon_metrics_init(struct relayd *d)
{
	struct daemon_metrics *w = &d->metrics;
	const struct monitor_handler handler = { .program = "trib-relay",
						 .labels = w->labels,
						 .check = check,
						 .measure = measure,
						 .ctx = d };

	snprintf(w->region, sizeof(w->region), "%d", d->id.region);
	w->labels[0] = (struct metrics_label){ "region", w->region };
	monitor_init(&w->monitor, d->settings->data_dir, &handler);
}
