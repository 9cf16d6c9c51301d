#include "hq/io/down/rules_change.h"

#include <sodium.h>
#include <stdio.h>

#include "common/core/till/catalog.h"
#include "common/io/background.h"
#include "common/io/json_text.h"
#include "common/io/rules/rule_changes.h"
#include "common/io/rules/rule_words.h"
#include "common/io/utf8.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/down/rule_names.h"
#include "hq/io/down/rules_change.sql.h"

#define VERSIONS_MAX (1 + RULES_MAX_WAITING)
#define CALLED_OFF_MAX 1000 /* more numbers lie between two live versions only after a restore */

/* What the changes of a chain without rules begin with. The console shows the same. */
static const char no_rules[] = "{\"name\": \"base\", \"account_types\": [{\"name\": \"default\"}]}";

struct change {
	struct hqd *h;
	void (*done)(void *ctx, const struct rules_change_result *result);
	void *ctx;
	char *list, *hash, *proposal, *reason; /* owned; as in the request */
	int64_t now_ms;
	int32_t today;
	uint64_t next_version;
	struct {
		uint64_t version;
		int64_t starts_s;
	} live[VERSIONS_MAX]; /* the version in force, and then those that wait */
	size_t n_live;
	PGresult *rows; /* owned: their sources */

	/* What the thread makes. All is owned. */
	struct rules_draft drafts[VERSIONS_MAX];
	size_t n_drafts;
	json_t *applied, *warnings;
	json_t *stored; /* a set of the names of parts, which the database has or is about to get */
	struct sqltext parts; /* those that it lacks */
	struct rule_bytes top;
	char *names;
	struct rules_change_result result;
	char why[RULES_ERROR_BYTES];
};

static void finish(struct change *c, int err, const char *message)
{
	c->result.published.err = err;
	c->result.published.message = message;
	c->done(c->ctx, &c->result);
	for (size_t i = 0; i < VERSIONS_MAX; i++)
		rules_draft_finish(&c->drafts[i]);
	json_decref(c->result.conflict);
	json_decref(c->result.first);
	json_decref(c->result.kept);
	json_decref(c->stored);
	json_decref(c->warnings);
	sqltext_finish(&c->parts);
	PQclear(c->rows);
	free(c->top.data);
	free(c->names);
	free(c->list);
	free(c->hash);
	free(c->proposal);
	free(c->reason);
	free(c);
}

/* `why` may be c->why. Returns false. */
static bool refuse(struct change *c, const char *param, const char *why)
{
	c->result.published.param = param;
	if (why != c->why)
		snprintf(c->why, sizeof(c->why), "%s", why);
	return false;
}

static bool refuse_unverified(struct change *c, uint64_t version)
{
	snprintf(c->why, sizeof(c->why),
		 "HQ cannot verify version %llu of the rules; publish a rule file first",
		 (unsigned long long)version);
	return refuse(c, "rules", c->why);
}

/* ---- in a thread ---- */

/* For free(). SQL's NULL is empty. */
static ProtobufCBinaryData bytes_of(const struct change *c, size_t row, int column)
{
	ProtobufCBinaryData b = { 0 };

	if (!pg_null(c->rows, (int)row, column) &&
	    pg_bytes_dup(c->rows, (int)row, column, &b.data, &b.len) < 0)
		abort(); /* the column is a bytea */
	return b;
}

/* Returns whether the part is new. */
static bool note_part(struct change *c, const uint8_t hash[RULE_HASH_BYTES])
{
	size_t n = json_object_size(c->stored);

	(void)json_object_setn_nocheck(c->stored, (const char *)hash, RULE_HASH_BYTES, json_true());
	return json_object_size(c->stored) > n;
}

static int add_part(void *change, const uint8_t *part, size_t len)
{
	struct change *c = change;
	uint8_t hash[RULE_HASH_BYTES];

	rule_hash(part, len, hash);
	if (note_part(c, hash))
		sqltext_item_bytes(&c->parts, part, len);
	return 0;
}

/* CG2 HQ has listed the versions by the starts in the database, so those must be the signed ones too. */
static bool is_as_listed(const struct change *c, size_t i, const Trib__V1__RuleSet *set)
{
	bool is_due = set->starts_s == 0 || set->effective_ms <= c->now_ms;

	return set->starts_s == c->live[i].starts_s && is_due == (i == 0);
}

