/* Exports the members of a segment as XLSX, without names, card numbers or contacts. Called by gate.c.
 *
 * HQ writes the file itself, because its exports need constant memory, and give way to ingest. */
#include <string.h>

#include "common/io/http/segment.h"
#include "hq/api/crm_client.h"
#include "hq/api/export.h"
#include "hq/api/gate.h"
#include "hq/api/crm/segment_export.sql.h"

static const struct export_column columns[] = {
	{ "Account", "账户号", XLSX_TEXT, false },
	{ "Stage", "阶段", XLSX_TEXT, false },
	{ "Risk (%)", "流失风险（%）", XLSX_NUMBER, false },
	{ "Big spender", "大客户", XLSX_TEXT, false },
	{ "Dormant", "沉睡", XLSX_TEXT, false },
	{ "Visits", "到店次数", XLSX_NUMBER, true },
	{ "Last visit", "最近到店", XLSX_DAY, false },
	{ "Store", "门店", XLSX_TEXT, false },
	{ "Tier", "等级", XLSX_TEXT, false },
	{ "Tags", "标签", XLSX_TEXT, false },
	{ "Spend in 365 days", "近一年消费", XLSX_MONEY, true },
	{ "Balance", "余额", XLSX_MONEY, true },
	{ "Points", "积分", XLSX_NUMBER, true },
};
#define N_COLUMNS (sizeof(columns) / sizeof(columns[0]))

enum {
	COLUMN_STAGE = 1,
	COLUMN_BIG = 3,
	COLUMN_DORMANT = 4
};

static bool fill(struct export_row *ret, const PGresult *r, int row, void *ctx)
{
	(void)ctx;
	for (size_t c = 0; c < N_COLUMNS; c++) {
		if (pg_null(r, row, (int)c))
			continue;
		if (c == COLUMN_STAGE)
			export_put(ret, c, export_name(ret, "stage", pg_text(r, row, (int)c)));
		else if (c == COLUMN_BIG || c == COLUMN_DORMANT)
			export_put(ret, c,
				   pg_bool(r, row, (int)c) ? export_word(ret, "yes", "是") : NULL);
		else if (columns[c].style == XLSX_MONEY)
			export_put_int(ret, c, pg_int(r, row, (int)c));
		else
			export_put(ret, c, pg_text(r, row, (int)c));
	}
	return true;
}

static const struct export_kind segment_export = {
	.file = "segment",
	.en = "Segment",
	.zh = "会员分群",
	.columns = columns,
	.n_columns = N_COLUMNS,
	.fill = fill,
};

/* Nobody could see from a file that members are missing, so there is none while trib-crm loads. */
static void on_load_checked(struct call *c, const PGresult *rows)
{
	if (c->h->is_stopping)
		api_refuse(c->req, HQ_ERROR_DATABASE_UNAVAILABLE);
	else if (pg_bool(rows, 0, 0))
		api_refuse(c->req, HQ_ERROR_CRM_LOADING);
	else
		call_export(c, &segment_export, STATEMENT(export_segment), NULL);
}

void call_export_segment(struct call *c)
{
	const char *conditions = call_text(c, "conditions");
	struct json_body b;

	body_init(&b, conditions, strlen(conditions));
	segment_read(&b.top);
	if (!crm_is_enrolled())
		api_refuse(c->req, HQ_ERROR_CRM_NOT_ENROLLED);
	else if (b.code != CODE_OK)
		api_reply_error(c->req, b.code, b.param, body_facts(&b));
	else
		call_query_row(c, via_quick_reader, STATEMENT(is_crm_loading), on_load_checked);
	body_finish(&b);
}
