#include "common/io/formats/cell.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "common/core/ids.h"
#include "common/core/member_code.h"
#include "common/core/money.h"
#include "common/io/formats/text.h"
#include "common/io/member/member_record.h"

#define DIGITS "0123456789"
#define NOISE 0.001 /* sums of doubles, as in 0.30000000000000004, are off by far less */
#define MOBILE_DIGITS 11
#define LANDLINE_DIGITS_MAX 12 /* with the area code */
#define EXCEL_1970 25569 /* Excel's number of that year's first day */
#define EXCEL_1904 1462
#define EXCEL_FIRST_DAY 3000 /* a lower number is rather a year */
#define EXCEL_LAST_DAY 2958465
#define NO_END "永久|永久有效|长期|长期有效|不限|不限期|无限期|无限制|永不过期|终身|never|unlimited"
#define OTHER_UNITS /* a word stands before those with which it begins */                            \
	"十|百|佰|千|仟|万|萬|亿|億|角|毛|厘|毫|次|0元|01元|thousands|thousand|millions|million|"    \
	"'000s|'000|(000s|(000|(k|0k|(w|jiao|美元|美金|港元|港币|港幣|澳门元|澳门币|台币|欧元|日元|" \
	"韩元|英镑|usd|hkd|mop|twd|sgd|eur|jpy|gbp|dollars|$|€|£"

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

bool cell_contains(const char *text, const char *words)
{
	while (*words != '\0' && *text != '\0') {
		size_t n = strcspn(words, "|");

		for (const char *p = text; *p != '\0'; p++) {
			if ((*p | 0x20) == (*words | 0x20) && strncasecmp(p, words, n) == 0)
				return true;
		}
		words += n + (words[n] == '|');
	}
	return false;
}

const char *cell_narrow(const char *text, const char *without, char ret[SHEET_CELL_BYTES])
{
	size_t len = 0;

	while (*text != '\0' && len < SHEET_CELL_BYTES - 1) {
		const uint8_t *u = (const uint8_t *)text;
		char c = *text;

		if (u[0] == 0xef && ((u[1] == 0xbc && u[2] > 0x80) ||
				     (u[1] == 0xbd && u[2] >= 0x80 && u[2] < 0x9f))) {
			c = (char)(u[2] - (u[1] == 0xbc ? 0x60 : 0x20)); /* U+FF01 to U+FF5E */
			text += 3;
		} else if (u[0] >= 0x80 && cell_skip(&text, "\u3000|\u00a0|\u200b")) {
			c = ' ';
		} else {
			text++;
		}
		if (strchr(without, c) == NULL)
			ret[len++] = c;
	}
	ret[len] = '\0';
	return ret;
}

void cell_heading(const char *heading, char ret[SHEET_CELL_BYTES])
{
	char *end = ret;

	cell_narrow(heading, " _-.*?\t\r\n", ret);
	while (!cell_word(end,
			  "|(必填)|(元)|(单位:元)|/元|(yuan)|(分)|(单位:分)|/分|(fen)|(cents)"))
		end++;
	*end = '\0';
}

/* Whether the text begins with one of the units. A unit ends the heading or a bracket, unlike the 万 in
 * 万达卡余额. */
static bool is_unit(const char *text, const char *units)
{
	if (!cell_skip(&text, units))
		return false;
	(void)cell_skip(&text, "元|圆|块|yuan");
	(void)cell_skip(&text, "人民币|rmb|cny");
	return *text == '\0' || cell_skip(&text, "(|)|]|】|〕|/|,|;|。");
}

int cell_unit(const char *heading)
{
	char plain[SHEET_CELL_BYTES];

	for (const char *p = cell_narrow(heading, " _-.*?\t\r\n", plain); *p != '\0';) {
		if (is_unit(p, OTHER_UNITS))
			return CELL_OTHER_UNIT;
		if (is_unit(p, "元|yuan"))
			return 100;
		if (is_unit(p, "分|fen|cents|cent"))
			return 1;
		if (!cell_skip(&p, "积分|積分|部分|recent|percent"))
			p++;
	}
	return 0;
}

bool cell_is_empty(const struct cell *c)
{
	return cell_word(c->text,
			 "|-|--|—|——|－|/|无|空|暂无|null|(null)|<null>|\\N|n/a|nan|nat|none|"
			 "nil|undefined") > 0;
}

