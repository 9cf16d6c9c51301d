/* Admin API: proposes to adjust a balance. */
#include <sodium.h>
#include <stdlib.h>

#include "common/core/money.h"
#include "hq/io/api/gate.h"
#include "hq/io/approvals/approvals.h"

static json_t *read_terms(struct body_scope *s)
{
	static const char *const amounts[] = { "principal", "bonus", "points" };
	static const char *const bearers[] = { "chain_loss", "opening_balance", NULL };
	int bearer = body_word(s, "ledger_account", BODY_OPTIONAL, bearers);
	json_t *terms = json_pack("{s:s}", "ledger_account", bearers[bearer > 0]);
	bool is_up = false, is_down = false;

	for (size_t i = 0; i < sizeof(amounts) / sizeof(amounts[0]); i++) {
		int64_t n =
			body_int(s, amounts[i], BODY_OPTIONAL, -AMOUNT_MAX / 2, AMOUNT_MAX / 2, 0);

		is_up |= n > 0;
		is_down |= n < 0;
		(void)json_object_set_new(terms, amounts[i], json_integer(n));
	}
	if (is_up == is_down)
		body_fail(s, "principal", CODE_BAD_VALUE,
			  "give principal, bonus or points: all to add, or all to take");
	return terms;
}

static void propose(struct http_request *req, const char *account)
{
	struct json_body b;
	const char *reason;
	json_t *terms;

	api_open_body(req, &b);
	reason = api_body_reason(&b);
	terms = read_terms(&b.top);
	if (api_check_body(req, &b))
		api_propose_instead(req, &balance_proposals, account, json_incref(terms), reason);
	json_decref(terms);
	body_finish(&b);
}

static void on_account(void *req, int err, const PGresult *rows, const char *message)
{
	if (api_check_row(req, err, rows, message)) {
		json_t *account = api_account(rows, 0, 0);

		propose(req, json_string_value(account));
		json_decref(account);
	}
}

void api_adjust_account(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	char hex[2 * ACCOUNT_ID_BYTES + 1];
	uint8_t id[ACCOUNT_ID_BYTES];

	if (account_parse(m->arg[0], id) < 0)
		api_reply_error(req, CODE_BAD_VALUE, "account", NULL);
	else
		db_query(
			api_quick_reader(h, req),
			"SELECT coalesce(merged_into, account) FROM trib.account WHERE account = $1::uuid",
			1,
			(const char *const[]){ sodium_bin2hex(hex, sizeof(hex), id, sizeof(id)) },
			on_account, req);
}
