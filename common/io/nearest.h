/* Finds the known word that is closest to a mistyped one, for "did you mean ...?" messages. */
#ifndef TRIB_IO_NEAREST_H
#define TRIB_IO_NEAREST_H

#include <stddef.h>

/* The candidate that is the fewest edits away from `word`, or NULL if more than a third of the word
 * would have to change. Borrowed from candidates. */
const char *word_nearest(const char *word, const char *const *candidates, size_t n);

#endif
