#include "ctl/commands/options.h"

#include <string.h>

#include "common/io/date.h"
#include "ctl/client.h"
#include "ctl/text.h"

bool options_check_day(const struct args *args, const char *what, const char *text)
{
	int32_t day;

	if (text == NULL || date_parse(text, &day) == 0)
		return true;
	say_usage(args->name,
		  T("%s must be a date such as 2026-12-17", "%s 应为日期，形如 2026-12-17"), what);
	return false;
}

bool options_add_range(const struct args *args, char *path)
{
	const char *from = args_value(args, "from"), *to = args_value(args, "to");
	size_t len = strlen(path);

	if (!options_check_day(args, "--from", from) || !options_check_day(args, "--to", to))
		return false;
	snprintf(path + len, PATH_BYTES - len, "%s%s%s%s", from != NULL ? "&from=" : "",
		 from != NULL ? from : "", to != NULL ? "&to=" : "", to != NULL ? to : "");
	return true;
}

int options_check_month(const struct args *args)
{
	const char *month = args->positions[0];
	char first[DATE_TEXT_BYTES];
	int32_t day;

	snprintf(first, sizeof(first), "%.7s-01", month);
	if (strlen(month) == 7 && month[0] <= '2' && date_parse(first, &day) == 0)
		return EXIT_OK;
	return say_usage(args->name,
			 T("MONTH wants a month such as 2026-12", "MONTH 应为月份，例如 2026-12"));
}
