/* A host's question about its online orders, which HQ passes on. */
#include "crm/io/orders/orders.h"

#include "crm/io/api/routes.h"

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
