/* GET /v1/accounts/{}: an account as it is now; routes.c calls it. */
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

void handle_account(struct call *call)
{
	struct store *s = call->store;
	struct json_writer *w = &s->api->text;
	uint8_t id[ACCOUNT_ID_BYTES];
	const struct account *a;

	turn_end(s); /* commit first: we may read what this turn wrote */
	if (account_parse(call->match.arg[0], id) < 0) {
		answer_error(s, call->http, CODE_UNKNOWN_ACCOUNT, NULL, NULL);
		return;
	}
	a = journal_read_named(s->journal, NULL, id);
	if (a == NULL) {
		if (!look_up_start(call, id, NULL))
			answer_error(s, call->http, CODE_UNKNOWN_ACCOUNT, NULL, NULL);
		return;
	}
	if (look_up_totals(call, id, NULL))
		return;
	writer_clear(w);
	answer_put_account(s, a, w);
	answer_text(s, call->http, 200, w);
}
