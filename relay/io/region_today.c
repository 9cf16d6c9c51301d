/* Answers GET /v1/today and GET /v1/stores in the form that HQ does, with what this relay knows. Called by
 * region_page.c. What only the books know is null, never 0: what is owed, last week at this time, the hours,
 * and whether a day is late. */
#include <string.h>

#include "common/io/date.h"
#include "common/io/http/api_error.h"
#include "relay/io/holders.h"
#include "relay/io/relayd.h"

#define DAY_S 86400
#define CLOSED_DAYS_SOUGHT 31

struct store {
	const struct peer *peer;
	const Trib__V1__Store *listed; /* NULL: HQ has not sent its name, nor when its day begins */
	bool is_online;
	int32_t today;
	struct region_day_facts day;
	uint64_t unbooked;
};

/* Our own clock may be wrong, and HQ's is the one that the chain goes by. */
static int64_t chain_ms(const struct relayd *d)
{
	int64_t off_ms = 0;

	(void)relayd_clock_off(d, &off_ms);
	return relayd_wall_ms() + off_ms;
}

/* An incarnation of which we have counted nothing may have sold that day by way of a relay before
 * this one. It has not if we have an earlier day of the present incarnation. */
static bool may_lack_an_incarnation(struct relayd *d, const struct peer *p, int32_t day)
{
	if (p->region.no != 0 && region_has_day_before(d->spool, p->region.no, day))
		return false;
	for (uint32_t i = 1; i <= p->incarnation; i++) {
		const struct peer *incarnation = peers_find(&d->peers, p->node, i);

		if (incarnation == NULL ||
		    (incarnation->region.no == 0 && incarnation->up.base.seq > 0))
			return true;
	}
	return false;
}

static struct store store_of(struct relayd *d, const struct peer *p)
{
	struct store s = { .peer = p, .listed = directory_store(&d->directory, p->store) };
	uint64_t stored_seq = p->stored_seq; /* from its Health, which may not have arrived yet */
	struct relay_store_view v;

	if (relay_find(d->core, p->node, p->incarnation, &v) == 0) {
		s.is_online = v.link == RELAY_STORE_ONLINE;
		stored_seq = v.hello_seq > stored_seq ? v.hello_seq : stored_seq;
	}
	for (uint32_t i = 1; i <= p->incarnation; i++) {
		if (relay_find(d->core, p->node, i, &v) == 0 && v.spooled_seq > v.booked_seq)
			s.unbooked += v.spooled_seq - v.booked_seq;
	}
	if (s.listed == NULL)
		return s;
	s.today = (int32_t)((chain_ms(d) / 1000 + s.listed->day_shift_s) / DAY_S);
	s.day = region_day_facts(d, p, s.today);
	s.day.is_whole &= !may_lack_an_incarnation(d, p, s.today) &&
			  stored_seq <= p->region.view.up.seq;
	return s;
}

static json_t *name_json(const struct store *s)
{
	return json_pack("{s:s, s:s}", "zh",
			 s->listed != NULL ? s->listed->name_zh : s->peer->store, "en",
			 s->listed != NULL ? s->listed->name_en : s->peer->store);
}

static json_t *last_day_closed(struct relayd *d, const struct store *s)
{
	char date[DATE_TEXT_BYTES];

	for (int32_t day = s->today; s->listed != NULL && day > s->today - CLOSED_DAYS_SOUGHT;
	     day--) {
		if (region_seal_load(d->spool, s->peer->region.no, day) >= REGION_SEAL_AGREES) {
			date_format(day, date);
			return json_string(date);
		}
	}
	return json_null();
}

static json_t *store_json(const struct store *s)
{
	const struct region_day *sums = &s->day.sums;

	return json_pack("{s:s, s:o, s:s, s:o, s:b, s:{s:I, s:I, s:I, s:I, s:n}}", "store",
			 s->peer->store, "name", name_json(s), "state",
			 s->is_online ? "online" : "offline", "last_seen",
			 api_time(peer_seen_ms(s->peer)), "partial", (int)!s->day.is_whole, "today",
			 "sales", (json_int_t)sums->sales.amount, "top_ups",
			 (json_int_t)sums->top_ups.amount, "refunds",
			 (json_int_t)sums->refunds.amount, "sales_count",
			 (json_int_t)sums->sales.count, "sales_last_week");
}

