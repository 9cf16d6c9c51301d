/* Admin API: shows and renames regions, and issues codes for their relays. Called by gate.c. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/encode.h"
#include "common/io/enroll/enroll_token.h"
#include "common/io/xalloc.h"
#include "hq/io/api/gate.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/relays/enrolment.h"
#include "hq/io/relays/relays.h"
#include "hq/io/streams.h"
#include "hq/io/api/stores/regions.sql.h"

static const struct body_text name_bounds = { 1, 64, BODY_ANY };

static json_t *region_json(struct hqd *h, const PGresult *r, int row)
{
	struct hq_region *region = streams_find_region(h, (int32_t)pg_int(r, row, REGIONS_REGION));
	const char *state = pg_text(r, row, REGIONS_STATE),
		   *software = pg_text(r, row, REGIONS_SOFTWARE);
	const char *listen = pg_text(r, row, REGIONS_LISTEN_ENDPOINT),
		   *enroll = pg_text(r, row, REGIONS_ENROLL_ENDPOINT);
	int64_t seen = api_ago(r, row, REGIONS_SEEN);

	if (region != NULL) {
		if (strcmp(state, "enrolled") == 0)
			state = region->is_up ? "online" : "offline";
		seen = region->last_seen_ms != 0 ? region->last_seen_ms : seen;
		software = region->software[0] != '\0' ? region->software : software;
		listen = region->listen_endpoint[0] != '\0' ? region->listen_endpoint : listen;
		enroll = region->enroll_endpoint[0] != '\0' ? region->enroll_endpoint : enroll;
	}
	return json_pack("{s:o, s:s, s:s, s:I, s:s, s:s, s:s, s:o}", "region",
			 api_int(r, row, REGIONS_REGION), "name", pg_text(r, row, REGIONS_NAME),
			 "state", state, "stores", (json_int_t)pg_int(r, row, REGIONS_STORES),
			 "listen_endpoint", listen, "enroll_endpoint", enroll, "software", software,
			 "last_seen", api_time(seen));
}

static void on_list(void *ctx, int err, const PGresult *rows, const char *message)
{
	api_reply_list(ctx, err, rows, message, region_json);
}

void api_list_regions(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	db_query(api_quick_reader(h, req), regions_sql, 1, (const char *const[]){ NULL }, on_list,
		 api_call_create(h, req));
}

static void on_show(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (err != 0)
		api_reply_failed(c->req, err, message);
	else if (PQntuples(rows) == 0)
		api_reply_error(c->req, CODE_NOT_FOUND, "region", NULL);
	else
		api_reply(c->req, 200, region_json(c->h, rows, 0));
	free(c);
}

/* Read a region's number from the path. 0: it is none, and the request was answered. */
static int32_t path_region(struct http_request *req, const char *text)
{
	char *end;
	long n = strtol(text, &end, 10);

	if (text[0] >= '1' && text[0] <= '9' && *end == '\0' && n <= 999999)
		return (int32_t)n;
	api_reply_error(req, CODE_BAD_VALUE, "region",
			json_pack("{s:s}", "detail", "a region is a number from 1 on"));
	return 0;
}

void api_show_region(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	if (path_region(req, m->arg[0]) == 0)
		return;
	db_query(api_quick_reader(h, req), regions_sql, 1, (const char *const[]){ m->arg[0] },
		 on_show, api_call_create(h, req));
}

/* ---- renaming ---- */

struct renaming {
	struct book_op op;
	struct hqd *h;
	struct http_request *req;
	struct http_match match; /* the path: its first part is the region's number */
	struct json_body body; /* owns the name */
};

static void renaming_destroy(struct renaming *x)
{
	body_finish(&x->body);
	free(x);
}

static void on_renamed(struct book_op *op, int err, const char *message)
{
	struct renaming *x = op->ctx;

	if (err == 0) {
		relays_directory_changed(x->h);
		api_show_region(x->h, x->req, &x->match);
	} else if (err == ERR_STATE) {
		api_reply_error(x->req, CODE_NOT_FOUND, "region", NULL);
	} else {
		api_reply_failed(x->req, err, message);
	}
	renaming_destroy(x);
}

