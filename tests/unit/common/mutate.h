/* Mutates the numbers of an entry, to test that the fold rejects inconsistent entries. */
#ifndef TRIB_TESTS_MUTATE_H
#define TRIB_TESTS_MUTATE_H

#include "tests/unit/common/till_fixture.h"

/* Add an amount to one to three numbers of the last operation's entry, or subtract it, in all
 * combinations. The fold must refuse most of the results; it may accept one only if books and
 * holdings still agree. The entry is restored. */
void mutate_all(struct store *s);

#endif
