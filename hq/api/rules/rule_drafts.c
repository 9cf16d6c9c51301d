/* Admin API: checks a rule file that is not published, tries it, or stores it as parts. Called by gate.c.
 *
 *   request ──> price lists of a version ──> compiled ──┬──> answer, with the receipt's price
 *                                                       ├──> a day's journals, page by page ──> answer
 *                                                       └──> parts stored ──> answer
 *
 * A check or a storing also looks up the file's names (rule_names.h) after it is compiled. A trial on a
 * receipt or a day does not, because users also try versions that are published already.
 *
 * A reader's connection fetches and a thread computes, in turns. So the loop only passes the work on, and a
 * draft belongs to one thread at a time. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/background.h"
#include "common/io/date.h"
#include "common/io/json_text.h"
#include "common/io/rules/offer_words.h"
#include "common/io/rules/pricer.h"
#include "common/io/rules/rule_findings.h"
#include "common/io/rules/rule_trial.h"
#include "common/io/rules/rule_words.h"
#include "common/io/rules/top_up_overlaps.h"
#include "hq/api/rules/rules.h"
#include "hq/api/routes.h"
#include "hq/io/clock.h"
#include "hq/io/down/rule_names.h"
#include "hq/io/down/rules.h"
#include "hq/api/rules/receipts.sql.h"
#include "hq/api/rules/rule_drafts.sql.h"

#define DRAFTS_MAX 6 /* at work */
#define DAYS_MAX 2 /* of these, those that price a whole day */
#define FINDINGS_MAX 50

struct rule_draft {
	struct call *call; /* owns the draft */
	json_t *text, *lists, *receipt, *describe; /* of the body; all but the first may be NULL */
	const char *day; /* of the body, or NULL */
	bool is_to_store;
	int64_t today_s; /* when the day began, in store time */
	PGresult *rows; /* owned: for the thread */
	uint8_t *base; /* owned: the source whose price lists it may use */
	size_t base_len;
	struct rule_bytes source, top;
	struct sqltext parts;
	struct rule_file *file; /* owned; NULL: `why` says what is wrong */
	char why[RULES_ERROR_BYTES];
	char *names; /* owned: of rule_names_list(), or NULL */
	json_t *answer;
	struct rule_trial costs;
	PGresult *runs; /* owned */
	int run; /* the row that is being priced */
	int64_t next_seq, n_left_out;
};

static unsigned n_drafts, n_days;

static void rule_draft_finish(void *draft)
{
	struct rule_draft *d = draft;

	n_drafts--;
	n_days -= d->day != NULL;
	rule_trial_finish(&d->costs);
	rule_file_destroy(d->file);
	PQclear(d->rows);
	PQclear(d->runs);
	json_decref(d->answer);
	sqltext_finish(&d->parts);
	free(d->names);
	free(d->base);
	free(d->source.data);
	free(d->top.data);
}

static void start(struct rule_draft *d, const struct background_job *how, const PGresult *rows)
{
	PQclear(d->rows);
	d->rows = pg_copy(rows);
	if (background_start(d->call->h->loop, how, d) == NULL)
		api_reply_failed(d->call->req, ERR_AGAIN, "no thread can be started");
}

/* ---- in a thread ---- */

/* A text that was cut within a character is not valid JSON, so a plain text replaces it. */
static json_t *both_languages(const char *en)
{
	char zh[RULE_TEXT_BYTES];
	json_t *text = json_pack("{s:s, s:s}", "zh", rule_words_zh(en, zh), "en", en);

	return text != NULL ? text :
			      json_pack("{s:s, s:s}", "zh", "内容有误", "en", "it has a mistake");
}

/* Join the pieces of an edited list: new texts, and ranges [from, to] of the base's bytes. So a small change
 * of a large catalog fits into a request. */
static int join_pieces(const json_t *pieces, const char *base, size_t base_len,
		       struct rule_bytes *to)
{
	int r = 0;