/* CG2 The other numbers since the version in force must be versions that a later one has called off. Otherwise the
 * database's owner could hide the version in force, and have its predecessor signed again. */
static bool are_others_called_off(struct change *c)
{
	for (int row = (int)c->n_live; row < PQntuples(c->rows); row++) {
		uint64_t version = (uint64_t)pg_int(c->rows, row, LIVE_SOURCES_VERSION);
		ProtobufCBinaryData bytes = bytes_of(c, (size_t)row, LIVE_SOURCES_SIGNED);
		Trib__V1__RuleSet *set = rule_sets_verify(version, bytes, c->h->keys.sign_pub);
		size_t next = 1;
		bool is_called_off;

		while (c->live[next].version < version)
			next++;
		is_called_off = set != NULL && set->starts_s >= c->live[next].starts_s;
		trib__v1__rule_set__free_unpacked(set, NULL);
		free(bytes.data);
		if (!is_called_off)
			return refuse_unverified(c, version);
	}
	return true;
}

/* Append the source of a live version to *to, and give a draft the start of one that waits. */
static bool read_source(struct change *c, size_t i, struct rule_bytes *to)
{
	ProtobufCBinaryData signed_set = bytes_of(c, i, LIVE_SOURCES_SIGNED),
			    source = bytes_of(c, i, LIVE_SOURCES_SOURCE),
			    names = bytes_of(c, i, LIVE_SOURCES_PART_NAMES);
	Trib__V1__RuleSet *set =
		rule_sets_verify(c->live[i].version, signed_set, c->h->keys.sign_pub);
	bool is_good = set != NULL && is_as_listed(c, i, set);

	if (is_good && !set->has_parts)
		is_good = set->source.len > 0 &&
			  rule_bytes_add(to, set->source.data, set->source.len) == 0;
	else if (is_good)
		is_good = rule_version_has_source(set, source.data, source.len) &&
			  rule_bytes_add(to, source.data, source.len) == 0;
	if (is_good && i > 0) {
		c->drafts[i].starts_s = set->starts_s;
		c->drafts[i].effective_ms = set->effective_ms;
	}
	for (size_t at = 0; at + RULE_HASH_BYTES <= names.len; at += RULE_HASH_BYTES)
		(void)note_part(c, names.data + at);
	trib__v1__rule_set__free_unpacked(set, NULL);
	free(signed_set.data);
	free(source.data);
	free(names.data);
	return is_good || refuse_unverified(c, c->live[i].version);
}

static bool apply(struct change *c, size_t i, const json_t *changes,
		  struct rule_changes_result *ret)
{
	struct rule_bytes source = { 0 };
	bool is_good = c->n_live > 0 ? read_source(c, i, &source) :
				       rule_bytes_add(&source, no_rules, strlen(no_rules)) == 0;

	if (is_good && rule_changes_apply(source.data, source.len, changes, c->today, ret) < 0)
		is_good = refuse(c, "rules", "they make up more than 64 MiB");
	free(source.data);
	return is_good;
}

static bool add_draft(struct change *c, size_t i, const struct rule_bytes *source)
{
	struct rules_draft *d = &c->drafts[i];

	c->n_drafts = i + 1;
	if (rules_draft_read(d, source->data, source->len, c->why) < 0)
		return refuse(c, "rules", c->why);
	if (rule_source_cut(source->data, source->len, add_part, c, &d->top) < 0)
		abort();
	return true;
}

/* Name the thing and what it is now, as in `A1 price_yuan = "26"`. */
static void describe_conflict(struct change *c, const json_t *conflict)
{
	static const char *const fields[] = {
		"setting", "section", "id", "sku", "stores", "column"
	};
	char *now = xcheck(json_dumps(json_object_get(conflict, "now"), JSON_ENCODE_ANY));
	struct sqltext text = { 0 };

	for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); i++) {
		if (*json_text(conflict, fields[i]) != '\0')
			sqltext_addf(&text, "%s ", json_text(conflict, fields[i]));
	}
	sqltext_addf(&text, "= %s", now);
	snprintf(c->why, sizeof(c->why), "%.*s", (int)utf8_cut(text.data, sizeof(c->why) - 1),
		 text.data);
	sqltext_finish(&text);
	free(now);
}

