/* Admin API: shows rule sets, and publishes them. Called by gate.c. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/rules/rule_words.h"
#include "common/io/xalloc.h"
#include "hq/api/rules/rules.h"
#include "hq/api/gate.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/down/rules.h"
#include "hq/io/approvals/approvals.h"
#include "hq/api/rules/rules.sql.h"

#define NAMES_IN_A_LIST 8 /* stores that are named for each version */

static bool is_too_old(const struct hq_stream *s, uint32_t format)
{
	return s->rules.has_format && s->rules.format < format;
}

/* The format that a store needs to run a version, as far as HQ knows it. */
static uint32_t format_of(const struct hqd *h, uint64_t version)
{
	const struct published_rules *p = rule_sets_find(&h->rule_sets, version);

	if (p != NULL && (p->format != 0 || !p->is_in_parts))
		return p->format;
	return RULES_FORMAT_PRICES;
}

/* What has become of a version in a store, as the store last said. */
static const char *state_in(const struct hq_stream *s, uint64_t version, uint32_t format)
{
	if (s->rules_version >= version)
		return s->rules_version == version ? "in_force" : "replaced";
	if (is_too_old(s, format))
		return "too_old";
	if (s->rules.refused == version)
		return "refused";
	return s->rules.ready >= version ? "waiting" : "on_its_way";
}

static json_t *store_json(const struct hq_stream *s, uint64_t version, uint32_t format)
{
	return json_pack("{s:s, s:s, s:I, s:o?}", "store", s->code, "state",
			 state_in(s, version, format), "rules_version",
			 (json_int_t)s->rules_version, "software", json_string(s->software));
}

static json_t *too_old_json(const struct hqd *h, uint64_t version, uint32_t format)
{
	json_t *items = json_array();

	for (uint32_t i = 0; i < h->n_streams; i++) {
		if (h->streams[i]->is_active && is_too_old(h->streams[i], format))
			sqljson_append(items, store_json(h->streams[i], version, format));
	}
	return items;
}

static bool has_received(const struct hq_stream *s, uint64_t version, uint32_t format)
{
	const char *state = state_in(s, version, format);

	return strcmp(state, "in_force") == 0 || strcmp(state, "waiting") == 0 ||
	       strcmp(state, "replaced") == 0;
}

/* Add a page of the stores to the answer about a version. The cursor is the index of a stream. */
static void add_rollout(const struct call *c, uint64_t version, json_t *to)
{
	const struct hqd *h = c->h;
	int64_t first = call_int(c, "cursor"), left = call_int(c, "limit"), next = 0;
	bool skips_received = call_has(c, "attention");
	uint32_t format = format_of(h, version);
	json_t *items = json_array();
	json_int_t n_received = 0;

	for (uint32_t i = 0; i < h->n_streams; i++) {
		const struct hq_stream *s = h->streams[i];
		bool is_received = s->is_active && has_received(s, version, format);

		n_received += is_received;
		if (!s->is_active || i < first || next != 0 || (skips_received && is_received))
			continue;
		if (left-- > 0)
			sqljson_append(items, store_json(s, version, format));
		else
			next = i;
	}
	json_object_set_new(to, "rollout", items);
	json_object_set_new(to, "stores_received", json_integer(n_received));
	json_object_set_new(to, "next",
			    next != 0 ? json_sprintf("%lld", (long long)next) : json_null());
}

/* The stores that run just this version, as "0101 0102"; of many the first ones, and "+12". */
static json_t *run_by(const struct hqd *h, uint64_t version)
{
	struct sqltext names = { 0 };
	unsigned n = 0;
	json_t *text;

	for (uint32_t i = 0; i < h->n_streams; i++) {
		const struct hq_stream *s = h->streams[i];

		if (s->is_active && s->rules_version == version && n++ < NAMES_IN_A_LIST)
			sqltext_addf(&names, " %s", s->code);
	}
	if (n > NAMES_IN_A_LIST)
		sqltext_addf(&names, " +%u", n - NAMES_IN_A_LIST);
	text = json_string(n > 0 ? names.data + 1 : "");
	sqltext_finish(&names);
	return text;
}

/* Active stores, and those of them that say they run at least this version. */
static void count_rollout(const struct hqd *h, uint64_t version, json_int_t *ret_all,
			  json_int_t *ret_running)
{
	*ret_all = *ret_running = 0;
	for (uint32_t i = 0; i < h->n_streams; i++) {
		if (!h->streams[i]->is_active)
			continue;
		++*ret_all;
		*ret_running += h->streams[i]->rules_version >= version;
	}
}

