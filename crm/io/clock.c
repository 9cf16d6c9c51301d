#include "crm/io/clock.h"

#include <stdio.h>
#include <time.h>

int64_t crm_wall_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

const char *crm_now(char ret[CRM_TIME_BYTES])
{
	struct timespec t;
	struct tm utc;
	size_t len;

	clock_gettime(CLOCK_REALTIME, &t);
	len = strftime(ret, CRM_TIME_BYTES, "%FT%T", gmtime_r(&t.tv_sec, &utc));
	snprintf(ret + len, CRM_TIME_BYTES - len, ".%06ldZ", t.tv_nsec / 1000);
	return ret;
}