/* False: there is nothing to publish. */
static bool change_in_force(struct change *c, const json_t *changes)
{
	struct rule_changes_result r = { 0 };
	bool is_good = apply(c, 0, changes, &r);

	c->result.conflict = json_incref(json_array_get(r.conflicts, 0));
	if (c->result.conflict != NULL)
		describe_conflict(c, c->result.conflict);
	c->applied = json_incref(r.applied);
	is_good = is_good && c->result.conflict == NULL && json_array_size(r.applied) > 0 &&
		  add_draft(c, 0, &r.source);
	rule_changes_finish(&r);
	return is_good;
}

static void note_kept(struct change *c, size_t i, const json_t *conflict)
{
	json_t *kept = xcheck(json_deep_copy(conflict));

	(void)json_object_update_new(
		kept, json_pack("{s:I, s:s}", "version", (json_int_t)c->live[i].version,
				"starts_at", pg_text(c->rows, (int)i, LIVE_SOURCES_STARTS_AT)));
	if (json_array_size(c->result.kept) < RULES_CHANGES_SHOWN)
		(void)json_array_append(c->result.kept, kept);
	json_decref(kept);
}

/* The row is found by its first store. The last two bytes begin the Chinese separators. */
static const struct article *row_of(const struct rules_draft *d, const json_t *change)
{
	char store[72];

	snprintf(store, sizeof(store), "%.*s",
		 (int)strcspn(json_text(change, "stores"), " ,;|\xe3\xef"),
		 json_text(change, "stores"));
	return catalog_find(d->file->catalog, store, json_text(change, "sku"));
}

/* The applied changes as a new list, without the next prices that would replace a waiting version's own price before
 * it has begun. That version's draft has them so far. */
static json_t *without_early_prices(struct change *c, size_t i)
{
	json_t *others = xcheck(json_array()), *change;
	size_t k;

	json_array_foreach(c->applied, k, change)
	{
		bool is_next = strncmp(json_text(change, "column"), "next_", 5) == 0;
		const struct article *now = is_next ? row_of(&c->drafts[0], change) : NULL,
				     *own = is_next ? row_of(&c->drafts[i], change) : NULL;
		json_t *kept;

		if (now == NULL || own == NULL || own->price == now->price || own->next_day == 0 ||
		    own->next_day * INT64_C(86400) > c->live[i].starts_s) {
			(void)json_array_append(others, change);
		} else if (strcmp(json_text(change, "column"), "next_from") == 0) {
			kept = json_pack(
				"{s:s, s:O*, s:s, s:o}", "sku", own->sku, "stores",
				json_object_get(change, "stores"), "column", "price_yuan", "now",
				own->price < 0 ?
					json_null() :
					json_sprintf("%lld.%02lld", (long long)own->price / 100,
						     (long long)own->price % 100));
			note_kept(c, i, kept);
			json_decref(kept);
		}
	}
	return others;
}

static bool add_waiting(struct change *c, size_t i, const json_t *changes,
			struct rule_changes_result *ret)
{
	if (!apply(c, i, changes, ret))
		return false;
	if (add_draft(c, i, &ret->source))
		return true;
	snprintf(
		c->why, sizeof(c->why),
		"they do not fit version %llu, which waits for its time; publish it again, or call it off",
		(unsigned long long)c->live[i].version);
	return false;
}

/* CG4 It gets only the changes that had an effect. For the others, its value was its own already. */
static bool change_waiting(struct change *c, size_t i)
{
	struct rule_changes_result r = { 0 };
	bool is_good = add_waiting(c, i, c->applied, &r);
	json_t *fewer = is_good ? without_early_prices(c, i) : NULL;

	if (is_good && json_array_size(fewer) < json_array_size(c->applied)) {
		rule_changes_finish(&r);
		rules_draft_finish(&c->drafts[i]);
		is_good = add_waiting(c, i, fewer, &r);
	}
	for (size_t k = 0; k < json_array_size(r.conflicts); k++)
		note_kept(c, i, json_array_get(r.conflicts, k));
	rule_changes_finish(&r);
	json_decref(fewer);
	return is_good;
}