static json_t *rules_json(struct call *c, const PGresult *r, int row)
{
	uint64_t version = (uint64_t)pg_int(r, row, RULES_VERSION);
	json_int_t all, running;
	json_t *item;

	count_rollout(c->h, version, &all, &running);
	item = json_pack("{s:I, s:s, s:s, s:s, s:o, s:I, s:I, s:o}", "version", (json_int_t)version,
			 "name", pg_text(r, row, RULES_NAME), "reason",
			 pg_text(r, row, RULES_REASON), "published_at",
			 pg_text(r, row, RULES_PUBLISHED), "starts_at",
			 api_text(r, row, RULES_STARTS), "stores", all, "stores_running", running,
			 "run_by", run_by(c->h, version));
	if (!pg_null(r, row, RULES_PROPOSAL))
		(void)json_object_update_new(
			item,
			json_pack("{s:o, s:o, s:o}", "proposal", api_int(r, row, RULES_PROPOSAL),
				  "proposed_by", api_text(r, row, RULES_PROPOSED_BY), "approved_by",
				  api_text(r, row, RULES_APPROVED_BY)));
	return item;
}

static void on_listed(struct call *c, const PGresult *rows)
{
	json_t *list = call_list_of(c, rows, rules_json);
	uint64_t in_force = rule_sets_due_version(&c->h->rule_sets, hq_wall_ms());

	(void)json_object_set_new(list, "in_force", json_integer((json_int_t)in_force));
	call_reply(c, list);
}

void call_list_rules(struct call *c)
{
	call_query(c, via_quick_reader, STATEMENT(rules), on_listed);
}

static json_t *file_json(const PGresult *rows)
{
	json_t *file = NULL;
	uint8_t *source;
	size_t len;

	if (!pg_null(rows, 0, RULES_SOURCE) &&
	    pg_bytes_dup(rows, 0, RULES_SOURCE, &source, &len) == 0) {
		file = json_loadb((char *)source, strnlen((char *)source, len), 0, NULL);
		free(source);
	}
	return file != NULL ? file : json_null();
}

static void on_found(struct call *c, const PGresult *rows)
{
	json_t *body = rules_json(c, rows, 0);

	if (!call_has(c, "cursor"))
		json_object_set_new(body, "rules", file_json(rows));
	add_rollout(c, (uint64_t)call_int(c, "version"), body);
	call_reply(c, body);
}

void call_show_rules(struct call *c)
{
	call_query_row(c, via_quick_reader, STATEMENT(rules), on_found);
}

static void on_proposed_source(struct call *c, const PGresult *rows)
{
	if (api_check_macs(c->req, rows, PROPOSED_SOURCE_ID))
		call_reply(c,
			   json_pack("{s:o}", "source", api_text(rows, 0, PROPOSED_SOURCE_SOURCE)));
}

void call_show_proposed_source(struct call *c)
{
	call_query_row(c, via_quick_reader, STATEMENT(proposed_source), on_proposed_source);
}

/* ---- publishing ---- */

size_t api_from_base64(const json_t *text, uint8_t *ret, size_t cap)
{
	size_t len;

	if (!json_is_string(text) ||
	    sodium_base642bin(ret, cap, json_string_value(text), json_string_length(text), NULL,
			      &len, NULL, sodium_base64_VARIANT_ORIGINAL) != 0)
		return 0;
	return len;
}

static void on_stored(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct call *c = ctx;

	(void)rows;
	if (err != 0)
		api_reply_failed(c->req, err, message);
	else
		call_reply(c, json_pack("{s:O}", "names", call_json(c, "names")));
}

json_t *api_base64(const uint8_t *bytes, size_t len)
{
	size_t size = sodium_base64_encoded_len(len, sodium_base64_VARIANT_ORIGINAL);
	char *text = xmalloc(size);
	json_t *json = json_string(
		sodium_bin2base64(text, size, bytes, len, sodium_base64_VARIANT_ORIGINAL));

	free(text);
	return json;
}

