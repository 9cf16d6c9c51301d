/* Admin API: lists and exports the stores' stock, its movements, and their local articles. Called by gate.c.
 *
 *   find the stores and days ──> read a page, or export */
#include <string.h>

#include "common/core/ledger/stock.h"
#include "hq/api/export.h"
#include "hq/api/routes.h"
#include "hq/api/reports/stock.sql.h"

/* ---- the sheets ---- */

static const struct export_column level_columns[] = {
	{ "Store", "门店", XLSX_TEXT, false },
	{ "SKU", "商品编码", XLSX_TEXT, false },
	{ "Article", "商品名称", XLSX_TEXT, false },
	{ "Category", "分类", XLSX_TEXT, false },
	{ "Level", "库存数量", XLSX_NUMBER, false },
	{ "Cost", "单件成本", XLSX_MONEY, false },
	{ "Value", "库存金额", XLSX_MONEY, true },
	{ "Last count", "上次盘点", XLSX_TEXT, false },
	{ "Off sale in this store", "本店下架", XLSX_TEXT, false },
	{ "Needs a count", "需要盘点", XLSX_TEXT, false },
	{ "Minimum", "最低库存", XLSX_NUMBER, false },
	{ "Running out", "库存不足", XLSX_TEXT, false },
	{ "Unit", "单位", XLSX_TEXT, false },
};

static const struct export_column movement_columns[] = {
	{ "Business day", "营业日", XLSX_DAY, false },
	{ "Time", "时间", XLSX_TEXT, false },
	{ "Store", "门店", XLSX_TEXT, false },
	{ "SKU", "商品编码", XLSX_TEXT, false },
	{ "Article", "商品名称", XLSX_TEXT, false },
	{ "Type", "类型", XLSX_TEXT, false },
	{ "Change", "变动数量", XLSX_NUMBER, false },
	{ "Counted", "实盘数量", XLSX_NUMBER, false },
	{ "Value", "变动金额", XLSX_MONEY, true },
	{ "Operator", "操作员", XLSX_TEXT, false },
	{ "Reason", "原因或备注", XLSX_TEXT, false },
	{ "Unit", "单位", XLSX_TEXT, false },
};

/* One row of a statement, whose columns are copied into the sheet's next cells. */
struct copying {
	struct export_row *to;
	const PGresult *rows;
	int row;
	size_t cell;
};

static void copy_text(struct copying *c, int column)
{
	export_put(c->to, c->cell++, pg_text(c->rows, c->row, column));
}

static void copy_number(struct copying *c, int column,
			void (*put)(struct export_row *row, size_t cell, int64_t n))
{
	if (!pg_null(c->rows, c->row, column))
		put(c->to, c->cell, pg_int(c->rows, c->row, column));
	c->cell++;
}

static void copy_name(struct copying *c, int name, int name_en)
{
	const char *en =
		pg_text(c->rows, c->row, pg_null(c->rows, c->row, name_en) ? name : name_en);

	export_put(c->to, c->cell++, export_word(c->to, en, pg_text(c->rows, c->row, name)));
}

static void copy_flag(struct copying *c, int column)
{
	export_put(c->to, c->cell++,
		   pg_bool(c->rows, c->row, column) ? export_word(c->to, "yes", "是") : NULL);
}

static bool fill_level(struct export_row *ret, const PGresult *rows, int row, void *ctx)
{
	struct copying c = { ret, rows, row, 0 };

	(void)ctx;
	copy_text(&c, STOCK_SHEET_STORE);
	copy_text(&c, STOCK_SHEET_SKU);
	copy_name(&c, STOCK_SHEET_NAME, STOCK_SHEET_NAME_EN);
	copy_text(&c, STOCK_SHEET_CATEGORY);
	copy_text(&c, STOCK_SHEET_PIECES);
	copy_number(&c, STOCK_SHEET_COST, export_put_int);
	copy_number(&c, STOCK_SHEET_VALUE, export_put_int);
	copy_number(&c, STOCK_SHEET_COUNTED_MS, export_put_time);
	copy_flag(&c, STOCK_SHEET_IS_OFF_SALE);
	copy_flag(&c, STOCK_SHEET_NEEDS_COUNT);
	copy_text(&c, STOCK_SHEET_MINIMUM);
	copy_flag(&c, STOCK_SHEET_IS_LOW);
	copy_text(&c, STOCK_SHEET_QTY_UNIT);
	return true;
}

