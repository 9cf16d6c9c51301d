#include "crm/io/offers/rule_cache.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/background.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"

#define REFRESH_US UINT64_C(30000000) /* of the stores, and of rules that could not be compiled */
#define LARGE_SOURCE_BYTES (2u << 20)
#define RETRY_US UINT64_C(1000000) /* after an error of the database */

struct waiter {
	struct waiter *next;
	int64_t version;
	void (*done)(void *ctx);
	void *ctx;
};

struct compilation {
	struct crmd *d;
	uint8_t *source; /* owned */
	size_t len;
	struct offer_rules *rules; /* owned */
	char err[RULES_ERROR_BYTES];
};

static struct {
	struct offer_rules *rules; /* of `version`, or NULL */
	json_t *stores;
	json_t *bonuses; /* {"MINUTE TYPE TIER…": [paid, bonus]}, since the last load */
	int64_t version, wanted; /* they differ only while another version is loaded */
	bool is_loading;
	uint64_t loaded_us, lasts_us;
	struct waiter *waiters;
} cache = { .version = -1 };

static void release_waiters(struct crmd *d)
{
	struct waiter *w = cache.waiters, *next;

	cache.version = cache.wanted;
	json_decref(cache.bonuses);
	cache.bonuses = json_object();
	cache.loaded_us = metrics_now_us();
	for (cache.waiters = NULL; w != NULL; w = next) {
		next = w->next;
		rule_cache_require(d, w->version, w->done, w->ctx);
		free(w);
	}
}

static void end_loading(struct crmd *d)
{
	cache.is_loading = false;
	release_waiters(d);
}

/* Takes rules, which may be NULL. The earlier rules go in any case, because their offers may have ended. */
static void replace_rules(struct crmd *d, struct offer_rules *rules, const char *why_not)
{
	struct log_value v;

	if (rules == NULL)
		log_event(LOG_LEVEL_WARNING, "page_rules_unread", "version=%lld why=%s",
			  (long long)cache.wanted, log_quote(&v, why_not));
	offer_rules_destroy(cache.rules);
	cache.rules = rules;
	end_loading(d);
}

static void compile(void *job)
{
	struct compilation *c = job;

	if (c->source != NULL)
		c->rules = offer_rules_create(c->source, c->len, c->err);
	else
		c->rules = offer_rules_create((const uint8_t *)rules_base_json,
					      strlen(rules_base_json), c->err);
}

static void destroy_compilation(void *job)
{
	struct compilation *c = job;

	offer_rules_destroy(c->rules);
	free(c->source);
	free(c);
}

static void on_compiled(void *job)
{
	struct compilation *c = job;

	replace_rules(c->d, c->rules, c->err);
	c->rules = NULL;
	destroy_compilation(c);
}

/* Large price lists take seconds, in which members must get their codes and pay. Version 0 is built in. */
static void start_compilation(struct crmd *d, const PGresult *rows)
{
	static const struct background_job job = { compile, on_compiled, destroy_compilation };
	struct compilation *c = xmalloc(sizeof(*c));

	*c = (struct compilation){ .d = d };
	if (cache.wanted != 0 &&
	    (pg_null(rows, 0, 1) || pg_bytes_dup(rows, 0, 1, &c->source, &c->len) < 0)) {
		free(c);
		replace_rules(d, NULL, "the database lacks their source");
	} else if (background_start(d->loop, &job, c) == NULL) {
		replace_rules(d, NULL, "no thread can be started");
	} else if (c->len > LARGE_SOURCE_BYTES) {
		offer_rules_destroy(cache.rules);
		cache.rules = NULL;
		release_waiters(d);
	}
}

static bool needs_source(void)
{
	return cache.rules == NULL || cache.version != cache.wanted;
}

static void on_rows(void *d, int err, const PGresult *rows, const char *message)
{
	cache.lasts_us = err == 0 ? REFRESH_US : RETRY_US;
	if (err == 0) {
		json_decref(cache.stores);
		cache.stores = json_loads(pg_text(rows, 0, 0), 0, NULL);
	}
	if (!needs_source())
		end_loading(d);
	else if (err != 0)
		replace_rules(d, NULL, message);
	else
		start_compilation(d, rows);
}

void rule_cache_require(struct crmd *d, int64_t version, void (*done)(void *ctx), void *ctx)
{
	struct waiter *w;
	char text[24];

	if (d->workers.is_stopped ||
	    (version == cache.version && metrics_now_us() - cache.loaded_us < cache.lasts_us)) {
		done(ctx);
		return;
	}
	w = xmalloc(sizeof(*w));
	*w = (struct waiter){ cache.waiters, version, done, ctx };
	cache.waiters = w;
	if (cache.is_loading)
		return;
	cache.is_loading = true;
	cache.wanted = version;
	snprintf(text, sizeof(text), "%lld", (long long)version);
	db_query(d->page, "SELECT book.offer_stores(), crm.rule_source($1)", 1,
		 (const char *const[]){ needs_source() ? text : NULL }, on_rows, d);
}

const struct offer_rules *rule_cache_rules(void)
{
	static const char source[] =
		"{\"name\": \"none\", \"account_types\": [{\"name\": \"default\"}]}";
	static struct offer_rules *none;
	char err[RULES_ERROR_BYTES];

	if (cache.rules != NULL)
		return cache.rules;
	if (none == NULL)
		none = offer_rules_create((const uint8_t *)source, strlen(source), err);
	assert(none != NULL);
	return none;
}

json_t *rule_cache_stores(void)
{
	return cache.stores;
}

bool rule_cache_has_rules(void)
{
	return cache.rules != NULL;
}

bool rule_cache_find_online_bonus(const struct offer_reader *m, int64_t *ret_paid,
				  int64_t *ret_bonus)
{
	struct sqltext key = { 0 };
	int64_t paid = 0, bonus = 0;
	const json_t *known;

	sqltext_addf(&key, "%lld\n%s", (long long)(m->now_s / 60), m->account_type);
	for (size_t i = 0; i < m->n_tiers; i++)
		sqltext_addf(&key, "\n%s", m->tiers[i]);
	known = json_object_get(cache.bonuses, key.data);
	if (known != NULL) {
		paid = json_integer_value(json_array_get(known, 0));
		bonus = json_integer_value(json_array_get(known, 1));
	} else {
		(void)offer_find_online_bonus(m, &paid, &bonus);
		(void)json_object_set_new(cache.bonuses, key.data,
					  json_pack("[I, I]", (json_int_t)paid, (json_int_t)bonus));
	}
	sqltext_finish(&key);
	*ret_paid = paid;
	*ret_bonus = bonus;
	return bonus > 0;
}

struct offer_reader rule_cache_reader(const json_t *member, bool is_english)
{
	const json_t *tiers = json_object_get(member, "tiers");
	struct offer_reader m = {
		.rules = rule_cache_rules(),
		.stores = rule_cache_stores(),
		.account_type = json_text(member, "account_type"),
		.store = json_text(member, "store"),
		.has_bought = json_is_true(json_object_get(member, "has_bought")),
		.is_english = is_english,
		.now_s = json_integer_value(json_object_get(member, "now_s")),
	};

	for (; m.n_tiers < RULE_FILE_MAX_TIERS && json_is_string(json_array_get(tiers, m.n_tiers));
	     m.n_tiers++)
		m.tiers[m.n_tiers] = json_string_value(json_array_get(tiers, m.n_tiers));
	return m;
}
