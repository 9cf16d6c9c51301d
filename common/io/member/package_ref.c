#include "common/io/member/package_ref.h"

#include <string.h>

#include "common/io/member/member_record.h"
#include "common/io/xalloc.h"

#define PLACEHOLDER "{card}"
#define MOBILE_DIGITS 11

static char *replace_all(const char *text, const char *from, const char *to)
{
	char *result = xmalloc(strlen(text) + strlen(text) / strlen(from) * strlen(to) + 1),
	     *end = result;

	while (*text != '\0') {
		if (strncmp(text, from, strlen(from)) == 0) {
			end = stpcpy(end, to);
			text += strlen(from);
		} else {
			*end++ = *text++;
		}
	}
	*end = '\0';
	return result;
}

/* All spellings of a mobile number name the same card. They must give the same id too, or a second
 * export could bring a package again. */
static const char *normalised(const char *card_no, char phone[MEMBER_PHONE_MAX + 1])
{
	bool is_mobile = member_phone_parse(card_no, phone) == 0 && phone[0] == '1' &&
			 strlen(phone) == MOBILE_DIGITS;

	return is_mobile ? phone : card_no;
}

char *package_ref_hide(const char *id, const char *card_no)
{
	char phone[MEMBER_PHONE_MAX + 1];

	if (strlen(card_no) < strlen(PLACEHOLDER))
		return xstrdup(id);
	return replace_all(id, normalised(card_no, phone), PLACEHOLDER);
}

char *package_ref_restore(const char *id, const char *card_no)
{
	char phone[MEMBER_PHONE_MAX + 1];

	return replace_all(id, PLACEHOLDER, normalised(card_no, phone));
}
