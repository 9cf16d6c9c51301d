/* Creates a temporary folder that is removed when the program exits. */
#ifndef TRIB_TESTS_FUZZ_SCRATCH_H
#define TRIB_TESTS_FUZZ_SCRATCH_H

/* Make the folder in `parent`, or in TMPDIR if parent is NULL. It is removed at exit. Call this
 * once in a program. Aborts on failure. */
const char *scratch_make(const char *parent);

#endif
