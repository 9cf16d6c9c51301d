/* Admin API: shows an exception with what users need to decide it, and opens one for a refund. */
#include "hq/api/admin/proposal_preview.h"
#include "hq/api/gate.h"
#include "hq/io/approvals/exceptions.h"
#include "hq/api/admin/exceptions.sql.h"

static void on_shown(struct call *c, const PGresult *rows)
{
	json_t *item, *lacks, *proposals;

	if (!pg_null(rows, 0, SHOW_EXCEPTION_ID) &&
	    !api_check_macs(c->req, rows, SHOW_EXCEPTION_ID))
		return;
	item = json_loads(pg_text(rows, 0, SHOW_EXCEPTION_ITEM), 0, NULL);
	lacks = repair_lacks(rows);
	proposals = json_object_get(item, "proposals");
	for (size_t i = 0; i < json_array_size(proposals); i++)
		proposal_preview_add(c->req, json_array_get(proposals, i));
	if (lacks != NULL)
		(void)json_object_set_new(item, "lacks", lacks);
	call_reply(c, item);
}

void call_show_exception(struct call *c)
{
	call_query_row(c, via_quick_reader, STATEMENT(show_exception), on_shown);
}

/* ---- a customer wants a top-up back that no store pays out ---- */

void call_claim_refund(struct call *c)
{
	char store[STORE_CODE_MAX];
	uint32_t incarnation;
	uint64_t seq;

	if (txn_parse(call_text(c, "txn"), store, &incarnation, &seq) < 0 ||
	    incarnation > INCARNATION_MAX || seq > LOT_SEQ_MAX) {
		call_refuse(c, CODE_BAD_VALUE, "txn", "格式应如 0102-1-381",
			    "must be like 0102-1-381");
		return;
	}
	call_set_text(c, "store", store);
	call_set_int(c, "incarnation", incarnation);
	call_set_int(c, "seq", (int64_t)seq);
	call_query_row(c, via_decisions, STATEMENT(claim_refund), call_reply_row);
}
