/* The calls about automatic renewal: the subscriptions, a cancellation by support, and the check. */
#include <stdlib.h>
#include <string.h>

#include "crm/io/api/routes.h"
#include "crm/io/clock.h"
#include "crm/io/payments/renewal_worker.h"
#include "crm/io/api/renewals.sql.h"

#define ID_DIGITS 32

/* A cancellation that is under way. */
struct cancellation {
	struct crmd *d;
	struct http_request *req;
	char id[ID_DIGITS + 1];
};

static bool is_id(const char *text)
{
	return strlen(text) == ID_DIGITS && strspn(text, "0123456789abcdef") == ID_DIGITS;
}

static bool is_view(const char *text)
{
	static const char *const views[] = { "due", "paid", "failed", "pending", "cancelled" };

	for (size_t i = 0; i < sizeof(views) / sizeof(views[0]); i++) {
		if (strcmp(text, views[i]) == 0)
			return true;
	}
	return false;
}

void api_list_renewals(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = { "account", "view", "cursor", "limit", NULL };
	const char *account = http_query(req, "account"), *view = http_query(req, "view");
	const char *cursor = http_query(req, "cursor"), *unknown = http_query_unknown(req, names);
	int64_t most = api_query_number(req, "limit", 1, 1000, 100);
	bool is_first = cursor == NULL || strcmp(cursor, "0") == 0;
	char hex[ACCOUNT_HEX_BYTES], limit[24], now[CRM_TIME_BYTES];

	(void)m;
	snprintf(limit, sizeof(limit), "%lld", (long long)most);
	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (most < 0 || (!is_first && !is_id(cursor)))
		api_reply_error(req, CODE_BAD_VALUE, most < 0 ? "limit" : "cursor", NULL);
	else if (view != NULL && !is_view(view))
		api_reply_error(req, CODE_BAD_VALUE, "view",
				json_pack("{s:s}", "detail",
					  "due, paid, failed, pending or cancelled"));
	else if (account == NULL || api_check_account(req, account, hex))
		api_answer(d, req, list_renewals_sql, 5,
			   (const char *const[]){ account != NULL ? hex : NULL, view,
						  is_first ? "" : cursor, limit, crm_now(now) });
}

void api_show_renewal(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	api_answer(d, req, show_renewal_sql, 1, (const char *const[]){ m->arg[0] });
}

static void on_cancelled(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct cancellation *c = ctx;

	(void)rows;
	if (err != 0)
		api_reply_failed(c->req, err, message);
	else
		api_answer(c->d, c->req, show_renewal_sql, 1, (const char *const[]){ c->id });
	free(c);
}

static void on_found(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct cancellation *c = ctx;

	if (api_check_written(c->req, err, rows, message)) {
		if (renewal_cancel(c->d, c->id, api_who(c->req), on_cancelled, c) == 0)
			return;
		api_refuse(c->req, "crm_unavailable");
	}
	free(c);
}

/* The path names the account, so that the audit log does too. A subscription that has ended stays as it is. */
void api_cancel_renewal(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char account[ACCOUNT_HEX_BYTES];
	struct cancellation *c;

	if (!api_check_account(req, m->arg[0], account))
		return;
	if (!is_id(m->arg[1])) {
		api_reply_error(req, CODE_NOT_FOUND, "id", NULL);
		return;
	}
	c = malloc(sizeof(*c));
	if (c == NULL) {
		api_reply_error(req, CODE_INTERNAL, NULL, NULL);
		return;
	}
	*c = (struct cancellation){ .d = d, .req = req };
	memcpy(c->id, m->arg[1], ID_DIGITS);
	db_query(d->reader, find_renewal_sql, 2, (const char *const[]){ account, c->id }, on_found,
		 c);
}

void api_check_renewals(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	const char *unknown = http_query_unknown(req, (const char *const[]){ "days", NULL });
	int64_t n = api_query_number(req, "days", 1, 3660, 35);
	char days[24], notice_days[24], now[CRM_TIME_BYTES];

	(void)m;
	snprintf(days, sizeof(days), "%lld", (long long)n);
	snprintf(notice_days, sizeof(notice_days), "%lld",
		 (long long)config_int(d->config, "crm", "renewal_notice_days"));
	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (n < 0)
		api_reply_error(req, CODE_BAD_VALUE, "days", NULL);
	else
		api_answer(d, req, check_renewals_sql, 3,
			   (const char *const[]){ days, notice_days, crm_now(now) });
}