static void hash_list(struct change *c)
{
	uint8_t hash[RULE_HASH_BYTES];

	rule_hash(c->list, strlen(c->list), hash);
	sodium_bin2hex(c->result.hash, sizeof(c->result.hash), hash, sizeof(hash));
}

static void add_odd_price(void *warnings, const struct rule_finding *finding)
{
	char zh[RULE_TEXT_BYTES];

	(void)json_array_append_new(
		warnings, json_pack("{s:s, s:{s:s, s:s}}", "code", "odd_price", "text", "zh",
				    rule_words_zh(finding->text, zh), "en", finding->text));
}

/* Only of the articles whose amounts change. Others may sell below their cost on purpose. */
static void find_odd_prices(struct change *c)
{
	json_t *skus = xcheck(json_object()), *change;
	size_t i;

	json_array_foreach(c->applied, i, change)
	{
		if (json_is_object(json_object_get(change, "new")) ||
		    strstr(json_text(change, "column"), "_yuan") != NULL)
			(void)json_object_set(skus, json_text(change, "sku"), json_true());
	}
	rule_findings_of_prices(c->drafts[0].file, skus, add_odd_price, c->warnings);
	json_decref(skus);
}

/* The rule at a position such as "promotions[3].steps[0]", or NULL. */
static const struct rule_def *def_at(const struct rule_file *f, const char *position)
{
	char own[RULE_POSITION_BYTES];

	for (size_t i = 0; i < f->n_defs + f->set->n_top_ups; i++) {
		size_t len = strlen(rule_file_position(f, &f->defs[i], own));

		if (strncmp(position, own, len) == 0 &&
		    (position[len] == '.' || position[len] == '\0'))
			return &f->defs[i];
	}
	return NULL;
}

static bool is_changed(const struct change *c, const char *id)
{
	json_t *change;
	size_t i;

	json_array_foreach(c->applied, i, change)
	{
		if (strcmp(json_text(change, "id"), id) == 0)
			return true;
	}
	return false;
}

static void add_odd_offer(void *change, const struct rule_finding *finding)
{
	struct change *c = change;
	const struct rule_file *f = c->drafts[0].file;
	const struct rule_def *def = json_array_size(c->warnings) < RULES_CHANGES_SHOWN ?
					     def_at(f, finding->position) :
					     NULL;
	char zh[RULE_TEXT_BYTES];

	if (def == NULL || !is_changed(c, def->id))
		return;
	(void)json_array_append_new(
		c->warnings,
		json_pack("{s:s, s:{s:o, s:o}}", "code", "odd_offer", "text", "zh",
			  json_sprintf("“%s”：%s", rule_file_name(f, "rule", def->id, true),
				       rule_words_zh(finding->text, zh)),
			  "en",
			  json_sprintf("“%s”: %s", rule_file_name(f, "rule", def->id, false),
				       finding->text)));
}

/* What a check says of the changed offers, such as that one gives the goods away. */
static void find_odd_offers(struct change *c)
{
	json_t *change;
	size_t i;

	json_array_foreach(c->applied, i, change)
	{
		if (*json_text(change, "section") == '\0')
			continue;
		if (rule_findings(c->drafts[0].file, PRICING_WHOLE, add_odd_offer, c) < 0)
			abort();
		return;
	}
}

/* A change without effect is left out. The approver could not see it, and it might have one later. */
static void describe(struct change *c)
{
	const struct rules_draft *d = &c->drafts[0];

	free(c->list);
	c->result.list = c->list = xcheck(json_dumps(c->applied, JSON_COMPACT));
	hash_list(c);
	c->result.n_applied = json_array_size(c->applied);
	for (size_t i = 0; i < c->result.n_applied && i < RULES_CHANGES_SHOWN; i++)
		(void)json_array_append(c->result.first, json_array_get(c->applied, i));
	if (rule_bytes_add(&c->top, d->top.data, d->top.len) < 0)
		abort();
	c->result.top = (ProtobufCBinaryData){ c->top.len, c->top.data };
	c->names = rule_names_list(d->file);
	find_odd_prices(c);
	find_odd_offers(c);
}

