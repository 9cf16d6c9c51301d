#include "crm/io/messages/delivery_reports.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/member/member_record.h"
#include "common/io/xalloc.h"
#include "crm/io/clock.h"
#include "crm/io/messages/channels.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/refusals.h"
#include "crm/io/messages/delivery_reports.sql.h"

struct request {
	void (*done)(void *ctx, bool is_taken);
	void *ctx;
};

/* Return an item as crm.take_delivery_reports() needs it, or NULL if it is no report. */
static json_t *read_report(const json_t *item)
{
	static const struct provider_code any[] = { { NULL, OUTCOME_REFUSED } };
	const json_t *success = json_object_get(item, "success");
	const char *status = json_text(item, "report_status");
	bool is_aliyun = json_is_boolean(success);
	bool is_delivered = json_is_true(success) || strcmp(status, "SUCCESS") == 0;
	struct provider_response refusal =
		provider_classify(json_text(item, is_aliyun ? "err_code" : "errmsg"), "", any);
	char phone[MEMBER_PHONE_MAX + 1];

	if (!is_aliyun && !is_delivered && strcmp(status, "FAIL") != 0)
		return NULL;
	if (member_phone_parse(json_text(item, is_aliyun ? "phone_number" : "mobile"), phone) < 0)
		return NULL;
	return json_pack("{s:s, s:s, s:s?}", "recipient", contact_hash(phone).hex, "reference",
			 json_text(item, is_aliyun ? "out_id" : "sid"), "code",
			 is_delivered ? NULL : refusal.code);
}

/* Codes are the only SMS without a row in the outbox. */
static void count_report(const PGresult *rows, int row)
{
	bool is_code = pg_null(rows, row, TAKE_REPORTS_TEMPLATE_ID);
	const char *template = is_code ? CODE_TEMPLATE :
					 pg_text(rows, row, TAKE_REPORTS_TEMPLATE_ID);

	if (pg_null(rows, row, TAKE_REPORTS_CODE))
		refusals_clear(SMS_CARRIER, template);
	else
		refusals_count(SMS_CARRIER, template, pg_text(rows, row, TAKE_REPORTS_CODE), NULL);
	if (!pg_null(rows, row, TAKE_REPORTS_TEMPLATE_NAME))
		refusals_name(SMS_CARRIER, template,
			      pg_text(rows, row, TAKE_REPORTS_TEMPLATE_NAME));
}

static void on_taken(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct request *r = ctx;
	bool is_taken = err == 0;

	(void)message;
	for (int row = 0; err == 0 && row < PQntuples(rows); row++)
		is_taken &= !pg_bool(rows, row, TAKE_REPORTS_IS_EARLY);
	/* Nothing would show that a code's report is a repeat. */
	for (int row = 0; is_taken && row < PQntuples(rows); row++)
		count_report(rows, row);
	r->done(r->ctx, is_taken);
	free(r);
}

void delivery_reports_take(struct crmd *d, const json_t *items,
			   void (*done)(void *ctx, bool is_taken), void *ctx)
{
	char now[CRM_TIME_BYTES], *text;
	json_t *reports = json_array();
	struct request *r;

	for (size_t i = 0; i < json_array_size(items); i++)
		(void)json_array_append_new(reports, read_report(json_array_get(items, i)));
	if (json_array_size(reports) == 0) {
		json_decref(reports);
		done(ctx, true);
		return;
	}

	r = xmalloc(sizeof(*r));
	*r = (struct request){ done, ctx };
	text = provider_dump(reports);
	/* On the sender's connection, so that the two cannot deadlock. */
	db_query(d->db, take_reports_sql, 2, (const char *const[]){ text, crm_now(now) }, on_taken,
		 r);
	free(text);
}
