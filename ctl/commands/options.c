#include "ctl/commands/options.h"

#include <stdio.h>
#include <string.h>

#include "common/io/date.h"
#include "ctl/client.h"
#include "ctl/text.h"

static int resolve_day(const struct ctl *ctl, const char *metavar, const char **text)
{
	static char today[DATE_TEXT_BYTES], yesterday[DATE_TEXT_BYTES];
	int32_t day = 0;
	int r;

	if (*text == NULL || metavar == NULL || strcmp(metavar, "DAY") != 0 ||
	    (strcmp(*text, "today") != 0 && strcmp(*text, "yesterday") != 0))
		return EXIT_OK;
	if (today[0] == '\0') { /* only once, so that a range stays whole at midnight */
		r = client_today(ctl, service_choose(ctl, 1u << TARGET_RELAY), &day);
		if (r != EXIT_OK)
			return r;
		date_format(day, today);
		date_format(day - 1, yesterday);
	}
	*text = strcmp(*text, "today") == 0 ? today : yesterday;
	return EXIT_OK;
}

int options_resolve_days(const struct ctl *ctl, struct args *args)
{
	const struct command *c = args->command;
	int r = EXIT_OK;

	for (size_t i = 0; r == EXIT_OK && c->positions[i].name != NULL; i++)
		r = resolve_day(ctl, c->positions[i].name, &args->positions[i]);
	for (size_t i = 0; r == EXIT_OK && c->options[i].name != NULL; i++)
		r = resolve_day(ctl, c->options[i].metavar, &args->values[i]);
	return r;
}

bool options_check_day(const struct args *args, const char *what, const char *text)
{
	int32_t day;

	if (text == NULL || date_parse(text, &day) == 0)
		return true;
	say_usage(args->name,
		  T("%s must be a date such as 2026-12-17, today or yesterday",
		    "%s 应为日期（如 2026-12-17）、today 或 yesterday"),
		  what);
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

void options_add_filter(char *path, const char *name, const char *value)
{
	char encoded[PATH_BYTES / 2];
	size_t n = strlen(path);

	if (value != NULL)
		snprintf(path + n, PATH_BYTES - n, "%c%s=%s", strchr(path, '?') != NULL ? '&' : '?',
			 name, client_segment(value, encoded));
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
