#include "hq/io/down/rules.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/till/rules.h"
#include "common/io/background.h"
#include "common/io/fault.h"
#include "common/io/log.h"
#include "common/io/sign.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/down/down.h"
#include "hq/io/down/rule_names.h"
#include "hq/io/streams.h"
#include "hq/io/down/rules.sql.h"

#define RULES_ARENA_BYTES (4u << 20)
#define SIGNED_EXTRA_BYTES 100 /* key id, signature and their headers */

struct version {
	struct rules_draft draft; /* of a set in parts */
	Trib__V1__RuleSet set; /* what is signed */
	ProtobufCBinaryData signed_set; /* owned */
};

/*   JSON ──plain──────────────────────────────────────────────────────┐
 *     └──> parts stored ──┬──> compiled in a thread ──┬──> names found ──┴──> numbered, signed, written
 *   top ──────────────────┘                 drafts ───┘ */
struct publish {
	struct hqd *h;
	void (*done)(void *ctx, const struct rules_result *result);
	void *ctx;
	char *reason;
	char *proposal; /* owned, or NULL */
	uint64_t wanted; /* version; 0: any */
	bool is_dry_run, is_file;
	struct arena arena;
	void *memory; /* of the arena; owned */
	struct version versions[1 + RULES_MAX_WAITING]; /* a file has one */
	size_t n_versions;
	PGresult *upload; /* owned: for the thread */
	char *names; /* owned: of rule_names_list(), or NULL */
	bool *is_sent; /* of a plain set, for each of the first n_streams streams; owned */
	uint32_t n_streams;
	struct rules_result result;
	char why[RULES_ERROR_BYTES];
};

static void finish(struct publish *p, int err, const char *message)
{
	p->result.err = err;
	p->result.message = p->result.param != NULL ? p->why : message;
	if (p->done != NULL)
		p->done(p->ctx, &p->result);
	for (size_t i = 0; i < p->n_versions; i++) {
		rules_draft_finish(&p->versions[i].draft);
		free(p->versions[i].signed_set.data);
	}
	json_decref(p->result.warnings);
	PQclear(p->upload);
	free(p->names);
	free(p->is_sent);
	free(p->proposal);
	free(p->reason);
	free(p->memory);
	free(p);
}

uint64_t rules_next_version(const struct hqd *h)
{
	return h->rules_version < h->first_rules ? h->first_rules : h->rules_version + 1;
}

/* Check what depends on the versions before this one. */
static int check_turn(struct publish *p)
{
	const struct rule_sets *all = &p->h->rule_sets;
	const struct published_rules *newest = all->n > 0 ? &all->list[all->n - 1] : NULL;
	struct rules_result *r = &p->result;
	int64_t now = hq_wall_ms();
	size_t n_waiting = 0;

	r->version = rules_next_version(p->h);
	if (p->wanted != 0 && p->wanted != r->version) {
		r->param = "version";
		snprintf(p->why, sizeof(p->why), "versions %s; the next one is %llu",
			 p->wanted < r->version ? "never go backwards" : "have no gaps",
			 (unsigned long long)r->version);
		return ERR_INVALID;
	}
	if (!p->is_file)
		return 0; /* it replaces each version that waits by one with the same start */
	if (p->wanted == 0 && newest != NULL && !newest->is_from_file) { /* CG6 */
		r->param = "version";
		snprintf(
			p->why, sizeof(p->why),
			"version %llu was changed in the console or recovered, and this file would "
			"replace it; compare them with rules diff, and then add --as %llu",
			(unsigned long long)newest->version, (unsigned long long)r->version);
		return ERR_INVALID;
	}
	r->n_overtaken = 0;
	for (const struct published_rules *x = rule_sets_next(all, 0, now); x != NULL;
	     x = rule_sets_next(all, x->version, now)) {
		if (x == rule_sets_due(all, now))
			continue;
		if (x->starts_s < p->versions[0].set.starts_s)
			n_waiting++;
		else if (r->n_overtaken < RULES_MAX_WAITING)
			r->overtaken[r->n_overtaken++] = x->version;
	}
	if (n_waiting < RULES_MAX_WAITING)
		return 0;
	r->param = "at";
	snprintf(p->why, sizeof(p->why), "at most %d versions can wait for their time",
		 RULES_MAX_WAITING);
	return ERR_INVALID;
}

