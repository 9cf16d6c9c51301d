#include "tests/sim/mutants.h"

#include <string.h>

const char *mutant_word(enum mutant p)
{
	static const char *const words[] = {
#define X(name, word, text) word,
		MUTANTS(X)
#undef X
	};

	return words[p];
}

const char *mutant_text(enum mutant p)
{
	static const char *const texts[] = {
#define X(name, word, text) text,
		MUTANTS(X)
#undef X
	};

	return texts[p];
}

enum mutant mutant_parse(const char *word)
{
	enum mutant p = MUTANT_NONE;

	while (p < N_MUTANTS && strcmp(mutant_word(p), word) != 0)
		p++;
	return p;
}
