#include "common/io/date.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#define DAY_S 86400
#define LAST_DAY 2932896 /* 9999-12-31 */

int date_parse(const char *text, int32_t *ret_day)
{
	char again[DATE_TEXT_BYTES];
	struct tm tm = { 0 };
	time_t at;
	int n = 0;

	if (strlen(text) != DATE_TEXT_BYTES - 1 ||
	    strspn(text, "0123456789-") != DATE_TEXT_BYTES - 1 ||
	    sscanf(text, "%4d-%2d-%2d%n", &tm.tm_year, &tm.tm_mon, &tm.tm_mday, &n) != 3 ||
	    n != DATE_TEXT_BYTES - 1)
		return ERR_INVALID;
	tm.tm_year -= 1900;
	tm.tm_mon -= 1;
	at = timegm(&tm); /* turns a date that does not exist into another one */
	if (at < 0)
		return ERR_INVALID;
	date_format((int32_t)(at / DAY_S), again);
	if (strcmp(again, text) != 0)
		return ERR_INVALID;
	*ret_day = (int32_t)(at / DAY_S);
	return 0;
}

void date_format(int32_t day, char ret_text[DATE_TEXT_BYTES])
{
	time_t at = (time_t)(day < 0 ? 0 : day > LAST_DAY ? LAST_DAY : day) * DAY_S;
	struct tm tm;

	if (gmtime_r(&at, &tm) == NULL || strftime(ret_text, DATE_TEXT_BYTES, "%Y-%m-%d", &tm) == 0)
		memcpy(ret_text, "1970-01-01", DATE_TEXT_BYTES);
}

int month_parse(const char *text, int32_t *ret_first_day)
{
	char day[DATE_TEXT_BYTES];

	if (strlen(text) != 7 || strcmp(text, "9999") > 0)
		return ERR_INVALID;
	snprintf(day, sizeof(day), "%.7s-01", text);
	return date_parse(day, ret_first_day);
}
