/* The call by which support refunds an online payment. */
#include "crm/io/api/routes.h"
#include "crm/io/payments/payment_worker.h"
#include "crm/io/api/payments.sql.h"

static void on_refund_begun(struct call *c, const PGresult *rows)
{
	payment_worker_wake(c->d);
	call_reply_row(c, rows);
}

/* HQ has logged the reason, and counted the payment against the user's quota. */
void call_refund_payment(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(begin_refund), on_refund_begun);
}
