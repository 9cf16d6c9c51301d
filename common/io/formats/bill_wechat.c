/* Reads WeChat Pay's trade bill of the type ALL (交易账单详细说明, 2024-11-25).
 *
 *   headings ──> lines ──> headings of the sums ──> sums */
#include <stdlib.h>
#include <string.h>

#include "common/io/formats/bill.h"
#include "common/io/formats/figures.h"
#include "common/io/formats/text.h"

enum column { /* those of money first */
	SETTLED,
	REFUND_SETTLED,
	FEE,
	ORDERED,
	REFUND_ASKED,
	TIME,
	MERCHANT,
	SUB_MERCHANT,
	DEVICE,
	CHANNEL_NO,
	MERCHANT_NO,
	REFUND_NO,
	STATE,
	N_COLUMNS
};
#define N_SUMS TIME

static const char *const headings[N_COLUMNS] = {
	"应结订单金额", "退款金额",   "手续费",     "订单金额",
	"申请退款金额", "交易时间",   "商户号",     "特约商户号|子商户号",
	"设备号",       "微信订单号", "商户订单号", "商户退款单号",
	"交易状态"
};
static const char *const sum_headings[N_SUMS + 1] = { "应结订单总金额", "退款总金额",
						      "手续费总金额",   "订单总金额",
						      "申请退款总金额", "总交易单数" };

struct reading {
	struct bill_file *f;
	enum {
		AT_HEADINGS,
		IN_LINES,
		AT_SUMS,
		AT_END
	} part;
	size_t n_cells; /* of the last headings */
	int columns[N_COLUMNS];
	int64_t sums[N_SUMS];
};

static bool read_headings(struct reading *r, const struct sheet *s)
{
	if (figures_column(s, "总金额") >= 0 && figures_column(s, headings[ORDERED]) < 0)
		return figures_refuse(
			&r->f->refusal, 0,
			T("this is WeChat Pay's older form, with 总金额 but without 订单金额, so "
			  "coupons cannot be distinguished from wrong amounts; have the merchant "
			  "platform switch you to the new form, and download it again",
			  "这是微信支付的旧版账单，只有“总金额”而没有“订单金额”，无法区分优惠券和金额不符；"
			  "请在商户平台改用新版账单后重新下载"));
	r->part = IN_LINES;
	r->n_cells = s->n_cells;
	return bill_find_columns(r->f, s, headings, N_COLUMNS, r->columns);
}

static const char *text_of(const struct reading *r, const struct sheet *s, enum column c)
{
	return sheet_cell(s, r->columns[c])->text;
}

/* A payment that was revoked has a line of its own, as a refund has. */
static bool read_line(struct reading *r, const struct sheet *s)
{
	const char *state = text_of(r, s, STATE), *sub = text_of(r, s, SUB_MERCHANT);
	struct bill_line l = { .merchant = text_of(r, s, MERCHANT),
			       .store = text_of(r, s, DEVICE),
			       .channel_no = text_of(r, s, CHANNEL_NO),
			       .merchant_no = text_of(r, s, MERCHANT_NO),
			       .refund_no = "" };
	int64_t money[N_SUMS];

	for (int i = 0; i < N_SUMS; i++) {
		if (!bill_money(r->f, s, r->columns[i], false, &money[i]))
			return false;
		r->sums[i] += money[i];
	}
	l.fee = money[FEE];
	if (strcmp(state, "SUCCESS") == 0) {
		l.amount = money[ORDERED]; /* a coupon makes SETTLED smaller */
		l.discount = l.amount - money[SETTLED];
	} else if (strcmp(state, "REFUND") == 0 || strcmp(state, "REVOKED") == 0) {
		l.amount = -money[REFUND_ASKED];
		l.discount = l.amount + money[REFUND_SETTLED];
		l.refund_no =
			strcmp(text_of(r, s, REFUND_NO), "0") != 0 ? text_of(r, s, REFUND_NO) : "";
	} else {
		return figures_refuse(&r->f->refusal, s->line,
				      T("交易状态 is none of SUCCESS, REFUND and REVOKED",
					"交易状态不是 SUCCESS、REFUND 或 REVOKED"));
	}
	/* In a service provider's bill, the merchant is the second one. */
	if (sub[strspn(sub, "0")] != '\0')
		l.merchant = sub;
	return bill_time(r->f, s, -1, r->columns[TIME], false, &l) && bill_add(r->f, s, &l);
}

static bool read_sums(struct reading *r, const struct sheet *s)
{
	r->part = AT_END;
	for (int i = N_SUMS; i >= 0; i--) {
		bool is_money = i < N_SUMS;
		int64_t stated;

		if (!bill_money(r->f, s, r->columns[i], !is_money, &stated) ||
		    !bill_check_sum(r->f, sum_headings[i], is_money, stated,
				    is_money ? r->sums[i] : r->f->n_lines))
			return false;
	}
	return true;
}

static bool on_row(struct sheet *s)
{
	struct reading *r = s->ctx;

	if (r->part == AT_HEADINGS)
		return read_headings(r, s);
	if (r->part == AT_END)
		return figures_refuse(&r->f->refusal, s->line,
				      T("more follows after the sums; give one file at a time",
					"合计之后还有内容，每次只能核对一个文件"));
	if (r->part == IN_LINES && strcmp(s->cells[0].text, sum_headings[N_SUMS]) == 0) {
		r->part = AT_SUMS;
		r->n_cells = s->n_cells;
		return bill_find_columns(r->f, s, sum_headings, N_SUMS + 1, r->columns);
	}
	if (s->is_csv && s->n_cells != r->n_cells)
		return bill_is_cut(r->f, s);
	return r->part == IN_LINES ? read_line(r, s) : read_sums(r, s);
}

bool bill_read_wechat(struct bill_file *f)
{
	struct reading r = { .f = f };
	struct sheet s = { .on_row = on_row, .ctx = &r, .has_backticks = true };

	return bill_read(f, &s) && (r.part == AT_END || bill_is_cut(f, NULL)) && bill_end(f);
}
