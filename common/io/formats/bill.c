#include "common/io/formats/bill.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/formats/bill_time.h"
#include "common/io/formats/figures.h"
#include "common/io/formats/text.h"
#include "common/io/formats/unpack.h"

#define LINES_MAX 4000000 /* so that no sum of amounts overflows */
#define BILLS_MAX 10000 /* that HQ's API matches in one call */
#define DIGEST_BYTES 65
#define PAGE_BYTES (256u * 1024) /* HQ parses a page in its event loop */
#define LINE_BYTES (4 * BILL_NAME_MAX + 128)

/* Bills that look like a day's bill, but lack some of its lines or list other things. The first row
 * that has all of `has`, and none of `lacks`, identifies the type. */
static const struct {
	const char *name;
	bool is_wechat;
	const char *has[3], *lacks;
} wrong_types[] = {
	{ "REFUND", true, { "公众账号ID", "微信退款单号", "退款申请时间|退款成功时间" }, "" },
	{ "SUCCESS", true, { "公众账号ID", "微信订单号", "交易状态" }, "微信退款单号|商户退款单号" },
	{ "资金账单", true, { "微信支付业务单号", "资金流水单号" }, "" },
	{ "账务明细", false, { "账务流水号", "业务流水号", "商户订单号" }, "" },
	{ "账务明细", false, { "#支付宝账务明细查询" }, "" },
	{ "账务汇总", false, { "#支付宝账务汇总查询" }, "" },
	{ "业务汇总", false, { "#支付宝业务汇总查询" }, "" },
};

static bool refuse_memory(struct bill_file *f)
{
	return figures_refuse(&f->refusal, 0, T("there is not enough memory", "内存不足"));
}

static bool check_type(struct bill_file *f, const struct sheet *s)
{
	for (size_t i = 0; i < sizeof(wrong_types) / sizeof(wrong_types[0]); i++) {
		bool is_it = figures_column(s, wrong_types[i].lacks) < 0;

		for (size_t k = 0; k < 3 && wrong_types[i].has[k] != NULL; k++)
			is_it = is_it && figures_column(s, wrong_types[i].has[k]) >= 0;
		if (is_it)
			return figures_refuse(
				&f->refusal, 0,
				wrong_types[i].is_wechat ?
					T("this is WeChat Pay's bill of the type %s; download the 交易账单 of the type ALL",
					  "这份微信支付账单的类型是“%s”；请下载类型为 ALL 的交易账单") :
					T("this is Alipay's bill of the type %s; download the 业务明细",
					  "这份支付宝账单的类型是“%s”；请下载业务明细"),
				wrong_types[i].name);
	}
	return true;
}

/* The format's own callback, with its context. */
struct format {
	struct bill_file *f;
	bool (*on_row)(struct sheet *s);
	void *ctx;
};

static bool on_row(struct sheet *s)
{
	struct format *format = s->ctx;
	bool is_good;

	s->ctx = format->ctx;
	is_good = (format->f->has_headings || check_type(format->f, s)) && format->on_row(s);
	s->ctx = format;
	return is_good;
}

bool bill_read(struct bill_file *f, struct sheet *s)
{
	struct format format = { f, s->on_row, s->ctx };
	const char *why;
	FILE *in = unpack_open(f->path, &why);

	if (in == NULL)
		return figures_refuse(&f->refusal, 0, "%s", why);
	f->positions = json_object();
	s->on_row = on_row;
	s->ctx = &format;
	if (!sheet_read(s, in) && f->refusal.why[0] == '\0')
		figures_refuse(&f->refusal, s->line, "%s", s->why);
	s->ctx = format.ctx;
	fclose(in);
	return f->refusal.why[0] == '\0';
}

void bill_file_finish(struct bill_file *f)
{
	for (size_t i = 0; i < f->n_bills; i++)
		free(f->bills[i].text);
	free(f->bills);
	json_decref(f->positions);
}

/* Hash a bill's lines without their numbers in the file. So a bill has the same digest in a file of its
 * own and in a file with other bills. */
static void bill_digest(const struct bill *b, char ret[DIGEST_BYTES])
{
	uint8_t hash[DIGEST_BYTES / 2];
	crypto_generichash_state s;

	crypto_generichash_init(&s, NULL, 0, sizeof(hash));
	for (size_t at = 0; at < b->len;) {
		const char *p = memchr(b->text + at, '\t', b->len - at);
		const char *end = (const char *)memchr(b->text + at, '\n', b->len - at) + 1;

		crypto_generichash_update(&s, (const uint8_t *)p, (size_t)(end - p));
		at = (size_t)(end - b->text);
	}
	crypto_generichash_final(&s, hash, sizeof(hash));
	sodium_bin2hex(ret, DIGEST_BYTES, hash, sizeof(hash));
}

