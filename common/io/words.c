#include "common/io/words.h"

#include <stdlib.h>
#include <string.h>

static int compare(const void *left, const void *right)
{
	const struct word *a = left, *b = right;
	int order = strcmp(a->kind, b->kind);

	return order != 0 ? order : strcmp(a->code, b->code);
}

const struct word *word_find(const char *kind, const char *code)
{
	const struct word key = { .kind = kind, .code = code };

	return bsearch(&key, words_table, words_count, sizeof(key), compare);
}

const struct word *word_find_among(const char *const *kinds, const char *code)
{
	const struct word *found = NULL;

	for (; found == NULL && *kinds != NULL; kinds++)
		found = word_find(*kinds, code);
	return found;
}

const char *word(const char *kind, const char *code, bool is_zh)
{
	const struct word *found = word_find(kind, code);

	if (found == NULL)
		return code;
	return is_zh ? found->zh : found->en;
}
