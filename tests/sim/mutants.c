#include "tests/sim/mutants.h"

#include <string.h>

const char *plant_word(enum plant p)
{
	static const char *const words[] = {
#define X(name, word, text) word,
		PLANTS(X)
#undef X
	};

	return words[p];
}

const char *plant_text(enum plant p)
{
	static const char *const texts[] = {
#define X(name, word, text) text,
		PLANTS(X)
#undef X
	};

	return texts[p];
}

enum plant plant_parse(const char *word)
{
	enum plant p = PLANT_NONE;

	while (p < N_PLANTS && strcmp(plant_word(p), word) != 0)
		p++;
	return p;
}
