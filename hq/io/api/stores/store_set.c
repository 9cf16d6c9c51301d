/* Admin API: changes a store's settings. Called by gate.c. */
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "hq/io/api/routes.h"
#include "hq/io/down/settings.h"
#include "hq/io/relays/relays.h"
#include "hq/io/api/stores/store_set.sql.h"

/* A store's legal entity is no setting: its books are that entity's for ever. */

struct change {
	struct book_op op;
	struct hqd *h;
	struct http_request *req;
	struct http_match match; /* the path: its first part is the store's code */
	struct sqltext time_zone, cutoff, name, name_en; /* empty: not changed */
	char reason[201];
};

static void log_change(const struct change *c)
{
	struct log_value store, zone, reason;

	log_event(LOG_LEVEL_NOTICE, "store_set", "store=%s time_zone=%s cutoff_min=%s reason=%s",
		  log_quote(&store, c->match.arg[0]), log_quote(&zone, c->time_zone.data),
		  c->cutoff.data != NULL ? c->cutoff.data : "-", log_quote(&reason, c->reason));
}

static void on_done(struct book_op *op, int err, const char *message)
{
	struct change *c = op->ctx;

	if (err == 0) {
		log_change(c);
		settings_changed(c->h, c->match.arg[0]);
		relays_directory_changed(c->h);
		api_show_store(c->h, c->req, &c->match);
	} else if (err == ERR_STATE) {
		api_reply_error(c->req, CODE_NOT_FOUND, "store", NULL);
	} else if (err == ERR_INVALID) {
		api_reply_error(c->req, CODE_BAD_VALUE, "time_zone",
				json_pack("{s:s}", "detail", SETTINGS_ZONE_WRONG));
	} else {
		api_reply_failed(c->req, err, message);
	}
	sqltext_finish(&c->time_zone);
	sqltext_finish(&c->cutoff);
	sqltext_finish(&c->name);
	sqltext_finish(&c->name_en);
	free(c);
}

/* The third statement makes the store's settings due: settings.c sends them. */
static void submit(struct change *c)
{
	const char *code = c->match.arg[0];

	c->op = (struct book_op){
		.done = on_done,
		.ctx = c,
		.n_statements = 4,
		.statements = {
			{ .sql = check_zone_sql,
			  .n_params = 1,
			  .values = { c->time_zone.data },
			  .want_rows = -1 },
			{ .sql = set_day_end_sql,
			  .n_params = 3,
			  .values = { code, c->time_zone.data, c->cutoff.data },
			  .want_rows = 1 },
			{ .sql = "UPDATE trib.incarnation SET announced_kinds = NULL WHERE state ="
				 " 'active' AND store = (SELECT store FROM trib.store WHERE code = $1)",
			  .n_params = 1,
			  .values = { code },
			  .want_rows = -1 },
			{ .sql = set_names_sql,
			  .n_params = 3,
			  .values = { code, c->name.data, c->name_en.data },
			  .want_rows = -1 },
		},
	};
	book_submit(c->h->book, &c->op);
}

void api_set_store(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const struct body_text zone_bounds = { 1, 64, BODY_PRINTABLE };
	static const struct body_text name_bounds = { 1, 160,
						      BODY_ANY }; /* 40 characters of any kind */
	struct change *c = calloc(1, sizeof(*c));
	const char *text, *zone, *name, *name_en, *reason;
	struct json_body b;
	int64_t cutoff;
	bool is_sold;
	size_t len;

	if (c == NULL)
		abort();
	c->h = h;
	c->req = req;
	c->match = *m;
	text = http_body(req, &len);
	body_init(&b, text, len);
	zone = body_text(&b.top, "time_zone", BODY_OPTIONAL, &zone_bounds);
	cutoff = body_int(&b.top, "cutoff_min", BODY_OPTIONAL, 0, 1439, -1);
	name = body_text(&b.top, "name", BODY_OPTIONAL, &name_bounds);
	name_en = body_text(&b.top, "name_en", BODY_OPTIONAL, &name_bounds);
	reason = api_body_reason(&b);
	is_sold = body_has(&b.top, "entity");
	if (body_result(&b) == CODE_OK && zone == NULL && cutoff < 0 && name == NULL &&
	    name_en == NULL)
		body_fail(&b.top, "cutoff_min", CODE_MISSING_FIELD,
			  "say what to change: name, cutoff_min or time_zone");
	if (is_sold) {
		api_refuse(req, HQ_ERROR_ENTITY_IS_FIXED);
		free(c);
	} else if (body_result(&b) != CODE_OK) {
		api_reply_error(req, b.code, b.param, body_facts(&b));
		free(c);
	} else {
		if (zone != NULL)
			sqltext_add(&c->time_zone, zone);
		if (cutoff >= 0)
			sqltext_addf(&c->cutoff, "%d", (int)cutoff);
		if (name != NULL)
			sqltext_add(&c->name, name);
		if (name_en != NULL)
			sqltext_add(&c->name_en, name_en);
		strncpy(c->reason, reason, sizeof(c->reason) - 1);
		submit(c);
	}
	body_finish(&b);
}