/* Number, pack and sign the rule set. */
static int seal(struct publish *p, struct version *v, uint64_t number)
{
	size_t mark = p->arena.used, len;
	Trib__V1__Signed *s;
	uint8_t *payload;
	int r;

	v->set.version = number;
	if (!v->set.has_starts_s)
		v->set.effective_ms = hq_wall_ms();
	len = trib__v1__rule_set__get_packed_size(&v->set);
	payload = arena_alloc(&p->arena, len + 1);
	if (payload == NULL)
		return ERR_FULL;
	trib__v1__rule_set__pack(&v->set, payload);
	r = sign_payload(&p->arena, SIGN_DOMAIN_RULES, payload, len, p->h->keys.sign_secret, &s);
	if (r < 0)
		return r;
	v->signed_set.len = trib__v1__signed__get_packed_size(s);
	if (v->signed_set.len > RULES_MAX_SIGNED)
		return ERR_FULL;
	free(v->signed_set.data);
	v->signed_set.data = xmalloc(v->signed_set.len);
	trib__v1__signed__pack(s, v->signed_set.data);
	p->arena.used = mark;
	return 0;
}

static void add_insert(const struct publish *p, const struct version *v, const char *closed,
		       struct down_op *op)
{
	const Trib__V1__RuleSet *set = &v->set;
	char version[24], starts[24], effective[24];
	const struct book_statement insert = {
		.sql = insert_rule_set_sql,
		.n_params = 10,
		.values = { version, set->name, (const char *)v->signed_set.data,
			    set->has_source ? (const char *)set->source.data : "", p->reason,
			    (const char *)v->draft.top.data, set->has_starts_s ? starts : NULL,
			    effective, closed, p->proposal },
		.lengths = { [2] = (int)v->signed_set.len,
			     [3] = (int)set->source.len,
			     [5] = (int)v->draft.top.len },
		.want_rows = 1,
	};

	snprintf(version, sizeof(version), "%llu", (unsigned long long)set->version);
	snprintf(starts, sizeof(starts), "%lld", (long long)set->starts_s);
	snprintf(effective, sizeof(effective), "%lld", (long long)set->effective_ms);
	down_op_statement(op, &insert);
}

static int fill(void *ctx, struct down_op *op)
{
	struct publish *p = ctx;
	const struct version *first = &p->versions[0];
	struct sqltext closed = { 0 }; /* rules_deliver() sends it to these logs later */
	int r = check_turn(p);

	for (size_t i = 0; i < p->n_versions && r == 0; i++)
		r = seal(p, &p->versions[i], p->result.version + i);
	if (r < 0)
		return r;
	down_list_holders(p->h, recovery_is_log_open, false, &closed);
	for (size_t i = 0; i < p->n_versions; i++)
		add_insert(p, &p->versions[i], closed.data, op);
	sqltext_finish(&closed);
	free(p->is_sent);
	p->n_streams = p->h->n_streams;
	p->is_sent = xcalloc((size_t)p->n_streams + 1, sizeof(*p->is_sent));
	for (uint32_t i = 0; r == 0 && !first->set.has_parts && i < p->n_streams; i++) {
		Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;

		m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_RULE_SET;
		m.rule_set = first->signed_set;
		m.has_rules_wait_ms = 1; /* 0: at once, whatever the store's clock and ours show */
		p->is_sent[i] = streams_is_log_open(p->h, p->h->streams[i]);
		if (p->is_sent[i])
			r = down_op_add(op, p->h->streams[i], &m);
	}
	return r;
}

static void keep(struct publish *p, struct version *v)
{
	const struct published_rules row = { .version = v->set.version,
					     .starts_s = v->set.starts_s,
					     .effective_ms = v->set.effective_ms,
					     .is_in_parts = v->set.has_parts,
					     .is_from_file = p->is_file };
	struct rule_version compiled;
	struct hqd *h = p->h;

	if (rule_version_init_read(&v->set, v->draft.file, &compiled, p->why) < 0)
		abort(); /* it was checked, so memory has run out */
	rule_sets_keep(&h->rule_sets, rule_sets_add(&h->rule_sets, &row), &compiled, hq_wall_ms());
	h->rules_version = row.version;
	if (row.is_in_parts)
		return;
	free(h->plain_rules.data);
	h->plain_rules = v->signed_set;
	h->plain_version = row.version;
	v->signed_set.data = NULL;
	for (uint32_t i = 0; i < p->n_streams; i++) {
		if (h->streams[i]->is_active && p->is_sent[i])
			h->streams[i]->rules.sent = row.version;
	}
}

