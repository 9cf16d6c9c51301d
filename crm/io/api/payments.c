/* The calls by which support refunds an online payment, and finance voids a store payment. */
#include "crm/io/api/routes.h"
#include "crm/io/payments/payment_records.h"
#include "crm/io/payments/payment_worker.h"
#include "crm/io/payments/refund_check.h"
#include "crm/io/api/payments.sql.h"

/* The refund goes on even if it cannot be noted. After a restore, support would then have to repeat it. */
static void on_refund_begun(struct call *c, const PGresult *rows)
{
	if (!pg_null(rows, 0, BEGIN_REFUND_LINE))
		(void)!payment_records_note(
			json_loads(pg_text(rows, 0, BEGIN_REFUND_LINE), 0, NULL));
	payment_worker_wake(c->d);
	call_reply_row(c, rows);
}

/* HQ has logged the reason, and counted the payment against the user's quota. */
void call_refund_payment(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(begin_refund), on_refund_begun);
}

void call_void_payment(struct call *c)
{
	call_set(c, "mac", refund_check_void_mac(call_text(c, "number")));
	call_query_row(c, via_reader, STATEMENT(void_payment), call_reply_row);
}
