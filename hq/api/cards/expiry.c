/* Admin API: revives expired principal. Called by gate.c. */
#include "hq/api/cards/accounts.h"
#include "hq/api/gate.h"
#include "hq/io/down/expiry.h"

static void on_revived(void *call, int err, const char *message, int64_t principal)
{
	struct call *c = call;

	if (err == ERR_NOT_FOUND)
		api_reply_error(c->req, CODE_UNKNOWN_ACCOUNT, NULL, NULL);
	else if (err == ERR_DENIED)
		api_refuse_with(c->req, HQ_ERROR_QUOTA_USED_UP, "revived");
	else if (err != 0)
		api_reply_failed(c->req, err, message);
	else if (principal == 0)
		api_refuse(c->req, HQ_ERROR_NOTHING_EXPIRED);
	else
		call_reply(c, json_pack("{s:s, s:I}", "account", accounts_name(c, "account"),
					"principal", (json_int_t)principal));
}

void call_revive_account(struct call *c)
{
	const char *user = api_caller(c->req)->kind == CALLER_USER ? call_text(c, "caller") : NULL;

	revive_account(c->h, call_account(c, "account"), user, call_text(c, "reason"), on_revived,
		       c);
}