	for (size_t i = 0; i < json_array_size(pieces) && r == 0; i++) {
		json_t *piece = json_array_get(pieces, i);
		json_int_t from, end;

		if (json_is_string(piece))
			r = rule_bytes_add(to, json_string_value(piece), json_string_length(piece));
		else if (json_unpack(piece, "[II!]", &from, &end) == 0 && from >= 0 &&
			 from <= end && end <= (json_int_t)base_len)
			r = rule_bytes_add(to, base + from, (size_t)(end - from));
		else
			r = ERR_INVALID;
		if (to->len > RULE_LIST_MAX_BYTES)
			r = ERR_INVALID;
	}
	return r;
}

static char *read_list(void *ctx, const char *name, size_t *ret_len, char *err)
{
	struct rule_draft *d = ctx;
	const json_t *given = json_object_get(d->lists, name);
	const char *text = json_string_value(given);
	struct rule_bytes joined = { 0 };
	char *copy = NULL;
	int r = 0;

	if (text != NULL)
		*ret_len = strlen(text);
	else if (d->base_len > 0)
		text = rule_source_list(d->base, d->base_len, name, ret_len);
	if (text != NULL && json_is_array(given)) {
		r = join_pieces(given, text, *ret_len, &joined);
		text = joined.len > 0 ? (const char *)joined.data : "";
		*ret_len = joined.len;
	}
	if (text == NULL)
		snprintf(err, RULES_ERROR_BYTES, "%s: this price list is missing", name);
	else if (r == ERR_INVALID)
		snprintf(
			err, RULES_ERROR_BYTES,
			"%s: its pieces must be texts or ranges of the old list, with at most 8 MiB in all",
			name);
	else if (r < 0 || rule_source_add_list(&d->source, name, text, *ret_len) < 0 ||
		 (copy = strndup(text, *ret_len)) == NULL)
		snprintf(err, RULES_ERROR_BYTES, "out of memory");
	free(joined.data);
	return copy;
}

static void add_finding(void *list, const struct rule_finding *f)
{
	if (json_array_size(list) < FINDINGS_MAX)
		(void)json_array_append_new(
			list, json_pack("{s:s, s:b, s:o}", "position", f->position, "is_problem",
					(int)f->is_problem, "text", both_languages(f->text)));
}

static void quote(struct rule_draft *d)
{
	char why[RECEIPT_ERROR_BYTES] = "the points or discounts are too many";
	struct pricer *p = pricer_create(d->file);

	if (p != NULL && receipt_read(d->receipt, &p->in, why) == 0 && pricer_run(p) == 0)
		(void)json_object_set_new(d->answer, "quote", pricer_answer(p));
	else
		(void)json_object_set_new(d->answer, "mistake",
					  both_languages(p != NULL ? why : "out of memory"));
	pricer_destroy(p);
}

static int add_part(void *parts, const uint8_t *part, size_t len)
{
	sqltext_item_bytes(parts, part, len);
	return 0;
}

static const struct rule_def *find_def(const struct rule_file *f, const json_t *wanted)
{
	const char *section = json_text(wanted, "section"), *id = json_text(wanted, "id");

	if (strcmp(section, "tiers") == 0 || strcmp(section, "account_types") == 0)
		return NULL; /* their ids may be those of rules too */
	for (size_t i = 0; i < f->n_defs + f->set->n_top_ups; i++) {
		const struct rule_def *def = i < f->n_defs ? &f->defs[i] :
							     &f->top_up_defs[i - f->n_defs];

		if (strcmp(def->kind == RULE_POINTS_PAY ? "points_pay" : def->id, id) == 0)
			return def;
	}
	return NULL;
}

/* As a member without a tier reads it today. */
static void describe(struct rule_draft *d)
{
	const struct rule_def *def = find_def(d->file, d->describe);
	struct offer_reader reader = { .rules = &(struct offer_rules){ .file = d->file },
				       .account_type = "default",
				       .store = "",
				       .now_s = d->today_s };
	struct offer_words zh, en;

	if (def == NULL)
		return;
	reader.stores = json_loads(pg_text(d->rows, 0, 1), 0, NULL);
	offer_describe(&reader, def, &zh);
	reader.is_english = true;
	offer_describe(&reader, def, &en);
	json_decref(reader.stores);
	(void)json_object_set_new(d->answer, "words",
				  json_pack("{s:{s:s, s:s}, s:{s:s, s:s}}", "phrase", "zh",
					    zh.phrase, "en", en.phrase, "terms", "zh", zh.terms,
					    "en", en.terms));
}