static bool fill_movement(struct export_row *ret, const PGresult *rows, int row, void *ctx)
{
	const char *action = pg_text(rows, row, MOVEMENT_SHEET_ACTION);
	struct copying c = { ret, rows, row, 0 };

	(void)ctx;
	copy_text(&c, MOVEMENT_SHEET_BUSINESS_DAY);
	copy_number(&c, MOVEMENT_SHEET_AT_MS, export_put_time);
	copy_text(&c, MOVEMENT_SHEET_STORE);
	copy_text(&c, MOVEMENT_SHEET_SKU);
	copy_name(&c, MOVEMENT_SHEET_NAME, MOVEMENT_SHEET_NAME_EN);
	export_put(ret, c.cell++, export_name(ret, "stock_action", action));
	copy_text(&c, MOVEMENT_SHEET_CHANGED);
	copy_text(&c, MOVEMENT_SHEET_FOUND);
	copy_number(&c, MOVEMENT_SHEET_VALUE, export_put_int);
	copy_text(&c, MOVEMENT_SHEET_WHO);
	copy_text(&c, MOVEMENT_SHEET_REASON);
	copy_text(&c, MOVEMENT_SHEET_QTY_UNIT);
	return true;
}

static const struct export_kind level_sheet = {
	.file = "stock",
	.en = "Stock",
	.zh = "库存",
	.columns = level_columns,
	.n_columns = sizeof(level_columns) / sizeof(level_columns[0]),
	.fill = fill_level,
};

static const struct export_kind movement_sheet = {
	.file = "stock-movements",
	.en = "Stock movements",
	.zh = "库存变动",
	.columns = movement_columns,
	.n_columns = sizeof(movement_columns) / sizeof(movement_columns[0]),
	.fill = fill_movement,
};

/* ---- the requests ---- */

static void on_stock_scope(struct call *c, const PGresult *scope)
{
	call_set(c, "stores", api_text(scope, 0, STOCK_SCOPE_STORES));
	if (call_bool(c, "is_export"))
		call_export(c, &level_sheet, STATEMENT(stock_sheet), NULL);
	else
		call_query_row(c, via_replica, STATEMENT(stock_page), call_reply_row);
}

void call_find_stock(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(stock_scope), on_stock_scope);
}

static void take_scope(struct call *c, const PGresult *scope)
{
	call_set(c, "stores", api_text(scope, 0, STOCK_SCOPE_STORES));
	call_set(c, "from", api_text(scope, 0, STOCK_SCOPE_FROM_DAY));
	call_set(c, "to", api_text(scope, 0, STOCK_SCOPE_TO_DAY));
}

static void on_local_scope(struct call *c, const PGresult *scope)
{
	take_scope(c, scope);
	call_query_row(c, via_replica, STATEMENT(local_articles), call_reply_row);
}

/* A request without days means the last 30, which is how long a local article lasts. */
void call_find_local_articles(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(stock_scope), on_local_scope);
}

static void on_movement_scope(struct call *c, const PGresult *scope)
{
	take_scope(c, scope);
	if (call_bool(c, "is_export"))
		call_export(c, &movement_sheet, STATEMENT(movement_sheet), NULL);
	else
		call_query_row(c, via_replica, STATEMENT(movement_page), call_reply_row);
}

void call_find_movements(struct call *c)
{
	bool is_of_orders = call_is(c, "action", "sale") || call_is(c, "action", "redemption") ||
			    call_is(c, "action", "return");

	if (is_of_orders && !call_has(c, "sku"))
		call_refuse(c, CODE_BAD_VALUE, "action", "查询此类变动须同时给出商品编码",
			    "needs an SKU");
	else if (call_text(c, "caller_store") != NULL && call_has(c, "from"))
		call_refuse(c, CODE_BAD_VALUE, "from", "收银台每次只能查询 30 天，请只给出 to",
			    "a counter lists 30 days, so give only `to`");
	else
		call_query_row(c, via_reader, STATEMENT(stock_scope), on_movement_scope);
}