void api_set_region(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct renaming *x;
	const char *name;

	if (path_region(req, m->arg[0]) == 0)
		return;
	x = xmalloc(sizeof(*x));
	*x = (struct renaming){ .h = h, .req = req, .match = *m };
	api_open_body(req, &x->body);
	name = body_text(&x->body.top, "name", BODY_REQUIRED, &name_bounds);
	(void)api_body_reason(&x->body); /* the audit log keeps it */
	if (!api_check_body(req, &x->body)) {
		renaming_destroy(x);
		return;
	}
	x->op = (struct book_op){
		.done = on_renamed,
		.ctx = x,
		.n_statements = 1,
		.statements = { { .sql = "UPDATE trib.region SET name = $2 WHERE region = $1::int",
				  .n_params = 2,
				  .values = { x->match.arg[0], name },
				  .want_rows = 1 } },
	};
	book_submit(h->book, &x->op);
}

/* ---- enrolment ---- */

static void on_issued(void *ctx, int err, const char *message, const char *code, int64_t expires_ms)
{
	struct api_call *c = ctx;
	char key[Z85_TEXT_BYTES], command[512], token[ENROLL_TOKEN_TEXT_BYTES];

	if (err == 0) {
		const char *endpoint = c->h->advertise_enroll;

		z85_format_key(c->h->keys.curve_pub, key);
		snprintf(command, sizeof(command),
			 "trib-relay enroll --config /etc/tributary/relay.conf --code %s --hq %s"
			 " --hq-key '%s'",
			 code, endpoint, key);
		enroll_token_format(false, code, endpoint, c->h->keys.curve_pub, token);
		api_reply(c->req, 201,
			  json_pack("{s:I, s:s, s:s, s:o, s:s, s:s, s:s}", "region",
				    (json_int_t)c->number, "token", token, "code", code,
				    "expires_at", api_time(expires_ms), "hq_endpoint", endpoint,
				    "hq_key", key, "command", command));
		sodium_memzero(command, sizeof(command));
		sodium_memzero(token, sizeof(token));
	} else if (err == ERR_STATE) {
		api_refuse(c->req, HQ_ERROR_RELAY_ENROLLED);
	} else {
		api_reply_failed(c->req, err, message);
	}
	free(c);
}

static bool has_relay(struct hqd *h, int32_t region)
{
	const struct hq_region *r = streams_find_region(h, region);

	return r != NULL && r->is_enrolled;
}

static void issue(struct hqd *h, struct http_request *req, const struct http_match *m, bool is_next)
{
	int32_t region = path_region(req, m->arg[0]);
	struct json_body b;
	const char *text, *name = NULL, *reason;
	size_t len;

	if (region == 0)
		return;
	text = http_body(req, &len);
	body_init(&b, text, len);
	if (!is_next)
		name = body_text(&b.top, "name", BODY_OPTIONAL, &name_bounds);
	reason = api_body_reason(&b);
	if (body_result(&b) != CODE_OK) {
		api_reply_error(req, b.code, b.param, body_facts(&b));
	} else if (is_next && !has_relay(h, region)) {
		api_refuse(req, HQ_ERROR_NO_RELAY_TO_REPLACE);
	} else if (!is_next && has_relay(h, region)) {
		api_refuse(req, HQ_ERROR_RELAY_ENROLLED);
	} else if (streams_find_region_slot(h, region) == NULL) {
		api_refuse(req, HQ_ERROR_TOO_MANY_REGIONS);
	} else if (api_use_permit(req, &relay_proposals, is_next ? "replace_relay" : "enroll_relay",
				  m->arg[0], json_pack("{s:s*}", "name", name), reason)) {
		struct api_call *c = api_call_create(h, req);

		c->number = region;
		if (is_next)
			enroll_issue_next_relay(h, region, reason, on_issued, c);
		else
			enroll_issue(h, region, name, NULL, reason, on_issued, c);
	}
	body_finish(&b);
}

void api_enroll_region(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	issue(h, req, m, false);
}

void api_replace_region(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	issue(h, req, m, true);
}