static void on_published(void *ctx, int err, const char *message)
{
	struct publish *p = ctx;

	FAULT_POINT("hq.after_rules");
	/* After an unknown outcome the state was read anew, and may have this version already. */
	if (err == 0 && p->h->rules_version < p->result.version) {
		for (struct version *v = p->versions; v < p->versions + p->n_versions; v++) {
			keep(p, v);
			log_event(LOG_LEVEL_NOTICE, "rules_published", "version=%llu",
				  (unsigned long long)v->set.version);
		}
		rules_deliver_all(p->h);
	}
	finish(p, err, message);
}

static void submit(struct publish *p)
{
	p->result.format = p->versions[0].set.format;
	if (p->is_dry_run) {
		finish(p, check_turn(p), NULL);
		return;
	}
	if (p->versions[0].set.has_starts_s)
		rules_ensure_base(p->h); /* for the time until then */
	FAULT_POINT("hq.before_rules");
	down_append(p->h, fill, on_published, p);
}

/* ---- sets in parts ---- */

int rules_draft_read(struct rules_draft *d, const uint8_t *source, size_t len, char *why)
{
	int r = rule_source_read(source, len, &d->file, why);
	const char *mistake;
	Trib__V1__RuleSet set;

	if (r < 0)
		return r;
	set = *d->file->set;
	set.version = 1;
	if (rules_validate(&set, &mistake) < 0) {
		snprintf(why, RULES_ERROR_BYTES, "%s", mistake);
		return ERR_INVALID;
	}
	rule_hash(source, len, d->source_hash);
	return 0;
}

void rules_draft_finish(struct rules_draft *d)
{
	rule_file_destroy(d->file);
	free(d->top.data);
	*d = (struct rules_draft){ 0 };
}

/* Fill in what is signed, except for its number. It borrows from the draft. */
static void describe_draft(struct version *v)
{
	struct rules_draft *d = &v->draft;

	trib__v1__rule_set__init(&v->set);
	v->set.name = d->file->set->name;
	v->set.has_parts = v->set.has_source_hash = v->set.has_format = true;
	v->set.parts = (ProtobufCBinaryData){ d->top.len, d->top.data };
	v->set.source_hash = (ProtobufCBinaryData){ RULE_HASH_BYTES, d->source_hash };
	v->set.format = d->file->format;
	v->set.has_starts_s = d->starts_s != 0;
	v->set.starts_s = d->starts_s;
	v->set.effective_ms = d->effective_ms;
}

static void refuse(struct publish *p, const char *param, const char *why)
{
	p->result.param = param;
	snprintf(p->why, sizeof(p->why), "%s", why);
}

static void on_names(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct publish *p = ctx;

	if (err < 0) {
		finish(p, err, message);
	} else if (rule_names_find_mistake(rows, p->why)) {
		p->result.param = "rules";
		finish(p, ERR_INVALID, NULL);
	} else {
		p->result.warnings = rule_names_warnings(rows);
		submit(p);
	}
}

static void check_drafts(struct publish *p)
{
	for (size_t i = 0; i < p->n_versions; i++)
		describe_draft(&p->versions[i]);
	rule_names_query(p->h, p->h->db, p->names, on_names, p);
}

/* A plain set names nothing, but it removes all tiers and coupons. */
static void check_plain(struct publish *p)
{
	if (rule_names_can_be_lost(p->h))
		rule_names_query(p->h, p->h->db, RULE_NAMES_NONE, on_names, p);
	else
		submit(p);
}

/* In a thread, because 20,000 articles take longer than a till may wait for a grant. */
static void compile(void *job)
{
	struct publish *p = job;
	struct rules_draft *d = &p->versions[0].draft;
	uint8_t *source = NULL;
	size_t len;

	if (pg_null(p->upload, 0, UPLOAD_SOURCE) ||
	    pg_bytes_dup(p->upload, 0, UPLOAD_SOURCE, &source, &len) < 0)
		refuse(p, "parts", "one of them has not been sent");
	else if (len > RULE_SOURCE_MAX_BYTES)
		refuse(p, "parts", "they make up more than 64 MiB");
	else if (rules_draft_read(d, source, len, p->why) < 0)
		p->result.param = "rules";
	else
		p->names = rule_names_list(d->file);
	free(source);
}

static void on_compiled(void *job)
{
	struct publish *p = job;

	if (p->result.param != NULL)
		finish(p, ERR_INVALID, NULL);
	else
		check_drafts(p);
}

