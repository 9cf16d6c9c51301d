#include "hq/api/reports/transaction_export.h"

#include <stdio.h>

#include "common/core/ledger/fold.h"
#include "common/core/ledger/kinds.h"
#include "common/io/date.h"
#include "hq/api/api.h"
#include "hq/api/export.h"
#include "hq/api/reports/transaction_json.h"
#include "hq/api/reports/transactions.sql.h"

enum {
	DAY,
	TIME,
	STORE,
	STORE_NAME,
	KIND,
	ORDER_NO,
	CASHIER,
	SALES,
	DISCOUNTS,
	TOP_UPS,
	TENDERS,
	PAYMENT_REFS,
	APPROVER,
	TXN,
	CARD,
	N_COLUMNS
};

/* Sales and top-ups have a column each, because their sum would count stored value twice. */
static const struct export_column columns[N_COLUMNS] = {
	[DAY] = { "Business day", "营业日", XLSX_DAY, false },
	[TIME] = { "Time", "时间", XLSX_TEXT, false },
	[STORE] = { "Store", "门店", XLSX_TEXT, false },
	[STORE_NAME] = { "Store name", "门店名称", XLSX_TEXT, false },
	[KIND] = { "Type", "类型", XLSX_TEXT, false },
	[ORDER_NO] = { "Order no.", "订单号", XLSX_TEXT, false },
	[CASHIER] = { "Cashier", "收银员", XLSX_TEXT, false },
	[SALES] = { "Sales", "消费", XLSX_MONEY, true },
	[DISCOUNTS] = { "Discounts", "优惠", XLSX_MONEY, true },
	[TOP_UPS] = { "Top-ups", "充值", XLSX_MONEY, true },
	[TENDERS] = { "Tenders", "支付方式", XLSX_TEXT, false },
	[PAYMENT_REFS] = { "Payment reference", "支付流水号", XLSX_TEXT, false },
	[APPROVER] = { "Approved by", "授权人", XLSX_TEXT, false },
	[TXN] = { "Receipt", "小票号", XLSX_TEXT, false },
	[CARD] = { "Card", "卡号", XLSX_TEXT, false },
};

/* If there are several, each has its amount. So has the one whose amount is in no other column. */
static void put_tenders(struct export_row *row, const struct transaction *t)
{
	struct transaction_tender paid;
	bool are_several = transaction_tender(t, 1, &paid), has_ref = false;

	for (size_t i = 0; transaction_tender(t, i, &paid); i++) {
		export_put(row, TENDERS, i > 0 ? ", " : NULL);
		export_put(row, TENDERS,
			   tender_parse(paid.type) != TENDER_NONE ?
				   export_name(row, "tender", paid.type) :
				   export_word(row, "Unknown", "未知"));
		if (are_several || entry_is_cancel_onto_card(t->e)) {
			export_put(row, TENDERS, " ");
			export_put_money(row, TENDERS, paid.amount);
		}
		if (paid.payment_ref != NULL) {
			export_put(row, PAYMENT_REFS, has_ref ? ", " : NULL);
			export_put(row, PAYMENT_REFS, paid.payment_ref);
			has_ref = true;
		}
	}
}

/* A till's operator is on no staff list, and stays as it is. */
static const char *staff_name(const struct transaction_reader *r, const char *store,
			      const char *number)
{
	char key[STORE_CODE_MAX + OPERATOR_MAX + 2];
	const char *name;

	snprintf(key, sizeof(key), "%s %s", store, number != NULL ? number : "");
	name = json_string_value(json_object_get(r->staff_names, key));
	return name != NULL ? name : number;
}

static bool fill(struct export_row *ret, const PGresult *rows, int row, void *reader)
{
	char day[DATE_TEXT_BYTES];
	struct transaction_row x;

	if (!transaction_row_read(reader, rows, row, &x))
		return false;
	date_format(x.t.e->business_day, day);
	export_put(ret, DAY, day);
	export_put_time(ret, TIME, x.t.e->wall_ms);
	export_put(ret, STORE, x.store);
	export_put(ret, STORE_NAME, pg_text(rows, row, LISTED_STORE_NAME));
	if (entry_is_cancel_onto_card(x.t.e))
		export_put(ret, KIND, export_name(ret, "package_entry", "cancel_onto_card"));
	else
		export_put(ret, KIND, export_name(ret, "entry", entry_kind_name((int)x.t.kind)));
	if (x.t.is_cancellation)
		export_put(ret, KIND, export_word(ret, " cancelled", "撤销"));
	if (entry_is_walk_in(x.t.e))
		export_put(ret, KIND, export_word(ret, " (walk-in)", "（散客）"));
	export_put(ret, ORDER_NO, x.order_no);
	export_put(ret, CASHIER, staff_name(reader, x.store, x.t.e->operator_));
	if (x.t.kind == TRIB__V1__ENTRY__BODY_SALE || x.t.kind == TRIB__V1__ENTRY__BODY_REFUND)
		export_put_money(ret, SALES, x.t.amount);
	else if (x.t.kind != TRIB__V1__ENTRY__BODY_POINTS_REDEEMED &&
		 !entry_is_cancel_onto_card(x.t.e))
		export_put_money(ret, TOP_UPS, x.t.sign * entry_amount(x.t.e));
	if (x.t.discount != 0)
		export_put_money(ret, DISCOUNTS, x.t.discount);
	put_tenders(ret, &x.t);
	export_put(ret, APPROVER, staff_name(reader, x.store, x.t.e->approved_by));
	export_put(ret, TXN, x.txn);
	if (x.card != NULL)
		export_put(ret, CARD, export_card(ret, x.card));
	return true;
}

#define KIND_WITH(n)              \
	{ .file = "transactions", \
	  .en = "Transactions",   \
	  .zh = "交易明细",       \
	  .columns = columns,     \
	  .n_columns = n,         \
	  .fill = fill,           \
	  .destroy = transaction_reader_destroy }

static void on_staff_names(struct call *c, const PGresult *rows)
{
	static const struct export_kind with_card = KIND_WITH(N_COLUMNS), without = KIND_WITH(CARD);
	struct transaction_reader *reader = transaction_reader_create(c);

	reader->staff_names = json_loads(pg_text(rows, 0, 0), 0, NULL);
	call_export(c, reader->sees_accounts ? &with_card : &without, STATEMENT(listed), reader);
}

void transaction_export(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(staff_names), on_staff_names);
}
