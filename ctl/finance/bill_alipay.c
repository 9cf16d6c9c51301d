/* Reads Alipay's bill of the type trade (alipay.data.dataservice.bill.downloadurl.query): its 业务明细.
 *
 *   notes with account and days ──> headings ──> lines ──> notes with the sums */
#include <stdlib.h>
#include <string.h>

#include "ctl/finance/bill.h"
#include "ctl/finance/figures.h"
#include "ctl/text.h"

enum column {
	CHANNEL_NO,
	MERCHANT_NO,
	TYPE,
	TIME,
	STORE,
	ORDERED,
	RECEIVED,
	REFUND_NO,
	FEE,
	N_COLUMNS
};

static const char *const headings[N_COLUMNS] = {
	"支付宝交易号",   "商户订单号",     "业务类型",          "完成时间",    "门店编号",
	"订单金额（元）", "商家实收（元）", "退款批次号/请求号", "服务费（元）"
};
static const char *const sum_names[] = { "交易合计", "退款合计" };

struct reading {
	struct bill *b;
	size_t n_cells; /* of the headings; 0: they have not come yet */
	int columns[N_COLUMNS];
	struct {
		int64_t count, received;
		bool is_checked;
	} sums[2]; /* of payments, and of refunds */
};

/* "#交易合计：2笔，商家实收共0.02元，…". Refunds are stated with or without a sign. */
static bool check_sums(struct reading *r, const struct sheet *s, const char *note, int which)
{
	const char *at = strstr(note, "共");
	struct cell money = { 0 };
	int64_t stated;

	if (at == NULL || strstr(at, "元") == NULL ||
	    sscanf(at + strlen("共"), "%31[-0-9.]", money.text) != 1 ||
	    !figures_read_money(&money, false, &stated))
		return bill_is_cut(r->b, s);
	r->sums[which].is_checked = true;
	return bill_check_sum(r->b, sum_names[which], false,
			      strtoll(note + strcspn(note, "0123456789"), NULL, 10),
			      r->sums[which].count) &&
	       bill_check_sum(r->b, sum_names[which], true, llabs(stated),
			      llabs(r->sums[which].received));
}

static bool read_note(struct reading *r, const struct sheet *s, const char *note)
{
	char text[BILL_NAME_MAX + 1], month[3], day[3], date[80];

	if (sscanf(note, "账号：[%64[0-9]", text) == 1) {
		if (strlen(text) == 20 && strcmp(text + 16, "0156") == 0)
			text[16] = '\0'; /* that is only the currency */
		return bill_set_merchant(r->b, s, text);
	}
	if (sscanf(note, "起始日期：[%4[0-9]年%2[0-9]月%2[0-9]", text, month, day) == 3) {
		snprintf(date, sizeof(date), "%s-%s-%s", text, month, day);
		return bill_set_day(r->b, s, date);
	}
	for (int i = 0; i < 2; i++) {
		if (strncmp(note, sum_names[i], strlen(sum_names[i])) == 0)
			return check_sums(r, s, note, i);
	}
	return true;
}

static const char *text_of(const struct reading *r, const struct sheet *s, enum column c)
{
	return sheet_cell(s, r->columns[c])->text;
}

static bool read_line(struct reading *r, const struct sheet *s)
{
	bool is_refund = strcmp(text_of(r, s, TYPE), "退款") == 0;
	struct bill_line l = { .time = text_of(r, s, TIME),
			       .store = text_of(r, s, STORE),
			       .channel_no = text_of(r, s, CHANNEL_NO),
			       .merchant_no = text_of(r, s, MERCHANT_NO),
			       .refund_no = text_of(r, s, REFUND_NO) };
	int64_t received;

	if (!bill_money(r->b, s, r->columns[ORDERED], false, &l.amount) ||
	    !bill_money(r->b, s, r->columns[RECEIVED], false, &received) ||
	    !bill_money(r->b, s, r->columns[FEE], false, &l.fee))
		return false;
	if (is_refund) {
		l.amount = -llabs(l.amount);
		received = -llabs(received);
	}
	l.discount = l.amount - received;
	l.fee = -l.fee; /* Alipay writes it as the merchant's account sees it */
	r->sums[is_refund].count++;
	r->sums[is_refund].received += received;
	return bill_add(r->b, s, &l);
}

static bool on_row(struct sheet *s)
{
	struct reading *r = s->ctx;

	if (s->cells[0].text[0] == '#')
		return read_note(r, s, s->cells[0].text + 1);
	if (r->n_cells == 0) {
		r->n_cells = s->n_cells;
		return bill_find_columns(r->b, s, headings, N_COLUMNS, r->columns);
	}
	if (s->n_cells < r->n_cells || r->sums[0].is_checked || r->sums[1].is_checked)
		return bill_is_cut(r->b, s);
	return read_line(r, s);
}

bool bill_read_alipay(struct bill *b)
{
	static struct sheet s;
	struct reading r = { .b = b };

	s = (struct sheet){ .on_row = on_row, .ctx = &r };
	return bill_read(b, &s) &&
	       ((r.sums[0].is_checked && r.sums[1].is_checked) || bill_is_cut(b, NULL));
}
