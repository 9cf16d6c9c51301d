/* Admin API: shows the hosts' versions, moves hosts between rings, and starts and stops upgrades. */
#include "hq/io/relays/fleet.h"

#include <stdio.h>

#include "common/io/fleet/version.h"
#include "common/io/xalloc.h"
#include "hq/api/stores/stores.h"
#include "hq/io/approvals/fleet_proposals.h"
#include "hq/api/stores/fleet.sql.h"

void call_show_fleet(struct call *c)
{
	call_set_text(c, "hq_version", TRIB_VERSION);
	call_query_row(c, via_reader, STATEMENT(show_fleet), call_reply_row);
}

static void notify_fleet(struct call *c)
{
	fleet_changed(c->h);
}

/* ---- changes that may need approval ---- */

_Static_assert((int)START_UPGRADE_OUTCOME == (int)MOVE_HOSTS_OUTCOME, "on_changed() reads both");

static void propose(struct call *c, const struct proposal_kind *kind, const PGresult *rows)
{
	json_t *terms = xcheck(json_loads(pg_text(rows, 0, START_UPGRADE_TERMS), 0, NULL));
	char ring[24];

	snprintf(ring, sizeof(ring), "%d", (int)call_int(c, "ring"));
	api_propose_instead(c->req, kind, ring, terms, call_text(c, "reason"));
}

static void on_changed(struct call *c, const PGresult *rows)
{
	bool is_upgrade = call_has(c, "version");

	if (!pg_null(rows, 0, START_UPGRADE_MISSING))
		api_refuse_with(c->req,
				is_upgrade ? HQ_ERROR_RING_EMPTY : HQ_ERROR_NO_SUCH_FLEET_HOST,
				pg_text(rows, 0, START_UPGRADE_MISSING));
	else if (pg_null(rows, 0, START_UPGRADE_OUTCOME))
		propose(c, is_upgrade ? &upgrade_proposals : &ring_proposals, rows);
	else
		call_reply(c, json_loads(pg_text(rows, 0, START_UPGRADE_OUTCOME), 0, NULL));
}

/* Run `start_upgrade` or `move_hosts`, and answer. Takes terms. */
static void submit(struct call *c, struct statement change, json_t *terms)
{
	call_set(c, "terms", terms);
	call_set(c, "needs_approval", json_boolean(api_needs_approval(c->req)));
	call_set_int(c, "hq_epoch", c->h->hq_epoch);
	c->after_query = notify_fleet;
	call_query_row(c, via_decisions, change, on_changed);
}

void call_start_upgrade(struct call *c)
{
	if (!version_is_valid(call_text(c, "version")))
		api_refuse(c->req, HQ_ERROR_VERSION_MALFORMED);
	else if (version_is_above(call_text(c, "version"), TRIB_VERSION))
		api_refuse_with(c->req, HQ_ERROR_VERSION_ABOVE_HQ, TRIB_VERSION);
	else
		submit(c, STATEMENT(start_upgrade), api_terms_of(c));
}

static json_t *unless_empty(json_t *list)
{
	return json_array_size(list) > 0 ? list : NULL;
}

void call_move_hosts(struct call *c)
{
	json_t *stores = unless_empty(call_json(c, "stores"));
	json_t *relays = unless_empty(call_json(c, "relays"));

	if (stores == NULL && relays == NULL)
		call_refuse(c, CODE_BAD_VALUE, "stores", "请至少给出一家门店或一个中继",
			    "give at least one store or relay");
	else
		submit(c, STATEMENT(move_hosts),
		       json_pack("{s:O, s:O*, s:O*}", "ring", call_json(c, "ring"), "stores",
				 stores, "relays", relays));
}

/* ---- stopping, which never needs approval ---- */

void call_stop_upgrade(struct call *c)
{
	c->after_query = notify_fleet;
	call_query_row(c, via_decisions, STATEMENT(stop_upgrade), call_reply_row);
}
