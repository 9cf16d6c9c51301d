/* The call by which finance has the missing bills fetched at once. */
#include <stdlib.h>

#include "crm/io/api/routes.h"
#include "crm/io/payments/bill_fetcher.h"
#include "crm/io/api/bills.sql.h"

static void on_asked(struct call *c, const PGresult *rows)
{
	bill_fetcher_wake(c->d);
	call_reply_row(c, rows);
}

void call_fetch_bills(struct call *c)
{
	char *merchants = bill_fetcher_merchants(c->d);

	call_set_text(c, "merchants", merchants);
	free(merchants);
	call_query_row(c, via_reader, STATEMENT(ask_for_bills), on_asked);
}