static json_t *details_json(struct relayd *d, const struct store *s)
{
	const struct peer *p = s->peer;
	json_t *o = store_json(s);

	(void)json_object_update_new(
		o, json_pack("{s:i, s:s?, s:I, s:o, s:o, s:n, s:n, s:n}", "region", d->id.region,
			     "region_name",
			     d->directory.said != NULL ? d->directory.said->region_name : NULL,
			     "lag", (json_int_t)s->unbooked, "rules_version",
			     p->health != NULL ? json_integer((json_int_t)p->rules_version) :
						 json_null(),
			     "last_day_closed", last_day_closed(d, s), "days_late", "liability",
			     "entity"));
	(void)!store_health_put(&p->said, o); /* without memory the whole answer fails anyway */
	return o;
}

static json_t *sum_json(const struct region_sum *sum)
{
	return json_pack("{s:I, s:I, s:n}", "amount", (json_int_t)sum->amount, "count",
			 (json_int_t)sum->count, "last_week");
}

/* Sums over the stores. */
struct totals {
	struct region_day day;
	uint64_t unbooked;
	json_t *stores, *behind;
	size_t n_offline;
	struct store first_offline;
};

static void add_store(struct relayd *d, const struct store *s, bool has_details, struct totals *t)
{
	bool is_added = region_add_day(&t->day, &s->day.sums) ==
			0; /* it overflows only if a store lies */

	t->unbooked += s->unbooked;
	(void)json_array_append_new(t->stores, has_details ? details_json(d, s) : store_json(s));
	if (!s->is_online && t->n_offline++ == 0)
		t->first_offline = *s;
	if (!s->is_online || !s->day.is_whole || !is_added)
		(void)json_array_append_new(t->behind,
					    json_pack("{s:s, s:o, s:s, s:o}", "store",
						      s->peer->store, "name", name_json(s), "state",
						      s->is_online ? "partial" : "offline", "since",
						      api_time(peer_seen_ms(s->peer))));
}

static json_t *tasks_json(const struct totals *t)
{
	const struct store *s = &t->first_offline;

	if (t->n_offline == 0)
		return json_array();
	return json_pack("[{s:s, s:I, s:s, s:s+, s:o, s:o}]", "kind", "store_offline", "count",
			 (json_int_t)t->n_offline, "level", "warning", "link",
			 "/stores?store=", s->peer->store, "name", name_json(s), "since",
			 api_time(peer_seen_ms(s->peer)));
}

json_t *region_today(struct relayd *d, const struct peer *const *stores, size_t n,
		     bool is_of_stores)
{
	struct totals t = { .stores = json_array(), .behind = json_array() };
	json_t *o;

	for (size_t i = 0; i < n; i++) {
		const struct store s = store_of(d, stores[i]);

		add_store(d, &s, is_of_stores, &t);
	}
	if (is_of_stores)
		o = json_pack("{s:o, s:n}", "items", t.stores, "next");
	else
		o = json_pack("{s:o, s:o, s:o, s:n, s:n, s:o, s:o, s:{s:I, s:I, s:O}}", "sales",
			      sum_json(&t.day.sales), "top_ups", sum_json(&t.day.top_ups),
			      "refunds", sum_json(&t.day.refunds), "liability", "by_hour", "tasks",
			      tasks_json(&t), "stores", t.stores, "coverage", "stores",
			      (json_int_t)n, "complete",
			      (json_int_t)(n - json_array_size(t.behind)), "behind", t.behind);
	json_decref(t.behind);
	(void)json_object_update_new(
		o, json_pack("{s:o, s:{s:s, s:o, s:I}}", "as_of", api_time(relayd_wall_ms()), "hq",
			     "state", relay_hq(d->core) == RELAY_HQ_OPEN ? "online" : "unreachable",
			     "since", api_time(relayd_since_ms(d->hq_since_ms)), "waiting",
			     (json_int_t)t.unbooked));
	return o;
}
