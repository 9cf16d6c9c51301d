/* The names that users see for codes, from api/words.json. See docs/internals/project/console.md. */
#ifndef TRIB_IO_WORDS_H
#define TRIB_IO_WORDS_H

#include <stdbool.h>
#include <stddef.h>

struct word {
	const char *kind, *code, *zh, *en;
};

/* api/words.py generates these. The table is sorted by kind and code. */
extern const struct word words_table[];
extern const size_t words_count;

/* NULL: this kind has no such code. */
const struct word *word_find(const char *kind, const char *code);

/* The same in the first of several kinds that has the code. The list ends with NULL. */
const struct word *word_find_among(const char *const *kinds, const char *code);

/* The code's name in Chinese or English. Returns `code` itself if it has no name. */
const char *word(const char *kind, const char *code, bool is_zh);

#endif
