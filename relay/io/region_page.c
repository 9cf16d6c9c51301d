/* Answers GET /v1/region, /v1/today, /v1/stores, /v1/days and /v1/accounts/{account} with what this relay
 * knows, also while HQ is out of reach. */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/io/http/api_error.h"
#include "common/io/xalloc.h"
#include "relay/io/holders.h"
#include "relay/io/relayd.h"

#define DAY_S 86400

static json_t *day_json(const struct region_view *v)
{
	time_t seconds = (time_t)v->day.day * DAY_S;
	char date[32];
	struct tm tm;

	if (!v->has_day)
		return json_null();
	gmtime_r(&seconds, &tm);
	strftime(date, sizeof(date), "%Y-%m-%d", &tm);
	return json_string(date);
}

/* ---- the stores ---- */

/* Sums over all incarnations of a store. The listed one is the present one. */
struct store_sums {
	uint64_t unsent, uncounted;
	struct region_day day;
};

static void add_incarnation(struct relayd *d, const struct peer *p, const struct region_view *today,
			    struct store_sums *to)
{
	const struct region_view *v = &p->region.view;
	struct relay_store_view s;

	if (relay_find(d->core, p->node, p->incarnation, &s) != 0)
		return;
	if (s.spooled_seq > s.booked_seq)
		to->unsent += s.spooled_seq - s.booked_seq;
	if (s.spooled_seq > v->up.seq)
		to->uncounted += s.spooled_seq - v->up.seq;
	to->uncounted += v->skipped;
	if (v->has_day && today->has_day && v->day.day == today->day.day)
		(void)!region_add_day(&to->day, &v->day); /* a sum overflows only if a store lies */
}

static json_t *store_json(struct relayd *d, const struct peer *p)
{
	const struct region_view *v = &p->region.view;
	struct store_sums sums = { 0 };
	struct relay_store_view s;
	bool is_online;
	json_t *o;

	for (uint32_t i = 1; i <= p->incarnation; i++) {
		const struct peer *incarnation = peers_find(&d->peers, p->node, i);

		if (incarnation != NULL)
			add_incarnation(d, incarnation, v, &sums);
	}
	is_online = relay_find(d->core, p->node, p->incarnation, &s) == 0 &&
		    s.link == RELAY_STORE_ONLINE;
	o = json_pack("{s:s, s:s, s:o, s:I, s:o, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:I}",
		      "store", p->store, "state", is_online ? "online" : "offline", "last_seen",
		      api_time(peer_seen_ms(p)), "unsent", (json_int_t)sums.unsent, "business_day",
		      day_json(v), "top_ups", (json_int_t)sums.day.top_ups.amount, "sales",
		      (json_int_t)sums.day.sales.amount, "refunds",
		      (json_int_t)sums.day.refunds.amount, "liability", (json_int_t)v->liability,
		      "top_up_count", (json_int_t)sums.day.top_ups.count, "sale_count",
		      (json_int_t)sums.day.sales.count, "refund_count",
		      (json_int_t)sums.day.refunds.count, "from_seq", (json_int_t)(v->base_seq + 1),
		      "uncounted", (json_int_t)sums.uncounted);
	(void)!store_health_put(&p->said, o); /* without memory the whole answer fails anyway */
	return o;
}

static int by_store(const void *a, const void *b)
{
	const struct peer *const *x = a, *const *y = b;

	return strcmp((*x)->store, (*y)->store);
}

/* The stores in the order of their codes, for free(). */
static const struct peer **sorted_stores(struct relayd *d, size_t *ret_n)
{
	const struct peer **list = xcalloc(d->peers.n + 1, sizeof(*list));
	size_t n = 0;

	for (size_t i = 0; i < d->peers.n; i++) {
		if (peer_is_store(&d->peers.list[i]))
			list[n++] = &d->peers.list[i];
	}
	qsort(list, n, sizeof(*list), by_store);
	*ret_n = n;
	return list;
}

static void show_today(struct relayd *d, const struct region_question *q)
{
	size_t n;
	const struct peer **list = sorted_stores(d, &n);

	api_reply(q->request, 200, region_today(d, list, n, q->topic == REGION_STORES_PAGE));
	free(list);
}

static json_t *list_stores(struct relayd *d, const struct region_question *q)
{
	size_t n;
	const struct peer **list = sorted_stores(d, &n);
	json_t *items = json_array();

	for (size_t i = 0; i < n; i++)
		json_array_append_new(items, q->topic == REGION_DAYS ?
						     region_days_of(d, list[i], q) :
						     store_json(d, list[i]));
	free(list);
	return items;
}

