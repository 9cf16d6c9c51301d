/* Reads Alipay's bill of the type trade (alipay.data.dataservice.bill.downloadurl.query): its 业务明细.
 *
 *   notes with account and days ──> headings ──> lines ──> notes with the sums */
#include <stdlib.h>
#include <string.h>

#include "common/io/formats/bill.h"
#include "common/io/formats/bill_time.h"
#include "common/io/formats/figures.h"
#include "common/io/formats/text.h"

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
	struct bill_file *f;
	char account[BILL_NAME_MAX + 1];
	const char *merchant; /* the account; NULL: the notes name none */
	/* The period that the notes state. Without its end, last_day is INT32_MAX. */
	int32_t first_day, last_day; /* first_day 0: they state none */
	int32_t last_whole_day;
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
		return bill_is_cut(r->f, s);
	r->sums[which].is_checked = true;
	return bill_check_sum(r->f, sum_names[which], false,
			      strtoll(note + strcspn(note, "0123456789"), NULL, 10),
			      r->sums[which].count) &&
	       bill_check_sum(r->f, sum_names[which], true, llabs(stated),
			      llabs(r->sums[which].received));
}

/* "#起始日期：[2026年12月17日 00:00:00]   终止日期：[2026年12月18日 00:00:00]". */
static bool read_period(struct reading *r, const struct sheet *s)
{
	const char *end_note = strstr(s->cells[0].text, "终止日期");
	struct cell end = { 0 };
	int32_t day, second;

	/* Only the day of the beginning counts, so any time of day will do. */
	if (!bill_time_parse(&s->cells[0], &(struct cell){ .text = "0" }, false, false,
			     &r->first_day, &second))
		return bill_is_cut(r->f, s);
	r->last_whole_day = r->first_day;
	strcpy(end.text, end_note != NULL ? end_note : "");
	if (bill_time_parse(NULL, &end, false, false, &day, &second)) {
		r->last_whole_day = day > r->first_day ? day - 1 : r->first_day;
		r->last_day = second > 0 ? day : r->last_whole_day;
	}
	return true;
}

static bool read_note(struct reading *r, const struct sheet *s, const char *note)
{
	if (sscanf(note, "账号：[%64[0-9]", r->account) == 1) {
		if (strlen(r->account) == 20 && strcmp(r->account + 16, "0156") == 0)
			r->account[16] = '\0'; /* that is only the currency */
		r->merchant = r->account;
		return true;
	}
	if (strncmp(note, "起始日期", strlen("起始日期")) == 0)
		return read_period(r, s);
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
	struct bill_line l = { .merchant = r->merchant,
			       .store = text_of(r, s, STORE),
			       .channel_no = text_of(r, s, CHANNEL_NO),
			       .merchant_no = text_of(r, s, MERCHANT_NO),
			       .refund_no = text_of(r, s, REFUND_NO) };
	int64_t received;

	if (!bill_money(r->f, s, r->columns[ORDERED], false, &l.amount) ||
	    !bill_money(r->f, s, r->columns[RECEIVED], false, &received) ||
	    !bill_money(r->f, s, r->columns[FEE], false, &l.fee) ||
	    !bill_time(r->f, s, -1, r->columns[TIME], false, &l))
		return false;
	/* Such a line would become an incomplete bill, which blocks the real one of its day. */
	if (l.day < r->first_day || l.day > r->last_day)
		return figures_refuse(
			&r->f->refusal, s->line,
			T("its 完成时间 is not between 起始日期 and 终止日期; download the bill again",
			  "完成时间不在起始日期和终止日期之间，请重新下载账单"));
	if (is_refund) {
		l.amount = -llabs(l.amount);
		received = -llabs(received);
	}
	l.discount = l.amount - received;
	l.fee = -l.fee; /* Alipay writes it as the merchant's account sees it */
	r->sums[is_refund].count++;
	r->sums[is_refund].received += received;
	return bill_add(r->f, s, &l);
}

static bool on_row(struct sheet *s)
{
	struct reading *r = s->ctx;

	if (s->cells[0].text[0] == '#')
		return read_note(r, s, s->cells[0].text + 1);
	if (r->n_cells == 0) {
		r->n_cells = s->n_cells;
		return bill_find_columns(r->f, s, headings, N_COLUMNS, r->columns);
	}
	if ((s->is_csv && s->n_cells < r->n_cells) || r->sums[0].is_checked ||
	    r->sums[1].is_checked)
		return bill_is_cut(r->f, s);
	return read_line(r, s);
}

bool bill_read_alipay(struct bill_file *f)
{
	struct reading r = { .f = f, .last_day = INT32_MAX };
	struct sheet s = { .on_row = on_row, .ctx = &r };

	if (!bill_read(f, &s))
		return false;
	if (!r.sums[0].is_checked || !r.sums[1].is_checked)
		return bill_is_cut(f, NULL);
	for (int32_t day = r.first_day; day > 0 && day <= r.last_whole_day; day++) {
		if (!bill_add_day(f, r.merchant, day))
			return false;
	}
	return bill_end(f);
}
