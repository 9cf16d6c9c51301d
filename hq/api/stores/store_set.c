/* Admin API: changes a store's settings. Called by gate.c. */
#include <stdlib.h>

#include "common/io/log.h"
#include "hq/api/stores/stores.h"
#include "hq/io/down/settings.h"
#include "hq/io/relays/relays.h"
#include "hq/api/stores/store_set.sql.h"

/* A number or a boolean for the log. The call owns the text. */
static const char *logged(struct call *c, const char *name)
{
	char *text = json_dumps(call_json(c, name), JSON_ENCODE_ANY);

	return text != NULL ? call_own(c, text, free) : "-";
}

static void log_change(struct call *c)
{
	struct log_value zone, reason;

	log_event(LOG_LEVEL_NOTICE, "store_set",
		  "store=%s time_zone=%s cutoff_min=%s allows_top_ups=%s reason=%s",
		  call_text(c, "store"), log_quote(&zone, call_text(c, "time_zone")),
		  logged(c, "cutoff_min"), logged(c, "allows_top_ups"),
		  log_quote(&reason, call_text(c, "reason")));
}

static void on_done(struct book_op *op, int err, const char *message)
{
	struct call *c = op->ctx;

	if (err == 0) {
		log_change(c);
		settings_changed(c->h, call_text(c, "store"));
		relays_directory_changed(c->h);
		call_show_store(c);
	} else if (err == ERR_STATE) {
		call_refuse(c, CODE_NOT_FOUND, "store", NULL, NULL);
	} else if (err == ERR_INVALID) {
		api_refuse_time_zone(c);
	} else {
		api_reply_failed(c->req, err, message);
	}
}

/* A store's legal entity is no setting: its books are that entity's for ever. */
void call_set_store(struct call *c)
{
	struct book_op *op = call_alloc(c, sizeof(*op));

	*op = (struct book_op){ .done = on_done, .ctx = c };
	if (call_has(c, "entity"))
		api_refuse(c->req, HQ_ERROR_ENTITY_IS_FIXED);
	else if (json_object_size(c->body) == 1) /* only the reason */
		call_refuse(
			c, CODE_MISSING_FIELD, "cutoff_min",
			"请指定要修改的内容：name、phone、address、cutoff_min、time_zone 或 allows_top_ups",
			"say what to change: name, phone, address, cutoff_min, time_zone or allows_top_ups");
	else if (api_add_statement(op, STATEMENT(check_zone), -1) &&
		 api_add_statement(op, STATEMENT(set_settings), 1) &&
		 api_add_statement(op, STATEMENT(make_settings_due), -1) &&
		 api_add_statement(op, STATEMENT(set_contact), -1))
		book_submit(c->h->book, op);
}