/* What follows the reading. ERR_FULL. */
static int use_file(struct rule_draft *d)
{
	json_t *findings;
	int32_t day;

	if (d->receipt == NULL && d->day == NULL)
		d->names = rule_names_list(d->file);
	if (d->is_to_store)
		return rule_source_cut(d->source.data, d->source.len, add_part, &d->parts, &d->top);
	findings = json_array();
	if (json_object_set_new(d->answer, "findings", findings) != 0 ||
	    rule_findings(d->file, PRICING_WHOLE, add_finding, findings) < 0)
		return ERR_FULL;
	if (d->describe != NULL)
		describe(d);
	if (d->receipt != NULL)
		quote(d);
	else
		(void)json_object_set_new(d->answer, "top_up_overlaps",
					  top_up_overlaps_json(d->file, d->today_s));
	return d->day != NULL && date_parse(d->day, &day) == 0 ?
		       rule_trial_init(&d->costs, d->file, day, day) :
		       0;
}

static void compile(void *job)
{
	struct rule_draft *d = job;
	const char *text = json_string_value(d->text);
	size_t len = json_string_length(d->text);

	if (PQntuples(d->rows) > 0 && !pg_null(d->rows, 0, 0) &&
	    pg_bytes_dup(d->rows, 0, 0, &d->base, &d->base_len) < 0)
		d->base_len = 0;
	if (rule_bytes_add(&d->source, text, len) == 0 &&
	    rule_file_read(text, len, read_list, d, &d->file, d->why) < 0)
		return;
	if (d->file == NULL || use_file(d) < 0) {
		snprintf(d->why, sizeof(d->why), "out of memory");
		rule_file_destroy(d->file);
		d->file = NULL;
	}
}

static void price_page(void *job)
{
	struct rule_draft *d = job;

	for (int i = 0; i < PQntuples(d->rows); i++)
		d->n_left_out += !rule_trial_add(&d->costs, pg_text(d->rows, i, 0));
}

/* ---- a day's receipts ---- */

static void next_page(void *job);

static void on_page(struct call *c, const PGresult *rows)
{
	static const struct background_job how = { price_page, next_page, background_keep };

	start(c->state, &how, rows);
}

static void reply_costs(struct rule_draft *d)
{
	json_t *sums = rule_trial_sums(&d->costs);

	(void)json_object_set_new(sums, "left_out", json_integer(d->n_left_out));
	(void)json_object_set_new(sums, "asks_customer", json_boolean(d->costs.asks_customer));
	if (d->costs.ignores_budgets)
		(void)json_object_set_new(sums, "ignores_budgets", json_true());
	(void)json_object_set(d->answer, "costs", sums);
	call_reply(d->call, json_incref(d->answer));
}

static void next_page(void *job)
{
	struct rule_draft *d = job;

	if (d->next_seq > 0 && d->next_seq > pg_int(d->runs, d->run, RECEIPT_RUNS_TO)) {
		d->run++;
		d->next_seq = 0;
	}
	if (d->run == PQntuples(d->runs)) {
		reply_costs(d);
		return;
	}
	if (http_is_gone(d->call->req) || d->call->h->is_stopping) {
		api_reply_failed(d->call->req, ERR_AGAIN, "the trial was given up");
		return;
	}
	if (d->next_seq == 0)
		d->next_seq = pg_int(d->runs, d->run, RECEIPT_RUNS_FROM);
	d->costs.by.store = pg_text(d->runs, d->run, RECEIPT_RUNS_STORE);
	d->costs.by.region = (int32_t)pg_int(d->runs, d->run, RECEIPT_RUNS_REGION);
	call_set_text(d->call, "store", d->costs.by.store);
	call_set_int(d->call, "incarnation", pg_int(d->runs, d->run, RECEIPT_RUNS_INCARNATION));
	call_set_int(d->call, "from", d->next_seq);
	d->next_seq += RECEIPT_PAGE_SEQS;
	call_set_int(d->call, "to", d->next_seq - 1);
	call_query(d->call, via_reader, STATEMENT(receipt_page), on_page);
}

