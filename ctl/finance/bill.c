#include "ctl/finance/bill.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "ctl/finance/figures.h"
#include "ctl/finance/unpack.h"
#include "ctl/text.h"

#define LINES_MAX 4000000 /* so that no sum of amounts overflows */

bool bill_read(struct bill *b, struct sheet *s)
{
	FILE *f = unpack_open(b->path);

	if (f == NULL)
		return false;
	b->out = open_memstream(&b->text, &b->len);
	if (b->out != NULL && !sheet_read(s, f) && !b->has_failed)
		BILL_REFUSE(b, s->line, "%s", s->why);
	if (b->out == NULL || fflush(b->out) != 0 || ferror(b->out))
		BILL_REFUSE(b, 0, "%s", strerror(errno));
	fclose(f);
	return !b->has_failed;
}

void bill_finish(struct bill *b)
{
	if (b->out != NULL)
		fclose(b->out);
	free(b->text);
}

bool bill_set_merchant(struct bill *b, const struct sheet *s, const char *merchant)
{
	if (!figures_is_name(merchant, BILL_NAME_MAX))
		return BILL_REFUSE(b, s->line, T("the merchant's number is missing", "缺少商户号"));
	if (b->merchant[0] == '\0')
		strcpy(b->merchant, merchant);
	return strcmp(b->merchant, merchant) == 0 ||
	       BILL_REFUSE(b, s->line,
			   T("this is of the merchant %s, not of %s", "商户号是 %s，而不是 %s"),
			   merchant, b->merchant);
}

bool bill_set_day(struct bill *b, const struct sheet *s, const char *day)
{
	int32_t unused;

	if (strcmp(b->day, day) == 0)
		return true;
	if (date_parse(day, &unused) < 0)
		return BILL_REFUSE(b, s->line, T("there is no day %s", "日期 %s 无效"), day);
	if (b->day[0] != '\0')
		return BILL_REFUSE(b, s->line,
				   T("this is of %s, not of %s; take the bill of that one day",
				     "日期是 %s，而不是 %s；请使用当天的单日账单"),
				   day, b->day);
	strcpy(b->day, day);
	return true;
}

/* Read year, month, day, hour, minute and second, whatever stands between them. Seconds may lack. */
static bool read_time(const char *p, int ret[6])
{
	for (int i = 0; i < 6; i++) {
		int n = 0;

		p += strcspn(p, "0123456789");
		for (ret[i] = 0; *p >= '0' && *p <= '9' && n < (i == 0 ? 4 : 2); n++)
			ret[i] = 10 * ret[i] + (*p++ - '0');
		if (n == 0 && i < 5)
			return false;
	}
	return ret[3] < 24 && ret[4] < 60 && ret[5] < 60;
}

static bool is_number(const char *text)
{
	return text[0] == '\0' ||
	       (figures_is_name(text, BILL_NAME_MAX) && strstr(text, "E+") == NULL);
}

bool bill_add(struct bill *b, const struct sheet *s, const struct bill_line *l)
{
	char day[48];
	int t[6];

	if (!read_time(l->time, t))
		return BILL_REFUSE(b, s->line,
				   T("the time is none such as 2026-12-17 09:30:00",
				     "交易时间无效，应形如 2026-12-17 09:30:00"));
	snprintf(day, sizeof(day), "%04d-%02d-%02d", t[0], t[1], t[2]);
	if (!bill_set_day(b, s, day))
		return false;
	if (l->channel_no[0] == '\0' || !is_number(l->channel_no) || !is_number(l->merchant_no) ||
	    !is_number(l->refund_no))
		return BILL_REFUSE(
			b, s->line,
			T("an order's number is missing or damaged; take the file as it was "
			  "downloaded, not as Excel saves it",
			  "单号缺失或已损坏；请使用下载的原始文件，不要用 Excel 另存"));
	if (++b->n_lines > LINES_MAX)
		return BILL_REFUSE(b, s->line, T("it has too many lines", "行数过多"));
	b->amount += l->amount;
	fprintf(b->out, "%u\t%02d:%02d:%02d\t%lld\t%lld\t%lld\t%s\t%s\t%s\t%s\n", s->line, t[3],
		t[4], t[5], (long long)l->amount, (long long)l->discount, (long long)l->fee,
		is_number(l->store) ? l->store : "", l->channel_no, l->merchant_no, l->refund_no);
	return true;
}

bool bill_find_columns(struct bill *b, const struct sheet *s, const char *const *headings, size_t n,
		       int *ret)
{
	for (size_t i = 0; i < n; i++) {
		ret[i] = headings[i] != NULL ? figures_column(s, headings[i]) : -1;
		if (ret[i] < 0 && headings[i] != NULL)
			return BILL_REFUSE(
				b, s->line,
				T("there is no column %s; is this the channel's bill with all transactions?",
				  "缺少“%s”列；请确认这是该渠道含全部交易的明细账单"),
				headings[i]);
	}
	return true;
}

bool bill_money(struct bill *b, const struct sheet *s, int column, bool is_in_fen, int64_t *ret)
{
	char letters[3];

	return figures_read_money(sheet_cell(s, column), is_in_fen, ret) ||
	       BILL_REFUSE(b, s->line,
			   T("column %s has no amount in whole fen", "%s 列不是精确到分的金额"),
			   sheet_letters(column, letters));
}

bool bill_check_sum(struct bill *b, const char *name, bool is_money, int64_t stated, int64_t summed)
{
	char x[FIGURES_YUAN_BYTES], y[FIGURES_YUAN_BYTES];

	if (stated == summed)
		return true;
	snprintf(x, sizeof(x), "%lld", (long long)stated);
	snprintf(y, sizeof(y), "%lld", (long long)summed);
	return BILL_REFUSE(b, 0,
			   T("its %s is %s, but its lines add up to %s; download it again",
			     "账单所列的%s为 %s，而明细合计为 %s；请重新下载"),
			   name, is_money ? figures_yuan(stated, x) : x,
			   is_money ? figures_yuan(summed, y) : y);
}

bool bill_is_cut(struct bill *b, const struct sheet *s)
{
	if (s != NULL)
		return BILL_REFUSE(b, s->line,
				   T("this line is truncated or damaged; download the bill again",
				     "此行不完整或已损坏，请重新下载账单"));
	return BILL_REFUSE(
		b, 0,
		T("the sums at its end are missing, so it is truncated; download it again",
		  "缺少末尾的合计，文件不完整，请重新下载"));
}
