/* The calls about the devices that may use a store's reception page. HQ has checked the approval of a new one. */
#include <sodium.h>
#include <stdlib.h>

#include "common/core/ids.h"
#include "common/io/xalloc.h"
#include "crm/io/api/routes.h"
#include "crm/io/clock.h"
#include "crm/io/events/revoked.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/api/receptions.sql.h"

/* 12 of these 32 characters are 60 bits, which nobody guesses within the code's hour. */
#define CODE_CHARACTERS "23456789ABCDEFGHJKLMNPQRSTUVWXYZ"
#define CODE_FORM "xxxx-xxxx-xxxx"

struct call {
	struct crmd *d;
	struct http_request *req;
	char code[sizeof(CODE_FORM)];
};

void api_list_receptions(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	const char *store = http_query(req, "store"),
		   *unknown = http_query_unknown(req, (const char *const[]){ "store", NULL });

	(void)m;
	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (store != NULL && !store_code_is_valid(store))
		api_reply_error(req, CODE_BAD_VALUE, "store", NULL);
	else
		api_answer(d, req, list_sql, 2, (const char *const[]){ store, revoked_ids() });
}

static struct call *call_create(struct crmd *d, struct http_request *req)
{
	struct call *c = xmalloc(sizeof(*c));

	*c = (struct call){ .d = d, .req = req, .code = CODE_FORM };
	return c;
}

static void on_added(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct call *c = ctx;

	if (api_check_written(c->req, err, rows, message)) {
		json_t *answer = json_loads(pg_text(rows, 0, 0), 0, NULL);

		(void)json_object_set_new(answer, "code", json_string(c->code));
		api_reply(c->req, 200, answer);
	}
	free(c);
}

static void add(struct call *c, const char *store, const char *name)
{
	char now[CRM_TIME_BYTES], plain[sizeof(CODE_FORM)] = "";

	for (size_t i = 0, n = 0; c->code[i] != '\0'; i++) {
		if (c->code[i] != '-')
			c->code[i] = plain[n++] =
				CODE_CHARACTERS[randombytes_uniform(sizeof(CODE_CHARACTERS) - 1)];
	}
	db_query(c->d->reader, add_sql, 7,
		 (const char *const[]){ store, name, contact_key_hash("pairing", plain).hex,
					revoked_ids(), api_who(c->req),
					config_string(c->d->config, "crm", "public_url"),
					crm_now(now) },
		 on_added, c);
}

void api_add_reception(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	struct json_body b;
	const char *name;

	api_open_body(req, &b);
	name = body_text(&b.top, "name", BODY_REQUIRED, &(struct body_text){ 1, 40, BODY_NAME });
	(void)body_has(&b.top, "reason");
	if (api_check_body(req, &b)) {
		if (!config_has(d->config, "crm", "sign_in_template"))
			api_refuse(req, "page_not_served");
		else if (!contact_key_is_known())
			api_refuse(req, "crm_unavailable");
		else
			add(call_create(d, req), m->arg[0], name);
	}
	body_finish(&b);
}

/* The data folder's list has revoked the device, so a failure here changes nothing. */
static void on_removed(void *req, int err, const PGresult *rows, const char *message)
{
	(void)err, (void)rows, (void)message;
	api_reply(req, 200, json_pack("{s:s}", "state", "revoked"));
}

/* The list comes first. If a crash left the row deleted but not listed, a restore would revive it. */
static void on_found(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct call *c = ctx;

	if (api_check_written(c->req, err, rows, message)) {
		if (revoked_add(c->d, pg_text(rows, 0, 0)) < 0)
			api_reply_failed(c->req, ERR_IO, "the data folder cannot be written");
		else
			db_query(c->d->reader, remove_sql, 1,
				 (const char *const[]){ pg_text(rows, 0, 0) }, on_removed, c->req);
	}
	free(c);
}

void api_revoke_reception(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	struct json_body b;

	api_open_body(req, &b);
	if (api_check_body(req, &b))
		db_query(d->reader, find_sql, 2, (const char *const[]){ m->arg[0], m->arg[1] },
			 on_found, call_create(d, req));
	body_finish(&b);
}
