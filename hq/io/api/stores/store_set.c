/* Admin API: changes a store's settings. Called by gate.c. */
#include "hq/io/api/stores/store_set.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/api/routes.h"
#include "hq/io/down/settings.h"
#include "hq/io/relays/relays.h"
#include "hq/io/api/stores/store_set.sql.h"

#define NAME_MAX_BYTES 160 /* 40 characters of any kind */
#define PHONE_MAX_BYTES 32
#define PHONE_DIGITS_MIN 3

/* A store's legal entity is no setting: its books are that entity's for ever. */

struct change {
	struct book_op op;
	struct hqd *h;
	struct http_request *req;
	struct http_match match; /* the path: its first part is the store's code */
	struct json_body body; /* owns the texts */
	const char *time_zone, *reason; /* a time zone of NULL is not changed */
	struct sqltext cutoff; /* empty: not changed */
	const char *allows_top_ups; /* "true" or "false"; NULL: not changed */
	struct store_contact contact;
};

static bool is_phone(const char *text)
{
	size_t n_digits = 0;

	for (const char *p = text; *p != '\0'; p++)
		n_digits += *p >= '0' && *p <= '9';
	return n_digits >= PHONE_DIGITS_MIN && text[strspn(text, "0123456789+-() ")] == '\0';
}

struct store_contact api_body_contact(struct body_scope *s)
{
	struct store_contact c;

	c.name = body_text(s, "name", BODY_OPTIONAL,
			   &(struct body_text){ 1, NAME_MAX_BYTES, BODY_ANY });
	c.name_en = body_text(s, "name_en", BODY_OPTIONAL,
			      &(struct body_text){ 0, NAME_MAX_BYTES, BODY_ANY });
	c.phone = body_text(s, "phone", BODY_OPTIONAL,
			    &(struct body_text){ 0, PHONE_MAX_BYTES, BODY_ANY });
	if (c.phone != NULL && c.phone[0] != '\0' && !is_phone(c.phone))
		body_fail(s, "phone", CODE_BAD_VALUE, "write a phone number as 021-6321 0000");
	return c;
}

static void change_destroy(struct change *c)
{
	sqltext_finish(&c->cutoff);
	body_finish(&c->body);
	free(c);
}

static void log_change(const struct change *c)
{
	struct log_value store, zone, reason;

	log_event(LOG_LEVEL_NOTICE, "store_set",
		  "store=%s time_zone=%s cutoff_min=%s allows_top_ups=%s reason=%s",
		  log_quote(&store, c->match.arg[0]), log_quote(&zone, c->time_zone),
		  c->cutoff.data != NULL ? c->cutoff.data : "-",
		  c->allows_top_ups != NULL ? c->allows_top_ups : "-",
		  log_quote(&reason, c->reason));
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
	change_destroy(c);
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
			  .values = { c->time_zone },
			  .want_rows = -1 },
			{ .sql = set_settings_sql,
			  .n_params = 4,
			  .values = { code, c->time_zone, c->cutoff.data, c->allows_top_ups },
			  .want_rows = 1 },
			{ .sql = "UPDATE trib.incarnation SET announced_kinds = NULL WHERE state ="
				 " 'active' AND store = (SELECT store FROM trib.store WHERE code = $1)",
			  .n_params = 1,
			  .values = { code },
			  .want_rows = -1 },
			{ .sql = set_contact_sql,
			  .n_params = 4,
			  .values = { code, c->contact.name, c->contact.name_en, c->contact.phone },
			  .want_rows = -1 },
		},
	};
	book_submit(c->h->book, &c->op);
}

void api_set_store(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct change *c = xmalloc(sizeof(*c));
	struct body_scope *top;
	int64_t cutoff;

	*c = (struct change){ .h = h, .req = req, .match = *m };
	api_open_body(req, &c->body);
	top = &c->body.top;
	c->time_zone = body_text(top, "time_zone", BODY_OPTIONAL,
				 &(struct body_text){ 1, 64, BODY_PRINTABLE });
	cutoff = body_int(top, "cutoff_min", BODY_OPTIONAL, 0, 1439, -1);
	if (cutoff >= 0)
		sqltext_addf(&c->cutoff, "%d", (int)cutoff);
	if (body_has(top, "allows_top_ups"))
		c->allows_top_ups = body_bool(top, "allows_top_ups", BODY_OPTIONAL, true) ? "true" :
											    "false";
	c->contact = api_body_contact(&c->body.top);
	c->reason = api_body_reason(&c->body);
	if (body_has(top, "entity")) {
		api_refuse(req, HQ_ERROR_ENTITY_IS_FIXED);
		change_destroy(c);
		return;
	}
	if (body_result(&c->body) == CODE_OK && c->time_zone == NULL && cutoff < 0 &&
	    c->allows_top_ups == NULL && c->contact.name == NULL && c->contact.name_en == NULL &&
	    c->contact.phone == NULL)
		body_fail(
			top, "cutoff_min", CODE_MISSING_FIELD,
			"say what to change: name, phone, cutoff_min, time_zone or allows_top_ups");
	if (api_check_body(req, &c->body))
		submit(c);
	else
		change_destroy(c);
}
