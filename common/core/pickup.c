#include "common/core/pickup.h"

#include <string.h>

#define DAY_MIN 1440
#define HEX_DIGITS "0123456789ABCDEF"
#define KEY_DIGITS 15

bool online_order_is_number(const char *text)
{
	if (text == NULL || text[0] != 'O' || text[1] != 'D' ||
	    strlen(text) != ONLINE_ORDER_NO_BYTES - 1)
		return false;
	for (text += 2; *text != '\0'; text++) {
		if (strchr(HEX_DIGITS, *text) == NULL)
			return false;
	}
	return true;
}

int64_t online_order_key(const char *number)
{
	int64_t key = 0;

	for (const char *c = number + 2; c < number + 2 + KEY_DIGITS; c++)
		key = key * 16 + (*c <= '9' ? *c - '0' : *c - 'A' + 10);
	return -1 - key;
}

/* The hours of the day before may last beyond its midnight. */
static bool is_open(const uint16_t hours[14], int64_t local_min)
{
	for (int64_t day = local_min / DAY_MIN - 1; day <= local_min / DAY_MIN; day++) {
		const uint16_t *of_day =
			&hours[2 * ((day % 7 + 10) % 7)]; /* day 0 was a Thursday */
		int64_t minute = local_min - day * DAY_MIN;

		if (of_day[0] < of_day[1] && minute >= of_day[0] && minute <= of_day[1])
			return true;
	}
	return false;
}

bool pickup_is_within_hours(const uint16_t hours[14], int64_t local_min, int32_t prepare_min)
{
	return is_open(hours, local_min - prepare_min) && is_open(hours, local_min);
}
