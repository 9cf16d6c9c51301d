/* The child's side of sandbox.h. A child calls these three functions in their order, and writes its result to stdout.
 * If a step fails, the process ends, so no file is ever parsed without the filter. */
#ifndef TRIB_IO_CONFINEMENT_H
#define TRIB_IO_CONFINEMENT_H

#include <stdbool.h>
#include <stddef.h>

#define CONFINEMENT_FAILED 127 /* the exit status; also that of the dynamic loader */

struct confinement {
	unsigned time_max_s;
	size_t file_max_bytes; /* of each scratch file */
	bool (*prepare)(void); /* opens what the parser will need; false: see errno. May be NULL */
};

/* Close the inherited descriptors, and set the limits. Returns the input, which must not be empty. */
const char *confinement_begin(const struct confinement *how, size_t *ret_len);

/* From now on, the kernel kills the process if it does more than compute, and use its open files. */
void confinement_load_filter(void);

/* Flush stdout, and end the process. The libraries' exit handlers do not run, since they may make any system call. */
_Noreturn void confinement_exit(void);

#endif
