#include "ctl/commands/store_hours.h"

#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#define DAYS 7
#define DAY_MIN 1440
#define CLOSED "closed"
#define RANGE_LEN (sizeof("07:00-22:00") - 1)

/* Minutes after midnight, up to those of "24:00"; or -1. */
static int read_time(const char *s)
{
	int minutes;

	if (strspn(s, "0123456789") != 2 || s[2] != ':' || strspn(s + 3, "0123456789") != 2 ||
	    s[3] > '5')
		return -1;
	minutes = ((s[0] - '0') * 10 + s[1] - '0') * 60 + (s[3] - '0') * 10 + s[4] - '0';
	return minutes <= DAY_MIN ? minutes : -1;
}

static bool add_day(json_t *hours, const char *text, size_t len)
{
	int opening = 0, closing = 0;

	if (len != strlen(CLOSED) || strncmp(text, CLOSED, len) != 0) {
		if (len != RANGE_LEN || text[5] != '-')
			return false;
		opening = read_time(text);
		closing = read_time(text + 6);
		if (opening < 0 || opening == DAY_MIN || closing < 0)
			return false;
		if (closing <= opening)
			closing += DAY_MIN;
	}
	return json_array_append_new(hours, json_integer(opening)) == 0 &&
	       json_array_append_new(hours, json_integer(closing)) == 0;
}

json_t *store_hours_parse(const char *text)
{
	bool is_daily = strchr(text, ',') == NULL;
	json_t *hours = json_array();

	if (strcmp(text, "none") == 0)
		return hours;
	for (int day = 0; day < DAYS; day++) {
		size_t len = strcspn(text, ",");

		if (!add_day(hours, text, len) || (day == DAYS - 1 && text[len] != '\0')) {
			json_decref(hours);
			return NULL;
		}
		if (!is_daily)
			text += len + (text[len] == ',');
	}
	return hours;
}

json_t *store_hours_format(const json_t *hours)
{
	char text[DAYS * (RANGE_LEN + 1) + 1];
	bool is_daily = true;
	size_t len = 0;

	for (size_t i = 2; i < 2 * DAYS; i++)
		is_daily &= json_equal(json_array_get(hours, i), json_array_get(hours, i % 2));
	for (size_t day = 0; day < (is_daily ? 1 : DAYS); day++) {
		unsigned opening = (unsigned)json_integer_value(json_array_get(hours, 2 * day)),
			 closing = (unsigned)json_integer_value(json_array_get(hours, 2 * day + 1));

		if (opening == closing)
			len += (size_t)sprintf(text + len, CLOSED ",");
		else
			len += (size_t)sprintf(text + len, "%02u:%02u-%02u:%02u,",
					       opening / 60 % 24, opening % 60, closing / 60 % 24,
					       closing % 60);
	}
	return json_stringn(text, len - 1);
}
