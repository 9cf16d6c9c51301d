/* The calls about online payments: their list, and a refund by support. */
#include <string.h>

#include "common/core/ledger/entry.h"
#include "crm/io/api/routes.h"
#include "crm/io/clock.h"
#include "crm/io/payments/payment_worker.h"
#include "crm/io/api/payments.sql.h"

#define NUMBER_MAX_BYTES 64

void api_list_payments(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = { "account", "number", "only", "cursor", "limit", NULL };
	const char *account = http_query(req, "account"), *number = http_query(req, "number"),
		   *only = http_query(req, "only");
	const char *cursor = http_query(req, "cursor"), *unknown = http_query_unknown(req, names);
	int64_t most = api_query_number(req, "limit", 1, 1000, 100);
	char hex[ACCOUNT_HEX_BYTES], limit[24], now[CRM_TIME_BYTES];

	(void)m;
	snprintf(limit, sizeof(limit), "%lld", (long long)most);
	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (most < 0 || (cursor != NULL && !payment_is_number(cursor)))
		api_reply_error(req, CODE_BAD_VALUE, most < 0 ? "limit" : "cursor", NULL);
	else if (number != NULL && !text_is_valid(number, NUMBER_MAX_BYTES))
		api_reply_error(req, CODE_BAD_VALUE, "number", NULL);
	else if (only != NULL && strcmp(only, "waiting") != 0)
		api_reply_error(req, CODE_BAD_VALUE, "only", NULL);
	else if (account == NULL || api_check_account(req, account, hex))
		api_answer(d, req, list_payments_sql, 6,
			   (const char *const[]){ account != NULL ? hex : NULL, number, only,
						  cursor, limit, crm_now(now) });
}

static void on_refund_begun(void *req, int err, const PGresult *rows, const char *message)
{
	payment_worker_wake(http_data(req));
	api_reply_written(req, err, rows, message);
}

/* HQ has checked the body, logged its reason, and counted the payment against the user's quota. */
void api_refund_payment(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char account[ACCOUNT_HEX_BYTES], now[CRM_TIME_BYTES];
	size_t len;
	const char *text = http_body(req, &len);
	json_t *body = json_loadb(text, len, 0, NULL);
	const char *cause = json_string_value(json_object_get(body, "cause"));

	http_set_data(req, d);
	if (api_check_account(req, m->arg[0], account))
		db_query(d->reader, begin_refund_sql, 5,
			 (const char *const[]){ account, m->arg[1], cause, api_who(req),
						crm_now(now) },
			 on_refund_begun, req);
	json_decref(body);
}
