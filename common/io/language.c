#include "common/io/language.h"

#include <stdlib.h>
#include <string.h>

static enum lang lang = LANG_EN;

void text_set_lang(enum lang l)
{
	lang = l;
}

enum lang text_lang(void)
{
	return lang;
}

const char *T(const char *en, const char *zh)
{
	return lang == LANG_ZH ? zh : en;
}

enum lang text_lang_of_environment(void)
{
	static const char *const names[] = { "LC_ALL", "LC_MESSAGES", "LANG" };

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		const char *value = getenv(names[i]);

		if (value != NULL && *value != '\0')
			return strncmp(value, "zh", 2) == 0 ? LANG_ZH : LANG_EN;
	}
	return LANG_EN;
}
