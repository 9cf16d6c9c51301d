/* Admin API: changes a store's settings for online orders. Called by gate.c. */
#include "hq/api/stores/stores.h"
#include "hq/io/down/settings.h"
#include "hq/api/stores/ordering.sql.h"

static void on_set(struct call *c, const PGresult *rows)
{
	settings_changed(c->h, call_text(c, "store"));
	call_reply_row(c, rows);
}

void call_set_ordering(struct call *c)
{
	call_query_row(c, via_writer, STATEMENT(set_ordering), on_set);
}