void call_store_rule_parts(struct call *c)
{
	const json_t *list = call_json(c, "parts");
	uint8_t part[RULE_PART_MAX_BYTES],
		*names = call_alloc(c, json_array_size(list) * RULE_HASH_BYTES);
	struct sqltext parts = { 0 };
	char name[32];
	size_t i, len;

	for (i = 0; (len = api_from_base64(json_array_get(list, i), part, sizeof(part))) > 0; i++) {
		sqltext_item_bytes(&parts, part, len);
		rule_hash(part, len, names + i * RULE_HASH_BYTES);
	}
	call_set(c, "names", api_base64(names, i * RULE_HASH_BYTES));
	sqltext_array_end(&parts);
	snprintf(name, sizeof(name), "parts[%zu]", i);
	if (i < json_array_size(list))
		call_refuse(c, CODE_BAD_VALUE, name, "须为 base64 编码，内容最多 16 KiB",
			    "must be up to 16 KiB in base64");
	else
		rules_store_parts(c->h, &parts, on_stored, c);
	sqltext_finish(&parts);
}

static json_t *published_json(const struct hqd *h, const struct rules_result *r)
{
	json_t *overtaken = json_array();

	for (size_t i = 0; i < r->n_overtaken; i++)
		sqljson_append(overtaken, json_integer((json_int_t)r->overtaken[i]));
	return json_pack("{s:I, s:O*, s:o, s:o}", "version", (json_int_t)r->version, "warnings",
			 r->warnings, "overtaken", overtaken, "too_old",
			 too_old_json(h, r->version, r->format));
}

/* The request has passed a dry run. Its rules are kept as text, since jsonb would reorder them. */
static void propose(struct call *c, const struct rules_result *r)
{
	char subject[24], *rules = json_dumps(call_json(c, "rules"), JSON_COMPACT);

	snprintf(subject, sizeof(subject), "%llu", (unsigned long long)r->version);
	api_propose_instead(c->req, &rules_proposals, subject,
			    json_pack("{s:O*, s:O*, s:{s:s*, s:O*}}", "warnings", r->warnings,
				      "starts_at", call_json(c, "at"), "source", "rules", rules,
				      "parts", call_json(c, "parts")),
			    call_text(c, "reason"));
	free(rules);
}

static void on_published(void *ctx, const struct rules_result *r)
{
	struct call *c = ctx;
	bool is_dry_run = call_bool(c, "dry_run");
	char zh[RULE_TEXT_BYTES];

	if (r->err == 0 && !is_dry_run && call_bool(c, "needs_approval"))
		propose(c, r);
	else if (r->err == 0)
		api_reply(c->req, is_dry_run ? 200 : 201, published_json(c->h, r));
	else if (r->param != NULL && strcmp(r->param, "rules") == 0)
		api_reply_rule_mistake(c->req, r->param, r->message);
	else if (r->param != NULL)
		call_refuse(c, CODE_BAD_VALUE, r->param, rule_words_zh(r->message, zh), r->message);
	else /* the rules were checked before, so ERR_STATE is a race: the client may retry */
		api_reply_failed(c->req, r->err == ERR_STATE ? ERR_AGAIN : r->err, r->message);
}

void call_publish_rules(struct call *c)
{
	bool needs_approval = api_needs_approval(c->req);
	uint8_t top[RULE_TOP_MAX_BYTES];
	const struct rules_request r = {
		.json = call_json(c, "rules"),
		.top = { api_from_base64(call_json(c, "parts"), top, sizeof(top)), top },
		.starts_s = call_has(c, "at") ? rule_time_parse(call_text(c, "at")) : 0,
		.version = (uint64_t)call_int(c, "version"),
		.reason = call_text(c, "reason"),
		.is_dry_run = call_bool(c, "dry_run") || needs_approval,
	};

	call_set(c, "needs_approval", json_boolean(needs_approval));
	if (r.json == NULL && !call_has(c, "parts"))
		call_refuse(c, CODE_MISSING_FIELD, "rules", "请给出 rules 或 parts",
			    "give rules or parts");
	else if (call_has(c, "parts") && (r.json != NULL || r.top.len == 0))
		call_refuse(c, CODE_BAD_VALUE, "parts", "须为 base64 编码，且不能与 rules 同时给出",
			    "must be base64, in place of rules");
	else if (call_has(c, "at") && r.starts_s <= 0)
		call_refuse(c, CODE_BAD_VALUE, "at",
			    "必须是日期（如 2026-12-01）或时间（如 2026-12-01T09:00）",
			    "must be a date such as 2026-12-01 or a time such as 2026-12-01T09:00");
	else
		rules_publish(c->h, &r, on_published, c);
}