json_t *bill_announcement(const struct bill_file *f, const struct bill *b, const char *channel)
{
	char digest[DIGEST_BYTES];

	bill_digest(b, digest);
	return json_pack("{s:s, s:s, s:s, s:s*, s:s, s:I, s:I, s:b}", "channel", channel,
			 "merchant", b->merchant, "day", b->day, "day_ends",
			 f->day_ends[0] != '\0' ? f->day_ends : NULL, "digest", digest, "count",
			 (json_int_t)b->n_lines, "amount", (json_int_t)b->amount, "has_total",
			 f->has_total);
}

size_t bill_page_bytes(const struct bill *b, size_t at)
{
	size_t n = b->len - at < PAGE_BYTES ? b->len - at : PAGE_BYTES;

	while (b->text[at + n - 1] != '\n')
		n--;
	return n;
}

/* ---- one bill for each merchant and day ---- */

static bool check_wanted(struct bill_file *f, uint32_t line, const struct bill *b)
{
	if (f->merchant != NULL && strcmp(f->merchant, b->merchant) != 0)
		return figures_refuse(
			&f->refusal, line,
			T("this is of the merchant %s, not of %s; to take all merchants "
			  "of the file, name none",
			  "商户号是 %s，而不是 %s；如需导入文件中的所有商户，请不要指定商户号"),
			b->merchant, f->merchant);
	if (f->day != NULL && strcmp(f->day, b->day) != 0)
		return figures_refuse(
			&f->refusal, line,
			T("this is of %s, not of %s; to take all days of the file, name none",
			  "日期是 %s，而不是 %s；如需导入文件中的所有日期，请不要指定日期"),
			b->day, f->day);
	return f->n_bills < BILLS_MAX ||
	       figures_refuse(
		       &f->refusal, line,
		       T("it has more than %d bills, one for each merchant and day; download fewer days",
			 "按商户和日期拆分后超过 %d 份账单，请缩短下载的日期范围"),
		       BILLS_MAX);
}

/* The bill of this merchant (or NULL) and day, which is added if it is new. The pointer is valid until
 * the next call. NULL: see f->refusal.why. */
static struct bill *find_bill(struct bill_file *f, uint32_t line, const char *merchant, int32_t day)
{
	char key[BILL_NAME_MAX + 16];
	struct bill b = { 0 }, *more;
	json_t *position;

	if (merchant == NULL)
		merchant = f->merchant;
	if (merchant != NULL && !figures_is_name(merchant, BILL_NAME_MAX)) {
		figures_refuse(&f->refusal, line,
			       T("the merchant's number is missing", "缺少商户号"));
		return NULL;
	}
	strcpy(b.merchant, merchant != NULL ? merchant : "");
	snprintf(key, sizeof(key), "%d %s", day, b.merchant);
	position = json_object_get(f->positions, key);
	if (position != NULL)
		return &f->bills[json_integer_value(position)];
	date_format(day, b.day);
	if (!check_wanted(f, line, &b))
		return NULL;
	more = reallocarray(f->bills, f->n_bills + 1, sizeof(b));
	f->bills = more != NULL ? more : f->bills;
	if (more == NULL ||
	    json_object_set_new(f->positions, key, json_integer((json_int_t)f->n_bills)) != 0) {
		refuse_memory(f);
		return NULL;
	}
	f->bills[f->n_bills] = b;
	return &f->bills[f->n_bills++];
}

bool bill_add_day(struct bill_file *f, const char *merchant, int32_t day)
{
	return find_bill(f, 0, merchant, day) != NULL;
}

static int compare_bills(const void *x, const void *y)
{
	const struct bill *a = x, *b = y;
	int by_day = strcmp(a->day, b->day);

	return by_day != 0 ? by_day : strcmp(a->merchant, b->merchant);
}

bool bill_end(struct bill_file *f)
{
	int32_t day;

	if (f->n_bills == 0)
		return f->day == NULL || date_parse(f->day, &day) < 0 || bill_add_day(f, NULL, day);
	qsort(f->bills, f->n_bills, sizeof(f->bills[0]), compare_bills);
	return true;
}

/* ---- lines ---- */

bool bill_time(struct bill_file *f, const struct sheet *s, int date, int time, bool is_hhmm,
	       struct bill_line *l)
{
	if (bill_time_parse(date >= 0 ? sheet_cell(s, date) : NULL, sheet_cell(s, time), s->is_1904,
			    is_hhmm, &l->day, &l->second))
		return true;
	return figures_refuse(
		&f->refusal, s->line,
		date < 0 ?
			T("the time is none such as 2026-12-17 09:30:00",
			  "交易时间无效，应形如 2026-12-17 09:30:00") :
			T("the date and time are none such as 2026-12-17 and 09:30:00; for times "
			  "such as 0930, write \"times\": \"HHMM\" into the mapping",
			  "交易日期或时间无效，应形如 2026-12-17 和 09:30:00；时间形如 0930 的，"
			  "请在映射文件中加上 \"times\": \"HHMM\""));
}

