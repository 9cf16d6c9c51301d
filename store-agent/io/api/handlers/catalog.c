/* GET /v1/catalog: what the rules put on sale in this store now; routes.c calls it. */
#include "common/core/till/membership_plan.h"
#include "common/core/till/package.h"
#include "common/io/time_zone.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

static void put_packages(const struct till_context *t, struct json_writer *w)
{
	writer_key(w, "packages");
	writer_raw(w, "[");
	for (size_t i = 0; t->rules != NULL && i < t->rules->n_packages; i++) {
		const Trib__V1__Package *p = t->rules->packages[i];

		if (!package_is_on_sale(t, i))
			continue;
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_string(w, "id", p->id);
		writer_key_string(w, "name", p->name);
		writer_key_int(w, "uses", p->uses);
		writer_key_int(w, "list", p->list);
		writer_key_int(w, "price", p->price);
		writer_key_int(w, "min_price", p->min_price);
		if (p->has_valid_days)
			writer_key_int(w, "valid_days", p->valid_days);
		if (p->sku != NULL)
			writer_key_string(w, "sku", p->sku);
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
}

static void put_memberships(const struct till_context *t, struct json_writer *w)
{
	writer_key(w, "memberships");
	writer_raw(w, "[");
	for (size_t i = 0; t->rules != NULL && i < t->rules->n_memberships; i++) {
		const Trib__V1__MembershipPlan *p = t->rules->memberships[i];

		if (membership_plan_find(t, p->id) == NULL)
			continue;
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_string(w, "id", p->id);
		writer_key_string(w, "name", p->name);
		writer_key_string(w, "tier", p->tier);
		writer_key_int(w, "months", p->months);
		writer_key_int(w, "price", p->price);
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
}

void handle_catalog(struct call *call)
{
	struct store *s = call->store;
	struct json_writer *w = &s->api->text;
	int64_t now = store_time_ms(s);
	const struct till_context t = { .wall_ms = now,
					.utc_offset_min = time_zone_offset_min(now),
					.store = s->agent->id.store,
					.region = s->agent->region,
					.rules = agent_rules_at(s->agent, now),
					.book = agent_book_at(s->agent, now) };

	writer_clear(w);
	writer_raw(w, "{");
	put_packages(&t, w);
	put_memberships(&t, w);
	writer_raw(w, "}");
	answer_text(s, call->http, 200, w);
}
