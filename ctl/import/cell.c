#include "ctl/import/cell.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "common/core/ids.h"
#include "common/core/money.h"
#include "common/io/member/member_record.h"
#include "ctl/text.h"

#define DIGITS "0123456789"
#define EXCEL_1970 25569 /* Excel's number of that year's first day */
#define EXCEL_1904 1462
#define EXCEL_FIRST_DAY 3000 /* a lower number is rather a year */
#define EXCEL_LAST_DAY 2958465

int cell_word(const char *text, const char *words)
{
	size_t len = strlen(text);

	for (int position = 1; *words != '\0'; position++) {
		size_t n = strcspn(words, "|");

		if (n == len && strncasecmp(text, words, n) == 0)
			return position;
		words += n + (words[n] == '|');
	}
	return 0;
}

bool cell_is_empty(const struct cell *c)
{
	return cell_word(c->text, "|-|--|—|/|无|null") > 0;
}

size_t cell_digits(const char *text)
{
	size_t n = strspn(text, DIGITS);

	return text[n] == '\0' ? n : 0;
}

bool cell_may_be_secret(const char *text)
{
	size_t n = 0;

	for (; *text != '\0'; text++)
		n += *text >= '0' && *text <= '9';
	return n > 8; /* a date has no more */
}

/* Step over one of the words, if the text begins with it. */
static bool skip(const char **text, const char *words)
{
	while (*words != '\0') {
		size_t n = strcspn(words, "|");

		if (strncasecmp(*text, words, n) == 0) {
			*text += n;
			return true;
		}
		words += n + (words[n] == '|');
	}
	return false;
}

/* ---- card numbers ---- */

const char *cell_rounded(void)
{
	return T(
		"Excel has made a number of the card number, and keeps only 15 digits. Export "
		"again; in Excel open it by Data > From Text, with this column as Text",
		"卡号被 Excel 当成了数字，只保留 15 位。请重新导出；在 Excel 中用“数据 > 从文本”打开，并将此列设为“文本”");
}

const char *cell_card(const struct cell *c)
{
	const char *rest = c->text + strspn(c->text, DIGITS ".,");
	size_t n = cell_digits(c->text);

	if (cell_is_empty(c))
		return T("the card number is missing", "缺少卡号");
	if (c->is_number && (n == 0 || n > EXCEL_DIGITS))
		return cell_rounded();
	if (rest > c->text && (skip(&rest, "E+") || (strchr(c->text, '.') != NULL &&
						     (*rest == '\0' || skip(&rest, "E")))))
		return cell_rounded();
	if (strpbrk(c->text, DIGITS) == NULL)
		return T("this is no card number. Delete rows with sums or headings",
			 "不是卡号，请删除合计行和多余的表头");
	for (n = 0; c->text[n] != '\0'; n++) {
		if (n == CARD_NO_MAX || c->text[n] <= ' ' || c->text[n] > '~' || c->text[n] == '*')
			return T(
				"a card number has up to 64 letters and digits, without blanks, and is not masked",
				"卡号最多 64 位字母或数字，不能有空格，也不能是脱敏的");
	}
	return NULL;
}

/* ---- amounts ---- */

/* Copy "1,234.50" without its commas, and step over it. "12,50" stops at the comma. */
static void copy_number(const char **text, char *to)
{
	const char *p = *text;
	size_t n = strspn(p, DIGITS);

	to = mempcpy(to, p, n);
	for (p += n; n >= 1 && n <= 3 && *p == ',' && strspn(p + 1, DIGITS) == 3; p += 4)
		to = mempcpy(to, p + 1, 3);
	n = *p == '.' ? 1 + strspn(p + 1, DIGITS) : 0;
	*(char *)mempcpy(to, p, n) = '\0';
	*text = p + n;
}

const char *cell_amount(const struct cell *c, int scale, int64_t *ret)
{
	const char *p = c->text;
	char number[SHEET_CELL_BYTES], *end;
	bool is_negative = false;
	double value;

	*ret = 0;
	if (cell_is_empty(c))
		return NULL;
	do
		is_negative |= skip(&p, "-|−|－|(");
	while (skip(&p, "¥|￥|RMB|CNY|+| "));
	if (c->is_number)
		p += stpcpy(number, p) - number;
	else
		copy_number(&p, number);
	while (skip(&p, scale > 1 ? "元| |)" : "分| |)"))
		;
	value = strtod(number, &end) * scale;
	if (*p != '\0' || end == number || *end != '\0' || !(value >= 0) || c->is_cut)
		return T("this is no number such as 1,234.50", "不是有效的数字，应形如 1,234.50");
	if (value > (double)AMOUNT_MAX / 2)
		return T("the number is too large", "数字过大");
	*ret = (int64_t)(value + 0.5);
	if (is_negative && *ret > 0)
		return T("it is negative. Settle the debt in the old system, or write 0",
			 "为负数。请先在旧系统中结清，或改为 0");
	/* Sums of doubles, as in 0.30000000000000004, are off by far less. */
	if (value - (double)*ret > 0.001 || (double)*ret - value > 0.001)
		return T("it has a fraction of a fen or of a point. Round it",
			 "含有不足一分或不足一个积分的零头，请先取整");
	return NULL;
}

/* ---- dates ---- */

static bool read_digits(const char **text, size_t min, size_t max, int *ret)
{
	size_t n = 0;

	for (*ret = 0; n < max && **text >= '0' && **text <= '9'; n++)
		*ret = *ret * 10 + *(*text)++ - '0';
	return n >= min;
}

/* The year comes first: of 1/2/2026 nobody knows the month. */
static bool read_written(const char *p, struct tm *ret)
{
	bool is_packed = strspn(p, DIGITS) == 8;

	if (!read_digits(&p, 4, 4, &ret->tm_year) || !(is_packed || skip(&p, "-|/|.|年")) ||
	    !read_digits(&p, 1, 2, &ret->tm_mon) || !(is_packed || skip(&p, "-|/|.|月")) ||
	    !read_digits(&p, 1, 2, &ret->tm_mday))
		return false;
	ret->tm_year -= 1900;
	ret->tm_mon--;
	return *p == '\0' || skip(&p, "日| |T");
}

static bool read_counted(const char *p, bool is_1904, struct tm *ret)
{
	time_t seconds;
	int day;

	if (!read_digits(&p, 4, 7, &day) || day < EXCEL_FIRST_DAY ||
	    (day > 99999 && day != EXCEL_LAST_DAY) ||
	    (*p != '\0' && (*p != '.' || cell_digits(p + 1) == 0)))
		return false;
	seconds = (time_t)(day - EXCEL_1970 + (is_1904 ? EXCEL_1904 : 0)) * 86400;
	return gmtime_r(&seconds, ret) != NULL;
}

const char *cell_date(const struct cell *c, bool is_1904, char ret[DATE_TEXT_BYTES])
{
	struct tm day = { 0 };

	ret[0] = '\0';
	if (cell_is_empty(c) ||
	    cell_word(c->text,
		      "0|0000-00-00|0000-00-00 00:00:00|永久|永久有效|长期|长期有效|never"))
		return NULL;
	if ((read_written(c->text, &day) || read_counted(c->text, is_1904, &day)) &&
	    strftime(ret, DATE_TEXT_BYTES, "%Y-%m-%d", &day) > 0 && member_birthday_is_valid(ret))
		return NULL;
	ret[0] = '\0';
	return T("this is no date such as 2026-12-31", "不是有效的日期，应形如 2026-12-31");
}