/* Make room for one more line. */
static bool grow(struct bill *b)
{
	size_t capacity = b->capacity + b->capacity / 2 + LINE_BYTES;
	char *more;

	if (b->capacity - b->len >= LINE_BYTES)
		return true;
	more = realloc(b->text, capacity);
	if (more == NULL)
		return false;
	b->text = more;
	b->capacity = capacity;
	return true;
}

static bool is_number(const char *text)
{
	return text[0] == '\0' ||
	       (figures_is_name(text, BILL_NAME_MAX) && strstr(text, "E+") == NULL);
}

bool bill_add(struct bill_file *f, const struct sheet *s, const struct bill_line *l)
{
	char clock[40];
	struct bill *b;
	bool is_late;

	if (l->channel_no[0] == '\0' || !is_number(l->channel_no) || !is_number(l->merchant_no) ||
	    !is_number(l->refund_no))
		return figures_refuse(
			&f->refusal, s->line,
			T("an order's number is missing or damaged; take the file as it was "
			  "downloaded, not as Excel saves it",
			  "单号缺失或已损坏；请使用下载的原始文件，不要用 Excel 另存"));
	if (++f->n_lines > LINES_MAX)
		return figures_refuse(&f->refusal, s->line, T("it has too many lines", "行数过多"));
	snprintf(clock, sizeof(clock), "%02d:%02d:%02d", l->second / 3600, l->second / 60 % 60,
		 l->second % 60);
	is_late = f->day_ends[0] != '\0' && strcmp(clock, f->day_ends) > 0;
	b = find_bill(f, s->line, l->merchant, l->day + is_late);
	if (b == NULL)
		return false;
	if (!grow(b))
		return refuse_memory(f);
	b->len += (size_t)snprintf(b->text + b->len, LINE_BYTES,
				   "%u\t%s\t%lld\t%lld\t%lld\t%s\t%s\t%s\t%s\n", s->line, clock,
				   (long long)l->amount, (long long)l->discount, (long long)l->fee,
				   is_number(l->store) ? l->store : "", l->channel_no,
				   l->merchant_no, l->refund_no);
	b->n_lines++;
	b->amount += l->amount;
	f->amount += l->amount;
	return true;
}

bool bill_find_columns(struct bill_file *f, const struct sheet *s, const char *const *headings,
		       size_t n, int *ret)
{
	f->has_headings = true;
	for (size_t i = 0; i < n; i++) {
		ret[i] = headings[i] != NULL ? figures_column(s, headings[i]) : -1;
		if (ret[i] < 0 && headings[i] != NULL)
			return figures_refuse(
				&f->refusal, s->line,
				T("there is no column %s; is this the channel's bill with all transactions?",
				  "缺少“%s”列；请确认这是该渠道含全部交易的明细账单"),
				headings[i]);
	}
	return true;
}

bool bill_money(struct bill_file *f, const struct sheet *s, int column, bool is_in_fen,
		int64_t *ret)
{
	char letters[3];

	return figures_read_money(sheet_cell(s, column), is_in_fen, ret) ||
	       figures_refuse(&f->refusal, s->line,
			      T("column %s has no amount in whole fen", "%s 列不是精确到分的金额"),
			      sheet_letters(column, letters));
}

bool bill_check_sum(struct bill_file *f, const char *name, bool is_money, int64_t stated,
		    int64_t summed)
{
	char x[TEXT_YUAN_BYTES], y[TEXT_YUAN_BYTES];

	f->has_total = stated == summed;
	if (f->has_total)
		return true;
	snprintf(x, sizeof(x), "%lld", (long long)stated);
	snprintf(y, sizeof(y), "%lld", (long long)summed);
	return figures_refuse(&f->refusal, 0,
			      T("its %s is %s, but its lines add up to %s; download it again",
				"账单所列的%s为 %s，而明细合计为 %s；请重新下载"),
			      name, is_money ? text_yuan(stated, x) : x,
			      is_money ? text_yuan(summed, y) : y);
}

bool bill_is_cut(struct bill_file *f, const struct sheet *s)
{
	if (s != NULL)
		return figures_refuse(
			&f->refusal, s->line,
			T("this line is truncated or damaged; download the bill again",
			  "此行不完整或已损坏，请重新下载账单"));
	return figures_refuse(
		&f->refusal, 0,
		T("the sums at its end are missing, so it is truncated; download it again",
		  "缺少末尾的合计，文件不完整，请重新下载"));
}