bool cell_is_yes(const struct cell *c)
{
	char plain[SHEET_CELL_BYTES];

	return cell_word(cell_narrow(c->text, " ", plain), "1|1.0|y|yes|t|true|是|√|✓") > 0;
}

bool cell_is_no(const struct cell *c)
{
	char plain[SHEET_CELL_BYTES];

	return cell_word(cell_narrow(c->text, " ", plain), "0|0.0|n|no|f|false|否|没有") > 0;
}

bool cell_is_zero_date(const struct cell *c)
{
	const char *p = c->text;

	return cell_skip(&p, "0000-00-00|0001-01-01|0001/01/01|0001/1/1|1899-12-30|1899-12-31|"
			     "1900-01-01|1900/01/01|1900/1/1|1970-01-01|1970/01/01|1970/1/1") &&
	       (*p == '\0' || *p == ' ' || *p == 'T');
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

bool cell_skip(const char **text, const char *words)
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
	if (rest > c->text &&
	    (cell_skip(&rest, "E+") ||
	     (strchr(c->text, '.') != NULL && (*rest == '\0' || cell_skip(&rest, "E")))))
		return cell_rounded();
	if (strpbrk(c->text, DIGITS) == NULL)
		return T("this is no card number. Delete rows with sums or headings",
			 "不是卡号，请删除合计行和多余的表头");
	if (card_no_has_too_many_digits(c->text))
		return T("a card number has at most 40 digits", "卡号最多 40 位数字");
	for (n = 0; c->text[n] != '\0'; n++) {
		if (n == CARD_NO_MAX || c->text[n] <= ' ' || c->text[n] > '~' || c->text[n] == '*')
			return T(
				"a card number has up to 64 letters and digits, without blanks, and is not masked",
				"卡号最多 64 位字母或数字，不能有空格，也不能是脱敏的");
	}
	return NULL;
}

/* ---- phone numbers ---- */

/* Write a floating-point number as the integer that it is. Any other text stays as it is. False: the
 * number has a fraction, or has lost digits. */
static bool write_as_integer(char text[SHEET_CELL_BYTES], bool is_exact)
{
	char *point = strchr(text, '.'), *end;
	double value = strtod(text, &end);
	size_t n_digits = strcspn(text, "eE") - (point != NULL);

	if (point != NULL && point[1 + strspn(point + 1, "0")] == '\0') {
		*point = '\0';
		return true;
	}
	if (*end != '\0' || text[0] < '1' || text[0] > '9' || cell_digits(text) > 0)
		return true;
	if (!(value < 1e15) || value != (double)(int64_t)value)
		return false;
	return (size_t)snprintf(text, SHEET_CELL_BYTES, "%lld", (long long)value) <= n_digits ||
	       is_exact;
}

/* A digit too few or too many, or an extension, would make it somebody else's number. */
static bool has_possible_length(const char *phone)
{
	if (phone[0] == '1')
		return strlen(phone) == MOBILE_DIGITS;
	if (phone[0] == '+')
		return phone[1] != '0';
	return strlen(phone) <= (phone[0] == '0' ? LANDLINE_DIGITS_MAX : MOBILE_DIGITS - 1);
}

const char *cell_phone(const struct cell *c, char ret[SHEET_CELL_BYTES])
{
	char text[SHEET_CELL_BYTES];

	cell_narrow(c->text, "", text);
	if (!cell_is_empty(c) && write_as_integer(text, c->is_number) &&
	    member_phone_parse(text, ret) == 0 && has_possible_length(ret))
		return NULL;
	ret[0] = '\0';
	return cell_is_empty(c) ? NULL : T("this is no whole phone number", "不是完整的电话号码");
}

bool cell_phone_as_card(const struct cell *c, char ret[SHEET_CELL_BYTES])
{
	return cell_phone(c, ret) == NULL && strlen(ret) > COUNT_DIGITS_MAX;
}

/* ---- amounts ---- */

/* Copy "1,234.50" without its commas, and step over it. "12,50" stops at the comma. */
static void copy_number(const char **text, char *to)
{
	const char *p = *text;
	size_t n = strspn(p, DIGITS);

	to = mempcpy(to, p, n);
	for (p += n; n >= 1 && n <= 3 && **text != '0' && *p == ',' && strspn(p + 1, DIGITS) == 3;
	     p += 4)
		to = mempcpy(to, p + 1, 3);
	n = *p == '.' ? 1 + strspn(p + 1, DIGITS) : 0;
	*(char *)mempcpy(to, p, n) = '\0';
	*text = p + n;
}

