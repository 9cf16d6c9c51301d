/* Answers GET /v1/days in the same form as HQ, with what this relay knows. Called by region_page.c.
 *
 * The relay sees what stores send, but not what HQ or its users have done with it. So it never
 * reports a day as matched, and each answer lists what the relay cannot know. */
#include <stdlib.h>
#include <string.h>

#include "common/io/date.h"
#include "common/io/http/api_error.h"
#include "relay/io/holders.h"
#include "relay/io/relayd.h"

#define DAY_MS 86400000
#define USUAL_DAYS 14
#define MAX_DAYS 93

static const char *const states[] = { [REGION_SEAL_NONE] = "not_closed",
				      [REGION_SEAL_UNKNOWN] = "unknown",
				      [REGION_SEAL_AGREES] = "closed",
				      [REGION_SEAL_DIFFERS] = "differs" };

struct region_day_facts region_day_facts(struct relayd *d, const struct peer *p, int32_t day)
{
	struct region_day_facts f = { .is_whole = true };
	struct region_day part;

	for (uint32_t i = 1; i <= p->incarnation; i++) {
		const struct peer *incarnation = peers_find(&d->peers, p->node, i);
		enum region_seal own;

		if (incarnation == NULL || incarnation->region.no == 0)
			continue;
		own = region_seal_load(d->spool, incarnation->region.no, day);
		f.seal = own > f.seal ? own : f.seal;
		f.is_known |= region_day_load(d->spool, incarnation->region.no, day, &part);
		f.is_whole &= region_add_day(&f.sums, &part) == 0 &&
			      incarnation->region.view.skipped == 0 &&
			      (incarnation->region.view.base_seq == 0 ||
			       region_has_day_before(d->spool, incarnation->region.no, day));
	}
	return f;
}

/* NULL: the relay has nothing of that day. */
static json_t *day_json(struct relayd *d, const struct peer *p, int32_t day, bool is_online)
{
	const struct region_day_facts f = region_day_facts(d, p, day);
	char date[DATE_TEXT_BYTES];

	if (!f.is_known && f.seal == REGION_SEAL_NONE)
		return NULL;
	date_format(day, date);
	return json_pack("{s:s, s:s, s:I, s:I, s:I, s:o, s:b}", "day", date, "state",
			 states[f.seal], "sales", (json_int_t)f.sums.sales.amount, "top_ups",
			 (json_int_t)f.sums.top_ups.amount, "refunds",
			 (json_int_t)f.sums.refunds.amount, "offline_since",
			 is_online || f.seal >= REGION_SEAL_AGREES ? json_null() :
								     api_time(peer_seen_ms(p)),
			 "partial", (int)!f.is_whole);
}

json_t *region_days_of(struct relayd *d, const struct peer *p, const struct region_question *q)
{
	struct relay_store_view s;
	bool is_online = relay_find(d->core, p->node, p->incarnation, &s) == 0 &&
			 s.link == RELAY_STORE_ONLINE;
	json_t *days = json_array();

	for (int32_t day = q->first_day; day <= q->last_day; day++)
		(void)json_array_append_new(days, day_json(d, p, day, is_online));
	return json_pack("{s:s, s:o, s:o}", "store", p->store, "days", days, "offline_since",
			 is_online ? json_null() : api_time(peer_seen_ms(p)));
}

static bool read_day(struct http_request *req, const char *name, int32_t *day)
{
	const char *text = http_query(req, name);

	if (text == NULL || date_parse(text, day) == 0)
		return true;
	api_reply_error(req, CODE_BAD_VALUE, name,
			api_detail("必须是日期，例如 2027-01-31",
				   "must be a date such as 2027-01-31"));
	return false;
}

bool region_days_read(struct http_request *req, struct region_question *ret)
{
	*ret = (struct region_question){
		.topic = REGION_DAYS,
		.request = req,
		/* It may be tomorrow in the store, which may have closed that early. */
		.last_day = (int32_t)(relayd_wall_ms() / DAY_MS) + 2
	};
	if (!read_day(req, "to", &ret->last_day))
		return false;
	ret->first_day = ret->last_day - USUAL_DAYS - 1;
	if (!read_day(req, "from", &ret->first_day))
		return false;
	if (ret->last_day - ret->first_day < MAX_DAYS)
		return true;
	api_reply_error(req, CODE_BAD_VALUE, "from",
			api_detail("中继一次最多查询三个月",
				   "a relay reports at most three months at a time"));
	return false;
}