static void on_source(void *ctx, int err, const PGresult *rows, const char *message)
{
	static const struct background_job how = { compile, on_compiled, background_keep };
	struct publish *p = ctx;
	struct rules_draft *d = &p->versions[0].draft;

	if (err < 0) {
		finish(p, err, message);
		return;
	}
	d->effective_ms = pg_int(rows, 0, UPLOAD_EFFECTIVE_MS);
	p->upload = pg_copy(rows);
	if (d->starts_s != 0 && d->effective_ms <= hq_wall_ms()) {
		refuse(p, "at", "this time is over in all stores");
		finish(p, ERR_INVALID, NULL);
	} else if (background_start(p->h->loop, &how, p) == NULL) {
		finish(p, ERR_AGAIN, "no thread can be started");
	}
}

static void read_source(struct publish *p)
{
	const struct rules_draft *d = &p->versions[0].draft;
	struct sqltext top = { 0 };
	char starts[24];

	sqltext_add_hex(&top, d->top.data, d->top.len);
	snprintf(starts, sizeof(starts), "%lld", (long long)d->starts_s);
	db_query(p->h->db, upload_sql, 2, (const char *const[]){ top.data, starts }, on_source, p);
	sqltext_finish(&top);
}

void rules_store_parts(struct hqd *h, const struct sqltext *parts, db_callback done, void *ctx)
{
	db_query(h->db,
		 "INSERT INTO trib.rule_part SELECT sha256(p), p FROM unnest($1::bytea[]) p"
		 " ON CONFLICT DO NOTHING",
		 1, (const char *const[]){ parts->data }, done, ctx);
}

static void on_stored(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)rows;
	if (err < 0)
		finish(ctx, err, message);
	else
		read_source(ctx);
}

static int add_part(void *ctx, const uint8_t *part, size_t len)
{
	sqltext_item_bytes(ctx, part, len);
	return 0;
}

static void store_json(struct publish *p, const json_t *json)
{
	char *text = xcheck(json_dumps(json, JSON_COMPACT | JSON_ENCODE_ANY));
	struct sqltext parts = { 0 };

	if (rule_source_cut((const uint8_t *)text, strlen(text), add_part, &parts,
			    &p->versions[0].draft.top) < 0)
		abort();
	sqltext_array_end(&parts);
	rules_store_parts(p->h, &parts, on_stored, p);
	sqltext_finish(&parts);
	free(text);
}

/* True if it is a plain set that fits one message, whatever its version and time. */
static bool take_plain(struct publish *p, const json_t *json)
{
	Trib__V1__RuleSet *set;

	if (rules_from_json(json, INT64_MAX, INT64_MAX, &p->arena, &set, p->why) < 0 ||
	    trib__v1__rule_set__get_packed_size(set) + SIGNED_EXTRA_BYTES > RULES_MAX_SIGNED) {
		arena_reset(&p->arena);
		return false;
	}
	p->versions[0].set = *set;
	return true;
}

void rules_publish(struct hqd *h, const struct rules_request *request,
		   void (*done)(void *ctx, const struct rules_result *result), void *ctx)
{
	struct publish *p = xmalloc(sizeof(*p));

	*p = (struct publish){ .h = h,
			       .done = done,
			       .ctx = ctx,
			       .reason = xstrdup(request->reason),
			       .proposal = xstrdup_or_null(request->proposal),
			       .names = xstrdup_or_null(request->names),
			       .wanted = request->version,
			       .is_dry_run = request->is_dry_run,
			       .is_file = request->n_drafts == 0,
			       .memory = xmalloc(RULES_ARENA_BYTES),
			       .versions[0].draft.starts_s = request->starts_s,
			       .n_versions = request->n_drafts > 0 ? request->n_drafts : 1 };
	assert(p->n_versions <= 1 + RULES_MAX_WAITING);
	if (rule_bytes_add(&p->versions[0].draft.top, request->top.data, request->top.len) < 0)
		abort();
	arena_init(&p->arena, p->memory, RULES_ARENA_BYTES);
	for (size_t i = 0; i < request->n_drafts; i++) {
		p->versions[i].draft = request->drafts[i];
		request->drafts[i] = (struct rules_draft){ 0 };
	}
	if (!p->is_file)
		check_drafts(p);
	else if (request->json == NULL)
		read_source(p);
	else if (request->starts_s == 0 && take_plain(p, request->json))
		check_plain(p);
	else
		store_json(p, request->json);
}

void rules_ensure_base(struct hqd *h)
{
	struct rules_request base = { .version = 1, .reason = "the base rules" };
	json_t *json;

	if (h->rules_version > 0)
		return;
	base.json = json = xcheck(json_loads(rules_base_json, 0, NULL));
	rules_publish(h, &base, NULL, NULL);
	json_decref(json);
}
