/* The interface of a fuzz target: one function that receives arbitrary bytes.
 *
 * A target must not crash, hang or leak memory. For each input that the tested code accepts, the
 * target also asserts the properties that such an input must have.
 *
 * libFuzzer calls the target with generated inputs (tests/fuzz/run). In the suite `fuzz`, replay.c
 * calls it with the stored inputs. */
#ifndef TRIB_TESTS_FUZZ_H
#define TRIB_TESTS_FUZZ_H

#include <assert.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

/* Report something that must never happen, and abort. */
static inline _Noreturn void fuzz_fail(const char *what)
{
	fprintf(stderr, "%s\n", what);
	abort();
}

/* Run one input. Returns 0. What the target keeps from one call must not change what the next one
 * does. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#endif
