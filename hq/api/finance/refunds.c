/* Admin API: finance decides about refunds that wait. schema/payments/refunds.sql has the rules.
 *
 *   decide ──> it needs a second user ──a permit──> decide again
 *                    └── no permit ──> a proposal */
#include "common/io/json_text.h"
#include "common/io/log.h"
#include "hq/api/gate.h"
#include "hq/io/approvals/approvals.h"
#include "hq/api/finance/refunds.sql.h"

static void decide(struct call *c, bool may_decide_alone);

/* The system log outlives a restore, which loses the marks (SP11). */
static void log_decided(struct call *c, const char *decided)
{
	json_t *refunds = call_own_json(c, json_loads(decided, 0, NULL));

	for (size_t i = 0; i < json_array_size(refunds); i++) {
		const json_t *r = json_array_get(refunds, i);

		log_event(LOG_LEVEL_NOTICE, "refund_decided", "action=%s number=%s fen=%s",
			  call_text(c, "action"), json_text(r, "number"), json_text(r, "fen"));
	}
}

static void on_decided(struct call *c, const PGresult *rows)
{
	json_t *terms;

	if (pg_null(rows, 0, DECIDE_REFUNDS_TERMS)) {
		log_decided(c, pg_text(rows, 0, DECIDE_REFUNDS_DECIDED));
		call_reply(c, json_pack("{s:o}", "count", api_int(rows, 0, DECIDE_REFUNDS_COUNT)));
		return;
	}
	terms = call_own_json(c, json_loads(pg_text(rows, 0, DECIDE_REFUNDS_TERMS), 0, NULL));
	if (api_use_permit(c->req, &refund_decision_proposals, call_text(c, "action"),
			   json_string_value(json_array_get(json_object_get(terms, "ids"), 0)),
			   json_incref(terms), call_text(c, "reason")))
		decide(c, true);
}

/* Explanations of bills use the same connection, so a user cannot send both at once (SP12). */
static void decide(struct call *c, bool may_decide_alone)
{
	call_set(c, "may_decide_alone", json_boolean(may_decide_alone));
	call_query_row(c, via_finance, STATEMENT(decide_refunds), on_decided);
}

void call_decide_refunds(struct call *c)
{
	decide(c, !api_needs_permit(c->req, &refund_decision_proposals));
}
