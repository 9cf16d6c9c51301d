/* Admin API: returns the booked sales and top-ups of some business days. `tribctl rules try` prices
 * them again itself, so that this work does not load HQ. Called by gate.c. */
#include "hq/api/rules/rules.h"
#include "hq/api/routes.h"
#include "hq/api/rules/receipts.sql.h"

static json_t *entry_json(struct call *c, const PGresult *r, int row)
{
	(void)c;
	return api_text(r, row, 0);
}

static void on_page(struct call *c, const PGresult *rows)
{
	call_reply(c, call_list_of(c, rows, entry_json));
}

/* The sales and top-ups among at most RECEIPT_PAGE_SEQS entries of a journal, as their bytes in base64. */
void call_list_receipts(struct call *c)
{
	int64_t n = call_int(c, "to") - call_int(c, "from") + 1;

	if (n < 1 || n > RECEIPT_PAGE_SEQS)
		call_refuse(c, CODE_BAD_VALUE, "to", "每次可读取 1 至 512 条流水",
			    "the range must have 1 to 512 entries");
	else
		call_query(c, via_quick_reader, STATEMENT(receipt_page), on_page);
}
