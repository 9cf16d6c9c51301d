/* Admin API: sets the rates of output VAT, for the report on each legal entity's result. Called by
 * gate.c. */
#include "hq/api/routes.h"
#include "hq/api/reports/result.sql.h"

/* No rate is below 1 %, so 0.13 is a mistake for 13. */
static bool is_rate(double percent)
{
	double exact = percent * 100;
	int n = (int)(exact + 0.5);

	return (n == 0 || (n >= 100 && n <= 9999)) && exact - n < 1e-6 && n - exact < 1e-6;
}

static void on_changed(struct call *c, const PGresult *rows)
{
	(void)rows;
	call_query_row(c, via_reader, STATEMENT(vat_rates), call_reply_row);
}

void call_set_vat_rate(struct call *c)
{
	if (is_rate(json_number_value(call_json(c, "vat_percent"))))
		call_query(c, via_writer, STATEMENT(set_vat_rate), on_changed);
	else
		call_refuse(c, CODE_BAD_VALUE, "vat_percent",
			    "须为 1 至 99.99 的百分数，如 13；不计税请填 0",
			    "must be a percentage from 1 to 99.99, such as 13, or 0 for none");
}
