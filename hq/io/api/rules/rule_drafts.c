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
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/background.h"
#include "common/io/date.h"
#include "common/io/rules/pricer.h"
#include "common/io/rules/rule_findings.h"
#include "common/io/rules/rule_trial.h"
#include "common/io/rules/rule_words.h"
#include "common/io/xalloc.h"
#include "hq/io/api/rules/rules.h"
#include "hq/io/api/routes.h"
#include "hq/io/down/rule_names.h"
#include "hq/io/down/rules.h"
#include "hq/io/api/rules/receipts.sql.h"
#include "hq/io/api/rules/rule_drafts.sql.h"

#define DRAFTS_MAX 6 /* at work */
#define DAYS_MAX 2 /* of these, those that price a whole day */
#define FINDINGS_MAX 50

struct rule_draft {
	struct hqd *h;
	struct http_request *req;
	struct json_body body;
	json_t *text, *lists, *receipt; /* of the body; the last two may be NULL */
	const char *day; /* of the body, or NULL */
	bool is_to_store;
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

static void rule_draft_free(void *job)
{
	struct rule_draft *d = job;

	rule_trial_finish(&d->costs);
	rule_file_destroy(d->file);
	PQclear(d->rows);
	PQclear(d->runs);
	json_decref(d->answer);
	sqltext_finish(&d->parts);
	body_finish(&d->body);
	free(d->names);
	free(d->base);
	free(d->source.data);
	free(d->top.data);
	free(d);
}

/* The request has been answered. */
static void end(struct rule_draft *d)
{
	n_drafts--;
	n_days -= d->day != NULL;
	rule_draft_free(d);
}

static void fail(struct rule_draft *d, int err, const char *message)
{
	api_reply_failed(d->req, err, message);
	end(d);
}

static void reply(struct rule_draft *d)
{
	api_reply(d->req, 200, json_incref(d->answer));
	end(d);
}

/* We keep the draft if no thread starts, and never abandon one that runs. */
static void keep(void *job)
{
	(void)job;
}

static void start(struct rule_draft *d, const struct background_job *how, const PGresult *rows)
{
	PQclear(d->rows);
	d->rows = rows != NULL ? pg_copy(rows) : NULL;
	if (background_start(d->h->loop, how, d) == NULL)
		fail(d, ERR_AGAIN, "no thread can be started");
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

static const char *base_list(const struct rule_draft *d, const char *name, size_t *ret_len)
{
	const char *at = (const char *)d->base, *found = NULL;

	/* Pieces of odd number are names; see rule_source.h. */
	for (size_t used = 0, piece = 0; used < d->base_len; piece++) {
		*ret_len = strnlen(at + used, d->base_len - used);
		if (found != NULL)
			return at + used;
		if (piece % 2 == 1 && *ret_len == strlen(name) &&
		    memcmp(at + used, name, *ret_len) == 0)
			found = name;
		used += *ret_len + 1;
	}
	return NULL;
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
	else
		text = base_list(d, name, ret_len);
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
	if (d->receipt != NULL)
		quote(d);
	return d->day != NULL && date_parse(d->day, &day) == 0 ?
		       rule_trial_init(&d->costs, d->file, day, day) :
		       0;
}

static void compile(void *job)
{
	struct rule_draft *d = job;
	const char *text = json_string_value(d->text);
	size_t len = json_string_length(d->text);

	if (d->rows != NULL && PQntuples(d->rows) > 0 && !pg_null(d->rows, 0, 0) &&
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

static void on_page(void *ctx, int err, const PGresult *rows, const char *message)
{
	static const struct background_job how = { price_page, next_page, keep };

	if (err < 0)
		fail(ctx, err, message);
	else
		start(ctx, &how, rows);
}

static void reply_costs(struct rule_draft *d)
{
	json_t *sums = rule_trial_sums(&d->costs);

	(void)json_object_set_new(sums, "left_out", json_integer(d->n_left_out));
	(void)json_object_set_new(sums, "asks_customer", json_boolean(d->costs.asks_customer));
	if (d->costs.ignores_budgets)
		(void)json_object_set_new(sums, "ignores_budgets", json_true());
	(void)json_object_set(d->answer, "costs", sums);
	reply(d);
}

static void next_page(void *job)
{
	struct rule_draft *d = job;
	char from[24], to[24];

	if (d->next_seq > 0 && d->next_seq > pg_int(d->runs, d->run, RECEIPT_RUNS_LAST)) {
		d->run++;
		d->next_seq = 0;
	}
	if (d->run == PQntuples(d->runs)) {
		reply_costs(d);
		return;
	}
	if (http_is_gone(d->req) || d->h->is_stopping) {
		fail(d, ERR_AGAIN, "the trial was given up");
		return;
	}
	if (d->next_seq == 0)
		d->next_seq = pg_int(d->runs, d->run, RECEIPT_RUNS_FIRST);
	d->costs.by.store = pg_text(d->runs, d->run, RECEIPT_RUNS_STORE_CODE);
	d->costs.by.region = (int32_t)pg_int(d->runs, d->run, RECEIPT_RUNS_REGION);
	snprintf(from, sizeof(from), "%lld", (long long)d->next_seq);
	d->next_seq += RECEIPT_PAGE_SEQS;
	snprintf(to, sizeof(to), "%lld", (long long)d->next_seq - 1);
	db_query(api_reader(d->h, d->req), receipt_page_sql, 4,
		 (const char *const[]){ d->costs.by.store,
					pg_text(d->runs, d->run, RECEIPT_RUNS_INCARNATION), from,
					to },
		 on_page, d);
}

static void on_runs(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct rule_draft *d = ctx;

	if (err < 0) {
		fail(d, err, message);
		return;
	}
	d->runs = pg_copy(rows);
	next_page(d);
}

/* ---- the calls ---- */

static void on_stored(void *ctx, int err, const PGresult *rows, const char *message)
{
	char top[2 * RULE_TOP_MAX_BYTES];
	struct rule_draft *d = ctx;

	(void)rows;
	if (err < 0) {
		fail(d, err, message);
		return;
	}
	sodium_bin2base64(top, sizeof(top), d->top.data, d->top.len,
			  sodium_base64_VARIANT_ORIGINAL);
	api_reply(d->req, 200, json_pack("{s:s}", "parts", top));
	end(d);
}

void api_reply_rule_mistake(struct http_request *req, const char *param, const char *why)
{
	json_t *facts = json_pack("{s:s}", "detail", why);
	json_t *error = api_error_json(CODE_BAD_VALUE, param, facts, http_trace_id(req));

	json_decref(facts);
	(void)json_object_set_new(json_object_get(error, "error"), "message", both_languages(why));
	api_reply(req, code_status(CODE_BAD_VALUE), error);
}

static void use_checked(struct rule_draft *d)
{
	if (d->is_to_store && d->file == NULL) {
		api_reply_rule_mistake(d->req, "file", d->why);
		end(d);
	} else if (d->is_to_store) {
		sqltext_array_end(&d->parts);
		rules_store_parts(d->h, &d->parts, on_stored, d);
	} else if (d->file == NULL) {
		(void)json_object_set_new(d->answer, "mistake", both_languages(d->why));
		reply(d);
	} else if (d->day != NULL) {
		db_query(api_reader(d->h, d->req), receipt_runs_sql, 2,
			 (const char *const[]){ d->day, d->day }, on_runs, d);
	} else {
		reply(d);
	}
}

static void on_names(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct rule_draft *d = ctx;

	if (err < 0) {
		fail(d, err, message);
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
		rule_names_query(d->h, api_reader(d->h, d->req), d->names, on_names, d);
	else
		use_checked(d);
}

static void on_base(void *ctx, int err, const PGresult *rows, const char *message)
{
	static const struct background_job how = { compile, on_compiled, keep };

	if (err < 0)
		fail(ctx, err, message);
	else
		start(ctx, &how, rows);
}

static void read_body(struct rule_draft *d, char version[24], char proposal[24])
{
	struct body_scope *top = &d->body.top;
	int32_t day;

	d->text = body_raw(top, "file", BODY_REQUIRED);
	if (d->text != NULL && json_string_length(d->text) == 0)
		body_fail(top, "file", CODE_BAD_VALUE, "must be a string");
	d->lists = body_raw(top, "lists", BODY_OPTIONAL);
	if (d->lists != NULL && !json_is_object(d->lists))
		body_fail(top, "lists", CODE_BAD_VALUE, "must be an object");
	snprintf(version, 24, "%lld",
		 (long long)body_int(top, "lists_of_version", BODY_OPTIONAL, 1, INT64_MAX, 0));
	snprintf(proposal, 24, "%lld",
		 (long long)body_int(top, "lists_of_proposal", BODY_OPTIONAL, 1, INT64_MAX, 0));
	if (d->is_to_store)
		return;
	d->receipt = body_raw(top, "receipt", BODY_OPTIONAL);
	d->day = body_text(top, "day", BODY_OPTIONAL, &(struct body_text){ 1, 64, BODY_ANY });
	if (d->day != NULL && date_parse(d->day, &day) < 0)
		body_fail(top, "day", CODE_BAD_VALUE, "must be a date such as 2027-01-31");
}

static void begin(struct hqd *h, struct http_request *req, bool is_to_store)
{
	struct rule_draft *d = xcalloc(1, sizeof(*d));
	char version[24], proposal[24];

	d->h = h;
	d->req = req;
	d->is_to_store = is_to_store;
	d->answer = json_pack("{s:I, s:I}", "newest_version", (json_int_t)h->rules_version,
			      "next_version", (json_int_t)rules_next_version(h));
	api_open_body(req, &d->body);
	read_body(d, version, proposal);
	n_drafts++;
	n_days += d->day != NULL;
	if (!api_check_body(req, &d->body))
		end(d);
	else if (n_drafts > DRAFTS_MAX || (d->day != NULL && n_days > DAYS_MAX))
		fail(d, ERR_AGAIN, "too many rule files are being tried");
	else
		db_query(api_reader(h, req), base_source_sql, 2,
			 (const char *const[]){ version, proposal }, on_base, d);
}

void api_try_rules(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	begin(h, req, false);
}

void api_store_rule_draft(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	begin(h, req, true);
}
