/* The calls about online orders: a host's question, which HQ passes on, and a member's list. */
#include "crm/io/orders/orders.h"

#include "crm/io/api/routes.h"
#include "crm/io/note_key.h"
#include "crm/io/api/orders.sql.h"

static void reply_to_host(void *ctx, int err, json_t *answer, const char *message)
{
	struct call *c = ctx;

	if (err != 0)
		api_reply_failed(c->req, err, message);
	else
		call_reply(c, json_incref(answer));
}

void call_exchange_orders(struct call *c)
{
	orders_exchange(c->d, c->body, reply_to_host, c);
}

static void on_account_orders(struct call *c, const PGresult *rows)
{
	json_t *answer = api_written(rows);

	note_decrypt_all(json_object_get(answer, "items"), "note");
	call_reply(c, answer);
}

void call_list_account_orders(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(list_account_orders), on_account_orders);
}
