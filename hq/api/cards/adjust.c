/* Admin API: proposes to adjust a balance. */
#include "hq/api/gate.h"
#include "hq/io/approvals/approvals.h"
#include "hq/api/cards/adjust.sql.h"

static void on_account(struct call *c, const PGresult *rows)
{
	json_t *terms = json_pack("{s:O, s:O, s:O, s:O}", "ledger_account",
				  call_json(c, "ledger_account"), "principal",
				  call_json(c, "principal"), "bonus", call_json(c, "bonus"),
				  "points", call_json(c, "points"));

	api_propose_instead(c->req, &balance_proposals, pg_text(rows, 0, 0), terms,
			    call_text(c, "reason"));
}

void call_adjust_account(struct call *c)
{
	static const char *const amounts[] = { "principal", "bonus", "points" };
	bool is_up = false, is_down = false;

	for (size_t i = 0; i < sizeof(amounts) / sizeof(amounts[0]); i++) {
		is_up |= call_int(c, amounts[i]) > 0;
		is_down |= call_int(c, amounts[i]) < 0;
	}
	if (is_up == is_down)
		call_refuse(c, CODE_BAD_VALUE, "principal",
			    "请填写本金、赠送金或积分，各项须同为增加或同为扣减",
			    "give principal, bonus or points: all to add, or all to take");
	else
		call_query_row(c, via_quick_reader, STATEMENT(remaining_account), on_account);
}