static void on_runs(struct call *c, const PGresult *rows)
{
	struct rule_draft *d = c->state;

	d->runs = pg_copy(rows);
	next_page(d);
}

/* ---- the calls ---- */

static void on_stored(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct rule_draft *d = ctx;

	(void)rows;
	if (err < 0) {
		api_reply_failed(d->call->req, err, message);
		return;
	}
	call_reply(d->call, json_pack("{s:o}", "parts", api_base64(d->top.data, d->top.len)));
}

void api_reply_rule_mistake(struct http_request *req, const char *param, const char *why)
{
	char zh[RULE_TEXT_BYTES];
	json_t *facts = api_detail(rule_words_zh(why, zh), why);
	json_t *error = api_error_json(CODE_BAD_VALUE, param, facts, http_trace_id(req));

	json_decref(facts);
	(void)json_object_set_new(json_object_get(error, "error"), "message", both_languages(why));
	api_reply(req, code_status(CODE_BAD_VALUE), error);
}

static void use_checked(struct rule_draft *d)
{
	if (d->is_to_store && d->file == NULL) {
		api_reply_rule_mistake(d->call->req, "file", d->why);
	} else if (d->is_to_store) {
		sqltext_array_end(&d->parts);
		rules_store_parts(d->call->h, &d->parts, on_stored, d);
	} else if (d->file == NULL) {
		(void)json_object_set_new(d->answer, "mistake", both_languages(d->why));
		call_reply(d->call, json_incref(d->answer));
	} else if (d->day != NULL) {
		call_set_text(d->call, "since", d->day);
		call_set_text(d->call, "until", d->day);
		call_query(d->call, via_reader, STATEMENT(receipt_runs), on_runs);
	} else {
		call_reply(d->call, json_incref(d->answer));
	}
}

static void on_names(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct rule_draft *d = ctx;

	if (err < 0) {
		api_reply_failed(d->call->req, err, message);
		return;
	}
	if (rule_names_find_mistake(rows, d->why)) {
		rule_file_destroy(d->file);
		d->file = NULL;
	} else if (!d->is_to_store) {
		rule_names_findings(rows, add_finding, json_object_get(d->answer, "findings"));
	}
	use_checked(d);
}

static void on_compiled(void *job)
{
	struct rule_draft *d = job;

	if (d->file != NULL && d->names != NULL)
		rule_names_query(d->call->h, api_reader(d->call->h, d->call->req), d->names,
				 on_names, d);
	else
		use_checked(d);
}

static void on_base(struct call *c, const PGresult *rows)
{
	static const struct background_job how = { compile, on_compiled, background_keep };

	start(c->state, &how, rows);
}

static void begin(struct call *c, bool is_to_store)
{
	struct rule_draft *d;

	if (n_drafts == DRAFTS_MAX || (call_has(c, "day") && n_days == DAYS_MAX)) {
		api_reply_failed(c->req, ERR_AGAIN, "too many rule files are being tried");
		return;
	}
	d = c->state = call_own(c, call_alloc(c, sizeof(*d)), rule_draft_finish);
	d->call = c;
	d->text = call_json(c, "file");
	d->lists = call_json(c, "lists");
	d->receipt = call_json(c, "receipt");
	d->describe = call_json(c, "describe");
	d->day = call_text(c, "day");
	d->is_to_store = is_to_store;
	d->today_s = hq_today() * INT64_C(86400);
	d->answer = json_pack("{s:I, s:I}", "newest_version", (json_int_t)c->h->rules_version,
			      "next_version", (json_int_t)rules_next_version(c->h));
	n_drafts++;
	n_days += d->day != NULL;
	call_set(c, "needs_stores", json_boolean(d->describe != NULL));
	call_query(c, via_reader, STATEMENT(base_source), on_base);
}

void call_try_rules(struct call *c)
{
	begin(c, false);
}

void call_store_rule_draft(struct call *c)
{
	begin(c, true);
}