static void work(void *job)
{
	struct change *c = job;
	json_t *changes = json_loads(c->list, JSON_REJECT_DUPLICATES, NULL);
	bool is_good;

	hash_list(c);
	if (c->hash != NULL && strcmp(c->hash, c->result.hash) != 0)
		is_good = refuse(c, "changes", "the stored list is not the one that was approved");
	else if (rule_changes_check(changes, c->why) < 0)
		is_good = refuse(c, "changes", c->why);
	else
		is_good = are_others_called_off(c) && change_in_force(c, changes);
	for (size_t i = 1; i < c->n_live && is_good; i++)
		is_good = change_waiting(c, i);
	if (is_good)
		describe(c);
	json_decref(changes);
	json_decref(c->applied); /* here, because freeing a long list would hold up the loop */
}

/* ---- on the loop ---- */

static void on_published(void *ctx, const struct rules_result *r)
{
	struct change *c = ctx;

	if (r->param != NULL && strcmp(r->param, "version") == 0) {
		finish(c, ERR_AGAIN, "other rules were published meanwhile");
		return;
	}
	c->result.published = *r;
	(void)json_array_extend(c->warnings, r->warnings);
	c->result.published.warnings = json_array_size(c->warnings) > 0 ? c->warnings : NULL;
	finish(c, r->err, r->message);
}

static void on_stored(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct change *c = ctx;
	const struct rules_request request = { .drafts = c->drafts,
					       .n_drafts = c->n_drafts,
					       .names = c->names,
					       .proposal = c->proposal,
					       .version = c->proposal != NULL ? c->next_version : 0,
					       .reason = c->reason,
					       .is_dry_run = c->proposal == NULL };

	(void)rows;
	if (err < 0)
		finish(c, err, message);
	else
		rules_publish(c->h, &request, on_published, c);
}

static void on_worked(void *job)
{
	struct change *c = job;

	if (c->result.published.param != NULL || c->result.conflict != NULL) {
		finish(c, ERR_INVALID, c->why);
	} else if (c->result.n_applied == 0) {
		finish(c, 0, NULL);
	} else {
		sqltext_array_end(&c->parts);
		rules_store_parts(c->h, &c->parts, on_stored, c);
	}
}

static void on_sources(void *ctx, int err, const PGresult *rows, const char *message)
{
	static const struct background_job how = { work, on_worked, background_keep };
	struct change *c = ctx;

	if (err < 0) {
		finish(c, err, message);
		return;
	}
	c->rows = pg_copy(rows);
	if (background_start(c->h->loop, &how, c) == NULL)
		finish(c, ERR_AGAIN, "no thread can be started");
}

/* False: the database lacks the newest version, or has more that wait than HQ publishes. */
static bool list_versions(struct change *c, struct sqltext *ret)
{
	const struct published_rules *p;
	uint64_t last = 0;

	while ((p = rule_sets_next(&c->h->rule_sets, last, c->now_ms)) != NULL &&
	       c->n_live < VERSIONS_MAX) {
		last = c->live[c->n_live].version = p->version;
		c->live[c->n_live++].starts_s = p->starts_s;
		sqltext_item_int(ret, (int64_t)last);
	}
	sqltext_array_end(ret);
	c->result.base_version = c->live[0].version;
	return (last == c->h->rules_version && last - c->live[0].version <= CALLED_OFF_MAX) ||
	       refuse_unverified(c, c->h->rules_version);
}

void rules_change(struct hqd *h, const struct rules_change_request *request,
		  void (*done)(void *ctx, const struct rules_change_result *result), void *ctx)
{
	struct change *c = xmalloc(sizeof(*c));
	struct sqltext versions = { 0 };

	*c = (struct change){ .h = h,
			      .done = done,
			      .ctx = ctx,
			      .list = xstrdup(request->list),
			      .hash = xstrdup_or_null(request->hash),
			      .proposal = xstrdup_or_null(request->proposal),
			      .reason = xstrdup(request->reason),
			      .now_ms = hq_wall_ms(),
			      .today = hq_today(),
			      .next_version = rules_next_version(h),
			      .stored = xcheck(json_object()),
			      .warnings = xcheck(json_array()),
			      .result.first = xcheck(json_array()),
			      .result.kept = xcheck(json_array()) };
	if (list_versions(c, &versions))
		db_query(h->db, live_sources_sql, 1, (const char *const[]){ versions.data },
			 on_sources, c);
	else
		finish(c, ERR_INVALID, c->why);
	sqltext_finish(&versions);
}
