/* Admin API: shows the hosts' versions, moves hosts between rings, and starts and stops upgrades. */
#include "hq/io/relays/fleet.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/fleet/version.h"
#include "common/io/xalloc.h"
#include "hq/io/api/api_reports.h"
#include "hq/io/api/gate.h"
#include "hq/io/approvals/fleet_proposals.h"
#include "hq/io/api/stores/fleet.sql.h"

#define MOVED_STORES_MAX 5000

void api_show_fleet(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	db_query(api_reader(h, req), show_fleet_sql, 1, (const char *const[]){ TRIB_VERSION },
		 api_reply_written, req);
}

static bool is_state(const char *text)
{
	for (size_t i = 0; fleet_states[i] != NULL; i++) {
		if (strcmp(text, fleet_states[i]) == 0)
			return true;
	}
	return false;
}

void api_list_hosts(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = { "ring", "state", "cursor", "limit", NULL };
	const char *unknown = http_query_unknown(req, names), *state = http_query(req, "state");
	struct api_page page;

	(void)m;
	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (api_query_number(req, "ring", 0, FLEET_RING_MAX, 0) < 0)
		api_reply_error(req, CODE_BAD_VALUE, "ring", NULL);
	else if (state != NULL && !is_state(state))
		api_reply_error(req, CODE_BAD_VALUE, "state", NULL);
	else if (api_read_page(req, &page))
		db_query(api_reader(h, req), list_hosts_sql, 4,
			 (const char *const[]){ page.cursor, page.limit, http_query(req, "ring"),
						state },
			 api_reply_page, req);
}

/* ---- changes that may need approval ---- */

struct change {
	struct http_request *req;
	const struct proposal_kind *kind;
	struct json_body body; /* owns the reason */
	const char *reason;
	json_t *terms; /* owned */
};

static struct change *change_create(struct http_request *req, const struct proposal_kind *kind)
{
	struct change *x = xcalloc(1, sizeof(*x));
	json_int_t ring;

	x->req = req;
	x->kind = kind;
	api_open_body(req, &x->body);
	x->reason = api_body_reason(&x->body);
	ring = body_int(&x->body.top, "ring", BODY_REQUIRED, 0, FLEET_RING_MAX, 0);
	x->terms = json_pack("{s:I}", "ring", ring);
	return x;
}

static void change_destroy(struct change *x)
{
	body_finish(&x->body);
	json_decref(x->terms);
	free(x);
}

_Static_assert((int)START_UPGRADE_OUTCOME == (int)MOVE_HOSTS_OUTCOME, "on_changed() reads both");

static void propose(struct change *x, const PGresult *rows)
{
	json_t *terms = xcheck(json_loads(pg_text(rows, 0, START_UPGRADE_TERMS), 0, NULL));
	char ring[24];

	snprintf(ring, sizeof(ring), "%lld", json_integer_value(json_object_get(terms, "ring")));
	api_propose_instead(x->req, x->kind, ring, terms, x->reason);
}

static void on_changed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct change *x = ctx;

	fleet_changed(api_caller(x->req)->h);
	if (err != 0)
		api_reply_failed(x->req, err, message);
	else if (!pg_null(rows, 0, START_UPGRADE_MISSING))
		api_refuse_with(x->req,
				x->kind == &ring_proposals ? HQ_ERROR_NO_SUCH_FLEET_HOST :
							     HQ_ERROR_RING_EMPTY,
				pg_text(rows, 0, START_UPGRADE_MISSING));
	else if (pg_null(rows, 0, START_UPGRADE_OUTCOME))
		propose(x, rows);
	else
		api_reply(x->req, 200,
			  json_loads(pg_text(rows, 0, START_UPGRADE_OUTCOME), 0, NULL));
	change_destroy(x);
}

/* Run `start_upgrade` or `move_hosts`, and answer. Takes x. */
static void submit(struct hqd *h, struct change *x, const char *sql, int n_params)
{
	char epoch[16], *terms = xcheck(json_dumps(x->terms, JSON_COMPACT));

	snprintf(epoch, sizeof(epoch), "%u", h->hq_epoch);
	db_query(h->decisions, sql, n_params,
		 (const char *const[]){ terms, api_needs_approval(x->req) ? "t" : "f", epoch },
		 on_changed, x);
	free(terms);
}

void api_start_upgrade(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct change *x = change_create(req, &upgrade_proposals);
	const char *version = body_text(&x->body.top, "version", BODY_REQUIRED,
					&(struct body_text){ 1, 64, BODY_ANY });

	(void)m;
	if (!api_check_body(req, &x->body)) {
		change_destroy(x);
	} else if (!version_is_valid(version)) {
		api_refuse(req, HQ_ERROR_VERSION_MALFORMED);
		change_destroy(x);
	} else if (version_is_above(version, TRIB_VERSION)) {
		api_refuse_with(req, HQ_ERROR_VERSION_ABOVE_HQ, TRIB_VERSION);
		change_destroy(x);
	} else {
		(void)json_object_set_new(x->terms, "version", json_string(version));
		submit(h, x, start_upgrade_sql, 3);
	}
}

/* Read the arrays `stores` and `relays` into the terms. */
static void read_hosts(struct body_scope *s, json_t *terms)
{
	struct body_scope stores, relays;
	size_t n_stores = body_array(s, "stores", BODY_OPTIONAL, 0, MOVED_STORES_MAX, &stores);
	size_t n_relays = body_array(s, "relays", BODY_OPTIONAL, 0, HQ_MAX_REGIONS, &relays);

	for (size_t i = 0; i < n_stores; i++)
		(void)body_item_text(&stores, i,
				     &(struct body_text){ 1, STORE_CODE_MAX, BODY_NAME });
	for (size_t i = 0; i < n_relays; i++) {
		if (!json_is_integer(json_array_get(relays.value, i)))
			body_fail_item(&relays, i, CODE_BAD_VALUE, "must be a region's number");
	}
	if (n_stores + n_relays == 0)
		body_fail(s, "stores", CODE_BAD_VALUE, "give at least one store or relay");
	if (n_stores > 0)
		(void)json_object_set(terms, "stores", stores.value);
	if (n_relays > 0)
		(void)json_object_set(terms, "relays", relays.value);
}

void api_move_hosts(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct change *x = change_create(req, &ring_proposals);

	(void)m;
	read_hosts(&x->body.top, x->terms);
	if (api_check_body(req, &x->body))
		submit(h, x, move_hosts_sql, 2);
	else
		change_destroy(x);
}

/* ---- stopping, which never needs approval ---- */

static void on_stopped(void *req, int err, const PGresult *rows, const char *message)
{
	fleet_changed(api_caller(req)->h);
	api_reply_written(req, err, rows, message);
}

void api_stop_upgrade(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct json_body b;
	const char *reason;

	(void)m;
	api_open_body(req, &b);
	reason = body_has(&b.top, "reason") ? api_body_reason(&b) : NULL;
	if (api_check_body(req, &b))
		db_query(h->decisions, stop_upgrade_sql, 2,
			 (const char *const[]){ api_who(req), reason }, on_stopped, req);
	body_finish(&b);
}