static void show_days(struct relayd *d, const struct region_question *q)
{
	api_reply(q->request, 200,
		  json_pack("{s:o, s:b, s:[s,s,s,s], s:o, s:n}", "as_of",
			    api_time(relayd_wall_ms()), "is_hq_reached",
			    relay_hq(d->core) == RELAY_HQ_OPEN, "unknown", "quarantine",
			    "comparisons", "explanations", "other_relays", "items",
			    list_stores(d, q), "next"));
}

static void show_stores(struct relayd *d, const struct region_question *q)
{
	api_reply(q->request, 200,
		  json_pack("{s:i, s:o, s:b, s:o}", "region", d->id.region, "as_of",
			    api_time(relayd_wall_ms()), "is_hq_reached",
			    relay_hq(d->core) == RELAY_HQ_OPEN, "items", list_stores(d, q)));
}

/* ---- an account ---- */

static json_t *holder_json(const struct holder *h)
{
	return json_pack("{s:s, s:s, s:I, s:I, s:I, s:o, s:I}", "store", h->peer->store, "state",
			 h->is_offline ? "offline" : "online", "principal",
			 (json_int_t)h->value.principal, "bonus", (json_int_t)h->value.bonus,
			 "points", (json_int_t)h->value.points, "offline_since",
			 h->is_offline ? api_time(h->offline_since_ms) : json_null(), "from_seq",
			 (json_int_t)(h->peer->region.view.base_seq + 1));
}

static void show_account(struct relayd *d, const struct region_question *q)
{
	char text[ACCOUNT_TEXT_BYTES];
	json_t *list = json_array();
	struct holders h;

	arena_reset(&d->scratch);
	if (holders_find(d, q->account, &d->scratch, &h) != 0) {
		json_decref(list);
		api_reply_error(q->request, CODE_INTERNAL, NULL, NULL);
		return;
	}
	if (!h.is_known) {
		json_decref(list);
		api_reply_error(q->request, CODE_UNKNOWN_ACCOUNT, NULL, NULL);
		return;
	}
	for (size_t i = 0; i < h.n; i++)
		json_array_append_new(list, holder_json(&h.list[i]));
	account_format(q->account, text);
	api_reply(q->request, 200,
		  json_pack("{s:s, s:s?, s:I, s:I, s:I, s:o, s:o}", "account", text, "home_store",
			    h.home_store, "principal", (json_int_t)h.sum.principal, "bonus",
			    (json_int_t)h.sum.bonus, "points", (json_int_t)h.sum.points, "as_of",
			    api_time(relayd_wall_ms()), "holders", list));
}

/* ---- questions ---- */

static void ask(struct relayd *d, const struct region_question *q)
{
	if (region_ask(d->region, q) != 0)
		api_reply_error(q->request, CODE_RATE_LIMITED, NULL, NULL);
}

void relayd_on_region(struct relayd *d, struct http_request *req)
{
	ask(d, &(struct region_question){ .topic = REGION_STORES, .request = req });
}

void relayd_on_today(struct relayd *d, struct http_request *req, const char *unused)
{
	(void)unused;
	ask(d, &(struct region_question){ .topic = REGION_TODAY, .request = req });
}

void relayd_on_stores(struct relayd *d, struct http_request *req, const char *unused)
{
	(void)unused;
	ask(d, &(struct region_question){ .topic = REGION_STORES_PAGE, .request = req });
}

void relayd_on_days(struct relayd *d, struct http_request *req, const char *unused)
{
	struct region_question q;

	(void)unused;
	if (region_days_read(req, &q))
		ask(d, &q);
}

void relayd_on_account(struct relayd *d, struct http_request *req, const char *account)
{
	struct region_question q = { .topic = REGION_ACCOUNT, .request = req };

	if (account_parse(account, q.account) == 0)
		ask(d, &q);
	else
		api_reply_error(req, CODE_BAD_VALUE, "account",
				api_detail("账户须为 26 位 base32 字符",
					   "an account is named by 26 characters of base32"));
}

void relayd_answer(struct relayd *d, const struct region_question *q)
{
	switch (q->topic) {
	case REGION_STORES:
		show_stores(d, q);
		break;
	case REGION_TODAY:
	case REGION_STORES_PAGE:
		show_today(d, q);
		break;
	case REGION_DAYS:
		show_days(d, q);
		break;
	case REGION_ACCOUNT:
		show_account(d, q);
		break;
	case REGION_WANT:
		relayd_answer_want(d, q);
		break;
	case REGION_NOTHING:
		break;
	}
}
