#include "common/io/member/member_age.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/date.h"
#include "common/io/json_text.h"
#include "common/io/member/member_record.h"
#include "common/io/time_zone.h"

#define CHILD_YEARS 14

bool member_is_child_on(const char *birthday, const char *day)
{
	int years = atoi(day) - atoi(birthday);

	if (!member_birthday_is_valid(birthday) || !member_birthday_is_valid(day))
		return false;
	if (strcmp(day + strlen("yyyy"), birthday + strlen("yyyy")) < 0)
		years--;
	return years < CHILD_YEARS;
}

bool member_is_child(const char *birthday, int64_t wall_ms)
{
	char today[DATE_TEXT_BYTES];

	date_format(time_zone_day(wall_ms), today);
	return member_is_child_on(birthday, today);
}

bool member_needs_guardian(const json_t *record, int64_t wall_ms)
{
	return member_is_child(json_text(record, "birthday"), wall_ms) &&
	       json_text(record, "guardian")[0] == '\0';
}

void member_check_age(struct body_scope *s, const json_t *record, const json_t *change,
		      int64_t wall_ms)
{
	const json_t *consent = json_object_get(change, "consent");
	const char *birthday = json_text(record, "birthday");

	if (member_needs_guardian(record, wall_ms) &&
	    (json_object_get(change, "birthday") != NULL ||
	     json_object_get(change, "guardian") != NULL))
		body_refuse(s, "guardian", CODE_MISSING_FIELD,
			    "不满 14 周岁的会员须经监护人同意，请填写监护人姓名",
			    "a member under 14 needs the name of a guardian who consents");
	else if (json_is_object(consent) &&
		 (member_is_child(birthday, wall_ms) ||
		  member_is_child_on(birthday, json_text(consent, "given_on"))))
		body_refuse(s, "consent", CODE_BAD_VALUE, "不能向不满 14 周岁的会员发送优惠信息",
			    "a member under 14 cannot agree to offers");
}