/* The cell's number times scale, if it is not too large. */
static const char *read_number(const struct cell *c, int scale, double *ret)
{
	char text[SHEET_CELL_BYTES], number[SHEET_CELL_BYTES], *end;
	const char *p = cell_narrow(c->text, "", text);
	bool is_negative = false;

	*ret = 0;
	if (cell_is_empty(c))
		return NULL;
	do
		is_negative |= cell_skip(&p, "-|−|(");
	while (cell_skip(&p, scale > 1 ? "¥|￥|RMB|CNY|+| " : "+| "));
	if (c->is_number)
		p += stpcpy(number, p) - number;
	else
		copy_number(&p, number);
	while (cell_skip(&p, scale > 1 ? "元| |)" : "分| |)"))
		;
	*ret = strtod(number, &end) * scale;
	if (*p != '\0' || end == number || *end != '\0' || !(*ret >= 0) || c->is_cut)
		return T("this is no number such as 1,234.50", "不是有效的数字，应形如 1,234.50");
	if (*ret > (double)AMOUNT_MAX / 2)
		return T("the number is too large", "数字过大");
	*ret = is_negative ? -*ret : *ret;
	return NULL;
}

const char *cell_amount(const struct cell *c, int scale, int64_t *ret)
{
	double value;
	const char *why = read_number(c, scale, &value);

	if (why == NULL && value < -NOISE)
		why = T("it is negative. Settle the debt in the old system, or write 0",
			"为负数。请先在旧系统中结清，或改为 0");
	*ret = why == NULL ? (int64_t)(value + NOISE) : 0;
	if (why == NULL && value - (double)*ret > NOISE)
		return T("it has a fraction of a fen. Round it", "含有不足一分的零头，请先取整");
	return why;
}

const char *cell_points(const struct cell *c, int64_t *ret, bool *ret_is_rounded)
{
	double value;
	const char *why = read_number(c, 1, &value);

	*ret = why == NULL ? (int64_t)(value + NOISE / 1000) : 0;
	if (why == NULL && (double)*ret > value + NOISE / 1000)
		(*ret)--; /* the cast has rounded a negative number up */
	*ret_is_rounded = why == NULL && value - (double)*ret > NOISE / 1000;
	return why;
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

	if (!read_digits(&p, 4, 4, &ret->tm_year) || !(is_packed || cell_skip(&p, "-|/|.|年")) ||
	    !read_digits(&p, 1, 2, &ret->tm_mon) || !(is_packed || cell_skip(&p, "-|/|.|月")) ||
	    !read_digits(&p, 1, 2, &ret->tm_mday))
		return false;
	ret->tm_year -= 1900;
	ret->tm_mon--;
	return *p == '\0' || cell_skip(&p, "日| |T");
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
	char text[SHEET_CELL_BYTES];
	struct tm day = { 0 };

	ret[0] = '\0';
	if (cell_is_empty(c) || cell_word(c->text, "0|0000-00-00|0000-00-00 00:00:00|" NO_END))
		return NULL;
	cell_narrow(c->text, "", text);
	if ((read_written(text, &day) || read_counted(text, is_1904, &day)) &&
	    strftime(ret, DATE_TEXT_BYTES, "%Y-%m-%d", &day) > 0 && member_birthday_is_valid(ret))
		return NULL;
	ret[0] = '\0';
	return T("this is no date such as 2026-12-31", "不是有效的日期，应形如 2026-12-31");
}

const char *cell_end_date(const struct cell *c, bool is_1904, char ret[DATE_TEXT_BYTES])
{
	char text[SHEET_CELL_BYTES];
	struct cell end = *c;
	struct tm day;

	cell_narrow(c->text, "", text);
	if (strspn(text, DIGITS) < 4)
		return cell_date(c, is_1904, ret);
	for (const char *p = text + 1; *p != '\0'; p++) {
		if (strchr(DIGITS ".", p[-1]) == NULL &&
		    (read_written(p, &day) || cell_word(p, NO_END)))
			strcpy(end.text, p);
	}
	/* cell_date() would take the period's first day. */
	if (strcmp(end.text, c->text) == 0 && cell_contains(text, "至|起|~| - |日-")) {
		ret[0] = '\0';
		return T("the period's end is no date such as 2026-12-31",
			 "结束日期无效，应形如 2026-12-31");
	}
	return cell_date(&end, is_1904, ret);
}
