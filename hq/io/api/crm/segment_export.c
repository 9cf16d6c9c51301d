/* Exports the members of a segment as XLSX, without names, card numbers or contacts. Called by gate.c.
 *
 * HQ writes the file itself, because its exports need constant memory, and give way to ingest. */
#include <stdlib.h>
#include <string.h>

#include "common/io/http/segment.h"
#include "hq/io/api/crm_client.h"
#include "hq/io/api/export.h"
#include "hq/io/api/gate.h"
#include "hq/io/api/crm/segment_export.sql.h"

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

static const char *stage_name(const struct export_row *row, const char *stage)
{
	static const char *const names[][3] = {
		{ "none", "No visit", "未消费" },       { "new", "New", "新客" },
		{ "returning", "Returning", "回头客" }, { "loyal", "Loyal", "忠诚" },
		{ "at_risk", "At risk", "流失预警" },   { "lost", "Lost", "流失" },
	};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		if (strcmp(names[i][0], stage) == 0)
			return export_word(row, names[i][1], names[i][2]);
	}
	return stage;
}

static bool fill(struct export_row *ret, const PGresult *r, int row, void *ctx)
{
	(void)ctx;
	for (size_t c = 0; c < N_COLUMNS; c++) {
		if (pg_null(r, row, (int)c))
			continue;
		if (c == COLUMN_STAGE)
			export_put(ret, c, stage_name(ret, pg_text(r, row, (int)c)));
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

static const char *const arguments[] = { "conditions", "lang", NULL };

static const struct export_kind segment_export = {
	.file = "segment",
	.en = "Segment",
	.zh = "会员分群",
	.filters = arguments,
	.columns = columns,
	.n_columns = N_COLUMNS,
	.sql = export_segment_sql,
	.fill = fill,
};

/* Nobody could see from a file that members are missing, so there is none while trib-crm loads. */
static void on_load_checked(void *req, int err, const PGresult *rows, const char *message)
{
	const char *conditions = http_query(req, "conditions");
	struct hqd *h = api_caller(req)->h;

	if (!api_check_row(req, err, rows, message))
		return;
	if (h->is_stopping)
		api_refuse(req, HQ_ERROR_DATABASE_UNAVAILABLE);
	else if (pg_bool(rows, 0, 0))
		api_refuse(req, HQ_ERROR_CRM_LOADING);
	else
		api_export(h, req, &segment_export, 1, &conditions, NULL);
}

void api_export_segment(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const char *conditions = http_query(req, "conditions"),
		   *unknown = http_query_unknown(req, arguments);
	struct json_body b;

	(void)m;
	if (conditions == NULL || conditions[0] == '\0') {
		api_reply_error(req, CODE_MISSING_FIELD, "conditions", NULL);
		return;
	}
	body_init(&b, conditions, strlen(conditions));
	segment_read(&b.top);
	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (!crm_is_enrolled())
		api_refuse(req, HQ_ERROR_CRM_NOT_ENROLLED);
	else if (api_check_body(req, &b))
		db_query(api_quick_reader(h, req), "SELECT trib.is_crm_loading()", 0, NULL,
			 on_load_checked, req);
	body_finish(&b);
}
