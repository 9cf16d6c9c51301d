/* Admin API: changes a store's settings. Called by gate.c. */
#include <stdlib.h>

#include "common/io/log.h"
#include "hq/api/stores/stores.h"
#include "hq/io/down/settings.h"
#include "hq/io/relays/relays.h"
#include "hq/api/stores/store_set.sql.h"

#define DAY_MIN 1440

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

/* The contract has checked that each item is a number that is not negative. */
static bool are_valid_hours(const json_t *hours)
{
	for (size_t i = 0; i + 1 < json_array_size(hours); i += 2) {
		json_int_t opening = json_integer_value(json_array_get(hours, i)),
			   closing = json_integer_value(json_array_get(hours, i + 1));

		if (opening >= DAY_MIN || closing < opening || closing > opening + DAY_MIN)
			return false;
	}
	return json_array_size(hours) == 0 || json_array_size(hours) == 2 * 7;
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
			"请指定要修改的内容：name、phone、address、city、hours、cutoff_min、time_zone 或 allows_top_ups",
			"say what to change: name, phone, address, city, hours, "
			"cutoff_min, time_zone or allows_top_ups");
	else if (!are_valid_hours(call_json(c, "hours")))
		call_refuse(
			c, CODE_BAD_VALUE, "hours",
			"须为周一至周日每天开门和关门的分钟数，共 14 个。开门须小于 1440，关门不早于开门，且至多晚 1440 分钟",
			"must be 14 minutes, an opening and a closing for each day from Monday to Sunday. An opening "
			"is below 1440, and its closing is 0 to 1440 minutes later");
	else if (api_add_statement(op, STATEMENT(check_zone), -1) &&
		 api_add_statement(op, STATEMENT(set_settings), 1) &&
		 api_add_statement(op, STATEMENT(make_settings_due), -1) &&
		 api_add_statement(op, STATEMENT(set_contact), -1))
		book_submit(c->h->book, op);
}
