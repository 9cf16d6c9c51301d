/* The calls about automatic renewal: a cancellation by support, and the check. */
#include "crm/io/api/routes.h"
#include "crm/io/payments/renewal_worker.h"
#include "crm/io/api/renewals.sql.h"

static void on_cancelled(void *call, int err, const PGresult *rows, const char *message)
{
	struct call *c = call;

	(void)rows;
	if (err != 0)
		api_reply_failed(c->req, err, message);
	else
		call_query_row(c, via_reader, STATEMENT(show_renewal), call_reply_row);
}

static void on_found(struct call *c, const PGresult *rows)
{
	json_t *ids = json_loads(pg_text(rows, 0, 0), 0, NULL);

	if (renewal_cancel(c->d, ids, call_text(c, "caller"), on_cancelled, c) != 0)
		api_refuse(c->req, "crm_unavailable");
	json_decref(ids);
}

/* The path names the account, so that the audit log does too. A subscription that has ended stays as it is. */
void call_cancel_renewal(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(find_renewal), on_found);
}

void call_check_renewals(struct call *c)
{
	call_set_int(c, "notice_days", config_int(c->d->config, "crm", "renewal_notice_days"));
	call_query_row(c, via_reader, STATEMENT(check_renewals), call_reply_row);
}
